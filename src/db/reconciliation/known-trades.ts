import type { KnownTrade, VenueTrade } from '../../domain/exec-id-matching';
import { allRows, type Queryable } from '../pool';

/** Finds what the trades of a FIX venue's own file may mean. `offset 0` keeps each lookup on its index. */

export interface StatementKey {
  readonly id: string;
  readonly source: string;
}

/** How old a trade can be that a later file busts or corrects. A journal keeps an ended order as long. */
const AMENDED_DAYS = 90;

/** The fills of an order from before a renaming have the old symbol. */
export function contentOf(quantity: string, price: string): string {
  return `concat_ws(' ', own_symbol(source, symbol), side, trim_scale(${quantity}), trim_scale(${price}))`;
}

export function unixMs(column: string): string {
  return `floor(extract(epoch from ${column}) * 1000)::float8`;
}

/** The ExecIDs under which other statements have a fill. `$1` is the source, and `$2` the statement. */
export function statedExecIds(fill: string): string {
  return `array(
    select named from statement_trades t, lateral (
      select case when count(*) = 0 then substring(t.execution_id from '^\\d{8}:(.*)$')
                  else min(c.exec_id) filter (where not c.is_cancellation) end as named
      from (select * from content_trades where execution_id = t.execution_id offset 0) c where c.statement_id = t.statement_id) own
    where t.source = $1::text and t.execution_id = ${fill}.execution_id and t.statement_id <> $2::bigint and named is not null
      and (select withdrawal is null from statements where id = t.statement_id))`;
}

const FILL = `
  execution_id, account_id, client_order_id, symbol, executed_at, effective_quantity = 0 as busted,
  ${contentOf('coalesce(nullif(effective_quantity, 0), quantity)', 'effective_price')} as content`;

const KNOWN_TRADE = `
  k.execution_id as "executionId", k.account_id as "accountId", k.client_order_id as "clientOrderId", k.symbol as "symbol",
  k.content as "content", k.busted as "busted", ${unixMs('k.executed_at')} as "atMs", ${statedExecIds('k')} as "statedExecIds",
  array(select ${unixMs('t.executed_at')} from statement_trades t
        where t.source = $1::text and t.execution_id = k.execution_id and t.statement_id <> $2::bigint
          and (select withdrawal is null from statements where id = t.statement_id)) as "statedAtMs"`;

/** Leaves out a provisional fill that was replaced, and what other trades of the statement have. `$3` has the ids of these trades. */
const IS_FREE = `
  not (k.execution_id like 'adopted-%' and k.busted)
  and ((k.execution_id in (select unnest($3::text[]))) is true
       or (select true from statement_trades t
           where t.source = $1::text and t.execution_id = k.execution_id and t.statement_id = $2::bigint limit 1) is null)`;

type NamedTrade = Pick<VenueTrade, 'execId' | 'executionId' | 'atMs' | 'isCancellation'>;

/**
 * Finds the fills that have these ExecIDs around their days. A bust or correction can also name an earlier correction, or a trade of an
 * earlier statement whose fill has no ExecID or is missing.
 */
export function findByExecId(
  queryable: Queryable,
  { id, source }: StatementKey,
  trades: readonly NamedTrade[],
): Promise<(KnownTrade & { readonly execId: string })[]> {
  return allRows(queryable, {
    text: `
      with wanted as materialized (
        select distinct exec_id, (to_timestamp(at_ms / 1000) at time zone 'UTC')::date as day, is_amendment
        from unnest($4::text[], $5::float8[], $6::boolean[]) as w (exec_id, at_ms, is_amendment)
      ), dated as materialized (
        select distinct exec_id, is_amendment, to_char(day - back, 'YYYYMMDD:') || exec_id as id
        from wanted, generate_series(-1, case when is_amendment then ${AMENDED_DAYS} else 1 end) back
      ), named as materialized (
        select exec_id, id, null::bigint as earlier from dated
        union select exec_id, exec_id, null from wanted
        union select d.exec_id, a.root_execution_id, null from dated d, lateral (
          select root_execution_id from fill_amendments
          where source = $1::text and event_type = 'CORRECT' and execution_id = d.id offset 0) a
        where d.is_amendment
        union select w.exec_id, t.execution_id, t.id from wanted w, lateral (select * from content_trades where exec_id = w.exec_id offset 0) t
        where w.is_amendment and t.source = $1::text and t.statement_id <> $2::bigint and not t.is_cancellation
          and (select withdrawal is null from statements where id = t.statement_id)
      )
      select n.exec_id as "execId", ${KNOWN_TRADE}
      from named n, lateral (
        select ${FILL} from fills where source = $1::text and execution_id = n.id
        union all
        select execution_id, account_id, client_order_id, symbol, executed_at, busted, ${contentOf('quantity', 'price')}
        from content_trades where id = n.earlier and execution_id like 'content-%' offset 0) k
      where ${IS_FREE} order by k.executed_at, k.execution_id`,
    values: [
      ...[source, id, trades.flatMap(({ executionId }) => executionId ?? [])],
      ...[trades.map(({ execId }) => execId), trades.map(({ atMs }) => atMs)],
      trades.map(({ isCancellation }) => isCancellation === true),
    ],
  });
}

/** Finds the fills of the orders that these trades name, and those that they are compared with so far. */
export function findByOrder(
  queryable: Queryable,
  { id, source }: StatementKey,
  trades: readonly VenueTrade[],
): Promise<KnownTrade[]> {
  return allRows(queryable, {
    text: `
      select ${KNOWN_TRADE} from (
        select f.* from (select distinct * from unnest($4::text[], $5::text[])) as o (account, id), lateral (
          select source, ${FILL} from fills where account_id = o.account and client_order_id = o.id offset 0) f
        where f.source = $1::text
        union
        select f.* from unnest($3::text[]) id, lateral (
          select source, ${FILL} from fills where source = $1::text and execution_id = id offset 0) f) k
      where ${IS_FREE} order by k.executed_at, k.execution_id`,
    values: [
      ...[source, id, trades.flatMap(({ executionId }) => executionId ?? [])],
      ...[trades.map(({ accountId }) => accountId), trades.map(({ clientOrderId }) => clientOrderId)],
    ],
  });
}
