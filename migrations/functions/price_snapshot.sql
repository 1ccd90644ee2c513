-- The present prices of symbols, for valuations that must agree or that assume other prices. Decimals are text.
create or replace function price_snapshot(symbols text[]) returns jsonb language sql stable as $body$
  select coalesce(jsonb_object_agg(symbol, jsonb_build_object(
    'price', trim_scale(price)::text, 'lastPrice', trim_scale(last_price)::text, 'low', trim_scale(low)::text,
    'high', trim_scale(high)::text, 'lowMid', trim_scale(low_mid)::text, 'highMid', trim_scale(high_mid)::text,
    'bid', trim_scale(bid)::text, 'ask', trim_scale(ask)::text, 'isDoubtful', is_doubtful is not false,
    'drift', trim_scale(drift)::text) || jsonb_strip_nulls(jsonb_build_object(
    'isSuspect', nullif(is_suspect, false), 'recentLow', recent_low::text, 'recentHigh', recent_high::text, 'readAt', read_at,
    'isKept', nullif(is_kept, false), 'wideSpread', (select history ->> 'wideSpread' from stored_price(s.symbol))))), '{}')
  from unnest(symbols) s (symbol) left join lateral symbol_price(symbol) on true
$body$;
