import {
  allHandlersFinished,
  CancellationScope,
  condition,
  continueAsNew,
  currentUpdateInfo,
  setHandler,
} from '@temporalio/workflow';
import {
  withAcceptance,
  withCancelRequest,
  withOverdueReplacement,
  withReplacement,
} from '../src/domain/command-ledger';
import type { Execution } from '../src/domain/execution';
import { withExecutions, withRefusedCancel } from '../src/domain/ledger-reports';
import { isTerminal, type OrderStatus } from '../src/domain/order';
import { afterAcceptance } from '../src/domain/order-story/dispatch';
import { acceptanceSummary, bookingSummary, replacementSummary } from '../src/domain/order-story/steps';
import { checkInput } from './check-input';
import { enqueue, settleBatch, takeBatch } from './execution-queue';
import {
  cancelAttemptOf,
  cancelUpdate,
  executionsSignal,
  orderRunQuery,
  replaceUpdate,
  type CarriedOrder,
  type OrderWorkflowInput,
  type OrderWorkflowResult,
  type SentReplacement,
} from './messages';
import {
  canContinueAsNew,
  createRun,
  isFinished,
  isLong,
  isOpenAgain,
  nextInput,
  runActivity,
  showDetails,
  shownStatus,
  showStatus,
  type OrderRun,
} from './order-run';
import { sendCommands } from './send-commands';

/**
 * One order, from its first request until the venue has nothing more to report. The workflow id is derived from the
 * idempotency key, so a retry attaches to this workflow instead of starting another. Executions are applied in the
 * order in which they arrive, one batch at a time. Commands are sent to the venue meanwhile, so neither waits for the
 * other.
 */
export function orderWorkflow(input: OrderWorkflowInput): Promise<OrderWorkflowResult> {
  checkInput(input);
  const run = createRun(input);
  // Before the first await: signals and updates may already be waiting.
  setHandlers(run);
  showDetails(run);
  CancellationScope.current().cancelRequested.catch(() => {
    run.isCancelMistaken = true;
    showDetails(run);
  });
  // Cancelling the workflow must not stop it: the venue would keep working the order, and its executions must be
  // applied.
  return CancellationScope.nonCancellable(() => runOrder(run));
}

async function runOrder(run: OrderRun): Promise<OrderWorkflowResult> {
  const accepted = run.accepted ?? (await accept(run));
  await Promise.all([accepted.outcome === 'accepted' ? sendCommands(run) : undefined, applyAll(run)]);
  await condition(allHandlersFinished);
  if (!isFinished(run)) return continueAsNew<typeof orderWorkflow>(nextInput(run, accepted));
  return {
    outcome: accepted.outcome,
    status: shownStatus(run),
    ...(accepted.code === undefined ? {} : { code: accepted.code }),
    ...(accepted.reason === undefined ? {} : { reason: accepted.reason }),
    ...(accepted.refusal === undefined ? {} : { refusal: accepted.refusal }),
    route: accepted.route,
    commission: accepted.commission,
    cumulativeQuantity: run.cumulativeQuantity,
  };
}

/** Applies executions as they arrive, until the order is finished or the run is long. */
async function applyAll(run: OrderRun): Promise<void> {
  let sending: Promise<void> | undefined;
  while (!isFinished(run) && !canContinueAsNew(run)) {
    await condition(() => run.queue.length > 0 || isFinished(run) || canContinueAsNew(run));
    if (run.queue.length > 0) await applyExecutions(run, takeBatch(run.queue));
    if (isOpenAgain(run)) sending = sendCommands(run);
  }
  run.isClosing = true;
  await sending;
}

function setHandlers(run: OrderRun): void {
  setHandler(executionsSignal, (executions) => {
    enqueue(run.queue, executions);
    run.signals += 1;
  });
  setHandler(cancelUpdate, (sentBy) => {
    const attempt = cancelAttemptOf(currentUpdateInfo()?.id);
    run.cancel = { attempt, ...(sentBy === undefined ? {} : { sentBy }) };
    return CancellationScope.nonCancellable(() => requestCancel(run, attempt));
  });
  setHandler(replaceUpdate, (request) =>
    CancellationScope.nonCancellable(() => requestReplacement(run, request)),
  );
  setHandler(orderRunQuery, () => ({
    ...(run.accepted === undefined
      ? {}
      : { outcome: run.accepted.outcome, route: run.accepted.route, commission: run.accepted.commission }),
    status: run.status,
    cumulativeQuantity: run.cumulativeQuantity,
    queuedExecutions: run.queue.length,
    commands: run.ledger.attempts,
  }));
}

async function accept(run: OrderRun): Promise<CarriedOrder['accepted']> {
  const { command } = run.input;
  const accepted = await runActivity(run, 'acceptOrder', command, acceptanceSummary(command.request));
  run.accepted = accepted;
  run.dispatch = afterAcceptance(accepted.status, accepted.publication);
  showStatus(run, accepted.status);
  run.ledger = withAcceptance(run.ledger, accepted, run.rules, Date.now());
  if (accepted.parkedExecutions) await applyExecutions(run, [], true);
  return accepted;
}

async function applyExecutions(
  run: OrderRun,
  batch: readonly Execution[],
  includeParked = false,
): Promise<void> {
  const { accountId, clientOrderId } = run.input.command.request;
  const result = await runActivity(
    run,
    'applyExecutions',
    { accountId, clientOrderId, executions: batch, ...(includeParked ? { includeParked } : {}) },
    bookingSummary(batch, isTerminal(run.status)),
  );
  const executions = settleBatch(run.queue, batch, result).filter(
    ({ source }) => result.foreignSources?.includes(source) !== true,
  );
  run.cumulativeQuantity = result.cumulativeQuantity ?? run.cumulativeQuantity;
  run.terms = result.terms ?? run.terms;
  run.quarantined = result.quarantined ?? run.quarantined;
  showStatus(run, result.status ?? run.status, result.needsAttention ?? false);
  run.ledger = withExecutions(run.ledger, executions, run.status, run.rules, Date.now());
  run.ledger = withRefusedCancel(run.ledger, result.refusedCancel ?? 0, Date.now());
}

/** Returns when the request is recorded or waits for the end of an earlier one, so that the client can see it. */
async function requestCancel(run: OrderRun, attempt: number): Promise<OrderStatus> {
  run.ledger = withCancelRequest(run.ledger, attempt);
  const isKnown = (): boolean => {
    const { CANCEL } = run.ledger.attempts;
    return CANCEL.attempt >= attempt || CANCEL.state !== 'closed';
  };
  await condition(() => isKnown() || isTerminal(run.status) || isLong(run));
  return run.status;
}

/** Records a replacement, which is then sent to the venue. The client reads the outcome from the database. */
async function requestReplacement(
  run: OrderRun,
  { isOverdue, ...request }: SentReplacement,
): Promise<OrderStatus> {
  const { accountId, clientOrderId } = run.input.command.request;
  const { pending, unanswered } = await runActivity(
    run,
    'requestReplacement',
    { accountId, clientOrderId, ...request },
    replacementSummary(request),
  );
  if (pending !== undefined) {
    run.replacement = pending.terms;
    run.ledger =
      isOverdue !== undefined
        ? withOverdueReplacement(run.ledger, pending.attempt, Date.now(), isOverdue === 'unsent')
        : withReplacement(run.ledger, pending.attempt, run.rules, Date.now());
  }
  if (unanswered !== undefined) run.ledger = withOverdueReplacement(run.ledger, unanswered, Date.now());
  return run.status;
}
