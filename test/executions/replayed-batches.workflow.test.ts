import type { Activities } from '../../activities';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { executionsSignal } from '../../workflows/messages';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { recordingActivities } from '../temporal/recording-activities';
import { connectHarness, signalLateExecutions, type TemporalHarness } from '../support/temporal-harness';

const IDS = ['1', '2', '3'];

/** A replay gets such a result only by a race, so this activity gives it each time. */
const override = ({ applyExecutions }: Activities): Partial<Activities> => ({
  applyExecutions: (batch) => applyExecutions({ ...batch, executions: batch.executions.slice(0, 1) }),
});

const fillsOf = (command: AcceptOrderCommand) =>
  IDS.map((executionId) => anExecutionOf(command, 'FILL', { executionId, quantity: '10' }));

describe('the result of a smaller batch than the workflow has taken loses no execution', () => {
  let harness: TemporalHarness;
  beforeEach(async () => {
    harness = await connectHarness();
  });
  afterEach(() => harness.close());

  test('of an order, even if it ends the order', async () => {
    const { command, handle, recorded } = await harness.startOrder({ override });
    await handle.signal(executionsSignal, fillsOf(command));
    await handle.result();
    expect(recorded.executionIds).toEqual(IDS);
  });

  test('that arrives before its order', async () => {
    const { activities, recorded } = recordingActivities({ override });
    await harness.startWorker(activities);
    const command = anOrderCommand();
    await (await signalLateExecutions(harness, command, fillsOf(command))).result();
    expect(recorded.executionIds).toEqual(IDS);
  });
});
