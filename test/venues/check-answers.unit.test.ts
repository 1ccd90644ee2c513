import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { VenueReport } from '../../src/venues/kit';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import { answerOf, certainEnd, withoutRepetitions } from '../../src/venues/kit/check-answers';
import type { OrderRecord } from '../../src/venues/kit/journal';
import { OpenChecks } from '../../src/venues/kit/open-checks';
import { MAX_ANSWER_AGE_MS } from '../../src/venues/kit/unknown-order';
import { NO_STATEMENT, type Statement } from '../../src/venues/kit/venue-report';
import { anIdentifiedCommand } from './venue-commands';

const ORDER = anIdentifiedCommand();
const REPLACE = anIdentifiedCommand({ command: 'REPLACE' });
const CANCEL = anIdentifiedCommand({ command: 'CANCEL' });
const REQUEST = anIdentifiedCommand({ command: 'STATUS_REQUEST' });
const { orderId, accountId, clientOrderId, symbol, side, sentAt } = ORDER;
const NAMES = { accountId, clientOrderId, symbol, side };

const execution = (type: ExecutionEvent['type'], change: Partial<ExecutionEvent> = {}): ExecutionEvent => ({
  ...NAMES,
  source: 'TEST',
  type,
  executionId: type,
  executedAt: sentAt,
  ...change,
});
const status = (orderStatus: VenueReport['orderStatus'], change: Partial<VenueReport> = {}): VenueReport => ({
  id: orderId,
  type: 'STATUS',
  orderStatus,
  ...change,
});

/** An acknowledged order in the journal. */
function anOrder(change: Partial<OrderRecord> = {}): OrderRecord {
  return {
    ...NAMES,
    orderId,
    state: 'doubtful',
    commands: [ORDER],
    executions: [execution('NEW')],
    statements: [],
    fees: [],
    questions: [],
    isOpen: true,
    isIncomplete: false,
    isForeign: false,
    ...change,
  };
}

test.each([
  ['LIVE', undefined],
  ['CANCELLED', 'CANCELLED'],
] as const)('%s with an unreadable total is passed on as %s', (orderStatus, expected) => {
  const report = status(orderStatus, { cumulativeQuantity: 'four' });
  expect(answerOf(report, anOrder(), 1, declarationsOf({ source: 'TEST' }))?.orderStatus).toBe(expected);
});

test.each([
  [[], undefined],
  [[execution('FILL', { quantity: '4', price: '1' })], '4'],
])("an answer without a total has the journal's only if that has fills: %j", (executions, total) => {
  const answer = answerOf(status('LIVE'), anOrder({ executions }), 1, declarationsOf({ source: 'TEST' }));
  expect([answer?.orderStatus, answer?.cumulativeQuantity, answer?.fromRecords]).toEqual([
    'LIVE',
    total,
    true,
  ]);
});

test("the denial of an order that has ended is answered with the journal's end", () => {
  const order = anOrder({ executions: [execution('CANCELLED')] });
  const answer = answerOf(status('UNKNOWN'), order, 1, declarationsOf({ source: 'TEST' }));
  expect(answer).toMatchObject({ orderStatus: 'CANCELLED', fromRecords: true });
});

describe("the journal's own answer", () => {
  const ENDED: Statement = {
    ...NO_STATEMENT,
    type: 'CANCELLED',
    change: { receivedAt: sentAt, executedAt: sentAt },
  };
  const said = (stated: Statement['status'], type: Statement['type'] = 'STATUS'): Statement => ({
    ...NO_STATEMENT,
    type,
    status: stated,
  });

  test.each<[string, Partial<OrderRecord>]>([
    ['a rejection, which may be that of a duplicate', { executions: [execution('REJECTED')] }],
    ['a cancel during a replacement', { commands: [ORDER, REPLACE] }],
    ['an end that the venue has contradicted', { statements: [ENDED, said('LIVE')] }],
  ])('is not given after %s', (_name, change) => {
    expect(certainEnd(anOrder({ executions: [execution('CANCELLED')], ...change }))).toBeUndefined();
  });

  test.each<[string, Statement[]]>([
    ['after the answer that the order is live', [said('LIVE'), ENDED]],
    ['that the venue has confirmed', [ENDED, said('CANCELLED')]],
    ['before a late bust that calls the order live', [ENDED, { ...ENDED, ...said('LIVE', 'BUST') }]],
  ])('states an end %s', (_name, statements) => {
    expect(certainEnd(anOrder({ executions: [execution('CANCELLED')], statements }))).toBe('CANCELLED');
  });
});

test.each<[string, VenueReport, boolean]>([
  ['a known confirmation under the id of the order is left out', { id: orderId, type: 'REPLACED' }, false],
  [
    'a known confirmation without an id is left out',
    { id: '', type: 'REPLACED', executionId: 'REPLACED' },
    false,
  ],
  ['a confirmation that names its replacement is stored', { id: REPLACE.id, type: 'REPLACED' }, true],
  [
    'a confirmation with a new execution id is stored',
    { id: orderId, type: 'REPLACED', executionId: 'new' },
    true,
  ],
  ['a fill with a known id is left to the journal', { id: orderId, type: 'FILL', executionId: 'FILL' }, true],
])('with the answer to a check, %s', (_name, report, isKept) => {
  const executions = [
    execution('REPLACED', { attempt: 1 }),
    execution('FILL', { quantity: '1', price: '1' }),
  ];
  expect(withoutRepetitions([report], anOrder({ executions }), [])).toEqual(isKept ? [report] : []);
});

describe('a status', () => {
  const CALLED_AT_MS = Date.parse(sentAt);
  const ANSWER = { attempt: 7 };
  const aCheck = (attempt: number) => ({ ...REQUEST, id: orderId, attempt, isCheck: true as const });

  /** An order with one open check. */
  function setup() {
    const checks = new OpenChecks();
    checks.asking(aCheck(ANSWER.attempt), CALLED_AT_MS);
    const order = anOrder({ commands: [ORDER, REPLACE, CANCEL, REQUEST] });
    return {
      checks,
      take: (report: VenueReport, afterMs = 1) => checks.take(report, order, CALLED_AT_MS + afterMs),
    };
  }

  test.each<[string, Partial<VenueReport>, number]>([
    ['it follows it', {}, 0],
    ['it names a replacement', { id: REPLACE.id }, 1],
    ['it has its time, however late it comes', { askedAtMs: CALLED_AT_MS }, MAX_ANSWER_AGE_MS],
    ['the adapter says so, however late it comes', { isCheck: true }, MAX_ANSWER_AGE_MS],
  ])('answers a check if %s', (_name, change, afterMs) => {
    expect(setup().take(status('LIVE', change), afterMs)).toEqual(ANSWER);
  });

  test.each<[string, Partial<VenueReport>, number]>([
    ['the adapter says so', { isCheck: false }, 1],
    ['it names a cancel', { id: CANCEL.id }, 1],
    ['it names a status request', { id: REQUEST.id }, 1],
    ['it has arrived before it', {}, -1],
    ['it arrives a minute later', {}, MAX_ANSWER_AGE_MS],
    ['it was asked for before it', { askedAtMs: CALLED_AT_MS - 1 }, 1],
  ])('answers no check if %s', (_name, change, afterMs) => {
    expect(setup().take(status('CANCELLED', change), afterMs)).toBeUndefined();
  });

  test('repeats the answer to a check only if it has the same time', () => {
    const { take } = setup();
    const times = [CALLED_AT_MS, CALLED_AT_MS, CALLED_AT_MS + 1];
    const taken = times.map((askedAtMs) => take(status('LIVE', { askedAtMs })));
    expect(taken).toEqual([ANSWER, ANSWER, undefined]);
  });

  test.each([
    ['a failed check that may have been sent', true, 8],
    ['the check before one that was not sent', false, ANSWER.attempt],
  ])('answers %s', (_name, mayBeSent, attempt) => {
    const { checks, take } = setup();
    checks.asking(aCheck(8), CALLED_AT_MS + 1);
    checks.failed(aCheck(8), mayBeSent);
    expect(take(status('LIVE'))).toEqual({ attempt });
  });

  test.each<[string, Partial<VenueReport>, Partial<OrderRecord>, boolean]>([
    ['is dropped if it is a denial that an earlier process has asked for', {}, {}, true],
    ['counts if it is a denial without a time', { askedAtMs: undefined }, {}, false],
    [
      'counts if it is a denial that this process has asked for',
      { askedAtMs: Date.parse(ORDER.sendBy) },
      {},
      false,
    ],
    ['counts if it is a denial that Tekil waits for', {}, { questions: [1] }, false],
    ['counts if it is an end that an earlier process has asked for', { orderStatus: 'CANCELLED' }, {}, false],
  ])('without an open check %s', (_name, change, order, isForgotten) => {
    const report = status('UNKNOWN', { askedAtMs: 1, ...change });
    const taken = new OpenChecks().take(report, anOrder(order), Date.now());
    expect(taken).toEqual(isForgotten ? { attempt: undefined } : undefined);
  });
});
