import { activityInfo, heartbeat } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import type { AcceptOrderCommand, AcceptOrderResult } from '../src/contracts/order-messages';
import {
  storeOrder,
  earlierOutcome,
  gateRefusal,
  type AcceptOrderDecision,
  type AcceptOrderOutcome,
} from '../src/db/orders/accept-order';
import { findSubmission, type Submission } from '../src/db/orders/submissions';
import { isPlanned } from '../src/domain/order-groups/group';
import type { Quote } from '../src/domain/price';
import { quoteOf } from '../src/domain/quote-gate';
import { MAY_BE_PUBLISHED, type Publication } from '../src/domain/venue-command';
import { askGate } from './ask-gate';
import type { ActivityDependencies } from './dependencies';
import { DATABASE_UNAVAILABLE, runNamed } from './failures';
import { sendToVenue } from './order-lifecycle';

/**
 * Accepts or refuses an order: asks the quote gate, then stores the order and its answer in one transaction. If the
 * idempotency key exists, the earlier outcome stays.
 *
 * - If the gate is closed, the order is refused for good. If the gate doesn't answer, the activity fails and is retried
 *   until `acceptBy`; after that the order is refused as EXPIRED.
 * - An accepted order is sent to the venue right here, because a separate activity would cost time. If sending fails,
 *   the workflow continues with `sendToVenue`, whose failures the Temporal UI shows.
 */
export async function acceptOrder(
  deps: ActivityDependencies,
  command: AcceptOrderCommand,
): Promise<AcceptOrderResult> {
  const outcome = await rememberOutages(
    async () => (await findEarlierOutcome(deps, command)) ?? decideAndStore(deps, command),
  );
  if (outcome.answer !== undefined) deps.announceAnswer(command.request, outcome.answer);
  if (outcome.result.outcome !== 'accepted') return outcome.result;
  const publication = await send(deps, command, outcome);
  return publication === undefined ? outcome.result : { ...outcome.result, publication };
}

/**
 * Looks up the key before the gate is asked, so that a known or expired order doesn't depend on the gate. The first,
 * local attempt skips this if it is in time: the API has just looked up the key, and the transaction checks it anyway.
 */
async function findEarlierOutcome(
  deps: ActivityDependencies,
  command: AcceptOrderCommand,
): Promise<AcceptOrderOutcome | undefined> {
  const seemsLate = Date.now() > Date.parse(command.acceptBy);
  const isChild = isPlanned(command.request);
  if (activityInfo().isLocal && !seemsLate && !isChild) return undefined;
  const submission = await runNamed('looking for the key', () => findSubmission(deps.pool, command.request));
  const outcome = earlierOutcome(submission, command);
  const isLate = Date.parse(submission.databaseTime) > Date.parse(command.acceptBy);
  if (outcome !== undefined) return outcome;
  // Only its planner stores a child. If a restore has removed it, the recovery or the next plan decides.
  if (isChild) return UNDECIDED;
  if (isLate) return decideLate(deps, command, submission.books);
  if (submission.books === 'complete') return undefined;
  throw ApplicationFailure.retryable('the database may have lost restrictions', DATABASE_UNAVAILABLE);
}

/** Refuses a late order, unless a restored database may have forgotten that an earlier attempt accepted it. */
async function decideLate(
  deps: ActivityDependencies,
  command: AcceptOrderCommand,
  books: Submission['books'],
): Promise<AcceptOrderOutcome> {
  if (books === 'incomplete' || activityInfo().heartbeatDetails === DATABASE_WAS_AWAY) return UNDECIDED;
  if (books === 'complete') return store(deps, command, {});
  throw ApplicationFailure.retryable('the database is not compared with Kafka yet', 'BooksUnchecked');
}

/** The heartbeat of an attempt that failed because of the database. Later attempts see it. */
const DATABASE_WAS_AWAY = 'the database was away';

/**
 * Nobody decided against the order, so its retry gets another chance instead of a refusal. Workers of every release need a terminal
 * status to end the run, which shows UNDECIDED.
 */
const UNDECIDED: AcceptOrderOutcome = {
  result: { outcome: 'undecided', status: 'REFUSED', parkedExecutions: false },
  stored: false,
};

async function rememberOutages<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof ApplicationFailure && error.type === DATABASE_UNAVAILABLE)
      heartbeat(DATABASE_WAS_AWAY);
    throw error;
  }
}

async function decideAndStore(
  deps: ActivityDependencies,
  command: AcceptOrderCommand,
): Promise<AcceptOrderOutcome> {
  const evidence = await askGate(deps, command.request.symbol);
  const refusal = gateRefusal(evidence);
  const findQuote = async (symbol: string): Promise<Quote | undefined> =>
    quoteOf(await askGate(deps, symbol));
  return store(deps, command, { evidence, findQuote, ...(refusal === undefined ? {} : { refusal }) });
}

function store(
  deps: ActivityDependencies,
  command: AcceptOrderCommand,
  decision: AcceptOrderDecision,
): Promise<AcceptOrderOutcome> {
  return runNamed('storing the order and its answer', () => storeOrder(deps.pool, command, decision));
}

/** Sends the order to the venue. Returns undefined if Kafka certainly doesn't have it. */
async function send(
  deps: ActivityDependencies,
  { request, sendBy }: AcceptOrderCommand,
  { stored, result }: AcceptOrderOutcome,
): Promise<Publication | undefined> {
  // The venue has answered, or was asked for the order's status. This happens after a reset to the beginning.
  if (!stored && result.status !== 'PENDING_NEW') return 'PUBLISHED';
  const { route, commission } = result;
  const command = { command: 'NEW_ORDER', attempt: 1, sendBy, ...request, route, commission } as const;
  const publication = await sendToVenue(deps, command).catch((error: unknown) =>
    error instanceof ApplicationFailure && error.type === MAY_BE_PUBLISHED ? 'ACK_LOST' : undefined,
  );
  // If the order was stored by an earlier attempt of this activity, that may have published it as well.
  return stored || publication === 'PUBLISHED' ? publication : 'ACK_LOST';
}
