import { registerFirm } from '../../src/cli/firm';
import { registerNight } from '../../src/cli/night';
import { registerStatement } from '../../src/cli/statement';
import type { Report } from '../../src/contracts/day-report';
import { printedReport } from '../../src/contracts/printed-report';
import type { PublishedAction } from '../../src/contracts/published';
import type { TransferRequest } from '../../src/contracts/transfers';
import { listCommissions } from '../../src/db/money/commission-report';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { listIncome } from '../../src/db/money/firm-reports';
import { decideTransfer } from '../../src/db/money/transfers';
import { listEnds } from '../../src/db/nights/nights';
import { decideLostAction } from '../../src/db/recovery/decide-lost-action';
import { listWaitingActions, storeLostActions } from '../../src/db/recovery/lost-actions';
import { listActionsSince } from '../../src/db/recovery/published-actions';
import { storeDayEnd } from '../../src/db/trading-days';
import { nextDay, tradingDayOf } from '../../src/domain/trading-day';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { at, Broker, MON, TUE, tradingDayEnd, type Client } from './broker';

let api: HttpApi;
let broker: Broker;
let client: Client;
let own: HttpClient;

async function setup(firstDay = MON): Promise<void> {
  api = await startHttpApi();
  broker = await Broker.open(api.pool, firstDay);
  client = await broker.client();
  own = await api.client(client.accountId, 'read');
}
afterEach(() => api.stop());

async function tekil(register: typeof registerFirm, line: string, settings = {}) {
  const environment = jest.replaceProperty(process, 'env', { ...process.env, ...settings });
  try {
    return await runTekil(register, [
      ...line.split(' '),
      '--database-url',
      api.pool.options.connectionString!,
    ]);
  } finally {
    environment.restore();
  }
}

const read = async (path: string) => (await own.get(`/v1/${path}`)).json as Report;
const text = async (path: string, format = 'page') => (await own.get(`/v1/${path}?format=${format}`)).body;
const today = () => tradingDayOf(Date.now(), tradingDayEnd);

function rowsOf(report: Report, title: string): object[] {
  const { tables } = printedReport(report, { tickSizeOf: () => undefined });
  const { columns, rows } = tables.find((each) => each.title === title)!;
  return rows.map((row) => Object.fromEntries(columns.map(({ name }, index) => [name, row[index]])));
}

describe('a day has one end', () => {
  test("close-day takes order-worker's, and says that it doesn't use the shell's", async () => {
    await setup();
    await storeDayEnd(api.pool, { minuteOfDay: 0, timeZone: 'UTC' });
    await storeDayEnd(api.pool, tradingDayEnd);
    await client.trade('EURUSD', '100000', '1.1', at(MON, '16:30'));
    const line = `statement close-day --all-accounts --day ${MON} --reason done`;
    const { err } = await tekil(registerStatement, line, { TRADING_DAY_END: '16:00 America/New_York' });
    expect(await read(`days/${MON}`)).toMatchObject({ to: at(MON, '17:00'), balances: [{ swaps: '-7.2' }] });
    expect(err).toContain('order-worker ends the day at 17:00 America/New_York');
  });

  test('a timer closes the previous day, past an account that fails, and a second run closes the rest', async () => {
    await setup(today());
    // Half a day from now, so that no day ends during the test.
    const end = { minuteOfDay: ((new Date().getUTCHours() + 12) % 24) * 60, timeZone: 'UTC' };
    await storeDayEnd(api.pool, end);
    const day = nextDay(tradingDayOf(Date.now(), end), -1);
    const [first, second] = [client.accountId, (await broker.client()).accountId].toSorted();
    await api.pool.query(
      `alter table day_reports add constraint fails check (1 / (account_id <> '${first}')::integer = 1)`,
    );
    const close = () =>
      tekil(registerStatement, 'statement close-day --all-accounts --day previous --reason timer');
    expect(await close()).toEqual({
      out: `closed ${day} of ${second}`,
      err: expect.stringContaining(`${first} is not closed: division by zero`) as string,
      exitCode: 1,
    });
    await api.pool.query('alter table day_reports drop constraint fails');
    expect(await close()).toMatchObject({ out: `closed ${day} of ${first}`, exitCode: 0 });
    expect(await close()).toMatchObject({ out: `${day} is not open for any account`, exitCode: 0 });
  });

  test('a timer gives up after three accounts in a row have met a time limit, and a second run gets past them', async () => {
    await setup(today());
    for (let count = 0; count < 3; count += 1) await broker.client();
    await api.pool.query(`
      create sequence tries;
      create function stall() returns trigger language plpgsql as $$ begin perform nextval('tries'); raise lock_not_available; end $$;
      create trigger stall before insert on day_reports execute function stall()`);
    const closing = tekil(
      registerStatement,
      'statement close-day --all-accounts --day previous --reason timer',
    );
    await expect(closing).rejects.toThrow('lock_not_available');
    // The page is tried first, and then its accounts one by one.
    expect((await api.pool.query('select last_value from tries')).rows).toEqual([{ last_value: '4' }]);
    const { err, exitCode } = await tekil(
      registerStatement,
      'statement close-day --all-accounts --day previous --reason timer',
    );
    expect([err.match(/is not closed/g)?.length, exitCode]).toEqual([4, 1]);
  });

  test('a day that has not ended is refused once, and is the failure of no account', async () => {
    await setup(today());
    const line = `statement close-day --all-accounts --day ${nextDay(today(), 2)} --reason early`;
    await expect(tekil(registerStatement, line)).rejects.toThrow('has not ended yet');
    expect((await api.pool.query('select from task_failures')).rowCount).toBe(0);
  });

  test('two who close a day together both get the one report', async () => {
    await setup();
    const blocker = await api.pool.connect();
    await blocker.query('begin; lock table day_reports in share mode');
    const closings = [];
    try {
      for (const count of [1, 2]) {
        closings.push(client.close(MON));
        await waitFor('its insert', async () => (await countLockWaits(api.pool)) === count);
      }
    } finally {
      await blocker.query('rollback');
      blocker.release();
    }
    const [first, second] = await Promise.all(closings);
    expect({ ...first, notes: [] }).toEqual({ ...second, notes: [] });
    expect(await listActionsSince(api.pool, at(MON), ['close day'])).toHaveLength(1);
  });

  test.each(['command', 'API'])("the %s opens nights at order-worker's end", async (way) => {
    await setup(nextDay(today(), -3));
    await storeDayEnd(api.pool, { minuteOfDay: 23 * 60, timeZone: 'UTC' });
    if (way === 'command') await tekil(registerNight, 'night run');
    else {
      const operator = await api.client('bank', 'operator', { mayMoveMoney: true });
      await operator.call('POST', '/v1/operator/nights', {
        headers: { 'content-type': 'application/json' },
        body: '{}',
      });
    }
    const ends = await listEnds(api.pool, broker.firstDay);
    expect(new Set(ends.map(({ endsAt }) => endsAt.slice(11, 16)))).toEqual(new Set(['23:00']));
  });

  test('a changed setting moves no day that has its night', async () => {
    await setup();
    await setSchedule(api.pool, { minimum: '2', currency: 'USD', reason: 'a test' }, 'ann');
    await client.trade('EURUSD', '100000', '1.1', at(MON, '16:30'));
    await client.trade('EURUSD', '-50000', '1.2', at(MON, '17:00'));
    await broker.night(TUE, { EURUSD: '1.1' });
    const period = { from: MON, to: TUE };
    const paths = [
      `days/${MON}`,
      `days/${TUE}`,
      `fills?day=${MON}`,
      `positions?day=${MON}`,
      `profits?by=trade&from=${MON}&to=${TUE}`,
    ];
    const figures = async (end: typeof tradingDayEnd) => [
      // Sunday has no night, so Monday's beginning moves.
      ...(await Promise.all(paths.map(async (path) => ({ ...(await read(path)), from: '' })))),
      await listIncome(api.pool, period, end),
      await listCommissions(api.pool, period, end, { limit: 9 }),
    ];
    const before = await figures(tradingDayEnd);
    expect(before.slice(0, 2)).toMatchObject([{ trades: [{ day: MON }] }, { trades: [{ day: TUE }] }]);
    for (const hour of [16, 18]) {
      const end = { ...tradingDayEnd, minuteOfDay: hour * 60 };
      await storeDayEnd(api.pool, end);
      expect(await figures(end)).toEqual(before);
    }
  });
});

test('a skipped month has no entry of the report that covers it, and names that report', async () => {
  await setup();
  await client.trade('US500', '2', '5000', at('2025-10-30'));
  await client.close('2025-10-30');
  await client.trade('US500', '-1', '5100', at('2025-11-10'));
  expect((await read('months/2025-11')).trades).toHaveLength(1);
  await client.close('2025-12-01');
  const [november, december] = [await read('months/2025-11'), await read('months/2025-12')];
  expect(november).toMatchObject({
    from: (await read('months/2025-10')).to,
    to: december.from,
    coveredBy: '2025-12-01',
    trades: [],
    positions: [{ opening: { quantity: '2' }, closing: { quantity: '2' } }],
    balances: [{ opening: '0', closing: '0', entries: [] }],
  });
  expect(december.balances).toMatchObject([{ opening: '0', closing: '100' }]);
  for (const path of ['months/2025-11', 'days/2025-11-10'])
    expect(await text(path)).toContain('the next closed statement is that of 2025-12-01');
  expect(await text('days/2025-12-02')).toContain('Not closed yet');
});

test.each(['US500', 'BTCUSD'])(
  'what arrives in %s after the first closing changes no month up to it',
  async (symbol) => {
    await setup();
    await client.trade(symbol, '9', '50', at('2025-09-10'));
    const sale = await client.trade(symbol, '-1', '60', at('2025-10-10'));
    await client.trade(symbol, '-2', '70', at('2025-11-10'));
    await client.trade(symbol, '1', '40', at('2025-09-11'));
    await client.close('2025-11-30');
    const months = () => Promise.all(['09', '10', '11'].map((month) => text(`months/2025-${month}`, 'csv')));
    const before = await months();
    await client.trade(symbol, '-3', '80', at('2025-09-20'));
    await client.trade('UK100', '1', '80', at('2025-10-20'));
    await sale.bust(at('2025-12-02'));
    await client.deposit('7', 'USD', at('2025-10-11'));
    await client.adjust({ kind: 'OTHER', symbol, quantity: '1', price: '30', at: at('2025-10-12') });
    expect(await months()).toEqual(before);
    expect(await read('months/2025-12')).toMatchObject({ trades: { length: 2 }, changes: { length: 2 } });
  },
);

describe('a report that a restore has lost', () => {
  async function lose(change: Partial<PublishedAction> = {}) {
    await client.trade('US500', '10', '5000', at(MON));
    await broker.night(MON, { US500: '5000' });
    const { closed } = await client.close(MON);
    const entry = { ...(await listActionsSince(api.pool, at(MON), ['close day']))[0]!, ...change };
    await api.pool.query(`
      delete from day_reports; update fills set booked_at = now(); update money_entries set recorded_at = now()`);
    await storeLostActions(api.pool, [
      { id: entry.id!, entry, text: 'close day', canBeApplied: true, state: 'waiting' },
    ]);
    return [{ day: MON, closedAt: closed!.at }];
  }

  async function decide(decision: 'apply' | 'dismiss'): Promise<void> {
    const { number } = (await listWaitingActions(api.pool))[0]!;
    const parts = { tradingDayEnd, readPayload: jest.fn(), executions: { deliver: jest.fn() } };
    await decideLostAction(api.pool, { number, decision, ...TESTER }, parts);
  }

  beforeEach(() => setup());

  test('is not mentioned if the new one says the same', async () => {
    await lose();
    await decide('apply');
    expect(await read(`days/${MON}`)).not.toHaveProperty('replaces');
  });

  test('is named in each format and in the month if a price has changed', async () => {
    const replaces = await lose();
    await broker.givePrices(MON, { US500: '5500' });
    await decide('apply');
    for (const path of [`days/${MON}`, 'months/2026-03']) {
      expect((await read(path)).replaces).toEqual(replaces);
      expect(await text(path)).toContain(`${MON} was made again after a restore`);
      expect(await text(path, 'csv')).toContain(`\nREPLACES,${MON},`);
    }
  });

  test('is named if it has no digest, also when it is dismissed and the day is closed anew', async () => {
    const replaces = await lose({ input: { accountId: client.accountId, day: MON } });
    await decide('dismiss');
    expect(await client.close(MON)).toMatchObject({ replaces, notes: [expect.stringContaining('send it')] });
    expect(await (await broker.client()).close(MON)).not.toHaveProperty('replaces');
  });
});

test('a running month has the summary of the last day that has ended, also on its first day', async () => {
  await setup('2026-03-30');
  await client.trade('EURUSD', '100000', '1.1', at('2026-03-30'));
  await broker.night('2026-03-30', { EURUSD: '1.09' });
  expect(rowsOf(await read('months/2026-03'), 'Summary')).toMatchObject([
    { Equity: '8,992.80', 'At the end of': '2026-03-30' },
  ]);
  await broker.night('2026-03-31', { EURUSD: '1.1' });
  expect(await read('months/2026-03')).not.toHaveProperty('lastEnded');
  expect((await read('months/2026-04')).lastEnded).toMatchObject({
    day: '2026-03-31',
    valuation: { equity: '9985.6' },
  });
});

test('the printed balances add up, and the client and the firm see a write-off', async () => {
  await setup();
  await client.close(nextDay(MON, -1));
  const from = today();
  const move = (transferId: string, kind: TransferRequest['kind'], amount: string, more = {}) =>
    decideTransfer(
      api.pool,
      { accountId: client.accountId, transferId, kind, amount, currency: 'USD', reason: 'a test', ...more },
      'ann',
    );
  await move('out', 'WITHDRAWAL', '300');
  await move('over', 'TRANSFER', '40', { toAccountId: (await broker.client()).accountId });
  await move('typo', 'CORRECTION', '5');
  await move('write-off-1', 'CORRECTION', '2099.2');
  await client.trade('BTCUSD', '2', '1000', at(MON));
  await client.trade('BTCUSD', '-1', '900', at(MON));
  const report = await read(`days/${today()}`);
  expect(rowsOf(report, 'From opening to closing').at(-1)).toMatchObject({
    Opening: '0.00',
    'Net P&L': '-100.00',
    Deposits: '10,000.00',
    Withdrawals: '-300.00',
    Transfers: '-40.00',
    'Write-offs': '2,099.20',
    Corrections: '5.00',
    'Positions and rounding': '-1,000.00',
    Closing: '10,664.20',
  });
  expect(rowsOf(report, 'Entries').slice(-2)).toMatchObject([{ Kind: 'Correction' }, { Kind: 'Write-off' }]);
  const income = `firm income --from ${from} --to ${today()}`;
  const { out, err } = await tekil(registerFirm, income);
  expect(out).toMatch(/,total\n[\d-]+,USD,0,0,0,0,0$/);
  expect(err).toContain('has write-offs');
  for (const flag of ['--table', '--json'])
    expect((await tekil(registerFirm, `${income} ${flag}`)).out).toMatch(/-2,?099\.2/);
});
