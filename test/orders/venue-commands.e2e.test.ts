import { ConfigResourceTypes } from 'kafkajs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { findOrder } from '../../src/db/orders/orders';
import { orderWorkflowId } from '../../src/domain/order';
import { TASKS } from '../../src/services/tasks/task-list';
import { listedSamples } from '../monitoring/listed-samples';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { replayTaskQueue } from './replay-histories';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

const ANSWER_TIMEOUT_MS = 1_500;
const ACCEPT_WINDOW_MS = 4_000;
const SEND_WINDOW_MS = 1_000;

describe('an order', () => {
  let system: TestSystem;
  let client: ApiClient;
  beforeAll(async () => {
    system = await startSystem({
      services: ['order-api', 'fill-bridge', 'quote-health'],
      env: {
        VENUE_ANSWER_TIMEOUT_MS: String(ANSWER_TIMEOUT_MS),
        ORDER_ACCEPT_WINDOW_MS: String(ACCEPT_WINDOW_MS),
        ORDER_SEND_WINDOW_MS: String(SEND_WINDOW_MS),
      },
    });
    client = await system.client();
  });
  afterAll(async () => {
    await system.stop();
  });

  const submit = async (change: Record<string, unknown> = {}) => {
    const body = aBody({ timeInForce: 'gtc', ...change });
    const answer = await client.submit(body);
    return { id: body.clientOrderId, body, answer };
  };
  const read = async (id: string) => (await client.request('GET', `/v1/orders/${id}`)).json;
  const orderIs = (id: string, expected: Record<string, unknown>) =>
    waitFor(`the order to be ${JSON.stringify(expected)}`, async () => {
      const order = await read(id);
      return Object.entries(expected).every(([name, value]) => order[name] === value) && order;
    });
  const cancel = async (id: string) => (await client.request('POST', `/v1/orders/${id}/cancel`)).status;
  const replace = (id: string, body: Record<string, unknown>) =>
    client.request('POST', `/v1/orders/${id}/replace`, body);

  /** Publishes an execution without quantity, whose id contains its type and attempt. */
  const report = (id: string, type: ExecutionEvent['type'], details: Partial<ExecutionEvent> = {}) =>
    system.venue.report(
      anAcknowledgement({
        type,
        accountId: client.accountId,
        clientOrderId: id,
        executionId: `${id}-${type}-${details.attempt ?? ''}`,
        ...details,
      }),
    );
  const fill = (id: string, name: string, quantity: string) =>
    system.venue.report(
      anEvent({
        accountId: client.accountId,
        clientOrderId: id,
        executionId: `${id}-${name}`,
        quantity,
        price: '1.07',
      }),
    );

  /** The venue answers a status request: the order is live. */
  const answerStatus = async (id: string, count = 1): Promise<void> => {
    const { attempt } = await system.venue.awaitCommand(id, 'STATUS_REQUEST', count);
    await report(id, 'STATUS', { attempt, orderStatus: 'LIVE' });
  };

  /** A limit order that the venue has acknowledged. */
  const aLiveOrder = async (change: Record<string, unknown> = {}): Promise<string> => {
    const { id } = await submit({ type: 'limit', limitPrice: '1.08', ...change });
    await system.venue.awaitCommand(id, 'NEW_ORDER');
    await report(id, 'NEW');
    await orderIs(id, { status: 'NEW' });
    return id;
  };

  test('is cancelled again if the venue misses the cancel and answers that it is live', async () => {
    const id = await aLiveOrder();
    expect(await cancel(id)).toBe(202);
    await answerStatus(id);
    expect(await system.venue.awaitCommand(id, 'CANCEL', 2)).toMatchObject({ attempt: 2 });
    await report(id, 'CANCELLED');
    await orderIs(id, { status: 'CANCELLED', attention: null });
  });

  test('is cancelled again if the venue refuses the cancel before it has entered the order', async () => {
    const { id } = await submit({ type: 'limit', limitPrice: '1.08' });
    await system.venue.awaitCommand(id, 'NEW_ORDER');
    await cancel(id);
    await system.venue.awaitCommand(id, 'CANCEL');
    // A busy machine may have repeated it by now.
    await waitFor('the refusal of the pending attempt', async () => {
      const { cancelAttempt } = (await findOrder(system.database.pool, { ...client, clientOrderId: id }))!;
      await report(id, 'CANCEL_REJECTED', { attempt: cancelAttempt, reason: 'unknown order' });
      return (await read(id))['cancelRequestedAt'] === undefined;
    });
    const { cancelAttempt } = (await findOrder(system.database.pool, { ...client, clientOrderId: id }))!;
    await report(id, 'NEW');
    await system.venue.awaitCommand(id, 'CANCEL', cancelAttempt + 1);
    expect((await replace(id, { replaceId: 'late', quantity: '20' })).status).toBe(202);
    await report(id, 'CANCELLED');
    expect(await orderIs(id, { status: 'CANCELLED' })).toMatchObject({ replacement: { status: 'UNSENT' } });
  });

  test('waits for an operator after five unanswered cancels, who can cancel it again or end it', async () => {
    const id = await aLiveOrder();
    const operator = await system.client(undefined, 'operator', { mayMoveMoney: true });
    const path = `/v1/operator/orders/${client.accountId}/${id}`;
    expect(await cancel(id)).toBe(202);
    await system.venue.awaitCommand(id, 'CANCEL', 3);
    await system.venue.awaitCommand(id, 'CANCEL', 5);
    await orderIs(id, { cancelRequestedAt: undefined });
    const { attention } = (await operator.request('GET', path)).json;
    expect(attention).toContain('the venue did not answer repeated cancels in time');
    expect(system.venue.distinctCommands(id).filter((command) => command === 'CANCEL')).toHaveLength(5);
    expect(await cancel(id)).toBe(202);
    expect(await system.venue.awaitCommand(id, 'CANCEL', 6)).toMatchObject({ attempt: 6 });
    await operator.request('POST', `${path}/end`, { reason: 'the desk of the venue has no such order' });
    await orderIs(id, { status: 'CANCELLED', attention: null });
    await waitFor('the end of the workflow', async () =>
      (await operator.request('GET', `${path}/runs`)).body.includes('COMPLETED'),
    );
  });

  test('is asked about again and again if it should have ended, but not if it may rest', async () => {
    const resting = await aLiveOrder();
    const market = await aLiveOrder({ type: 'market', limitPrice: undefined });
    await answerStatus(market);
    const immediate = await aLiveOrder({ timeInForce: 'ioc' });
    await fill(immediate, 'part', '0.5');
    await answerStatus(immediate);
    const lacksFills = await aLiveOrder();
    await report(lacksFills, 'REJECTED');
    const { attempt } = await system.venue.awaitCommand(lacksFills, 'STATUS_REQUEST');
    await report(lacksFills, 'STATUS', { attempt, orderStatus: 'FILLED' });
    for (const id of [market, immediate, lacksFills])
      await system.venue.awaitCommand(id, 'STATUS_REQUEST', 2);
    // On a busy machine its acknowledgement may be late, which is another reason to ask.
    const wasLate = (await client.request('GET', `/v1/orders/${resting}/events`)).body.includes(
      'UNACKNOWLEDGED',
    );
    expect(system.venue.commands(resting).includes('STATUS_REQUEST')).toBe(wasLate);
  });

  test('needs attention if its fill has a JSON number as its price', async () => {
    const id = await aLiveOrder();
    await report(id, 'FILL', { quantity: '1', price: 1.085 as unknown as string });
    await orderIs(id, { status: 'NEW', attention: 'a report of the venue about the order was set aside' });
  });

  test('ends if the venue busts its fill and still calls it filled', async () => {
    const id = await aLiveOrder({ quantity: '10' });
    await fill(id, 'all', '10');
    await orderIs(id, { status: 'FILLED' });
    await report(id, 'BUST', { refExecutionId: `${id}-all` });
    const { attempt } = await system.venue.awaitCommand(id, 'STATUS_REQUEST');
    await report(id, 'STATUS', { attempt, orderStatus: 'FILLED' });
    await orderIs(id, { status: 'CANCELLED', cumulativeQuantity: '0', attention: null });
  });

  test('is cancelled again and again when it expires, and needs attention after the second refusal', async () => {
    const expireAt = new Date(Date.now() + 2_000).toISOString();
    const id = await aLiveOrder({ timeInForce: 'gtd', expireAt });
    // A cancel without an answer doesn't block the expiry.
    expect(await cancel(id)).toBe(202);
    await answerStatus(id, 1);
    await system.venue.awaitCommand(id, 'CANCEL', 2);
    await report(id, 'CANCEL_REJECTED', { attempt: 2 });
    await answerStatus(id, 2);
    await system.venue.awaitCommand(id, 'CANCEL', 3);
    expect(Date.now()).toBeGreaterThan(Date.parse(expireAt));
    expect(await read(id)).toMatchObject({ attention: null });
    await report(id, 'CANCEL_REJECTED', { attempt: 3 });
    await orderIs(id, { attention: 'the venue has rejected more than one cancel' });
    await answerStatus(id, 3);
    await system.venue.awaitCommand(id, 'CANCEL', 4);
    await report(id, 'CANCELLED');
    await orderIs(id, { status: 'CANCELLED', attention: null });
  });

  test('is refused if it had expired when it arrived', async () => {
    const { id, body, answer } = await submit({ timeInForce: 'gtd', expireAt: '2026-01-02T03:04:05Z' });
    expect(answer).toMatchObject({ status: 409, json: { code: 'EXPIRE_AT_PASSED' } });
    expect(await client.submit(body)).toMatchObject({ body: answer.body, replayed: true });
    expect(await read(id)).toMatchObject({ status: 'REFUSED', refusalCode: 'EXPIRE_AT_PASSED' });
    expect(system.venue.commands(id)).toEqual([]);
  });

  test('needs attention until the venue answers one of the numbered status requests', async () => {
    const { id } = await submit();
    await system.venue.awaitCommand(id, 'STATUS_REQUEST', 1);
    const attention = 'the venue has not acknowledged the order';
    await orderIs(id, { status: 'UNACKNOWLEDGED', attention });
    await answerStatus(id, 2);
    await orderIs(id, { status: 'NEW', attention: null });
    expect(system.venue.distinctCommands(id).filter((command) => command === 'NEW_ORDER')).toHaveLength(1);
    // Not even a copy follows the first question.
    const all = system.venue.commands(id);
    expect(all.lastIndexOf('NEW_ORDER')).toBeLessThan(all.indexOf('STATUS_REQUEST'));
  });

  test('stays live and can be cancelled if the venue rejects a duplicate of it', async () => {
    const id = await aLiveOrder();
    await report(id, 'REJECTED', { reason: 'duplicate id' });
    const attention = 'the venue rejected the order after it had acknowledged it';
    await orderIs(id, { status: 'NEW', attention });
    await answerStatus(id);
    await orderIs(id, { status: 'NEW', attention: null });
    expect(await cancel(id)).toBe(202);
    await system.venue.awaitCommand(id, 'CANCEL');
  });

  test('is rejected with the reason of the venue', async () => {
    const { id } = await submit();
    await report(id, 'REJECTED', { reason: 'unknown symbol' });
    await orderIs(id, { status: 'REJECTED', rejectionReason: 'unknown symbol' });
    const open = await client.request('GET', '/v1/orders?status=open&limit=200');
    const ids = (open.json['orders'] as { clientOrderId: string }[]).map(
      ({ clientOrderId }) => clientOrderId,
    );
    expect(ids).not.toContain(id);
  });

  test('can be replaced, and counts the fills that cross the replacement', async () => {
    const id = await aLiveOrder({ type: 'limit', limitPrice: '1.1' });
    const request = { replaceId: 'more', quantity: '12', limitPrice: '1.2' };
    const first = await replace(id, request);
    expect(first).toMatchObject({ status: 202, json: { ...request, status: 'PENDING' } });
    expect((await replace(id, { replaceId: 'too-soon', quantity: '11' })).json['code']).toBe(
      'REPLACE_PENDING',
    );
    const command = await system.venue.awaitCommand(id, 'REPLACE');
    expect(command).toMatchObject({ quantity: '12', limitPrice: '1.2', attempt: 1 });
    await fill(id, 'crossing', '4');
    await orderIs(id, { quantity: '10', cumulativeQuantity: '4' });
    await report(id, 'REPLACED', { attempt: 1 });
    await orderIs(id, { quantity: '12', limitPrice: '1.2', status: 'PARTIALLY_FILLED' });

    expect(await replace(id, request)).toMatchObject({ status: 202, body: first.body });
    expect(await replace(id, { ...request, quantity: '13' })).toMatchObject({
      status: 422,
      json: { code: 'REPLACE_ID_REUSED', fields: ['quantity'] },
    });
    expect(await replace(id, { replaceId: 'too-low', quantity: '3' })).toMatchObject({
      status: 409,
      json: { code: 'REPLACE_REFUSED', detail: '4 is filled already, and quantity must not be less' },
    });
    await fill(id, 'rest', '8');
    await orderIs(id, { status: 'FILLED', cumulativeQuantity: '12', overfilled: false });
    expect((await replace(id, { replaceId: 'late', quantity: '20' })).json['detail']).toBe(
      'the order is FILLED',
    );
  });

  test('stays open if it is filled while the venue may still enlarge it', async () => {
    const id = await aLiveOrder();
    await replace(id, { replaceId: 'larger', quantity: '20' });
    await system.venue.awaitCommand(id, 'REPLACE');
    await fill(id, 'first', '10');
    await orderIs(id, { status: 'PARTIALLY_FILLED', quantity: '10', cumulativeQuantity: '10' });
    await report(id, 'REPLACED', { attempt: 1 });
    await orderIs(id, { status: 'PARTIALLY_FILLED', quantity: '20', attention: null });
    expect(await cancel(id)).toBe(202);
    await system.venue.awaitCommand(id, 'CANCEL');
    await report(id, 'CANCELLED');
    await orderIs(id, { status: 'CANCELLED', cumulativeQuantity: '10' });
  });

  test('gets a workflow again if it is open after its end, or if it has lost its workflow', async () => {
    const id = await aLiveOrder();
    await fill(id, 'fill', '10');
    await orderIs(id, { status: 'FILLED' });
    await report(id, 'BUST', { refExecutionId: `${id}-fill` });
    const attention = 'the order had ended, but the venue may still work it';
    await orderIs(id, { status: 'NEW', cumulativeQuantity: '0', attention });
    await answerStatus(id);
    await orderIs(id, { status: 'NEW', attention: null });
    const operator = await temporalClient();
    const key = { accountId: client.accountId, clientOrderId: id };
    await operator.client.workflow.getHandle(orderWorkflowId(key)).terminate('lost');
    await operator.close();
    expect(await cancel(id)).toBe(202);
    await system.venue.awaitCommand(id, 'CANCEL');
    await report(id, 'CANCELLED');
    await orderIs(id, { status: 'CANCELLED' });
  });

  test('keeps its quantity if the venue rejects the replacement or never answers it', async () => {
    const id = await aLiveOrder();
    await replace(id, { replaceId: 'rejected', quantity: '5' });
    await system.venue.awaitCommand(id, 'REPLACE');
    await report(id, 'REPLACE_REJECTED', { attempt: 1, reason: 'not now' });
    const replacementIs = (status: string) =>
      waitFor(`a replacement that is ${status}`, async () => {
        const { replacement } = (await read(id)) as { replacement?: { status: string; reason?: string } };
        return replacement?.status === status && replacement;
      });
    expect(await replacementIs('REJECTED')).toMatchObject({ replaceId: 'rejected', reason: 'not now' });
    await replace(id, { replaceId: 'unanswered', quantity: '6' });
    await replacementIs('UNANSWERED');
    await report(id, 'REPLACED', { attempt: 2 });
    await replacementIs('REPLACED');
    await orderIs(id, { quantity: '6' });
  });

  describe('while the topic for venue commands refuses messages', () => {
    /** A maximum message size of one byte makes the broker refuse every message. */
    const setMaxMessageBytes = (bytes: number) =>
      system.topics.admin.alterConfigs({
        validateOnly: false,
        resources: [
          {
            type: ConfigResourceTypes.TOPIC,
            name: system.topics.names.venueCommands,
            configEntries: [{ name: 'max.message.bytes', value: String(bytes) }],
          },
        ],
      });

    test('is filled although a cancel cannot be sent, and expires if it was never sent itself', async () => {
      const live = await aLiveOrder();
      await setMaxMessageBytes(1);
      expect(await cancel(live)).toBe(202);
      const { id: unsent } = await submit();
      const { id: cancelled } = await submit();
      expect(await cancel(cancelled)).toBe(200);
      await fill(live, 'fill', '10');
      await orderIs(live, { status: 'FILLED' });
      await orderIs(unsent, {
        status: 'EXPIRED',
        expiryReason: 'could not be sent to the venue in time',
      });
      await setMaxMessageBytes(1_000_000);
      const next = await aLiveOrder();
      expect(await read(next)).toMatchObject({ status: 'NEW' });
      expect(system.venue.commands(unsent)).toEqual([]);
      expect(system.venue.commands(cancelled)).toEqual([]);
      expect(await read(cancelled)).toMatchObject({ status: 'CANCELLED' });
    });
  });

  test('has a history that another worker can replay', async () => {
    const { count, errors } = await replayTaskQueue(system.taskQueue, 15);
    expect(errors).toEqual([]);
    expect(count).toBeGreaterThan(10);
  });

  test('that is unacknowledged gets its terminated workflow back from order-worker, which runs the listed tasks', async () => {
    const { id } = await submit();
    await system.venue.awaitCommand(id, 'NEW_ORDER');
    const operator = await temporalClient();
    const handle = operator.client.workflow.getHandle(
      orderWorkflowId({ accountId: client.accountId, clientOrderId: id }),
    );
    await handle.terminate('by an operator');
    const worker = await system.start('order-worker');
    await waitFor('the next run', async () => (await handle.describe()).status.name === 'RUNNING');
    await operator.close();
    await orderIs(id, { status: 'UNACKNOWLEDGED' });
    const hasRun = async (sample: string) => (await worker.metric('tekil_samples_total', { sample })) > 0;
    // No venue has an address to check.
    for (const [name, task] of Object.entries(TASKS).filter(([each]) => each !== 'venue_health'))
      expect([name, await hasRun(name)]).toEqual([name, task.process.includes('worker')]);
    const listed = listedSamples('order-worker');
    for (const name of listed) await waitFor(`the sample ${name}`, () => hasRun(name));
    const metrics = await (await fetch(`http://127.0.0.1:${worker.adminPort}/metrics`)).text();
    const taken = Array.from(metrics.matchAll(/^tekil_samples_total\{sample="(.+?)"/gm), ([, name]) => name!);
    expect(taken.filter((name) => !(name in TASKS) && !listed.includes(name))).toEqual([]);
  });
});
