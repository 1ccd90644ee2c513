import {
  newLedger,
  planStep,
  withAttempt,
  withCancelRequest,
  withGivenUp,
  withOrderStatus,
  withPublication,
  withQuestion,
  withRecordedCancel,
  withReplacement,
  type CommandLedger,
} from '../../src/domain/command-ledger';
import { commandRules, type CommandRules } from '../../src/domain/command-rules';
import { isUnsentExpiry, TOO_LATE } from '../../src/domain/execution';
import { withExecutions } from '../../src/domain/ledger-reports';
import type { TimeInForce } from '../../src/domain/order';
import { followsCheck, ownOrderType, type CommandName } from '../../src/domain/venue-command';

/** The order was received at time 0. */
const NOW_MS = 60_000;
const SOON_MS = NOW_MS + 1_000;

const rulesOf = (timeInForce: TimeInForce): CommandRules =>
  commandRules(
    {
      accountId: 'acme',
      clientOrderId: 'A-1',
      symbol: 'EURUSD',
      side: 'buy',
      quantity: '10',
      type: 'limit',
      limitPrice: '1.1',
      timeInForce,
    },
    { sendWindowMs: 5_000, answerTimeoutMs: 10_000, receivedMs: 0 },
  );

const GTC = rulesOf('gtc');
const LIVE = withOrderStatus(newLedger({ sendByMs: 5_000 }), 'NEW');

/** A live order whose first attempt of this command awaits its answer. */
const awaiting = (command: CommandName): CommandLedger =>
  withAttempt(LIVE, command, { attempt: 1, state: 'sent', dueMs: SOON_MS });

/** A live order whose status request awaits its answer, and may be repeated from now on. */
const ASKED: CommandLedger = { ...awaiting('STATUS_REQUEST'), question: { atMs: NOW_MS, tries: 1 } };

const stepOf = (ledger: CommandLedger, rules = GTC) => planStep(ledger, 'NEW', rules, NOW_MS).step;

const after = (ledger: CommandLedger, report: Parameters<typeof withExecutions>[1][number]): CommandLedger =>
  withExecutions(ledger, [report], 'NEW', GTC, NOW_MS);

describe('the next step of an order', () => {
  test('is its end if it was never sent and its time for sending is over', () => {
    const { step } = planStep(newLedger({ sendByMs: NOW_MS }), 'PENDING_NEW', GTC, NOW_MS);
    expect(step).toMatchObject({ do: 'end', status: 'EXPIRED' });
  });

  test('is its cancel only when an order in doubt is published, acknowledged or overdue', () => {
    const doubtful = withPublication(newLedger({ sendByMs: SOON_MS }), 'NEW_ORDER', 'ACK_LOST', GTC, NOW_MS);
    const ledger = withRecordedCancel(doubtful, { attempt: 1, isPending: true }, NOW_MS);
    expect(stepOf(ledger)).toEqual({ do: 'wait', untilMs: SOON_MS });
    const overdue = planStep(ledger, 'PENDING_NEW', GTC, SOON_MS).ledger;
    for (const next of [
      withPublication(ledger, 'NEW_ORDER', 'PUBLISHED', GTC, NOW_MS),
      withOrderStatus(ledger, 'NEW'),
      withGivenUp(overdue, 'NEW_ORDER', { status: 'UNACKNOWLEDGED' }, SOON_MS),
    ])
      expect(stepOf(next)).toMatchObject({ do: 'publish', command: 'CANCEL' });
  });

  test.each([
    ['a second cancel', withCancelRequest(awaiting('CANCEL'), 2)],
    ['a second status request', ASKED],
  ])('is not %s while the first awaits its answer', (_, ledger) => {
    expect(stepOf(ledger)).toEqual({ do: 'wait', untilMs: SOON_MS });
  });

  test('is to give up a replacement that was not sent in time', () => {
    const ledger = withReplacement(LIVE, 1, GTC, 0);
    expect(stepOf(ledger)).toEqual({ do: 'give up', command: 'REPLACE', attempt: 1, sent: false });
  });

  test('is a status request if a fok order is still open', () => {
    expect(stepOf(LIVE, rulesOf('fok'))).toMatchObject({ do: 'publish', command: 'STATUS_REQUEST' });
  });
});

describe('the number of an attempt', () => {
  const asking = withQuestion(LIVE, NOW_MS);

  test('is the age of the order in seconds for a new status request', () => {
    expect(stepOf(asking)).toMatchObject({ command: 'STATUS_REQUEST', attempt: 60 });
  });

  test('does not depend on the age for another command', () => {
    expect(stepOf(withReplacement(LIVE, 1, GTC, NOW_MS))).toMatchObject({ command: 'REPLACE', attempt: 1 });
  });

  test('stays when a status request is given up', () => {
    const { step } = planStep(ASKED, 'NEW', GTC, SOON_MS);
    expect(step).toEqual({ do: 'give up', command: 'STATUS_REQUEST', attempt: 1, sent: true });
  });

  test.each([
    [499_999, false],
    [500_000, true],
    [999_999, true],
    [1_000_000, false],
  ])('%i marks a status request that follows a check: %s', (attempt, expected) => {
    expect(followsCheck(attempt)).toBe(expected);
  });
});

describe('a report about an order that stays open', () => {
  const question = { atMs: NOW_MS, tries: 0 };

  test.each(['BUST', 'CORRECT', 'CANCELLED', 'EXPIRED'] as const)('raises a question if it is %s', (type) => {
    expect(after(LIVE, { type }).question).toEqual(question);
  });

  test('settles the question if the venue works the order', () => {
    const ledger = after(ASKED, { type: 'STATUS', attempt: 1, orderStatus: 'LIVE' });
    expect(stepOf(ledger)).toEqual({ do: 'wait', untilMs: undefined });
  });

  test('leaves the question open if the venue calls the order filled', () => {
    const ledger = after(ASKED, { type: 'STATUS', attempt: 1, orderStatus: 'FILLED' });
    expect(stepOf(ledger)).toMatchObject({ do: 'publish', command: 'STATUS_REQUEST' });
  });

  test.each([
    ['CANCEL', 'CANCEL_REJECTED'],
    ['REPLACE', 'REPLACE_REJECTED'],
  ] as const)('does not answer a %s if it names another attempt', (command, type) => {
    expect(after(awaiting(command), { type, attempt: 2 })).toEqual(awaiting(command));
  });

  test('answers a replacement that has reached the adapter too late', () => {
    const ledger = after(awaiting('REPLACE'), { type: 'REPLACE_REJECTED', attempt: 1, reason: TOO_LATE });
    expect(ledger.attempts.REPLACE.state).toBe('closed');
  });

  test('raises one question if it rejects a replacement that the workflow has not published', () => {
    const rejection = { type: 'REPLACE_REJECTED', attempt: 1 } as const;
    const ledger = after(LIVE, rejection);
    expect(ledger.question).toEqual(question);
    const settled = { ...LIVE, attempts: ledger.attempts };
    expect(after(settled, rejection)).toEqual(settled);
  });
});

test.each([
  ['market', 'market'],
  ['stop', 'market'],
  ['limit', 'limit'],
  ['stop_limit', 'limit'],
] as const)('a command of the type %s belongs to a %s order', (type, own) => {
  expect(ownOrderType(type)).toBe(own);
});

test.each([
  ['EXPIRED', true],
  ['CANCEL_REJECTED', false],
] as const)('%s for a late command counts as an order that expired unsent: %s', (type, expected) => {
  expect(isUnsentExpiry({ type, reason: TOO_LATE })).toBe(expected);
});
