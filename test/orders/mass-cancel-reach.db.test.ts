import { registerTrading } from '../../src/cli/trading';
import { registerVenues } from '../../src/cli/venues';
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
import { changeVenue } from '../../src/db/venues/venues';
import { OPERATOR_END } from '../../src/domain/execution';
import type { TradingState } from '../../src/domain/trading-rules';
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
  runTekil(
    (program) => {
      registerTrading(program);
      registerVenues(program);
    },
    [...words, '--database-url', String(api.pool.options.connectionString)],
  );

afterEach(() => api.pool.query(`update mass_cancels set ended_at = now() where ended_at is null`));

describe('a cancel-all with untilResumed', () => {
  test.each(['ACTIVE', 'REDUCE_ONLY'] as const)(
    'spares the orders that come after %s, and ends with the earlier ones',
    async (state) => {
      const { hold, rest, setState, cancelAll, sweep, attempts, report, progress } = await setup();
      await hold(100);
      const old = await rest();
      await setState('HALTED');
      const request = await cancelAll({ untilResumed: true });
      expect(await progress(request)).not.toHaveProperty('acceptedBefore');
      await setState(state);
      const later = await rest({ side: 'sell' });
      // A sweep that has begun before the halt was lifted, and a later one.
      await sweepMassCancel(api.pool, request);
      await sweep();
      expect(await attempts(old, later)).toEqual([1, 0]);
      await report(old, 'CANCELLED');
      await sweep();
      expect(await progress(request)).toMatchObject({ requested: 1, endedAt: expect.any(String) as string });
    },
  );

  test('takes new orders until its own scope is resumed', async () => {
    const { hold, rest, setState, cancelAll, sweep, attempts } = await setup();
    await hold(100);
    await rest();
    await setState('REDUCE_ONLY');
    await cancelAll({ untilResumed: true });
    for (const state of ['HALTED', 'ACTIVE'] as const) await setState(state, { accountId: 'somebody-else' });
    const during = await rest({ side: 'sell' });
    await sweep();
    expect(await attempts(during)).toEqual([1]);
  });

  test('also stops with the halt of its venue, with an exception, and without any halt', async () => {
    const { pool, accountId, rest, setState, cancelAll, progress } = await setup();
    const setVenue = (state: TradingState) => changeVenue(pool, 'b', { state, reason: 'a test' }, 'ann');
    await rest({ venue: 'b' });
    expect(await progress(await cancelAll({ untilResumed: true }))).toHaveProperty('acceptedBefore');
    for (const [scope, halt, resume] of [
      [{ venue: 'b' }, () => setVenue('HALTED'), () => setVenue('ACTIVE')],
      [
        {},
        () => setState('HALTED'),
        () => setState('ACTIVE', { accountId, symbol: 'ACME', exception: true }),
      ],
    ] as const) {
      await halt();
      const request = await cancelAll({ ...scope, untilResumed: true });
      expect(await progress(request)).not.toHaveProperty('acceptedBefore');
      await resume();
      expect(await progress(request)).toHaveProperty('acceptedBefore');
    }
  });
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

  test('is named when trading is resumed, and is withdrawn', async () => {
    const { accountId, request, rest, sweep, attempts } = await running();
    const named = `cancel-all ${request.id} of`;
    const reason = ['--reason', 'a test', '--by', 'ann'];
    const resume = (account: string) =>
      tekil('trading', 'set', '--state', 'ACTIVE', '--account', account, ...reason);
    expect((await resume(accountId)).err).toMatch(
      new RegExp(`${named} .* also cancels new orders; to end it`),
    );
    expect((await resume('somebody-else')).err).not.toContain(named);
    expect((await tekil('trading', 'show')).err).toContain(named);
    expect((await tekil('venues', 'set', 'main', '--state', 'ACTIVE', ...reason)).err).toContain(named);
    expect((await tekil('trading', 'list-cancel-all')).out).toContain(named);
    const caught = await rest();
    await sweep();
    const { out } = await tekil('trading', 'withdraw-cancel-all', request.id, '--json', ...reason);
    expect(JSON.parse(out) as MassCancelBody).toMatchObject({ withdrawnBy: 'ann', stillOpen: 2 });
    const later = await rest();
    await sweepMassCancel(api.pool, request);
    await sweep();
    expect(await attempts(caught, later)).toEqual([1, 0]);
    expect((await resume(accountId)).err).not.toContain(named);
  });

  test('is named by explain and by the status', async () => {
    const { accountId, request } = await running();
    const named = `cancel-all ${request.id} of`;
    const quotes = new FakeQuotes(aVerdict('ACME', { bid: 100, ask: 100 }));
    const gate = await startGateServer({ host: '127.0.0.1', port: 0 }, quotes, silentLogger());
    const QUOTE_GATE_URL = `http://127.0.0.1:${gate.port}`;
    try {
      const order = [
        '--account',
        accountId,
        '--symbol',
        'ACME',
        '--side',
        'buy',
        '--gate-url',
        QUOTE_GATE_URL,
      ];
      expect((await tekil('trading', 'explain', ...order)).err).toContain(named);
      const DATABASE_URL = api.pool.options.connectionString;
      const config = loadConfig({ ...process.env, DATABASE_URL, QUOTE_GATE_URL });
      // A busy machine can miss the time limit of a check.
      const line = await waitFor('the line', async () =>
        (await readStatus(config, 1)).find(({ name }) => name === 'cancel-all'),
      );
      expect(line).toMatchObject({ state: 'pending', detail: expect.stringContaining(named) as string });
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

  test('asks about 25 times in an hour and a half, also if it is repeated on the way', async () => {
    const { pool, request, forgotten, store, sweep, report, attempts, progress } = await running();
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
      if (pauses.length === 5) expect((await store()).id).toBe(request.id);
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
  const stop = { type: 'market', limitPrice: undefined, stopPrice: '95' };
  const ids = [
    await sell('100'),
    await sell('6', stop),
    await sell('6', stop),
    await sell('4'),
    await sell('1'),
  ];
  expect(await countOpenOrders(pool, { accountId })).toMatchObject({ openOrders: 5, protectiveStops: 1 });
  await cancelAll({ keepReducing: true });
  expect(await attempts(...ids)).toEqual([1, 0, 1, 0, 1]);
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
