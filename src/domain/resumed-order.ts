import {
  newLedger,
  PATIENT_WINDOW_MS,
  statusRequestNumber,
  type CommandAttempt,
  type CommandLedger,
} from './command-ledger';
import type { CommandRules } from './command-rules';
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
