import { heartbeat } from '@temporalio/activity';
import type { CancelAllRequest, CancelRound } from '../src/contracts/trading';
import { recordCancels } from '../src/db/orders/cancels';
import { pagesOfOpenOrders } from '../src/db/orders/mass-cancels';
import type { Pool } from '../src/db/pool';
import { runNamed } from './failures';

export interface CancelDependencies {
  readonly pool: Pool;
}

/** One round of `cancelAllWorkflow`: records a cancel of every open order that has none yet. */
export function cancelOpenOrders(
  { pool }: CancelDependencies,
  { sentBy, ...scope }: CancelAllRequest,
): Promise<CancelRound> {
  return runNamed('cancelling open orders', async () => {
    let [openOrders, requested] = [0, 0];
    for await (const orders of pagesOfOpenOrders(pool, scope)) {
      const due = orders.filter(({ isCancelPending }) => !isCancelPending).map(({ id }) => id);
      requested += (await recordCancels(pool, due, { sentBy, skipsLocked: true })).length;
      openOrders += orders.length;
      heartbeat({ openOrders, requested });
    }
    return { openOrders, requested };
  });
}
