import type { PriceRange } from '../../domain/margin/certainty';
import { firstRow, type Queryable } from '../pool';

/** A split or a renaming hands on the earlier prices. Otherwise a feed that is wrong from its first quote would leave no true one. */

/** SQL for one end of all prices that a row of `margin_prices` remembers. */
function endOf(end: keyof PriceRange): string {
  const ends = ['recent', 'doubted', 'inherited'].map(
    (name) => `(history -> '${name}' ->> '${end}')::numeric`,
  );
  return `${end === 'low' ? 'least' : 'greatest'}(${ends.join(', ')})`;
}

/** Returns the prices that a symbol remembers, in the units after a split. */
export function findEarlierPrices(
  queryable: Queryable,
  symbol: string,
  ratio = '1:1',
): Promise<PriceRange | undefined> {
  const converted = (end: keyof PriceRange): string =>
    `trim_scale(round(${endOf(end)} * $3::numeric / $2::numeric, 18))::text`;
  return firstRow(queryable, {
    text: `
      select ${converted('low')} as "low", ${converted('high')} as "high" from stored_price($1::text)
      where ${endOf('low')} is not null`,
    values: [symbol, ...ratio.split(':')],
  });
}

/**
 * Adds earlier prices to a symbol, unless an operator's price has replaced them. A write costs the symbol a sample, and a renaming is booked
 * for each account, so it only writes what is new.
 */
export async function inheritPrices(
  queryable: Queryable,
  symbol: string,
  range: PriceRange | undefined,
): Promise<void> {
  if (range === undefined) return;
  await queryable.query({
    text: `
      insert into margin_prices as m (symbol, sampled_at, history)
      select symbol, now(), json_build_object(
        'readings', '[]'::json, 'sampledMs', floor(extract(epoch from now()) * 1000), 'inherited', json_build_object(
          'low', least($2::numeric, ${endOf('low')})::text, 'high', greatest($3::numeric, ${endOf('high')})::text))
      from (select $1::text as symbol) heir left join stored_price($1::text) using (symbol)
      where (source = 'operator' or ${endOf('low')} <= $2::numeric and ${endOf('high')} >= $3::numeric) is not true
      on conflict on constraint margin_prices_pkey do update
      set history = jsonb_set(coalesce(m.history, excluded.history)::jsonb, '{inherited}', excluded.history::jsonb -> 'inherited')::json
      where m.history is not null or m.price is null`,
    values: [symbol, range.low, range.high],
  });
}
