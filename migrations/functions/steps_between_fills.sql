-- What counts between two fills of a position, in its order and with the numbers of adjustments: adjustments, trades from before a
-- split that arrived after it, and the fills of orders from before a symbol change.
create or replace function steps_between_fills(account text, traded text, after bigint, up_to bigint)
returns table (
  position_sequence bigint, effective_at timestamptz, source text, quantity numeric, price numeric, is_trade boolean,
  new_units numeric, old_units numeric, lot_size numeric, step_number bigint, fill_sequence bigint
) language sql stable as $body$
  select s.position_sequence, s.effective_at, s.source, s.quantity, s.price, s.is_trade, s.new_units, s.old_units, s.lot_size,
         case when not s.is_fill then s.number end, case when s.is_fill then s.number end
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
