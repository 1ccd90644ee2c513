// runs: system
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from '@temporalio/worker';
import { workflowBundlePath } from '../../src/temporal/worker';
import { executionsSignal, replaceUpdate } from '../../workflows/messages';
import { anExecutionOf } from '../support/orders';
import { connectHarness, type TemporalHarness } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

/** The SDK begins another workflow task after 80 % of this time. */
const TASK_TIMEOUT_MS = 4_000;
/** The fills need three bookings, and the last one ends in the next task. */
const FILLS = 1_001;
const BOOKING_MS = 1_400;

describe('an order whose local activity has outlived its workflow task', () => {
  let harness: TemporalHarness;
  beforeAll(async () => {
    harness = await connectHarness();
  });
  afterAll(() => harness.close());

  // The replacement's deadline begins during the booking. A replay that begins it at the booking's end is still waiting when the
  // history gives the replacement up.
  test('has the same deadlines in a replay, and goes on with another worker', async () => {
    let isBooking = false;
    const { command, handle, recorded, report, cancel } = await harness.startOrder({
      request: { type: 'limit', limitPrice: '1', quantity: String(FILLS + 1) },
      taskTimeoutMs: TASK_TIMEOUT_MS,
      answerTimeoutMs: 3_000,
      override: ({ sendToVenue, applyExecutions }) => ({
        sendToVenue: async (sent) => {
          const publication = await sendToVenue(sent);
          await waitFor('the booking', () => isBooking);
          return publication;
        },
        applyExecutions: async (batch) => {
          if (batch.executions.some(({ executionId }) => executionId.startsWith('slow'))) {
            isBooking = true;
            await sleep(BOOKING_MS);
          }
          return applyExecutions(batch);
        },
      }),
    });
    await report('NEW');
    await handle.executeUpdate(replaceUpdate, { args: [{ replaceId: 'r1', limitPrice: '2' }] });
    await waitFor('the replacement', () => recorded.commands.includes('REPLACE'));
    const fills = Array.from({ length: FILLS }, (_, n) =>
      anExecutionOf(command, 'FILL', { executionId: `slow-${n}` }),
    );
    await handle.signal(executionsSignal, fills);
    await waitFor('the fills', () => recorded.executionIds.length > FILLS);
    await cancel();
    await waitFor('a status request', () => recorded.commands.includes('STATUS_REQUEST'));

    const workflowBundle = { codePath: workflowBundlePath() };
    await Worker.runReplayHistory({ workflowBundle }, await handle.fetchHistory(), handle.workflowId);
    await harness.replaceWorker();
    await report('FILL');
    expect(await handle.result()).toMatchObject({ status: 'FILLED' });
  });
});
