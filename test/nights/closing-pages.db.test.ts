import type { Pool } from '../../src/db/pool';
import { closeAccounts } from '../../src/db/reconciliation/close-accounts';
import { closeDay, findDayReport } from '../../src/db/reconciliation/day-reports';
import { listOpenAccounts } from '../../src/db/reconciliation/open-days';
import type { Closing } from '../../src/db/reconciliation/store-reports';
import { pollUntil } from '../../src/platform/repeat';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { at, Broker, MON, tradingDayEnd, TUE, WED, type Client } from './broker';
import { RandomBooks } from './random-books';

let database: TestDatabase;
let pool: Pool;
beforeEach(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
});
afterEach(() => database.drop());

const idsOf = (rows: readonly { accountId: string }[]) => rows.map(({ accountId }) => accountId).toSorted();
const close = (clients: readonly Client[], day: string, options: Partial<Closing> = {}) =>
  closeAccounts(pool, { accountIds: idsOf(clients), day, ...options }, tradingDayEnd, TESTER);
const reportsOf = (clients: readonly Client[], day: string) =>
  Promise.all(clients.map(({ accountId }) => findDayReport(pool, { accountId, day }, tradingDayEnd)));

async function countEntries(day: string): Promise<number> {
  const text = `select from audit_log where action = 'close day' and input ->> 'day' = $1`;
  return (await pool.query(text, [day])).rows.length;
}

/** Stops a closing after it has inserted its reports. Returns the id of its backend, and a function that lets it end. */
async function holdClosing(
  start: () => Promise<unknown>,
): Promise<{ pid: number; release: () => Promise<void> }> {
  const holder = await pool.connect();
  await holder.query('begin; lock table audit_log in share mode');
  const closing = start();
  const findWaiting = async () => {
    const { rows } = await pool.query<{ pid: number }>(
      `select pid from pg_locks where relation = 'audit_log'::regclass and not granted
         and database = (select oid from pg_database where datname = current_database())`,
    );
    return rows[0]?.pid;
  };
  const pid = await pollUntil(findWaiting, { timeoutMs: 20_000, intervalMs: 10 });
  const release = async (): Promise<void> => {
    await holder.query('rollback');
    holder.release();
    await closing;
  };
  return { pid: pid!, release };
}

test('a page stores what each account shows alone, once, also after a kill and in a race with close-day', async () => {
  const books = await RandomBooks.open(pool, 1, 5);
  const { clients, broker } = books;
  for (const trouble of ['none', 'kill', 'race', 'two pages']) {
    const day = await books.liveDay(24);
    await broker.run();
    const alone = await reportsOf(clients, day);
    if (trouble === 'kill') {
      const { pid, release } = await holdClosing(() => close(clients, day).catch(String));
      await pool.query('select pg_terminate_backend($1)', [pid]);
      await release();
    }
    const [{ failed, waiting }] = await Promise.all([
      close(clients, day),
      ...(trouble === 'race' ? clients.toReversed().map((client) => client.close(day)) : []),
      ...(trouble === 'two pages' ? [close(clients.slice(1), day)] : []),
    ]);
    expect([...failed, ...waiting]).toEqual([]);
    const closed = { ...TESTER, at: expect.any(String) as string };
    expect(await reportsOf(clients, day)).toEqual(alone.map((report) => ({ ...report, closed })));
    expect(await countEntries(day)).toBe(clients.length);
  }
}, 120_000);

async function setup(count: number) {
  const broker = await Broker.open(pool);
  const clients: Client[] = [];
  while (clients.length < count) clients.push(await broker.client());
  return { broker, clients: clients as [Client, Client, Client, ...Client[]] };
}

test('an account that fails, waits for a price or is being closed by a frozen process holds up no other', async () => {
  const { broker, clients } = await setup(5);
  const [broken, unpriced, frozen, ...sound] = clients;
  await broken.trade('EURUSD', '1000', '1.1', at(MON));
  await unpriced.trade('US500', '1', '5000', at(MON));
  await broker.night(MON, { EURUSD: '1.1' });
  await pool.query(`alter table day_reports add check (account_id <> '${broken.accountId}')`);
  const other = await pool.connect();
  await other.query('begin isolation level repeatable read');
  await closeDay(other, { accountId: frozen.accountId, day: MON }, tradingDayEnd, TESTER);

  const { closed, waiting, failed } = await close(clients, MON);
  await other.query('rollback');
  other.release();
  expect(idsOf(closed)).toEqual(idsOf(sound));
  expect(idsOf(failed)).toEqual(idsOf([broken, frozen]));
  expect(waiting).toEqual([
    { accountId: unpriced.accountId, reason: expect.stringContaining('price of US500') as string },
  ]);
  const open = idsOf([broken, unpriced, frozen]);
  expect(await listOpenAccounts(pool, MON, { after: '', limit: 2 })).toEqual(open.slice(0, 2));
  expect(await listOpenAccounts(pool, MON, { after: open[1]!, limit: 2 })).toEqual(open.slice(2));
});

test('an account trades while its page is being stored, and the next report has what came too late', async () => {
  const { broker, clients } = await setup(3);
  const [trader] = clients;
  await trader.trade('EURUSD', '1000', '1.1', at(MON));
  await broker.night(MON, { EURUSD: '1.1' });
  const { release } = await holdClosing(() => trader.close(MON));
  await trader.trade('EURUSD', '2000', '1.1', at(MON, '16:00'));
  await release();
  await broker.night(TUE, { EURUSD: '1.1' });
  await close(clients, TUE);
  const [[monday], [tuesday]] = [await reportsOf([trader], MON), await reportsOf([trader], TUE)];
  expect(monday?.trades).toMatchObject([{ quantity: '1000' }]);
  expect(tuesday?.trades).toMatchObject([{ quantity: '2000', day: MON }]);
});

test('an idle account is only closed on the last day of a month, and an equity can wait for its price', async () => {
  const { broker, clients } = await setup(3);
  const [, holder, payer] = clients;
  const closedOn = async (day: string) => idsOf((await close(clients, day, { skipsIdle: true })).closed);
  await holder.trade('EURUSD', '1000', '1.1', at(MON));
  await payer.deposit('5', 'USD', at(WED));
  await broker.endDay(WED);
  expect(await closedOn('2026-02-28')).toEqual([]);
  expect(await closedOn(MON)).toEqual(idsOf(clients));
  expect(await close([holder], TUE, { needsEquity: true })).toMatchObject({
    closed: [],
    waiting: [{ reason: expect.stringContaining(`the closing price of EURUSD on ${TUE}`) as string }],
  });
  expect(await closedOn(TUE)).toEqual(idsOf([holder]));
  expect(await closedOn(WED)).toEqual(idsOf([holder, payer]));
  expect(await closedOn('2026-03-31')).toEqual(idsOf(clients));
});
