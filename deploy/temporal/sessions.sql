-- Run this once in Temporal's main database, as its owner, and then restart Temporal's members.
-- A member that freezes in a transaction keeps the lock of its shard. No other member can take over that shard's orders until
-- PostgreSQL ends the session.
do $$
begin
  execute format('alter database %I set idle_in_transaction_session_timeout = %L', current_database(), '10s');
end
$$;
