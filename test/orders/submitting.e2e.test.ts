// runs: npm-test
import { orderWorkflowId } from '../../src/domain/order';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient } from '../support/temporal-client';
import { submitBatchThreeTimes, submitThroughFaultyServer } from './retries';

describe('submitting an order', () => {
  let system: TestSystem;
  let client: ApiClient;
  beforeAll(async () => {
    system = await startSystem({
      services: ['order-api', 'quote-health'],
      env: { QUOTE_MAX_SILENCE_MS: '6000' },
    });
    client = await system.client();
  });
  afterAll(async () => {
    await system.stop();
  });

  const rowsOf = async (clientOrderId: string) => {
    const { rows } = await system.database.pool.query<{ orders: string; keys: string }>(
      `select (select count(*) from orders where client_order_id = $1) as "orders",
              (select count(*) from idempotency_keys where client_order_id = $1) as "keys"`,
      [clientOrderId],
    );
    return rows[0];
  };

  /** A local activity that fails is repeated as a regular one. */
  const countRepeatedSteps = async (clientOrderId: string): Promise<number> => {
    const temporal = await temporalClient();
    const workflowId = orderWorkflowId({ accountId: client.accountId, clientOrderId });
    const { events } = await temporal.client.workflow.getHandle(workflowId).fetchHistory();
    await temporal.close();
    return events!.filter((event) => event.activityTaskScheduledEventAttributes != null).length;
  };

  test('fifty times at once creates one order and returns the same answer fifty times', async () => {
    const body = aBody();
    const answers = await Promise.all(Array.from({ length: 50 }, () => client.submit(body)));
    expect(new Set(answers.map(({ body: text }) => text)).size).toBe(1);
    expect(answers.every(({ status }) => status === 201)).toBe(true);
    expect(answers.filter(({ replayed }) => !replayed)).toHaveLength(1);
    expect(await rowsOf(body.clientOrderId)).toEqual({ orders: '1', keys: '1' });
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
    // Commands arrive in order. When the command of a later order has arrived, a second one would have arrived, too.
    const later = aBody();
    await client.submit(later);
    await system.venue.awaitCommand(later.clientOrderId, 'NEW_ORDER');
    expect(new Set(system.venue.commands(body.clientOrderId))).toEqual(new Set(['NEW_ORDER']));
    // A step that is repeated after its time limit may publish the same message again, which adapters drop. A request never does.
    const sent = system.venue.newOrders().filter(({ clientOrderId }) => clientOrderId === body.clientOrderId);
    expect(sent).toEqual(sent.map(() => sent[0]));
    expect(sent.length).toBeLessThanOrEqual(1 + (await countRepeatedSteps(body.clientOrderId)));
  });

  test('fifty times at once with two bodies accepts one of them and refuses every request with the other', async () => {
    const bodies = [aBody({ quantity: '1' }), { ...aBody(), quantity: '10' }] as const;
    const same = { ...bodies[1], clientOrderId: bodies[0].clientOrderId };
    const answers = await Promise.all(
      Array.from({ length: 50 }, (_, index) => client.submit(index % 2 === 0 ? bodies[0] : same)),
    );
    const { rows } = await system.database.pool.query<{ quantity: string }>(
      'select quantity::text as "quantity" from orders where client_order_id = $1',
      [bodies[0].clientOrderId],
    );
    expect(rows).toHaveLength(1);
    const winner = rows[0]!.quantity === '1' ? 0 : 1;
    const won = answers.filter((_, index) => index % 2 === winner);
    const lost = answers.filter((_, index) => index % 2 !== winner);
    expect(won.map(({ status }) => status)).toEqual(Array(25).fill(201));
    expect(new Set(won.map(({ body }) => body)).size).toBe(1);
    expect(won.filter(({ replayed }) => !replayed)).toHaveLength(1);
    expect(lost.map(({ status }) => status)).toEqual(Array(25).fill(422));
    expect(lost.every(({ json }) => json['code'] === 'IDEMPOTENCY_KEY_REUSED')).toBe(true);
    expect(lost[0]?.json['fields']).toEqual(['quantity']);
  });

  test('with quantity 1, 1.0 or 1.00 or with reordered members is the same request, with quantity 10 another', async () => {
    const body = aBody({ quantity: '1' });
    const first = await client.submit(body);
    for (const quantity of ['1.0', '1.00']) {
      const again = await client.submit({ ...body, quantity });
      expect(again).toMatchObject({ status: 201, body: first.body, replayed: true });
    }
    const reordered = await client.submit(Object.fromEntries(Object.entries(body).toReversed()));
    expect(reordered).toMatchObject({ body: first.body, replayed: true });
    expect(await client.submit({ ...body, quantity: '10' })).toMatchObject({ status: 422 });
    expect((await client.submit(body)).body).toBe(first.body);
  });

  test('with the clientOrderId of another account creates a separate order, and neither account sees the other', async () => {
    const other = await system.client();
    const body = aBody();
    const mine = await client.submit(body);
    const theirs = await other.submit({ ...body, quantity: '7' });
    expect(mine).toMatchObject({ status: 201, replayed: false });
    expect(theirs).toMatchObject({ status: 201, replayed: false });
    expect(theirs.json['quantity']).toBe('7');
    const id = encodeURIComponent(body.clientOrderId);
    expect((await other.request('GET', `/v1/orders/${id}`)).json['quantity']).toBe('7');
    expect((await client.request('GET', `/v1/orders/${id}`)).json['quantity']).toBe('10');

    const stranger = await system.client();
    for (const [method, path] of [
      ['GET', `/v1/orders/${id}`],
      ['GET', `/v1/orders/${id}/events`],
      ['POST', `/v1/orders/${id}/cancel`],
      ['GET', '/v1/positions/EURUSD'],
    ] as const) {
      const answer = await stranger.request(method, path);
      expect(answer.status).toBe(404);
      expect(answer.body).not.toContain(client.accountId);
    }
    expect((await stranger.request('GET', '/v1/orders')).json['orders']).toEqual([]);
    expect((await stranger.request('GET', '/v1/positions')).json['positions']).toEqual([]);
  });

  test('again after the key was purged returns the current order', async () => {
    const body = aBody();
    await client.submit(body);
    await system.database.pool.query('delete from idempotency_keys where client_order_id = $1', [
      body.clientOrderId,
    ]);
    const again = await client.submit(body);
    expect(again).toMatchObject({ status: 201, replayed: true });
    expect(again.json['clientOrderId']).toBe(body.clientOrderId);
    expect(await client.submit({ ...body, side: 'sell' })).toMatchObject({ status: 422 });
    expect(await rowsOf(body.clientOrderId)).toEqual({ orders: '1', keys: '0' });
  });

  test('with a stale quote is refused, and retries get the same refusal when the quote is good again', async () => {
    system.feed.setMode('silent');
    const body = aBody();
    await system.awaitGate('closed');
    const refused = await client.submit(body);
    expect(refused.status).toBe(409);
    expect(refused.json).toMatchObject({ code: 'STALE_QUOTE', clientOrderId: body.clientOrderId });
    system.feed.setMode('ticks');
    await system.awaitGate('open');
    expect(await client.submit(body)).toMatchObject({ status: 409, body: refused.body, replayed: true });
    expect(system.venue.commands(body.clientOrderId)).toEqual([]);
    const { json } = await client.request('GET', `/v1/orders/${body.clientOrderId}`);
    expect(json).toMatchObject({ status: 'REFUSED', refusalCode: 'STALE_QUOTE' });
  });

  test('for a symbol without quotes is refused', async () => {
    const refused = await client.submit(aBody({ symbol: 'XAUUSD' }));
    expect(refused.json).toMatchObject({ code: 'NO_QUOTE', status: 409 });
  });

  test('with special characters in the clientOrderId works, and so do reading and cancelling it', async () => {
    const body = aBody({ clientOrderId: `a/b:c%2F?#${Date.now()}` });
    expect(await client.submit(body)).toMatchObject({ status: 201 });
    const path = `/v1/orders/${encodeURIComponent(body.clientOrderId)}`;
    expect((await client.request('GET', path)).json['clientOrderId']).toBe(body.clientOrderId);
    expect((await client.request('POST', `${path}/cancel`)).status).toBe(202);
    await system.venue.awaitCommand(body.clientOrderId, 'CANCEL');
    expect(orderWorkflowId({ accountId: client.accountId, clientOrderId: body.clientOrderId })).toContain(
      '%2F',
    );
  });

  test('with the client creates one order for each call, whatever happens to requests and answers', () =>
    submitThroughFaultyServer(system, 24));

  test('in a batch that is sent three times at once creates each order once', () =>
    submitBatchThreeTimes(system, 20));
});
