import type {
  StatementContent,
  StatementPosition,
  StatementTrade,
} from '../../src/contracts/statement-lines';
import { formatOfAnswers, type Background } from '../../src/files/statements/statement-answers';
import {
  openStatement,
  refuseOpenQuestions,
  repeatedTrade,
  type OpenStatement,
  type ReadLine,
} from '../../src/files/statements/statement-file';
import { RowTally } from '../../src/files/statements/statement-usage';

export const fileOf = (text: string) => (): Buffer[] => [Buffer.from(`${text.replaceAll(/^ +/gm, '')}\n`)];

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
    const { executionId = `\n${trades.size}` } = line.trade;
    if (trades.has(executionId) && line.mayRepeat !== true) throw repeatedTrade(line.place, line.trade);
    trades.set(executionId, line.trade);
  }

  return { trades: [...trades.values()], positions };
}

function shortLine(line: ReadLine): string {
  if ('position' in line) return Object.values(line.position).join(' ');
  if ('balance' in line) return `balance ${line.balance.amount}`;
  if ('cash' in line) return [line.cash.kind, line.cash.amount, line.cash.currency].join(' ').trim();
  const { executionId = '-', accountId, side, quantity, symbol, price, executedAt, busted } = line.trade;
  const marks = Object.entries({ busted, earlier: line.isCancellation, day: line.isDateOnly });
  return [
    ...[executionId, accountId, side, quantity, symbol, price, executedAt.slice(5, 16)],
    ...marks.map(([name, holds]) => (holds === true ? name : undefined)),
    ...(line.fees ?? []).flatMap(({ amount, currency }) => ['fee', amount, currency]),
  ]
    .filter((part) => part !== undefined)
    .join(' ');
}

export interface Reading {
  /** The answers to the questions. Each must be asked for, and nothing else may be. */
  readonly asked?: readonly string[];
  /** Answers that are given without a question. */
  readonly given?: readonly string[];
  readonly background?: Background;
}

/** Reads a file as a user does, and checks that each of its rows is counted once. */
export async function readExport(
  text: string,
  { asked = [], given = [], background }: Reading = {},
): Promise<string[]> {
  const statement = await openStatement(fileOf(text), formatOfAnswers(given), background);
  const settings = statement.questions.map(({ setting }) => setting);
  const answers = asked.filter((answer) => settings.includes(answer.split('=')[0]!));
  if (answers.length > 0) {
    const rest = asked.filter((answer) => !answers.includes(answer));
    return readExport(text, { asked: rest, given: [...given, ...answers], background: background ?? {} });
  }
  expect({ open: settings, notAsked: asked }).toEqual({ open: [], notAsked: [] });
  const tally = new RowTally();
  const lines: string[] = [];
  for await (const line of statement.lines(tally)) lines.push(shortLine(line));
  const counts = Object.values(tally.usage(statement).rows);
  expect(counts.reduce((sum, count) => sum + count)).toBe(text.split('\n').length);
  return lines;
}
