import type { Client, WorkflowExecutionInfo } from '@temporalio/client';
import { decodeArrayFromPayloads } from '@temporalio/common/internal/internal-non-workflow';
import type { temporal } from '@temporalio/proto';
import { executionsSignal, type CarriedOrder } from '../../workflows/messages';
import type { Execution } from '../domain/execution';
import { callTemporal } from './connection';
import { PlainPayloadError } from './payload-encryption';

type HistoryEvent = temporal.api.history.v1.IHistoryEvent;
type Payloads = temporal.api.common.v1.IPayloads;

/** A worker that was away for longer than this is an outage after which the topic of executions has to be read again. */
const MAX_RUNS = 10_000;

/** The input of a run that has continued another one; `queue` is what that one had not applied. */
interface ContinuedInput {
  readonly carried?: Pick<CarriedOrder, 'queue'>;
  readonly queue?: readonly Execution[];
}

/** The task queue belongs to one installation, so others in the same namespace keep their runs to themselves. */
interface Queue {
  readonly taskQueue: string;
  readonly rpcTimeoutMs: number;
}

/**
 * Returns the executions that each order's run had received when it was ended by force: somebody terminated it, or its history
 * was too long. Runs that ended by themselves have applied everything.
 * @throws {TemporalUnavailableError}
 */
export async function* findForciblyEndedRuns(
  client: Client,
  { taskQueue, rpcTimeoutMs }: Queue,
  since: Date,
): AsyncGenerator<readonly Execution[]> {
  const query = `TaskQueue = '${taskQueue}' AND WorkflowType IN ('orderWorkflow', 'lateExecutionsWorkflow') AND ExecutionStatus IN ('Terminated', 'Failed', 'TimedOut') AND CloseTime >= '${since.toISOString()}'`;
  const runs = await callTemporal(client, rpcTimeoutMs, 'the list of runs', async () => {
    const found: WorkflowExecutionInfo[] = [];
    for await (const run of client.workflow.list({ query })) {
      if (found.push(run) > MAX_RUNS) throw new Error(`more than ${MAX_RUNS} runs were ended by force`);
    }
    return found;
  });
  for (const { workflowId, runId } of runs) yield executionsOf(client, rpcTimeoutMs, { workflowId, runId });
}

async function executionsOf(
  client: Client,
  rpcTimeoutMs: number,
  run: { readonly workflowId: string; readonly runId: string },
): Promise<readonly Execution[]> {
  const handle = client.workflow.getHandle(run.workflowId, run.runId);
  const { events } = await callTemporal(client, rpcTimeoutMs, 'the history', () => handle.fetchHistory());
  const received: (readonly Execution[])[] = [];
  for (const event of events ?? []) received.push(await executionsIn(event, client));
  return received.flat();
}

/** The executions in one event of a history: those of a signal, or those that a run took over from the one before. */
async function executionsIn(
  {
    workflowExecutionStartedEventAttributes: start,
    workflowExecutionSignaledEventAttributes: signal,
  }: HistoryEvent,
  { options }: Client,
): Promise<readonly Execution[]> {
  const firstValue = async (payloads: Payloads | null | undefined): Promise<unknown> =>
    (await decodeArrayFromPayloads(options.loadedDataConverter, payloads?.payloads ?? null))[0];
  if (signal?.signalName === executionsSignal.name) {
    return firstValue(signal.input).catch(withoutForged) as Promise<readonly Execution[]>;
  }
  if (start == null) return [];
  const input = (await firstValue(start.input)) as ContinuedInput | undefined;
  return input?.carried?.queue ?? input?.queue ?? [];
}

/** A forged signal never had an effect, and must not keep the real ones from being delivered again. */
function withoutForged(error: unknown): readonly Execution[] {
  if (error instanceof PlainPayloadError) return [];
  throw error;
}
