import { createHash } from 'node:crypto';

/** Names a span in W3C's trace context. Both ids are hexadecimal. */
export interface SpanIds {
  readonly traceId: string;
  readonly spanId: string;
}

/**
 * The ids of an order's root span. Every process derives the same ones, so no header, column or argument has to carry them.
 * Changing this would split the trace of each order that is open during an upgrade.
 * @param namespace TEMPORAL_NAMESPACE, which keeps installations apart
 * @param order the order's workflow id
 */
export function rootIdsOf(namespace: string, order: string): SpanIds {
  const hash = createHash('sha256').update(`${namespace}/${order}`).digest('hex');
  return { traceId: hash.slice(0, 32), spanId: hash.slice(32, 48) };
}
