import { decimal, decimalText } from '../../domain/decimal';
import type { OrderKey, OrderStatus } from '../../domain/order';
import { mendOrder, type OrderProgress } from '../../domain/order-progress';
import { stateOf } from '../../domain/order-state';
import { summariseTimeline } from '../../domain/order-timeline';
import { recordAction, subjectOfOrder, type Author } from '../audit-log';
import { allRows, firstRow, type Pool, type PoolClient } from '../pool';
import { recountFills } from '../positions/book-fills';
import { inTransaction, setSavepoint } from '../transaction';
import { rebuildReports, timelineColumns, type OrderTimeline } from './earlier-orders';
import { lockAcceptedOrder, updateOrder } from './order-updates';

/** An order whose stored state differs from what its messages say. */
export interface OrderDifference extends OrderKey {
  readonly stored: string;
  readonly right: string;
}

export interface VerifyOptions {
  readonly accountId?: string | undefined;
  /** Only orders that have changed since then; RFC 3339. */
  readonly changedSince?: string;
  /** Corrects the orders that differ, in the name of this operator. */
  readonly mend: Author | false;
}

const PAGE_ORDERS = 500;

/**
 * Compares the state of every accepted order with its messages. Each order is compared in a transaction of its own, so others can
 * change at the same time.
 * @returns the number of orders
 */
export async function verifyOrders(
  pool: Pool,
  { mend, ...filter }: VerifyOptions,
  onDifference: (difference: OrderDifference) => Promise<void>,
): Promise<number> {
  let count = 0;
  let page: StoredOrder[] = [];
  do {
    page = await readPage(pool, filter, page.at(-1)?.id ?? '0');
    for (const order of page.filter(isSuspicious)) {
      const difference = await verifyOrder(pool, order, mend);
      if (difference !== undefined) await onDifference(difference);
    }
    count += page.length;
  } while (page.length === PAGE_ORDERS);
  return count;
}

interface StoredOrder extends OrderKey, OrderTimeline {
  readonly id: string;
  readonly status: OrderStatus;
  readonly quantity: string;
  readonly filled: string;
  readonly venueOrderId: string | null;
  /** True if a replacement was requested, a fill has the id of a bust or correction, or only the venue calls it filled. */
  readonly isUnusual: boolean;
}

function readPage(
  pool: Pool,
  { accountId, changedSince }: Omit<VerifyOptions, 'mend'>,
  afterId: string,
): Promise<StoredOrder[]> {
  return allRows<StoredOrder>(pool, {
    text: `
      select o.id::text as "id", o.account_id as "accountId", o.client_order_id as "clientOrderId",
             o.status as "status", o.quantity::text as "quantity", o.cumulative_quantity::text as "filled",
             o.venue_order_id as "venueOrderId", ${timelineColumns('o')},
             exists (select from order_replacements r
                     where r.account_id = o.account_id and r.client_order_id = o.client_order_id)
             or exists (select from fills f join fill_amendments a using (source, execution_id)
                        where f.account_id = o.account_id and f.client_order_id = o.client_order_id
                          and a.event_type in ('BUST', 'CORRECT') and a.ref_execution_id <> a.execution_id)
             or (o.status <> 'FILLED' and o.venue_reports #> '{answers,FILLED}' is not null)
               as "isUnusual"
      from orders o
      where o.id > $2::bigint and ($1::text is null or o.account_id = $1::text) and o.status <> 'REFUSED'
        and ($4::timestamptz is null or o.updated_at >= $4::timestamptz)
      order by o.id limit $3::integer`,
    values: [accountId ?? null, afterId, PAGE_ORDERS, changedSince ?? null],
  });
}

/** Most orders are compared without a transaction. */
function isSuspicious({ isUnusual, events, accepted, ...order }: StoredOrder): boolean {
  const right = stateOf({
    reports: summariseTimeline(events, accepted).reports,
    quantity: decimal(order.quantity),
    limitPrice: accepted.limitPrice,
    stopPrice: accepted.stopPrice ?? null,
    requestedQuantity: null,
    cumulativeQuantity: decimal(order.filled),
  });
  return isUnusual || right.status !== order.status || right.venueOrderId !== order.venueOrderId;
}

async function verifyOrder(
  pool: Pool,
  { accountId, clientOrderId }: OrderKey,
  mend: Author | false,
): Promise<OrderDifference | undefined> {
  const key = { accountId, clientOrderId };
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, key);
    const undo = await setSavepoint(connection, 'unchanged');
    await recountFills(connection, order);
    const facts = { ...(await rebuildReports(connection, key)), ...(await sumFills(connection, key)) };
    const right = mendOrder(order, facts);
    const difference = { ...key, stored: describeState(order), right: describeState(right) };
    const isDifferent = difference.stored !== difference.right;
    if (isDifferent && mend !== false) {
      const { stored: before, right: after } = difference;
      await updateOrder(connection, order, right, [{ type: 'MENDED', detail: { before, after } }]);
      const values = { before: { state: before }, after: { state: after }, input: key };
      await recordAction(connection, {
        ...mend,
        action: 'repair order',
        subject: subjectOfOrder(key),
        ...values,
      });
    }
    if (mend === false) await undo();
    return isDifferent ? difference : undefined;
  });
}

async function sumFills(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
): Promise<Pick<OrderProgress, 'cumulativeQuantity' | 'cumulativeCost'>> {
  const row = await firstRow<{ quantity: string; cost: string }>(connection, {
    text: `
      select coalesce(sum(effective_quantity), 0)::text as "quantity",
             coalesce(sum(effective_quantity * effective_price), 0)::text as "cost"
      from fills where account_id = $1::text and client_order_id = $2::text`,
    values: [accountId, clientOrderId],
  });
  return { cumulativeQuantity: decimal(row?.quantity ?? '0'), cumulativeCost: decimal(row?.cost ?? '0') };
}

/** Such as `PARTIALLY_FILLED 10 of 20 limit 1.08, V1 at the venue`. */
function describeState(order: OrderProgress): string {
  const { status, cumulativeQuantity, quantity, limitPrice, stopPrice, venueOrderId } = order;
  const stop = stopPrice === null ? '' : ` stop ${stopPrice}`;
  const limit = limitPrice === null ? '' : ` limit ${limitPrice}`;
  const id = venueOrderId === null ? '' : `, ${venueOrderId} at the venue`;
  return `${status} ${decimalText(cumulativeQuantity)} of ${decimalText(quantity)}${stop}${limit}${id}`;
}
