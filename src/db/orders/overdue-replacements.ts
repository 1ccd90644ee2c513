import type { OrderKey, ReplaceRequest } from '../../domain/order';
import { BOOKS_STATE } from '../books';
import { allRows, type Queryable } from '../pool';
import { IS_OPEN } from './open-orders';

export interface OverdueReplacement extends OrderKey {
  readonly request: ReplaceRequest;
}

/** Lists replacements of open orders that have been pending for this long. They are chosen at random, so none holds up the others. */
export function listOverdueReplacements(
  queryable: Queryable,
  afterMs: number,
  limit: number,
): Promise<OverdueReplacement[]> {
  return allRows<OverdueReplacement>(queryable, {
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId",
             jsonb_strip_nulls(jsonb_build_object(
               'replaceId', replace_id, 'quantity', trim_scale(quantity)::text, 'limitPrice', trim_scale(limit_price)::text,
               'stopPrice', trim_scale(stop_price)::text)) as "request"
      from order_replacements r
      where status = 'PENDING' and created_at < now() - $1::bigint * interval '1 ms'
        and exists (
          select from orders o
          where (o.account_id, o.client_order_id) = (r.account_id, r.client_order_id) and o.${IS_OPEN} offset 0)
        and (select ${BOOKS_STATE} from event_publication) = 'complete'
      order by random() limit $2::integer`,
    values: [afterMs, limit],
  });
}
