import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { datedId, derivedId, execIdOf } from '../../domain/venue-ids';
import { orderStateOf, type OrderHistory, type VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';

/** Reads the trades in execution reports, and compares them with the order's total, CumQty (14). */

export interface TradeContext {
  /** Our id of the order at the venue. */
  readonly orderId: string;
  readonly history: OrderHistory;
  /** The trades that were reported so far. `value` is the sum of quantity times price. */
  readonly known: { readonly quantity: Decimal; readonly value: Decimal };
  /** The quantity that the venue counts as 1. */
  readonly unit: string;
  /** True if the venue has begun to count from 0 again, so that its totals say nothing about the known trades. */
  readonly isRecounted?: boolean;
}

interface Trade extends Pick<VenueReport, 'reason'> {
  readonly executionId: string;
  readonly quantity: string;
  readonly price: string;
}

export interface Trades {
  readonly trades: readonly Trade[];
  /** The filled quantity of the order with these trades; undefined if the report is about an earlier state. */
  readonly filled?: Decimal;
  /** Why the report's own trade isn't booked. */
  readonly fault?: string;
  /** Why the report's own trade is taken for a known one, although it has another id. */
  readonly doubt?: string;
}

/** The `reason` of a REPLACED. It is stored, so it never changes. */
export const RECOUNTED = 'the venue counts the filled quantity from 0 again after the replacement';
const DERIVED = 'derived from the totals of the order';
/** Venues drop trailing zeros, so a short average price says nothing about the precision of their trades. */
const MIN_PRICE_PLACES = 4;

/** The trades in the report of a trade: its own, unless that is known, and those that were missed before it. */
export function tradesOf(message: FixMessage, context: TradeContext, dialect: Dialect): Trades {
  const total = inUnits(message.get(14), context.unit);
  const own = ownTrade(message, context, dialect);
  if (own === undefined) return unstatedTrades(message, context, dialect);
  const { quantity: known } = context.known;
  const first = firstCopyOf(own, message, context);
  if (first !== undefined)
    return copiedTrade({ ...own, executionId: first.executionId }, message, context, dialect);
  if (context.isRecounted === true) return { trades: [own] };
  const filled = known.plus(own.quantity);
  if (total === undefined || total.eq(filled)) return { trades: [own], filled };
  if (total.lt(filled)) return doubtfulTrade(own, total, message, context);
  const missed = missedTrades(message, context, dialect, own);
  return { trades: [...missed.trades, own], filled: missed.filled.plus(own.quantity) };
}

/** The kit ignores an equal copy, and Tekil reports a changed one as a conflict. */
function copiedTrade(copy: Trade, message: FixMessage, context: TradeContext, { tradeIds }: Dialect): Trades {
  const total = inUnits(message.get(14), context.unit) ?? ZERO;
  const { quantity: known } = context.known;
  if (exceedsAllTrades(total, context)) return { trades: [copy], filled: known };
  // A new trade after a bust can reach the same total, and so get the same id.
  return {
    trades: [copy],
    ...(tradeIds === 'derived' && total.gt(known) && { doubt: secondReport(message) }),
  };
}

/**
 * The part of the total that no report has stated, as one trade. Its price follows from the average price of the order.
 * @param own the trade that the report states
 */
export function missedTrades(
  message: FixMessage,
  context: TradeContext,
  dialect: Dialect,
  own: Omit<Trade, 'executionId'> = { quantity: '0', price: '0' },
): Required<Pick<Trades, 'trades' | 'filled'>> {
  const { orderId, known, history, unit } = context;
  const total = inUnits(message.get(14), unit) ?? ZERO;
  const filled = total.minus(own.quantity);
  const missing = filled.minus(known.quantity);
  const average = decimal(fixDecimal(message.get(6)) ?? '0');
  const executionId = derivedId(orderId, decimalText(filled));
  const isTaken = history.executions.some((execution) => execution.executionId === executionId);
  if (missing.lte(ZERO) || average.eq(ZERO) || isTaken || !mayDerive(message, context, dialect))
    return { trades: [], filled: known.quantity };
  const value = average.times(total).minus(known.value).minus(decimal(own.quantity).times(own.price));
  const places = placesOf([message.get(6), own.price, ...history.executions.map(({ price }) => price)]);
  const price = decimalText(value.div(missing).round(places));
  return { trades: [{ executionId, quantity: decimalText(missing), price, reason: DERIVED }], filled };
}

function mayDerive(message: FixMessage, context: TradeContext, { numbers, tradePrices }: Dialect): boolean {
  // Such a venue repeats what was missed. If a trade is missing all the same, a person has to look.
  if (numbers === 'keep' && tradePrices === '31') return false;
  if (context.isRecounted === true) return false;
  // Tekil may have booked trades that this journal has never seen.
  if (context.history.commands[0]?.command !== 'NEW_ORDER') return false;
  // The total in a repeated report may contain a trade that was busted since.
  return !message.isRepeated || exceedsAllTrades(inUnits(message.get(14), context.unit), context);
}

/** The trade that the report states; undefined if a part of it is missing or can't be read. */
function ownTrade(message: FixMessage, context: TradeContext, dialect: Dialect): Trade | undefined {
  const { orderId, unit, isRecounted } = context;
  if (isRecounted === true && dialect.tradeIds === 'derived') return undefined;
  const quantity = inUnits(message.get(32), unit) ?? ZERO;
  const total = inUnits(message.get(14), unit);
  const price = dialect.tradePrices === '31' ? fixDecimal(message.get(31)) : undefined;
  const executionId =
    dialect.tradeIds === '17'
      ? dayId(message, message.get(17))
      : total && derivedId(orderId, decimalText(total));
  if (quantity.lte(ZERO) || price === undefined || executionId === undefined) return undefined;
  return { executionId, quantity: decimalText(quantity), price };
}

/** A report of a trade in which only the totals can be used. */
function unstatedTrades(message: FixMessage, context: TradeContext, dialect: Dialect): Trades {
  const missed = missedTrades(message, context, dialect);
  if (missed.trades.length > 0 || fixDecimal(message.get(32)) === '0') return missed;
  const total = inUnits(message.get(14), context.unit) ?? ZERO;
  const isBooked = bookedFills(context).some(({ fill, from, to }) =>
    fill.reason === DERIVED ? total.gt(from) && total.lte(to) : total.eq(to),
  );
  if (isBooked && context.isRecounted !== true) return { trades: [], doubt: secondReport(message) };
  const fields = [17, 32, 31, 14, 6].map((tag) => `${tag}=${message.get(tag) ?? ''}`).join(' ');
  return {
    trades: [],
    fault: `a trade is not booked: its id, quantity or price can't be read from ${fields}`,
  };
}

/** A trade with a new id, by which the total hasn't grown. */
function doubtfulTrade(own: Trade, total: Decimal, message: FixMessage, context: TradeContext): Trades {
  const start = total.minus(own.quantity);
  const fills = bookedFills(context);
  // A second report of a trade is never older than the first one.
  const isOlder = ({ executedAt }: ExecutionEvent): boolean =>
    Date.parse(message.time ?? executedAt) < Date.parse(executedAt);
  const isBooked = fills.some(
    ({ fill, from, to }) =>
      start.gte(from) && total.lte(to) && (fill.reason === DERIVED || (isAlike(fill, own) && !isOlder(fill))),
  );
  const { quantity: known } = context.known;
  if (isBooked)
    return { trades: [], doubt: secondReport(message), ...(total.eq(known) && { filled: known }) };
  if (!total.eq(known) || start.lt(ZERO) || fills.some(({ fill }) => isOlder(fill)))
    return { trades: [own], filled: known.plus(own.quantity) };
  const trade = `trade ${own.executionId} of ${own.quantity} at ${own.price}`;
  return { trades: [], fault: `${trade} is not booked: CumQty (14) has stayed at ${decimalText(total)}` };
}

function secondReport(message: FixMessage): string {
  return `${nameOf(message)} is not booked, because it seems to repeat a known trade`;
}

/** Tells a message from others of its order, but not from its own copies. */
export function nameOf(message: FixMessage, hasTime = message.get(17) === undefined): string {
  const tags = [35, 150, 17, 14, ...(hasTime ? [60] : [])];
  const fields = tags.filter((tag) => message.get(tag) !== undefined);
  return `the message ${fields.map((tag) => `${tag}=${String(message.get(tag))}`).join(' ')}`;
}

/**
 * True if the first report of a replacement has a total of 0 before its own trade, although the order has known trades.
 * @param traded the quantity of that trade
 */
export function beginsRecount(message: FixMessage, traded: Decimal, context: TradeContext): boolean {
  const { known, unit, history } = context;
  const [total, ordered, left] = [14, 38, 151].map((tag) => inUnits(message.get(tag), unit));
  if (known.quantity.eq(ZERO) || total?.eq(traded) !== true) return false;
  // Venues fill fields that they don't use with 0. Then LeavesQty still shows the known trades.
  if (left !== undefined && ordered?.minus(left).eq(known.quantity.plus(traded)) === true) return false;
  return !history.executions.some((each) => each.type === 'FILL' && hasExecId(each, message.get(17)));
}

/** The fill that a report repeats. A copy can have another day, and another trade can have the same id on another day. */
function firstCopyOf(own: Trade, message: FixMessage, context: TradeContext): ExecutionEvent | undefined {
  const fills = context.history.executions.filter(({ type }) => type === 'FILL');
  const same = fills.find(({ executionId }) => executionId === own.executionId);
  if (same !== undefined) return same;
  const total = inUnits(message.get(14), context.unit);
  const isOld = message.isRepeated ? !exceedsAllTrades(total, context) : total?.lte(context.known.quantity);
  return isOld ? fills.findLast((fill) => hasExecId(fill, message.get(17)) && isAlike(fill, own)) : undefined;
}

/** Each fill with the order's total before and after it. */
export function bookedFills({
  history,
}: TradeContext): { fill: ExecutionEvent; from: Decimal; to: Decimal }[] {
  let to = ZERO;
  return history.executions.flatMap((fill, index) => {
    const from = to;
    if (fill.refExecutionId !== undefined)
      to = orderStateOf({ ...history, executions: history.executions.slice(0, index + 1) }).filled;
    if (fill.type !== 'FILL') return [];
    to = from.plus(fill.quantity ?? '0');
    return [{ fill, from, to }];
  });
}

/** True if the order's total has never been as high, so the report can't be about an earlier state. */
export function exceedsAllTrades(total: Decimal | undefined, context: TradeContext): boolean {
  return total?.gt(context.known.quantity) === true && bookedFills(context).every(({ to }) => total.gt(to));
}

export function isAlike(a: Pick<VenueReport, 'quantity' | 'price'>, b: typeof a): boolean {
  return a.quantity === b.quantity && a.price === b.price;
}

function placesOf(prices: readonly (string | undefined)[]): number {
  return prices.reduce((most, text) => Math.max(most, text?.split('.')[1]?.length ?? 0), MIN_PRICE_PLACES);
}

/** The venue counts some ids from 1 on each day, so the day belongs to them. */
export function dayId(message: FixMessage, id: string | undefined): string | undefined {
  return id === undefined ? undefined : datedId(message.day, id);
}

/** True if the venue has called an execution by this ExecID, on any day. */
export function hasExecId({ executionId }: ExecutionEvent, id: string | undefined): boolean {
  return id !== undefined && execIdOf(executionId) === id;
}

export function inUnits(text: string | undefined, unit: string): Decimal | undefined {
  const number = fixDecimal(text);
  return number === undefined ? undefined : decimal(number).times(unit);
}
