import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pool } from '../../src/db/pool';
import { filesOf } from '../../src/dev/data-directory';
import { startKafka } from '../../src/dev/kafka';
import { freePort } from '../../src/dev/ports';
import { startPostgres } from '../../src/dev/postgres';
import { findRecordedProcess } from '../../src/dev/process-record';
import { run } from '../../src/dev/programs/commands';
import { provideAll } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';
import {
  ensureNamespace,
  limitNamespaces,
  prepareTemporalOnPostgres,
  temporalServerPrograms,
} from '../../test/temporal/temporal-on-postgres';
import { giveUncheckedTerms } from '../../test/support/unchecked';
import { benchPool, databaseAt } from './bench-postgres';
import { startService, type Defer, type Env, type Service } from './processes';
import type { Processes } from './processor-time';

const COMMAND_TIMEOUT_MS = 900_000;
export const ACCOUNT_ID = 'bench';
const GENEROUS_LIMITS = {
  // The first orders are slow, because the processes have just started. They must not be refused for that.
  API_ANSWER_DEADLINE_MS: '30000',
  ORDER_ACCEPT_WINDOW_MS: '60000',
  // The simulated feed shares the busy cores.
  QUOTE_MAX_SILENCE_MS: '8000',
  QUOTE_MAX_SOURCE_AGE_MS: '9000',
  API_KEY_REQUESTS_PER_SECOND: '100000',
  API_ACCOUNT_REQUESTS_PER_SECOND: '100000',
};

/** PostgreSQL with durable commits, Temporal on that PostgreSQL, and Kafka. */
export interface Servers {
  readonly temporalAddress: string;
  readonly databaseUrl: string;
  readonly kafkaBrokers: string;
  readonly pool: Pool;
  readonly processes: Processes;
  /** Restarts Temporal with a limit of requests a second. `processes` keeps its former id. */
  readonly limitTemporal: (perSecond: number) => Promise<void>;
}

/** @param countsStatements loads pg_stat_statements, which takes some processor time */
export async function startServers(
  defer: Defer,
  countsStatements = false,
  postgresSettings: readonly string[] = [],
): Promise<Servers> {
  await provideAll([temporalServerPrograms], { say: console.error });
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-bench-'));
  defer(() => {
    rmSync(dataDir, { recursive: true, force: true });
  });
  const settings = countsStatements
    ? ['shared_preload_libraries=pg_stat_statements', 'pg_stat_statements.track_planning=on']
    : [];
  const postgres = await startPostgres({
    dataDir,
    durable: true,
    settings: [...settings, ...postgresSettings],
  });
  defer(postgres.stop);
  const startTemporal = await prepareTemporalOnPostgres(postgres.url, dataDir);
  let temporal = await startTemporal();
  defer(() => temporal.stop());
  const kafka = await startKafka({ dataDir });
  defer(kafka.stop);
  const pool = benchPool(postgres.url, 1);
  defer(() => pool.end());
  const pidOf = (program: string): number => findRecordedProcess(filesOf(dataDir, program).pid)?.pid ?? NaN;
  return {
    temporalAddress: temporal.address,
    databaseUrl: postgres.url,
    kafkaBrokers: kafka.brokers,
    pool,
    processes: { PostgreSQL: pidOf('postgres'), Temporal: pidOf('temporal-server'), Kafka: pidOf('kafka') },
    limitTemporal: async (perSecond) => {
      await temporal.stop();
      limitNamespaces(dataDir, perSecond);
      temporal = await startTemporal();
    },
  };
}

export interface RigOptions {
  /** Names the database, the namespace, the topics and the consumer groups. */
  readonly id?: string;
  /** The built checkout whose migrations and processes run. Default: this one. */
  readonly root?: string;
  /** True if the database exists already. */
  readonly isUpgrade?: boolean;
  /** Changes the configuration of the processes. */
  readonly env?: Env;
  /** True leaves out `GENEROUS_LIMITS`. */
  readonly hasDefaults?: boolean;
  /** The processes on the venue's side. Default: the simulated venue. */
  readonly venue?: readonly string[];
  /** The folder into which each process writes a CPU profile when it ends. */
  readonly profiles?: string | undefined;
}

/** An installation of Tekil. Several can share the servers. */
export interface Rig extends Servers {
  readonly id: string;
  readonly root: string;
  readonly env: Env;
  readonly apiUrl: string;
  readonly apiKey: string;
  readonly gateUrl: string;
  readonly services: ReadonlyMap<string, Service>;
  /** Runs the command line of this installation. */
  readonly tekil: (...args: string[]) => Promise<string>;
  /** Counts the different commands that the venue has received. */
  readonly countCommands: () => Promise<number>;
  /** Sets what the simulated venue does with orders. */
  readonly setVenueBehaviour: (behaviour: unknown) => Promise<void>;
  /** Moves a price of the simulated feed, by default EURUSD. */
  readonly setPrice: (price: number, symbol?: string) => Promise<void>;
}

export async function startRig(defer: Defer, servers: Servers, options: RigOptions = {}): Promise<Rig> {
  const { id = 'tekil', root = packageRoot(), venue = ['simulated-venue'], profiles } = options;
  const limits = options.hasDefaults === true ? {} : GENEROUS_LIMITS;
  const env = { ...(await settingsOf(servers, id)), ...limits, ...options.env };
  const tekil = (...args: string[]): Promise<string> =>
    run(process.execPath, [join(root, 'dist', 'src', 'cli', 'main.js'), ...args], {
      env,
      timeoutMs: COMMAND_TIMEOUT_MS,
    });
  await ensureNamespace(servers.temporalAddress, id);
  if (options.isUpgrade !== true) await servers.pool.query(`create database ${id}`);
  await tekil('bootstrap');
  const apiKey = await createKey(tekil, ACCOUNT_ID);
  const pool = benchPool(env.DATABASE_URL, 4);
  defer(() => pool.end());
  await giveUncheckedTerms(pool, ACCOUNT_ID);
  const services = new Map<string, Service>();
  for (const name of ['quote-health', ...venue, 'order-api', 'order-worker', 'fill-bridge']) {
    const flags = profiles === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${join(profiles, name)}`];
    const service = await startService(name, env, root, flags);
    defer(service.stop);
    services.set(name, service);
  }
  return {
    ...servers,
    ...{ id, root, env, apiKey, pool, services, tekil },
    apiUrl: `http://127.0.0.1:${env.API_PORT}`,
    gateUrl: env.QUOTE_GATE_URL,
    databaseUrl: env.DATABASE_URL,
    processes: {
      ...servers.processes,
      ...Object.fromEntries([...services].map(([name, { pid }]) => [name, pid])),
    },
    countCommands: async () => {
      const response = await fetch(
        `http://127.0.0.1:${env.VENUE_CONTROL_PORT}/v1/commands?clientOrderId=none`,
      );
      const { received, duplicates } = (await response.json()) as Record<'received' | 'duplicates', number>;
      return received - duplicates;
    },
    setVenueBehaviour: (behaviour) => control(env, 'PUT', 'behaviour', { default: behaviour }),
    setPrice: (price, symbol = 'EURUSD') =>
      control(env, 'POST', 'feed/price', { symbol, price: price.toFixed(5) }),
  };
}

export async function createKey(tekil: Rig['tekil'], accountId: string): Promise<string> {
  return /tk_[\w-]{40,}/.exec(await tekil('api-key', 'create', '--account', accountId))?.[0] ?? '';
}

async function control(env: Env, method: string, path: string, body: object): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${env['VENUE_CONTROL_PORT']}/v1/${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`the simulated venue answered ${text}`);
}

async function settingsOf(servers: Servers, id: string) {
  const [apiPort, gatePort, feedPort, venuePort] = await Promise.all(
    Array.from({ length: 4 }, () => freePort()),
  );
  return {
    DATABASE_URL: databaseAt(servers.databaseUrl, id),
    TEMPORAL_ADDRESS: servers.temporalAddress,
    TEMPORAL_NAMESPACE: id,
    KAFKA_BROKERS: servers.kafkaBrokers,
    KAFKA_REPLICATION_FACTOR: process.env['KAFKA_REPLICATION_FACTOR'] ?? '1',
    KAFKA_TOPIC_PREFIX: `${id}-`,
    KAFKA_EXECUTIONS_GROUP_ID: `${id}-fill-bridge`,
    VENUE_GROUP_ID: `${id}-venue`,
    API_PORT: String(apiPort),
    GATE_PORT: String(gatePort),
    QUOTE_GATE_URL: `http://127.0.0.1:${gatePort}`,
    QUOTE_FEED_PORT: String(feedPort),
    VENUE_CONTROL_PORT: String(venuePort),
  };
}
