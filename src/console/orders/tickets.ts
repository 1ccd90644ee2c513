import { incrementsOf } from '../../domain/order-groups/situation';
import { plannedSlices } from '../../domain/order-groups/twap';
import {
  add,
  amountText,
  currencyOf,
  difference,
  isAmount,
  isNegative,
  moneyText,
  multiply,
  quantityText,
  type Instrument,
} from '../format/figures';
import { partsText, type Parts } from './groups';
import { marketPrice } from '../quotes/market';
import type { Order } from '../api/schemas';
import { durationText } from '../format/times';
import { effectText, expectedPrice, faultIn, isBetter, isTyped, type Market, type Terms } from './trades';
import { remainingOf } from '../format/words';

/** What the fields of a ticket mean, and the figures of its preview. */

export const KIND_NAMES = { order: 'Order', bracket: 'Bracket', twap: 'TWAP' } as const;
export type Kind = keyof typeof KIND_NAMES;

export const GROUP_AMOUNTS = [
  'stopLoss',
  'trailingDistance',
  'takeProfit',
  'slices',
  'intervalSeconds',
] as const;

type Typed = Partial<Record<(typeof GROUP_AMOUNTS)[number], string>>;

export interface Ticket {
  readonly terms: Terms;
  /** The parts of a group, or what is wrong with them. Undefined for a single order. */
  readonly parts: Parts | string | undefined;
}

/** Only the fields of the chosen kind count. */
export function ticketOf(kind: Kind, terms: Terms, typed: Typed): Ticket {
  switch (kind) {
    case 'order':
      return { terms, parts: undefined };
    case 'bracket':
      return { terms, parts: bracketOf(terms, typed) };
    case 'twap': {
      const { stopPrice, ...rest } = terms;
      return { terms: rest, parts: twapOf(rest, typed) };
    }
  }
}

export function exitsOf({ stopLoss, trailingDistance, takeProfit }: Typed): Parts | string {
  if (stopLoss === undefined) {
    if (trailingDistance !== undefined) return 'Type the price at which the trailing stop loss begins.';
    if (takeProfit === undefined) return 'Type a stop loss, a take profit or both.';
  }
  const trailing = trailingDistance === undefined ? {} : { trailingDistance };
  return {
    ...(stopLoss === undefined ? {} : { stopLoss: { stopPrice: stopLoss, ...trailing } }),
    ...(takeProfit === undefined ? {} : { takeProfit: { limitPrice: takeProfit } }),
  };
}

function bracketOf({ limitPrice, stopPrice, timeInForce }: Terms, typed: Typed): Parts | string {
  const exits = exitsOf(typed);
  if (typeof exits === 'string') return exits;
  return {
    entry: {
      ...(limitPrice === undefined ? { type: 'market' } : { type: 'limit', limitPrice }),
      ...(stopPrice === undefined ? {} : { stopPrice }),
      timeInForce,
    },
    ...exits,
  };
}

/** As in the API. It also bounds the work of the preview. */
const MAX_SLICES = 1_000;

function twapOf({ limitPrice }: Terms, { slices = '', intervalSeconds = '' }: Typed): Parts | string {
  if (![slices, intervalSeconds].every((text) => /^[1-9]\d*$/.test(text)))
    return 'Type the number of slices and the seconds between them, as whole numbers.';
  const twap = { slices: Number(slices), intervalSeconds: Number(intervalSeconds) };
  if (twap.slices < 2 || twap.slices > MAX_SLICES) return 'A TWAP has 2 to 1,000 slices.';
  return { twap: limitPrice === undefined ? twap : { ...twap, limitPrice } };
}

/** The terms with the exits that their prices are checked against. */
export function checkedTerms({ terms, parts }: Ticket): Terms {
  const { stopLoss, takeProfit } = typeof parts === 'object' ? parts : {};
  return {
    ...terms,
    ...(stopLoss === undefined ? {} : { stopLoss: stopLoss.stopPrice }),
    ...(takeProfit === undefined ? {} : { takeProfit: takeProfit.limitPrice }),
  };
}

/** What a ticket will do, or what it lacks. */
export function ticketText(ticket: Ticket, market: Market): string {
  const { terms, parts } = ticket;
  const fault = faultIn(terms, market.instrument) ?? (typeof parts === 'string' ? parts : undefined);
  if (fault !== undefined) return fault;
  const effect = effectText(checkedTerms(ticket), market);
  if (typeof parts !== 'object') return effect;
  return parts.twap === undefined
    ? `${effect} Then: ${partsText(parts)}.`
    : `${effect} It is sent as ${partsText(parts)}, and none of them rests.`;
}

/** A line of a preview. */
export interface Fact {
  readonly name: string;
  readonly value: string;
}

/** A quantity that is held, or will be, and the price at which it begins. */
export interface Exposure extends Pick<Terms, 'symbol' | 'side' | 'quantity'> {
  readonly price: string | undefined;
  readonly instrument: Instrument | undefined;
}

const NO_PRICE = 'unknown: there is no price';

export function ticketFacts({ terms, parts }: Ticket, { instrument, quote }: Market): Fact[] {
  if (faultIn(terms, instrument) !== undefined) return [];
  const exposure = { ...terms, instrument, price: expectedPrice(terms, marketPrice(terms.side, quote)) };
  const group = typeof parts === 'object' ? parts : {};
  return [
    notionalFact(exposure),
    ...exitFacts(exposure, group, exposure.price),
    ...sliceFacts(exposure, group),
  ];
}

function worthAt(price: string, { quantity, instrument }: Exposure): string {
  return multiply(multiply(price, quantity), instrument?.multiplier ?? '1');
}

function notionalFact(exposure: Exposure): Fact {
  const { price, symbol, instrument } = exposure;
  if (price === undefined) return { name: 'Notional', value: NO_PRICE };
  const worth = worthAt(price.replace('-', ''), exposure);
  return { name: 'Notional', value: amountText(worth, currencyOf(symbol, instrument)) };
}

/**
 * The P&L if an exit fills at its price, before fees.
 * @param start the price from which the exits wait. One that it has reached would trade at another price, and gets no figure
 */
export function exitFacts(
  exposure: Exposure,
  { stopLoss, takeProfit }: Parts,
  start: string | undefined,
): Fact[] {
  const { side, quantity, price, symbol, instrument } = exposure;
  const [stop, target] = [stopLoss?.stopPrice, takeProfit?.limitPrice];
  const exits = {
    'the stop': start === undefined || isBetter(side, stop, start) ? stop : undefined,
    'the take profit': start === undefined || isBetter(side, start, target) ? target : undefined,
  };
  return Object.entries(exits).flatMap(([where, exit]) => {
    if (!isTyped(exit) || !isAmount(quantity)) return [];
    if (price === undefined) return { name: `P&L at ${where}`, value: NO_PRICE };
    const profit = worthAt(side === 'buy' ? difference(exit, price) : difference(price, exit), exposure);
    const name = `${isNegative(profit) ? 'Loss' : 'Profit'} at ${where}`;
    return { name, value: moneyText(profit, currencyOf(symbol, instrument)) };
  });
}

function sliceFacts({ quantity, instrument }: Exposure, { twap }: Parts): Fact[] {
  if (twap === undefined) return [];
  // Only a sample takes a quantity that doesn't fit its lot. Any other instrument refuses it.
  const known = { ...incrementsOf(quantity, null), ...instrument, isSample: true };
  const sizes = plannedSlices(quantity, twap, incrementsOf(quantity, known).lotSize);
  const counts = [...new Set(sizes)].map(
    (size) => `${quantityText(String(sizes.filter((each) => each === size).length))} × ${quantityText(size)}`,
  );
  return [
    { name: 'Slice sizes', value: counts.join(' and ') },
    { name: 'Last slice', value: `after ${durationText((twap.slices - 1) * twap.intervalSeconds * 1_000)}` },
  ];
}

/** What open orders on a side can still trade. The stop loss and the take profit of a group count once. */
export function workingQuantity(orders: readonly Order[], side: string): string {
  const sumOf = (some: readonly Order[]): string =>
    some.reduce((sum, order) => add(sum, remainingOf(order)), '0');
  const onSide = orders.filter((order) => order.side === side);
  const bothExits = [...new Set(onSide.map(({ groupId }) => groupId))].map((id) => {
    const [stop = '0', profit = '0'] = ['stopLoss', 'takeProfit'].map((exit) =>
      sumOf(onSide.filter(({ groupId, role }) => groupId === id && role === exit)),
    );
    return isNegative(difference(stop, profit)) ? stop : profit;
  });
  return bothExits.reduce((sum, twice) => difference(sum, twice), sumOf(onSide));
}
