-- Up Migration

-- No account without margin pays out while a balance is negative, so the stop `while_negative` goes. Margin counts debts by itself.

update plans set terms = terms || '{"stopWithdrawals": null}' where terms ->> 'stopWithdrawals' = 'while_negative';

-- An account whose own stop was weaker than its plan's counts as one for which the plan's was lifted.
update trading_rules r
set stop_withdrawals = nullif(stop_withdrawals, 'while_negative'),
    plan_terms = plan_terms || jsonb_build_object('stopWithdrawals', case
      when plan_terms ->> 'stopWithdrawals' = 'own while_negative' then 'always'
      when plan_terms ->> 'stopWithdrawals' = 'while_negative' then null
      when plan_terms ->> 'stopWithdrawals' = 'own' then (select terms ->> 'stopWithdrawals' from plans where name = r.plan)
      else plan_terms ->> 'stopWithdrawals' end)
where stop_withdrawals = 'while_negative' or plan_terms ->> 'stopWithdrawals' in ('while_negative', 'own while_negative');

alter table trading_rules
  drop constraint trading_rules_stop_withdrawals_check,
  add constraint trading_rules_stop_withdrawals_check
    check (stop_withdrawals is null or stop_withdrawals = 'always' and account_id <> '' and symbol = '');

comment on column trading_rules.stop_withdrawals is 'Always, if an operator lets no money leave the account';
