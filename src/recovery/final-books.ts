import { noteQuarantined } from '../db/executions/malformed-messages';
import { listKnownOrdersWithParked } from '../db/executions/parked-executions';
import { verifyOrders } from '../db/orders/verify-orders';
import {
  listPositionsOutOfSequence,
  listWatchedOrders,
  restoreFillSequence,
  reviseAttention,
} from '../db/recovery/overtaken-executions';
import { orderWorkflowId } from '../domain/order';
import { forEachLimited } from '../platform/limiter';
import { PARALLEL, type Recovery } from './recovery-parts';

const MAX_NAMED_ORDERS = 50;

/** Makes positions and attention what they would be if nothing had been booked between the restore and the recovery. */
export async function restoreSequence({ pool, since, say, isDryRun }: Recovery): Promise<string[]> {
  if (isDryRun) return [];
  const positions = await listPositionsOutOfSequence(pool);
  for (const key of positions) await restoreFillSequence(pool, key);
  if (positions.length > 0) say(`positions whose fills were put back in sequence: ${positions.length}`);
  await forEachLimited(await listWatchedOrders(pool), PARALLEL, (key) => reviseAttention(pool, key));
  await noteQuarantined(pool, since);
  return [];
}

/**
 * Checks the result of a recovery.
 * @returns the orders whose state differs from their messages
 * @throws {Error} if an execution of a known order is parked
 */
export async function checkResult({ pool, since, isDryRun }: Recovery): Promise<string[]> {
  if (isDryRun) return [];
  const left: string[] = [];
  await verifyOrders(pool, { changedSince: since, mend: false }, ({ stored, right, ...key }) => {
    if (left.length < MAX_NAMED_ORDERS)
      left.push(`${orderWorkflowId(key)}: it is stored as ${stored}, but its messages say ${right}`);
    else left[MAX_NAMED_ORDERS] = 'more orders differ from their messages; run "tekil order verify"';
    return Promise.resolve();
  });
  const [parked] = await listKnownOrdersWithParked(pool);
  if (parked !== undefined) throw new Error(`${orderWorkflowId(parked)} has parked executions`);
  return left;
}
