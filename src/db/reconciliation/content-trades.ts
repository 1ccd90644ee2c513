import { hash } from 'node:crypto';
import type { StatementTrade } from '../../contracts/statement-lines';
import {
  contentIdOf,
  matchByContent,
  PRECISION_MS,
  windowOf,
  type CandidateFill,
  type Precision,
} from '../../domain/content-matching';
import { matchByExecId, matchByOrder, type KnownTrade, type VenueTrade } from '../../domain/exec-id-matching';
import { allRows, type PoolClient } from '../pool';
import {
  contentOf,
  findByExecId,
  findByOrder,
  statedExecIds,
  unixMs,
  type StatementKey,
} from './known-trades';
import { pagesOf } from './pages';

/**
 * Trades without an execution id, or with an ExecID whose fill is uncertain. Each gets the id of its fill, or else one made of its content, and is then compared like any
 * other. PostgreSQL has no statistics of a statement during its import, so `offset 0` and `limit 1` keep lookups on their indexes.
 */

interface UnidentifiedTrade extends StatementTrade {
  readonly execId: string | undefined;
  readonly precision: Precision;
  readonly isCancellation: boolean;
  readonly fees: object | undefined;
}

interface StoredTrade extends VenueTrade {
  readonly id: string;
}

type Fill = CandidateFill & { readonly symbol: string };

type Match = Pick<KnownTrade, 'executionId' | 'symbol' | 'atMs'>;

/** Maximum number of fills for one page of trades. */
const MAX_CANDIDATES = 100_000;

/** The source and id of matched provisional fills that the venue's reports have replaced since. */
export const REPLACED_FILLS = `
  select t.source, t.execution_id from content_trades t
  where t.execution_id like 'adopted-%'
    and (select f.amended_by from fills f where f.source = t.source and f.execution_id = t.execution_id) is not null`;

/** Returns an ExecID that occurs twice, if there is one. */
export async function storeContentTrades(
  connection: PoolClient,
  { id, source }: StatementKey,
  trades: readonly UnidentifiedTrade[],
): Promise<string | undefined> {
  if (trades.length === 0) return undefined;
  const rows = trades.map((trade, number) => {
    const { accountId, clientOrderId, symbol, side, quantity, price, executedAt, execId } = trade;
    const content = JSON.stringify(
      execId === undefined
        ? [accountId, clientOrderId, symbol, side, quantity, price, executedAt]
        : [execId, executedAt, trade.isCancellation],
    );
    return { ...trade, number, key: hash('sha256', content).slice(0, 16) };
  });
  const repeated = await allRows<{ execId: string }>(connection, {
    text: `
      with stored as (insert into content_trades
        (source, statement_id, content_key, ordinal, account_id, client_order_id, symbol, side, quantity, price, busted,
         executed_at, time_precision, is_cancellation, fees, exec_id)
      select $1::text, $2::bigint, key, row_number() over (partition by key order by number) + earlier.trades,
             "accountId", "clientOrderId", symbol, side, quantity, price, busted, "executedAt", "precision", "isCancellation", fees, "execId"
      from json_to_recordset($3::json) as t (
        key text, number integer, "accountId" text, "clientOrderId" text, symbol text, side text, quantity numeric, price numeric,
        busted boolean, "executedAt" timestamptz, "precision" text, "isCancellation" boolean, fees jsonb, "execId" text),
      lateral (select count(*) filter (where statement_id = $2::bigint) as trades from content_trades where content_key = t.key) earlier
      returning exec_id, ordinal)
      select exec_id as "execId" from stored where exec_id is not null and ordinal > 1 limit 1`,
    values: [source, id, JSON.stringify(rows)],
  });
  return repeated[0]?.execId;
}

/** Matches the trades that have these ids again, together with their equals. Returns the ids that must be compared again. */
export async function matchAgain(
  connection: PoolClient,
  source: string,
  executionIds: readonly string[],
): Promise<string[]> {
  const statements = await allRows<{ id: string; keys: string[] }>(connection, {
    text: `
      select t.statement_id::text as "id", array_agg(distinct t.content_key) as "keys"
      from unnest($2::text[]) wanted, lateral (select * from content_trades where execution_id = wanted offset 0) t
      where t.source = $1::text group by t.statement_id order by t.statement_id`,
    values: [source, executionIds],
  });
  const changed: string[][] = [];
  for (const { id, keys } of statements) {
    for await (const ids of matchTrades(connection, { id, source }, keys)) changed.push(ids);
  }
  return changed.flat();
}

/** Matches the trades of a statement, or those with some contents. Yields the ids that must be compared again. */
export async function* matchTrades(
  connection: PoolClient,
  statement: StatementKey,
  contentKeys?: readonly string[],
): AsyncGenerator<string[]> {
  const pages = pagesOf<StoredTrade>(connection, 'matched_trades', {
    text: `
      select t.id::text as "id", execution_id as "executionId", content_key as "contentKey", ordinal as "ordinal",
             ${contentOf('quantity', 'price')} as "content", account_id as "accountId", client_order_id as "clientOrderId",
             busted as "busted", ${unixMs('executed_at')} as "atMs", time_precision as "precision",
             is_cancellation as "isCancellation", exec_id as "execId"
      from (select * from content_trades where statement_id = $1::bigint and $2::text[] is null
            union all
            select k.* from unnest($2::text[]) wanted, lateral (select * from content_trades where content_key = wanted offset 0) k
            where k.statement_id = $1::bigint) t
      order by executed_at, content_key, ordinal`,
    values: [statement.id, contentKeys],
  });
  for await (const trades of pages) {
    const fills = await matchPage(connection, statement, trades);
    const changes = trades
      .map((trade) => {
        const { executionId = contentIdOf(trade), symbol, atMs } = fills.get(trade) ?? {};
        // The correction of an earlier trade has a time of its own, which the next statement may cover.
        const isCorrection = trade.isCancellation === true && !trade.busted;
        return {
          id: trade.id,
          before: trade.executionId,
          executionId,
          symbol,
          atMs: isCorrection ? atMs : undefined,
        };
      })
      .filter(({ before, executionId }) => before !== executionId);
    if (changes.length === 0) continue;
    await assignIds(connection, statement, changes);
    yield changes.flatMap(({ before, executionId }) =>
      before === null ? [executionId] : [before, executionId],
    );
  }
}

/** Gives trades their fills: by ExecID, then by content, and then by order. */
async function matchPage(
  connection: PoolClient,
  statement: StatementKey,
  trades: readonly StoredTrade[],
): Promise<Map<object, Match>> {
  const matches = new Map<object, Match>();
  const pass = async <F extends Match>(
    wanted: readonly StoredTrade[],
    find: (connection: PoolClient, statement: StatementKey, open: StoredTrade[]) => Promise<F[]>,
    match: (open: StoredTrade[], free: F[]) => ReadonlyMap<object, Match>,
  ): Promise<void> => {
    const open = wanted.filter((trade) => !matches.has(trade));
    if (open.length === 0) return;
    const taken = new Set([...matches.values()].map(({ executionId }) => executionId));
    const free = (await find(connection, statement, open)).filter(
      ({ executionId }) => !taken.has(executionId),
    );
    for (const [trade, fill] of match(open, free)) matches.set(trade, fill);
  };
  const withExecId = trades.filter(({ execId }) => execId !== null);
  await pass(withExecId, findByExecId, matchByExecId);
  await pass(trades, findCandidates, matchByContent);
  await pass(
    withExecId.filter(({ isCancellation }) => isCancellation !== true),
    findByOrder,
    matchByOrder,
  );
  return matches;
}

/** Finds the fills that these trades may mean and that no other trade of their statement has. `is true` makes `in` use a hash table. */
function findCandidates(
  connection: PoolClient,
  { id, source }: StatementKey,
  trades: readonly StoredTrade[],
): Promise<Fill[]> {
  const windows = trades.map(windowOf);
  const endOf = (trade: string): string =>
    `${unixMs(`${trade}.executed_at`)} + ($7::jsonb ->> ${trade}.time_precision)::float8`;
  const own =
    'from content_trades t where statement_id = $2::bigint and not is_cancellation order by executed_at';
  return allRows<Fill>(connection, {
    text: `
      with windows as (
        select unnest(range_agg(tstzrange(to_timestamp(from_ms / 1000), to_timestamp(before_ms / 1000)))) as during
        from unnest($3::float8[], $4::float8[]) as w (from_ms, before_ms)
      ), statement as materialized (
        select accounts, (select ${unixMs('executed_at')} ${own} limit 1) as from_ms, (select ${endOf('t')} ${own} desc limit 1) as before_ms
        from statements where id = $2::bigint
      )
      select f.execution_id as "executionId", f.content as "content", f.symbol as "symbol", f.account_id as "accountId",
             f.client_order_id as "clientOrderId", f.effective_quantity = 0 as "busted", ${unixMs('f.executed_at')} as "atMs",
             (select venue_order_id from orders o
              where o.account_id = f.account_id and o.client_order_id = f.client_order_id) as "venueOrderId",
             case when $8::boolean then ${statedExecIds('f')} end as "statedExecIds",
             exists (select from (select * from content_trades where execution_id = f.execution_id offset 0) other
                     where other.source = $1::text and not other.is_cancellation
                       and (select withdrawal is null from statements where id = other.statement_id)
                       and (${endOf('other')} <= s.from_ms or ${unixMs('other.executed_at')} >= s.before_ms)) as "isElsewhere"
      from statement s, windows, lateral (
        select *, ${contentOf('coalesce(nullif(effective_quantity, 0), quantity)', 'effective_price')} as content
        from fills where source = $1::text and executed_at >= lower(during) and executed_at < upper(during) offset 0) f
      where (f.content in (select unnest($5::text[]))) is true and (s.accounts is null or f.account_id = any (s.accounts))
        and not (f.execution_id like 'adopted-%' and f.effective_quantity = 0)
        and (f.execution_id in (select unnest($6::text[]))
             or (select true from statement_trades t
                 where t.source = $1::text and t.execution_id = f.execution_id and t.statement_id = $2::bigint limit 1) is null)
      order by f.executed_at, f.execution_id limit ${MAX_CANDIDATES}`,
    values: [
      ...[source, id, windows.map(([fromMs]) => fromMs), windows.map(([, beforeMs]) => beforeMs)],
      ...[
        trades.map(({ content }) => content),
        trades.flatMap(({ executionId }) => executionId ?? []),
        PRECISION_MS,
        trades.some(({ execId }) => execId !== null),
      ],
    ],
  });
}

interface Change {
  readonly id: string;
  readonly before: string | null;
  readonly executionId: string;
  readonly symbol: string | undefined;
  readonly atMs: number | undefined;
}

async function assignIds(
  connection: PoolClient,
  { id, source }: StatementKey,
  changes: readonly Change[],
): Promise<void> {
  await connection.query({
    text: `
      delete from statement_trades
      where cardinality($3::text[]) > 0 and source = $1::text and statement_id = $2::bigint and execution_id = any ($3::text[])`,
    values: [source, id, changes.flatMap(({ before }) => before ?? [])],
  });
  await connection.query({
    text: `
      with assigned as (
        update content_trades t set execution_id = c."executionId"
        from json_to_recordset($1::json) as c (id bigint, "executionId" text, symbol text, "atMs" float8) where t.id = c.id
        returning source, statement_id, execution_id, account_id, client_order_id, coalesce(c.symbol, t.symbol), side, quantity,
                  price, busted, coalesce(to_timestamp(c."atMs" / 1000), executed_at), fees
      )
      insert into statement_trades
        (source, statement_id, execution_id, account_id, client_order_id, symbol, side, quantity, price, busted, executed_at, fees)
      select * from assigned`,
    values: [JSON.stringify(changes)],
  });
}
