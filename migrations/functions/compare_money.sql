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
    -- The venue doesn't know the firm's commissions, swaps, conversions and charges.
    select coalesce((select b.balance - coalesce(b.commissions, 0) from balances b where b.account_id = account and b.currency = unit), 0)
           - (select coalesce(sum(m.amount), 0) from current_movements m
              where m.account_id = account and m.source = 'tekil-firm' and m.currency = unit)
           - coalesce(sum(e.amount), 0),
           coalesce(sum(e.amount) filter (where e.source is null or e.reference ~ '^statement-\d+$'), 0)
    into booked, entered
    from money_entries e where e.account_id = account and e.currency = unit and e.occurred_at >= stated_at
      and e.source is distinct from 'tekil-commission' and e.source is distinct from 'tekil-firm';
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
