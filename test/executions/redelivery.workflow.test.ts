import { randomUUID } from 'node:crypto';
import { createMaintenanceActivities } from '../../activities';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import type { Execution } from '../../src/domain/execution';
import { lateExecutionsWorkflowId, orderWorkflowId } from '../../src/domain/order';
import { findForciblyEndedRuns } from '../../src/temporal/ended-runs';
import { createExecutionDelivery } from '../../src/temporal/execution-delivery';
import { executionsSignal } from '../../workflows/messages';
import {
  connectMaintenance,
  maintenanceDependencies,
  type MaintenanceHarness,
} from '../temporal/maintenance-harness';
import { anAcceptedOrder, anExecutionOf, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const RPC_TIMEOUT_MS = 10_000;

describe('after a run was terminated', () => {
  let harness: MaintenanceHarness;
  let database: TestDatabase;
  const ordersQueue = `not-polled-${randomUUID()}`;
  const redelivered: Execution[] = [];
  beforeAll(async () => {
    database = await createTestDatabase();
    harness = await connectMaintenance();
    const queue = { taskQueue: ordersQueue, rpcTimeoutMs: RPC_TIMEOUT_MS };
    const delivery = createExecutionDelivery(harness.client, {
      ...queue,
      resume: () => Promise.resolve('unknown'),
    });
    const deps = maintenanceDependencies(database.pool, {
      findForciblyEndedRuns: (since) => findForciblyEndedRuns(harness.client, queue, since),
      deliver: async (batch) => {
        redelivered.push(...batch.executions);
        await delivery.deliver(batch);
      },
    });
    await harness.startWorker(createMaintenanceActivities(deps));
  });
  afterAll(async () => {
    await harness.stopWorkers();
    await harness.close();
    await database.drop();
  });

  const runRedelivery = () =>
    harness.client.workflow.execute('redeliveryWorkflow', {
      taskQueue: harness.taskQueue,
      workflowId: `redelivery-${randomUUID()}`,
    });

  test('the executions that it had not applied are delivered again, and no others', async () => {
    const order = await anAcceptedOrder(database.pool);
    const key = keyOf(order);
    const [applied, lost] = [
      anExecutionOf(order, 'FILL', { quantity: '4' }),
      anExecutionOf(order, 'FILL', { quantity: '6' }),
    ];
    const { workflow } = harness.client;
    const run = await workflow.start('orderWorkflow', {
      taskQueue: ordersQueue,
      workflowId: orderWorkflowId(key),
      args: [{}],
    });
    await run.signal(executionsSignal, [applied, lost]);
    await bookExecutions(database.pool, { ...key, executions: [applied] });
    await run.terminate('somebody pressed the wrong button');
    const elsewhere = await workflow.start('orderWorkflow', {
      taskQueue: `other-${ordersQueue}`,
      workflowId: `${orderWorkflowId(key)}-elsewhere`,
      args: [{}],
    });
    await elsewhere.signal(executionsSignal, [anExecutionOf(order, 'FILL', { quantity: '1' })]);
    await elsewhere.terminate('the other installation is none of our business');
    await waitFor('the list of runs', async () => {
      await runRedelivery();
      return redelivered.length > 0;
    });
    expect(redelivered.map(({ executionId }) => executionId)).toEqual([lost.executionId]);
    const late = workflow.getHandle(lateExecutionsWorkflowId(key));
    expect((await late.describe()).status.name).toBe('RUNNING');
    await late.terminate('the test is over');
  });
});
