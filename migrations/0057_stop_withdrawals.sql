-- A trading rule can stop the withdrawals of an account.

-- Up Migration

alter table trading_rules add column stop_withdrawals text constraint trading_rules_stop_withdrawals_check
  check (stop_withdrawals is null or stop_withdrawals in ('always', 'while_negative') and account_id <> '' and symbol = '');

comment on column trading_rules.stop_withdrawals is 'When no money may leave the account: always, or while any of its balances is negative. Null: never';
