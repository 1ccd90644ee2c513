import { describeBrokenRule, type BrokenRule } from '../../domain/trading-rules';
import { allRows, type Queryable } from '../pool';

const MAX_NAMED = 5;

interface RefusedOrder {
  readonly accountId: string;
  readonly symbol: string;
  readonly side: string;
  readonly clientOrderId?: string;
}

/** Describes a broken rule. If an order may only reduce, it also names the open orders that reduce the position already. */
export async function explainRefusal(
  queryable: Queryable,
  { accountId, symbol, side, clientOrderId }: RefusedOrder,
  rule: BrokenRule,
): Promise<string> {
  const text = describeBrokenRule(rule);
  if (rule.code !== 'REDUCE_ONLY') return text;
  const orders = await allRows<{ name: string }>(queryable, {
    text: `
      select format('%s (%s %s)', o.client_order_id, o.side,
                    case when o.stop_price is null then o.order_type else 'stop' end) as "name"
      from commitments($1::text) c join orders o on o.id = c.order_id
      join positions p on p.account_id = $1::text and p.symbol = c.symbol
      where c.symbol = (select counted_symbol($1::text, $4::text, $2::text)) and c.side = $3::text and c.is_open
        and o.client_order_id is distinct from $4::text and sign(p.quantity) = case o.side when 'sell' then 1 else -1 end
      order by o.id limit ${MAX_NAMED + 1}`,
    values: [accountId, symbol, side, clientOrderId],
  });
  if (orders.length === 0) return text;
  const names = orders.map(({ name }, index) => (index < MAX_NAMED ? name : 'and more'));
  return `${text}; open orders already reduce the position, so cancel them first: ${names.join(', ')}`;
}
