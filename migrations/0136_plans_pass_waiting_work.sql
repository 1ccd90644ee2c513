-- Slices and the updates of workflows can wait in great numbers. The look for the plans of stops doesn't read them.

-- Up Migration

create index group_wakes_plans on group_wakes (due_at) where cause not in ('workflow', 'slice');
