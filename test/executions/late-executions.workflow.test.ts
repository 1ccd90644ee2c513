import { lateExecutionsWorkflowId } from '../../src/domain/order';
import { recordingActivities } from '../temporal/recording-activities';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { connectHarness, signalLateExecutions, type TemporalHarness } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

/**
 * Together 6 MB: enough for the server to suggest continuing as new, and three times the maximum size of a run's input.
 * Twelve batches of about 252 executions leave about 76, which are few enough for the input of the next run.
 */
const BACKLOG_SIGNALS = 62;
const BACKLOG_PER_SIGNAL = 50;
/** More than the tests fill. */
const quantity = '1000000';

describe('a late-executions workflow', () => {
  let harness: TemporalHarness;
  beforeEach(async () => {
    harness = await connectHarness();
  });
  afterEach(async () => {
    await harness.close();
  });

  test('starts with its first signal, ends when all executions are applied, and starts again', async () => {
    const { activities, recorded } = recordingActivities();
    await harness.startWorker(activities);
    const command = anOrderCommand();
    for (const executionId of ['first', 'second']) {
      const executions = [anExecutionOf(command, 'FILL', { executionId })];
      await (await signalLateExecutions(harness, command, executions)).result();
    }
    expect(recorded.executionIds).toEqual(['first', 'second']);
  });

  test('applies a backlog that is too large for one run, in order, and continues as new', async () => {
    const command = anOrderCommand();
    const { activities, recorded } = recordingActivities({ quantity });
    const backlog = Array.from({ length: BACKLOG_SIGNALS }, (_, signal) =>
      Array.from({ length: BACKLOG_PER_SIGNAL }, (__, number) =>
        anExecutionOf(command, 'FILL', { executionId: `${signal}-${number}`, reason: 'long'.repeat(450) }),
      ),
    );
    for (const executions of backlog) await signalLateExecutions(harness, command, executions);
    const { accountId, clientOrderId } = command.request;
    const run = harness.client.workflow.getHandle(lateExecutionsWorkflowId({ accountId, clientOrderId }));
    const { runId } = await run.describe();
    await harness.startWorker(activities);
    await run.result();
    expect(recorded.executionIds).toEqual(backlog.flat().map(({ executionId }) => executionId));
    expect((await run.describe()).runId).not.toBe(runId);
  });

  test('applies all executions that it received even if somebody cancels it', async () => {
    const command = anOrderCommand();
    let finish = (): void => undefined;
    const finished = new Promise<void>((resolve) => (finish = resolve));
    let begun = false;
    const { activities, recorded } = recordingActivities({
      quantity,
      override: ({ applyExecutions }) => ({
        applyExecutions: async (batch) => {
          begun = true;
          await finished;
          return applyExecutions(batch);
        },
      }),
    });
    await harness.startWorker(activities);
    const run = await signalLateExecutions(harness, command, [
      anExecutionOf(command, 'FILL', { executionId: 'first' }),
    ]);
    await waitFor('the first batch to begin', () => begun);
    await signalLateExecutions(harness, command, [anExecutionOf(command, 'FILL', { executionId: 'second' })]);
    await run.cancel();
    finish();
    await run.result();
    expect(recorded.executionIds).toEqual(['first', 'second']);
  });
});
