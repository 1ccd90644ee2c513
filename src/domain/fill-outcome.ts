import { decimal, decimalText, roundedQuotient, ZERO, type FixedPoint } from './decimal';
import { placesOf } from './money-text';
import { ROLES, type Role } from './order-groups/group';
import type { Position } from './position';
import { applyStep, type Step } from './position-steps';
import { profitText } from './settlement';

/** Why a fill has happened, and the P&L that it has realised. */

export const FILL_CAUSES = ['order', ...ROLES, 'close', 'closeOut'] as const;

/** What has placed an order, unless that was a client or an operator. */
export interface OrderOrigin {
  readonly groupId: string | null;
  readonly role: Role | null;
  readonly isOfClose: boolean;
  readonly closeOut: boolean;
}

export interface FillCause {
  readonly cause: (typeof FILL_CAUSES)[number];
  readonly groupId?: string;
}

export const CAUSE_NAMES: Readonly<Record<FillCause['cause'], string>> = {
  order: 'order',
  entry: 'entry',
  stopLoss: 'stop loss',
  takeProfit: 'take profit',
  slice: 'slice',
  close: 'close',
  closeOut: 'close-out',
};

export function causeOf({ groupId, role, isOfClose, closeOut }: OrderOrigin): FillCause {
  if (groupId !== null && role !== null) return { cause: role, groupId };
  if (closeOut) return { cause: 'closeOut' };
  return { cause: isOfClose ? 'close' : 'order' };
}

/** The P&L of a step: what it adds to that of its position. Undefined if it closes no part of the position. */
export function realisedBetween(before: Position, after: Position): FixedPoint | undefined {
  const isClosing = before.quantity * (after.quantity - before.quantity) < 0n;
  return isClosing ? after.realisedProfit - before.realisedProfit : undefined;
}

export interface NamedStep {
  readonly name: string;
  readonly step: Step;
}

/** Applies steps in the given order, and returns by name the P&L of those that close something. */
export function realisedBySteps(start: Position, steps: readonly NamedStep[]): Map<string, FixedPoint> {
  const profits = new Map<string, FixedPoint>();
  let position = start;
  for (const { name, step } of steps) {
    // A busted fill has no quantity.
    if (!('adjustment' in step) && step.quantity === 0n) continue;
    const after = applyStep(position, step);
    const profit = realisedBetween(position, after);
    if (profit !== undefined) profits.set(name, profit);
    position = after;
  }
  return profits;
}

/** The price of a currency pair, with which an amount is multiplied or divided. */
export interface Conversion {
  readonly from: string;
  readonly into: string;
  readonly price: string;
  readonly divides: boolean;
}

/** The result of the SQL function `profit_terms`. A symbol without an instrument or terms has no currencies. */
export interface ProfitTerms {
  readonly multiplier: string;
  readonly currency?: string;
  readonly baseCurrency?: string;
  /** Only a margin account has one. */
  readonly accountCurrency?: string;
}

/** What a fill's P&L is converted with. */
export interface FillPrices {
  readonly price: string;
  /** Stored when it was booked. Null if it needs none, or the pair had no good price. */
  readonly conversion: Conversion | null;
}

export interface FillProfit {
  readonly realisedProfit?: string;
  readonly profitCurrency?: string;
  readonly displayProfit?: { readonly amount: string; readonly currency: string };
}

/** Describes the P&L of a fill for its lists and its event. */
export function profitOf(profit: FixedPoint | undefined, terms: ProfitTerms, fill: FillPrices): FillProfit {
  if (profit === undefined) return {};
  const { multiplier, currency } = terms;
  const realisedProfit = profitText(profit, multiplier);
  if (currency === undefined) return { realisedProfit };
  const { into, price, divides } = conversionOf({ ...terms, currency }, fill);
  const [exact, places] = [decimal(realisedProfit), placesOf(into).max];
  const amount = divides
    ? roundedQuotient(exact, price, places)
    : decimalText(exact.times(price).round(places));
  return { realisedProfit, profitCurrency: currency, displayProfit: { amount, currency: into } };
}

function conversionOf(
  { currency, baseCurrency, accountCurrency }: ProfitTerms & { readonly currency: string },
  { price, conversion }: FillPrices,
): Omit<Conversion, 'from'> {
  // Restated terms can have another currency than the one that was stored.
  if (conversion?.from === currency) return conversion;
  const isOwnPair = accountCurrency !== undefined && accountCurrency === baseCurrency;
  if (isOwnPair && accountCurrency !== currency && decimal(price).gt(ZERO))
    return { into: accountCurrency, price, divides: true };
  return { into: currency, price: '1', divides: false };
}
