import { decimal, decimalText } from '../../src/domain/decimal';
import { orderWorkflowId } from '../../src/domain/order';
import { anEvent } from '../support/execution-events';
import { accountRows } from '../support/rows';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

/** At most 200 fills per second. A sender that is delayed doesn't catch up, which would look like a lag. */
const FILLS_PER_TICK = 40;
const TICK_MS = 200;
/** Ten seconds of fills. */
const MAX_LAG = 2_000;
/** Temporal terminates a workflow whose history exceeds this number of events. */
const HISTORY_LIMIT = 51_200;
const SIGNALS_PER_RUN = 5;

/** Tests that an order can be filled in this many parts. See https://github.com/temporalio/documentation/issues/3665 */
export function testPartialFills(count: number): void {
  describe('thousands of partial fills of one order', () => {
    let system: TestSystem;
    beforeAll(async () => {
      system = await startSystem({
        services: ['order-api', 'quote-health', 'fill-bridge'],
        env: { ORDER_MAX_SIGNALS_PER_RUN: String(SIGNALS_PER_RUN) },
      });
    });
    afterAll(async () => {
      await system.stop();
    });

    test(
      'are all booked, without a lag and within the history limit',
      async () => {
        const client = await system.client();
        const body = aBody({ quantity: String(count), type: 'limit', limitPrice: '1.1' });
        await client.submit(body);
        const order = { accountId: client.accountId, clientOrderId: body.clientOrderId };
        const group = system.env['KAFKA_EXECUTIONS_GROUP_ID']!;
        const lags: number[] = [];
        let published = 0;
        while (published < count) {
          const events = Array.from({ length: FILLS_PER_TICK }, (_, index) =>
            anEvent({
              ...order,
              executionId: `${body.clientOrderId}-${published + index}`,
              quantity: '1',
              price: '1.1',
            }),
          );
          await system.venue.report(...events);
          published += events.length;
          lags.push(await system.topics.lagOf(group));
          await new Promise((resolve) => setTimeout(resolve, TICK_MS));
        }
        const path = `/v1/orders/${body.clientOrderId}`;
        await waitFor(
          'the order to be filled',
          async () => (await client.request('GET', path)).json['status'] === 'FILLED',
        );
        expect(Math.max(...lags)).toBeLessThan(MAX_LAG);
        expect(await system.topics.lagOf(group)).toBe(0);

        const { fills = [], positions = [] } = await accountRows(system.database.pool, client.accountId);
        expect(fills).toHaveLength(count);
        const [position] = positions as { quantity: string }[];
        expect(decimalText(decimal(position?.quantity ?? '0'))).toBe(String(count));
        expect((await client.request('GET', path)).json).toMatchObject({
          cumulativeQuantity: String(count),
          overfilled: false,
          attention: null,
        });

        const operator = await temporalClient();
        const workflowId = orderWorkflowId(order);
        const lengths: number[] = [];
        for await (const run of operator.client.workflow.list({ query: `WorkflowId = '${workflowId}'` })) {
          lengths.push(run.historyLength);
        }
        await operator.close();
        expect(lengths.length).toBeGreaterThan(1);
        expect(Math.max(...lengths)).toBeLessThan(HISTORY_LIMIT);
      },
      (count / FILLS_PER_TICK) * TICK_MS + 120_000,
    );
  });
}
