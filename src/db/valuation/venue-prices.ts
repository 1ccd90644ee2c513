import { fillsCountFrom, type VenuePrice } from '../../domain/margin/jumps';
import { allRows, millisecondsOf, type Queryable } from '../pool';
import type { StoredSymbol } from './prices';

/** Fills are the second source of a price. The sampler reads them only for a symbol that has jumped, or is about to get its first price. */

/** Maximum number of a symbol's latest fills that can confirm its jump. */
const MAX_FILLS = 100;

/** True if the symbol `w` needs its fills. A doubtful first price matters only to a trailing stop. */
const NEEDS_FILLS = `not w."isFirst"
  or w.symbol in (select symbol from order_groups g where g.status in ('WAITING', 'OPEN') and g.request -> 'stopLoss' ? 'trailingDistance')`;

/** Only a possible price confirms a jump. Any fill puts a first price in doubt, because it may seem impossible only beside a wrong feed. */
const COUNTS = `f.effective_quantity > 0 and (w."isFirst" or not is_impossible_fill(f.source, f.execution_id))`;

/** Returns the fills that `followJumps` needs, the latest first. */
export async function findVenuePrices(
  queryable: Queryable,
  symbols: readonly StoredSymbol[],
): Promise<Map<string, VenuePrice[]>> {
  const wanted = symbols.flatMap(({ symbol, history, nowMs }) => {
    if (history.hasJumped === true)
      return [{ symbol, fromMs: fillsCountFrom(history, nowMs), isFirst: false }];
    const isFirst = history.steadyPrice === undefined && history.readings.length > 0;
    return isFirst ? [{ symbol, fromMs: 0, isFirst }] : [];
  });
  if (wanted.length === 0) return new Map();
  const rows = await allRows<{ symbol: string; fills: VenuePrice[] }>(queryable, {
    text: `
      select w.symbol as "symbol", json_agg(json_build_object(
               'price', f.effective_price::text, 'executedMs', ${millisecondsOf('f.executed_at')}) order by f.executed_at desc) as "fills"
      from (select symbol, "fromMs", "isFirst" from json_to_recordset($1::json) as w (symbol text, "fromMs" float8, "isFirst" boolean)
            where ${NEEDS_FILLS} offset 0) w, to_timestamp(w."fromMs" / 1000) since, lateral (
        select effective_price, executed_at from fills f
        -- A venue's clock may be ahead.
        where f.symbol collate "C" = w.symbol and f.executed_at > since and f.booked_at > since and ${COUNTS}
        order by f.executed_at desc limit ${MAX_FILLS}) f
      group by w.symbol`,
    values: [JSON.stringify(wanted)],
  });
  return new Map(rows.map(({ symbol, fills }) => [symbol, fills]));
}
