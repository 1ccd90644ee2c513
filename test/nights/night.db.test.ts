import { randomUUID } from 'node:crypto';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { bookMovements } from '../../src/db/executions/movements';
import { bookAccounts } from '../../src/db/nights/book-accounts';
import { findNight, findNightState } from '../../src/db/nights/night-state';
import { runNight } from '../../src/db/nights/run-night';
import { Once } from '../../src/db/once';
import { closeAccount } from '../../src/db/operators/close-account';
import { verifyBalances } from '../../src/db/positions/verify-balances';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import { nextDay } from '../../src/domain/trading-day';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, keyOf } from '../support/orders';
import { permutations } from '../support/permutations';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { at, Broker, Client, FRI, INSTRUMENTS, MON, RATES, THU, TUE, WED } from './broker';

let database: TestDatabase;
let broker: Broker;
let client: Client;

beforeEach(async () => {
  database = await createTestDatabase();
  broker = await Broker.open(database.pool);
  client = await broker.client();
});

afterEach(async () => {
  const differences: unknown[] = [];
  await verifyBalances(database.pool, undefined, (found) => differences.push(...found));
  const { entries } = await broker.run();
  await database.drop();
  if (entries + differences.length > 0)
    throw new Error(
      `a further run has posted ${entries} entries; differences: ${JSON.stringify(differences)}`,
    );
});

const NEXT_MON = '2026-03-09';
const EURUSD = RATES[0]!;

describe('a swap', () => {
  test('in points is charged for seven days a week, three of them on Wednesday', async () => {
    const short = await broker.client();
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    await short.trade('EURUSD', '-100000', '1.1', at(MON));
    for (let day = MON; day < NEXT_MON; day = nextDay(day)) await broker.night(day);
    expect(await client.amounts()).toEqual(['-7.2', '-7.2', '-21.6', '-7.2', '-7.2']);
    expect(await short.balances()).toEqual({ USD: '10014.7' });
  });

  test('is not charged for nights before the order, whatever date its fill has', async () => {
    const order = await anAcceptedOrder(database.pool, { accountId: client.accountId, quantity: '100000' });
    const fill = anExecutionOf(order, 'FILL', { quantity: '100000', executedAt: '1970-01-01T00:00:00Z' });
    await bookExecutions(database.pool, { ...keyOf(order), executions: [fill] });
    await broker.night(MON);
    expect(await client.amounts()).toEqual([]);
  });

  test("goes by the day's end in New York when the clocks change", async () => {
    const later = await broker.client();
    for (const each of [client, later]) await each.trade('EURUSD', '100000', '1.1', `${FRI}T21:30:00Z`);
    await client.trade('EURUSD', '-100000', '1.1', `${NEXT_MON}T20:59:59Z`);
    await later.trade('EURUSD', '-100000', '1.1', `${NEXT_MON}T21:00:00Z`);
    await broker.night(NEXT_MON);
    expect([await client.amounts(), await later.amounts()]).toEqual([['-7.2'], ['-7.2', '-7.2']]);
  });

  test('in percent is rounded once, ties to even, and needs no price at the weekend', async () => {
    const [short, small] = [await broker.client(), await broker.client()];
    await small.trade('US500', '3', '5000', at(THU));
    await broker.night(THU, { US500: '5000' });
    expect(await small.amounts()).toEqual(['-3.12']);
    await client.trade('US500', '10', '5000', at(FRI));
    await short.trade('US500', '-10', '5000', at(FRI));
    await broker.night(FRI, { US500: '5000' });
    expect(await broker.night(nextDay(FRI, 2))).toMatchObject({ waitingSince: null, missingPrices: [] });
    expect([await client.amounts(), await short.amounts()]).toEqual([['-31.25'], ['6.25']]);
  });

  test('is the same before and after a split that follows the closing price', async () => {
    await client.trade('ACME', '100', '400', at(MON));
    await broker.night(MON, { ACME: '400' });
    expect(await client.amounts()).toEqual(['-10']);
    await client.adjust({ symbol: 'ACME', kind: 'SPLIT', ratio: '4:1', at: at(MON, '16:30') });
    await broker.night(TUE, { ACME: '101' });
    expect(await client.amounts()).toEqual(['-10', '-10.1']);
    await broker.givePrices(MON, { ACME: '401' });
    await broker.run();
    expect(await client.amounts()).toEqual(['-10.02', '-10.1']);
  });

  test("takes a given price as that of the market's close, before a split", async () => {
    const hours = { tradingHours: 'Mon 09:30-Mon 16:00', timeZone: 'America/New_York' };
    await client.trade('ACME', '100', '400', at(MON));
    await importInstruments(database.pool, [{ ...INSTRUMENTS[4]!, ...hours }], TESTER);
    await client.adjust({ symbol: 'ACME', kind: 'SPLIT', ratio: '4:1', at: at(MON, '16:30') });
    await broker.night(MON);
    await broker.givePrices(MON, { ACME: '400' });
    await broker.run();
    expect(await client.amounts()).toEqual(['-10']);
  });

  test("has the rate of the account's plan on that day, before the general one", async () => {
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    await broker.rates([{ long: '0', short: '0' }], { plan: 'retail' });
    await broker.rates([{ ...EURUSD, long: '-5' }], { plan: 'retail', from: TUE });
    await client.join('unchecked', at(THU));
    await broker.night(THU);
    expect(await client.amounts()).toEqual(['-5', '-15', '-7.2']);
  });

  test("is named if the venue's financing was passed on, too", async () => {
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    const named = { accountId: client.accountId, symbol: 'EURUSD' };
    const financing = { source: 'LP', kind: 'FINANCING', movementId: randomUUID(), revision: 1 } as const;
    await inTransaction(database.pool, (connection) =>
      bookMovements(
        connection,
        [{ ...named, ...financing, currency: 'USD', amount: '-6', occurredAt: at(MON, '17:00') }],
        true,
      ),
    );
    await broker.night(MON);
    expect((await findNight(database.pool, MON)).financedTwice).toEqual([named]);
  });
});

describe('a conversion', () => {
  test('leaves no yen, and is revised when the loss is busted', async () => {
    await client.trade('USDJPY', '100000', '154.114', at(MON));
    const sale = await client.trade('USDJPY', '-100000', '153.5', at(MON, '13:00'));
    await broker.night(MON, { USDJPY: '153.5' });
    expect(await client.amounts()).toEqual(['-2', '61400', '-400']);
    expect(await client.balances()).toEqual({ USD: '9598' });

    await sale.bust(at(TUE));
    await broker.night(TUE, { USDJPY: '152' });
    expect(await client.amounts()).toEqual(['-0.03', '-950', '6.19', '-0.03', '-950', '6.25', '950', '950']);
    expect(await client.balances()).toEqual({ USD: '10012.38' });
    expect((await findNight(database.pool, MON)).totals).toEqual([
      { currency: 'JPY', swaps: '-950', conversionFees: '0', converted: '950' },
      { currency: 'USD', swaps: '0', conversionFees: '0.03', converted: '-6.19' },
    ]);
  });

  test('takes deposits of the day, but no later ones, no coins of a position and no currency without a pair', async () => {
    await client.deposit('100', 'GBP', at(MON));
    await client.deposit('7', 'GBP', at(MON, '17:00'));
    await client.deposit('5', 'UK100', at(MON));
    await client.trade('BTCUSD', '1', '1000', at(MON));
    await broker.night(MON, { GBPUSD: '1.25', BTCUSD: '1000' });
    expect(await client.balances()).toEqual({ USD: '9124.38', GBP: '7', UK100: '5', BTC: '1' });
  });

  test('that had no price moves back to its own day once it has one', async () => {
    await client.deposit('100', 'GBP', at(MON));
    await broker.night(MON);
    const { missingPrices } = await broker.night(TUE, { GBPUSD: '1.3' });
    expect(missingPrices).toEqual([{ day: MON, symbol: 'GBPUSD', accounts: 1 }]);
    await broker.givePrices(MON, { GBPUSD: '1.2' });
    await broker.run();
    expect(await client.balances()).toEqual({ USD: '10119.4' });
  });
});

describe('what is late', () => {
  test('is in the next report, and the closed one stays', async () => {
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    const monday = await client.close(MON);
    expect(await client.amounts()).toEqual(['-7.2']);
    await client.trade('EURUSD', '50000', '1.1', at(MON, '16:59'));
    const { balances } = await client.close(TUE);
    expect(balances![0]!.entries.map(({ amount }) => amount)).toEqual(['-3.6', '-10.8']);
    expect(await client.close(MON)).toEqual({ ...monday, notes: [] });
    expect(monday.notes.join()).toContain('lacks the closing price of EURUSD');
  });

  test('waits only where it lacks a price, after days without Tekil', async () => {
    const other = await broker.client();
    await client.trade('EURUSD', '100000', '1.1', at(TUE, '11:00'));
    await client.trade('US500', '10', '5000', at(TUE, '11:00'));
    await client.trade('EURUSD', '-40000', '1.1', at(WED));
    expect(await broker.night(WED)).toMatchObject({
      waitingSince: `${TUE}T22:00:00.000000Z`,
      missingPrices: [TUE, WED].map((day) => ({ day, symbol: 'US500', accounts: 1 })),
    });
    expect(await client.amounts()).toEqual(['-7.2', '-12.96']);
    await expect(client.close(TUE)).rejects.toThrow(`the closing price of US500 on ${TUE}`);
    await Promise.all([client.close(MON), other.close(TUE)]);
    expect(await broker.run(other.accountId)).toMatchObject({ waitingSince: null });

    await broker.givePrices(TUE, { US500: '5000' });
    await broker.givePrices(WED, { US500: '5040' });
    expect(await broker.run()).toMatchObject({ entries: 2, waitingSince: null });
    expect(await client.amounts()).toEqual(['-7.2', '-10.42', '-12.96', '-10.5']);
  });

  test('keeps an account open while it is missing, and is booked before the account is closed', async () => {
    const flat = new Client(database.pool);
    await flat.join('retail', at(MON, '08:00'));
    await flat.trade('US500', '10', '5000', at(MON));
    await flat.trade('US500', '-10', '5000', at(TUE));
    await broker.endDay(MON);
    const close = () => closeAccount(database.pool, flat.accountId, TESTER, broker.calendar, new Once());
    await expect(close()).rejects.toThrow('it has a night that has been waiting');
    await broker.givePrices(MON, { US500: '5000' });
    await expect(close()).rejects.toThrow('it has a balance of -10.42 USD');
  });

  test("can be the sampler's price, which never replaces an operator's", async () => {
    await client.trade('US500', '10', '5000', at(MON));
    await client.trade('ACME', '100', '400', at(MON));
    await broker.night(MON);
    await broker.givePrices(MON, { ACME: '400' });
    await database.pool.query(
      `insert into day_prices select $1, unnest('{US500,ACME}'::text[]), 5000, 'feed', $2`,
      [MON, at(MON)],
    );
    await client.close(MON);
    expect(await client.amounts()).toEqual(['-10', '-10.42']);
  });

  test('can be a rate, also of a new symbol and from before the first night', async () => {
    const friday = nextDay(MON, -3);
    await client.trade('GBPUSD', '100000', '1.25', at(friday));
    await broker.night(MON);
    expect((await findNight(database.pool, MON)).withoutRate).toEqual(['GBPUSD']);
    await broker.rates([{ ...EURUSD, symbol: 'GBPUSD' }], { from: friday });
    await broker.run();
    expect(await client.booked()).toEqual({
      [`swap:${friday}:GBPUSD`]: '-7.2',
      [`swap:${MON}:GBPUSD`]: '-7.2',
    });
    await broker.rates([{ ...RATES[2]!, symbol: 'GBPUSD' }], { from: MON });
    expect(await broker.run()).toMatchObject({ entries: 0, missingPrices: [{ day: MON }] });
  });

  test('gives the same amounts in each order of arrival', async () => {
    for (const day of [MON, TUE, WED]) await broker.night(day, { UK100: '8000', GBPUSD: '1.25' });
    const events = [
      (each: Client) => each.trade('UK100', '10', '8100', at(MON)),
      (each: Client) => each.trade('UK100', '-4', '8000', at(WED)),
      (each: Client) => each.deposit('100', 'GBP', at(TUE)),
    ];
    for (const order of permutations(events)) {
      const each = await broker.client();
      for (const event of order) {
        await event(each);
        await broker.run(each.accountId);
      }
      // −15.34, +84.66 and −409.21 GBP
      expect(await each.balances()).toEqual({ USD: '9571.94' });
    }
  });

  test('revises 30 nights and names the account, while missed nights are all booked', async () => {
    const [last, late] = [nextDay(MON, 41), await broker.client()];
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    await client.trade('US500', '10', '5000', at(MON));
    await broker.night(last);
    expect(await client.balances()).toEqual({ USD: '9697.6' });
    await late.trade('EURUSD', '100000', '1.1', at(TUE));
    await broker.run();
    expect(await late.balances()).toEqual({ USD: '9798.4' });
    expect((await findNight(database.pool, last)).unrevised).toEqual([
      { accountId: late.accountId, from: TUE },
    ]);
    await expect(broker.rates(RATES, { from: MON })).rejects.toThrow('must be 2026-03-14 or later');
    await broker.givePrices(MON, { US500: '5000' });
    expect(await broker.run()).toMatchObject({ entries: 1 });
  });
});

describe('a night', () => {
  test('is booked once by three runs that race, of which one is killed', async () => {
    const { pool } = database;
    await client.trade('EURUSD', '100000', '1.1', at(TUE));
    await client.trade('UK100', '10', '8100', at(TUE));
    await broker.endDay(TUE, { EURUSD: '1.09', UK100: '8000', GBPUSD: '1.25' });
    const { runs } = await inTransaction(pool, async (blocker) => {
      await blocker.query('select from balances for update');
      const settled = Promise.allSettled([1, 2, 3].map(() => bookAccounts(pool, [client.accountId])));
      await waitFor('two runs to wait', async () => (await countLockWaits(pool)) >= 2);
      await waitFor('the end of the run that is posting', async () => {
        const { rowCount } = await pool.query(`
          select pg_terminate_backend(pid) from pg_stat_activity
          where datname = current_database() and wait_event_type = 'Lock' and query like '%insert into balances%'`);
        return rowCount === 1;
      });
      return { runs: settled };
    });
    expect(
      (await runs).flatMap((run) => ('value' in run ? run.value.entries : [])).filter((count) => count > 0),
    ).toEqual([5]);
    expect((await runs).filter(({ status }) => status === 'fulfilled').length).toBeGreaterThan(1);
    expect(await client.amounts()).toEqual(['-0.1', '15.34', '-19.18', '-7.2', '-15.34']);
  });

  test('is not booked before it is published, nor while the books are in doubt', async () => {
    const { pool } = database;
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    await broker.endDay(MON);
    await pool.query(`update audit_log set is_published = false where action = 'open night'`);
    expect((await bookAccounts(pool, [client.accountId])).obstacle).toContain('not published');
    await pool.query(
      `update audit_log set is_published = true; update event_publication set checked_database = 'another'`,
    );
    await broker.endDay(TUE);
    expect((await bookAccounts(pool, [client.accountId])).obstacle).toContain('incomplete');
    expect(await findNightState(pool, broker.calendar)).toMatchObject({
      lastDay: MON,
      waitingSince: `${TUE}T22:00:00.000000Z`,
    });
    await expect(broker.rates(RATES)).rejects.toThrow('incomplete');
    expect(await client.amounts()).toEqual([]);
    await recordChecked(pool, (await findPublicationState(pool)).database);
    expect(await broker.run()).toMatchObject({ entries: 2 });
  });

  test('reaches the last account although several fail, and although it is asked for again and again', async () => {
    const { pool } = database;
    const last = new Client(pool, 'zinc');
    const others = [1, 2, 3, 4].map((number) => new Client(pool, `${client.accountId}-${number}`));
    for (const each of [client, ...others, last]) await each.trade('EURUSD', '100000', '1.1', at(MON));
    await pool.query(`
      insert into positions (account_id, symbol, quantity) select 'idle-' || n, 'EURUSD', 0 from generate_series(1, 100) n;
      alter table movements add constraint broken check (account_id = 'zinc')`);
    await broker.endDay(MON);
    const bookOnePage = () => runNight(pool, { goesOn: () => false }, broker.calendar);
    const { waitingSince } = await bookOnePage();
    await bookOnePage();
    expect(await last.amounts()).toEqual(['-7.2']);
    expect(await broker.run()).toMatchObject({
      waitingSince,
      obstacle: expect.stringContaining(client.accountId) as string,
    });
    await pool.query('alter table movements drop constraint broken');
    expect((await pool.query('select from task_failures')).rowCount).toBe(5);
    expect(await broker.run()).toMatchObject({ entries: 5, waitingSince: null, obstacle: null });
    expect((await pool.query('select from task_failures')).rowCount).toBe(0);
  });

  test('takes no rate or price that is probably a mistake, unless it is allowed', async () => {
    await broker.night(MON, { EURUSD: '1.1' });
    const high = [{ ...EURUSD, long: '-720', short: '210' }];
    await expect(broker.rates(high)).rejects.toThrow('EURUSD comes to 239 % a year');
    await expect(broker.rates([{ ...EURUSD, symbol: 'EUR/USD' }])).rejects.toThrow('did you mean EURUSD?');
    await expect(broker.rates(RATES, { plan: 'retial' })).rejects.toThrow('does not exist');
    await expect(broker.givePrices(MON, { EURUSD: '110' })).rejects.toThrow('EURUSD 110 is far from 1.1');
    await expect(broker.givePrices(MON, { EURUSD: '0' }, { allowFar: true })).rejects.toThrow(
      'must be above 0',
    );
    await expect(broker.givePrices(TUE, { EURUSD: '1.1' })).rejects.toThrow('has no night');
    await client.trade('EURUSD', '100000', '1.1', at(MON));
    await broker.rates(high, { allowHigh: true });
    await broker.night(TUE);
    expect(await client.amounts()).toEqual(['-7.2', '-720']);
  });
});
