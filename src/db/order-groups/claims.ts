import type { CloseOutPlan } from '../../domain/margin/close-out';
import { exclusive, LOCKS } from '../locks';
import type { GroupRow } from './groups';
import { isOpen } from '../order-status';
import { firstRow, type Queryable } from '../pool';
import { together } from '../transaction';

/** The rows of `close_out_claims`. They are written and read under the account's lock. */

/** A claim names at most this many cancelled orders. Each cancel is also in its order's timeline. */
const MAX_NAMED_CANCELS = 1_000;

/** Stores the claims of a plan, and the stops that it is going to cancel, so that no crash hides one. */
export async function storeClaims(
  queryable: Queryable,
  accountId: string,
  { claims, cancelled, lostStops }: CloseOutPlan,
): Promise<void> {
  await queryable.query({
    name: 'store-claims',
    text: `
      with ended as (
        delete from close_out_claims where account_id = $1::text and symbol <> all ($2::text[])
      ), watched as (
        insert into close_out_watches (order_id, account_id) select unnest($5::bigint[]), $1::text
        on conflict on constraint close_out_watches_pkey do update set state = 'watched', since = excluded.since
      )
      insert into close_out_claims as c (account_id, symbol, side, cancelled)
      select $1::text, symbol, side, $4::text[] from unnest($2::text[], $3::text[]) as claimed (symbol, side)
      on conflict on constraint close_out_claims_pkey do update
      set side = excluded.side, claimed_at = case c.side when excluded.side then c.claimed_at else excluded.claimed_at end,
          cancelled = (c.cancelled || array(select unnest($4::text[]) except select unnest(c.cancelled)))[:${MAX_NAMED_CANCELS}]
      where c.side <> excluded.side or $4::text[] <> '{}'`,
    values: [
      accountId,
      claims.map(({ symbol }) => symbol),
      claims.map(({ side }) => side),
      cancelled.slice(0, MAX_NAMED_CANCELS).map(({ clientOrderId }) => clientOrderId),
      lostStops,
    ],
  });
}

/**
 * Takes the account's lock, and returns true if a close-out has taken over the position of a bracket since its acceptance. A closing order
 * counts without a claim, too: it may have ended since this transaction read the position.
 */
export async function isClaimed(queryable: Queryable, { request, acceptedAt }: GroupRow): Promise<boolean> {
  const { accountId, symbol, side } = request;
  const locking = queryable.query({
    text: `select ${exclusive(LOCKS.account('$1::text'))}`,
    values: [accountId],
  });
  const reading = firstRow(queryable, {
    text: `
      with claim as (select claimed_at from close_out_claims where account_id = $1::text and symbol = $2::text and side <> $3::text)
      select from claim where claimed_at >= $4::timestamptz
      union all
      select from orders
      where account_id = $1::text and closes_out and symbol = $2::text and side <> $3::text and accepted_at >= $4::timestamptz
        and (${isOpen('orders')} or updated_at >= now() or exists (select from claim))
      limit 1`,
    values: [accountId, symbol, side, acceptedAt],
  });
  const [, row] = await together([locking, reading]);
  return row !== undefined;
}
