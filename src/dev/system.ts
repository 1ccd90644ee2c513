import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadConfig, type Config } from '../config/config';
import { createApiKey, findKeyHolder, type ApiKeyOptions } from '../db/operators/api-keys';
import type { ApiKeyScope } from '../domain/api-key-scopes';
import { createPool, type Pool, type PoolClient } from '../db/pool';
import { inTransaction } from '../db/transaction';
import { Lifecycle } from '../platform/lifecycle';
import { silentLogger } from '../platform/logger';
import { ALPACA_QUOTES, enterPaperAccount, readPaperAccount, type PaperAccount } from './alpaca';
import { claimDataDirectory } from './data-directory';
import {
  chooseFirstDefault,
  DEMO_ACCOUNT,
  enterFirstData,
  enterMarginAccount,
  isNewDatabase,
  MARGIN_ACCOUNT,
  OPERATOR_ACCOUNT,
  samplePrices,
  type SampleKeys,
} from './first-data';
import { startFixVenue } from './fix-venue';
import type { LocalVenue } from './home';
import { awaitLateServers } from './late-servers';
import { demoPairs, ensureEndpoint } from './nexus';
import { stablePorts } from './ports';
import { postgresFor } from './postgres';
import { fixExecutor, provideFixEngine, quickFixJ, type FixEngineProgram } from './programs/fix-engine';
import { provideAll } from './programs/program';
import { serverPrograms } from './programs/servers';
import {
  ALL_SERVICE_NAMES,
  perService,
  removeRunningSystem,
  sharedSettingsOf,
  writeRunningSystem,
  type PerService,
  type RunningSystem,
  type ServiceName,
} from './running-system';
import { listSecondVenue, secondVenueEnvironment, twoVenueSettings } from './second-venue';
import { startServers, type ServerAddresses, type Servers } from './servers';
import { SupervisedService } from './supervised-service';
import { bootstrapUnpinned } from './unpinned-bootstrap';
import type { Terminal } from './waiting';

export interface SystemOptions {
  readonly venue: LocalVenue;
  readonly dataDir: string;
  /** The user's environment. Servers and ports that it sets are used. */
  readonly environment: NodeJS.ProcessEnv;
  /** Prints progress and problems to the terminal. */
  readonly say: (text: string) => void;
  /** Called when a service can't be restarted. */
  readonly onGivenUp: (cause: string) => void;
}

export interface StartedSystem extends SampleKeys {
  readonly system: RunningSystem;
  readonly paper?: PaperAccount | undefined;
}

type Ports = Awaited<ReturnType<typeof choosePorts>>;

/** The venues that get samples. The symbols of another one aren't known. */
const SAMPLE_VENUES: readonly LocalVenue[] = ['simulated', 'two'];

/** For one part of the system. Each child process has a shorter limit of its own. */
const STOP_TIMEOUT_MS = 6_000;

/** Everything that `npm start` runs: the three servers and Tekil's processes. */
export class TekilSystem {
  readonly #options: SystemOptions;
  readonly #lifecycle = new Lifecycle(silentLogger(), STOP_TIMEOUT_MS);
  readonly #stopping = new AbortController();
  readonly #terminal: Terminal;
  #announceStop: () => void = () => undefined;

  constructor(options: SystemOptions) {
    this.#options = options;
    this.#terminal = { say: options.say, signal: this.#stopping.signal };
  }

  /** @throws {Error} if something can't be started. Call {@link stop} in that case, too. */
  async start(): Promise<StartedSystem> {
    const { venue, dataDir, environment, say } = this.#options;
    const claim = await claimDataDirectory(dataDir);
    this.#announceStop = claim.announceStop;
    this.#lifecycle.started('data directory', () => {
      removeRunningSystem(dataDir);
      claim.release();
      return Promise.resolve();
    });
    const paper = venue === 'alpaca' ? await readPaperAccount(environment, dataDir) : undefined;
    const fixEngine = await this.#providePrograms();
    const ports = await choosePorts(dataDir);

    say('starting PostgreSQL, Temporal and Kafka');
    for (const name of Object.keys(externalServersOf(environment)))
      say(`${name} is set, so you run that server yourself; unset it to have one started`);
    const servers = await this.#startServers(ports);
    const env: NodeJS.ProcessEnv = {
      ...(fixEngine === undefined ? {} : await this.#startFixVenue(fixEngine, ports)),
      ...settingsOf(venue, ports),
      ...environmentOf(environment, servers, ports),
    };
    const config = loadConfig(env);

    say('creating the database schema, the search attributes and the topics');
    const apiKeyFile = join(dataDir, 'demo-api-key');
    const operatorKeyFile = join(dataDir, 'operator-api-key');
    const keyFiles = { apiKeyFile, operatorKeyFile, marginKeyFile: join(dataDir, 'demo-margin-api-key') };
    const keys = await awaitLateServers(async () => {
      await bootstrapUnpinned(config, Object.keys(externalServersOf(environment)).length === 0);
      if (!environment['TEMPORAL_ADDRESS']) await ensureEndpoint(config);
      if (venue === 'two') await withPool(config, listSecondVenue);
      return withPool(config, (pool) =>
        inTransaction(pool, async (connection) => {
          // A database that you run yourself may have real clients.
          const isSample = !environment['DATABASE_URL'] || (await isNewDatabase(connection));
          const ensured = await ensureAccounts(connection, config, venue, paper, keyFiles);
          if (isSample) await chooseFirstDefault(connection);
          return ensured;
        }),
      );
    }, this.#terminal);

    // The services would not be stopped any more.
    this.#stopping.signal.throwIfAborted();
    say(`starting ${Object.keys(perService(venue, String)).join(', ')}`);
    const services = await this.#startServices({ env, ports }, () => {
      writeRunningSystem(dataDir, describe());
    });
    const describe = (): RunningSystem => ({
      pid: process.pid,
      apiUrl: `http://127.0.0.1:${config.API_PORT}`,
      consoleUrl: `http://127.0.0.1:${config.CONSOLE_PORT}`,
      gateUrl: config.QUOTE_GATE_URL,
      venueControlUrl: `http://127.0.0.1:${config.VENUE_CONTROL_PORT}`,
      secondControlUrl: venue === 'two' ? `http://127.0.0.1:${ports.secondControl}` : undefined,
      temporalUiUrl: servers.temporalUiUrl,
      databaseUrl: config.DATABASE_URL,
      temporalAddress: config.TEMPORAL_ADDRESS,
      kafkaBrokers: config.KAFKA_BROKERS.join(','),
      venueSettings: sharedSettingsOf(env),
      tradingDayEnd: env['TRADING_DAY_END'],
      firmName: config.FIRM_NAME,
      accountId: DEMO_ACCOUNT,
      apiKeyFile,
      operatorKeyFile,
      services: perService(venue, (name) => ({
        pid: services[name]?.pid ?? 0,
        adminUrl: adminUrlOf(ports, name),
      })),
    });
    const system = describe();
    writeRunningSystem(dataDir, system);
    return { system, paper, ...keys };
  }

  /** Stops the API first, so that no new orders arrive, then the other processes, then the servers. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#announceStop();
    await this.#lifecycle.stop();
  }

  /** Downloads what the machine lacks. Returns the FIX engine, if the venue needs it. */
  async #providePrograms(): Promise<FixEngineProgram | undefined> {
    const { venue, dataDir, environment } = this.#options;
    const programs = serverPrograms(environment, postgresFor(dataDir));
    const forFix = environment['FIX_SETTINGS_FILE'] ? [quickFixJ] : [quickFixJ, fixExecutor];
    const providing = provideAll(venue === 'fix' ? [...programs, ...forFix] : programs, this.#terminal);
    this.#lifecycle.started('downloads', async () => {
      await providing.catch(() => undefined);
    });
    await providing;
    return venue === 'fix' ? provideFixEngine(this.#terminal) : undefined;
  }

  /** Starts a venue that speaks FIX, unless the user has one. Returns the settings of fix-adapter. */
  async #startFixVenue(program: FixEngineProgram, ports: Ports): Promise<NodeJS.ProcessEnv> {
    const { dataDir, environment } = this.#options;
    const env = {
      FIX_ENGINE_FOLDER: program.folder,
      FIX_JAVA: program.java,
      FIX_ADAPTER_URLS: adminUrlOf(ports, 'fix-adapter'),
    };
    if (environment['FIX_SETTINGS_FILE']) return env;
    const starting = startFixVenue({ dataDir, port: ports.fixVenue, terminal: this.#terminal });
    this.#lifecycle.started('FIX venue', async () => {
      await (await starting.catch(() => undefined))?.stop();
    });
    return { ...env, FIX_SETTINGS_FILE: (await starting).settingsFile };
  }

  async #startServers(ports: Ports): Promise<Servers> {
    const { dataDir, environment } = this.#options;
    const starting = startServers({
      dataDir,
      durable: true,
      ui: true,
      external: externalServersOf(environment),
      ports,
      terminal: this.#terminal,
    });
    // Registered before the servers are ready, so that Ctrl-C stops them at any time.
    this.#lifecycle.started('servers', async () => {
      await (await starting.catch(() => undefined))?.stop();
    });
    return starting;
  }

  async #startServices(
    { env, ports }: { readonly env: NodeJS.ProcessEnv; readonly ports: Ports },
    onRestarted: () => void,
  ): Promise<PerService<SupervisedService>> {
    const { venue, dataDir, onGivenUp } = this.#options;
    const terminal = this.#terminal;
    // order-api and order-worker both serve the SDK's metrics, but only one of them can have the port.
    const { TEMPORAL_METRICS_PORT: _, ...withoutSdkMetrics } = env;
    const services = perService(venue, (name) => {
      const adminUrl = adminUrlOf(ports, name);
      const shared = name === 'order-worker' ? env : withoutSdkMetrics;
      const own = { ...shared, ADMIN_HOST: '127.0.0.1', ADMIN_PORT: String(ports[name]) };
      const run =
        name === 'simulated-venue-b'
          ? { program: 'simulated-venue', env: secondVenueEnvironment(own, ports) }
          : { env: own };
      return new SupervisedService({
        name,
        node: process.execPath,
        dataDir,
        ...run,
        adminUrl,
        terminal,
        onRestarted,
        onGivenUp,
      });
    });
    const { 'order-api': api, ...others } = services;
    this.#lifecycle.started('other services', async () => {
      await Promise.all(Object.values(others).map((service) => service.stop()));
    });
    this.#lifecycle.started('order-api', () => api.stop());
    await Promise.all(Object.values(services).map((service) => service.start()));
    return services;
  }
}

/** Chooses all ports. They stay the same at the next start, unless another program has taken one. */
function choosePorts(dataDir: string) {
  return stablePorts(join(dataDir, 'ports.json'), {
    ...({ postgres: 'tcp', temporal: 'tcp', temporalUi: 'tcp', kafka: 'tcp' } as const),
    ...({
      api: 'tcp',
      consolePages: 'tcp',
      gate: 'tcp',
      feed: 'udp',
      venueControl: 'tcp',
      fixVenue: 'tcp',
      secondControl: 'tcp',
      secondFeed: 'udp',
    } as const),
    ...(Object.fromEntries(ALL_SERVICE_NAMES.map((name) => [name, 'tcp'])) as Record<ServiceName, 'tcp'>),
  });
}

/** The simulated venue has no rate limit, and the demo shouldn't wait long. */
const SIMULATED_CHECKS = { VENUE_CHECKS: 'main=600', VENUE_CHECK_INTERVAL_MS: '5000' };

/** The settings that a venue needs. The user's take precedence. */
function settingsOf(venue: LocalVenue, ports: Ports): NodeJS.ProcessEnv {
  return {
    ...(venue === 'simulated' || venue === 'two' ? SIMULATED_CHECKS : {}),
    ...(venue === 'two' ? twoVenueSettings(ports) : {}),
    ...(venue === 'alpaca' ? ALPACA_QUOTES : {}),
    ...(SAMPLE_VENUES.includes(venue) ? { SIMULATED_FEED_PRICES: samplePrices() } : {}),
  };
}

/** The environment of all services. The user's variables take precedence over the chosen ports. */
function environmentOf(
  environment: NodeJS.ProcessEnv,
  { addresses, temporalUiUrl }: Servers,
  ports: Ports,
): NodeJS.ProcessEnv {
  return {
    API_PORT: String(ports.api),
    CONSOLE_PORT: String(ports.consolePages),
    CONSOLE_URL: `http://127.0.0.1:${environment['CONSOLE_PORT'] ?? ports.consolePages}`,
    ...(temporalUiUrl === undefined ? {} : { TEMPORAL_UI_URL: temporalUiUrl }),
    GATE_PORT: String(ports.gate),
    QUOTE_GATE_URL: `http://127.0.0.1:${environment['GATE_PORT'] ?? ports.gate}`,
    QUOTE_FEED_PORT: String(ports.feed),
    VENUE_CONTROL_PORT: String(ports.venueControl),
    TEMPORAL_SUBMISSION_ACCOUNTS: DEMO_ACCOUNT,
    ...(environment['KAFKA_BROKERS'] ? {} : { KAFKA_REPLICATION_FACTOR: '1' }),
    // A user's own Temporal gets no endpoint.
    ...(environment['TEMPORAL_ADDRESS']
      ? {}
      : { TEMPORAL_NEXUS_ACCOUNTS: demoPairs(environment['TEMPORAL_SUBMISSION_ACCOUNTS'] ?? DEMO_ACCOUNT) }),
    // Shorter than the defaults, so that Ctrl-C takes ten seconds at most.
    WORKER_SHUTDOWN_GRACE_MS: '1000',
    WORKER_SHUTDOWN_FORCE_MS: '2000',
    ...environment,
    ...addresses,
  };
}

function externalServersOf(environment: NodeJS.ProcessEnv): Partial<ServerAddresses> {
  const { DATABASE_URL, TEMPORAL_ADDRESS, KAFKA_BROKERS } = environment;
  return {
    ...(DATABASE_URL ? { DATABASE_URL } : {}),
    ...(TEMPORAL_ADDRESS ? { TEMPORAL_ADDRESS } : {}),
    ...(KAFKA_BROKERS ? { KAFKA_BROKERS } : {}),
  };
}

/** Returns the keys. Only a new database gets first data, and an operator who may move money. */
async function ensureAccounts(
  connection: PoolClient,
  config: Config,
  venue: LocalVenue,
  paper: PaperAccount | undefined,
  { apiKeyFile, operatorKeyFile, marginKeyFile }: Readonly<Record<`${keyof SampleKeys}File`, string>>,
): Promise<SampleKeys> {
  const isNew = await isNewDatabase(connection);
  const apiKey = await ensureKey(connection, apiKeyFile, DEMO_ACCOUNT, 'trade');
  const operatorKey = await ensureKey(connection, operatorKeyFile, OPERATOR_ACCOUNT, 'operator', {
    mayMoveMoney: isNew,
  });
  if (paper !== undefined) await enterPaperAccount(connection, paper, isNew);
  if (isNew && SAMPLE_VENUES.includes(venue)) {
    await enterFirstData(connection, config, DEMO_ACCOUNT);
    await enterMarginAccount(connection, config, () =>
      ensureKey(connection, marginKeyFile, MARGIN_ACCOUNT, 'trade'),
    );
  }
  return { apiKey, operatorKey, marginKey: await readKey(connection, marginKeyFile, MARGIN_ACCOUNT) };
}

/** Returns the API key in `file` if the database knows it. */
async function readKey(connection: PoolClient, file: string, accountId: string): Promise<string | undefined> {
  if (!existsSync(file)) return undefined;
  const saved = readFileSync(file, 'utf8').trim();
  return (await findKeyHolder(connection, saved))?.accountId === accountId ? saved : undefined;
}

/** The same, or else creates a new one. */
async function ensureKey(
  connection: PoolClient,
  file: string,
  accountId: string,
  scope: ApiKeyScope,
  options?: ApiKeyOptions,
): Promise<string> {
  const saved = await readKey(connection, file, accountId);
  if (saved !== undefined) return saved;
  const { key } = await createApiKey(connection, accountId, scope, options);
  writeFileSync(file, `${key}\n`, { mode: 0o600 });
  return key;
}

async function withPool<T>(config: Config, work: (pool: Pool) => Promise<T>): Promise<T> {
  const pool = createPool(
    {
      connectionString: config.DATABASE_URL,
      size: 1,
      statementTimeoutMs: config.DATABASE_STATEMENT_TIMEOUT_MS,
      connectTimeoutMs: config.DATABASE_CONNECT_TIMEOUT_MS,
      applicationName: 'tekil start',
    },
    silentLogger(),
  );
  try {
    return await work(pool);
  } finally {
    await pool.end();
  }
}

function adminUrlOf(ports: Ports, name: ServiceName): string {
  return `http://127.0.0.1:${ports[name]}`;
}
