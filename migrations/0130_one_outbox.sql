-- One outbox for all venue commands. `group_commands` becomes `venue_commands`, with its rows and grants. Each row of `pending_cancels`
-- becomes a CANCEL in it, and each row of `cancelled_orders` an ENDED. Their `tell_at` is its `hand_over_at`.

-- Up Migration

alter table group_commands rename to venue_commands;
alter table venue_commands rename constraint group_commands_pkey to venue_commands_pkey;
alter table venue_commands rename constraint group_commands_claims_check to venue_commands_claims_check;
drop index group_commands_publish, group_commands_hand_over;

alter table venue_commands
  alter column send_by drop not null,
  alter column stored_in drop not null,
  add column answer_by timestamptz,
  add column lane text not null
    generated always as (case command when 'CANCEL' then 'cancels' when 'ENDED' then 'ends' else 'plans' end) stored,
  drop constraint group_commands_command_check,
  add constraint venue_commands_command_check check (command in ('NEW_ORDER', 'REPLACE', 'STATUS_REQUEST', 'CANCEL', 'ENDED')),
  add constraint venue_commands_plan_check check (command in ('CANCEL', 'ENDED') or send_by is not null and stored_in is not null);

-- For these rows, it only says which hand-over goes first. So the default of VENUE_ANSWER_TIMEOUT_MS will do.
update venue_commands set answer_by = published_at + interval '30 s';

insert into venue_commands (order_id, command, attempt, publish_at, published_at, answer_by, hand_over_at)
select order_id, 'CANCEL', attempt, publish_at, published_at, answer_by, tell_at from pending_cancels;

insert into venue_commands (order_id, command, attempt, hand_over_at)
select order_id, 'ENDED', (select cancel_attempt from orders where id = order_id), tell_at from cancelled_orders;

drop table pending_cancels, cancelled_orders;

create index venue_commands_publish on venue_commands (lane, publish_at) where publish_at is not null;
create index venue_commands_hand_over on venue_commands (lane, hand_over_at) where hand_over_at is not null;

comment on table venue_commands is 'The outbox: commands that wait for their publication, their answer or the workflow of their order';
comment on column venue_commands.command is 'ENDED is never published: the order has ended without its workflow, which is still to be told';
comment on column venue_commands.answer_by is 'When the answer of the venue is overdue. Null until Kafka has the command';
comment on column venue_commands.published_at is 'When Kafka had the command. Null if a workflow has published it';
comment on column venue_commands.hand_over_at is 'When the workflow of the order is told, or told again';
