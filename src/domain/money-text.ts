import { Big } from 'big.js';
import { decimal, decimalText } from './decimal';

/** The decimals with which people read money, in the console and on paper. */

const ISO_CURRENCIES: ReadonlySet<string> = new Set(Intl.supportedValuesOf('currency'));
const COIN_PLACES = 8;
const CENT_PLACES = 2;

/** An amount has at least `min` decimals, and is rounded to `max`. */
interface Places {
  readonly min: number;
  readonly max: number;
}

const exactly = (places: number): Places => ({ min: places, max: places });

/** ISO currencies are added when they are first used, because asking `Intl` is slow. */
const knownPlaces = new Map<string, Places>([
  ...['BTC', 'ETH'].map((coin) => [coin, exactly(COIN_PLACES)] as const),
  ...['USDT', 'USDC', ''].map((coin) => [coin, exactly(CENT_PLACES)] as const),
]);

export function placesOf(currency: string): Places {
  const known = knownPlaces.get(currency);
  if (known !== undefined) return known;
  if (!ISO_CURRENCIES.has(currency)) return { min: CENT_PLACES, max: COIN_PLACES };
  const format = new Intl.NumberFormat('en', { style: 'currency', currency });
  const places = exactly(format.resolvedOptions().maximumFractionDigits ?? CENT_PLACES);
  knownPlaces.set(currency, places);
  return places;
}

/** The decimals of an ISO 4217 currency; undefined for any other, such as a coin. */
export function isoPlacesOf(currency: string): number | undefined {
  return ISO_CURRENCIES.has(currency) ? placesOf(currency).max : undefined;
}

/** An amount that was booked: `-416.00`. It keeps further decimals, because entries must add up. */
export function bookedMoney(amount: string, currency: string): string {
  const value = decimal(amount);
  const places = decimalText(value).split('.')[1]?.length ?? 0;
  return value.toFixed(Math.max(places, placesOf(currency).min));
}

/** An amount that was calculated, such as P&L, rounded with ties to even: `-5.19926691` becomes `-5.20`. */
export function roundedMoney(amount: string, currency: string): string {
  return bookedMoney(decimalText(decimal(amount).round(placesOf(currency).max)), currency);
}

/** An amount that is a bound. What is available is rounded `down`, and what is required `up`, so neither promises too much. */
export function boundedMoney(amount: string, currency: string, direction: 'down' | 'up'): string {
  const isAwayFromZero = amount.startsWith('-') === (direction === 'down');
  const rounded = decimal(amount).round(placesOf(currency).max, isAwayFromZero ? Big.roundUp : Big.roundDown);
  return bookedMoney(decimalText(rounded), currency);
}

/** Net P&L as the sum of the figures that are shown beside it: the rounded gross P&L, fees and other income. */
export function netMoney({
  currency,
  realisedProfit,
  fees,
  income,
}: Readonly<Record<'currency' | 'realisedProfit' | 'fees' | 'income', string>>): string {
  const net = decimal(roundedMoney(realisedProfit, currency)).plus(fees).plus(income);
  return bookedMoney(decimalText(net), currency);
}

/** Separates thousands: `-40000.5` becomes `-40,000.5`. */
export function withThousands(amount: string): string {
  return amount.replace(/^-?\d+/, (whole) => whole.replaceAll(/\B(?=(\d{3})+$)/g, ','));
}
