import { setTimeout as pause } from 'node:timers/promises';
import { WORK } from '../../db/due-work';
import { endHandOvers, forgetSettled, HAND_OVERS, takeHandOvers, type HandOver } from '../../db/hand-overs';
import { childCommand } from '../../db/order-groups/place-child';
import { repeatEarlyCancels } from '../../db/orders/cancels';
import { hasWorkIn } from '../../db/orders/outbox';
import { findResumableOrder } from '../../db/orders/resumable-orders';
import type { Pool } from '../../db/pool';
import { assert } from '../../domain/assert';
import type { DeadlineRules } from '../../domain/deadlines';
import { requestOf } from '../../domain/resumed-order';
import type { OrderWorkflows } from '../../temporal/interfaces';
import { connectOrderWorkflows, orderWorkflowSettings } from '../shared/order-workflows';
import { budgetOf, timed, type Budget } from './budget';
import { defineTask, type OwnParts, type TemporalParts } from './task';
import { workThrough } from './work-through';

/** Each lane of the hand-overs has its own pace. That of planned commands is in group-workflows.ts. */

const MAX_BATCHES = 40;
const CANCELS_PER_BATCH = 16;
/** While the books are behind, overdue cancels only wait. Each look at thousands of them would take time from the books. */
const BACKLOG_PAUSE_MS = 2_000;
/** Nothing waits for the end of these workflows, so a process adds only a few tasks to Temporal's queue. */
const ENDS_PER_BATCH = 4;

export interface HandOverParts {
  readonly pool: Pool;
  readonly rules: DeadlineRules;
  readonly orders: Pick<OrderWorkflows, 'start' | 'resume' | 'requestCancel' | 'requestReplacement'>;
}

/** Tells an order's workflow about a row of the outbox. One that is told of a cancel reads its order, and so also sees its end. */
export async function handOver({ pool, rules, orders }: HandOverParts, row: HandOver): Promise<void> {
  const key = { accountId: row.accountId, clientOrderId: row.clientOrderId };
  if (row.command === 'CANCEL' || row.command === 'ENDED') {
    await orders.requestCancel(key, row.attempt, undefined);
  } else if (row.replacement !== null) {
    const isOverdue = row.isUnsent ? 'unsent' : true;
    await orders.requestReplacement(key, { ...row.replacement, isOverdue }, undefined);
  } else if (row.needsAcceptance) {
    const order = await findResumableOrder(pool, key);
    assert(order !== undefined, 'orders are never deleted');
    await orders.start(childCommand(requestOf(order), Date.parse(order.acceptedAt), rules));
  } else {
    await orders.resume(key);
  }
}

function connect({ pool, mainPool, config, temporal }: TemporalParts & OwnParts): HandOverParts {
  const orders = connectOrderWorkflows(config, temporal.client, mainPool);
  return { pool, rules: orderWorkflowSettings(config), orders };
}

export const cancelFollowUps = defineTask({
  process: 'worker',
  pool: 'cancels',
  work: 'hand unanswered cancels to their workflows',
  pauseMs: 500,
  alert: 'page',
  awaits: [hasWorkIn('cancels', HAND_OVERS), WORK.earlyCancels],
  create: (given) => {
    const parts = connect(given);
    const { pool, rules } = parts;
    return async () => {
      await repeatEarlyCancels(pool);
      if (!(await forgetSettled(pool, 'cancels', rules))) return;
      const hasTold = await workThrough(pool, 'cancel_follow_ups', {
        take: () => takeHandOvers(pool, 'cancels', CANCELS_PER_BATCH, rules),
        maxBatches: MAX_BATCHES,
        parallel: CANCELS_PER_BATCH,
        each: (row) => handOver(parts, row),
      });
      if (!hasTold) await pause(BACKLOG_PAUSE_MS);
    };
  },
});

export const cancelledOrders = defineTask({
  process: 'worker',
  pool: 'cancels',
  work: 'end the workflows of cancelled orders',
  pauseMs: 200,
  alert: 'ticket',
  awaits: [hasWorkIn('ends', HAND_OVERS)],
  create: (given) => {
    const parts = { ...connect(given), budget: budgetOf(given) };
    return (stopping) => endCancelledOrders(parts, stopping);
  },
});

/** Ends the workflows of orders whose cancels fill-bridge has booked. */
export async function endCancelledOrders(
  parts: HandOverParts & { readonly budget: Budget },
  stopping: AbortSignal,
): Promise<void> {
  const { pool, rules, budget } = parts;
  await workThrough(pool, 'cancelled_orders', {
    take: async () => {
      const turns = stopping.aborted ? 0 : Math.min(await budget.left('upkeep'), ENDS_PER_BATCH);
      const rows = turns === 0 ? [] : await takeHandOvers(pool, 'ends', turns, rules);
      budget.spend('upkeep', rows.length);
      return rows;
    },
    maxBatches: MAX_BATCHES,
    parallel: ENDS_PER_BATCH,
    each: (row) => timed(budget, () => handOver(parts, row)),
    afterBatch: (told) => endHandOvers(pool, told),
  });
}
