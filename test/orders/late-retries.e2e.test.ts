// runs: npm-test
import { orderWorkflowId } from '../../src/domain/order';
import { anAcknowledgement } from '../support/execution-events';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

describe('a late retry', () => {
  let system: TestSystem;
  let operator: OperatorClient;
  let client: ApiClient;
  beforeAll(async () => {
    system = await startSystem({ services: ['order-api', 'quote-health', 'fill-bridge'] });
    operator = await temporalClient();
    client = await system.client();
  });
  afterAll(async () => {
    await operator.close();
    await system.stop();
  });

  // https://github.com/alpacahq/alpaca-py/issues/260
  test('of a cancelled order gets the first answer and starts no new order, which needs a new key', async () => {
    const body = aBody();
    const first = await client.submit(body);
    await client.request('POST', `/v1/orders/${body.clientOrderId}/cancel`);
    await system.venue.awaitCommand(body.clientOrderId, 'CANCEL');
    const order = { accountId: client.accountId, clientOrderId: body.clientOrderId };
    const cancelled = {
      ...anAcknowledgement({ ...order, executionId: `${body.clientOrderId}-c` }),
      type: 'CANCELLED' as const,
    };
    await system.venue.report(cancelled);
    const path = `/v1/orders/${body.clientOrderId}`;
    await waitFor('the order to be cancelled', async () => {
      const { json } = await client.request('GET', path);
      return json['status'] === 'CANCELLED';
    });
    expect(await client.submit(body)).toMatchObject({ status: 201, body: first.body, replayed: true });
    expect((await client.request('GET', path)).json['status']).toBe('CANCELLED');
    expect(system.venue.distinctCommands(body.clientOrderId)).toEqual(['NEW_ORDER', 'CANCEL']);
    expect(await client.submit(aBody())).toMatchObject({ status: 201, replayed: false });
  });

  // https://github.com/temporalio/documentation/issues/3014
  test('gets the first answer from PostgreSQL after Temporal has deleted the workflow, and starts no new one', async () => {
    const body = aBody();
    const first = await client.submit(body);
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
    const workflowId = orderWorkflowId({ accountId: client.accountId, clientOrderId: body.clientOrderId });
    // The same happens when the namespace's retention period ends.
    await operator.client.workflowService.deleteWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId },
    });
    const isDeleted = () =>
      operator.client.workflow
        .getHandle(workflowId)
        .describe()
        .then(
          () => false,
          () => true,
        );
    await waitFor('the workflow to be deleted', isDeleted);
    expect(await client.submit(body)).toMatchObject({ status: 201, body: first.body, replayed: true });
    expect(await client.submit({ ...body, quantity: '11' })).toMatchObject({ status: 422 });
    expect(await isDeleted()).toBe(true);
  });
});
