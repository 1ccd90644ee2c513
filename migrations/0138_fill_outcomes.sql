-- A fill shows the P&L that it has realised. That is calculated when it is read; only the rate that converts it is stored.

-- Up Migration

alter table fills add column conversion jsonb;

comment on column fills.conversion is
  'The price that converted its quote currency into that of its account when it was booked. Only for display. Null if it needs none, or there was none';

-- The step as which the fill of an order from before a symbol change counts under the last new symbol. `followRenamings` has put each
-- move out of a symbol one microsecond after the arrival there, and has numbered the move into the next one after it.
-- A fill without `counts_at` isn't moved, and gets no row.
create or replace function moved_fill(account text, traded text, after bigint, arrives_at timestamptz)
returns table (symbol text, position_sequence bigint, step_number bigint) language plpgsql stable strict rows 1 as $body$
#variable_conflict use_column
begin
  return query
  with recursive arrivals (symbol, position_sequence, counts_at, number) as (
    select traded, after, arrives_at, 0::bigint
    union all
    select i.symbol, i.position_sequence, i.counts_at, i.number
    from arrivals s
    join position_adjustments o on (o.account_id, o.symbol, o.position_sequence) = (account, s.symbol, s.position_sequence)
      and o.counts_at = s.counts_at + interval '1 microsecond' and o.number > s.number
    join adjustments a on a.id = o.adjustment_id and a.kind = 'RENAMING' and a.symbol = o.symbol,
    lateral (select * from position_adjustments
             where account_id = account and symbol = a.terms ->> 'newSymbol' and adjustment_id = a.id and number > o.number
             order by number limit 1) i
  )
  select symbol, position_sequence, number from arrivals where number > 0 order by number desc limit 1;
end
$body$;

-- What changes a position after the fill `after`, up to another and what follows that one. `fills` is a text such as `7@10@1.1 8@-4@1.2`:
-- the number, quantity and price of each fill that counts in its own place. A plan that needs no sort reads them by their numbers.
create or replace function position_stretch(account text, traded text, after bigint, up_to bigint) returns json language plpgsql stable
set enable_sort = off set enable_seqscan = off set enable_bitmapscan = off set jit = off as $body$
begin
  return json_build_object(
    'fills', (
      select string_agg(concat_ws('@', position_sequence, trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end),
                                  trim_scale(effective_price)), ' ')
      from (select * from fills
            where account_id = account and symbol = traded and position_sequence > after and position_sequence <= up_to
            order by position_sequence offset 0) f
      where counts_after is null),
    'between', (
      select json_agg(json_build_object(
        'sequence', s.position_sequence::text, 'number', s.step_number::text, 'fill', s.fill_sequence::text,
        'quantity', trim_scale(s.quantity)::text, 'price', trim_scale(s.price)::text, 'isTrade', s.is_trade,
        'newUnits', trim_scale(s.new_units)::text, 'oldUnits', trim_scale(s.old_units)::text, 'lotSize', trim_scale(s.lot_size)::text))
      from steps_between_fills(account, traded, after, up_to) s));
end
$body$;

-- The `ProfitTerms` of a position. With `is_booking`, they have the present `conversion` into the account's currency, unless a fill needs
-- none or converts at its own price. A price that is in doubt converts nothing.
create or replace function profit_terms(account text, traded text, is_booking boolean) returns jsonb language plpgsql stable as $body$
declare
  terms record;
  conversion jsonb;
begin
  select coalesce(t.multiplier, 1) as multiplier, coalesce(i.quote_currency, t.quote_currency) as quote,
         coalesce(i.base_currency, t.base_currency) as base,
         (select r.margin_currency from trading_rules r where r.account_id = account and r.symbol = '') as own
  into terms
  from (select) one left join instrument_terms t on t.symbol = traded left join instruments i on i.symbol = traded;
  if is_booking and terms.own not in (terms.quote, terms.base) then
    select jsonb_build_object('from', terms.quote, 'into', terms.own, 'price', trim_scale(x.price)::text, 'divides', x.divides)
    into conversion
    from exchange_rate(terms.quote, terms.own) x, symbol_price(x.symbol) p
    where x.price is not null and p.is_suspect is not true;
  end if;
  return jsonb_strip_nulls(jsonb_build_object(
    'multiplier', trim_scale(terms.multiplier)::text, 'currency', terms.quote, 'baseCurrency', terms.base,
    'accountCurrency', terms.own, 'conversion', conversion));
end
$body$;

drop function if exists steps_between_fills;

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
