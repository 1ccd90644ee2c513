import { findPin } from '../../platform/stored-pin';
import { lockSubject, recordAction, type Author } from '../audit-log';
import type { PoolClient } from '../pool';

const SUBJECT = 'PostgreSQL';

/** Writes the audit entry for the pin that this transaction is about to remove. A database without a pin gets none. */
export async function recordUnpin(connection: PoolClient, author: Author): Promise<void> {
  await lockSubject(connection, SUBJECT);
  const before = await findPin(connection);
  if (before === undefined) return;
  await recordAction(connection, { ...author, action: 'unpin database', subject: SUBJECT, before });
}
