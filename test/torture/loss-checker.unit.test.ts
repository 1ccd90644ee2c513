import { idAtVenue } from './checker/judge';
import {
  checkCalm,
  checkConfirmations,
  checkCoverage,
  checkHarm,
  checkLosses,
  checkTakeProfits,
  HOPS,
  withoutPaged,
  type Booked,
  type Loss,
  type LossRun,
  type Sample,
} from './checker/losses';
import type { LedgerOrder } from './venue/ledger';

const order = 'acme/1';
const pace = { perMinute: 60, intervalMs: 30_000 };
const RESTING = { status: 'NEW', quantity: '10', cumulative: '0', attention: '' };
const FILLED = { status: 'FILLED', cumulative: '10' };
const CALLING = { attention: 'fills are missing' };
const ALERT = { unresolved: 1 };
const OUTAGE = { isBridgeDown: true };
const LATE = 'a lost report is booked or pages in time';
const FALSE_ALARM = 'only a loss calls for a person';

function at(seconds: number, booked: Partial<Booked> = {}, change: Partial<Sample> = {}): Sample {
  const orders = { [order]: { ...RESTING, ...booked } };
  return { atMs: seconds * 1_000, orders, unresolved: 0, lostData: 0, ...change };
}

function aLoss(change: Partial<Loss> = {}): Loss {
  return { order, hop: 'stream', act: 'fill', mustBeBooked: false, atMs: 0, isDropped: true, ...change };
}

/** The venue has filled the order. */
function aRun(samples: Sample[], losses: Loss[] = [], change: Partial<LedgerOrder> = {}): LossRun {
  const terms = { symbol: 'EURUSD', side: 'buy', quantity: '10', timeInForce: 'gtc' };
  const entry: LedgerOrder = {
    id: idAtVenue(order),
    terms,
    status: 'FILLED',
    trades: [{ id: 'T1', quantity: change.traded ?? '10', price: '1', fee: '0' }],
    traded: '10',
    cancelsReceived: 0,
    isCancelRefused: false,
    ...change,
  };
  const traits = { forgetsEndedOrders: false, restartsNumbers: false };
  return {
    pace,
    losses,
    samples: [at(0), ...samples],
    ledger: { ...traits, pendingSteps: 0, habits: {}, orders: [entry] },
  };
}

test.each<[string, Partial<Loss>, Sample[], string[]]>([
  ['is booked within a round and a minute', {}, [at(90, FILLED)], []],
  ['is booked later', {}, [at(91, FILLED)], [LATE]],
  ['stays unnoticed', {}, [at(10)], [LATE]],
  ['is booked in part', {}, [at(10, { ...FILLED, cumulative: '4' })], [LATE]],
  ['leaves its order open', {}, [at(10, { cumulative: '10' })], [LATE]],
  ['pages in time', {}, [at(210, CALLING, ALERT)], []],
  ['pages later', {}, [at(211, CALLING, ALERT)], [LATE]],
  ['has attention that no alert counts', {}, [at(10, CALLING)], [LATE]],
  ['hides behind other alerts', {}, [at(10, {}, { ...ALERT, lostData: 1 })], [LATE]],
  ['loses its attention again', {}, [at(10, CALLING, ALERT), at(20)], [LATE]],
  [
    'pages although it can be had',
    { mustBeBooked: true },
    [at(10, CALLING, ALERT)],
    ['a report that can be had again is booked'],
  ],
  ['is read again in time', { hop: 'offsets' }, [at(30, FILLED)], []],
  ['is read again later', { hop: 'offsets' }, [at(31, FILLED)], [LATE]],
  ['was deleted, and pages', { hop: 'retention' }, [at(120, {}, { lostData: 1 })], []],
  ['was deleted, and is only booked', { hop: 'retention' }, [at(10, FILLED)], [LATE]],
])('judges a lost fill that %s', (_, loss, samples, rules) => {
  const violations = checkLosses(aRun(samples, [aLoss(loss)])).filter((each) => each.order === order);
  expect(violations.map(({ rule }) => rule)).toEqual(rules);
});

test.each(HOPS)('a run fails if nothing was lost at the hop %s', (spared) => {
  const losses = HOPS.map((hop) => aLoss({ hop, isDropped: hop !== spared }));
  const judge = (own: Loss[]) => checkLosses(aRun([at(1, FILLED, { lostData: 1 })], own));
  expect(judge(losses)).toMatchObject([{ detail: `${spared}: 0 of 1` }]);
  expect(judge(losses.filter(({ isDropped }) => isDropped))).toMatchObject([{ detail: `${spared}: 0 of 0` }]);
});

test.each<[string, Sample[], Partial<LedgerOrder>, string[]]>([
  ['short attention', [at(1, CALLING), at(300, CALLING), at(301, FILLED)], {}, []],
  ['attention for five minutes', [at(1, CALLING), at(301, CALLING), at(302, FILLED)], {}, [FALSE_ALARM]],
  [
    'the same with an outage',
    [at(1, CALLING), at(2, CALLING, OUTAGE), at(301, CALLING), at(302, FILLED)],
    {},
    [],
  ],
  [
    'five minutes beside an outage',
    [at(1, CALLING), at(2, CALLING, OUTAGE), at(302, CALLING), at(303, FILLED)],
    {},
    [FALSE_ALARM],
  ],
  ['attention at the end', [at(1, CALLING)], {}, [FALSE_ALARM]],
  ['a gap', [at(1, {}, { lostData: 1 }), at(2)], {}, [FALSE_ALARM]],
  [
    'a doubled fill',
    [at(1, { cumulative: '20' }), at(2, FILLED)],
    {},
    ['no more is ever booked than traded'],
  ],
  [
    'a false end',
    [at(1, { status: 'CANCELLED' }), at(2, FILLED)],
    {},
    ['an order only ends as at the venue'],
  ],
  ['a missed replacement', [], { quantity: '12' }, ['a replacement counts as at the venue']],
  ['an unwanted cancel', [], { cancelsReceived: 1 }, ['no cancel is invented']],
])('judges %s in a run without losses', (_, samples, entry, rules) => {
  expect(checkHarm(aRun(samples, [], entry), new Set()).map(({ rule }) => rule)).toEqual(rules);
});

test('a page excuses only the missing report of its own order', () => {
  const missing = { rule: 'each trade is booked once or waits for a person', detail: '', order };
  const others = [
    { ...missing, order: 'acme/2' },
    { ...missing, rule: 'no fill is invented' },
  ];
  expect(withoutPaged([missing, ...others], aRun([at(1, CALLING, ALERT)], [aLoss()]))).toEqual(others);
  expect(withoutPaged([missing], aRun([at(1)], [aLoss()]))).toEqual([missing]);
});

test('a take profit may not outlive its filled stop', () => {
  const orders = { 'acme/g:sl:1': { ...RESTING, ...FILLED }, 'acme/g:tp:1': RESTING };
  const judge = (status: LedgerOrder['status']) =>
    checkTakeProfits(aRun([at(1, {}, { orders })], [], { id: idAtVenue('acme/g:tp:1'), status }));
  expect(judge('LIVE')).toHaveLength(1);
  expect(judge('CANCELLED')).toEqual([]);
});

test.each([
  [{}, []],
  [{ answered: 19 }, ['answered: 19 of 20']],
  [{ laggingAnswers: 1 }, ['laggingAnswers: 1 of 2']],
  [{ sent: 100 }, ['answered: 20 of 50']],
  [{ cancels: 0, replacements: 1 }, ['cancels: 0 of 20', 'replacements: 1 of 20']],
])('a run needs enough answers, cancels and replacements: %j', (change, details) => {
  const counts = { sent: 20, answered: 20, cancels: 20, replacements: 20, laggingAnswers: 2, ...change };
  expect(checkCoverage(pace, counts).map(({ detail }) => detail)).toEqual(details);
});

test.each([
  ['before the loss', { confirmedAtMs: 0 }, 0],
  ['after the lost report is booked', { ...FILLED, confirmedAtMs: 9_000 }, 0],
  ['although a report is missing', { confirmedAtMs: 9_000 }, 1],
])('an order is confirmed %s', (_, booked, count) => {
  expect(checkConfirmations(aRun([at(10, booked)], [aLoss()]))).toHaveLength(count);
});

test('a calm run allows no attention, however short', () => {
  expect(checkCalm(aRun([at(1), at(2, FILLED)]))).toEqual([]);
  expect(checkCalm(aRun([at(1, CALLING), at(2, FILLED)]))).toMatchObject([
    { order, detail: CALLING.attention },
  ]);
});
