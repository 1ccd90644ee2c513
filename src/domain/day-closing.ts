import { lastDayOf } from './trading-day';

/** The parts of a day's report that decide if the day closes by itself. */
interface Reported {
  readonly day: string;
  readonly positions: readonly unknown[];
  readonly trades: readonly unknown[];
  readonly changes: readonly unknown[];
  readonly openOrders?: readonly unknown[] | undefined;
  readonly balances?:
    | readonly { readonly closing: string; readonly entries: readonly unknown[] }[]
    | undefined;
  readonly valuation?: { readonly missing?: string | undefined } | undefined;
}

/**
 * Returns true if a day needs no statement: it has no positions, orders or entries. The next report then covers it. The last day of a
 * month makes the month final, so it is only idle for an account that has had nothing yet.
 */
export function isIdleDay(report: Reported, hasClosedDay: boolean): boolean {
  const { day, positions, trades, changes, openOrders = [], balances = [] } = report;
  const lists = [positions, trades, changes, openOrders, ...balances.map(({ entries }) => entries)];
  if (lists.some((list) => list.length > 0)) return false;
  return (
    day !== lastDayOf(day.slice(0, 7)) || !(hasClosedDay || balances.some(({ closing }) => closing !== '0'))
  );
}

/** A price can be given for a day that has ended, unlike the other things that a valuation can lack. */
export function lacksClosingPrice({ valuation }: Reported): boolean {
  return valuation?.missing?.startsWith('the closing price of ') === true;
}
