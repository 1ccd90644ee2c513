import { FIRM_SOURCE, PAYOUT_KINDS } from '../../domain/money';
import type { Flow } from '../../domain/nights/conversion';
import { lockAccounts } from '../money/balances';
import { allRows, type PoolClient, type Queryable } from '../pool';
import type { Mark } from './marks';

/** Money can leave an account between the day's end and the booking of its night. That money is not converted. */

export const isPayout = (entry: string): string =>
  `${entry}.kind = any ('{${PAYOUT_KINDS.join()}}') and ${entry}.amount < 0`;

/**
 * Lists the flows since the end of a night in their order, each with the last night before it. A bust or correction belongs to the time
 * of its fill. Swaps are left out, because they may not be booked yet.
 */
export function listFlows(
  queryable: Queryable,
  { accountId, from }: Readonly<Record<'accountId' | 'from', string>>,
  currencies: readonly string[],
): Promise<(Flow & { readonly after: string | null })[]> {
  return allRows(queryable, {
    text: `
      select (select day::text from nights where ends_at <= at order by ends_at desc limit 1) as "after",
             e.currency as "currency", sum(e.amount)::text as "amount"
      from money_entries e, coalesce((
        select f.executed_at from fill_amendments x join fills f on (f.source, f.execution_id) = (x.source, x.root_execution_id)
        where e.kind in ('BUST', 'CORRECT') and (x.source, x.event_type, x.execution_id) = (e.source, e.kind, e.reference)), e.occurred_at) at
      where e.account_id = $1::text and e.currency = any ($3::text[]) and e.occurred_at >= (select ends_at from nights where day = $2::date)
        and (e.source = '${FIRM_SOURCE}' and e.reference ~ '^(swap:|conversion:.*:from$)') is not true
      group by at, e.currency, e.source, e.kind, e.reference having sum(e.amount) > 0 or bool_or(${isPayout('e')})
      order by at, sum(e.amount) desc`,
    values: [accountId, from, currencies],
  });
}

/** Makes the payouts of some accounts wait until the transaction ends. Returns the accounts that have had one since their mark was read. */
export async function holdPayouts(connection: PoolClient, marks: readonly Mark[]): Promise<Set<string>> {
  if (marks.length === 0) return new Set();
  await lockAccounts(
    connection,
    marks.map(({ accountId }) => accountId),
  );
  const rows = await allRows<{ accountId: string }>(connection, {
    text: `
      select "accountId" from json_to_recordset($1::json) m ("accountId" text, entries json), json_each_text(m.entries) seen, lateral (
        select kind, amount from money_entries where account_id = "accountId" and currency = seen.key and sequence > seen.value::bigint
        order by sequence offset 0) e
      where ${isPayout('e')}`,
    values: [JSON.stringify(marks.map(({ accountId, entries }) => ({ accountId, entries })))],
  });
  return new Set(rows.map(({ accountId }) => accountId));
}
