import {
  accountOf,
  findStatementTable,
  type IncompleteHeader,
  type StatementColumn,
  type StatementTable,
} from './statement-columns';
import { DATE_ORDERS, DECIMAL_SIGNS, type StatementFormat } from '../../contracts/statements';
import { recordsOf } from '../tables/table-records';
import { placeOf, type TableRow, type TableRows } from '../tables/table-rows';
import { WritingChoice } from '../tables/writing-choice';
import { readingsOfNumber } from '../tables/written-numbers';
import { readTime, type WrittenTime } from '../tables/written-times';

const MAX_FIRST_ROWS = 3;
/** Words that follow "Account" in titles without naming one. */
const TITLE_WORD =
  /^(?:statements?|summary|activity|history|reports?|details|information|overview|balances?|trades|transactions|holder|name|currency|type)$/i;

/** A cell and where it is. */
export interface SeenCell {
  readonly text: string;
  readonly place: string;
}

/** What the rows of a statement show before they are read: how it writes numbers and times, and what it doesn't say. */
export class StatementSurvey {
  /** The tables of trades and positions. */
  readonly tables: StatementTable[] = [];
  /** The row that is most like a header of trades, if there is no table. */
  closest: (IncompleteHeader & { readonly header: TableRow }) | undefined;
  readonly decimalSign = new WritingChoice(DECIMAL_SIGNS);
  readonly dateOrder = new WritingChoice(DATE_ORDERS);
  timeWithoutZone: SeenCell | undefined;
  /** Accounts that titles name. */
  readonly titleAccounts = new Set<string>();
  lineWithoutAccount: string | undefined;
  hasNegativeQuantity = false;
  quantityWithoutSide: SeenCell | undefined;
  /** The number of rows that belong to no table that is read, and the first ones. */
  otherRows = 0;
  readonly firstOtherRows: TableRow[] = [];

  async look(rows: TableRows, format: StatementFormat): Promise<void> {
    const findTable = (header: TableRow, below: readonly TableRow[]): StatementTable | undefined =>
      this.addTable(header, findStatementTable(header, below, format));
    for await (const { row, table } of recordsOf(rows, findTable)) {
      if (table === undefined) this.seeOtherRow(row);
      else this.seeRecord(row, table);
    }
  }

  private addTable(
    header: TableRow,
    found: ReturnType<typeof findStatementTable>,
  ): StatementTable | undefined {
    if ('missing' in found) {
      if (found.missing.length < (this.closest?.missing.length ?? Infinity)) {
        this.closest = { header, ...found };
      }
      return undefined;
    }
    const isRepeated = this.tables.some((table) => table.header.cells.join() === header.cells.join());
    if (!isRepeated) this.tables.push(found);
    return found;
  }

  private seeOtherRow(row: TableRow): void {
    this.otherRows += 1;
    if (this.firstOtherRows.length < MAX_FIRST_ROWS) this.firstOtherRows.push(row);
    if (this.tables.length > 0) return;
    const [first = '', second = ''] = row.cells.filter((cell) => cell !== '');
    const title = /:$|^\S+$/.test(first) ? `${first} ${second}` : first;
    const [, name = ''] =
      /^(?:account|acct|a\/c|konto)(?:\s+(?:id|no|nr|number|code)\b\.?)?[\s:#]+(.+)$/i.exec(title) ?? [];
    const account = accountOf(name);
    if (account !== undefined && !TITLE_WORD.test(account)) this.titleAccounts.add(account);
  }

  private seeRecord(row: TableRow, table: StatementTable): void {
    const cell = (column: StatementColumn): string => row.cells[table.columns.get(column) ?? -1] ?? '';
    const place = placeOf(row);
    for (const column of ['quantity', 'price', 'position'] as const) {
      const text = cell(column);
      this.decimalSign.see(() => ({ text, place, readings: readingsOfNumber(text) }));
    }
    if (table.kind === 'trades') this.seeTime(writtenTimeOf(row, table), place, table);
    if (!table.columns.has('accountId')) this.lineWithoutAccount ??= place;
    if (table.kind !== 'trades' || table.columns.has('side')) return;
    const quantity = cell('quantity');
    this.hasNegativeQuantity ||= /[-(\u2212]/.test(quantity);
    this.quantityWithoutSide ??= { text: quantity, place };
  }

  private seeTime(text: string, place: string, { timeZone }: StatementTable): void {
    const needsZone = this.timeWithoutZone === undefined && timeZone === undefined;
    if (text === '' || (!needsZone && /^\d{4}-/.test(text))) return;
    const written = readTime(text);
    if (needsZone && written?.offset === undefined) this.timeWithoutZone = { text, place };
    this.dateOrder.see(() => ({ text, place, readings: ordersOf(written) }));
  }
}

/** The date and time of a trade, which can be in two columns. */
export function writtenTimeOf({ cells }: TableRow, { columns }: StatementTable): string {
  return (['executedAt', 'date', 'timeOfDay'] as const)
    .map((column) => cells[columns.get(column) ?? -1] ?? '')
    .join(' ')
    .trim();
}

function ordersOf(written: WrittenTime | undefined) {
  const dates = written?.dates ?? [];
  return new Map(dates.flatMap(({ order, date }) => (order === undefined ? [] : [[order, date] as const])));
}
