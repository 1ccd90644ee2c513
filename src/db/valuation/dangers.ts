import type { PriceSnapshot } from '../../domain/margin/valuation';
import type { MoneyEntry } from '../../domain/money';
import { planByKey } from '../../platform/postgres-pool';
import { isOpen } from '../order-status';
import { allRows, type PoolClient } from '../pool';
import type { PriceViews } from './price-views';

/** Values accounts as a change would leave them. It takes no lock. */

export const PAGE_SIZE = 1_000;

/** Compiling a valuation takes longer than running it, and the statistics of a new table can make it scan for each account. */
export const PLAN_FOR_PAGES = 'set local jit = off; set local enable_seqscan = off';

export type DueAmount = Pick<MoneyEntry, 'accountId' | 'currency' | 'amount'>;

/** What a valuation takes in the place of what is stored. */
export interface Assumed<Prices = PriceViews> {
  readonly prices: Prices;
  readonly draft?: object | undefined;
  /** Instead of `draft`: the plan and the terms of each account. */
  readonly changes?: ReadonlyMap<string, object>;
  /** Finds the amounts that will be posted for some accounts. */
  readonly findDue?: (accountIds: readonly string[]) => Promise<readonly DueAmount[]>;
}

export interface Troubled {
  readonly accountId: string;
  /** True if it would be closed out. */
  readonly fails: boolean;
  /** True if its equity doesn't cover its open orders, which a close-out then cancels. */
  readonly losesOrders: boolean;
  /** What it can't be valued without. */
  readonly missing: string | null;
  readonly isFlat: boolean;
}

const HAS_ORDERS = `exists (select from orders o where o.account_id = given.id and ${isOpen('o')} offset 0)`;

/** The accounts $1 that have anything to value, each with the draft for its change in $3. It keeps the rates that it leaves out. */
const OWN_DRAFTS = `(
  select id, jsonb_build_object('accountId', id, 'symbol', '', 'marginRate', margin_rate, 'minMarginRate', min_margin_rate)
             || ($3::jsonb -> (place::integer - 1)) as own_draft
  from unnest($1::text[]) with ordinality given (id, place)
  left join lateral (select margin_rate, min_margin_rate from trading_rules where account_id = id and symbol = '' offset 0) r on true
  where exists (select from positions where account_id = id and quantity <> 0 offset 0) or ${HAS_ORDERS} or exists (
    select from balances
    where account_id = id and balance <> 0 and currency <> $3::jsonb -> (place::integer - 1) ->> 'margin' offset 0)
  offset 0) given`;

/** The sum of an account's amounts in $4, in its margin currency. */
const DUE = `
  select coalesce(sum(nullif(exchanged(d.amount, 'price', x.divides, x.low, x.high, x.drift), 'NaN')), 0) as amount
  from jsonb_to_recordset($4::jsonb) d ("accountId" text, currency text, amount numeric),
       exchange_rate(d.currency, r.margin_currency, $2::jsonb) x
  where d."accountId" = id`;

/** At prices without a band and without doubt, the best case differs only if the figures are unknown. */
const valuationOf = (source: string, assumed: string): string => `
  select id as "accountId", case when v.equity is null then v.missing end as "missing", v.is_flat as "isFlat",
         (not v.is_flat and best.equity + due.amount < best.maintenance_margin) is true as "fails",
         (best.used_maintenance > greatest(best.equity + due.amount, best.maintenance_margin)) is true as "losesOrders"
  from ${source}, lateral (
    select close_out, margin_currency, close_out is true and ${HAS_ORDERS} as has_orders
    from margin_rules(${assumed}) where account_id = id and symbol = '' and margin_currency is not null offset 0
  ) r, lateral (${DUE}) due, lateral (select * from value_account(id, false, prices => $2::jsonb, draft => ${assumed}) offset 0) v
  left join lateral (
    select * from (select * from value_account(id, r.has_orders, valued => 'best', prices => $2::jsonb, draft => ${assumed}) offset 0) b
    where r.close_out and (r.has_orders or (v.equity + due.amount >= v.maintenance_margin) is not true) offset 0) best on true
  order by id`;

/** Planning a valuation takes far longer than running it for a few accounts, so a connection does that once. */
const WITH_ONE_DRAFT = {
  name: 'value-with-draft',
  text: valuationOf('unnest($1::text[]) given (id)', '$3::jsonb'),
};
const WITH_OWN_DRAFTS = { name: 'value-with-own-drafts', text: valuationOf(OWN_DRAFTS, 'own_draft') };

export async function listTroubled(
  connection: PoolClient,
  ids: readonly string[],
  { prices, draft, changes, findDue }: Assumed<PriceSnapshot>,
): Promise<Troubled[]> {
  const drafts = changes === undefined ? draft : JSON.stringify(ids.map((id) => changes.get(id)));
  await connection.query(PLAN_FOR_PAGES);
  const due = (await findDue?.(ids)) ?? [];
  await connection.query(planByKey('local'));
  const rows = await allRows<Troubled>(connection, {
    ...(changes === undefined ? WITH_ONE_DRAFT : WITH_OWN_DRAFTS),
    values: [ids, prices, drafts, JSON.stringify(due)],
  });
  // The best plans of the change's other statements can depend on their parameters.
  await connection.query('set local plan_cache_mode = default');
  return rows.filter(({ fails, losesOrders, missing }) => fails || losesOrders || missing !== null);
}
