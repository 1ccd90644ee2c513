import { randomInt } from 'node:crypto';
import type { CheckAnswer } from '../../contracts/order-check';
import { CHECK_REASONS, withReasons, type Attention, type Reason } from '../../domain/attention';
import type { OrderKey } from '../../domain/order';
import { judgeCheck, type CheckedOrder, type Verdict } from '../../domain/order-checks';
import { REQUESTS_AFTER_CHECKS } from '../../domain/venue-command';
import { isOpen } from '../order-status';
import { storeAttention } from '../orders/attention';
import { statusRequestOf, storeCommands } from '../orders/planned-commands';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import { isMarketClosed, WITH_ORDER, type CheckedVenue } from './checked-orders';

/** Stores the answers to checks, and compares them with the books. */

/** Maximum number of answers that one turn compares. */
const MAX_JUDGED = 500;

/** Stores the answers to each order's latest check. A locked row is left to the next check, because fills wait behind these. */
export async function storeCheckAnswers(
  queryable: Queryable,
  answers: readonly CheckAnswer[],
): Promise<void> {
  await queryable.query({
    name: 'store-check-answers',
    text: `
      with answered as materialized (
        select c.order_id, a.* from jsonb_to_recordset($1::jsonb) as a (
          "accountId" text, "clientOrderId" text, attempt integer, "orderStatus" text, "cumulativeQuantity" text, "fromRecords" boolean),
        lateral (
          select order_id from order_checks
          where order_id = (select id from orders where account_id = a."accountId" and client_order_id = a."clientOrderId")
            and attempt = a.attempt
          for update skip locked) c
      )
      update order_checks c
      set answer = jsonb_build_object(
            'status', a."orderStatus", 'total', coalesce(a."cumulativeQuantity", '0'),
            'hasTotal', a."cumulativeQuantity" is not null and a."fromRecords" is not true, 'isFromRecords', a."fromRecords" is true),
          from_records = a."orderStatus" = 'LIVE' and (a."fromRecords" is true or a."cumulativeQuantity" is null),
          asked_at = sent_at, awaited_at = sent_at, judge_at = least(judge_at, now())
      from answered a where c.order_id = any (array(select order_id from answered)) and c.order_id = a.order_id`,
    values: [JSON.stringify(answers)],
  });
}

/** True for a check whose difference may still lead to a status request or to attention. */
export const isPursued = (check: string): string =>
  `(${check}.judge_at is not null and ${check}.difference is not null and not ${check}.difference @> '{"isConcluded": true}')`;

export async function hasPursuedDifference(queryable: Queryable, venue: string): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `select from order_checks c where c.venue = $1::text and ${isPursued('c')} limit 1`,
    values: [venue],
  });
  return row !== undefined;
}

interface AnsweredOrder extends CheckedOrder, OrderKey {
  readonly id: string;
  readonly attention: Attention;
}

/** A verdict, and the time until the order is compared again. Without one, that waits for the next answer. */
type StoredVerdict = Verdict & { readonly id: string; readonly pauseMs: number | null };

/** Compares the answers that are due with the books. Returns the orders for which it has stored a status request. */
export async function judgeAnswers(
  connection: PoolClient,
  { venue, intervalMs }: CheckedVenue,
  { nowMs, room }: { readonly nowMs: number; readonly room: number },
): Promise<OrderKey[]> {
  const verdicts: StoredVerdict[] = [];
  const requested: AnsweredOrder[] = [];
  for (const order of await lockAnswered(connection, venue)) {
    const verdict = judgeCheck(order, { nowMs, intervalMs, mayRequest: requested.length < room });
    if (!(await applyToOrder(connection, order, verdict))) continue;
    if (verdict.needsRequest === true) requested.push(order);
    verdicts.push({ ...verdict, id: order.id, pauseMs: pauseAfter(verdict, order, intervalMs) });
  }
  if (verdicts.length > 0) await storeVerdicts(connection, verdicts);
  await storeCommands(
    connection,
    requested.map(({ id }) => ({
      ...statusRequestOf(id, nowMs),
      attempt: randomInt(...REQUESTS_AFTER_CHECKS),
    })),
  );
  return requested.map(({ accountId, clientOrderId }) => ({ accountId, clientOrderId }));
}

/** An ended order is watched only as long as a late fill can clear its attention. */
function pauseAfter({ difference }: Verdict, order: AnsweredOrder, intervalMs: number): number | null {
  if (difference === null) return null;
  if (difference.isConcluded !== true) return 0;
  const isSeen = order.difference?.isConcluded === true && !order.attention.some(isOwnReason);
  return isSeen && !order.isOpen ? null : intervalMs / 2;
}

function isOwnReason(reason: Reason): boolean {
  return CHECK_REASONS.includes(reason);
}

function lockAnswered(connection: PoolClient, venue: string): Promise<AnsweredOrder[]> {
  const ofOrder = 'account_id = o.account_id and client_order_id = o.client_order_id';
  return allRows<AnsweredOrder>(connection, {
    name: 'lock-answered-checks',
    text: `
      select o.id::text as "id", o.account_id as "accountId", o.client_order_id as "clientOrderId", o.reasons as "attention",
             c.answer as "answer", (extract(epoch from c.asked_at) * 1000)::float8 as "askedAtMs", c.difference as "difference",
             ${isOpen('o')} as "isOpen", o.cumulative_quantity::text as "filled",
             (o.cumulative_quantity + coalesce(f.taken, 0))::text as "everFilled",
             o.cancel_requested_at is not null or r.is_open is true or r.is_recent is true as "isCrossed",
             ${isOpen('o')} and r.is_open is true as "isReplacing", r.is_confirmed is true as "wasReplaced",
             ${isMarketClosed('o', 'c.asked_at')} as "wasMarketClosed"
      from ${WITH_ORDER},
           lateral (select sum(greatest(quantity, corrected) - effective_quantity) as taken
                    from fills, lateral (select max(a.quantity) as corrected from fill_amendments a
                                         where a.source = fills.source and a.root_execution_id = fills.execution_id and ${ofOrder}) a
                    where c.difference is not null and ${ofOrder}) f,
           lateral (select bool_or(status in ('PENDING', 'UNANSWERED')) as is_open, bool_or(status = 'REPLACED') as is_confirmed,
                           bool_or(status = 'REPLACED' and updated_at >= c.asked_at) as is_recent
                    from order_replacements where ${ofOrder}) r
      where c.venue = $1::text and c.judge_at <= now()
      order by c.judge_at limit ${MAX_JUDGED} for update of c skip locked`,
    values: [venue],
  });
}

/**
 * Locks the order if a verdict changes its attention or needs a command, and stores the attention. Returns false if it is locked
 * already. It then holds up no other, and is compared again in the next turn.
 */
async function applyToOrder(
  connection: PoolClient,
  order: AnsweredOrder,
  { difference, needsRequest, isNews }: Verdict,
): Promise<boolean> {
  const reason = difference?.reason;
  const isChanged = isNews === true || reason !== order.difference?.reason;
  if (!isChanged && needsRequest !== true) return true;
  const locked = await firstRow<{ attention: Attention }>(connection, {
    text: `select reasons as "attention" from orders where id = $1::bigint for update skip locked`,
    values: [order.id],
  });
  if (locked === undefined) return false;
  const others = locked.attention.filter((each) => !isOwnReason(each));
  if (isChanged)
    await storeAttention(connection, order, reason === undefined ? others : withReasons(others, reason));
  return true;
}

async function storeVerdicts(connection: PoolClient, verdicts: readonly StoredVerdict[]): Promise<void> {
  await connection.query({
    name: 'store-check-verdicts',
    text: `
      update order_checks c
      set difference = v.difference, judge_at = now() + v."pauseMs" * interval '1 ms',
          confirmed_at = case when v."isConfirmed" then asked_at else confirmed_at end
      from jsonb_to_recordset($1::jsonb) as v (id bigint, difference jsonb, "isConfirmed" boolean, "pauseMs" float8)
      where c.order_id = any ($2::bigint[]) and c.order_id = v.id`,
    values: [JSON.stringify(verdicts), verdicts.map(({ id }) => id)],
  });
}
