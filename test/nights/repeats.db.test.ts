import { findNight } from '../../src/db/nights/night-state';
import { nextDay, tradingDayOf } from '../../src/domain/trading-day';
import { openDesk, type Desk, type Fields } from '../operators/desk';
import { Broker, RATES, tradingDayEnd } from './broker';

const day = nextDay(tradingDayOf(Date.now(), tradingDayEnd), -2);

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
  await Broker.open(desk.api.pool, day);
});
afterAll(() => desk.stop());

const CHANGES: [string, string, (digit: number) => Fields][] = [
  ['importSwapRates', 'EURUSD', (digit) => ({ rates: [{ ...RATES[0], long: `-6.${digit}` }, RATES[1]] })],
  ['setClosingPrices', 'EURUSD', (digit) => ({ day, prices: [{ symbol: 'EURUSD', price: `1.1${digit}` }] })],
  ['night prices', 'GBPUSD', (digit) => ({ day, content: `symbol,price\nGBPUSD,1.2${digit}` })],
  ['setPlan', 'convert', (digit) => ({ plan: 'retail', convert: `0.${digit}` })],
  [
    'plan set',
    'minMarginRates of EURUSD',
    (digit) => ({ plan: 'retail', symbol: 'EURUSD', minMarginRate: `0.${digit}` }),
  ],
];

test.each(CHANGES)(
  'a repeat of %s without a key names the change that it replaces',
  async (way, name, of) => {
    const send = async (digit: number, reason: string, more = {}) => {
      const { refusal, notes } = await desk.run(way, { ...of(digit), reason, ...more });
      expect(refusal).toBeUndefined();
      return /replaces the change of (.*) at /.exec(notes)?.[1];
    };
    const corrector = way.includes(' ') ? { by: 'bob' } : undefined;
    expect(await send(1, 'agreed')).toBeUndefined();
    expect(await send(2, 'corrected', corrector)).toBeUndefined();
    expect(await send(1, 'agreed')).toBe(`${name} by ${corrector?.by ?? desk.by}`);
    expect(await send(1, 'agreed')).toBeUndefined();
    expect(await send(2, 'another reason')).toBeUndefined();
  },
);

test("an earlier day's close is imported and corrected, but replaces no later price", async () => {
  const load = (rows: string) =>
    desk.run('night prices', { day, content: `Symbol,Close,Date\n${rows}`, reason: 'a holiday' });
  const earlier = nextDay(day, -1);
  await load(`UK100,8000,${earlier}\nUS500,5000,${day}`);
  const { notes } = await load(`UK100,8001,${earlier}\nUS500,4900,${earlier}`);
  expect(notes).toContain('the closing price of US500 stays');
  const { prices } = await findNight(desk.api.pool, day);
  expect(Object.fromEntries(prices.map(({ symbol, price }) => [symbol, price]))).toMatchObject({
    UK100: '8001',
    US500: '5000',
  });
});
