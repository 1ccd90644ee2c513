import { adoptMovement, findUnknownMovements } from '../../src/db/executions/movements';
import { decideTransfer } from '../../src/db/money/transfers';
import { createApiKey } from '../../src/db/operators/api-keys';
import { inTransaction } from '../../src/db/transaction';
import { decide } from '../../src/db/executions/operator-decisions';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import type { Movement } from '../../src/domain/movement';
import { readPayload } from '../../src/kafka/parse-execution';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { permutations } from '../support/permutations';
import { openMarket } from './funded-account';
import { aFee, balancesOf, deliverMovements } from './movements';

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
  await openMarket(api.pool);
});
afterAll(() => api.stop());

/** Everything runs with the rights of the service role. */
async function setup() {
  const { pool } = api.deps;
  const client = await api.client();
  const { accountId } = client;
  const fee = (change: Partial<Movement> = {}) => aFee(accountId, change);
  return {
    pool,
    fee,
    report: (...changes: Partial<Movement>[]) => deliverMovements(pool, changes.map(fee)),
    adopt: (change: Partial<Movement>) =>
      inTransaction(pool, (connection) => adoptMovement(connection, fee(change))),
    deposit: (currency: string) =>
      decideTransfer(
        pool,
        { transferId: 'T', kind: 'DEPOSIT', accountId, currency, amount: '10000', reason: 'wire' },
        'bank',
      ),
    buy: async (symbol = 'ACME', quantity = '10', price = '100') => {
      const order = await anAcceptedOrder(pool, { accountId, symbol, quantity });
      await applyTo(pool, order, anExecutionOf(order, 'FILL', { executionId: accountId, quantity, price }));
      return order;
    },
    balances: () => balancesOf(pool, accountId),
    entries: async () => {
      const { entries } = (await client.get('/v1/balances/USD/entries')).json as { entries: Movement[] };
      return entries.map(({ amount }) => amount).toReversed();
    },
    fees: async () => ((await client.get('/v1/fills')).json['fills'] as { fees?: unknown }[])[0]?.fees,
    waiting: () => listSetAside(pool, { accountId, decided: false, limit: 10 }),
  };
}

const settle = (decision: 'replay' | 'discard', eventId = '') =>
  decide(api.deps.pool, { eventId, decision, reason: 'asked the venue', decidedBy: 'tester' }, readPayload);

test.each(['B112', 'B121', 'B211', '1B12', '1B21', '2B11', '11B2', '12B1', '21B1', '112B', '121B', '211B'])(
  'a buy, a repeated fee and its revision give one balance in the order %s',
  async (steps) => {
    const { deposit, buy, report, balances, fees } = await setup();
    await deposit('USD');
    for (const step of steps)
      await (step === 'B' ? buy() : report(step === '1' ? {} : { revision: 2, amount: '-0.35' }));
    expect([await balances(), await fees()]).toEqual([
      { USD: '8999.65' },
      [{ currency: 'USD', amount: '-0.35' }],
    ]);
  },
);

test('a fee in a third currency and a rebate are booked unrounded, and outlast a bust', async () => {
  const { pool, fee, deposit, buy, report, balances, fees } = await setup();
  await deposit('USDT');
  const order = await buy('BTCUSDT', '0.1', '60000');
  expect(await fees()).toBeUndefined();
  const charged = [
    { currency: 'BNB', amount: '-0.0075' },
    { currency: 'USDT', amount: '0.6' },
  ];
  await report(...charged.map((each) => ({ ...each, movementId: each.currency })));
  expect([await balances(), await fees()]).toEqual([{ USDT: '4000.6', BTC: '0.1', BNB: '-0.0075' }, charged]);
  await applyTo(pool, order, anExecutionOf(order, 'BUST', { refExecutionId: fee().accountId }));
  expect(await balances()).toEqual({ USDT: '10000.6', BNB: '-0.0075' });
});

test.each(['first', 'last'])(
  'a revision in another currency that names no fill may come %s',
  async (place) => {
    const { buy, report, balances, fees } = await setup();
    await buy();
    const revised = { revision: 3, currency: 'EUR', executionId: undefined };
    await report(...(place === 'first' ? [revised, {}] : [{}, revised]), {}, revised);
    expect([await balances(), await fees()]).toEqual([
      { USD: '-1000', EUR: '-1' },
      [{ currency: 'EUR', amount: '-1' }],
    ]);
  },
);

test('another source or kind makes another movement', async () => {
  const { pool, fee, report, balances } = await setup();
  await report(
    {},
    { source: 'OTHER' },
    { kind: 'TAX' },
    { amount: '-1.00', occurredAt: '2026-03-15T00:00:00Z' },
  );
  expect(await balances()).toEqual({ USD: '-3' });
  expect(await findUnknownMovements(pool, [fee(), fee({ revision: 2 })])).toEqual([fee({ revision: 2 })]);
});

test('revisions for two accounts that arrive at the same time count once', async () => {
  const accounts = [await setup(), await setup()];
  await Promise.all(
    Array.from({ length: 12 }, (_, index) => {
      const revision = (index % 6) + 1;
      const batch = accounts.map(({ fee }) => fee({ revision, amount: `-${revision}` }));
      return deliverMovements(api.deps.pool, index % 2 === 0 ? batch : batch.toReversed());
    }),
  );
  for (const { balances } of accounts) expect(await balances()).toEqual({ USD: '-6' });
});

test('an adopted amount counts until a higher revision', async () => {
  const { report, adopt, entries, waiting } = await setup();
  await report({});
  await adopt({ amount: '-1.2' });
  await report({}, { revision: 2, amount: '-1.2' });
  expect([await entries(), await waiting()]).toEqual([['-1', '-0.2'], []]);
});

test("a fee that was adopted under another id gives way to the venue's", async () => {
  const { report, adopt, balances } = await setup();
  await adopt({ movementId: 'statement', amount: '-1.2' });
  await report({ movementId: 'E2:commission', executionId: 'E2', amount: '-5' });
  expect(await balances()).toEqual({ USD: '-6.2' });
  await report({});
  expect(await balances()).toEqual({ USD: '-6' });
});

test.each([{ amount: '-2' }, { currency: 'EUR' }, { executionId: 'E2' }])(
  'a known revision with %j waits for a person',
  async (change) => {
    const { report, balances, waiting } = await setup();
    await report({}, change, change);
    const [conflict] = await waiting();
    expect(conflict).toMatchObject({
      reason: 'conflict',
      type: 'MOVEMENT',
      executionId: 'E1:commission',
      timesSeen: 2,
    });
    await expect(settle('replay', conflict?.id)).rejects.toThrow(/reported as -1 USD.*higher revision/);
    await settle('discard', conflict?.id);
    await report(change);
    expect([await balances(), await waiting()]).toEqual([{ USD: '-1' }, []]);
  },
);

const FINANCING = { kind: 'FINANCING', executionId: undefined, symbol: 'BTCUSDT' } as const;

test('an equal amount for another symbol or day under a used id waits for a person', async () => {
  const { report, balances, waiting } = await setup();
  const others = [
    { symbol: 'ETHUSDT' },
    ...[15, 16].map((day) => ({ occurredAt: `2026-03-${day}T09:00:00Z` })),
  ];
  await report(FINANCING, ...others.map((change) => ({ ...FINANCING, ...change })));
  const conflicts = (await waiting()).map(({ reason, detail }) => `${reason}${detail.split(', and now')[1]}`);
  expect([await balances(), conflicts.toSorted()]).toEqual([
    { USD: '-1' },
    ['in ETHUSDT', 'on 2026-03-15', 'on 2026-03-16'].map((end) => `conflict as -1 USD ${end}`).toSorted(),
  ]);
});

test('a repeat without a symbol, or with the time of its report, is a duplicate', async () => {
  const { report, balances, waiting } = await setup();
  await report(
    FINANCING,
    { ...FINANCING, symbol: undefined },
    { ...FINANCING, occurredAt: new Date().toISOString() },
  );
  expect([await balances(), await waiting()]).toEqual([{ USD: '-1' }, []]);
});

test('a movement opens no account, and what was discarded stays so when the account exists', async () => {
  const { pool } = api.deps;
  const fees = [aFee('acmee'), aFee('acmee', { movementId: 'wrong', amount: '-5' })];
  await deliverMovements(pool, fees);
  const waiting = await listSetAside(pool, { accountId: 'acmee', decided: false, limit: 10 });
  const idOf = ({ movementId }: Movement) =>
    waiting.find(({ executionId }) => executionId === movementId)?.id;
  const [right, wrong] = fees.map(idOf);
  expect([await balancesOf(pool, 'acmee'), await findUnknownMovements(pool, fees)]).toEqual([{}, []]);
  await expect(settle('replay', right)).rejects.toThrow('accountId must be an existing account');
  await settle('discard', wrong);
  await createApiKey(api.pool, 'acmee');
  await settle('replay', right);
  await deliverMovements(pool, fees);
  expect(await balancesOf(pool, 'acmee')).toEqual({ USD: '-1' });
});

test('a movement far in the future is quarantined until it comes with a near time', async () => {
  const { report, balances, waiting } = await setup();
  await report({ occurredAt: '2999-01-01T00:00:00Z' });
  const [{ id } = {}] = await waiting();
  await expect(settle('replay', id)).rejects.toThrow('occurredAt must be at most 7 days in the future');
  await settle('discard', id);
  expect(await balances()).toEqual({});
  await report({ occurredAt: new Date(Date.now() + 3 * 86_400_000).toISOString() });
  expect(await balances()).toEqual({ USD: '-1' });
});

test.each([
  ['amount', -1],
  ['amount', '1e3'],
  ['currency', 'usd'],
  ['kind', 'DEPOSIT'],
  ['revision', 0],
  ['revision', 2 ** 31],
  ['movementId', 'a\0'],
  ['occurredAt', 'today'],
])('a movement whose %s is %j is quarantined, and the next one is booked', async (field, value) => {
  const { report, balances, waiting } = await setup();
  await report({ [field]: value }, { movementId: 'next' });
  const [{ id } = {}] = await waiting();
  await expect(settle('replay', id)).rejects.toThrow(`still malformed: ${field} must`);
  expect(await balances()).toEqual({ USD: '-1' });
});

test('messages that are no movement at all are quarantined', async () => {
  const { pool, fee, balances } = await setup();
  const count = async () => (await listSetAside(pool, { decided: false, limit: 100 })).length;
  const before = await count();
  await deliverMovements(pool, [
    null,
    '{',
    'null',
    '[]',
    JSON.stringify(fee()).replace('{', '{"amount":"5",'),
  ]);
  expect([await count(), await balances()]).toEqual([before + 5, {}]);
});

test.each([{ sources: ['A'] }, { venue: 'main' }])(
  'a source that may not use the topic of %j is booked only by a replay',
  async (feed) => {
    const { pool, fee, balances, waiting } = await setup();
    await deliverMovements(pool, [fee({ source: 'B' })], feed);
    expect(await balances()).toEqual({});
    const [{ id } = {}] = await waiting();
    for (const repeated of [false, true])
      expect(await settle('replay', id)).toMatchObject({ repeated, decision: { outcome: 'applied' } });
    expect(await balances()).toEqual({ USD: '-1' });
  },
);

describe.each<[string, Partial<Movement>[], string[]]>([
  ['lowered', [{ amount: '-8' }], ['11: -10 USD', '12: 2 USD']],
  ['raised and cancelled', [{ amount: '-12' }, { amount: '0' }], ['11: -10 USD', '12: -2 USD', '13: 12 USD']],
  ['charged in another currency', [{ currency: 'EUR' }], ['11: -10 USD', '12: -1 EUR', '12: 10 USD']],
])('a fee that is %s on later days', (_, changes, days) => {
  test('gives each day its difference in every order of arrival', async () => {
    const revisions = [{ amount: '-10' }, ...changes].map((change, index) => ({
      ...change,
      revision: index + 1,
      occurredAt: `2026-03-1${index + 1}T12:00:00Z`,
    }));
    for (const arrivals of permutations(revisions)) {
      const { pool, fee, report } = await setup();
      for (const each of arrivals) await report(each, each);
      const { rows } = await pool.query<{ day: string }>(
        `select to_char(occurred_at at time zone 'UTC', 'DD: ') || trim_scale(sum(amount)) || ' ' || currency as day
         from money_entries where account_id = $1 group by occurred_at, currency order by occurred_at, currency`,
        [fee().accountId],
      );
      expect(rows.map(({ day }) => day)).toEqual(days);
    }
  });
});
