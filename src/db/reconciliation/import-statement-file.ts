import { withConfirmed } from '../../files/statements/confirmed-layouts';
import { describeQuestion, openStatement, refuseOpenQuestions } from '../../files/statements/statement-file';
import { noteAmbiguousColumns, RowTally } from '../../files/statements/statement-usage';
import type { ImportedStatementBody, StatementFormat, StatementPeriod } from '../../contracts/statements';
import type { FileBytes } from '../../files/tables/table-rows';
import { Once } from '../once';
import type { Pool, PoolClient } from '../pool';
import { bookStatedFees } from './stated-fees';
import { findSourceFormat } from './statement-sources';
import { prepareImport } from './statements';

export interface StatementFile extends StatementPeriod {
  readonly source: string;
  readonly name: string;
  readonly file: FileBytes;
  /** How to read this file. */
  readonly format?: StatementFormat | undefined;
  /** The answers to what the file doesn't say, which are kept for later files of the source. */
  readonly answers?: StatementFormat | undefined;
  /** True if a person has checked how the file is read. */
  readonly confirm?: boolean | undefined;
  readonly importedBy: string;
  readonly reason?: string | undefined;
}

/**
 * Reads a statement, with what is known about its source, and compares it with the books.
 * @throws {StatementError} if it can't be read, or doesn't say something that must be known
 */
export async function importStatementFile(
  pool: Pool,
  statement: StatementFile,
  once = new Once(),
): Promise<ImportedStatementBody> {
  const imported = await once.runSteps(pool, {
    prepare: () => prepareFile(pool, statement),
    change: (connection, store) => store(connection),
  });
  await bookStatedFees(pool, imported);
  return imported;
}

async function prepareFile(
  pool: Pool,
  statement: StatementFile,
): Promise<(connection: PoolClient) => Promise<ImportedStatementBody>> {
  const { source, file, format, answers = {}, confirm, ...named } = statement;
  const known = await findSourceFormat(pool, source);
  const opened = await openStatement(file, answers, { source: known, format });
  refuseOpenQuestions(opened);
  const { skipLines, ...kept } = answers;
  let tally = new RowTally();
  const store = await prepareImport(pool, {
    ...named,
    source,
    lines() {
      tally = new RowTally();
      return opened.lines(tally);
    },
    accounts: opened.format.accounts,
    format: opened.format,
    known: {
      answers: kept,
      learned: { ...opened.learned, ...(confirm === true && withConfirmed(opened, known.learned)) },
    },
  });
  return async (connection) => {
    const imported = await store(connection);
    const notes = [
      ...opened.warnings.map(describeQuestion),
      ...opened.notes,
      ...noteAmbiguousColumns(opened.tables),
      ...(imported.notes ?? []),
    ];
    return { ...imported, ...(notes.length === 0 ? {} : { notes }), usage: tally.usage(opened) };
  };
}
