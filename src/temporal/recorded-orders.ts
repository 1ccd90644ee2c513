import { WorkflowNotFoundError, type Client, type WorkflowHandle } from '@temporalio/client';
import { decodeArrayFromPayloads } from '@temporalio/common/internal/internal-non-workflow';
import type { orderWorkflow } from '../../workflows';
import { orderRunQuery, type OrderRunView, type OrderWorkflowInput } from '../../workflows/messages';
import type { AcceptOrderCommand, AcceptOrderResult } from '../contracts/order-messages';
import { orderWorkflowId, parseOrderWorkflowId, type OrderKey } from '../domain/order';
import { findInputFault } from '../domain/order-input';
import { callTemporal } from './connection';

/** What the workflow of an order remembers about its beginning. */
export interface RecordedOrder extends Pick<
  AcceptOrderResult,
  'code' | 'reason' | 'refusal' | 'route' | 'commission'
> {
  readonly command: AcceptOrderCommand;
  /** `open`: nothing was decided yet, or the workflow was ended by force. `silent`: it runs but doesn't answer. */
  readonly outcome: AcceptOrderResult['outcome'] | 'open' | 'silent';
}

interface StartedOrdersQuery {
  readonly taskQueue: string;
  readonly since: string;
  /** Time limit for each page. */
  readonly rpcTimeoutMs: number;
}

/**
 * Lists the orders whose workflows have started since then, newest first.
 * @throws {TemporalUnavailableError}
 */
export async function* listStartedOrders(
  client: Client,
  query: StartedOrdersQuery,
): AsyncGenerator<OrderKey> {
  for await (const workflowId of listStarted(client, 'orderWorkflow', query)) {
    const key = parseOrderWorkflowId(workflowId);
    if (key !== undefined) yield key;
  }
}

/** Lists the ids of the workflows of one type that have started since then. @throws {TemporalUnavailableError} */
export async function* listStarted(
  client: Client,
  type: 'orderWorkflow' | 'orderGroupWorkflow',
  { taskQueue, since, rpcTimeoutMs }: StartedOrdersQuery,
): AsyncGenerator<string> {
  const { namespace } = client.options;
  const query = `WorkflowType = '${type}' AND TaskQueue = '${taskQueue}' AND StartTime >= '${since}'`;
  let nextPageToken: Uint8Array = Buffer.alloc(0);
  do {
    const request = { namespace, query, nextPageToken };
    const page = await callTemporal(client, rpcTimeoutMs, 'the list of workflows', () =>
      client.workflowService.listWorkflowExecutions(request),
    );
    yield* page.executions.map(({ execution }) => execution?.workflowId ?? '');
    ({ nextPageToken } = page);
  } while (nextPageToken.length > 0);
}

/** Reads the input and the outcome of an order's latest run. Returns undefined if it has no run with a valid input. */
export async function findRecordedOrder(
  client: Client,
  rpcTimeoutMs: number,
  key: OrderKey,
): Promise<RecordedOrder | undefined> {
  const handle = client.workflow.getHandle<typeof orderWorkflow>(orderWorkflowId(key));
  const input = await readInput(client, rpcTimeoutMs, { workflowId: handle.workflowId });
  if (input === undefined) return undefined;
  const { command, carried } = input;
  if (carried !== undefined) return { command, ...carried.accepted };
  const { status } = await callTemporal(client, rpcTimeoutMs, 'the workflow', () => handle.describe());
  if (status.name === 'RUNNING') {
    const view = await askRun(client, rpcTimeoutMs, handle);
    return view === 'silent'
      ? { command, outcome: view }
      : { command, outcome: view.outcome ?? 'open', route: view.route, commission: view.commission };
  }
  if (status.name !== 'COMPLETED') return { command, outcome: 'open' };
  const result = await callTemporal(client, rpcTimeoutMs, 'its result', () => handle.result());
  return { command, ...result };
}

/** Reads the latest attempt of each venue command from an order's workflow. Returns undefined if none is running. */
export async function findRunningCommands(
  client: Client,
  rpcTimeoutMs: number,
  key: OrderKey,
): Promise<OrderRunView['commands'] | 'silent' | undefined> {
  const handle = client.workflow.getHandle<typeof orderWorkflow>(orderWorkflowId(key));
  try {
    const { status } = await callTemporal(client, rpcTimeoutMs, 'the workflow', () => handle.describe());
    if (status.name !== 'RUNNING') return undefined;
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return undefined;
    throw error;
  }
  const view = await askRun(client, rpcTimeoutMs, handle);
  return view === 'silent' ? view : view.commands;
}

function askRun(
  client: Client,
  rpcTimeoutMs: number,
  handle: WorkflowHandle<typeof orderWorkflow>,
): Promise<OrderRunView | 'silent'> {
  return callTemporal(client, rpcTimeoutMs, 'the query', () => handle.query(orderRunQuery)).catch(
    () => 'silent',
  );
}

/** Returns undefined if Temporal doesn't have the run, or its input is invalid. Without a `runId`, it reads the latest run. */
export async function readInput(
  client: Client,
  rpcTimeoutMs: number,
  execution: { readonly workflowId: string; readonly runId?: string },
): Promise<OrderWorkflowInput | undefined> {
  const { namespace, loadedDataConverter } = client.options;
  const { history } = await callTemporal(client, rpcTimeoutMs, 'the first event', () =>
    client.workflowService.getWorkflowExecutionHistory({
      namespace,
      execution,
      maximumPageSize: 1,
    }),
  ).catch((error: unknown) => {
    if (isNotFound(error)) return { history: undefined };
    throw error;
  });
  const start = history?.events?.[0]?.workflowExecutionStartedEventAttributes;
  if (start == null) return undefined;
  const [input] = await decodeArrayFromPayloads(loadedDataConverter, start.input?.payloads ?? null);
  return findInputFault(input, execution.workflowId) === undefined
    ? (input as OrderWorkflowInput)
    : undefined;
}

const GRPC_NOT_FOUND = 5;

function isNotFound(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === GRPC_NOT_FOUND;
}
