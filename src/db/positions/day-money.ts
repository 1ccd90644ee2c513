import { TRADE_KINDS } from '../../domain/money';
import { sumOf, type Amounts } from '../../domain/settlement';
import { allRows, type Queryable } from '../pool';

/**
 * The time that decides the day of an entry, as it does for positions: that of the trade or adjustment, which for a
 * bust or correction is the fill that it amends. It is never after `occurred_at`, so the index of that column finds later entries.
 */
export const belongsAt = (entry: string): string => `
  least(${entry}.occurred_at, case
    when ${entry}.kind in ('BUST', 'CORRECT') then (
      select fills.executed_at from fill_amendments amendment
      join fills on fills.source = amendment.source and fills.execution_id = amendment.root_execution_id
      where amendment.source = ${entry}.source and amendment.event_type = ${entry}.kind and amendment.execution_id = ${entry}.reference)
    when ${entry}.kind = 'ADJUSTMENT' then (select adjustments.effective_at from adjustments where adjustments.id = ${entry}.reference) end)`;

/** True if a closed day lists entries by `belongsAt`. Earlier versions went by `occurred_at`. */
export const followsTrades = (report: string): string => `(${report}.places @? '$.*.carried')`;

/** The sums of an account's entries that belong to a time or later: by position, and under null those of no position. */
export type LaterEntries = ReadonlyMap<string | null, Amounts>;

/** @param lastKnown by currency. Entries after these count as later, whatever their time. */
export async function sumLaterEntries(
  queryable: Queryable,
  accountId: string,
  sinceMs: number,
  lastKnown?: Readonly<Record<string, number>>,
): Promise<LaterEntries> {
  const rows = await allRows<{ symbol: string | null; currency: string; amount: string }>(queryable, {
    text: `
      select case when e.kind = any ($3::text[]) then e.symbol end as "symbol", e.currency as "currency",
             sum(e.amount)::text as "amount"
      from balances b join money_entries e on e.account_id = b.account_id and e.currency = b.currency
      where b.account_id = $1::text and (e.occurred_at >= $2::timestamptz and ${belongsAt('e')} >= $2::timestamptz
        or $4::jsonb is not null and e.sequence > coalesce(($4::jsonb ->> e.currency)::bigint, 0))
      group by 1, 2`,
    values: [accountId, new Date(sinceMs), TRADE_KINDS, lastKnown],
  });
  const sums = new Map<string | null, Amounts>();
  for (const { symbol, currency, amount } of rows)
    sums.set(symbol, sumOf([sums.get(symbol) ?? {}, { [currency]: amount }]));
  return sums;
}
