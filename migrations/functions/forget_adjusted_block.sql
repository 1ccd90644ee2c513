create or replace function forget_adjusted_block() returns trigger language plpgsql as $$
begin
  delete from fill_blocks
  where account_id = new.account_id and symbol = new.symbol
    and position_sequence = (new.position_sequence + 255) / 256 * 256;
  return null;
end
$$;
comment on function forget_adjusted_block() is 'Deletes the cached block of fills in which an adjustment has its place. Blocks contain only fills';
