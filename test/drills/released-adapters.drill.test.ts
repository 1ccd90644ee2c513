import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { buildRelease, runTekilOf } from '../cluster/versions';
import { finalAnswer } from '../support/final-answer';
import { copyFiles, startOwnServer, type OwnServer } from '../support/own-server';
import { freeTestPort } from '../support/ports';
import { startService } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { bootstrapVenues } from '../torture/two-venues';

/** Two venues whose adapters are the simulated venue of a release that knows only one. */

type Body = ReturnType<typeof aBody>;

const lifecycle = new Lifecycle(silentLogger(), 60_000);
const controlPorts: number[] = [];
let postgres: OwnServer;
let temporal: OwnServer;
let system: TestSystem;
let client: ApiClient;

beforeAll(async () => {
  const adapter = relative(packageRoot(), join(await buildRelease(), 'dist/src/services/simulated-venue.js'));
  const journals = await createEmptyDatabase();
  lifecycle.started('journals', () => journals.drop());
  [postgres, temporal] = await Promise.all([startOwnServer('postgresql'), startOwnServer('temporal')]);
  lifecycle.started('postgres', () => postgres.stop());
  lifecycle.started('temporal', () => temporal.stop());
  system = await startSystem({
    services: ['order-api', 'order-worker', 'quote-health', 'fill-bridge'],
    env: { VENUES: 'b' },
  });
  lifecycle.started('system', () => system.stop());
  await bootstrapVenues(system);
  await applyRuleChange(system.database.pool, { venues: ['main', 'b'], reason: 'a test' }, 'ann');
  const { prefix, brokers } = system.topics;
  for (const [source, topicPrefix] of Object.entries({ MAIN: prefix, B: `${prefix}b.` })) {
    controlPorts.push(await freeTestPort());
    const service = await startService(adapter, {
      DATABASE_URL: journals.url,
      KAFKA_BROKERS: brokers.join(','),
      KAFKA_PARTITIONS: '3',
      KAFKA_TOPIC_PREFIX: topicPrefix,
      QUOTE_FEED_PORT: String(await freeTestPort('udp')),
      TEMPORAL_ADDRESS: system.env['TEMPORAL_ADDRESS']!,
      VENUE_CONTROL_PORT: String(controlPorts.at(-1)),
      VENUE_GROUP_ID: `${topicPrefix}adapter`,
      VENUE_SOURCE: source,
    });
    lifecycle.started(source, () => service.stop());
  }
}, 900_000);
afterAll(() => lifecycle.stop());
beforeEach(async () => {
  client = await system.client();
});

const read = async (path: string) => (await client.request('GET', `/v1/${path}`)).json;
const awaitStatus = ({ clientOrderId }: Body, status: string) =>
  waitFor(status, async () => (await read(`orders/${clientOrderId}`))['status'] === status);

async function trade(body: Body): Promise<void> {
  await finalAnswer(client, body);
  await awaitStatus(body, 'FILLED');
}

/** The quantities at `main` and at `b`. */
async function held(): Promise<string[]> {
  const { venues } = (await read('positions/EURUSD/venues')) as { venues: { quantity: string }[] };
  return venues.map(({ quantity }) => quantity);
}

/** The commands that `main` and `b` have received for the account, by their own records. */
function received(): Promise<string[][]> {
  return Promise.all(
    controlPorts.map(async (port) => {
      const response = await fetch(`http://127.0.0.1:${port}/v1/commands?accountId=${client.accountId}`);
      const { commands } = (await response.json()) as { commands: { command: { command: string } }[] };
      return commands.map(({ command }) => command.command).filter((command) => command !== 'STATUS_REQUEST');
    }),
  );
}

test('an order that is sent five times trades once, at one venue', async () => {
  const body = aBody();
  await Promise.all(Array.from({ length: 5 }, () => trade(body)));
  expect(await held()).toEqual(['10', '0']);
  expect(await received()).toEqual([['NEW_ORDER'], []]);
});

test('two sells at once close the position at each venue', async () => {
  for (const venue of ['main', 'b']) await trade(aBody({ quantity: '50', venue }));
  expect(await held()).toEqual(['50', '50']);
  await Promise.all([1, 2].map(() => trade(aBody({ quantity: '50', side: 'sell' }))));
  expect(await held()).toEqual(['0', '0']);
  expect((await received()).map(({ length }) => length)).toEqual([2, 2]);
});

test('an order that both PostgreSQL and Temporal have lost keeps its answer, and is cancelled at its venue', async () => {
  const backup = mkdtempSync(join(tmpdir(), 'tekil-backup-'));
  await postgres.change((files) => {
    copyFiles(files, join(backup, 'files'));
  });
  const body = aBody({ venue: 'b', type: 'limit', limitPrice: '0.5' });
  const first = await finalAnswer(client, body);
  await awaitStatus(body, 'NEW');
  // Only the event has the time in the answer.
  const events = await system.topics.listen(system.topics.names.orderEvents);
  await waitFor('the event', () =>
    events.messages.some(({ key }) => String(key).endsWith(body.clientOrderId)),
  );
  await events.stop();
  await postgres.change(async (files) => {
    await temporal.change((histories) => {
      rmSync(histories, { recursive: true });
    });
    rmSync(files, { recursive: true });
    copyFiles(join(backup, 'files'), files);
  });
  rmSync(backup, { recursive: true });
  expect(await runTekilOf(packageRoot(), system.env, 'recover')).toContain('done');
  expect((await finalAnswer(client, body)).body).toBe(first.body);
  await client.request('POST', `/v1/orders/${body.clientOrderId}/cancel`);
  await awaitStatus(body, 'CANCELLED');
  expect(await received()).toEqual([[], ['NEW_ORDER', 'CANCEL']]);
}, 500_000);
