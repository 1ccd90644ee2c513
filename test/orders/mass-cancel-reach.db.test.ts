import { registerTrading } from '../../src/cli/trading';
import { loadConfig } from '../../src/config/config';
import type { MassCancelBody } from '../../src/contracts/mass-cancels';
import type { OpenOrderScope } from '../../src/contracts/trading';
import { listActions } from '../../src/db/audit-log';
import { findMassCancelProgress, sweepMassCancel, takeMassCancels } from '../../src/db/orders/mass-cancels';
import { countOpenOrders } from '../../src/db/orders/open-orders';
import { cancelAllOrders, withdrawMassCancel } from '../../src/db/orders/order-actions';
import { findOrder } from '../../src/db/orders/orders';
import { replayOf } from '../../src/db/recovery/replays';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { inTransaction } from '../../src/db/transaction';
import { OPERATOR_END } from '../../src/domain/execution';
import type { TradingState } from '../../src/domain/trading-rules';
import { createSubmissions } from '../../src/http/orders/submissions';
import { silentLogger } from '../../src/platform/logger';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { readStatus } from '../../src/services/shared/status';
import { api, BRACKET, setup as setupGroups, TWAP } from '../order-groups/played-venues';
import { TESTER } from '../support/author';
import { aVerdict, FakeQuotes } from '../support/quote-source';
import { runTekil } from '../support/run-tekil';
import { waitFor } from '../support/wait-for';

const SENDER = { keyId: 'a-key', requestId: 'a-request' };
const RESTING = { symbol: 'ACME', type: 'limit', limitPrice: '99' } as const;
const STOP = { type: 'market', limitPrice: undefined, stopPrice: '95' };

async function setup() {
  const groups = await setupGroups();
  const { pool, accountId, account, report } = groups;
  const setState = (state: TradingState, scope: object = { accountId }) =>
    applyRuleChange(pool, { ...scope, state, reason: 'a test' }, 'ann');
  const rest = async (change: object = {}): Promise<string> => {
    const { clientOrderId } = (await account.accepted({ ...RESTING, ...change })).request;
    await report(clientOrderId, 'NEW');
    return clientOrderId;
  };
  /** Stores a request without sweeping it. */
  const store = async (scope: OpenOrderScope = {}) =>
    (await cancelAllOrders(pool, { accountId, ...scope }, TESTER, SENDER)).request;
  const cancelAll = async (scope: OpenOrderScope = {}) => {
    const request = await store(scope);
    await sweepMassCancel(pool, request);
    return request;
  };
  /** The next sweep of the background task. */
  const sweep = async () => {
    await pool.query('update mass_cancels set sweep_at = now() where ended_at is null');
    for (const request of await takeMassCancels(pool)) await sweepMassCancel(pool, request);
  };
  const attempts = (...ids: string[]) =>
    Promise.all(
      ids.map(async (clientOrderId) => (await findOrder(pool, { accountId, clientOrderId }))!.cancelAttempt),
    );
  const progress = ({ id }: { id: string }) => findMassCancelProgress(pool, id);
  return { ...groups, setState, rest, store, cancelAll, sweep, attempts, progress };
}

const tekil = (...words: string[]) =>
  runTekil(registerTrading, [...words, '--database-url', String(api.pool.options.connectionString)]);

afterEach(() => api.pool.query(`update mass_cancels set ended_at = now() where ended_at is null`));

describe.each([{}, { untilResumed: true }, { acceptedBefore: '2999-01-01T00:00:00Z' }])(
  'a cancel-all of %j',
  (scope) => {
    test('spares the stop of a purchase after the halt, and ends with the earlier orders', async () => {
      const { rest, setState, cancelAll, sweep, attempts, report, progress, open, settle } = await setup();
      const old = await rest();
      await setState('HALTED');
      const request = await cancelAll(scope);
      await setState('ACTIVE');
      await open();
      // A sweep that has begun before the halt was lifted, and a later one.
      await sweepMassCancel(api.pool, request);
      await sweep();
      expect([await attempts(old), await settle()]).toEqual([[1], ['g:sl:1 100', 'g:tp:1 100']]);
      await report(old, 'CANCELLED');
      await sweep();
      expect(await progress(request)).toMatchObject({ requested: 1, endedAt: expect.any(String) as string });
    });

    test.each([
      ['while the account only reduces', 'REDUCE_ONLY', {}],
      ['in a symbol that is exempt from the halt', 'HALTED', { symbol: 'ACME', exception: true }],
    ] as const)('spares a stop that is placed %s', async (_, state, exempt) => {
      const { accountId, hold, rest, setState, cancelAll, sweep, attempts } = await setup();
      await hold(100);
      const old = await rest();
      await setState(state);
      if ('symbol' in exempt) await setState('ACTIVE', { accountId, ...exempt });
      await cancelAll(scope);
      const stop = await rest({ side: 'sell', ...STOP });
      await sweep();
      expect(await attempts(old, stop)).toEqual([1, 0]);
    });
  },
);

test('a cancel-all reaches the orders from before the clock was put back', async () => {
  const { rest, pass, cancelAll, attempts, report } = await setup();
  const order = await rest();
  await pass(-3_600);
  await cancelAll();
  await pass(3_600);
  expect(await attempts(order)).toEqual([1]);
  await report(order, 'CANCELLED');
});

test('a cancel-all that asks to go on with later orders is refused', async () => {
  const operator = await api.client('desk', 'operator');
  const { status, body } = await operator.call('POST', '/v1/operator/cancel-all', {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ untilResumed: false, reason: 'a test' }),
  });
  expect([status, body]).toEqual([400, expect.stringContaining('untilResumed must be true or left out')]);
});

describe('a cancel-all that a forgotten order keeps running', () => {
  async function running() {
    const world = await setup();
    const forgotten = await world.rest();
    await world.setState('HALTED');
    const request = await world.cancelAll();
    await world.report(forgotten, 'CANCEL_REJECTED', { attempt: 1 });
    return { ...world, forgotten, request };
  }

  test('is listed, and repeats no cancel once it is withdrawn', async () => {
    const { pool, request, forgotten, sweep, attempts } = await running();
    expect((await tekil('trading', 'list-cancel-all')).out).toContain(`cancel-all ${request.id} of`);
    const reason = ['--reason', 'a test', '--by', 'ann'];
    const { out } = await tekil('trading', 'withdraw-cancel-all', request.id, '--json', ...reason);
    expect(JSON.parse(out) as MassCancelBody).toMatchObject({ withdrawnBy: 'ann', stillOpen: 1 });
    await pool.query('update mass_cancels set repeat_at = now()');
    await sweep();
    expect(await attempts(forgotten)).toEqual([1]);
  });

  test('is named by the status', async () => {
    const { request } = await running();
    const gate = await startGateServer(
      { host: '127.0.0.1', port: 0 },
      new FakeQuotes(aVerdict('ACME')),
      silentLogger(),
    );
    const QUOTE_GATE_URL = `http://127.0.0.1:${gate.port}`;
    const config = loadConfig({
      ...process.env,
      DATABASE_URL: api.pool.options.connectionString,
      QUOTE_GATE_URL,
    });
    try {
      // A busy machine can miss the time limit of a check.
      const line = await waitFor('the line', async () =>
        (await readStatus(config, 1)).find(({ name }) => name === 'cancel-all'),
      );
      const detail = expect.stringContaining(`cancel-all ${request.id} of`) as string;
      expect(line).toMatchObject({ state: 'pending', detail });
    } finally {
      await gate.close();
    }
  });

  test('can be withdrawn again after a restore has brought it back', async () => {
    const { pool, request, progress } = await running();
    await withdrawMassCancel(pool, request.id, TESTER);
    const [entry] = await listActions(pool, 1);
    const input = { requestedAt: (await progress(request)).requestedAt };
    const again = () =>
      inTransaction(pool, (connection) => replayOf({ ...entry, input } as never)!(connection, {} as never));
    await expect(again()).rejects.toThrow('is not running');
    await pool.query('update mass_cancels set ended_at = null, withdrawn_by = null where id = $1', [
      request.id,
    ]);
    await again();
    expect(await progress(request)).toMatchObject({ withdrawnBy: TESTER.by });
  });

  test('asks about 25 times in an hour and a half', async () => {
    const { pool, request, forgotten, sweep, report, attempts, progress } = await running();
    const pauses: number[] = [];
    while (pauses.length < 40 && (await progress(request)).endedAt === undefined) {
      // The clock of the test: the next round is due now.
      const { rows } = await pool.query<{ seconds: number }>(
        `update mass_cancels set requested_at = requested_at - (repeat_at - sweep_at + interval '1 s'), repeat_at = now()
         where id = $1
         returning (select extract(epoch from repeat_at - sweep_at)::integer + 1 from mass_cancels where id = $1) as seconds`,
        [request.id],
      );
      pauses.push(rows[0]!.seconds);
      await sweep();
      await report(forgotten, 'CANCEL_REJECTED', { attempt: (await attempts(forgotten))[0]! });
    }
    expect(pauses.slice(0, 11)).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
    expect(await attempts(forgotten)).toEqual([27]);
  });

  test('does not count an end without the venue as confirmed', async () => {
    const { forgotten, request, report, progress } = await running();
    await report(forgotten, 'CANCELLED', OPERATOR_END);
    expect(await progress(request)).toMatchObject({ requested: 1, confirmed: 0, stillOpen: 0 });
  });
});

test('keepReducing spares each order that fits beside the spared ones', async () => {
  const { pool, accountId, hold, rest, cancelAll, attempts } = await setup();
  await hold(10);
  const sell = (quantity: string, change = {}) => rest({ side: 'sell', quantity, ...change });
  const ids = [
    await sell('100'),
    await sell('6', STOP),
    await sell('6', STOP),
    await sell('4'),
    await sell('1'),
  ];
  expect(await countOpenOrders(pool, { accountId })).toMatchObject({ openOrders: 5, protectiveStops: 1 });
  await cancelAll({ keepReducing: true });
  expect(await attempts(...ids)).toEqual([1, 0, 1, 0, 1]);
});

test('keepReducing spares a stop before an older limit order for the same position', async () => {
  const { pool, accountId, hold, rest, cancelAll, attempts } = await setup();
  await hold(10);
  const sell = { side: 'sell', quantity: '10' };
  const ids = [await rest({ ...sell, limitPrice: '110' }), await rest({ ...sell, ...STOP })];
  expect(await countOpenOrders(pool, { accountId })).toMatchObject({ protectiveStops: 1 });
  await cancelAll({ keepReducing: true });
  expect(await attempts(...ids)).toEqual([1, 0]);
});

test.each([
  [{}, ['g:sl:1 4', 'g:tp:1 4']],
  [{ cancelsExits: true }, []],
])('a submission with %j that is cancelled after a fill of 4 leaves %j', async (wish, orders) => {
  const { accountId, submit, report, settle } = await setup();
  await submit(BRACKET);
  await report('g:entry:1', 'FILL', { quantity: '4' });
  await settle();
  const command = { awaited: { accountId, groupId: 'g' }, caller: { workflowId: 'w', runId: 'r' } };
  await createSubmissions(api.deps, [accountId]).follow({ ...command, ...wish, isCancelled: true });
  expect(await settle()).toEqual(orders);
});

test('a cancelled submission ends only when its group has seen the end of the entry', async () => {
  const { accountId, submit, report, settle } = await setup();
  await submit(BRACKET);
  await report('g:entry:1', 'CANCELLED', { cumulativeQuantity: '0' });
  const command = { awaited: { accountId, groupId: 'g' }, caller: { workflowId: 'w', runId: 'r' } };
  const follow = () => createSubmissions(api.deps, [accountId]).follow({ ...command, isCancelled: true });
  expect(await follow()).toMatchObject({ outcome: 'open' });
  await settle();
  expect(await follow()).toMatchObject({ outcome: 'ended', ended: { group: { status: 'CANCELLED' } } });
});

type World = Awaited<ReturnType<typeof setup>>;

test.each<[string, (world: World) => Promise<unknown>]>([
  ['its entry is cancelled', ({ post }) => post('/v1/orders/g:entry:1/cancel')],
  ['its entry expires', ({ report }) => report('g:entry:1', 'EXPIRED', { cumulativeQuantity: '4' })],
  ['its take profit is cancelled', ({ post }) => post('/v1/orders/g:tp:1/cancel')],
  ['all purchases are cancelled', ({ post }) => post('/v1/cancel-all', { cancelId: 'c', side: 'buy' })],
  ['all but reducing orders are cancelled', ({ cancelAll }) => cancelAll({ keepReducing: true })],
  ['trading is halted', ({ setState }) => setState('HALTED')],
  [
    'a TWAP beside it is cancelled',
    ({ submit, post }) => submit(TWAP).then(() => post('/v1/order-groups/t/cancel')),
  ],
])('a bracket that has bought 4 keeps its stop if %s', async (_, happen) => {
  const world = await setup();
  await world.submit(BRACKET);
  await world.report('g:entry:1', 'FILL', { quantity: '4' });
  await world.settle();
  await happen(world);
  expect(await world.settle()).toContain('g:sl:1 4');
});

test('a fill that arrives after the cancel of an entry gets its stop', async () => {
  const { submit, post, report, settle } = await setup();
  await submit(BRACKET);
  await post('/v1/orders/g:entry:1/cancel');
  await settle();
  await report('g:entry:1', 'FILL', { quantity: '4' });
  expect(await settle()).toContain('g:sl:1 4');
});

describe('a group', () => {
  test('places nothing once the request is stored, although no sweep has reached it', async () => {
    const { submit, report, store, settle, read } = await setup();
    await submit(BRACKET);
    await store();
    await report('g:entry:1', 'FILL');
    expect(await settle()).toEqual([]);
    expect(await read()).toMatchObject({ status: 'CANCELLED', orders: [{ role: 'entry' }] });
  });

  test.each([
    [{}, []],
    [{ symbol: 'CALL' }, ['g:sl:2 100', 'g:tp:2 100']],
  ])('that is DONE, after a cancel-all of %j and a bust, has the orders %j', async (scope, orders) => {
    const { open, report, settle, cancelAll, progress } = await setup();
    await open();
    const fill = await report('g:tp:1', 'FILL');
    await settle();
    expect(await progress(await cancelAll(scope))).toHaveProperty('endedAt');
    await report('g:tp:1', 'BUST', { refExecutionId: fill, orderStatus: 'FILLED' });
    expect(await settle()).toEqual(orders);
  });

  test('is not cancelled by a request that has ended before it came', async () => {
    const { cancelAll, open } = await setup();
    await cancelAll();
    expect(await open()).toEqual(['g:sl:1 100', 'g:tp:1 100']);
  });

  test('that goes to a venue after a cancel-all of that venue is spared by one of another symbol', async () => {
    const { account, submit, report, settle, pass, cancelAll, read } = await setup();
    await submit(TWAP);
    await report('t:slice:1', 'FILL');
    await cancelAll({ venue: 'b' });
    await account.setRule({ venues: ['b'] });
    await pass(60);
    await settle('t');
    await cancelAll({ symbol: 'CALL' });
    expect(await settle('t')).toEqual(['t:slice:2 10']);
    expect(await read('t')).toMatchObject({ status: 'OPEN' });
  });

  test('is cancelled with the venue of any of its slices', async () => {
    const { account, submit, report, settle, pass, cancelAll, read } = await setup();
    await submit(TWAP);
    await report('t:slice:1', 'FILL');
    await cancelAll({ venue: 'b' });
    await account.setRule({ venues: ['b'] });
    await pass(60);
    expect(await settle('t')).toEqual(['t:slice:2 10']);
    await report('t:slice:2', 'FILL');
    await cancelAll({ venue: 'b' });
    await settle('t');
    expect(await read('t')).toMatchObject({ status: 'CANCELLED', filledQuantity: '20' });
  });
});

test("a client's cancel-all says nothing about a symbol that only another account holds", async () => {
  const [holder, other] = [await setup(), await setup()];
  await holder.account.adjust({ kind: 'OPENING_BALANCE', symbol: 'PRIV.X1', quantity: '1', price: '1' });
  const request = { cancelId: '1', symbol: 'privx1' };
  expect(await other.post('/v1/cancel-all', request)).toMatchObject({ status: 202, json: { requested: 0 } });
  expect((await holder.post('/v1/cancel-all', request)).body).toContain('did you mean PRIV.X1?');
});
