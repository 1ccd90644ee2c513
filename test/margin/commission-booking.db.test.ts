import { randomUUID } from 'node:crypto';
import * as fc from 'fast-check';
import type { ScheduleRequest } from '../../src/contracts/commissions';
import type { DayReport } from '../../src/contracts/day-report';
import { listBalances } from '../../src/db/money/balances';
import { listCommissions } from '../../src/db/money/commission-report';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { listEntries } from '../../src/db/money/entries';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { listFills, withOrderFees } from '../../src/db/positions/fill-list';
import { UTC_DAYS } from '../../src/db/positions/profits';
import { closeDay, findDayReport } from '../../src/db/reconciliation/day-reports';
import { findMonthReport } from '../../src/db/reconciliation/month-report';
import { importInstruments } from '../../src/db/trading/instruments';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { readPayload } from '../../src/kafka/parse-execution';
import { anInstrument, FULL, FundedAccount, openMarket } from '../money/funded-account';
import { adoptByTwo, database, importLines, PERIOD, recheck, tradeOf } from '../reconciliation/statements';
import { TESTER } from '../support/author';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';

type Prices = Omit<ScheduleRequest, 'reason'>;

const PRICE_LIST = { perUnit: '0.005', percent: '0.01', minimum: '1' };

beforeAll(() => openMarket(database.pool));

const at = (day: number, second = 0): string => `2026-03-0${day}T12:00:0${second}Z`;

/** An account with a schedule, and its order for 1,000 ACME. */
async function setup(prices: Prices | null = PRICE_LIST, terms: Partial<OrderRequest> = {}) {
  const { pool } = database;
  const account = await FundedAccount.open(pool);
  const { accountId } = account;
  const source = randomUUID();
  const set = (next: Prices) => setSchedule(pool, { accountId, ...next, reason: 'price list' }, 'ann');
  if (prices !== null) await set(prices);
  const order = await account.accepted({ symbol: 'ACME', quantity: '1000', ...terms });
  const report = (type: Execution['type'], change: Partial<Execution>) =>
    anExecutionOf(order, type, { source, ...change });
  const balance = async (currency = 'USD') =>
    (await listBalances(pool, { accountId, limit: 9 })).find((each) => each.currency === currency);
  return {
    ...{ pool, account, accountId, source, order, set, report, balance },
    fill: (executionId: string, quantity: string, price = '50', executedAt = at(1)) =>
      report('FILL', { executionId, quantity, price, executedAt }),
    bust: (refExecutionId: string, executedAt = at(2)) => report('BUST', { refExecutionId, executedAt }),
    /** Delivers executions twice, and returns the commissions of the account. */
    book: async (...executions: Execution[]) => {
      await applyTo(pool, order, ...executions);
      await applyTo(pool, order, ...executions);
      expect(await account.differences()).toEqual([]);
      return (await balance(prices?.currency))?.commissions;
    },
    shares: async () =>
      (await listFills(pool, { accountId, limit: 100 }))
        .toReversed()
        .map(({ commission }) => commission?.amount),
  };
}

describe('the commission of an order', () => {
  test('follows its fills, a bust and a correction, each delivered twice', async () => {
    const { pool, accountId, order, fill, bust, report, book, shares, balance } = await setup();
    expect(await book(fill('E1', '10'))).toBe('-1');
    expect(await book(fill('E2', '490'))).toBe('-5');
    expect(await book(fill('E3', '500'))).toBe('-10');
    expect(await book(bust('E3'))).toBe('-5');
    expect(await book(report('CORRECT', { refExecutionId: 'E2', quantity: '490', price: '49.5' }))).toBe(
      '-4.98',
    );

    expect(await shares()).toEqual(['-1', '-3.98', '0']);
    expect(await balance()).toMatchObject({ balance: '-24759.98', fees: '-4.98', netProfit: '-4.98' });
    const entries = await listEntries(pool, { accountId, currency: 'USD' }, { limit: 100 });
    expect(
      entries
        .filter(({ source }) => source === 'tekil-commission')
        .map(({ kind, reference, symbol, amount }) => `${kind} ${reference} ${symbol} ${amount}`),
    ).toEqual(['FEE E2 ACME 0.02', 'FEE E3 ACME 5', 'FEE E3 ACME -5', 'FEE E2 ACME -4', 'FEE E1 ACME -1']);
    expect(await withOrderFees(pool, [keyOf(order)])).toEqual([
      { ...keyOf(order), commission: { currency: 'USD', amount: '-4.98' } },
    ]);
  });

  test('is given back with its minimum when nothing stays filled', async () => {
    const { fill, bust, book } = await setup();
    expect(await book(fill('E1', '10'))).toBe('-1');
    expect(await book(bust('E1'))).toBe('0');
  });

  test('moves its minimum to the earliest fill that counts', async () => {
    const { fill, bust, book, shares } = await setup();
    await book(fill('late', '10', '50', at(1, 2)));
    expect([await book(fill('early', '10', '50', at(1, 1))), await shares()]).toEqual(['-1', ['-1', '0']]);
    expect([await book(bust('early')), await shares()]).toEqual(['-1', ['0', '-1']]);
  });

  test.each<[string, Prices, Partial<OrderRequest>, string, string, string]>([
    ['rounds a tie down to even', { perUnit: '0.005' }, {}, '5', '50', '-0.02'],
    ['rounds a tie up to even', { perUnit: '0.005' }, {}, '7', '50', '-0.04'],
    ['rounds up just above a tie', { perUnit: '0.025000000000000001' }, {}, '1', '50', '-0.03'],
    ['is the same for a sale', { percent: '1' }, { side: 'sell' }, '10', '50', '-5'],
    [
      'counts the multiplier only in the notional',
      { perUnit: '2', percent: '0.01' },
      { symbol: 'ES' },
      '2',
      '5000',
      '-54',
    ],
    ['is charged at a negative price', { percent: '1' }, { symbol: 'ES' }, '1', '-37.63', '-18.82'],
    [
      'has the decimals of its own currency',
      { perUnit: '0.5', currency: 'USDT', decimals: 0 },
      {},
      '5',
      '50',
      '-2',
    ],
  ])('%s', async (_, prices, terms, quantity, price, expected) => {
    const { fill, book } = await setup(prices, terms);
    expect(await book(fill('E1', quantity, price))).toBe(expected);
  });

  test('in another currency leaves that of the trade alone', async () => {
    const { account, fill, book, balance } = await setup({ perUnit: '0.035', currency: 'USDT' });
    await book(fill('E1', '100'));
    expect(await account.balances()).toEqual({ USD: '-5000', USDT: '-3.5' });
    expect(await balance()).not.toHaveProperty('commissions');
  });

  test("is kept apart from the venue's fee", async () => {
    const { pool, account, accountId, source, fill, book, balance } = await setup();
    await account.report('-0.1', { source });
    await book(fill('E1', '10'));
    await account.report('-0.35', { source, executionId: 'E1' });
    expect(await balance()).toMatchObject({ fees: '-1.45', commissions: '-1' });
    expect(await listFills(pool, { accountId, limit: 9 })).toMatchObject([
      { fees: [{ currency: 'USD', amount: '-0.35' }], commission: { currency: 'USD', amount: '-1' } },
    ]);
  });

  test('stays as it was accepted when the schedule changes, the symbol splits or its terms are restated', async () => {
    const { pool } = database;
    await importInstruments(pool, [anInstrument('OLD', FULL)], TESTER);
    const { account, set, fill, book } = await setup(PRICE_LIST, { symbol: 'OLD' });
    await book(fill('E1', '500'));
    await set({ perUnit: '9' });
    await account.adjust('OLD', { kind: 'SPLIT', ratio: '2:1', at: at(2) });
    await importInstruments(pool, [anInstrument('OLD', { ...FULL, multiplier: '10' })], TESTER, {
      restate: true,
    });
    expect(await book()).toBe('-5');
    expect(await book(fill('E2', '500'))).toBe('-10');
  });

  test('is recounted when a repair changes what a fill counts for', async () => {
    const { pool, account, accountId, fill, bust, book, balance } = await setup();
    await book(fill('E1', '500'), fill('E2', '500'), { ...bust('E2'), executionId: 'B1' });
    await pool.query(
      `update fill_amendments set ref_execution_id = 'E1', root_execution_id = 'E1', execution_id = 'E2', event_type = 'CORRECT',
              quantity = 100, price = 50 where account_id = $1`,
      [accountId],
    );
    await verifyOrders(pool, { accountId, mend: TESTER }, () => Promise.resolve());
    expect([(await balance())?.commissions, await account.differences()]).toEqual(['-1', []]);
  });

  test('is in no answer without a schedule', async () => {
    const { pool, accountId, order, fill, book, balance } = await setup(null);
    await book(fill('E1', '10'));
    const answers = [
      await balance(),
      await listFills(pool, { accountId, limit: 9 }),
      await withOrderFees(pool, [keyOf(order)]),
      await findMonthReport(pool, { accountId, month: '2026-03' }, UTC_DAYS),
    ];
    expect(JSON.stringify(answers)).not.toContain('commission');
  });

  test('that is missing in a fill or a balance is found by a verification', async () => {
    const { pool, account, accountId, fill, book } = await setup();
    await book(fill('E1', '10'));
    await pool.query('update balances set commissions = null where account_id = $1', [accountId]);
    expect(await account.differences()).toEqual(['USD commissions: 0, not -1']);
    await pool.query('update fills set commission = null where account_id = $1', [accountId]);
    expect(await account.differences()).toEqual(['USD balance: -501, not -500', 'USD fees: -1, not 0']);
  });

  test('depends only on the set of reports, whatever their order, batches and repeats', async () => {
    const trade = fc.record({
      quantity: fc.integer({ min: 1, max: 150 }),
      cents: fc.integer({ min: 1, max: 9_999 }),
    });
    const story = fc.record({
      trade,
      second: fc.nat(2),
      amended: fc.oneof(fc.constant(undefined), fc.constant('bust' as const), trade),
    });
    const turns = fc.iterator(fc.nat(5), { minLength: Infinity });
    const property = fc.property(
      fc.array(story, { minLength: 1, maxLength: 6 }),
      turns,
      async (stories, turn) => {
        const { pool, account, order, report, shares, balance } = await setup();
        const termsOf = ({ quantity, cents }: Counted) => ({
          quantity: String(quantity),
          price: String(cents / 100),
        });
        const reports = stories.flatMap(({ trade: first, second, amended }, index) => {
          const [executionId, executedAt] = [`E${index}`, at(1, second)];
          const filled = report('FILL', { executionId, executedAt, ...termsOf(first) });
          if (amended === undefined) return [filled];
          const terms = amended === 'bust' ? {} : termsOf(amended);
          return [
            filled,
            report(amended === 'bust' ? 'BUST' : 'CORRECT', { refExecutionId: executionId, ...terms }),
          ];
        });
        const batches = Array.from({ length: 6 }, (): Execution[] => []);
        for (const each of [...reports, ...reports]) batches[turn.next().value as number]!.push(each);
        await Promise.all(
          batches.filter(({ length }) => length > 0).map((batch) => applyTo(pool, order, ...batch)),
        );

        const counted = stories
          .toSorted((a, b) => a.second - b.second)
          .map(({ trade: first, amended = first }) =>
            amended === 'bust' ? { quantity: 0, cents: 0 } : amended,
          );
        const upTo = (count: number): number => centsOf(counted.slice(0, count));
        expect(await shares()).toEqual(
          counted.map((_, index) => String((upTo(index) - upTo(index + 1)) / 100)),
        );
        expect((await balance())?.commissions ?? '0').toBe(String(-upTo(counted.length) / 100));
        expect(await account.differences()).toEqual([]);
      },
    );
    await fc.assert(property, { seed: 75, numRuns: 40 });
  });
});

interface Counted {
  readonly quantity: number;
  readonly cents: number;
}

/** The commission by `PRICE_LIST`. It is added up in millionths, which are whole numbers. */
function centsOf(trades: readonly Counted[]): number {
  const exact = trades.reduce((sum, { quantity, cents }) => sum + quantity * (5_000 + cents), 0);
  if (exact === 0) return 0;
  const [whole, rest] = [Math.floor(exact / 10_000), exact % 10_000];
  return Math.max(100, rest > 5_000 || (rest === 5_000 && whole % 2 === 1) ? whole + 1 : whole);
}

describe('the reports of days', () => {
  const summaryOf = ({ balances = [], trades }: DayReport) => [
    ...balances.map(
      ({ opening, closing, fees, commissions }) => `${opening} to ${closing}, ${commissions} of ${fees}`,
    ),
    ...trades.map(({ executionId, commission }) => `${executionId} ${commission?.amount}`),
  ];

  async function setupDays() {
    const scene = await setup();
    const { pool, accountId, fill, book } = scene;
    const dayKey = (day: number) => ({ accountId, day: `2026-03-0${day}` });
    await book(fill('E1', '200'), fill('E2', '300'), fill('E3', '400', '50', at(2)));
    return {
      ...scene,
      day: async (day: number) => summaryOf(await findDayReport(pool, dayKey(day), UTC_DAYS)),
      close: (day: number) => closeDay(pool, dayKey(day), UTC_DAYS, TESTER),
      month: async () => summaryOf(await findMonthReport(pool, { accountId, month: '2026-03' }, UTC_DAYS))[0],
    };
  }

  test('have a refund on the day of its trade', async () => {
    const { bust, book, day } = await setupDays();
    await book(bust('E2', at(3)));
    expect(await day(1)).toEqual(['0 to -10002, -2 of -2', 'E1 -2', 'E2 0']);
    expect(await day(2)).toEqual(['-10002 to -30006, -4 of -4', 'E3 -4']);
    expect(await day(3)).toEqual(['-30006 to -30006, undefined of 0']);
  });

  test('stay as they were closed, and the next one has the refund', async () => {
    const { pool, accountId, bust, book, day, close, month } = await setupDays();
    await close(1);
    await book(bust('E2', at(3)));
    await close(2);
    expect(await day(1)).toEqual(['0 to -25005, -5 of -5', 'E1 -2', 'E2 -3']);
    expect(await day(2)).toEqual(['-25005 to -30006, -1 of -1', 'E3 -4']);
    expect([await month(), await book()]).toEqual(['0 to -30006, -6 of -6', '-6']);
    const period = { accountId, from: '2026-03-01', to: '2026-03-31' };
    expect(await listCommissions(pool, period, UTC_DAYS, { limit: 9 })).toMatchObject([
      { day: '2026-03-01', commissions: '-2' },
      { day: '2026-03-02', commissions: '-4' },
    ]);
  });
});

describe('a venue', () => {
  const MONEY = { ...PERIOD, format: { compareMoney: true, currency: 'USD' } };

  test.each([
    ['before', at(2)],
    ['after', at(1, 1)],
  ])('has a statement that agrees without the commissions, also those %s its balance', async (_, time) => {
    const { account, accountId, source, fill, book } = await setup();
    const fills = [fill('E1', '10'), fill('E2', '490', '50', at(1, 2))];
    await book(...fills);
    await account.report('-0.35', { source, executionId: 'E1', occurredAt: at(1) });
    const lines = [
      { trade: tradeOf(fills[0]!), fees: [{ amount: '-0.35' }] },
      { trade: tradeOf(fills[1]!), fees: [] },
      { balance: { amount: time === at(2) ? '-25000.35' : '-500.35', at: time } },
    ];
    await importLines(source, lines, { ...MONEY, accounts: [accountId] });
    expect(await recheck(source)).toEqual([]);
  });

  test('whose fill is adopted from a statement, and reported later, causes one commission', async () => {
    const { accountId, source, order, fill, book } = await setup();
    const { executionId, ...trade } = tradeOf(fill('E1', '1000'));
    await importLines(source, [{ trade }], { ...PERIOD, accounts: [accountId] });
    await adoptByTwo((await recheck(source))[0]!, keyOf(order));
    expect(await book()).toBe('-10');
    expect(await book(fill('E1', '1000'))).toBe('-10');
  });

  test.each(['tekil-commission', 'tekil-firm'])('cannot use the source %s', async (source) => {
    const { accountId, fill } = await setup();
    const fault = expect.stringContaining('source must not be tekil-commission or tekil-firm') as string;
    const movement = {
      source,
      accountId,
      movementId: 'M1',
      revision: 1,
      kind: 'FEE',
      currency: 'USD',
      amount: '-1',
    };
    expect(readPayload(JSON.stringify({ ...fill('E1', '1'), source }))).toEqual({ fault });
    expect(readPayload(JSON.stringify({ ...movement, occurredAt: at(1) }), 'MOVEMENT')).toEqual({ fault });
    await expect(importLines(source, [], PERIOD)).rejects.toMatchObject({ message: fault });
  });
});
