import type { AccountLimits } from '../../contracts/market-api';
import { assert } from '../../domain/assert';
import { firstRow, type Queryable } from '../pool';
import type { PositionKey } from '../positions/positions';

/**
 * Finds the limits that the next order is checked against. Which notional limit is the strictest depends on exchange rates, so
 * there is one for each currency.
 */
export async function findAccountLimits(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
): Promise<AccountLimits> {
  const row = await firstRow<AccountLimits & { terms: Pick<AccountLimits, 'marginRate' | 'commission'> }>(
    queryable,
    {
      text: `
      with matching as (
        select account_id, symbol, max_order_value, value_currency, exceptions from unnest(matching_rules($1::text, $2::text))
      )
      select $2::text as "symbol", state as "state", case when state <> 'ACTIVE' then state_reason end as "stateReason",
             trim_scale(max_order_quantity)::text as "maxOrderQuantity",
             array(select json_build_object('amount', trim_scale(min(r.max_order_value))::text, 'currency', r.value_currency)
                   from matching r
                   where r.max_order_value is not null and not exists (
                     select from matching e
                     where 'maxOrderValue' = any (e.exceptions) and (e.account_id, e.symbol) > (r.account_id, r.symbol))
                   group by r.value_currency order by r.value_currency) as "maxOrderValues",
             trim_scale(max_price_distance)::text as "maxPriceDistance",
             trim_scale(max_price_difference)::text as "maxPriceDifference",
             trim_scale(max_open_quantity)::text as "maxOpenQuantity", trim_scale(max_position)::text as "maxPosition",
             max_open_orders as "maxOpenOrders", max_open_orders_of_symbol as "maxOpenOrdersInSymbol",
             trim_scale(reserve_percent)::text as "reservePercent",
             jsonb_strip_nulls(jsonb_build_object(
               'marginRate', (select trim_scale(m.rate)::text from trading_rules r, margin_rates($1::text, $2::text) m
                              where r.account_id = $1::text and r.symbol = '' and r.margin_currency is not null),
               'commission', commission_terms($1::text, $2::text) - 'multiplier' - 'decimals')) as "terms"
      from combined_rule($1::text, $2::text, null, '{}')`,
      values: [accountId, symbol],
    },
  );
  assert(row !== undefined, 'combined_rule returns one row');
  const { terms, ...limits } = row;
  return { ...limits, ...terms };
}
