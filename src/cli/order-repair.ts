import { loadTemporalConfig } from '../config/config';
import type { Pool } from '../db/pool';
import type { OrderKey } from '../domain/order';
import { STICKY_TIMEOUT_MS } from '../domain/overdue';
import { HELD_REASONS } from '../domain/repair';
import { createLogger } from '../platform/logger';
import {
  PARALLEL_RUNS,
  repairOnRequest,
  type RepairRequest,
  type RunOutcome,
} from '../recovery/repair-on-request';
import { connectOrderWorkflows, connectRepairs } from '../services/shared/order-workflows';
import { withTemporal } from '../services/shared/temporal-client';
import { printOne, printProgress } from './output';
import { withPool, type ActionOptions } from './shared';

/** A task goes to another worker after 10 s, and fails for the third time after one task timeout. */
const PATIENCE_IN_TASK_TIMEOUTS = 4;

const TEXTS: Readonly<Record<Exclude<RunOutcome, 'working'>, string>> = {
  repaired: 'repaired',
  unreadable: `not repaired: ${HELD_REASONS.unreadable}`,
  overdue: `not repaired: ${HELD_REASONS.overdue}`,
  unanswered: 'unknown: no worker has run its task; start one and try again',
};

export type Resume = (pool: Pool, key: OrderKey) => Promise<unknown>;

/** Runs `work` with a function that starts the workflow of an open order that has none. */
export async function withResume(
  databaseUrl: string,
  work: (resume: Resume) => Promise<void>,
): Promise<void> {
  const config = loadTemporalConfig();
  await withTemporal({ ...config, databaseUrl }, createLogger('order', 'warn'), (client) =>
    work((pool, key) => connectOrderWorkflows(config, client, pool).resume(key)),
  );
}

/** `tekil order repair` */
export async function repair({ databaseUrl, json, by, reason }: ActionOptions): Promise<void> {
  const config = loadTemporalConfig();
  const found = {
    workflows: 0,
    repaired: [] as string[],
    unreadable: [] as string[],
    unanswered: [] as string[],
    overdue: [] as string[],
  };
  const seen = new Set<string>();
  const request: RepairRequest = {
    author: { by, reason },
    patienceMs: STICKY_TIMEOUT_MS + PATIENCE_IN_TASK_TIMEOUTS * config.WORKFLOW_TASK_TIMEOUT_MS,
    onOutcome: ({ workflowId }, outcome) => {
      found.workflows = seen.add(workflowId).size;
      if (outcome === 'working') return;
      found[outcome].push(workflowId);
      printProgress({ json }, `${workflowId}: ${TEXTS[outcome]}`);
    },
  };
  await withTemporal({ ...config, databaseUrl }, createLogger('order', 'warn'), (client) =>
    withPool('order', databaseUrl, (pool) => repairOnRequest(connectRepairs(config, client, pool), request), {
      size: PARALLEL_RUNS,
    }),
  );
  const left = new Set([...found.unreadable, ...found.unanswered, ...found.overdue]).size;
  printOne(
    { json },
    found,
    () => `workflows: ${found.workflows}, repaired: ${found.repaired.length}, left: ${left}`,
  );
  if (left > 0) process.exitCode = 1;
}
