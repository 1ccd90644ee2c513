import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Tekil } from '../../src/client/tekil';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { GroupBody } from '../../src/contracts/order-groups';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { findPublicationState } from '../../src/db/books';
import { wakeGroups } from '../../src/db/order-groups/wakes';
import { importInstruments } from '../../src/db/trading/instruments';
import { packageRoot } from '../../src/platform/package-root';
import { anInstrument } from '../money/funded-account';
import { backUp } from '../recovery/restores';
import { runTekilOf } from '../cluster/versions';
import { TESTER } from '../support/author';
import type { ServiceProcess } from '../support/service-process';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import { changeExitsTwice } from './restored-changes';

/** Only order-worker runs workflows here, so that a test can kill all of them. The test plays the venue, and judges by what that gets. */

let system: TestSystem;
let worker: ServiceProcess;
let temporal: OperatorClient;

beforeAll(async () => {
  const env = { ORDER_API_WORKER: 'off', WORKFLOW_TASK_TIMEOUT_MS: '2000', KAFKA_PUBLISH_TIMEOUT_MS: '5000' };
  system = await startSystem({ services: ['order-api', 'fill-bridge', 'quote-health'], env });
  [worker, temporal] = await Promise.all([system.start('order-worker'), temporalClient()]);
  await importInstruments(
    system.database.pool,
    [anInstrument(SYMBOL, { tickSize: '0.01', stopOrders: 'stop' })],
    TESTER,
  );
});
beforeEach(() => moveMarket(100));
afterAll(() => Promise.all([system.stop(), temporal.close()]));

async function moveMarket(price: number): Promise<void> {
  system.feed.setMode('heartbeats');
  system.feed.setPrice(SYMBOL, price);
  system.feed.snapshot();
  await waitFor('the quote', async () => {
    const response = await fetch(`${system.env['QUOTE_GATE_URL']}/v1/gate/${SYMBOL}`);
    return ((await response.json()) as { bid: number }).bid === system.feed.lastQuote(SYMBOL)!.bid;
  });
}

const BRACKET = {
  entry: { type: 'limit', limitPrice: '100', timeInForce: 'day' },
  stopLoss: { stopPrice: '95' },
  takeProfit: { limitPrice: '110' },
};

async function setup(parts: object) {
  const client = await system.client();
  const { accountId } = client;
  const groupId = randomUUID();
  const body = { groupId, symbol: SYMBOL, side: 'buy', quantity: '100', ...parts };
  const read = async () => (await client.request('GET', `/v1/order-groups/${groupId}`)).json as GroupBody;
  const got = (name: string, command: VenueCommand['command'] = 'NEW_ORDER', count = 1) =>
    system.venue.awaitCommand(`${groupId}:${name}`, command, count);
  const report = (
    { clientOrderId, side }: VenueCommand,
    type: ExecutionEvent['type'],
    more: Partial<ExecutionEvent> = {},
  ) =>
    system.venue.report({
      ...{ source: 'TEST', type, executionId: randomUUID(), accountId, clientOrderId, symbol: SYMBOL, side },
      ...{ executedAt: new Date().toISOString(), ...more },
    });
  return {
    client,
    groupId,
    workflowId: `group:${accountId}:${groupId}`,
    read,
    got,
    report,
    submit: () => client.request('POST', '/v1/order-groups', body),
    acknowledge: async (name: string) => report(await got(name), 'NEW'),
    fill: async (name: string, quantity?: string) => {
      const order = await got(name);
      await report(order, 'FILL', {
        quantity: quantity ?? order.quantity,
        price: order.limitPrice ?? order.stopPrice ?? '100',
      });
    },
    confirmReplacement: async (name: string, attempt: number) => {
      const command = await got(name, 'REPLACE', attempt);
      await report(command, 'REPLACED', { attempt });
      return command;
    },
    confirmCancel: async (name: string, cumulativeQuantity: string) =>
      report(await got(name, 'CANCEL'), 'CANCELLED', { cumulativeQuantity }),
    until: (part: Partial<GroupBody>) =>
      waitFor(JSON.stringify(part), async () => {
        const group = await read();
        expect(group).toMatchObject(part);
        return group;
      }),
    /** The orders that the venue has got. It drops a copy with the same content. */
    ledger: () => {
      const entered = system.venue.newOrders().filter((order) => order.accountId === accountId);
      const distinct = new Map(entered.map((order) => [JSON.stringify(order), order]));
      return [...distinct.values()]
        .map(({ clientOrderId, quantity }) => `${clientOrderId.slice(groupId.length + 1)} ${quantity}`)
        .toSorted();
    },
    /** Lets time pass for the group, and makes it plan. */
    pass: async (seconds: number) => {
      await system.database.pool.query(
        `with g as (update order_groups set accepted_at = accepted_at - $2 * interval '1 s' where account_id = $1 returning account_id)
         update orders set accepted_at = accepted_at - $2 * interval '1 s' where account_id in (select account_id from g)`,
        [accountId, seconds],
      );
      await wakeGroups(system.database.pool, [{ accountId, groupId }]);
    },
    position: async () => (await client.request('GET', `/v1/positions/${SYMBOL}`)).json,
  };
}

test('a bracket is placed once, whatever is repeated or killed, and its exits reduce each other', async () => {
  const group = await setup(BRACKET);
  const answers = await Promise.all(Array.from({ length: 5 }, group.submit));
  expect(new Set(answers.map(({ status, body }) => `${status} ${body}`)).size).toBe(1);
  await group.acknowledge('entry:1');
  // Otherwise the next worker could send the entry again, and die of that.
  await waitFor('the workflow of the entry to rest', async () => {
    const { accountId, orders } = await group.read();
    const { raw } = await temporal.client.workflow
      .getHandle(`order:${accountId}:${group.groupId}:entry:1`)
      .describe();
    return (
      orders[0]?.status === 'NEW' && raw.pendingWorkflowTask == null && raw.pendingActivities?.length === 0
    );
  });
  await worker.stop();
  // It dies after the stop is stored and claimed, before it is sent.
  const doomed = await system.start('order-worker', {}, 'test/support/crashing/killed-group-publisher.ts');
  await group.fill('entry:1');
  expect([await doomed.exited, (await group.read()).orders.length, group.ledger()]).toEqual([
    'SIGKILL',
    2,
    ['entry:1 100'],
  ]);
  worker = await system.start('order-worker');
  await group.acknowledge('sl:1');
  await group.fill('tp:1', '30');
  expect(await group.confirmReplacement('sl:1', 1)).toMatchObject({
    quantity: '70',
    type: 'stop',
    stopPrice: '95',
  });
  await group.until({ status: 'OPEN', openQuantity: '70', protectedQuantity: '70' });
  await group.fill('sl:1', '70');
  await group.confirmCancel('tp:1', '30');
  await group.until({ status: 'DONE', attention: null });
  expect(group.ledger()).toEqual(['entry:1 100', 'sl:1 100', 'tp:1 100']);
  expect(await group.position()).toMatchObject({ quantity: '0', realisedProfit: '-50' });
  const { workflow } = temporal.client;
  expect(
    await waitFor('the end of the workflow', () => workflow.getHandle(group.workflowId).result()),
  ).toContain('**DONE**');
  const child = workflow.getHandle(`order:${group.client.accountId}:${group.groupId}:tp:1`);
  expect(await child.result()).toMatchObject({ status: 'CANCELLED', cumulativeQuantity: '30' });
});

test('order-worker starts and stops while groups wait for their workflows', async () => {
  await worker.stop();
  const enough = new AbortController();
  const placing = (async () => {
    while (!enough.signal.aborted) await Promise.all([(await setup(BRACKET)).submit(), sleep(200)]);
  })();
  try {
    const slow = await system.start('order-worker', {}, 'test/support/crashing/slow-worker-changes.ts');
    await waitFor('the start of a workflow', () => slow.log().includes('a workflow is started'));
    await slow.stop();
    expect(await slow.exited).toBe(0);
  } finally {
    enough.abort();
    await placing;
    // The workflows of the next tests' groups would wait for all of these.
    await system.database.pool.query(`delete from group_wakes where cause = 'workflow'`);
    worker = await system.start('order-worker');
  }
});

test('a stop grows with its entry and trails the market, also if its workflow is terminated', async () => {
  const group = await setup({
    entry: BRACKET.entry,
    stopLoss: { stopPrice: '95', trailingDistance: '5', trailingStep: '1' },
  });
  await group.submit();
  await group.fill('entry:1', '10');
  await group.acknowledge('sl:1');
  await group.fill('entry:1', '20');
  await group.got('sl:1', 'REPLACE');
  await group.fill('entry:1', '70');
  await group.until({ openQuantity: '100', protectedQuantity: '10' });
  const replaced = [await group.confirmReplacement('sl:1', 1), await group.confirmReplacement('sl:1', 2)];
  for (const [index, price] of [102.38, 103.41].entries()) {
    if (index === 0)
      await waitFor('the workflow', () => temporal.client.workflow.getHandle(group.workflowId).terminate());
    await moveMarket(price);
    replaced.push(await group.confirmReplacement('sl:1', 3 + index));
  }
  expect(replaced.map(({ quantity, stopPrice }) => `${quantity} at ${stopPrice}`)).toEqual([
    '30 at 95',
    '100 at 95',
    '100 at 97.37',
    '100 at 98.4',
  ]);
  await group.client.submit({
    clientOrderId: `${group.groupId}:own`,
    symbol: SYMBOL,
    side: 'sell',
    quantity: '100',
    type: 'market',
    timeInForce: 'ioc',
  });
  await group.fill('own');
  await group.confirmCancel('sl:1', '0');
  await group.until({ status: 'DONE' });
  expect(group.ledger()).toEqual(['entry:1 100', 'own 100', 'sl:1 10']);
});

test('a TWAP places its next slice when its time has come', async () => {
  const group = await setup({ twap: { slices: 1_000, intervalSeconds: 1 }, quantity: '1000' });
  await group.submit();
  await group.fill('slice:1');
  await group.got('slice:2');
  await group.client.request('POST', `/v1/order-groups/${group.groupId}/cancel`);
  await group.confirmCancel('slice:2', '0');
  await group.until({ status: 'CANCELLED', filledQuantity: '1' });
});

test('a TWAP asks about a slice without a total, and places nothing after its cancel and a reset', async () => {
  const group = await setup({ twap: { slices: 10, intervalSeconds: 600 } });
  await group.submit();
  await group.report(await group.got('slice:1'), 'CANCELLED');
  const question = await group.got('slice:1', 'STATUS_REQUEST');
  await group.fill('slice:1', '4');
  await group.report(question, 'STATUS', { attempt: question.attempt, orderStatus: 'CANCELLED' });
  await waitFor('the answer', async () =>
    (await group.client.request('GET', `/v1/orders/${group.groupId}:slice:1/events`)).body.includes(
      'orderStatus',
    ),
  );
  await group.pass(600);
  await group.fill('slice:2');
  await group.until({ filledQuantity: '20' });
  await waitFor(
    'the cancel',
    async () =>
      (await group.client.request('POST', `/v1/order-groups/${group.groupId}/cancel`)).status === 200,
  );
  const handle = temporal.client.workflow.getHandle(group.workflowId);
  await waitFor('the end of the workflow', () => handle.result());
  await group.pass(600);
  await temporal.resetToFirstTask(group.workflowId);
  expect(await handle.result()).toContain('**CANCELLED**, filled 20');
  expect(group.ledger()).toEqual(['slice:1 10', 'slice:2 16']);
});

/** Closes 40 of a bracket's 100 with the client. The sale has a workflow before the venue answers. */
async function closeAPart(group: Awaited<ReturnType<typeof setup>>) {
  const { accountId, apiKey } = group.client;
  const tekil = new Tekil({ url: system.apiUrl, apiKey, timeoutMs: 120_000 });
  const close = () => tekil.closePosition(SYMBOL, { closeId: 'part', quantity: '40' });
  await group.submit();
  await group.fill('entry:1');
  await group.acknowledge('sl:1');
  await group.until({ protectedQuantity: '100' });
  const closing = close();
  expect((await group.confirmReplacement('sl:1', 1)).quantity).toBe('60');
  const sale = await system.venue.awaitCommand('close:part:1', 'NEW_ORDER', 1);
  const workflow = temporal.client.workflow.getHandle(`order:${accountId}:${sale.clientOrderId}`);
  await waitFor('the workflow of the sale', () => workflow.describe());
  await group.report(sale, 'FILL', { quantity: '40', price: '100' });
  const done = { close: { status: 'DONE', orders: [{ clientOrderId: 'close:part:1', status: 'FILLED' }] } };
  expect(await closing).toMatchObject(done);
  return {
    expectOneSale: async () => {
      expect(await close()).toMatchObject(done);
      await group.until({ protectedQuantity: '60' });
      expect(group.ledger()).toHaveLength(3);
    },
  };
}

test('groups and closes that a restore has removed come back with their answers, changes, cancels and orders', async () => {
  const { pool } = system.database;
  const twap = await setup({ twap: { slices: 4, intervalSeconds: 600 } });
  const cancelled = await setup({ twap: { slices: 4, intervalSeconds: 600 } });
  const bracket = await setup(BRACKET);
  const refused = await setup({ ...BRACKET, stopLoss: { stopPrice: '105' } });
  const groups = [twap, cancelled, bracket, refused];
  const stopped = await setup({ ...BRACKET, takeProfit: undefined });
  const changed = await setup({ ...BRACKET, takeProfit: undefined });
  const backup = await backUp(system.database);
  const closed = await closeAPart(stopped);
  const expectChanges = await changeExitsTwice(changed);
  const answerOf = (group: typeof twap) =>
    waitFor('an answer', async () => {
      const { status, body } = await group.submit();
      return status < 500 && body;
    });
  const first = await Promise.all(groups.map(answerOf));
  await Promise.all([twap.fill('slice:1'), cancelled.fill('slice:1'), bracket.fill('entry:1', '40')]);
  await bracket.acknowledge('sl:1');
  await bracket.acknowledge('tp:1');
  await Promise.all([
    twap.until({ filledQuantity: '25' }),
    waitFor('the workflow of the refused order', () =>
      temporal.client.workflow
        .getHandle(`order:${refused.client.accountId}:${refused.groupId}:entry:1`)
        .result(),
    ),
  ]);
  await waitFor(
    'the cancel',
    async () =>
      (await cancelled.client.request('POST', `/v1/order-groups/${cancelled.groupId}/cancel`)).status === 200,
  );

  await backup.restore();
  await backup.drop();
  await waitFor(
    'the loss to be noticed',
    async () => (await twap.submit()).json['code'] === 'ORDERS_MISSING',
  );
  expect(await runTekilOf(packageRoot(), system.env, 'recover')).toContain('done');
  expect((await findPublicationState(pool)).books).toBe('complete');

  expect(await Promise.all(groups.map(answerOf))).toEqual(first);
  await closed.expectOneSale();
  await expectChanges();
  await Promise.all([twap.until({ filledQuantity: '25' }), bracket.until({ protectedQuantity: '40' })]);
  await Promise.all([twap.pass(600), cancelled.pass(600), bracket.fill('entry:1', '60')]);
  await Promise.all([twap.got('slice:2'), bracket.confirmReplacement('sl:1', 1)]);
  await Promise.all([cancelled.until({ status: 'CANCELLED' }), bracket.until({ protectedQuantity: '100' })]);
  expect(groups.map(({ ledger }) => ledger())).toEqual([
    ['slice:1 25', 'slice:2 25'],
    ['slice:1 25'],
    ['entry:1 100', 'sl:1 40', 'tp:1 40'],
    [],
  ]);
});

test("a stop's lost fill is found, so that the client ends flat and not short", async () => {
  const group = await setup(BRACKET);
  const { accountId } = group.client;
  const stop = `${group.groupId}:sl:1`;
  await group.submit();
  await group.fill('entry:1');
  await group.acknowledge('sl:1');
  await group.acknowledge('tp:1');
  // The stop sells at the venue, which reports nothing.
  const venue = { position: 0, isTakeProfitLive: true };
  await group.pass(600);
  const serve = async (): Promise<void> => {
    const { attempt } = await waitFor('a check of the stop', () => system.venue.checks(stop)[0]);
    const answer = { source: 'TEST', type: 'CHECKED', accountId, clientOrderId: stop, attempt };
    await system.venue.report({ ...answer, orderStatus: 'FILLED', cumulativeQuantity: '100' } as never);
    await waitFor('the status request', async () => {
      await system.database.pool.query(`update order_checks set difference = difference || '{"sinceMs": 0}'`);
      return system.venue.commands(stop).includes('STATUS_REQUEST');
    });
    await group.fill('sl:1');
    await group.confirmCancel('tp:1', '0');
    venue.isTakeProfitLive = false;
  };
  // Whatever Tekil has done by then, the market reaches the take profit.
  const failure = await serve().catch((error: unknown) => error);
  if (venue.isTakeProfitLive) venue.position -= 100;
  expect([venue.position, failure]).toEqual([0, undefined]);
  await group.until({ status: 'DONE', attention: null });
  expect(await group.position()).toMatchObject({ quantity: '0', realisedProfit: '-500' });
});
