import { FIRM_SOURCE, TRADE_KINDS } from '../../domain/money';
import { REVISED_NIGHTS, type Wait } from '../../domain/nights/night';
import { ARE_BOOKS_COMPLETE, THIS_DATABASE } from '../books';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { NIGHT_PRICES } from '../valuation/closing-doubts';
import type { Progress } from './revisions';

/** An account's mark says what its last booking has seen, and so which nights have changed since. */

export interface Mark {
  readonly accountId: string;
  /** It changes with each booking; 0 before the first. */
  readonly version: number;
  /** The first night that has to be booked; null if none has. */
  readonly from: string | null;
  /** The first night that has changed, if it is too old to be revised. */
  readonly missedFrom: string | null;
  readonly changes: object;
  readonly entries: object;
  /** In the order of their days. */
  readonly waits: readonly Wait[];
  /** The first night whose conversion depends on later days, because of a payout. Each booking calculates it again. */
  readonly spentFrom?: string | undefined;
}

// In these parts of `READ_MARKS`, `a` has an account's id, and `m` is its stored mark.

/** The id of the fill that the position change `c` books or amends. */
const CHANGED_FILL = `
  case when c.event_type not in ('BUST', 'CORRECT') then c.execution_id else (
    select root_execution_id from fill_amendments x
    where (x.source, x.event_type, x.execution_id) = (c.source, c.event_type, c.execution_id)) end`;

/** The times of the adjustments and fills that have changed a position since the mark. */
const POSITION_TIMES = `
  select case when c.source = ''
    then (select effective_at from adjustments where id = c.execution_id)
    else (select executed_at from fills f where f.source = c.source and f.execution_id = ${CHANGED_FILL}) end
  from positions p, coalesce((m.changes -> p.symbol)::bigint, 0) seen, lateral (
    select * from position_changes
    where p.change_count > seen and account_id = p.account_id and symbol = p.symbol and sequence > seen
    offset 0) c
  where p.account_id = m.account_id`;

/** The times of the entries since the mark, except those of trades and of the nights themselves. */
const ENTRY_TIMES = `
  select case when e.kind <> 'RESTATEMENT' then e.occurred_at end
  from balances b, lateral (
    select * from money_entries
    where account_id = b.account_id and currency = b.currency
      and sequence > coalesce((m.entries -> b.currency)::bigint, 0)
    order by sequence offset 0) e
  where b.account_id = m.account_id and (e.kind = 'RESTATEMENT' or e.kind <> all ('{${TRADE_KINDS.join()}}'))
    and (e.source = '${FIRM_SOURCE}' and e.reference ~ '^(swap|conversion):') is not true`;

/** The earliest time of all that the account has. Without a mark, this saves reading its history. */
const FIRST_TIME = `least(
  (select min(executed_at) from fills where account_id = a.id),
  (select min(effective_at) from position_adjustments where account_id = a.id),
  (select min((
     select min(occurred_at) from money_entries e where e.account_id = b.account_id and e.currency = b.currency))
   from balances b where account_id = a.id))`;

/** The earliest time that has changed. A change without a time, such as a restatement, can concern any night. */
const EARLIEST_CHANGE = `
  select case when m.version is null then ${FIRST_TIME} else min(at) end as at,
         bool_or(at is null) as is_unknown
  from (${POSITION_TIMES} union all ${ENTRY_TIMES}) times (at)`;

const CHANGED_NIGHT = `select day from nights where ends_at > since.at order by ends_at limit 1`;

/** The oldest night that is still revised, the last night, and the revision that an account without a mark starts from. */
const BOUNDS = `
  select greatest(min(day), max(day) - ${REVISED_NIGHTS - 1}) as oldest,
         max(day) as last,
         (select min(number) - 1 from night_revisions where booked_to is not null) as booked
  from nights`;

export const hasItsPrice = (wait: string): string => `exists (
  select from ${NIGHT_PRICES} night
  where (night.day, night.symbol) = (${wait}.day, ${wait}.symbol) and (night.price > 0 or night.source = 'operator') offset 0)`;

// Each of these gives the first night that is due for one reason, or null.
const DUE_FOR_CHANGE = `case when since.is_unknown or changed.day < oldest then oldest else changed.day end`;
const DUE_FOR_PAYOUT = `case when m.spent_from < oldest then oldest else m.spent_from end`;
const DUE_FOR_PRICE = `(
  select min(day) from jsonb_to_recordset(m.waits) w (day date, symbol text) where ${hasItsPrice('w')})`;
const DUE_FOR_REVISION = `(
  select min(from_day) from night_revisions where number > coalesce(m.revision, booked) and from_day <= last)`;

const DUE_NIGHT = `least(${DUE_FOR_CHANGE}, ${DUE_FOR_PAYOUT}, ${DUE_FOR_PRICE}, ${DUE_FOR_REVISION})`;

const CHANGE_COUNTS = `
  select coalesce(jsonb_object_agg(symbol, change_count), '{}') from positions where account_id = a.id`;

const ENTRY_COUNTS = `
  select coalesce(jsonb_object_agg(currency, entry_count), '{}') from balances where account_id = a.id`;

const READ_MARKS = `
  with bounds as materialized (${BOUNDS})
  select a.id as "accountId",
         coalesce(m.version, 0)::float8 as "version",
         coalesce(m.waits, '[]') as "waits",
         due.day::text as "from",
         case when changed.day < due.day then changed.day::text end as "missedFrom",
         (${CHANGE_COUNTS}) as "changes",
         (${ENTRY_COUNTS}) as "entries"
  from bounds, unnest($1::text[]) a (id)
  left join lateral (select * from night_marks where account_id = a.id offset 0) m on true,
  lateral (${EARLIEST_CHANGE} offset 0) since,
  lateral (select (${CHANGED_NIGHT}) as day offset 0) changed,
  lateral (select ${DUE_NIGHT} as day offset 0) due`;

/** Reads the marks as they will be once the accounts are booked. */
export function readMarks(queryable: Queryable, accountIds: readonly string[]): Promise<Mark[]> {
  return allRows<Mark>(queryable, { text: READ_MARKS, values: [accountIds] });
}

/**
 * Stores and locks the marks that are still as they were read. An account's entries are only posted with its mark, so two runs never
 * post the same difference.
 * @returns their accounts
 */
export async function claimMarks(
  connection: PoolClient,
  marks: readonly Mark[],
  { revision, database }: Progress,
): Promise<Set<string>> {
  const rows = await allRows<{ accountId: string }>(connection, {
    text: `
      insert into night_marks as m (account_id, version, revision, changes, entries, waits, spent_from, missed_from, missed_on)
      select "accountId", version + 1, $2::bigint, changes, entries, nullif(waits, '[]'), "spentFrom", "missedFrom",
             case when "missedFrom" is not null then (select max(day) from nights) end
      from json_to_recordset($1::json)
        as ("accountId" text, version bigint, changes jsonb, entries jsonb, waits jsonb, "spentFrom" date, "missedFrom" date)
      where ${ARE_BOOKS_COMPLETE} and ${THIS_DATABASE} = $3::text order by 1
      on conflict on constraint night_marks_pkey do update
      set version = excluded.version, revision = excluded.revision, changes = excluded.changes, entries = excluded.entries,
          waits = excluded.waits, spent_from = excluded.spent_from,
          missed_from = least(m.missed_from, excluded.missed_from), missed_on = greatest(m.missed_on, excluded.missed_on)
      where excluded.version = m.version + 1
      returning account_id as "accountId"`,
    values: [JSON.stringify(marks), revision, database],
  });
  return new Set(rows.map(({ accountId }) => accountId));
}
