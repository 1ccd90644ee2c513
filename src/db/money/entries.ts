import type { EntryBody } from '../../contracts/balances';
import { COMMISSION_SOURCE, INCOME_KINDS, type MoneyEntry } from '../../domain/money';
import { allRows, rfc3339, type PoolClient, type Queryable } from '../pool';

const POST_ENTRIES = `
  with entry as (
    select * from unnest($1::text[], $2::text[], $3::numeric[], $4::text[], $5::text[], $6::text[], $7::text[], $8::timestamptz[])
      with ordinality as e (account_id, currency, amount, kind, source, reference, symbol, occurred_at, number)
    where amount <> 0
  ), updated as (
    insert into balances as b (account_id, currency, balance, fees, commissions, income, entry_count, updated_at)
    select account_id, currency, sum(amount), coalesce(sum(amount) filter (where kind = 'FEE'), 0),
           sum(amount) filter (where source = '${COMMISSION_SOURCE}'),
           coalesce(sum(amount) filter (where kind = any ('{${INCOME_KINDS.join()}}')), 0), count(*), clock_timestamp()
    from entry group by account_id, currency order by account_id, currency
    on conflict on constraint balances_pkey do update
    set balance = b.balance + excluded.balance, fees = b.fees + excluded.fees, income = b.income + excluded.income,
        commissions = coalesce(b.commissions + excluded.commissions, b.commissions, excluded.commissions),
        entry_count = b.entry_count + excluded.entry_count, updated_at = greatest(b.updated_at, clock_timestamp())
    returning account_id, currency, balance, entry_count, updated_at
  )
  insert into money_entries
    (account_id, currency, sequence, amount, balance, kind, source, reference, symbol, occurred_at, recorded_at)
  select account_id, currency, entry_count + 1 - count(*) over rest, amount, balance + amount - sum(amount) over rest,
         kind, source, reference, symbol, coalesce(occurred_at, updated_at), updated_at
  from entry join updated using (account_id, currency)
  window rest as (partition by account_id, currency order by number desc)`;

/**
 * Adds entries and updates their balances. This is the only code that does. Entries of zero are left out.
 *
 * The balances are locked in the order of account and currency. To prevent deadlocks, a transaction posts once, after it has taken
 * its other locks.
 */
export async function postEntries(connection: PoolClient, entries: readonly MoneyEntry[]): Promise<void> {
  if (entries.length === 0) return;
  const columns = [
    'accountId',
    'currency',
    'amount',
    'kind',
    'source',
    'reference',
    'symbol',
    'occurredAt',
  ] as const;
  await connection.query({
    name: 'post-entries',
    text: POST_ENTRIES,
    values: columns.map((column) => entries.map((entry) => entry[column] ?? null)),
  });
}

export type BalanceKey = Pick<MoneyEntry, 'accountId' | 'currency'>;

/** The members of an entry, apart from its balance. */
export const entryColumns = (entry: string): string => `
  ${entry}.sequence::float8 as "sequence", ${entry}.kind as "kind", ${entry}.source as "source",
  ${entry}.reference as "reference", ${entry}.symbol as "symbol", ${rfc3339(`${entry}.occurred_at`)} as "occurredAt",
  ${rfc3339(`${entry}.recorded_at`)} as "recordedAt", trim_scale(${entry}.amount)::text as "amount"`;

/** Lists the entries of a balance, newest first. */
export function listEntries(
  queryable: Queryable,
  { accountId, currency }: BalanceKey,
  { before, limit }: { readonly before?: number | undefined; readonly limit: number },
): Promise<EntryBody[]> {
  return allRows<EntryBody>(queryable, {
    text: `
      select ${entryColumns('e')}, trim_scale(e.balance)::text as "balance" from money_entries e
      where e.account_id = $1::text and e.currency = $2::text and ($3::bigint is null or e.sequence < $3::bigint)
      order by e.sequence desc limit $4::integer`,
    values: [accountId, currency, before, limit],
  });
}
