import type { DeadlineRules } from '../domain/deadlines';
import type { OrderKey, ReplaceRequest } from '../domain/order';
import type { CommandName } from '../domain/venue-command';
import { isUnsentCommand } from './books';
import { hasDuePlans } from './order-groups/wakes';
import { isOpen } from './order-status';
import { reportsWait } from './orders/backlogs';
import {
  IS_GIVEN,
  isUnanswered,
  keyOf,
  keyValues,
  mustCancelWait,
  WITH_ORDER,
  type CommandKey,
  type Lane,
} from './orders/outbox';
import { needsAcceptance } from './orders/planned-commands';
import { allRows, firstRow, type Queryable } from './pool';
import { defineQueue } from './queue';

/**
 * The queue from the outbox to the workflows. A planned order gets its workflow, and a workflow is told about a cancel or a replacement
 * that it has to pursue. A row `ENDED` tells it that its order has ended without it.
 */

export interface HandOver extends OrderKey, CommandKey<CommandName | 'ENDED'> {
  /** Null for any other command. */
  readonly replacement: ReplaceRequest | null;
  /** See the function `needsAcceptance`. */
  readonly needsAcceptance: boolean;
  /** True if no publisher has sent it, and none will. */
  readonly isUnsent: boolean;
}

/** The lease doubles, because the last message may only be waiting in Temporal's queue. */
export const HAND_OVERS = defineQueue({
  table: 'venue_commands',
  time: 'hand_over_at',
  lease: { firstMs: 10_000, doubling: { counter: 'hand_overs', mostMs: 60_000 } },
  duringRecovery: 'goes on',
});

/** A hand-over is planned at most these two times ahead. */
type Limits = Pick<DeadlineRules, 'sendWindowMs' | 'answerTimeoutMs'>;

/** The first parameter is the sum of the limits. */
const IS_DUE = HAND_OVERS.isDue('c', '$1::integer');

const NEEDS_WORKFLOW = `
  case c.command when 'NEW_ORDER' then ${isOpen('o')} or o.status = 'REFUSED' when 'ENDED' then true when 'STATUS_REQUEST' then false
  else ${isOpen('o')} and ${isUnanswered('c', 'o')} end`;

/** True if a cancel was answered so recently that answers to other cancels of its time may still be on their way to the books. */
const IS_JUST_ANSWERED = `
  (c.command = 'CANCEL' and o.cancel_attempt = c.attempt and not ${isUnanswered('c', 'o')} and o.updated_at > now() - interval '3 s')`;

/** Deletes the commands that need nothing from a workflow. Returns true if another one is due. */
export async function forgetSettled(queryable: Queryable, lane: Lane, limits: Limits): Promise<boolean> {
  const row = await firstRow(queryable, {
    name: 'forget-settled-commands',
    text: `
      with settled as materialized (
        select c.order_id, c.command, c.attempt from ${WITH_ORDER}
        where c.lane = $2::text and ${IS_DUE} and c.publish_at is null and not (${NEEDS_WORKFLOW} or ${IS_JUST_ANSWERED})
        for update of c skip locked
      ), forgotten as (
        delete from venue_commands c using settled s where ${keyOf('c')} = ${keyOf('s')}
      )
      select from ${WITH_ORDER} where c.lane = $2::text and ${IS_DUE} and ${NEEDS_WORKFLOW} limit 1`,
    values: [limits.sendWindowMs + limits.answerTimeoutMs, lane],
  });
  return row !== undefined;
}

const IS_URGENT = `((c.answer_by > now()) is not true and ${isUnanswered('c', 'o')})`;

/** The oldest go first. Among the plans, each account gets its first turn before any gets its second. */
function takeSql(lane: Lane, isReady = 'true'): string {
  const due = `
    select c.order_id, c.command, c.attempt, o.account_id, o.client_order_id, o.status from ${WITH_ORDER}
    where c.lane = '${lane}' and ${IS_DUE} and ${NEEDS_WORKFLOW} and ${isReady}`;
  const oldestFirst = `${due} order by c.hand_over_at limit $2::integer for update of c skip locked`;
  // A query with a window function can't lock its own rows.
  const byAccount = `
    select due.* from (
      ${due} order by ${IS_URGENT} desc, row_number() over (partition by o.account_id order by ${IS_URGENT} desc, c.hand_over_at), c.hand_over_at
    ) due, lateral (select from venue_commands c where ${keyOf('c')} = ${keyOf('due')} and ${IS_DUE} for update skip locked) locked
    limit $2::integer`;
  return `
  with next as materialized (${lane === 'plans' ? byAccount : oldestFirst})
  update venue_commands c set ${HAND_OVERS.renew('c')}
  from next o where ${keyOf('c')} = ${keyOf('o')}
  returning c.order_id::text as "orderId", c.command as "command", c.attempt as "attempt",
            o.account_id as "accountId", o.client_order_id as "clientOrderId",
            (select json_build_object('replaceId', r.replace_id, 'quantity', trim_scale(r.sent_quantity)::text)
             from order_replacements r
             where c.command = 'REPLACE'
               and (r.account_id, r.client_order_id, r.attempt) = (o.account_id, o.client_order_id, c.attempt)) as "replacement",
            c.command = 'NEW_ORDER' and ${needsAcceptance('o')} as "needsAcceptance", ${isUnsentCommand('c')} is true as "isUnsent"`;
}

/** While overdue answers are still being booked, Tekil is behind and not the venue. Asking again would only add to its work. */
const IS_BEHIND_ANSWERS = `c.answer_by >= (
  select min(c.answer_by) - interval '5 s' from ${WITH_ORDER}
  where c.lane = 'cancels' and c.hand_over_at <= now() and o.updated_at > c.answer_by and ${IS_JUST_ANSWERED})`;

/** What each lane waits for. The ends wait for their turns from the budget. */
const TAKE = {
  cancels: {
    name: 'take-cancel-hand-overs',
    text: takeSql('cancels', `not ${mustCancelWait('o')} and (${IS_BEHIND_ANSWERS}) is not true`),
  },
  // An order that is at the venue can wait for the plans and the books, because an execution starts its workflow by itself.
  plans: {
    name: 'take-plan-hand-overs',
    text: takeSql(
      'plans',
      `(${IS_URGENT} or not ${hasDuePlans()}) and (c.published_at is null or not ${reportsWait('o.venue', 'c.hand_over_at')})`,
    ),
  },
  ends: {
    name: 'take-end-hand-overs',
    text: takeSql('ends'),
  },
};

/** Takes the next hand-overs of a lane. */
export function takeHandOvers(
  queryable: Queryable,
  lane: Lane,
  limit: number,
  { sendWindowMs, answerTimeoutMs }: Limits,
): Promise<HandOver[]> {
  return allRows<HandOver>(queryable, { ...TAKE[lane], values: [sendWindowMs + answerTimeoutMs, limit] });
}

/**
 * Records that workflows have these commands. One that is unpublished stays, so that both go on sending it. A cancel's hand-over never
 * ends: it is repeated until the attempt is over, so that it outlives a lost workflow.
 */
export async function endHandOvers(
  queryable: Queryable,
  commands: readonly CommandKey<string>[],
): Promise<void> {
  if (commands.length === 0) return;
  await queryable.query({
    name: 'end-hand-overs',
    text: `
      with ended as materialized (
        select c.order_id, c.command, c.attempt, c.publish_at is null as is_closed from venue_commands c
        where ${IS_GIVEN} for update skip locked
      ), deleted as (
        delete from venue_commands c using ended e where ${keyOf('c')} = ${keyOf('e')} and e.is_closed
      )
      update venue_commands c set hand_over_at = null from ended e where ${keyOf('c')} = ${keyOf('e')} and not e.is_closed`,
    values: keyValues(commands),
  });
}

/** Tekil is behind if a plan or a publication has waited this long. */
const LATE_AFTER = `interval '5 s'`;
/** It is also behind if this many orders wait for their workflows. Another account's orders count for at most half of that. */
export const MAX_WAITING_STARTS = 200;

const WAITS_FOR_START = `c.lane = 'plans' and c.hand_over_at <= now() and c.command = 'NEW_ORDER'`;

/** Returns true if a new group of the account would have to wait for the work of earlier ones. */
export async function areGroupsBehind(queryable: Queryable, accountId: string): Promise<boolean> {
  const row = await firstRow(queryable, {
    name: 'are-groups-behind',
    text: `
      select where ${hasDuePlans(LATE_AFTER)}
        or exists (select from ${WITH_ORDER}
                   where c.lane = 'plans' and c.publish_at < now() - ${LATE_AFTER} and c.tries = 0 and ${isUnanswered('c', 'o')})
        or case when exists (select from venue_commands c where ${WAITS_FOR_START} offset ${MAX_WAITING_STARTS - 1}) then (
          select sum(case account_id when $1::text then count else least(count, ${MAX_WAITING_STARTS / 2}) end) >= ${MAX_WAITING_STARTS}
          from (select o.account_id, count(*) from ${WITH_ORDER} where ${WAITS_FOR_START} group by o.account_id) waiting) end`,
    values: [accountId],
  });
  return row !== undefined;
}
