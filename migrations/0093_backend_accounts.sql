-- A firm's backend opens and closes its clients' accounts, and acts for them with one key.

-- Up Migration

alter table api_keys add column backend text[]
  constraint api_keys_backend_check check (backend is null or cardinality(backend) > 0 and scope = 'read' and not may_move_money);
comment on column api_keys.backend is 'The rights of a backend''s key. Its text begins with tb_, which version 0.7.0 refuses';
create index api_keys_backends on api_keys (created_at) where backend is not null;

alter table trading_rules
  add column opened_at timestamptz constraint trading_rules_opened_at_check check (opened_at is null or account_id <> '' and symbol = ''),
  add column closed_at timestamptz constraint trading_rules_closed_at_check check (closed_at is null or account_id <> '' and symbol = '');
comment on column trading_rules.opened_at is 'Set if a backend''s key may act for the account. It stays when the account is closed';
comment on column trading_rules.closed_at is 'Set while the account is closed';
create index trading_rules_opened on trading_rules (account_id) where opened_at is not null;
create index trading_rules_spelling on trading_rules (translate(lower(account_id collate "C"), '_-', '')) where opened_at is not null;
create index trading_rules_closed on trading_rules (account_id) where closed_at is not null;
