-- A trigger on the states of trading rules and venues. When one allows more than before, the mass cancels with `untilResumed` that
-- concern any of its orders stop taking new ones. Orders wait for the change, so each is accepted either before it or after it.
create or replace function limit_mass_cancels() returns trigger language plpgsql as $body$
declare
  states constant text[] := array['ACTIVE', 'REDUCE_ONLY', 'HALTED'];
  state_before text := coalesce(old.state, 'ACTIVE');
  resumed jsonb;
begin
  if tg_table_name = 'venues' then
    resumed := jsonb_build_object('venue', new.name);
  else
    resumed := jsonb_build_object('accountId', nullif(new.account_id, ''), 'symbol', nullif(new.symbol, ''));
    -- A new exception takes the place of a more general state, which may be a halt.
    if 'state' = any (new.exceptions) and ('state' = any (old.exceptions)) is not true then
      state_before := 'HALTED';
    end if;
  end if;
  if array_position(states, new.state) < array_position(states, state_before) then
    update mass_cancels m
    set scope = scope || jsonb_build_object(
      'acceptedBefore', to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'))
    where ended_at is null and scope @> '{"untilResumed": true}' and not scope ? 'acceptedBefore'
      and not exists (select from jsonb_each_text(resumed) r where r.value <> m.scope ->> r.key);
  end if;
  return null;
end
$body$;
