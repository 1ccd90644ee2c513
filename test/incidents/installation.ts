import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { packageRoot } from '../../src/platform/package-root';
import { SimulatedFeed } from '../../src/venues/simulated/simulated-feed';
import { PROCESSES, type ProcessName } from '../cluster/installation';
import { createClients } from '../cluster/traffic';
import { runTekilOf } from '../cluster/versions';
import { startPgBouncer } from '../database/pgbouncer';
import { freeTestPort } from '../support/ports';
import { startRestVenue } from '../venues/rest-venue';
import type { RunLog } from '../torture/log';
import { attempt, PASSWORD, startServers } from './servers';
import { Service, type Env } from './service';

interface Place {
  /** Receives the logs. */
  readonly folder: string;
  /** The folder of the version to begin with. */
  readonly root: string;
  readonly log: RunLog;
}

export type Installation = Awaited<ReturnType<typeof install>>;

const INSTRUMENTS = `symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity,stopOrders,settlement,moneyDecimals,marginRate
EURUSD,EUR,USD,1,0.00001,1,1000,stop,profit,2,5%
`;
/** The venue trades at about this price. */
const PRICE = 1.08;
/** Each incident needs two groups, and clients are patient for longer than it can last. */
const CLIENTS = { groups: 100, timeoutMs: 3_600_000 };

export const aPort = async (): Promise<string> => String(await freeTestPort());

/** Starts a feed, and returns it with the settings of a quote gate that receives it. */
export async function startFeed(price: number) {
  const [port, GATE_PORT] = [await freeTestPort('udp'), await aPort()];
  const feed = new SimulatedFeed({
    host: '127.0.0.1',
    port,
    symbols: { EURUSD: price },
    tickIntervalMs: 200,
  });
  feed.start();
  const QUOTE_GATE_URL = `http://127.0.0.1:${GATE_PORT}`;
  return { feed, settings: { QUOTE_FEED_PORT: String(port), GATE_PORT, QUOTE_GATE_URL } };
}

/** Follows steps 2 to 5 of docs/production.md, with one of each process and the example adapter. All time limits have their defaults. */
export async function install(place: Place, lifecycle: Lifecycle) {
  const servers = await startServers(place.folder, lifecycle);
  const { postgres, kafka, temporal } = servers;
  const venue = await startRestVenue();
  lifecycle.started('venue', venue.stop);
  const { feed, settings } = await startFeed(PRICE);
  lifecycle.started('feed', () => feed.close());
  const pooler = await startPgBouncer('session', `postgres://tekil:${PASSWORD}@127.0.0.1:${postgres.port}`);
  lifecycle.started('PgBouncer', pooler.stop);
  const pooledUrl = pooler.through('postgres://tekil@pooler/tekil');
  const adapterPort = await aPort();
  const env = {
    ...settings,
    DATABASE_URL: postgres.urlOf('tekil'),
    VENUE_DATABASE_URL: postgres.urlOf('tekil_venue'),
    KAFKA_BROKERS: kafka.brokers,
    KAFKA_REPLICATION_FACTOR: '1',
    TEMPORAL_ADDRESS: temporal.address,
    VENUE_HEALTH_URLS: `main=http://127.0.0.1:${adapterPort}/readyz`,
    API_PORT: await aPort(),
    CONSOLE_PORT: await aPort(),
    ACME_URL: venue.url,
    NODE_COMPILE_CACHE: join(packageRoot(), '.tekil', 'compile-cache'),
  };
  const asOwner = { ...env, DATABASE_URL: postgres.urlOf('tekil_owner') };
  /** Updates the servers, users and grants, at the installation and at an upgrade. */
  const bootstrap = async (root: string): Promise<void> => {
    const settings = { ...env, DATABASE_OWNER_URL: asOwner.DATABASE_URL };
    await runTekilOf(root, settings, 'bootstrap', '--journal=acme-adapter');
  };
  await bootstrap(place.root);
  await runTekilOf(place.root, asOwner, 'installation', 'pin', `--address=${new URL(pooledUrl).host}/tekil`);
  const url = `http://127.0.0.1:${env.API_PORT}`;
  const accounts = await createClients(postgres.url, url, place.root, CLIENTS);
  await enterFirstData(place, env);
  const processes = await startProcesses(place, env, adapterPort, lifecycle);
  /** Runs a command of the installed version, which may fail. Spaces separate its arguments. */
  const tekil = (command: string, changes: Env = {}) => {
    const program = join(processes['order-api'].root, 'dist/src/cli/main.js');
    return attempt(process.execPath, [program, ...command.split(' ')], { ...env, ...changes });
  };
  return {
    ...servers,
    folder: place.folder,
    venue,
    feed,
    env,
    pooledUrl,
    accounts,
    processes,
    bootstrap,
    tekil,
  };
}

async function enterFirstData({ folder, root }: Place, env: Env): Promise<void> {
  const instruments = join(folder, 'instruments.csv');
  writeFileSync(instruments, INSTRUMENTS);
  await runTekilOf(root, env, 'instruments', 'import', instruments);
  await runTekilOf(
    root,
    env,
    'plan',
    'default',
    'unchecked',
    '--existing',
    'unchecked',
    '--reason',
    'a drill',
  );
}

async function startProcesses(place: Place, env: Env, adapterPort: string, lifecycle: Lifecycle) {
  const own: Partial<Record<ProcessName, Env>> = {
    'order-api': { TEMPORAL_METRICS_PORT: await aPort() },
    'order-worker': { TEMPORAL_METRICS_PORT: await aPort() },
    adapter: { DATABASE_URL: env['VENUE_DATABASE_URL']!, ADMIN_PORT: adapterPort },
  };
  const processes = {} as Record<ProcessName, Service>;
  for (const name of PROCESSES) {
    processes[name] = new Service(name, { ...env, ADMIN_PORT: await aPort(), ...own[name] }, place);
    lifecycle.started(name, () => processes[name].supervised.close());
  }
  await Promise.all(PROCESSES.map((name) => processes[name].supervised.start()));
  return processes;
}
