import {
  ActivityFailure,
  ApplicationFailure,
  condition,
  log,
  proxyActivities,
  proxyLocalActivities,
  workflowInfo,
} from '@temporalio/workflow';
import type { Activities } from '../activities';
import { MAX_SUMMARY_LENGTH } from '../src/domain/order-story/steps';

const LOCAL_TIMEOUT_MS = 2_000;
/**
 * A local activity gets at most this share of the workflow task's time limit. At 80 %, the SDK would end the task without a command.
 * A replay can merge such a task with the next one, and then has another clock and another order of events.
 */
const LOCAL_SHARE_OF_TASK = 0.4;
const REGULAR_TIMEOUT_MS = 10_000;

/** No limit on the attempts: an order must never lose a step. */
const REGULAR_OPTIONS = {
  startToCloseTimeout: REGULAR_TIMEOUT_MS,
  retry: { initialInterval: 200, backoffCoefficient: 2, maximumInterval: 5_000 },
} as const;

export type ActivityName = keyof Activities;
export type ActivityArgument<N extends ActivityName> = Parameters<Activities[N]>[0];
export type ActivityResult<N extends ActivityName> = Awaited<ReturnType<Activities[N]>>;

/**
 * Runs an activity as a local one first. That is fast, because it runs inside the workflow task, but the Temporal UI
 * shows it only afterwards. If it fails, the activity runs again as a regular one, and the UI shows its attempts, its last
 * failure and its next retry. The activity may therefore run twice and must be idempotent.
 * @param resumesLast is needed if the workflow does something else meanwhile, see `yieldToOthers`
 */
export async function localFirst<N extends ActivityName>(
  name: N,
  argument: ActivityArgument<N>,
  description: string,
  resumesLast = false,
): Promise<ActivityResult<N>> {
  const summary = description.slice(0, MAX_SUMMARY_LENGTH);
  const local = proxyLocalActivities<Activities>({
    startToCloseTimeout: Math.min(
      LOCAL_TIMEOUT_MS,
      Math.floor(workflowInfo().taskTimeoutMs * LOCAL_SHARE_OF_TASK),
    ),
    retry: { maximumAttempts: 1 },
    summary,
  });
  const runLocally = local[name] as (argument: ActivityArgument<N>) => Promise<ActivityResult<N>>;
  try {
    const result = runLocally(argument);
    // eslint-disable-next-line typescript/no-misused-promises -- `finally` does wait for a promise
    return await (resumesLast ? result.finally(yieldToOthers) : result);
  } catch (error) {
    if (isNonRetryable(error)) throw error;
    log.warn('a local activity failed and is retried as a regular one', {
      activity: name,
      error: String(error),
    });
  }
  const regular = proxyActivities<Activities>({ ...REGULAR_OPTIONS, summary });
  const runVisibly = regular[name] as (argument: ActivityArgument<N>) => Promise<ActivityResult<N>>;
  return runVisibly(argument);
}

/** More than the longest chain of conditions that one event unblocks in an order's workflow. */
const YIELD_ROUNDS = 8;

/**
 * Lets everything else that can run go first, without a trace in the history. A local activity that outlives its workflow task ends
 * after the events of the next task were handled, but a replay delivers both together. The commands that follow would then change
 * places, which stops the workflow.
 */
async function yieldToOthers(): Promise<void> {
  for (let round = 0; round < YIELD_ROUNDS; round += 1) {
    // The SDK checks a condition at once, and again when no promise is left to continue.
    let checks = 0;
    await condition(() => (checks += 1) > 1);
  }
}

function isNonRetryable(error: unknown): boolean {
  const cause = error instanceof ActivityFailure ? error.cause : error;
  return cause instanceof ApplicationFailure && cause.nonRetryable === true;
}
