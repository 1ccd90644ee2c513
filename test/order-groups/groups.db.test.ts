import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { listGroups, type GroupPage } from '../../src/db/order-groups/groups';
import { TIMER_DELAY_MS } from '../../src/db/order-groups/round';
import { findOrder } from '../../src/db/orders/orders';
import { registerGroup } from '../../src/cli/group';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { aClosedVerdict } from '../support/quote-source';
import { runTekil } from '../support/run-tekil';
import {
  api,
  areGroupsBehind,
  BRACKET,
  entry,
  MAX_OPEN_GROUPS,
  OCO,
  quoteAt,
  setGate,
  setup,
  TWAP,
} from './played-venues';

describe('a request for a group', () => {
  test('gets the same answer whenever it is repeated, and a different one is refused', async () => {
    const { submit, report, settle, client } = await setup();
    const answers = await Promise.all(Array.from({ length: 5 }, () => submit(BRACKET)));
    await report('g:entry:1', 'FILL');
    expect(await settle()).toEqual(['g:sl:1 100', 'g:tp:1 100']);
    setGate(undefined);
    answers.push(await submit(BRACKET));
    expect(new Set(answers.map(({ status, body }) => `${status} ${body}`)).size).toBe(1);
    expect(answers[0]!.json).toMatchObject({ status: 'WAITING', orders: [{ groupId: 'g', role: 'entry' }] });
    expect(answers.filter(({ headers }) => headers['idempotency-replayed'] === undefined)).toHaveLength(1);
    expect((await client.get('/v1/orders')).json['orders']).toHaveLength(3);
    expect((await submit(OCO)).json).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED', fields: ['entry'] });
  });

  test.each([
    [{ ...BRACKET, stopLoss: undefined, takeProfit: undefined }, 400, 'stopLoss'],
    [{ ...BRACKET, twap: TWAP.twap }, 400, 'twap'],
    [{ ...BRACKET, entry: { ...entry, limitPrice: undefined } }, 400, 'entry.limitPrice'],
    [{ ...BRACKET, stopLoss: { stopPrice: '95', trailingStep: '1' } }, 400, 'stopLoss.trailingDistance'],
    [{ ...TWAP, twap: { slices: 1, intervalSeconds: 1 } }, 400, 'twap.slices'],
    [{ ...BRACKET, venue: 'c' }, 400, 'venue'],
    [{ ...BRACKET, stopLoss: { stopPrice: '101' } }, 409, 'stopLoss.stopPrice'],
    [{ ...BRACKET, symbol: 'CALL' }, 409, 'stopLoss'],
    [{ ...TWAP, quantity: '2' }, 409, 'twap.slices'],
  ])('%j gets %d, names %s and sends nothing', async (body, status, field) => {
    const { submit, client } = await setup();
    const answer = await submit(body);
    expect(answer.json).toMatchObject({ status, errors: [{ field }] });
    expect((await client.get('/v1/orders?status=open')).json['orders']).toEqual([]);
  });

  test('is refused for good by a closed gate, and not stored if the gate is silent', async () => {
    const { submit, read, advance } = await setup();
    setGate(undefined);
    expect((await submit(BRACKET)).json).toMatchObject({ code: 'GATE_UNAVAILABLE' });
    setGate(aClosedVerdict('ACME', 'STALE_QUOTE', 'stale'));
    const refused = await submit(BRACKET);
    setGate(quoteAt(100));
    expect(refused.json).toMatchObject({ code: 'STALE_QUOTE', groupId: 'g' });
    expect((await submit(BRACKET)).body).toBe(refused.body);
    expect((await read()).status).toBe('REFUSED');
    expect(await advance()).toMatchObject({ isOver: true });
  });

  test.each([
    ['OVERLOADED', () => Promise.resolve(true)],
    ['TEMPORAL_UNAVAILABLE', () => Promise.reject(new TemporalUnavailableError('no answer'))],
  ])('gets %s and is not stored, unless it is a retry or only protects a position', async (code, behind) => {
    const { submit, post, hold, client } = await setup();
    await hold(100);
    const first = await submit(BRACKET);
    areGroupsBehind.mockImplementation(behind);
    for (const body of [TWAP, { ...BRACKET, groupId: 'h' }])
      expect((await submit(body)).json).toMatchObject({ status: 503, code });
    expect((await submit(BRACKET)).body).toBe(first.body);
    expect((await submit({ ...OCO, groupId: 'exits' })).status).toBe(201);
    expect((await post('/v1/order-groups/g/cancel')).status).toBe(202);
    expect((await client.get('/v1/order-groups')).json['groups']).toMatchObject([
      { groupId: 'exits' },
      { groupId: 'g' },
    ]);
  });

  test('needs a turn among the new orders', async () => {
    const { submit } = await setup();
    jest.spyOn(api.deps.orderQueue, 'begin').mockResolvedValueOnce(false);
    const refused = await submit(BRACKET);
    expect([refused.json['code'], (await submit(BRACKET)).status]).toEqual(['OVERLOADED', 201]);
  });

  test('is refused beyond the limit of open groups, also if the requests come at once', async () => {
    const { submit, client } = await setup();
    const answers = await Promise.all(
      ['a', 'b', 'c', 'd', 'e', 'f'].map((groupId) => submit({ ...TWAP, groupId })),
    );
    expect(answers.filter(({ json }) => json['limit'] === 'maxOpenGroups')).toHaveLength(2);
    const first = (await client.get('/v1/order-groups?status=open&limit=3')).json;
    const second = (await client.get(`/v1/order-groups?status=open&cursor=${String(first['nextCursor'])}`))
      .json;
    expect([first['groups'], second['groups']].flat()).toHaveLength(MAX_OPEN_GROUPS);
  });

  test('is listed by its symbol, and for operators across accounts', async () => {
    const [own, other] = [await setup(), await setup()];
    for (const { submit } of [own, other]) await submit({ ...TWAP, groupId: 'listed' });
    const accountsOf = async (filters: Partial<GroupPage>) =>
      (await listGroups(own.pool, { groupId: 'listed', limit: 10, ...filters })).map(
        ({ request }) => request.accountId,
      );
    expect(await accountsOf({})).toEqual([other.accountId, own.accountId]);
    expect(await accountsOf({ accountId: own.accountId, symbol: 'ACME' })).toEqual([own.accountId]);
    expect(await accountsOf({ symbol: 'EURUSD' })).toEqual([]);
  });

  test.each([
    {
      ...BRACKET,
      venue: 'main',
      quantity: '100.00',
      entry: { ...entry, timeInForce: 'gtd', expireAt: '2099-01-01T01:00:00.120+01:00' },
    },
    { ...TWAP, groupId: 'g', side: 'sell', twap: { ...TWAP.twap, limitPrice: '99.50', reduceOnly: true } },
  ])(
    'starts a first order that 0.5.0 has left with the hash under which that is stored: %j',
    async (body) => {
      const { pool, hold, submit, advance } = await setup();
      await hold(100);
      await submit(body);
      await pool.query('delete from venue_commands');
      const { command } = (await advance()).deliveries[0] as { command: AcceptOrderCommand };
      expect(await findOrder(pool, command.request)).toMatchObject({
        status: 'PENDING_NEW',
        requestHash: command.requestHash,
      });
    },
  );

  test('must agree with the position', async () => {
    const { submit, hold } = await setup();
    await hold(60);
    const short = { ...BRACKET, side: 'sell', stopLoss: { stopPrice: '105' }, takeProfit: undefined };
    expect((await submit(short)).json).toMatchObject({ errors: [{ field: 'side' }] });
    expect((await submit({ ...OCO, groupId: 'exits', side: 'sell' })).json['errors']).toEqual([
      { field: 'side', message: 'must be that of the position, not of its exits: "buy" for a long one' },
    ]);
    expect((await submit({ ...OCO, groupId: 'h' })).json).toMatchObject({
      code: 'REDUCE_ONLY',
      allowedQuantity: '60',
    });
    expect((await submit({ ...OCO, groupId: 'i', quantity: '60' })).json).toMatchObject({ status: 'OPEN' });
  });

  test("skips ids that the client has used, and shows nothing of another account's group", async () => {
    const { account, open } = await setup();
    await account.accepted({ clientOrderId: 'g:sl:1', symbol: 'CALL' });
    expect(await open()).toEqual(['g:sl:2 100', 'g:tp:1 100']);
    expect((await (await api.client()).get('/v1/order-groups/g')).json).toMatchObject({
      code: 'ORDER_NOT_FOUND',
    });
  });
});

describe('a TWAP', () => {
  test('checks each slice like any order: a halt uses up its slot, and a limit cuts it', async () => {
    const { account, submit, report, settle, advance, pass, read } = await setup();
    await submit({ ...TWAP, twap: { slices: 4, intervalSeconds: 60 } });
    await report('t:slice:1', 'FILL');
    expect((await advance('t')).timer).toMatchObject({ summary: 'wait for slot 2 of 4' });
    await account.setRule({ state: 'HALTED' });
    await pass(60);
    expect(await settle('t')).toEqual([]);
    await account.setRule({ state: 'ACTIVE', maxOrderQuantity: '30' });
    await pass(60);
    setGate(undefined);
    expect(await advance('t')).toMatchObject({ deliveries: [], timer: { afterMs: 1_000 + TIMER_DELAY_MS } });
    setGate(quoteAt(100));
    expect(await settle('t')).toEqual(['t:slice:3 30']);
    await report('t:slice:3', 'FILL');
    await pass(120);
    expect((await advance('t')).isOver).toBe(true);
    expect(await read('t')).toMatchObject({
      status: 'EXPIRED',
      filledQuantity: '55',
      orders: [{}, { refusalCode: 'TRADING_HALTED' }, {}],
    });
  });

  test('that may only reduce stops at a flat position', async () => {
    const { submit, hold, report, settle, pass } = await setup();
    await hold(14);
    await submit({ ...TWAP, side: 'sell', twap: { ...TWAP.twap, reduceOnly: true } });
    for (const [number, next] of [
      [1, ['t:slice:2 4']],
      [2, []],
    ] as const) {
      await report(`t:slice:${number}`, 'FILL');
      await pass(60);
      expect(await settle('t')).toEqual(next);
    }
  });

  test('that may only reduce cuts a slice to what one venue holds', async () => {
    const { submit, hold, report, settle, pass, account } = await setup();
    for (const venue of ['main', 'b']) await hold(15, venue);
    await submit({
      ...TWAP,
      side: 'sell',
      quantity: '30',
      twap: { slices: 3, intervalSeconds: 60, reduceOnly: true },
    });
    for (const number of [1, 2]) {
      await report(`t:slice:${number}`, 'FILL');
      await pass(60);
      await settle('t');
    }
    expect([await account.held('ACME'), await settle('t')]).toEqual([['5', '5'], ['t:slice:3 5']]);
  });

  test('cancels a slice that still rests when its last slot ends', async () => {
    const { submit, settle, pass, read } = await setup();
    await submit({ ...TWAP, twap: { slices: 2, intervalSeconds: 3_600 } });
    expect(await settle('t')).toEqual(['t:slice:1 50']);
    await pass(7_200);
    expect([await settle('t'), (await read('t')).status]).toEqual([[], 'EXPIRED']);
  });

  test('gives its first answer to a retry that adds reduceOnly: false', async () => {
    const { submit } = await setup();
    const first = await submit(TWAP);
    expect((await submit({ ...TWAP, twap: { ...TWAP.twap, reduceOnly: false } })).body).toBe(first.body);
  });

  test('does not plan while the database may lack slices', async () => {
    const { pool, submit, report, advance, pass, read, woken } = await setup();
    await submit(TWAP);
    await report('t:slice:1', 'FILL');
    await pass(60);
    await pool.query('update event_publication set recovery_from = now()');
    const during = [await advance('t'), await woken()];
    await pool.query('update event_publication set recovery_from = null');
    expect(during).toMatchObject([{ deliveries: [], isOver: false }, []]);
    expect([(await read('t')).orders.length, await woken()]).toEqual([1, ['t']]);
  });
});

describe('cancel-all', () => {
  /** Returns the groups and the orders whose cancel is requested. No group plans meanwhile. */
  async function cancelAll(scope: object, isOperators = true) {
    const { accountId, client, post, hold, submit, report, settle, woken } = await setup();
    await hold(100);
    await submit(BRACKET);
    await report('g:entry:1', 'FILL', { quantity: '40' });
    await settle();
    // The stop is now larger than the position of its group.
    await report('g:tp:1', 'FILL', { quantity: '30' });
    await submit(TWAP);
    await submit({ ...TWAP, groupId: 'r', side: 'sell', twap: { ...TWAP.twap, reduceOnly: true } });
    for (const groupId of ['t', 'r']) await report(`${groupId}:slice:1`, 'FILL').then(() => settle(groupId));
    await hold(-100);
    await woken();
    const operator = await api.client('ann', 'operator');
    const body = JSON.stringify({ accountId, reason: 'a test', ...scope });
    const answer = await (isOperators
      ? operator.call('POST', '/v1/operator/cancel-all', {
          headers: { 'content-type': 'application/json' },
          body,
        })
      : post('/v1/cancel-all', { cancelId: 'c', ...scope }));
    expect(answer.status).toBe(202);
    const lists = await Promise.all([client.get('/v1/order-groups'), client.get('/v1/orders')]);
    const all = lists.flatMap(({ json }) => json['groups'] ?? json['orders']) as Record<string, string>[];
    const cancelled = all
      .filter((each) => 'cancelRequestedAt' in each)
      .map(({ clientOrderId, groupId }) => clientOrderId ?? groupId);
    expect(await woken()).toEqual([...new Set(cancelled.map((id) => id![0]))].toSorted());
    return cancelled.toSorted();
  }

  test('cancels groups, also those without an open order', async () => {
    expect(await cancelAll({})).toEqual(['g', 'g:entry:1', 'g:sl:1', 'g:tp:1', 'r', 't']);
  });

  test('spares what reduces, and what is outside its scope', async () => {
    expect(await cancelAll({ keepReducing: true })).toEqual(['g:entry:1', 't']);
    expect(await cancelAll({ side: 'buy' }, false)).toEqual(['g:entry:1', 't']);
    expect(await cancelAll({ venue: 'b' })).toEqual([]);
  });
});

describe('an order with reduceOnly', () => {
  const order = { symbol: 'ACME', side: 'sell', type: 'market', timeInForce: 'day', reduceOnly: true };

  test('may close what no exit covers', async () => {
    const { client, hold, open } = await setup();
    await hold(100);
    await open();
    const sell = async (clientOrderId: string, quantity: string, change = {}) =>
      (await client.submit({ ...order, clientOrderId, quantity, ...change })).json;
    expect(await sell('a', '101')).toMatchObject({ code: 'REDUCE_ONLY', allowedQuantity: '100' });
    const answers = await Promise.all([sell('b', '100'), sell('c', '100')]);
    expect(answers.map((answer) => answer['reduceOnly'] ?? answer['code']).toSorted()).toEqual([
      'REDUCE_ONLY',
      true,
    ]);
    expect(await sell('a', '101', { reduceOnly: false })).toMatchObject({ fields: ['reduceOnly'] });
  });

  test('must not rest', async () => {
    const { client } = await setup();
    const answer = await client.submit({
      ...order,
      clientOrderId: 'a',
      quantity: '1',
      type: 'limit',
      limitPrice: '1',
    });
    expect(answer.json).toMatchObject({ status: 400, errors: [{ field: 'reduceOnly' }] });
  });
});

test('tekil group lists, shows and cancels', async () => {
  const { pool, accountId, open, submit } = await setup();
  await open();
  await submit(TWAP);
  const tekil = async (line: string) => {
    const words = `group ${line} --account ${accountId} --database-url ${pool.options.connectionString}`;
    return (await runTekil(registerGroup, words.split(' '))).out;
  };
  expect(JSON.parse(await tekil('list --status open --json'))).toMatchObject([
    { groupId: 't' },
    { groupId: 'g' },
  ]);
  expect((await tekil('cancel g --reason agreed')).split('\n')).toEqual([
    expect.stringContaining(
      'g  buy 100 ACME, stop loss 95, take profit 110  OPEN, cancel requested  filled 100  open 100  protected 100',
    ),
    expect.stringMatching(/^next step: /),
    '  g:entry:1  buy 100 ACME limit 100 day  FILLED  filled 100 at 100',
    expect.stringMatching(/^ {2}g:sl:1 {2}sell 100 ACME .* NEW /),
    expect.stringMatching(/^ {2}g:tp:1 /),
  ]);
  await expect(tekil('show h')).rejects.toThrow('there is no order group h');
});
