import type { Evidence, Row } from './checker/evidence';
import type { Case } from './checker/judge';
import { checkMargin } from './checker/margin';
import { countLoneTicks, type Halt, type SentQuote } from './checker/readings';
import { EMPTY_TRACE, type BookedOrder, type Books, type Trace } from './checker/trace';
import type { MarginAccount, MarginRun } from './checker/valuation';
import type { LedgerOrder } from './venue/ledger';

/** An account with 1,000 buys 90 OIL at 1.1, which needs 990. At 1, its equity is 100 against 360, and it is closed out. */

const NOW_MS = 70_000;
const NOW = { fromMs: NOW_MS, toMs: NOW_MS };
const FILL = { id: 'V 1', order: 'acme/1', position: 'acme/OIL', side: 'buy', quantity: '90', price: '1.1' };

function auditAt(price: string, equity: string, initialMargin: string, maintenanceMargin: string) {
  const bestCase = { equity, initialMargin, maintenanceMargin };
  return {
    ...bestCase,
    bestCase,
    prices: { OIL: price },
    bands: { OIL: { low: price, high: price, isDoubtful: false } },
  };
}
const AUDIT = {
  symbol: 'OIL',
  side: 'sell',
  quantity: '90',
  currency: 'USD',
  ...auditAt('1', '100', '900', '360'),
};

/** The quotes that follow 1.1, each with its second: a price or `bid/ask`, and `!` after a lone tick. */
function tape(changes: Readonly<Record<number, string>> = {}, symbol = 'OIL'): SentQuote[] {
  return Object.entries({ 0: '1.1', ...changes }).map(([second, text], index, all) => {
    const [bid = '', ask = bid] = text.replace('!', '').split('/');
    const untilMs = Number(all[index + 1]?.[0] ?? Infinity) * 1_000;
    return { symbol, bid, ask, atMs: Number(second) * 1_000, untilMs, isLone: text.endsWith('!') };
  });
}

const samplesUntil = (length: number) =>
  Array.from({ length }, (_, second) => ({
    symbol: 'OIL',
    fromMs: second * 1_000 + 500,
    toMs: second * 1_000 + 510,
  }));

function anOrder(id: string, change: Row, atVenue: Partial<LedgerOrder> = {}): Case {
  const { side = 'buy', quantity = '90' } = change;
  const row = { order: `acme/${id}`, account: 'acme', symbol: 'OIL', number: id, acceptedMs: '1000' };
  const entry = {
    terms: { side, quantity },
    status: 'FILLED',
    traded: quantity,
    trades: [{ quantity }],
    ...atVenue,
  };
  return { row: { ...row, side, quantity, ...change }, entries: [entry] } as unknown as Case;
}

const opening = anOrder('1', {});
const late = { acceptedMs: String(NOW_MS) };
const resting: Partial<LedgerOrder> = { status: 'LIVE', traded: '0', trades: [] };
const rejected: Partial<LedgerOrder> = { ...resting, status: 'REJECTED', endedAtMs: 999 };
const aClosing = (number: number, change: Row = {}, atVenue: Partial<LedgerOrder> = {}): Case =>
  anOrder(
    `close-out:OIL:${number}`,
    { side: 'sell', closesOut: 'true', number: `1${number}`, ...late, ...change },
    atVenue,
  );

interface Story {
  readonly orders: readonly Case[];
  /** One for each closing order. */
  readonly audits: readonly object[];
  readonly quotes: readonly SentQuote[];
  readonly halts: readonly Halt[];
  readonly trace: Partial<Trace>;
  readonly account: Partial<MarginAccount>;
  readonly amendments: readonly Row[];
  readonly entries: readonly Row[];
}

const USUAL: Story = {
  orders: [opening],
  audits: [],
  quotes: tape({ 50: '1' }),
  halts: [],
  trace: {},
  account: {},
  amendments: [],
  entries: [],
};

function runOf({ quotes, halts, trace, account }: Story): MarginRun {
  const accounts = [{ accountId: 'acme', currency: 'USD', closesOut: true, ...account }];
  return { accounts, quotes, halts, trace: { ...EMPTY_TRACE, samples: samplesUntil(100), ...trace } };
}

function brokenRules(change: Partial<Story>): string[] {
  const story = { ...USUAL, ...change };
  const { orders, audits, amendments, entries } = story;
  const evidence: Partial<Evidence> = {
    amendments,
    fills: [{ ...FILL, bookedMs: '2000' }],
    entries: [{ account: 'acme', amount: '1000', recordedMs: '0' }, ...entries],
    closeOuts: audits.map((audit, index) => ({
      order: `acme/close-out:OIL:${index + 1}`,
      claim: JSON.stringify({ ...AUDIT, ...audit }),
    })),
  };
  const answers = orders
    .filter(({ row }) => /\/\d$/.test(row['order'] ?? ''))
    .map(({ row: { order = '', acceptedMs } }) => ({
      method: 'POST',
      path: '/v1/orders',
      order,
      isDifferent: false,
      status: 201,
      atMs: Number(acceptedMs),
    }));
  return checkMargin(evidence as Evidence, orders, answers, runOf(story)).map(({ rule }) => rule);
}

type Example = [name: string, story: Partial<Story>, broken: string[]];

const NEEDS = 'no accepted order needs more than the equity';
const TAKES = 'no withdrawal takes more than is available';
const HALT = { symbol: 'OIL', askedMs: 60_000, fromMs: 60_100, toMs: 80_000, resumedMs: 80_100 };
const after = (change: Row, atVenue?: Partial<LedgerOrder>) => ({
  orders: [opening, anOrder('2', change, atVenue)],
});
const cashingIn = (quotes: Record<number, string>) => ({
  ...after({ quantity: '30', acceptedMs: String(NOW_MS - 1) }),
  entries: [{ account: 'acme', kind: 'WITHDRAWAL', amount: '-300', recordedMs: String(NOW_MS) }],
  quotes: tape(quotes),
});

test.each<Example>([
  ['an order that is too large', { orders: [anOrder('1', { quantity: '91' })] }, [NEEDS]],
  ['an order that is too large with an open one', after({ quantity: '1' }), [NEEDS]],
  ['an order after a rejected one', { orders: [anOrder('1', {}, rejected), anOrder('2', {})] }, []],
  ['an order after a loss', after({ quantity: '1', ...late }), [NEEDS]],
  ['an order that reduces after a loss', after({ side: 'sell', ...late }), []],
  ['an order that reverses after a loss', after({ side: 'sell', quantity: '120', ...late }), [NEEDS]],
  ['an order without a price', { quotes: [] }, [NEEDS]],
  ['a gain that lasts', cashingIn({ 65: '1.4', 75: '1.1' }), []],
  ['a gain during a halt', { ...cashingIn({ 65: '1.4', 75: '1.1' }), halts: [HALT] }, [NEEDS, TAKES]],
  ['a lone tick', cashingIn({ 69: '1.4!', 70: '1.1' }), [NEEDS, TAKES]],
  ['two ticks among three readings', cashingIn({ 67: '1.4!', 68: '1.1', 69: '1.4!', 70: '1.1' }), []],
])('what a client is allowed is judged: %s', (_, story, broken) => {
  expect(brokenRules(story)).toEqual(broken);
});

const AUDITED = 'an order that no client has sent is a close-out with one audit entry';
const PRICES = 'a close-out has good prices';
const FAILS = 'a close-out needs a best case that fails';
const BANDS = 'a close-out keeps the bands at which it fails';
const FIGURES = 'the figures of a close-out follow from the books';
const UNFINISHED = 'a holding has one unfinished closing order';
const REVERSES = 'a close-out reverses no position';
const inEuros = (rate: string) => ({
  account: { currency: 'EUR' },
  quotes: [...USUAL.quotes, ...tape({ 0: rate }, 'EURUSD')],
  audits: [{ ...auditAt('1', '80', '720', '288'), currency: 'EUR', prices: { OIL: '1', EURUSD: '1.25' } }],
});
const corrected = (quantity: string) => ({
  orders: [opening, aClosing(1, { quantity })],
  audits: [{ ...auditAt('0.9', '100', '405', '162'), quantity }],
  quotes: tape({ 50: '0.9' }),
  amendments: [{ id: FILL.id, quantity: '45', price: '1.1' }],
});
const twice = (quantity: string, first: Partial<LedgerOrder>) => ({
  orders: [opening, aClosing(1, { quantity }, first), aClosing(2, { quantity })],
  audits: [{ quantity }, { quantity }],
});
const besideExit = (quantity: string) => ({
  orders: [opening, anOrder('2', { side: 'sell', quantity: '10' }, resting), aClosing(1, { quantity })],
  audits: [{ quantity }],
});

test.each<Example>([
  ['a right one', {}, []],
  ['without its mark', { orders: [opening, aClosing(1, { closesOut: 'false' })] }, [AUDITED]],
  ['without an audit entry', { audits: [] }, [AUDITED]],
  ['an audit entry without an order', { orders: [opening] }, [AUDITED]],
  ['an audit entry with another quantity', { audits: [{ quantity: '9' }] }, [AUDITED]],
  ['without consent', { account: { closesOut: false } }, ['only an account that has opted in is closed out']],
  ['during a halt', { halts: [HALT] }, ['a halt stops a close-out']],
  ['a price that was never sent', { quotes: tape() }, [PRICES, FAILS, BANDS]],
  ['a price behind a closed gate', { quotes: tape({ 68: '1.01/0.99' }) }, [PRICES, FAILS, BANDS]],
  ['an old price', { quotes: tape({ 50: '1', 60: '1.1' }) }, [PRICES, FAILS, BANDS]],
  [
    'a gate that closed long ago',
    { quotes: tape({ 50: '1', 60: '0' }), trace: { samples: samplesUntil(60) } },
    [PRICES],
  ],
  ['a lone tick', { quotes: tape({ 69: '1!', 70: '1.1' }) }, [FAILS, BANDS]],
  ['a tick that a stall has left standing', { quotes: tape({ 67: '1', 70: '1.1' }) }, []],
  ['a pulled bid', { quotes: tape({ 50: '0.9/1.1' }) }, [FAILS, BANDS]],
  ['without its best case', { audits: [{ bestCase: undefined }] }, [BANDS]],
  [
    'a band in which it holds',
    { quotes: tape({ 68: '1' }), audits: [{ bands: { OIL: { low: '1', high: '1.1' } } }] },
    [BANDS],
  ],
  ['an account in EUR', inEuros('1.25'), []],
  ['an account in EUR, at a rate that was never sent', inEuros('1.2'), [PRICES]],
  ['an equity that the account never had', { audits: [{ equity: '99' }] }, [FIGURES]],
  [
    'at a margin call',
    { quotes: tape({ 50: '1.05' }), audits: [auditAt('1.05', '550', '945', '378')] },
    [FAILS, BANDS],
  ],
  ['after a correction', corrected('45'), []],
  ['more than a correction has left', corrected('90'), [FIGURES]],
  ['the same figures without a correction', { ...corrected('45'), amendments: [] }, [FIGURES]],
  ['a doubled one', twice('90', {}), [REVERSES]],
  ['after a rejected one', twice('90', rejected), []],
  ['beside an unfinished one', twice('45', resting), [UNFINISHED]],
  ['what a resting order leaves', besideExit('80'), []],
  ['more than a resting order leaves', besideExit('81'), [REVERSES]],
  ['at another venue', { orders: [opening, aClosing(1, { venue: 'b' })] }, [REVERSES]],
])('a closing order is judged: %s', (_, story, broken) => {
  expect(brokenRules({ orders: [opening, aClosing(1)], audits: [{}], ...story })).toEqual(broken);
});

const WORSE = 'a level gets worse only if the best case agrees';
const CANCELS = 'a close-out cancels only what is claimed or adds margin';
const changing = (before: string, level: string, quotes: Record<number, string>, samples = 100) => ({
  quotes: tape(quotes),
  trace: { levels: [{ ...NOW, account: 'acme', before, level }], samples: samplesUntil(samples) },
});
const cancelling = (side: string, claimed: string[] = []) => ({
  ...after({ side, quantity: '0.5' }, resting),
  trace: {
    cancels: [{ ...NOW, order: 'acme/2' }],
    claims: claimed.map((symbol) => ({ ...NOW, account: 'acme', symbol, side })),
  },
});

test.each<Example>([
  ['a margin call', changing('OK', 'MARGIN_CALL', { 68: '1.05' }), []],
  ['a margin call on a lone tick', changing('OK', 'MARGIN_CALL', { 69: '1!' }), [WORSE]],
  ['a margin call on a spread', changing('OK', 'MARGIN_CALL', { 50: '0.9/1.1' }), [WORSE]],
  ['a margin call on an old price', changing('OK', 'MARGIN_CALL', { 40: '1', 50: '1.1' }), [WORSE]],
  ['the same after a time without samples', changing('OK', 'MARGIN_CALL', { 40: '1', 50: '1.1' }, 50), []],
  ['CLOSE_OUT above the maintenance margin', changing('MARGIN_CALL', 'CLOSE_OUT', { 50: '1.05' }), [WORSE]],
  ['a recovery', changing('CLOSE_OUT', 'OK', { 50: '1', 68: '1.4' }), []],
  [
    'a recovery on a lone tick',
    changing('CLOSE_OUT', 'OK', { 50: '1', 69: '1.4!' }),
    ['a level gets better only at a price'],
  ],
  ['an entry that is not covered', cancelling('buy'), []],
  ['an entry that is covered', { ...cancelling('buy'), quotes: tape() }, [CANCELS]],
  ['an entry without consent', { ...cancelling('buy'), account: { closesOut: false } }, [CANCELS]],
  ['an entry that is filled', { trace: { cancels: [{ ...NOW, order: 'acme/1' }] } }, [CANCELS]],
  [
    'an entry that a bust has opened again',
    {
      trace: { cancels: [{ ...NOW, order: 'acme/1' }] },
      amendments: [{ id: FILL.id, quantity: '0', price: '0' }],
    },
    [],
  ],
  ['an exit of a claimed position', cancelling('sell', ['OIL']), []],
  ['an exit of another position', cancelling('sell', ['ZINC']), [CANCELS]],
])('a change of level or a cancel is judged: %s', (_, story, broken) => {
  expect(brokenRules(story)).toEqual(broken);
});

const COMES = 'a close-out that is due comes';
const STORED = 'a stored level is that of a new valuation';
const OIL = { symbol: 'OIL', held: '90', average: '1.1' };
const DUE: Books = {
  account: 'acme',
  toMs: NOW_MS,
  level: 'CLOSE_OUT',
  obstacle: '',
  isStopped: false,
  balance: '1000',
  positions: [OIL],
  orders: [],
  claimed: [],
};
const STOP: BookedOrder = {
  id: 'stop',
  symbol: 'OIL',
  side: 'sell',
  type: 'stop',
  status: 'NEW',
  quantity: '90',
  filled: '0',
  closesOut: false,
  isFinished: false,
  hasCancel: false,
  hasCloseOutCancel: false,
  hasAttention: false,
  changedMs: 0,
};
const CLOSING = { ...STOP, id: 'closing', type: 'market', closesOut: true };
const FAILED = { ...CLOSING, status: 'REJECTED', isFinished: true };
const LOST = { ...STOP, status: 'CANCELLED', isFinished: true, hasCloseOutCancel: true };
const withTrifle = { positions: [OIL, { ...OIL, symbol: 'TIN', held: '1' }] };
const atRest = (books: Partial<Books>, price = '1') => ({
  quotes: [...tape({ 50: price }), ...tape({ 50: '0' }, 'TIN')],
  trace: { present: [{ ...DUE, ...books }], cancels: [{ ...NOW, order: 'acme/stop' }] },
});
const inRounds = (length: number, pauseMs = 1_000) => ({
  trace: { rounds: Array.from({ length }, (_, index) => ({ ...DUE, toMs: 60_000 + index * pauseMs })) },
});

test.each<Example>([
  ['a close-out that never comes', atRest({}), [COMES]],
  ['a short position', atRest({ positions: [{ ...OIL, held: '-90' }] }, '1.2'), [COMES]],
  ['an account without consent', { ...atRest({}), account: { closesOut: false } }, []],
  ['a halted venue', atRest({ isStopped: true }), []],
  ['a trifle without a price', atRest({ ...withTrifle, level: 'UNKNOWN' }), [COMES, STORED]],
  ['the same trifle in a sound account', atRest({ ...withTrifle, level: 'UNKNOWN' }, '1.1'), []],
  ['an unfinished closing order', atRest({ orders: [CLOSING], claimed: ['OIL'] }), []],
  ['one in another holding', atRest({ orders: [{ ...CLOSING, symbol: 'ZINC' }] }), [COMES]],
  ['the pause after a rejection', atRest({ orders: [{ ...FAILED, changedMs: NOW_MS - 4_000 }] }), []],
  ['the end of that pause', atRest({ orders: [{ ...FAILED, changedMs: NOW_MS - 6_000 }] }), [COMES]],
  ['a stop that nobody cancels', atRest({ orders: [STOP] }), [COMES]],
  ['a stop that the venue keeps', atRest({ orders: [{ ...STOP, hasCancel: true }] }), []],
  ['a small one that it keeps', atRest({ orders: [{ ...STOP, hasCancel: true, quantity: '1' }] }), [COMES]],
  ['many idle rounds', inRounds(16), [COMES]],
  ['few rounds on a slow machine', inRounds(10, 4_000), []],
  ['many rounds in a halt', { ...inRounds(16), halts: [HALT] }, []],
  ['a missed margin call', atRest({ level: 'OK' }, '1.05'), [STORED]],
  ['a margin call below 105 %', atRest({ level: 'MARGIN_CALL' }, '1.1'), []],
  ['a margin call above it', atRest({ level: 'MARGIN_CALL' }, '1.11'), [STORED]],
  ['a flat account at CLOSE_OUT', atRest({ positions: [] }), [STORED]],
  ['a claim after a recovery', atRest({ level: 'OK', claimed: ['OIL'] }, '1.1'), ['no claim is left']],
  [
    'a lost stop',
    atRest({ level: 'OK', orders: [LOST] }, '1.1'),
    ['a position that has lost its stop needs attention'],
  ],
  [
    'a stop that the venue has kept, and the client cancelled later',
    atRest({ level: 'OK', orders: [{ ...LOST, hasCloseOutCancel: false }] }, '1.1'),
    [],
  ],
  [
    'a lost stop with attention',
    atRest({ level: 'OK', orders: [{ ...LOST, hasAttention: true }] }, '1.1'),
    [],
  ],
])('what must have happened is judged: %s', (_, story, broken) => {
  expect(brokenRules(story)).toEqual(broken);
});

test('a lone tick that has met no sample or no position proves nothing', () => {
  const quotes = tape({ 2: '1!', 3: '1.1', 10: '1!', 11: '1.1', 20: '1', 21: '1.1', 60: '1!', 61: '1.1' });
  const present = [{ ...DUE, orders: [{ ...LOST, status: 'FILLED', changedMs: 5_000 }] }];
  expect(countLoneTicks(runOf({ ...USUAL, quotes, trace: { samples: samplesUntil(50), present } }))).toBe(1);
});
