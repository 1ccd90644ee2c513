import { orderWorkflowId } from '../../src/domain/order';
import { finalAnswer } from './final-answer';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type ServiceName, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

/** Long enough for two requests, each of which waits `API_ANSWER_DEADLINE_MS` for an answer. */
const ACCEPT_WINDOW_MS = 4_000;

describe('an order that has to wait', () => {
  let system: TestSystem;
  let operator: OperatorClient;
  let running: ServiceProcess[] = [];
  beforeAll(async () => {
    operator = await temporalClient();
    system = await startSystem({ services: [] });
  });
  afterEach(async () => {
    await Promise.all(running.map((service) => service.stop()));
    running = [];
  });
  afterAll(async () => {
    await system.stop();
    await operator.close();
  });

  const start = async (
    services: readonly ServiceName[],
    env: Readonly<Record<string, string>> = {},
  ): Promise<void> => {
    running.push(...(await Promise.all(services.map((name) => system.start(name, env)))));
  };

  const startApi = async (
    apiWorker: 'on' | 'off',
    { quoteHealth = false, acceptWindowMs = ACCEPT_WINDOW_MS } = {},
  ): Promise<ApiClient> => {
    await start(quoteHealth ? ['order-api', 'quote-health'] : ['order-api'], {
      ORDER_API_WORKER: apiWorker,
      ORDER_ACCEPT_WINDOW_MS: String(acceptWindowMs),
      API_ANSWER_DEADLINE_MS: '500',
    });
    if (quoteHealth) await system.awaitGate('open');
    return system.client();
  };

  test('because no worker is running is refused as EXPIRED when one starts, and never sent', async () => {
    const client = await startApi('off', { quoteHealth: true });
    const body = aBody();
    const pending = await client.submit(body);
    expect(pending.status).toBe(202);
    expect(pending.json).toMatchObject({ outcome: 'pending', clientOrderId: body.clientOrderId });
    expect(pending.headers.get('location')).toBe(`/v1/orders/${body.clientOrderId}`);
    const sentAt = performance.now();
    await waitFor('the end of the accept window', () => performance.now() - sentAt > ACCEPT_WINDOW_MS);
    await start(['order-worker']);
    const answer = await finalAnswer(client, body);
    expect(answer).toMatchObject({ status: 409, replayed: true });
    expect(answer.json).toMatchObject({ code: 'EXPIRED' });
    const run = operator.client.workflow.getHandle(orderWorkflowId({ accountId: client.accountId, ...body }));
    expect(await run.result()).toMatchObject({ outcome: 'refused', code: 'EXPIRED' });
    expect(system.venue.commands(body.clientOrderId)).toEqual([]);
  });

  test('because its workflow was terminated is refused as ABANDONED, and never accepted', async () => {
    const client = await startApi('off', { quoteHealth: true });
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 202 });
    const workflowId = orderWorkflowId({ accountId: client.accountId, ...body });
    await operator.client.workflow.getHandle(workflowId).terminate('by an operator');
    // Until the accept window ends, another run could still accept the order.
    expect(await client.submit(body)).toMatchObject({ status: 202 });
    const refused = await finalAnswer(client, body);
    expect(refused.json).toMatchObject({ code: 'ABANDONED', status: 409 });
    await start(['order-worker']);
    expect(await client.submit(body)).toMatchObject({ status: 409, body: refused.body, replayed: true });
    expect(await client.submit({ ...body, quantity: '11' })).toMatchObject({ status: 422 });
    expect((await client.request('GET', `/v1/orders/${body.clientOrderId}`)).json).toMatchObject({
      status: 'REFUSED',
      refusalCode: 'ABANDONED',
    });
    expect(system.venue.commands(body.clientOrderId)).toEqual([]);
  });

  test('because quote-health is down shows its retries to operators, and is refused at its deadline', async () => {
    const client = await startApi('on');
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 202 });
    const workflowId = orderWorkflowId({ accountId: client.accountId, ...body });
    const pending = await waitFor('a visible retry', async () => {
      const { raw } = await operator.client.workflow.getHandle(workflowId).describe();
      const [activity] = raw.pendingActivities ?? [];
      return (activity?.attempt ?? 0) >= 2 && activity;
    });
    expect(pending.lastFailure?.message).toMatch(
      /^asking the quote gate about EURUSD: the quote gate at http:\S+ refused the connection$/,
    );
    const refused = await finalAnswer(client, body);
    expect(refused.json).toMatchObject({ code: 'EXPIRED' });
    expect(system.venue.commands(body.clientOrderId)).toEqual([]);
  });

  test('is accepted if quote-health starts before the deadline, and all requests get the same answer', async () => {
    const client = await startApi('on', { acceptWindowMs: 30_000 });
    const body = aBody();
    const waiting = Promise.all([client.submit(body), client.submit(body)]);
    await start(['quote-health']);
    const early = await waiting;
    expect(await finalAnswer(client, body)).toMatchObject({ status: 201, replayed: true });
    for (const { status } of early) expect([202, 201]).toContain(status);
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
  });
});
