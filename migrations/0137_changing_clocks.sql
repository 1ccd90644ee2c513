-- On the days when clocks change, a statement's local time can occur twice, and its date can have 23 or 25 hours.

-- Up Migration

alter table content_trades
  drop constraint content_trades_time_precision_check,
  add constraint content_trades_time_precision_check
    check (time_precision in ('second', 'minute', 'day', 'repeated_second', 'repeated_minute', 'short_day', 'long_day')) not valid;
