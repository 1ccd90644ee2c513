import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@temporalio/client';
import { temporal } from '@temporalio/proto';
import { startOrder } from '../../src/client/temporal';
import type { Execution } from '../../src/domain/execution';
import { orderWorkflowId, type OrderKey } from '../../src/domain/order';
import { findForciblyEndedRuns } from '../../src/temporal/ended-runs';
import { findOrderRuns } from '../../src/temporal/order-runs';
import { createEncryptionCodec } from '../../src/temporal/payload-encryption';
import { executionsSignal } from '../../workflows/messages';
import { anInput } from '../orders/submission-system';
import { anEvent } from '../support/execution-events';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { freeTestPort } from '../support/ports';
import { startService } from '../support/service-process';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

const { Payload, Payloads } = temporal.api.common.v1;
type StoredPayload = temporal.api.common.v1.IPayload;

const ORIGIN = 'http://temporal.example';
const RPC_TIMEOUT_MS = 10_000;

describe('encrypted payloads', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-keys-'));
  const keyFile = join(folder, 'keys');
  const lines: string[] = [];
  const taskQueue = `submissions-${randomUUID()}`;
  let system: TestSystem;
  let client: ApiClient;
  let operator: OperatorClient;
  /** Puts a new key in front of the others, as a rotation does. */
  const addKey = (id: string): void => {
    lines.unshift(`${id}:${randomBytes(32).toString('base64')}`);
    writeFileSync(keyFile, `${lines.join('\n')}\n`);
    // The file system may not notice two changes within the same moment.
    utimesSync(keyFile, new Date(), new Date(Date.now() + lines.length * 1_000));
  };
  beforeAll(async () => {
    addKey('first');
    operator = await temporalClient();
    system = await startSystem({
      services: ['order-api', 'quote-health', 'fill-bridge'],
      env: {
        TEMPORAL_ENCRYPTION_KEYS_FILE: keyFile,
        TEMPORAL_REQUIRE_ENCRYPTION: 'on',
        TEMPORAL_SUBMISSION_ACCOUNTS: 'caller',
        TEMPORAL_SUBMISSION_TASK_QUEUE: taskQueue,
      },
    });
    client = await system.client();
  });
  afterAll(async () => {
    await system.stop();
    await operator.close();
    rmSync(folder, { recursive: true });
  });

  /** A client of Temporal that has the keys. */
  const reader = (): Client =>
    new Client({
      connection: operator.client.connection,
      dataConverter: { payloadCodecs: [createEncryptionCodec(keyFile, true)] },
    });
  const submit = async (): Promise<string> => {
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 201 });
    return body.clientOrderId;
  };
  const firstInput = async (clientOrderId: string): Promise<StoredPayload> => {
    const id = orderWorkflowId({ accountId: client.accountId, clientOrderId });
    const { events } = await operator.client.workflow.getHandle(id).fetchHistory();
    return events![0]!.workflowExecutionStartedEventAttributes!.input!.payloads![0]!;
  };
  const keyOf = async (clientOrderId: string): Promise<string> => {
    const { metadata } = await firstInput(clientOrderId);
    return Buffer.from(metadata!['encryption-key-id']!).toString();
  };

  test('hide the order from Temporal, and a key can be replaced while orders are live', async () => {
    const old = await submit();
    expect(await keyOf(old)).toBe('first');
    const stored = Buffer.from(Payload.encode(await firstInput(old)).finish()).toString('latin1');
    expect(stored).not.toContain(old);
    addKey('second');
    await waitFor('an order under the new key', async () => (await keyOf(await submit())) === 'second');
    const { accountId } = client;
    const fill = anEvent({ accountId, clientOrderId: old, symbol: SYMBOL, quantity: '10' });
    await system.venue.report(fill);
    await waitFor('the fill of the old order', async () => {
      const { json } = await client.request('GET', `/v1/orders/${old}`);
      return json['status'] === 'FILLED';
    });
  });

  test('let a caller submit an order who has the keys and the codec of the package', async () => {
    const exported = createRequire(__filename)('tekil/temporal-codec') as {
      createEncryptionCodec: typeof createEncryptionCodec;
    };
    const payloadCodecs = [exported.createEncryptionCodec(keyFile)];
    const caller = new Client({ connection: operator.client.connection, dataConverter: { payloadCodecs } });
    const input = anInput({ accountId: 'caller' });
    const submission = await startOrder(caller, input, { taskQueue });
    expect(await submission.result()).toMatchObject({
      status: 201,
      body: { clientOrderId: input.clientOrderId },
    });
    await expect(operator.client.workflow.result(submission.workflowId)).rejects.toThrow('binary/encrypted');
    const invalid = await startOrder(caller, { ...input, quantity: '0' }, { taskQueue });
    await expect(invalid.result()).rejects.toMatchObject({
      cause: { message: 'quantity must be above zero' },
    });
  });

  test('are required, so a fill that somebody without a key sends to an order is never booked', async () => {
    const order = { accountId: client.accountId, clientOrderId: await submit(), symbol: SYMBOL };
    const run = operator.client.workflow.getHandle(orderWorkflowId(order));
    const countEvents = async (type: string): Promise<number> => {
      const { events = [] } = await run.fetchHistory();
      return events!.filter((event) => event[type as keyof typeof event] != null).length;
    };
    await run.signal(executionsSignal, [anEvent({ ...order, executionId: 'forged' }) as Execution]);
    await waitFor('the refusal', async () => (await countEvents('workflowTaskFailedEventAttributes')) > 0);
    await system.venue.report(anEvent({ ...order, executionId: 'real' }));
    await waitFor('the real fill', async () => {
      return (await countEvents('workflowExecutionSignaledEventAttributes')) === 2;
    });
    expect((await client.request('GET', `/v1/orders/${order.clientOrderId}`)).json['status']).toBe(
      'PENDING_NEW',
    );
    // The order stands still until somebody ends its workflow. Then only the real fill is delivered again.
    await run.terminate('it has a forged signal');
    const queue = { taskQueue: system.taskQueue, rpcTimeoutMs: RPC_TIMEOUT_MS };
    const found = await waitFor('the ended run', async () => {
      const executions: Execution[] = [];
      for await (const each of findForciblyEndedRuns(reader(), queue, new Date(0))) executions.push(...each);
      return executions.length > 0 && executions;
    });
    expect(found.map(({ executionId }) => executionId)).toEqual(['real']);
  });

  test('hide error messages, which operators can still read', async () => {
    const start = (key: OrderKey, command: unknown) =>
      reader().workflow.start('orderWorkflow', {
        taskQueue: system.taskQueue,
        workflowId: orderWorkflowId(key),
        args: [{ command, sendWindowMs: 10_000, answerTimeoutMs: 10_000, maxSignalsPerRun: 100 }],
      });
    const [order, other] = [anOrderCommand({ symbol: SYMBOL }), anOrderCommand()];
    const inActivity = await start(order.request, order);
    const inWorkflow = await start(other.request, undefined);
    await inActivity.signal(executionsSignal, [anExecutionOf(order, 'FILL', { quantity: 'a secret' })]);
    const { lastFailure } = await waitFor('the activity to fail', async () => {
      const [run] = await findOrderRuns(reader(), RPC_TIMEOUT_MS, order.request);
      return run?.activities.find((activity) => activity.lastFailure !== null);
    });
    expect(lastFailure).toContain('a secret');
    const storedText = async (handle: typeof inActivity): Promise<string> =>
      JSON.stringify([await handle.fetchHistory(), (await handle.describe()).raw]);
    await waitFor('the workflow to fail', async () =>
      (await storedText(inWorkflow)).includes('Encoded failure'),
    );
    expect(await storedText(inActivity)).toContain('Encoded failure');
    expect(await storedText(inActivity)).not.toContain('a secret');
    await inActivity.terminate('the test is over');
  });

  test('are readable in the Temporal UI through codec-server', async () => {
    const clientOrderId = await submit();
    const port = await freeTestPort();
    const settings = { CODEC_PORT: String(port), CODEC_ALLOWED_ORIGIN: ORIGIN };
    const server = await startService('dist/src/services/codec-server.js', { ...system.env, ...settings });
    const payloads = Payloads.create({ payloads: [await firstInput(clientOrderId)] });
    const response = await fetch(`http://127.0.0.1:${port}/decode?preserveStorageRefs=true`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', origin: ORIGIN },
      body: JSON.stringify(Payloads.toObject(payloads, { bytes: String })),
    });
    expect(response.headers.get('access-control-allow-origin')).toBe(ORIGIN);
    const [decoded] = Payloads.fromObject((await response.json()) as Record<string, unknown>).payloads;
    expect(JSON.parse(Buffer.from(decoded!.data!).toString())).toMatchObject({
      command: { request: { clientOrderId } },
    });
    await server.stop();
  });
});
