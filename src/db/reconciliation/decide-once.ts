import type { Once } from '../once';
import { firstRow, type Pool } from '../pool';
import { decideDifference, type DifferenceCommand } from './differences';

/** Like `decideDifference`, but a retry can't bring back a proposal that was replaced. It delivers a trade only while that is adopted. */
export async function decideOnce(
  pool: Pool,
  once: Once,
  command: DifferenceCommand,
): ReturnType<typeof decideDifference> {
  const decided = await once.run(pool, (connection) => decideDifference(connection, command));
  if (once.replayed === undefined || decided.adopted === undefined) return decided;
  const stillAdopted = await firstRow(pool, {
    text: `select from statement_differences where id = $1::bigint and decision ->> 'decision' = 'adopt'`,
    values: [command.id],
  });
  return stillAdopted === undefined ? { difference: decided.difference } : decided;
}
