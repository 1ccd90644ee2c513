import { attemptMsWithin, repeatFor, send, type Connection } from './connection';
import type { Schemas } from './operations';
import { Outcome, type Answer, type NoAnswer } from './outcome';

/** Sends orders in one request, and those whose outcome is unknown again, until there are none or the time is over. */
export async function submitTogether(
  connection: Connection,
  orders: readonly Schemas['OrderRequest'][],
  timeoutMs: number,
): Promise<readonly Outcome<Schemas['Order']>[]> {
  const all = orders.map((order) => ({ order, outcome: new Outcome<Schemas['Order']>(order.clientOrderId) }));
  let open = all;
  const attempt = async (leftMs: number): Promise<number | undefined> => {
    // The last attempts are only for the orders that are in doubt anyway.
    if (leftMs <= attemptMsWithin(timeoutMs)) open = open.filter(({ outcome }) => !outcome.isRefused);
    const body = { orders: open.map(({ order }) => order) };
    const answer = await send(connection, { method: 'POST', path: '/v1/orders/batch', body }, leftMs);
    const waits = open.map(({ outcome }, index) => outcome.take(answerAt(index, answer)));
    open = open.filter((_, index) => waits[index] !== undefined);
    return open.length === 0 ? undefined : Math.max(...waits.map((waitMs) => waitMs ?? 0));
  };
  await repeatFor(timeoutMs, attempt, () => open.every(({ outcome }) => outcome.isRefused));
  return all.map(({ outcome }) => outcome);
}

/** The answer to one of the orders. If the whole request was refused or lost, that applies to each. */
function answerAt(index: number, answer: Answer | NoAnswer): Answer | NoAnswer {
  if (!('status' in answer) || answer.status !== 200) return answer;
  const result = (answer.body as Schemas['OrderResults']).results[index];
  if (result === undefined) return { cause: new Error('the answer has no result for this order') };
  const { status, headers, body } = result;
  return {
    status,
    retryAfter: headers['Retry-After'],
    replayed: headers['Idempotency-Replayed'] === 'true',
    body,
  };
}
