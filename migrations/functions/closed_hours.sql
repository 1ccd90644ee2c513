-- Returns the rule that forbids to trade the symbol at this time, or nothing.
create or replace function closed_hours(traded text, moment timestamptz) returns table (rule text, expected text)
language sql stable as $body$
  select case when h.day is null or h.trading_hours is not null then 'tradingHours' else 'holiday' end,
         concat_ws(' ', case when h.day is null then i.trading_hours else h.trading_hours end,
                   'on ' || to_char(h.day, 'YYYY-MM-DD'), time_zone)
  from instruments i
  cross join lateral (select moment at time zone i.time_zone as local_time) clock
  cross join lateral (select extract(hour from local_time)::integer * 60 + extract(minute from local_time)::integer as minute) today
  left join holidays h on h.calendar = i.calendar and h.day = local_time::date
  where i.symbol = traded
    and not coalesce(h.open_minutes @> minute, i.open_minutes @> (extract(isodow from local_time)::integer * 1440 - 1440 + minute))
$body$;
