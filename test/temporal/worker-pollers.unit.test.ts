import { DefaultLogger, Worker, type WorkerOptions } from '@temporalio/worker';
import { noopMetricMeter } from '@temporalio/common';
import { compileWorkerOptions } from '@temporalio/worker/lib/worker-options';
import { createMetrics } from '../../src/platform/metrics';
import { createMaintenanceWorker } from '../../src/temporal/maintenance-worker';
import { createSubmissionWorker } from '../../src/temporal/submission-worker';
import {
  API_TASK_SLOTS,
  createOrderWorker,
  createTaskSlots,
  type WorkerParts,
} from '../../src/temporal/worker';

const parts: WorkerParts<never> = {
  connection: {} as never,
  namespace: 'default',
  taskQueue: 'orders',
  workflowBundlePath: 'unused.js',
  sandbox: 'standard',
  activities: {} as never,
  metrics: createMetrics({ processMetrics: false }),
  shutdownGraceMs: 1_000,
  shutdownForceMs: 2_000,
};
const orderParts = { ...parts, poolSize: 16, maxCachedWorkflows: 100 };

afterEach(() => {
  jest.restoreAllMocks();
});

test.each([
  ['order-api', () => createOrderWorker({ ...orderParts, taskSlots: API_TASK_SLOTS }), 5, 0.2],
  ['order-worker', () => createOrderWorker({ ...orderParts, taskSlots: createTaskSlots(5_000) }), 12, 0.5],
  ['maintenance', () => createMaintenanceWorker(parts), 5, 0.2],
  ['submissions', () => createSubmissionWorker(parts, 1), 5, 0.2],
  ['submissions with Nexus', () => createSubmissionWorker(parts, 1, {} as never), 5, 0.2],
])(
  'the worker of %s leaves no poller for the namespace to scale',
  async (_name, create, workflowPolls, ratio) => {
    const created = jest.spyOn(Worker, 'create').mockResolvedValue(undefined as never);
    await create();
    const options = created.mock.lastCall?.[0] as WorkerOptions;
    const atMost = (maximum: number) => ({ type: 'simple-maximum', maximum });
    expect(compileWorkerOptions(options, new DefaultLogger('ERROR'), noopMetricMeter)).toMatchObject({
      workflowTaskPollerBehavior: atMost(workflowPolls),
      nonStickyToStickyPollRatio: ratio,
      activityTaskPollerBehavior: atMost(5),
      nexusTaskPollerBehavior: atMost(5),
    });
  },
);
