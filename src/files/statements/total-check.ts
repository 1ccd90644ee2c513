import {
  DECIMAL_SIGNS,
  NO_COLUMN,
  type DecimalSign,
  type StatementQuestion,
} from '../../contracts/statements';
import { decimalText } from '../../domain/decimal';
import { placeOf } from '../tables/table-rows';
import { references } from './column-questions';
import { areNumbers, DESCRIPTIVE, FX_RATE, isContractTerm, isSimilar, type Column } from './column-rules';
import { shown } from './row-mistakes';
import type { StatementRow } from './statement-row';
import type { StatementTable } from './statement-tables';
import { isNegative } from './statement-words';
import { TradeFigures } from './trade-figures';

/** The first trades show which columns are totals. As many later ones are kept if they don't fit. */
const SAMPLE_TRADES = 200;
/** The number of trades in which the decimal sign, or missing fees, are searched for. */
const SEARCHED_TRADES = 10;
/** Options, and prices in pence or percent. They find missing fees, but don't excuse a mismatch. */
const USUAL_SCALES = ['100', '0.01'];
/** Up to this part of a trade's value, an amount may be a fee. */
const SMALL = '0.1';
/** Numbers of a trade that are not what it cost. */
const NO_TOTAL =
  /pnl|pl$|profit|gain|date|position|qty|quantit|balance|basis|price$|^(?:total)?(?:fee|comm|tax)|(?:spread|slippage|financing|holding|swap|conversion)cost/;
/** The levels of an order, and costs that are already in the price. */
const LEVEL = /^(?:sl|tp|bid|ask)$|stoploss|trailingstop|spread|slippage/;
const NET = /net|total/;
/** These can be part of a net amount without being fees. */
const NO_FEE = /accru|interest|zins|coupon|profit|gain|pnl|pl$/;

const NAME_A_COLUMN = 'If not, name the right column: columns.quantity=…, columns.price=… or columns.fee=….';

/** What the totals of a table say about its reading. */
export interface TotalFindings {
  /** Fees that the file proves, and that would be lost. */
  readonly questions: readonly StatementQuestion[];
  /** Mismatches that a multiplier, a conversion or an amount without a column may explain. */
  readonly warnings: readonly StatementQuestion[];
}

/** Checks quantity × price × multiplier ± fees against the totals and net amounts of a table, whatever they are called. */
export class TotalCheck {
  private readonly table: StatementTable;
  private readonly fees: readonly Column[];
  private readonly unused: readonly Column[];
  private readonly rows: StatementRow[] = [];
  private sign: DecimalSign | undefined;
  private totals: readonly Column[] | undefined;
  /** The signs that each column has in the trades without a side. */
  private readonly signs = new Map<Column, Set<boolean>>();

  constructor(table: StatementTable) {
    const { layout } = table;
    this.table = table;
    this.fees = layout.doubts.has('fee') ? [] : layout.all('fee');
    this.unused = [...layout.free(), ...layout.all('amount'), ...layout.all('side')].filter(
      (column) => column !== layout.multiplier && (column.values.length === 0 || areNumbers(column.values)),
    );
  }

  /** False if the quantity or the price is still asked for, or the price comes from the total. */
  static appliesTo({ kind, layout }: StatementTable): boolean {
    return (
      kind === 'trades' &&
      !layout.derivesPrice &&
      !layout.doubts.has('quantity') &&
      !layout.doubts.has('price')
    );
  }

  see(row: StatementRow, hasSide: boolean): void {
    for (const column of hasSide ? [] : this.unused) {
      const cell = row.cell(column);
      if (/[1-9]/.test(cell))
        this.signs.set(column, (this.signs.get(column) ?? new Set<boolean>()).add(isNegative(cell)));
    }
    if (this.rows.length < SAMPLE_TRADES || (this.rows.length < 2 * SAMPLE_TRADES && !this.fitsAll(row)))
      this.rows.push(row);
  }

  /** A total with minus signs, which may tell purchases from sales. */
  signedTotal(): { readonly column: Column; readonly hasBothSigns: boolean } | undefined {
    const trades = this.figures(USUAL_SCALES);
    const column = this.findTotals().find(
      (total) =>
        this.signs.get(total)?.has(true) === true &&
        isMostly(trades, total, (trade) => trade.isNear(total, this.fees)),
    );
    return column && { column, hasBothSigns: this.signs.get(column)?.size === 2 };
  }

  findings(): TotalFindings {
    const scaled = this.figures(USUAL_SCALES);
    const [found] = this.findTotals().flatMap((total) => {
      const missing = this.missingFees(scaled, total);
      return missing.length === 0 ? [] : [{ total, missing }];
    });
    const fees = [...this.fees, ...(found?.missing ?? [])];
    if (this.rows[0]?.format.compareMoney !== true) return { questions: [], warnings: this.mismatch(fees) };
    if (this.table.layout.proofOf('fee') === 'answer')
      return {
        questions: [],
        warnings: this.mismatch(this.fees, found && `It fits with columns.fee=${sumOf(fees)}.`),
      };
    const warnings = this.mismatch(fees);
    if (found === undefined) return { questions: [], warnings: [...this.unprovedFees(), ...warnings] };
    const question = this.feeQuestion(found.total, fees);
    return this.provesFees(scaled, found.total, found.missing)
      ? { questions: [question], warnings }
      : { questions: [], warnings: [question, ...warnings] };
  }

  /** Beside a total that fits, another amount and its difference may be the cost and the profit of a sale. */
  private provesFees(trades: readonly TradeFigures[], total: Column, missing: readonly Column[]): boolean {
    if (missing.some(({ key }) => NO_FEE.test(key)) || /market|order/.test(total.key)) return false;
    const fits = (other: Column): boolean =>
      other !== total && isMostly(trades, other, (trade) => trade.fits(other, this.fees));
    return NET.test(total.key) || !this.findTotals().some(fits);
  }

  private fitsAll(row: StatementRow): boolean {
    const totals = this.findTotals().filter((total) => /[1-9]/.test(row.cell(total)));
    return (
      totals.length === 0 ||
      DECIMAL_SIGNS.some((sign) => {
        const trade = TradeFigures.of(row, sign);
        return trade !== undefined && totals.every((total) => trade.fits(total, this.fees));
      })
    );
  }

  private figures(scales: readonly string[] = []): TradeFigures[] {
    this.sign ??= this.findSign();
    const { sign } = this;
    return this.rows.flatMap((row) => TradeFigures.of(row, sign, scales) ?? []);
  }

  /** The decimal sign that makes the most sense of the first trades. */
  private findSign(): DecimalSign {
    const meritOf = (sign: DecimalSign): number =>
      this.rows
        .slice(0, SEARCHED_TRADES)
        .flatMap((row) => TradeFigures.of(row, sign) ?? [])
        .flatMap((trade) => [
          true,
          ...this.unused.flatMap((column) => [
            trade.size(column) !== undefined,
            trade.isNear(column, this.fees),
          ]),
        ])
        .filter(Boolean).length;
    const { decimalSign = '.' } = this.rows[0]?.format ?? {};
    const other = decimalSign === '.' ? ',' : '.';
    return meritOf(other) > meritOf(decimalSign) ? other : decimalSign;
  }

  private findTotals(): readonly Column[] {
    if (this.totals !== undefined) return this.totals;
    // With one unit, any other price would look like a total.
    const telling = this.figures().filter(({ quantity }) => !quantity.eq('1'));
    this.totals = this.unused.filter(
      (column) =>
        !NO_TOTAL.test(column.key) &&
        ((isSimilar('amount', column) && !isSimilar('fee', column)) ||
          isMostly(
            telling,
            column,
            (trade) => trade.isNear(column, this.fees) && trade.size(column)?.eq(trade.quantity) === false,
          )),
    );
    return this.totals;
  }

  /** The unused columns that explain a total in most trades where they have an amount. Chance doesn't do that. */
  private missingFees(trades: readonly TradeFigures[], total: Column): readonly Column[] {
    const candidates = this.unused.filter(
      (column) =>
        this.table.layout.free().includes(column) &&
        column !== total &&
        (!FX_RATE.test(column.key) || isSimilar('fee', column)),
    );
    const misfits = trades.filter(
      (trade) => trade.size(total) !== undefined && !trade.fits(total, this.fees),
    );
    const found = misfits
      .slice(0, SEARCHED_TRADES)
      .map((trade) => trade.missingFees(total, this.fees, candidates) ?? []);
    const union = (sets: typeof found): Column[] =>
      candidates.filter((column) => sets.some((set) => set.includes(column)));
    const explained = (more: readonly Column[]): number =>
      misfits.filter((trade) => trade.fits(total, [...this.fees, ...more])).length;
    const [best] = [...found, union(found)]
      .filter((more) => more.length > 0)
      .map((more) => ({ more, count: explained(more) }))
      .toSorted((a, b) => b.count - a.count);
    if (best === undefined) return [];
    const charged = trades.filter(
      (trade) =>
        trade.size(total) !== undefined && best.more.some((column) => trade.size(column) !== undefined),
    );
    return best.count * 2 > charged.length ? best.more : [];
  }

  /** Without a net amount that proves the fees, any unused column of small amounts may have some. */
  private unprovedFees(): StatementQuestion[] {
    const { layout, header, isTrusted } = this.table;
    const trades = this.figures(USUAL_SCALES);
    const isTotal = (column: Column): boolean =>
      this.findTotals().includes(column) &&
      isMostly(trades, column, (trade) => trade.isNear(column, this.fees));
    const isNet = (total: Column): boolean =>
      trades.some((trade) => trade.fits(total, this.fees) && !trade.fits(total, []));
    if (isTrusted || this.findTotals().some(isNet)) return [];
    const small = this.unused.filter(
      (column) =>
        layout.fieldsOf(column).length === 0 &&
        !isOtherNumber(column) &&
        !isTotal(column) &&
        isMostly(trades, column, (trade) => trade.size(column)?.lt(trade.value.times(SMALL)) === true),
    );
    if (small.length === 0) return [];
    const names = small.map(({ reference }) => `"${reference}"`).join(', ');
    const sums = [...small.map((column) => [...this.fees, column]), [...this.fees, ...small]].map(sumOf);
    const question = `Which columns have the fees? (${placeOf(header)}) No net amount proves them, and small amounts are left in ${names}.`;
    return [{ setting: 'columns.fee', question, answers: [...new Set(sums), sumOf(this.fees) || NO_COLUMN] }];
  }

  private feeQuestion(total: Column, fees: readonly Column[]): StatementQuestion {
    return {
      setting: 'columns.fee',
      question: `Which columns have the fees? (${placeOf(this.table.header)}) "${total.reference}" is quantity × price with ${sumOf(fees)}.`,
      answers: [sumOf(fees), ...(this.fees.length === 0 ? [] : [sumOf(this.fees)]), NO_COLUMN],
    };
  }

  /** One total that fits proves the quantity and the price. Only the net amount proves the fees. */
  private mismatch(fees: readonly Column[], remedy = NAME_A_COLUMN): StatementQuestion[] {
    for (const trade of this.figures()) {
      const { totalsMayDiffer, compareMoney: hasMoney = false } = trade.row.format;
      if (totalsMayDiffer === true) break;
      const totals = this.findTotals().filter((total) => trade.size(total) !== undefined);
      const wrong = totals.filter(
        (total) => !trade.fitsRoughly(total, fees) && !trade.fitsRoughly(total, this.fees),
      );
      const net = wrong.find((total) => hasMoney && NET.test(total.key) && trade.isNear(total, fees));
      const total = wrong.length === totals.length ? wrong[0] : net;
      if (total !== undefined) return [mismatchQuestion(trade, total, fees, remedy)];
    }
    return [];
  }
}

function sumOf(columns: readonly Column[]): string {
  return references(columns.toSorted((a, b) => a.index - b.index)).join('+');
}

function isOtherNumber(column: Column): boolean {
  const isTerm = (['price', 'quantity', 'executionId'] as const).some((field) => isSimilar(field, column));
  const isNamed = [FX_RATE, NO_FEE, DESCRIPTIVE, LEVEL].some((name) => name.test(column.key));
  return isTerm || isNamed || isContractTerm(column);
}

function isMostly(
  trades: readonly TradeFigures[],
  column: Column,
  holds: (trade: TradeFigures) => boolean,
): boolean {
  const filled = trades.filter((trade) => trade.size(column) !== undefined);
  return filled.filter(holds).length * 2 > filled.length;
}

function mismatchQuestion(
  trade: TradeFigures,
  total: Column,
  fees: readonly Column[],
  remedy: string,
): StatementQuestion {
  const { row, value } = trade;
  const factors = [row.text('quantity'), row.text('price'), row.multiplier()].filter((text) => text !== '');
  const charged = fees
    .filter((column) => trade.size(column) !== undefined)
    .map((column) => shown(row.cell(column)));
  const withFees = charged.length === 0 ? '' : `, with fees of ${charged.join(' and ')}`;
  return {
    setting: 'totalsMayDiffer',
    question:
      `${factors.map(shown).join(' × ')} is ${decimalText(value)}${withFees}, but "${total.reference}" is ${shown(row.cell(total))} (${placeOf(row.source)}). ` +
      `Does a multiplier, a conversion or an amount without a column explain that? ${remedy}`,
    answers: ['true'],
  };
}
