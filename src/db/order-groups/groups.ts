import { GROUP_CHANGED, groupResource, type GroupBody, type StoredGroup } from '../../contracts/order-groups';
import { orderResource } from '../../contracts/order-api';
import { inSequence } from '../../domain/order-groups/children';
import {
  firstProgress,
  type GroupKey,
  type GroupLink,
  type GroupRequest,
  type GroupStatus,
} from '../../domain/order-groups/group';
import { inAnyAccount } from '../known-names';
import { isOpen } from '../order-status';
import { isOfKindThat } from '../orders/group-kinds';
import { isMassCancelled } from '../orders/open-orders';
import { listOrdersOfGroup, type OrderRow } from '../orders/orders';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { remainingGroups } from '../orders/remaining-groups';

export interface GroupRow extends StoredGroup {
  /** Used for paging only. */
  readonly id: string;
  readonly revision: number;
  /** The request as it was accepted. Null unless its exits were changed since. */
  readonly firstRequest: GroupRequest | null;
  /** True if it was woken because its share of the position, or the money for its stop, has changed. */
  readonly isOutOfStep: boolean;
  /** True if it may get back what it has given up for a close. */
  readonly hasMadeRoom: boolean;
}

/** Written out, so that PostgreSQL can use the index `order_groups_live`. */
export const isLive = (group: string): string => `${group}.status in ('WAITING', 'OPEN')`;

export const hasExits = (group: string): string => isOfKindThat(`${group}.request`, 'hasExits');

/** True unless a group was cancelled, on request or by Tekil. */
export const isPlanned = (group: string): string =>
  `${group}.cancel_requested_at is null and not ${group}.progress -> 'state' ? 'interruption'`;

const COLUMNS = `
  g.id::text as "id", g.request as "request", g.progress as "progress", g.revision as "revision", g.next_step as "nextStep",
  g.first_request as "firstRequest",
  (select (array_agg(o.reasons[1] order by o.id) filter (where o.reasons <> '{}'))[1] from orders o
   where o.account_id = g.account_id and o.group_id = g.group_id) as "attentionOfOrders",
  (select trim_scale(p.quantity)::text from protection_gaps p
   where (p.account_id, p.group_id) = (g.account_id, g.group_id) and p.is_raised and p.quantity > 0) as "unprotectedQuantity",
  exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'position')) as "isOutOfStep",
  ${rfc3339('g.cancel_requested_at')} as "cancelRequestedAt", ${rfc3339('g.accepted_at')} as "acceptedAt",
  ${rfc3339('g.updated_at')} as "updatedAt", has_made_room(g) as "hasMadeRoom"`;

/** Only for showing a group, so a plan doesn't read it. */
const CURRENT_PRICES = `(
  select jsonb_object_agg(o.group_role, trim_scale(coalesce(o.stop_price, o.limit_price))::text order by o.id) from orders o
  where o.account_id = g.account_id and o.group_id = g.group_id and ${hasExits('g')}
    and coalesce(o.stop_price, o.limit_price) is not null
    and (${isOpen('o')} or g.request ? o.group_role and not is_superseded_exit(o, g.progress))) as "currentPrices"`;

const BY_KEY = 'order_groups g where g.account_id = $1::text and g.group_id = $2::text';

export function findGroup(queryable: Queryable, key: GroupKey): Promise<GroupRow | undefined> {
  return firstRow<GroupRow>(queryable, {
    name: 'find-group',
    text: `select ${COLUMNS}, ${CURRENT_PRICES} from ${BY_KEY}`,
    values: [key.accountId, key.groupId],
  });
}

/** The group as it was accepted, which its orders carry and its retries are compared with. */
export function linkOf({ request, firstRequest, acceptedAt }: GroupRow): Omit<GroupLink, 'role'> {
  return { request: firstRequest ?? request, acceptedAt };
}

export function subjectOfGroup({ accountId, groupId }: GroupKey): string {
  return `${accountId} group ${groupId}`;
}

/**
 * Locks a group, and marks it as cancelled if a mass cancel has reached it. Lock order: a transaction locks a group first, then its
 * orders, then the account.
 */
export async function lockGroup(connection: PoolClient, key: GroupKey): Promise<GroupRow | undefined> {
  const values = [key.accountId, key.groupId];
  const group = await firstRow<GroupRow & { readonly isMassCancelled: boolean }>(connection, {
    name: 'lock-group',
    text: `select ${COLUMNS}, ${isMassCancelled('g')} as "isMassCancelled" from ${BY_KEY} for update of g`,
    values,
  });
  if (group?.isMassCancelled !== true) return group;
  return firstRow<GroupRow>(connection, {
    text: `
      with woken as (insert into group_wakes (account_id, group_id, cause) values ($1::text, $2::text, 'request'))
      update order_groups g set cancel_requested_at = clock_timestamp()
      where g.account_id = $1::text and g.group_id = $2::text returning ${COLUMNS}`,
    values,
  });
}

/** Stores a group as it is when it is accepted. Does nothing if it exists. */
export async function insertGroup(
  queryable: Queryable,
  { request, acceptedAt }: Omit<GroupLink, 'role'>,
  venue: string,
): Promise<void> {
  const progress = firstProgress(request);
  await queryable.query({
    text: `
      insert into order_groups (account_id, group_id, symbol, side, venue, request, accepted_at, status, progress)
      values ($1::text, $2::text, $3::text, $4::text, $5::text, $6::jsonb, $7::timestamptz, $8::text, $9::jsonb)
      on conflict on constraint order_groups_pkey do nothing`,
    values: [
      ...[request.accountId, request.groupId, request.symbol, request.side, venue],
      ...[request, acceptedAt, progress.status, progress],
    ],
  });
}

/** Lists the orders of a group. The first one is that with which it was accepted. */
export async function listChildren(queryable: Queryable, key: GroupKey): Promise<OrderRow[]> {
  const orders = await listOrdersOfGroup(queryable, key);
  const children = orders.flatMap(({ role, ...order }) => (role === null ? [] : [{ ...order, role }]));
  const roles = new Set(children.map(({ role }) => role));
  const isEitherFirst = !roles.has('entry') && roles.has('stopLoss') && roles.has('takeProfit');
  return inSequence(children, isEitherFirst ? await findFirstRequest(queryable, key) : undefined);
}

async function findFirstRequest(queryable: Queryable, key: GroupKey): Promise<GroupRequest | undefined> {
  const row = await firstRow<{ request: GroupRequest }>(queryable, {
    text: `select coalesce(g.first_request, g.request) as "request" from ${BY_KEY}`,
    values: [key.accountId, key.groupId],
  });
  return row?.request;
}

/** A group with its orders, as the API shows it. */
export async function describeGroup(queryable: Queryable, group: GroupRow): Promise<GroupBody> {
  return groupResource(group, (await listChildren(queryable, group.request)).map(orderResource));
}

/** Undefined filters are ignored. */
export interface GroupPage {
  readonly accountId?: string | undefined;
  readonly groupId?: string | undefined;
  readonly symbol?: string | undefined;
  readonly statuses?: readonly GroupStatus[] | undefined;
  /** Only groups older than this one. */
  readonly beforeId?: string | undefined;
  readonly limit: number;
}

/** Lists groups, newest first. */
export function listGroups(queryable: Queryable, page: GroupPage): Promise<GroupRow[]> {
  return allRows<GroupRow>(queryable, {
    text: `
      select ${COLUMNS}, ${CURRENT_PRICES} from order_groups g
      where ($1::text is null or g.account_id = $1::text) and ($2::text is null or g.symbol collate "C" = $2::text)
        and ($3::text[] is null or g.status = any ($3::text[])) and ($4::bigint is null or g.id < $4::bigint)
        and ($6::text is null or g.group_id = $6::text and ($1::text is not null or ${inAnyAccount('g', 'order_groups')}))
      order by g.id desc limit $5::integer`,
    values: [page.accountId, page.symbol, page.statuses, page.beforeId, page.limit, page.groupId],
  });
}

/** Returns true if Kafka has an event that says that the group was cancelled on request. Only that survives a restore. */
export async function isCancelPublished(queryable: Queryable, key: GroupKey): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from orders o join order_events e using (account_id, client_order_id)
      where o.account_id = $1::text and o.group_id = $2::text and e.type = '${GROUP_CHANGED}'
        and e.detail ? 'cancelRequestedAt' and e.number <= (select last_number from event_publication)
      limit 1`,
    values: [key.accountId, key.groupId],
  });
  return row !== undefined;
}

/** Counts the groups that haven't ended, of one account or of all. */
export async function countLiveGroups(queryable: Queryable, accountId?: string): Promise<number> {
  const counting = (condition: string): string =>
    `select count(*)::integer as "count" from ${remainingGroups(condition)} g`;
  const row = await firstRow<{ count: number }>(
    queryable,
    accountId === undefined
      ? { text: counting('true') }
      : { name: 'count-live-groups', text: counting('account_id = $1::text'), values: [accountId] },
  );
  return row?.count ?? 0;
}
