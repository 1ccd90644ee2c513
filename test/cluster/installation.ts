import { readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { SimulatedFeed } from '../../src/venues/simulated/simulated-feed';
import { freeTestPort } from '../support/ports';
import { SYMBOL } from '../support/system';
import { startUdpRelay } from '../quotes/udp-relay';
import type { RunLog } from '../torture/log';
import { startProgram, type ProgramOptions } from '../torture/program';
import { Supervised } from '../torture/supervised';
import { startVenue } from '../torture/venue-side';
import type { Protocol } from '../torture/venue/habits';
import { startBalancer, type Ports } from './balancer';
import { startKafkaCluster } from './kafka-cluster';
import { PostgresPair } from './postgres-pair';
import { startTemporalCluster } from './temporal-cluster';
import { runTekilOf } from './versions';

/** In the order of an upgrade. */
export const PROCESSES = [
  'quote-health',
  'order-worker',
  'order-api',
  'fill-bridge',
  'console',
  'adapter',
] as const;
export type ProcessName = (typeof PROCESSES)[number];

type Env = Readonly<Record<string, string>>;

interface InstallationOptions {
  /** Receives the logs. */
  readonly folder: string;
  /** The folder of the version to begin with. */
  readonly root: string;
  readonly protocol: Protocol;
  readonly log: RunLog;
}

/** One of the two processes of a kind. */
export class Instance {
  /** The folder of the version that the next start runs. */
  root: string;
  pid = Number.NaN;
  readonly supervised: Supervised;
  #logFile = '';

  constructor(
    name: string,
    program: () => Promise<ProgramOptions>,
    { folder, root, log }: InstallationOptions,
  ) {
    this.root = root;
    let starts = 0;
    const launch = async () => {
      const { args, ...rest } = await program();
      this.#logFile = join(folder, `${name}.${(starts += 1)}.log`);
      const started = await startProgram({
        ...rest,
        command: process.execPath,
        args: args.map((file) => join(this.root, file)),
        logFile: this.#logFile,
        hasOwnSession: true,
      });
      this.pid = started.pid;
      return started;
    };
    this.supervised = new Supervised(name, launch, log);
  }

  get isStandby(): boolean {
    const output = readFileSync(this.#logFile, 'utf8');
    return output.includes(WAITING) && !output.includes('joined the consumer group');
  }
}

const WAITING = 'another process uses the journal';
const PROBE_TIMEOUT_MS = 5_000;
/** A venue that remembers ended orders and keeps its FIX sequence numbers. */
const VENUE_SEED = 4;

const INSTRUMENTS = `symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity,stopOrders
${SYMBOL},EUR,USD,1,0.00001,1,1000,stop
`;

const twice = <T>(make: () => Promise<T>): Promise<T[]> => Promise.all([make(), make()]);
const twoProcesses = (): Promise<Ports[]> =>
  twice(async () => ({ port: await freeTestPort(), adminPort: await freeTestPort() }));

export type Installation = Awaited<ReturnType<typeof install>>;

/** Starts the servers and two of each process. All time limits have their defaults. */
export async function install(options: InstallationOptions, lifecycle: Lifecycle) {
  const [apis, consoles, gates] = await Promise.all([twoProcesses(), twoProcesses(), twoProcesses()]);
  const dataDir = join(options.folder, 'data');
  lifecycle.started('data', () => rm(dataDir, { recursive: true, force: true }));
  const temporal = await startTemporalCluster(dataDir, lifecycle);
  const balancer = await own(lifecycle, startBalancer(options.folder, apis, consoles, temporal.members));
  const postgres = new PostgresPair(dataDir, balancer.routeDatabase);
  lifecycle.started('PostgreSQL', () => postgres.stop());
  await postgres.start();
  const [kafka, venue, feedPorts] = await Promise.all([
    own(lifecycle, startKafkaCluster(dataDir)),
    own(lifecycle, startVenue({ ...options, seed: VENUE_SEED })),
    startFeed(lifecycle),
  ]);
  await venue.endHabits();
  const env = {
    DATABASE_URL: Object.assign(new URL(postgres.url), { port: balancer.databasePort }).href,
    TEMPORAL_ADDRESS: balancer.temporalAddresses[1]!,
    TEMPORAL_TASK_QUEUE: 'cluster',
    KAFKA_BROKERS: kafka.brokers.join(','),
    KAFKA_TOPIC_PREFIX: 'cluster.',
    KAFKA_REPLICATION_FACTOR: '3',
    QUOTE_GATE_URL: gates.map(({ port }) => `http://127.0.0.1:${port}`).join(','),
  };
  await runTekilOf(options.root, env, 'bootstrap');
  const instruments = join(options.folder, 'instruments.csv');
  writeFileSync(instruments, INSTRUMENTS);
  await runTekilOf(options.root, env, 'instruments', 'import', instruments);

  const service = (
    name: ProcessName,
    all: readonly Ports[],
    settings: (port: string, index: number) => Env = () => ({}),
  ) =>
    all.map(({ port, adminPort }, index) => {
      const TEMPORAL_ADDRESS = balancer.temporalAddresses[index]!;
      const program = serviceProgram(name, adminPort, {
        ...env,
        TEMPORAL_ADDRESS,
        ...settings(String(port), index),
      });
      return new Instance(`${name}-${index + 1}`, () => Promise.resolve(program), options);
    });
  const adapter = async (): Promise<ProgramOptions> => {
    const program = await venue.adapterProgram(env);
    return { ...program, isReady: (output) => output.includes(WAITING) || program.isReady(output) };
  };
  const processes: Readonly<Record<ProcessName, readonly Instance[]>> = {
    'order-worker': service('order-worker', await twoProcesses()),
    'order-api': service('order-api', apis, (API_PORT) => ({ API_PORT })),
    'fill-bridge': service('fill-bridge', await twoProcesses()),
    'quote-health': service('quote-health', gates, (GATE_PORT, index) => ({
      GATE_PORT,
      QUOTE_FEED_PORT: String(feedPorts[index]),
    })),
    console: service('console', consoles, (CONSOLE_PORT) => ({ CONSOLE_PORT })),
    adapter: [1, 2].map((number) => new Instance(`adapter-${number}`, adapter, options)),
  };
  const all = Object.values(processes).flatMap((pair) => pair.map(({ supervised }) => supervised));
  for (const each of all) lifecycle.started(each.name, () => each.close());
  await Promise.all(all.map((each) => each.start()));
  return {
    env,
    balancer,
    postgres,
    kafka,
    temporal,
    venue,
    processes,
    lifecycle,
    deaths: () => all.flatMap(({ deaths }) => deaths),
  };
}

/** Stops a part with the lifecycle, also if that ends during its start. */
function own<T extends { readonly stop: () => Promise<void> }>(
  lifecycle: Lifecycle,
  starting: Promise<T>,
): Promise<T> {
  lifecycle.started('server', async () => (await starting).stop());
  return starting;
}

function serviceProgram(name: ProcessName, adminPort: number, env: Env): ProgramOptions {
  const url = `http://127.0.0.1:${adminPort}/readyz`;
  return {
    args: [`dist/src/services/${name}.js`],
    env: { ...env, ADMIN_PORT: String(adminPort) },
    isReady: async () => (await fetch(url, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })).ok,
  };
}

/** Returns the two ports that receive the quotes. */
async function startFeed(lifecycle: Lifecycle): Promise<number[]> {
  const ports = await twice(() => freeTestPort('udp'));
  const relay = await startUdpRelay(ports);
  lifecycle.started('relay', () => relay.close());
  const feed = new SimulatedFeed({
    host: '127.0.0.1',
    port: relay.port,
    symbols: { [SYMBOL]: 1.08 },
    tickIntervalMs: 100,
  });
  feed.start();
  lifecycle.started('feed', () => feed.close());
  return ports;
}
