import {
  isEnteredTwice,
  REASONS,
  sentenceOf,
  type Acknowledgement,
  type Attention,
} from '../../domain/attention';
import type { Execution } from '../../domain/execution';
import { isOld } from '../../domain/old-reports';
import type { OrderKey } from '../../domain/order';
import { recordAction, subjectOfOrder, type Author } from '../audit-log';
import {
  acceptFillPrices,
  attentionWithFills,
  listImpossibleFills,
  type PricedFill,
} from './impossible-fills';
import { allRows, firstRow, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { lockOrder, type LockedOrder } from './order-updates';

/** A second venue acknowledges an order early, so later acknowledgements needn't be compared. */
const MAX_COMPARED_ACKNOWLEDGEMENTS = 100;

/**
 * Removes one reason for attention, because an operator has seen it. The others stay. Seeing an impossible price lets it count.
 * @param seen the sentence that was shown
 * @param seenFills after a restore: the fills that had one then. A later fill keeps the reason.
 */
export function markOrderSeen(
  database: Database,
  { accountId, clientOrderId }: OrderKey,
  seen: string | null,
  author: Author,
  seenFills?: readonly PricedFill[],
): Promise<void> {
  const key = { accountId, clientOrderId };
  return atomically(database, async (connection) => {
    const attention = (await lockOrder(connection, key))?.attention ?? [];
    const isPrice = seen === REASONS.impossible_price;
    const fills = isPrice ? (seenFills ?? (await listImpossibleFills(connection, key))) : undefined;
    let left: Attention = attention.filter((reason) => sentenceOf(reason) !== seen);
    if (fills !== undefined) {
      await acceptFillPrices(connection, key, fills);
      left = attentionWithFills(attention, await listImpossibleFills(connection, key));
    }
    if (left.length < attention.length) await storeAttention(connection, key, left);
    await recordAction(connection, {
      ...author,
      action: 'mark order as seen',
      subject: subjectOfOrder(key),
      before: { attention: attention.map(sentenceOf) },
      after: { attention: left.map(sentenceOf) },
      input: { ...key, attention: seen, fills },
    });
  });
}

/** The transaction must have locked the order. */
export async function storeAttention(
  queryable: Queryable,
  key: OrderKey,
  attention: Attention,
): Promise<void> {
  await queryable.query({
    text: 'update orders set reasons = $3::text[] where account_id = $1::text and client_order_id = $2::text',
    values: [key.accountId, key.clientOrderId, attention],
  });
}

/** Returns true if a sell's account has the cash check, and may sell more shares than it holds: in sum, or at the order's venue. */
export async function isOversold(queryable: Queryable, order: LockedOrder): Promise<boolean> {
  if (order.side !== 'sell') return false;
  const row = await firstRow(queryable, {
    text: `
      select from trading_rules r, counted_symbol($1::text, $2::text, $3::text) as traded
      join instrument_terms t on t.symbol = traded and t.settlement = 'full',
      held_against($1::text, traded, 'sell', $4::text) held,
      lateral (select coalesce(sum(c.quantity), 0) as in_sum, coalesce(sum(c.quantity) filter (where c.venue = $4::text), 0) as there
               from commitments($1::text) c where c.symbol = traded and c.side = 'sell') selling
      where r.account_id = $1::text and r.funds = 'cash' and (selling.in_sum > held.in_sum or selling.there > held.there)`,
    values: [order.accountId, order.clientOrderId, order.symbol, order.venue],
  });
  return row !== undefined;
}

/** Returns true if executions that aren't in the order's timeline yet show that two venues have entered it. */
export async function showsSecondVenue(
  queryable: Queryable,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<boolean> {
  const added = executions.filter(({ type }) => type === 'NEW');
  if (added.length === 0) return false;
  const earlier = order.reports.isKnown === true ? await listAcknowledgements(queryable, order) : [];
  return [...earlier, ...added].some((one) => added.some((other) => isEnteredTwice(one, other)));
}

/**
 * Returns true if executions that aren't in the timeline yet first acknowledge an order that may be live, and answer no status request.
 * The venue may have been asked before it knew the order.
 */
export async function showsLateEntry(
  queryable: Queryable,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<boolean> {
  if (!order.attention.includes('may_be_live')) return false;
  const types = executions.filter(({ executedAt }) => !isOld(executedAt, order)).map(({ type }) => type);
  if (!types.includes('NEW') || types.includes('STATUS')) return false;
  return (await listAcknowledgements(queryable, order)).every(({ executedAt }) => isOld(executedAt, order));
}

async function listAcknowledgements(queryable: Queryable, key: OrderKey): Promise<Acknowledgement[]> {
  const rows = await allRows<{ detail: Acknowledgement }>(queryable, {
    text: `
      select detail as "detail" from order_events
      where account_id = $1::text and client_order_id = $2::text and type = 'NEW'
      order by sequence limit $3::integer`,
    values: [key.accountId, key.clientOrderId, MAX_COMPARED_ACKNOWLEDGEMENTS],
  });
  return rows.map(({ detail }) => detail);
}
