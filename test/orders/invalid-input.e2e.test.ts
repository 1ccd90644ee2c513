import { randomUUID } from 'node:crypto';
import { temporal } from '@temporalio/proto';
import { orderWorkflowId } from '../../src/domain/order';
import { INVALID_INPUT } from '../../src/domain/order-input';
import { executionsSignal } from '../../workflows/messages';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import { EXTREME_SYMBOLS, testExtremes } from './extremes';

let system: TestSystem;
let client: ApiClient;
let operator: OperatorClient;
beforeAll(async () => {
  const services = ['order-api', 'order-worker', 'fill-bridge', 'quote-health'] as const;
  system = await startSystem({ services, symbols: { [SYMBOL]: 1.08, ...EXTREME_SYMBOLS } });
  [client, operator] = await Promise.all([system.client(), temporalClient()]);
});
afterAll(async () => {
  await operator.close();
  await system.stop();
});

describe('a workflow that somebody starts with a wrong input', () => {
  const setup = () => {
    const body = aBody();
    const key = { accountId: client.accountId, clientOrderId: body.clientOrderId };
    const options = { taskQueue: system.taskQueue, workflowId: orderWorkflowId(key), args: [body] };
    return { body, key, options, workflows: operator.client.workflow };
  };

  test('fails with the field and the way to place an order, and its key is accepted', async () => {
    const { body, options, workflows } = setup();
    const run = await workflows.start('orderWorkflow', options);
    await waitFor('the run to end', async () => (await run.describe()).status.name !== 'RUNNING');
    await expect(run.result()).rejects.toMatchObject({
      cause: {
        type: 'InvalidInput',
        nonRetryable: true,
        message: expect.stringMatching(/command must be an object.*POST \/v1\/orders/) as unknown,
      },
    });
    expect(await client.submit(body)).toMatchObject({ status: 201, replayed: false });
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
  });

  test('leaves its key free if it was terminated instead', async () => {
    const { body, options, workflows } = setup();
    const run = await workflows.start('orderWorkflow', { ...options, taskQueue: 'not-polled', args: [] });
    await run.terminate('it hangs');
    expect(await client.submit(body)).toMatchObject({ status: 201, replayed: false });
  });

  test('loses no execution that it was sent', async () => {
    const { body, key, options, workflows } = setup();
    const fill = anExecutionOf(anOrderCommand(key), 'FILL', { quantity: '10' });
    const signal = { signal: executionsSignal, signalArgs: [[fill]] as [[typeof fill]] };
    const run = await workflows.signalWithStart('orderWorkflow', { ...options, ...signal });
    await waitFor('the run to end', async () => (await run.describe()).status.name !== 'RUNNING');
    await waitFor('the fill to be parked', async () => {
      const taskQueue = `${system.taskQueue}-maintenance`;
      await workflows.execute('redeliveryWorkflow', { taskQueue, workflowId: randomUUID() });
      return (await system.database.pool.query('select from parked_executions')).rowCount === 1;
    });
    expect(await client.submit(body)).toMatchObject({ status: 201 });
    await waitFor('the fill to be booked', async () => {
      const { json } = await client.request('GET', `/v1/orders/${body.clientOrderId}`);
      return json['status'] === 'FILLED';
    });
  });
});

describe('a run that 0.5.0 has started with a deadline after the year 9999', () => {
  const NEVER = {
    type: 'limit',
    limitPrice: '0.99',
    timeInForce: 'gtd',
    expireAt: '9999-12-31T23:59:59Z',
  } as const;

  async function start(taskQueue: string) {
    const command = anOrderCommand(
      { accountId: client.accountId, ...NEVER },
      new Date(Date.now() + 60_000).toISOString(),
    );
    const settings = { sendWindowMs: 60_000, answerTimeoutMs: 30_000, maxSignalsPerRun: 100 };
    await operator.client.workflow.start('orderWorkflow', {
      ...{ taskQueue, workflowId: orderWorkflowId(command.request) },
      args: [{ command: { ...command, expiresAt: '+010000-01-01T00:00:29.000Z' }, ...settings }],
    });
    return command.request;
  }

  test('places its order', async () => {
    const { clientOrderId } = await start(system.taskQueue);
    expect(await system.venue.awaitCommand(clientOrderId, 'NEW_ORDER')).toMatchObject(NEVER);
  });

  test('leaves its key free if a worker of 0.5.0 has failed it', async () => {
    const name = randomUUID();
    const { clientOrderId } = await start(name);
    const { workflowService, options } = operator.client;
    const { namespace } = options;
    const { taskToken } = await operator.client.withDeadline(Date.now() + 60_000, () =>
      workflowService.pollWorkflowTaskQueue({ namespace, taskQueue: { name } }),
    );
    const commandType = temporal.api.enums.v1.CommandType.COMMAND_TYPE_FAIL_WORKFLOW_EXECUTION;
    const failure = { applicationFailureInfo: { type: INVALID_INPUT, nonRetryable: true } };
    const commands = [{ commandType, failWorkflowExecutionCommandAttributes: { failure } }];
    await workflowService.respondWorkflowTaskCompleted({ namespace, taskToken, commands });
    expect(await client.submit(aBody({ clientOrderId, ...NEVER }))).toMatchObject({ status: 201 });
  });
});

describe('with the extremes of all fields', () => {
  testExtremes(() => ({ system, operator }));
});
