import type { UnrealisedProfit } from '../../contracts/market-api';
import { allRows, type Queryable } from '../pool';
import type { PositionPage } from './positions';

export type OpenPosition = Pick<
  UnrealisedProfit,
  'symbol' | 'quantity' | 'averagePrice' | 'multiplier' | 'currency'
>;

/** Lists an account's positions that aren't flat, by symbol, with the terms that value them. */
export function listOpenPositions(queryable: Queryable, page: PositionPage): Promise<OpenPosition[]> {
  return allRows<OpenPosition>(queryable, {
    text: `
      select p.symbol as "symbol", trim_scale(p.quantity)::text as "quantity",
             trim_scale(p.average_price)::text as "averagePrice",
             trim_scale(coalesce(t.multiplier, 1))::text as "multiplier", coalesce(i.quote_currency, t.quote_currency) as "currency"
      from positions p
      left join instrument_terms t on t.symbol = p.symbol
      left join instruments i on i.symbol = p.symbol
      where p.account_id = $1::text and p.quantity <> 0 and ($2::text is null or p.symbol > $2::text)
      order by p.symbol limit $3::integer`,
    values: [page.accountId, page.afterSymbol ?? null, page.limit],
  });
}
