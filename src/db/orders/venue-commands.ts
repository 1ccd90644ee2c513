import type {
  GivenUpCommand,
  GivenUpResult,
  OrderStatusResult,
  RequestCancelCommand,
  RequestCancelResult,
  UnsentOrder,
} from '../../contracts/order-messages';
import { backlogPauseMs } from '../../domain/backlog';
import { isTerminal } from '../../domain/order';
import { beginCancel, giveUpCommand, withReport, type OrderProgress } from '../../domain/order-progress';
import { unsentEnd } from '../../domain/order-state';
import { isUnsentCommand } from '../books';
import { firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { areReportsWaiting } from './backlogs';
import { findAnswerDeadline, queueCancel } from './cancels';
import { lockAcceptedOrder, termsForWorkflow, updateOrder, type LockedOrder } from './order-updates';
import { giveUpReplacement } from './replacements';

/** Records a cancel that the order's workflow will publish, unless this or a later one is recorded already or the order is terminal. */
export async function recordCancelRequest(
  pool: Pool,
  request: RequestCancelCommand,
): Promise<RequestCancelResult> {
  const { attempt, sentBy } = request;
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, request);
    const { status, cancelAttempt, isCancelPending } = order;
    const known = { status, ...termsForWorkflow(order) };
    if (isTerminal(status) || attempt <= cancelAttempt) {
      const answerBy = await findAnswerDeadline(connection, request);
      return { ...known, attempt: cancelAttempt, isPending: isCancelPending, ...(answerBy && { answerBy }) };
    }
    await updateOrder(connection, order, beginCancel(order, attempt), [
      { type: 'CANCEL_REQUESTED', detail: { attempt, ...sentBy } },
    ]);
    await queueCancel(connection, { orderId: order.id, attempt });
    return { ...known, attempt, isPending: true };
  });
}

/** Records that a venue command was given up, and the next attempt if it is a cancel. */
export async function recordGivenUp(pool: Pool, given: GivenUpCommand): Promise<GivenUpResult> {
  const { command, attempt } = given;
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, given);
    const { status } = order;
    if (isTerminal(status) || (await isAnsweredQuestion(connection, given))) return { status };
    const waitMs = await findBacklogPause(connection, order, given);
    if (waitMs !== undefined) return { status, waitMs };
    const sent = await mayBeSent(connection, given);
    const progress =
      command === 'REPLACE'
        ? await giveUpReplacement(connection, order, { ...given, sent })
        : giveUpCommand(order, command, attempt);
    // The venue has answered in the meantime, or this was recorded before.
    if (progress === undefined) return { ...resultOf(order, given), ...termsForWorkflow(order) };
    const type = command === 'NEW_ORDER' ? 'UNACKNOWLEDGED' : `${command}_${sent ? 'UNANSWERED' : 'UNSENT'}`;
    const result = resultOf(progress, given);
    const { nextCancel } = result;
    const events = [{ type, detail: { attempt } }];
    const repeated = { type: 'CANCEL_REQUESTED', detail: { attempt: nextCancel, repeats: attempt } };
    if (nextCancel !== undefined) await queueCancel(connection, { orderId: order.id, attempt: nextCancel });
    await updateOrder(connection, order, progress, nextCancel === undefined ? events : [...events, repeated]);
    return { ...result, ...termsForWorkflow(order) };
  });
}

/** Returns how long to wait if the answer may be among the reports that Tekil hasn't booked yet. */
async function findBacklogPause(
  queryable: Queryable,
  { status, venue }: LockedOrder,
  { command, overdue }: GivenUpCommand,
): Promise<number | undefined> {
  if (overdue === undefined || (command === 'NEW_ORDER' && status !== 'PENDING_NEW')) return undefined;
  const isBehind = overdue.hasExecutions || (await areReportsWaiting(queryable, venue, overdue.sinceMs));
  return isBehind ? backlogPauseMs(Date.now() - overdue.sinceMs) : undefined;
}

/** The outbox may have published a command that the workflow couldn't. */
async function mayBeSent(queryable: Queryable, given: GivenUpCommand): Promise<boolean> {
  if (given.sent) return true;
  const row = await firstRow(queryable, {
    text: `
      select from orders o join venue_commands c on c.order_id = o.id
      where o.account_id = $1::text and o.client_order_id = $2::text and c.command = $3::text and c.attempt = $4::integer
        and c.command <> 'CANCEL' and not ${isUnsentCommand('c')}`,
    values: [given.accountId, given.clientOrderId, given.command, given.attempt],
  });
  return row !== undefined;
}

/** The answer and its timeout can reach the workflow together. Nobody would ask again, so the attention would stay. */
async function isAnsweredQuestion(queryable: Queryable, given: GivenUpCommand): Promise<boolean> {
  if (given.command !== 'STATUS_REQUEST') return false;
  const row = await firstRow(queryable, {
    text: `
      select from order_events
      where account_id = $1::text and client_order_id = $2::text and type = 'STATUS'
        and detail -> 'attempt' = to_jsonb($3::integer)
      limit 1`,
    values: [given.accountId, given.clientOrderId, given.attempt],
  });
  return row !== undefined;
}

function resultOf(
  { status, isCancelPending, cancelAttempt }: OrderProgress,
  { command }: GivenUpCommand,
): GivenUpResult {
  return command === 'CANCEL' && isCancelPending ? { status, nextCancel: cancelAttempt } : { status };
}

/**
 * Ends an order that never reached the venue. If the venue has reported something about it after all, it stays live.
 */
export async function endUnsentOrder(pool: Pool, end: UnsentOrder): Promise<OrderStatusResult> {
  const { status, reason } = end;
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, end);
    if (order.status !== 'PENDING_NEW') return { status: order.status };
    const progress = withReport(order, unsentEnd(status, reason));
    await updateOrder(connection, order, progress, [{ type: status, detail: { reason } }]);
    return { status };
  });
}
