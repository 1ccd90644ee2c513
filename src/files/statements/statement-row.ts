import type { StatementField, StatementFormat } from '../../contracts/statements';
import type { ClockChange } from '../../domain/time-zone';
import { readNumber } from '../tables/written-numbers';
import {
  clockChangeOf,
  instantOf,
  readTime,
  withoutMidnight,
  type WrittenTime,
} from '../tables/written-times';
import { isNumber, type Column } from './column-rules';
import type { HeadedRow } from './statement-headings';
import type { StatementTable } from './statement-tables';
import { accountOf, phraseOf, splitUnit } from './statement-words';

export type TimeField = 'executedAt' | 'closedAt';

/** A row of a table, read by its fields. */
export class StatementRow {
  readonly source: HeadedRow;
  readonly table: StatementTable;
  readonly format: StatementFormat;

  constructor(source: HeadedRow, table: StatementTable, format: StatementFormat) {
    this.source = source;
    this.table = table;
    this.format = format;
  }

  /** The text of a cell, without what protects it from being calculated: `="007"` and `'=A1`. */
  cell(column: Column | undefined): string {
    const cell = column === undefined ? '' : (this.source.cells[column.index] ?? '');
    if (!cell.startsWith('=') && !cell.startsWith("'")) return cell;
    return (/^="(.*)"$/.exec(cell)?.[1] ?? cell).replace(/^'(?=[=+@-])/, '');
  }

  /** The text of a field as the file has it, or else its constant. */
  written(field: StatementField): string {
    const { layout, isTrusted } = this.table;
    const column = layout.column(field);
    const text = column === undefined ? '' : this.partOf(field, this.joined(field));
    if (text !== '' || (isTrusted && column !== undefined)) return text;
    return this.impliedText(field);
  }

  /** The text of a field after `values` has translated it. */
  text(field: StatementField): string {
    const written = field === 'executedAt' ? this.dateAndTime() : this.written(field);
    return this.answerTo(field, written) ?? written;
  }

  answerTo(field: StatementField, text: string): string | undefined {
    const answers = this.format.values?.[field];
    return answers !== undefined && Object.hasOwn(answers, text) ? answers[text] : undefined;
  }

  /** Returns the text itself if it is no number. */
  number(text: string): string {
    return readNumber(splitUnit(text).number, this.format.decimalSign ?? '.') ?? text;
  }

  /** The units in one contract, as written. */
  multiplier(): string {
    return this.cell(this.table.layout.multiplier);
  }

  account(): string {
    const text = this.text('accountId');
    return accountOf(text) ?? text;
  }

  /** A time without a zone has the one that the name of its column gives. */
  time(field: TimeField): WrittenTime | undefined {
    const written = readTime(this.text(field));
    if (written === undefined || written.offset !== undefined) return written;
    const offset = this.columnWithZone(field)?.offset;
    return offset === undefined ? written : { ...written, offset };
  }

  columnWithZone(field: TimeField): Column | undefined {
    const { layout } = this.table;
    return [...layout.all('timeOfDay'), ...layout.all(field)].find(({ offset }) => offset !== undefined);
  }

  /** Returns the text itself if it is no time. */
  instant(field: TimeField, written = this.time(field)): string {
    const { timeZone = 'UTC' } = this.format;
    const date = this.dateIn(written);
    const instant =
      written === undefined || date === undefined ? undefined : instantOf(date, written, timeZone);
    return instant ?? this.text(field);
  }

  clockChange(written: WrittenTime | undefined): ClockChange | undefined {
    const date = this.dateIn(written);
    if (written === undefined || date === undefined) return undefined;
    return clockChangeOf(date, written, this.format.timeZone ?? 'UTC');
  }

  private dateIn(written: WrittenTime | undefined): string | undefined {
    return written?.dates.find(({ order }) => order === undefined || order === this.format.dateOrder)?.date;
  }

  private impliedText(field: StatementField): string {
    if (field === 'side' && this.table.layout.beginsWithPurchase) return 'buy';
    return (field === 'accountId' ? this.source.account : undefined) ?? this.format.constants?.[field] ?? '';
  }

  /** Two columns of a symbol are the currencies of a pair. */
  private joined(field: StatementField): string {
    const columns = this.table.layout.all(field);
    if (columns.length <= 1) return this.cell(columns[0]);
    const cells = columns.map((column) => this.cell(column)).filter((cell) => cell !== '');
    return field === 'symbol'
      ? cells.map((cell) => (isNumber(cell) ? (splitUnit(cell).code ?? cell) : cell)).join('/')
      : cells.join(' ');
  }

  private dateAndTime(): string {
    const [date, time] = [this.written('executedAt'), this.written('timeOfDay')];
    if (time === '') return date;
    return (readTime(time)?.dates.length ?? 0) > 0 ? time : `${withoutMidnight(date)} ${time}`;
  }

  /** A column that has both quantity and price has phrases, or says what else a row is. */
  private partOf(field: StatementField, text: string): string {
    const { layout } = this.table;
    const column = layout.column(field);
    if (column !== layout.column('price') || column !== layout.column('quantity')) return text;
    return phraseOf(text)?.[field] ?? (field === 'side' || text.includes('@') ? text : '');
  }
}

/** Leaves out the members that are empty. */
export function withoutEmpty(members: Readonly<Record<string, string>>): Record<string, string> {
  const filled: Record<string, string> = {};
  for (const [name, text] of Object.entries(members)) if (text !== '') filled[name] = text;
  return filled;
}
