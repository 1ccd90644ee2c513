import { Tekil } from '../../src/client/tekil';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { claimCancels, markCancelsPublished } from '../support/outbox';

let api: HttpApi;
let client: HttpClient;
const books = { state: 'complete' as 'complete' | 'incomplete' };
const publishCancels = jest.fn(() => Promise.resolve());
beforeAll(async () => {
  api = await startHttpApi({ books, publishCancels });
});
beforeEach(async () => {
  client = await api.client();
  books.state = 'complete';
});
afterAll(() => api.stop());

async function submitted(change: Readonly<Record<string, unknown>> = {}, by = client): Promise<string> {
  const order = anOrder(change);
  expect(await by.submit(order)).toMatchObject({ status: 201 });
  await setStatus(order.clientOrderId, 'NEW');
  return order.clientOrderId;
}

const setStatus = (id: string, status: string) =>
  api.pool.query('update orders set status = $2 where client_order_id = $1', [id, status]);

const cancelAll = (body: object) =>
  client.call('POST', '/v1/cancel-all', {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });

async function withCancel(...ids: string[]): Promise<string[]> {
  const { rows } = await api.pool.query<{ id: string }>(
    'select client_order_id as id from orders where client_order_id = any($1) and cancel_requested_at is not null order by orders.id',
    [ids],
  );
  return rows.map(({ id }) => id);
}

describe("a client's mass cancel", () => {
  test('cancels its own orders of a symbol and a side', async () => {
    const wanted = await submitted({ side: 'sell' });
    const others = [
      await submitted(),
      await submitted({ side: 'sell', symbol: 'GBPUSD' }),
      await submitted({ side: 'sell' }, await api.client()),
    ];
    const answer = await cancelAll({ cancelId: 'one', symbol: 'EURUSD', side: 'sell' });
    expect(answer).toMatchObject({ status: 202, json: { requested: 1, confirmed: 0, stillOpen: 1 } });
    expect(await withCancel(wanted, ...others)).toEqual([wanted]);
  });

  test('shows its progress to a retry, which cancels no later order', async () => {
    const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: client.key });
    const ids = [await submitted(), await submitted()];
    const { cancelId } = (await tekil.cancelAll()).progress!;
    await setStatus(ids[0]!, 'CANCELLED');
    const later = await submitted();
    // As if the first request had been interrupted.
    await api.pool.query('update mass_cancels set ended_at = null');
    const { progress } = await tekil.cancelAll({ cancelId: cancelId! });
    expect(progress).toMatchObject({ requested: 2, confirmed: 1, stillOpen: 1 });
    expect(await withCancel(...ids, later)).toEqual(ids);
  });

  test('is refused if its id was used for other orders, and names a wrong field', async () => {
    await cancelAll({ cancelId: 'one', side: 'sell' });
    const order = await submitted();
    expect((await cancelAll({ cancelId: 'one' })).json).toMatchObject({
      code: 'INVALID_REQUEST',
      detail: 'cancelId was already used with another side; use a new one',
    });
    expect((await cancelAll({ side: 'buy' })).body).toContain('cancelId');
    expect(await withCancel(order)).toEqual([]);
  });

  test('refuses a misspelt symbol instead of cancelling nothing', async () => {
    await submitted();
    expect((await cancelAll({ cancelId: 'one', symbol: 'eur/usd' })).json).toMatchObject({
      code: 'INVALID_REQUEST',
      detail: expect.stringContaining('did you mean EURUSD?') as string,
    });
  });

  test('cancels the known orders after a restore, and its retry those that come back', async () => {
    const [known, late] = [await submitted(), anOrder()];
    books.state = 'incomplete';
    expect((await cancelAll({ cancelId: 'one' })).json).toMatchObject({ code: 'ORDERS_MISSING' });
    expect(await withCancel(known)).toEqual([known]);
    books.state = 'complete';
    await client.submit(late);
    expect((await cancelAll({ cancelId: 'one' })).json).toMatchObject({ requested: 2 });
  });
});

describe('the cancel of an acknowledged order', () => {
  const cancel = (id: string) => client.call('POST', `/v1/orders/${id}/cancel`);
  const publish = async () => {
    const taken = await claimCancels(api.pool, { sendableMs: 0, timeoutMs: 60_000 });
    await markCancelsPublished(api.pool, taken, 60_000);
  };

  test('does not involve its workflow', async () => {
    const before = api.workflows.cancels.length;
    publishCancels.mockImplementationOnce(publish);
    expect((await cancel(await submitted())).json).toHaveProperty('cancelRequestedAt');
    expect(api.workflows.cancels).toHaveLength(before);
  });

  test('does not involve its workflow if only other cancels have failed', async () => {
    const [id, before] = [await submitted(), api.workflows.cancels.length];
    publishCancels.mockImplementationOnce(async () => {
      await publish();
      throw new Error('another partition has no leader');
    });
    expect(await cancel(id)).toMatchObject({ status: 202 });
    expect(api.workflows.cancels).toHaveLength(before);
  });

  test('goes to its workflow if another process has claimed it, and does not publish it', async () => {
    const id = await submitted();
    publishCancels.mockImplementationOnce(async () => {
      await claimCancels(api.pool, { sendableMs: 0, timeoutMs: 60_000 });
    });
    expect(await cancel(id)).toMatchObject({ status: 202 });
    expect(api.workflows.cancels.at(-1)).toMatchObject({ key: { clientOrderId: id }, attempt: 1 });
  });

  test("goes to the workflow of a group's order while it waits for a replacement", async () => {
    await client.call('POST', '/v1/order-groups', {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({
        ...{ groupId: 'waits', symbol: 'EURUSD', side: 'buy', quantity: '10' },
        entry: { type: 'limit', limitPrice: '1.08', timeInForce: 'gtc' },
        takeProfit: { limitPrice: '1.1' },
      }),
    });
    const id = 'waits:entry:1';
    await setStatus(id, 'NEW');
    await api.pool.query(
      `update venue_commands set command = 'REPLACE', send_by = now() + interval '1 hour'
       where order_id = (select id from orders where client_order_id = $1)`,
      [id],
    );
    publishCancels.mockImplementationOnce(publish);
    expect(await cancel(id)).toMatchObject({ status: 202 });
    expect(api.workflows.cancels.at(-1)).toMatchObject({ key: { clientOrderId: id }, attempt: 1 });
  });

  test('goes to its workflow while Kafka is away, and is accepted if Temporal is away as well', async () => {
    const id = await submitted();
    publishCancels.mockRejectedValueOnce(new Error('no broker'));
    api.workflows.onCancel = () => Promise.reject(new TemporalUnavailableError('no server'));
    expect(await cancel(id)).toMatchObject({ status: 202 });
    expect(api.workflows.cancels.at(-1)).toMatchObject({ key: { clientOrderId: id }, attempt: 1 });
  });

  test('does not wait for the database connections of new orders', async () => {
    const id = await submitted();
    const { pool } = api.deps;
    const taken = await Promise.all(Array.from({ length: pool.options.max }, () => pool.connect()));
    const answer = await cancel(id).finally(() => {
      for (const connection of taken) connection.release();
    });
    expect(answer).toMatchObject({ status: 202 });
  });
});
