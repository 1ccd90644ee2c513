import { findStatementTable, type StatementTable } from './statement-columns';
import { linesOf, readJsonLines } from './statement-events';
import { readStatementRow, type StatementLine } from './statement-lines';
import { concludeSurvey, type Conclusion, type LearnedStyle } from './statement-questions';
import { StatementSurvey } from './statement-survey';
import type { StatementContent, StatementPosition, StatementTrade } from '../../contracts/statement-lines';
import type { StatementFormat } from '../../contracts/statements';
import { decodeText, markedEncoding, TableError } from '../tables/decode-text';
import { openTable, readSample } from '../tables/open-table';
import { recordsOf, ROWS_BELOW } from '../tables/table-records';
import { placeOf, type FileBytes, type TableRow, type TableRows } from '../tables/table-rows';

/** The rating of rows with the documented header. */
const MAX_RATING = 10;
const MAX_MISTAKES = 20;
/** After this many lines, other work gets its turn, so that a large statement doesn't delay an order. */
const LINES_PER_TURN = 200;

/** A statement can't be read. The message lists the mistakes by line, or the open questions. */
export class StatementError extends Error {
  override readonly name = 'StatementError';
}

/** A statement that is ready to be read, unless questions are open. */
export interface OpenStatement extends Conclusion {
  /** The facts that its rows have shown; undefined for JSON. */
  readonly survey?: StatementSurvey;
  /** @throws {StatementError} after the last line, if there are mistakes */
  readonly lines: () => AsyncGenerator<ReadLine>;
}

/** A trade or a position, and where it is. */
export type ReadLine = Exclude<StatementLine, { mistake: string }> & { readonly place: string };

/**
 * Finds out what a statement says about itself: CSV, a workbook, or one JSON object per line.
 * @param format what is known about it
 * @param learned what earlier files of its source have shown
 * @throws {StatementError} if it isn't a statement
 */
export async function openStatement(
  file: FileBytes,
  format: StatementFormat = {},
  learned: LearnedStyle = {},
): Promise<OpenStatement> {
  try {
    if (await isJson(file)) {
      const lines = (): ReturnType<typeof linesOf> => linesOf(decodeText(file(), format.encoding));
      return { format, learned: {}, questions: [], lines: () => withoutMistakes(readJsonLines(lines)) };
    }
    return await openStatementTable(file, format, learned);
  } catch (error) {
    throw error instanceof TableError ? new StatementError(error.message, { cause: error }) : error;
  }
}

async function isJson(file: FileBytes): Promise<boolean> {
  const sample = await readSample(file);
  return /^\s*\{/.test(new TextDecoder(markedEncoding(sample)).decode(sample));
}

async function openStatementTable(
  file: FileBytes,
  format: StatementFormat,
  learned: LearnedStyle,
): Promise<OpenStatement> {
  const { encoding, delimiter } = format;
  const table = await openTable(file, { encoding, separator: delimiter }, (rows) => rateRows(rows, format));
  const survey = new StatementSurvey();
  await survey.look(table.rows(), format);
  const isPlainCsv = table.separator === (delimiter ?? ',');
  const conclusion = concludeSurvey(survey, format, { learned, isPlainCsv });
  return { ...conclusion, survey, lines: () => withoutMistakes(readTable(table.rows(), conclusion.format)) };
}

/** How sure it is that the rows have a header of trades or positions. */
function rateRows(rows: readonly TableRow[], format: StatementFormat): number {
  let best = 0;
  for (const [index, row] of rows.entries()) {
    const found = findStatementTable(row, rows.slice(index + 1, index + 1 + ROWS_BELOW), format);
    if ('kind' in found) return found.isDocumented ? MAX_RATING : MAX_RATING - 1;
    best = Math.max(best, MAX_RATING - 2 - found.missing.length);
  }
  return best;
}

async function* readTable(
  rows: TableRows,
  format: StatementFormat,
): AsyncGenerator<StatementLine & { readonly place: string }> {
  const findTable = (header: TableRow, below: readonly TableRow[]): StatementTable | undefined => {
    const found = findStatementTable(header, below, format);
    return 'kind' in found ? found : undefined;
  };
  for await (const { row, table } of recordsOf(rows, findTable)) {
    if (table !== undefined) yield { place: placeOf(row), ...readStatementRow(row, table, format) };
  }
}

/** Passes on what can be read, and throws all mistakes at the end, or as soon as there are many. */
async function* withoutMistakes(
  lines: AsyncIterable<StatementLine & { readonly place: string }>,
): AsyncGenerator<ReadLine> {
  const mistakes: string[] = [];
  let count = 0;
  try {
    for await (const line of lines) {
      if ('mistake' in line) mistakes.push(`${line.place}: ${line.mistake}`);
      else yield line;
      if (mistakes.length === MAX_MISTAKES) break;
      count += 1;
      if (count % LINES_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
    }
  } catch (error) {
    throw error instanceof TableError ? new StatementError(error.message, { cause: error }) : error;
  }
  if (mistakes.length > 0) throw new StatementError(mistakes.join('\n'));
}

/**
 * Reads a whole statement into memory.
 * @throws {StatementError} if there are mistakes or open questions
 */
export async function readStatement(statement: OpenStatement): Promise<StatementContent> {
  refuseOpenQuestions(statement);
  const trades = new Map<string, StatementTrade>();
  const positions: StatementPosition[] = [];
  for await (const line of statement.lines()) {
    if ('position' in line) positions.push(line.position);
    if (!('trade' in line)) continue;
    const { executionId = line.place } = line.trade;
    if (trades.has(executionId) && line.mayRepeat !== true) throw repeatedTrade(line.place, line.trade);
    trades.set(executionId, line.trade);
  }
  if (trades.size + positions.length === 0) throw new StatementError('the statement is empty');
  return { trades: [...trades.values()], positions };
}

export function repeatedTrade(place: string, { executionId }: StatementTrade): StatementError {
  return new StatementError(`${place}: ${executionId} occurs twice`);
}

/** @throws {StatementError} if something about the statement must be answered first */
export function refuseOpenQuestions({ questions }: Pick<Conclusion, 'questions'>): void {
  if (questions.length === 0) return;
  const lines = questions.map(
    ({ setting, question, answers }) =>
      `${question} Answer with ${setting}, e.g. ${setting}=${answers.join(' or ')}`,
  );
  throw new StatementError(lines.join('\n'));
}
