create or replace function forget_fill_block() returns trigger language plpgsql as $$
begin
  delete from fill_blocks
  where account_id = old.account_id and symbol = old.symbol
    and position_sequence = (old.position_sequence + 255) / 256 * 256;
  return null;
end
$$;
comment on function forget_fill_block() is 'Deletes the cached block of a fill that was changed';
