import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { temporal } from '@temporalio/proto';
import { Worker } from '@temporalio/worker';
import { startOrder } from '../../src/client/temporal';
import { CALLER_NAMESPACE, DEMO_ENDPOINT } from '../../src/dev/nexus';
import { provide } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';
import { createEncryptionCodec } from '../../src/temporal/payload-encryption';
import { anEvent } from '../support/execution-events';
import { pythonSdk } from '../support/programs/python-sdk';
import { waitFor } from '../support/wait-for';
import { continueAsNew } from './cancelled-callers';
import { testEndedCallers, testTimeLimits } from './ended-callers';
import { addCallers, awaitEvent, eventsOf, type NexusSystem } from './nexus-system';
import { ACCOUNT, anInput, TASK_QUEUE, type SubmissionSystem } from './submission-system';

const ONE_ORDER = ['#1 buy 10 EURUSD'];
const FILLED = { status: 201, order: { status: 'FILLED', cumulativeQuantity: '10' } };
const GROUP = {
  accountId: ACCOUNT,
  symbol: 'GBPUSD',
  side: 'buy',
  quantity: '10',
  entry: { type: 'limit', limitPrice: '1.2', timeInForce: 'gtc' },
  takeProfit: { limitPrice: '1.4' },
  waitUntil: 'ended',
};

let tekil: SubmissionSystem;
let callers: NexusSystem;

const aRestingOrder = () => anInput({ waitUntil: 'ended', type: 'limit', limitPrice: '1.08' });
const inMs = (ms: number): string => new Date(Date.now() + ms).toISOString();
const startStep = (input: object) => callers.start('order', input, DEMO_ENDPOINT);
const runStep = async (input: object): Promise<unknown> => (await startStep(input)).result();
const failure = (cause: object) => ({ cause: { name: 'NexusOperationFailure', cause } });

async function countPollers(): Promise<number> {
  const { pollers } = await tekil.client.workflowService.describeTaskQueue({
    namespace: 'default',
    taskQueue: { name: TASK_QUEUE },
    taskQueueType: temporal.api.enums.v1.TaskQueueType.TASK_QUEUE_TYPE_NEXUS,
  });
  return pollers.length;
}

/** Tests orders from a second namespace. */
export function testNexus(startTekil: () => Promise<SubmissionSystem>): void {
  beforeAll(async () => {
    tekil = await startTekil();
    callers = await addCallers(tekil);
  });
  afterAll(() => callers.stop());
  afterAll(() => tekil.stop());
  describe('without pairs', testWithoutPairs);
  describe('through an endpoint', () => {
    beforeAll(() => callers.restartApi());
    testOrders();
    testRefusals();
    testInterruptions();
  });
  describe("the manual's order with a time limit", () => {
    testTimeLimits(() => ({ tekil, callers }));
  });
  describe('a parent that ends before its child', () => {
    testEndedCallers(() => ({ tekil, callers }));
  });
  describe('with encryption', testEncryption);
}

function testWithoutPairs(): void {
  test('no Nexus task is polled, and children and clients place orders', async () => {
    const start = await callers.serve({}, 'default');
    for (const run of [await start('order', anInput()), await startOrder(tekil.client, anInput())])
      expect(await run.result()).toMatchObject({ status: 201 });
    expect(await countPollers()).toBe(0);
  });

  test.each(['reset-caller', 'cancelled-group-caller'])('the history %s of 0.6.0 replays', async (name) => {
    const history: unknown = JSON.parse(readFileSync(join(__dirname, `${name}-0.6.0.json`), 'utf8'));
    const { workflowBundle } = callers;
    await expect(Worker.runReplayHistory({ workflowBundle }, history, name)).resolves.toBeUndefined();
  });
}

function testOrders(): void {
  test('a step gets its filled order, whose timeline names the endpoint, and trades once if it is repeated', async () => {
    const input = anInput({ waitUntil: 'ended' });
    const { clientOrderId: id } = input;
    const [first] = await Promise.all([runStep(input), tekil.fill(id)]);
    expect(first).toMatchObject(FILLED);
    const { json } = await tekil.http.request('GET', `/v1/orders/${id}/events`);
    expect((json['events'] as unknown[])[0]).toMatchObject({
      detail: { workflowId: expect.stringMatching(`^nexus:tekil-demo:demo:${id}:.`) as string },
    });
    expect(await runStep(input)).toMatchObject({ ...FILLED, replayed: true });
    expect(await runStep({ ...input, quantity: '11' })).toMatchObject({
      status: 422,
      body: { fields: ['quantity'] },
    });
    expect(tekil.ledger(id)).toEqual(ONE_ORDER);
  });

  test('a group is a step, too', async () => {
    const caller = await callers.start('group', GROUP, DEMO_ENDPOINT);
    const groupId = `${caller.workflowId}:buy`;
    await tekil.fill(`${groupId}:entry:1`);
    await tekil.fill(`${groupId}:tp:1`);
    expect(await caller.result()).toMatchObject({ status: 201, group: { groupId, openQuantity: '0' } });
    expect((await callers.submissionOf(caller)).workflowId).toContain(`:demo:${groupId}:`);
  });

  test('40 workflows that submit one resting order all get its fill', async () => {
    const input = aRestingOrder();
    const runs = await Promise.all(Array.from({ length: 40 }, () => startStep(input)));
    for (const run of runs) await callers.submissionOf(run);
    await tekil.fill(input.clientOrderId);
    for (const run of runs) expect(await run.result()).toMatchObject(FILLED);
    expect(tekil.ledger(input.clientOrderId)).toEqual(ONE_ORDER);
    expect(await countPollers()).toBe(1);
  });

  test("the manual's Python workflow gets its fill", async () => {
    const env = { ...process.env, PYTHONPATH: await provide(pythonSdk) };
    const example = join(packageRoot(), 'docs/examples/temporal/nexus_order.py');
    const running = promisify(execFile)('python3', ['-B', example, 'python'], { env, timeout: 120_000 });
    const [{ stdout }] = await Promise.all([running, tekil.fill('python:buy')]);
    expect(stdout).toBe('FILLED 10\n');
  });
}

function testRefusals(): void {
  test.each(['tekil-robo', 'tekil-unpaired'])(
    '%s is refused for this account, and the id stays free',
    async (endpoint) => {
      const input = anInput();
      const caller = await callers.start('order', { ...input, quantity: '11' }, endpoint);
      await expect(caller.result()).rejects.toMatchObject(
        failure({ type: 'UNAUTHORIZED', retryable: false }),
      );
      expect(await eventsOf(caller, 'nexusOperationStarted')).toEqual([]);
      expect(await runStep(input)).toMatchObject({ status: 201 });
    },
  );

  test('ten bad inputs are not retried, so they do not open the circuit breaker', async () => {
    const inputs = [null, 7, 'text', anInput(), { ...anInput(), notAfter: null }];
    for (const input of [...inputs, ...inputs]) {
      const caller = await callers.start('call', input, DEMO_ENDPOINT);
      await expect(caller.result()).rejects.toMatchObject(failure({ type: 'BAD_REQUEST', retryable: false }));
    }
    const input = aRestingOrder();
    const good = await startStep(input);
    await awaitEvent(good, 'nexusOperationScheduled');
    expect((await good.describe()).raw.pendingNexusOperations).toMatchObject([{ blockedReason: '' }]);
    await tekil.fill(input.clientOrderId);
    expect(await good.result()).toMatchObject(FILLED);
  });

  test.each([
    ['quantity', 'x'],
    ['clientOrderId', 'ä'.repeat(2_000)],
    ['notAfter', 'soon'],
  ])('an invalid %s fails with the problem as the cause', async (field, value) => {
    await expect(runStep({ ...anInput(), [field]: value })).rejects.toMatchObject(
      failure({ type: 'INVALID_REQUEST', details: [{ errors: [{ field }] }] }),
    );
  });
}

function testInterruptions(): void {
  test('a cancelled caller gets its partly filled order, also after the submission has continued as new', async () => {
    const input = aRestingOrder();
    const { accountId, clientOrderId, symbol } = input;
    const caller = await startStep(input);
    await tekil.system.venue.awaitCommand(clientOrderId, 'NEW_ORDER');
    await tekil.system.venue.report(
      anEvent({ accountId, clientOrderId, symbol, executionId: clientOrderId, quantity: '4', price: '1.08' }),
    );
    await continueAsNew(await callers.submissionOf(caller));
    await caller.cancel();
    await tekil.confirmCancel(clientOrderId, '4');
    expect(await caller.result()).toMatchObject({ order: { status: 'CANCELLED', cumulativeQuantity: '4' } });
  });

  test.each([
    ['before', 'FILLED'],
    ['before', 'CANCELLED'],
    ['after', 'FILLED'],
    ['after', 'CANCELLED'],
  ])('a caller that is reset to %s its step gets its one order as %s', async (point, status) => {
    const input = aRestingOrder();
    const { clientOrderId: id } = input;
    const caller = await startStep(input);
    await tekil.system.venue.awaitCommand(id, 'NEW_ORDER');
    await callers.submissionOf(caller);
    const { eventId } = await awaitEvent(caller, 'workflowTaskCompleted', point === 'before' ? 0 : 1);
    await tekil.client.workflowService.resetWorkflowExecution({
      namespace: CALLER_NAMESPACE,
      workflowExecution: { workflowId: caller.workflowId },
      workflowTaskFinishEventId: eventId!,
      requestId: randomUUID(),
    });
    await callers.submissionOf(caller);
    expect((await tekil.http.request('GET', `/v1/orders/${id}`)).json).not.toHaveProperty(
      'cancelRequestedAt',
    );
    if (status === 'FILLED') await tekil.fill(id);
    else await Promise.all([caller.cancel(), tekil.confirmCancel(id)]);
    expect(await caller.result()).toMatchObject({ order: { status } });
    expect(tekil.ledger(id)).toEqual(ONE_ORDER);
  });

  test('an operation that times out leaves its order alone, and the next call follows it', async () => {
    const input = { ...aRestingOrder(), notAfter: inMs(300_000) };
    const impatient = await callers.start('call', input, DEMO_ENDPOINT, { startToCloseTimeout: 1_000 });
    await expect(impatient.result()).rejects.toMatchObject(failure({ name: 'TimeoutFailure' }));
    await tekil.system.venue.awaitCommand(input.clientOrderId, 'NEW_ORDER');
    const again = await startStep(input);
    await callers.submissionOf(again);
    await tekil.fill(input.clientOrderId);
    const result: unknown = await again.result();
    expect(result).toMatchObject({ ...FILLED, replayed: true });
    expect(result).not.toHaveProperty('order.cancelRequestedAt');
    expect(tekil.ledger(input.clientOrderId)).toEqual(ONE_ORDER);
  });

  test('a call that waits for order-api until after notAfter is refused', async () => {
    await tekil.processes.get('order-api')!.stop();
    const input = anInput({ notAfter: inMs(500) });
    const caller = await startStep(input);
    await awaitEvent(caller, 'nexusOperationScheduled');
    await waitFor('notAfter', () => Date.now() > Date.parse(input.notAfter!));
    await callers.restartApi();
    expect(await caller.result()).toMatchObject({ status: 409, body: { code: 'EXPIRED' } });
    expect(tekil.ledger(input.clientOrderId)).toEqual([]);
  });
}

function testEncryption(): void {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-keys-'));
  const keyFile = join(folder, 'keys');
  beforeAll(async () => {
    writeFileSync(keyFile, `first:${randomBytes(32).toString('base64')}\n`);
    // It has no key.
    await tekil.processes.get('order-worker')!.stop();
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  test.each(['off', 'on'])(
    'only a caller with the codec places an order; TEMPORAL_REQUIRE_ENCRYPTION is %s',
    async (required) => {
      const api = await callers.restartApi({
        TEMPORAL_ENCRYPTION_KEYS_FILE: keyFile,
        TEMPORAL_REQUIRE_ENCRYPTION: required,
      });
      const input = anInput();
      const plain = await startStep({ ...input, quantity: '11' });
      const { nexusOperationFailedEventAttributes: failed } = await awaitEvent(plain, 'nexusOperationFailed');
      expect(failed?.failure?.cause?.nexusHandlerFailureInfo?.type).toBe('BAD_REQUEST');
      await waitFor('the log', () =>
        api.log().includes('a Nexus call is refused because it is not encrypted'),
      );
      const start = await callers.serve({ payloadCodecs: [createEncryptionCodec(keyFile)] });
      expect(await (await start('order', input, DEMO_ENDPOINT)).result()).toMatchObject({
        status: 201,
        body: { quantity: '10' },
      });
      const invalid = await start('order', anInput({ quantity: 'x' }), DEMO_ENDPOINT);
      await expect(invalid.result()).rejects.toMatchObject(
        failure({ type: 'INVALID_REQUEST', message: expect.stringMatching(/^quantity/) as string }),
      );
    },
  );
}
