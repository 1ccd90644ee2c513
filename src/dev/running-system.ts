import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dataFolder, foldersOfProject, homeFolder, LOCAL_VENUES, type LocalVenue } from './home';

const SERVICES = ['quote-health', 'order-worker', 'order-api', 'fill-bridge', 'console'] as const;
const VENUE_SERVICES = {
  simulated: ['simulated-venue'],
  two: ['simulated-venue', 'simulated-venue-b'],
  fix: ['simulated-feed', 'fix-adapter'],
  alpaca: ['alpaca-adapter'],
  none: ['simulated-feed'],
} as const satisfies Record<LocalVenue, readonly string[]>;

export type ServiceName = (typeof SERVICES)[number] | (typeof VENUE_SERVICES)[LocalVenue][number];

/** Something for each process. Which ones a venue needs depends on the venue. */
export type PerService<T> = Readonly<Record<(typeof SERVICES)[number], T> & Partial<Record<ServiceName, T>>>;

/** Tekil's processes, as `npm start` runs them. */
export const SERVICE_NAMES = [...SERVICES, ...VENUE_SERVICES.simulated] as const;

/** The processes of all venues. */
export const ALL_SERVICE_NAMES: readonly ServiceName[] = [
  ...SERVICES,
  ...Object.values(VENUE_SERVICES).flat(),
];

export function perService<T>(venue: LocalVenue, make: (name: ServiceName) => T): PerService<T> {
  const names: readonly ServiceName[] = [...SERVICES, ...VENUE_SERVICES[venue]];
  return Object.fromEntries(names.map((name) => [name, make(name)])) as PerService<T>;
}

/** Describes the system that `npm start` is running. `npm run demo` reads it from `running.json`. */
export interface RunningSystem {
  /** The pid of `npm start`. */
  readonly pid: number;
  readonly apiUrl: string;
  readonly consoleUrl: string;
  readonly gateUrl: string;
  /** Controls the simulated venue and its quote feed, if they are running. */
  readonly venueControlUrl: string;
  /** The same for the second simulated venue, if there is one. */
  readonly secondControlUrl?: string | undefined;
  /** Undefined if Temporal is an external server. */
  readonly temporalUiUrl?: string | undefined;
  readonly databaseUrl: string;
  readonly temporalAddress: string;
  readonly kafkaBrokers: string;
  /** Its venues, and its names on the servers, which commands such as `recover` need as well. */
  readonly venueSettings?: NodeJS.ProcessEnv;
  /** Its `TRADING_DAY_END`, unless that is the default. */
  readonly tradingDayEnd?: string | undefined;
  readonly firmName?: string | undefined;
  readonly accountId: string;
  /** A file that contains the account's API key. */
  readonly apiKeyFile: string;
  /** A file that contains an operator's API key. */
  readonly operatorKeyFile: string;
  /** A service gets a new pid when it is restarted. */
  readonly services: PerService<{ readonly pid: number; readonly adminUrl: string }>;
}

function fileOf(dataDir: string): string {
  return join(dataDir, 'running.json');
}

/** Undefined if no system is running with this data directory. */
export function readRunningSystem(dataDir: string): RunningSystem | undefined {
  try {
    return JSON.parse(readFileSync(fileOf(dataDir), 'utf8')) as RunningSystem;
  } catch {
    return undefined;
  }
}

/** The nearest system that is running in this project, with one of these venues. */
export function findRunningSystem(
  venues: readonly LocalVenue[] = LOCAL_VENUES,
  from = homeFolder(),
): RunningSystem | undefined {
  return foldersOfProject(from)
    .flatMap((home) => venues.map((venue) => readRunningSystem(dataFolder(venue, home))))
    .find((system) => system !== undefined);
}

const SHARED_SETTINGS = [
  'VENUES',
  'VENUE_HEALTH_URLS',
  'KAFKA_TOPIC_PREFIX',
  'KAFKA_EXECUTIONS_GROUP_ID',
  'KAFKA_REPLICATION_FACTOR',
  'TEMPORAL_NAMESPACE',
  'TEMPORAL_TASK_QUEUE',
  'TEMPORAL_SCHEDULE_PREFIX',
];

/** Picks the settings that commands share with the processes. */
export function sharedSettingsOf(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(SHARED_SETTINGS.map((name) => [name, environment[name]]));
}

/** Gives a command the addresses and settings of the local system, unless it has servers of its own. */
export function useLocalSystem(
  local: RunningSystem,
  environment: NodeJS.ProcessEnv,
  words: readonly string[],
): void {
  const servers = {
    DATABASE_URL: local.databaseUrl,
    TEMPORAL_ADDRESS: local.temporalAddress,
    KAFKA_BROKERS: local.kafkaBrokers,
  };
  if (Object.entries(servers).some(([name, address]) => (environment[name] ?? address) !== address)) return;
  Object.assign(environment, servers);
  environment['QUOTE_GATE_URL'] ??= local.gateUrl;
  for (const [name, value] of Object.entries(local.venueSettings ?? {})) environment[name] ??= value;
  // Another database has a trading day and a firm of its own.
  if ((databaseUrlIn(words) ?? local.databaseUrl) === local.databaseUrl) useOwnSettings(local, environment);
}

function useOwnSettings({ tradingDayEnd, firmName }: RunningSystem, environment: NodeJS.ProcessEnv): void {
  if (tradingDayEnd !== undefined) environment['TRADING_DAY_END'] ??= tradingDayEnd;
  if (firmName !== undefined) environment['FIRM_NAME'] ??= firmName;
}

/** The value of `--database-url` in a command line. */
function databaseUrlIn(words: readonly string[]): string | undefined {
  return /(?:^| )--database-url[ =](\S+)/.exec(words.join(' '))?.[1];
}

/** Replaces the file atomically. Only its owner may read it, because it contains the database password. */
export function writeRunningSystem(dataDir: string, system: RunningSystem): void {
  const unfinished = `${fileOf(dataDir)}.unfinished`;
  writeFileSync(unfinished, `${JSON.stringify(system, null, 2)}\n`, { mode: 0o600 });
  renameSync(unfinished, fileOf(dataDir));
}

export function removeRunningSystem(dataDir: string): void {
  rmSync(fileOf(dataDir), { force: true });
}
