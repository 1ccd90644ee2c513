-- Fills follow a symbol change also when the old symbol is in use again, and each venue rounds a split. Processes of earlier versions
-- can work meanwhile: they read the new steps, but book a late trade by their own rules.

-- Up Migration

alter table fills add column counts_at timestamptz;
alter table position_adjustments add column counts_at timestamptz, add column venue_lot_size numeric check (venue_lot_size > 0);

comment on column fills.counts_after is 'For a trade from before a split that arrived after it, or of an order from before a symbol change: the fill that it follows';
comment on column fills.counts_at is 'Orders it among the steps that follow the same fill. Null: executed_at does';
comment on column position_adjustments.counts_at is 'Orders it among the steps that follow the same fill. Null: effective_at does';
comment on column position_adjustments.venue_lot_size is 'For a split with several venues, and the step with its rest: each venue rounds towards zero to a multiple';
comment on table position_adjustments is 'The steps of booked adjustments, each with its place among the fills. Those of a renaming and the rest of a split change with earlier trades';

-- The quantity of a position that the fills and adjustments of one source make up, as of a time. A quantity without a source counts
-- at `main`; splits and renamings count at every venue.
-- `before_steps` ends the sum before the first of these steps.
create or replace function booked_quantity(feed text, account text, traded text, at timestamptz, before_steps bigint[] default '{}')
returns numeric language plpgsql stable as $body$
declare
  further text[] := array(select source from venue_sources where venue <> 'main');
  total   numeric := 0;
  reached bigint := 0;
  step    record;
begin
  for step in
    select s.*, (select a.symbol from position_adjustments p join adjustments a on a.id = p.adjustment_id
                 where p.number = s.step_number and a.kind = 'RENAMING') as old_symbol,
           (select p.venue_lot_size from position_adjustments p where p.number = s.step_number) as venue_lot_size
    from steps_between_fills(account, traded, -1, 9223372036854775807) s where s.effective_at <= at
  loop
    total := total + filled_quantity(feed, account, traded, at, reached, step.position_sequence);
    reached := greatest(reached, step.position_sequence);
    if step.step_number = any (before_steps) then
      return total;
    elsif step.venue_lot_size is not null then
      -- The split step does it all, and its rest is the sum of what the venues have rounded. Unlike `/`, div never rounds up.
      total := coalesce(div(total * step.new_units, step.old_units * step.venue_lot_size) * step.venue_lot_size, total);
    elsif step.new_units is not null then
      total := trunc(total * step.new_units / step.old_units, 18);
    elsif step.lot_size is not null then
      total := total - mod(total, step.lot_size);
    elsif step.old_symbol is not null and feed = any (further) then
      total := case step.old_symbol when traded then 0 else total + moved_quantity(array[feed], step.step_number, before_steps) end;
    elsif coalesce(step.source = feed, feed <> all (further)) then
      total := total + step.quantity
        - case when step.old_symbol is null then 0 else moved_quantity(further, step.step_number, before_steps) end;
    end if;
  end loop;
  return total + filled_quantity(feed, account, traded, at, reached, null);
end
$body$;

-- The symbol in which the fills of an order count: the traded one, followed through the symbol changes since the order was accepted.
create or replace function counted_symbol(account text, own_order text, traded text) returns text language plpgsql stable as $body$
declare
  since timestamptz;
  renaming record;
begin
  loop
    select * into renaming from next_renaming(account, own_order, traded, since);
    exit when not found;
    traded := renaming.new_symbol;
    since := renaming.effective_at;
  end loop;
  return traded;
end
$body$;

-- The next symbol change that applies to an order: the first one of a symbol since the order was accepted, or since the change before.
-- Commitments and the booking of fills both follow it.
create or replace function next_renaming(account text, own_order text, traded text, since timestamptz)
returns table (id text, new_symbol text, effective_at timestamptz) language sql stable as $body$
  select r.id, r.new_symbol, r.effective_at from renamings(account) r
  where r.symbol = traded
    and r.effective_at > coalesce(since, (select accepted_at from orders where account_id = account and client_order_id = own_order))
  order by r.effective_at limit 1
$body$;

-- What counts between two fills of a position, in its order and with the numbers of adjustments: adjustments, trades from before a
-- split that arrived after it, and the fills of orders from before a symbol change.
create or replace function steps_between_fills(account text, traded text, after bigint, up_to bigint)
returns table (
  position_sequence bigint, effective_at timestamptz, source text, quantity numeric, price numeric, is_trade boolean,
  new_units numeric, old_units numeric, lot_size numeric, step_number bigint
) language sql stable as $body$
  select s.position_sequence, s.effective_at, s.source, s.quantity, s.price, s.is_trade, s.new_units, s.old_units, s.lot_size,
         case when not s.is_fill then s.number end
  from (
    select a.position_sequence, a.effective_at, false as is_fill, a.number, e.source, a.quantity, a.price, a.is_trade,
           a.new_units, a.old_units, a.lot_size, a.counts_at
    from position_adjustments a join adjustments e on e.id = a.adjustment_id
    where a.account_id = account and a.symbol = traded and a.position_sequence > after and a.position_sequence <= up_to
    union all
    select f.counts_after, f.executed_at, true, f.position_sequence, f.source,
           case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end, f.effective_price, true,
           null, null, null, f.counts_at
    from fills f
    where f.account_id = account and f.symbol = traded and f.counts_after > after and f.counts_after <= up_to
      and f.effective_quantity > 0
  ) s
  order by s.position_sequence, coalesce(s.counts_at, s.effective_at), s.is_fill, s.number
$body$;
