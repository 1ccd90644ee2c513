import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import { freePort } from '../../../src/dev/ports';
import { startPostgres } from '../../../src/dev/postgres';
import { packageRoot } from '../../../src/platform/package-root';
import { startProvider } from '../../operators/sign-on';
import { hasPlans, INSTALLATIONS, SECOND, UNSENT_EXITS, type Installation } from '../installations';
import { dumpPartitions, dumpRows } from './dump-rows';
import { dumpWorkflows } from './dump-workflows';
import { TWAP_LENGTH_MS } from './groups';
import { requireHidden } from './hide-machine';
import { logStatements, readStatements } from './logged-statements';
import { storePerson } from './person';
import { RunningRelease, versionOf } from './running-release';
import { COMMISSION, readEverything, storeEverything, storeInterruptedOrders } from './scenario';
import { Trader } from './trader';
import { storeUnsentExits } from './unsent-exits';

/**
 * `npm run record:stored`: runs this version and records what it stores, in each installation that it has no record of. The
 * first argument can name another checkout. It must be built. The command ends when the records' tests can run.
 */

/** Orders that expire do so after everything is stored, but before a test can use them. */
const EXPIRY_MS = 10 * 60_000;
const MINUTE_MS = 60_000;
/** The account with a long position, whose rows are in a file of their own. */
const LONG_ACCOUNT = 'fund';
/** The journal of the simulated venue. */
const JOURNAL_SCHEMA = 'simulated_venue';

async function main(checkout: string): Promise<void> {
  const version = versionOf(checkout);
  const folder = join(packageRoot(), 'test', 'releases', version);
  const missing = INSTALLATIONS.filter(
    ({ suffix, version: only = version }) => only === version && !existsSync(join(folder, `stored${suffix}`)),
  );
  if (missing.length === 0) throw new Error(`${version} is recorded already, and its record can't change`);
  let deadlineMs = 0;
  for (const installation of missing) deadlineMs = await recordInstallation(checkout, folder, installation);
  process.stdout.write(`the recorded orders and TWAPs are over at ${new Date(deadlineMs).toISOString()}\n`);
  await sleep(Math.max(0, deadlineMs - Date.now()));
}

/** Returns the time at which the last deadline in the record has passed. */
async function recordInstallation(
  checkout: string,
  folder: string,
  installation: Installation,
): Promise<number> {
  const { suffix, venue } = installation;
  const unfinished = join(folder, 'unfinished');
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { recursive: true });
  const temporary = mkdtempSync(join(tmpdir(), 'tekil-release-'));
  const dataDir = join(temporary, venue === SECOND ? 'data-two' : 'data');
  const expireAt = new Date(Math.ceil((Date.now() + EXPIRY_MS) / MINUTE_MS) * MINUTE_MS);
  await record(checkout, dataDir, installation, expireAt, (name, content) => {
    writeFileSync(join(unfinished, name), content);
  });
  const deadlineMs = Math.max(expireAt.getTime(), Date.now() + TWAP_LENGTH_MS);
  const machine = { host: hostname(), folders: [realpathSync(checkout), temporary] };
  await dumpWorkflows(dataDir, unfinished, `stored${suffix}`, machine);
  for (const name of readdirSync(unfinished, { recursive: true, encoding: 'utf8' })) {
    if (/\.(jsonl?|sql)$/.test(name))
      requireHidden(name, readFileSync(join(unfinished, name), 'utf8'), machine);
  }
  cpSync(join(unfinished, 'histories'), join(folder, 'histories'), { recursive: true });
  rmSync(join(unfinished, 'histories'), { recursive: true });
  renameSync(unfinished, join(folder, `stored${suffix}`));
  rmSync(temporary, { recursive: true });
  return deadlineMs;
}

async function record(
  checkout: string,
  dataDir: string,
  installation: Installation,
  expireAt: Date,
  write: (name: string, content: string) => void,
): Promise<void> {
  const consolePort = await freePort();
  const provider = await startProvider(consolePort);
  const release = await RunningRelease.start(checkout, dataDir, {
    ...provider.env,
    CONSOLE_PORT: String(consolePort),
    TRADING_DAY_END: `${expireAt.toISOString().slice(11, 16)} UTC`,
    TRADING_DAY_MARGIN_MS: '1',
    VENUE_ANSWER_TIMEOUT_MS: '40000',
    ORDER_MAX_SIGNALS_PER_RUN: '5',
    API_ANSWER_DEADLINE_MS: '3000',
    DATABASE_CONNECT_TIMEOUT_MS: '15000',
    VENUE_COMMISSION: COMMISSION,
  }).catch(async (error: unknown) => {
    await provider.stop();
    throw error;
  });
  const trader = new Trader(release, installation.venue);
  const isComplete = installation !== UNSENT_EXITS;
  try {
    if (isComplete) {
      await logStatements(release.system.databaseUrl);
      await storeEverything(trader, expireAt);
      if (hasPlans(release.version)) await storePerson(release, provider);
      await readEverything(release);
      write('executions.jsonl', await release.readExecutions(trader.venue, `order:${LONG_ACCOUNT}:`));
      write('partitions.sql', await dumpPartitions(await release.createPartitionedDatabase()));
      await storeInterruptedOrders(trader, dataDir);
    } else await storeUnsentExits(trader, dataDir);
  } finally {
    await Promise.all([release.stop(), provider.stop()]);
  }
  write('keys.json', `${JSON.stringify(release.keys, null, 2)}\n`);
  write('requests.jsonl', release.requests.map((request) => `${JSON.stringify(request)}\n`).join(''));
  if (isComplete) write('statements.sql', readStatements(join(dataDir, 'logs', 'postgres.log')));
  write('migrations.sha256', migrationSums(checkout));
  const server = await startPostgres({ dataDir, durable: false });
  const client = new Client({ connectionString: server.url });
  await client.connect();
  const { rows, apart } = await dumpRows(client, LONG_ACCOUNT);
  write('rows.sql', rows);
  write('long-position.sql', apart);
  await client.query(`set search_path to ${JOURNAL_SCHEMA}`);
  const journal = await dumpRows(client, LONG_ACCOUNT);
  if (isComplete) write('journal.sql', journal.rows + journal.apart);
  await client.end();
  await server.stop();
}

/** In the format of `sha256sum`. */
function migrationSums(checkout: string): string {
  const lines = readdirSync(join(checkout, 'migrations'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.sql') && !file.startsWith('functions/'))
    .toSorted()
    .map((file) => {
      const content = readFileSync(join(checkout, 'migrations', file));
      return `${createHash('sha256').update(content).digest('hex')}  migrations/${file}\n`;
    });
  return lines.join('');
}

void main(resolve(process.argv[2] ?? packageRoot()));
