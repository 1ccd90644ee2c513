import { setTimeout as pause } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { isOpen } from '../../src/db/order-status';
import type { Round } from './cases';
import { processorMs } from './processor-time';
import type { Rig } from './rig';

/** Work goes on after its last visible result. Its processor time therefore counts until the installation is idle again. */

const WINDOW_MS = 2_000;
const USUAL_WINDOW_MS = 6_000;
/** An installation is idle if it needs at most this share of a core more than before the work. */
export const IDLE_MARGIN_CORES = 0.15;
const MAX_SETTLE_MS = 60_000;

/** A rig that knows how many cores it keeps busy without any work. */
export interface CalibratedRig extends Rig {
  readonly idleCores: number;
}

export async function calibrate(rig: Rig): Promise<CalibratedRig> {
  await pause(WINDOW_MS);
  return { ...rig, idleCores: await busyCores(rig) };
}

export async function busyCores({ processes }: Rig, windowMs = USUAL_WINDOW_MS): Promise<number> {
  const before = sum(processorMs(processes));
  await pause(windowMs);
  return (sum(processorMs(processes)) - before) / windowMs;
}

/** Waits for at most a minute, and returns the processor times at the moment from which the rig was idle. */
async function settle(rig: CalibratedRig): Promise<Round> {
  const giveUpAtMs = performance.now() + MAX_SETTLE_MS;
  for (;;) {
    const times = processorMs(rig.processes);
    if (performance.now() > giveUpAtMs) return times;
    const isQuiet = (await busyCores(rig, WINDOW_MS)) <= rig.idleCores + IDLE_MARGIN_CORES;
    if (isQuiet && (await hasAllWorkflows(rig))) return times;
  }
}

/** The workflow of a group's order can start after the venue has confirmed that order. */
async function hasAllWorkflows({ pool, temporalAddress, id }: Rig): Promise<boolean> {
  const connection = await Connection.connect({ address: temporalAddress });
  const { workflow } = new Client({ connection, namespace: id });
  const { count } = await workflow.count(`WorkflowType = 'orderWorkflow' and ExecutionStatus = 'Running'`);
  await connection.close();
  const { rows } = await pool.query<{ open: number }>(
    `select count(*)::int as open from orders where ${isOpen('orders')}`,
  );
  return count >= (rows[0]?.open ?? 0);
}

/** Adds to the values of `work` the processor time of each process, divided by `count`. */
export async function withCost(
  rig: CalibratedRig,
  count: number,
  work: () => Promise<Round>,
): Promise<Round> {
  const before = processorMs(rig.processes);
  const values = await work();
  const endedAtMs = performance.now();
  const costs = Object.entries(await settle(rig)).map(
    ([name, ms]) => [`of these, ${name}`, (ms - (before[name] ?? 0)) / count] as const,
  );
  const idleAfterMs = Math.max(0, performance.now() - endedAtMs - WINDOW_MS);
  const each = Object.fromEntries(costs);
  return { ...values, 'then until idle, s': idleAfterMs / 1_000, 'CPU ms each': sum(each), ...each };
}

function sum(values: Round): number {
  return Object.values(values).reduce((total, value) => total + value, 0);
}
