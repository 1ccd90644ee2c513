-- The time of an entry, or that of the fill if it is a venue's fee that names one.
create or replace function traded_at(e money_entries) returns timestamptz language sql stable as $body$
  select least(e.occurred_at, case when e.kind = 'FEE' and e.source not in ('tekil-commission', 'tekil-firm') then (
    select min(f.executed_at) from movements m join fills f on (f.source, f.execution_id) = (m.source, m.execution_id)
    where (m.account_id, m.source, m.kind, m.movement_id) = (e.account_id, e.source, e.kind, e.reference)) end)
$body$;
