import {
  statementBalance,
  statementCash,
  statementFee,
  type StatementEntry,
  type StatementFee,
} from '../../contracts/statement-lines';
import { QUOTE_CURRENCY } from '../../contracts/statements';
import { readTime } from '../tables/written-times';
import type { Column } from './column-rules';
import { checked, faultOf, RowMistake } from './row-mistakes';
import { StatementRow, withoutEmpty, type TimeField } from './statement-row';
import { splitUnit, type CashKind } from './statement-words';

export const AMOUNT_FIELDS = ['fee', 'financing', 'amount', 'balance'] as const;

type AmountField = (typeof AMOUNT_FIELDS)[number];

/** The amounts of a field as they are written. The currency is empty if the file doesn't name it. */
export function writtenAmounts(row: StatementRow, field: AmountField): { text: string; currency: string }[] {
  return row.table.layout.all(field).flatMap((column) => {
    const text = row.answerTo(field, row.cell(column)) ?? row.cell(column);
    return /^-*$/.test(text) ? [] : [{ text, currency: currencyOf(row, field, column) }];
  });
}

/** The currency is in the cell, in the name of its column, in a column that belongs to it, or in that of the row. */
function currencyOf(row: StatementRow, field: AmountField, column: Column): string {
  const beside = row.table.layout.columns.find(
    ({ name, index }) => name === `Currency (${column.name})` || (name === '' && index === column.index + 1),
  );
  const named = [
    splitUnit(row.cell(column)).code,
    /(?:\p{Ll} |\()([A-Z]{3,4})\)?$/u.exec(column.name)?.[1],
    /^[A-Z]{3,5}$/.exec(row.cell(beside))?.[0],
    field === 'fee' ? row.text('feeCurrency') : '',
    row.text('currency'),
    row.format.currency === QUOTE_CURRENCY ? quoteCurrencyOf(row) : '',
  ];
  return named.find((currency) => currency !== undefined && currency !== '')?.toUpperCase() ?? '';
}

/** The second currency of a pair such as `ETH/EUR`. */
export function quoteCurrencyOf(row: StatementRow): string | undefined {
  return /^[A-Z\d]{2,10}[-/_]([A-Z]{3,5})$/i.exec(row.text('symbol'))?.[1];
}

function amountsOf(row: StatementRow, field: AmountField): StatementFee[] {
  return writtenAmounts(row, field).map(({ text, currency }) => {
    if (currency === '' && row.format.currency === QUOTE_CURRENCY && /[1-9]/.test(text))
      throw new RowMistake(
        faultOf(row, 'symbol', `must be a pair such as ETH/EUR, because currency=${QUOTE_CURRENCY}`),
      );
    return checked(statementFee, withoutEmpty({ amount: row.number(text), currency }), row, {
      amount: field,
    });
  });
}

function negated({ amount, ...rest }: StatementFee): StatementFee {
  return {
    ...rest,
    amount: amount.startsWith('-') || amount === '0' ? amount.replace('-', '') : `-${amount}`,
  };
}

/** Charges are negative. @throws {RowMistake} */
function feesOf(row: StatementRow): StatementFee[] {
  const fees = amountsOf(row, 'fee');
  return row.format.feeSign === 'positive' ? fees.map(negated) : fees;
}

export const hasFee = (row: StatementRow): boolean =>
  writtenAmounts(row, 'fee').some(({ text }) => /[1-9]/.test(text));

/** The fees of a trade. They are unknown if only its payment row has some, or if they belong to both trades of a closed position. */
export function feesOfTrade(row: StatementRow): StatementFee[] {
  const { source, table, format } = row;
  const isElsewhere = source.payment !== undefined && hasFee(new StatementRow(source.payment, table, format));
  return table.kind !== 'trades' || (isElsewhere && !hasFee(row)) ? [] : feesOf(row);
}

/** Cash has no trade date in some files. The first other date of its row counts then. */
export function withCashDate(row: StatementRow): StatementRow {
  const { source, table, format } = row;
  if (/\d/.test(row.text(timeFieldOf(row)))) return row;
  const other = table.layout.free().find((column) => (readTime(row.cell(column))?.dates.length ?? 0) > 0);
  const index = table.layout.column('executedAt')?.index;
  if (other === undefined || index === undefined) return row;
  const cells = source.cells.map((cell, place) => (place === index ? row.cell(other) : cell));
  return new StatementRow({ ...source, cells }, table, format);
}

/** True if no column that is read has the amount of a cash row. */
export function lacksAmount(row: StatementRow, kind: CashKind | 'balance'): boolean {
  const isFee = kind === 'FEE' && hasFee(row);
  return !isFee && writtenAmounts(row, 'amount').length + writtenAmounts(row, 'financing').length === 0;
}

export const timeFieldOf = (row: StatementRow): TimeField =>
  row.text('closedAt') === '' ? 'executedAt' : 'closedAt';

/**
 * Reads the cash that a row moves, apart from the price and the fees of a trade, and the balance after it.
 * @param kind undefined for a trade
 * @throws {RowMistake}
 */
export function cashOf(row: StatementRow, kind?: CashKind | 'balance'): StatementEntry[] {
  const time = timeFieldOf(row);
  const [accountId, at] = [row.account(), row.instant(time)];
  const named = withoutEmpty({ accountId, movementId: row.text('executionId'), occurredAt: at });
  return [
    ...movementsOf(row, kind).map((movement) => ({
      cash: checked(statementCash, { ...movement, ...named }, row, {
        occurredAt: time,
        movementId: 'executionId',
      }),
    })),
    ...amountsOf(row, 'balance').map((balance) => ({
      balance: checked(statementBalance, { ...balance, ...withoutEmpty({ accountId, at }) }, row, {
        at: time,
      }),
    })),
  ];
}

type Movement = StatementFee & { readonly kind: CashKind };

function movementsOf(row: StatementRow, kind: CashKind | 'balance' | undefined): Movement[] {
  const isNonZero = ({ amount }: StatementFee): boolean => amount !== '0';
  const financing = amountsOf(row, 'financing').map((amount): Movement => ({ ...amount, kind: 'FINANCING' }));
  if (kind === undefined) return financing.filter(isNonZero);
  const beside = [
    ...financing,
    ...feesOf(row).map((amount): Movement => ({ ...amount, kind: 'FEE' })),
  ].filter(isNonZero);
  // A row of financing may have its amount in both columns.
  if (beside.some((movement) => movement.kind === kind)) return beside;
  if (lacksAmount(row, kind)) throw new RowMistake(faultOf(row, 'amount', 'must be a number'));
  const amounts = amountsOf(row, 'amount');
  return [...amounts.filter(isNonZero).map((amount) => directed(amount, kind, row)), ...beside];
}

export const isCharge = (kind: string | undefined): kind is 'FEE' | 'TAX' => kind === 'FEE' || kind === 'TAX';

function directed(money: StatementFee, kind: CashKind | 'balance', { format }: StatementRow): Movement {
  if (isCharge(kind) && format.chargeSign === 'positive') return { ...negated(money), kind };
  const isNegative = money.amount.startsWith('-');
  if (kind === 'balance') return { ...money, kind: isNegative ? 'WITHDRAWAL' : 'DEPOSIT' };
  return { ...(kind === 'WITHDRAWAL' && !isNegative ? negated(money) : money), kind };
}
