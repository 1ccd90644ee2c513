import { bookExecutionsWithin } from '../executions/apply-executions';
import type { Noted } from '../known-names';
import type { Once } from '../once';
import { firstRow, type Pool, type PoolClient } from '../pool';
import { setSavepoint, withoutDeferring } from '../transaction';
import { watchAccount } from '../valuation/change-checks';
import { decideDifference, type DifferenceCommand } from './differences';

type Decided = Noted<Awaited<ReturnType<typeof decideDifference>>>;

/** What a statement shows is a fact, so the guard never refuses it. */
async function decideWithNotes(connection: PoolClient, command: DifferenceCommand): Promise<Decided> {
  const accountId = await findMarginAccount(connection, command);
  const judge = await watchAccount(connection, accountId);
  const decided = await withoutDeferring(connection, () => decideDifference(connection, command));
  if (accountId === undefined) return { ...decided, notes: [] };
  // The order's workflow books an adopted trade later.
  const undo = await setSavepoint(connection, 'adopted');
  if (decided.adopted !== undefined) {
    const { key, executions } = decided.adopted;
    await withoutDeferring(connection, () => bookExecutionsWithin(connection, { ...key, executions }));
  }
  const notes = await judge({ allowCloseOut: true });
  await undo();
  return { ...decided, notes };
}

async function findMarginAccount(
  connection: PoolClient,
  { id, decision, order }: DifferenceCommand,
): Promise<string | undefined> {
  if (decision !== 'adopt' || !/^\d{1,18}$/.test(id)) return undefined;
  const row = await firstRow<{ accountId: string }>(connection, {
    text: `
      select r.account_id as "accountId" from statement_differences d join trading_rules r on r.account_id = coalesce(d.account_id, $2::text)
      where d.id = $1::bigint and d.proposal is not null and d.decision is null and r.margin_currency is not null`,
    values: [id, order?.accountId],
  });
  return row?.accountId;
}

/**
 * Like `decideDifference`, but a retry can't bring back a proposal that was replaced. It delivers a trade only while that is adopted.
 * @param checkDelivery is called before a trade's adoption is committed, and undoes it by throwing
 */
export async function decideOnce(
  pool: Pool,
  once: Once,
  command: DifferenceCommand,
  checkDelivery?: () => Promise<void>,
): Promise<Decided> {
  const decided = await once.run(pool, async (connection) => {
    const result = await decideWithNotes(connection, command);
    if (result.adopted !== undefined && !once.isDryRun) await checkDelivery?.();
    return result;
  });
  if (once.replayed === undefined || decided.adopted === undefined) return decided;
  const stillAdopted = await firstRow(pool, {
    text: `select from statement_differences where id = $1::bigint and decision ->> 'decision' = 'adopt'`,
    values: [command.id],
  });
  return stillAdopted === undefined ? { difference: decided.difference, notes: [] } : decided;
}
