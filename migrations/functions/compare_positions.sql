-- Compares the positions of a source, adjustments included. The kind is null if both sides agree. A statement may show a spot
-- position before or after the fees that were paid in its base currency. The account `*` is the firm's at the venue: the sum of all.
create or replace function compare_positions(feed text, accounts text[], symbols text[])
returns table (
  subject text, kind text, execution_id text, account_id text, client_order_id text, symbol text, theirs jsonb, ours jsonb
) language sql stable as $body$
  select 'position ' || account || ' ' || traded,
         case when p.quantity = booked then null
              when p.quantity <> booked + case account
                when '*' then (select coalesce(sum(moved_in_kind(feed, h.account_id, traded, p.at)), 0)
                               from positions h join instrument_terms t using (symbol) where symbol = traded and t.settlement = 'spot')
                else moved_in_kind(feed, account, traded, p.at) end then 'POSITION' end,
         null::text, nullif(account, '*'), null::text, traded,
         jsonb_build_object('quantity', trim_scale(p.quantity)::text),
         jsonb_build_object('quantity', trim_scale(booked)::text)
  from unnest(accounts, symbols) as wanted (account, traded)
  left join lateral (
    select sp.* from statement_positions sp join statements st on st.id = sp.statement_id
    where sp.source = feed and sp.account_id = account and sp.symbol = traded and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) p on true
  left join lateral (
    select case account when '*' then clients_quantity(feed, traded, p.at) else booked_quantity(feed, account, traded, p.at) end as booked
    offset 0
  ) ours on true
$body$;
