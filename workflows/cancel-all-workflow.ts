import { proxyActivities, setCurrentDetails, sleep, workflowInfo } from '@temporalio/workflow';
import type { MaintenanceActivities } from '../activities';
import type { CancelAllRequest, CancelRound } from '../src/contracts/trading';

const { cancelOpenOrders } = proxyActivities<MaintenanceActivities>({
  startToCloseTimeout: '1 hour',
  heartbeatTimeout: '10 seconds',
  retry: { initialInterval: '1 second', maximumInterval: '10 seconds' },
});

/** With the pauses between them, these rounds take about an hour and a half. */
const MAX_ROUNDS = 200;
const MAX_PAUSE_MS = 30_000;

/**
 * Cancels the orders of an account, a symbol or everything that were open at its start, until none is left. Orders that the venue doesn't cancel
 * are asked again. The result says how many are still open if the workflow gives up.
 *
 * Only releases up to 0.4.0 start it. Later ones store the request in PostgreSQL: `src/db/orders/mass-cancels.ts`.
 */
export async function cancelAllWorkflow(request: CancelAllRequest): Promise<CancelRound> {
  const scope = { acceptedBefore: workflowInfo().startTime.toISOString(), ...request };
  let requested = 0;
  for (let round = 1; ; round += 1) {
    const result = await cancelOpenOrders(scope);
    requested += result.requested;
    const { openOrders } = result;
    setCurrentDetails(`open orders: **${openOrders}**, requested cancels: ${requested}`);
    if (openOrders === 0 || round === MAX_ROUNDS) return { openOrders, requested };
    await sleep(Math.min(round * 1_000, MAX_PAUSE_MS));
  }
}
