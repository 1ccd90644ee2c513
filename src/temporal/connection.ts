import { join } from 'node:path';
import {
  ApplicationFailure,
  Client,
  Connection,
  defaultGrpcRetryOptions,
  makeGrpcRetryInterceptor,
  ServiceError,
  WorkflowExecutionAlreadyStartedError,
  WorkflowNotFoundError,
  type TLSConfig,
} from '@temporalio/client';
import type { DataConverter, PayloadCodec } from '@temporalio/common';
import { SERVER_WAIT_MS } from '../platform/lifecycle';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { pollUntil } from '../platform/repeat';
import { KIND, substep } from '../platform/tracing';
import { TemporalUnavailableError } from './interfaces';

const RETRY_INTERVAL_MS = 500;
/** gRPC would let the pause between two attempts to connect grow to two minutes, and fails every call during it. */
const MAX_RECONNECT_PAUSE_MS = 1_000;

/**
 * A connection to a frozen member stays open, so only an unanswered ping ends it: after 16 s, and not the SDK's 45 s. The server
 * closes connections that ping more often than every 10 s. It gets as long to answer as Kafka and PostgreSQL get by default.
 */
export const KEEP_ALIVE = { intervalMs: 11_000, timeoutMs: 5_000 };

/** The address of Temporal, and how to connect to it. */
export interface TemporalServer {
  readonly address: string;
  readonly namespace: string;
  /** Unset: without TLS. */
  readonly tls?: TLSConfig;
  readonly apiKey?: string;
  /** Unset: what Tekil stores in Temporal isn't encrypted. */
  readonly codec?: PayloadCodec;
}

export interface TemporalClient {
  readonly client: Client;
  readonly close: () => Promise<void>;
}

type Interceptor = ReturnType<typeof makeGrpcRetryInterceptor>;
type Call = ReturnType<Parameters<Interceptor>[1]>;

/** Makes the SDK's retries, and counts each attempt. The SDK's own metrics miss the refusals of a rate limit. */
function countedRetries(metrics: Metrics | undefined): Interceptor {
  const defaults = defaultGrpcRetryOptions();
  return makeGrpcRetryInterceptor({
    ...defaults,
    retryableDecider: (attempt, status) => {
      const isLimited = UNAVAILABLE_CODES[status.code] === 'RESOURCE_EXHAUSTED';
      metrics?.temporalCalls.inc({ outcome: isLimited ? 'limited' : 'other' });
      return defaults.retryableDecider(attempt, status);
    },
  });
}

/**
 * Repeats calls as the SDK does. Its timer would throw an uncaught error if the connection was closed during the pause, as when a
 * command gives up while other calls are under way. Such a call is cancelled instead.
 */
function retryWhileOpen(retry: Interceptor): Interceptor {
  return (options, nextCall) => {
    let call: Call | undefined;
    return retry(options, (same) => {
      try {
        call = nextCall(same);
        return call;
      } catch (error) {
        if (call === undefined) throw error;
        return cancelledCall(String(error));
      }
    });
  };
}

const GRPC_CANCELLED = 1;

/** It has only what a retry uses. */
function cancelledCall(details: string): Call {
  const call: Pick<Call, 'start' | 'sendMessage' | 'halfClose'> = {
    start: (metadata, listener) => {
      // The metadata of the request may have an API key, and an error is logged.
      metadata.remove('authorization');
      // eslint-disable-next-line typescript/no-unsafe-enum-assignment -- the SDK doesn't export gRPC's enum
      listener?.onReceiveStatus?.({ code: GRPC_CANCELLED, details, metadata });
    },
    sendMessage: () => undefined,
    halfClose: () => undefined,
  };
  return call as Call;
}

/** Connects a process without a worker. Waits until the server answers, up to a time limit. */
export async function connectClient(
  target: TemporalServer,
  logger: Logger,
  { timeoutMs, metrics }: { readonly timeoutMs?: number; readonly metrics?: Metrics } = {},
): Promise<TemporalClient> {
  const connect = async (): Promise<Connection> => {
    const attempt = Connection.lazy({
      ...serverOptions(target),
      connectTimeout: RETRY_INTERVAL_MS * 4,
      interceptors: [retryWhileOpen(countedRetries(metrics))],
      channelArgs: {
        'grpc.keepalive_time_ms': KEEP_ALIVE.intervalMs,
        'grpc.keepalive_timeout_ms': KEEP_ALIVE.timeoutMs,
        'grpc.max_reconnect_backoff_ms': MAX_RECONNECT_PAUSE_MS,
      },
    });
    try {
      await attempt.ensureConnected();
      return attempt;
    } catch (error) {
      // `Connection.connect` would leave a channel behind that keeps connecting.
      await attempt.close();
      throw error;
    }
  };
  const connection = await retryConnecting(target, logger, connect, timeoutMs);
  return {
    client: new Client({ connection, namespace: target.namespace, dataConverter: dataConverterOf(target) }),
    close: () => connection.close(),
  };
}

/** Encrypts what is stored in Temporal, if there is a codec. */
export function dataConverterOf({ codec }: TemporalServer): DataConverter {
  if (codec === undefined) return {};
  return { payloadCodecs: [codec], failureConverterPath: join(__dirname, 'encrypted-failures') };
}

/** The part of the connection options that both kinds of client share. */
export function serverOptions({ address, tls, apiKey }: TemporalServer): {
  address: string;
  tls?: TLSConfig;
  apiKey?: string;
} {
  return { address, ...(tls === undefined ? {} : { tls }), ...(apiKey === undefined ? {} : { apiKey }) };
}

/** Calls `connect` until the server answers, up to a time limit. */
export async function retryConnecting<T extends object>(
  target: TemporalServer,
  logger: Logger,
  connect: () => Promise<T>,
  timeoutMs = SERVER_WAIT_MS,
): Promise<T> {
  const { address } = target;
  let cause: unknown;
  const tryOnce = async (): Promise<T | undefined> => {
    try {
      return await connect();
    } catch (error) {
      cause = error;
      logger.warn({ err: error, address }, 'waiting for Temporal');
      return undefined;
    }
  };
  const limits = { timeoutMs, intervalMs: RETRY_INTERVAL_MS };
  const connected = await pollUntil(tryOnce, limits);
  if (connected !== undefined) return connected;
  throw new Error(`Temporal at ${address} did not answer within ${timeoutMs} ms`, { cause });
}

/** gRPC status codes that mean Temporal is unavailable. The call may be repeated. */
const UNAVAILABLE_CODES: Readonly<Record<number, string>> = {
  1: 'CANCELLED',
  2: 'UNKNOWN',
  4: 'DEADLINE_EXCEEDED',
  8: 'RESOURCE_EXHAUSTED',
  // The workflow's last task has failed. It accepts updates again after the next one.
  9: 'FAILED_PRECONDITION',
  10: 'ABORTED',
  13: 'INTERNAL',
  14: 'UNAVAILABLE',
};

/** The server fails an update like this if the run was reset or terminated meanwhile, or no worker has handled it. */
const INTERRUPTED_UPDATES = ['AcceptedUpdateCompletedWorkflow', 'UnprocessedUpdate'];

/**
 * Runs one client call with a deadline. The client has none by default and could wait forever.
 * @throws {TemporalUnavailableError} if Temporal is unavailable or doesn't answer in time.
 */
export async function callTemporal<T>(
  client: Client,
  timeoutMs: number,
  request: string,
  call: () => Promise<T>,
): Promise<T> {
  try {
    const inTime = (): Promise<T> => client.withDeadline(Date.now() + timeoutMs, call);
    return await substep(
      'call Temporal',
      inTime,
      { ...KIND.client, 'peer.service': 'temporal', 'temporal.request': request },
      isAnswer,
    );
  } catch (error) {
    const status = unavailableStatus(error);
    if (status === undefined) throw error;
    throw new TemporalUnavailableError(
      `Temporal did not accept ${request} within ${timeoutMs} ms (${status})`,
      {
        cause: error,
      },
    );
  }
}

/** Callers expect these, so a trace shows no failure for them. */
function isAnswer(error: unknown): boolean {
  return error instanceof WorkflowNotFoundError || error instanceof WorkflowExecutionAlreadyStartedError;
}

function unavailableStatus(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  // The SDK has a class of its own for an update that timed out.
  if (error.name === 'WorkflowUpdateRPCTimeoutOrCancelledError') return 'DEADLINE_EXCEEDED';
  const { cause: failure } = error;
  if (failure instanceof ApplicationFailure) return INTERRUPTED_UPDATES.find((type) => type === failure.type);
  const code = grpcCode(error);
  return code === undefined ? undefined : UNAVAILABLE_CODES[code];
}

const GRPC_INVALID_ARGUMENT = 3;

export function isInvalidArgument(error: unknown): boolean {
  return grpcCode(error) === GRPC_INVALID_ARGUMENT;
}

const GRPC_NOT_FOUND = 5;

export function isNotFound(error: unknown): boolean {
  return grpcCode(error) === GRPC_NOT_FOUND;
}

function grpcCode(error: unknown): number | undefined {
  // A direct call on a worker's connection fails with a ServiceError that has the code itself.
  const cause = error instanceof ServiceError ? (error.cause ?? error) : error;
  return cause instanceof Error && 'code' in cause && typeof cause.code === 'number' ? cause.code : undefined;
}
