import { randomUUID } from 'node:crypto';
import { registerReconcile } from '../../src/cli/reconcile';
import type { StatementCash, StatementEntry } from '../../src/contracts/statement-lines';
import type { StatementFormat } from '../../src/contracts/statements';
import { groupDifferences } from '../../src/db/reconciliation/difference-groups';
import {
  adoptByTwo,
  database,
  importLines,
  loseAdoption,
  PERIOD,
  recheck,
  tradeOf,
  withdrawByTwo,
} from '../reconciliation/statements';
import { startHttpApi } from '../support/http-api';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import { fixReportTime } from '../support/report-time';
import { runTekil } from '../support/run-tekil';
import { FundedAccount, openMarket } from './funded-account';

fixReportTime('2026-03-14T09:26:53Z');

const EVENING = '2026-03-14T22:00:00Z';

beforeAll(() => openMarket(database.pool));

/** An account that has bought for 1,000 USD with the fill E1. */
async function setup() {
  const source = randomUUID();
  const account = await FundedAccount.open(database.pool);
  const trade = tradeOf((await account.trade('ACME', '10', '100', { source, executionId: 'E1' })).fill);
  return {
    ...{ source, account, trade },
    fee: (amount: string, change: object = {}) =>
      account.report(amount, { source, movementId: 'E1:commission', executionId: 'E1', ...change }),
    financing: (amount: string, movementId: string, change: object = {}) =>
      account.report(amount, { source, kind: 'FINANCING', movementId, occurredAt: EVENING, ...change }),
    state: (
      lines: readonly StatementEntry[],
      format: StatementFormat = { compareMoney: true, currency: 'USD' },
    ) => importLines(source, lines, { ...PERIOD, accounts: [account.accountId], format }),
    open: async () =>
      (await recheck(source))
        .map(
          ({ kind, money, symbol, theirs, ours }) =>
            `${kind} ${money?.kind} ${symbol} ${theirs?.quantity ?? '-'} ${ours?.quantity ?? '-'}`,
        )
        .toSorted(),
    first: async () => (await recheck(source)).find(({ theirs }) => theirs !== null)!,
    posted: async () => (await account.entries()).slice(1),
  };
}

const cash = (amount: string, change: Partial<StatementCash> = {}): StatementEntry => ({
  cash: { kind: 'FINANCING', amount, occurredAt: EVENING, ...change },
});

describe('the fees of a fill', () => {
  test('are adopted by two people, and a higher revision replaces the amount', async () => {
    const { source, account, trade, fee, state, open, first, posted } = await setup();
    await fee('-1');
    await state([{ trade, fees: [{ amount: '-1.2' }] }]);
    const { id } = await first();
    const adopt = (by: string) =>
      runTekil(registerReconcile, [
        'reconcile',
        'adopt',
        id,
        '--reason',
        'a test',
        '--by',
        by,
        '--database-url',
        database.url,
      ]);
    expect((await adopt('ann')).out).toContain(
      `DIFFERENT  ${source} FEE E1 ${account.accountId} USD  theirs: -1.2, ours: -1  [ann proposes`,
    );
    await adopt('ann');
    expect(await posted()).toEqual(['FEE -1']);
    await adopt('bob');
    await adopt('bob');
    await fee('-1');
    expect([await posted(), await open()]).toEqual([['FEE -1', 'FEE -0.2'], []]);
    await fee('-1.2', { revision: 2 });
    expect(await posted()).toEqual(['FEE -1', 'FEE -0.2']);
    await fee('-0.35', { revision: 3 });
    expect(await account.balances()).toEqual({ USD: '-1000.35' });
  });

  test('are compared only if the source turns that on, and the statement has them', async () => {
    const { trade, fee, state, open } = await setup();
    await fee('-1');
    const lines = [{ trade, fees: [{ amount: '-2' }] }, cash('-3'), { balance: { amount: '7' } }];
    await state(lines, {});
    await state([{ trade }]);
    expect(await open()).toEqual([]);
    await expect(state(lines, { compareMoney: true })).rejects.toThrow('line 1: in which currency is -2?');
    const { id } = await state(lines);
    expect(await open()).toHaveLength(3);
    await withdrawByTwo(id);
    expect(await open()).toEqual([]);
  });

  test('are summed in each currency, also for a trade without an id', async () => {
    const {
      source,
      account,
      trade: { executionId, ...trade },
      fee,
      state,
      open,
    } = await setup();
    await fee('-1');
    await fee('-0.1', { movementId: 'E1:exchange' });
    await fee('0.6', { movementId: 'E1:rebate', currency: 'EUR' });
    await state([
      { trade, fees: [{ amount: '-1' }, { amount: '-0.3' }, { amount: '-0.0075', currency: 'BNB' }] },
    ]);
    expect(await open()).toEqual([
      'DIFFERENT FEE EUR 0 0.6',
      'DIFFERENT FEE USD -1.3 -1.1',
      'MISSING_HERE FEE BNB -0.0075 -',
    ]);
    for (const difference of await recheck(source)) await adoptByTwo(difference);
    await fee('-0.0075', { movementId: 'late', currency: 'BNB' });
    expect(await account.balances()).toEqual({ USD: '-1001.3', EUR: '0', BNB: '-0.0075' });
  });

  test('that were adopted with a provisional fill differ again once the venue has replaced it', async () => {
    const { source, account, trade, state, open, first } = await setup();
    const order = await account.accepted({ symbol: 'ACME', quantity: '5' });
    const fill = anExecutionOf(order, 'FILL', { source, quantity: '5', price: '100' });
    const { executionId, ...lost } = tradeOf(fill);
    await state([{ trade }, { trade: lost, fees: [{ amount: '-2' }] }]);
    await adoptByTwo(await first(), keyOf(order));
    await adoptByTwo(await first());
    await applyTo(database.pool, order, fill);
    await account.report('-2', { source, executionId });
    expect(await open()).toEqual(['DIFFERENT FEE USD 0 -2']);
    await adoptByTwo(await first());
    expect(await account.balances()).toEqual({ USD: '-1502' });
  });

  test('that have changed since they were listed are not adopted', async () => {
    const { trade, fee, state, first } = await setup();
    await state([{ trade, fees: [{ amount: '-1.2' }] }]);
    const difference = await first();
    await fee('-1');
    await expect(adoptByTwo(difference)).rejects.toThrow('was settled');
  });

  test.each([
    [1, 1, '-1001.2'],
    [1, 2, '-1001'],
    [0, 0, '-1001.2'],
    [0, 1, '-1001'],
  ])(
    'that were adopted at revision %d are recovered at revision %d with a balance of %s',
    async (before, after, balance) => {
      const { account, trade, fee, state, first } = await setup();
      if (before > 0) await fee('-1');
      await state([{ trade, fees: [{ amount: '-1.2' }] }]);
      const recover = await loseAdoption(await first());
      if (after > 0) await fee('-1', { revision: after });
      await recover();
      await recover();
      expect(await account.balances()).toEqual({ USD: balance });
    },
  );
});

describe('cash rows', () => {
  test('are compared by their id or that of their fill, and deposits are left out', async () => {
    const { source, account, trade, financing, state, open } = await setup();
    await financing('-2', 'M2');
    await financing('-4', 'M4');
    await financing('-0.8', 'swap', { executionId: 'E1' });
    await state([
      { trade },
      cash('-2.5', { movementId: 'M2' }),
      cash('-3', { movementId: 'M3' }),
      cash('-0.8', { movementId: 'E1' }),
      cash('1000', { kind: 'DEPOSIT' }),
    ]);
    expect(await open()).toEqual([
      'DIFFERENT FINANCING USD -2.5 -2',
      'MISSING_HERE FINANCING USD -3 -',
      'MISSING_THERE FINANCING USD - -4',
    ]);
    for (const difference of await recheck(source))
      if (difference.theirs !== null) await adoptByTwo(difference);
    await financing('-3', 'M3');
    await financing('0', 'M4', { revision: 2 });
    expect([await account.balances(), await open()]).toEqual([{ USD: '-1006.3' }, []]);
  });

  test('are not adopted if the venue has reported the amount under another id', async () => {
    const { trade, financing, state, first } = await setup();
    await financing('-2', 'V-1');
    await state([{ trade }, cash('-2', { movementId: 'S-1' })]);
    await expect(adoptByTwo(await first())).rejects.toThrow('as FINANCING V-1, so it would count twice');
  });

  test('without ids are compared as the sum of their local day, and a late report shows at the next import', async () => {
    const { trade, financing, state, open, first } = await setup();
    await financing('-2', 'V-1', { occurredAt: '2026-03-15T03:00:00Z' });
    await state([{ trade }, cash('-2'), cash('-2')], {
      compareMoney: true,
      currency: 'USD',
      timeZone: 'America/New_York',
    });
    expect(await open()).toEqual(['DIFFERENT FINANCING USD -4 -2']);
    await adoptByTwo(await first());
    expect(await open()).toEqual([]);
    await financing('-2', 'V-2');
    await state([{ trade }]);
    expect(await open()).toEqual(['DIFFERENT FINANCING USD -4 -6']);
  });
});

describe('a closing balance', () => {
  test.each(['oldest', 'newest'])(
    'is the latest of a file with the %s row first, as of its time',
    async (first) => {
      const { account, trade, fee, state, open } = await setup();
      await account.transfer('DEPOSIT', '5000');
      await fee('-1', { occurredAt: '2026-03-14T09:26:53.4Z' });
      await fee('-7', { movementId: 'later', occurredAt: EVENING });
      const rows = [
        { amount: '5000', at: '2026-03-14T08:00:00Z' },
        { amount: '4000', at: trade.executedAt },
        { amount: '3999', at: trade.executedAt },
      ].map((balance) => ({ balance }));
      await state([{ trade }, ...(first === 'oldest' ? rows : rows.toReversed())]);
      expect(await open()).toEqual([]);
    },
  );

  test('may differ by the tolerance, and is corrected by a transfer instead of adopted', async () => {
    const { source, account, trade, state, open, first } = await setup();
    const lines = [{ trade }, { balance: { amount: '-999.95', at: EVENING } }];
    await state(lines, { compareMoney: true, currency: 'USD', balanceTolerance: '0.05' });
    expect(await open()).toEqual([]);
    await state(lines);
    expect(await open()).toEqual(['DIFFERENT BALANCE USD -999.95 -1000']);
    expect(await groupDifferences(database.pool, { source })).toMatchObject([
      { moneyKind: 'BALANCE', isAdoptable: false },
    ]);
    await expect(adoptByTwo(await first())).rejects.toThrow('CORRECTION');
    await account.transfer('CORRECTION', '0.05');
    expect(await open()).toEqual([]);
  });

  test('of an account with two sources is not compared, and the import says so', async () => {
    const { account, trade, state, open } = await setup();
    await account.trade('ACME', '1', '100', { source: 'SECOND' });
    const { notes } = await state([{ trade }, { balance: { amount: '1' } }]);
    expect([notes, await open()]).toEqual([[expect.stringContaining('has other sources')], []]);
  });
});

test('a file without ids is imported twice and its fee is adopted over the API, with the rights of the service', async () => {
  const api = await startHttpApi();
  try {
    await openMarket(api.pool);
    const account = await FundedAccount.open(api.pool);
    await account.trade('ACME', '10', '100');
    const [ann, bob] = [
      await api.client('ann', 'operator', { mayMoveMoney: true }),
      await api.client('bob', 'operator', { mayMoveMoney: true }),
    ];
    const post = (by: typeof ann, path: string, body: object) =>
      by.call('POST', `/v1/operator/${path}`, {
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    const content = 'Time,Symbol,Side,Quantity,Price,Commission\n2026-03-14 09:26:53,ACME,Buy,10,100,-1.20\n';
    const answers = {
      timeZone: 'UTC',
      accounts: [account.accountId],
      compareMoney: true,
      feeSign: 'negative',
      currency: 'USD',
    };
    for (const given of [{ answers }, {}])
      expect(
        (await post(ann, 'statements', { source: 'TEST', name: 'a.csv', content, ...given })).body,
      ).toContain('"trades":1');
    expect((await ann.get('/v1/operator/differences')).json).toMatchObject({
      differences: [{ id: '1', kind: 'MISSING_HERE', money: { kind: 'FEE' }, symbol: 'USD' }],
    });
    for (const by of [ann, bob]) await post(by, 'differences/adopt', { ids: ['1'], reason: 'a test' });
    expect(await account.balances()).toEqual({ USD: '-1001.2' });
  } finally {
    await api.stop();
  }
});
