import { decimal } from '../../domain/decimal';
import type { Side } from '../../domain/order';
import { checkedPrices, type Quote } from '../../domain/price';
import type { BrokenRule, OtherQuotes, UnquotedValue } from '../../domain/trading-rules';
import type { Route } from '../../domain/venue';
import { allRows, firstRow, type Queryable } from '../pool';

export interface IntendedOrder {
  readonly accountId: string;
  readonly symbol: string;
  readonly side: Side;
  /** Decimal text; undefined for a market order. */
  readonly limitPrice?: string | undefined;
}

/** Finds where a small order would go, and what it can close there. Undefined if there is only one venue, or none can take it. */
export function findRoute(
  queryable: Queryable,
  { accountId, symbol, side }: IntendedOrder,
): Promise<(Route & { readonly closable: string }) | undefined> {
  return firstRow(queryable, {
    text: `
      select route ->> 'venue' as "venue", route ->> 'routedBy' as "routedBy",
             trim_scale((route ->> 'closable')::numeric)::text as "closable"
      from route_order($1::text, $2::text, $3::text, null, false, null) as route where route ? 'venue'`,
    values: [accountId, symbol, side],
  });
}

/** The rule that refuses an order of more than `allowedQuantity`. */
export type TightestLimit = BrokenRule & { readonly allowedQuantity: string };

/** The quantities above those of the range before, up to `upTo`. All of them are routed alike. */
interface Range {
  /** Null for the last range. */
  readonly upTo: string | null;
  /** What refuses all of them or, if it has an `allowedQuantity`, those above it. */
  readonly limit: BrokenRule | UnquotedValue | null;
}

/**
 * Finds the quantity up to which an order is accepted, and what refuses a larger one. Undefined if nothing does.
 * @param findQuote finds the quote of another symbol, if a limit has another currency
 */
export async function findTightestLimit(
  queryable: Queryable,
  order: IntendedOrder,
  quote: Quote,
  findQuote: (symbol: string) => Promise<Quote | undefined>,
  otherQuotes: OtherQuotes = {},
): Promise<TightestLimit | undefined> {
  let accepted = '0';
  for (const { upTo, limit } of await listRanges(queryable, order, quote, otherQuotes)) {
    if (limit?.code === 'UNQUOTED') {
      const other = (await findQuote(limit.symbol)) ?? null;
      return findTightestLimit(queryable, order, quote, findQuote, { ...otherQuotes, [limit.symbol]: other });
    }
    const tightest = limit === null ? undefined : atLeast(accepted, limit);
    if (upTo === null || (tightest !== undefined && decimal(upTo).gt(tightest.allowedQuantity)))
      return tightest;
    accepted = upTo;
  }
  return undefined;
}

function atLeast(accepted: string, rule: BrokenRule): TightestLimit {
  const allowed = ('allowedQuantity' in rule ? rule.allowedQuantity : null) ?? '0';
  return { ...rule, allowedQuantity: decimal(allowed).gt(accepted) ? allowed : accepted };
}

/** The route of an order changes only at what it can close or is held at a venue, and the instrument ends the last range. */
function listRanges(
  queryable: Queryable,
  order: IntendedOrder,
  quote: Quote,
  otherQuotes: OtherQuotes,
): Promise<Range[]> {
  const { accountId, symbol, side } = order;
  const { price, quotePrice, unitValue, spread } = checkedPrices(side, order, quote);
  return allRows<Range>(queryable, {
    text: `
      with instrument as (
        select tradable_quantity(symbol, max_quantity) as most, jsonb_build_object(
                 'code', 'INVALID_FOR_SYMBOL', 'rule', 'maxQuantity', 'expected', trim_scale(max_quantity)::text) as refusal
        from instruments where symbol = $2::text and not is_sample
      ), ends (up_to) as (
        select unnest(array[
                 closable_quantity($1::text, $2::text, $3::text, venue, quantity, null, 0), tradable_quantity($2::text, abs(quantity))])
        from venue_quantities($1::text, $2::text)
        union select most from instrument
        union select 'Infinity'
      )
      select trim_scale(nullif(up_to, 'Infinity'))::text as "upTo",
             coalesce((select refusal from instrument where up_to > most), route -> 'refusal', check_order(
               $1::text, $2::text, $3::text, null, $4::numeric, $5::numeric, $6::numeric, quotes => $7::jsonb,
               closable => closable_beside_brackets($1::text, $2::text, $3::text, route), is_limit => true,
               terms => commission_terms($1::text, $2::text), spread => $8::numeric)) as "limit"
      from ends, route_order($1::text, $2::text, $3::text, up_to, false, null) as route
      where up_to > 0 order by up_to`,
    values: [accountId, symbol, side, price, quotePrice, unitValue, JSON.stringify(otherQuotes), spread],
  });
}
