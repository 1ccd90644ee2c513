-- Tells a venue whose whole topic fails from one that has lost some partitions.

-- Up Migration

alter table group_commands add column is_topic_down boolean not null default false;

comment on column group_commands.is_topic_down is 'True if no partition of its topic worked when it last failed';
