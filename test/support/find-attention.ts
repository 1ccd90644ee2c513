import { findOrder } from '../../src/db/orders/orders';
import type { Queryable } from '../../src/db/pool';
import { sentenceOf } from '../../src/domain/attention';
import type { OrderKey } from '../../src/domain/order';

/** Every reason why an order needs attention, as operators read it. */
export async function findAttention(queryable: Queryable, key: OrderKey): Promise<string[]> {
  return (await findOrder(queryable, key))?.reasons.map(sentenceOf) ?? [];
}
