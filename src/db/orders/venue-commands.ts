import type {
  GivenUpCommand,
  GivenUpResult,
  OrderStatusResult,
  RequestCancelCommand,
  RequestCancelResult,
  UnsentOrder,
} from '../../contracts/order-messages';
import { isTerminal } from '../../domain/order';
import { beginCancel, giveUpCommand, withReport, type OrderProgress } from '../../domain/order-progress';
import { unsentEnd } from '../../domain/order-state';
import { firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { findAnswerDeadline } from './cancels';
import { lockAcceptedOrder, updateOrder } from './order-updates';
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
    if (isTerminal(status) || attempt <= cancelAttempt) {
      const answerBy = await findAnswerDeadline(connection, request);
      return { status, attempt: cancelAttempt, isPending: isCancelPending, ...(answerBy && { answerBy }) };
    }
    await updateOrder(connection, order, beginCancel(order, attempt), [
      { type: 'CANCEL_REQUESTED', detail: { attempt, ...sentBy } },
    ]);
    return { status, attempt, isPending: true };
  });
}

/** Records that a venue command was given up, and the next attempt if it is a cancel. */
export async function recordGivenUp(pool: Pool, given: GivenUpCommand): Promise<GivenUpResult> {
  const { command, attempt, sent } = given;
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, given);
    const { status } = order;
    if (isTerminal(status) || (await isAnsweredQuestion(connection, given))) return { status };
    const progress =
      command === 'REPLACE'
        ? await giveUpReplacement(connection, order, given)
        : giveUpCommand(order, command, attempt);
    // The venue has answered in the meantime, or this was recorded before.
    if (progress === undefined) return resultOf(order, given);
    const type = command === 'NEW_ORDER' ? 'UNACKNOWLEDGED' : `${command}_${sent ? 'UNANSWERED' : 'UNSENT'}`;
    const result = resultOf(progress, given);
    const repeated = { type: 'CANCEL_REQUESTED', detail: { attempt: result.nextCancel, repeats: attempt } };
    await updateOrder(connection, order, progress, [
      { type, detail: { attempt } },
      ...(result.nextCancel === undefined ? [] : [repeated]),
    ]);
    return result;
  });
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
