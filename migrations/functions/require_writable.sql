-- A connection can stay open while its server becomes a standby.
create or replace function require_writable() returns boolean language plpgsql volatile as $body$
begin
  if current_setting('transaction_read_only')::boolean then
    raise read_only_sql_transaction using message = 'the database is read-only';
  end if;
  return true;
end
$body$;
