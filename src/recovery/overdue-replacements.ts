import { listOverdueReplacements } from '../db/orders/overdue-replacements';
import { finishAll } from '../platform/limiter';
import type { RepairParts } from './repair-run';

const MAX_PER_CALL = 16;

/**
 * Tells workflows about replacements that they should have given up by now. Temporal forgets an update whose task was lost, but that
 * task may have stored the replacement. It would stay pending, and could keep a filled order open.
 */
export async function giveUpOverdueReplacements(
  { pool, workflows }: Pick<RepairParts, 'pool' | 'workflows'>,
  afterMs: number,
): Promise<void> {
  const overdue = await listOverdueReplacements(pool, afterMs, MAX_PER_CALL);
  const told = overdue.map(({ request, ...key }) =>
    workflows.requestReplacement(key, { ...request, isOverdue: true }, undefined),
  );
  await finishAll(told);
}
