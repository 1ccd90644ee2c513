// runs: every-landing, waiting
import type { Activities, ActivityDependencies } from '../../activities';
import { acceptOrder } from '../../activities/accept-order';
import type { AcceptOrderCommand, ApplyExecutionsResult } from '../../src/contracts/order-messages';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { beginRecovery } from '../../src/db/books';
import { endOrder } from '../../src/db/executions/end-order';
import { quarantineMalformed } from '../../src/db/executions/malformed-messages';
import { decide } from '../../src/db/executions/operator-decisions';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { storeOrder } from '../../src/db/orders/accept-order';
import { findOrder } from '../../src/db/orders/orders';
import { findSubmission } from '../../src/db/orders/submissions';
import { findReplacement, storeReplacement } from '../../src/db/orders/replacements';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { closeDay } from '../../src/db/reconciliation/day-reports';
import { decideDifference } from '../../src/db/reconciliation/differences';
import { REASONS } from '../../src/domain/attention';
import type { Execution } from '../../src/domain/execution';
import type { OrderTerms } from '../../src/domain/order';
import { readPayload } from '../../src/kafka/parse-execution';
import { createMetrics } from '../../src/platform/metrics';
import { recover } from '../../src/recovery/recovery';
import { createOrderWorkflows } from '../../src/temporal/order-workflows';
import { TESTER } from '../support/author';
import {
  anAcceptedOrder,
  anExecutionOf,
  anOrderCommand,
  applyTo,
  DEADLINE_RULES,
  keyOf,
} from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { secondText } from '../support/report-time';
import { connectHarness, startOrderWorkflow } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';
import { findState, lifecycle, makeBackup, parts, pool, send, sendRouted, topics } from './stores';

/** What venues, timers and operators do between a restore and its recovery. */

type Order = AcceptOrderCommand;

/** Later than every report without a time of its own, however long the tests take. */
const LATER_MS = Date.now() + 1_200_000;
const at = (second: number) => ({ executedAt: secondText(LATER_MS + second * 1_000) });
const stateOf = (order: Order) => findOrder(pool, keyOf(order));

function sendCommand({ request, sendBy }: Order, change: Partial<VenueCommand> = {}): Promise<void> {
  return send(topics.names.venueCommands, {
    command: 'NEW_ORDER',
    attempt: 1,
    sendBy,
    ...request,
    ...change,
  });
}

async function aSentOrder(): Promise<Order> {
  const order = await anAcceptedOrder(pool, { type: 'limit', limitPrice: '1.1' });
  await sendCommand(order);
  return order;
}

/** The executions are on their topic, and a workflow has handled them. */
async function report(order: Order, ...executions: Execution[]): Promise<void> {
  await topics.publishEvents(executions);
  await applyTo(pool, order, ...executions);
}

async function replace(order: Order, attempt: number, terms: Partial<OrderTerms>): Promise<void> {
  await storeReplacement(pool, { ...keyOf(order), replaceId: `r${attempt}`, ...terms }, aVerdict('EURUSD'));
  const { sentQuantity, sentLimitPrice } = (await findReplacement(pool, keyOf(order), `r${attempt}`))!;
  await sendCommand(order, {
    command: 'REPLACE',
    attempt,
    quantity: sentQuantity!,
    limitPrice: sentLimitPrice!,
  });
}

async function cancel(order: Order): Promise<void> {
  await recordCancelRequest(pool, { ...keyOf(order), attempt: 1 });
  await sendCommand(order, { command: 'CANCEL' });
}

test('fills that were parked while their order was forgotten are booked, also one that the topic lacks', async () => {
  const restore = await makeBackup();
  const order = await aSentOrder();
  await restore();
  await report(order, anExecutionOf(order, 'FILL', { quantity: '4' }));
  await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '6' }));
  expect(await recover(parts)).toEqual([]);
  expect(await stateOf(order)).toMatchObject({ status: 'FILLED', cumulativeQuantity: '10', attention: null });
  expect(await listSetAside(pool, { decided: false, limit: 9 })).toEqual([]);
});

test('an order that only its command restores is not younger than its reports', async () => {
  const hourAgo = secondText(Date.now() - 3_600_000);
  const order = anOrderCommand({}, hourAgo);
  await sendRouted({ command: 'NEW_ORDER', attempt: 1, sendBy: order.sendBy, ...order.request });
  await report(order, anExecutionOf(order, 'FILL', { quantity: '10', executedAt: hourAgo }));
  expect(await recover(parts)).toEqual([]);
  expect(await stateOf(order)).toMatchObject({ status: 'FILLED', attention: null });
});

test('a recovery does not end while an execution of a known order is parked', async () => {
  const [open, late] = [await aSentOrder(), anOrderCommand()];
  await applyTo(pool, late, anExecutionOf(late, 'FILL'));
  const resume = () => storeOrder(pool, late, {}).then(() => 'running' as const);
  await expect(recover({ ...parts, workflows: { ...parts.workflows, resume } })).rejects.toThrow(
    `${late.request.clientOrderId} has parked executions`,
  );
  expect(await findState()).toBe('incomplete');
  await pool.query(`update orders set status = 'NEW' where client_order_id = $1`, [
    open.request.clientOrderId,
  ]);
  expect(await recover(parts)).toEqual([expect.stringMatching(/is stored as NEW .* say PENDING_NEW/)]);
  expect(await stateOf(late)).toMatchObject({ cumulativeQuantity: '1' });
});

test('answers that came while their requests were forgotten count', async () => {
  const orders = [await aSentOrder(), await aSentOrder(), await aSentOrder(), await aSentOrder()] as const;
  const [replaced, twice, rejected, uncancelled] = orders;
  const answers = [
    anExecutionOf(replaced, 'REPLACED'),
    anExecutionOf(twice, 'REPLACED', { attempt: 2 }),
    anExecutionOf(rejected, 'REPLACE_REJECTED'),
    anExecutionOf(uncancelled, 'CANCEL_REJECTED'),
  ];
  const restore = await makeBackup();
  for (const order of [replaced, twice, rejected]) await replace(order, 1, { quantity: '20' });
  await report(twice, anExecutionOf(twice, 'REPLACED'));
  await replace(twice, 2, { limitPrice: '1.05' });
  await cancel(uncancelled);
  await restore();
  for (const [index, order] of orders.entries()) await report(order, answers[index]!);
  expect(await recover(parts)).toEqual([]);
  expect(await Promise.all(orders.map(stateOf))).toMatchObject([
    { quantity: '20', replacement: { status: 'REPLACED' } },
    { quantity: '20', limitPrice: '1.05', replacement: { status: 'REPLACED' } },
    { quantity: '10', replacement: { status: 'REJECTED' } },
    { cancelAttempt: 1, cancelRequestedAt: null, cancelRejections: 1 },
  ]);
});

test('an order that only seemed to have ended is open again, and needs no attention', async () => {
  const order = await aSentOrder();
  const restore = await makeBackup();
  await replace(order, 1, { quantity: '20' });
  await cancel(order);
  await restore();
  await report(order, anExecutionOf(order, 'FILL', { quantity: '10' }));
  await report(order, anExecutionOf(order, 'FILL', { quantity: '2' }), anExecutionOf(order, 'REPLACED'));
  expect(await recover(parts)).toEqual([]);
  expect(await stateOf(order)).toMatchObject({
    ...{ status: 'PARTIALLY_FILLED', quantity: '20', cumulativeQuantity: '12', overfilled: false },
    ...{ attention: null, cancelAttempt: 1, cancelRequestedAt: expect.any(String) as unknown },
  });
});

test('a fill that comes back after the end of its order needs attention only if it was traded later', async () => {
  const [early, late] = [await aSentOrder(), await aSentOrder()];
  const restore = await makeBackup();
  for (const order of [early, late]) await report(order, anExecutionOf(order, 'FILL', at(1)));
  await report(late, anExecutionOf(late, 'FILL', { executionId: 'late', ...at(3) }));
  await restore();
  for (const order of [early, late]) await report(order, anExecutionOf(order, 'CANCELLED', at(2)));
  expect(await recover(parts)).toEqual([]);
  expect([await stateOf(early), await stateOf(late)]).toMatchObject([
    { status: 'CANCELLED', cumulativeQuantity: '1', attention: null },
    { attention: 'FILL late arrived when the order was CANCELLED' },
  ]);
});

test('an unreadable report about a forgotten order gives it attention', async () => {
  const restore = await makeBackup();
  const order = await aSentOrder();
  await restore();
  const message = {
    reason: 'malformed',
    detail: 'no price',
    payload: '{}',
    contentHash: '0'.repeat(64),
  } as const;
  const origin = { topic: topics.names.executions, partition: 0, offset: '0' };
  await quarantineMalformed(pool, [{ ...message, origin, fields: keyOf(order) }]);
  expect(await recover(parts)).toEqual([]);
  expect(await stateOf(order)).toMatchObject({ attention: REASONS.set_aside });
});

test('requests that a workflow has given up meanwhile do not stay pending', async () => {
  const harness = await connectHarness();
  lifecycle.started('workflows', harness.close);
  const [idle, busy] = [await harness.startOrder(), await harness.startOrder()];
  await busy.cancel();
  for (const { command } of [idle, busy]) await storeOrder(pool, command, {});
  const restore = await makeBackup();
  await replace(idle.command, 1, { quantity: '20' });
  await recordGivenUp(pool, { ...keyOf(idle.command), command: 'REPLACE', attempt: 1, sent: true });
  await replace(idle.command, 2, { quantity: '30' });
  for (const { command } of [idle, busy]) await cancel(command);
  await restore();
  const requestCancel = jest.fn(() => Promise.resolve('requested' as const));
  expect(await recover({ ...parts, workflows: { ...parts.workflows, requestCancel } })).toEqual([]);
  expect(requestCancel.mock.calls).toEqual([[keyOf(idle.command), 1, undefined]]);
  expect((await pool.query('select status from order_replacements')).rows).toEqual([
    { status: 'UNANSWERED' },
    { status: 'UNANSWERED' },
  ]);
});

test('a late attempt to accept an order does not refuse it, because the venue may have it', async () => {
  const harness = await connectHarness();
  lifecycle.started('workflows', harness.close);
  const deps: Partial<ActivityDependencies> = {
    ...{ pool, metrics: createMetrics(), announceAnswer: () => undefined },
    askGate: (symbol) => Promise.resolve(aVerdict(symbol)),
  };
  const accept: Partial<Activities> = {
    acceptOrder: (order) => acceptOrder(deps as ActivityDependencies, order),
  };
  await harness.startWorker(accept as Activities);
  await beginRecovery(pool);
  const late = anOrderCommand({}, new Date(Date.now() - 60_000).toISOString());
  expect(await (await startOrderWorkflow(harness, late)).result()).toMatchObject({
    outcome: 'undecided',
    status: 'UNDECIDED',
  });
  expect(await stateOf(late)).toBeUndefined();
});

test('a refused order comes back with its answer, although a report has started another workflow since', async () => {
  const harness = await connectHarness();
  lifecycle.started('workflows', harness.close);
  const closed = aVerdict('EURUSD', { verdict: 'closed', code: 'NO_QUOTE', reason: 'no quote yet' });
  const deps: Partial<ActivityDependencies> = {
    ...{ pool, metrics: createMetrics(), announceAnswer: () => undefined },
    askGate: () => Promise.resolve(closed),
  };
  const activities: Partial<Activities> = {
    acceptOrder: (order) => acceptOrder(deps as ActivityDependencies, order),
    applyExecutions: () => Promise.resolve({ status: 'REFUSED' } as ApplyExecutionsResult),
  };
  await harness.startWorker(activities as Activities);
  const restore = await makeBackup();
  const order = anOrderCommand({}, new Date(Date.now() + 60_000).toISOString());
  const run = await startOrderWorkflow(harness, order);
  await run.result();
  const answerNow = async () => {
    const { answer } = await findSubmission(pool, order.request);
    return { statusCode: answer?.statusCode, body: JSON.parse(answer?.body ?? '{}') as object };
  };
  const first = await answerNow();
  expect(first).toMatchObject({ statusCode: 409, body: { code: 'NO_QUOTE' } });

  const { taskQueue } = harness;
  const workflows = createOrderWorkflows(parts.temporal, {
    ...{ ...DEADLINE_RULES, taskQueue, rpcTimeoutMs: 20_000, workflowTaskTimeoutMs: 10_000 },
    ...{ maxSignalsPerRun: 100, eagerStart: false, findOrder: (key) => findResumableOrder(pool, key) },
  });
  await workflows.resume(keyOf(order), [anExecutionOf(order, 'STATUS', { orderStatus: 'REJECTED' })]);
  await run.result();
  const query = `TaskQueue = '${taskQueue}' AND ExecutionStatus = 'Completed'`;
  await waitFor(
    'both runs to be listed',
    async () => (await parts.temporal.workflow.count(query)).count === 2,
  );
  await restore();
  expect(await recover({ ...parts, taskQueue })).toEqual([]);
  expect(await answerNow()).toEqual(first);
});

test('decisions that rest on the books wait for the recovery', async () => {
  const silent = await aSentOrder();
  const { accountId, symbol } = silent.request;
  await recordGivenUp(pool, { ...keyOf(silent), command: 'NEW_ORDER', attempt: 1, sent: true });
  const adjustment = { id: 'a', accountId, symbol, kind: 'OTHER', quantity: '1', price: '1' } as const;
  await proposeAdjustment(pool, { ...adjustment, reason: 'a test' }, 'ann');
  const unknown = anOrderCommand();
  await applyTo(pool, unknown, anExecutionOf(unknown, 'FILL'));
  const [parked] = await listSetAside(pool, { decided: false, limit: 1 });
  const decisions = [
    () =>
      decide(
        pool,
        { eventId: parked!.id, decision: 'discard', decidedBy: 'ann', reason: 'a test' },
        readPayload,
      ),
    () => decideAdjustment(pool, { id: 'a', isBooked: true, ...TESTER }),
    () => closeDay(pool, { accountId, day: '2026-03-13' }, DEADLINE_RULES.tradingDayEnd, TESTER),
  ];
  await beginRecovery(pool);
  for (const decision of [
    ...decisions,
    () => decideDifference(pool, { id: '1', decision: 'adopt', ...TESTER }),
    () => endOrder(pool, keyOf(silent), TESTER),
  ])
    await expect(decision()).rejects.toThrow('"tekil recover"');
  await recover(parts);
  for (const decision of decisions) await decision();
  expect(await endOrder(pool, keyOf(silent), TESTER)).toMatchObject({ type: 'CANCELLED' });
});
