import { randomUUID } from 'node:crypto';
import { ApplicationFailure } from '@temporalio/common';
import type { Activities } from '../../activities';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics, type Metrics } from '../../src/platform/metrics';
import { connectWorker, type TemporalWorkerConnection } from '../../src/temporal/worker-connection';
import {
  createOrderWorker,
  createTaskSlots,
  installRuntime,
  runWorker,
  workflowBundlePath,
} from '../../src/temporal/worker';
import { executionsSignal } from '../../workflows/messages';
import { serverAddress } from '../support/environment';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { freeTestPort } from '../support/ports';
import { recordingActivities } from './recording-activities';
import { startOrderWorkflow } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';

let port: number;
let temporal: TemporalWorkerConnection;

beforeAll(async () => {
  port = await freeTestPort('tcp');
  installRuntime(silentLogger(), { host: HOST, port });
  temporal = await connectWorker(
    { address: serverAddress('TEMPORAL_ADDRESS'), namespace: 'default' },
    silentLogger(),
  );
});

afterAll(async () => {
  await temporal.close();
});

async function setup(activities: Activities) {
  const metrics = createMetrics();
  const taskQueue = `test-${randomUUID()}`;
  const worker = await createOrderWorker({
    connection: temporal.connection,
    namespace: 'default',
    taskQueue,
    workflowBundlePath: workflowBundlePath(),
    activities,
    metrics,
    poolSize: 4,
    taskSlots: createTaskSlots(5_000),
    maxCachedWorkflows: 2_000,
    shutdownGraceMs: 1_000,
    shutdownForceMs: 5_000,
  });
  const failures: unknown[] = [];
  const running = runWorker(worker, (error) => failures.push(error));
  return { metrics, taskQueue, stop: () => running.stop() };
}

/** The lines of a metric in the Prometheus format. */
async function seriesOf(metrics: Metrics, name: string): Promise<string[]> {
  return (await metrics.registry.metrics()).split('\n').filter((line) => line.startsWith(name));
}

describe('the metrics of a worker', () => {
  test('count failures and retries of activities', async () => {
    let attempts = 0;
    const { activities } = recordingActivities({
      override: () => ({
        applyExecutions: () => {
          attempts += 1;
          // The local attempt and two regular ones fail.
          if (attempts <= 3) {
            throw ApplicationFailure.create({ type: 'DatabaseUnavailable', message: 'no answer' });
          }
          return Promise.resolve({ orderExists: true, status: 'FILLED', cumulativeQuantity: '1' });
        },
      }),
    });
    const { metrics, taskQueue, stop } = await setup(activities);
    const command = anOrderCommand({ quantity: '1' });
    const handle = await startOrderWorkflow({ client: temporal.client, taskQueue }, command);
    await handle.signal(executionsSignal, [anExecutionOf(command, 'FILL')]);
    await handle.result();
    await stop();
    expect(await seriesOf(metrics, 'tekil_activity_retries_total')).toEqual([
      'tekil_activity_retries_total{activity="applyExecutions"} 2',
    ]);
    expect(await seriesOf(metrics, 'tekil_activity_failures_total')).toEqual([
      'tekil_activity_failures_total{activity="applyExecutions",type="DatabaseUnavailable"} 3',
    ]);
  });

  test('of the SDK have their own port and include failed workflow tasks', async () => {
    const { taskQueue, stop } = await setup(recordingActivities().activities);
    const handle = await temporal.client.workflow.start('unknownWorkflow', {
      taskQueue,
      workflowId: `test-${randomUUID()}`,
    });
    const failed = await waitFor('the failed workflow task', async () => {
      const page = await (await fetch(`http://${HOST}:${port}/metrics`)).text();
      return page
        .split('\n')
        .find(
          (line) =>
            line.startsWith('temporal_workflow_task_execution_failed_total{') && line.includes(taskQueue),
        );
    });
    const served = await (await fetch(`http://${HOST}:${port}/metrics`)).text();
    await handle.terminate();
    await stop();
    expect(served).toContain('temporal_workflow_task_schedule_to_start_latency_seconds_bucket{');
    expect(served).toMatch(/^temporal_worker_task_slots_available\{.*\bworker_type=/m);
    // The alert groups by these labels.
    expect(failed).toMatch(/\bfailure_reason="WorkflowError"/);
    expect(failed).toMatch(/\bworkflow_type="unknownWorkflow"/);
  });

  test('of the SDK need an IP address', () => {
    expect(() => {
      installRuntime(silentLogger(), { host: 'localhost', port: 9_465 });
    }).toThrow('ADMIN_HOST must be an IP address if TEMPORAL_METRICS_PORT is set, not localhost');
  });
});
