// runs: system
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { aGroupId, createAdapterStage, type AdapterStage } from '../venues/kit-adapters';
import { aCommand, anIdentifiedCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';
import { offeredFile } from './records';
import { STORED_RELEASES, storeJournal } from './stored';

const JOURNAL = 'adapter-journal.sql';
const RELEASES = STORED_RELEASES.filter((release) => existsSync(join(__dirname, release, 'stored', JOURNAL)));
const idOf = (clientOrderId: string) => anIdentifiedCommand({ clientOrderId }).id;

let stage: AdapterStage;
beforeEach(async () => {
  stage = await createAdapterStage();
});
afterEach(() => stage.close());

/** Starts the example adapter on the release's journal, with a venue that knows no order and has no events. Returns the requests. */
async function startReleasedAdapter(release: string, groupId: string): Promise<string[]> {
  const connection = await stage.database.pool.connect();
  await storeJournal(connection, release, groupId, JOURNAL);
  connection.release(true);
  const requests: string[] = [];
  const venue = createServer(({ method, url = '' }, response) => {
    requests.push(`${method} ${url}`);
    if (method !== 'GET') response.end('{}');
    else if (!url.startsWith('/events')) response.writeHead(404).end('{"code":"UNKNOWN_ORDER"}');
  }).listen(0, '127.0.0.1');
  await once(venue, 'listening');
  // Only the names differ, because tests share the broker.
  const program = readFileSync(offeredFile('rest-adapter.mjs'), 'utf8').replace(
    /\$\{topicPrefix\}acme-adapter/,
    groupId,
  );
  const adapter = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: packageRoot(),
    env: {
      ACME_URL: `http://127.0.0.1:${(venue.address() as AddressInfo).port}`,
      DATABASE_URL: stage.database.url,
      KAFKA_BROKERS: stage.topics.brokers.join(','),
      KAFKA_TOPIC_PREFIX: stage.topics.prefix,
    },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(adapter, 'exit');
  stage.atEnd(async () => {
    adapter.kill('SIGKILL');
    await ended;
    venue.close().closeAllConnections();
  });
  return requests;
}

test.each(RELEASES)('the example adapter continues on its journal of release %s', async (release) => {
  const groupId = aGroupId();
  const requests = await startReleasedAdapter(release, groupId);
  await stage.awaitPublished({ type: 'FILL', executionId: 'F-unpublished' });
  await waitFor('the first requests', () => new Set(requests).size >= 3);
  await stage.publish(
    ...['unanswered', 'resting', 'filled', 'new'].map((clientOrderId) => aCommand({ clientOrderId })),
    ...['unanswered', 'filled'].map((clientOrderId) =>
      aCommand({ clientOrderId, command: 'STATUS_REQUEST' }),
    ),
  );
  await stage.awaitPublished({ clientOrderId: 'filled', orderStatus: 'FILLED' });
  const aboutOrders = () => requests.filter((request) => request !== 'GET /events?after=10');
  await waitFor('all requests', () => aboutOrders().length >= 5);
  expect(aboutOrders().toSorted()).toEqual([
    `DELETE /orders/${idOf('being-cancelled')}`,
    `GET /orders/${idOf('filled')}`,
    `GET /orders/${idOf('unanswered')}`,
    `GET /orders/${idOf('unanswered')}`,
    'POST /orders',
  ]);
  expect(stage.published({ clientOrderId: 'unanswered' })).toEqual([]);
  const { rows } = await stage.database.pool.query(`
    select array(select client_order_id from ${groupId}.orders where not is_open order by 1) as ended, not is_migrated as prunes
    from ${groupId}.progress`);
  expect(rows).toEqual([{ ended: ['filled', 'unpublished'], prunes: release !== '0.3.0' }]);
});
