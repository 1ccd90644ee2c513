import type { PublishedAction } from '../../contracts/published';
import { transferDecision } from '../../contracts/transfers';
import { claimTransfer, storeTransfer } from '../money/transfers';
import type { Pool } from '../pool';
import { inTransaction } from '../transaction';

/**
 * Returns the last decision about each transfer. There are several only if one reached Kafka after its database was lost; its caller
 * never learnt it.
 */
export function lastTransfers(actions: readonly PublishedAction[]): PublishedAction[] {
  const decisions = actions.filter(
    ({ action }) => action === 'transfer money' || action === 'refuse transfer',
  );
  return [...new Map(decisions.map((entry) => [entry.subject, entry])).values()];
}

/**
 * Restores a transfer and its audit entry as they were. Nothing is checked or confirmed, because the money has been paid.
 * @returns false if the entry can't be read, or the database has another decision about its id
 */
export async function restoreTransfer(pool: Pool, entry: PublishedAction): Promise<boolean> {
  const { id, at, action, subject, reason, by, before, after, input } = entry;
  const { data: decision } = transferDecision.safeParse(input);
  if (id === undefined || decision === undefined) return false;
  return inTransaction(pool, async (connection) => {
    if (!(await claimTransfer(connection, decision.request))) return false;
    await connection.query({
      text: `
        insert into audit_log (id, done_at, action, subject, reason, done_by, old_value, new_value, input, is_published)
        values ($1::uuid, $2::timestamptz, $3::text, $4::text, $5::text, $6::text, $7::jsonb, $8::jsonb, $9::jsonb, true)`,
      values: [id, at, action, subject, reason, by, before, after, input],
    });
    await storeTransfer(connection, decision, id);
    return true;
  });
}
