-- A venue's own trade file: its ExecIDs, and the positions of the firm's account there.

-- Up Migration

alter table content_trades add column exec_id text;

comment on column content_trades.exec_id is 'The ExecID in the file of a FIX venue. It can repeat on another day';
comment on column statement_positions.account_id is '"*" for the omnibus account, which holds the positions of all clients';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant delete on statement_positions to %s', grantee);
  end loop;
end
$$;

-- The sum of `booked_quantity` over all accounts: what the firm's own account at the venue of a source should hold at a time. Most
-- positions have no adjustment, and their fills are added up at once.
create or replace function clients_quantity(feed text, traded text, at timestamptz) returns numeric language sql stable as $body$
  with adjusted as materialized (select distinct account_id from position_adjustments where symbol = traded)
  select (select coalesce(sum(booked_quantity(feed, account_id, traded, at)), 0) from adjusted)
       + (select coalesce(sum(case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end), 0)
          from fills f
          where f.source = feed and f.symbol collate "C" = traded and f.executed_at <= at
            and not exists (select from adjusted a where a.account_id = f.account_id))
$body$;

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
