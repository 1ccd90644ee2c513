-- The names by which an audit entry is found. The index audit_log_names has them, so a change must rebuild it.
create or replace function audit_names(subject text, input jsonb) returns text[]
language sql immutable parallel safe as $body$
  -- An index refuses long values.
  select string_to_array(regexp_replace(subject, ',|[^ ]{200,}', '', 'g'), ' ')
         || array_remove(array[left(input ->> 'accountId', 200), left(input ->> 'toAccountId', 200)], null)
$body$;
