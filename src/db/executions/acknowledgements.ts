import type { HashedExecution } from '../../domain/content-hash';
import { withNamedParameters } from '../named-parameters';
import type { Pool } from '../pool';
import { bookPlainReports, plainReportsSql } from './plain-reports';

const ACKNOWLEDGE_ORDERS = withNamedParameters({
  name: 'acknowledge-orders',
  text: plainReportsSql('NEW', `o.status = 'PENDING_NEW'`),
});

/**
 * Applies acknowledgements (executions of the type NEW) of many orders in one transaction. This covers the usual case, in which
 * an order only waits for its acknowledgement. All others are left to `applyExecutions`, e.g. if the order doesn't exist, is
 * locked, or the acknowledgement contradicts it or is older.
 * @param acknowledgements at most one for each order
 * @returns those that were applied
 */
export function applyAcknowledgements(
  pool: Pool,
  acknowledgements: readonly HashedExecution[],
): Promise<ReadonlySet<HashedExecution>> {
  return bookPlainReports(pool, ACKNOWLEDGE_ORDERS, acknowledgements, () => ({ reports: {} }));
}
