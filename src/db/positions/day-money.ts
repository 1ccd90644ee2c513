import { TRADE_KINDS } from '../../domain/money';
import { sumOf, type Amounts } from '../../domain/settlement';
import { rowsOfEach, type Lookup } from '../for-each-item';
import type { Queryable } from '../pool';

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

const entriesOf = (balance: string): string =>
  `select * from money_entries where account_id = ${balance}.account_id and currency = ${balance}.currency`;

/** SQL for the entries of a balance from a time on. The order makes the planner choose the index, as in `entriesAfter`. */
export const entriesSince = (balance: string, at: string): string =>
  `${entriesOf(balance)} and occurred_at >= ${at} order by occurred_at offset 0`;

export const entriesAfter = (balance: string, sequence: string): string =>
  `${entriesOf(balance)} and sequence > ${sequence} order by sequence offset 0`;

/** True if a closed day lists entries by `belongsAt`. Earlier versions went by `occurred_at`. */
export const followsTrades = (report: string): string => `(${report}.places @? '$.*.carried')`;

/** The sums of an account's entries that belong to a time or later: by position, and under null those of no position. */
export type LaterEntries = ReadonlyMap<string | null, Amounts>;

export interface Since {
  readonly accountId: string;
  readonly atMs: number;
  /** By currency. Entries after these count as later, whatever their time. */
  readonly lastKnown?: Readonly<Record<string, number>> | undefined;
}

export async function sumLaterEntries(
  queryable: Queryable,
  items: readonly Since[],
): Promise<Lookup<Since, LaterEntries>> {
  const rowsOf = await rowsOfEach<Since, { symbol: string | null; currency: string; amount: string }>(
    queryable,
    items,
    {
      columns: {
        'account_id text': ({ accountId }) => accountId,
        'at timestamptz': ({ atMs }) => new Date(atMs),
        'last_known jsonb': ({ lastKnown }) => lastKnown,
      },
      text: `
      select case when e.kind = any ('{${TRADE_KINDS.join()}}') then e.symbol end as "symbol", b.currency as "currency",
             sum(e.amount)::text as "amount"
      from balances b, lateral (
        select case when s.last_known is not null then coalesce((s.last_known ->> b.currency)::bigint, 0) end as known) k, lateral (
        select kind, symbol, amount from (${entriesSince('b', 's.at')}) e
        where ${belongsAt('e')} >= s.at and (e.sequence > k.known) is not true
        union all
        select kind, symbol, amount from (${entriesAfter('b', 'k.known')}) e where k.known is not null) e
      where b.account_id = s.account_id
      group by 1, 2`,
    },
  );
  return (item) => {
    const sums = new Map<string | null, Amounts>();
    for (const { symbol, currency, amount } of rowsOf(item))
      sums.set(symbol, sumOf([sums.get(symbol) ?? {}, { [currency]: amount }]));
    return sums;
  };
}
