import type { PositionDifference } from '../../contracts/maintenance';
import { decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { INCOME_KINDS } from '../../domain/money';
import type { Position } from '../../domain/position';
import { totalOf, type Settled } from '../../domain/settlement';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { belongsAt, followsTrades } from './day-money';
import type { PositionKey } from './positions';
import { databaseFault } from '../errors';
import { inTransaction } from '../transaction';
import { recomputeSettled } from './settle-position';
import { findTerms } from '../money/terms';

/** Maximum amounts in memory at a time. */
const PAGE_ROWS = 10_000;

/** Compares what was posted for a position with what its fills and adjustments are worth. */
export async function findMoneyDifferences(
  queryable: Queryable,
  key: PositionKey,
  position: Position,
): Promise<Omit<PositionDifference, keyof PositionKey>[]> {
  const terms = (await findTerms(queryable, [key.symbol])).get(key.symbol);
  if (terms === undefined) return [];
  const row = await firstRow<{ settled: Settled | null }>(queryable, {
    text: 'select settled as "settled" from positions where account_id = $1::text and symbol = $2::text',
    values: [key.accountId, key.symbol],
  });
  const stored = describe(row?.settled ?? null);
  const recomputed = describe(await recomputeSettled(queryable, key, terms, position));
  return stored === recomputed ? [] : [{ where: 'money', stored, recomputed }];
}

function describe(settled: Settled | null): string {
  if (settled === null) return 'no terms';
  const amounts = Object.entries(totalOf(settled)).map(([currency, amount]) => `${amount} ${currency}`);
  return amounts.toSorted().join(', ') || '0';
}

/**
 * Compares each balance with the sum of its entries, and with that of its positions, movements, commissions and transfers; and that of the last
 * closed day with the entries up to it. A difference has the currency as its `symbol`. Each account is read in one snapshot.
 */
export async function verifyBalances(
  pool: Pool,
  accountId: string | undefined,
  onVerified: (differences: readonly PositionDifference[]) => void,
): Promise<void> {
  if (accountId === undefined) await verifyBalancePage(pool, { limit: Infinity }, onVerified);
  else onVerified(await findDifferences(pool, accountId));
}

/** Verifies the balances of one page of accounts. Returns its last account, or undefined if there are no more pages. */
export async function verifyBalancePage(
  pool: Pool,
  { after = '', limit }: { readonly after?: string | undefined; readonly limit: number },
  onVerified: (differences: readonly PositionDifference[]) => void,
): Promise<string | undefined> {
  let last = after;
  for (let count = 0; count < limit; count += 1) {
    const next = await findNextAccount(pool, last);
    if (next === undefined) return undefined;
    onVerified(await findDifferences(pool, next));
    last = next;
  }
  return last;
}

function findDifferences(pool: Pool, accountId: string): Promise<PositionDifference[]> {
  const verified = inTransaction(pool, (connection) => verifyAccount(connection, accountId));
  return orUnverified({ accountId, symbol: 'balances' }, verified);
}

/** What can't be calculated again counts as a difference, so that the rest is still verified. */
export function orUnverified(
  key: Pick<PositionDifference, 'accountId' | 'symbol'>,
  verified: Promise<PositionDifference[]>,
): Promise<PositionDifference[]> {
  return verified.catch((error: unknown) => {
    if (databaseFault(error) !== 'permanent') throw error;
    return [{ ...key, where: 'verification', stored: 'not verified', recomputed: String(error) }];
  });
}

/** The row of a balance may be what is missing. */
async function findNextAccount(queryable: Queryable, after: string): Promise<string | undefined> {
  const firsts = ['balances', 'money_entries', 'positions', 'movements', 'transfers'].map(
    (table) => `(select min(account_id) from ${table} where account_id > $1::text)`,
  );
  const row = await firstRow<{ next: string | null }>(queryable, {
    text: `select least(${firsts.join(', ')}) as "next"`,
    values: [after],
  });
  return row?.next ?? undefined;
}

/** Each amount of an account, with the comparison and the side on which it counts. */
const AMOUNTS = `
  with closed as materialized (
    select 'closed day ' || r.day as name, (r.report ->> 'to')::timestamptz as ends_at, ${followsTrades('r')} as follows_trades,
           r.places, b ->> 'currency' as currency, b ->> 'closing' as closing, (b ->> 'lastSequence')::bigint as last_sequence
    from (select * from day_reports where account_id = $1::text order by day desc limit 1) r,
         jsonb_array_elements(r.report -> 'balances') b
  )
  select b.currency as "symbol", c.name as "where", 'stored' as "side", c.amount::text as "amount"
  from balances b,
       lateral (values ('balance', b.balance), ('sum of entries', b.balance), ('fees', b.fees), ('income', b.income),
                       ('commissions', coalesce(b.commissions, 0))) c (name, amount)
  where b.account_id = $1::text
  union all
  select currency, 'sum of entries', 'recomputed', amount::text from money_entries where account_id = $1::text
  union all
  select a.key, 'balance', 'recomputed', a.value
  from positions p, unnest(array['fills', 'history']) part, jsonb_each_text(p.settled -> part) a where p.account_id = $1::text
  union all
  select m.currency, name, 'recomputed', m.amount::text
  from current_movements m,
       unnest(array['balance', case when kind = 'FEE' then 'fees' when kind = any ($2::text[]) then 'income' end]) name
  where m.account_id = $1::text and name is not null
  union all
  select commission_currency, name, 'recomputed', commission::text
  from fills, unnest(array['balance', 'fees', 'commissions']) name where account_id = $1::text and commission <> 0
  union all
  select currency, 'balance', 'recomputed',
         (case when account_id = $1::text and kind in ('WITHDRAWAL', 'TRANSFER') then -amount else amount end)::text
  from transfers where $1::text in (account_id, to_account_id) and refused_available is null
  union all
  select currency, name, 'stored', closing from closed
  union all
  select c.currency, c.name, 'recomputed', p.value -> 'carried' ->> c.currency
  from closed c, jsonb_each(c.places) p where p.value -> 'carried' ? c.currency
  union all
  select c.currency, c.name, 'recomputed', e.amount::text
  from closed c join money_entries e on e.account_id = $1::text and e.currency = c.currency and e.sequence <= c.last_sequence
  where e.occurred_at < c.ends_at or c.follows_trades and ${belongsAt('e')} < c.ends_at`;

type Side = 'stored' | 'recomputed';
type Compared = Pick<PositionDifference, 'symbol' | 'where'>;

async function verifyAccount(connection: PoolClient, accountId: string): Promise<PositionDifference[]> {
  // A sum in SQL over millions of entries would exceed the statement timeout.
  await connection.query(`declare amounts no scroll cursor for ${AMOUNTS}`, [accountId, INCOME_KINDS]);
  const sums = new Map<string, Compared & Record<Side, Decimal>>();
  let page: (Compared & { readonly side: Side; readonly amount: string })[];
  do {
    page = await allRows(connection, { text: `fetch ${PAGE_ROWS} from amounts` });
    for (const { symbol, where, side, amount } of page) {
      const sum = sums.get(`${symbol} ${where}`) ?? { symbol, where, stored: ZERO, recomputed: ZERO };
      sum[side] = sum[side].plus(amount);
      sums.set(`${symbol} ${where}`, sum);
    }
  } while (page.length === PAGE_ROWS);
  return [...sums.values()]
    .map((sum) => ({
      accountId,
      ...sum,
      stored: decimalText(sum.stored),
      recomputed: decimalText(sum.recomputed),
    }))
    .filter(({ stored, recomputed }) => stored !== recomputed);
}
