import Big from 'big.js';
import { tradingDayOf } from '../../src/domain/trading-day';
import { checkNight, NIGHT_RULES } from './checker/night';
import { swapOf } from './checker/night-amounts';
import type { Entry, Night, Posting, Report } from './checker/night-evidence';
import { FIRM, NIGHT_ACCOUNTS } from './checker/night-terms';
import { dayEndingAfter } from './night/set-up';

/** A Wednesday. */
const day = '2026-03-04';
const endMs = Date.parse(`${day}T22:00:00Z`);
const { open: account, closed, saver, stranger } = NIGHT_ACCOUNTS;

function aTrade(text: string, atMs = endMs - 1): Night['trades'][number] {
  const [side = '', quantity = '', symbol = '', , price = ''] = text.split(' ');
  return { account, side, quantity, symbol, price, sequence: '1', at: new Date(atMs).toISOString() };
}

function anEntry(text: string): Entry {
  const [kind = '', reference = '', amount = '', currency = ''] = text.split(' ');
  return { account, source: FIRM, kind, reference, amount, currency, occurredMs: endMs - 1 };
}

/** The first swap is −0.125, a tie. The account has realised 40 GBP. */
const booked = [
  `FINANCING swap:${day}:UK100 -0.12 GBP`,
  `FINANCING swap:${day}:USDCHF -3.15 CHF`,
  `CONVERSION conversion:${day}:GBP:from -39.88 GBP`,
  `CONVERSION conversion:${day}:GBP:to 49.85 USD`,
  `FEE conversion:${day}:GBP:fee -0.25 USD`,
  `CONVERSION conversion:${day}:CHF:from 3.15 CHF`,
  `CONVERSION conversion:${day}:CHF:to -2.52 USD`,
  `FEE conversion:${day}:CHF:fee -0.01 USD`,
].map(anEntry);
const charge = { ...anEntry('FEE charge:data-fee -15 USD'), account: saver };
const inPoints = { symbol: 'USDCHF', long: '9.5', short: '-21', pointSize: '0.00001', tripleDay: 'Wed' };
const inPercent = { symbol: 'UK100', long: '-6', short: '1', daysPerYear: 360, publishedMs: 0 };
const usd = { currency: 'USD', opening: '0', closing: '47.07' };
const valuation = { balance: '47.07', unrealisedProfit: '187.5', equity: '234.57' };
const report: Report = { accountId: account, closed: null, balances: [usd], valuation };
const noIncome = { day, commissions: '0', swaps: '0', conversionFees: '0', charges: '0' };

const healthy: Night = {
  day,
  endMs,
  trades: [
    aTrade('buy 10 UK100 at 1'),
    aTrade('buy 7 UK100 at 2', endMs),
    aTrade('sell 4 UK100 at 1.1'),
    aTrade('sell 50 USDCHF at 1.25'),
  ],
  accountsAtVenue: [account],
  quotes: ['GBPUSD', 'USDCHF'].map((symbol) => ({ symbol, bid: '1.24', ask: '1.26', atMs: 0 })),
  given: [{ symbol: 'UK100', price: '1.25' }],
  openedMs: endMs + 1,
  prices: ['GBPUSD', 'USDCHF', 'UK100'].map((symbol) => ({ symbol, price: '1.25', publishedMs: endMs + 2 })),
  rates: [{ ...inPoints, publishedMs: 0 }, inPercent, { ...inPercent, plan: 'professional', long: '-1' }],
  entries: [...booked, charge],
  postings: booked.map((entry) => ({ ...entry, transaction: '1', postedMs: endMs + 3, isComplete: true })),
  lastRunMs: endMs + 4,
  closedTexts: ['{}', '{}'],
  reports: [report, { accountId: closed, closed: {}, valuation }],
  nextReports: [{ ...report, balances: [{ ...usd, opening: usd.closing }] }],
  income: [
    { ...noIncome, currency: 'GBP', swaps: '0.12' },
    { ...noIncome, currency: 'CHF', swaps: '3.15' },
    { ...noIncome, currency: 'USD', conversionFees: '0.26', charges: '15' },
  ],
  statements: [
    { account, isRight: true, breaks: 0 },
    { account, isRight: false, breaks: 1 },
  ],
};

const withEntry = (entry: Entry) => ({ entries: [...healthy.entries, entry] });
const withReport = (change: Partial<Report>) => ({ reports: [{ ...report, ...change }] });
const withPosting = (end: string, change: Partial<Posting>) => ({
  postings: healthy.postings.map((each) => (each.reference.endsWith(end) ? { ...each, ...change } : each)),
});

const FAULTS: Record<string, Record<string, Partial<Night>>> = {
  'a swap adds up to its formula': {
    'it is booked twice': withEntry(booked[0]!),
    'a late fill is left out': { trades: [...healthy.trades, aTrade('sell 1 USDCHF at 1')] },
    'a bust is left out': { trades: healthy.trades.slice(0, -1) },
    'a corrected price is left out': {
      prices: [...healthy.prices, { symbol: 'UK100', price: '2', publishedMs: endMs }],
    },
    "the plan's rate is left out": { rates: [{ ...inPercent, plan: 'retail', long: '0' }, ...healthy.rates] },
  },
  'a conversion adds up to its formula': {
    'a deposit is left out': withEntry({ ...anEntry('DEPOSIT d1 5 GBP'), source: '' }),
  },
  'a charge is posted once': { 'it is posted twice': withEntry(charge), 'it is lost': { entries: booked } },
  'an entry of the night occurs at the end of its day': {
    'it occurs on the next': withEntry({ ...booked[0]!, occurredMs: endMs }),
  },
  'a further run posts nothing': { 'it posts a swap': withPosting('UK100', { postedMs: endMs + 5 }) },
  'a conversion has both sides and its fee': {
    'a side is missing': withPosting(':from', { amount: '0' }),
    'the fee is missing': withPosting(':fee', { amount: '0' }),
    'one side commits first': withPosting(':from', { transaction: '0' }),
  },
  'a converted balance closes at zero': {
    'pounds are left': withReport({ balances: [{ ...usd, currency: 'GBP' }] }),
  },
  'no entry precedes the publication of its prices': {
    'a swap in percent precedes its price': withPosting('UK100', { postedMs: endMs + 1 }),
    'a conversion precedes its price': withPosting(':to', { postedMs: endMs + 1 }),
    'a swap in points precedes its night': withPosting('USDCHF', { postedMs: endMs }),
  },
  'no night is booked on incomplete books': {
    'a swap precedes the recovery': withPosting('UK100', { isComplete: false }),
  },
  'a closing price was quoted or given': {
    'it is guessed': { given: [] },
    'it is from the next day': { quotes: healthy.quotes.map((each) => ({ ...each, atMs: endMs + 1 })) },
  },
  'a closed report never changes': { 'one byte differs': { closedTexts: ['{}', '{ }'] } },
  'a report opens with the balances of the one before': { 'it opens with 0': { nextReports: [report] } },
  'equity is balance plus open P&L': {
    'the sum is wrong': withReport({ valuation: { ...valuation, equity: '47.07' } }),
    'it is missing': withReport({ valuation: { ...valuation, equity: null } }),
    'the P&L is not converted': withReport({
      valuation: { ...valuation, unrealisedProfit: '150', equity: '197.07' },
    }),
    'the balance is another': withReport({ balances: [{ ...usd, closing: '48' }] }),
  },
  'income is the negated sum of the entries': {
    'a swap is left out': { income: healthy.income.slice(1) },
    'it counts on the next day': { income: healthy.income.map((each) => ({ ...each, day: '2026-03-05' })) },
  },
  'no account without terms or money opens a position': {
    'its order is at the venue': { accountsAtVenue: [stranger] },
  },
  "a statement is compared without the firm's entries": {
    'the right balance has a break': { statements: [{ account, isRight: true, breaks: 1 }] },
    'a wrong balance has none': { statements: [{ account, isRight: false, breaks: 0 }] },
  },
  'the run exercises the night': {
    'nothing is held or booked': { trades: [], entries: [charge], postings: [] },
    'no day is closed': { reports: [report] },
  },
};

test('a correct night contains no violation', () => {
  expect(checkNight(healthy)).toEqual([]);
});

describe.each(Object.keys(NIGHT_RULES))('"%s"', (rule) => {
  test.each(Object.entries(FAULTS[rule]!))('is broken if %s', (_, change) => {
    expect(checkNight({ ...healthy, ...change }).map((each) => each.rule)).toContain(rule);
  });
});

test('a triple day stands in for the weekend', () => {
  const swaps = [2, 3, 4, 5, 6, 7, 8].map((date) =>
    swapOf(Big('1000'), inPoints, `2026-03-0${date}`).toFixed(),
  );
  expect(swaps).toEqual(['9.5', '9.5', '28.5', '9.5', '9.5', '0', '0']);
});

test.each(['00:00:30', '11:58:30', '11:59:30', '12:00:30', '23:59:30'])(
  'a run at %s names its days as Tekil does',
  (time) => {
    const today = dayEndingAfter(Date.parse(`2026-12-31T${time}Z`));
    const days = [today.endMs - 1, today.endMs].map((atMs) => tradingDayOf(atMs, today.tradingDayEnd));
    expect([today.day, today.nextDay]).toEqual(days);
  },
);
