import {
  statementPosition,
  statementTrade,
  type StatementPosition,
  type TradeEntry,
} from '../../contracts/statement-lines';
import { averagePrice, decimal, decimalText, isDecimalText, ZERO, type Decimal } from '../../domain/decimal';
import type { Side } from '../../domain/order';
import { isShortenedId } from '../tables/written-numbers';
import type { TradeKind } from './row-kinds';
import { checked, faultOf, RowMistake, SHORTENED, shown } from './row-mistakes';
import { withoutEmpty, type StatementRow } from './statement-row';
import { splitUnit } from './statement-words';

const OPENING = { executedAt: 'executedAt', price: 'price' } as const;
const CLOSING = { executedAt: 'closedAt', price: 'closePrice' } as const;
const OTHER_SIDE = { buy: 'sell', sell: 'buy', '': '' } as const;

/**
 * Reads the trade of a row, or those that opened and closed a position. A cancelling row gives the trade that it cancels.
 * @throws {RowMistake}
 */
export function tradesOf(row: StatementRow, kind: TradeKind): TradeEntry[] {
  const { side, quantity } = sideAndQuantity(row, kind);
  const terms = { ...idsOf(row), accountId: row.account(), symbol: symbolOf(row), quantity };
  const busted = kind.busted || kind.is === 'cancellation';
  const read = (fields: typeof OPENING | typeof CLOSING, side: string): TradeEntry => {
    const time = row.time(fields.executedAt);
    const [price, executedAt] = [priceOf(row, fields.price), row.instant(fields.executedAt, time)];
    const trade = checked(
      statementTrade,
      { ...withoutEmpty({ ...terms, side, price, executedAt }), busted },
      row,
      fields,
    );
    const clockChange = row.clockChange(time);
    return {
      trade,
      ...(time?.time === undefined && { isDateOnly: true }),
      ...(clockChange && { clockChange }),
    };
  };
  if (row.table.kind !== 'closedPositions') return [read(OPENING, side)];
  const { layout } = row.table;
  const [opening, closing] = layout.hasClosingSide() ? [OTHER_SIDE[side], side] : [side, OTHER_SIDE[side]];
  if (!layout.has('executedAt')) return [read(CLOSING, closing)];
  return [read(OPENING, opening), ...(row.text('closedAt') === '' ? [] : [read(CLOSING, closing)])];
}

/** No venue lists `ONE (Harmony)/BTC`, but the name may be all that tells two coins apart. */
function symbolOf(row: StatementRow): string {
  const symbol = row.text('symbol');
  const isJoined =
    row.table.layout.all('symbol').length > 1 && row.answerTo('symbol', row.written('symbol')) === undefined;
  if (!isJoined || !symbol.includes(' (')) return symbol;
  throw new RowMistake(faultOf(row, 'symbol', 'must be joined from codes without names'));
}

function priceOf(row: StatementRow, field: 'price' | 'closePrice'): string {
  const written =
    field === 'price' && row.table.layout.derivesPrice ? derivedPrice(row) : row.number(row.text(field));
  const price = row.format.priceSign === 'payment' ? written.replace(/^-/, '') : written;
  if (row.format.pricePer !== 'contract' || row.multiplier() === '' || !isDecimalText(price)) return price;
  const multiplier = row.number(row.multiplier());
  if (isDecimalText(multiplier) && decimal(multiplier).gt(ZERO))
    return decimalText(averagePrice(decimal(price), decimal(multiplier)));
  throw new RowMistake(
    `the multiplier must be a positive number, not "${shown(multiplier)}". To read prices as written: pricePer=unit`,
  );
}

/** The value of a trade over its quantity, rounded like an average price. */
function derivedPrice(row: StatementRow): string {
  const read = (field: 'price' | 'quantity'): Decimal => {
    const number = row.number(row.text(field));
    if (isDecimalText(number) && !decimal(number).eq(ZERO)) return decimal(number);
    throw new RowMistake(faultOf(row, field, 'must be a number other than 0'));
  };
  return decimalText(averagePrice(read('price'), read('quantity').abs()));
}

function idsOf(row: StatementRow): Record<string, string> {
  const ids = { executionId: row.text('executionId'), clientOrderId: row.text('clientOrderId') };
  for (const [field, id] of Object.entries(ids)) {
    if (isShortenedId(id)) throw new RowMistake(`${field} is "${id}". ${SHORTENED}`);
  }
  return ids;
}

/** A minus sign says that a trade was sold; a cancelling row has the opposite sign. Beside a purchase it stays, as a mistake. */
function sideAndQuantity(row: StatementRow, { is, side }: TradeKind): { side: Side | ''; quantity: string } {
  const { signedQuantities } = row.format;
  const signed = quantityOf(row);
  const quantity = signed.replace(/^-/, '');
  if (side !== undefined) {
    const isContradiction = side === 'buy' && is === 'trade' && signedQuantities !== false;
    return { side, quantity: isContradiction ? signed : quantity };
  }
  const ofSign = signed !== quantity ? 'sell' : signedQuantities === true ? 'buy' : '';
  return { side: is === 'cancellation' ? OTHER_SIDE[ofSign] : ofSign, quantity };
}

/** `500 USDT` is no quantity of BTCUSDT. */
function quantityOf(row: StatementRow): string {
  const text = row.text('quantity');
  const { code } = splitUnit(text);
  if (code === undefined || row.text('symbol').toUpperCase().startsWith(code)) return row.number(text);
  throw new RowMistake(faultOf(row, 'quantity', `must count ${row.text('symbol')}`));
}

/** @throws {RowMistake} */
export function positionOf(row: StatementRow, side: Side | undefined): StatementPosition {
  const written = row.number(row.text('position'));
  if (side === 'buy' && written.startsWith('-')) {
    throw new RowMistake(
      `a long position must not be ${written}. If only the sign counts: columns.side=none`,
    );
  }
  const position = side === 'sell' ? written.replace(/^-?/, '-') : written;
  return checked(
    statementPosition,
    withoutEmpty({ accountId: row.account(), symbol: row.text('symbol'), position }),
    row,
  );
}
