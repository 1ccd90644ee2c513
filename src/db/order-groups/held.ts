export const positionOf = (row: string): string =>
  `${row}.account_id, ${row}.symbol, ${row}.side, ${row}.venue`;

/** The quantity that the account of a group holds on its side at its venue. Null while that is in doubt. */
export const heldForExits = (group: string): string => `held_for_exits(${positionOf(group)})`;

/** The part of `heldForExits` that exits have sold, and whose fills are missing. */
export const announcedOfExits = (group: string): string =>
  `(select coalesce(sum(quantity), 0) from announced_of_exits(${positionOf(group)}))`;
