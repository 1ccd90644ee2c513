import type { ApplyExecutionsCommand, ApplyExecutionsResult } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { REASONS, withQuarantined, withReasons } from '../../domain/attention';
import { hashExecution, type HashedExecution } from '../../domain/content-hash';
import { decimalText } from '../../domain/decimal';
import { OPERATOR_END, type Execution } from '../../domain/execution';
import { attentionWithOldReports, raisesDoubt } from '../../domain/old-reports';
import type { OrderTerms } from '../../domain/order';
import { advanceOrder, refusedCancelOf, type OrderProgress } from '../../domain/order-progress';
import { isFarAhead } from '../../domain/trading-day';
import { MAIN_VENUE } from '../../domain/venue';
import { withSymbolOfOrder } from '../trading/instrument-names';
import { statusRequestOf, storeCommands } from '../orders/planned-commands';
import { lockOrderKey } from '../orders/accept-order';
import { isOversold, showsLateEntry, showsSecondVenue, storeAttention } from '../orders/attention';
import {
  findAmendedFills,
  lockOrder,
  updateOrder,
  type LockedOrder,
  type OrderEvent,
} from '../orders/order-updates';
import { applyReplacementAnswers, type ReplacementAnswers } from '../orders/replacement-answers';
import type { Pool, PoolClient } from '../pool';
import { bookFills, type BookedFills } from '../positions/book-fills';
import { fillIdentityText, findAmendedOrders, findFills, idsBySource } from '../positions/fills';
import { inTransaction, type TransactionHooks } from '../transaction';
import { hasCopiedFill } from './copies';
import { claimExecutions, findBookedDifferently, releaseClaims, type ClaimedExecutions } from './dedup';
import { parkExecutions, takeParked } from './parked-executions';
import { withReplacedFills } from './provisional-fills';
import { insertQuarantined, type RefusedExecution } from './quarantine';

/** The result for one execution of a batch. */
export interface ExecutionVerdict {
  readonly execution: Execution;
  readonly verdict: 'applied' | 'duplicate' | 'conflict' | 'outside_window' | 'wrong_order' | 'parked';
}

export interface ApplyExecutionsOutcome {
  readonly result: ApplyExecutionsResult;
  readonly verdicts: readonly ExecutionVerdict[];
  /** The order before and after the batch; absent if the order doesn't exist. */
  readonly before?: OrderProgress;
  readonly after?: OrderProgress;
}

/**
 * Applies executions of one order in a single transaction: dedup rows, fills, position, order and timeline. Duplicates
 * have no effect, and executions that can't be applied are set aside in the same transaction. Safe to retry.
 */
export async function bookExecutions(
  pool: Pool,
  command: ApplyExecutionsCommand,
  hooks: TransactionHooks = {},
): Promise<ApplyExecutionsOutcome> {
  return inTransaction(pool, (connection) => bookExecutionsWithin(connection, command), {
    ...hooks,
    readsByKey: true,
  });
}

interface BookingCommand extends ApplyExecutionsCommand {
  /** True if an operator has decided that the executions belong to this order, whatever their date. */
  readonly isDecided?: boolean;
}

/** Applies executions within the caller's transaction, which must not have locked another order's position. */
export async function bookExecutionsWithin(
  connection: PoolClient,
  command: BookingCommand,
): Promise<ApplyExecutionsOutcome> {
  const { executions, isDecided = false } = command;
  for (const execution of executions) {
    assert(
      execution.accountId === command.accountId && execution.clientOrderId === command.clientOrderId,
      'all executions of a batch belong to one order',
    );
  }
  const order = (await lockOrder(connection, command)) ?? (await lockNewOrder(connection, command));
  if (order === undefined) {
    await parkExecutions(connection, executions.map(hashExecution));
    const verdicts = executions.map((execution) => ({ execution, verdict: 'parked' as const }));
    return { result: { orderExists: false }, verdicts };
  }
  const parked = command.includeParked === true ? await takeParked(connection, command) : [];
  const hashed = [...parked, ...executions].map(hashExecution);
  return applyToOrder(
    connection,
    order,
    await withSymbolOfOrder(connection, order.symbol, hashed),
    isDecided,
  );
}

/** Says why one of these executions would be quarantined as `wrong_order`; undefined if none would. */
export async function findContradiction(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<string | undefined> {
  const hashed = await withSymbolOfOrder(connection, order.symbol, executions.map(hashExecution));
  const [first] = await findWrongOrder(connection, order, hashed);
  return first?.detail;
}

/** Looks for the order again with its key locked. If it still doesn't exist, it can't be created before the commit. */
async function lockNewOrder(
  connection: PoolClient,
  command: ApplyExecutionsCommand,
): Promise<LockedOrder | undefined> {
  await lockOrderKey(connection, command);
  return lockOrder(connection, command);
}

/** The outcome of a batch, from which the order is updated. */
interface Applied {
  readonly events: ClaimedExecutions;
  readonly booked: BookedFills;
  readonly answers: ReplacementAnswers;
  readonly conflicts: readonly RefusedExecution[];
  readonly wrongOrder: readonly RefusedExecution[];
  /** Those of the conflicts and wrong orders that were not in quarantine before. */
  readonly quarantined: readonly RefusedExecution[];
  readonly isDecided: boolean;
}

async function applyToOrder(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly HashedExecution[],
  isDecided: boolean,
): Promise<ApplyExecutionsOutcome> {
  const wrongOrder = await findWrongOrder(connection, order, executions);
  const refused = new Set(wrongOrder.map(({ execution }) => execution));
  const claims = await claimExecutions(
    connection,
    executions.filter(({ execution }) => !refused.has(execution)),
  );
  const events = await withReplacedFills(connection, order, claims);
  const claimed = events.claimed.map(({ execution }) => execution);
  const booked = await bookFills(connection, order, claimed);
  const answers = await applyReplacementAnswers(connection, order, claimed);
  const conflicts = await findConflicts(connection, events, booked);
  const quarantined = [...(await insertQuarantined(connection, [...conflicts, ...wrongOrder]))];
  const applied = { events, booked, answers, conflicts, wrongOrder, quarantined, isDecided };

  const { after: advanced, timeline } = advance(
    await withLookups(connection, order, claimed, booked),
    applied,
  );
  const mustAsk =
    raisesDoubt(order.attention, advanced.attention) || (await showsLateEntry(connection, order, claimed));
  if (timeline.length > 0) await updateOrder(connection, order, advanced, timeline);
  // The workflow can't ask, because it ends with its order.
  if (mustAsk) await storeCommands(connection, [statusRequestOf(order.id, Date.now())]);
  const after = answers.isUnreserved ? await checkCover(connection, order, advanced) : advanced;
  const sources = new Set(wrongOrder.map(({ execution }) => execution.source));
  const foreignSources = [...sources].filter((source) => venueOfSource(order, source) !== order.venue);
  const own = executions.map(({ execution }) => execution).filter((execution) => !refused.has(execution));
  const refusedCancel = refusedCancelOf(after, own);
  return {
    result: {
      orderExists: true,
      status: after.status,
      cumulativeQuantity: decimalText(after.cumulativeQuantity),
      ...(after.attention.length === 0 ? {} : { needsAttention: true }),
      ...(executions.some(({ execution }) => execution.type === 'REPLACED') ? { terms: termsOf(after) } : {}),
      ...(foreignSources.length === 0 ? {} : { foreignSources }),
      ...(refusedCancel === undefined ? {} : { refusedCancel }),
    },
    verdicts: verdictsOf(applied),
    before: order,
    after,
  };
}

/** Adds what only the order's earlier executions can tell about the booked ones. Most batches need no query for it. */
async function withLookups(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly Execution[],
  booked: BookedFills,
): Promise<LockedOrder> {
  const isCalledFilled =
    order.reports.answers?.FILLED !== undefined ||
    executions.some(({ orderStatus }) => orderStatus === 'FILLED');
  const isAtTwoVenues = await showsSecondVenue(connection, order, executions);
  const isCopied = await hasCopiedFill(connection, order, executions, booked);
  const isMisdated = executions.some(
    ({ type, executedAt }) => type === 'FILL' && isFarAhead(executedAt, Date.now()),
  );
  const reasons = [
    ...(isAtTwoVenues ? [REASONS.two_sources] : []),
    ...(isCopied ? [REASONS.copied_fill] : []),
    ...(isMisdated ? [REASONS.misdated] : []),
  ];
  return {
    ...order,
    amended: isCalledFilled ? await findAmendedFills(connection, order) : undefined,
    attention: withReasons(order.attention, ...reasons),
  };
}

/** Other orders may have taken the quantity that the rejection of a replacement had freed. */
async function checkCover(
  connection: PoolClient,
  order: LockedOrder,
  after: OrderProgress,
): Promise<OrderProgress> {
  if (!(await isOversold(connection, order))) return after;
  const attention = withReasons(after.attention, REASONS.uncovered);
  await storeAttention(connection, order, attention);
  return { ...after, attention };
}

function termsOf({ quantity, limitPrice, stopPrice }: OrderProgress): OrderTerms {
  return {
    quantity: decimalText(quantity),
    ...(limitPrice === null ? {} : { limitPrice }),
    ...(stopPrice === null ? {} : { stopPrice }),
  };
}

/**
 * Finds executions that contradict the order they name: the venue, symbol or side differs, or an amendment refers to an
 * execution that belongs to another order and not to this one.
 */
async function findWrongOrder(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly HashedExecution[],
): Promise<RefusedExecution[]> {
  const foreign = await referencesToOtherOrders(connection, order, executions);
  return executions.flatMap((hashed) => {
    const detail = contradiction(order, hashed.execution, foreign);
    return detail === undefined ? [] : [{ ...hashed, reason: 'wrong_order' as const, detail }];
  });
}

/** An operator can end an order at any venue. */
function venueOfSource({ venue, furtherSources }: LockedOrder, source: string): string {
  if (source === OPERATOR_END.source) return venue;
  return furtherSources.find((each) => each.source === source)?.venue ?? MAIN_VENUE;
}

function contradiction(
  order: LockedOrder,
  { type, executionId, source, refExecutionId, symbol, side }: Execution,
  foreign: ReadonlySet<string>,
): string | undefined {
  const name = `${type} ${executionId}`;
  const venue = venueOfSource(order, source);
  if (venue !== order.venue) return `${name} is from the venue ${venue}, but the order is at ${order.venue}`;
  if (symbol !== order.symbol) return `${name} is for ${symbol}, but the order is for ${order.symbol}`;
  if (side !== order.side) return `${name} is a ${side}, but the order is a ${order.side}`;
  if (refExecutionId === undefined) return undefined;
  return foreign.has(fillIdentityText({ source, executionId: refExecutionId }))
    ? `${name} refers to execution ${refExecutionId} of another order`
    : undefined;
}

/**
 * Finds the referenced executions that exist in other orders but not in this one. Both can be true, because executions
 * of different types may have the same id.
 */
async function referencesToOtherOrders(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly HashedExecution[],
): Promise<Set<string>> {
  const own = new Set<string>();
  const foreign = new Set<string>();
  const references = executions.flatMap(({ execution: { source, refExecutionId } }) =>
    refExecutionId === undefined ? [] : [{ source, executionId: refExecutionId }],
  );
  for (const [source, ids] of idsBySource(references)) {
    const fills = await findFills(connection, source, ids);
    const amendments = await findAmendedOrders(connection, source, ids);
    for (const { executionId, accountId, clientOrderId } of [...fills, ...amendments]) {
      const isOwn = accountId === order.accountId && clientOrderId === order.clientOrderId;
      (isOwn ? own : foreign).add(fillIdentityText({ source, executionId }));
    }
  }
  return new Set([...foreign].filter((execution) => !own.has(execution)));
}

/** Conflicts are detected by the hash in the dedup row or, if that row has been deleted, by the booked values. */
async function findConflicts(
  connection: PoolClient,
  { claimed, conflicts }: ClaimedExecutions,
  { outsideWindow }: BookedFills,
): Promise<RefusedExecution[]> {
  const refuse = (hashed: HashedExecution, otherPayload: string): RefusedExecution => ({
    ...hashed,
    reason: 'conflict',
    detail: `execution ${hashed.execution.executionId} arrived again with different content`,
    otherPayload,
  });
  const bookedBefore = claimed.filter(({ execution }) => outsideWindow.has(execution));
  const bookedDifferently = await findBookedDifferently(connection, bookedBefore);
  // Their dedup rows would make the next copy a duplicate, although something else was booked.
  await releaseClaims(connection, [...bookedDifferently.keys()]);
  return [
    ...conflicts.map(({ conflicting, firstHash }) => refuse(conflicting, `sha256:${firstHash}`)),
    ...[...bookedDifferently].map(([hashed, booked]) => refuse(hashed, booked)),
  ];
}

/** Applies the executions to the order, one after the other, and describes them for its timeline. */
function advance(
  order: LockedOrder,
  { events, booked, answers, quarantined, isDecided }: Applied,
): { readonly after: OrderProgress; readonly timeline: readonly OrderEvent[] } {
  let after: OrderProgress = { ...order, requestedQuantity: answers.requestedQuantity };
  const applied = events.claimed.filter(({ execution }) => !booked.outsideWindow.has(execution));
  const timeline = applied.map(({ execution }) => {
    after = advanceOrder(after, execution, {
      totals: booked.changes.get(execution),
      terms: answers.terms.get(execution),
    });
    const dated = { ...after, acceptedAtMs: order.acceptedAtMs };
    after = { ...after, attention: attentionWithOldReports(dated, isDecided ? undefined : execution) };
    const detail = { ...timelineDetail(execution), ...effectOf(execution, after, booked) };
    return { type: execution.type, detail };
  });
  const refused = quarantined.map(({ execution, reason }) => ({
    type: 'QUARANTINED',
    detail: { reason, type: execution.type, ...timelineDetail(execution) },
  }));
  return {
    after: { ...after, attention: withQuarantined(after.attention, quarantined) },
    timeline: [...timeline, ...refused],
  };
}

/** The order and the position after an execution that has changed the position. */
function effectOf(
  execution: Execution,
  { status, cumulativeQuantity }: OrderProgress,
  { positions }: BookedFills,
): Record<string, unknown> {
  const position = positions.get(execution);
  if (position === undefined) return {};
  return { order: { status, cumulativeQuantity: decimalText(cumulativeQuantity) }, position };
}

export function timelineDetail(execution: Execution): Record<string, unknown> {
  const { accountId, clientOrderId, symbol, side, type, ...detail } = execution;
  return detail;
}

function verdictsOf({ events, booked, conflicts, wrongOrder }: Applied): ExecutionVerdict[] {
  const conflicting = new Set(conflicts.map(({ execution }) => execution));
  const verdictOfClaimed = (execution: Execution): ExecutionVerdict['verdict'] => {
    if (conflicting.has(execution)) return 'conflict';
    return booked.outsideWindow.has(execution) ? 'outside_window' : 'applied';
  };
  return [
    ...events.claimed.map(({ execution }) => ({ execution, verdict: verdictOfClaimed(execution) })),
    ...events.duplicates.map(({ execution }) => ({ execution, verdict: 'duplicate' as const })),
    ...events.conflicts.map(({ conflicting }) => ({
      execution: conflicting.execution,
      verdict: 'conflict' as const,
    })),
    ...wrongOrder.map(({ execution }) => ({ execution, verdict: 'wrong_order' as const })),
  ];
}
