import type { z } from 'zod';
import { effectiveTrade, type Amendment } from '../../domain/amendment';
import { decimal, decimalText, ZERO } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import { executionEvent, executionOf } from '../../contracts/execution-event';
import { fieldFaults } from '../../contracts/fields';
import type { PlacedLine, StatementLine } from './statement-lines';
import type { RowTally } from './statement-usage';
import { statementPosition, statementTrade } from '../../contracts/statement-lines';

/** A line of a file with one JSON object per line. */
interface JsonLine {
  readonly line: number;
  readonly text: string;
}

/** Splits a text into its lines, without the empty ones. */
export async function* linesOf(text: AsyncIterable<string>): AsyncGenerator<JsonLine> {
  let line = 0;
  let rest = '';
  for await (const part of text) {
    const lines = (rest + part).split('\n');
    rest = lines.pop() ?? '';
    for (const each of lines) {
      line += 1;
      if (each.trim() !== '') yield { line, text: each };
    }
  }
  if (rest.trim() !== '') yield { line: line + 1, text: rest };
}

/** The busts and corrections of a drop copy, by the execution that they refer to. */
type Amendments = ReadonlyMap<string, readonly (Amendment & { readonly line: number })[]>;

/**
 * Reads the trades and positions of a statement in JSON. A line with a `type` is an execution as on the topic `executions`, so
 * a drop copy can be read as well.
 * @param lines the lines of the file, from the beginning at each call
 */
export async function* readJsonLines(
  lines: () => AsyncIterable<JsonLine>,
  tally: RowTally,
): AsyncGenerator<PlacedLine> {
  const amendments = await findAmendments(lines());
  const missing = new Map([...amendments].map(([id, [first]]) => [id, first?.line]));
  for await (const { line, text } of lines()) {
    const read = readJsonLine(text, amendments);
    countLine({ line, text }, read, tally);
    if (read === undefined) continue;
    if ('trade' in read) missing.delete(read.trade.executionId ?? '');
    yield { place: `line ${line}`, ...read };
  }
  for (const each of [...amendments.values()].flat()) missing.delete(each.executionId);
  for (const [id, line] of missing) {
    yield { place: `line ${line}`, mistake: `refExecutionId ${id} is not in the statement` };
  }
}

const AMENDMENT = /"(?:BUST|CORRECT)"/;

function countLine({ line, text }: JsonLine, read: StatementLine | undefined, tally: RowTally): void {
  if (read !== undefined && !('mistake' in read)) tally.count('trade' in read ? 'trades' : 'positions');
  else if (read === undefined && AMENDMENT.test(text)) tally.count('cancellations');
  else tally.leaveOut({ line, cells: [text] }, read === undefined ? 'no fill' : 'mistake');
}

async function findAmendments(lines: AsyncIterable<JsonLine>): Promise<Amendments> {
  const amendments = new Map<string, (Amendment & { readonly line: number })[]>();
  for await (const { line, text } of lines) {
    if (!AMENDMENT.test(text)) continue;
    const parsed = executionEvent.safeParse(objectIn(text));
    if (!parsed.success) continue;
    const { type, executionId, refExecutionId = '', quantity, price, executedAt } = executionOf(parsed.data);
    if (type !== 'BUST' && type !== 'CORRECT') continue;
    const change =
      quantity === undefined || price === undefined
        ? {}
        : { quantity: decimal(quantity), price: decimal(price) };
    const amendment = { line, type, executionId, refExecutionId, executedAt, ...change };
    amendments.set(refExecutionId, [...(amendments.get(refExecutionId) ?? []), amendment]);
  }
  return amendments;
}

/** Returns undefined for executions that are no trades. Busts and corrections have changed their trades already. */
function readJsonLine(text: string, amendments: Amendments): StatementLine | undefined {
  const value = objectIn(text);
  if (typeof value === 'string') return { mistake: value };
  if ('type' in value) {
    return readAs(executionEvent, value, (event) => tradeOf(executionOf(event), amendments));
  }
  if ('position' in value) return readAs(statementPosition, value, (position) => ({ position }));
  return readAs(statementTrade, value, (trade) => ({ trade }));
}

/** Returns the reason if the line is no object. */
function objectIn(text: string): object | string {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : 'must be a JSON object';
  } catch (error) {
    return `is not valid JSON: ${error instanceof Error ? error.message : String(error)}`;
  }
}

function readAs<T>(
  schema: z.ZodType<T>,
  value: object,
  use: (value: T) => StatementLine | undefined,
): StatementLine | undefined {
  const parsed = schema.safeParse(value);
  if (parsed.success) return use(parsed.data);
  const faults = fieldFaults(parsed.error);
  return { mistake: faults.map(({ field, message }) => `${field} ${message}`).join('; ') };
}

/** What the fill counts for, as in Tekil's own books. A drop copy may repeat it. */
function tradeOf(event: Execution, amendments: Amendments): StatementLine | undefined {
  const { type, executionId, quantity, price } = event;
  if (type !== 'FILL' || quantity === undefined || price === undefined) return undefined;
  const { accountId, clientOrderId, symbol, side, executedAt } = event;
  const trade = {
    executionId,
    accountId,
    clientOrderId,
    symbol,
    side,
    quantity,
    price,
    executedAt,
    busted: false,
  };
  const own = amendmentsOf(executionId, amendments);
  if (own.length === 0) return { trade, mayRepeat: true };
  const effective = effectiveTrade({ executionId, quantity: decimal(quantity), price: decimal(price) }, own);
  if (effective.quantity.eq(ZERO)) return { trade: { ...trade, busted: true }, mayRepeat: true };
  const change = { quantity: decimalText(effective.quantity), price: decimalText(effective.price) };
  return { trade: { ...trade, ...change }, mayRepeat: true };
}

/** The amendments that refer to an execution, directly or through others. */
function amendmentsOf(executionId: string, amendments: Amendments): Amendment[] {
  const own = new Set(amendments.get(executionId));
  // Iterating over a set includes elements added meanwhile.
  for (const amendment of own) {
    for (const next of amendments.get(amendment.executionId) ?? []) own.add(next);
  }
  return [...own];
}
