-- Compares the positions of a source, adjustments included. The kind is null if both sides agree. A statement may show a spot
-- position before or after the fees that were paid in its base currency.
create or replace function compare_positions(feed text, accounts text[], symbols text[])
returns table (
  subject text, kind text, execution_id text, account_id text, client_order_id text, symbol text, theirs jsonb, ours jsonb
) language sql stable as $body$
  select 'position ' || account || ' ' || traded,
         case when p.quantity = booked then null
              when p.quantity <> booked + moved_in_kind(feed, account, traded, p.at) then 'POSITION' end,
         null::text, account, null::text, traded,
         jsonb_build_object('quantity', trim_scale(p.quantity)::text),
         jsonb_build_object('quantity', trim_scale(booked)::text)
  from unnest(accounts, symbols) as wanted (account, traded)
  left join lateral (
    select sp.* from statement_positions sp join statements st on st.id = sp.statement_id
    where sp.source = feed and sp.account_id = account and sp.symbol = traded and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) p on true
  left join lateral booked_quantity(feed, account, traded, p.at) as booked on true
$body$;
