import { Readable } from 'node:stream';
import { doubtOfRate } from '../../src/domain/nights/doubts';
import { closingPriceList, swapList, type SwapFileOptions } from '../../src/files/night-lists';
import { readList } from '../../src/files/tables/read-list';

const bytes = (text: string) => () => Readable.from([Buffer.from(text)]);
const INSTRUMENTS = [
  { symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', tickSize: '0.00001' },
  { symbol: 'USDJPY', baseCurrency: 'USD', quoteCurrency: 'JPY', tickSize: '0.001' },
  { symbol: 'USDHUF', baseCurrency: 'USD', quoteCurrency: 'HUF', tickSize: '0.00001' },
  { symbol: 'US500', baseCurrency: 'US500', quoteCurrency: 'USD', tickSize: '0.25' },
];
const SWAP_LIST = swapList({ from: '2026-03-02' }, INSTRUMENTS);
const CLOSING_PRICE_LIST = closingPriceList('2026-03-07');
const HEADER = 'symbol,long,short,pointSize,daysPerYear,tripleDay\n';
const POINTS = {
  symbol: 'EURUSD',
  long: '-7.2',
  short: '2.1',
  pointSize: '0.00001',
  tripleDay: 'Wed',
} as const;
const PERCENT = { symbol: 'US500', long: '-7.5', short: '1.5', daysPerYear: 360 };

test.each([
  `${HEADER}EURUSD,-7.2,2.1,0.00001,,Wed\nUS500,-7.5,1.5,,360,\n`,
  'Swaps\n\nInstrument;Swap long;Swap short;Point size;Days per year;3-day swap\r\nEURUSD;−7,20;+2,1;1E-05;;WEDNESDAY\r\nUS500;-7,5 %;1,5%;;360;\r\n',
])('a file of swap rates is read however it was saved: %#', async (text) => {
  expect((await readList(bytes(text), SWAP_LIST)).items).toEqual([POINTS, PERCENT]);
});

test.each([
  ['EURUSD,-7.2%,2.1%,0.00001,,', 'daysPerYear is required for a rate in percent'],
  ['EURUSD,-7.2,2.1,,,', 'pointSize is required for rates in points'],
  ['EURUSD,-7.2,2.1,0.00001,360,', 'give one of them'],
  ['EURUSD,-7.2,,0.00001,,', 'short must be a decimal'],
  ['EURUSD,-7.2,2.1,0.00001,,3', 'tripleDay must be "Mon"'],
  [',-7.2,2.1,0.00001,,', 'symbol is required unless both rates are 0'],
])('the row %s is refused', async (row, message) => {
  await expect(readList(bytes(HEADER + row), SWAP_LIST)).rejects.toThrow(message);
});

describe('a table of swap rates', () => {
  type Case<T> = [text: string, options: Partial<SwapFileOptions>, expected: T];
  const read = (text: string, options: Partial<SwapFileOptions>) =>
    readList(bytes(text), swapList({ from: '2026-03-02', ...options }, INSTRUMENTS));
  const withColumn = (name: string, cell: string) =>
    `symbol,long,short,point,${name}\nEURUSD,-7.2,2.1,0.00001,${cell}`;

  test.each<Case<object[]>>([
    [
      'Currency Pair,Long Position,Short Position\nEUR/USD,-7.2,2.1',
      { unit: 'points', tripleDay: 'Wed' },
      [POINTS],
    ],
    ['symbol,long,short,tripleDay\nUS500,-7.5,1.5,', { unit: 'percent', tripleDay: 'Wed' }, [PERCENT]],
    [
      'symbol,swap_long,swap_short,point,swap_mode\nUS500,-7.5,1.5,0.01,SYMBOL_SWAP_MODE_INTEREST_CURRENT',
      {},
      [PERCENT],
    ],
    [
      'Symbol,Long (points),Short (points)\nUS500,-90,9',
      {},
      [{ symbol: 'US500', long: '-90', short: '9', pointSize: '0.01' }],
    ],
    [
      'Pair,Long Position in Pips,Short Position in Pips\nEURUSD,-0.7,0.2\nOthers\nEURNOK,-9,4\nUSDJPY,1,-2',
      { skipUnknown: true },
      [
        { symbol: 'EURUSD', long: '-0.7', short: '0.2', pointSize: '0.0001' },
        { symbol: 'USDJPY', long: '1', short: '-2', pointSize: '0.01' },
      ],
    ],
    [withColumn('plan,from', 'fx,02/03/2026'), { plan: 'fx', tripleDay: 'Wed' }, [POINTS]],
    [withColumn('unit', 'lot'), { tripleDay: 'Wed' }, [POINTS]],
    ['Trading Pairs,Swap Short*,Swap Long*\nEURUSD,2.1,-7.2', { unit: 'points', tripleDay: 'Wed' }, [POINTS]],
    [
      'symbol,long (USD),short (USD),pointSize\nUS500,-0.9,0.1,1',
      {},
      [{ symbol: 'US500', long: '-0.9', short: '0.1', pointSize: '1' }],
    ],
    ['symbol,long,short,pointSize,unit\nEURUSD,-7.2,2.1,0.00001,USD per lot', { tripleDay: 'Wed' }, [POINTS]],
    [
      'symbol,long (pips),short (pips),pointSize\nUSDHUF,-3,1,0.01',
      {},
      [{ symbol: 'USDHUF', long: '-3', short: '1', pointSize: '0.01' }],
    ],
  ])('is obeyed: %j', async (text, options, rates) => {
    expect((await read(text, options)).items).toEqual(rates);
  });

  test.each([
    ['Effective Date', '2026-02-23'],
    ...['100000 EUR', 'EUR', '5', '$10 per point', '100 oz per lot'].map((cell) => ['Unit', cell]),
  ])('is imported with a warning if its %s is %s', async (name, cell) => {
    const text = `${name},${HEADER}${cell},EURUSD,-7.2,2.1,0.00001,,Wed\n${cell},US500,-7.5,1.5,,360,`;
    const { items, warnings } = await read(text, {});
    expect(items).toEqual([POINTS, PERCENT]);
    expect(warnings[0]).toContain(cell);
  });

  test.each<Case<string>>([
    [withColumn('unit', 'EUR per lot'), {}, 'unit must be'],
    [withColumn('swap unit', 'EUR'), {}, 'unit must be'],
    [withColumn('plan', 'fx'), {}, 'plan is fx, but the import is for all plans'],
    [withColumn('plan', 'fx'), { plan: 'pro' }, 'the import is for pro'],
    [withColumn('Valid from', '9.3.2026'), {}, 'applies from 2026-03-02'],
    [withColumn('swap_mode', 'CURRENCY_DEPOSIT'), {}, 'unit must be points, pips or percent'],
    [withColumn('swap_mode', '5'), {}, 'unit must be'],
    [withColumn('unit', 'pips'), {}, 'pointSize must be 0.0001'],
    [withColumn('unit', 'points'), { unit: 'pips' }, '"points" contradicts "--unit pips"'],
    ['symbol,long (%),short (%),point\nUS500,-7,1,0.01', {}, 'daysPerYear is required'],
    ['symbol,long (USD),short (USD),point\nUS500,-7,1,0.01', {}, 'unit must be'],
    ['symbol,long (% a day),short,daysPerYear\nUS500,-1,0,360', {}, 'unit must be'],
    ['symbol,long (points),short,daysPerYear\nUS500,-7,1,360', {}, 'daysPerYear must be empty'],
    ['symbol,long,short\nUS500,-7,1', { unit: 'pips' }, 'US500 is no currency pair'],
    ['symbol,long,short\nEURNOK,-7,1', { unit: 'pips' }, '--skip-unknown'],
    ['symbol,long (USD),short (USD),pointSize\nUSDJPY,-7,1,0.001', {}, 'unit must be'],
  ])('is refused: %j with %j', async (text, options, message) => {
    await expect(read(text, options)).rejects.toThrow(message);
  });
});

test.each([
  ['2026-03-07', undefined, 0],
  ['2026-03-06', '2026-03-06', 0],
  ['2026-03-05', '2026-03-05', 1],
  ['46086', '2026-03-05', 1],
  ['05/03/2026', '2026-03-05', 1],
  ['2026-03-09', undefined, 1],
])('a Saturday takes a closing price with the date %s', async (day, earlierDay, warnings) => {
  const read = await readList(bytes(`Date,symbol,close\n${day},US500,5000`), CLOSING_PRICE_LIST);
  expect(read.items).toEqual([{ symbol: 'US500', price: '5000', earlierDay }]);
  expect(read.warnings).toHaveLength(warnings);
});

test('the closing price of a later trading day is refused', async () => {
  const file = bytes('Trade Date,symbol,close\n2026-03-09,US500,5000');
  await expect(readList(file, CLOSING_PRICE_LIST)).rejects.toThrow('--day is 2026-03-07');
});

test('an answer says which day a closing price is of', async () => {
  const file = bytes('symbol,close,trading day\nUS500,5040,07/03/2026\n');
  expect((await readList(file, CLOSING_PRICE_LIST, { dateOrder: 'day-first' })).warnings).toEqual([]);
  await expect(readList(file, CLOSING_PRICE_LIST, { dateOrder: 'month-first' })).rejects.toThrow(
    'is 2026-07-03',
  );
});

test('a closing price that is empty or can be read in two ways is not guessed', async () => {
  await expect(readList(bytes('symbol,close\nUS500,\n'), CLOSING_PRICE_LIST)).rejects.toThrow(
    'line 2: price must',
  );
  await expect(readList(bytes('symbol;close\nUS500;5.040\n'), CLOSING_PRICE_LIST)).rejects.toThrow(
    'is 5.040',
  );
});

describe.each(['1.1', null])('with the price %s, a rate', (price) => {
  const known = { price, tickSize: '0.00001' };

  test.each([POINTS, PERCENT])('of $symbol is doubted only if it is off by 100 or 10,000', (rate) => {
    const doubts = [0.0001, 0.01, 1, 100, 10_000].map((factor) => {
      const [long, short] = [rate.long, rate.short].map((side) => (Number(side) * factor).toFixed(6));
      return doubtOfRate({ ...rate, long: long!, short: short! }, undefined, known) !== undefined;
    });
    expect(doubts).toEqual([true, true, false, true, true]);
  });

  test('is doubted if one side has slipped, or if it is far from the present one', () => {
    expect(doubtOfRate({ ...POINTS, short: '210' }, undefined, known)).toContain('both long and short');
    const [low, high] = [
      { ...PERCENT, long: '-0.3', short: '0' },
      { ...PERCENT, long: '-30' },
    ];
    expect(doubtOfRate({ ...POINTS, short: '0.021' }, POINTS, known)).toContain('differs');
    expect(doubtOfRate(low, high, known)).toContain('differs from the present -30/1.5');
  });
});
