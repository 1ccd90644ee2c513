import { listPrices, requirePrice, setPrice } from '../../src/db/valuation/operator-prices';
import { beginSample, forgetPrice, listValuedSymbols } from '../../src/db/valuation/prices';
import { inTransaction } from '../../src/db/transaction';
import { importInstruments } from '../../src/db/trading/instruments';
import { tradingDayOf } from '../../src/domain/trading-day';
import { samplePage, samplePrices, type SamplerOptions } from '../../src/services/tasks/margin-prices';
import { anInstrument, FULL, FundedAccount, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { aVerdict } from '../support/quote-source';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market, SAMPLING } from './market';
import { ageSamples, CLOSED, setHours, setState } from './symbol-states';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const priceOf = (symbol = 'ES') => requirePrice(market.pool, symbol);
const give = (symbol: string, price: string, terms = SAMPLING) =>
  setPrice(market.pool, { symbol, price, reason: crypto.randomUUID() }, 'ann', terms);

/** Each of these quotes is old enough to be a reading of its own. */
const quotesAt = (price: number, symbols: readonly string[]) =>
  new Map(symbols.map((each) => [each, aVerdict(each, { bid: price, ask: price, sourceAgeMs: 2_500 })]));

/** Samples ES at 4,000. `meanwhile` runs between reading and storing. */
const sampleWith = (
  options: Partial<SamplerOptions>,
  meanwhile: () => Promise<unknown> = () => Promise.resolve(),
) =>
  samplePage(market.pool, ['ES'], (symbols) => meanwhile().then(() => quotesAt(4_000, symbols)), {
    ...SAMPLING,
    ...options,
  });

describe('a sample', () => {
  test('has the symbols with a rate, those that a cash account holds, and the pairs of their currencies', async () => {
    const pairs = ['CHF', 'SEK', 'NOK'].map((quoteCurrency) =>
      anInstrument(`USD${quoteCurrency}`, { ...PROFIT, baseCurrency: 'USD', quoteCurrency }),
    );
    await importInstruments(
      market.pool,
      [anInstrument('ACME', FULL), anInstrument('UNRATED', PROFIT), ...pairs],
      TESTER,
    );
    await (await FundedAccount.open(market.pool)).trade('ACME', '1', '100');
    await (
      await market.account('1', { margin: 'SEK', allowCloseOut: true })
    ).transfer('DEPOSIT', '1', { currency: 'CHF' });
    expect((await listValuedSymbols(market.pool)).join(' ')).toBe(
      'ACME ES EURUSD GBPUSD UK100 USDCHF USDJPY USDSEK',
    );
  });

  test('stores the mid, but nothing of the prices behind a closed gate', async () => {
    await market.hold({ EURUSD: '1.06/1.12' });
    const stored = { price: '1.09', low: '1.06', high: '1.12' };
    expect(await priceOf('EURUSD')).toMatchObject({ ...stored, isGood: true, isDoubtful: false });
    await market.hold({ EURUSD: null });
    expect(await priceOf('EURUSD')).toMatchObject({ ...stored, isGood: false, isDoubtful: true });
  });

  test('is taken once in its period, however many workers there are', async () => {
    const everyMs = 1_800_000;
    await ageSamples(market, everyMs / 1_000);
    await Promise.all([1, 2, 3].map(() => sampleWith({ everyMs })));
    await sampleWith({ everyMs });
    const [stored] = await beginSample(market.pool, ['ES']);
    expect(stored?.history.readings.map(({ bid }) => bid)).toEqual(['5000', '5000', '4000']);
  });

  test.each([
    ['a later one', () => market.read(), '5000'],
    ['a split', () => forgetPrice(market.pool, 'ES'), null],
    [
      "an operator's price",
      () => setState(market, { symbol: 'ES' }, 'HALTED').then(() => give('ES', '4500')),
      '4500',
    ],
  ])('of a frozen process does not undo %s', async (_, meanwhile, price) => {
    await sampleWith({}, meanwhile);
    expect(await priceOf()).toMatchObject({ price, low: price });
  });

  test('of a frozen process has expired', async () => {
    await sampleWith({ goodForMs: 200 }, () => market.pool.query('select pg_sleep(0.2)'));
    expect((await priceOf()).isGood).toBe(false);
  });

  test('does not wait for the row of a split', async () => {
    await inTransaction(market.pool, async (connection) => {
      await forgetPrice(connection, 'ES');
      await market.read({ UK100: '7000' });
    });
    expect([(await priceOf()).price, (await priceOf('UK100')).low]).toEqual([null, '7000']);
  });

  test('in the future values no account, and the next one replaces it', async () => {
    const account = await market.accountB();
    await ageSamples(market, -3_600);
    expect((await account.margin()).equity).toBeNull();
    market.quote({ ES: '4000' });
    await samplePrices(market.pool, market.quotesOf, { ...SAMPLING, everyMs: 1_000 })();
    expect((await account.margin()).equity).toBe('-25000');
  });
});

test("the first write after a trading day's end stores its prices once, before it adds a reading", async () => {
  const endMs = Date.now() - 300_000;
  const tradingDayEnd = { minuteOfDay: Math.floor(endMs / 60_000) % 1_440, timeZone: 'UTC' };
  const terms = { ...SAMPLING, tradingDayEnd };
  const sample = samplePrices(market.pool, market.quotesOf, terms);
  await market.hold({ ES: '4000', GBPUSD: null });
  await setHours(market, 'UK100', CLOSED);
  await give('GBPUSD', '1.3');
  await forgetPrice(market.pool, 'USDJPY');
  await market.read({ EURUSD: null, ES: null, USDJPY: null });
  await market.pool.query('delete from day_prices');
  for (const price of ['1.5', '1.6']) {
    await ageSamples(market, 1_200);
    await give('EURUSD', price, terms);
    market.quote({ ES: '4000' });
    await sample();
    const { rows } = await market.pool.query({
      text: `select concat_ws(' ', symbol, price, source) from day_prices where day = $1 and priced_at < $2 order by symbol`,
      values: [tradingDayOf(endMs - 60_000, tradingDayEnd), new Date(endMs)],
      rowMode: 'array',
    });
    expect(rows.flat()).toEqual([
      'ES 5000 feed',
      'EURUSD 1.1 feed',
      'GBPUSD 1.3 operator',
      'UK100 8000 close',
    ]);
  }
});

describe('with 1,000 further symbols', () => {
  const countGood = async () => (await listPrices(market.pool)).filter(({ isGood }) => isGood).length;

  beforeAll(async () => {
    const shares = Array.from({ length: 1_000 }, (_, n) =>
      anInstrument(`Z${1_000 + n}`, { ...PROFIT, marginRate: '0.2' }),
    );
    await importInstruments(database.pool, shares, TESTER);
  });

  test('a page that the gate does not answer holds up no other', async () => {
    const quotesOf = (symbols: readonly string[]) =>
      symbols.includes('Z1300')
        ? Promise.reject(new Error('no answer'))
        : Promise.resolve(quotesAt(10, symbols));
    await expect(
      samplePrices(market.pool, quotesOf, { ...SAMPLING, monotonicMs: () => 0 })(),
    ).rejects.toThrow('no answer');
    expect(await countGood()).toBe((await listValuedSymbols(market.pool)).length - 200);
  });

  test('a turn that runs out of time has sampled what is held or ordered', async () => {
    await market.hold({ Z1998: '10', Z1999: '10' });
    const account = await market.account('1000');
    await account.trade('Z1998', '1', '10');
    await account.accepted({ symbol: 'Z1999', quantity: '1' });
    let clockMs = 0;
    const asked: string[] = [];
    const quotesOf = (symbols: readonly string[]) => {
      clockMs += 2_000;
      asked.push(...symbols);
      return market.quotesOf(symbols);
    };
    await expect(
      samplePrices(market.pool, quotesOf, { ...SAMPLING, monotonicMs: () => clockMs })(),
    ).rejects.toThrow('only time for 800 of');
    expect(asked.filter((symbol) => symbol > 'Z1990')).toEqual(['Z1998', 'Z1999']);
  });
});
