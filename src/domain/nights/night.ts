import { decimal, decimalText, roundedQuotient, ZERO, type Decimal } from '../decimal';
import type { Amounts } from '../settlement';
import { closingPrice, convertedBy, pairOf, type Night, type Split } from './closing-prices';
import { roundsTooMuch, spentOf, type Flow } from './conversion';
import { swapAmount, swapOf, type RateFinder, type Swap } from './swap';

/**
 * A night is a function of the trades, the closing prices and the terms of its day. Booking it posts the difference from what is
 * booked, so a retry, a restore, a late fill and a missed night are all the same case.
 */

/** What arrives late revises this many nights at most. */
export const REVISED_NIGHTS = 30;

export interface Conversion {
  readonly currency: string;
  readonly feePercent: string;
  readonly decimals: number;
}

/** An account at the end of a day. */
export interface DayEnd {
  readonly night: Night;
  readonly plan: string | undefined;
  readonly conversion: Conversion | undefined;
  /** The positions that aren't flat. `coin` is the base currency of a spot position. */
  readonly positions: readonly { symbol: string; quantity: string; coin: string | undefined }[];
  /** They include what is booked of this night. */
  readonly balances: Amounts;
  /** From this end to the next, without swaps. Only currencies that were paid out need them. */
  readonly flows: readonly Flow[];
  readonly splits: readonly Split[];
  readonly booked: readonly BookedAmount[];
}

export interface NightAmount {
  readonly day: string;
  readonly reference: string;
  readonly kind: 'FINANCING' | 'CONVERSION' | 'FEE';
  readonly symbol: string;
  readonly currency: string;
  readonly amount: string;
}

export interface BookedAmount extends NightAmount {
  readonly revision: number;
}

export interface Revision extends NightAmount {
  readonly occurredAt: string;
  readonly replaces: Pick<BookedAmount, 'revision' | 'amount'> | undefined;
}

/** A closing price that an amount needs. */
export type Wait = Pick<NightAmount, 'day' | 'symbol'>;

interface RevisedNights {
  readonly revisions: Revision[];
  readonly waits: Wait[];
  /** The first night whose balance was partly paid out after its end. */
  readonly spentFrom: string | undefined;
}

/** Returns what has to be booked for an account's nights, which come in their order. Each changes the balances of the later ones. */
export function reviseNights(ends: readonly DayEnd[], rateOf: RateFinder): RevisedNights {
  const revisions: Revision[] = [];
  const waits: Wait[] = [];
  const added = new Map<string, Decimal>();
  const add = (sign: 'plus' | 'minus', amounts: readonly NightAmount[]): void => {
    for (const { currency, amount } of amounts)
      added.set(currency, (added.get(currency) ?? ZERO)[sign](amount));
  };
  const nights = ends.map((end) => {
    const missing = new Set<string>();
    const swaps = swapsOf(end, rateOf, missing);
    return { end, missing, swaps, credits: swaps.filter(({ amount }) => !amount.startsWith('-')) };
  });
  const lastFlows = ends.findLastIndex(({ flows }) => flows.length > 0);
  let spentFrom: string | undefined;
  for (const [index, { end, missing, swaps }] of nights.entries()) {
    add('minus', end.booked);
    add('plus', swaps);
    const later = nights
      .slice(index + 1, lastFlows + 1)
      .flatMap((each) => [...each.credits, ...each.end.flows]);
    const balances = balancesOf(end, added, [...end.flows, ...later]);
    if (balances.some(({ isSpent }) => isSpent)) spentFrom ??= end.night.day;
    const conversions = conversionsOf(end, balances, missing);
    add('plus', conversions);
    revisions.push(...differences(end, [...swaps, ...conversions]));
    waits.push(...[...missing].map((symbol) => ({ day: end.night.day, symbol })));
  }
  return { revisions, waits, spentFrom };
}

/** Undefined if the position is flat, has no rate, or is paid for in full. */
export function swapOfPosition(
  { night, plan }: Pick<DayEnd, 'night' | 'plan'>,
  rateOf: RateFinder,
  { symbol, quantity }: { readonly symbol: string; readonly quantity: string },
): Swap | undefined {
  if (quantity === '0' || night.symbols.get(symbol)?.terms.settlement !== 'profit') return undefined;
  const rate = rateOf(night.day, plan, symbol);
  return rate && swapOf(rate, night.day, quantity);
}

function swapsOf(end: DayEnd, rateOf: RateFinder, missing: Set<string>): NightAmount[] {
  const { day, symbols } = end.night;
  return end.positions.flatMap<NightAmount>(({ symbol, quantity }) => {
    const swap = swapOfPosition(end, rateOf, { symbol, quantity });
    const terms = symbols.get(symbol)?.terms;
    if (swap === undefined || terms === undefined) return [];
    const amount = swapAmount(swap, terms, quantity, closingPrice(end.night, symbol, end.splits));
    const reference = `swap:${day}:${symbol}`;
    if (amount === undefined) {
      missing.add(symbol);
      // What an earlier rate has booked stays until the new amount is known.
      return end.booked.filter((each) => each.reference === reference);
    }
    return { day, reference, kind: 'FINANCING', symbol, currency: terms.quoteCurrency, amount };
  });
}

/** A balance at the day's end, less what was paid out of it since. */
interface Unspent {
  readonly held: string;
  readonly balance: string;
  readonly isSpent: boolean;
}

function balancesOf(
  { balances }: DayEnd,
  added: ReadonlyMap<string, Decimal>,
  flows: readonly Flow[],
): Unspent[] {
  return [...new Set([...Object.keys(balances), ...added.keys()])].map((held) => {
    const closing = (added.get(held) ?? ZERO).plus(balances[held] ?? ZERO);
    const spent = spentOf(
      closing,
      flows.filter(({ currency }) => currency === held),
    );
    return { held, balance: decimalText(closing.minus(spent)), isSpent: spent.gt(ZERO) };
  });
}

function conversionsOf(
  { night, conversion: into, positions, booked }: DayEnd,
  balances: readonly Unspent[],
  missing: Set<string>,
): NightAmount[] {
  if (into === undefined || roundsTooMuch(into, night.decimals)) return [];
  return balances.flatMap(({ held, balance }) => {
    const pair = pairOf(night, held, into.currency);
    if (pair === undefined || positions.some(({ coin }) => coin === held)) return [];
    if (balance === '0') return [];
    const proceeds = convertedBy(pair, balance, into);
    const prefix = `conversion:${night.day}:${held}:`;
    if (proceeds === undefined) {
      missing.add(pair.symbol);
      // What was booked before the price became doubtful stays until the new amount is known.
      return booked.filter(({ reference }) => reference.startsWith(prefix));
    }
    const fee = roundedQuotient(decimal(proceeds).abs().times(into.feePercent), '-100', into.decimals);
    const part = (name: string, kind: NightAmount['kind'], currency: string, amount: string): NightAmount => {
      const reference = prefix + name;
      return { day: night.day, reference, kind, symbol: pair.symbol, currency, amount };
    };
    return [
      part('from', 'CONVERSION', held, decimalText(decimal(balance).neg())),
      part('to', 'CONVERSION', into.currency, proceeds),
      part('fee', 'FEE', into.currency, fee),
    ];
  });
}

/** What is no longer due in its currency becomes zero first. Everything occurs in the day's last microsecond. */
function differences({ night, booked }: DayEnd, due: readonly NightAmount[]): Revision[] {
  const occurredAt = new Date(night.endMs - 1).toISOString().replace('Z', '999Z');
  const currencies = new Map(due.map(({ reference, currency }) => [reference, currency]));
  const gone = booked.filter(({ reference, currency }) => currencies.get(reference) !== currency);
  const latest = new Map(booked.map(({ reference, revision, amount }) => [reference, { revision, amount }]));
  return [...gone.map((each) => ({ ...each, amount: '0' })), ...due].flatMap((each) => {
    const replaces = latest.get(each.reference);
    if (each.amount === (replaces?.amount ?? '0')) return [];
    latest.set(each.reference, { revision: (replaces?.revision ?? 0) + 1, amount: each.amount });
    return { occurredAt, replaces, ...each };
  });
}
