-- Nights: swaps and conversions at the end of each trading day.

-- Up Migration

create table swap_rates (
  plan          text        not null,
  symbol        text        not null,
  from_day      date        not null,
  long          numeric     not null,
  short         numeric     not null,
  point_size    numeric check (point_size > 0),
  days_per_year integer check (days_per_year > 0),
  triple_day    text,
  constraint swap_rates_pkey primary key (plan, symbol, from_day)
);

create index swap_rates_from_day on swap_rates (from_day);
create index swap_rates_symbol on swap_rates (symbol, from_day);

comment on table swap_rates is 'An empty plan or symbol means all';

create table nights (
  day     date        not null primary key,
  ends_at timestamptz not null
);

create index nights_ends_at on nights (ends_at);

create table night_symbols (
  day       date        not null references nights,
  symbol    text        not null,
  terms     jsonb       not null,
  converts  boolean     not null,
  price     numeric,
  source    text,
  priced_at timestamptz,
  constraint night_symbols_pkey primary key (day, symbol)
);

create index night_symbols_pairs on night_symbols (day) where converts;

comment on table night_symbols is 'The closing prices and the instruments'' terms with which a night is booked and revised';
comment on column night_symbols.converts is 'True if it is the pair of its two currencies';

create table night_revisions (
  number     bigint      not null generated always as identity primary key,
  from_day   date        not null,
  entry_id   uuid,
  failure    text,
  created_at timestamptz not null default now(),
  booked_to  text                 default ''
);

create index night_revisions_unbooked on night_revisions (number) where booked_to is not null;

comment on table night_revisions is 'Each new night, and each change of what nights are made of';
comment on column night_revisions.entry_id is 'Nothing is booked until this audit entry is published';
comment on column night_revisions.booked_to is 'The last account that the schedule has booked. Null once it has booked all';

create table night_marks (
  account_id  text   not null primary key,
  version     bigint not null,
  revision    bigint not null,
  changes     jsonb  not null,
  entries     jsonb  not null,
  waits       jsonb,
  missed_from date,
  missed_on   date
) with (fillfactor = 50);

create index night_marks_waiting on night_marks ((waits -> 0 ->> 'day')) where waits is not null;
create index night_marks_missed on night_marks (missed_on) where missed_on is not null;

comment on table night_marks is 'What the last booking of an account''s nights has seen';
comment on column night_marks.changes is 'The change_count of each position';
comment on column night_marks.entries is 'The entry_count of each balance';
comment on column night_marks.waits is 'The days and symbols whose closing prices an amount lacks';
comment on column night_marks.missed_from is 'The earliest night that has changed when it was too old to be revised';
comment on column night_marks.missed_on is 'The last night that has found such a change';

create table night_totals (
  day             date    not null,
  currency        text    not null,
  swaps           numeric not null,
  conversion_fees numeric not null,
  converted       numeric not null,
  constraint night_totals_pkey primary key (day, currency)
);

comment on table night_totals is 'The sums of a night''s entries, negated: positive if the firm has received them';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on nights to %s', grantee);
    execute format('grant select, insert, update on swap_rates, night_symbols, night_revisions, night_marks, night_totals to %s', grantee);
  end loop;
end
$$;
