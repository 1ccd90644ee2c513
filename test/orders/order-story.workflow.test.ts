import type { WorkflowHandle } from '@temporalio/client';
import { loadStandaloneConfig, type Config } from '../../src/config/config';
import type { ResumableOrder } from '../../src/domain/resumed-order';
import { orderWorkflowSettings } from '../../src/services/shared/order-workflows';
import { createOrderWorkflows } from '../../src/temporal/order-workflows';
import { anExecutionOf, keyOf } from '../support/orders';
import { ACCEPTED_UNSENT } from '../temporal/recording-activities';
import { connectHarness, type TemporalHarness } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';
import { aResumableOrder } from './resumable-order';

const LINKS = { CONSOLE_URL: 'https://tekil.example', TEMPORAL_UI_URL: 'https://temporal.example/' };
const RESTING = { type: 'limit', limitPrice: '1' } as const;

let harness: TemporalHarness;

beforeAll(async () => {
  harness = await connectHarness();
});
afterAll(() => harness.close());

function workflowsWith(order: ResumableOrder) {
  return createOrderWorkflows(harness.client, {
    ...orderWorkflowSettings(loadStandaloneConfig(LINKS) as Config),
    taskQueue: harness.taskQueue,
    rpcTimeoutMs: 30_000,
    workflowTaskTimeoutMs: 30_000,
    eagerStart: false,
    findOrder: () => Promise.resolve(order),
  });
}

/** The summaries and fixed details of the latest run. On a busy machine, a local activity is repeated as a regular one. */
async function storyOf(handle: WorkflowHandle): Promise<string[]> {
  const { events } = await handle.fetchHistory();
  const texts = (events ?? [])
    .flatMap(({ userMetadata }) => [userMetadata?.summary?.data, userMetadata?.details?.data])
    .flatMap((data) => (data ? (JSON.parse(Buffer.from(data).toString()) as string) : []));
  return [...new Set(texts)];
}

async function detailsOf(handle: WorkflowHandle): Promise<string> {
  return (await handle.query<{ currentDetails: string }>('__temporal_workflow_metadata')).currentDetails;
}

function waitForStep(handle: WorkflowHandle, text: string): Promise<unknown> {
  return waitFor(text, async () => (await storyOf(handle)).some((each) => each.includes(text)));
}

test('a cancelled order names each step and its venue, and the run of its late fill says why it exists', async () => {
  const route = { venue: 'b', routedBy: 'rule' } as const;
  const { handle, command, report, cancel } = await harness.startOrder({
    request: RESTING,
    override: () => ({ acceptOrder: () => Promise.resolve({ ...ACCEPTED_UNSENT, route }) }),
  });
  await waitForStep(handle, 'await acknowledgement');
  expect(await detailsOf(handle)).toContain('Sent to venue `b`.');
  await report('NEW');
  await waitFor('the acknowledgement', async () => (await detailsOf(handle)).includes('**NEW**'));
  await cancel();
  await waitForStep(handle, 'answer to cancel');
  await report('CANCELLED');
  await handle.result();
  expect((await storyOf(handle)).filter((step) => !step.startsWith('resend'))).toEqual([
    'check buy 10 EURUSD limit 1, send if accepted',
    'send the order to venue b',
    'sent to venue b, await acknowledgement',
    'book acknowledgement',
    'record cancel 1',
    'send cancel 1 to venue b',
    "await venue b's answer to cancel 1",
    'book cancellation',
  ]);

  const fill = anExecutionOf(command, 'FILL', { quantity: '10', price: '1' });
  await workflowsWith(aResumableOrder(command, { status: 'CANCELLED', route })).resume(keyOf(command), [
    fill,
  ]);
  await handle.result();
  expect(await storyOf(handle)).toEqual([
    '`buy 10 EURUSD limit 1`',
    expect.stringContaining(
      'The order was already CANCELLED when this arrived: fill 10 at 1.\n\n[All runs of this order](https://temporal.example/namespaces/default/workflows?query=',
    ),
    'book late fill 10 at 1',
  ]);
  expect(await detailsOf(handle)).toContain(`(https://tekil.example/orders/${command.request.accountId}/`);
});

test('a run says that it continues a long one, or replaces one that had stopped', async () => {
  const { handle, command, report } = await harness.startOrder({ request: RESTING, maxSignalsPerRun: 1 });
  await report('CANCEL_REJECTED', { attempt: 7 });
  await waitFor('the next run', async () => (await detailsOf(handle)).includes('history was long'));
  expect(await detailsOf(handle)).toContain('Sent to venue `main`.');

  await handle.terminate();
  await workflowsWith(aResumableOrder(command, {})).resume(keyOf(command), [], 'repair');
  await waitForStep(handle, 'A repair has replaced the previous run');
  expect(await detailsOf(handle)).toContain('Possibly sent to venue `main`');
  await handle.terminate();
});

test('the details name a quarantined fill, and say that the order needs attention', async () => {
  const result = {
    orderExists: true,
    status: 'NEW',
    needsAttention: true,
    quarantined: 'fill 7 at 99',
  } as const;
  const { handle, report } = await harness.startOrder({
    request: RESTING,
    override: () => ({ applyExecutions: () => Promise.resolve(result) }),
  });
  await report('FILL', { quantity: '7', price: '99' });
  await waitFor('the booking', async () => (await detailsOf(handle)).includes('**NEW**'));
  expect(await detailsOf(handle)).toContain(
    '**Quarantined instead of booked:** fill 7 at 99.\n\n**The order needs attention**',
  );
  await handle.terminate();
});
