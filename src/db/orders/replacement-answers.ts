import type { Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import type { ConfirmedTerms, OrderFacts } from '../../domain/order-state';
import { firstRow, type PoolClient } from '../pool';
import { findRequestedQuantity } from './earlier-orders';
import type { LockedOrder } from './order-updates';

/** What the answers to replacements change. */
export interface ReplacementAnswers {
  /** The terms that each REPLACED confirms. */
  readonly terms: ReadonlyMap<Execution, ConfirmedTerms>;
  readonly requestedQuantity: OrderFacts['requestedQuantity'];
  /** True if the venue has confirmed a larger quantity than was counted for the order, as after a rejection. */
  readonly isUnreserved: boolean;
}

/** Records the venue's answers to replacements. */
export async function applyReplacementAnswers(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<ReplacementAnswers> {
  const terms = new Map<Execution, ConfirmedTerms>();
  const answers = executions.filter(({ type }) => ANSWERS.has(type));
  for (const execution of answers) {
    const confirmed = execution.type === 'REPLACED' ? await confirm(connection, order, execution) : undefined;
    if (confirmed !== undefined) terms.set(execution, confirmed);
    if (execution.type !== 'REPLACED') await rejectReplacement(connection, order, execution);
  }
  const { requestedQuantity } = order;
  const isUnreserved = [...terms.values()].some(
    ({ quantity }) => order.quantity.lt(quantity) && requestedQuantity?.gte(quantity) !== true,
  );
  return {
    terms,
    isUnreserved,
    requestedQuantity:
      answers.length === 0 || requestedQuantity === null
        ? requestedQuantity
        : await findRequestedQuantity(connection, order),
  };
}

const ANSWERS: ReadonlySet<string> = new Set(['REPLACED', 'REPLACE_REJECTED', 'STATUS']);

/** It keeps the order's prices, because a fill at those may still arrive. */
async function confirm(
  connection: PoolClient,
  { accountId, clientOrderId, limitPrice, stopPrice: earlierStop }: LockedOrder,
  { attempt }: Execution,
): Promise<ConfirmedTerms | undefined> {
  const row = await firstRow<Omit<ConfirmedTerms, 'stopPrice'> & { readonly stopPrice: string | null }>(
    connection,
    {
      text: `
      update order_replacements set status = 'REPLACED', reason = null, updated_at = clock_timestamp(),
        earlier_limit_price = case when status = 'REPLACED' then earlier_limit_price else $4::numeric end,
        earlier_stop_price = case when status = 'REPLACED' then earlier_stop_price else $5::numeric end
      where account_id = $1::text and client_order_id = $2::text and attempt = $3::integer
      returning attempt as "attempt", trim_scale(sent_quantity)::text as "quantity",
                trim_scale(sent_limit_price)::text as "limitPrice", trim_scale(sent_stop_price)::text as "stopPrice"`,
      values: [accountId, clientOrderId, attempt, limitPrice, earlierStop],
    },
  );
  if (row === undefined) return undefined;
  const { stopPrice, ...terms } = row;
  return { ...terms, ...(stopPrice === null ? {} : { stopPrice }) };
}

/**
 * A REPLACE_REJECTED answers one replacement. A STATUS settles those without an answer: the venue has reported everything
 * that it did before, so it hasn't carried them out.
 */
async function rejectReplacement(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
  { type, attempt, reason }: Execution,
): Promise<void> {
  const isAnswer = type === 'REPLACE_REJECTED';
  await connection.query({
    text: `
      update order_replacements set status = 'REJECTED', reason = $4::text, updated_at = clock_timestamp()
      where account_id = $1::text and client_order_id = $2::text
        and case when $3::integer is null then status = 'UNANSWERED'
                 else attempt = $3::integer and status <> 'REPLACED' end`,
    values: [
      accountId,
      clientOrderId,
      isAnswer ? attempt : null,
      isAnswer ? (reason ?? null) : 'the venue did not carry it out',
    ],
  });
}
