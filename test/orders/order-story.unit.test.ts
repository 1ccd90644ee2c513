import { loadStandaloneConfig, type Config } from '../../src/config/config';
import { newLedger, withAttempt, type CommandStep } from '../../src/domain/command-ledger';
import type { CloseLink } from '../../src/domain/closes/close';
import { orderDetails, type ShownOrder } from '../../src/domain/order-story/details';
import { afterAcceptance, afterPublication, storedDispatch } from '../../src/domain/order-story/dispatch';
import { orderTitle, otherRuns, resumeReason } from '../../src/domain/order-story/start';
import {
  bookingSummary,
  MAX_SUMMARY_LENGTH,
  stepSummary,
  type StepContext,
} from '../../src/domain/order-story/steps';
import { requestOf, type ResumableOrder } from '../../src/domain/resumed-order';
import { orderWorkflowSettings } from '../../src/services/shared/order-workflows';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { aResumableOrder } from './resumable-order';

const command = anOrderCommand({ accountId: 'acme', clientOrderId: 'o1' });
const { request } = command;
const planned = { sendBy: command.sendBy, isUnsent: false };

describe('the summary of a step', () => {
  const sent = { attempt: 2, state: 'sent', dueMs: 5 } as const;
  const ledger = withAttempt(newLedger({ sendByMs: 1 }), 'NEW_ORDER', { ...sent, state: 'closed' });
  const rules = { endsAtOnce: false } as const;
  const context: StepContext = { venue: 'b', status: 'NEW', dispatch: 'sent', ledger, rules };
  const due = { atMs: 5, tries: 0 };
  const expiring = { ...ledger, expiry: due };
  const asking = { ...ledger, question: due, expiry: { atMs: 9, tries: 0 } };

  test.each<[string, Partial<StepContext>]>([
    [
      'possibly sent to venue b, await acknowledgement',
      { ledger: withAttempt(ledger, 'NEW_ORDER', sent), dispatch: 'unknown' },
    ],
    ["await venue b's answer to replacement 2", { ledger: withAttempt(ledger, 'REPLACE', sent) }],
    ["await venue b's answer to a status request", { ledger: withAttempt(ledger, 'STATUS_REQUEST', sent) }],
    [
      'open at venue b, await the end of the trading day',
      { ledger: withAttempt(expiring, 'REPLACE', { ...sent, dueMs: 6 }) },
    ],
    [
      'open at venue b, past its expiry: wait to ask again',
      { ledger: { ...ledger, expiry: { ...due, tries: 1 } } },
    ],
    ['open at venue b, await fills', { ledger: asking, rules: { ...rules, endsAtOnce: true } }],
    ['unacknowledged by venue b, wait to ask for its status', { ledger: asking, status: 'UNACKNOWLEDGED' }],
  ])('names a timer: %s', (summary, change) => {
    expect(stepSummary({ do: 'wait', untilMs: 5 }, { ...context, ...change })).toBe(summary);
  });

  test.each<[string, CommandStep]>([
    [
      'resend the order to venue b',
      { do: 'publish', command: 'NEW_ORDER', attempt: 1, sendByMs: 1, isDoubtful: true },
    ],
    ['record cancel 1: the order has expired', { do: 'request cancel', attempt: 1 }],
    [
      'check whether venue b has acknowledged the order',
      { do: 'give up', command: 'NEW_ORDER', attempt: 1, sent: true },
    ],
    [
      'check whether venue b has answered cancel 2',
      { do: 'give up', command: 'CANCEL', attempt: 2, sent: true },
    ],
    [
      'record that replacement 2 was not sent',
      { do: 'give up', command: 'REPLACE', attempt: 2, sent: false },
    ],
  ])('names an activity: %s', (summary, step) => {
    expect(stepSummary(step, context)).toBe(summary);
  });

  test("names the first reports of a batch, without the venue's own text", () => {
    const reports = Array.from({ length: 500 }, () => anExecutionOf(command, 'BUST', { reason: '<b>' }));
    expect(bookingSummary(reports, false)).toBe('book bust, bust, bust and 497 more');
  });
});

describe('an order counts as sent or unsent only with proof', () => {
  test.each<[Partial<ResumableOrder>, string]>([
    [{ status: 'PENDING_NEW' }, 'unknown'],
    [{ status: 'EXPIRED' }, 'unknown'],
    [{ status: 'NEW' }, 'sent'],
    [{ status: 'CANCELLED', hasVenueOrderId: true }, 'sent'],
    [{ status: 'CANCELLED', cumulativeQuantity: '4' }, 'sent'],
    [{ publication: planned }, 'unknown'],
    [{ publication: { ...planned, isUnsent: true } }, 'unsent'],
    [{ publication: { ...planned, publishedAt: command.sendBy } }, 'sent'],
  ])('stored order %#', (change, dispatch) => {
    const order = aResumableOrder(command, change);
    expect(storedDispatch(order)).toBe(dispatch);
    expect(requestOf(order)).toEqual(request);
  });

  test('a lost acknowledgement or a reset leaves it unknown', () => {
    expect(afterPublication(afterAcceptance('PENDING_NEW', 'ACK_LOST'), 'OVERDUE')).toBe('unknown');
    expect(afterAcceptance('EXPIRED', 'PUBLISHED')).toBe('unknown');
  });
});

describe('the details', () => {
  const order: ShownOrder = {
    request,
    accepted: { outcome: 'accepted', route: { venue: 'b', routedBy: 'rule' } },
    status: 'PENDING_NEW',
    cumulativeQuantity: '0',
    needsAttention: false,
    quarantined: undefined,
    dispatch: 'unsent',
    consoleUrl: 'https://tekil.example',
  };

  test.each<[string, Partial<ShownOrder>]>([
    ['Being sent to venue `b`.', {}],
    ['Not sent to venue `b`.', { status: 'EXPIRED' }],
    ['Possibly sent to venue `b`', { status: 'EXPIRED', dispatch: 'unknown' }],
    ['It may be acknowledged already', { dispatch: 'sent' }],
    ['Not sent to any venue.', { accepted: { outcome: 'refused' } }],
    ['A retry can still trade.', { accepted: { outcome: 'undecided' } }],
    ['This run has no result yet.', { accepted: undefined }],
  ])('say: %s', (text, change) => {
    expect(orderDetails({ ...order, ...change })[1]).toContain(text);
  });

  test('keep a symbol and a reason in code, and an id inside its links', () => {
    const typed = { ...request, symbol: 'A._B_', clientOrderId: `)[a](/b)<i>'"` };
    const accepted = { outcome: 'refused', code: 'HALTED', reason: 'a`\n\n<i>' } as const;
    const [state, , link] = orderDetails({ ...order, request: typed, accepted, status: 'REFUSED' });
    const id = '%29%5Ba%5D%28%2Fb%29%3Ci%3E';
    expect(state).toBe('`buy 10 A._B_`: **REFUSED** (HALTED: `a <i>`), filled 0 of 10');
    expect(link).toContain(`](https://tekil.example/orders/acme/${id}%27%22) `);
    expect(otherRuns(typed, 'https://ui.example')).toContain(
      `?query=WorkflowId%20STARTS_WITH%20%22order%3Aacme%3A${id}%22)`,
    );
  });

  test.each([
    ['https://tekil.example/', 'https://tekil.example'],
    ['https://user:secret@tekil.example', 'https://tekil.example'],
    ['anything', undefined],
  ])('link CONSOLE_URL=%s as %s', (CONSOLE_URL, expected) => {
    expect(orderWorkflowSettings(loadStandaloneConfig({ CONSOLE_URL }) as Config).consoleUrl).toBe(expected);
  });
});

test('an order that Tekil has placed names its purpose, and the longest title fits', () => {
  const closing = aResumableOrder(command, { closeOut: true, publication: planned });
  expect(resumeReason(closing, [], 'missing')).toBe(
    'Tekil placed this close-out itself, before this first run.',
  );
  const longest = `-${'9'.repeat(20)}.${'9'.repeat(18)}`;
  const terms = { symbol: 'S'.repeat(32), quantity: longest, limitPrice: longest, stopPrice: longest };
  const group = { role: 'entry', request: { ...request, groupId: 'g' }, acceptedAt: command.sendBy } as const;
  const title = orderTitle({ ...request, ...terms, side: 'sell', group });
  expect(title).toMatch(/^bracket entry `sell /);
  expect(title.length).toBeLessThanOrEqual(MAX_SUMMARY_LENGTH);
});

test("the order of a client's close says so", () => {
  const closing = aResumableOrder(command, { close: {} as CloseLink, publication: planned });
  expect(resumeReason(closing, [], 'missing')).toContain('A request to close the position');
  expect(orderTitle(closing)).toMatch(/^closing order `buy /);
});
