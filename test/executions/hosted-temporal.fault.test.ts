// runs: every-landing
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startTemporal } from '../../src/dev/temporal';
import { lateExecutionsWorkflowId } from '../../src/domain/order';
import { createExecutionDelivery } from '../../src/temporal/execution-delivery';
import { temporalClient } from '../support/temporal-client';

test('a late execution is delivered although the server limits the new runs of a workflow id', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-hosted-'));
  const settings = { 'history.enableWorkflowIdReuseStartTimeValidation': true };
  const temporal = await startTemporal({ dataDir, ui: false, settings });
  const { client, close } = await temporalClient(temporal.address);
  try {
    const key = { accountId: 'acme', clientOrderId: 'late' };
    const resume = () => Promise.resolve('unknown' as const);
    const delivery = createExecutionDelivery(client, { taskQueue: 'idle', rpcTimeoutMs: 60_000, resume });
    const workflow = client.workflow.getHandle(lateExecutionsWorkflowId(key));
    await delivery.deliver({ key, executions: [] });
    const first = await workflow.describe();
    await workflow.terminate('it has no worker that could end it');

    expect(await delivery.deliver({ key, executions: [] })).toBe('late');

    const { runId, status } = await workflow.describe();
    expect(runId).not.toBe(first.runId);
    expect(status.name).toBe('RUNNING');
  } finally {
    await close();
    await temporal.stop();
    rmSync(dataDir, { recursive: true });
  }
});
