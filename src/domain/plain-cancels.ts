import type { Execution } from './execution';
import { statesTrades } from './missing-fills';
import { isLater, type VenueReports } from './order-state';

/** The confirmations of cancels that fill-bridge books itself. They are most of the reports after a `cancel-all`. */

/** True if the venue has cancelled an order, and says that it has filled nothing. Without a total, a fill could still be on its way. */
export function confirmsPlainCancel({ type, cumulativeQuantity }: Execution): boolean {
  return type === 'CANCELLED' && cumulativeQuantity === '0';
}

/** True if such a confirmation ends an order with these reports, and none of them contradicts it. */
export function endsPlainly(execution: Execution, reports: VenueReports): boolean {
  const { LIVE, ...answers } = reports.answers ?? {};
  const isDisputed = isLater(LIVE, { at: execution.executedAt }) || Object.keys(answers).length > 0;
  return (
    confirmsPlainCancel(execution) && reports.ends === undefined && !statesTrades(reports) && !isDisputed
  );
}
