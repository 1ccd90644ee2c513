import type { Queryable } from '../pool';
import { closingSince } from './exit-room';
import { hasExits, isLive } from './groups';
import { announcedOfExits, heldForExits } from './held';
import { POSITION } from './situation';
import { isPartlyTaken } from './unreserved';

/**
 * A bracket whose position was closed by something else can come back for a week. The periodic checks only read it while it is in
 * `open_brackets`. It leaves that list once it is settled, and a correction of its account's books lists it again.
 */

export const RETURNS_FOR = `interval '7 days'`;
/** A settled bracket stays listed for this long, so that `wakeByCorrections` sees it, and bookings that were under way commit. */
export const SETTLE_MS = 30_000;
export const hasEnded = (group: string): string => `${group}.status in ('DONE', 'CANCELLED')`;

/** True if a part of the position `g` with the quantity `booked` is only reserved, or another order stands in for an exit. */
const IS_HELD_BACK = `(
  ${closingSince('g')} is not null or g.has_later_exits
  or booked is distinct from ${heldForExits('g')} - ${announcedOfExits('g')}
    + case g.side when 'buy' then unbooked_fees_at(g.account_id, g.symbol, g.venue) else 0 end
  or ${isPartlyTaken('g')})`;

/**
 * Selects the ids of the check's `brackets` that have become settled, unless they have a gap. A bracket whose purchase was busted has not,
 * because any later purchase may replace that.
 */
export const SETTLED = `
  select id from brackets join (
    select ${POSITION}, (
      select max(at) from busted_purchases(g.account_id, g.symbol, g.side, g.venue, g.since) where is_bust) as busted_at
    from (
      select ${POSITION}, min(accepted_at) as since, bool_or(has_open_order and not has_entry) as has_later_exits,
             coalesce(sum(own - lacking) filter (where has_open_order and has_entry), 0) as covered
      from brackets group by ${POSITION} having bool_or(has_ended and settled_at is null)
    ) g, lateral (
      select coalesce(sum(q.quantity), 0) * case g.side when 'buy' then 1 else -1 end as booked
      from venue_quantities(g.account_id, g.symbol) q where q.venue = g.venue) q
    where case when booked > covered then not ${IS_HELD_BACK} else true end offset 0
  ) free using (${POSITION})
  where has_ended and settled_at is null and (busted_at >= accepted_at) is not true`;

/** The live brackets, and the listed ones that may come back, as a table for SQL. */
export const LISTED_BRACKETS = `(
  select * from order_groups g where ${isLive('g')} and ${hasExits('g')}
  union all
  select g.* from (
    select account_id, group_id from open_brackets except select account_id, group_id from order_groups where ${isLive('order_groups')}) l,
  lateral (select * from order_groups where (account_id, group_id) = (l.account_id, l.group_id) offset 0) g
  where g.status = 'DONE' and g.updated_at > now() - ${RETURNS_FOR})`;

/** Maximum number of corrections that one call takes. */
const MAX_CORRECTIONS = 10_000;

/** Lists the brackets of some corrections again. A live one may have come back since, if anything else has woken it. */
function listingBrackets(corrections: string): string {
  const changed = `
    select group_id from order_groups g
    where (g.account_id, g.symbol) = (c.account_id, p.symbol) and g.updated_at >= c.since and ${hasExits('g')}`;
  return `
    with corrections as (${corrections})
    insert into open_brackets (account_id, group_id)
    select c.account_id, g.group_id
    from (select account_id, greatest(min(since), now() - ${RETURNS_FOR}) as since from corrections group by account_id) c,
    lateral (select symbol from positions where account_id = c.account_id offset 0) p,
    lateral (${changed} and ${hasEnded('g')} union all ${changed} and ${isLive('g')} offset 0) g`;
}

/** Lists the brackets of the latest corrections. Those stay, so that no bracket is dropped before `wakeByCorrections` has seen it. */
export async function listCorrectedBrackets(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: listingBrackets(`
      select account_id, since from corrected_accounts order by id desc limit ${MAX_CORRECTIONS}`),
  });
}

/** Lists the brackets of the oldest corrections, and deletes those. Call it in the transaction that wakes the brackets. */
export async function takeCorrections(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: listingBrackets(`
      delete from corrected_accounts
      where id = any (array(select id from corrected_accounts order by id limit ${MAX_CORRECTIONS} for update skip locked))
      returning account_id, since`),
  });
}

/** Keeps brackets listed that are about to come back, although their position looks settled. */
export async function keepListed(
  queryable: Queryable,
  accountId: string,
  brackets: readonly { readonly groupId: string }[],
): Promise<void> {
  await queryable.query({
    text: `
      update open_brackets set settled_at = null
      where account_id = $1::text and group_id = any ($2::text[]) and settled_at is not null`,
    values: [accountId, brackets.map(({ groupId }) => groupId)],
  });
}
