import type { Arrival, Sender } from '../../contracts/order-messages';
import type { GroupBody } from '../../contracts/order-groups';
import type { Author } from '../../db/audit-log';
import { acceptGroup, findGroupOutcome, type GroupOutcome } from '../../db/order-groups/accept-group';
import { cancelGroup } from '../../db/order-groups/cancel-group';
import { describeGroup, findGroup, isCancelPublished, type GroupRow } from '../../db/order-groups/groups';
import type { GroupKey, GroupRequest } from '../../domain/order-groups/group';
import { kindNameOf, kindOf } from '../../domain/order-groups/kinds';
import type { OperatorDeps } from '../dependencies';
import { ProblemError, type JsonResponse } from '../responses';
import { overloaded, takeTurn, type Overload } from './admission';
import { areBooksComplete, booksUnchecked } from './checked-books';
import { requireRequestedVenue } from './submit-order';

/**
 * Submits a group and returns the answer to it.
 * @param location the path of the group, if HTTP is to answer
 * @throws {ProblemError} if there is no stored answer
 */
export async function answerGroup(
  deps: OperatorDeps,
  request: GroupRequest,
  arrival: Arrival,
  location?: string,
): Promise<JsonResponse> {
  const { groupId } = request;
  const wasInQueue = deps.orderQueue.has(request);
  const outcome =
    (await deps.keyLookups(request.accountId, () => findGroupOutcome(deps.pool, request))) ??
    (await submitNewGroup(deps, request, arrival, wasInQueue));
  switch (outcome.kind) {
    case 'answered':
      return {
        status: outcome.statusCode,
        contentType: outcome.statusCode === 201 ? 'application/json' : 'application/problem+json',
        body: outcome.body,
        headers: {
          ...(location === undefined ? {} : { Location: location }),
          ...(outcome.replayed ? { 'Idempotency-Replayed': 'true' } : {}),
        },
      };
    case 'reused': {
      const { fields } = outcome;
      const detail = `this groupId was already used for a request that differs in ${fields.join(', ')}; use a new groupId for a new group`;
      throw new ProblemError('IDEMPOTENCY_KEY_REUSED', detail, { facts: { groupId, fields } });
    }
    case 'no gate':
      throw new ProblemError('GATE_UNAVAILABLE', 'send the same request again', { facts: { groupId } });
    case 'books incomplete':
      throw booksUnchecked();
  }
}

async function submitNewGroup(
  deps: OperatorDeps,
  request: GroupRequest,
  arrival: Arrival,
  wasInQueue: boolean,
): Promise<GroupOutcome> {
  await requireCompleteGroups(deps);
  await requireRequestedVenue(deps.pool, request);
  return admit(deps, request, wasInQueue, () => acceptAndAnnounce(deps, request, arrival));
}

/** Runs `work` in a turn of the queue of new orders, unless Tekil is behind. @throws {ProblemError} OVERLOADED */
async function admit<T>(
  deps: OperatorDeps,
  request: GroupRequest,
  wasInQueue: boolean,
  work: () => Promise<T>,
): Promise<T> {
  const endTimer = deps.metrics.orderAnswerSeconds.startTimer({ outcome: 'overloaded' });
  const refuse = (overload: Overload): never => {
    endTimer();
    throw overloaded(overload);
  };
  const onlyProtects = kindOf(request).hasExits && request.entry === undefined;
  const reducesRisk = onlyProtects || request.twap?.reduceOnly === true;
  const applicant = { reducesRisk, onlyProtects, wasInQueue, mayBeLate: true };
  const overload = await takeTurn(deps, request, applicant);
  if (overload !== undefined) refuse(overload);
  try {
    if (!onlyProtects && (await deps.areGroupsBehind(request))) refuse({ cause: 'groups', retryAfterMs: 0 });
    return await work();
  } finally {
    deps.orderQueue.end(request);
  }
}

async function acceptAndAnnounce(
  deps: OperatorDeps,
  request: GroupRequest,
  arrival: Arrival,
): Promise<GroupOutcome> {
  const { metrics } = deps;
  const outcome = await acceptGroup({ ...deps, rules: deps }, request, arrival);
  if (outcome.kind !== 'answered' || outcome.replayed) return outcome;
  const kind = kindNameOf(request);
  metrics.groupsAnswered.inc({ kind, outcome: outcome.statusCode === 201 ? 'accepted' : 'refused' });
  // Kafka or Temporal hears of the group before its client does, so that a recovery finds it. The background tasks repeat both.
  const publishing = outcome.statusCode === 201 ? deps.publishGroupCommands?.() : undefined;
  const isPublished = await publishing?.then(
    () => true,
    () => false,
  );
  if (isPublished !== true) await deps.wakeGroup(request).catch(() => undefined);
  return outcome;
}

/** @throws {ProblemError} if the database may have lost a group, or a change of one */
export async function requireCompleteGroups({ pool, books, answerDeadlineMs }: OperatorDeps): Promise<void> {
  if (books.state === 'incomplete' || !(await areBooksComplete(pool, answerDeadlineMs)))
    throw groupsMissing();
}

function groupsMissing(): ProblemError {
  const detail =
    'this group may have some of them; send the same request again, and never under a new groupId';
  return new ProblemError('ORDERS_MISSING', detail);
}

/** Finds the group that a path names. @throws {ProblemError} */
export async function requireGroup(deps: OperatorDeps, key: GroupKey): Promise<GroupBody> {
  return describeGroup(deps.pool, await requireGroupRow(deps, key));
}

export async function requireGroupRow({ pool, books }: OperatorDeps, key: GroupKey): Promise<GroupRow> {
  const group = await findGroup(pool, key);
  if (group !== undefined) return group;
  if (books.state === 'incomplete') throw groupsMissing();
  throw new ProblemError('ORDER_NOT_FOUND', 'the account has no order group with this groupId');
}

/**
 * Cancels a group. The answer is 200 once its orders have ended and a restore can't undo the cancel.
 * @throws {ProblemError}
 */
export async function answerCancel(
  deps: OperatorDeps,
  key: GroupKey,
  sentBy: Sender,
  author?: Author,
): Promise<JsonResponse> {
  const { groupId } = await requireGroup(deps, key);
  const isCancelled = await cancelGroup(deps.cancelPool, key, sentBy, author);
  // The publisher comes back to cancels that it can't publish now.
  void deps.publishCancels().catch(() => undefined);
  const group = await requireGroup(deps, key);
  if (!isCancelled)
    throw new ProblemError('ORDER_NOT_CANCELLABLE', `the group is ${group.status}`, { facts: { groupId } });
  const isConfirmed = group.status === 'CANCELLED' && (await isCancelPublished(deps.pool, key));
  return { status: isConfirmed ? 200 : 202, contentType: 'application/json', body: JSON.stringify(group) };
}
