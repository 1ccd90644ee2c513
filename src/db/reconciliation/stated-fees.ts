import type { StatementBody } from '../../contracts/statements';
import { awaitsRecovery } from '../books';
import { allRows, rfc3339, type Pool } from '../pool';
import { bookFeesInKind } from '../positions/adjustments';
import type { DuePosition } from '../positions/fees-in-kind';
import { inTransaction } from '../transaction';
import { compareSubjects, lockSource } from './compare-statements';

/**
 * Takes reported fees out of the spot positions that a statement shows after these fees. Each position has a transaction of its own,
 * because its fills wait meanwhile. Safe to repeat.
 */
export async function bookStatedFees(pool: Pool, { id, source, importedBy }: StatementBody): Promise<void> {
  const positions = await allRows<DuePosition>(pool, {
    text: `
      select p.account_id as "accountId", p.symbol as "symbol", p.source as "source", ${rfc3339('due')} as "at"
      from statement_positions p join instrument_terms t on t.symbol = p.symbol and t.settlement = 'spot',
           least(p.at, now()) as due, moved_in_kind(p.source, p.account_id, p.symbol, due) as moved
      where p.source = $1::text and p.statement_id = (select id from statements where id = $2::bigint and withdrawal is null)
        and case when moved <> 0 then p.quantity = booked_quantity(p.source, p.account_id, p.symbol, due) + moved end`,
    values: [source, id],
  });
  if (positions.length === 0 || (await awaitsRecovery(pool))) return;
  for (const position of positions) {
    await inTransaction(pool, async (connection) => {
      await lockSource(connection, source);
      await bookFeesInKind(connection, position, importedBy);
      await compareSubjects(connection, source, [], [position]);
    });
  }
}
