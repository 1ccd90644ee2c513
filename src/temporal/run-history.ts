import type { Client } from '@temporalio/client';
import { decodeArrayFromPayloads } from '@temporalio/common/internal/internal-non-workflow';
import { temporal } from '@temporalio/proto';
import {
  cancelAttemptOf,
  cancelUpdate,
  executionsSignal,
  type CarriedOrder,
  type OrderWorkflowInput,
} from '../../workflows/messages';
import type { AcceptOrderCommand, Sender } from '../contracts/order-messages';
import { isExecution, type Execution } from '../domain/execution';
import { findInputFault } from '../domain/order-input';
import { callTemporal } from './connection';
import { PlainPayloadError } from './payload-encryption';

/** What the history of a run says without its workflow code. Whoever can reach Temporal can have written any value into it. */

export type HistoryEvent = temporal.api.history.v1.IHistoryEvent;
type Payloads = temporal.api.common.v1.IPayloads | null | undefined;

export interface RunId {
  readonly workflowId: string;
  readonly runId: string;
}

/** The input of either workflow of an order; `queue` is what the run before had not applied. */
type RunInput = Partial<OrderWorkflowInput> & { readonly queue?: readonly Execution[] };

/** A history has up to 50 MB, in many pages. */
const HISTORY_TIMEOUT_MS = 30_000;

/** @throws {TemporalUnavailableError} */
export async function readHistory(client: Client, { workflowId, runId }: RunId): Promise<HistoryEvent[]> {
  const handle = client.workflow.getHandle(workflowId, runId);
  const { events } = await callTemporal(client, HISTORY_TIMEOUT_MS, 'the history', () =>
    handle.fetchHistory(),
  );
  return events ?? [];
}

const { WorkflowTaskFailedCause: Cause } = temporal.api.enums.v1;

/** The server fails a task for these reasons although the worker has done nothing wrong. */
const NOT_THE_WORKERS: ReadonlySet<unknown> = new Set([
  Cause.WORKFLOW_TASK_FAILED_CAUSE_UNHANDLED_COMMAND,
  Cause.WORKFLOW_TASK_FAILED_CAUSE_RESET_STICKY_TASK_QUEUE,
  Cause.WORKFLOW_TASK_FAILED_CAUSE_FORCE_CLOSE_COMMAND,
  Cause.WORKFLOW_TASK_FAILED_CAUSE_FAILOVER_CLOSE_COMMAND,
  Cause.WORKFLOW_TASK_FAILED_CAUSE_RESET_WORKFLOW,
]);

/** Returns the events after the last task that a worker has completed. */
export function sinceLastTask(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  return events.slice(
    events.findLastIndex((event) => event.workflowTaskCompletedEventAttributes != null) + 1,
  );
}

/** Returns the causes of the failures since the last completed task. Temporal records only those of first attempts. */
export function recordedFailures(events: readonly HistoryEvent[]): string[] {
  return sinceLastTask(events).flatMap(({ workflowTaskFailedEventAttributes: failed }) =>
    failed == null || NOT_THE_WORKERS.has(failed.cause) ? [] : [failed.failure?.message ?? 'unknown'],
  );
}

/** True if the SDK's message about a failed task blames the workflow's code, and neither the connection nor a lack of time. */
export function isFailureOfCode(cause: string): boolean {
  return /^Workflow activation completion failed|TMPRL1100/.test(cause) && !cause.includes('TMPRL1101');
}

/** Returns true if every payload that the workflow has received can be decoded. */
export async function isDecodable(client: Client, events: readonly HistoryEvent[]): Promise<boolean> {
  try {
    for (const event of events) await firstValue(client, messageIn(event) ?? activityResultIn(event));
    return true;
  } catch {
    return false;
  }
}

/** The input of the run, of a signal or of an update. */
function messageIn(event: HistoryEvent): Payloads {
  return (
    event.workflowExecutionStartedEventAttributes?.input ??
    event.workflowExecutionSignaledEventAttributes?.input ??
    updateIn(event)?.input?.args
  );
}

function updateIn(event: HistoryEvent): temporal.api.update.v1.IRequest | null | undefined {
  return event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest;
}

/** The result of a regular or a local activity. */
function activityResultIn(event: HistoryEvent): Payloads {
  return (
    event.activityTaskCompletedEventAttributes?.result ??
    event.markerRecordedEventAttributes?.details?.['result']
  );
}

/** Returns the executions that a run has received: in signals, and from the run before. */
export async function receivedExecutions(
  client: Client,
  events: readonly HistoryEvent[],
): Promise<Execution[]> {
  const input = await inputOf(client, events).catch(withoutForged);
  const received: unknown[] = [input?.carried?.queue ?? input?.queue];
  for (const { workflowExecutionSignaledEventAttributes: signal } of events) {
    if (signal?.signalName === executionsSignal.name)
      received.push(await firstValue(client, signal.input).catch(withoutForged));
  }
  // Anything else may be the very reason why the run has stopped.
  return received.flat().filter(isExecution);
}

/** A forged payload never had an effect, and must not keep the real ones from being delivered again. */
function withoutForged(error: unknown): undefined {
  if (error instanceof PlainPayloadError) return undefined;
  throw error;
}

/** Returns the cancel requests that a run has taken, and the one that it has from the run before. */
export async function takenCancels(
  client: Client,
  events: readonly HistoryEvent[],
): Promise<CarriedOrder['cancel'][]> {
  const updates = events.flatMap((event) => updateIn(event) ?? []);
  const cancels = updates
    .filter(({ input }) => input?.name === cancelUpdate.name)
    .map(async ({ input, meta }) => {
      const sentBy = (await firstValue(client, input?.args)) as Sender | undefined;
      return { attempt: cancelAttemptOf(meta?.updateId ?? undefined), ...(sentBy && { sentBy }) };
    });
  return [(await inputOf(client, events))?.carried?.cancel, ...(await Promise.all(cancels))];
}

/** Returns the request for the order if it is valid, and the run has recorded no decision about it. */
export async function undecidedCommand(
  client: Client,
  { workflowId }: RunId,
  events: readonly HistoryEvent[],
): Promise<AcceptOrderCommand | undefined> {
  const input = await inputOf(client, events);
  const isDecided = input?.carried !== undefined || events.some((event) => activityResultIn(event) != null);
  return isDecided || findInputFault(input, workflowId) !== undefined ? undefined : input?.command;
}

async function inputOf(client: Client, [first]: readonly HistoryEvent[]): Promise<RunInput | undefined> {
  return (await firstValue(client, first?.workflowExecutionStartedEventAttributes?.input)) ?? undefined;
}

async function firstValue({ options }: Client, payloads: Payloads): Promise<unknown> {
  return (await decodeArrayFromPayloads(options.loadedDataConverter, payloads?.payloads ?? null))[0];
}
