import { sleep } from './connection';
import type { Schemas } from './operations';
import { OutcomeUnknownError } from './outcome';

type Order = Schemas['Order'];

const ENDS: ReadonlySet<Order['status']> = new Set(['FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED', 'REFUSED']);
const FIRST_PAUSE_MS = 50;
const MAX_PAUSE_MS = 1_000;

/** An order was not seen to end in time. It has not been cancelled, and can still be filled. */
export class StillOpenError extends Error {
  override readonly name = 'StillOpenError';
  /** The order as it was last read. */
  readonly order: Order;

  constructor(order: Order, options?: ErrorOptions) {
    super(`order ${order.clientOrderId} has not ended in time; it was last seen ${order.status}`, options);
    this.order = order;
  }
}

/** Reads an order until it has ended. Unlike a stream, this needs no starting point and holds no connection. */
export async function readUntilEnd(
  read: (timeoutMs: number) => Promise<Order>,
  timeoutMs: number,
): Promise<Order> {
  const endsAtMs = performance.now() + timeoutMs;
  const leftMs = (): number => endsAtMs - performance.now();
  let order = await read(timeoutMs);
  for (let pauseMs = FIRST_PAUSE_MS; !ENDS.has(order.status); pauseMs = Math.min(pauseMs * 2, MAX_PAUSE_MS)) {
    await sleep(Math.max(0, Math.min(pauseMs, leftMs())));
    if (leftMs() <= 0) throw new StillOpenError(order);
    try {
      order = await read(leftMs());
    } catch (cause) {
      throw cause instanceof OutcomeUnknownError ? new StillOpenError(order, { cause }) : cause;
    }
  }
  return order;
}
