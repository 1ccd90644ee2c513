import type { ApplyExecutionsCommand, ApplyExecutionsResult } from '../src/contracts/order-messages';
import { isLockTimeout } from '../src/db/errors';
import type { ApplyExecutionsOutcome, ExecutionVerdict } from '../src/db/executions/order-effect';
import type { BookingQueue } from '../src/db/executions/booking-queue';
import { isSurprising } from '../src/domain/attention';
import { isUnsentExpiry, OPERATOR_END } from '../src/domain/execution';
import { nounFor } from '../src/domain/noun-for';
import { quarantinedNames } from '../src/domain/order-story/steps';
import type { Metrics } from '../src/platform/metrics';
import type { ActivityDependencies } from './dependencies';
import { activityFailure } from './failures';

/** The bookings of a blocked position fail at once. With the usual first pauses, hundreds of them would keep Temporal busy. */
const BLOCKED_RETRY_MS = 3_000;

/** Applies a batch of one order's executions in one transaction, and counts what became of each. */
export async function applyExecutions(
  { metrics }: Pick<ActivityDependencies, 'metrics'>,
  bookings: BookingQueue,
  command: ApplyExecutionsCommand,
  signal?: AbortSignal,
): Promise<ApplyExecutionsResult> {
  const batchSize = command.executions.length;
  const outcome = await bookings.apply(command, signal).catch((error: unknown) => {
    const operation = `applying ${batchSize} ${nounFor(batchSize, 'execution')}`;
    throw activityFailure(error, operation, isLockTimeout(error) ? BLOCKED_RETRY_MS : undefined);
  });
  for (const verdict of outcome.verdicts) countVerdict(metrics, verdict);
  countOrder(metrics, outcome);
  const quarantined = quarantinedNames(outcome.verdicts);
  return { ...outcome.result, batchSize, ...(quarantined === undefined ? {} : { quarantined }) };
}

function countVerdict(metrics: Metrics, { execution, verdict }: ExecutionVerdict): void {
  const { source, type } = execution;
  // It was booked before the workflow got it, and no venue has repeated it.
  if (source === OPERATOR_END.source) return;
  switch (verdict) {
    case 'applied':
      metrics.executionsApplied.inc({ source, type });
      if (isUnsentExpiry(execution)) metrics.ordersExpiredUnsent.inc({ at: 'adapter' });
      return;
    case 'duplicate':
      // It may be this activity's own retry. fill-bridge counts what a venue has repeated.
      return;
    case 'conflict':
      metrics.conflictingExecutions.inc({ source, type });
      metrics.quarantinedEvents.inc({ reason: 'conflict' });
      return;
    case 'wrong_order':
      metrics.quarantinedEvents.inc({ reason: 'wrong_order' });
      return;
    case 'outside_window':
      metrics.outsideWindowExecutions.inc({ source, type });
      return;
    case 'parked':
      metrics.parkedExecutions.inc({ source, type });
  }
}

function countOrder(metrics: Metrics, { before, after, verdicts }: ApplyExecutionsOutcome): void {
  if (before === undefined || after === undefined) return;
  if (after.overfilled && !before.overfilled) metrics.overfilledOrders.inc();
  for (const { execution, verdict } of verdicts) {
    if (verdict === 'applied' && isSurprising(before.status, execution)) {
      metrics.surprisingExecutions.inc({ type: execution.type, status: before.status });
    }
  }
}
