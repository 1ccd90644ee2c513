-- How long a venue takes to answer. That time, and none of Tekil's own, widens the pace of closes.

alter table pending_cancels add column published_at timestamptz;
comment on column pending_cancels.published_at is 'When Kafka had the attempt. Null if a workflow has published it';

alter table booking_heartbeats add column answer_ms integer, add column answer_measured_at timestamptz;
comment on column booking_heartbeats.answer_ms is 'The median time from a cancel or replacement in Kafka to its confirmation there';
