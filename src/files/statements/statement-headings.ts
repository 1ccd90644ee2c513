import { TableError } from '../tables/decode-text';
import { placeOf, type TableRow } from '../tables/table-rows';
import type { StatementTable } from './statement-tables';
import { accountOf, CANCELLED_WORD } from './statement-words';

/** A row with what the headings above it say. */
export interface HeadedRow extends TableRow {
  /** Present if headings divide the file between accounts. */
  readonly account?: string | undefined;
  /** A heading such as `Cancelled trades`. */
  readonly status?: string | undefined;
  /** The row beside a trade that has its other currency. */
  readonly payment?: TableRow;
}

/** Words that follow "Account" in titles without naming one. */
const TITLE_WORD =
  /^(?:statements?|summary|activity|history|reports?|details|information|overview|balances?|trades|transactions|holder|name|currency|type)$/i;
const UNFILLED = /^(?:rejected|deleted|unfilled|(?:open|pending|working|expired) orders)\b/i;
/** A longer text is a note. */
const MAX_STATUS_WORDS = 3;

function titleIn({ cells }: TableRow): string {
  const [first = '', second = ''] = cells.slice(cells[1] === 'Data' ? 2 : 0).filter((cell) => cell !== '');
  return /:$|^\S+$/.test(first) ? `${first} ${second}` : first;
}

export function accountInTitle(row: TableRow): string | undefined {
  const [, name = ''] =
    /^(?:account|acct|a\/c|konto)(?:\s+(?:id|no|nr|number|code)\b\.?)?[\s:#]+(.+)$/i.exec(titleIn(row)) ?? [];
  const account = accountOf(name);
  return account === undefined || TITLE_WORD.test(account) ? undefined : account;
}

/** Follows the headings of a file. The first reading finds out if they divide it between accounts. */
export class Headings {
  divideAccounts = false;
  /** Present if several headings look like the symbols of rows that have none. */
  symbolNote: string | undefined;
  private symbol: string | undefined;
  private account: string | undefined;
  private status: string | undefined;
  private table: StatementTable | undefined;
  /** The heading of the first row that has no column for its account. */
  private first: { readonly account: string | undefined } | undefined;

  restart(): void {
    this.account = this.status = this.table = undefined;
  }

  /** A header that is only repeated, as on a new page, stays under its heading. */
  seeHeader(table: StatementTable, title: string): void {
    if (table !== this.table) this.status = undefined;
    this.table = table;
    this.seeTitle(title);
  }

  /** Takes a row that is neither a header nor a record. `Account total` names no account. */
  seeNote(row: TableRow): void {
    const texts = row.cells.filter((cell) => cell !== '');
    const account = /[:\d]/.test(titleIn(row)) ? accountInTitle(row) : undefined;
    if (account === undefined) {
      if (texts.length === 1) this.seeTitle(texts.join(''));
      return;
    }
    const beganWithout = this.first !== undefined && this.first.account === undefined;
    this.divideAccounts ||= beganWithout && (this.account ?? account) !== account;
    this.account = account;
  }

  /** @throws {TableError} if accounts are named below their rows */
  headed(row: TableRow, { layout }: StatementTable): HeadedRow {
    const account = layout.assigned.has('accountId') ? undefined : this.accountOfRow(row);
    return account === undefined && this.status === undefined
      ? row
      : { ...row, account, status: this.status };
  }

  private accountOfRow(row: TableRow): string | undefined {
    const { account } = this;
    this.first ??= { account };
    this.divideAccounts ||= (this.first.account ?? account) !== account;
    if (!this.divideAccounts) return undefined;
    if (account !== undefined) return account;
    throw new TableError(
      `${placeOf(row)}: the file names several accounts, but none above this line. Split the file, or if they don't count: columns.accountId=none`,
    );
  }

  /** A page number or a date ends no heading. */
  private seeTitle(title: string): void {
    const name = title.replace(/\P{L}*\d.*|\P{L}+$/u, '').replace(/^\P{L}+/u, '');
    const isStatus = CANCELLED_WORD.test(name) || UNFILLED.test(name);
    if (isStatus && name.split(' ').length <= MAX_STATUS_WORDS) this.status = name;
    else if (!/^(?:page)?$/i.test(name)) this.status = undefined;
    if (this.table !== undefined) this.seeSymbol(title, this.table);
  }

  private seeSymbol(title: string, { layout }: StatementTable): void {
    if (!layout.has('price') || layout.has('symbol') || !/^[A-Z\d][A-Z][A-Z\d./_-]*$/.test(title)) return;
    this.symbol ??= title;
    if (title === this.symbol) return;
    this.symbolNote ??= `The headings "${this.symbol}" and "${title}" may be symbols, which Tekil can't read there; constants.symbol applies to all rows. Add a column for the symbol, or split the file`;
  }
}
