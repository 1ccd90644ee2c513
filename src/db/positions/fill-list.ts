import type { AccountFill, FillBody } from '../../contracts/fill-api';
import type { OrderKey } from '../../domain/order';
import { currencyOf, multiplierOf } from '../money/terms';
import { allRows, rfc3339, type Queryable } from '../pool';
import { outcomeColumn, outcomeJoins, readOutcomes, type OutcomeRow } from './fill-outcomes';

/** A fill's place in the list. */
export type FillPlace = Pick<FillBody, 'executedAt' | 'source' | 'executionId'>;

export interface FillFilter {
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
  readonly clientOrderId?: string | undefined;
  readonly from?: string | Date | undefined;
  readonly to?: string | Date | undefined;
  readonly bookedFrom?: Date | undefined;
  readonly bookedTo?: Date | undefined;
  readonly before?: FillPlace | undefined;
  readonly limit: number;
}

const commissionIn = (fill: string, amount: string): string =>
  `json_build_object('currency', ${fill}.commission_currency, 'amount', trim_scale(${amount})::text)`;

/** Read them with `withCharges`. */
export const fillColumns = (fill: string): string => `
  ${fill}.source as "source", ${fill}.execution_id as "executionId", ${fill}.client_order_id as "clientOrderId", ${fill}.symbol as "symbol",
  ${fill}.side as "side", trim_scale(${fill}.quantity)::text as "quantity", trim_scale(${fill}.price)::text as "price",
  trim_scale(${fill}.effective_quantity)::text as "effectiveQuantity",
  trim_scale(${fill}.effective_price)::text as "effectivePrice", ${fill}.amended_by as "amendedBy",
  ${rfc3339(`${fill}.executed_at`)} as "executedAt", ${rfc3339(`${fill}.booked_at`)} as "bookedAt",
  case when ${fill}.commission is not null then ${commissionIn(fill, `${fill}.commission`)} end as "commission"`;

const feeMovements = (fill: string): string => `current_movements paid
  where paid.source = ${fill}.source and paid.execution_id = ${fill}.execution_id and paid.account_id = ${fill}.account_id and paid.kind = 'FEE'`;

/** The sums of the movements `paid` by currency; null if there are none. */
const feesIn = (movements: string): string => `(
  select json_agg(fee order by currency) from (
    select paid.currency, trim_scale(sum(paid.amount))::text as amount from ${movements} group by paid.currency) fee)`;

export const feesOf = (fill: string): string => feesIn(feeMovements(fill));

type Charges = Pick<FillBody, 'fees' | 'commission'>;

/** A row with fees and a commission as a query returns them. */
export type ChargedRow<T> = Omit<T, keyof Charges> & {
  readonly [Name in keyof Charges]: Charges[Name] | null;
};

/** Leaves out the charges that a row doesn't have. */
export function withCharges<T>({
  fees,
  commission,
  ...row
}: ChargedRow<T>): Omit<ChargedRow<T>, keyof Charges> & Charges {
  return { ...row, ...(fees == null ? {} : { fees }), ...(commission == null ? {} : { commission }) };
}

const LATEST_FIRST = 'order by f.executed_at desc, f.source desc, f.execution_id desc limit $11::integer';

const MATCHING = `
  ($1::text is null or f.account_id = $1::text)
  and ($2::text is null or case when $1::text is null then f.symbol collate "C" = $2::text else f.symbol = $2::text end)
  and ($3::text is null or f.client_order_id = $3::text)
  and ($4::timestamptz is null or f.executed_at >= $4::timestamptz)
  and ($5::timestamptz is null or f.executed_at < $5::timestamptz)
  and ($6::timestamptz is null or f.booked_at >= $6::timestamptz)
  and ($7::timestamptz is null or f.booked_at < $7::timestamptz)
  and ($8::timestamptz is null
       or f.executed_at <= $8::timestamptz and (f.executed_at, f.source, f.execution_id) < ($8::timestamptz, $9::text, $10::text))
  ${LATEST_FIRST}`;

function valuesOf({ before, ...filter }: FillFilter): unknown[] {
  return [
    ...[filter.accountId, filter.symbol, filter.clientOrderId],
    ...[filter.from, filter.to, filter.bookedFrom, filter.bookedTo],
    ...[before?.executedAt, before?.source, before?.executionId, filter.limit],
  ];
}

/** Lists the fills of an account, the latest execution first. */
export async function listFills(
  queryable: Queryable,
  filter: FillFilter & { readonly accountId: string },
): Promise<FillBody[]> {
  const rows = await allRows<ChargedRow<FillBody> & OutcomeRow>(queryable, {
    text: `
      select ${fillColumns('f')}, ${feesOf('f')} as "fees", ${outcomeColumn('f')}
      from (select * from fills f where ${MATCHING}) f ${outcomeJoins('f')} ${LATEST_FIRST}`,
    values: valuesOf(filter),
  });
  return readOutcomes(rows).map(withCharges<FillBody>);
}

/** Lists fills with their account and notional, the latest execution first. */
export async function listAllFills(queryable: Queryable, filter: FillFilter): Promise<AccountFill[]> {
  // Fills are indexed by time within each account and within each source.
  const page =
    filter.accountId === undefined
      ? `with recursive ${SOURCES}
         select f.* from sources s, lateral (select * from fills f where f.source = s.source and ${MATCHING}) f ${LATEST_FIRST}`
      : `select * from fills f where ${MATCHING}`;
  const rows = await allRows<ChargedRow<AccountFill> & OutcomeRow>(queryable, {
    text: `
      select ${fillColumns('f')}, f.account_id as "accountId", ${currencyOf('f.symbol')} as "currency", ${feesOf('f')} as "fees",
             trim_scale(f.effective_quantity * f.effective_price * ${multiplierOf('f.symbol')})::text as "notional", ${outcomeColumn('f')}
      from (${page}) f ${outcomeJoins('f')} ${LATEST_FIRST}`,
    values: valuesOf(filter),
  });
  return readOutcomes(rows).map(withCharges<AccountFill>);
}

/** Adds to each order the fees and the commission of its fills, if they have any. */
export async function withOrderFees<Order extends OrderKey>(
  queryable: Queryable,
  orders: readonly Order[],
): Promise<(Order & Charges)[]> {
  const ofOrder = `
    fills f, lateral (select * from ${feeMovements('f')} offset 0) paid
    where f.account_id = o.account_id and f.client_order_id = o.client_order_id`;
  const rows = await allRows<ChargedRow<object>>(queryable, {
    text: `
      select ${feesIn(ofOrder)} as "fees",
             (select ${commissionIn('f', 'sum(f.commission)')} from fills f
              where f.account_id = o.account_id and f.client_order_id = o.client_order_id and f.commission is not null
              group by f.commission_currency) as "commission"
      from unnest($1::text[], $2::text[]) with ordinality as o (account_id, client_order_id, place) order by o.place`,
    values: [orders.map(({ accountId }) => accountId), orders.map(({ clientOrderId }) => clientOrderId)],
  });
  return orders.map((order, index) => ({ ...order, ...withCharges<object>(rows[index] ?? {}) }));
}

/** A part of `with recursive` that finds the sources of all fills, with one index entry for each. */
export const SOURCES = `
  all_sources (source) as (
    (select f.source from fills f order by f.source limit 1)
    union all
    select (select f.source from fills f where f.source > s.source order by f.source limit 1)
    from all_sources s where s.source is not null
  ), sources as (select source from all_sources where source is not null)`;

/** Lists the sources that have reported fills. */
export async function listSources(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ source: string }>(queryable, {
    text: `with recursive ${SOURCES} select source as "source" from sources order by source`,
  });
  return rows.map(({ source }) => source);
}

/** Finds the sources under which any of these executions is booked. */
export async function findSourcesOf(
  queryable: Queryable,
  executionIds: readonly string[],
): Promise<string[]> {
  const rows = await allRows<{ source: string }>(queryable, {
    text: `
      with recursive ${SOURCES}
      select s.source as "source" from sources s
      where exists (select from unnest($1::text[]) id join fills f on f.source = s.source and f.execution_id = id)
      order by s.source`,
    values: [executionIds],
  });
  return rows.map(({ source }) => source);
}
