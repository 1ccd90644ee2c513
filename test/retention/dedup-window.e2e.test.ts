import { randomUUID } from 'node:crypto';
import { ConfigResourceTypes } from 'kafkajs';
import type { WorkflowFailedError } from '@temporalio/client';
import { readTopicRetention } from '../../src/kafka/topics';
import { applySchedules, maintenanceTaskQueue } from '../../src/temporal/schedules';
import { countProcessedEvents, DAY_MS, insertProcessedEvents, WINDOW_MS } from './dedup-rows';
import { startSystem, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

describe('the scheduled cleanup', () => {
  let system: TestSystem;
  let operator: OperatorClient;
  const prefix = `test-${randomUUID().slice(0, 8)}-`;
  beforeAll(async () => {
    system = await startSystem({ services: [] });
    operator = await temporalClient();
    const taskQueue = maintenanceTaskQueue(system.taskQueue);
    await applySchedules(operator.client, { taskQueue, prefix });
  });
  afterAll(async () => {
    for (const id of [
      'dedup-cleanup',
      'positions-verify',
      'statements',
      'redelivery',
      'night',
      'close-days',
    ]) {
      await operator.client.schedule.getHandle(prefix + id).delete();
    }
    await operator.close();
    await system.stop();
  });

  const setRetention = async (retentionMs: number): Promise<void> => {
    const { admin, kafka, names } = system.topics;
    await admin.alterConfigs({
      validateOnly: false,
      resources: [
        {
          type: ConfigResourceTypes.TOPIC,
          name: names.executions,
          configEntries: [{ name: 'retention.ms', value: String(retentionMs) }],
        },
      ],
    });
    // The broker acknowledges a setting before it applies it.
    await waitFor('the new retention', async () => {
      const [executions] = await readTopicRetention(kafka, [names.executions] as const);
      return executions.retentionMs === retentionMs;
    });
  };
  /** Triggers a schedule and returns the result of its run. */
  const trigger = async (id: string): Promise<unknown> => {
    const handle = operator.client.schedule.getHandle(prefix + id);
    const before = (await handle.describe()).info.numActionsTaken;
    await handle.trigger('SKIP');
    const workflowId = await waitFor('the run', async () => {
      const { info } = await handle.describe();
      return info.numActionsTaken > before && info.recentActions.at(-1)?.action.workflow.workflowId;
    });
    return operator.client.workflow.getHandle(workflowId).result();
  };

  test('deletes expired rows if the dedup window is long enough', async () => {
    await insertProcessedEvents(system.database.pool, 10, WINDOW_MS);
    const worker = await system.start('order-worker');
    await waitFor('the first check of the window', async () => {
      const response = await fetch(`http://127.0.0.1:${worker.adminPort}/metrics`);
      return (await response.text()).includes('tekil_dedup_guard_refusing 0');
    });
    expect(await trigger('dedup-cleanup')).toMatchObject({
      stopped: 'done',
      tables: [{ rows: 10 }, {}, {}, {}],
    });
    expect(await countProcessedEvents(system.database.pool)).toBe(0);
    expect(await trigger('positions-verify')).toMatchObject({ positions: 0, done: true });
    expect(await worker.metric('tekil_positions_verifications_total', { outcome: 'equal' })).toBe(1);
    await worker.stop();
  });

  test('refuses to delete as soon as the broker keeps messages for longer', async () => {
    await insertProcessedEvents(system.database.pool, 10, WINDOW_MS);
    await setRetention(24 * DAY_MS);
    const worker = await system.start('order-worker');
    await waitFor('the refusal', async () => (await worker.metric('tekil_dedup_guard_refusing')) === 1);
    expect(worker.log()).toContain('the dedup window must be at least 45 d');
    const failure = await trigger('dedup-cleanup').then(
      () => undefined,
      (error: unknown) => (error as WorkflowFailedError).cause,
    );
    const { executions, deadLetters } = system.topics.names;
    expect(failure?.message).toContain(
      `window 30 d, retention of ${executions} 24 d in segments of 7 d, retention of ${deadLetters} 7 d in segments of 7 d`,
    );
    expect(await countProcessedEvents(system.database.pool)).toBe(10);
    await setRetention(7 * DAY_MS);
    expect(await trigger('dedup-cleanup')).toMatchObject({ stopped: 'done' });
    expect(await worker.metric('tekil_dedup_guard_refusing')).toBe(0);
    await worker.stop();
  });
});
