/** True for a close that needs rounds, as SQL. That is the condition of an index. */
export const IS_UNSETTLED = `(status = 'OPEN' or is_overdue and not is_settled)`;
