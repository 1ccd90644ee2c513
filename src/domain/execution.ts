import type { OrderKey, Side } from './order';
import type { CommandName } from './venue-command';

export const EXECUTION_TYPES = [
  'NEW',
  'FILL',
  'CANCELLED',
  'CANCEL_REJECTED',
  'REPLACED',
  'REPLACE_REJECTED',
  'REJECTED',
  'EXPIRED',
  'BUST',
  'CORRECT',
  'STATUS',
] as const;

export type ExecutionType = (typeof EXECUTION_TYPES)[number];

/** The executions that answer one attempt of a venue command, with that command. */
const ANSWERED_COMMANDS: Readonly<Partial<Record<ExecutionType, CommandName>>> = {
  CANCEL_REJECTED: 'CANCEL',
  REPLACED: 'REPLACE',
  REPLACE_REJECTED: 'REPLACE',
  STATUS: 'STATUS_REQUEST',
};

/** The command whose attempt an execution of this type names; undefined if it names none. */
export function answeredCommand(type: ExecutionType): CommandName | undefined {
  return ANSWERED_COMMANDS[type];
}

/** What a venue says about an order when it is asked. An order that it never got is `EXPIRED`, or `REJECTED` by older adapters. */
export const REPORTED_STATUSES = ['LIVE', 'FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED'] as const;

export type ReportedStatus = (typeof REPORTED_STATUSES)[number];

/** An execution as a venue adapter reported it, normalised: canonical decimals, canonical UTC times. */
export interface Execution extends OrderKey {
  /** The venue, or one session of it. `executionId` is unique for each source and type. */
  readonly source: string;
  readonly type: ExecutionType;
  readonly executionId: string;
  /** The execution that a BUST cancels or a CORRECT replaces. */
  readonly refExecutionId?: string;
  readonly symbol: string;
  readonly side: Side;
  /** Decimal text above zero; present for FILL and CORRECT. */
  readonly quantity?: string;
  /** Decimal text; present for FILL and CORRECT. */
  readonly price?: string;
  /** The venue's own timestamp, the same on every resend. RFC 3339 in UTC, up to nanoseconds. */
  readonly executedAt: string;
  readonly venueOrderId?: string;
  /** The attempt of the venue command that this execution answers; present for the types that answer one. */
  readonly attempt?: number;
  /** Present for STATUS. */
  readonly orderStatus?: ReportedStatus;
  /** How much of the order the venue has filled in total; possible for CANCELLED and EXPIRED. Decimal text. */
  readonly cumulativeQuantity?: string;
  /** Free text from the venue, e.g. why it rejected the order. */
  readonly reason?: string;
  /** True if it wasn't reported by the venue adapter but adopted from a broker's statement. */
  readonly fromStatement?: true;
}

const IDENTITY = ['source', 'type', 'executionId', 'accountId', 'clientOrderId'] as const;

/** Tells what Tekil has signalled from what somebody has typed. Tekil has parsed its own, so their identity is enough. */
export function isExecution(value: unknown): value is Execution {
  return IDENTITY.every(
    (field) => typeof (value as Partial<Execution> | null | undefined)?.[field] === 'string',
  );
}

/** The execution with which an operator ends an order that the venue has failed to resolve. Its texts are stored. */
export const OPERATOR_END = {
  source: 'tekil-operator',
  type: 'CANCELLED',
  reason: 'ended by an operator without a confirmation of the venue',
} as const;

/** The reason with which the adapter kit of 0.2.0 and 0.3.0 rejects a cancel that the venue has never seen. */
export const TOO_LATE = 'the command arrived after its sendBy, so the venue adapter did not act on it';

/** The end of the reason with which the adapter kit gives up a command while its venue is away. */
export const NOT_SENT_IN_TIME = 'so the command could not be sent before its sendBy';

/** True if a cancel was rejected only because it reached the adapter too late. It still counts as unanswered. */
export function isLateCancel({ type, reason }: Pick<Execution, 'type' | 'reason'>): boolean {
  return type === 'CANCEL_REJECTED' && reason === TOO_LATE;
}

/** True if the adapter kit has expired an order because its `sendBy` had passed. */
export function isUnsentExpiry({ type, reason }: Pick<Execution, 'type' | 'reason'>): boolean {
  return type === 'EXPIRED' && (reason === TOO_LATE || reason?.endsWith(NOT_SENT_IN_TIME) === true);
}

/** True if the venue itself has refused a cancel. */
export function isCancelRefusal(execution: Pick<Execution, 'type' | 'reason'>): boolean {
  return execution.type === 'CANCEL_REJECTED' && !isLateCancel(execution);
}

/** Executions of one order, in the sequence of the topic. */
export interface ExecutionBatch {
  readonly key: OrderKey;
  readonly executions: readonly Execution[];
}

/** The size of a signal with executions. Temporal warns about payloads above 512 KB and refuses them above 2 MB. */
export const SIGNAL_LIMITS = { maxItems: 100, maxBytes: 262_144 } as const;

/** Two events with the same identity are the same execution. */
export interface ExecutionIdentity {
  readonly source: string;
  readonly type: ExecutionType;
  readonly executionId: string;
}

/** The identity as text, for use as a key in maps and sets. */
export function executionIdentityText(identity: ExecutionIdentity): string {
  return JSON.stringify([identity.source, identity.type, identity.executionId]);
}

/** The confirmation of a cancel, or with an attempt that of a replacement, and when it reached Kafka. */
export interface TimedAnswer extends Pick<Execution, 'accountId' | 'clientOrderId' | 'attempt'> {
  readonly arrivedAtMs: number;
}
