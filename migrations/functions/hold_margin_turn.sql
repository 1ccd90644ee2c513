-- Takes or renews the lease for storing levels. It lasts for three seconds, so a frozen process keeps the others waiting no longer than
-- that, and stores nothing when it continues. The lock puts the audit entries of levels in the order of their commits.
create or replace function hold_margin_turn(holder uuid, is_new boolean) returns boolean language plpgsql volatile as $body$
begin
  perform pg_advisory_xact_lock(hashtextextended('margin levels', 7));
  update margin_judge set turn = holder, renewed_at = clock_timestamp()
  where only_row and case when turn is not null and renewed_at between clock_timestamp() - interval '3 s' and clock_timestamp()
                       then turn = holder else is_new end;
  return found;
end
$body$;
