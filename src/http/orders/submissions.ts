import { ERROR_CODES, problemOf, type Problem } from '../../contracts/error-codes';
import { orderResource } from '../../contracts/order-api';
import type { GroupBody } from '../../contracts/order-groups';
import type { Sender } from '../../contracts/order-messages';
import {
  submitGroupInput,
  submitOrderInput,
  type Caller,
  type FollowCommand,
  type FollowResult,
  type PlaceCommand,
  type PlaceResult,
  type Postponed,
  type SubmissionResult,
  type Submissions,
} from '../../contracts/submissions';
import { findRequestLimit } from '../../db/operators/api-keys';
import { findOrder } from '../../db/orders/orders';
import { isTerminal, orderWorkflowId, type OrderKey, type OrderRequest } from '../../domain/order';
import { isLive, type GroupKey, type GroupRequest } from '../../domain/order-groups/group';
import { settleWithin } from '../../platform/deadline';
import { MAX_SUBMISSION_REQUESTS } from '../../temporal/interfaces';
import type { ApiDeps, OperatorDeps } from '../dependencies';
import { parseValue } from '../parse-request';
import { tooManyAtOnce, type Share } from '../request-limits';
import { ProblemError, type JsonResponse } from '../responses';
import { cancelOrder, forCancels } from './cancel-order';
import { answerCancel, answerGroup, requireGroup } from './group-answers';
import { answerOrder, ordersMissing } from './order-answers';

/** Answers the public workflows with the functions and the request limits of the HTTP routes. */

const DEFAULT_NOT_AFTER_MS = 300_000;
/** An order that takes longer is left to the workflow's timers. */
const MAX_ANSWER_WAIT_MS = 2_000;
/** Stands for the API key, in timelines and request limits. */
const KEY_ID = 'temporal';

type RouteDeps = OperatorDeps & Pick<ApiDeps, 'keyPool' | 'requestLimits' | 'bodyLimitBytes'>;

interface Deps extends RouteDeps {
  readonly accounts: readonly string[];
  /** Requests in progress, by share and account. */
  readonly running: Map<string, number>;
}

/** @param accounts those that may trade this way */
export function createSubmissions(routeDeps: RouteDeps, accounts: readonly string[]): Submissions {
  const deps = { ...routeDeps, accounts, running: new Map<string, number>() };
  return {
    place: (command) => place(deps, command).catch((error: unknown) => unplaced(problemIn(error))),
    follow: (command) => follow(deps, command).catch((error: unknown) => postponed(problemIn(error))),
  };
}

async function place(deps: Deps, command: PlaceCommand): Promise<PlaceResult> {
  const { waitUntil, notAfter, cancels, ...request } = parseInput(deps, command);
  const { accountId } = request;
  const notAfterMs = deadlineOf(command, notAfter, deps.accounts.includes(accountId));
  const sentBy = senderOf(command.caller);
  const answer =
    'groupId' in request
      ? await placeGroup(deps, request, sentBy, notAfterMs)
      : await placeOrder(deps, request, sentBy, notAfterMs);
  if ('outcome' in answer) return answer;
  const { status, body, headers = {} } = answer;
  const replayed = 'Idempotency-Replayed' in headers;
  const result = { status, body: JSON.parse(body) as unknown, replayed } as SubmissionResult;
  if (waitUntil !== 'ended' || status !== 201) return { outcome: 'answered', result };
  const id = 'groupId' in request ? { groupId: request.groupId } : { clientOrderId: request.clientOrderId };
  return {
    outcome: 'answered',
    result,
    awaited: { accountId, ...id },
  };
}

/** @throws {ProblemError} */
function parseInput(
  { bodyLimitBytes }: Deps,
  { kind, input = null }: PlaceCommand,
): (OrderRequest | GroupRequest) & Partial<Record<'waitUntil' | 'notAfter' | 'cancels', string>> {
  if (Buffer.byteLength(JSON.stringify(input)) > bodyLimitBytes)
    throw new ProblemError(
      'PAYLOAD_TOO_LARGE',
      `the input is larger than the limit of ${bodyLimitBytes} bytes`,
    );
  return kind === 'order' ? parseValue(submitOrderInput, input) : parseValue(submitGroupInput, input);
}

/**
 * Returns the time after which the request is refused. A submission that must stop goes on with a time in the past: either an
 * earlier attempt has stored its answer, or this one stores a refusal, which no earlier one can overtake.
 * @throws {ProblemError} NOT_PERMITTED
 */
function deadlineOf(
  { startedAt, mayBePlaced, isCancelled }: PlaceCommand,
  notAfter: string | undefined,
  isListed: boolean,
): number {
  if (!isListed && !mayBePlaced)
    throw new ProblemError(
      'NOT_PERMITTED',
      'accountId must be listed in TEMPORAL_SUBMISSION_ACCOUNTS of order-api',
    );
  const startedMs = Date.parse(startedAt);
  if (isCancelled || !isListed) return Math.min(startedMs, Date.parse(notAfter ?? startedAt));
  return notAfter === undefined ? startedMs + DEFAULT_NOT_AFTER_MS : Date.parse(notAfter);
}

async function placeOrder(
  deps: Deps,
  order: OrderRequest,
  sentBy: Sender,
  notAfterMs: number,
): Promise<JsonResponse | Postponed> {
  // The request goes on without the activity, because its answer frees the order's place in the queue.
  const disconnected = new Promise<void>(() => undefined);
  const request = { sentBy, notAfterMs, receivedAtMs: performance.now(), disconnected };
  const answering = withinLimits(deps, order, 'other', () => answerOrder(deps, order, request));
  // An order that isn't in the queue waits for the database, and the workflow should show how that fails.
  let answer: JsonResponse | undefined;
  do answer = await settleWithin(answering, MAX_ANSWER_WAIT_MS, () => undefined);
  while (answer === undefined && !deps.orderQueue.has(order));
  if (answer !== undefined && answer.status !== 202) return answer;
  return { outcome: 'postponed', reason: `the workflow ${orderWorkflowId(order)} has not answered yet` };
}

function placeGroup(
  deps: Deps,
  group: GroupRequest,
  sentBy: Sender,
  notAfterMs: number,
): Promise<JsonResponse> {
  return withinLimits(deps, group, 'other', () => answerGroup(deps, group, { sentBy, notAfterMs }));
}

async function follow(
  deps: Deps,
  { awaited, caller, isCancelled, cancelsExits = false }: FollowCommand,
): Promise<FollowResult> {
  const cancelledBy = isCancelled ? senderOf(caller) : undefined;
  const look = (parts: OperatorDeps): Promise<FollowResult> =>
    'groupId' in awaited
      ? followGroup(parts, awaited, cancelsExits, cancelledBy)
      : followOrder(parts, awaited, cancelledBy);
  return isCancelled ? withinLimits(deps, awaited, 'cancel', () => look(forCancels(deps))) : look(deps);
}

async function followOrder(deps: OperatorDeps, key: OrderKey, cancelledBy?: Sender): Promise<FollowResult> {
  const order = await findOrder(deps.pool, key);
  // It was accepted, so a restore has removed it.
  if (order === undefined) throw ordersMissing();
  if (isTerminal(order.status)) return { outcome: 'ended', ended: { order: orderResource(order) } };
  if (cancelledBy !== undefined) await cancelOrder(deps, order, cancelledBy);
  return { outcome: 'open', status: order.status };
}

async function followGroup(
  deps: OperatorDeps,
  { accountId, groupId }: GroupKey,
  cancelsExits: boolean,
  cancelledBy?: Sender,
): Promise<FollowResult> {
  const key = { accountId, groupId };
  const group = await requireGroup(deps, key);
  const { status } = group;
  // A group without exits has nothing to keep.
  if (cancelledBy !== undefined && !cancelsExits && (group.stopLoss ?? group.takeProfit) !== undefined)
    return followEntry(deps, group, cancelledBy);
  const cancels = cancelledBy !== undefined && (isLive(status) || status === 'CANCELLED');
  const isUnconfirmed = cancels && (await answerCancel(deps, key, cancelledBy)).status === 202;
  if (isLive(status)) return { outcome: 'open', status };
  if (isUnconfirmed)
    return { outcome: 'postponed', reason: 'order-worker has not published the cancel to Kafka yet' };
  return { outcome: 'ended', ended: { group } };
}

/** Cancels the entry of a group. The group goes on with its exits for what is filled. */
async function followEntry(deps: OperatorDeps, group: GroupBody, cancelledBy: Sender): Promise<FollowResult> {
  const entry = group.orders.find(({ role, status }) => role === 'entry' && !isTerminal(status));
  // A group that still waits for an entry that has ended is about to plan.
  if (entry === undefined)
    return group.status === 'WAITING'
      ? { outcome: 'open', status: group.status }
      : { outcome: 'ended', ended: { group } };
  const awaited = { accountId: entry.accountId, clientOrderId: entry.clientOrderId };
  await followOrder(deps, awaited, cancelledBy);
  return { outcome: 'open', status: group.status, awaited };
}

/**
 * Runs a request under the limits of its account, which it shares with HTTP. Nothing waits for room, so an account can't fill the
 * worker's slots.
 * @throws {ProblemError} RATE_LIMITED
 */
async function withinLimits<T>(
  { running, keyPool, requestLimits }: Deps,
  { accountId }: Pick<OrderKey, 'accountId'>,
  share: Share,
  work: () => Promise<T>,
): Promise<T> {
  const name = `${share} ${accountId}`;
  const count = running.get(name) ?? 0;
  if (count >= MAX_SUBMISSION_REQUESTS) throw tooManyAtOnce('submissions in progress', count);
  running.set(name, count + 1);
  try {
    const requestsPerSecond = await findRequestLimit(keyPool, accountId);
    const holder = { keyId: `${KEY_ID} ${accountId}`, accountId, requestsPerSecond };
    const end = await requestLimits.beginAtOnce(holder, share);
    return await work().finally(end);
  } finally {
    running.set(name, (running.get(name) ?? 1) - 1);
  }
}

function senderOf({ workflowId, runId }: Caller): Sender {
  // PostgreSQL can't store U+0000.
  return { keyId: KEY_ID, requestId: runId, workflowId: workflowId.replaceAll('\0', '\uFFFD') };
}

/** Any other error fails the attempt, so that the Temporal UI shows it. */
function problemIn(error: unknown): Problem {
  if (!(error instanceof ProblemError)) throw error;
  return problemOf(error.code, error.message, error.facts);
}

function unplaced(problem: Problem): PlaceResult {
  if (ERROR_CODES[problem.code].retry === 'later') return postponed(problem);
  if (problem.code !== 'IDEMPOTENCY_KEY_REUSED') return { outcome: 'invalid', problem };
  return { outcome: 'answered', result: { status: 422, body: problem, replayed: false } };
}

function postponed({ code, title }: Problem): Postponed {
  return { outcome: 'postponed', reason: `${title} (${code})` };
}
