import { proxyActivities, setCurrentDetails } from '@temporalio/workflow';
import type { MaintenanceActivities } from '../activities';
import type { NightResult } from '../src/contracts/maintenance';

const { storeClosingPrices, bookSwapsAndConversions, findWhatWaits } = proxyActivities<MaintenanceActivities>(
  {
    startToCloseTimeout: '10 minutes',
    scheduleToCloseTimeout: '30 minutes',
    heartbeatTimeout: '2 minutes',
    retry: { initialInterval: '2 seconds', maximumInterval: '30 seconds' },
  },
);

/** Limits the history. The next run continues. */
const MAX_CALLS = 500;

/** Books the nights that are due. A schedule starts it every five minutes; the database knows which days and accounts are left. */
export async function nightWorkflow(): Promise<NightResult> {
  const { days, isDue } = await storeClosingPrices();
  let [accounts, entries, hasMore] = [0, 0, isDue];
  const progress = (): string => `**${entries} entries** for ${accounts} accounts`;
  for (let calls = 0; hasMore && calls < MAX_CALLS; calls += 1) {
    setCurrentDetails(`booking ${days.join(', ') || 'earlier nights'}: ${progress()}`);
    const booked = await bookSwapsAndConversions();
    accounts += booked.accounts;
    entries += booked.entries;
    hasMore = booked.hasMore;
  }
  const { lastDay, waits } = await findWhatWaits();
  const lines = waits.map((each) => `- waits: \`${each}\``);
  setCurrentDetails([`last night: ${lastDay ?? 'none'}; ${progress()}`, ...lines].join('\n'));
  return { days, accounts, entries, lastDay, waits };
}
