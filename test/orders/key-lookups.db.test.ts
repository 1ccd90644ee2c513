import { createKeyLookups } from '../../src/http/orders/key-lookups';
import { anOrder, startHttpApi } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const GROUP = { groupId: 'g', symbol: 'EURUSD', side: 'buy', quantity: '10', stopLoss: { stopPrice: '0.9' } };

test('retries that wait for a slow database leave connections free, and are not told that nothing was done', async () => {
  const api = await startHttpApi({ keyLookups: createKeyLookups(2, 50) });
  const holder = await api.pool.connect();
  try {
    const client = await api.client();
    const order = anOrder();
    const first = await client.submit(order);
    await holder.query('begin; lock table idempotency_keys');
    const blocked = `select from pg_stat_activity where datname = current_database() and wait_event = 'relation'`;
    const countBlocked = async () => (await api.pool.query(blocked)).rowCount;
    const slow = client.submit(order);
    await waitFor('the first lookup', async () => (await countBlocked()) === 1);
    const others = [
      client.submit(order),
      client.submit(anOrder()),
      client.call('POST', '/v1/order-groups', {
        body: JSON.stringify(GROUP),
        headers: { 'content-type': 'application/json' },
      }),
    ];
    for (const { json } of await Promise.all(others))
      expect(json).toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
    expect(await countBlocked()).toBe(1);
    await holder.query('commit');
    expect(await slow).toMatchObject({ status: 201, json: first.json });
  } finally {
    holder.release(true);
    await api.stop();
  }
});

test('a lookup that has waited too long never runs, and one that fails gives up its turn', async () => {
  const inTurn = createKeyLookups(2, 10);
  const late = jest.fn();
  await expect(inTurn('a', () => inTurn('a', late))).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  expect(await inTurn('a', () => Promise.resolve('found'))).toBe('found');
  expect(late).not.toHaveBeenCalled();
});

test("an account's lookup waits for one of each other account, however many those have sent", async () => {
  const inTurn = createKeyLookups(2, 60_000);
  const started: string[] = [];
  const sent = ['a1', 'a2', 'a3', 'a4', 'b1', 'b2', 'b3', 'c1'];
  await Promise.all(sent.map((name) => inTurn(name[0]!, () => Promise.resolve(started.push(name)))));
  expect(started).toEqual(['a1', 'a2', 'b1', 'c1', 'a3', 'b2', 'a4', 'b3']);
});

test('lookups that wait share a statement, and each gets the answer to its own key', async () => {
  const api = await startHttpApi();
  try {
    const client = await api.client();
    const known = [anOrder(), anOrder({ quantity: '2' })];
    const bodies = [];
    for (const order of known) bodies.push((await client.submit(order)).body);
    const ids = ['first', known[1]!.clientOrderId, 'new', known[0]!.clientOrderId, known[1]!.clientOrderId];
    const inTurn = createKeyLookups(2, 60_000);
    const query = jest.spyOn(api.deps.pool, 'query');
    const found = await Promise.all(
      ids.map((clientOrderId) =>
        api.deps.reads.findSubmission({ accountId: client.accountId, clientOrderId }, inTurn),
      ),
    );
    expect(found.map(({ answer }) => answer?.body)).toEqual([
      undefined,
      bodies[1],
      undefined,
      bodies[0],
      bodies[1],
    ]);
    expect(query).toHaveBeenCalledTimes(2);
  } finally {
    await api.stop();
  }
});
