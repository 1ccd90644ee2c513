import type { NightBody } from '../../contracts/nights';
import type { Plan, PlanChange } from '../../contracts/plans';
import { isoPlacesOf } from '../../domain/money-text';
import { decimalsOf, roundsTooMuch } from '../../domain/nights/conversion';
import { allRows, type Queryable } from '../pool';

/** The decimals that a plan needs to convert into its currency. */

/** Finds them for one currency. Default: for those of all plans that have converted. */
export async function findDecimals(queryable: Queryable, only?: string): Promise<Record<string, number>> {
  const rows = await allRows<{ currency: string; quoted: number | null }>(queryable, {
    text: `
      select currency as "currency", (select max(money_decimals) from instrument_terms where quote_currency = currency) as "quoted"
      from (select currency from plan_conversions where $1::text is null union select $1::text where $1::text is not null) c`,
    values: [only],
  });
  return Object.fromEntries(rows.map(({ currency, quoted }) => [currency, decimalsOf(currency, quoted)]));
}

/** Returns the notes about a plan's decimals after a change. */
export async function noteDecimals(
  queryable: Queryable,
  { plan, margin: currency, convert, decimals }: Plan,
  change: PlanChange,
): Promise<string[]> {
  if (currency === undefined || convert === undefined || decimals === undefined) return [];
  const needed = await findDecimals(queryable, currency);
  if (roundsTooMuch({ currency, decimals }, needed))
    return [
      `${plan} converts nothing, because it rounds ${currency} to ${decimals} decimals. Give it --decimals ${needed[currency]}`,
    ];
  if (change.convert === undefined || change.decimals !== undefined || isoPlacesOf(currency) !== undefined)
    return [];
  return [
    `${currency} is not in ISO 4217, and ${plan} rounds it to ${decimals} decimals. --decimals sets more`,
  ];
}

/** Names the plans whose conversions an import of instruments has stopped. @param before from `findDecimals` */
export async function noteStoppedConversions(
  queryable: Queryable,
  before: Readonly<Record<string, number>>,
): Promise<string[]> {
  const raised = Object.entries(await findDecimals(queryable)).filter(
    ([currency, needed]) => needed > (before[currency] ?? 0),
  );
  const stopped = await listUnconverted(queryable, 'infinity', Object.fromEntries(raised));
  return stopped.map(
    ({ plan, neededDecimals }) =>
      `the plan ${plan} converts nothing from now on, because its currency now has ${neededDecimals} decimals. Run "tekil plan set ${plan} --decimals ${neededDecimals}"`,
  );
}

/** Lists the plans that have too few decimals for a night, and so convert nothing in it. */
export async function listUnconverted(
  queryable: Queryable,
  endsAt: string,
  needed: Readonly<Record<string, number>> = {},
): Promise<NonNullable<NightBody['unconverted']>> {
  const rows = await allRows<{ plan: string; currency: string; decimals: number }>(queryable, {
    text: `
      select plan as "plan", currency as "currency", decimals as "decimals"
      from (select distinct on (plan) * from plan_conversions where set_at < $1::timestamptz order by plan, set_at desc) last
      where fee_percent is not null order by plan`,
    values: [endsAt],
  });
  return rows
    .filter((each) => roundsTooMuch(each, needed))
    .map(({ plan, currency }) => ({ plan, neededDecimals: needed[currency] ?? 0 }));
}
