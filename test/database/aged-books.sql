-- Copies all that one account has done to other accounts and earlier hours. Only for a database that you will throw away: it needs a
-- superuser, and skips triggers. The template's ids contain TOKEN, and it ends without a position if an account gets several copies.

create schema if not exists age;
-- One row for each copy. `k` counts the copies of an account from 0, and `n` all copies, both in the order of time.
create unlogged table if not exists age.copies (account text, hours integer, k bigint, n bigint, token text);

-- Copies the rows `t` of a table once for each row `c` of age.copies. `own` has the expressions of special columns.
create or replace function age.copy_rows(template text, name regclass, own jsonb default '{}', filter text default null,
                                         joins text default '', days integer default 100000) returns void language plpgsql as $body$
declare
  hour timestamptz := (select date_trunc('hour', min(accepted_at)) from orders where account_id = template);
  stamp constant text := 'YYYY-MM-DD"T"HH24';
  columns text;
  copied text;
begin
  select string_agg(quote_ident(attname), ', '), string_agg(coalesce(own ->> attname, case
           when type = 'timestamp with time zone' then format('t.%I - c.hours * interval ''1 hour''', attname)
           when type in ('json', 'jsonb') then format('replace(replace(%s, %L, c.hour), %L, c.next_hour)::%s',
             renamed, to_char(hour, stamp), to_char(hour + '1 hour', stamp), type)
           when attname like '%\_id' and type = 'text' or attname in ('reference', 'subject', 'raw', 'sales', 'cancelled')
             then renamed || '::' || type
           else format('t.%I', attname) end), ', ')
  into columns, copied
  from pg_attribute, format_type(atttypid, null) type,
       format('replace(replace(t.%I::text, %L, c.account), ''TOKEN'', c.token)', attname, template) renamed
  where attrelid = name and attnum > 0 and not attisdropped and attidentity = '' and attgenerated = '';
  execute format(
    'with t as materialized (select *, row_number() over () as place, count(*) over () as total from (select * from %1$s where %2$s) s),
          c as materialized (
            select *, to_char($1 - hours * interval ''1 hour'', $2) as hour, to_char($1 - (hours - 1) * interval ''1 hour'', $2) as next_hour
            from age.copies where hours < 24 * $3 order by n)
     insert into %1$s (%3$s) select r.* from c, lateral (select %4$s from t %5$s offset 0) r',
    name, coalesce(filter, format('account_id = %L', template)), columns, copied, joins) using hour, stamp, days;
end
$body$;

create or replace procedure age.copy_account(template text) language plpgsql as $body$
declare
  own text := format('account_id = %L', template);
  -- `s` is the template's row, and `b` the account's before the copies.
  of_position text := 'join positions s using (account_id, symbol) left join positions b on (b.account_id, b.symbol) = (c.account, t.symbol)';
  of_balance text := 'join balances s using (account_id, currency) left join balances b on (b.account_id, b.currency) = (c.account, t.currency)';
  last_event bigint;
begin
  set local session_replication_role = replica;
  set local jit = off;
  set local timezone = 'UTC';
  update age.copies c set k = r.k, n = r.n, token = gen_random_uuid() from (
    select ctid as address, row_number() over (partition by account order by hours desc, ctid) - 1 as k,
           row_number() over (order by hours desc, ctid) - 1 as n from age.copies) r where c.ctid = r.address;
  analyze age.copies;

  perform age.copy_rows(template, 'orders', filter => own || ' order by id');
  perform age.copy_rows(template, 'order_groups');
  perform age.copy_rows(template, 'order_replacements');
  perform age.copy_rows(template, 'position_closes');
  perform age.copy_rows(template, 'idempotency_keys', days => 30);
  perform age.copy_rows(template, 'processed_events', filter => format('event_id like %L', template || ':%TOKEN%'), days => 30);
  last_event := (select max(number) from order_events);
  perform age.copy_rows(template, 'order_events', jsonb_build_object('number', last_event || ' + c.n * t.total + t.place'), own || ' order by number');
  perform age.copy_rows(template, 'fills',
    '{"position_sequence": "coalesce(b.last_sequence, 0) + c.k * s.last_sequence + t.position_sequence"}', joins => of_position);
  perform age.copy_rows(template, 'position_changes', '{
    "sequence": "coalesce(b.change_count, 0) + c.k * s.change_count + t.sequence",
    "realised_profit": "coalesce(b.realised_profit, 0) + c.k * s.realised_profit + t.realised_profit"}', joins => of_position);
  perform age.copy_rows(template, 'money_entries', '{
    "sequence": "coalesce(b.entry_count, 0) + c.k * s.entry_count + t.sequence",
    "balance": "coalesce(b.balance, 0) + c.k * s.balance + t.balance"}'
    || jsonb_build_object('number', (select max(number) from money_entries) || ' + c.n * t.total + t.sequence'), joins => of_balance);
  perform age.copy_rows(template, 'audit_log', '{"id": "md5(t.id || c.token)::uuid"}', format('id in (select audit_id from transfers where %s)', own));
  perform age.copy_rows(template, 'transfers', '{"audit_id": "md5(t.audit_id || c.token)::uuid"}');

  insert into positions as b (account_id, symbol, quantity, average_price, realised_profit, last_sequence, change_count, settled)
  select account, symbol, quantity, average_price, times * realised_profit, times * last_sequence, times * change_count, settled
  from positions, (select account, count(*) as times from age.copies group by 1) c where account_id = template
  on conflict (account_id, symbol) do update set realised_profit = b.realised_profit + excluded.realised_profit,
    last_sequence = b.last_sequence + excluded.last_sequence, change_count = b.change_count + excluded.change_count;
  update positions set settled = jsonb_set(settled, '{history,USD}', to_jsonb(trim_scale(round(realised_profit, 2))::text))
  where account_id in (select account from age.copies) and realised_profit <> 0;
  insert into position_checkpoints (account_id, symbol, position_sequence, quantity, average_price, realised_profit)
  select account_id, symbol, sequence, quantity, average_price, realised_profit from position_changes
  where sequence % 256 = 0 and account_id in (select account from age.copies) on conflict do nothing;
  insert into balances as b (account_id, currency, balance, fees, income, entry_count, updated_at, commissions)
  select account, currency, times * balance, times * fees, times * income, times * entry_count, now(), times * commissions
  from balances, (select account, count(*) as times from age.copies group by 1) c where account_id = template
  on conflict (account_id, currency) do update set balance = b.balance + excluded.balance, fees = b.fees + excluded.fees,
    entry_count = b.entry_count + excluded.entry_count, commissions = coalesce(b.commissions, 0) + excluded.commissions;
  -- The copied events count as published.
  update event_publication set last_number = (select max(number) from order_events);
  truncate age.copies;
end
$body$;
