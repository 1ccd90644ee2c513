import { randomInt, randomUUID } from 'node:crypto';
import { assert } from '../../domain/assert';
import {
  planCloseOut,
  unresolvedObstacle,
  type CloseOutPlan,
  type ClosingOrder,
} from '../../domain/close-out';
import { PATIENT_WINDOW_MS } from '../../domain/command-ledger';
import { decimal } from '../../domain/decimal';
import { FREE_STATUS_REQUESTS } from '../../domain/venue-command';
import { recordAction, subjectOfOrder } from '../audit-log';
import { checkLocks } from '../locks';
import type { GroupParts, Planning } from '../order-groups/advance-group';
import { cancelGroup } from '../order-groups/cancel-group';
import { storeCommands } from '../order-groups/commands';
import { checkedDecision, childCommand, findFreeId } from '../order-groups/place-child';
import { withQuotes } from '../order-groups/with-quotes';
import { storeOrder } from '../orders/accept-order';
import { CANCELS_PER_BATCH, recordCancels } from '../orders/cancels';
import { firstRow, type Pool } from '../pool';
import { setSavepoint } from '../transaction';
import { endRound } from './rounds';
import { readCloseOut } from './situation';

/** What a close-out has in timelines instead of the id of an API key. */
const SENDER = 'close-out';

/**
 * Runs one round of an account's close-out. The transaction that finds a closing order justified also stores it, under the account's
 * lock, so any number of processes may run rounds at once.
 * @param likely symbols about which the gate is asked beforehand, which saves a transaction
 * @returns the symbol that it wanted to close, if any
 */
export async function advanceCloseOut(
  { pool, askGate, rules }: GroupParts,
  accountId: string,
  likely: readonly string[] = [],
): Promise<string | undefined> {
  const plan = await withQuotes(
    pool,
    askGate,
    (connection, verdictOf) => planRound({ connection, rules, verdictOf }, accountId),
    likely,
  );
  await cancel(pool, accountId, plan);
  await endRound(pool, accountId, plan.obstacle, (plan.asked ?? []).length > 0);
  return plan.place?.order.symbol;
}

async function planRound(planning: Planning, accountId: string): Promise<CloseOutPlan> {
  const { connection } = planning;
  await connection.query({
    name: 'lock-close-out',
    text: `select ${checkLocks('$1::text')}`,
    values: [accountId],
  });
  const situation = await readCloseOut(connection, accountId);
  const { nowMs } = situation;
  const plan = planCloseOut(situation);
  const { asked = [], place } = plan;
  const sendBy = new Date(nowMs + PATIENT_WINDOW_MS).toISOString();
  const request = { command: 'STATUS_REQUEST', sendBy } as const;
  await storeCommands(
    connection,
    asked.map(({ id }) => ({ ...request, orderId: id, attempt: randomInt(...FREE_STATUS_REQUESTS) })),
  );
  if (place === undefined) return plan;
  const stored = await storeClosingOrder(planning, accountId, place.order, nowMs);
  if (typeof stored === 'string') return { ...plan, obstacle: stored };
  const { equity, maintenanceMargin, currency } = place.figures;
  await recordAction(connection, {
    action: 'close out',
    subject: subjectOfOrder({ accountId, clientOrderId: stored.clientOrderId }),
    by: 'tekil',
    reason: `its equity is below its maintenance margin: ${rounded(equity)} against ${rounded(maintenanceMargin)} ${currency}`,
    after: { ...stored, ...place.figures },
  });
  return { ...plan, obstacle: unresolvedObstacle([stored]) };
}

function rounded(amount: string): string {
  return decimal(amount).toFixed(2);
}

/** How often a closing order is cut, because one refusal names only one rule. */
const MAX_CUTS = 2;

/**
 * Stores a closing order with its command. It is checked like any other order, and cut to what a rule allows. A refusal isn't stored,
 * because each round would add one.
 * @returns the order, or why there is none
 */
async function storeClosingOrder(
  planning: Planning,
  accountId: string,
  order: ClosingOrder,
  nowMs: number,
  cuts = 0,
): Promise<(ClosingOrder & { readonly clientOrderId: string }) | string> {
  const { connection, rules, verdictOf } = planning;
  const verdict = verdictOf(order.symbol);
  if (verdict === undefined) return 'the quote gate does not answer';
  const clientOrderId = await findFreeId(connection, accountId, `close-out:${order.symbol}:`, 0);
  const terms = { type: 'market', timeInForce: 'ioc', reduceOnly: true, closeOut: true } as const;
  const command = childCommand({ accountId, clientOrderId, ...order, ...terms }, nowMs, rules);
  const undo = await setSavepoint(connection, 'closing');
  const sentBy = { keyId: SENDER, requestId: command.requestId };
  const { stored, result } = await storeOrder(
    connection,
    { ...command, sentBy },
    checkedDecision(verdict, verdictOf),
  );
  if (!stored) return `a client has just taken the id ${clientOrderId}`;
  if (result.outcome !== 'accepted') {
    await undo();
    const quantity = allowedPart(result.refusal, order.quantity);
    return quantity === undefined || cuts === MAX_CUTS
      ? `a closing order in ${order.symbol} would be refused: ${result.reason}`
      : storeClosingOrder(planning, accountId, { ...order, quantity }, nowMs, cuts + 1);
  }
  const row = await firstRow<{ id: string }>(connection, {
    name: 'find-closing-order',
    text: 'select id::text as "id" from orders where account_id = $1::text and client_order_id = $2::text',
    values: [accountId, clientOrderId],
  });
  assert(row !== undefined, 'this transaction has stored it');
  await storeCommands(connection, [
    { orderId: row.id, command: 'NEW_ORDER', attempt: 1, sendBy: command.sendBy },
  ]);
  return { clientOrderId, ...order };
}

function allowedPart(refusal: string | undefined, quantity: string): string | undefined {
  const { allowedQuantity: part } = JSON.parse(refusal ?? '{}') as { allowedQuantity?: string | null };
  return part != null && part !== '0' && decimal(part).lt(quantity) ? part : undefined;
}

/** A replacement locks its order before the account, so this must not run under the account's lock. */
async function cancel(
  pool: Pool,
  accountId: string,
  { cancelledGroups = [], cancelled = [] }: CloseOutPlan,
): Promise<void> {
  const sentBy = { keyId: SENDER, requestId: randomUUID() };
  for (const groupId of cancelledGroups.slice(0, CANCELS_PER_BATCH))
    await cancelGroup(pool, { accountId, groupId }, sentBy);
  const ids = cancelled.slice(0, CANCELS_PER_BATCH).map(({ id }) => id);
  if (ids.length > 0) await recordCancels(pool, ids, { sentBy });
}
