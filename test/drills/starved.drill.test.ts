// runs: alone
import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { importSamples } from '../../src/db/trading/instruments';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { aBody, startSystem, SYMBOL, type ServiceName, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { idAtVenue } from '../torture/checker/judge';
import { startVenue, type RunningVenue } from '../torture/venue-side';

/** TEKIL_TEST_CHECKOUT can name another built checkout, whose processes then run. */
const CHECKOUT = process.env['TEKIL_TEST_CHECKOUT'] ?? packageRoot();

const SECONDS = { starved: 60, restart: 15, rest: 60 };
const BUSY_PROGRAMS = 12;
/** Tekil's defaults. Only the quotes may be older, because their feed is starved too. */
const DEFAULT_LIMITS = {
  API_ANSWER_DEADLINE_MS: '5000',
  DATABASE_CONNECT_TIMEOUT_MS: '2000',
  KAFKA_PUBLISH_TIMEOUT_MS: '1000',
  ORDER_ACCEPT_WINDOW_MS: '10000',
  TEMPORAL_RPC_TIMEOUT_MS: '3000',
};

/** The venue trades at 1.08, so both exits rest. */
const BRACKET = {
  entry: { type: 'market', timeInForce: 'gtc' },
  stopLoss: { stopPrice: '0.9' },
  takeProfit: { limitPrice: '1.3' },
};
const TWAP = { twap: { slices: 3, intervalSeconds: 10 } };
/** What arrives each second, whatever the answers are. */
const ARRIVALS = [BRACKET, BRACKET, BRACKET, TWAP, 'order', 'order', 'order'] as const;

const parts = new Lifecycle(silentLogger(), 60_000);
let system: TestSystem;
let venue: RunningVenue;

const start = (name: ServiceName) =>
  system.start(name, {}, relative(packageRoot(), join(CHECKOUT, 'dist', 'src', 'services', `${name}.js`)));

beforeAll(async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tekil-starved-'));
  parts.started('folder', () => rm(folder, { recursive: true }));
  venue = await startVenue({ protocol: 'rest', seed: 2, folder });
  parts.started('venue', venue.stop);
  await venue.endHabits();
  system = await startSystem({ services: ['quote-health'], env: DEFAULT_LIMITS });
  parts.started('system', () => system.stop());
  await importSamples(system.database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
  const adapter = await venue.startAdapter(system.env);
  parts.started('adapter', () => adapter.stop());
});
afterAll(() => parts.stop());

/** The programs end by themselves, also if the test is killed. */
function starveMachine(): void {
  const loop = `for (const end = Date.now() + ${SECONDS.starved * 1_000}; Date.now() < end; );`;
  for (let count = 0; count < BUSY_PROGRAMS; count += 1) spawn(process.execPath, ['-e', loop]);
}

/** Lists what is still in progress, what calls for a person, and where the venue's ledger differs from the books. */
async function findUnrest(): Promise<string[]> {
  const { rows } = await system.database.pool.query<{ what: string }>(`
    select concat_ws(' ', client_order_id, status, reasons[1]) as what from orders
    where status in ('PENDING_NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED', 'REJECTED') or reasons <> '{}'
    union all
    select group_id || ' has not ended' from order_groups where request ? 'twap' and status = 'OPEN'
    union all
    select distinct group_id || ' has to plan' from group_wakes where due_at < now() and cause <> 'workflow'
    union all
    select order_id || ' has no workflow' from venue_commands where lane = 'plans'`);
  return [...rows.map(({ what }) => what), ...(await compareWithLedger())];
}

/** The workflows of groups give way to all other work, so only a standstill fails. */
async function awaitGroupWorkflows(): Promise<void> {
  const count = async (): Promise<number> =>
    (await system.database.pool.query(`select from group_wakes where cause = 'workflow'`)).rows.length;
  for (let left = await count(); left > 0; left = await count())
    await waitFor(`one of ${left} changes to be shown`, async () => (await count()) < left);
}

async function compareWithLedger(): Promise<string[]> {
  const { rows } = await system.database.pool.query<
    Record<'account' | 'id' | 'status' | 'filled', string> & { mayBeUnsent: boolean }
  >(
    `select account_id as account, client_order_id as id, status, trim_scale(cumulative_quantity)::text as filled,
            group_role = 'slice' and status = 'CANCELLED' and cancel_requested_at is not null
              and cumulative_quantity = 0 as "mayBeUnsent"
     from orders`,
  );
  const { orders: ledger } = await venue.ledger();
  const orders = rows.map((row) => ({ ...row, atVenue: idAtVenue(`${row.account}/${row.id}`) }));
  const strangers = ledger.filter(({ id }) => !orders.some(({ atVenue }) => atVenue === id));
  const differences = orders.flatMap(({ id, status, filled, atVenue, mayBeUnsent }) => {
    const entries = ledger.filter((entry) => entry.id === atVenue);
    // A TWAP that ends cancels its last slice, also one that is still waiting to be sent.
    if (mayBeUnsent && entries.length === 0) return [];
    const found = entries.map((entry) => `${entry.status.replace('LIVE', 'NEW')} ${entry.traded}`).join();
    const wanted = ['REFUSED', 'EXPIRED'].includes(status) ? '' : `${status} ${filled}`;
    return found === wanted ? [] : [`${id} is ${status} ${filled}, and at the venue: ${found || 'unknown'}`];
  });
  const lackingExits = orders
    .filter(({ id, status }) => id.endsWith(':entry:1') && status === 'FILLED')
    .flatMap(({ id }) => ['sl', 'tp'].map((role) => id.replace('entry:1', `${role}:`)))
    .filter(
      (exit) => orders.filter(({ id, status }) => id.startsWith(exit) && status === 'NEW').length !== 1,
    );
  return [
    ...strangers.map(({ id }) => `only the venue has ${id}`),
    ...differences,
    ...lackingExits.map((exit) => `${exit} does not rest once`),
  ];
}

test('a minute after the machine was starved, Tekil is at rest and agrees with the venue', async () => {
  const [worker] = await Promise.all([start('order-worker'), start('order-api'), start('fill-bridge')]);
  const clients = await Promise.all(ARRIVALS.map(() => system.client()));
  const requests: Promise<unknown>[] = [];
  const arrive = async (phase: string, seconds: number): Promise<void> => {
    const startedAtMs = performance.now();
    for (let second = 1; second <= seconds; second += 1) {
      for (const [index, terms] of ARRIVALS.entries()) {
        const group = { groupId: `${phase}-${second}-${index}`, symbol: SYMBOL, side: 'buy', quantity: '3' };
        const request =
          terms === 'order'
            ? clients[index]!.submit(aBody({ timeInForce: 'gtc' }))
            : clients[index]!.request('POST', '/v1/order-groups', { ...group, ...terms });
        requests.push(request.catch(() => undefined));
      }
      await sleep(Math.max(0, startedAtMs + second * 1_000 - performance.now()));
    }
  };

  await arrive('before', 5);
  starveMachine();
  const restart = sleep(SECONDS.restart * 1_000)
    .then(() => worker.stop())
    .then(() => start('order-worker'));
  await arrive('starved', SECONDS.starved);
  const isAtRest = async (): Promise<boolean> => {
    await sleep(2_000);
    return (await findUnrest()).length === 0;
  };
  const rest = waitFor('rest', isAtRest, SECONDS.rest * 1_000).catch(() => false);
  await Promise.all([rest, restart, ...requests]);

  const unrest = await findUnrest();
  expect({ count: unrest.length, first: unrest.slice(0, 20) }).toEqual({ count: 0, first: [] });
  expect(await rest).toBe(true);
  const { rows: traded } = await system.database.pool.query(
    `select distinct group_role as role from orders where status = 'FILLED' and (group_id is null or group_id like 'starved-%')`,
  );
  expect(traded).toEqual(expect.arrayContaining([{ role: null }, { role: 'entry' }, { role: 'slice' }]));
  await waitFor('a new order to be accepted', async () => (await clients[0]!.submit(aBody())).status === 201);
  await awaitGroupWorkflows();
});
