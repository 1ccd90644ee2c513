import type { Client } from '@temporalio/client';
import { LineBudget } from '../platform/line-budget';
import type { Logger } from '../platform/logger';
import { callTemporal, isNotFound } from './connection';
import type { RunId } from './run-history';

/** Half of the time that an activity of a submission has. */
const MAX_TIMEOUT_MS = 10_000;
/** A parent has one more run for each reset. */
const MAX_RUNS = 100;
/** A cancel is lost only just before the end. This is Temporal's largest page, and a page never splits the commands of a task. */
const LAST_EVENTS = 256;
const MAX_CACHED_RUNS = 5_000;

interface RunState {
  readonly isClosed: boolean;
  /** Empty unless the run was reset. */
  readonly resetRunId: string;
}

/**
 * Finds the cancels that Temporal drops: it delivers none for a run that has closed, so a parent that cancels its child and ends
 * at once leaves only the request in its history.
 *
 * A parent close policy can't replace this, because it would also cancel at a reset. The cost is a call to Temporal in each activity
 * of a child submission.
 */
export class ParentCancels {
  readonly #client: Client;
  readonly #timeoutMs: number;
  readonly #logger: Logger;
  readonly #lines = new LineBudget();
  /** The history of a closed run never changes, so it is read once for all its children. */
  readonly #cancelledByRun = new Map<string, Promise<ReadonlySet<string>>>();
  /** A description lists all children and locks their parent, so those that ask at the same time share one. */
  readonly #describing = new Map<string, Promise<RunState>>();

  constructor(client: Client, rpcTimeoutMs: number, logger: Logger) {
    this.#client = client;
    this.#timeoutMs = Math.min(rpcTimeoutMs, MAX_TIMEOUT_MS);
    this.#logger = logger;
  }

  /** True if the parent had asked to cancel this workflow, and has closed. A parent that can't be read cancels nothing. */
  async wasRequested(parent: RunId, workflowId: string): Promise<boolean> {
    try {
      return await callTemporal(this.#client, this.#timeoutMs, 'the question', () =>
        this.#search(parent, workflowId),
      );
    } catch (error) {
      // An order can rest for longer than Temporal keeps its parent.
      if (!isNotFound(error) && this.#lines.take('failure'))
        this.#logger.warn(
          { err: error, workflowId, parent },
          'the parent of a submission could not be read, so its cancel may be missed',
        );
      return false;
    }
  }

  async #search(parent: RunId, workflowId: string): Promise<boolean> {
    let { runId } = parent;
    for (let runs = 0; runs < MAX_RUNS; runs += 1) {
      const execution = { ...parent, runId };
      const run = await this.#stateOf(execution);
      if (!run.isClosed) return false;
      if ((await this.#cancelledBy(execution)).has(workflowId)) return true;
      // The run after a reset takes over the children, which still name the old one.
      runId = run.resetRunId;
      if (runId === '') return false;
    }
    throw new Error(`the parent was reset ${MAX_RUNS} times or more`);
  }

  #stateOf(run: RunId): Promise<RunState> {
    const calls = this.#describing;
    const call = calls.get(run.runId) ?? readState(this.#client, run).finally(() => calls.delete(run.runId));
    calls.set(run.runId, call);
    return call;
  }

  #cancelledBy(run: RunId): Promise<ReadonlySet<string>> {
    const cache = this.#cancelledByRun;
    const cached = cache.get(run.runId);
    if (cached !== undefined) return cached;
    const [oldest] = cache.keys();
    if (oldest !== undefined && cache.size >= MAX_CACHED_RUNS) cache.delete(oldest);
    const reading = readLastCancels(this.#client, run);
    cache.set(run.runId, reading);
    reading.catch(() => cache.delete(run.runId));
    return reading;
  }
}

/** A handle would decode the parent's memo, for which Tekil may have no key. */
async function readState({ workflowService, options }: Client, execution: RunId): Promise<RunState> {
  const run = await workflowService.describeWorkflowExecution({ namespace: options.namespace, execution });
  return {
    isClosed: run.workflowExecutionInfo?.closeTime != null,
    resetRunId: run.workflowExtendedInfo?.resetRunId ?? '',
  };
}

/** Returns the ids of the workflows that a run has asked to cancel near its end. */
async function readLastCancels(client: Client, execution: RunId): Promise<ReadonlySet<string>> {
  const { history } = await client.workflowService.getWorkflowExecutionHistoryReverse({
    namespace: client.options.namespace,
    execution,
    maximumPageSize: LAST_EVENTS,
  });
  const cancelled = new Set<string>();
  for (const event of (history?.events ?? []).toReversed()) {
    const target = event.requestCancelExternalWorkflowExecutionInitiatedEventAttributes?.workflowExecution;
    if (target?.workflowId != null) cancelled.add(target.workflowId);
    // A new child can have the id of one that was cancelled before.
    const childId = event.startChildWorkflowExecutionInitiatedEventAttributes?.workflowId;
    if (childId != null) cancelled.delete(childId);
  }
  return cancelled;
}
