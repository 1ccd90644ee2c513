import { randomUUID } from 'node:crypto';
import { planChangeBody } from '../../src/contracts/plans';
import { nightChange } from '../../src/contracts/nights';
import { decideTransfer } from '../../src/db/money/transfers';
import { bookAccounts } from '../../src/db/nights/book-accounts';
import { findNight } from '../../src/db/nights/night-state';
import { storeNight } from '../../src/db/nights/nights';
import { setPlan } from '../../src/db/plans/plans';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction, type Database } from '../../src/db/transaction';
import { anInstrument, FULL } from '../money/funded-account';
import { TESTER } from '../support/author';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { aDeposit } from '../money/transfers';
import { waitFor } from '../support/wait-for';
import { at, Broker, MON, RATES, TUE, WED, type Client } from './broker';

let database: TestDatabase;
let broker: Broker;

beforeEach(async () => {
  database = await createTestDatabase();
  broker = await Broker.open(database.pool);
});
afterEach(() => database.drop());

async function payOut(
  { accountId }: Client,
  amount: string,
  time: string,
  change = {},
  on: Database = database.pool,
) {
  const transferId = randomUUID();
  const request = aDeposit({ transferId, accountId, amount, kind: 'WITHDRAWAL', currency: 'GBP', ...change });
  expect(await decideTransfer(on, request, 'bank')).toBe('booked');
  await on.query('update money_entries set occurred_at = $2 where reference = $1', [transferId, time]);
}

/** It has 10,000 USD and 1,000 GBP at the end of Monday. */
async function aHolder(): Promise<Client> {
  const client = await broker.client();
  await client.deposit('1000', 'GBP', at(MON));
  return client;
}

describe('a balance is spent once', () => {
  test('what leaves while the night waits is not converted', async () => {
    const clients = [await aHolder(), await aHolder(), await aHolder(), await aHolder()] as const;
    const [whole, part, refilled, toppedUp] = clients;
    await broker.night(MON);
    await payOut(whole, '1000', at(TUE));
    await payOut(refilled, '1000', at(TUE));
    await payOut(part, '600', at(TUE, '13:00'), { kind: 'TRANSFER', toAccountId: refilled.accountId });
    await toppedUp.deposit('500', 'GBP', at(TUE));
    await payOut(toppedUp, '700', at(TUE, '13:00'));
    await broker.givePrices(MON, { GBPUSD: '1.25' });
    await broker.run();
    expect(await Promise.all(clients.map((each) => each.balances()))).toEqual([
      { USD: '10000' },
      { USD: '10497.5' },
      { USD: '10000', GBP: '600' },
      { USD: '10995' },
    ]);
  });

  test('a payout during the booking is seen', async () => {
    const { pool } = database;
    const client = await aHolder();
    await broker.endDay(MON, { GBPUSD: '1.25' });
    const { run } = await inTransaction(pool, async (connection) => {
      await payOut(client, '1000', at(TUE), {}, connection);
      const booking = bookAccounts(pool, [client.accountId]);
      await waitFor('the night to wait', async () => (await countLockWaits(pool)) > 0);
      return { run: booking };
    });
    expect([(await run).entries, await client.balances()]).toEqual([0, { USD: '10000' }]);
  });

  test('a payout after two nights takes the latest money first, swaps included', async () => {
    await broker.rates([{ ...RATES[0]!, symbol: 'UK100', long: '10', short: '-20', pointSize: '1' }], {
      allowHigh: true,
    });
    const client = await aHolder();
    await client.deposit('90', 'GBP', at(TUE));
    await client.trade('UK100', '1', '8000', at(TUE));
    await payOut(client, '700', at(WED));
    await broker.endDay(MON, { GBPUSD: '1.25' });
    expect(await broker.night(TUE)).toMatchObject({ missingPrices: [] });
    expect(await client.balances()).toEqual({ USD: '10497.5' });
    expect(await broker.run()).toMatchObject({ entries: 0 });
  });

  test('a late bust frees money that is paid out before the revision', async () => {
    const client = await aHolder();
    await broker.rates([{ long: '0', short: '0' }], { plan: 'retail' });
    await client.trade('UK100', '1', '8000', at(MON));
    const loss = await client.trade('UK100', '-1', '7400', at(MON, '13:00'));
    await broker.night(MON, { GBPUSD: '1.25' });
    await loss.bust(at(TUE));
    await payOut(client, '600', at(TUE, '13:00'));
    await broker.run();
    expect(await client.balances()).toEqual({ USD: '10497.5' });
  });

  test('the amounts are the same whenever the night runs', async () => {
    await broker.endDay(MON, { GBPUSD: '1.25' });
    const events = [
      (each: Client) => payOut(each, '600', at(TUE, '13:00')),
      (each: Client) => each.deposit('400', 'GBP', at(TUE)),
      (each: Client) => payOut(each, '-50', at(TUE, '14:00'), { kind: 'CORRECTION' }),
    ];
    for (const first of events.keys()) {
      const client = await aHolder();
      for (const [index, event] of events.entries()) {
        await event(client);
        if (index >= first) await broker.run(client.accountId);
      }
      expect(await client.balances()).toEqual({ USD: '10995', GBP: '-50' });
    }
  });
});

describe('rounding loses less than the smallest unit', () => {
  async function aPlan(plan: string, terms: object, time = at(MON, '08:00')) {
    const change = planChangeBody.parse({ plan, convert: '0.5', reason: 'a test', ...terms });
    const stored = await setPlan(database.pool, change, 'ann');
    await database.pool.query('update plan_conversions set set_at = $1 where set_at > $1', [time]);
    return stored;
  }

  test('a new plan takes the decimals of its currency, and one that exists keeps its own', async () => {
    await importInstruments(
      database.pool,
      [anInstrument('ETH', { ...FULL, quoteCurrency: 'USDT', moneyDecimals: '6' })],
      TESTER,
    );
    expect(await aPlan('yen', { margin: 'JPY' })).toMatchObject({ decimals: 0 });
    expect(await aPlan('forint', { margin: 'HUF' })).toMatchObject({ decimals: 2 });
    expect(await aPlan('dinar', { margin: 'IQD' })).toMatchObject({ decimals: 3 });
    expect(await aPlan('tether', { margin: 'USDT' })).toMatchObject({ decimals: 6 });
    expect((await aPlan('coin', { margin: 'BTC' })).notes.join()).toContain('rounds it to 8 decimals');
    await aPlan('fine', { margin: 'JPY', decimals: 2 });
    expect(await aPlan('fine', { convert: '1' }, at(MON))).toMatchObject({ decimals: 2 });
    const [yen, coin] = [await broker.client('yen'), await broker.client('coin')];
    await broker.night(MON, { BTCUSD: '60000', USDJPY: '153.511' });
    expect([await yen.balances(), await coin.balances()]).toEqual([
      { JPY: '1527434' },
      { BTC: '0.16583334' },
    ]);
  });

  test('a plan with too few converts nothing and is named, until it has more', async () => {
    expect((await aPlan('coin', { margin: 'BTC', decimals: 2 })).notes.join()).toContain('--decimals 8');
    const client = await broker.client('coin');
    expect(await broker.night(MON, { BTCUSD: '50000' })).toMatchObject({ entries: 0, waitingSince: null });
    await aPlan('coin', { decimals: 8 }, at(TUE));
    await broker.night(TUE, { BTCUSD: '60000' });
    expect(await client.balances()).toEqual({ BTC: '0.16583334' });
    expect((await findNight(database.pool, MON)).unconverted).toEqual([{ plan: 'coin', neededDecimals: 8 }]);
    expect((await findNight(database.pool, TUE)).unconverted).toBeUndefined();
  });

  test('an import of instruments names the plan whose conversions it stops', async () => {
    const notesOf = async (symbol: string, moneyDecimals: string) => {
      const instrument = anInstrument(symbol, { ...FULL, quoteCurrency: 'USDT', moneyDecimals });
      return (await importInstruments(database.pool, [instrument], TESTER)).filter((note) =>
        note.includes('plan'),
      );
    };
    await notesOf('ETH', '2');
    await aPlan('tether', { margin: 'USDT' });
    await aPlan('fine', { margin: 'USDT', decimals: 8 });
    expect(await notesOf('SOL', '2')).toEqual([]);
    expect(await notesOf('ADA', '8')).toEqual([
      expect.stringContaining('tekil plan set tether --decimals 8'),
    ]);
  });

  test('a night of 0.7.0 is revised with its own terms, and a restored one has them again', async () => {
    const { pool } = database;
    await aPlan('coin', { margin: 'BTC', decimals: 2 });
    const client = await broker.client('coin');
    await broker.endDay(MON, { BTCUSD: '60000' });
    await pool.query('update nights set currency_decimals = null');
    await broker.givePrices(MON, { BTCUSD: '62000' });
    await broker.run();
    expect(await client.balances()).toEqual({ BTC: '0.16' });

    await pool.query('delete from night_symbols; delete from nights');
    const { rows } = await pool.query<{ id: string; input: unknown }>(
      `select id, input from audit_log where action = 'open night'`,
    );
    await inTransaction(pool, (connection) =>
      storeNight(connection, nightChange.parse(rows[0]!.input), rows[0]!.id),
    );
    expect((await findNight(pool, MON)).unconverted).toHaveLength(1);
  });
});
