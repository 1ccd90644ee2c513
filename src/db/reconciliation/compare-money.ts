import type { DifferenceBody } from '../../contracts/differences';
import type { StatementBody } from '../../contracts/statements';
import { allRows, type PoolClient, type Statement } from '../pool';
import { pagesOf } from './pages';
import { updateDifferences, type ComparedSubject } from './update-differences';

/** An amount that a statement and the books should agree on. `symbol` is its currency. */
type MoneyKey = Pick<DifferenceBody, 'accountId' | 'symbol' | 'money'>;

/** How long each import compares an adopted amount again. The venue may still report it under another id. */
const ADOPTION_WATCH = '30 days';
/** Amounts in one query. Each takes several lookups. */
const PAGE_AMOUNTS = 500;

export async function compareMoney(
  connection: PoolClient,
  source: string,
  keys: readonly MoneyKey[],
): Promise<void> {
  for (let start = 0; start < keys.length; start += PAGE_AMOUNTS)
    await comparePage(connection, source, keys.slice(start, start + PAGE_AMOUNTS));
}

async function comparePage(connection: PoolClient, source: string, keys: readonly MoneyKey[]): Promise<void> {
  const compared = await allRows<ComparedSubject>(connection, {
    text: `
      select k."accountId", k.symbol as "symbol", k.money as "money", c.subject as "subject", c.kind as "kind",
             c.theirs as "theirs", c.ours as "ours"
      from json_to_recordset($2::json) as k ("accountId" text, symbol text, money jsonb),
           compare_money($1::text, k."accountId", k.symbol, k.money) c
      where c.kind is not null
         or (select true from statement_differences d
             where d.source = $1::text and d.subject = c.subject and d.settled_at is null limit 1)`,
    values: [source, JSON.stringify(keys)],
  });
  await updateDifferences(connection, source, compared);
}

/** Compares the fees of fills, in each currency that either side names. */
export async function compareFees(
  connection: PoolClient,
  source: string,
  executionIds: readonly string[],
): Promise<void> {
  if (executionIds.length === 0) return;
  const keys = await allRows<MoneyKey>(connection, {
    text: `
      select distinct f.account_id as "accountId", c.currency as "symbol",
             jsonb_build_object('kind', 'FEE', 'executionId', wanted) as "money"
      from unnest($2::text[]) wanted,
      lateral (select account_id from fills where source = $1::text and execution_id = wanted limit 1) f,
      lateral (select jsonb_object_keys(fees) from statement_trades where source = $1::text and execution_id = wanted
               union select currency from movements where source = $1::text and execution_id = wanted) c (currency)
      where exists (select from statements where source = $1::text and compares_money)`,
    values: [source, executionIds],
  });
  await compareMoney(connection, source, keys);
}

/** Compares the cash rows and balances of a statement, the movements of its time, and what was adopted lately. */
export function compareAmounts(
  connection: PoolClient,
  { id, source }: Pick<StatementBody, 'id' | 'source'>,
): Promise<void> {
  return compareFound(connection, source, {
    text: `
      select account_id as "accountId", currency as "symbol", money as "money" from statement_amounts where statement_id = $2::bigint
      union
      select m.account_id, m.currency, jsonb_build_object('kind', m.kind, 'movementId', m.movement_id)
      from statements s join movements m on m.source = s.source and m.occurred_at > s.covers_from and m.occurred_at <= s.covers_to
      where s.id = $2::bigint and s.compares_money and (m.kind <> 'FEE' or m.execution_id is null)
      union
      select account_id, symbol, money from statement_differences
      where (select compares_money from statements where id = $2::bigint) and source = $1::text and money is not null
        and decision ->> 'decision' = 'adopt' and settled_at > now() - $3::interval`,
    values: [source, id, ADOPTION_WATCH],
  });
}

export function compareOpenMoney(connection: PoolClient, source: string): Promise<void> {
  return compareFound(connection, source, {
    text: `
      select account_id as "accountId", symbol as "symbol", money as "money" from statement_differences
      where source = $1::text and settled_at is null and money is not null`,
    values: [source],
  });
}

async function compareFound(connection: PoolClient, source: string, query: Statement): Promise<void> {
  for await (const keys of pagesOf<MoneyKey>(connection, 'compared_money', query))
    await compareMoney(connection, source, keys);
}
