import { setTimeout as sleep } from 'node:timers/promises';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { orderWorkflowId, type OrderKey } from '../../src/domain/order';
import { packageRoot } from '../../src/platform/package-root';
import { workflowBundlePath } from '../../src/temporal/worker';
import { buildRelease, runTekilOf } from '../cluster/versions';
import { TwoReleases, type Order } from '../releases/two-releases';
import { finalAnswer } from '../support/final-answer';
import { anOrderCommand } from '../support/orders';
import { aBody } from '../support/system';
import { waitFor } from '../support/wait-for';

/**
 * Orders whose histories a worker can't replay, with the real processes of 0.4.0 and of today. TEKIL_TEST_ORDERS is their number.
 * TEKIL_TEST_RELEASE can name a built checkout of 0.4.0.
 */

const ORDERS = Number(process.env['TEKIL_TEST_ORDERS'] ?? 100);
const DEADLINE_MS = 60_000;
const RETRY_AFTER_MS = 1_000;

const today = packageRoot();
let released: string;
let tekil: TwoReleases;

beforeAll(async () => {
  Runtime.install({ logger: new DefaultLogger('ERROR', () => undefined), shutdownSignals: [] });
  released = process.env['TEKIL_TEST_RELEASE'] ?? (await buildRelease('0.4.0'));
}, 900_000);
beforeEach(async () => {
  tekil = await TwoReleases.start();
});
afterEach(() => tekil.stop());

/** A third of the orders gets a fill, a third a cancel, and a third both. */
const toFill = (orders: readonly Order[]) => orders.filter((_, index) => index % 3 !== 1);
const toCancel = (orders: readonly Order[]) => orders.filter((_, index) => index % 3 !== 0);

const atVenue = ({ clientOrderId }: Order) => tekil.venue.ledger.get(clientOrderId)!;

async function trade(orders: readonly Order[]): Promise<void> {
  for (const { clientOrderId } of orders) await tekil.venue.trade(clientOrderId);
}

/** Repeats the request as a client does, each time at the next API. */
async function cancel({ clientOrderId, client }: Order, index: number): Promise<void> {
  let tries = index;
  await waitFor(`the cancel of ${clientOrderId} to be taken`, async () => {
    const url = tekil.apiUrls[(tries += 1) % tekil.apiUrls.length];
    const headers = { authorization: `Bearer ${client.apiKey}` };
    const response = await fetch(`${url}/v1/orders/${clientOrderId}/cancel`, { method: 'POST', headers });
    await response.text();
    if (!response.ok) await sleep(RETRY_AFTER_MS);
    return response.ok;
  });
}

async function damaged(orders: readonly Order[]): Promise<Order[]> {
  const { workflow } = tekil.operator.client;
  const histories = await Promise.all(
    orders.map(async ({ workflowId }) => ({
      workflowId,
      history: await workflow.getHandle(workflowId).fetchHistory(),
    })),
  );
  const options = { workflowBundle: { codePath: workflowBundlePath() } };
  const failed = new Set<string>();
  for await (const { workflowId, error } of Worker.runReplayHistories(options, histories))
    if (error !== undefined) failed.add(workflowId);
  return orders.filter(({ workflowId }) => failed.has(workflowId));
}

/** Waits until the running workers have failed at a task of each of these workflows, twice in a row. */
async function awaitFailures(orders: readonly Pick<Order, 'workflowId'>[]): Promise<void> {
  for (const { workflowId } of orders) {
    await waitFor(`a task of ${workflowId} to fail`, async () => {
      const { raw } = await tekil.operator.client.workflow.getHandle(workflowId).describe();
      return (raw.pendingWorkflowTask?.attempt ?? 0) > 2;
    });
  }
}

/** Returns the fills that the venue has traded and Tekil hasn't booked, and the opposite. */
async function differingFills(): Promise<string[]> {
  const { rows } = await tekil.system.database.pool.query<{ id: string }>(
    'select execution_id as id from fills',
  );
  const booked = new Set(rows.map(({ id }) => id));
  const traded = [...tekil.venue.ledger.values()].flatMap(({ fills }) => fills);
  return [...traded.filter((id) => !booked.delete(id)), ...booked];
}

/** Sends the cancels. Within the deadline, they must reach the venue and its trades must be booked. */
async function expectToGoOn(situation: string, orders: readonly Order[]): Promise<void> {
  const startedMs = performance.now();
  const seconds = async (what: string, isDone: () => boolean | Promise<boolean>): Promise<string> => {
    await waitFor(what, isDone, DEADLINE_MS);
    return `${what} after ${((performance.now() - startedMs) / 1_000).toFixed(1)} s`;
  };
  const [, ...times] = await Promise.all([
    Promise.all(toCancel(orders).map(cancel)),
    seconds('all fills booked', async () => (await differingFills()).length === 0),
    seconds('all cancels at the venue', () => toCancel(orders).every((order) => atVenue(order).isCancelled)),
  ]);
  process.stdout.write(`${situation}, ${orders.length} orders: ${times.join(', ')}\n`);
}

/** Cancels the remaining orders, and compares the books with the venue's ledger. */
async function expectBooksToAgree(orders: readonly Order[]): Promise<void> {
  await Promise.all(orders.filter((order) => !atVenue(order).isCancelled).map(cancel));
  for (const order of orders) {
    await waitFor('the end', async () => (await stateOf(order))?.status === 'CANCELLED');
    const { commands, fills } = atVenue(order);
    const filled = String(fills.length);
    expect(await stateOf(order)).toEqual({ status: 'CANCELLED', filled, position: filled });
    expect(commands).toEqual([
      'NEW_ORDER',
      'REPLACE',
      ...Array<string>(order.refusals).fill('CANCEL'),
      'CANCEL',
    ]);
  }
  expect(await differingFills()).toEqual([]);
}

async function stateOf({ clientOrderId }: Order) {
  const { rows } = await tekil.system.database.pool.query<{ status: string }>(
    `select status, trim_scale(cumulative_quantity)::text as filled, trim_scale(p.quantity)::text as position
     from orders join positions p using (account_id, symbol) where client_order_id = $1`,
    [clientOrderId],
  );
  return rows[0];
}

/** Waits for unfinished repairs, and returns the workflow id of each one. */
async function repairsOf(orders: readonly Order[]): Promise<string[]> {
  const rows = await waitFor('the repairs to end', async () => {
    const found = await tekil.system.database.pool.query<{ id: string; state: string }>(
      'select workflow_id as id, state from order_repairs where begun_at is not null and workflow_id = any($1)',
      [idsOf(orders)],
    );
    return found.rows.every(({ state }) => state === 'done') && found.rows;
  });
  return rows.map(({ id }) => id).toSorted();
}

const idsOf = (orders: readonly Order[]): string[] => orders.map(({ workflowId }) => workflowId).toSorted();

test('orders whose histories 0.4.0 has damaged go on after the upgrade', async () => {
  const orders = await tekil.place(released, ORDERS, { choose: damaged });
  // Half of the fills wait in runs that have stopped before the upgrade.
  const filled = toFill(orders);
  const earlier = filled.splice(0, filled.length / 2);
  const stopReleased = await tekil.run(released);
  await trade(earlier);
  await awaitFailures(earlier);
  await stopReleased();
  await tekil.run(today);
  await trade(filled);
  await expectToGoOn('damaged histories', orders);
  await expectBooksToAgree(orders);
  expect(await repairsOf(orders)).toEqual(idsOf(orders));
});

test('orders go on while both releases run, and a failure of the earlier one causes no repair', async () => {
  const earlier = await tekil.place(released, Math.floor(ORDERS / 2), { isSlow: false });
  const later = await tekil.place(today, ORDERS - earlier.length);
  const orders = [...later, ...earlier];
  // Each task goes to a worker of either release, and those of 0.4.0 fail at the later orders.
  await Promise.all([tekil.run(released), tekil.run(today)]);
  await trade(toFill(orders));
  await expectToGoOn('rolling upgrade', orders);
  await expectBooksToAgree(orders);
  expect(await repairsOf(orders)).toEqual([]);
});

test('orders go on with the command after going back to 0.4.0', async () => {
  const orders = await tekil.place(today, ORDERS);
  await tekil.run(released);
  await trade(toFill(orders));
  await awaitFailures(toFill(orders));
  const env = { ...tekil.system.env, PATH: process.env['PATH'] };
  await Promise.all([
    runTekilOf(today, env, 'order', 'repair', '--by', 'ann'),
    expectToGoOn('back to 0.4.0', orders),
  ]);
  await expectBooksToAgree(orders);
  expect(await repairsOf(orders)).toEqual(idsOf(orders));
});

test('the keys of runs that a wrong input has stopped under 0.4.0 are accepted after the upgrade', async () => {
  const { system, operator } = tekil;
  const client = await system.client();
  const [plain, mistyped] = [aBody(), aBody()];
  const start = (key: OrderKey, input: unknown) =>
    operator.client.workflow.start('orderWorkflow', {
      taskQueue: system.taskQueue,
      workflowId: orderWorkflowId(key),
      args: [input],
    });
  const stopReleased = await tekil.run(released);
  await awaitFailures([await start({ accountId: client.accountId, ...plain }, plain)]);
  const command = anOrderCommand({
    accountId: client.accountId,
    clientOrderId: mistyped.clientOrderId,
    quantity: 'ten',
  });
  const run = await start(command.request, {
    command,
    sendWindowMs: 1,
    answerTimeoutMs: 1,
    maxSignalsPerRun: 1,
  });
  await waitFor(
    'the activity to fail',
    async () => (await run.describe()).raw.pendingActivities?.[0]?.lastFailure != null,
  );
  await stopReleased();
  await system.start('order-api', { API_ANSWER_DEADLINE_MS: '1000' });
  for (const body of [plain, mistyped])
    expect(await finalAnswer(client, body)).toMatchObject({ status: 201 });
});
