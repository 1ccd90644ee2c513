import { TRADE_KINDS } from '../../domain/money';
import { sumOf, type Amounts } from '../../domain/settlement';
import { allRows, type Queryable } from '../pool';

/**
 * SQL for the time that decides the day of an entry `e`, as it does for positions: that of the trade or adjustment, which for a
 * bust or correction is the fill that it amends. It is never after `occurred_at`, so the index of that column finds later entries.
 */
export const BELONGS_AT = `
  least(e.occurred_at, case
    when e.kind in ('BUST', 'CORRECT') then (
      select f.executed_at from fill_amendments m join fills f on f.source = m.source and f.execution_id = m.root_execution_id
      where m.source = e.source and m.event_type = e.kind and m.execution_id = e.reference)
    when e.kind = 'ADJUSTMENT' then (select a.effective_at from adjustments a where a.id = e.reference) end)`;

/** SQL that is true if the closed day `r` lists entries by `BELONGS_AT`. Earlier versions went by `occurred_at`. */
export const FOLLOWS_TRADES = `(r.places @? '$.*.carried')`;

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
      where b.account_id = $1::text and (e.occurred_at >= $2::timestamptz and ${BELONGS_AT} >= $2::timestamptz
        or $4::jsonb is not null and e.sequence > coalesce(($4::jsonb ->> e.currency)::bigint, 0))
      group by 1, 2`,
    values: [accountId, new Date(sinceMs), TRADE_KINDS, lastKnown],
  });
  const sums = new Map<string | null, Amounts>();
  for (const { symbol, currency, amount } of rows)
    sums.set(symbol, sumOf([sums.get(symbol) ?? {}, { [currency]: amount }]));
  return sums;
}
