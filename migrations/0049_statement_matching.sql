-- Trades of statements that have no execution id, and the money of statements. No existing table is read or rewritten.

-- Up Migration

create table content_trades (
  id              bigint      not null generated always as identity primary key,
  source          text        not null,
  statement_id    bigint      not null,
  content_key     text        not null,
  ordinal         integer     not null,
  execution_id    text,
  account_id      text,
  client_order_id text,
  symbol          text        not null,
  side            text        not null,
  quantity        numeric     not null,
  price           numeric     not null,
  busted          boolean     not null,
  executed_at     timestamptz not null,
  time_precision  text        not null check (time_precision in ('second', 'minute', 'day')),
  is_cancellation boolean     not null,
  fees            jsonb,
  constraint content_trades_once unique (content_key, statement_id, ordinal)
);

comment on table content_trades is 'The trades of statements that have no execution id';
comment on column content_trades.ordinal is 'Counts the equal trades of one statement';
comment on column content_trades.execution_id is 'Its id in statement_trades: that of its fill, or one made of content_key and ordinal';

create index content_trades_time on content_trades (statement_id, executed_at);
create index content_trades_execution on content_trades (execution_id) where execution_id is not null;
create index content_trades_provisional on content_trades (source) where execution_id like 'adopted-%';

create table statement_amounts (
  subject      text        not null,
  statement_id bigint      not null,
  account_id   text        not null,
  currency     text        not null,
  money        jsonb       not null,
  amount       numeric     not null,
  at           timestamptz not null,
  tolerance    numeric     not null,
  constraint statement_amounts_pkey primary key (subject, statement_id)
);

comment on table statement_amounts is 'The cash rows and closing balances of each statement. The one that was imported last counts';

create index statement_amounts_statement on statement_amounts (statement_id);
create index statement_amounts_days on statement_amounts (account_id) where money ? 'from';

alter table statements add column compares_money boolean not null default false;
alter table statement_trades add column fees jsonb;
alter table statement_differences add column money jsonb;
alter table orders add column has_provisional_fills boolean not null default false;

comment on column statement_trades.fees is 'The amount in each currency. Null if fees are not compared';
comment on column statement_differences.money is 'Which amount differs, as a MoneySubject. Its currency is in symbol';
comment on column orders.has_provisional_fills is 'True once a trade without an execution id was adopted. A later fill may replace it';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on content_trades, statement_amounts to %s', grantee);
  end loop;
end
$$;

-- Compares one amount of a source's statements with the books: the fees of a fill, a cash row or a closing balance. The kind is
-- null if both sides agree. Its plans are kept while an import makes small tables large, so they must use indexes.
create or replace function compare_money(
  feed text, account text, unit text, about jsonb, out subject text, out kind text, out theirs jsonb, out ours jsonb
) language plpgsql stable set enable_seqscan = off set jit = off as $body$
declare
  stated    numeric;
  stated_at timestamptz;
  allowed   numeric := 0;
  booked    numeric;
  entered   numeric := 0;
begin
  subject := money_subject(feed, account, unit, about);
  if about ? 'executionId' then
    -- A statement doesn't say if the fee of a cancelled trade was refunded.
    select case when not t.busted then coalesce((t.fees ->> unit)::numeric, 0) end, t.executed_at into stated, stated_at
    from statement_trades t, lateral (select * from statements where id = t.statement_id limit 1) s
    where t.source = feed and t.execution_id = about ->> 'executionId' and (t.fees is not null or t.busted) and s.withdrawal is null
    order by s.imported_at desc, s.id desc limit 1;
    if not found and about ->> 'executionId' like 'adopted-%' then
      -- The fee of a provisional fill that was replaced belongs to the venue's fill.
      select 0, f.executed_at into stated, stated_at from fills f
      where f.source = feed and f.execution_id = about ->> 'executionId' and f.effective_quantity = 0;
    end if;
  else
    select a.amount, a.at, a.tolerance into stated, stated_at, allowed
    from statement_amounts a, lateral (select * from statements where id = a.statement_id limit 1) s
    where a.subject = compare_money.subject and s.withdrawal is null
    order by s.imported_at desc, s.id desc limit 1;
  end if;

  if about ->> 'kind' = 'BALANCE' then
    -- Transfers, restatements and adopted corrections have the time at which they were entered, which can be after the statement.
    select coalesce((select b.balance from balances b where b.account_id = account and b.currency = unit), 0) - coalesce(sum(e.amount), 0),
           coalesce(sum(e.amount) filter (where e.source is null or e.reference ~ '^statement-\d+$'), 0)
    into booked, entered
    from money_entries e where e.account_id = account and e.currency = unit and e.occurred_at >= stated_at;
    if abs(booked + entered - stated) < abs(booked - stated) then
      booked := booked + entered;
    end if;
  elsif stated is not null then
    select sum(m.amount) into booked from compared_movements(feed, account, unit, about) m;
  elsif about ? 'movementId' then
    select m.amount into booked from compared_movements(feed, account, unit, about) m
    where m.movement_id = about ->> 'movementId' and m.amount <> 0
      and not is_named_movement(feed, account, unit, m.kind, m.movement_id, m.execution_id)
      and exists (select from statements s
                  where s.source = feed and s.withdrawal is null and s.compares_money and m.occurred_at > s.covers_from
                    and m.occurred_at <= s.covers_to and (s.accounts is null or account = any (s.accounts)))
      and not exists (select from statement_amounts a join statements s on s.id = a.statement_id
                      where a.money ? 'from' and (a.account_id, a.currency, a.money ->> 'kind') = (account, unit, m.kind)
                        and m.occurred_at >= (a.money ->> 'from')::timestamptz and m.occurred_at < (a.money ->> 'to')::timestamptz
                        and s.source = feed and s.withdrawal is null);
    kind := case when found then 'MISSING_THERE' end;
  end if;

  if abs(stated - coalesce(booked, 0)) > allowed then
    kind := case when booked is null then 'MISSING_HERE' else 'DIFFERENT' end;
    theirs := jsonb_build_object(
      'quantity', trim_scale(stated)::text, 'executedAt', to_char(stated_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'));
  end if;
  ours := case when booked is not null then jsonb_build_object('quantity', trim_scale(booked)::text) end;
end
$body$;

-- The movements that an amount of a statement stands for: those with its id, those of its fill, or the rest of its day.
create or replace function compared_movements(feed text, account text, unit text, about jsonb)
returns setof current_movements language plpgsql stable as $body$
declare
  of_kind text := about ->> 'kind';
begin
  if about ? 'from' then
    return query
      select * from current_movements m
      where m.source = feed and m.occurred_at >= (about ->> 'from')::timestamptz and m.occurred_at < (about ->> 'to')::timestamptz
        and (m.account_id, m.kind, m.currency) = (account, of_kind, unit)
        and not is_named_movement(feed, account, unit, of_kind, m.movement_id, m.execution_id);
    return;
  end if;
  return query
    select * from current_movements m
    where about ? 'movementId'
      and (m.account_id, m.source, m.kind, m.movement_id, m.currency) = (account, feed, of_kind, about ->> 'movementId', unit)
    union
    select * from (select * from current_movements
                   where source = feed and execution_id = coalesce(about ->> 'executionId', about ->> 'movementId') offset 0) m
    where (m.account_id, m.kind, m.currency) = (account, of_kind, unit);
end
$body$;

-- Returns true if a movement is compared by an id: as the fee of a fill, or because a cash row has its id or that of its fill.
create or replace function is_named_movement(feed text, account text, unit text, of_kind text, movement text, execution text)
returns boolean language plpgsql stable as $body$
begin
  return of_kind = 'FEE' and execution is not null or exists (
    select from statement_amounts a
    where a.subject in (money_subject(feed, account, unit, jsonb_build_object('kind', of_kind, 'movementId', movement)),
                        money_subject(feed, account, unit, jsonb_build_object('kind', of_kind, 'movementId', execution)))
      and (select s.withdrawal is null from statements s where s.id = a.statement_id));
end
$body$;

-- The key of an amount in statement_amounts and statement_differences.
create or replace function money_subject(feed text, account text, unit text, about jsonb) returns text language sql stable as $body$
  select concat_ws(' ', 'money', account, unit, about::text, feed)
$body$;
