-- The margin rate of a symbol in an account: that of the most specific rule or else the instrument, and at least each floor. Null if the
-- symbol has none. `initial` and `maintenance` are the margins of one unit at a price of 1, and the latter always keeps its share.
create or replace function margin_rates(account text, traded text, draft jsonb default null)
returns table (currency text, settlement text, multiplier numeric, rate numeric, initial numeric, maintenance numeric,
               min_initial numeric, min_maintenance numeric)
language sql stable as $body$
  select quote_currency, settlement, multiplier, rate, multiplier * rate,
         multiplier * case rate when margin_rate then maintenance_rate
                                else round(round(rate * maintenance_rate, 36) / margin_rate, 18) end,
         min_margin, round(round(min_margin * maintenance_rate, 36) / margin_rate, 18)
  from (
    select t.*, case when t.settlement = 'profit' and t.margin_rate is not null then greatest(
             coalesce((select r.margin_rate from margin_rules(draft) r
                       where r.account_id in ('', account) and r.symbol in ('', traded) and r.margin_rate is not null
                       order by r.account_id desc, r.symbol desc limit 1), t.margin_rate),
             (select max(r.min_margin_rate) from margin_rules(draft) r
              where r.account_id in ('', account) and r.symbol in ('', traded) and r.min_margin_rate is not null),
             (select f.min_margin_rate from plan_margin_rates f
              where f.symbol in ('', traded)
                and f.plan = (select r.plan from margin_rules(draft) r where r.account_id = account and r.symbol = '')
              order by f.symbol desc limit 1)) end as rate
    from instrument_terms t where t.symbol = traded
    offset 0
  ) terms
$body$;
