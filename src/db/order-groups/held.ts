/** What the account of a group `g` holds on its side at its venue, as SQL. Null while that is in doubt. */
export const HELD = 'held_for_exits(g.account_id, g.symbol, g.side, g.venue)';

/** The part of `HELD` that exits have sold, and whose fills are missing, as SQL. */
export const ANNOUNCED = `(select coalesce(sum(quantity), 0) from announced_of_exits(g.account_id, g.symbol, g.side, g.venue))`;
