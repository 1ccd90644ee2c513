import { parse } from 'csv-parse/sync';
import { registerStatement } from '../../src/cli/statement';
import type { MonthReport } from '../../src/contracts/day-report';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { closeDay } from '../../src/db/reconciliation/day-reports';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { listOpenDays } from '../../src/db/reconciliation/open-days';
import { importInstruments } from '../../src/db/trading/instruments';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import type { Execution } from '../../src/domain/execution';
import { tradingDayOf } from '../../src/domain/trading-day';
import { FundedAccount, openMarket } from '../money/funded-account';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const PATH = '/v1/operator/days/acme';
const MARKUP = '<img src=x>';
const FORMULA = '=1+1';
const INSTRUMENT = {
  ...{ symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', timeZone: 'UTC' },
  ...{ lotSize: '1', tickSize: '0.0001', minQuantity: '1', maxQuantity: '1000' },
};

describe('the end of a day', () => {
  let api: HttpApi;
  let database: TestDatabase;
  let operator: HttpClient;
  let order: AcceptOrderCommand;
  let first: Execution;
  beforeAll(async () => {
    database = await createTestDatabase();
    api = await startHttpApi(
      { tradingDayEnd: { minuteOfDay: 17 * 60, timeZone: 'America/New_York' } },
      database,
    );
    operator = await api.client('ops', 'operator');
    await importInstruments(api.pool, [INSTRUMENT], TESTER);
    order = await anAcceptedOrder(api.pool, { accountId: 'acme', quantity: '1000' });
    first = await fill({
      executionId: FORMULA,
      quantity: '10',
      price: '1',
      executedAt: '2026-03-12T15:00:00Z',
    });
  });
  afterAll(() => api.stop());

  const fill = async (change: Partial<Execution>): Promise<Execution> => {
    const execution = anExecutionOf(order, 'FILL', change);
    await applyTo(api.pool, order, execution);
    return execution;
  };
  const close = (day: string) =>
    operator.call('POST', `${PATH}/${day}/close`, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ reason: 'a test' }),
    });
  const report = async (day: string) => (await operator.get(`${PATH}/${day}`)).json;
  const printed = async (day: string, format: string): Promise<string> => {
    const url = `http://127.0.0.1:${api.port}${PATH}/${day}?format=${format}`;
    return (await fetch(url, { headers: { authorization: `Bearer ${operator.key}` } })).text();
  };

  test('stays as it was closed, and the next report has what came later', async () => {
    const closed = await close('2026-03-12');
    expect(closed.json).toMatchObject({
      from: '2026-03-11T21:00:00.000Z',
      closed: { reason: 'a test' },
      positions: [{ symbol: 'EURUSD', opening: { quantity: '0' }, closing: { quantity: '10' } }],
      trades: [{ executionId: FORMULA, day: '2026-03-12' }],
      open: { orders: [{ accountId: 'acme' }] },
    });
    await fill({ executionId: 'LATE', quantity: '5', price: '1', executedAt: '2026-03-12T16:00:00Z' });
    await fill({ executionId: MARKUP, quantity: '5', price: '1', executedAt: '2026-03-13T16:00:00Z' });
    const correction = { refExecutionId: first.executionId, quantity: '8', price: '1' };
    await applyTo(api.pool, order, anExecutionOf(order, 'CORRECT', { ...correction, executionId: 'C-1' }));
    const fee = { id: 'fee', accountId: 'acme', symbol: 'EURUSD', kind: 'FEE', quantity: '-1' } as const;
    await proposeAdjustment(api.pool, { ...fee, at: '2026-03-13T17:00:00Z', reason: 'our mistake' }, 'ann');
    await decideAdjustment(api.pool, { id: 'fee', isBooked: true, reason: 'yes', by: 'bob' });

    expect(await report('2026-03-12')).toEqual(closed.json);
    expect((await close('2026-03-12')).json).toEqual(closed.json);
    expect(await report('2026-03-13')).toMatchObject({
      closed: null,
      realisedProfits: [{ currency: 'USD', realisedProfit: '-1' }],
      positions: [{ opening: { quantity: '10' }, closing: { quantity: '17' }, realisedProfit: '-1' }],
      trades: [
        { executionId: 'LATE', day: '2026-03-12' },
        { executionId: MARKUP, day: '2026-03-13' },
      ],
      changes: [
        { type: 'CORRECT', id: 'C-1', refExecutionId: FORMULA, quantity: '8', day: '2026-03-12' },
        { type: 'FEE', id: 'fee', quantity: '-1', day: '2026-03-13' },
      ],
    });
    const days = async (day: string) => (await operator.get(`/v1/operator/days?day=${day}`)).json['accounts'];
    expect(await days('2026-03-12')).toMatchObject([{ accountId: 'acme', closed: { reason: 'a test' } }]);
    expect(await days('2026-03-13')).toEqual([{ accountId: 'acme', closed: null }]);
    // Nothing of it comes again.
    await close('2026-03-13');
    expect(await report('2026-03-14')).toMatchObject({
      positions: [{ opening: { quantity: '17' }, closing: { quantity: '17' }, realisedProfit: '0' }],
      ...{ trades: [], changes: [] },
    });
  });

  test('can be printed, and what others have named stays text', async () => {
    const rows: string[][] = parse(await printed('2026-03-12', 'csv'));
    expect(rows.map(([entry]) => entry)).toEqual(['entry', 'OPENING', 'TRADE', 'CLOSING']);
    expect(rows[2]).toContain(`'${FORMULA}`);
    const page = await printed('2026-03-13', 'page');
    expect(page).toContain('&lt;img src=x&gt;');
    expect(page).not.toContain(MARKUP);
  });

  test("an operator's page is that of the client, without the firm's breaks, names and reasons", async () => {
    const content =
      'executionId,accountId,symbol,side,quantity,price,executedAt\nTHEIRS,acme,EURUSD,buy,1,1,2026-03-16T15:00:00Z';
    const file = () => [Buffer.from(content)];
    await importStatementFile(api.pool, { source: 'PRIME', name: 'a.csv', file, importedBy: 'ann' });
    expect(await report('2026-03-16')).toMatchObject({ open: { differences: [{ source: 'PRIME' }] } });
    const client = await api.client('acme', 'read');
    for (const day of ['2026-03-13', '2026-03-16']) {
      const page = await printed(day, 'page');
      expect(page).not.toMatch(/PRIME|THEIRS|\bops\b|our mistake/);
      expect(page).toBe((await client.get(`/v1/days/${day}?format=page`)).body);
    }
  });

  const month = async (name: string, accountId = 'acme') =>
    (await operator.get(`/v1/operator/months/${accountId}/${name}`)).json as MonthReport;
  const idsIn = ({ trades }: MonthReport) => trades.map(({ executionId }) => executionId);

  test('a month adds up its reports, and the next one begins where it ends', async () => {
    await fill({ executionId: 'FRIDAY', quantity: '3', price: '1', executedAt: '2026-03-27T16:00:00Z' });
    const open = await month('2026-03');
    expect(open).toMatchObject({
      ...{ month: '2026-03', closed: null, from: '2026-02-28T22:00:00.000Z', to: '2026-03-31T21:00:00.000Z' },
      realisedProfits: [{ currency: 'USD', realisedProfit: '-1' }],
      positions: [{ opening: { quantity: '0' }, closing: { quantity: '20' }, realisedProfit: '-1' }],
      changes: [{ id: 'C-1' }, { id: 'fee' }],
    });
    expect(idsIn(open)).toEqual([FORMULA, 'LATE', MARKUP, 'FRIDAY']);
    await close('2026-03-31');
    const closed = await month('2026-03');
    await fill({ executionId: 'AFTER', quantity: '1', price: '1', executedAt: '2026-03-30T16:00:00Z' });
    expect(await month('2026-03')).toEqual({ ...open, closed: closed.closed, open: closed.open });
    expect(closed.closed).not.toBeNull();
    expect(await month('2026-04')).toMatchObject({
      from: closed.to,
      positions: [{ opening: closed.positions[0]!.closing, closing: { quantity: '21' } }],
      trades: [{ executionId: 'AFTER', day: '2026-03-30' }],
    });
    expect(await month('2026-13')).toMatchObject({ errors: [{ field: 'month' }] });
  });

  test('a month has each trade and its money once, whichever of its days are closed', async () => {
    await openMarket(api.pool);
    const account = await FundedAccount.open(api.pool);
    const { accountId } = account;
    const trade = (day: string, quantity: string, price: string) =>
      account.trade('CALL', quantity, price, { executionId: day, executedAt: `2026-${day}T12:00:00Z` });
    const closeOwn = (day: string) =>
      closeDay(api.pool, { accountId, day: `2026-${day}` }, api.deps.tradingDayEnd, TESTER);
    const summary = async (name: string) => {
      const found = await month(`2026-${name}`, accountId);
      const { opening, closing, realisedProfit } = found.balances![0]!;
      return `${idsIn(found).join(' ')}: ${opening} to ${closing}, P&L ${realisedProfit}`;
    };
    await trade('01-30', '9', '1');
    await trade('02-03', '-1', '2');
    await trade('02-10', '-1', '3');
    await trade('02-28', '-1', '4');
    expect(await summary('01')).toBe('01-30: 0 to -900, P&L 0');
    expect(await summary('02')).toBe('02-03 02-10 02-28: -900 to 0, P&L 600');
    await closeOwn('02-10');
    expect(await summary('02')).toBe('02-03 02-10 02-28: -900 to 0, P&L 600');
    await closeOwn('02-27');
    await closeOwn('03-02');
    await trade('02-04', '-1', '5');
    expect(await summary('02')).toBe('02-03 02-10: -900 to -400, P&L 300');
    expect(await summary('03')).toBe('02-28 02-04: -400 to 500, P&L 700');
    const command = `statement month --account ${accountId} --month 2026-02 --database-url ${database.url} --format`;
    const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
    for (const format of ['page', 'csv']) await runTekil(registerStatement, [...command.split(' '), format]);
    const [page, csv] = write.mock.calls.flat();
    write.mockRestore();
    expect(page).toMatch(/2026-02<.*Closed at.*>-900\.00<.*>-400\.00<.*>300\.00</s);
    expect(csv).toMatch(/^CASH_CLOSING,2026-02,.*,-400$/m);
  });

  test.each([
    ['2026-03-11', 'DECISION_IMPOSSIBLE'],
    ['2999-01-01', 'DECISION_IMPOSSIBLE'],
    ['yesterday', 'INVALID_REQUEST'],
  ])('%s can not be closed', async (day, code) => {
    expect((await close(day)).json).toMatchObject({ code });
  });
});

test('a recent day is open for each account that has traded on it, until it or a later one is closed', async () => {
  const database = await createTestDatabase();
  const { pool } = database;
  const nowMs = Date.now();
  // No day ends during the test.
  const end = { minuteOfDay: ((new Date(nowMs).getUTCHours() + 12) % 24) * 60, timeZone: 'UTC' };
  const timeOf = (daysAgo: number) => nowMs - daysAgo * 86_400_000;
  const dayOf = (daysAgo: number) => tradingDayOf(timeOf(daysAgo), end);
  for (const [accountId, days] of Object.entries({ a: [40, 30, 3, 3, 0], b: [31], c: [5, 3, 1], d: [1] })) {
    const order = await anAcceptedOrder(pool, { accountId, quantity: '10' });
    for (const executedAt of days.map((daysAgo) => new Date(timeOf(daysAgo)).toISOString()))
      await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '1', executedAt }));
  }
  await closeDay(pool, { accountId: 'c', day: dayOf(3) }, end, TESTER);
  const open = await listOpenDays(pool, end);
  await database.drop();
  expect(open).toEqual([
    { day: dayOf(30), accounts: 1 },
    { day: dayOf(3), accounts: 1 },
    { day: dayOf(1), accounts: 2 },
  ]);
});
