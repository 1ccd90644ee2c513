import { attentionInSequence } from '../../domain/attention';
import type { Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { lockAcceptedOrder, updateOrder } from '../orders/order-updates';
import { allRows, type Pool, type Queryable } from '../pool';
import { findOutcomes } from '../positions/fill-outcomes';
import type { FillIdentity } from '../positions/fills';
import { correctPosition } from '../positions/moved-positions';
import { lockPosition, type PositionKey } from '../positions/positions';
import { inTransaction } from '../transaction';
import { executionOfEvent, PROFIT_MEMBERS } from './forgotten-events';

/** Executions are booked between a restore and its recovery, so they overtake the lost ones. This undoes the consequences. */

/** The events that a recovery has to do with: nothing is published from the restore until its end. */
const UNPUBLISHED_EVENTS = `(
  select * from order_events where number is null
  union all
  select * from order_events where number > (select last_number from event_publication))`;

/**
 * The unpublished fills that are not in their place, with the number that they have (`place`) and that they should have (`right_place`).
 * Those that were published before the restore come first, in that sequence, and the others by the venue's time. No fill moves past an
 * adjustment or into a closed day.
 */
const misplacedFills = (condition: string): string => `(
  with movable as materialized (
    select f.account_id, f.symbol, f.source, f.execution_id, f.position_sequence as place,
           row_number() over (position order by f.position_sequence) as rank,
           row_number() over (position order by published.number, f.executed_at, f.position_sequence) as right_rank
    from ${UNPUBLISHED_EVENTS} e
    join fills f on (f.source, f.execution_id) = (e.detail ->> 'source', e.detail ->> 'executionId'),
    lateral (select min(number) as number from forgotten_events
             where (account_id, client_order_id) = (e.account_id, e.client_order_id)
               and identity = event_identity(e.type, e.detail)) published
    where e.type = 'FILL' and f.counts_after is null and ${condition}
      and not exists (select from position_adjustments a
                      where (a.account_id, a.symbol) = (f.account_id, f.symbol) and a.position_sequence >= f.position_sequence)
      and not exists (select from day_reports d where d.account_id = f.account_id and d.closed_at >= f.booked_at)
    window position as (partition by f.account_id, f.symbol))
  select m.*, other.place as right_place
  from movable m join movable other on (other.account_id, other.symbol, other.rank) = (m.account_id, m.symbol, m.right_rank)
  where m.rank <> m.right_rank)`;

export function listPositionsOutOfSequence(queryable: Queryable): Promise<PositionKey[]> {
  return allRows<PositionKey>(queryable, {
    text: `select distinct account_id as "accountId", symbol as "symbol" from ${misplacedFills('true')} m`,
  });
}

/** Above every fill's number. Fills move there first, because the numbers must be unique after each row. */
const ASIDE = 2n ** 62n;

/** Moves the fills of a position to their places, and corrects its average price, its realised P&L and the money for it. */
export async function restoreFillSequence(pool: Pool, key: PositionKey): Promise<void> {
  await inTransaction(pool, async (connection) => {
    const position = await lockPosition(connection, key);
    const values = [key.accountId, key.symbol];
    const [first] = await allRows<{ sequence: string | null }>(connection, {
      text: `
        with moved as (
          update fills f set position_sequence = m.right_place + ${ASIDE}
          from ${misplacedFills('e.account_id = $1::text and f.symbol = $2::text')} m
          where (f.source, f.execution_id) = (m.source, m.execution_id)
          returning m.right_place)
        select min(right_place)::text as "sequence" from moved`,
      values,
    });
    if (first?.sequence == null) return;
    await connection.query({
      text: `
        update fills set position_sequence = position_sequence - ${ASIDE}
        where account_id = $1::text and symbol = $2::text and position_sequence > ${ASIDE}`,
      values,
    });
    await correctPosition(connection, key, position, { id: 'recovery', sequence: BigInt(first.sequence) });
    await restateProfits(connection, key);
  });
}

/** Gives the unpublished events of a position's fills the P&L that these have in their right places. */
async function restateProfits(connection: Queryable, { accountId, symbol }: PositionKey): Promise<void> {
  const events = await allRows<FillIdentity & { clientOrderId: string; sequence: number }>(connection, {
    text: `
      select f.source as "source", f.execution_id as "executionId", e.client_order_id as "clientOrderId", e.sequence as "sequence"
      from ${UNPUBLISHED_EVENTS} e join fills f on (f.source, f.execution_id) = (e.detail ->> 'source', e.detail ->> 'executionId')
      where e.type = 'FILL' and e.account_id = $1::text and f.symbol = $2::text`,
    values: [accountId, symbol],
  });
  const outcomes = await findOutcomes(connection, events);
  await connection.query({
    text: `
      update order_events e set detail = e.detail - ${PROFIT_MEMBERS} || given.outcome
      from jsonb_to_recordset($2::jsonb) as given ("clientOrderId" text, sequence integer, outcome jsonb)
      where (e.account_id, e.client_order_id, e.sequence) = ($1::text, given."clientOrderId", given.sequence)`,
    values: [
      accountId,
      JSON.stringify(events.map((event, index) => ({ ...event, outcome: outcomes[index] }))),
    ],
  });
}

/** Lists the orders with unpublished events that need attention. */
export function listWatchedOrders(queryable: Queryable): Promise<OrderKey[]> {
  return allRows<OrderKey>(queryable, {
    text: `
      select distinct account_id as "accountId", client_order_id as "clientOrderId"
      from ${UNPUBLISHED_EVENTS} e join orders o using (account_id, client_order_id) where o.reasons <> '{}'`,
  });
}

/** Removes the attention that an order has only because its executions came back in another sequence. */
export async function reviseAttention(pool: Pool, key: OrderKey): Promise<void> {
  await inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, key);
    const rows = await allRows<{ execution: Execution }>(connection, {
      text: `
        select ${executionOfEvent('e', 'o')} as "execution"
        from ${UNPUBLISHED_EVENTS} e join orders o using (account_id, client_order_id)
        where account_id = $1::text and client_order_id = $2::text and e.detail ? 'executedAt' order by e.sequence`,
      values: [key.accountId, key.clientOrderId],
    });
    const executions = rows.map(({ execution }) => execution);
    await updateOrder(connection, order, { ...order, attention: attentionInSequence(order, executions) }, []);
  });
}
