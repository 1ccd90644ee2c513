import type { Pool } from '../../src/db/pool';
import { bookStatedFees } from '../../src/db/reconciliation/stated-fees';
import { prepareImport, type ImportedStatement } from '../../src/db/reconciliation/statements';
import { inTransaction } from '../../src/db/transaction';

/** Imports the lines of a statement, without a file. */
export async function importStatement(pool: Pool, statement: ImportedStatement) {
  const imported = await inTransaction(pool, await prepareImport(pool, statement));
  await bookStatedFees(pool, imported);
  return imported;
}
