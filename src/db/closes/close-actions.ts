import type { LogEntryBody } from '../../contracts/audit-log';
import { CLOSING_ORDER_PREFIX } from '../../domain/closes/close';
import type { OrderKey } from '../../domain/order';
import { ENTRY_COLUMNS } from '../audit-log';
import { allRows, type Queryable } from '../pool';

/** Lists the audit entry of the close that has sent an order, if an operator has asked for it. */
export async function listCloseActions(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
): Promise<LogEntryBody[]> {
  if (!clientOrderId.startsWith(CLOSING_ORDER_PREFIX)) return [];
  return allRows<LogEntryBody>(queryable, {
    text: `
      select entry.* from position_closes c, lateral (
        select ${ENTRY_COLUMNS} from audit_log
        where subject = c.account_id || ' ' || c.symbol and action = 'close position' and new_value ->> 'closeId' = c.close_id) entry
      where c.account_id = $1::text and c.close_id = split_part($2::text, ':', 2) and $2::text = any (c.sales)`,
    values: [accountId, clientOrderId],
  });
}
