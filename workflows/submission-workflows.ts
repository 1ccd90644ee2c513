import {
  ActivityFailure,
  ApplicationFailure,
  CancellationScope,
  condition,
  continueAsNew,
  proxyActivities,
  setCurrentDetails,
  setHandler,
  TimeoutFailure,
  workflowInfo,
} from '@temporalio/workflow';
import type { SubmissionActivities } from '../activities';
import type {
  Caller,
  FollowCommand,
  FollowResult,
  FoundCancel,
  PlaceResult,
  Postponed,
  SubmissionKind,
  SubmissionResult,
} from '../src/contracts/submissions';
import { markdownCode } from '../src/domain/markdown';
import { wakeSignal } from './messages';

/** A round has about eleven events, so the history stays short however long an order rests. */
const MAX_ROUNDS = 30;
/** Temporal limits the summary of a timer to 400 bytes. */
const MAX_REASON_LENGTH = 160;

/** Each pause is twice as long as the one before. The end of an open order is signalled, so its timer is only a fallback. */
const PAUSES = {
  postponed: { firstMs: 200, maxMs: 15_000 },
  open: { firstMs: 2_000, maxMs: 300_000 },
} as const;

/** The workflow repeats an attempt itself, so that each one knows about a cancel. One that waits through an outage is dropped. */
const { placeSubmission, followSubmission } = proxyActivities<SubmissionActivities>({
  scheduleToStartTimeout: 5_000,
  startToCloseTimeout: 20_000,
  retry: { maximumAttempts: 1 },
});

/** The state of a submission, which a run passes on to the next one. */
interface Progress {
  readonly startedAt: string;
  mayBePlaced: boolean;
  isCancelled: boolean;
  /** The number of pauses since the last news. */
  pauses: number;
  accepted?: { readonly result: SubmissionResult; readonly awaited: FollowCommand['awaited'] };
}

type Round =
  | Postponed
  | Extract<FollowResult, { outcome: 'open' }>
  | { readonly outcome: 'done'; readonly result: SubmissionResult };

/** Public: places an order, and returns what `POST /v1/orders` answers. See docs/temporal.md. */
export function submitOrder(input: unknown, carried?: Progress): Promise<SubmissionResult> {
  return submit('order', input, carried);
}

/** Public: the same for `POST /v1/order-groups`. */
export function submitOrderGroup(input: unknown, carried?: Progress): Promise<SubmissionResult> {
  return submit('group', input, carried);
}

/**
 * Repeats the request until its outcome is known. The answer is stored under its key in PostgreSQL, so the workflow can be reset or
 * started again at any time. Cancelling doesn't end it: the caller has to learn what was traded.
 */
function submit(kind: SubmissionKind, input: unknown, carried?: Progress): Promise<SubmissionResult> {
  const { continuedFromExecutionRunId, startTime } = workflowInfo();
  const first = { startedAt: startTime.toISOString(), mayBePlaced: false, isCancelled: false, pauses: 0 };
  const progress: Progress = (continuedFromExecutionRunId === undefined ? undefined : carried) ?? first;
  let isWoken = false;
  setHandler(wakeSignal, () => {
    isWoken = true;
  });
  CancellationScope.current().cancelRequested.catch(() => {
    noteCancel(progress);
    isWoken = true;
  });
  return CancellationScope.nonCancellable(async () => {
    // A cancel that arrives together with the start goes first.
    await condition(() => true);
    for (let rounds = 0; rounds < MAX_ROUNDS; rounds += 1) {
      isWoken = false;
      const round = await (progress.accepted
        ? follow(progress, progress.accepted, input)
        : place(progress, kind, input));
      const details = describe(round, progress);
      setCurrentDetails(details);
      if (round.outcome === 'done') return round.result;
      const { firstMs, maxMs } = PAUSES[round.outcome];
      // Submissions that were postponed together don't come back together.
      const pauseMs = Math.min(firstMs * 2 ** progress.pauses, maxMs) * (1 - Math.random() / 4);
      progress.pauses += 1;
      await condition(() => isWoken, Math.round(pauseMs), { summary: details });
    }
    return continueAsNew(input, progress);
  });
}

async function place(progress: Progress, kind: SubmissionKind, input: unknown): Promise<Round> {
  const { startedAt, mayBePlaced, isCancelled } = progress;
  let placed: PlaceResult & FoundCancel;
  try {
    placed = await placeSubmission({ kind, input, caller: caller(), startedAt, mayBePlaced, isCancelled });
  } catch (error) {
    const cause = causeOf(error);
    if (!mayBePlaced) requireSubmissionQueue(cause);
    progress.mayBePlaced ||= !(cause instanceof TimeoutFailure && cause.timeoutType === 'SCHEDULE_TO_START');
    return postponedBy(cause);
  }
  progress.mayBePlaced = true;
  if (placed.isCancelled) noteCancel(progress);
  if (placed.outcome === 'postponed') return placed;
  if (placed.outcome === 'invalid')
    throw ApplicationFailure.nonRetryable(placed.problem.detail, placed.problem.code, placed.problem);
  const { result, awaited } = placed;
  if (awaited === undefined) return { outcome: 'done', result };
  progress.accepted = { result, awaited };
  progress.pauses = 0;
  return follow(progress, progress.accepted, input);
}

async function follow(
  progress: Progress,
  { result, awaited }: NonNullable<Progress['accepted']>,
  input: unknown,
): Promise<Round> {
  const { isCancelled } = progress;
  const found: FollowResult & FoundCancel = await followSubmission({
    awaited,
    caller: caller(),
    isCancelled,
    // It is valid, because it was accepted.
    cancelsExits: (input as { readonly cancels?: string }).cancels === 'group',
  }).catch((error: unknown) => postponedBy(causeOf(error)));
  if (found.isCancelled) noteCancel(progress);
  if (found.outcome !== 'ended') return found;
  return { outcome: 'done', result: { ...result, ...found.ended } };
}

/** It changes only inputs and the length of timers, which a replay doesn't compare. So it needs no patch. */
function noteCancel(progress: Progress): void {
  progress.isCancelled = true;
  progress.pauses = 0;
}

function caller(): Caller {
  const { parent, workflowId, firstExecutionRunId } = workflowInfo();
  return {
    workflowId: parent?.workflowId ?? workflowId,
    runId: firstExecutionRunId,
    ...(parent && { parent: { workflowId: parent.workflowId, runId: parent.runId } }),
  };
}

function causeOf(error: unknown): Error {
  if (!(error instanceof ActivityFailure)) throw error;
  return error.cause ?? error;
}

/** Tekil's other workers have this workflow as well, but not its activities. */
function requireSubmissionQueue(cause: Error): void {
  if (!(cause instanceof ApplicationFailure) || cause.type !== 'NotFoundError') return;
  const message = 'taskQueue must be "tekil-submissions", or what TEMPORAL_SUBMISSION_TASK_QUEUE says';
  throw ApplicationFailure.nonRetryable(message, 'INVALID_REQUEST');
}

function postponedBy(cause: Error): Postponed {
  const reason = cause instanceof TimeoutFailure ? 'order-api has not answered' : cause.message;
  return { outcome: 'postponed', reason };
}

/** For the Temporal UI, which reads it as Markdown. A reason may contain an id, so it is shown as code. */
function describe(round: Round, { isCancelled }: Progress): string {
  switch (round.outcome) {
    case 'done':
      return `answered ${round.result.status}`;
    case 'open':
      return `${round.status}; waits for ${isCancelled ? 'the cancel' : 'the end'}`;
    case 'postponed':
      return `will try again: ${markdownCode(round.reason.slice(0, MAX_REASON_LENGTH))}`;
  }
}
