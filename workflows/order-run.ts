import { setCurrentDetails, upsertSearchAttributes, workflowInfo } from '@temporalio/workflow';
import { newLedger } from '../src/domain/command-ledger';
import { commandRules, type CommandRules } from '../src/domain/command-rules';
import type { Execution } from '../src/domain/execution';
import { isTerminal, type OrderStatus } from '../src/domain/order';
import { orderDetails } from '../src/domain/order-story/details';
import { afterProgress, type Dispatch } from '../src/domain/order-story/dispatch';
import { START_REASONS } from '../src/domain/order-story/start';
import { canBeCarried } from './execution-queue';
import { localFirst, type ActivityArgument, type ActivityName, type ActivityResult } from './local-first';
import { attentionAttribute, type CarriedOrder, type OrderWorkflowInput, type ShownStatus } from './messages';

/** A worker that takes a run over replays its whole history within one task. A replacement adds 19 events, and a fill 5. */
const MAX_EVENTS_PER_RUN = 500;

/** What changes during a run and is passed on to the next one as it is. */
type CarriedState = { -readonly [K in Exclude<keyof CarriedOrder, 'accepted' | 'queue'>]: CarriedOrder[K] };

/** The state of one run. It can be rebuilt from the history; the order itself is in PostgreSQL. */
export interface OrderRun extends CarriedState {
  readonly input: OrderWorkflowInput;
  readonly rules: CommandRules;
  accepted: CarriedOrder['accepted'] | undefined;
  readonly queue: Execution[];
  dispatch: Dispatch;
  /** Only shown in the details. */
  quarantined: string | undefined;
  signals: number;
  /** True while venue commands are being sent. */
  isSending: boolean;
  /** True once the run applies no more executions. */
  isClosing: boolean;
  /** Somebody has used Temporal's own cancellation, which has no effect. */
  isCancelMistaken: boolean;
  /** Settles when the latest database step has ended. */
  lastStep: Promise<unknown>;
}

export function createRun(input: OrderWorkflowInput): OrderRun {
  const { command, carried, sendWindowMs, answerTimeoutMs } = input;
  const { request, receivedAt, acceptBy, sendBy, expiresAt } = command;
  const receivedMs = Date.parse(receivedAt ?? acceptBy);
  const expiry = expiresAt === undefined ? {} : { expiresMs: Date.parse(expiresAt) };
  return {
    input,
    rules: commandRules(request, { sendWindowMs, answerTimeoutMs, receivedMs }),
    accepted: undefined,
    status: 'PENDING_NEW',
    cumulativeQuantity: '0',
    needsAttention: false,
    ledger: newLedger({ sendByMs: Date.parse(sendBy), ...expiry }),
    dispatch: 'unknown',
    cancel: undefined,
    terms: {},
    replacement: {},
    quarantined: undefined,
    signals: 0,
    isSending: false,
    isClosing: false,
    isCancelMistaken: false,
    lastStep: Promise.resolve(),
    ...carried,
    queue: [...(carried?.queue ?? [])],
  };
}

/**
 * Runs an activity that reads or changes the order in the database, when the previous one has ended. Two local activities
 * at the same time could end in another order when the history is replayed, which would stop the workflow.
 */
export function runActivity<N extends ActivityName>(
  run: OrderRun,
  name: N,
  argument: ActivityArgument<N>,
  summary: string,
): Promise<ActivityResult<N>> {
  const step = run.lastStep.then(() => localFirst(name, argument, summary, true));
  run.lastStep = step.catch(() => undefined);
  return step;
}

/** The input of the next run. */
export function nextInput(run: OrderRun, accepted: CarriedOrder['accepted']): OrderWorkflowInput {
  const { status, cumulativeQuantity, needsAttention, ledger, cancel, terms, replacement, queue } = run;
  const state = { status, cumulativeQuantity, needsAttention, ledger, cancel, terms, replacement };
  const { startReason, ...input } = run.input;
  return {
    startReason: START_REASONS.long,
    ...input,
    carried: { accepted, ...state, dispatch: run.dispatch, queue },
  };
}

export function isFinished(run: OrderRun): boolean {
  const done = run.accepted?.outcome !== 'accepted' || isTerminal(run.status);
  return done && run.queue.length === 0;
}

/** True if the order had ended, so that no commands are sent, and is open after all. */
export function isOpenAgain(run: OrderRun): boolean {
  const isOpen = run.accepted?.outcome === 'accepted' && !isTerminal(run.status);
  return isOpen && !run.isSending && !isLong(run);
}

/** True if the history is so long that the run must continue as new soon. */
export function isLong(run: OrderRun): boolean {
  const { continueAsNewSuggested, historyLength } = workflowInfo();
  return (
    continueAsNewSuggested || run.signals >= run.input.maxSignalsPerRun || historyLength >= MAX_EVENTS_PER_RUN
  );
}

export function canContinueAsNew(run: OrderRun): boolean {
  return isLong(run) && !run.isSending && canBeCarried(run.queue);
}

/** Takes over the order's state, and shows it in the Temporal UI: as a search attribute and in the details. */
export function showStatus(run: OrderRun, status: OrderStatus, needsAttention = run.needsAttention): void {
  const attention = attentionFor(status, needsAttention);
  const isChanged = attention !== attentionFor(run.status, run.needsAttention);
  run.status = status;
  run.needsAttention = needsAttention;
  run.dispatch = afterProgress(run.dispatch, run);
  const value = attention === 'REFUSED' ? shownStatus(run) : attention;
  if (isChanged) upsertSearchAttributes([{ key: attentionAttribute, value }]);
  showDetails(run);
}

/** A run without a decision ends like a refused one, but a retry can still trade. */
export function shownStatus({ accepted, status }: OrderRun): ShownStatus {
  return accepted?.outcome === 'undecided' && status === 'REFUSED' ? 'UNDECIDED' : status;
}

const CANCEL_ADVICE =
  '*Request Cancellation* has no effect on an order. Cancel it in the console, or with `POST /v1/orders/{clientOrderId}/cancel`.';

export function showDetails(run: OrderRun): void {
  const { input, accepted, cumulativeQuantity } = run;
  const paragraphs = orderDetails({
    request: { ...input.command.request, ...run.terms },
    accepted,
    status: shownStatus(run),
    cumulativeQuantity,
    needsAttention: run.needsAttention,
    quarantined: run.quarantined,
    dispatch: afterProgress(run.dispatch, run),
    consoleUrl: input.consoleUrl,
  });
  // Temporal gives such a run neither a summary nor fixed details.
  if (workflowInfo().continuedFromExecutionRunId !== undefined) paragraphs.push(START_REASONS.long);
  if (run.isCancelMistaken) paragraphs.push(CANCEL_ADVICE);
  setCurrentDetails(paragraphs.join('\n\n'));
}

const UNUSUAL: ReadonlySet<OrderStatus> = new Set(['UNACKNOWLEDGED', 'REFUSED', 'REJECTED', 'EXPIRED']);

/** The value of the search attribute. Each change costs another write in Temporal's database, so most orders have none. */
function attentionFor(status: OrderStatus, needsAttention: boolean): OrderStatus | 'ATTENTION' | null {
  if (UNUSUAL.has(status)) return status;
  return needsAttention ? 'ATTENTION' : null;
}
