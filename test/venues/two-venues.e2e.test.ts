import { createServer } from 'node:http';
import { loadConfig } from '../../src/config/config';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { checkCommand } from '../../src/contracts/order-check';
import { venueCommand } from '../../src/contracts/venue-command';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { changeVenue, listVenues } from '../../src/db/venues/venues';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { readTail } from '../../src/kafka/topic-reader';
import { topicNames, venueTopics } from '../../src/kafka/topics';
import { serve } from '../../src/platform/http-server';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { readStatus } from '../../src/services/shared/status';
import { aMessage, anAcknowledgement, anEvent } from '../support/execution-events';
import { finalAnswer } from '../orders/final-answer';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiAnswer, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { createTestVenue, type TestVenue } from './test-venue';
import { waitFor } from '../support/wait-for';
import { bootstrapVenues } from '../torture/two-venues';

type Body = ReturnType<typeof aBody>;

const lifecycle = new Lifecycle(silentLogger(), 60_000);
let system: TestSystem;
let worker: ServiceProcess;
let temporal: OperatorClient;
let main: TestVenue;
let b: TestVenue;
let client: ApiClient;
let isMainReady = true;
/** An order from the time when `main` was the only venue. */
let early: { readonly client: ApiClient; readonly body: Body; readonly answer: ApiAnswer };

beforeAll(async () => {
  const server = createServer((_, response) => response.writeHead(isMainReady ? 200 : 503).end());
  const readiness = await serve(server, { host: '127.0.0.1', port: 0 });
  lifecycle.started('readiness', () => readiness.close());
  system = await startSystem({
    services: ['order-api', 'quote-health', 'fill-bridge'],
    env: {
      VENUES: 'b',
      VENUE_HEALTH_URLS: `main=http://127.0.0.1:${readiness.port}`,
      ORDER_API_WORKER: 'off',
      VENUE_ANSWER_TIMEOUT_MS: '3000',
      ORDER_SEND_WINDOW_MS: '120000',
    },
  });
  lifecycle.started('system', () => system.stop());
  [worker, temporal, client] = await Promise.all([
    system.start('order-worker'),
    temporalClient(),
    system.client(),
  ]);
  lifecycle.started('temporal', temporal.close);
  const body = aBody();
  early = { client, body, answer: await finalAnswer(client, body) };
  await bootstrapVenues(system);

  const prefix = `${system.topics.prefix}b.`;
  const names = topicNames(prefix);
  const producer = createAcknowledgedProducer(system.topics.kafka, 20_000);
  const publishEvents = (events: readonly ExecutionEvent[]) =>
    producer.send(
      names.executions,
      events.map((event) => aMessage(event)),
    );
  [main, b] = [system.venue, await createTestVenue({ ...system.topics, prefix, names, publishEvents })];
  lifecycle.started('b', () => b.close().then(() => producer.close()));
});
afterAll(() => lifecycle.stop());
beforeEach(async () => {
  client = await system.client();
  await list('main', 'b');
  await setHealth('up');
});

const list = (...venues: string[]) =>
  applyRuleChange(system.database.pool, { venues, reason: 'a test' }, 'ann');
const about = ({ clientOrderId }: Body) => ({
  accountId: client.accountId,
  clientOrderId,
  executionId: clientOrderId,
});
const read = async (path: string) => (await client.request('GET', `/v1/${path}`)).json;
const cancel = ({ clientOrderId }: Body) => client.request('POST', `/v1/orders/${clientOrderId}/cancel`);
const awaitStatus = ({ clientOrderId }: Body, status: string) =>
  waitFor(status, async () => (await read(`orders/${clientOrderId}`))['status'] === status);

async function setHealth(health: 'up' | 'down'): Promise<void> {
  isMainReady = health === 'up';
  await waitFor(
    `main to be ${health}`,
    async () => (await listVenues(system.database.pool))[0]?.health === health,
  );
}

/** Reads a venue's topic to its end, with the strict schema of adapters. */
async function commandsAt(venue: string, { clientOrderId }: Body): Promise<string[]> {
  const found = new Set<string>();
  await readTail(
    system.topics.kafka,
    venueTopics(system.topics.prefix, venue).venueCommands,
    10_000,
    (messages) => {
      const commands = messages.map(({ value }) =>
        venueCommand.or(checkCommand).parse(JSON.parse(String(value))),
      );
      for (const each of commands)
        if (each.clientOrderId === clientOrderId && each.command !== 'CHECK') found.add(each.command);
    },
  );
  return [...found].toSorted();
}

test('an order from before the second venue keeps its answer, and is cancelled at main', async () => {
  ({ client } = early);
  await list('b');
  expect(early.answer.json).not.toHaveProperty('venue');
  expect((await client.submit(early.body)).body).toBe(early.answer.body);
  await cancel(early.body);
  await main.awaitCommand(early.body.clientOrderId, 'CANCEL');
  expect(await commandsAt('b', early.body)).toEqual([]);
});

test('an order that is sent five times trades once, at one venue', async () => {
  const body = aBody();
  const answers = await Promise.all(Array.from({ length: 5 }, () => finalAnswer(client, body)));
  expect(new Set(answers.map((answer) => answer.body)).size).toBe(1);
  await main.awaitCommand(body.clientOrderId, 'NEW_ORDER');
  await main.report(anEvent({ ...about(body), quantity: '10' }));
  await awaitStatus(body, 'FILLED');
  expect([(await read('positions/EURUSD'))['quantity'], await commandsAt('b', body)]).toEqual(['10', []]);
});

test('a silent venue keeps its order, while new ones fail over and operators see why', async () => {
  const body = aBody({ quantity: '100' });
  await finalAnswer(client, body);
  await setHealth('down');
  await awaitStatus(body, 'UNACKNOWLEDGED');
  await main.awaitCommand(body.clientOrderId, 'STATUS_REQUEST');
  expect((await finalAnswer(client, aBody())).json).toMatchObject({ venue: 'b', routedBy: 'failover' });
  expect(await worker.metric('tekil_venue_up', { venue: 'main' })).toBe(0);
  // Only order-worker needs the addresses.
  const config = loadConfig({ ...system.env, VENUE_HEALTH_URLS: undefined });
  await waitFor('the status to say it', async () =>
    (await readStatus(config, 0)).some(({ state, detail }) => `${state} ${detail}` === 'FAILED main is down'),
  );
  await main.report(anEvent({ ...about(body), quantity: '100' }));
  await awaitStatus(body, 'FILLED');
  expect([(await read('positions/EURUSD'))['quantity'], await commandsAt('b', body)]).toEqual(['100', []]);
});

test('the status does not blame PostgreSQL if VENUES lacks a venue', async () => {
  const lines = await readStatus(loadConfig({ ...system.env, VENUES: undefined }), 0);
  expect(lines.filter(({ detail }) => detail.includes('VENUES must contain b'))).toMatchObject([
    { state: 'FAILED', name: 'venues' },
  ]);
});

test('the status calls what is missing unsafe, and the replicas only unless they were chosen', async () => {
  const linesOf = async (KAFKA_REPLICATION_FACTOR?: string): Promise<string> => {
    const lines = await readStatus(loadConfig({ ...system.env, KAFKA_REPLICATION_FACTOR }), 0);
    return lines.map(({ state, name, detail }) => `${state} ${name}: ${detail}`).join('\n');
  };
  await waitFor('all checks to answer', async () => {
    const [chosen, undecided] = [await linesOf('1'), await linesOf()];
    expect(chosen).toMatch(/^note Kafka: KAFKA_REPLICATION_FACTOR is 1/m);
    expect(chosen).not.toContain('only 1 replica');
    expect(undecided).toMatch(/^UNSAFE Kafka: only 1 replica/m);
    expect(chosen).toMatch(/^UNSAFE processes: these connect as the database's owner.*order-api/m);
    expect(chosen).toMatch(/^UNSAFE adapter: none is known for b;/m);
    expect(chosen).toMatch(/^UNSAFE pin: /m);
    return true;
  });
});

test('all commands of an order go to its venue, after a reset and from a new workflow, also while it is halted', async () => {
  const body = aBody({ venue: 'b', type: 'limit', limitPrice: '1.07' });
  const { clientOrderId } = body;
  const workflowId = `order:${client.accountId}:${clientOrderId}`;
  const operator = await system.client('desk', 'operator');
  const setState = (state: 'HALTED' | 'ACTIVE') =>
    changeVenue(system.database.pool, 'b', { state, reason: 'a test' }, 'ann');
  await finalAnswer(client, body);
  await b.report(anAcknowledgement({ ...about(body), source: 'B' }));
  await awaitStatus(body, 'NEW');
  await setState('HALTED');
  await temporal.resetToFirstTask(workflowId);
  await client.request('POST', `/v1/orders/${clientOrderId}/replace`, { replaceId: 'less', quantity: '5' });
  await b.awaitCommand(clientOrderId, 'REPLACE');
  await operator.request('POST', `/v1/operator/orders/${client.accountId}/${clientOrderId}/ask`, {
    reason: 'a test',
  });
  await b.awaitCommand(clientOrderId, 'STATUS_REQUEST');
  await temporal.client.workflow.getHandle(workflowId).terminate();
  const other = aBody();
  await finalAnswer(client, other);
  await operator.request('POST', '/v1/operator/cancel-all', {
    accountId: client.accountId,
    venue: 'b',
    reason: 'a test',
  });
  await b.awaitCommand(clientOrderId, 'CANCEL');
  await setState('ACTIVE');
  expect(await commandsAt('b', body)).toEqual(['CANCEL', 'NEW_ORDER', 'REPLACE', 'STATUS_REQUEST']);
  expect(await commandsAt('main', body)).toEqual([]);
  expect(await commandsAt('main', other)).not.toContain('CANCEL');
});

test('reports on the topic of another venue are quarantined, and the same one from the right venue counts', async () => {
  const body = aBody();
  await finalAnswer(client, body);
  await main.report(anAcknowledgement(about(body)));
  await awaitStatus(body, 'NEW');
  const cancelled = anAcknowledgement({ ...about(body), type: 'CANCELLED' });
  await b.report(cancelled, { ...cancelled, source: 'B' }, { ...cancelled, source: 'tekil-operator' });
  const reasons = await waitFor('the quarantine', async () => {
    const rows = await listSetAside(system.database.pool, {
      accountId: client.accountId,
      decided: false,
      limit: 9,
    });
    return rows.length === 3 && rows.map(({ source, reason }) => `${source} ${reason}`).toSorted();
  });
  expect(reasons).toEqual(['B wrong_order', 'SIM malformed', 'tekil-operator malformed']);
  expect(await read(`orders/${body.clientOrderId}`)).toMatchObject({ status: 'NEW' });
  await main.report(cancelled);
  await awaitStatus(body, 'CANCELLED');
});

test('an order whose worker dies between commit and publishing goes to its venue, although that is down by then', async () => {
  await worker.stop();
  const killed = await system.start(
    'order-worker',
    { TEKIL_TEST_KILL_POINT: 'acceptOrder:after' },
    'test/support/crashing/killed-order-worker.ts',
  );
  const body = aBody();
  expect((await finalAnswer(client, body)).json).toMatchObject({ venue: 'main' });
  expect([await killed.exited, await commandsAt('main', body)]).toEqual(['SIGKILL', []]);
  isMainReady = false;
  await system.database.pool.query(`update venues set is_up = false, checked_at = now() where name = 'main'`);
  worker = await system.start('order-worker');
  await main.awaitCommand(body.clientOrderId, 'NEW_ORDER');
  expect(await commandsAt('b', body)).toEqual([]);
});
