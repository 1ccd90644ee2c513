import Big from 'big.js';
import { MARGIN } from './money';
import { divide, unitsOf } from './positions';

/** The formulas of a night. Every amount is rounded once, to a cent, ties to even. */

export const WEEKDAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'] as const;

export interface SwapRate {
  readonly symbol: string;
  readonly long: string;
  readonly short: string;
  readonly pointSize?: string;
  readonly daysPerYear?: number;
  readonly tripleDay?: string;
}

export function toCents(amount: Big, divisor = '1'): Big {
  const places = 60;
  const cents = divide(unitsOf(amount.abs().toFixed(), places) * 100n, unitsOf(divisor, places));
  return Big(`${amount.lt('0') ? -cents : cents}e-2`);
}

function daysOf({ tripleDay }: SwapRate, day: string): string {
  if (tripleDay === undefined) return '1';
  const weekday = WEEKDAYS[new Date(day).getUTCDay()]!;
  if (weekday === tripleDay) return '3';
  return weekday === 'Sat' || weekday === 'Sun' ? '0' : '1';
}

/** A swap in percent is 0 while it waits for its price. */
export function swapOf(held: Big, rate: SwapRate, day: string, price = '0'): Big {
  const weighted = held
    .abs()
    .times(MARGIN.multiplier)
    .times(held.gt('0') ? rate.long : rate.short)
    .times(daysOf(rate, day));
  return rate.pointSize === undefined
    ? toCents(weighted.times(Big(price).abs()), String(100 * rate.daysPerYear!))
    : toCents(weighted.times(rate.pointSize));
}

export const pairOf = (currency: string): string => (currency === 'CHF' ? 'USDCHF' : `${currency}USD`);

/** A balance in USD, at a price of its pair. */
export function proceedsOf(balance: Big, currency: string, price: string): Big {
  return pairOf(currency).startsWith(currency) ? toCents(balance.times(price)) : toCents(balance, price);
}

export const feeOf = (proceeds: Big, percent: string): Big =>
  toCents(proceeds.abs().times(percent).neg(), '100');
