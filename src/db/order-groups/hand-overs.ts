import type { DeadlineRules } from '../../domain/deadlines';
import type { OrderKey, ReplaceRequest } from '../../domain/order';
import { isUnsentCommand } from '../books';
import { mustFollowCommand } from '../orders/cancels';
import { isOpen } from '../order-status';
import { allRows, firstRow, type Queryable } from '../pool';
import { defineQueue } from '../queue';
import { reportsWait } from '../orders/backlogs';
import {
  isUnanswered,
  keyOf,
  KEYS,
  keyValues,
  needsAcceptance,
  WITH_ORDER,
  type CommandKey,
} from '../orders/planned-commands';
import { hasDuePlans } from './wakes';

/** The last step of a group's command: a new order gets its workflow, which is also told about an unanswered replacement. */

export interface HandOver extends CommandKey {
  readonly order: OrderKey;
  /** Null for a new order. */
  readonly replacement: ReplaceRequest | null;
  /** See the function `needsAcceptance`. */
  readonly needsAcceptance: boolean;
  /** True if no publisher has sent it, and none will. */
  readonly isUnsent: boolean;
}

export const COMMAND_HAND_OVERS = defineQueue({
  table: 'group_commands',
  time: 'hand_over_at',
  lease: { firstMs: 5_000, doubling: { counter: 'hand_overs', mostMs: 60_000 } },
  duringRecovery: 'goes on',
});

/** A replacement is handed over when one of these times is over. */
type Limits = Pick<DeadlineRules, 'sendWindowMs' | 'answerTimeoutMs'>;

/** Deletes the commands that need nothing from a workflow. */
export async function forgetSettledCommands(queryable: Queryable, limits: Limits): Promise<void> {
  await queryable.query({
    name: 'forget-group-commands',
    text: `
      with settled as materialized (
        select c.order_id, c.command, c.attempt from ${WITH_ORDER}
        where ${COMMAND_HAND_OVERS.isDue('c', '$1::integer')} and c.publish_at is null and not ${NEEDS_WORKFLOW}
        for update of c skip locked
      )
      delete from group_commands c using settled s where ${keyOf('c')} = (s.order_id, s.command, s.attempt)`,
    values: [limits.sendWindowMs + limits.answerTimeoutMs],
  });
}

const NEEDS_WORKFLOW = `
  case c.command when 'NEW_ORDER' then ${isOpen('o')} or o.status = 'REFUSED' when 'REPLACE' then ${isUnanswered('c', 'o')} else false end`;

/** A new workflow begins by publishing a pending cancel, so the hand-over waits as long as that cancel does. */
const AWAITS_CANCEL = `(o.cancel_requested_at is not null and ${mustFollowCommand('c')})`;

/**
 * Takes the next hand-overs. Unpublished and overdue commands come first. The others wait while groups have to plan or reports wait
 * for the books, because their orders are at the venue, and an execution starts the workflow by itself.
 */
export function takeHandOvers(
  queryable: Queryable,
  limit: number,
  { sendWindowMs, answerTimeoutMs }: Limits,
): Promise<HandOver[]> {
  return allRows<HandOver>(queryable, {
    name: 'take-hand-overs',
    text: `
      with next as materialized (
        select c.order_id, c.command, c.attempt, o.account_id, o.client_order_id, o.status
        from ${WITH_ORDER},
             lateral (select (c.published_at > now() - $2::integer * interval '1 ms') is not true and ${isUnanswered('c', 'o')}) u (is_urgent)
        where ${COMMAND_HAND_OVERS.isDue('c', '$3::integer')} and not ${AWAITS_CANCEL} and ${NEEDS_WORKFLOW}
          and (is_urgent or not ${hasDuePlans()}) and (c.published_at is null or not ${reportsWait('o.venue', 'c.hand_over_at')})
        order by is_urgent desc, c.hand_over_at limit $1::integer for update of c skip locked
      )
      update group_commands c set ${COMMAND_HAND_OVERS.renew('c')}
      from next o where ${keyOf('c')} = (o.order_id, o.command, o.attempt)
      returning c.order_id::text as "orderId", c.command as "command", c.attempt as "attempt",
                json_build_object('accountId', o.account_id, 'clientOrderId', o.client_order_id) as "order",
                (select json_build_object('replaceId', r.replace_id, 'quantity', trim_scale(r.sent_quantity)::text)
                 from order_replacements r
                 where c.command = 'REPLACE'
                   and (r.account_id, r.client_order_id, r.attempt) = (o.account_id, o.client_order_id, c.attempt)) as "replacement",
                ${needsAcceptance('o')} as "needsAcceptance", ${isUnsentCommand('c')} as "isUnsent"`,
    values: [limit, answerTimeoutMs, sendWindowMs + answerTimeoutMs],
  });
}

/** Records that workflows have these commands. One that is unpublished stays, so that both go on sending it. */
export async function endHandOvers(queryable: Queryable, commands: readonly CommandKey[]): Promise<void> {
  if (commands.length === 0) return;
  await queryable.query({
    name: 'end-hand-overs',
    text: `
      with ended as materialized (
        select c.order_id, c.command, c.attempt, c.publish_at is null as is_closed from group_commands c
        where c.order_id = any ($1::bigint[]) and ${keyOf('c')} in ${KEYS} for update skip locked
      ), deleted as (
        delete from group_commands c using ended e where ${keyOf('c')} = (e.order_id, e.command, e.attempt) and e.is_closed
      )
      update group_commands c set hand_over_at = null
      from ended e where ${keyOf('c')} = (e.order_id, e.command, e.attempt) and not e.is_closed`,
    values: keyValues(commands),
  });
}

/** Tekil is behind if a plan or a publication has waited this long. */
const LATE_AFTER = `interval '5 s'`;
/** It is also behind if this many orders wait for their workflows. */
export const MAX_WAITING_STARTS = 200;

/** Returns true if a new group would have to wait for the work of earlier ones. */
export async function areGroupsBehind(queryable: Queryable): Promise<boolean> {
  const row = await firstRow(queryable, {
    name: 'are-groups-behind',
    text: `
      select where ${hasDuePlans(LATE_AFTER)}
        or exists (select from ${WITH_ORDER} where c.publish_at < now() - ${LATE_AFTER} and c.tries = 0 and ${isUnanswered('c', 'o')})
        or exists (select from ${WITH_ORDER}
                   where c.hand_over_at <= now() and not ${AWAITS_CANCEL} and c.command = 'NEW_ORDER' offset ${MAX_WAITING_STARTS - 1})`,
  });
  return row !== undefined;
}
