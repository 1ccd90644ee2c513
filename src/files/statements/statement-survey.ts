import { DATE_ORDERS, DECIMAL_SIGNS, type StatementFormat } from '../../contracts/statements';
import { TableError } from '../tables/decode-text';
import { percentageWarning, placeOf } from '../tables/table-rows';
import { WritingChoice } from '../tables/writing-choice';
import { readingsOfNumber } from '../tables/written-numbers';
import { hasTimeOfDay, readTime, type WrittenTime } from '../tables/written-times';
import { omitsMultiplier } from './row-arithmetic';
import { isExact, type Column } from './column-rules';
import { LaterDates, type PossibleStatus } from './later-dates';
import { isPlainTrade } from './linked-trades';
import { OrderLog } from './order-log';
import { PairedRows } from './paired-rows';
import {
  doubtfulWord,
  hasFixedWords,
  kindOf,
  referenceOf,
  wordsOf,
  type RowKind,
  type TradeKind,
  type Word,
} from './row-kinds';
import { AMOUNT_FIELDS, isCharge, quoteCurrencyOf, withCashDate, writtenAmounts } from './row-money';
import type { CancellingRow } from './statement-cancellations';
import { accountInTitle } from './statement-headings';
import { StatementRow, type TimeField } from './statement-row';
import type { PlacedRow } from './statement-sections';
import type { StatementTable } from './statement-tables';
import { fieldsRead } from './statement-usage';
import {
  CANCELLED_WORD,
  isNegative,
  NOT_TRADED,
  splitUnit,
  TRADE_STATUS,
  UNFINISHED,
} from './statement-words';
import { TotalCheck } from './total-check';
import { UncomparedAmounts } from './uncompared-amounts';

/** Maximum number of unknown values to ask about at once. */
const MAX_UNCLEAR_WORDS = 12;
const MAX_CANCELLATIONS = 20_000;
const MAX_TITLE_ACCOUNTS = 20;
const FILLED = /^(?:filled|executed)$/i;
const STATUS_NAME = /status|state$|(?<!or)cancel|bust|revers|void|storn|annul|delet|correct|amend/;

/** A cell and where it is. */
export interface SeenCell {
  readonly text: string;
  readonly place: string;
}

type UnusedRow = Extract<PlacedRow, { unused: string }>;
export type UnclearWord = Extract<RowKind, { is: 'unclear' }> & { readonly place: string };

/** What the rows of a statement show before they are read: how it writes numbers and times, and what it doesn't say. */
export class StatementSurvey {
  readonly decimalSign = new WritingChoice(DECIMAL_SIGNS);
  readonly dateOrder = new WritingChoice(DATE_ORDERS);
  timeWithoutZone: SeenCell | undefined;
  /** True if a trade has a time of day other than midnight. Midnight is then a time like any other. */
  hasTradeTimes = false;
  /** A time whose zone has a name that other zones have, too. */
  sharedZone: (SeenCell & { readonly zones: readonly string[] }) | undefined;
  /** A note on the first time that the name of its column puts in another zone than the answer does. */
  overruledZone: string | undefined;
  /** Accounts that titles name. */
  readonly titleAccounts = new Set<string>();
  /** The tables that have rows to read, and whether one of these names its account. */
  readonly namesAccount = new Map<StatementTable, boolean>();
  /** The tables that have valid trades, and whether each of these has a closing time. */
  readonly allClosed = new Map<StatementTable, boolean>();
  hasNegativeQuantity = false;
  quantityWithoutSide: SeenCell | undefined;
  negativePrice: SeenCell | undefined;
  contractPrice: SeenCell | undefined;
  /** A note on the first number that is shown as a percentage. */
  percentage: string | undefined;
  readonly orderLog = new OrderLog();
  readonly pairedRows = new PairedRows();
  negativeSale: SeenCell | undefined;
  hasPositiveSale = false;
  fee: SeenCell | undefined;
  positiveCharge: SeenCell | undefined;
  amountWithoutCurrency: (SeenCell & { readonly isOfPair: boolean }) | undefined;
  /** An unused column that may say that a trade is cancelled. */
  status: PossibleStatus | undefined;
  /** An unused column that may say that a row is an unfilled order. */
  unfinished: PossibleStatus | undefined;
  /** The first word that speaks against a trade that counts. */
  doubtfulWord: UnclearWord | undefined;
  /** The first word of a dividend that may be a purchase. */
  doubtfulDividend: UnclearWord | undefined;
  /** The first closing time that isn't read. */
  closing: (SeenCell & { readonly column: Column }) | undefined;
  readonly laterDates = new LaterDates();
  readonly totals = new Map<StatementTable, TotalCheck>();
  readonly unclearWords = new Map<string, UnclearWord>();
  readonly uncompared = new UncomparedAmounts();
  /** Words for orders, which are no trades if their column also has a word for trades. */
  readonly orderWords = new Map<string, UnclearWord>();
  readonly columnsWithTrades = new Set<string | undefined>();
  /** The rows that may cancel or correct a trade. */
  readonly referringRows: CancellingRow[] = [];
  /** The ids that further trades name. Every row of a file can have one, so those rows aren't held. */
  readonly namedByTrades = new Set<string>();
  private cancellations = 0;
  private readonly maxCancellations: number;
  private readonly freeColumns = new Map<StatementTable, readonly Column[]>();

  constructor(maxCancellations = MAX_CANCELLATIONS) {
    this.maxCancellations = maxCancellations;
  }

  /** @throws {TableError} */
  async look(rows: AsyncIterable<PlacedRow>, format: StatementFormat): Promise<this> {
    for await (const placed of rows) {
      if ('unused' in placed) this.seeUnused(placed, format);
      else if (placed.isHeader) this.freeColumns.set(placed.table, placed.table.layout.free());
      else this.seeRow(new StatementRow(placed.row, placed.table, format));
    }
    return this;
  }

  private seeUnused({ row, table, unused }: UnusedRow, format: StatementFormat): void {
    if (table) this.uncompared.see(new StatementRow(row, table, format), { is: 'unused', reason: unused });
    if (this.freeColumns.size > 0 || this.titleAccounts.size >= MAX_TITLE_ACCOUNTS) return;
    const account = accountInTitle(row);
    if (account !== undefined) this.titleAccounts.add(account);
  }

  private seeRow(row: StatementRow): void {
    const words = wordsOf(row);
    const kind = kindOf(row, words);
    const place = placeOf(row.source);
    const hasMoney = row.format.compareMoney === true;
    this.orderLog.see(row, kind);
    this.uncompared.see(row, kind);
    this.seeDividend(kind, place);
    if (kind.is === 'unused' || (kind.is === 'cash' && !hasMoney)) {
      // Their dates still show the order of day and month.
      this.seeDate(row, 'executedAt', place);
      return;
    }
    if (kind.is === 'unclear') this.seeUnclear(row, { ...kind, place });
    if ('busted' in kind) this.seeTrade(row, kind, words, place);
    if (hasMoney) this.seeMoney(row, kind, place);
    this.seeValues(kind.is === 'cash' ? withCashDate(row) : row, place);
  }

  private seeDividend(kind: RowKind, place: string): void {
    if (kind.is === 'cash' && kind.doubt !== undefined)
      this.doubtfulDividend ??= { is: 'unclear', mayBe: 'dividend', word: kind.doubt, place };
  }

  private seeValues(row: StatementRow, place: string): void {
    const { table } = row;
    for (const field of ['quantity', 'price', 'closePrice', 'position'] as const) {
      if (table.layout.has(field)) this.seeNumber(() => row.written(field), place);
    }
    for (const field of ['executedAt', 'closedAt'] as const) {
      if (table.layout.has(field)) this.seeTime(row, field, place);
    }
    this.seeAccount(row);
    for (const column of row.source.percentages === undefined ? [] : table.layout.columns)
      for (const field of fieldsRead(table, column, row.format))
        this.percentage ??= percentageWarning(row.source, column.index, field);
  }

  private seeAccount(row: StatementRow): void {
    const { table } = row;
    const column = table.layout.column('accountId');
    const isNamed =
      (row.source.account ?? row.cell(column)) !== '' || (table.isTrusted && column !== undefined);
    if (this.namesAccount.get(table) !== true) this.namesAccount.set(table, isNamed);
  }

  private seeUnclear(row: StatementRow, unclear: UnclearWord): void {
    const { field, text, meaning } = unclear.word;
    const seen = meaning === 'order' ? this.orderWords : this.unclearWords;
    const setting = `values.${field}.${text}`;
    if (!hasFixedWords(row, unclear.word) && !seen.has(setting) && seen.size < MAX_UNCLEAR_WORDS)
      seen.set(setting, unclear);
  }

  private seeTrade(row: StatementRow, kind: TradeKind, words: readonly Word[], place: string): void {
    for (const { column } of words.filter(({ meaning, isAnswered }) => meaning === 'trade' && !isAnswered)) {
      this.columnsWithTrades.add(column?.name);
    }
    this.seeTimeOfDay(row);
    this.seeReference(row, kind);
    if (kind.is === 'cancellation') return;
    const word = doubtfulWord(row, words);
    if (word !== undefined) this.doubtfulWord ??= { is: 'unclear', mayBe: 'trade', word, place };
    if (!kind.busted) this.seeValidTrade(row, kind, place);
    if (kind.side === undefined) this.seeSign(row, place);
    if (row.table.isTrusted && !row.table.layout.derivesPrice) return;
    this.seeOddSigns(row, kind, place);
    this.seeMultiplier(row, place);
  }

  private seeTimeOfDay(row: StatementRow): void {
    this.hasTradeTimes ||= hasTimeOfDay(row.time('executedAt')) || hasTimeOfDay(row.time('closedAt'));
  }

  private seeReference(row: StatementRow, kind: TradeKind): void {
    if (kind.is === 'cancellation') this.cancellations += 1;
    else if (referenceOf(row) === '') return;
    if (isPlainTrade(kind)) this.namedByTrades.add(referenceOf(row));
    else this.referringRows.push({ row, kind });
    if (this.cancellations <= this.maxCancellations) return;
    throw new TableError(`has more than ${this.maxCancellations} cancelling rows. Split the file`);
  }

  private seeValidTrade(row: StatementRow, { side }: TradeKind, place: string): void {
    const { table } = row;
    this.allClosed.set(table, this.allClosed.get(table) !== false && row.text('closedAt') !== '');
    this.seeStatus(row, place);
    this.seeClosing(row, place);
    this.orderLog.seeFill(row, this.freeColumns.get(table) ?? []);
    this.pairedRows.see(row, side);
    if (!table.isTrusted && table.layout.proofOf('busted') !== 'answer')
      this.laterDates.see(row, this.freeColumns.get(table) ?? []);
    if (!TotalCheck.appliesTo(table)) return;
    const check = this.totals.get(table) ?? new TotalCheck(table);
    this.totals.set(table, check);
    check.see(row, side !== undefined);
  }

  private seeClosing(row: StatementRow, place: string): void {
    if (!row.table.isDocumented || row.format.columns?.['closedAt'] !== undefined) return;
    const free = this.freeColumns.get(row.table) ?? [];
    const column = free.find((each) => isExact('closedAt', each) && /\d/.test(row.cell(each)));
    if (column !== undefined && free.some((each) => isExact('closePrice', each)))
      this.closing ??= { text: row.cell(column), place, column };
  }

  private seeMultiplier(row: StatementRow, place: string): void {
    if (this.contractPrice === undefined && omitsMultiplier(row))
      this.contractPrice = { text: row.text('price'), place };
  }

  private seeOddSigns(row: StatementRow, { side, busted }: TradeKind, place: string): void {
    const [price, quantity] = [row.text('price'), row.text('quantity')];
    if (isNegative(price)) this.negativePrice ??= { text: price, place };
    if (side !== 'sell' || busted) return;
    if (isNegative(quantity)) this.negativeSale ??= { text: quantity, place };
    else this.hasPositiveSale ||= /[1-9]/.test(quantity);
  }

  private seeSign(row: StatementRow, place: string): void {
    if (row.table.layout.has('side') && row.written('side') === '') return;
    const text = row.text('quantity');
    this.hasNegativeQuantity ||= isNegative(text);
    this.quantityWithoutSide ??= { text, place };
  }

  private seeStatus(row: StatementRow, place: string): void {
    const { layout, isTrusted } = row.table;
    if (this.status !== undefined || layout.proofOf('busted') === 'answer') return;
    const find = (fits: (column: Column) => boolean): PossibleStatus | undefined => {
      const column = this.freeColumns.get(row.table)?.find(fits);
      return column && { text: row.cell(column), place, columns: [...layout.all('busted'), column] };
    };
    this.unfinished ??= find((each) => TRADE_STATUS.test(each.key) && UNFINISHED.test(row.cell(each)));
    this.status = find((each) => {
      const text = row.cell(each);
      if (text === '' || FILLED.test(text) || each === layout.column('executedAt')) return false;
      if (CANCELLED_WORD.test(text) || (!isTrusted && STATUS_NAME.test(each.key))) return true;
      if (deniesTrade(each, text)) return true;
      return CANCELLED_WORD.test(each.name) && /^(?:true|yes|y|x|1)$/i.test(text);
    });
  }

  private seeCharge(row: StatementRow, kind: RowKind, place: string): void {
    if (kind.is !== 'cash' || !isCharge(kind.kind)) return;
    const text = row.text('amount');
    if (/[1-9]/.test(text) && !isNegative(text)) this.positiveCharge ??= { text, place };
  }

  private seeMoney(row: StatementRow, kind: RowKind, place: string): void {
    this.seeCharge(row, kind, place);
    for (const field of AMOUNT_FIELDS.filter((each) => each !== 'amount' || kind.is === 'cash')) {
      for (const { text, currency } of writtenAmounts(row, field)) {
        this.seeNumber(() => text, place);
        if (currency === '')
          this.amountWithoutCurrency ??= { text, place, isOfPair: quoteCurrencyOf(row) !== undefined };
        if (field === 'fee' && /[1-9]/.test(text)) this.fee ??= { text, place };
      }
    }
  }

  private seeNumber(text: () => string, place: string): void {
    this.decimalSign.see(() => ({
      text: text(),
      place,
      readings: readingsOfNumber(splitUnit(text()).number),
    }));
  }

  private seeTime(row: StatementRow, field: TimeField, place: string): void {
    this.seeDate(row, field, place);
    this.overruledZone ??= overruledZoneNote(row, field, place);
    if (this.timeWithoutZone !== undefined) return;
    const written = row.time(field);
    if (written === undefined) return;
    if (written.offset === undefined) this.timeWithoutZone = { text: row.text(field), place };
    if (written.zones !== undefined)
      this.sharedZone ??= { text: row.text(field), place, zones: written.zones };
  }

  private seeDate(row: StatementRow, field: TimeField, place: string): void {
    const text = row.text(field);
    if (!/^\d{4}-/.test(text))
      this.dateOrder.see(() => ({ text, place, readings: ordersOf(row.time(field)) }));
  }
}

function overruledZoneNote(row: StatementRow, field: TimeField, place: string): string | undefined {
  const { timeZone } = row.format;
  const column = timeZone === undefined ? undefined : row.columnWithZone(field);
  const written = column && readTime(row.text(field));
  if (column === undefined || written === undefined) return undefined;
  // The order of day and month may not be known yet.
  const ofDate = { dates: written.dates.slice(0, 1).map(({ date }) => ({ date })) };
  const [named, answered] = [row.time(field), written].map((time) =>
    row.instant(field, { ...time, ...ofDate }),
  );
  if (named === answered) return undefined;
  return `timeZone=${timeZone} is not used for times such as ${row.text(field)} (${place}), because the name of their column, "${column.name}", gives another zone. If the name is wrong, remove the zone from it`;
}

/** An order that has expired may have fills. */
function deniesTrade(column: Column, status: string): boolean {
  const { key } = column;
  if (/^ord(?:er)?status$/.test(key)) return /^rejected$/i.test(status);
  return (TRADE_STATUS.test(key) || isExact('kind', column)) && NOT_TRADED.test(status);
}

function ordersOf(written: WrittenTime | undefined) {
  const dates = written?.dates ?? [];
  return new Map(dates.flatMap(({ order, date }) => (order === undefined ? [] : [[order, date] as const])));
}
