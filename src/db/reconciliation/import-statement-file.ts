import { mergeFormats } from '../../files/statements/statement-answers';
import { openStatement, refuseOpenQuestions } from '../../files/statements/statement-file';
import type { StatementBody, StatementFormat, StatementPeriod } from '../../contracts/statements';
import type { FileBytes } from '../../files/tables/table-rows';
import type { Pool } from '../pool';
import { findSourceFormat } from './statement-sources';
import { importStatement } from './statements';

export interface StatementFile extends StatementPeriod {
  readonly source: string;
  readonly name: string;
  readonly file: FileBytes;
  /** How to read this file. */
  readonly format?: StatementFormat | undefined;
  /** The answers to what the file doesn't say, which are kept for later files of the source. */
  readonly answers?: StatementFormat | undefined;
  readonly importedBy: string;
  readonly reason?: string | undefined;
}

/**
 * Reads a statement, with what is known about its source, and compares it with the books.
 * @throws {StatementError} if it can't be read, or doesn't say something that must be known
 */
export async function importStatementFile(pool: Pool, statement: StatementFile): Promise<StatementBody> {
  const { source, file, format = {}, answers = {}, ...named } = statement;
  const known = await findSourceFormat(pool, source);
  const { format: complete, ...opened } = await openStatement(
    file,
    mergeFormats(known.answers, format, answers),
    known.learned,
  );
  refuseOpenQuestions(opened);
  return importStatement(pool, {
    ...named,
    source,
    lines: opened.lines,
    accounts: complete.accounts,
    format: complete,
    known: { answers, learned: opened.learned },
  });
}
