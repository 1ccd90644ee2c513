import { pollUntil } from '../../src/platform/repeat';
import { watchWorkflows } from '../../src/recovery/loss-sampling';
import { anAcceptedOrder, anOrderCommand } from '../support/orders';
import { connectHarness, startOrderWorkflow, type TemporalHarness } from '../support/temporal-harness';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let harness: TemporalHarness;
let database: TestDatabase;
beforeEach(async () => {
  [harness, database] = await Promise.all([connectHarness(), createTestDatabase()]);
});
afterEach(async () => {
  await Promise.all([harness.close(), database.drop()]);
});

/** Open orders of one account. All but the last have a workflow, as if fills had started them again after a loss. */
async function setup(count: number, spreadMs = 0) {
  const { accountId } = anOrderCommand().request;
  const commands = await Promise.all(
    Array.from({ length: count }, (_, index) =>
      anAcceptedOrder(database.pool, { accountId, clientOrderId: `order-${100 + index}` }),
    ),
  );
  await Promise.all(commands.slice(0, -1).map((command) => startOrderWorkflow(harness, command)));
  return {
    isLost: watchWorkflows({ pool: database.pool, temporal: harness.client, rpcTimeoutMs: 10_000 }, spreadMs),
    recover: () => startOrderWorkflow(harness, commands.at(-1)!),
  };
}

test('a lost workflow is noticed although the first open order has one again', async () => {
  const { isLost } = await setup(2);
  expect(await isLost()).toBe(true);
});

test('one lost workflow among many is found, and reported until it is recovered', async () => {
  const { isLost, recover } = await setup(25);
  expect([await isLost(), await isLost(), await isLost()]).toEqual([false, true, true]);
  await recover();
  expect([await isLost(), await isLost()]).toEqual([false, false]);
});

test('a sample asks Temporal about one order at a time, and finishes when the process stops', async () => {
  const { isLost, recover } = await setup(3, 36_000_000);
  await recover();
  const questions = jest.spyOn(harness.client.workflowService, 'describeWorkflowExecution');
  const stopping = new AbortController();
  const answer = isLost(stopping.signal);
  await pollUntil(() => Promise.resolve(questions.mock.results[0]?.value), {
    timeoutMs: 60_000,
    intervalMs: 10,
  });
  expect(questions).toHaveBeenCalledTimes(1);
  stopping.abort();
  expect(await answer).toBe(false);
  expect(questions).toHaveBeenCalledTimes(3);
});

test('an order of a group lacks no workflow until the venue has it, because it is stored first', async () => {
  const { isLost } = await setup(1);
  await database.pool.query(`update orders set group_id = 'g', group_role = 'stopLoss'`);
  expect(await isLost()).toBe(false);
  await database.pool.query(`update orders set status = 'NEW'`);
  expect(await isLost()).toBe(true);
});
