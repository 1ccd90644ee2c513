import { randomUUID } from 'node:crypto';
import { orderResource, refusedAnswer, type Answer } from '../../contracts/order-api';
import type { AcceptOrderCommand, Arrival, StoredAnswer } from '../../contracts/order-messages';
import type { BooksState } from '../../contracts/system-state';
import { hasParkedExecutions } from '../../db/executions/parked-executions';
import { recordRefusal, rememberedRefusal, type Refusal } from '../../db/orders/accept-order';
import { findOrder, type OrderRow } from '../../db/orders/orders';
import { findSubmission, type Submission } from '../../db/orders/submissions';
import { orderRequestOf } from '../../db/orders/resumable-orders';
import { requireWritable, type Pool } from '../../db/pool';
import { listVenueNames } from '../../db/venues/venues';
import { assert } from '../../domain/assert';
import { requestHash } from '../../domain/content-hash';
import { deadlinesOf, type DeadlineRules } from '../../domain/deadlines';
import type { OrderKey, OrderRequest } from '../../domain/order';
import { differingFields, type RequestField } from '../../domain/request-fields';
import { settleWithin } from '../../platform/deadline';
import { doubling } from '../../platform/doubling';
import { substep } from '../../platform/tracing';
import type { ClosedRun, OrderWorkflows } from '../../temporal/interfaces';
import { invalidRequest } from '../parse-request';
import { takeTurn, type AdmissionDeps, type Overload } from './admission';
import type { AnswerBoard } from './answer-board';
import { areBooksComplete } from './checked-books';
import type { KeyLookups } from './key-lookups';

/**
 * The first wait before the answer is read from the database. It is longer if the order is accepted in this process,
 * because then the answer is normally announced here.
 */
const FIRST_POLL_MS = { elsewhere: 25, here: 1_000 } as const;
const MAX_POLL_MS = 250;

const DISCONNECTED = 'disconnected';

export interface SubmitOrderDeps extends DeadlineRules, AdmissionDeps {
  readonly pool: Pool;
  readonly keyLookups: KeyLookups;
  readonly workflows: OrderWorkflows;
  readonly answers: Pick<AnswerBoard, 'expect'>;
  readonly books: { readonly state: BooksState };
  /** After this time the client is told that the outcome isn't known yet. */
  readonly answerDeadlineMs: number;
}

/** One request for an order. The stored answer names the attempt that caused it. */
type Attempt = Pick<AcceptOrderCommand, 'request' | 'requestHash' | 'requestId'>;

export type SubmitOutcome =
  /** The stored answer of the idempotency key. `replayed` is false only for the request that caused it. */
  | {
      readonly kind: 'answered';
      readonly statusCode: number;
      readonly body: string;
      readonly replayed: boolean;
    }
  /** The idempotency key was already used for a request that differs in these fields. */
  | { readonly kind: 'reused'; readonly fields: readonly RequestField[] }
  /** The answer isn't known yet. The client can safely send the same request again. */
  | { readonly kind: 'pending' }
  /** Tekil has too much work, so this order was not started. */
  | ({ readonly kind: 'overloaded' } & Overload)
  /** The database has lost orders, and this may be one of them. */
  | { readonly kind: 'missing' };

/**
 * Returns the stored answer of an idempotency key. For a new key, starts the order's workflow and waits for the answer
 * that its `acceptOrder` activity stores. A retry stops waiting when its client disconnects. The request that took the order's turn
 * goes on, because only the answer frees that turn before the accept window is over.
 * @throws {TemporalUnavailableError} if the key is new and Temporal can't be reached
 */
export async function submitOrder(
  deps: SubmitOrderDeps,
  request: OrderRequest,
  disconnected: Promise<void>,
  { sentBy, notAfterMs }: Arrival,
): Promise<SubmitOutcome> {
  const deadlineMs = performance.now() + deps.answerDeadlineMs;
  const wasInQueue = deps.orderQueue.has(request);
  const submission = await deps.reads.findSubmission(request, deps.keyLookups);
  const foundMs = performance.now();
  const attempt = { request, requestHash: requestHash(request), requestId: randomUUID() };
  const stored = await storedOutcome(deps, attempt, submission);
  if (stored !== undefined) return stored;
  if (submission.isReadOnly) await requireWritable(deps.pool);
  if (await needsRecovery(deps, submission)) return { kind: 'missing' };
  await requireRequestedVenue(deps.pool, request);

  const isRetry = deps.orderQueue.has(request);
  const applicant = { reducesRisk: request.reduceOnly === true, wasInQueue, mayBeLate: submission.isLate };
  const overload = await substep('wait for a turn', () => takeTurn(deps, request, applicant));
  if (overload !== undefined) return { kind: 'overloaded', ...overload };
  // The time that the order has waited for its turn must not shorten its deadlines.
  const databaseTimeMs = Date.parse(submission.databaseTime) + performance.now() - foundMs;
  const command: AcceptOrderCommand = {
    ...attempt,
    receivedAt: submission.databaseTime,
    ...(sentBy === undefined ? {} : { sentBy }),
    ...deadlinesOf(request, databaseTimeMs, deps, notAfterMs),
  };
  const expectation = deps.answers.expect(request);
  try {
    const first = await deps.workflows.start(command);
    const earlier = first === 'closed' ? await closedOutcome(deps, command) : undefined;
    if (earlier !== undefined) return earlier;
    const run = first === 'closed' ? await deps.workflows.start(command, true) : first;
    if (run === 'closed') return { kind: 'pending' };
    const news = newsOf(expectation.answer, disconnected, isRetry);
    return await awaitOutcome(deps, command, { news, deadlineMs, firstPollMs: FIRST_POLL_MS[run] });
  } finally {
    expectation.release();
  }
}

/** Only a new order is checked: a retry gets its answer even if the venue was removed since. @throws {ProblemError} */
export async function requireRequestedVenue(
  pool: Pool,
  { venue }: Pick<OrderRequest, 'venue'>,
): Promise<void> {
  if (venue === undefined) return;
  const known = await listVenueNames(pool);
  if (known.length > 1 && known.includes(venue)) return;
  const message =
    known.length > 1 ? `must be ${known.join(' or ')}` : 'must be left out, because there is only one';
  throw invalidRequest([{ field: 'venue', message }]);
}

/** Returns undefined if the idempotency key is new. */
async function storedOutcome(
  { pool }: SubmitOrderDeps,
  attempt: Attempt,
  submission: Submission,
): Promise<SubmitOutcome | undefined> {
  if (submission.order === undefined) return undefined;
  const { answer } = submission;
  if (answer?.requestHash === attempt.requestHash) return answered(attempt, answer);
  // The request differs, or the stored answer was purged. Only these rare cases need the whole order.
  const order = await findOrder(pool, attempt.request);
  assert(order !== undefined, 'orders are never deleted');
  if (order.requestHash !== attempt.requestHash) {
    return {
      kind: 'reused',
      fields: differingFields(orderRequestOf(order), attempt.request),
    };
  }
  return { kind: 'answered', ...answerFromOrder(order), replayed: true };
}

function answered(attempt: Attempt, { requestId, statusCode, body }: StoredAnswer): SubmitOutcome {
  return { kind: 'answered', statusCode, body, replayed: requestId !== attempt.requestId };
}

/** The answer to a retry after the stored answer was purged: the order in its present state. */
function answerFromOrder(order: OrderRow): Answer {
  if (order.refusalCode === null) return { statusCode: 201, body: JSON.stringify(orderResource(order)) };
  return refusedAnswer(order, { code: order.refusalCode, detail: 'the order was refused' });
}

/**
 * The outcome if the order's workflow has already ended. Normally it has stored an answer. If it was terminated before
 * that, the order is refused as soon as its accept window is over. Otherwise its retries would be pending forever. But an order
 * that the database may have forgotten is never refused, because the venue may work it.
 * @returns undefined if the workflow has ended without a decision or had an invalid input, so that another one has to be started
 */
async function closedOutcome(
  deps: SubmitOrderDeps,
  command: AcceptOrderCommand,
): Promise<SubmitOutcome | undefined> {
  const { request } = command;
  const submission = await findSubmission(deps.pool, request);
  const stored = await storedOutcome(deps, command, submission);
  if (stored !== undefined) return stored;
  const closed = await deps.workflows.findClosedRun(request);
  if (closed === undefined || closed.result?.outcome === 'undecided') return undefined;
  const { result, acceptBy } = closed;
  const refusal = result === undefined ? undefined : rememberedRefusal(result);
  if (refusal === undefined && (await mayBeAtVenue(deps, request, result))) return { kind: 'missing' };
  return refuseClosed(deps, command, refusal ?? abandoned(acceptBy, submission.databaseTime));
}

async function needsRecovery(
  { pool, books, answerDeadlineMs }: SubmitOrderDeps,
  submission: Submission,
): Promise<boolean> {
  if (books.state === 'incomplete') return true;
  return submission.books !== 'complete' && !(await areBooksComplete(pool, answerDeadlineMs));
}

async function mayBeAtVenue(
  { pool, books }: SubmitOrderDeps,
  key: OrderKey,
  result: ClosedRun['result'],
): Promise<boolean> {
  return result?.outcome === 'accepted' || books.state !== 'complete' || hasParkedExecutions(pool, key);
}

async function refuseClosed(
  deps: SubmitOrderDeps,
  command: AcceptOrderCommand,
  refusal: Refusal | undefined,
): Promise<SubmitOutcome> {
  if (refusal === undefined) return { kind: 'pending' };
  await recordRefusal(deps.pool, command, refusal);
  const refused = await findSubmission(deps.pool, command.request);
  return (await storedOutcome(deps, command, refused)) ?? { kind: 'pending' };
}

/** Undefined while another worker could still accept the order. */
function abandoned(acceptBy: string | undefined, databaseTime: string): Refusal | undefined {
  if (acceptBy !== undefined && Date.parse(databaseTime) <= Date.parse(acceptBy)) return undefined;
  return {
    code: 'ABANDONED',
    detail:
      'processing of this order was terminated before it was accepted; send it under a new clientOrderId',
  };
}

interface Wait {
  /** Resolves when the answer is announced in this process or the client of a retry disconnects. */
  readonly news: Promise<StoredAnswer | typeof DISCONNECTED>;
  /** Monotonic clock. */
  readonly deadlineMs: number;
  readonly firstPollMs: number;
}

function newsOf(answer: Promise<StoredAnswer>, disconnected: Promise<void>, isRetry: boolean): Wait['news'] {
  return isRetry
    ? Promise.race([answer, disconnected.then((): typeof DISCONNECTED => DISCONNECTED)])
    : answer;
}

/** Waits until the answer is announced in this process or found in the database. */
async function awaitOutcome(
  deps: SubmitOrderDeps,
  command: AcceptOrderCommand,
  { news, deadlineMs, firstPollMs }: Wait,
): Promise<SubmitOutcome> {
  for (let polls = 0; ; polls += 1) {
    const pollMs = doubling(polls, firstPollMs, Math.max(firstPollMs, MAX_POLL_MS));
    const leftMs = deadlineMs - performance.now();
    if (leftMs <= 0) return { kind: 'pending' };
    const received = await settleWithin(news, Math.min(pollMs, leftMs), () => undefined);
    if (received === DISCONNECTED) return { kind: 'pending' };
    if (received?.requestHash === command.requestHash) return answered(command, received);
    const stored = await storedOutcome(deps, command, await findSubmission(deps.pool, command.request));
    if (stored !== undefined) return stored;
    // The loss was noticed after the order's workflow had been asked.
    if (deps.books.state === 'incomplete') return { kind: 'missing' };
  }
}
