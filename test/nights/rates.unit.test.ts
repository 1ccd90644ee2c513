import { Readable } from 'node:stream';
import { doubtOfRate } from '../../src/domain/nights/doubts';
import { CLOSING_PRICE_LIST, SWAP_LIST } from '../../src/files/night-lists';
import { readList } from '../../src/files/tables/read-list';

const bytes = (text: string) => () => Readable.from([Buffer.from(text)]);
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
