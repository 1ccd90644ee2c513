import type { OrderKey } from '../../domain/order';
import { LIVE_GROUP_STATUSES, type GroupKey } from '../../domain/order-groups/group';
import { isOpen } from '../order-status';
import { allRows, type Queryable } from '../pool';

/** Takes orders and groups under any names, and returns the names of those that have ended. */
export async function listEnded(
  queryable: Queryable,
  keys: ReadonlyMap<string, OrderKey | GroupKey>,
): Promise<string[]> {
  const [names, values] = [[...keys.keys()], [...keys.values()]];
  const rows = await allRows<{ place: number }>(queryable, {
    text: `
      select k.place::integer as "place"
      from unnest($1::text[], $2::text[], $3::text[]) with ordinality k (account_id, client_order_id, group_id, place)
      where (select not ${isOpen('o')} from orders o where (o.account_id, o.client_order_id) = (k.account_id, k.client_order_id))
         or (select status <> all ($4::text[]) from order_groups g where (g.account_id, g.group_id) = (k.account_id, k.group_id))`,
    values: [
      values.map(({ accountId }) => accountId),
      values.map((key) => ('clientOrderId' in key ? key.clientOrderId : null)),
      values.map((key) => ('groupId' in key ? key.groupId : null)),
      LIVE_GROUP_STATUSES,
    ],
  });
  return rows.flatMap(({ place }) => names[place - 1] ?? []);
}
