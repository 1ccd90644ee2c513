import { nightChange, swapChange } from '../../contracts/nights';
import type { PublishedAction } from '../../contracts/published';
import { storeNight } from '../nights/nights';
import { storeSwaps } from '../nights/swap-rates';
import type { Pool } from '../pool';
import { inTransaction } from '../transaction';
import { restoreEntry } from './published-actions';

export function isAboutNights({ action }: PublishedAction): boolean {
  return ['open night', 'set closing prices', 'import swap rates'].includes(action);
}

/**
 * Restores a night, closing prices or swap rates as they were published, so that the next booking posts the lost entries again.
 * @returns false if the entry can't be read
 */
export async function restoreNightAction(pool: Pool, entry: PublishedAction): Promise<boolean> {
  const { id, input } = entry;
  const { data: change } = nightChange.or(swapChange).safeParse(input);
  if (id === undefined || change === undefined) return false;
  await inTransaction(pool, async (connection) => {
    await restoreEntry(connection, entry);
    await ('rates' in change ? storeSwaps(connection, change, id) : storeNight(connection, change, id));
  });
  return true;
}
