-- The share of some sources in a step of a renaming: what they held of the old symbol. Negative for the step that empties it.
create or replace function moved_quantity(feeds text[], step_number bigint, before_steps bigint[]) returns numeric
language sql stable as $body$
  with steps as (
    -- The steps of a renaming are numbered in the same order in both positions.
    select p.number, p.account_id, p.symbol, p.symbol = a.symbol as is_old,
           row_number() over (partition by p.symbol order by p.number) as turn
    from position_adjustments given join adjustments a on a.id = given.adjustment_id
    join position_adjustments p
      on p.account_id = a.account_id and p.symbol in (a.symbol, a.terms ->> 'newSymbol') and p.adjustment_id = a.id
    where given.number = step_number
  )
  select coalesce(sum(case when own.is_old then -1 else 1 end
                      * booked_quantity(feed, origin.account_id, origin.symbol, 'infinity', before_steps || origin.number)), 0)
  from steps own join steps origin on origin.turn = own.turn and origin.is_old, unnest(feeds) as feed
  where own.number = step_number and origin.number <> all (before_steps)
$body$;
