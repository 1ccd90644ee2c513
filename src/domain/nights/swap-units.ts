import { decimal } from '../decimal';

/** The units in which brokers publish swap rates. */

export const SWAP_UNITS = ['points', 'pips', 'percent'] as const;

export type SwapUnit = (typeof SWAP_UNITS)[number];

type Currencies = Readonly<Record<'baseCurrency' | 'quoteCurrency', string>>;

export interface QuotedInstrument extends Currencies {
  readonly symbol: string;
  readonly tickSize: string;
}

/** The ISO codes of metals begin with X. */
export function isNationalCurrency(code: string): boolean {
  return !code.startsWith('X') && Intl.supportedValuesOf('currency').includes(code);
}

export function isCurrencyPair({ baseCurrency, quoteCurrency }: Currencies): boolean {
  return isNationalCurrency(baseCurrency) && isNationalCurrency(quoteCurrency);
}

/** A point is the last decimal place of a price: 0.01 for a tick of 0.25. */
export function pointOf({ tickSize }: QuotedInstrument): string {
  const [, decimals] = tickSize.split('.');
  return decimals === undefined ? '1' : `0.${'1'.padStart(decimals.length, '0')}`;
}

/** Undefined for anything but a currency pair, because brokers don't agree on the pip of a metal or an index. */
export function pipOf(instrument: QuotedInstrument): string | undefined {
  if (!isCurrencyPair(instrument)) return undefined;
  return instrument.quoteCurrency === 'JPY' || decimal(instrument.tickSize).gte('0.001') ? '0.01' : '0.0001';
}
