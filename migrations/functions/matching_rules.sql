-- The rules that match an order, the more general ones first. The limits of the account's plan count like rules for all accounts.
create or replace function matching_rules(account text, traded text) returns trading_rules[] language plpgsql stable as $body$
begin
  return array(
    select rule from (
      select t, t.account_id, t.symbol from trading_rules t where t.account_id in ('', account) and t.symbol in ('', traded)
      union all
      select jsonb_populate_record(null::trading_rules, l.rule), '', l.symbol from plan_limits l
      where l.plan = (select plan from trading_rules where account_id = account and symbol = '') and l.symbol in ('', traded)
    ) r (rule, account_id, symbol) order by r.account_id, r.symbol);
end
$body$;
