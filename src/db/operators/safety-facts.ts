import { assert } from '../../domain/assert';
import { UNCHECKED } from '../../domain/plans';
import type { Session } from '../../domain/safety/deployment';
import type { Market } from '../../domain/safety/market';
import type { TermFacts } from '../../domain/safety/terms';
import { TRADING_STATES } from '../../domain/trading-rules';
import { listWithoutTerms } from '../plans/without-terms';
import { allRows, firstRow, type Queryable } from '../pool';

/** The limit with which an installation begins. */
const DEFAULT_MAX_ORDER_QUANTITY = 100_000_000;

/**
 * Stored terms don't tell a close-out that was turned off from one that an earlier release never turned on. The request in the
 * audit log does. An account that follows its plan is left out, and one that differs from its plan has chosen.
 */
const WITHOUT_CLOSE_OUT = `
  select 'plan' as kind, name, exists (
           select from audit_log where action = 'change plan' and subject = name and input -> 'closeOut' = 'false') as "isChosen"
  from plans where terms ->> 'margin' is not null and terms -> 'closeOut' is distinct from 'true'
  union all
  select 'account', r.account_id, r.plan is not null or exists (
           select from unnest($1::text[]) as s (state) join audit_log on subject = r.account_id || ' all symbols ' || s.state
           where action = 'change trading rule' and input -> 'closeOut' = 'false' and not input ? 'plan')
  from trading_rules r left join plans p on p.name = r.plan
  where r.margin_currency is not null and r.close_out is not true and (r.plan is null or p.terms -> 'closeOut' = 'true')`;

const INSTRUMENTS = `
  select symbol, margin_rate is not null as "hasRate", trading_hours is not null as "hasHours", stop_orders is not null as "takesStops"
  from instruments i left join instrument_terms using (symbol) where not i.is_sample`;

const HELD_WITHOUT_RATE = `
  select distinct p.symbol
  from positions p join trading_rules r on r.account_id = p.account_id and r.margin_currency is not null
  where p.quantity <> 0 and not exists (select from instrument_terms t where t.symbol = p.symbol and t.margin_rate is not null)`;

export async function readTermFacts(queryable: Queryable): Promise<TermFacts> {
  const row = await firstRow<Omit<TermFacts, 'withoutTerms'>>(queryable, {
    text: `
      select g.default_plan as "defaultPlan", coalesce(g.state, 'ACTIVE') as "state", own.unchecked as "unchecked",
             own.margin or d.terms ->> 'margin' is not null as "usesMargin",
             own.cash or d.terms ->> 'funds' is not null as "usesCash",
             own.limits as "hasOwnLimits",
             array(select to_json(c) from (${WITHOUT_CLOSE_OUT}) c order by name) as "withoutCloseOut",
             array(select to_json(i) from (${INSTRUMENTS}) i order by symbol) as "instruments",
             array(${HELD_WITHOUT_RATE} order by 1) as "heldWithoutRate"
      from (
        select count(*) filter (where plan = $2::text and closed_at is null)::integer as unchecked,
               count(margin_currency) > 0 as margin, count(funds) > 0 as cash,
               count(*) filter (where account_id = '' and symbol = '' and (
                 max_order_quantity <> $3::numeric or coalesce(max_order_value, max_position, max_open_quantity) is not null)) > 0 as limits
        from trading_rules
      ) own
      left join trading_rules g on g.account_id = '' and g.symbol = ''
      left join plans d on d.name = g.default_plan`,
    values: [TRADING_STATES, UNCHECKED, DEFAULT_MAX_ORDER_QUANTITY],
  });
  assert(row !== undefined, 'it selects one row');
  return { ...row, withoutTerms: await listWithoutTerms(queryable) };
}

export function listMarkets(queryable: Queryable): Promise<Market[]> {
  return allRows<Market>(queryable, {
    text: `
      select symbol as "symbol", not exists (select from closed_hours(symbol, now())) as "isOpen"
      from instruments where not is_sample order by symbol`,
  });
}

/** Lists the processes and venue adapters that are connected to this database. Commands are left out. */
export function listSessions(queryable: Queryable): Promise<Session[]> {
  return allRows<Session>(queryable, {
    text: `
      select distinct substr(a.application_name, length('tekil ') + 1) as "program",
             coalesce(pg_has_role(a.usesysid, c.relowner, 'member'), false) and not (
               -- Only the owner can create and drop partitions.
               a.application_name = 'tekil order-worker'
               and exists (select from pg_partitioned_table where partrelid = to_regclass('public.processed_events'))
             ) as "isOwner"
      from pg_stat_activity a
      left join pg_class c on c.relname = 'orders' and c.relnamespace = 'public'::regnamespace
      where a.datname = current_database()
        and a.application_name ~ '^tekil (order-api|order-worker|fill-bridge|console|venue adapter (?!lock$|migrate$).+)$'`,
  });
}
