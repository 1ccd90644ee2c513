import type { HashedExecution } from '../../domain/content-hash';
import { MAX_CLOCK_LAG_MS } from '../../domain/old-reports';
import { reportOf } from '../../domain/order-state';
import { MAIN_VENUE } from '../../domain/venue';
import { withNamedParameters } from '../named-parameters';
import { allRows, type Pool } from '../pool';
import { firstsByIdentity, insertClaims } from './dedup';
import { timelineDetail } from './order-effect';

/**
 * Has the same effect as `advanceOrder` with a NEW for an order that is PENDING_NEW. Locked orders are skipped, so they can't cause
 * a deadlock. It is one statement, because the fills of the same partition wait for each of its round trips.
 */
const ACKNOWLEDGE_ORDERS = withNamedParameters({
  name: 'acknowledge-orders',
  text: `
    with expected as materialized (
      select e.*, 'NEW' as event_type
      from unnest(@accountIds::text[], @clientOrderIds::text[], @symbols::text[], @sides::text[], @venueOrderIds::text[],
                  @sources::text[], @executionIds::text[], @hashes::text[], @times::timestamptz[], @details::jsonb[], @reports::jsonb[])
        with ordinality as e (account_id, client_order_id, symbol, side, venue_order_id,
                              source, event_id, hash, event_time, detail, report, number)
      join orders o using (account_id, client_order_id)
      where o.status = 'PENDING_NEW' and o.symbol = e.symbol and o.side = e.side
        and o.venue_reports = '{}' and o.reported_through = o.last_event_sequence
        and e.event_time >= o.accepted_at - interval '${MAX_CLOCK_LAG_MS} ms'
        and nullif(o.venue, '${MAIN_VENUE}') is not distinct from (
          select nullif(s.venue, '${MAIN_VENUE}') from venue_sources s where s.source = e.source)
      for update of o skip locked
    ), claimed as (
      ${insertClaims('expected e')}
      returning source, event_id
    ), acknowledged as (
      update orders o
      set status = 'NEW', venue_order_id = e.venue_order_id, venue_reports = e.report,
          last_event_sequence = o.last_event_sequence + 1, reported_through = o.last_event_sequence + 1,
          updated_at = clock_timestamp()
      from expected e
      where o.account_id = e.account_id and o.client_order_id = e.client_order_id
        -- A join would be planned for a single row, and compare all pairs.
        and ((e.source, e.event_id) in (select source, event_id from claimed)) is true
      returning o.account_id, o.client_order_id, o.last_event_sequence, e.detail, e.number
    ), recorded as (
      insert into order_events (account_id, client_order_id, sequence, type, detail)
      select account_id, client_order_id, last_event_sequence, 'NEW', detail from acknowledged
    )
    select number::integer as "number" from acknowledged`,
});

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
  const firsts = [...firstsByIdentity(acknowledgements).values()];
  const executions = firsts.map(({ execution }) => execution);
  const statement = ACKNOWLEDGE_ORDERS({
    accountIds: executions.map(({ accountId }) => accountId),
    clientOrderIds: executions.map(({ clientOrderId }) => clientOrderId),
    symbols: executions.map(({ symbol }) => symbol),
    sides: executions.map(({ side }) => side),
    venueOrderIds: executions.map(({ venueOrderId }) => venueOrderId ?? null),
    sources: executions.map(({ source }) => source),
    executionIds: executions.map(({ executionId }) => executionId),
    hashes: firsts.map(({ contentHash }) => contentHash),
    times: executions.map(({ executedAt }) => executedAt),
    details: executions.map((execution) => JSON.stringify(timelineDetail(execution))),
    reports: executions.map((execution) => JSON.stringify(reportOf(execution))),
  });
  const rows = await allRows<{ number: number }>(pool, statement);
  return new Set(rows.flatMap(({ number }) => firsts[number - 1] ?? []));
}
