import type { PayloadCodec } from '@temporalio/common';
import { getClient, log, operationInfo, startWorkflow, WorkflowRunOperationHandler } from '@temporalio/nexus';
import {
  HandlerError,
  operation,
  service,
  serviceHandler,
  type OperationHandler,
  type ServiceHandler,
} from 'nexus-rpc';
import { clientOrderIdField } from '../contracts/fields';
import { callTemporal } from './connection';

/**
 * The Nexus service `tekil`, whose operations start the public workflows of the same names. A refusal must be a `HandlerError`:
 * Temporal retries any other error, and after six in a row it delays all calls of that namespace.
 */

export interface NexusOptions {
  /** The accounts that each endpoint may trade. */
  readonly pairs: readonly { readonly endpoint: string; readonly accountId: string }[];
  readonly rpcTimeoutMs: number;
}

const SERVICE = service('tekil', {
  submitOrder: operation<unknown, unknown>(),
  submitOrderGroup: operation<unknown, unknown>(),
});

export function createNexusService(options: NexusOptions): ServiceHandler<typeof SERVICE.operations> {
  return serviceHandler(SERVICE, {
    submitOrder: submissionHandler('submitOrder', 'clientOrderId', options),
    submitOrderGroup: submissionHandler('submitOrderGroup', 'groupId', options),
  });
}

function submissionHandler(
  type: string,
  idField: string,
  { pairs, rpcTimeoutMs }: NexusOptions,
): OperationHandler<unknown, unknown> {
  const handler = new WorkflowRunOperationHandler<unknown, unknown>((context, input) => {
    const { endpoint } = operationInfo();
    const fields = (input ?? {}) as Readonly<Record<string, unknown>>;
    const accountId = admitCall(pairs, endpoint, fields);
    // The submission refuses an invalid id, so Temporal must be able to start it.
    const id = clientOrderIdField.safeParse(fields[idField]).data ?? '';
    return startWorkflow(context, type, {
      // Each operation has its own submission, because a workflow can report to only 32 callers. PostgreSQL finds the duplicates.
      workflowId: ['nexus', endpoint, accountId, id, context.requestId].join(':'),
      workflowIdConflictPolicy: 'USE_EXISTING',
      priority: { fairnessKey: accountId },
      args: [input],
    });
  });
  return {
    start: (context, input) =>
      callTemporal(getClient(), rpcTimeoutMs, 'the submission', () => handler.start(context, input)),
    cancel: (context, token) =>
      callTemporal(getClient(), rpcTimeoutMs, 'the cancel', () => handler.cancel(context, token)),
  };
}

/**
 * Returns the account of a call that may start a submission. Only the endpoint counts, because a caller can forge its namespace.
 * @throws {HandlerError}
 */
export function admitCall(
  pairs: NexusOptions['pairs'],
  endpoint: string,
  { accountId, notAfter }: Readonly<Record<string, unknown>>,
): string {
  // A call waits outside Tekil during an outage, so a default that counts from the submission's start could be hours late.
  if (typeof notAfter !== 'string')
    throw new HandlerError(
      'BAD_REQUEST',
      'the input must be a JSON object with notAfter, an RFC 3339 time such as five minutes from now',
    );
  if (endpoint === '')
    throw new HandlerError(
      'UNAUTHORIZED',
      'Temporal has not named the endpoint of this call; its server must be 1.30 or later',
    );
  const pair = pairs.find((each) => each.endpoint === endpoint && each.accountId === accountId);
  if (pair === undefined)
    throw new HandlerError(
      'UNAUTHORIZED',
      `accountId must be paired with the endpoint ${endpoint} in TEMPORAL_NEXUS_ACCOUNTS of order-api`,
    );
  return pair.accountId;
}

/** Makes Tekil's codec refuse a call that isn't encrypted. Its order would be placed, and its caller could never read the result. */
export function refusingPlainCalls(codec: PayloadCodec): PayloadCodec {
  return {
    encode: (payloads, context) => codec.encode(payloads, context),
    decode: async (payloads, context) => {
      if (context?.type !== 'nexus') return codec.decode(payloads, context);
      // The codec returns a plain payload as it is, or throws if encryption is required or the key is another one.
      try {
        const decoded = await codec.decode(payloads, context);
        if (!decoded.some((payload) => payloads.includes(payload))) return decoded;
      } catch (error) {
        // Only a key file that can't be read is worth another try.
        if (error instanceof Error && 'syscall' in error) throw error;
      }
      const message =
        "a Nexus call is refused because it is not encrypted with one of Tekil's keys; its worker needs Tekil's codec and key file";
      // The caller can't read this refusal either.
      log.warn(message, { endpoint: context.endpoint });
      throw new HandlerError('BAD_REQUEST', message);
    },
  };
}
