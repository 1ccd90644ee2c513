// runs: npm-test
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { orderWorkflowId } from '../../src/domain/order';
import { readTail } from '../../src/kafka/topic-reader';
import { packageRoot } from '../../src/platform/package-root';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { accountRows } from '../support/rows';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

const DUPLICATES = 'tekil_duplicate_executions_total';

describe('executions', () => {
  let system: TestSystem;
  let fillBridge: ServiceProcess;
  let client: ApiClient;
  beforeAll(async () => {
    // Orders of earlier tests stay open. Questions about them would change the rows and counters that later tests compare.
    system = await startSystem({ services: ['quote-health'], env: { VENUE_ANSWER_TIMEOUT_MS: '3600000' } });
    [, fillBridge] = await Promise.all([system.start('order-api'), system.start('fill-bridge')]);
  });
  afterAll(async () => {
    await system.stop();
  });
  beforeEach(async () => {
    client = await system.client();
  });

  const acceptOrder = async (change: Record<string, unknown> = {}) => {
    const body = aBody(change);
    await client.submit(body);
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
    const order = { accountId: client.accountId, clientOrderId: body.clientOrderId };
    const fill = (executionId: string, quantity: string, more: Partial<ExecutionEvent> = {}) =>
      anEvent({
        ...order,
        executionId: `${body.clientOrderId}-${executionId}`,
        quantity,
        price: '1.1',
        ...more,
      });
    return { ...order, body, fill };
  };

  const orderIs = (clientOrderId: string, expected: Record<string, unknown>) =>
    waitFor(`the order to be ${JSON.stringify(expected)}`, async () => {
      const { json } = await client.request('GET', `/v1/orders/${clientOrderId}`);
      return Object.entries(expected).every(([field, value]) => json[field] === value) && json;
    });

  /** Runs the CLI and returns its standard output. */
  const tekil = async (...words: readonly string[]): Promise<string> => {
    const env = { PATH: process.env['PATH'], ...system.env };
    const main = join(packageRoot(), 'dist/src/cli/main.js');
    const { stdout } = await promisify(execFile)(process.execPath, [main, ...words], {
      env,
      timeout: 20_000,
    });
    return stdout;
  };

  const position = async () => (await client.request('GET', '/v1/positions/EURUSD')).json;

  const commandsPublished = async (): Promise<number> => {
    let count = 0;
    await readTail(system.topics.kafka, system.topics.names.venueCommands, Infinity, (messages) => {
      count += messages.filter(({ value }) => !String(value).includes('"command":"CHECK"')).length;
    });
    return count;
  };

  test('a fill that is delivered five times changes the position once', async () => {
    const { clientOrderId, fill } = await acceptOrder({ quantity: '10' });
    const before = await fillBridge.metric(DUPLICATES);
    await system.venue.report(fill('1', '4'));
    await orderIs(clientOrderId, { cumulativeQuantity: '4' });
    await system.venue.report(...Array.from({ length: 4 }, () => fill('1', '4')));
    await waitFor(
      'four duplicates to be counted',
      async () => (await fillBridge.metric(DUPLICATES)) - before === 4,
    );
    expect(await position()).toMatchObject({ quantity: '4', averagePrice: '1.1' });
    const { json } = await client.request('GET', `/v1/orders/${clientOrderId}/events`);
    expect((json['events'] as { type: string }[]).map(({ type }) => type)).toEqual(['ACCEPTED', 'FILL']);
  });

  test('a fill that is delivered five times in one batch changes the position once', async () => {
    const { clientOrderId, fill } = await acceptOrder();
    await system.venue.report(...Array.from({ length: 5 }, () => fill('1', '4')), fill('2', '1'));
    await orderIs(clientOrderId, { cumulativeQuantity: '5' });
    expect((await position())['quantity']).toBe('5');
  });

  test('a fill of a closed order starts its workflow again', async () => {
    const { accountId, clientOrderId, fill } = await acceptOrder({ quantity: '1' });
    await system.venue.report(fill('1', '1'));
    await orderIs(clientOrderId, { status: 'FILLED' });
    const temporal = await temporalClient();
    const run = temporal.client.workflow.getHandle(orderWorkflowId({ accountId, clientOrderId }));
    await run.result();
    const { runId } = await run.describe();
    const published = await commandsPublished();
    await system.venue.report(fill('2', '5'));
    await orderIs(clientOrderId, { cumulativeQuantity: '6', status: 'FILLED', overfilled: true });
    expect((await position())['quantity']).toBe('6');
    expect(await run.result()).toMatchObject({ status: 'FILLED', cumulativeQuantity: '6' });
    expect((await run.describe()).runId).not.toBe(runId);
    expect(system.venue.distinctCommands(clientOrderId)).toEqual(['NEW_ORDER']);
    expect(await commandsPublished()).toBe(published);
    await temporal.close();
  });

  test('a fill of an unknown order is parked and applied when the order arrives', async () => {
    const body = aBody();
    const key = { accountId: client.accountId, clientOrderId: body.clientOrderId };
    await system.venue.report(anEvent({ ...key, executionId: `${body.clientOrderId}-1`, quantity: '4' }));
    const parked = () =>
      system.database.pool.query('select 1 from parked_executions where account_id = $1', [client.accountId]);
    await waitFor('the fill to be parked', async () => (await parked()).rowCount === 1);
    expect((await position())['code']).toBe('POSITION_NOT_FOUND');
    await client.submit(body);
    await orderIs(body.clientOrderId, { cumulativeQuantity: '4' });
    expect((await parked()).rowCount).toBe(0);
    expect((await position())['quantity']).toBe('4');
  });

  test('a parked fill that an operator adopts completes its order and the workflow', async () => {
    const { accountId, clientOrderId, fill } = await acceptOrder({ quantity: '4' });
    // Once the order is acknowledged, its workflow has no timer that would make it check the order.
    const acknowledged = { accountId, clientOrderId, executionId: `${clientOrderId}-n` };
    await system.venue.report(anAcknowledgement(acknowledged));
    await orderIs(clientOrderId, { status: 'NEW' });
    const misspelt = { ...fill('1', '4'), clientOrderId: `${clientOrderId}-x` };
    await system.venue.report(misspelt);
    const listed = await waitFor('the fill to be listed', async () => {
      const line = await tekil('executions', 'list', '--account', accountId);
      return line !== '' && line;
    });
    const [id = ''] = listed.split(' ');
    const words = ['--account', accountId, '--order', clientOrderId, '--reason', 'the adapter misspelt it'];
    expect(await tekil('executions', 'adopt', id, ...words)).toContain(`adopt ${id}: applied, decided by `);
    await orderIs(clientOrderId, { status: 'FILLED', cumulativeQuantity: '4' });
    const temporal = await temporalClient();
    const run = temporal.client.workflow.getHandle(orderWorkflowId({ accountId, clientOrderId }));
    try {
      await waitFor(
        'the workflow to complete',
        async () => (await run.describe()).status.name === 'COMPLETED',
      );
    } finally {
      await temporal.close();
    }
    expect(await tekil('executions', 'list', '--account', accountId)).toBe('');
  });

  // https://github.com/erdewit/ib_insync/issues/364
  test('a bust cancels its fill, a correction replaces it, and resending both changes nothing', async () => {
    const { accountId, clientOrderId, fill } = await acceptOrder({ quantity: '1000' });
    const amend = (
      type: 'BUST' | 'CORRECT',
      executionId: string,
      ref: string,
      quantity?: string,
    ): ExecutionEvent => {
      const { quantity: _quantity, price: _price, ...event } = fill(executionId, '1');
      const trade = quantity === undefined ? {} : { quantity, price: '1.2' };
      return { ...event, type, refExecutionId: `${clientOrderId}-${ref}`, ...trade };
    };
    const events = [
      fill('1', '100'),
      fill('2', '50'),
      amend('CORRECT', '1c', '1', '80'),
      amend('BUST', '2b', '2'),
      // This correction arrives before its fill.
      amend('CORRECT', '3c', '3', '7'),
      fill('3', '9'),
    ];
    await system.venue.report(...events, ...events, ...events.toReversed());
    await orderIs(clientOrderId, { cumulativeQuantity: '87' });
    expect(await position()).toMatchObject({ quantity: '87', averagePrice: '1.2' });
    const { fills } = await accountRows(system.database.pool, accountId);
    expect(fills).toHaveLength(3);
  });

  test('a known execution id with different content is quarantined and flagged on the order', async () => {
    const { clientOrderId, fill } = await acceptOrder();
    await system.venue.report(fill('1', '4'));
    await orderIs(clientOrderId, { cumulativeQuantity: '4' });
    await system.venue.report(fill('1', '5'), fill('2', '1'));
    const order = await orderIs(clientOrderId, { cumulativeQuantity: '5' });
    expect(order['attention']).toBe(`execution ${clientOrderId}-1 arrived again with different content`);
    const { rows } = await system.database.pool.query(
      'select reason, payload from quarantined_events where client_order_id = $1',
      [clientOrderId],
    );
    expect(rows).toMatchObject([
      { reason: 'conflict', payload: expect.stringContaining('"quantity":"5"') as string },
    ]);
  });

  test('a cancel is sent once, and a fill that crosses it is booked', async () => {
    const { clientOrderId, fill, ...order } = await acceptOrder();
    const path = `/v1/orders/${clientOrderId}/cancel`;
    for (let attempt = 0; attempt < 3; attempt += 1)
      expect((await client.request('POST', path)).status).toBe(202);
    await system.venue.awaitCommand(clientOrderId, 'CANCEL');
    const { body: _body, ...key } = order;
    const cancelled = {
      ...anAcknowledgement({ ...key, clientOrderId, executionId: `${clientOrderId}-x` }),
      type: 'CANCELLED' as const,
    };
    await system.venue.report(cancelled, fill('1', '4'));
    await orderIs(clientOrderId, { status: 'CANCELLED', cumulativeQuantity: '4' });
    expect(system.venue.distinctCommands(clientOrderId)).toEqual(['NEW_ORDER', 'CANCEL']);
    expect((await client.request('POST', path)).status).toBe(200);
    expect((await position())['quantity']).toBe('4');
  });

  // https://github.com/enarjord/passivbot/issues/514
  test('a cancel that the venue rejects triggers a status request, which finds the missing fill', async () => {
    const { clientOrderId, accountId, fill } = await acceptOrder({ quantity: '10' });
    const rejection = {
      ...anAcknowledgement({ accountId, clientOrderId, executionId: `${clientOrderId}-rejection` }),
      type: 'CANCEL_REJECTED' as const,
      attempt: 1,
      reason: 'too late',
    };
    const cancel = async () => (await client.request('POST', `/v1/orders/${clientOrderId}/cancel`)).status;
    expect(await cancel()).toBe(202);
    await system.venue.awaitCommand(clientOrderId, 'CANCEL');
    await system.venue.report(rejection, rejection, rejection);
    await orderIs(clientOrderId, { cancelRejections: 1, cancelRequestedAt: undefined });
    await system.venue.awaitCommand(clientOrderId, 'STATUS_REQUEST');
    // The client may request a cancel again. Two such requests send one command.
    expect(await cancel()).toBe(202);
    expect(await cancel()).toBe(202);
    await waitFor('the second cancel', () => system.venue.distinctCommands(clientOrderId).length === 4);
    await system.venue.report(rejection, fill('1', '10'));
    await orderIs(clientOrderId, { status: 'FILLED', cancelRejections: 1, attention: null });
    expect(system.venue.distinctCommands(clientOrderId)).toEqual([
      'NEW_ORDER',
      'CANCEL',
      'STATUS_REQUEST',
      'CANCEL',
    ]);
    expect((await position())['quantity']).toBe('10');
  });

  test('a filled order refuses a cancel', async () => {
    const { clientOrderId, fill } = await acceptOrder({ quantity: '1' });
    await system.venue.report(fill('1', '1'));
    await orderIs(clientOrderId, { status: 'FILLED' });
    const answer = await client.request('POST', `/v1/orders/${clientOrderId}/cancel`);
    expect(answer.json).toMatchObject({ status: 409, code: 'ORDER_NOT_CANCELLABLE', orderStatus: 'FILLED' });
  });

  test('a workflow that is reset to its first task changes no row and sends nothing again', async () => {
    const { accountId, clientOrderId, fill } = await acceptOrder({ quantity: '3' });
    await system.venue.report(fill('1', '1'), fill('2', '2'));
    await orderIs(clientOrderId, { status: 'FILLED' });
    const temporal = await temporalClient();
    const workflowId = orderWorkflowId({ accountId, clientOrderId });
    await temporal.client.workflow.getHandle(workflowId).result();
    const before = await accountRows(system.database.pool, accountId);
    const published = await commandsPublished();
    await temporal.resetToFirstTask(workflowId);
    expect(await temporal.client.workflow.getHandle(workflowId).result()).toMatchObject({
      status: 'FILLED',
      cumulativeQuantity: '3',
    });
    expect(await accountRows(system.database.pool, accountId)).toEqual(before);
    expect(await commandsPublished()).toBe(published);
    await temporal.close();
  });

  test('an order that was closed too early is listed, mended, looked after and can be cancelled', async () => {
    const { accountId, clientOrderId, fill } = await acceptOrder({ quantity: '10' });
    await system.venue.report(fill('1', '4'));
    await orderIs(clientOrderId, { status: 'PARTIALLY_FILLED' });
    const temporal = await temporalClient();
    const run = temporal.client.workflow.getHandle(orderWorkflowId({ accountId, clientOrderId }));
    await run.terminate('version 0.1.0 ended it');
    await temporal.close();
    await system.database.pool.query(
      `update orders set status = 'FILLED', venue_reports = default, reported_through = default where account_id = $1`,
      [accountId],
    );
    const line = `${accountId} ${clientOrderId}: stored FILLED 4 of 10; right PARTIALLY_FILLED 4 of 10`;
    const verify = ['order', 'verify', '--account', accountId];
    await expect(tekil(...verify)).rejects.toMatchObject({
      code: 1,
      stdout: `${line}\norders: 1, differences: 1\n`,
    });
    expect(await tekil(...verify, '--mend')).toBe(`${line}\norders: 1, mended: 1\n`);
    expect(await tekil(...verify)).toBe('orders: 1, differences: 0\n');
    const { attempt } = await system.venue.awaitCommand(clientOrderId, 'STATUS_REQUEST');
    const { attention } = await orderIs(clientOrderId, { status: 'PARTIALLY_FILLED' });
    expect(attention).toBe('the order had ended, but the venue may still work it');
    const { quantity, price, ...answer } = fill('2', '1');
    await system.venue.report({ ...answer, type: 'STATUS', orderStatus: 'LIVE', attempt });
    await orderIs(clientOrderId, { attention: null });
    expect((await client.request('POST', `/v1/orders/${clientOrderId}/cancel`)).status).toBe(202);
    await system.venue.awaitCommand(clientOrderId, 'CANCEL');
  });

  test('a replay of the whole topic by a new group changes no row, sends no signal and counts every event', async () => {
    const { accountId, clientOrderId, fill } = await acceptOrder({ quantity: '3' });
    const [first, second] = [fill('1', '1'), fill('2', '2')];
    await system.venue.report(first, second);
    await orderIs(clientOrderId, { status: 'FILLED' });
    // One conflict, one wrong order and one parked execution.
    const unknown = { ...fill('p', '1'), clientOrderId: `${clientOrderId}-unknown` };
    await system.venue.report({ ...first, quantity: '9' }, fill('w', '1', { side: 'sell' }), unknown);
    await waitFor('three events to be set aside', async () => {
      const { rowCount } = await system.database.pool.query(
        `select 1 from quarantined_events where account_id = $1
         union all select 1 from parked_executions where account_id = $1`,
        [accountId],
      );
      return rowCount === 3;
    });
    await waitFor(
      'the fill-bridge to commit everything',
      async () => (await system.topics.lagOf(system.env['KAFKA_EXECUTIONS_GROUP_ID']!)) === 0,
    );
    const tables = [
      'orders',
      'fills',
      'positions',
      'processed_events',
      'order_events',
      'parked_executions',
      'quarantined_events',
    ];
    const snapshot = () =>
      Promise.all(
        tables.map(async (table) => {
          const { rows } = await system.database.pool.query<object>(
            `select * from ${table} t order by t::text`,
          );
          return rows;
        }),
      );
    const before = await snapshot();
    const offsets = await system.topics.admin.fetchTopicOffsets(system.topics.names.executions);
    const total = offsets.reduce((sum, { high }) => sum + Number(high), 0);
    const group = `${system.topics.prefix}replay`;
    const replay = await system.start('fill-bridge', { KAFKA_EXECUTIONS_GROUP_ID: group });
    await waitFor('the replay to end', async () => (await system.topics.lagOf(group)) === 0);
    expect(await replay.metric(DUPLICATES)).toBe(total);
    expect(await replay.metric('tekil_fill_bridge_signals_total')).toBe(0);
    expect(await snapshot()).toEqual(before);
    await replay.stop();
  });

  test('a fill is booked soon after the fill-bridge was killed twice', async () => {
    const { clientOrderId, fill } = await acceptOrder({ quantity: '1' });
    await fillBridge.kill();
    // The second one is killed while its group still waits for the first.
    await system.start('fill-bridge', {}, 'test/support/crashing/killed-joining-fill-bridge.ts').then(
      (second) => second.kill(),
      (error: unknown) => {
        expect(String(error)).toContain('SIGKILL');
      },
    );
    fillBridge = await system.start('fill-bridge');
    await system.venue.report(fill('1', '1'));
    await orderIs(clientOrderId, { status: 'FILLED' });
  });

  test('a fill is booked once if the fill-bridge crashes between the signal and the commit', async () => {
    const { clientOrderId, fill } = await acceptOrder({ quantity: '3' });
    const group = system.env['KAFKA_EXECUTIONS_GROUP_ID']!;
    await fillBridge.stop();
    const crashing = await system.start('fill-bridge', {}, 'test/support/crashing/killed-fill-bridge.ts');
    await system.venue.report(fill('1', '3'));
    expect(await crashing.exited).toBe('SIGKILL');
    await orderIs(clientOrderId, { status: 'FILLED' });
    expect(await system.topics.lagOf(group)).toBe(1);
    // The other tests continue with this one.
    fillBridge = await system.start('fill-bridge');
    await waitFor('the duplicate to be committed', async () => (await system.topics.lagOf(group)) === 0);
    expect(await fillBridge.metric(DUPLICATES, { type: 'FILL' })).toBe(1);
    expect(await position()).toMatchObject({ quantity: '3', averagePrice: '1.1' });
  });
});
