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
