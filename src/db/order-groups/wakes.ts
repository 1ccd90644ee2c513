import type { GroupKey, GroupRequest } from '../../domain/order-groups/group';
import { quoteText, type Quote } from '../../domain/price';
import { BOOKS_STATE } from '../books';
import { allRows, firstRow, type Queryable } from '../pool';
import { IS_LIVE } from './groups';
import { HELD, IS_TRADING, REDEFINITIONS } from './situation';

/** The rows of `group_wakes`. A trigger adds one for each change of a child, and only the group's next plan deletes it. */

/** A workflow that hasn't planned by then is signalled, for the first time or again. */
export const SIGNAL_AGAIN_AFTER_MS = 5_000;

/** Makes groups plan as soon as possible. */
export async function wakeGroups(queryable: Queryable, keys: readonly GroupKey[]): Promise<void> {
  await queryable.query({
    text: `insert into group_wakes (account_id, group_id, cause) select *, 'request' from unnest($1::text[], $2::text[])`,
    values: [keys.map(({ accountId }) => accountId), keys.map(({ groupId }) => groupId)],
  });
}

/** Call it before a plan reads anything. A change that it doesn't see then leaves its row. */
export async function forgetWakes(queryable: Queryable, key: GroupKey): Promise<void> {
  await queryable.query({
    text: 'delete from group_wakes where account_id = $1::text and group_id = $2::text',
    values: [key.accountId, key.groupId],
  });
}

/** Deletes the rows that a plan has caused itself, and records when the next one is overdue. */
export async function settleWakes(
  queryable: Queryable,
  key: GroupKey,
  overdueMs: number | undefined,
): Promise<void> {
  await queryable.query({
    text: `
      with own as (
        delete from group_wakes where account_id = $1::text and group_id = $2::text and written_in = pg_current_xact_id()
      )
      insert into group_wakes (account_id, group_id, cause, due_at)
      select $1::text, $2::text, 'time', to_timestamp($3::float8 / 1000) where $3::float8 is not null`,
    values: [key.accountId, key.groupId, overdueMs],
  });
}

export interface DueGroup {
  readonly request: GroupRequest;
  /** How often it has been taken since its last plan, including this time. */
  readonly signals: number;
}

/** Takes the groups whose workflows are to be signalled, those with a changed order first. Nothing is due during a recovery. */
export function takeDueGroups(queryable: Queryable, limit: number): Promise<DueGroup[]> {
  return allRows<DueGroup>(queryable, {
    text: `
      with taken as (
        update group_wakes set due_at = clock_timestamp() + $2::integer * interval '1 ms', signals = signals + 1
        where id in (
          select id from group_wakes
          where due_at <= now() and (select ${BOOKS_STATE} from event_publication) = 'complete'
          order by signals, cause <> 'order', due_at limit $1::integer for update skip locked)
        returning account_id, group_id, signals
      )
      select g.request as "request", max(signals) as "signals"
      from taken join order_groups g using (account_id, group_id) group by g.account_id, g.group_id`,
    values: [limit, SIGNAL_AGAIN_AFTER_MS],
  });
}

/** Records a wake for each of the selected groups, unless it has one for the same cause. */
function wakingOnce(selection: string): string {
  return `
    insert into group_wakes (account_id, group_id, cause)
    select distinct account_id, group_id, 'market' from (${selection}) g
    where not exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'market'))`;
}

/** Wakes the groups whose position has become too small for their exits, or was split or renamed. */
export async function wakeByPositions(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: wakingOnce(`
      with claims as materialized (
        select account_id, symbol, side, venue, group_id,
               sum(claimed_quantity) over (partition by account_id, symbol, side, venue order by accepted_at, group_id) as claimed
        from order_groups where ${IS_LIVE} and claimed_quantity > 0
      ), positions as materialized (
        select g.*, ${HELD} as held from (select distinct account_id, symbol, side, venue from claims) g
      )
      select account_id, group_id from claims join positions using (account_id, symbol, side, venue) where claimed > held
      union all
      select account_id, group_id from order_groups g join ${REDEFINITIONS} r using (account_id, symbol)
      where ${IS_LIVE} and r.effective_at > g.accepted_at and g.cancel_requested_at is null
        and not g.progress -> 'state' ? 'interruption'`),
  });
}

/** Lists the symbols in which a stop trails. */
export async function listTrailingSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `select distinct symbol as "symbol" from order_groups where ${IS_LIVE} and wake_price is not null`,
  });
  return rows.map(({ symbol }) => symbol);
}

/** Wakes the groups whose trailing stop can move at these quotes. */
export async function wakeByQuotes(queryable: Queryable, quotes: ReadonlyMap<string, Quote>): Promise<void> {
  await queryable.query({
    text: wakingOnce(`
      with reached as materialized (
        select g.account_id, g.group_id, g.symbol, g.venue
        from order_groups g join jsonb_to_recordset($1::jsonb) as q (symbol text, bid numeric, ask numeric) using (symbol)
        where ${IS_LIVE} and case g.side when 'buy' then q.bid >= g.wake_price else q.ask <= g.wake_price end
      )
      select account_id, group_id from reached g where ${IS_TRADING}`),
    values: [JSON.stringify([...quotes].map(([symbol, quote]) => ({ symbol, ...quoteText(quote) })))],
  });
}

/** Counts the groups that haven't planned for ten seconds although they had to, whether or not they were signalled. */
export async function countLateGroups(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(distinct (account_id, group_id))::integer as "count" from group_wakes
      where due_at - signals * $1::integer * interval '1 ms' < now() - interval '10 s'`,
    values: [SIGNAL_AGAIN_AFTER_MS],
  });
  return row?.count ?? 0;
}
