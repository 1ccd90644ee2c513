import { nextTry } from './reminder';

/** The pace of the status requests for an order's total. It is counted for the order, whoever needs that total. */

/** The pauses double from five seconds. A close-out can't wait for long, and a group must come to an end. */
const LIMITS = {
  group: { maxPauseMs: 3_600_000, maxRequests: 10 },
  close: { maxPauseMs: 3_600_000, maxRequests: Infinity },
  closeOut: { maxPauseMs: 60_000, maxRequests: Infinity },
} as const;

export type Seller = keyof typeof LIMITS;

/** From this request on, the venue counts as not answering. */
const UNANSWERED_FROM = 3;
/** No request is repeated while its answer may be waiting in Tekil's own backlog. */
const BACKLOG_PAUSE_MS = 10_000;

export interface AwaitedTotal {
  readonly id: string;
  /** The requests since the order got its status, and the time of the last one. */
  readonly requests: number;
  readonly requestedAtMs: number | null;
  readonly areReportsWaiting: boolean;
}

export interface PacedRequests {
  /** The ids of the orders that get a request now. */
  readonly due: readonly string[];
  /** When one is due after these. */
  readonly nextAtMs: number | undefined;
  readonly isUnanswered: boolean;
}

export function paceTotalRequests(
  orders: readonly AwaitedTotal[],
  seller: Seller,
  nowMs: number,
): PacedRequests {
  const { maxPauseMs, maxRequests } = LIMITS[seller];
  const nextAtMs = ({ requests, requestedAtMs, areReportsWaiting }: AwaitedTotal): number => {
    if (requests >= maxRequests) return Infinity;
    // A time in the future is from before the clock was put back.
    if (requests === 0 || requestedAtMs === null || requestedAtMs > nowMs) return nowMs;
    const { atMs } = nextTry({ tries: requests - 1 }, requestedAtMs, maxPauseMs);
    return areReportsWaiting ? Math.max(atMs, nowMs + BACKLOG_PAUSE_MS) : atMs;
  };
  const due = orders.filter((order) => nextAtMs(order) <= nowMs);
  const after = orders.map((order) =>
    due.includes(order) ? { ...order, requests: order.requests + 1, requestedAtMs: nowMs } : order,
  );
  const earliestMs = Math.min(...after.map(nextAtMs));
  return {
    due: due.map(({ id }) => id),
    nextAtMs: Number.isFinite(earliestMs) ? earliestMs : undefined,
    isUnanswered: after.some(({ requests }) => requests >= UNANSWERED_FROM),
  };
}
