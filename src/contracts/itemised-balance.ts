import { decimal, decimalText, ZERO } from '../domain/decimal';
import { firmEntryName } from '../domain/money';
// The console loads this file, and its content security policy forbids what zod does on loading.
import type { DayBalance } from './balances';

/** Adds the running balance, the names of the firm's entries and the sum of its swaps. */
export function itemisedBalance(balance: DayBalance): DayBalance {
  let running = decimal(balance.opening);
  const entries = balance.entries.map((entry) => {
    running = running.plus(entry.amount);
    const description = firmEntryName(entry);
    return {
      ...entry,
      runningBalance: decimalText(running),
      ...(description === undefined ? {} : { description }),
    };
  });
  const swaps = entries.filter(({ description }) => description === 'Swap');
  const sum = swaps.reduce((total, { amount }) => total.plus(amount), ZERO);
  return { ...balance, entries, ...(swaps.length === 0 ? {} : { swaps: decimalText(sum) }) };
}
