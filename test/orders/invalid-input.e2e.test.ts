import { randomUUID } from 'node:crypto';
import { orderWorkflowId } from '../../src/domain/order';
import { executionsSignal } from '../../workflows/messages';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

describe('a workflow that somebody starts with a wrong input', () => {
  let system: TestSystem;
  let client: ApiClient;
  let operator: OperatorClient;
  beforeAll(async () => {
    system = await startSystem({ services: ['order-api', 'order-worker', 'quote-health'] });
    [client, operator] = await Promise.all([system.client(), temporalClient()]);
  });
  afterAll(async () => {
    await operator.close();
    await system.stop();
  });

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
