import { randomInt } from 'node:crypto';
import type { OrderKey, OrderRequest } from '../../domain/order';
import { RANKS, shareTurns, TURNS_PER_CYCLE, WAITS } from '../../domain/order-checks';
import type { Routed } from '../../domain/venue';
import { FREE_STATUS_REQUESTS } from '../../domain/venue-command';
import { ARE_BOOKS_COMPLETE } from '../books';
import { reportsWait } from '../orders/backlogs';
import { listOrdersById } from '../orders/orders';
import { orderRequestOf } from '../orders/resumable-orders';
import { allRows, firstRow, type Pool, type PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import { isPursued, judgeAnswers } from './answers';
import { IS_CHECKABLE, isMarketClosed, WITH_ORDER, type CheckedVenue } from './checked-orders';

/** One turn of a venue's checks. The venue's rate covers the checks and the status requests that follow from them. */

export interface TurnResult {
  /** The checks to publish. One that is lost isn't repeated before the order's next turn. */
  readonly checks: readonly (Routed<OrderRequest> & { readonly attempt: number })[];
  readonly requested: readonly OrderKey[];
}

/** Does nothing while another process has the turn, the venue's reports wait, or the books may be incomplete. */
export function takeCheckTurn(pool: Pool, checked: CheckedVenue): Promise<TurnResult> {
  const work = async (connection: PoolClient): Promise<TurnResult> => {
    const rate = await lockRate(connection, checked.venue);
    if (rate === undefined) return { checks: [], requested: [] };
    const requested = await judgeAnswers(connection, checked, rate);
    const ids = await chooseOrders(connection, checked, rate.turn, rate.room - requested.length);
    if (ids.length + requested.length === 0) return { checks: [], requested };
    const attempt = randomInt(...FREE_STATUS_REQUESTS);
    await recordChecks(connection, checked.venue, { ids, attempt, requests: requested.length });
    const orders = await listOrdersById(connection, ids);
    return { checks: orders.map((order) => ({ ...orderRequestOf(order), attempt })), requested };
  };
  return inTransaction(pool, work, { readsByKey: true });
}

const GAP = `interval '1 minute' / per_minute`;
/** A pause isn't made up for, so no turn sends more than two seconds' worth and one check. */
const UNSPENT_SINCE = `greatest(spent_until, now() - interval '2 s' - ${GAP})`;

interface Rate {
  readonly nowMs: number;
  /** The number of messages that may be sent now. */
  readonly room: number;
  readonly turn: number;
}

function lockRate(connection: PoolClient, venue: string): Promise<Rate | undefined> {
  return firstRow<Rate>(connection, {
    name: 'lock-check-rate',
    text: `
      select (extract(epoch from now()) * 1000)::float8 as "nowMs", turn as "turn",
             greatest(floor(extract(epoch from now() - ${UNSPENT_SINCE}) * per_minute / 60), 0)::integer as "room"
      from venue_checks
      where venue = $1::text and ${ARE_BOOKS_COMPLETE} and not ${reportsWait('$1::text', 'now()')}
      for update skip locked`,
    values: [venue],
  });
}

/** An order with a new difference is asked about again before its round is over, so that a passing error calls nobody. */
const NEEDS_SECOND_LOOK = `
  ${isPursued('c')} and c.sent_at < to_timestamp(((c.difference ->> 'sinceMs')::float8 + ${WAITS.secondLook} * $2::integer) / 1000)`;

async function chooseOrders(
  connection: PoolClient,
  { venue, intervalMs }: CheckedVenue,
  turn: number,
  room: number,
): Promise<string[]> {
  if (room === 0) return [];
  const longestUnchecked = (condition: string, index: number): string => `(
    select c.order_id::text as "id", c.rank as "rank", ${index > 0} as is_first_look, c.sent_at from ${WITH_ORDER}
    where c.venue = $1::text and ${condition} and c.sent_at <= now() - $2::integer * interval '1 ms' and ${IS_CHECKABLE}
    order by c.sent_at limit $3::integer)`;
  const lists = [NEEDS_SECOND_LOOK, ...Object.values(RANKS).map((rank) => `c.rank = ${rank}`)];
  const due = await allRows<{ id: string; rank: number }>(connection, {
    name: 'list-due-checks',
    text: `${lists.map(longestUnchecked).join(' union all ')} order by is_first_look, sent_at`,
    values: [venue, intervalMs, room],
  });
  const distinct = new Map(due.map((each) => [each.id, each]));
  return shareTurns([...distinct.values()], turn, room).map(({ id }) => id);
}

async function recordChecks(
  connection: PoolClient,
  venue: string,
  sent: { readonly ids: readonly string[]; readonly attempt: number; readonly requests: number },
): Promise<void> {
  await connection.query({
    name: 'record-checks',
    text: `
      with spent as (
        update venue_checks
        set spent_until = ${UNSPENT_SINCE} + (cardinality($2::bigint[]) + $4::integer) * ${GAP},
            turn = (turn + cardinality($2::bigint[])) % ${TURNS_PER_CYCLE}
        where venue = $1::text
      )
      update order_checks c
      set sent_at = now(), attempt = $3::integer,
          awaited_at = case when (select ${isMarketClosed('o', 'now()')} from orders o where id = c.order_id) then now() else awaited_at end
      where order_id = any ($2::bigint[])`,
    values: [venue, sent.ids, sent.attempt, sent.requests],
  });
}
