import { formatOfAnswers, mergeFormats } from './statement-answers';
import type { StatementTable } from './statement-columns';
import { openStatement, StatementError, type OpenStatement } from './statement-file';
import type { LearnedStyle, StatementQuestion } from './statement-questions';
import type { StatementPosition, StatementTrade } from '../../contracts/statement-lines';
import type { StatementFormat } from '../../contracts/statements';
import { placeOf, type FileBytes } from '../tables/table-rows';

const MAX_SHOWN_LINES = 5;

/** What a statement says, before anything is compared. */
export interface StatementPreview {
  readonly trades: number;
  readonly positions: number;
  readonly firstTrades: readonly (StatementTrade & { readonly executionId: string })[];
  readonly firstPositions: readonly StatementPosition[];
  /** The name of the column that each field was read from. */
  readonly columns: Readonly<Record<string, string>>;
  /** How the statement was read. */
  readonly format: StatementFormat;
  readonly questions: readonly StatementQuestion[];
  /** Answers that were assumed for the preview. */
  readonly assumed: StatementFormat;
  readonly mistakes: readonly string[];
  /** Rows that are neither trades nor positions, such as titles and totals. */
  readonly otherRows: number;
  readonly firstOtherRows: readonly string[];
}

/**
 * Reads a whole statement and keeps its first lines. Where a question is open, the first answer is assumed, so that the lines
 * can be seen all the same.
 * @throws {StatementError} if the file isn't a statement
 */
export async function previewStatement(
  file: FileBytes,
  format: StatementFormat,
  learned: LearnedStyle,
): Promise<StatementPreview> {
  const asked = await openStatement(file, format, learned);
  const assumed = formatOfAnswers(
    asked.questions.flatMap(({ setting, answers }) =>
      setting.includes('.') || answers[0] === undefined ? [] : [`${setting}=${answers[0]}`],
    ),
  );
  const statement =
    asked.questions.length === 0 ? asked : await openStatement(file, mergeFormats(format, assumed), learned);
  const { survey } = statement;
  return {
    ...(await readFirstLines(statement)),
    columns: columnNames(survey?.tables[0]),
    format: asked.format,
    questions: asked.questions,
    assumed,
    otherRows: survey?.otherRows ?? 0,
    firstOtherRows: (survey?.firstOtherRows ?? []).map(
      (row) => `${placeOf(row)}: ${row.cells.filter((cell) => cell !== '').join(', ')}`,
    ),
  };
}

function columnNames(table: StatementTable | undefined): Record<string, string> {
  return Object.fromEntries(
    [...(table?.columns ?? [])].map(([field, index]) => [field, table?.header.cells[index] ?? '']),
  );
}

async function readFirstLines(
  statement: OpenStatement,
): Promise<Pick<StatementPreview, 'trades' | 'positions' | 'firstTrades' | 'firstPositions' | 'mistakes'>> {
  const firstTrades: StatementPreview['firstTrades'][number][] = [];
  const firstPositions: StatementPosition[] = [];
  let [trades, positions] = [0, 0];
  const mistakes: string[] = [];
  try {
    for await (const line of statement.lines()) {
      if ('trade' in line) {
        trades += 1;
        if (trades <= MAX_SHOWN_LINES) firstTrades.push({ executionId: '', ...line.trade });
      } else if ('position' in line) {
        positions += 1;
        if (positions <= MAX_SHOWN_LINES) firstPositions.push(line.position);
      }
    }
  } catch (error) {
    if (!(error instanceof StatementError)) throw error;
    mistakes.push(...error.message.split('\n'));
  }
  return { trades, positions, firstTrades, firstPositions, mistakes };
}
