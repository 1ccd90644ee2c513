import { findNight } from '../../src/db/nights/night-state';
import { lockNights } from '../../src/db/nights/revisions';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { inTransaction } from '../../src/db/transaction';
import { setPrice } from '../../src/db/valuation/operator-prices';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { at, Broker, MON, tradingDayEnd, TUE, WED, type Client } from './broker';

const symbol = 'GBPUSD';
const WAITING = { USD: '10000', GBP: '8000' };
const CONVERTED = { USD: '19950' };

let database: TestDatabase;
let broker: Broker;
let client: Client;

async function aHolder(): Promise<Client> {
  const holder = await broker.client();
  await holder.deposit('8000', 'GBP', at(TUE));
  return holder;
}

beforeEach(async () => {
  database = await createTestDatabase();
  broker = await Broker.open(database.pool);
  client = await aHolder();
  await broker.night(MON, { GBPUSD: '1.25', ACME: '100' });
});
afterEach(() => database.drop());

async function setState(state: 'HALTED' | 'ACTIVE', scope: object = { symbol }): Promise<string> {
  return (await changeTradingRule(database.pool, { ...scope, state, reason: 'a test' }, 'ann')).notes.join();
}

async function givePrice(price: string): Promise<string[]> {
  const { notes } = await setPrice(database.pool, { symbol, price, reason: 'a test' }, 'ann', {
    tradingDayEnd,
  });
  return notes.filter((note) => note.startsWith('the night'));
}

async function expectWaitFor(price: string, balances: object, change = {}): Promise<void> {
  expect((await broker.run()).missingPrices).toContainEqual({ day: TUE, symbol, accounts: 1 });
  expect(await client.balances()).toEqual(WAITING);
  await broker.givePrices(TUE, { GBPUSD: price }, change);
  expect(await broker.run()).toMatchObject({ waitingSince: null });
  expect(await client.balances()).toEqual(balances);
}

describe.each(['sample', 'endDay'] as const)('after the step %s, a conversion waits', (step) => {
  test('for a halt, even if it is lifted, until the price is confirmed', async () => {
    await broker[step](TUE, { GBPUSD: '1.25' });
    await inTransaction(database.pool, async (connection) => {
      await lockNights(connection);
      expect(await setState('HALTED')).toContain(
        `the night of ${TUE} books nothing more with GBPUSD at 1.25`,
      );
    });
    await setState('ACTIVE');
    await broker.endDay(TUE);
    expect((await findNight(database.pool, TUE)).doubtfulPrices).toEqual([{ symbol, price: '1.25' }]);
    await expectWaitFor('1.25', CONVERTED);
    expect((await findNight(database.pool, TUE)).doubtfulPrices).toBeUndefined();
  });

  test('for another price of an operator', async () => {
    await broker[step](TUE, { GBPUSD: '1.3' });
    expect(await givePrice('1.25')).toEqual([expect.stringContaining(`night prices FILE --day ${TUE}`)]);
    await broker.endDay(TUE);
    await expectWaitFor('1.25', CONVERTED);
  });
});

test('a halt also counts if the sampler stores the price after it', async () => {
  await setState('HALTED');
  await broker.endDay(TUE, { GBPUSD: '2.5' });
  await expectWaitFor('1.25', CONVERTED);
});

test.each([
  ['unanswered', undefined, { USD: '10000', GBP: '16000' }],
  ['corrected', '1.25', { USD: '19950', GBP: '8000' }],
  ['confirmed', '2.5', { USD: '49800' }],
])("a closed market's next night follows the %s doubt about its close", async (_, given, balances) => {
  const closedAt = at(TUE, '15:59');
  await broker.endDay(TUE, { GBPUSD: '2.5' }, closedAt);
  await setState('HALTED');
  await setState('ACTIVE');
  if (given !== undefined) await broker.givePrices(TUE, { GBPUSD: given });
  await client.deposit('8000', 'GBP', at(WED));
  await broker.endDay(WED, { GBPUSD: '2.5' }, closedAt);
  await broker.run();
  expect(await client.balances()).toEqual(balances);
});

test('other halts, and the same price, hold up no conversion', async () => {
  await broker.sample(TUE, { GBPUSD: '1.25' });
  for (const scope of [{}, { symbol: 'EURUSD' }, { symbol, accountId: client.accountId }])
    expect(await setState('HALTED', scope)).not.toContain('night');
  expect(await givePrice('1.25')).toEqual([]);
  await broker.night(TUE);
  expect(await client.balances()).toEqual(CONVERTED);
});

test('what a night has booked before the halt stays until the price is given', async () => {
  const early = await aHolder();
  await broker.endDay(TUE, { GBPUSD: '2.5' });
  await broker.run(early.accountId);
  await setState('HALTED');
  await early.deposit('1', 'USD', at(TUE));
  await broker.run();
  expect([await early.balances(), await client.balances()]).toEqual([{ USD: '29901' }, WAITING]);
  await broker.givePrices(TUE, { GBPUSD: '1.25' });
  await broker.run();
  expect([await early.balances(), await client.balances()]).toEqual([{ USD: '19951' }, CONVERTED]);
});

test.each([
  ['12.5', '1.25', CONVERTED, {}],
  ['0.125', '0.125', { USD: '10995' }, { allowFar: true }],
])(
  'the far closing price %s converts in no night, until %s is given',
  async (far, given, balances, change) => {
    await broker.night(TUE, { GBPUSD: far, ACME: '10' });
    await broker.night(WED, { GBPUSD: far });
    expect((await findNight(database.pool, TUE)).doubtfulPrices).toEqual([{ symbol, price: far }]);
    await expect(client.close(TUE)).rejects.toThrow('waits for the closing price of GBPUSD');
    await expectWaitFor(given, balances, change);
  },
);

test('a halt and a price name the booked nights that they contradict, and change none', async () => {
  await broker.night(TUE, { GBPUSD: '2.5' });
  await broker.night(WED, { GBPUSD: '2.5' });
  const [wednesday, tuesday] = [WED, TUE].map(
    (day) =>
      `the night of ${day} is booked with GBPUSD at 2.5. If that is wrong, revise it with "tekil night prices FILE --day ${day} --reason TEXT"`,
  );
  expect(await setState('HALTED')).toBe(wednesday);
  expect(await givePrice('1.25')).toEqual([wednesday, tuesday]);
  expect(await givePrice('2.51')).toEqual([]);
  expect(await givePrice('2.3')).toContain(wednesday);
  expect(await broker.run()).toMatchObject({ entries: 0, waitingSince: null });
});
