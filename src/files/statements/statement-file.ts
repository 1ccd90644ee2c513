import { legacyHookDecode } from '@exodus/bytes/encoding.js';
import type { StatementTrade } from '../../contracts/statement-lines';
import type { StatementFormat, StatementQuestion } from '../../contracts/statements';
import { decodeText, TableError } from '../tables/decode-text';
import { openTable, readSample } from '../tables/open-table';
import type { FileBytes } from '../tables/table-rows';
import { overruledAnswers } from '../tables/writing-choice';
import { closestTable, feeRateNotes, missingColumns } from './column-questions';
import { knowledgeOf, type Background, type Knowledge } from './statement-answers';
import { linesOf, readJsonLines } from './statement-events';
import { readRows, type PlacedLine, type StatementLine } from './statement-lines';
import { concludeSurvey, type Conclusion } from './statement-questions';
import { findLinkedTrades } from './linked-trades';
import { References } from './statement-references';
import { Sections } from './statement-sections';
import { StatementSurvey } from './statement-survey';
import { dropTickets, supersededTables, type StatementTable } from './statement-tables';
import { RowTally } from './statement-usage';

const MAX_MISTAKES = 20;
/** After this many lines, other work gets its turn, so that a large statement doesn't delay an order. */
const LINES_PER_TURN = 200;

/** A statement can't be read. The message lists the mistakes by line, or the open questions. */
export class StatementError extends Error {
  override readonly name = 'StatementError';
}

/** A statement that is ready to be read, unless questions are open. */
export interface OpenStatement extends Conclusion {
  /** The tables that are read; none for JSON. */
  readonly tables: readonly StatementTable[];
  /** The amounts that are not compared, and doubts about which nothing can be asked. */
  readonly notes: readonly string[];
  /** @throws {StatementError} after the last line, if there are mistakes */
  readonly lines: (tally?: RowTally) => AsyncGenerator<ReadLine>;
}

/** A trade or a position, and where it is. */
export type ReadLine = Exclude<StatementLine, { mistake: string }> & { readonly place: string };

/**
 * Finds out what a statement says about itself: CSV, a workbook, or one JSON object per line.
 * @throws {StatementError} if it isn't a statement
 */
export async function openStatement(
  file: FileBytes,
  answers: StatementFormat = {},
  background: Background = {},
): Promise<OpenStatement> {
  const known = knowledgeOf(answers, background);
  const { format, learned } = known;
  try {
    if (await isJson(file, format.encoding)) {
      const lines = (): ReturnType<typeof linesOf> => linesOf(decodeText(file(), format.encoding));
      return {
        format,
        learned,
        questions: [],
        warnings: [],
        tables: [],
        notes: [],
        lines: (tally = new RowTally()) => withoutMistakes(readJsonLines(lines, tally)),
      };
    }
    return await openStatementTable(file, known);
  } catch (error) {
    throw error instanceof TableError ? new StatementError(error.message, { cause: error }) : error;
  }
}

async function isJson(file: FileBytes, encoding: string | undefined): Promise<boolean> {
  return /^\s*\{/.test(legacyHookDecode(await readSample(file), encoding));
}

async function openStatementTable(file: FileBytes, known: Knowledge): Promise<OpenStatement> {
  const { format } = known;
  const { encoding, delimiter } = format;
  const sections = new Sections(known);
  const { rows, separator } = await openTable(file, { encoding, separator: delimiter }, (sample) =>
    sections.rate(sample),
  );
  const look = (): Promise<StatementSurvey> => new StatementSurvey().look(sections.place(rows()), format);
  const firstLook = await look();
  const { superseded, note: tableNote } = supersededTables(sections.used, firstLook.allClosed);
  sections.exclude(superseded);
  const { divideAccounts, symbolNote } = sections.headings;
  const hadTickets = dropTickets(sections.used, firstLook.allClosed);
  const survey = hadTickets || superseded.length > 0 || divideAccounts ? await look() : firstLook;
  const isReadable = sections.used.some(({ kind }) => kind !== 'cash' || format.compareMoney === true);
  if (!isReadable && symbolNote !== undefined) throw new TableError(symbolNote);
  const tables = isReadable ? sections.used : [closestTable(sections.assignable)];
  const conclusion = isReadable
    ? concludeSurvey(survey, tables, known, separator === (delimiter ?? ','))
    : {
        format,
        learned: {},
        warnings: [],
        questions: tables.flatMap((table) => missingColumns(table, known)),
      };
  const linked = await findLinkedTrades(survey, () => sections.place(rows()), format);
  const references = new References([...survey.referringRows, ...linked], conclusion.format);
  await references.follow(() => sections.place(rows()));
  const lines = (tally = new RowTally()): AsyncGenerator<ReadLine> => {
    const read = readRows(sections.place(rows()), conclusion.format, references, tally);
    return withoutMistakes(survey.hasTradeTimes ? read : withDatesOnly(read));
  };
  const overruled = [survey.overruledZone, ...overruledAnswers(format, conclusion.format)];
  const notes = [...survey.uncompared.notes, ...feeRateNotes(tables, format), symbolNote, survey.percentage];
  return {
    ...conclusion,
    tables,
    lines,
    notes: [...notes, tableNote, ...references.notes, ...overruled].filter((note) => note !== undefined),
  };
}

/**
 * Marks the trades of a file that has no time but midnight. `executedAt` stays as it is written: the hash of a statement and the
 * ids of its trades are made of it, so a file that is imported again must give the same.
 */
async function* withDatesOnly(lines: AsyncIterable<PlacedLine>): AsyncGenerator<PlacedLine> {
  for await (const line of lines) yield 'trade' in line ? { ...line, isDateOnly: true } : line;
}

/** Passes on what can be read, and throws all mistakes at the end, or as soon as there are many. */
async function* withoutMistakes(lines: AsyncIterable<PlacedLine>): AsyncGenerator<ReadLine> {
  const mistakes: Mistake[] = [];
  let count = 0;
  try {
    for await (const line of lines) {
      if ('mistake' in line) mistakes.push(line);
      else yield line;
      if (mistakes.length === MAX_MISTAKES) break;
      count += 1;
      if (count % LINES_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
    }
  } catch (error) {
    throw error instanceof TableError ? new StatementError(error.message, { cause: error }) : error;
  }
  if (mistakes.length > 0) throw new StatementError(describeMistakes(mistakes));
}

type Mistake = Extract<PlacedLine, { mistake: string }>;

function describeMistakes(mistakes: readonly Mistake[]): string {
  const numbers = mistakes.flatMap(({ line }) => line ?? []);
  const text = mistakes.map(({ place, mistake }) => `${place}: ${mistake}`).join('\n');
  return numbers.length === 0 ? text : `${text}. To import the rest: skipLines=${numbers.join(',')}`;
}

export function repeatedTrade(place: string, { executionId }: StatementTrade): StatementError {
  return new StatementError(
    `${place}: ${executionId} occurs twice. If one row cancels the other, name its status: values.busted.…=cancellation. If that is no execution id: columns.executionId=… or columns.executionId=none`,
  );
}

/** @throws {StatementError} if something about the statement must be answered first */
export function refuseOpenQuestions({ questions }: Pick<Conclusion, 'questions'>): void {
  if (questions.length === 0) return;
  throw new StatementError(questions.map(describeQuestion).join('\n'));
}

export function describeQuestion({ setting, question, answers }: StatementQuestion): string {
  return `${question} Answer with ${setting}, e.g. ${setting}=${answers.join(' or ')}`;
}
