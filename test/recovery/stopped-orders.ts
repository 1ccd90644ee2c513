import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createActivities, type ActivityDependencies } from '../../activities';
import { loadConfig } from '../../src/config/config';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { recordWaitingExecutions } from '../../src/db/executions/waiting-executions';
import { findOrder } from '../../src/db/orders/orders';
import { noteOverdueOrders } from '../../src/db/recovery/overdue-orders';
import type { Execution } from '../../src/domain/execution';
import { orderWorkflowId } from '../../src/domain/order';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createFailureLog } from '../../src/recovery/failure-log';
import { startTask } from '../../src/services/tasks/start-task';
import { lookAfterOverdueOrders } from '../../src/recovery/overdue-orders';
import { repairStoppedRuns, type RoundParts } from '../../src/recovery/repair-round';
import { connectRepairs } from '../../src/services/shared/order-workflows';
import { findPendingTask, findRunState } from '../../src/temporal/run-tasks';
import { createOrderWorker, createTaskSlots, workflowBundlePath } from '../../src/temporal/worker';
import { watchTaskFailures } from '../../src/temporal/worker-failures';
import { findAttention } from '../support/find-attention';
import { serverAddress } from '../support/environment';
import { anExecutionOf, anOrderCommand, applyTo, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { connectHarness } from '../support/temporal-harness';
import { createTestDatabase } from '../support/test-database';
import { runningWorkers } from '../support/test-worker';
import { waitFor } from '../support/wait-for';
import { recordPublications } from './publications';

/** Whatever waits is overdue. */
export const AT_ONCE = { orderMs: 0, replacementMs: 0, executionMs: 0 };

const START = 'function orderWorkflow(input) {';

/** The first statement of the order workflow in each version of the code. `own` can't replay the runs of `other`. */
const CODES = {
  own: '',
  other: 'setTimeout(() => {}, 86400000);',
  /** Leaves the marker of a patch, as the releases up to 0.10.0 did. */
  patched: 'globalThis.__TEMPORAL_ACTIVATOR__.patchInternal("ask-numbers", false);',
  broken: 'throw new TypeError("a bad deployment");',
  /** A run that was started again for an unacknowledged order never takes a step. */
  idle: 'if (input.carried?.status === "PENDING_NEW") return new Promise(() => {});',
  /** Every run ends with a failure. */
  failing: 'input.maxSignalsPerRun = undefined;',
};

/** Writes a version of the workflow code into the folder, and returns its path. */
function writeBundle(folder: string, code: keyof typeof CODES): string {
  const bundle = readFileSync(workflowBundlePath(), 'utf8');
  if (!bundle.includes(START)) throw new Error(`the bundle has no "${START}"`);
  const path = join(folder, `${code}.js`);
  writeFileSync(path, bundle.replace(START, START + CODES[code]));
  return path;
}

interface Deployment {
  /** The worker's failures don't reach the database. */
  readonly isUnrecorded?: boolean;
  readonly override?: Partial<ActivityDependencies>;
}

/** Orders with real activities and a real database, whose workers the test replaces. Rounds of repairs run only when it says so. */
export async function startStoppedOrders() {
  const [harness, database] = await Promise.all([connectHarness(), createTestDatabase()]);
  const { pool } = database;
  const folder = mkdtempSync(join(tmpdir(), 'tekil-bundles-'));
  const env = {
    DATABASE_URL: database.url,
    TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
    KAFKA_BROKERS: serverAddress('KAFKA_BROKERS'),
    TEMPORAL_TASK_QUEUE: harness.taskQueue,
    TEMPORAL_RPC_TIMEOUT_MS: '15000',
    WORKFLOW_TASK_TIMEOUT_MS: '2000',
  };
  const [metrics, logger, workers] = [createMetrics(), silentLogger(), runningWorkers()];
  const { connection } = harness;
  const parts: RoundParts = { ...connectRepairs(loadConfig(env), harness.client, pool), metrics, logger };
  // A timer that fires makes Temporal count a task's attempts from 1 again, as a signal does.
  const patient = loadConfig({ ...env, VENUE_ANSWER_TIMEOUT_MS: '3600000' });
  const lifecycle = new Lifecycle(logger);
  const { add: recordFailure, store } = createFailureLog(pool);
  startTask(lifecycle, parts, 'workflow_failures', store);
  const { publishCommand, commandsOf, wasAsked } = recordPublications(harness.client);
  const dependencies: ActivityDependencies = {
    pool,
    metrics,
    askGate: (symbol) => Promise.resolve(aVerdict(symbol)),
    publishCommand,
    findInstruments: () => Promise.resolve({}),
    findTerms: () => Promise.resolve(undefined),
    announceAnswer: () => undefined,
  };
  const handleOf = (order: AcceptOrderCommand) =>
    harness.client.workflow.getHandle(orderWorkflowId(order.request));
  const runOf = async (order: AcceptOrderCommand) => {
    const { workflowId, runId } = await handleOf(order).describe();
    return { workflowId, runId, ...keyOf(order) };
  };
  /** Waits until the order's run has ended, or has no task left. */
  const awaitRest = (order: AcceptOrderCommand) =>
    waitFor('the run to rest', async () =>
      ['idle', 'ended'].includes((await findRunState(parts, orderWorkflowId(order.request))).state),
    );
  const rows = async <T extends object>(text: string, ...values: unknown[]) =>
    (await pool.query<T>(text, values)).rows;
  return {
    pool,
    env,
    parts,
    handleOf,
    runOf,
    awaitRest,
    commandsOf,
    wasAsked,
    stopWorkers: workers.stopAll,
    /** Takes one look at each order that waits, however short that has been. */
    lookAtOverdue: async (isBehind = () => Promise.resolve(false)) => {
      const overdue = { ...parts, limits: AT_ONCE, isBehind };
      await noteOverdueOrders(pool, overdue.limits);
      await pool.query('update overdue_orders set look_at = now()');
      await lookAfterOverdueOrders(overdue);
    },
    signalsOf: async (order: AcceptOrderCommand) =>
      ((await handleOf(order).fetchHistory()).events ?? []).filter(
        (event) => event.workflowExecutionSignaledEventAttributes,
      ).length,
    /** Replaces the worker. */
    deploy: async (code: keyof typeof CODES, { isUnrecorded = false, override }: Deployment = {}) => {
      await workers.stopAll();
      const worker = await createOrderWorker({
        ...{ connection, namespace: 'default', taskQueue: harness.taskQueue, metrics, poolSize: 8 },
        ...{ shutdownGraceMs: 1_000, shutdownForceMs: 10_000 },
        taskSlots: createTaskSlots(5_000),
        maxCachedWorkflows: 2_000,
        workflowBundlePath: writeBundle(folder, code),
        activities: createActivities({ ...dependencies, ...override }),
      });
      if (!isUnrecorded) watchTaskFailures(worker, recordFailure);
      workers.run(worker);
    },
    /** Starts a limit order, and waits until it is sent and acknowledged. */
    aRestingOrder: async () => {
      const order = aLimitOrder();
      await connectRepairs(patient, harness.client, pool).workflows.start(order);
      await waitFor('the order to be sent', async () => (await commandsOf(order)).length > 0);
      await awaitRest(order);
      await applyTo(pool, order, anExecutionOf(order, 'NEW'));
      return order;
    },
    /** Delivers a fill as fill-bridge does. */
    fill: async (order: AcceptOrderCommand, change: Partial<Execution> = {}) => {
      const fill = anExecutionOf(order, 'FILL', { price: '1.08', ...change });
      await parts.executions.deliver({ key: keyOf(order), executions: [fill] });
      await recordWaitingExecutions(pool, [fill]);
      return fill;
    },
    /** Waits until the run's task has been attempted this often. */
    awaitAttempt: (order: AcceptOrderCommand, attempt: number) =>
      waitFor(
        `attempt ${attempt}`,
        async () => ((await findPendingTask(parts, await runOf(order)))?.attempt ?? 0) >= attempt,
      ),
    /** Runs rounds of repairs until the check holds. */
    repairUntil: (what: string, check: () => Promise<boolean> | boolean, given = parts) =>
      waitFor(what, async () => {
        await repairStoppedRuns(given);
        return check();
      }),
    filledOf: async (order: AcceptOrderCommand) => (await findOrder(pool, keyOf(order)))?.cumulativeQuantity,
    attentionOf: (order: AcceptOrderCommand) => findAttention(pool, keyOf(order)),
    timelineOf: async ({ request }: AcceptOrderCommand) =>
      (
        await rows<{ type: string }>(
          'select type from order_events where account_id = $1 order by sequence',
          request.accountId,
        )
      ).map(({ type }) => type),
    states: async () =>
      (await rows<{ state: string }>('select state from order_repairs order by begun_at')).map(
        ({ state }) => state,
      ),
    stop: async () => {
      await workers.stopAll();
      await lifecycle.stop();
      await Promise.all([harness.close(), database.drop()]);
      rmSync(folder, { recursive: true });
    },
  };
}

export type StoppedOrders = Awaited<ReturnType<typeof startStoppedOrders>>;

/** A limit order that may be accepted for as long as a test takes. */
export function aLimitOrder(acceptInMs = 300_000): AcceptOrderCommand {
  return anOrderCommand(
    { type: 'limit', limitPrice: '1.08' },
    new Date(Date.now() + acceptInMs).toISOString(),
  );
}

/** The tests mostly wait for Temporal's next attempt, so they run at the same time, each with orders and workers of its own. */
export function scenario(name: string, steps: (orders: StoppedOrders) => Promise<void>): void {
  test.concurrent(name, async () => {
    const orders = await startStoppedOrders();
    try {
      await steps(orders);
    } finally {
      await orders.stop();
    }
  });
}
