import { largest, smallest, ZERO, type Decimal } from '../decimal';
import { isoPlacesOf } from '../money-text';

/** What limits a conversion: a balance is spent once, and rounding loses less than a currency's smallest unit. */

const COIN_DECIMALS = 8;

/** `Intl` has the decimals that people write. For these currencies, ISO 4217 has more. */
const MINOR_UNITS: ReadonlyMap<string, number> = new Map([
  ...'AFN ALL COP HUF IDR IRR KPW LAK LBP MGA MMK PKR RSD SLL SOS SYP YER'
    .split(' ')
    .map((each) => [each, 2] as const),
  ['IQD', 3],
]);

/** The decimals that ISO 4217 gives a currency; undefined for a coin. */
export function minorUnitsOf(currency: string): number | undefined {
  return MINOR_UNITS.get(currency) ?? isoPlacesOf(currency);
}

/** The decimals of a currency's smallest unit. `quoted` is the most that an instrument in that currency has. */
export function decimalsOf(currency: string, quoted: number | null): number {
  return minorUnitsOf(currency) ?? quoted ?? COIN_DECIMALS;
}

/** `needed` has the decimals by currency. A night that has stored none converts with any. */
export function roundsTooMuch(
  into: { readonly currency: string; readonly decimals: number },
  needed: Readonly<Record<string, number>> | undefined,
): boolean {
  return into.decimals < (needed?.[into.currency] ?? 0);
}

/**
 * A payout, which is negative, or any credit. Losses, fees and corrections are left out: they are booked whatever the balance is, so
 * they are converted with their own day, whenever the night before has run.
 */
export interface Flow {
  readonly currency: string;
  readonly amount: string;
}

/** The part of a day's closing balance that later payouts have taken. They take what has come in since then first. */
export function spentOf(balance: Decimal, later: readonly Flow[]): Decimal {
  let [lacking, spent] = [ZERO, ZERO];
  for (const { amount } of later) {
    lacking = lacking.minus(amount);
    spent = largest(spent, lacking);
  }
  return smallest(spent, largest(balance, ZERO));
}
