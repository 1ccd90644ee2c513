import type { HashedExecution } from '../../domain/content-hash';
import { MAX_CLOCK_LAG_MS } from '../../domain/old-reports';
import { mergeReports, reportOf, type ConfirmedTerms, type VenueReports } from '../../domain/order-state';
import { MAIN_VENUE } from '../../domain/venue';
import type { withNamedParameters } from '../named-parameters';
import { allRows, type Pool } from '../pool';
import { firstsByIdentity, insertClaims } from './dedup';
import { timelineDetail } from './order-effect';

/**
 * Books reports that only change their order's status or stop price, without its workflow. It is one statement for many orders: the fills of the same
 * partition wait for each round trip, and a process that freezes holds no lock. Locked orders are skipped, so they can't cause a deadlock.
 */

/** What each type of report changes in its order. */
const CHANGES = {
  NEW: `status = 'NEW', end_reason = null`,
  CANCELLED: `status = 'CANCELLED', end_reason = e.after #>> '{ends,CANCELLED,reason}'`,
  REPLACED: `stop_price = (e.after #>> '{replacement,stopPrice}')::numeric, requested_quantity = null`,
};

/**
 * The statement for the reports of one type. It has the same effect as `advanceOrder`.
 * @param condition what the row `o` of `orders` has to be like
 * @param next further parts of the `with` clause, which can read the orders in `booked`, and their earlier prices in `expected`
 */
export function plainReportsSql(type: keyof typeof CHANGES, condition: string, next = ''): string {
  return `
    with expected as materialized (
      select e.*, '${type}' as event_type, o.limit_price, o.stop_price
      from unnest(@accountIds::text[], @clientOrderIds::text[], @symbols::text[], @sides::text[], @sources::text[],
                  @executionIds::text[], @hashes::text[], @times::timestamptz[], @details::jsonb[], @before::jsonb[], @after::jsonb[])
        with ordinality as e (account_id, client_order_id, symbol, side, source, event_id, hash, event_time, detail, before, after, number)
      join orders o using (account_id, client_order_id)
      where ${condition} and o.symbol = e.symbol and o.side = e.side
        and o.venue_reports = e.before and o.reported_through = o.last_event_sequence
        and e.event_time >= o.accepted_at - interval '${MAX_CLOCK_LAG_MS} ms'
        and nullif(o.venue, '${MAIN_VENUE}') is not distinct from (
          select nullif(s.venue, '${MAIN_VENUE}') from venue_sources s where s.source = e.source)
      for update of o skip locked
    ), claimed as (
      ${insertClaims('expected e')}
      returning source, event_id
    ), booked as (
      update orders o
      set ${CHANGES[type]}, venue_reports = e.after, venue_order_id = e.after #>> '{venueOrderId,id}',
          last_event_sequence = o.last_event_sequence + 1, reported_through = o.last_event_sequence + 1,
          updated_at = clock_timestamp()
      from expected e
      where o.account_id = e.account_id and o.client_order_id = e.client_order_id
        -- A join would be planned for a single row, and compare all pairs.
        and ((e.source, e.event_id) in (select source, event_id from claimed)) is true
      returning o.id, o.cancel_attempt, o.account_id, o.client_order_id, o.last_event_sequence, e.detail, e.number
    ), recorded as (
      insert into order_events (account_id, client_order_id, sequence, type, detail)
      select account_id, client_order_id, last_event_sequence, '${type}', detail from booked
    )${next === '' ? '' : `, ${next}`}
    select number::integer as "number" from booked`;
}

/**
 * Runs a statement of `plainReportsSql`, and returns the reports that it has booked.
 * @param reports at most one for each order
 * @param known the reports that a report's order had when it was read, and the terms that it confirms. It is skipped if they have changed
 */
export async function bookPlainReports(
  pool: Pool,
  statement: ReturnType<typeof withNamedParameters>,
  reports: readonly HashedExecution[],
  known: (report: HashedExecution) => { readonly reports: VenueReports; readonly terms?: ConfirmedTerms },
): Promise<ReadonlySet<HashedExecution>> {
  const firsts = [...firstsByIdentity(reports).values()];
  if (firsts.length === 0) return new Set();
  const executions = firsts.map(({ execution }) => execution);
  const rows = await allRows<{ number: number }>(
    pool,
    statement({
      accountIds: executions.map(({ accountId }) => accountId),
      clientOrderIds: executions.map(({ clientOrderId }) => clientOrderId),
      symbols: executions.map(({ symbol }) => symbol),
      sides: executions.map(({ side }) => side),
      sources: executions.map(({ source }) => source),
      executionIds: executions.map(({ executionId }) => executionId),
      hashes: firsts.map(({ contentHash }) => contentHash),
      times: executions.map(({ executedAt }) => executedAt),
      details: executions.map((execution) => JSON.stringify(timelineDetail(execution))),
      before: firsts.map((report) => JSON.stringify(known(report).reports)),
      after: firsts.map((report) =>
        JSON.stringify(mergeReports(known(report).reports, reportOf(report.execution, known(report).terms))),
      ),
    }),
  );
  return new Set(rows.flatMap(({ number }) => firsts[number - 1] ?? []));
}
