import type { HashedExecution } from '../../domain/content-hash';
import { MAX_CLOCK_LAG_MS } from '../../domain/old-reports';
import { reportOf } from '../../domain/order-state';
import { MAIN_VENUE } from '../../domain/venue';
import { allRows, type Pool, type PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import { timelineDetail } from './apply-executions';
import { claimExecutions } from './dedup';

/**
 * Applies acknowledgements (executions of the type NEW) of many orders in one transaction. This covers the usual case, in which
 * an order only waits for its acknowledgement. All others are left to `applyExecutions`, e.g. if the order doesn't exist, is
 * locked, or the acknowledgement contradicts it or is older.
 * @param acknowledgements at most one for each order
 * @returns those that were applied
 */
export async function applyAcknowledgements(
  pool: Pool,
  acknowledgements: readonly HashedExecution[],
): Promise<ReadonlySet<HashedExecution>> {
  return inTransaction(pool, async (connection) => {
    const expected = await lockWaitingOrders(connection, acknowledgements);
    const { claimed } = await claimExecutions(connection, expected);
    if (claimed.length > 0) await acknowledgeOrders(connection, claimed);
    return new Set(claimed);
  });
}

/** Locks the orders that wait for these acknowledgements. Locked ones are skipped, so this can't deadlock. */
async function lockWaitingOrders(
  connection: PoolClient,
  acknowledgements: readonly HashedExecution[],
): Promise<HashedExecution[]> {
  const rows = await allRows<{ number: number }>(connection, {
    name: 'lock-waiting-orders',
    text: `
      select e.number::integer as "number"
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::timestamptz[]) with ordinality
        as e (account_id, client_order_id, symbol, side, source, executed_at, number)
      join orders o using (account_id, client_order_id)
      where o.status = 'PENDING_NEW' and o.symbol = e.symbol and o.side = e.side
        and o.venue_reports = '{}' and o.reported_through = o.last_event_sequence
        and e.executed_at >= o.accepted_at - interval '${MAX_CLOCK_LAG_MS} ms'
        and nullif(o.venue, '${MAIN_VENUE}') is not distinct from (
          select nullif(s.venue, '${MAIN_VENUE}') from venue_sources s where s.source = e.source)
      for update of o skip locked`,
    values: [
      ...orderColumns(acknowledgements),
      acknowledgements.map(({ execution }) => execution.symbol),
      acknowledgements.map(({ execution }) => execution.side),
      acknowledgements.map(({ execution }) => execution.source),
      acknowledgements.map(({ execution }) => execution.executedAt),
    ],
  });
  return rows.flatMap(({ number }) => acknowledgements[number - 1] ?? []);
}

/** Has the same effect as `advanceOrder` with a NEW for an order that is PENDING_NEW. */
async function acknowledgeOrders(
  connection: PoolClient,
  acknowledgements: readonly HashedExecution[],
): Promise<void> {
  await connection.query({
    name: 'acknowledge-orders',
    text: `
      with acknowledged as (
        update orders o
        set status = 'NEW', venue_order_id = e.venue_order_id, venue_reports = e.report,
            last_event_sequence = o.last_event_sequence + 1, reported_through = o.last_event_sequence + 1,
            updated_at = clock_timestamp()
        from unnest($1::text[], $2::text[], $3::text[], $4::jsonb[], $5::jsonb[])
          as e (account_id, client_order_id, venue_order_id, detail, report)
        where o.account_id = e.account_id and o.client_order_id = e.client_order_id
        returning o.account_id, o.client_order_id, o.last_event_sequence, e.detail
      )
      insert into order_events (account_id, client_order_id, sequence, type, detail)
      select account_id, client_order_id, last_event_sequence, 'NEW', detail from acknowledged`,
    values: [
      ...orderColumns(acknowledgements),
      acknowledgements.map(({ execution }) => execution.venueOrderId ?? null),
      acknowledgements.map(({ execution }) => JSON.stringify(timelineDetail(execution))),
      acknowledgements.map(({ execution }) => JSON.stringify(reportOf(execution))),
    ],
  });
}

function orderColumns(acknowledgements: readonly HashedExecution[]): [string[], string[]] {
  return [
    acknowledgements.map(({ execution }) => execution.accountId),
    acknowledgements.map(({ execution }) => execution.clientOrderId),
  ];
}
