-- Copies into audit_log the actions that have no entry there: those of 0.3.0 and earlier, and the discards of "tekil adapter-check". A row
-- with the time of an entry was written by the transaction of that entry, so its values are in audit_log already. Then nothing needs
-- operator_actions and trading_rule_changes, and actions_until has become is_published of each copy.
--
-- The ids follow from the content. So a backup that is restored and migrated again knows the copies that were published meanwhile. The
-- numbers are negative, which puts the copies before all other entries.

-- Up Migration

with publication as (
  select actions_until as until from event_publication
), rule_changes as (
  select *, rule - '{reason,changedBy,changedAt}'::text[] as terms,
         lag(rule -> 'state') over (partition by account_id, symbol order by id) as earlier_state
  from trading_rule_changes
), actions (done_at, action, subject, reason, done_by, new_value, input, is_published) as (
  select done_at, action, subject, reason, done_by, null::jsonb, '{}'::jsonb, done_at <= until from operator_actions, publication
  union all
  -- A state in the input says that this change has set it.
  select changed_at, 'change trading rule',
         concat_ws(' ', coalesce(nullif(account_id, ''), 'all accounts'), coalesce(nullif(symbol, ''), 'all symbols'), rule ->> 'state'),
         reason, changed_by, terms, case when rule -> 'state' = earlier_state then terms - 'state' else terms end, changed_at <= until
  from rule_changes, publication
  union all
  -- The log has never shown these, but a recovery needs them.
  select revoked_at, 'revoke API key', key_id, 'no reason given', 'unknown', null, '{}', false from api_keys, publication
  where revoked_at > until and revoked_at not in (select done_at from operator_actions)
  union all
  select (decision ->> 'at')::timestamptz, case when is_booked then 'book' else 'discard' end || ' adjustment',
         concat_ws(' ', id, 'of', account_id, symbol), decision ->> 'reason', decision ->> 'by', null,
         jsonb_build_object('proposedBy', proposed_by, 'request', terms || jsonb_strip_nulls(jsonb_build_object(
           'id', id, 'accountId', account_id, 'symbol', symbol, 'kind', kind, 'source', source, 'reason', reason,
           'at', to_char(effective_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')))),
         not is_booked or (decision ->> 'at')::timestamptz <= until
  from adjustments, publication, cast(decision ->> 'isBooked' as boolean) is_booked where decision is not null
  union all
  -- The remaining kinds were never published, and lack what a recovery would need.
  select proposed_at, 'propose adjustment', concat_ws(' ', id, 'of', account_id, symbol), reason, proposed_by, null, '{}', true
  from adjustments
  union all
  select decided_at, decision || ' execution', concat_ws(' ', account_id, client_order_id), reason, decided_by, null, '{}', true
  from operator_decisions
  union all
  -- This table is large, so it is only read in a database that is older than its audit log.
  select closed_at, 'close day', concat_ws(' ', to_char(day, 'YYYY-MM-DD'), 'of', account_id), reason, closed_by, null, '{}', true
  from day_reports where (select min(run_on) <> max(run_on) from pgmigrations where name in ('0001_operators', '0039_audit_log'))
  union all
  select (proposal ->> 'at')::timestamptz, 'propose to ' || (proposal ->> 'decision') || ' difference', id::text,
         proposal ->> 'reason', proposal ->> 'by', null, jsonb_build_object('source', source), true
  from statement_differences where proposal ? 'at'
  union all
  select (decision ->> 'consentAt')::timestamptz, 'agree to ' || (decision ->> 'decision') || ' difference', id::text,
         decision ->> 'consentReason', decision ->> 'consentBy', null, jsonb_build_object('source', source), true
  from statement_differences where decision ? 'consentAt'
  union all
  select (withdrawal ->> 'at')::timestamptz, 'withdraw statement', concat_ws(' ', source, name),
         withdrawal ->> 'reason', withdrawal ->> 'by', null, '{}', true
  from statements where withdrawal is not null
), copies as (
  select *, -row_number() over (order by done_at desc, action, subject) as number,
         md5(concat_ws(' ', extract(epoch from done_at), action, subject, row_number() over (partition by done_at, action, subject))) as hash
  from actions e where not exists (select from audit_log a where a.done_at = e.done_at offset 0)
)
insert into audit_log (number, id, done_at, action, subject, reason, done_by, new_value, input, is_published) overriding system value
select number, overlay(overlay(hash placing '4' from 13) placing '8' from 17)::uuid, done_at, action, subject,
       coalesce(reason, 'no reason given'), coalesce(done_by, 'unknown'), new_value, input, is_published
from copies;

drop table operator_actions, trading_rule_changes;
alter table event_publication drop column actions_until;
