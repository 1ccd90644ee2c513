import type { AccountMargin, MarginWarning, OrderCost, OrderCostQuery } from '../../contracts/margin';
import { assert } from '../../domain/assert';
import { allRows, firstRow, rfc3339, type Pool, type Queryable, type Statement } from '../pool';
import { inTransaction } from '../transaction';
import { coverOf } from './due-accounts';

/** SQL for the level of an account. `r` is its rule, `v` its value and `l` its stored level. */
const LEVEL = `
  case when r.margin_currency is null then null
       when l.level = 'CLOSE_OUT' and not l.is_unknown then l.level
       when l.is_unknown or v.equity is null and not v.is_flat then 'UNKNOWN' else coalesce(l.level, 'OK') end`;

const FAILURE = `(
  select min(format('the task %s fails: %s', task, cause)) from task_failures f
  where task in ('margin_levels', 'close_outs') and f.account_id = a.account_id and lapses_at > now())`;

/** SQL for a `MarginRow` of each `account_id` in `a`. */
const MARGINS = `
  select a.account_id as "accountId", v.currency as "currency", trim_scale(v.equity)::text as "equity",
         trim_scale(v.initial_margin)::text as "initialMargin", trim_scale(v.maintenance_margin)::text as "maintenanceMargin",
         trim_scale(v.used_margin)::text as "usedMargin", trim_scale(v.equity - v.used_margin)::text as "available",
         ${LEVEL} as "level", r.margin_currency is not null and r.close_out is true as "closeOut",
         case when v.currency is null then 'a balance' else v.missing end as "missing",
         coalesce(${FAILURE}, l.doubt, l.obstacle) as "obstacle"
  from a cross join lateral value_account(a.account_id, true) v
  left join trading_rules r on r.account_id = a.account_id and r.symbol = ''
  left join margin_levels l on l.account_id = a.account_id`;

type MarginRow = Omit<AccountMargin, 'missing' | 'obstacle'> & Record<'missing' | 'obstacle', string | null>;

export interface MarginFilter {
  /** Any account. Default: all margin accounts. */
  readonly accountId?: string | undefined;
  /** Several, separated by commas. */
  readonly accountIds?: string | undefined;
  readonly equity?: 'negative' | undefined;
}

/** Values an account now. One that Tekil doesn't know has no figures. */
export function findMargin(pool: Pool, accountId: string): Promise<AccountMargin> {
  return inTransaction(pool, (connection) => readMargin(connection, accountId), { readsByKey: true });
}

/** `findMargin` in a transaction that reads by key. */
export async function readMargin(connection: Queryable, accountId: string): Promise<AccountMargin> {
  const row = await firstRow<MarginRow>(connection, {
    name: 'find-margin',
    text: `with a as (select $1::text as account_id) ${MARGINS}`,
    values: [accountId],
  });
  assert(row !== undefined, 'every account has a value');
  return marginOf(row);
}

/** The most accounts that one statement values. */
const MAX_VALUED = 1_000;

const MARGIN_RULES =
  'select account_id, margin_currency from trading_rules where margin_currency is not null';

const BY_STORED_COVER = `
  with changed as materialized (
    select account_id, equity, ${coverOf('v')} as cover
    from (select distinct account_id from margin_marks limit ${MAX_VALUED}) m, lateral (select * from value_account(m.account_id, false) offset 0) v
    where equity is not null)
  select account_id as "id" from (${MARGIN_RULES}) r left join margin_levels l using (account_id) left join changed c using (account_id)
  where not $1::boolean or coalesce(c.equity < 0, is_negative)
  order by (is_unknown or level = 'CLOSE_OUT' or doubt is not null) is true desc,
           case when c.equity is null then l.cover else c.cover end, account_id
  offset $2::integer limit $3::integer`;

const BY_PRESENT_COVER = `
  select account_id as "id"
  from (${MARGIN_RULES} and $4::text is null union all select distinct unnest(string_to_array($4::text, ',')), null::text) r
  left join lateral (select * from margin_levels l where l.account_id = r.account_id offset 0) l using (account_id),
  lateral (select * from value_account(r.account_id, false) offset 0) v
  where not $1::boolean or coalesce(v.equity < 0, l.is_negative)
  order by (${LEVEL} in ('CLOSE_OUT', 'UNKNOWN') or l.doubt is not null) desc,
           case when v.equity is null then l.cover else ${coverOf('v')} end, account_id
  offset $2::integer limit $3::integer`;

/**
 * Lists accounts with their present figures, worst first. Without a `limit`, it lists all. If there are more than `MAX_VALUED`, their
 * last valuations decide the order and the filter, unless they have traded or moved money since then.
 */
export async function listMargins(
  pool: Pool,
  {
    accountId,
    accountIds,
    equity,
    offset = 0,
    limit,
  }: MarginFilter & { readonly offset?: number; readonly limit?: number },
): Promise<AccountMargin[]> {
  const named = accountId ?? accountIds;
  const values = [equity === 'negative', offset, limit];
  const areMany =
    named === undefined &&
    (await firstRow(pool, { text: `${MARGIN_RULES} offset ${MAX_VALUED} limit 1` })) !== undefined;
  const listed = await (areMany
    ? allRows<{ id: string }>(pool, { text: BY_STORED_COVER, values })
    : readByKey<{ id: string }>(pool, { text: BY_PRESENT_COVER, values: [...values, named] }));
  const rows: MarginRow[] = [];
  for (let start = 0; start < listed.length; start += MAX_VALUED) {
    const page = await readByKey<MarginRow>(pool, {
      text: `with a (account_id, place) as (select * from unnest($1::text[]) with ordinality) ${MARGINS} order by a.place`,
      values: [listed.slice(start, start + MAX_VALUED).map(({ id }) => id)],
    });
    rows.push(...page);
  }
  return rows.map(marginOf);
}

/** Counts the accounts that need a person, by their stored levels. Undefined if there is no margin account. */
export async function listMarginWarnings(queryable: Queryable): Promise<MarginWarning[] | undefined> {
  const row = await firstRow<{ warnings: MarginWarning[] }>(queryable, {
    text: `
      select coalesce(json_agg(w order by kind), '[]') as "warnings"
      from (
        select case when is_unknown then 'UNKNOWN' when level = 'CLOSE_OUT' then level else 'NEGATIVE' end as "kind", count(*) as "count",
               (array_agg(account_id order by cover, account_id))[:4] as "accountIds", ${rfc3339('min(troubled_since)')} as "oldestAt"
        from margin_levels where is_unknown or is_negative or level = 'CLOSE_OUT' group by 1
      ) w
      having exists (select from trading_rules where margin_currency is not null)`,
  });
  return row?.warnings;
}

/** Calculates what a new order would require and cost, like the margin check, without its lock. */
export async function findOrderCost(pool: Pool, order: OrderCostQuery): Promise<OrderCost> {
  const [row] = await readByKey<OrderCost>(pool, {
    name: 'find-order-cost',
    text: `
      with terms as materialized (select commission_terms($1::text, $2::text) as terms),
      c as (
        select terms ->> 'currency' as currency,
               case when $5::numeric is not null or (terms ->> 'percent')::numeric = 0
                 then pending_commission(terms, 0, $4::numeric, $5::numeric) end as amount
        from terms
      )
      select (
        select jsonb_build_object(
                 'currency', v.currency, 'required', trim_scale(required)::text, 'available', trim_scale(v.equity - v.used_margin)::text
               ) || jsonb_strip_nulls(jsonb_build_object('missing', case
                 when required is not null then v.missing
                 when o.currency is null then 'the margin rate of ' || $2::text
                 when margin = 'NaN' then o.missing
                 when c.amount is null then 'the price of the order'
                 else coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', c.currency, v.currency)) end))
        from trading_rules r cross join value_account($1::text, true) v
        left join order_margin($1::text, $2::text, $3::text, null) o on true
        left join lateral exchange_rate(c.currency, v.currency) x on true,
        lateral (select case when $4::numeric <= o.free then 0 else o.unit * ($4::numeric - o.free) end as margin) m,
        lateral (select nullif(margin + case when c.currency is null then 0 else converted(c.amount, x.price, x.divides) end, 'NaN')
                   as required) total
        where r.account_id = $1::text and r.symbol = '' and r.margin_currency is not null
      ) as "margin",
      case when c.currency is not null then jsonb_build_object('currency', c.currency, 'amount', trim_scale(c.amount)::text) end
        as "commission"
      from c`,
    values: [order.accountId, order.symbol, order.side, order.quantity, order.price],
  });
  assert(row !== undefined, 'every order has a cost');
  return row;
}

/** Valuing takes many look-ups by key. PostgreSQL would take longer to plan and compile them than to run them. */
function readByKey<Row extends object>(pool: Pool, statement: Statement): Promise<Row[]> {
  return inTransaction(pool, (connection) => allRows<Row>(connection, statement), { readsByKey: true });
}

function marginOf({ missing, obstacle, ...figures }: MarginRow): AccountMargin {
  return { ...figures, ...(missing === null ? {} : { missing }), ...(obstacle === null ? {} : { obstacle }) };
}
