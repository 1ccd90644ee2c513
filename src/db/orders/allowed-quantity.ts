import type { Side } from '../../domain/order';
import { checkedPrices, type Quote } from '../../domain/price';
import type { BrokenRule, OtherQuotes, UnquotedValue } from '../../domain/trading-rules';
import type { Route } from '../../domain/venue';
import { firstRow, type Queryable } from '../pool';

export interface IntendedOrder {
  readonly accountId: string;
  readonly symbol: string;
  readonly side: Side;
  /** Decimal text; undefined for a market order. */
  readonly limitPrice?: string | undefined;
}

const ROUTING = 'route_order($1::text, $2::text, $3::text, null, false, null) as route';

/** Finds where a small order would go, and what it can close there. Undefined if there is only one venue, or none can take it. */
export function findRoute(
  queryable: Queryable,
  { accountId, symbol, side }: IntendedOrder,
): Promise<(Route & { readonly closable: string }) | undefined> {
  return firstRow(queryable, {
    text: `
      select route ->> 'venue' as "venue", route ->> 'routedBy' as "routedBy",
             trim_scale((route ->> 'closable')::numeric)::text as "closable"
      from ${ROUTING} where route ? 'venue'`,
    values: [accountId, symbol, side],
  });
}

/**
 * Finds what limits an order of any quantity most. Undefined if nothing does.
 * @param findQuote finds the quote of another symbol, if a limit has another currency
 */
export async function findTightestLimit(
  queryable: Queryable,
  order: IntendedOrder,
  quote: Quote,
  findQuote: (symbol: string) => Promise<Quote | undefined>,
  otherQuotes: OtherQuotes = {},
): Promise<BrokenRule | undefined> {
  const { accountId, symbol, side } = order;
  const { price, quotePrice, unitValue } = checkedPrices(side, order, quote);
  const row = await firstRow<{ limit: BrokenRule | UnquotedValue | null }>(queryable, {
    text: `
      select coalesce(route -> 'refusal', check_order(
               $1::text, $2::text, $3::text, null, $4::numeric, $5::numeric, $6::numeric, quotes => $7::jsonb,
               closable => (route ->> 'closable')::numeric)) as "limit"
      from ${ROUTING}`,
    values: [accountId, symbol, side, price, quotePrice, unitValue, JSON.stringify(otherQuotes)],
  });
  if (row?.limit?.code !== 'UNQUOTED') return row?.limit ?? undefined;
  const other = (await findQuote(row.limit.symbol)) ?? null;
  return findTightestLimit(queryable, order, quote, findQuote, { ...otherQuotes, [row.limit.symbol]: other });
}
