import { decimal, decimalText, roundDownTo, roundUpTo, type Decimal } from '../decimal';
import { marketPrice, type Quote } from '../price';
import type { GroupRequest, Twap } from './group';
import { isMultiple, type Increments } from './situation';

/** A field with which a group can't work. The message follows the name of the field. */
export interface GroupFault {
  readonly field: string;
  readonly message: string;
}

export interface Market {
  readonly quote: Quote;
  readonly increments: Increments;
  /** False if the symbol has no instrument, or only a sample. */
  readonly checksTicks: boolean;
  /** The types of stop orders that the symbol's instrument allows. */
  readonly stopOrders: readonly string[];
  /** True if the account holds a position against the group's side. */
  readonly isOpposed: boolean;
  /** True if it holds one on that side. With several venues, it can hold both. */
  readonly isHeld: boolean;
}

export function bracketFaults(request: GroupRequest, market: Market): GroupFault[] {
  const hasEntry = request.entry !== undefined;
  if (!hasEntry && market.isOpposed && !market.isHeld) return [exitSideFault(request)];
  return [
    ...faultIf(hasEntry && market.isOpposed, 'side', opposedEntryText(request)),
    ...exitFaults(request, market),
  ];
}

type ExitMarket = Omit<Market, 'isOpposed' | 'isHeld'>;

export function exitFaults(request: GroupRequest, market: ExitMarket): GroupFault[] {
  return [
    ...sideFaults(request, market.quote),
    ...stopFaults(request, market),
    ...(market.checksTicks ? tickFaults(request, market.increments) : []),
  ];
}

function opposedEntryText({ side }: GroupRequest): string {
  const held = side === 'buy' ? 'short' : 'long';
  return `must not be against the position: the account is ${held}, and the exits would undo what a ${side} closes; close that first`;
}

/** The exits' own side is a likely mistake, after which their prices would look wrong. */
function exitSideFault({ side }: GroupRequest): GroupFault {
  const right = side === 'buy' ? '"sell" for a short one' : '"buy" for a long one';
  return { field: 'side', message: `must be that of the position, not of its exits: ${right}` };
}

function faultIf(isFaulty: boolean, field: string, message: string): GroupFault[] {
  return isFaulty ? [{ field, message }] : [];
}

export function sliceFaults(
  { quantity }: GroupRequest,
  { slices }: Twap,
  increments: Increments,
): GroupFault[] {
  const { lotSize, minQuantity } = increments;
  const total = decimal(quantity);
  const smallestSlice = roundUpTo(decimal(minQuantity), lotSize);
  const most = roundDownTo(total, decimalText(smallestSlice)).div(smallestSlice);
  const message = `must be at most ${decimalText(most)}, because a slice must be at least ${minQuantity}`;
  return [
    ...faultIf(!isMultiple(total, lotSize), 'quantity', `must be a multiple of ${lotSize}`),
    ...faultIf(most.lt(String(slices)), 'twap.slices', message),
  ];
}

/** The exits must enclose the price at which the position begins. Otherwise one of them would trade at once. */
function sideFaults(request: GroupRequest, quote: Quote): GroupFault[] {
  const { side, stopLoss, takeProfit } = request;
  const { price, name } = startOf(request, quote);
  const [losing, winning] = side === 'buy' ? (['below', 'above'] as const) : (['above', 'below'] as const);
  const check = (field: string, exit: string | undefined, where: 'below' | 'above'): GroupFault[] =>
    faultIf(
      exit !== undefined && price.cmp(exit) !== (where === 'below' ? 1 : -1),
      field,
      `must be ${where} ${name}, ${decimalText(price)}`,
    );
  return [
    ...check('stopLoss.stopPrice', stopLoss?.stopPrice, losing),
    ...check('takeProfit.limitPrice', takeProfit?.limitPrice, winning),
  ];
}

/** The present prices of a bracket's exits. Null for one that it hasn't placed. */
export type ExitPrices = Readonly<Record<'stopPrice' | 'limitPrice', string | null>>;

/**
 * Finds the exits that would trade at once after a move of the entry. An exit may be moved past the entry on purpose, so either its
 * requested or its present price will do.
 * @param moved the request with the entry's new prices
 */
export function movedEntryFaults(moved: GroupRequest, exits: ExitPrices, quote: Quote): GroupFault[] {
  const { stopPrice, limitPrice } = exits;
  const present = {
    ...moved,
    ...(stopPrice === null ? {} : { stopLoss: { stopPrice } }),
    ...(limitPrice === null ? {} : { takeProfit: { limitPrice } }),
  };
  const faulty = new Set(sideFaults(moved, quote).map(({ field }) => field));
  return sideFaults(present, quote).filter(({ field }) => faulty.has(field));
}

function startOf({ side, entry }: GroupRequest, quote: Quote): { price: Decimal; name: string } {
  const other = side === 'buy' ? 'sell' : 'buy';
  const market = marketPrice(entry === undefined ? other : side, quote);
  const { stopPrice, limitPrice } = { ...entry };
  // A limit beyond the market trades at the market.
  const rests = limitPrice !== undefined && market.cmp(limitPrice) === (side === 'buy' ? 1 : -1);
  const own = stopPrice ?? (rests ? limitPrice : undefined);
  return own === undefined
    ? { price: market, name: 'the market price' }
    : { price: decimal(own), name: 'the price of the entry' };
}

function stopFaults({ stopLoss }: GroupRequest, { stopOrders }: ExitMarket): GroupFault[] {
  if (stopLoss === undefined) return [];
  const type = stopLoss.limitPrice === undefined ? 'stop' : 'stop_limit';
  const allowed =
    stopOrders.length === 0 ? 'none, until an operator sets its stopOrders' : stopOrders.join(', ');
  const message = `needs an order of the type ${type}; the instrument allows these stop orders: ${allowed}`;
  return faultIf(!stopOrders.includes(type), 'stopLoss', message);
}

function tickFaults({ stopLoss, takeProfit }: GroupRequest, { tickSize }: Increments): GroupFault[] {
  return Object.entries({
    'stopLoss.stopPrice': stopLoss?.stopPrice,
    'stopLoss.limitPrice': stopLoss?.limitPrice,
    'takeProfit.limitPrice': takeProfit?.limitPrice,
  }).flatMap(([field, price]) =>
    faultIf(
      price !== undefined && !isMultiple(decimal(price), tickSize),
      field,
      `must be a multiple of ${tickSize}`,
    ),
  );
}
