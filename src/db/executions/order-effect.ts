import type { ApplyExecutionsResult } from '../../contracts/order-messages';
import { withQuarantined, withReasons } from '../../domain/attention';
import type { HashedExecution } from '../../domain/content-hash';
import { decimalText } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import { causeOf } from '../../domain/fill-outcome';
import { statesTrades } from '../../domain/missing-fills';
import { attentionWithOldReports, raisesDoubt } from '../../domain/old-reports';
import { advanceOrder, refusedCancelOf, type OrderProgress } from '../../domain/order-progress';
import { reportOf } from '../../domain/order-state';
import { isFarAhead } from '../../domain/trading-day';
import { findAmendedFills } from '../orders/amended-fills';
import { isOversold, showsLateEntry, showsSecondVenue, storeAttention } from '../orders/attention';
import { termsForWorkflow, type LockedOrder, type OrderEvent } from '../orders/order-updates';
import { statusRequestOf, storeCommands } from '../orders/planned-commands';
import { applyReplacementAnswers, type ReplacementAnswers } from '../orders/replacement-answers';
import type { PoolClient } from '../pool';
import type { BookedFills, OrderBatch } from '../positions/book-fills';
import { findConflicts, venueOfSource } from './contradictions';
import { hasCopiedFill } from './copies';
import type { ClaimedExecutions } from './dedup';
import { judgeFillPrices } from './fill-prices';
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

/** The executions that name a locked order. */
export interface CheckedBatch {
  readonly order: LockedOrder;
  readonly own: readonly HashedExecution[];
  readonly wrongOrder: readonly RefusedExecution[];
  /** Copies of old reports that were parked before the order existed. */
  readonly stillParked: readonly HashedExecution[];
  readonly isDecided: boolean;
}

export interface ClaimedBatch extends CheckedBatch, OrderBatch {
  readonly events: ClaimedExecutions;
}

/** The outcome of a batch, from which the order is updated. */
interface Applied extends ClaimedBatch {
  readonly booked: BookedFills;
  readonly answers: ReplacementAnswers;
  readonly conflicts: readonly RefusedExecution[];
  /** Those of the conflicts and wrong orders that were not in quarantine before. */
  readonly quarantined: readonly RefusedExecution[];
}

/** An order after a batch, and the new events of its timeline. */
export interface OrderEffect extends Applied {
  readonly after: OrderProgress;
  readonly timeline: readonly OrderEvent[];
}

/** Applies a batch whose fills are booked, up to the update of the order's row. Plain fills need no statement here. */
export async function applyToOrder(
  connection: PoolClient,
  batch: ClaimedBatch,
  booked: BookedFills,
): Promise<OrderEffect> {
  const { order, claimed, events, wrongOrder } = batch;
  const answers = await applyReplacementAnswers(connection, order, claimed);
  const conflicts = await findConflicts(connection, events, booked);
  const quarantined = [...(await insertQuarantined(connection, [...conflicts, ...wrongOrder]))];
  const applied = { ...batch, booked, answers, conflicts, quarantined };

  const { after, timeline } = advance(await withLookups(connection, order, claimed, booked), applied);
  const mustAsk =
    raisesDoubt(order.attention, after.attention) || (await showsLateEntry(connection, order, claimed));
  // The workflow can't ask, because it ends with its order.
  if (mustAsk) await storeCommands(connection, [statusRequestOf(order.id, Date.now())]);
  return { ...applied, after, timeline };
}

/** Checks an order whose row is updated, and describes the outcome for its workflow. */
export async function concludeOrder(
  connection: PoolClient,
  effect: OrderEffect,
): Promise<ApplyExecutionsOutcome> {
  const { order, own, wrongOrder, answers } = effect;
  const after = answers.isUnreserved ? await checkCover(connection, order, effect.after) : effect.after;
  const sources = new Set(wrongOrder.map(({ execution }) => execution.source));
  const foreignSources = [...sources].filter((source) => venueOfSource(order, source) !== order.venue);
  const refusedCancel = refusedCancelOf(
    after,
    own.map(({ execution }) => execution),
  );
  const isReplaced = [...own, ...wrongOrder].some(({ execution }) => execution.type === 'REPLACED');
  return {
    result: {
      orderExists: true,
      status: after.status,
      cumulativeQuantity: decimalText(after.cumulativeQuantity),
      ...(after.attention.length === 0 ? {} : { needsAttention: true }),
      ...termsForWorkflow({ ...after, role: order.role }, isReplaced),
      ...(foreignSources.length === 0 ? {} : { foreignSources }),
      ...(refusedCancel === undefined ? {} : { refusedCancel }),
    },
    verdicts: verdictsOf(effect),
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
  const hasTotal = statesTrades(order.reports) || executions.some((each) => statesTrades(reportOf(each)));
  const isAtTwoVenues = await showsSecondVenue(connection, order, executions);
  const isCopied = await hasCopiedFill(connection, order, executions, booked);
  const isMisdated = executions.some(
    ({ type, executedAt }) => type === 'FILL' && isFarAhead(executedAt, Date.now()),
  );
  const reasons = [
    ...(isAtTwoVenues ? ['two_sources' as const] : []),
    ...(isCopied ? ['copied_fill' as const] : []),
    ...(isMisdated ? ['misdated' as const] : []),
  ];
  return {
    ...order,
    amended: hasTotal ? await findAmendedFills(connection, order) : undefined,
    attention: withReasons(await judgeFillPrices(connection, order, executions, booked), ...reasons),
  };
}

/** Other orders may have taken the quantity that the rejection of a replacement had freed. */
async function checkCover(
  connection: PoolClient,
  order: LockedOrder,
  after: OrderProgress,
): Promise<OrderProgress> {
  if (!(await isOversold(connection, order))) return after;
  const attention = withReasons(after.attention, 'uncovered');
  await storeAttention(connection, order, attention);
  return { ...after, attention };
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
    const outcome = execution.type === 'FILL' ? { ...causeOf(order), ...booked.profits.get(execution) } : {};
    const detail = { ...timelineDetail(execution), ...effectOf(execution, after, booked), ...outcome };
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

function verdictsOf({ events, booked, conflicts, wrongOrder, stillParked }: Applied): ExecutionVerdict[] {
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
    ...stillParked.map(({ execution }) => ({ execution, verdict: 'duplicate' as const })),
  ];
}
