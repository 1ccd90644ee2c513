import { Client } from 'pg';
import { registerTrading } from '../../src/cli/trading';
import { createPool, type Pool } from '../../src/db/pool';
import { reasonInDetail } from '../../src/domain/outage-detail';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { Probe, probeOnce } from '../../src/platform/probe/probe';
import { showProbeIn } from '../../src/platform/probe/show-result';
import { checkProbe, startProbe } from '../../src/platform/probe/watch';
import { counted } from '../support/counted';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { freeTestPort } from '../support/ports';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const timeoutMs = 20_000;
let database: TestDatabase;
let api: HttpApi;
/** Leads to a role without any grant. */
let url: URL;
const cleanUps: (() => Promise<unknown>)[] = [];

beforeAll(async () => {
  database = await createTestDatabase();
  api = await startHttpApi({}, database);
  url = new URL(database.url);
  Object.assign(url, { username: url.pathname.slice(1), password: 'first' });
  await database.pool.query(`grant connect on database ${url.username} to public`);
});
beforeEach(() => database.pool.query(`create role ${url.username} login password 'first'`));
afterEach(async () => {
  jest.restoreAllMocks();
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  await database.pool.query(`drop role ${url.username}`);
});
afterAll(() => api.stop());

const look = (connectionString = url.href) => probeOnce({ connectionString, timeoutMs });

function openProbe(connectionString = url.href): Probe {
  const probe = new Probe({ connectionString, timeoutMs, process: 'acme_adapter@host' });
  cleanUps.push(() => probe.close());
  return probe;
}

function openPool(connectionString: string): Pool {
  const limits = { size: 1, statementTimeoutMs: timeoutMs, connectTimeoutMs: timeoutMs };
  const pool = createPool({ connectionString, applicationName: 'tekil test', ...limits }, silentLogger());
  cleanUps.push(() => pool.end());
  return pool;
}

/** Leaves a transaction open. */
async function hold(statement: string, application = 'psql') {
  const client = new Client({ connectionString: database.url, application_name: application });
  await client.connect();
  cleanUps.push(() => client.end());
  const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as pid');
  await client.query(`begin; ${statement}`);
  return { client, name: `process ${rows[0]?.pid} (${application}, user ${client.user})` };
}

async function untilWaiting(count: number): Promise<void> {
  const text = `
    select from pg_locks join pg_stat_activity using (pid)
    where datname = current_database() and waitstart < now() - interval '600 ms'`;
  await waitFor('a long wait', async () => (await database.pool.query(text)).rowCount === count);
}

const cancelWaits = () =>
  database.pool.query(
    `select pg_cancel_backend(pid) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`,
  );

test.each([
  ["password 'rotated'", 'password'],
  ['nologin', 'password'],
  ['connection limit 0', 'connections'],
  ['set default_transaction_read_only = on', 'read_only'],
])('a role that gets %s fails with the cause %s', async (change, cause) => {
  expect((await look()).fault).toBeUndefined();
  await database.pool.query(`alter role ${url.username} ${change}`);
  const metrics = createMetrics();
  cleanUps.push(startProbe(openPool(url.href), 'test', silentLogger(), showProbeIn(metrics)).stop);
  await waitFor('a result', async () => 'other' in (await counted(metrics.probeFailing)));
  expect(Object.entries(await counted(metrics.probeFailing)).filter(([, value]) => value !== 0)).toEqual([
    [cause, 1],
  ]);
});

test('a closed port and a missing certificate are told apart', async () => {
  const closed = await look(`postgres://nobody@127.0.0.1:${await freeTestPort()}/none`);
  const missing = await look(`${url.href}?sslmode=verify-full&sslrootcert=${__dirname}/missing.pem`);
  expect([closed.fault?.cause, missing.fault?.cause]).toEqual(['unreachable', 'certificate']);
});

test.each([
  [3_600_000, 'ahead of'],
  [-3_600_000, 'behind'],
])('others see a clock that is off by %i ms, until it is right again', async (offsetMs, direction) => {
  const probe = openProbe();
  const { now } = Date;
  const clock = jest.spyOn(Date, 'now').mockImplementation(() => now() + offsetMs);
  await probe.run();
  clock.mockRestore();
  expect((await checkProbe(database.pool)).detail).toMatch(
    new RegExp(`^clock: acme_adapter@host is 3[56]\\d\\d s ${direction} PostgreSQL$`),
  );
  await probe.run();
  await waitFor('the notice to go', async () => (await checkProbe(database.pool)).state === 'ok');
});

test('others see a full disk that only a statement has met, until a minute later', async () => {
  const address = `${url.href}?sslmode=disable`;
  await expect(openPool(address).query('do $$ begin raise disk_full; end $$')).rejects.toThrow('disk_full');
  const probe = openProbe(address);
  expect([(await probe.run()).fault?.cause, (await look()).fault?.cause]).toEqual(['disk_full', 'disk_full']);
  const now = performance.now.bind(performance);
  jest.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
  await waitFor('the fault to go', async () => (await probe.run()).fault === undefined);
});

test('the head of a queue is named until its transaction ends, also between two waits', async () => {
  const lock = 'select pg_advisory_xact_lock(1)';
  const { client, name } = await hold(lock);
  const probe = openProbe();
  expect((await probe.run()).fault).toBeUndefined();
  const waits = Promise.allSettled([database.pool.query(lock), database.pool.query(lock)]);
  await untilWaiting(2);
  expect((await probe.run()).blockingSessions).toEqual([name]);
  await cancelWaits();
  await waits;
  await probe.run();
  expect(await look()).toMatchObject({ fault: { cause: 'lock' }, blockingSessions: [name] });
  await client.query('commit; begin');
  expect((await probe.run()).fault).toBeUndefined();
});

test("an adapter's role, which can't see the age of Tekil's transactions, only names one that another role waits for", async () => {
  const lock = 'select pg_advisory_xact_lock(1)';
  const { name } = await hold(lock, 'tekil order-worker');
  const ofTekil = database.pool.query(lock).catch(() => undefined);
  await untilWaiting(1);
  expect((await look()).fault).toBeUndefined();
  const own = await probeOnce({ connectionString: database.url, timeoutMs, ownBlockerAgeMs: 0 });
  expect(own.blockingSessions).toEqual([name]);
  const ofAdapter = Promise.allSettled([openPool(url.href).query(lock)]);
  await untilWaiting(2);
  expect((await look()).blockingSessions).toEqual([name]);
  await cancelWaits();
  await Promise.all([ofTekil, ofAdapter]);
});

test('a change of the schema is named, and not the dump for which it waits', async () => {
  await hold('select from holidays', 'pg_dump');
  const { client, name } = await hold('select');
  const change = client.query('lock table holidays').catch(() => undefined);
  await untilWaiting(1);
  expect((await look()).fault).toBeUndefined();
  const read = database.pool.query('select from holidays').catch(() => undefined);
  await untilWaiting(2);
  expect((await look()).blockingSessions).toEqual([name]);
  await cancelWaits();
  await Promise.all([change, read]);
});

test('a halt that a lock holds up names the session, over HTTP and in the command', async () => {
  const operator = await api.client('desk', 'operator');
  const change = (state: string) =>
    operator.call('PATCH', '/v1/operator/trading-rules', {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ state, reason: 'a test' }),
    });
  await change('ACTIVE');
  const { name } = await hold(`update trading_rules set reason = 'forgotten'`);
  const words = ['trading', 'set', '--state', 'HALTED', '--reason', 'a test', '--database-url', database.url];
  const runs = jest.spyOn(Probe.prototype, 'run');
  for (const halt of [
    () => runTekil(registerTrading, words).catch(String),
    () => change('HALTED').then(({ status, body }) => status === 503 && body),
  ]) {
    runs.mockClear();
    const outcome = halt();
    await waitFor('the finding', async () =>
      JSON.stringify([await runs.mock.results.at(-1)?.value]).includes(name),
    );
    await cancelWaits();
    expect(await outcome).toContain(`because a session holds a lock that Tekil needs: ${name}`);
    // Nothing waits any more, but a probe that comes only now still pages.
    expect((await look()).blockingSessions).toEqual([name]);
    await database.pool.query(`
      select pg_terminate_backend(pid, ${timeoutMs}) from pg_stat_activity
      where datname = current_database() and application_name like 'tekil blocked by %'`);
  }
});

test("the reason of an outage is given on operators' paths, and not on those of clients", async () => {
  const [operator, client] = [await api.client('desk', 'operator'), await api.client()];
  const refusal = Object.assign(new Error('too many connections for role "tekil"'), { code: '53300' });
  jest.spyOn(api.deps.pool, 'query').mockRejectedValue(refusal as never);
  const answers = [await operator.get('/v1/operator/overview'), await client.get('/v1/orders')];
  expect(answers.map(({ json }) => reasonInDetail(json['detail']))).toEqual([
    'PostgreSQL has no free connection',
    undefined,
  ]);
});

test('a revoked function is no fault', async () => {
  await database.pool.query(`
    do $$ declare each regprocedure; begin
      for each in select oid from pg_proc where proname = 'pg_logical_emit_message' loop
        execute format('revoke execute on function %s from public', each);
      end loop;
    end $$`);
  expect((await look()).fault).toBeUndefined();
});
