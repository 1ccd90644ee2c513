-- Returns null if an order only reduces the position, even if all other orders on its side are filled. Otherwise returns the facts of
-- the refusal. `closable` comes from route_order. The `new_quantity` of a `replaced_order` includes what is `filled`.
create or replace function check_reduce_only(
  account text, traded text, traded_side text, new_quantity numeric, closable numeric, replaced_order text default null,
  filled numeric default 0
) returns jsonb language plpgsql volatile as $body$
declare
  reducible numeric := least((account_figures(true, account, traded, traded_side, replaced_order, filled)).reducible, closable);
begin
  return case when new_quantity > reducible then jsonb_build_object(
    'code', 'REDUCE_ONLY', 'reason', 'this one is an exit or has reduceOnly, and the position is too small for it',
    'allowedQuantity', trim_scale(reducible)::text) end;
end
$body$;
