-- A TWAP waits for the turn of its next slice with a row of its own cause. A row "time" from before leads to one.

-- Up Migration

alter table group_wakes
  drop constraint group_wakes_cause_check,
  add constraint group_wakes_cause_check check (cause in ('order', 'request', 'time', 'market', 'workflow', 'position', 'slice'));

create index group_wakes_slices on group_wakes (due_at) where cause = 'slice';

comment on column group_wakes.cause is
  'A row with "workflow" needs no plan: the workflow of the group has to show a change. "market" and a taken "slice" are turns from the budget';
