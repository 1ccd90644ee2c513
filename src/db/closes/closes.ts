import type { Problem } from '../../contracts/error-codes';
import type { Sender } from '../../contracts/order-messages';
import type { AcceptedClose } from '../../domain/closes/acceptance';
import type { CloseKey, CloseLink, CloseRequest, CloseStatus } from '../../domain/closes/close';
import { ARE_BOOKS_COMPLETE, THIS_DATABASE } from '../books';
import { isUnsettled } from '../close-status';
import { isOpen } from '../order-status';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { defineQueue } from '../queue';

/** The rows of `position_closes`. They are never deleted, so a `closeId` is used once. */

export interface CloseRow extends CloseLink, AcceptedClose {
  readonly status: CloseStatus;
  readonly reason: string | null;
  readonly orderIds: readonly string[];
  readonly sentBy: Sender | null;
  /** True after its first round. */
  readonly hasBegun: boolean;
  readonly isOverdue: boolean;
}

interface RefusedRow {
  readonly status: 'REFUSED';
  readonly request: CloseRequest;
  readonly refusal: Problem;
}

export const byKey = (close: string): string =>
  `${close}.account_id = $1::text and ${close}.close_id = $2::text`;
/** A from-list of the closing orders `o` of a close, and their ids `s`. */
export const closingOrders = (close: string): string => `unnest(${close}.sales) s (id),
  lateral (select * from orders where account_id = ${close}.account_id and client_order_id = s.id offset 0) o`;

export const isPlainStop = (order: string): string =>
  `(${order}.stop_price is not null and ${order}.group_id is null)`;

const SELECT = `
  select request as "request", status as "status", refusal as "refusal", side as "side", holdings as "holdings",
         cancelled as "cancelled", cancelled_groups as "cancelledGroups", reason as "reason", sent_by as "sentBy",
         waits_at is not null as "hasBegun", is_overdue as "isOverdue", ${rfc3339('accepted_at')} as "acceptedAt",
         array(select o.id::text from ${closingOrders('c')}) as "orderIds"
  from position_closes c where ${byKey('c')}`;

/** A reservation outlasts the deadline by this time, so that no stop comes back while a last closing order is being stored. */
const GRACE = `interval '30 s'`;
const PAUSE = `case when c.is_overdue then interval '2 s' when c.accepted_at > now() - interval '5 s' then interval '50 ms'
                    else interval '200 ms' end`;

/** True while a round would most likely find nothing to do. In a rush, such rounds would take the time that bookings need. */
const AWAITS_OTHERS = `c.waits_at is not null and c.round_at between now() - interval '1 s' and now() and (
  exists (select from orders o
          where (o.account_id, o.symbol, o.side) = (c.account_id, c.symbol, c.side) and ${isOpen('o')}
            and (o.cancel_requested_at is not null or o.requested_quantity is not null or o.client_order_id = any (c.sales)) offset 0)
  or exists (select from group_wakes w join order_groups g using (account_id, group_id)
             where w.account_id = c.account_id and g.symbol = c.symbol and w.cause in ('order', 'position') offset 0))`;

export function findClose(queryable: Queryable, key: CloseKey): Promise<CloseRow | RefusedRow | undefined> {
  return firstRow(queryable, { name: 'find-close', text: SELECT, values: [key.accountId, key.closeId] });
}

/** Locks a close, unless it is settled or the database may lack its closing orders. It is locked before any group, order or account. */
export function lockUnsettledClose(connection: PoolClient, key: CloseKey): Promise<CloseRow | undefined> {
  return firstRow<CloseRow>(connection, {
    name: 'lock-close',
    text: `${SELECT} and ${isUnsettled('c')} and ${ARE_BOOKS_COMPLETE} for update of c`,
    values: [key.accountId, key.closeId],
  });
}

interface NewClose extends CloseLink, AcceptedClose {
  readonly sentBy: Sender;
  readonly redefinitions: number;
  readonly stopVenues: readonly string[];
}

export async function insertClose(queryable: Queryable, close: NewClose, timeoutMs: number): Promise<void> {
  await queryable.query({
    text: `
      insert into position_closes (account_id, close_id, symbol, request, side, holdings, cancelled, accepted_at, status,
                                   cancelled_groups, sent_by, redefinitions, stored_in, sell_by, lapses_at, stop_venues)
      select ${LINK_VALUES}, 'OPEN', $9::text[], $10::jsonb, $11::integer, ${THIS_DATABASE}, sell_by, sell_by + ${GRACE}, $13::text[]
      from (select $8::timestamptz + $12::integer * interval '1 ms') deadline (sell_by)`,
    values: [
      ...linkValues(close),
      close.cancelledGroups,
      close.sentBy,
      close.redefinitions,
      timeoutMs,
      close.stopVenues,
    ],
  });
}

/** Records that an order belongs to its close. If a restore has lost the close, it comes back and sells no more. */
export async function addClosingOrder(
  queryable: Queryable,
  link: CloseLink,
  clientOrderId: string,
): Promise<void> {
  await queryable.query({
    text: `
      insert into position_closes as c (account_id, close_id, symbol, request, side, holdings, cancelled, accepted_at, status,
                                        sales, waits_at, lapses_at)
      values (${LINK_VALUES}, 'OPEN', array[$9::text], '{}', now() + ${GRACE})
      on conflict on constraint position_closes_pkey do update set sales = c.sales || $9::text, waits_at = '{}'
      where $9::text <> all (c.sales)`,
    values: [...linkValues(link), clientOrderId],
  });
}

const LINK_VALUES =
  '$1::text, $2::text, $3::text, $4::jsonb, $5::text, $6::jsonb, $7::text[], $8::timestamptz';

function linkValues({ request, side, holdings, cancelled, acceptedAt }: CloseLink): unknown[] {
  const { accountId, closeId, symbol } = request;
  return [accountId, closeId, symbol, request, side, JSON.stringify(holdings), cancelled, acceptedAt];
}

export async function insertRefusal(
  queryable: Queryable,
  request: CloseRequest,
  refusal: Problem,
): Promise<void> {
  await queryable.query({
    text: `
      insert into position_closes (account_id, close_id, symbol, request, status, refusal)
      values ($1::text, $2::text, $3::text, $4::jsonb, 'REFUSED', $5::json)`,
    values: [request.accountId, request.closeId, request.symbol, request, refusal],
  });
}

export const CLOSES = defineQueue({
  table: 'position_closes',
  time: 'round_at',
  where: isUnsettled,
  lease: { firstMs: 3_000 },
  duringRecovery: 'waits',
});

interface DueClose extends CloseKey {
  /** Its symbol, if the round is likely to need a quote. */
  readonly symbols: readonly string[];
}

/** Takes the closes that need a round, the longest waiting first. */
export async function takeDueCloses(queryable: Queryable, limit: number): Promise<DueClose[]> {
  if (!(await hasUnsettledClose(queryable))) return [];
  return allRows<DueClose>(queryable, {
    // Not prepared: it has no key to look up, and a plan that was made for a small table could read all ended closes.
    text: `
      with next as materialized (
        select account_id, close_id from position_closes c
        where ${CLOSES.isDue('c')} and not (${AWAITS_OTHERS})
        order by round_at limit $1::integer for update skip locked
      )
      update position_closes c set ${CLOSES.renew('c')}
      from next where (c.account_id, c.close_id) = (next.account_id, next.close_id)
      returning c.account_id as "accountId", c.close_id as "closeId",
                array(select c.symbol where c.sales = '{}') as "symbols"`,
    values: [limit],
  });
}

/** Spares a busy machine the planning of `takeDueCloses`, ten times a second. The task's pool reads by key, so this uses the index. */
async function hasUnsettledClose(queryable: Queryable): Promise<boolean> {
  const row = await firstRow(queryable, {
    name: 'find-unsettled-close',
    text: `select where ${CLOSES.hasWork}`,
  });
  return row !== undefined;
}

interface RoundResult extends CloseRow {
  readonly waitsAt: readonly string[];
  readonly isSettled: boolean;
}

export async function storeRound(queryable: Queryable, close: RoundResult): Promise<void> {
  const { request, status, reason, cancelled, isOverdue, waitsAt, isSettled } = close;
  await queryable.query({
    name: 'store-close-round',
    text: `
      update position_closes c
      set status = $3::text, reason = $4::text, cancelled = $5::text[], is_overdue = $6::boolean,
          waits_at = $7::text[], is_settled = $8::boolean, round_at = now() + ${PAUSE}
      where ${byKey('c')}`,
    values: [request.accountId, request.closeId, status, reason, cancelled, isOverdue, waitsAt, isSettled],
  });
}
