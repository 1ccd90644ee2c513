-- Deposits, withdrawals and transfers, and the API keys that may send them.

-- Up Migration

alter table api_keys add column may_move_money boolean not null default false;

create table transfers (
  account_id        text    not null,
  transfer_id       text    not null,
  kind              text    not null check (kind in ('DEPOSIT', 'WITHDRAWAL', 'TRANSFER', 'CORRECTION')),
  to_account_id     text,
  currency          text    not null,
  amount            numeric not null,
  refused_available numeric,
  audit_id          uuid    not null references audit_log (id),
  constraint transfers_pkey primary key (account_id, transfer_id),
  constraint transfers_amount_check check (amount > 0 or (amount < 0 and kind = 'CORRECTION')),
  constraint transfers_receiver_check check ((kind = 'TRANSFER') = (to_account_id is not null) and to_account_id <> account_id)
);

comment on table transfers is 'The decision about each transfer id. Rows are only ever inserted';
comment on column transfers.refused_available is 'What was available when it was refused. Null if it was booked';
comment on column transfers.audit_id is 'Has the author, reason and time. The caller learns the decision once this entry is published';

create index transfers_receiver on transfers (to_account_id) where to_account_id is not null;

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on transfers to %s', grantee);
  end loop;
end
$$;
