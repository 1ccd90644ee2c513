import { proxyActivities, setCurrentDetails } from '@temporalio/workflow';
import type { MaintenanceActivities } from '../activities';
import type { CloseDaysResult } from '../src/contracts/maintenance';

const { beginClosingDays, closeDueDays, findOpenDays } = proxyActivities<MaintenanceActivities>({
  startToCloseTimeout: '10 minutes',
  scheduleToCloseTimeout: '30 minutes',
  heartbeatTimeout: '2 minutes',
  retry: { initialInterval: '2 seconds', maximumInterval: '30 seconds' },
});

/** Limits the history. The next run continues. */
const MAX_CALLS = 500;

/** Closes the days that are due. A schedule starts it every five minutes; the database knows which days and accounts are left. */
export async function closeDaysWorkflow(): Promise<CloseDaysResult> {
  const begunAt = await beginClosingDays();
  if (begunAt === null) {
    setCurrentDetails('off: `tekil statement auto-close` turns it on');
    return { statements: 0, waits: [] };
  }
  let [statements, hasMore] = [0, true];
  for (let calls = 0; hasMore && calls < MAX_CALLS; calls += 1) {
    setCurrentDetails(`closing days: **${statements} statements** so far`);
    const closed = await closeDueDays(begunAt);
    statements += closed.statements;
    hasMore = closed.hasMore;
  }
  const waits = await findOpenDays();
  setCurrentDetails([`**${statements} statements**`, ...waits.map((each) => `- \`${each}\``)].join('\n'));
  return { statements, waits };
}
