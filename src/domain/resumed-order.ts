import {
  newLedger,
  PATIENT_WINDOW_MS,
  statusRequestNumber,
  type CommandAttempt,
  type CommandLedger,
} from './command-ledger';
import type { CommandRules } from './command-rules';
import type { Charged } from './commission-terms';
import { isAcknowledged, type OrderRequest, type OrderStatus, type OrderTerms } from './order';
import type { Linked } from './order-groups/group';
import type { Routed } from './venue';

/** An order as its next workflow needs it. Quantity and limit price are the present ones. */
export interface ResumableOrder extends Charged<Routed<Linked<OrderRequest>>> {
  /** SHA-256, hexadecimal. */
  readonly requestHash: string;
  /** RFC 3339. */
  readonly acceptedAt: string;
  readonly status: OrderStatus;
  /** Only for a refused order: its code, and its answer unless that was purged. A recovery reads them from the latest run. */
  readonly refused?: { readonly code: string; readonly refusal?: string };
  readonly cumulativeQuantity: string;
  readonly needsAttention: boolean;
  /** Present if the venue has given the order an id. */
  readonly hasVenueOrderId?: true;
  readonly cancelAttempt: number;
  readonly isCancelPending: boolean;
  /** The latest replacement that was sent to the venue; null if none. */
  readonly replacement: {
    readonly attempt: number;
    readonly isPending: boolean;
    readonly terms: OrderTerms;
    /** RFC 3339. */
    readonly requestedAt: string;
  } | null;
  /** Present while a planned order waits for its first workflow. */
  readonly publication?: GroupPublication;
}

/** What is known about the NEW_ORDER that a group has planned. Times are RFC 3339. */
export interface GroupPublication {
  readonly sendBy: string;
  /** Absent unless Kafka has acknowledged it. */
  readonly publishedAt?: string;
  /** True if no publisher has sent it, and none will. */
  readonly isUnsent: boolean;
}

/** The request of an order, with its present terms. */
export function requestOf(order: ResumableOrder): Linked<OrderRequest> {
  const { requestHash, acceptedAt, status, cumulativeQuantity, needsAttention, replacement, ...rest } = order;
  const {
    cancelAttempt,
    isCancelPending,
    publication,
    route,
    commission,
    refused,
    hasVenueOrderId,
    ...request
  } = rest;
  return request;
}

const NEVER_SENT: CommandAttempt = { attempt: 0, state: 'closed', dueMs: 0 };

/**
 * The ledger with which another workflow goes on with an order. Nobody knows which commands the venue has received, so a
 * pending cancel or replacement is sent again under its number, which venue adapters recognise, and the order is never sent
 * again. The venue is asked for its status at once.
 */
export function resumedLedger(
  order: ResumableOrder,
  { sendWindowMs }: Pick<CommandRules, 'sendWindowMs'>,
  nowMs: number,
  expiresMs?: number,
): CommandLedger {
  const { status, cancelAttempt, isCancelPending, replacement, acceptedAt } = order;
  const ledger = newLedger({ sendByMs: nowMs, ...(expiresMs === undefined ? {} : { expiresMs }) });
  return {
    ...ledger,
    attempts: {
      NEW_ORDER: { attempt: 1, state: isAcknowledged(status) ? 'closed' : 'sent', dueMs: nowMs },
      CANCEL: {
        attempt: cancelAttempt,
        state: isCancelPending ? 'doubtful' : 'closed',
        dueMs: nowMs + PATIENT_WINDOW_MS,
      },
      REPLACE:
        replacement === null
          ? NEVER_SENT
          : {
              attempt: replacement.attempt,
              state: replacement.isPending ? 'doubtful' : 'closed',
              dueMs: Date.parse(replacement.requestedAt) + sendWindowMs,
            },
      STATUS_REQUEST: { ...NEVER_SENT, attempt: statusRequestNumber(0, Date.parse(acceptedAt), nowMs) },
    },
    cancelRequested: cancelAttempt,
    question: { atMs: nowMs, tries: 0 },
  };
}

/**
 * The ledger of the first workflow of a group's order. No earlier one can have lost anything, so the venue is only asked if its
 * answer is overdue. An order that was never sent ends without the venue, and one in doubt is published again until its `sendBy`.
 */
export function firstLedger(
  { question, ...resumed }: CommandLedger,
  { sendBy, publishedAt, isUnsent }: GroupPublication,
  { answerTimeoutMs }: Pick<CommandRules, 'answerTimeoutMs'>,
): CommandLedger {
  const { attempts } = resumed;
  if (attempts.NEW_ORDER.state === 'closed') return resumed;
  if (isUnsent) {
    // The workflow cancels an order that it still wants to send, and lets one expire whose time is over.
    const dueMs = resumed.cancelRequested > 0 ? Number.MAX_SAFE_INTEGER : 0;
    return { ...resumed, attempts: newLedger({ sendByMs: dueMs }).attempts };
  }
  const NEW_ORDER: CommandAttempt =
    publishedAt === undefined
      ? { attempt: 1, state: 'doubtful', dueMs: Date.parse(sendBy) }
      : { attempt: 1, state: 'sent', dueMs: Date.parse(publishedAt) + answerTimeoutMs };
  return { ...resumed, attempts: { ...attempts, NEW_ORDER } };
}
