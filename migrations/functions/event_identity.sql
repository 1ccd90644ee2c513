-- What an event of an order has in common with its repetition after a restore. Sequence, time and totals may differ.
create or replace function event_identity(event_type text, detail jsonb) returns jsonb language sql immutable as $body$
  select jsonb_strip_nulls(jsonb_build_object(
    'type', event_type, 'source', detail -> 'source', 'executionId', detail -> 'executionId', 'about', detail -> 'type',
    'attempt', detail -> 'attempt', 'replaceId', detail -> 'replaceId', 'revision', detail -> 'revision',
    'changeId', detail -> 'changeId'))
$body$;
