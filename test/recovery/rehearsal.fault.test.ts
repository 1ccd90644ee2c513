import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { publishedEvent } from '../../src/contracts/published';
import { revokeApiKey } from '../../src/db/operators/api-keys';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { countMessages } from '../../src/kafka/topic-reader';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { addressOf } from '../../src/platform/pin';
import { TESTER } from '../support/author';
import { freeTestPort } from '../support/ports';
import { startService } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { backUp, filledBy } from './restores';

const lifecycle = new Lifecycle(silentLogger(), 60_000);
let system: TestSystem;
let client: ApiClient;
beforeAll(async () => {
  system = await startSystem({ services: ['order-api', 'order-worker', 'fill-bridge', 'quote-health'] });
  lifecycle.started('system', () => system.stop());
  client = await system.client();
});
afterAll(() => lifecycle.stop());

/** Starts the simulated venue with its journal in Tekil's database, as `tekil start` does. Returns how to stop it. */
async function startVenue(price: string): Promise<() => Promise<void>> {
  const venue = await startService('dist/src/services/simulated-venue.js', {
    ...system.env,
    VENUE_GROUP_ID: `venue-${client.accountId}`,
    VENUE_CONTROL_PORT: String(await freeTestPort()),
    QUOTE_FEED_PORT: String(await freeTestPort('udp')),
    SIMULATED_FEED_PRICES: `EURUSD=${price}`,
  });
  lifecycle.started('venue', () => venue.stop());
  return () => venue.stop();
}

/** Runs the commands that docs/backup.md names for a restored PostgreSQL, and returns what they print. */
async function followManual(): Promise<string> {
  const manual = readFileSync(join(packageRoot(), 'docs/backup.md'), 'utf8');
  const steps = manual.split('### PostgreSQL was restored from a backup')[1]!.split('\n#')[0]!;
  const address = addressOf(system.database.url);
  let output = '';
  for (const [, words] of steps.replace('HOST:PORT/DATABASE', address).matchAll(/`tekil ([^`]+)`/g)) {
    const env = { PATH: process.env['PATH'], ...system.env, TEMPORAL_SCHEDULE_PREFIX: system.taskQueue };
    output += (
      await promisify(execFile)(
        process.execPath,
        [join(packageRoot(), 'dist/src/cli/main.js'), ...words!.split(' ')],
        { env },
      )
    ).stdout;
  }
  return output;
}

const until = (id: string, view: object) =>
  waitFor(`${id} to be ${JSON.stringify(view)}`, async () => {
    expect((await client.request('GET', `/v1/orders/${id}`)).json).toMatchObject(view);
    return true;
  });

async function buy(clientOrderId: string, limitPrice: string, status: string): Promise<void> {
  await waitFor(
    'the order',
    async () =>
      (await client.submit(aBody({ clientOrderId, type: 'limit', limitPrice, timeInForce: 'gtc' })))
        .status === 201,
  );
  await until(clientOrderId, { status });
}

async function replace(id: string, limitPrice: string, status: string): Promise<void> {
  await client.request('POST', `/v1/orders/${id}/replace`, { replaceId: 'r', limitPrice });
  await until(id, { limitPrice, status });
}

const untilNone = (rows: string) =>
  waitFor(`no ${rows}`, async () => (await system.database.pool.query(`select from ${rows}`)).rowCount === 0);

async function untilPublished(): Promise<void> {
  await untilNone('order_events, event_publication where number is null or number > last_number');
  await untilNone('audit_log where not is_published');
}

test('a restore that is rehearsed with the simulated venue ends as if nothing was lost', async () => {
  const { pool } = system.database;
  const [halted, revoked] = [await system.client(), await system.client()];
  let stopVenue = await startVenue('1.08');
  for (const id of ['filled-later', 'cancelled-later']) await buy(id, '0.5', 'NEW');
  await stopVenue();
  // An order from long before the backup.
  for (const [table, column] of [
    ['orders', 'accepted_at'],
    ['idempotency_keys', 'created_at'],
  ])
    await pool.query(
      `update ${table} set ${column} = now() - interval '1 hour' where client_order_id = 'filled-later'`,
    );
  const backup = await backUp(system.database);
  lifecycle.started('backup', backup.drop);
  stopVenue = await startVenue('1.08');

  await buy('filled', '1.2', 'FILLED');
  await buy('resting', '0.35', 'NEW');
  await buy('filled-afterwards', '0.5', 'NEW');
  await replace('filled-later', '1.2', 'FILLED');
  await client.request('POST', '/v1/orders/cancelled-later/cancel');
  await until('cancelled-later', { status: 'CANCELLED' });
  await applyRuleChange(pool, { accountId: halted.accountId, state: 'HALTED', reason: 'margin call' }, 'ann');
  await revokeApiKey(pool, revoked.apiKey.split('_')[1]!, TESTER);
  await proposeAdjustment(
    pool,
    {
      id: 'fee',
      accountId: client.accountId,
      symbol: 'EURUSD',
      kind: 'FEE',
      quantity: '-1',
      reason: 'a fee',
    },
    'ann',
  );
  await decideAdjustment(pool, { id: 'fee', isBooked: true, ...TESTER });
  await untilPublished();

  await stopVenue();
  await backup.restore();
  const body = aBody();
  const answers = [halted, revoked].map((each) =>
    waitFor(
      'a final answer',
      async () => {
        const { status, json } = await each.submit(body);
        return status < 500 && json;
      },
      300_000,
    ),
  );
  // At this price, a venue that had forgotten the ends of the first two orders would fill them.
  await startVenue('0.42');
  const output = await followManual();
  expect(output).toContain('forgotten it: book adjustment fee');
  expect(output).toContain('lost actions still waiting: 0');
  expect(await Promise.all(answers)).toMatchObject([{ code: 'TRADING_HALTED' }, { status: 401 }]);

  for (const id of ['filled-afterwards', 'filled', 'filled-later'])
    await until(id, { status: 'FILLED', cumulativeQuantity: '10', attention: null });
  await until('resting', { status: 'NEW', attention: null });
  await client.request('POST', '/v1/orders/resting/cancel');
  for (const id of ['resting', 'cancelled-later'])
    await until(id, { status: 'CANCELLED', cumulativeQuantity: '0', attention: null });
  expect((await client.request('GET', '/v1/positions/EURUSD')).json).toMatchObject({ quantity: '29' });
  // The venue would work these again after its next start.
  const journal = `venue_${client.accountId.replace('-', '_')}`;
  await untilNone(`${journal}.orders join ${journal}.commands using (id) where is_open`);
  expect((await pool.query('select detail from quarantined_events')).rows).toEqual([]);
  await untilPublished();
  const { admin, names } = system.topics;
  const messages = await system.topics.read(names.orderEvents, await countMessages(admin, names.orderEvents));
  expect(filledBy(messages.map(({ value }) => publishedEvent.parse(JSON.parse(String(value)))))).toBe(30);
}, 500_000);
