import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { finalAnswer } from './final-answer';
import type { KillPoint } from '../support/crashing/kill-points';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** Another worker takes over a killed worker's workflow task after this time. */
const env = { WORKFLOW_TASK_TIMEOUT_MS: '1000' };

/** Tests that another worker finishes an order if the first one dies at one of these points. */
export function testKilledWorker(points: readonly KillPoint[]): void {
  describe('a worker that is killed', () => {
    let system: TestSystem;
    beforeAll(async () => {
      system = await startSystem({
        services: ['order-api', 'quote-health', 'fill-bridge'],
        env: { ...env, ORDER_API_WORKER: 'off' },
      });
    });
    afterAll(async () => {
      await system.stop();
    });

    test.each(points)(
      'at %s leaves one order with its first answer and the right position',
      async (point) => {
        const client = await system.client();
        const body = aBody({ quantity: '3' });
        const killed = await system.start(
          'order-worker',
          { TEKIL_TEST_KILL_POINT: point },
          'test/support/crashing/killed-order-worker.ts',
        );
        const submitted = client.submit(body);
        const order = { accountId: client.accountId, clientOrderId: body.clientOrderId };
        const fills: ExecutionEvent[] = ['1', '2'].map((quantity) =>
          anEvent({ ...order, executionId: `${body.clientOrderId}-${quantity}`, quantity, price: '1.1' }),
        );
        if (point.startsWith('applyExecutions')) {
          await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
          await system.venue.report(...fills);
        }
        expect(await killed.exited).toBe('SIGKILL');

        const replacement = await system.start('order-worker');
        const first = await submitted;
        const answer = first.status === 202 ? await finalAnswer(client, body) : first;
        expect(answer.status).toBe(201);
        await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
        await system.venue.report(
          anAcknowledgement({ ...order, executionId: `${body.clientOrderId}-new` }),
          ...fills,
        );

        const path = `/v1/orders/${body.clientOrderId}`;
        const filled = await waitFor('the order to be filled', async () => {
          const { json } = await client.request('GET', path);
          return json['status'] === 'FILLED' && json;
        });
        expect(filled).toMatchObject({ cumulativeQuantity: '3', overfilled: false, attention: null });
        const position = await client.request('GET', '/v1/positions/EURUSD');
        expect(position.json).toMatchObject({ quantity: '3', averagePrice: '1.1' });
        expect(await client.submit(body)).toMatchObject({ status: 201, body: answer.body, replayed: true });
        const { json } = await client.request('GET', '/v1/orders');
        expect(json['orders']).toHaveLength(1);
        // Otherwise the next test's worker could apply the acknowledgement and be killed too early.
        await waitFor('the acknowledgement to be applied', async () => {
          const { json: timeline } = await client.request('GET', `${path}/events`);
          return (timeline['events'] as { type: string }[]).some(({ type }) => type === 'NEW');
        });
        await replacement.stop();
      },
    );
  });
}

/** Tests the same for the worker inside an order-api, where the request dies with it. */
export function testKilledApi(points: readonly KillPoint[]): void {
  describe('an order-api that is killed while its worker accepts an order', () => {
    let system: TestSystem;
    beforeAll(async () => {
      system = await startSystem({ services: ['quote-health'], env });
    });
    afterAll(async () => {
      await system.stop();
    });

    test.each(points)(
      'at %s leaves the order to another worker, and a retry gets the only answer',
      async (point) => {
        const client = await system.client();
        const body = aBody();
        const killed = await system.start(
          'order-api',
          { TEKIL_TEST_KILL_POINT: point },
          'test/support/crashing/killed-order-api.ts',
        );
        await expect(client.submit(body)).rejects.toThrow();
        expect(await killed.exited).toBe('SIGKILL');
        // Started only now, because Temporal could have given the order to this worker instead of the killed one.
        const [api, worker] = await Promise.all([system.start('order-api'), system.start('order-worker')]);
        const answer = await finalAnswer(client, body);
        expect(answer.status).toBe(201);
        // The first request got no answer, so every answer is a replayed one.
        expect(answer.replayed).toBe(true);
        await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
        expect(await client.submit(body)).toMatchObject({ body: answer.body, replayed: true });
        const { json } = await client.request('GET', '/v1/orders');
        expect(json['orders']).toHaveLength(1);
        await Promise.all([api.stop(), worker.stop()]);
      },
    );
  });
}
