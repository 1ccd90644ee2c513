import type { Sender } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import type { OrderRequest } from '../../domain/order';
import type { Linked } from '../../domain/order-groups/group';
import type { Planning } from '../order-groups/advance-group';
import { checkedDecision, childCommand, findFreeId } from '../order-groups/place-child';
import { storeOrder, type AcceptOrderOutcome } from '../orders/accept-order';
import { findOrder } from '../orders/orders';
import { storeCommands } from '../orders/planned-commands';
import { setSavepoint, together } from '../transaction';

/** Clients may use the ids of closing orders themselves. */
const MAX_SKIPPED_IDS = 100;
const TERMS = { type: 'market', timeInForce: 'ioc', reduceOnly: true } as const;

interface Origin {
  /** The order's id is this prefix and the first free number above `last`. */
  readonly prefix: string;
  readonly last: number;
  readonly nowMs: number;
  /** Without a `requestId`, the order's own is used. */
  readonly sentBy: Sender | Pick<Sender, 'keyId'> | null;
}

/**
 * Stores an order of a close or a close-out with its command. It is checked like any other order. A refusal is undone, because each round
 * would add one. `stored` is false if a client has just taken the id.
 */
export async function storeClosingOrder(
  { connection, rules, verdictOf }: Planning,
  order: Omit<Linked<OrderRequest>, 'clientOrderId' | keyof typeof TERMS>,
  { prefix, last, nowMs, sentBy }: Origin,
): Promise<AcceptOrderOutcome & { readonly clientOrderId: string }> {
  const verdict = verdictOf(order.symbol);
  assert(verdict !== undefined, 'the caller has a verdict of the gate');
  const [clientOrderId, undo] = await together([
    findFreeId(connection, order.accountId, prefix, last, MAX_SKIPPED_IDS),
    setSavepoint(connection, 'closing'),
  ]);
  const command = childCommand({ clientOrderId, ...order, ...TERMS }, nowMs, rules);
  const { requestId, request, sendBy } = command;
  const signed = sentBy === null ? command : { ...command, sentBy: { requestId, ...sentBy } };
  const { stored, result } = await storeOrder(connection, signed, checkedDecision(verdict, verdictOf));
  if (stored && result.outcome !== 'accepted') await undo();
  if (stored && result.outcome === 'accepted') {
    const row = await findOrder(connection, request);
    assert(row !== undefined, 'this transaction has stored it');
    await storeCommands(connection, [{ orderId: row.id, command: 'NEW_ORDER', attempt: 1, sendBy }]);
  }
  return { clientOrderId, stored, result };
}
