import { NOT_SENT_IN_TIME } from '../../src/domain/execution';
import { longestStep, orderSteps, partiesText, type OrderTimes } from '../../src/domain/order-steps';
import { orderTime, totalText } from '../../src/domain/order-time';
import { at, LEGS, timesOf, type Leg } from './order-times';

const NO_JOURNAL = { commands: [], reports: [] };
const DAY_MS = 86_400_000;

const told = (times: OrderTimes): string[] =>
  orderSteps(times).map(({ name, parties, durationMs }) => `${partiesText(parties)}: ${name} ${durationMs}`);
const longestOf = (times: OrderTimes): string => {
  const { parties, name } = longestStep(orderSteps(times))!;
  return `${partiesText(parties)}: ${name}`;
};
const event = (type: string, atMs: number, detail = {}) => ({ type, recordedAt: at(atMs), detail });
/** An order that is acknowledged after 60 ms, and rests. */
const resting = (): OrderTimes => ({ ...timesOf(), events: timesOf().events.slice(0, 2) });

test('a filled order passes Tekil, the adapter and the venue', () => {
  expect(told(timesOf())).toEqual([
    'Tekil: Accepting the order 10',
    'Tekil: Publishing the order 10',
    'adapter: Reading the order 10',
    'adapter: Sending the order 10',
    'venue: Answering the order 10',
    'Tekil: Booking the acknowledgement 10',
    'venue: Working the order 10',
    'Tekil: Booking the fill 10',
  ]);
});

test.each<[Leg, string, string]>([
  ['accept', 'Tekil: Accepting the order', 'Tekil: Accepting the order'],
  ['publish', 'Tekil: Publishing the order', 'Tekil: Publishing the order'],
  ['read', 'adapter: Reading the order', 'adapter or venue: Delivering and answering the order'],
  ['send', 'adapter: Sending the order', 'adapter or venue: Delivering and answering the order'],
  ['answer', 'venue: Answering the order', 'adapter or venue: Delivering and answering the order'],
  ['work', 'venue: Working the order', 'venue: Working the order'],
  ['bookFill', 'Tekil: Booking the fill', 'Tekil or adapter: Reporting and booking the fill'],
])('4 s to %s are "%s", and without a journal "%s"', (leg, withJournal, without) => {
  const times = timesOf({ [leg]: 4_000 });
  expect([longestOf(times), longestOf({ ...times, journal: NO_JOURNAL })]).toEqual([withJournal, without]);
});

test('reports that wait for fill-bridge are not put down to the venue', () => {
  const times = timesOf();
  const events = times.events.map((each, index) => (index === 0 ? each : { ...each, recordedAt: at(4_000) }));
  expect(told({ ...times, events }).slice(-2)).toEqual([
    'venue: Answering the order 10',
    'Tekil: Booking the acknowledgement 3950',
  ]);
});

test('an order of an earlier release blames nobody for what was not recorded', () => {
  const times = timesOf({ publish: 4_000 });
  const commands = times.journal.commands.map((each) => ({ ...each, calledAt: null }));
  const old = { ...times, receivedAt: null, publications: [], journal: { ...times.journal, commands } };
  expect(told(old).slice(0, 2)).toEqual([
    'Tekil or adapter: Publishing and reading the order 4010',
    'adapter or venue: Delivering and answering the order 20',
  ]);
  expect(longestOf({ ...old, journal: NO_JOURNAL })).toBe(
    'Tekil, adapter or venue: Delivering and answering the order',
  );
});

test("Kafka's acknowledgement counts no later than the adapter had the order", () => {
  const publications = [{ command: 'NEW_ORDER', attempt: 1, publishedAt: at(9_000) }];
  expect(told({ ...timesOf(), publications }).slice(1, 3)).toEqual([
    'Tekil: Publishing the order 20',
    'adapter: Sending the order 10',
  ]);
});

test("a replacement's wait for Temporal is Tekil's time", () => {
  const times = timesOf();
  const asked = {
    type: 'REPLACE_REQUESTED',
    recordedAt: at(5_000),
    detail: { attempt: 1, receivedAt: at(1_000) },
  };
  expect(told({ ...times, events: [...times.events, asked] }).slice(-2)).toEqual([
    'venue: Working the order 920',
    'Tekil: Accepting the change 4000',
  ]);
});

describe("a venue's clock", () => {
  test.each([DAY_MS, -999])('that is %d ms ahead changes nothing', (aheadMs) => {
    expect(told(timesOf({ answer: 4_000 }, aheadMs))).toEqual(told(timesOf({ answer: 4_000 })));
  });

  test('that is far behind changes nothing for an answer that follows the call at once', () => {
    expect(told(timesOf({ read: 4_000 }, -DAY_MS))).toEqual(told(timesOf({ read: 4_000 })));
  });

  test('that is far behind looks like a late report, which may be the adapter’s', () => {
    expect(longestOf(timesOf({ answer: 4_000 }, -DAY_MS))).toBe(
      'adapter or venue: Reporting the acknowledgement',
    );
    expect(told(timesOf({ work: 9_000 }, -4_000)).slice(-3, -1)).toEqual([
      'venue: Working the order 5000',
      'adapter or venue: Reporting the fill 4000',
    ]);
  });

  test.each([DAY_MS, -DAY_MS])('that is %d ms ahead is ignored without a journal', (aheadMs) => {
    expect(told({ ...timesOf({ answer: 4_000 }, aheadMs), journal: NO_JOURNAL }).slice(2)).toEqual([
      'Tekil, adapter or venue: Waiting for the acknowledgement 4030',
      'Tekil, adapter or venue: Waiting for the fill 20',
    ]);
  });
});

test('an order rests at the venue until its cancel, which a fill does not answer', () => {
  const { events, publications, journal, receivedAt } = resting();
  const later = (ms: number): string => at(3 * DAY_MS + ms);
  const cancel = { command: 'CANCEL', attempt: 2 };
  const reports = [
    { type: 'FILL', executionId: 'F', storedAt: later(100) },
    { type: 'CANCELLED', executionId: 'C', storedAt: later(500) },
  ];
  const booked = reports.map(({ type, executionId, storedAt }) =>
    event(type, Date.parse(storedAt) - Date.parse(at(0)) + 7, { executionId, executedAt: storedAt }),
  );
  const steps = told({
    receivedAt,
    events: [...events, event('CANCEL_REQUESTED', 3 * DAY_MS, { attempt: 2 }), ...booked],
    publications: [
      ...publications,
      { ...cancel, attempt: 1, publishedAt: at(0) },
      { ...cancel, publishedAt: later(1) },
    ],
    journal: {
      commands: [...journal.commands, { ...cancel, storedAt: later(3), calledAt: later(6), isUnsent: false }],
      reports: [...journal.reports, ...reports],
    },
  });
  expect(steps.slice(6)).toEqual([
    `venue: Working the order ${3 * DAY_MS - 60}`,
    'Tekil: Publishing the cancel 1',
    'adapter: Reading the cancel 2',
    'adapter: Sending the cancel 3',
    'venue: Answering the cancel 94',
    'Tekil: Booking the fill 7',
    'venue: Answering the cancel 393',
    'Tekil: Booking the cancellation 7',
  ]);
});

test('a bust and a later status add no step', () => {
  const times = timesOf();
  const later = ['BUST', 'STATUS'].map((type) => event(type, DAY_MS, { executedAt: at(DAY_MS) }));
  expect(told({ ...times, events: [...times.events, ...later] })).toEqual(told(times));
});

test('a refused order has one step', () => {
  const times = { receivedAt: at(0), events: [event('REFUSED', 12)], publications: [], journal: NO_JOURNAL };
  expect(told(times)).toEqual(['Tekil: Refusing the order 12']);
});

describe('an order that never reached the venue', () => {
  const { receivedAt, publications, journal } = timesOf();
  const endedWith = (detail: object) => [event('ACCEPTED', LEGS.accept), event('EXPIRED', 25_000, detail)];

  test('is put down to Tekil if that could not publish it', () => {
    const times = { receivedAt, events: endedWith({}), publications: [], journal: NO_JOURNAL };
    expect(longestOf(times)).toBe('Tekil: Publishing the order');
  });

  test('is put down to the adapter if that could not send it', () => {
    const events = endedWith({ reason: `the line was down, ${NOT_SENT_IN_TIME}`, executedAt: at(24_990) });
    const commands = journal.commands.map((each) => ({ ...each, isUnsent: true }));
    const times = { receivedAt, events, publications, journal: { commands, reports: [] } };
    expect(longestOf(times)).toBe('adapter: Sending the order');
    expect(longestOf({ ...times, journal: NO_JOURNAL })).toBe('adapter: Delivering the order');
  });
});

describe('the time of an order', () => {
  const all = timesOf();
  const sent = { ...all, events: all.events.slice(0, 1), journal: { ...all.journal, reports: [] } };

  test.each([
    ['Answering the order', sent, 59_960],
    ['Booking the acknowledgement', { ...sent, journal: all.journal }, 59_950],
    ['Booking the fill', resting(), 59_930],
    ['Working the order', { ...resting(), journal: NO_JOURNAL }, 59_940],
  ])('has "%s" as its longest step while that has not ended', (name, times, durationMs) => {
    const { steps, total } = orderTime(times, 'NEW', at(60_000));
    expect(steps.at(-1)).toMatchObject({ name, durationMs, isOpen: true, isLongest: true });
    expect([steps.filter(({ isOpen, isLongest }) => isOpen ?? isLongest).length, total]).toEqual([
      1,
      undefined,
    ]);
  });

  test('does not wait for a report that was quarantined', () => {
    const events = [...resting().events, event('QUARANTINED', 80, { type: 'FILL', executionId: 'E' })];
    expect(orderTime({ ...all, events }, 'NEW', at(60_000)).steps.at(-1)?.name).toBe('Working the order');
  });

  test('ends with its total, also if the fill was booked together with the acknowledgement', () => {
    const events = all.events.map((each, index) => (index === 0 ? each : { ...each, recordedAt: at(5_100) }));
    const { steps, total } = orderTime({ ...all, events }, 'FILLED', at(60_000));
    expect([steps.at(-1)?.name, totalText(total!)]).toEqual([
      'Booking the acknowledgement',
      'filled after 5.1 s',
    ]);
  });

  test('states neither a wait nor a total beyond the events that were read', () => {
    expect(orderTime(all, 'FILLED', undefined).total).toBeUndefined();
    expect(orderTime(all, 'PARTIALLY_FILLED', undefined).steps.at(-1)?.name).toBe('Booking the fill');
  });
});
