/** True for a close that needs rounds. That is the condition of an index. */
export const isUnsettled = (close: string): string =>
  `(${close}.status = 'OPEN' or ${close}.is_overdue and not ${close}.is_settled)`;
