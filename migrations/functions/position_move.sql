-- A `Move` of src/domain/order-groups/shares.ts.
create or replace function position_move(change numeric, group_id text, claim numeric, origin text, is_bust boolean) returns json
language sql stable as $body$
  select json_strip_nulls(json_build_object(
    'change', trim_scale(change)::text, 'groupId', group_id, 'claim', trim_scale(claim)::text, 'origin', origin,
    'isBust', nullif(is_bust, false)))
$body$;
