import type { RefusalCode } from '../../contracts/error-codes';
import { describeBrokenRule, type BrokenRule } from '../../domain/trading-rules';
import { didYouMean } from '../known-names';
import { allRows, firstRow, type Queryable } from '../pool';

const MAX_NAMED = 5;

/** Why an order is refused. */
export interface Refusal {
  readonly code: RefusalCode;
  readonly detail: string;
  /** Additional members of the client's answer, e.g. the quote gate's verdict. */
  readonly facts?: Record<string, unknown>;
}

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
  if (rule.code === 'INVALID_FOR_SYMBOL' && rule.rule === 'symbol')
    return text + (await suggestSymbol(queryable, symbol));
  if (rule.code !== 'REDUCE_ONLY') return text;
  const orders = await allRows<{ name: string }>(queryable, {
    text: `
      select format('%s (%s %s)', o.client_order_id, o.side,
                    case when o.stop_price is null then o.order_type else 'stop' end) as "name"
      from commitments($1::text) c join orders o on o.id = c.order_id
      join positions p on p.account_id = $1::text and p.symbol = c.symbol
      where c.symbol = (select counted_symbol($1::text, $4::text, $2::text)) and c.side = $3::text and c.is_open
        and not o.closes_out
        and o.client_order_id is distinct from $4::text and sign(p.quantity) = case o.side when 'sell' then 1 else -1 end
      order by o.id limit ${MAX_NAMED + 1}`,
    values: [accountId, symbol, side, clientOrderId],
  });
  if (orders.length === 0) return text;
  const names = orders.map(({ name }, index) => (index < MAX_NAMED ? name : 'and more'));
  return `${text}; open orders already reduce the position, so cancel them first: ${names.join(', ')}`;
}

/**
 * Corrects a refusal of the quote gate, which is asked before the instruments are. If the order would also be refused with a quote,
 * because its symbol can't be traded, waiting for one doesn't help.
 */
export async function explainClosedGate(
  queryable: Queryable,
  order: RefusedOrder,
  refusal: Refusal,
): Promise<Refusal> {
  const unknown = await firstRow<{ isRefused: boolean }>(queryable, {
    text: `
      select check_instrument($2::text, null, null) is not null and not exists (
               select from positions where account_id = $1::text and symbol = $2::text and quantity <> 0) as "isRefused"
      where not exists (select from instruments where symbol = $2::text)`,
    values: [order.accountId, order.symbol],
  });
  if (unknown?.isRefused === true) {
    const code = 'INVALID_FOR_SYMBOL';
    const facts = { rule: 'symbol', expected: null, allowedQuantity: null } as const;
    const detail = await explainRefusal(queryable, order, { code, ...facts });
    return { code, detail, facts: { ...facts, ...refusal.facts } };
  }
  if (unknown === undefined)
    return { ...refusal, detail: await withClosedHours(queryable, order.symbol, refusal.detail) };
  if (refusal.code !== 'NO_QUOTE') return refusal;
  return { ...refusal, detail: refusal.detail + (await suggestSymbol(queryable, order.symbol)) };
}

/** Puts the hours before a reason of the quote gate if the market is closed, because most feeds stop then. */
export async function withClosedHours(queryable: Queryable, symbol: string, reason: string): Promise<string> {
  const closed = await firstRow<{ rule: BrokenRule }>(queryable, {
    text: `
      select broken || '{"allowedQuantity": null}' as "rule" from check_instrument($1::text, null, null) broken
      where broken ->> 'rule' in ('tradingHours', 'holiday')`,
    values: [symbol],
  });
  return closed === undefined
    ? reason
    : `the market is closed: ${describeBrokenRule(closed.rule)}; ${reason}`;
}

async function suggestSymbol(queryable: Queryable, given: string): Promise<string> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: 'select symbol as "symbol" from instruments order by symbol',
  });
  return didYouMean(
    given,
    rows.map(({ symbol }) => symbol),
  );
}
