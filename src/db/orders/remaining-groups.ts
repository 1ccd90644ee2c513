import { isUnsettled } from '../close-status';

/** Selects the brackets that are only `DONE` because they have made room for a close. The condition is about `account_id`. */
const doneForCloses = (condition: string): string => `
  select g.* from (
    select account_id, symbol from position_closes where ${isUnsettled('position_closes')} and ${condition}
    union
    select account_id, (select symbol from order_groups where (account_id, group_id) = (w.account_id, w.group_id))
    from group_wakes w where cause = 'position' and ${condition}) c,
  lateral (select * from watched_brackets() g
           where (g.account_id, g.symbol, g.status) = (c.account_id, c.symbol, 'DONE') and has_made_room(g) offset 0) g`;

/** The groups that may still place an order, as a table for SQL. */
export const remainingGroups = (condition: string): string =>
  `(select * from order_groups where status in ('WAITING', 'OPEN') and ${condition} union all ${doneForCloses(condition)})`;
