import { assert } from '../../domain/assert';
import type { ValuedAccount } from '../../domain/margin/level';
import { ARE_BOOKS_COMPLETE } from '../books';
import { isOpen } from '../order-status';
import { firstRow, type Queryable } from '../pool';
import { accountsToRetry, failedAccounts } from '../task-failures';

/** Finds and values the margin accounts whose level can have changed. Neither statement takes a lock. */

/** Each cause has its own share of a turn, so that none keeps another waiting. A price that has moved gets the largest. */
const MAX_MOVED = 2_000;
const MAX_OTHERS = 250;
const MAX_MARKS_OF_ACCOUNT = 1_000;
const MAX_RETRIED = 25;

/** An account that has failed stays due, and would take the place of another one in each turn. */
const IS_SOUND = `account_id not in (${failedAccounts('margin_levels')})`;

/** SQL for the first corridors of each row `w` that meet a condition, with their places. */
const corridors = (condition: string, order: string, limit: number): string => `
  select c.* from watched w, lateral (
    select account_id, row_number() over () as place from (
      select account_id from margin_corridors c where (c.symbol, c.basis) = (w.symbol, w.basis) and ${condition} and ${IS_SOUND}
      order by ${order} limit ${limit}) nearest) c`;

const LIST_DUE = `
  with recursive kinds as (
    (select symbol, basis from margin_corridors where symbol >= '' order by symbol, basis limit 1)
    union all
    select next.* from kinds k, lateral (
      select symbol, basis from margin_corridors c where (c.symbol, c.basis) > (k.symbol, k.basis) order by symbol, basis limit 1) next
  ), now as materialized (
    select price_snapshot(array(select distinct symbol from kinds)) as prices, ${ARE_BOOKS_COMPLETE} as is_complete
  ), bases as materialized (
    select jsonb_object_agg(b.symbol, b) as by_symbol from now, margin_bases(prices, is_complete) b
  ), watched as materialized (
    select symbol, basis, (by_symbol -> symbol ->> 'price')::numeric as price, (by_symbol -> symbol -> 'basis')::bigint <> basis as is_outdated
    from kinds, bases
  )
  select array(select account_id from (${corridors('c.low > w.price', 'c.low desc', MAX_MOVED)}
                                       union all ${corridors('c.high < w.price', 'c.high', MAX_MOVED)}) c
               group by account_id order by min(place) limit ${MAX_MOVED}) as "moved",
         array(select account_id from (${corridors('w.is_outdated', 'c.high', MAX_OTHERS)}) c
               group by account_id order by min(place) limit ${MAX_OTHERS}) as "outdated",
         array((select account_id from margin_marks where id > 0 and ${IS_SOUND} order by id desc limit ${MAX_OTHERS / 2})
               union all (select account_id from margin_marks where id > 0 and ${IS_SOUND} order by id limit ${MAX_OTHERS / 2})) as "marked",
         array(select account_id from margin_levels where slack = 0 and due_at is not null and ${IS_SOUND}
               order by due_at limit ${MAX_OTHERS}) as "tight",
         array(select account_id from margin_levels where slack > 0 and due_at <= now() and ${IS_SOUND}
               order by due_at limit ${MAX_OTHERS}) as "old",
         array(${accountsToRetry('margin_levels', MAX_RETRIED)}) as "retried"`;

type Cause = 'moved' | 'outdated' | 'marked' | 'tight' | 'old' | 'retried';

/** Lists the accounts for one turn, the most urgent first. Those without slack are always due, so `hasMore` doesn't count them. */
export async function listDueAccounts(
  queryable: Queryable,
): Promise<{ readonly accountIds: string[]; readonly retried: string[]; readonly hasMore: boolean }> {
  const row = await firstRow<Record<Cause, string[]>>(queryable, {
    name: 'list-due-margin-accounts',
    text: LIST_DUE,
  });
  assert(row !== undefined, 'it selects one row');
  const { moved, outdated, marked, tight, old, retried } = row;
  return {
    accountIds: [...new Set([...moved, ...tight, ...marked, ...outdated, ...old])],
    retried,
    hasMore:
      retried.length === MAX_RETRIED ||
      moved.length === MAX_MOVED ||
      [outdated, marked, old].some(({ length }) => length === MAX_OTHERS),
  };
}

/** SQL for the sort key of a row of `value_account`. Without positions, an account that owes money comes first, and the others last. */
export const coverOf = (v: string): string => `
  case when ${v}.maintenance_margin > 0 then round(${v}.equity / ${v}.maintenance_margin, 6) when ${v}.equity < 0 then '-Infinity' end`;

const figuresOf = (v: string): string => `
  case when ${v}.initial_margin is not null then json_build_object(
    'equity', trim_scale(${v}.equity)::text, 'initialMargin', trim_scale(${v}.initial_margin)::text,
    'maintenanceMargin', trim_scale(${v}.maintenance_margin)::text, 'usedMaintenance', ${v}.used_maintenance::text,
    'exposure', (ceil(${v}.exposure * 10000) * 0.0001)::text) end`;

const HAS_UNCONVERTED_BALANCE = `exists (
  select from balances k where k.account_id = a.account_id and k.currency <> a.margin_currency
    and not exists (select from exchange_rate(k.currency, a.margin_currency, prices) offset 0))`;

/**
 * A position that is larger than the account's average gets a narrower corridor, down to a quarter. After a gap, the corridors that
 * it has left furthest behind are then those of the levels that change.
 */
const NARROWING = `(
  select json_object_agg(symbol, round(greatest(average / size, 0.25), 2)::text) from (
    select symbol, size, avg(size) over () as average from (
      select p.symbol, abs(p.quantity * (prices -> p.symbol ->> 'lastPrice')::numeric) * t.multiplier
                       * case when x.divides then 1 / x.price else x.price end as size
      from positions p, lateral (select multiplier, quote_currency from instrument_terms where symbol = p.symbol offset 0) t,
           lateral (select price, divides from exchange_rate(t.quote_currency, a.margin_currency, prices) offset 0) x
      where p.account_id = a.account_id and p.quantity <> 0 offset 0) sized) compared
  where size > average)`;

/**
 * SQL for `prices` with bands of a given width around each price, and without the fills that are newer. Figures at these change only
 * with a price or its basis, so corridors can watch them. A price that meets `keepsBand` stays as it is.
 */
const withSpread = (spread: string, keepsBand = 'false'): string => `(
  select jsonb_object_agg(key, case when last is null or ${keepsBand} then value else
           value - 'readAt' || jsonb_build_object('low', (last - half)::text, 'high', (last + half)::text) end)
  from jsonb_each(prices), lateral (select (value ->> 'lastPrice')::numeric as last, coalesce(${spread} * 0.5, 0) as half) band)`;

/** The band of a suspect price lies on one side of it. Its `wideSpread` changes when it grows. */
const WIDE_PRICES = withSpread(`(value ->> 'wideSpread')::numeric`, `value ?& '{isSuspect,wideSpread}'`);

const DOUBTS = `(
  select jsonb_object_agg(key, case when value -> 'isDoubtful' = 'true' then 'the doubtful price of ' else 'the spread of ' end || key)
  from jsonb_each(prices) where value -> 'isDoubtful' = 'true' or value ? 'wideSpread')`;

/** Each best case is at least as good as the one before it, so it is only calculated if that one leaves a margin uncovered. */
const VALUE_PAGE = `
  with accounts as materialized (
    select a.account_id, r.margin_currency, array(select * from valued_symbols(a.account_id)) as symbols,
           case when r.close_out and (select true from orders o where o.account_id = a.account_id and ${isOpen('o')} limit 1)
             then exists (select from adding_orders(a.account_id, false, null, 'best', null) where is_open) else false end as has_orders
    from unnest($1::text[]) a (account_id)
    left join lateral (select * from trading_rules r where r.account_id = a.account_id and r.symbol = '' offset 0) r on true
  ), now as materialized (
    select prices, ${ARE_BOOKS_COMPLETE} as is_complete,
           ${withSpread('null')} as narrow_prices, ${WIDE_PRICES} as wide_prices, ${DOUBTS} as doubts
    from price_snapshot(array(select unnest(symbols) from accounts union select '')) prices
  )
  select (select json_object_agg(symbol, json_build_object('price', price::text, 'basis', basis::text))
          from margin_bases(prices, is_complete)) as "bases", (
    select json_agg(json_build_object(
      'accountId', a.account_id, 'currency', a.margin_currency, 'narrowing', ${NARROWING},
      'symbols', a.symbols || case when a.symbols = '{}' or v.equity is null or ${HAS_UNCONVERTED_BALANCE} then array[''] end,
      'marks', array(select id::text from margin_marks m where m.account_id = a.account_id limit ${MAX_MARKS_OF_ACCOUNT}),
      'before', json_build_object('level', coalesce(l.level, 'OK'), 'isNegative', l.is_negative is true, 'slack', l.slack::text),
      'areBooksComplete', is_complete and impossible_fill_of(a.account_id) is null,
      'isFlat', v.is_flat, 'atPrice', ${figuresOf('v')}, 'narrowBest', ${figuresOf('n')},
      'closable', ${figuresOf('c')}, 'doubts', array(select doubts ->> s from unnest(a.symbols) s where doubts ? s order by s),
      'best', ${figuresOf('b')}, 'cover', coalesce(${coverOf('v')}, ${coverOf('b')})::text))
    from accounts a
    left join lateral (select * from margin_levels l where l.account_id = a.account_id offset 0) l on true
    cross join lateral (select * from value_account(a.account_id, false, null, 'price', prices) offset 0) v
    left join lateral (
      select * from (select * from value_account(a.account_id, a.has_orders, null, 'best', narrow_prices) offset 0) n
      where is_complete and (a.has_orders or (v.equity >= v.initial_margin) is not true) offset 0) n on true
    left join lateral (
      select * from (select * from value_account(a.account_id, a.has_orders, null, 'best', prices) offset 0) b
      where n.equity < greatest(n.initial_margin, n.used_maintenance) offset 0) b on true
    left join lateral (
      select * from (select * from value_account(a.account_id, false, null, 'strict', wide_prices) offset 0) c
      where doubts ?| a.symbols and v.equity is not null and not v.is_flat offset 0) c on true
  ) as "accounts"
  from now`;

export interface DueAccount extends ValuedAccount {
  readonly accountId: string;
  /** Null if it has no margin any more. */
  readonly currency: string | null;
  readonly symbols: readonly string[];
  readonly narrowing: Readonly<Record<string, string>> | null;
  /** The marks whose changes the figures include. */
  readonly marks: readonly string[];
  readonly cover: string | null;
}

export interface ValuedPage {
  /** The rows of `margin_bases`, by symbol. */
  readonly bases: Readonly<Record<string, { readonly price: string | null; readonly basis: string }>>;
  readonly accounts: readonly DueAccount[];
}

/** Values accounts in one snapshot. Each price is read once, however many versions of its row a long transaction keeps. */
export async function valuePage(queryable: Queryable, accountIds: readonly string[]): Promise<ValuedPage> {
  const page = await firstRow<ValuedPage>(queryable, {
    name: 'value-margin-accounts',
    text: VALUE_PAGE,
    values: [accountIds],
  });
  assert(page !== undefined, 'it selects one row');
  return page;
}
