import { decimal, decimalText, roundDownTo, ZERO, type Decimal } from './decimal';
import { minorUnitsOf } from './nights/conversion';

/** The amounts that can be paid. Trades can leave a balance with a fraction of its currency's smallest unit: its dust. */

/** ISO 4217 has codes for them, but no smallest unit. */
const METALS = ['XAG', 'XAU', 'XPD', 'XPT'];
/** The step of a coin, where a calculation and not the balance decides the amount. */
const COIN_UNIT = '0.00000001';

/** The smallest unit of a currency, such as 0.01. Undefined for a coin or a metal, which can be paid in any fraction. */
export function smallestUnitOf(currency: string): string | undefined {
  const places = METALS.includes(currency) ? undefined : minorUnitsOf(currency);
  if (places === undefined) return undefined;
  return places === 0 ? '1' : `0.${'1'.padStart(places, '0')}`;
}

/** The smallest units of all currencies that have one. */
export function smallestUnits(): Record<string, string | undefined> {
  return Object.fromEntries(Intl.supportedValuesOf('currency').map((each) => [each, smallestUnitOf(each)]));
}

export function isDust(amount: string, currency: string): boolean {
  return decimal(amount)
    .abs()
    .lt(smallestUnitOf(currency) ?? ZERO);
}

/** True if a change of a balance is in whole units, or clears its dust. */
export function isPayable(change: Decimal, balance: string, currency: string): boolean {
  const unit = smallestUnitOf(currency);
  return unit === undefined || [change, change.plus(balance)].some((each) => each.mod(unit).eq(ZERO));
}

/** Rounds what an account may withdraw down to an amount that can be paid. */
export function roundPayable(
  { available, payable }: { readonly available: string; readonly payable: string },
  currency: string,
): string {
  const unit = smallestUnitOf(currency) ?? (decimal(payable).eq(available) ? undefined : COIN_UNIT);
  return unit === undefined ? payable : decimalText(roundDownTo(decimal(payable), unit));
}

/** Begins the refusal of a payment that another account has. The console then offers to book it all the same. */
export const BOOKED_ELSEWHERE = 'is already booked on the account';

/** The reference of a payment without the number of its try: a refused `wire-7` is entered again as `wire-7~2`. */
export function referenceOf(transferId: string): string {
  return transferId.replace(/~\d+$/, '');
}
