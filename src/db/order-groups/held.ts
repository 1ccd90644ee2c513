export const positionOf = (row: string): string =>
  `${row}.account_id, ${row}.symbol, ${row}.side, ${row}.venue`;

/** The quantity that the account of a group holds on its side at its venue. Null while that is in doubt. */
export const heldForExits = (group: string): string => `held_for_exits(${positionOf(group)})`;

/** The part of `heldForExits` that exits have sold, and whose fills are missing. */
export const announcedOfExits = (group: string): string =>
  `(select coalesce(sum(quantity), 0) from announced_of_exits(${positionOf(group)}))`;

/** The step in which the exits of a group are rounded, or a larger one. */
export const exitLot = (group: string, instrument: string): string => `
  case when not ${instrument}.is_sample then ${instrument}.lot_size
       else greatest(${instrument}.lot_size, power(10::numeric, -scale((${group}.request ->> 'quantity')::numeric))) end`;
