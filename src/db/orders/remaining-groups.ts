import { IS_UNSETTLED } from '../close-status';

/** Selects the brackets that are only `DONE` because they have made room for a close, as SQL. The condition is about `account_id`. */
function doneForCloses(condition: string): string {
  return `
    select g.* from (
      select account_id, symbol from position_closes where ${IS_UNSETTLED} and ${condition}
      union
      select account_id, (select symbol from order_groups where (account_id, group_id) = (w.account_id, w.group_id))
      from group_wakes w where cause = 'position' and ${condition}) c,
    lateral (select * from watched_brackets() g
             where (g.account_id, g.symbol, g.status) = (c.account_id, c.symbol, 'DONE') and has_made_room(g) offset 0) g`;
}

/** The groups that may still place an order, as a table for SQL. */
export function remainingGroups(condition: string): string {
  return `(select * from order_groups where status in ('WAITING', 'OPEN') and ${condition} union all ${doneForCloses(condition)})`;
}
