import { z } from 'zod';
import { accountStateBody } from '../../contracts/accounts';
import type { PublishedAction } from '../../contracts/published';
import { joinPlan, membershipOf } from '../../domain/plans';
import { lockSubject } from '../audit-log';
import { requirePlan } from '../money/plan-terms';
import { ACCOUNT_ACTIONS, findLastChange, storeAccountState } from '../operators/account-state';
import { lockPlans, storeMembers } from '../plans/members';
import type { Pool } from '../pool';
import { findRuleRow } from '../trading/trading-rules';
import { inTransaction } from '../transaction';
import { restoreEntry } from './published-actions';

const publishedChange = z.object({
  id: z.string(),
  after: z.object(accountStateBody.shape),
  input: z.object({ changedAt: z.string() }),
});
const adoption = z.object({ request: z.object({ existing: z.literal(true) }) });

interface LostChange {
  readonly entry: PublishedAction;
  /** The entry by which a new account has joined its plan, in the same transaction. */
  readonly join: PublishedAction | undefined;
}

/** Returns the openings, closings and reopenings, in their order. */
export function accountChangesIn(entries: readonly PublishedAction[]): LostChange[] {
  const lastJoins = new Map<unknown, PublishedAction>();
  const changes: LostChange[] = [];
  for (const entry of entries) {
    const { action, subject, input = {} } = entry;
    if (action === 'change trading rule' && 'joinedAt' in input) lastJoins.set(input['accountId'], entry);
    if (!ACCOUNT_ACTIONS.some((each) => each === action)) continue;
    const isNew = action === 'open account' && !adoption.safeParse(input).success;
    changes.push({ entry, join: isNew ? lastJoins.get(subject) : undefined });
  }
  return changes;
}

/**
 * Restores a change and its audit entries, unchecked, because it has been answered. A new account gets the terms that its plan has in
 * this database, so lost changes of the plan then reach it like the accounts of the backup.
 * @returns false if the entry can't be read, or the database has a later change of the account
 */
export async function restoreAccountChange(pool: Pool, { entry, join }: LostChange): Promise<boolean> {
  const { data } = publishedChange.safeParse(entry);
  if (data === undefined) return false;
  const { accountId, plan } = data.after;
  return inTransaction(pool, async (connection) => {
    await lockSubject(connection, accountId);
    const last = await findLastChange(connection, accountId);
    if (last !== undefined && last.changedAt > data.input.changedAt) return false;
    await lockPlans(connection);
    if (join !== undefined && plan !== null) {
      const { terms } = await requirePlan(connection, plan);
      const before = membershipOf(await findRuleRow(connection, { accountId }));
      await storeMembers(connection, plan, [{ accountId, ...joinPlan(before, terms) }], join);
      await restoreEntry(connection, join);
    }
    await storeAccountState(connection, data.after, entry);
    await restoreEntry(connection, entry);
    return true;
  });
}
