import { Big } from 'big.js';
import { bookedMoney, boundedMoney, isoPlacesOf, roundedMoney, withThousands } from '../../domain/money-text';

/** Quantities, prices and amounts as people read them. They are exact decimals, so they never become doubles here. */

const MINUS = '\u2212';
const MAX_GUESSED_PLACES = 5;
const MIN_GUESSED_PLACES = 2;

export interface Instrument {
  readonly symbol: string;
  readonly quoteCurrency: string;
  readonly tickSize: string;
  readonly lotSize?: string;
  readonly multiplier?: string;
  /** The stop orders that the venue takes: `stop`, `stop_limit` or both. */
  readonly stopOrders?: string | null;
}

/** Separates thousands: `-40000.5` becomes `−40,000.5`. */
export function quantityText(quantity: string): string {
  return withThousands(quantity).replace('-', MINUS);
}

/** An exact price, with at least as many decimals as the tick size has. */
export function priceText(price: string, instrument?: Instrument): string {
  const places = Math.max(decimalsOf(price), placesOf(price, instrument));
  return quantityText(new Big(price).toFixed(places));
}

/** An average or a quote, rounded to the decimals of the tick size. */
export function roundedPrice(price: string | number, instrument?: Instrument): string {
  const text = String(price);
  return quantityText(new Big(text).toFixed(placesOf(text, instrument), Big.roundHalfEven));
}

function decimalsOf(text: string): number {
  return text.split('.')[1]?.length ?? 0;
}

/** The decimals of a price. Without an instrument, all prices have about six digits, e.g. 1.08430 and 149.500. */
export function placesOf(price: string, instrument?: Instrument): number {
  if (instrument !== undefined) return decimalsOf(instrument.tickSize);
  const wholeDigits = price.replace('-', '').split('.')[0]?.length ?? 1;
  return Math.min(MAX_GUESSED_PLACES, Math.max(MIN_GUESSED_PLACES, MAX_GUESSED_PLACES + 1 - wholeDigits));
}

/** A profit with its sign and the usual decimals of its currency: `+1,215.27 USD`. */
export function moneyText(amount: string, currency: string): string {
  const rounded = roundedMoney(amount, currency);
  return `${new Big(rounded).gt(0) ? '+' : ''}${quantityText(rounded)} ${currency}`.trimEnd();
}

/** A calculated amount with the usual decimals of its currency: `1,215.27 USD`. */
export function amountText(amount: string, currency: string): string {
  return `${quantityText(roundedMoney(amount, currency))} ${currency}`.trimEnd();
}

export function availableText(amount: string, currency: string): string {
  return `${quantityText(boundedMoney(amount, currency, 'down'))} ${currency}`.trimEnd();
}

export function requiredText(amount: string, currency: string): string {
  return `${quantityText(boundedMoney(amount, currency, 'up'))} ${currency}`.trimEnd();
}

/** An amount with all of its decimals, and at least the usual ones of its currency. */
export function exactMoney(amount: string, currency: string): string {
  return quantityText(bookedMoney(amount, currency));
}

/** The currency of a symbol's profits: that of its instrument, otherwise the last part of its name. */
export function currencyOf(symbol: string, instrument?: Instrument): string {
  if (instrument !== undefined) return instrument.quoteCurrency;
  const [, pair, last, stable] = /^[A-Z]{3}([A-Z]{3})$|[-/_]([A-Z]{3,5})$|(USDT|USDC)$/.exec(symbol) ?? [];
  return pair ?? last ?? stable ?? '';
}

export interface Money {
  readonly amount: string;
  readonly currency: string;
}

/** Adds up what has the same currency. The one with the most entries comes first. */
export function sumByCurrency(entries: readonly Money[]): readonly Money[] {
  const sums = new Map<string, { amount: Big; entries: number }>();
  for (const { amount, currency } of entries) {
    const sum = sums.get(currency) ?? { amount: new Big(0), entries: 0 };
    sums.set(currency, { amount: sum.amount.plus(amount), entries: sum.entries + 1 });
  }
  return [...sums]
    .toSorted(([, a], [, b]) => b.entries - a.entries)
    .map(([currency, { amount }]) => ({ amount: amount.toFixed(), currency }));
}

/** What closing a position at a price would give. */
export function openProfit(
  {
    quantity,
    averagePrice,
    multiplier = '1',
  }: { readonly quantity: string; readonly multiplier?: string; readonly averagePrice: string | null },
  price: number | null | undefined,
): string | undefined {
  if (averagePrice === null || price == null) return undefined;
  return new Big(String(price)).minus(averagePrice).times(quantity).times(multiplier).toFixed();
}

/** The share of a quantity that is filled, in whole percent. */
export function percentOf(part: string, whole: string): number {
  if (new Big(whole).eq(0)) return 0;
  return Number(new Big(part).times(100).div(whole).toFixed(0, Big.roundDown));
}

export function difference(a: string, b: string): string {
  return new Big(a).minus(b).toFixed();
}

export function add(a: string, b: string): string {
  return new Big(a).plus(b).toFixed();
}

export function multiply(a: string, b: string): string {
  return new Big(a).times(b).toFixed();
}

export function isNegative(amount: string): boolean {
  return amount.startsWith('-');
}

export function isZero(amount: string): boolean {
  return new Big(amount).eq(0);
}

/** Orders decimals by value, and other texts as people expect them. */
export function compareTexts(a: string, b: string): number {
  const decimal = /^-?\d+(\.\d+)?$/;
  if (decimal.test(a) && decimal.test(b)) return new Big(a).cmp(b);
  return a.localeCompare(b, 'en', { numeric: true });
}

/** True for a decimal that isn't negative, as the API expects quantities and prices. */
export function isAmount(text: string): boolean {
  return /^\d+(\.\d+)?$/.test(text);
}

/** True for any decimal. Some prices, e.g. of spreads, can be negative. */
export function isPrice(text: string): boolean {
  return isAmount(text.replace(/^-/, ''));
}

const THOUSANDS = { k: 3, m: 6, b: 9 } as const;

/**
 * Reads a number as people type it: `1,000,000`, `10k` and `1.5m`. Returns any other text unchanged, also `1,0845` and `0,125`:
 * their comma can't separate thousands.
 */
export function amountOf(text: string): string {
  const typed =
    /^(?=.*\d)(?:\+(?!-))?(-?(?:\d+|[1-9]\d{0,2}([,_ ])\d{3}(?:\2\d{3})*)?(?:\.\d+)?)\s*([kmb]?)$/i;
  const [, digits = '', , unit = ''] = typed.exec(text.trim().replace(MINUS, '-')) ?? [];
  if (digits === '') return text.trim();
  const exponent = unit === '' ? 0 : THOUSANDS[unit.toLowerCase() as keyof typeof THOUSANDS];
  return new Big(digits.replaceAll(/[,_ ]/g, '')).times(new Big(10).pow(exponent)).toFixed();
}

/** A warning for a number whose comma may be meant as a decimal point, such as `1,075`. */
export function commaDoubt(text: string): string | undefined {
  const typed = text.trim();
  const [read, other] = [amountOf(typed), amountOf(typed.replace(',', '.'))];
  const isAmbiguous = isPrice(read) && isPrice(other) && read !== other && !typed.endsWith(',000');
  return isAmbiguous ? `“${typed}” is read as ${read}, not as ${other}.` : undefined;
}

/** A warning for an amount that is finer than its ISO 4217 currency, such as 10.005 USD. Coins get none. */
export function decimalsDoubt(amount: string, currency: string): string | undefined {
  const digits = isoPlacesOf(currency);
  if (!isAmount(amount) || digits === undefined || decimalsOf(amount) <= digits) return undefined;
  return `${quantityText(amount)} has more decimals than ${currency}, which has ${digits}. Is it right?`;
}

/** True if a price differs from another one by more than a percentage of it. */
export function isFurtherThan(percent: number, price: string, from: string): boolean {
  return new Big(price).minus(from).abs().times(100).gt(new Big(from).abs().times(percent));
}
