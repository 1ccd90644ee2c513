import { newLedger, type CommandAttempt, type CommandLedger, type CommandRules } from './command-ledger';
import { isAcknowledged, type OrderRequest, type OrderStatus, type OrderTerms } from './order';
import type { Routed } from './venue';

/** An order as its next workflow needs it. Quantity and limit price are the present ones. */
export interface ResumableOrder extends Routed<OrderRequest> {
  /** SHA-256, hexadecimal. */
  readonly requestHash: string;
  /** RFC 3339. */
  readonly acceptedAt: string;
  readonly status: OrderStatus;
  readonly cumulativeQuantity: string;
  readonly needsAttention: boolean;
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
}

/** How long a cancel may wait for a server that is down. */
const CANCEL_WINDOW_MS = 3_600_000;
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
        dueMs: nowMs + CANCEL_WINDOW_MS,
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
 * The number of the next status request. It isn't below the number of seconds since the order was accepted, so a workflow that
 * is started again or reset never uses a number a second time. Venue adapters would ignore it.
 */
export function statusRequestNumber(latest: number, acceptedMs: number, nowMs: number): number {
  return Math.max(latest + 1, Math.floor((nowMs - acceptedMs) / 1_000));
}
