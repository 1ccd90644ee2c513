import { findNightState } from '../../src/db/nights/night-state';
import { findProgress } from '../../src/db/nights/revisions';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { doubtNightsByPrice, listDoubtfulPrices } from '../../src/db/valuation/closing-doubts';
import { splitPrice } from '../../src/db/valuation/prices';
import { nextDay } from '../../src/domain/trading-day';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { at, Broker, MON, THU, TUE, WED } from './broker';

/** Which closing prices a doubt reaches. `doubtful-prices.db` tests what a night does with them. */

let database: TestDatabase;
let broker: Broker;
beforeAll(async () => {
  database = await createTestDatabase();
  await Broker.open(database.pool);
});
beforeEach(async () => {
  await database.pool.query(`
    delete from night_marks; delete from night_revisions; delete from night_symbols; delete from nights;
    delete from day_prices; delete from margin_prices; delete from trading_rules`);
  await beginTerms(MON, MON);
  broker = new Broker(database.pool);
});
afterAll(() => database.drop());

async function beginTerms(planDay: string, rateDay: string): Promise<void> {
  await database.pool.query('update plans set created_at = $1', [at(planDay, '08:00')]);
  await database.pool.query('update swap_rates set from_day = $1', [rateDay]);
}

async function setState(state: 'HALTED' | 'ACTIVE'): Promise<string[]> {
  const change = { symbol: 'GBPUSD', state, reason: 'a test' };
  return (await changeTradingRule(database.pool, change, 'ann')).notes;
}

async function sampleFrom(source: string, day: string, prices: Record<string, string>): Promise<void> {
  await broker.sample(day, prices);
  await database.pool.query('update day_prices set source = $2 where day = $1', [day, source]);
}

async function doubtful(): Promise<string[]> {
  const found: string[] = [];
  for (const day of [MON, TUE, WED, THU])
    found.push(...(await listDoubtfulPrices(database.pool, day)).map(({ symbol }) => `${day} ${symbol}`));
  return found;
}

const bookedNote = (day: string): unknown => expect.stringContaining(`the night of ${day} is booked with`);

describe('a halt', () => {
  test('puts each open night of its symbol in doubt, and no other price', async () => {
    await broker.night(MON, { GBPUSD: '1.24', EURUSD: '1.1' });
    await broker.endDay(TUE, { GBPUSD: '1.25', EURUSD: '1.1' });
    await broker.sample(WED, { GBPUSD: '1.26', EURUSD: '1.1' });
    await setState('HALTED');
    expect(await doubtful()).toEqual([`${TUE} GBPUSD`, `${WED} GBPUSD`]);
  });

  test('that precedes the samples puts no other symbol in doubt', async () => {
    await setState('HALTED');
    await broker.endDay(MON, { GBPUSD: '1.25', EURUSD: '1.1' });
    expect(await doubtful()).toEqual([`${MON} GBPUSD`]);
  });

  test("leaves a sample of an operator's price alone", async () => {
    await sampleFrom('operator', MON, { GBPUSD: '1.25' });
    await setState('HALTED');
    await broker.endDay(MON);
    expect(await doubtful()).toEqual([]);
  });

  test('leaves a booked price alone when its night gets another symbol', async () => {
    await broker.night(MON, { GBPUSD: '1.25' });
    expect(await setState('HALTED')).toEqual([bookedNote(MON)]);
    await broker.endDay(MON, { EURUSD: '1.1' });
    expect(await doubtful()).toEqual([]);
  });

  test('leaves a booked price alone while an operator revises its night', async () => {
    await broker.night(MON, { GBPUSD: '1.25', EURUSD: '1.1' });
    await broker.givePrices(MON, { EURUSD: '1.11' });
    expect(await setState('HALTED')).toEqual([bookedNote(MON)]);
    expect(await doubtful()).toEqual([]);
  });

  test.each([
    [MON, TUE, [`${MON} GBPUSD`]],
    [TUE, MON, [`${MON} GBPUSD`]],
    [TUE, TUE, []],
  ])('before the first night, with a plan from %s and rates from %s, doubts %j', async (plan, rates, ids) => {
    await beginTerms(plan, rates);
    await broker.sample(MON, { GBPUSD: '1.25' });
    await setState('HALTED');
    expect(await doubtful()).toEqual(ids);
  });
});

describe("an operator's present price", () => {
  const correct = (price: string) => doubtNightsByPrice(database.pool, 'ACME', { price, replaced: null });

  test('names a closing price that an operator has given, and does not make its night wait', async () => {
    await broker.endDay(MON, { ACME: '100' });
    await broker.givePrices(MON, { ACME: '101' });
    expect(await correct('50')).toEqual([bookedNote(MON)]);
  });

  test('names a closing price that was given for lack of a sample', async () => {
    await broker.night(MON);
    await broker.givePrices(MON, { ACME: '100' });
    expect(await correct('50')).toEqual([bookedNote(MON)]);
  });

  test('says nothing about a closing price from before a split', async () => {
    await broker.endDay(MON, { ACME: '100' });
    await database.pool.query(`insert into margin_prices (symbol, sampled_at) values ('ACME', now())`);
    await splitPrice(database.pool, { id: 'split', accountId: 'acme', symbol: 'ACME', ratio: '2:1' });
    expect([await correct('50'), await doubtful()]).toEqual([[], []]);
  });
});

describe('after a doubtful close of 1.25', () => {
  beforeEach(async () => {
    await broker.endDay(MON, { GBPUSD: '1.25' });
    await setState('HALTED');
    await setState('ACTIVE');
  });

  test.each([
    ['close', '1.25', [`${TUE} GBPUSD`]],
    ['close', '1.26', []],
    ['feed', '1.25', []],
  ])("the next day's sample from the %s at %s adds the doubts %j", async (source, GBPUSD, added) => {
    await sampleFrom(source, TUE, { GBPUSD });
    await broker.endDay(TUE);
    expect(await doubtful()).toEqual([`${MON} GBPUSD`, ...added]);
  });

  test('the same close counts once the market has traded in between', async () => {
    await broker.endDay(TUE, { GBPUSD: '1.26' });
    await sampleFrom('close', WED, { GBPUSD: '1.25' });
    await broker.endDay(WED);
    expect(await doubtful()).toEqual([`${MON} GBPUSD`]);
  });

  test('the same close of another symbol counts', async () => {
    await broker.endDay(TUE, { EURUSD: '1.25' }, at(MON, '15:59'));
    expect(await doubtful()).toEqual([`${MON} GBPUSD`]);
  });
});

describe('a far price', () => {
  test("in the first night is found by the symbol's own earlier sample", async () => {
    await broker.sample(nextDay(MON, -1), { GBPUSD: '1.25', USDJPY: '150' });
    await broker.endDay(MON, { GBPUSD: '12.5', USDJPY: '150' });
    expect(await doubtful()).toEqual([`${MON} GBPUSD`]);
  });

  test('puts no earlier night in doubt that is opened with it', async () => {
    await broker.sample(MON, { GBPUSD: '1.25' });
    await broker.endDay(TUE, { GBPUSD: '12.5' });
    expect(await doubtful()).toEqual([`${TUE} GBPUSD`]);
  });

  test.each([
    [MON, '1000'],
    [TUE, '100'],
  ])('that is given for %s is found by the price of that night', async (day, ACME) => {
    await broker.endDay(MON, { ACME: '100' });
    await broker.endDay(TUE, { ACME: '1000' });
    await expect(broker.givePrices(day, { ACME })).rejects.toThrow(`${ACME} is far from`);
  });
});

test('a given price that a night has already revises nothing', async () => {
  await broker.night(MON, { ACME: '100' });
  const before = await findProgress(database.pool);
  await broker.givePrices(MON, { ACME: '100' });
  expect(await findProgress(database.pool)).toEqual(before);
});

test.each([
  ['a late sample', () => broker.endDay(MON, { US500: '5000' })],
  ["an operator's price of 0", () => broker.givePrices(MON, { US500: '0' })],
])('a price is no longer missing after %s', async (_, supply) => {
  const client = await broker.client();
  const missing = async () =>
    (await findNightState(database.pool, broker.calendar, client.accountId)).missingPrices;
  await client.trade('US500', '1', '5000', at(MON));
  await broker.night(MON);
  expect(await missing()).toEqual([{ day: MON, symbol: 'US500', accounts: 1 }]);
  await supply();
  expect(await missing()).toEqual([]);
});
