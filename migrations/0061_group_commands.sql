-- The commands of order groups leave from PostgreSQL, and the workflows of their orders are started afterwards.

-- Up Migration

create table group_commands (
  order_id     bigint      not null,
  command      text        not null,
  attempt      integer     not null,
  send_by      timestamptz not null,
  stored_in    text        not null,
  publish_at   timestamptz,
  tries        integer     not null default 0,
  claims       integer     not null default 0,
  published_at timestamptz,
  hand_over_at timestamptz,
  hand_overs   integer     not null default 0,
  constraint group_commands_pkey primary key (order_id, command, attempt),
  constraint group_commands_command_check check (command in ('NEW_ORDER', 'REPLACE', 'STATUS_REQUEST')),
  constraint group_commands_claims_check check (claims between 0 and tries)
);
create index group_commands_publish on group_commands (publish_at) where publish_at is not null;
create index group_commands_hand_over on group_commands (hand_over_at) where hand_over_at is not null;

comment on table group_commands is 'What groups have planned, until it is answered or the workflow of its order has taken it over';
comment on column group_commands.stored_in is 'Names the running database. Another one may have forgotten a claim';
comment on column group_commands.publish_at is 'When it can be claimed. Null once it is published, or will never be claimed again';
comment on column group_commands.claims is 'The number of tries that may have reached Kafka. Each is committed before it begins';

create table venue_backlogs (
  venue      text        not null,
  since      timestamptz not null,
  checked_at timestamptz not null,
  constraint venue_backlogs_pkey primary key (venue)
);

comment on table venue_backlogs is 'The venues whose reports wait in Kafka for fill-bridge';
comment on column venue_backlogs.since is 'A report that was there at this time is still unread';

alter table group_wakes
  drop constraint group_wakes_cause_check,
  add constraint group_wakes_cause_check check (cause in ('order', 'request', 'time', 'market', 'workflow'));

comment on column group_wakes.cause is 'A row with "workflow" needs no plan: the workflow of the group has to show a change';
comment on column group_wakes.signals is 'How often the row was taken';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on group_commands, venue_backlogs to %s', grantee);
  end loop;
end
$$;
