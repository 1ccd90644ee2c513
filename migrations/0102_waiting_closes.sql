-- A close leaves the stop alone until its order can follow, and withholds what that order may have filled.

-- Up Migration

alter table position_closes
  add column stop_venues text[] not null default '{}',
  add column waits_at text[],
  add column is_settled boolean not null default true;
alter table position_closes alter column is_settled set default false;

comment on column position_closes.stop_venues is 'The venues at which a stop has to make room for it';
comment on column position_closes.waits_at is 'Those at which it leaves the stops alone so far. Null before its first round. Read it with waiting_venues';
comment on column position_closes.has_begun is 'True once a round has cancelled all orders that are in its way';
comment on column position_closes.is_settled is 'True once it has ended, and the total of each of its orders is known';

-- Indexes find the few that aren't settled. An operator who has marked such an order as seen has dealt with it.
update position_closes set is_settled = false where status = 'OPEN';
update position_closes c set is_settled = false
where account_id = any (array(select account_id from orders where attention is not null))
  and is_overdue and exists (
    select from orders o where o.account_id = c.account_id and o.client_order_id = any (c.sales) and o.attention is not null);

create table booking_heartbeats (
  venue   text        not null,
  beat_at timestamptz not null,
  constraint booking_heartbeats_pkey primary key (venue)
);

comment on table booking_heartbeats is 'When fill-bridge last found that a report of the venue would be booked promptly';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on booking_heartbeats to %s', grantee);
  end loop;
end
$$;

-- What orders on a side can close at a venue. Of a long spot position, that leaves out fees in the base currency, and with the cash check
-- whatever else the balance lacks. It also leaves out what an earlier close may have sold.
create or replace function held_to_close(account text, traded text, closing_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held numeric := (select coalesce(there, 0) from held_against(account, traded, closing_side, at_venue));
  withheld numeric := (
    select coalesce(sum(quantity), 0) from unsettled_sales(account, traded, closing_side) where has_close_ended and venue = at_venue);
begin
  if closing_side = 'buy' or not exists (select from instrument_terms where symbol = traded and settlement = 'spot') then
    return held - withheld;
  end if;
  return least(held - unbooked_fees_at(account, traded, at_venue), (
    select trunc(coalesce(b.balance, 0) / t.multiplier, 18)
    from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
    where t.symbol = traded and t.settlement = 'spot'
      and exists (select from trading_rules where account_id = account and funds = 'cash'))) - withheld;
end
$body$;

-- What closes take of a position at a venue: what their sales may still fill, and while they sell, at least what is unsold. A sale
-- that has ended without a total counts whole, also after its close has ended. `ordered` is the part that open sales have. A close from
-- a recovery never sells, and one that still waits takes nothing.
create or replace function reserved_for_closes(
  account text, traded text, held_side text, at_venue text, out reserved numeric, out ordered numeric
) language plpgsql stable as $body$
declare
  c position_closes;
  sales record;
begin
  reserved := 0;
  ordered := 0;
  if not exists (select from position_closes where account_id = account and (status = 'OPEN' or is_overdue and not is_settled)) then
    return;
  end if;
  select coalesce(sum(quantity), 0) into reserved
  from unsettled_sales(account, traded, case held_side when 'buy' then 'sell' else 'buy' end) where has_close_ended and venue = at_venue;
  for c in select * from position_closes where account_id = account and symbol = traded and status = 'OPEN' and side <> held_side loop
    select coalesce(sum(live_quantity(o)), 0) as live, sum(greatest(live_quantity(o), o.missing_quantity, (
             select u.quantity from unsettled_sales(account, traded, c.side) u where u.client_order_id = o.client_order_id))) as fillable
    into sales from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
    where coalesce(o.venue, 'main') = at_venue;
    ordered := ordered + sales.live;
    reserved := reserved + greatest(0, sales.fillable, case
      when c.reason is null and c.stored_in is not null and now() < c.lapses_at and at_venue <> all (waiting_venues(c)) then
      -- A bracket takes off the announced fills of its exits by itself, and held_for_exits those of other orders.
      unsold_quantity(c, at_venue) - (
        select coalesce(sum(missing_quantity), 0) from orders
        where account_id = account and missing_quantity is not null and symbol = traded and side = c.side
          and coalesce(venue, 'main') = at_venue and group_role in ('stopLoss', 'takeProfit'))
      - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) end);
  end loop;
end
$body$;

-- A venue's part of unbooked_fees. Each venue bears the fees that it has charged, as far as its holding goes. The rest falls to the
-- holdings in the order of their names. So the parts add up, and none changes when another venue sells all that it can.
create or replace function unbooked_fees_at(account text, traded text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  total numeric := unbooked_fees(account, traded, 'buy');
begin
  if total = 0 then
    return 0;
  end if;
  if not exists (select from venue_quantities(account, traded) where venue <> at_venue and quantity > 0) then
    return total;
  end if;
  return coalesce((
    with charged as (
      select coalesce(v.venue, 'main') as venue, sum(fee) as fees from (
        select e.source, round(-e.amount / t.multiplier, 18) as fee from instrument_terms t, money_entries e
        where t.symbol = traded and e.account_id = account and e.currency = t.base_currency and e.kind = 'FEE'
        union all
        select (select source from adjustments where id = s.adjustment_id), s.quantity from position_adjustments s
        where s.account_id = account and s.symbol = traded and s.adjustment_id like 'fees-in-kind-%'
      ) paid left join venue_sources v using (source) group by 1
    ), layers as (
      select venue, size, sum(size) over (order by layer, venue) - size as below
      from venue_quantities(account, traded) q left join charged using (venue), least(greatest(fees, 0), q.quantity) own,
      lateral (values (1, own), (2, q.quantity - own)) l (layer, size) where q.quantity > 0
    )
    select sum(least(size, total - below)) from layers where venue = at_venue and below < total), 0);
end
$body$;

-- The orders of closes that have ended without a total, and what each may have filled beyond its booked fills, in today's units.
-- The conditions are those of isUnfinished: an answer to a status request settles an order, and so does an operator's end.
create or replace function unsettled_sales(account text, traded text, closing_side text)
returns table (close_id text, has_close_ended boolean, client_order_id text, venue text, quantity numeric)
language plpgsql stable rows 1 as $body$
#variable_conflict use_column
begin
  return query
  select c.close_id, c.status <> 'OPEN', o.client_order_id, coalesce(o.venue, 'main'),
         counted_quantity(account, o.client_order_id, o.symbol, o.quantity - o.cumulative_quantity, o.accepted_at, o.updated_at)
  from position_closes c, unnest(c.sales) s (id),
  lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
  where c.account_id = account and c.side = closing_side and (c.status = 'OPEN' or c.is_overdue and not c.is_settled)
    and o.status in ('CANCELLED', 'EXPIRED') and o.quantity > o.cumulative_quantity and not o.venue_reports ? 'filledQuantity'
    and coalesce(o.venue_reports -> 'answers', '{}') - 'LIVE' = '{}'
    and o.venue_reports #>> '{ends,CANCELLED,reason}' is distinct from 'ended by an operator without a confirmation of the venue'
    -- Tekil gives this time to the end of an order that it never sent.
    and (o.venue_reports ? 'isKnown' or o.venue_reports @? '$.ends.*.at ? (@ != "1970-01-01T00:00:00Z")')
    and counted_symbol(account, o.client_order_id, o.symbol) = traded;
end
$body$;

-- What a close has yet to close at a venue, including what its sales may still fill. Every fill on its side since its acceptance counts,
-- of whichever order, so it never takes a later purchase in their place. Nor does it take what is to stay.
create or replace function unsold_quantity(c position_closes, at_venue text) returns numeric
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  since_sequence bigint := coalesce((
    select position_sequence from fills where account_id = c.account_id and symbol = c.symbol and booked_at < c.accepted_at
    order by position_sequence desc limit 1), -1);
  sold numeric;
begin
  select coalesce(sum(quantity), 0) into sold from (
    select o.venue, o.cumulative_quantity as quantity from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = c.account_id and client_order_id = s.id offset 0) o
    union all
    select o.venue, f.effective_quantity from fills f,
    lateral (select venue from orders where account_id = c.account_id and client_order_id = f.client_order_id offset 0) o
    where f.account_id = c.account_id and f.symbol = c.symbol and f.position_sequence > since_sequence and f.side = c.side
      -- A recovery books earlier fills again.
      and f.client_order_id <> all (c.sales) and (c.stored_in is not null or f.executed_at >= c.accepted_at)
      -- The late fill of an earlier close was withheld from this one.
      and not exists (
        select from position_closes e
        where e.account_id = c.account_id and e.close_id = split_part(f.client_order_id, ':', 2) and e.is_overdue
          and f.client_order_id = any (e.sales))
  ) filled where coalesce(venue, 'main') = at_venue;
  return greatest(0, (
    select least(h.quantity - sold, held_to_close(c.account_id, c.symbol, c.side, at_venue) - h.stays)
    from jsonb_to_recordset(c.holdings) h (venue text, quantity numeric, stays numeric) where h.venue = at_venue));
end
$body$;

-- The venues at which a close leaves the stops alone, and reserves nothing yet. A round of 0.8.0 ends that by setting has_begun, so a
-- close also goes on if only workers of that release run.
create or replace function waiting_venues(c position_closes) returns text[] language sql immutable as $body$
  select case when c.has_begun then '{}' else coalesce(c.waits_at, c.stop_venues) end
$body$;
