-- The guard behind `allowCloseOut` always refuses, so it has no setting to store.

-- Up Migration

drop table close_out_guard;
