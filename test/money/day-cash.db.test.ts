import type { DayReport } from '../../src/contracts/day-report';
import { UTC_DAYS } from '../../src/db/positions/profits';
import { closeDay, findDayReport } from '../../src/db/reconciliation/day-reports';
import { importInstruments } from '../../src/db/trading/instruments';
import { dayReportCsv } from '../../src/http/reconciliation/day-report-formats';
import { TESTER } from '../support/author';
import { anExecutionOf, applyTo } from '../support/orders';
import { anInstrument, FULL, FundedAccount, PROFIT, type Traded } from './funded-account';
import { pool } from './market';

let account: FundedAccount;
beforeEach(async () => {
  account = await FundedAccount.open(pool);
});

const noonOf = (day: number): string => `2026-03-0${day}T12:00:00Z`;
const keyOf = (day: number) => ({ accountId: account.accountId, day: `2026-03-0${day}` });
const trade = (day: number, symbol: string, quantity: string, price: string) =>
  account.trade(symbol, quantity, price, { executedAt: noonOf(day) });
const bust = (day: number, { order, fill }: Traded) =>
  applyTo(
    pool,
    order,
    anExecutionOf(order, 'BUST', { refExecutionId: fill.executionId, executedAt: noonOf(day) }),
  );
const restate = (symbol: string, terms: object) =>
  importInstruments(pool, [anInstrument(symbol, terms)], TESTER, { restate: true });

function summaryOf({ balances = [] }: DayReport): string {
  const lines = balances.map(({ currency, opening, closing, realisedProfit, entries }) => {
    const amounts = entries.map(({ kind, amount }) => `${kind} ${amount}`).join(', ');
    return `${currency} ${opening} to ${closing}, P&L ${realisedProfit} [${amounts}]`;
  });
  return lines.join('; ');
}

async function close(day: number, end = UTC_DAYS): Promise<string> {
  const report = await closeDay(pool, keyOf(day), end, TESTER);
  expect(await account.differences()).toEqual([]);
  return summaryOf(report);
}

const preview = async (day: number) => summaryOf(await findDayReport(pool, keyOf(day), UTC_DAYS));

/** Leaves of the closed days what 0.4.0 has stored. */
async function storeAsReleased(): Promise<void> {
  await pool.query(
    `update day_reports set places = (
       select jsonb_object_agg(key, value - '{multiplier,currency,carried}'::text[]) from jsonb_each(places))
     where account_id = $1`,
    [account.accountId],
  );
}

describe('a bust', () => {
  test('belongs to the day of its trade, with its cash', async () => {
    await trade(1, 'ES', '1', '5000');
    await bust(2, await trade(1, 'ES', '-1', '5010'));
    await bust(2, await trade(1, 'ACME', '10', '100'));
    expect(await close(1)).toBe('USD 0 to 0, P&L 0 [FILL 500, FILL -1000, BUST -500, BUST 1000]');
    expect(await close(2)).toBe('USD 0 to 0, P&L 0 []');
  });

  test('names its fill in the last column of the CSV', async () => {
    const earlier = await trade(1, 'ACME', '10', '100');
    await close(1);
    const own = await trade(2, 'ACME', '10', '100');
    for (const each of [earlier, own]) await bust(2, each);
    const lines = dayReportCsv(await findDayReport(pool, keyOf(2), UTC_DAYS)).split('\n');
    const ends = lines.map((line) => line.replace(/,.*,/, ' ')).filter((line) => line.includes('BUST'));
    expect(lines[0]).toMatch(/,reason,amount,refExecutionId$/);
    const [first, second] = [earlier, own].map(({ fill }) => fill.executionId);
    expect(ends).toEqual([`BUST ${first}`, `CASH_BUST ${first}`, `CASH_BUST ${second}`]);
  });

  test('of a closed day is in the next report, whatever its own time is', async () => {
    await trade(1, 'ES', '1', '5000');
    const sell = await trade(1, 'ES', '-1', '5010');
    const closed = await close(1);
    await bust(3, sell);
    expect(await close(2)).toBe('USD 500 to 0, P&L -500 [BUST -500]');
    expect([await preview(1), await close(3)]).toEqual([closed, 'USD 0 to 0, P&L 0 []']);
  });

  test('changes the cash of the day whose profit it changes', async () => {
    const first = await trade(1, 'ES', '1', '5000');
    await trade(1, 'ES', '1', '5010');
    await trade(2, 'ES', '-1', '5020');
    await bust(3, first);
    const second = 'USD 0 to 500, P&L 500 [FILL 750, RESTATEMENT -250]';
    expect(await preview(2)).toBe(second);
    expect([await close(1), await close(2)]).toEqual([
      'USD 0 to 0, P&L 0 [BUST -250, RESTATEMENT 250]',
      second,
    ]);
  });

  test('that 0.4.0 has left out of the cash of a closed day is in the next report', async () => {
    const buy = await trade(1, 'ACME', '10', '100');
    await close(1);
    await bust(2, buy);
    await storeAsReleased();
    await pool.query(
      `update day_reports set report = jsonb_set(report, '{balances,0,lastSequence}', '2') where account_id = $1`,
      [account.accountId],
    );
    expect(await account.differences()).toEqual([]);
    expect(await preview(1)).toBe('USD 0 to -1000, P&L 0 [FILL -1000]');
    expect([await close(2), await close(3)]).toEqual([
      'USD -1000 to 0, P&L 0 [BUST 1000]',
      'USD 0 to 0, P&L 0 []',
    ]);
  });
});

test('a late trade moves the cash that it realises on its day, although nothing was posted', async () => {
  await trade(1, 'ES', '1', '5000');
  await trade(2, 'ES', '-1', '5000');
  await trade(1, 'ES', '-1', '5010');
  expect([await close(1), await close(2)]).toEqual([
    'USD 0 to 500, P&L 500 [RESTATEMENT 500]',
    'USD 500 to 0, P&L -500 [RESTATEMENT -500]',
  ]);
});

test('an adjustment moves its cash on its own day, and a late one is listed also for a new symbol', async () => {
  await account.adjust('ACME', { kind: 'OTHER', quantity: '2', price: '8', at: noonOf(1) });
  expect(await close(1)).toBe('USD 0 to -16, P&L 0 [ADJUSTMENT -16]');
  await account.adjust('CALL', { kind: 'OTHER', quantity: '1', price: '1', at: noonOf(1) });
  const report = await findDayReport(pool, keyOf(2), UTC_DAYS);
  expect(report.changes).toMatchObject([{ symbol: 'CALL', day: '2026-03-01' }]);
  expect(summaryOf(report)).toBe('USD -16 to -116, P&L 0 [ADJUSTMENT -100]');
});

describe('restated terms', () => {
  test.each([
    ['this version', 'NEW', () => Promise.resolve()],
    ['0.4.0', 'OLD', storeAsReleased],
  ])('change the cash and the P&L of the report after one that %s has closed', async (_, symbol, store) => {
    await restate(symbol, { ...PROFIT, multiplier: '5' });
    await trade(1, symbol, '2', '100');
    await trade(1, symbol, '-1', '110');
    await close(1).then(store);
    await trade(3, symbol, '-1', '101');
    await restate(symbol, { multiplier: '50' });
    expect([await preview(1), await close(2), await close(3)]).toEqual([
      'USD 0 to 50, P&L 50 [FILL 50]',
      'USD 50 to 500, P&L 450 [RESTATEMENT 450]',
      'USD 500 to 550, P&L 50 [FILL 5, RESTATEMENT 45]',
    ]);
    const today = { accountId: account.accountId, day: '2999-01-01' };
    expect(summaryOf(await findDayReport(pool, today, UTC_DAYS))).toBe('USD 550 to 550, P&L 0 []');
  });

  test('move the cash and the P&L to another currency', async () => {
    await restate('SHARE', FULL);
    await trade(1, 'SHARE', '2', '100');
    await trade(1, 'SHARE', '-1', '110');
    await close(1);
    await restate('SHARE', { quoteCurrency: 'EUR' });
    expect(await close(2)).toBe(
      'EUR 0 to -90, P&L 10 [RESTATEMENT -90]; USD -90 to 0, P&L -10 [RESTATEMENT 90]',
    );
  });
});

test('a report begins where the last one has ended, also if days now end at another time', async () => {
  await trade(1, 'ACME', '1', '100');
  await close(1, { minuteOfDay: 0, timeZone: 'Etc/GMT-13' });
  expect(await close(2)).toBe('USD 0 to -100, P&L 0 [FILL -100]');
});

test('the verification notices a closed day that the entries do not add up to', async () => {
  await trade(1, 'ACME', '1', '100');
  await close(1);
  await pool.query('update money_entries set occurred_at = $2 where account_id = $1', [
    account.accountId,
    noonOf(2),
  ]);
  expect(await account.differences()).toEqual(['USD closed day 2026-03-01: -100, not 0']);
});
