import type { SwapChange } from '../../contracts/nights';
import { rateFinder, swapOf, type SwapRate, type SwapTerms } from '../../domain/nights/swap';
import { nextDay } from '../../domain/trading-day';
import { namesOf } from '../../domain/names-of';
import { allRows, type Queryable } from '../pool';
import { isHeld } from '../valuation/prices';
import { planAt } from './day-ends';

/** Says whose swaps an import ends or leaves as they are, and when it changes the length of a week. */

const MAX_NAMED = 10;
export const WEEK_DAYS = 7;

const ratesUpTo = (scope: string): string =>
  `select from swap_rates r where ${scope} and from_day <= $1::date offset 0`;

/** SQL for the held symbols that have no rate on the day $1, or none for the present plan of a holder. */
export const WITHOUT_RATE = `
  select symbol from instrument_terms t
  where settlement = 'profit' and exists (select from swap_rates) and ${isHeld('t')} and case
    when exists (${ratesUpTo(`r.plan = '' and r.symbol = t.symbol`)}) then false
    when not exists (${ratesUpTo('r.symbol = t.symbol')}) then true
    else exists (
      select from (select distinct ${planAt('p.account_id', `'infinity'`)} as plan from positions p
                   where p.symbol = t.symbol and p.quantity <> 0) holders
      where not exists (${ratesUpTo(`r.plan = holders.plan and r.symbol in ('', t.symbol)`)})) end`;

function noteOf(names: readonly string[], say: (list: string) => string): string[] {
  return names.length === 0 ? [] : [say(namesOf([...new Set(names)], MAX_NAMED))];
}

const isFree = ({ long, short }: SwapTerms): boolean => long === '0' && short === '0';

/** Call it once the change is stored. @param stored all rates, from a week before the change on */
export async function noteSwaps(
  queryable: Queryable,
  change: SwapChange,
  stored: readonly SwapRate[],
): Promise<string[]> {
  const unrated = await allRows<{ symbol: string }>(queryable, {
    text: `${WITHOUT_RATE} and symbol = any ($2::text[]) order by symbol`,
    values: [change.from, change.rates.map(({ symbol }) => symbol)],
  });
  return [
    ...noteOf(
      listStillCharged(change, stored),
      (list) =>
        `${change.plan} is not swap-free: its own rates for ${list} still count. To end them, import them as 0`,
    ),
    ...noteOf(listUnreached(change, stored), (list) => `a plan's own rate still counts for ${list}`),
    ...noteOf(
      unrated.map(({ symbol }) => symbol),
      (list) => `accounts outside the plan ${change.plan} hold ${list} without a rate, and pay no swap`,
    ),
    ...noteOf(listOtherWeeks(change, stored), (list) => `this changes the triple day of ${list}`),
  ];
}

/** Names each rate of zero, and each side that becomes zero. @param before the rates of its symbols before the change */
export function noteEndedSwaps({ plan, from, rates }: SwapChange, before: readonly SwapRate[]): string[] {
  const rateOf = rateFinder(before);
  const whose = plan === undefined ? 'all accounts' : `the plan ${plan}`;
  const zeroed = rates.flatMap((rate) => {
    if (rate.symbol === undefined) return [];
    if (isFree(rate)) return rate.symbol;
    const earlier = rateOf(from, plan, rate.symbol) ?? rate;
    return (['long', 'short'] as const)
      .filter((side) => rate[side] === '0' && earlier[side] !== '0')
      .map((side) => `${rate.symbol} (${side})`);
  });
  const notes = noteOf(zeroed, (list) => `this sets the swaps of ${whose} to zero for ${list}`);
  if (rates.some(({ symbol }) => symbol === undefined))
    notes.push(
      `the row without a symbol ends the swaps of ${whose} in all symbols for which it has no rate of its own`,
    );
  return notes;
}

function listStillCharged({ plan, from, rates }: SwapChange, stored: readonly SwapRate[]): string[] {
  const imported = new Set(rates.map(({ symbol }) => symbol));
  if (!imported.has(undefined)) return [];
  const rateOf = rateFinder(stored);
  return stored
    .filter((rate) => rate.plan === plan && !isFree(rate) && !imported.has(rate.symbol))
    .filter((rate) => rate.from > from || rateOf(from, plan, rate.symbol ?? '') === rate)
    .flatMap(({ symbol }) => symbol ?? []);
}

function listUnreached({ plan, from, rates }: SwapChange, stored: readonly SwapRate[]): string[] {
  if (plan !== undefined) return [];
  const imported = new Set([undefined, ...rates.map(({ symbol }) => symbol)]);
  return stored
    .filter((rate) => rate.plan !== undefined && rate.from <= from && imported.has(rate.symbol))
    .map((rate) => `${rate.symbol ?? 'all symbols'} in ${rate.plan}`);
}

function listOtherWeeks({ plan, from, rates }: SwapChange, stored: readonly SwapRate[]): string[] {
  const rateOf = rateFinder(stored);
  const sinceMonday = (new Date(from).getUTCDay() + WEEK_DAYS - 1) % WEEK_DAYS;
  const week = Array.from({ length: WEEK_DAYS }, (_, index) => nextDay(from, index - sinceMonday));
  return rates.flatMap((rate) => {
    const { symbol = '', tripleDay } = rate;
    const earlier = rateOf(nextDay(from, -1), plan, symbol);
    if (earlier === undefined || earlier.tripleDay === tripleDay || [earlier, rate].some(isFree)) return [];
    const days = week.reduce(
      (sum, day) => sum + swapOf(rateOf(day, plan, symbol) ?? earlier, day, '1').days,
      0,
    );
    return `${symbol} from ${earlier.tripleDay ?? 'none'} to ${tripleDay ?? 'none'} (the week of ${week[0]} counts ${days} days)`;
  });
}
