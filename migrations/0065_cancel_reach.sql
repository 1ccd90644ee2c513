-- Mass cancels that an operator withdraws or that stop with a halt, and cancels that a venue gets too early.

-- Up Migration

alter table mass_cancels add column withdrawn_by text;

comment on column mass_cancels.withdrawn_by is 'The operator who has ended the request before its orders had ended';

create table early_cancels (
  order_id     bigint      not null,
  attempt      integer     not null,
  sent_by      jsonb       not null,
  requested_at timestamptz not null default clock_timestamp(),
  constraint early_cancels_pkey primary key (order_id)
);

comment on table early_cancels is 'Cancels that were requested before the venue had answered their order or its replacement. One that the venue refuses is repeated after that answer';
comment on column early_cancels.attempt is 'The first attempt of the request';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on early_cancels to %s', grantee);
  end loop;
end
$$;

-- The open orders of an account that together can only reduce its positions, in sum and at their venues. Fills that are on their way
-- count first. Then each order is taken, the oldest first, if enough is left for it. The exits of groups are always taken: a group keeps
-- them within its position, although one is larger for a moment after a fill of the other.
create or replace function reducing_orders(account text) returns setof bigint language plpgsql stable as $body$
declare
  c record;
  used_in_sum numeric;
  used_at jsonb;
  used_there numeric;
begin
  for c in
    with committed as materialized (select order_id, is_open, symbol, side, venue, quantity from commitments(account)),
    held as materialized (
      select p.*, h.* from (select distinct symbol, side, venue from committed) p, held_against(account, p.symbol, p.side, p.venue) h)
    select o.id, (o.group_role in ('stopLoss', 'takeProfit')) is true as is_exit, k.venue, k.quantity, held.in_sum, held.there,
           row_number() over (partition by k.symbol, k.side order by o.id nulls first) as place
    from committed k join held using (symbol, side, venue)
    left join orders o on o.id = k.order_id and o.side = k.side and k.is_open
    where held.in_sum > 0
    order by k.symbol, k.side, place
  loop
    if c.place = 1 then
      used_in_sum := 0;
      used_at := '{}';
    end if;
    used_there := coalesce((used_at ->> c.venue)::numeric, 0) + c.quantity;
    if c.id is null or c.is_exit or used_in_sum + c.quantity <= c.in_sum and used_there <= c.there then
      used_in_sum := used_in_sum + c.quantity;
      used_at := used_at || jsonb_build_object(c.venue, used_there);
      if c.id is not null then
        return next c.id;
      end if;
    end if;
  end loop;
end
$body$;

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

create trigger trading_rules_limit_mass_cancels after insert or update on trading_rules
  for each row execute function limit_mass_cancels();
create trigger venues_limit_mass_cancels after update of state on venues
  for each row execute function limit_mass_cancels();
