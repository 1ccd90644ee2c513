import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chownSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { createFilesOf, filesOf, type ProgramFiles } from './data-directory';
import { ManagedProcess, StartError, type ProcessOptions, type RunningServer } from './managed-process';
import { freePort } from './ports';
import { invocationAs, postgresUser, type PostgresUser } from './postgres-user';
import { runsWithout } from './process-info';
import { commandFailure } from './programs/commands';
import { postgres, type PostgresProgram } from './programs/postgres';
import { provide } from './programs/program';
import { START_TIMEOUT_MS, withNotices, type Terminal } from './waiting';

export interface PostgresOptions {
  /** The database cluster is kept here between starts. */
  readonly dataDir: string;
  readonly terminal?: Terminal | undefined;
  /** False for tests: committed data survives a crash of the server, but not of the machine. */
  readonly durable: boolean;
  /** Default: any free port. */
  readonly port?: number | undefined;
  /** Further settings of the server, as `name=value`. */
  readonly settings?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** The major version of a new cluster, if it must be this one. */
  readonly major?: number;
}

export interface PostgresServer extends RunningServer {
  /** Connects the superuser to the database `postgres`. */
  readonly url: string;
  readonly port: number;
}

const STOP_TIMEOUT_MS = 4_000;
const CONNECT_TIMEOUT_MS = 2_000;
const MAX_CONNECTIONS = 200;
/** After a crash, the old server's backends may hold its shared memory for a moment. */
const MAX_START_ATTEMPTS = 20;
const RETRY_INTERVAL_MS = 250;

/**
 * Starts PostgreSQL on 127.0.0.1. The first start creates the database cluster.
 * @throws {StartError} with the end of the server's log.
 */
export async function startPostgres(options: PostgresOptions): Promise<PostgresServer> {
  const binaries = await provide(postgresFor(options.dataDir, options.major));
  const port = options.port ?? (await freePort());
  const files = createFilesOf(options.dataDir, 'postgres');
  const cluster = clusterOf(files);
  const user = postgresUser();
  const password = await ensureCluster(binaries, files, user, options);
  const url = `postgres://postgres:${password}@127.0.0.1:${port}/postgres`;
  const settings = settingsOf(port, options).flatMap((setting) => ['-c', setting]);
  const processOptions: ProcessOptions = {
    name: 'PostgreSQL',
    ...invocationAs(user, join(binaries, 'postgres'), ['-D', cluster, ...settings], [binaries, cluster]),
    env: { ...environment(), ...options.env },
    logFile: files.log,
    log: 'new',
    pidFile: files.pid,
    // Fast shutdown: disconnects all clients and writes a checkpoint.
    stopSignal: 'SIGINT',
    stopTimeoutMs: STOP_TIMEOUT_MS,
    terminal: options.terminal,
  };
  for (let attempt = 1; ; attempt += 1) {
    const server = await ManagedProcess.start(processOptions);
    try {
      await server.waitUntilReady(() => checkConnection(url));
      return { url, port, stop: () => server.stop(), kill: () => server.kill() };
    } catch (error) {
      if (attempt === MAX_START_ATTEMPTS || !isWorthRetrying(error, cluster)) throw error;
      await pause(RETRY_INTERVAL_MS);
    }
  }
}

/** The program for a data directory: a cluster opens only with the major version that has created it. */
export function postgresFor(dataDir: string, newMajor?: number): PostgresProgram {
  const file = join(clusterOf(filesOf(dataDir, 'postgres')), 'PG_VERSION');
  return postgres(existsSync(file) ? Number(readFileSync(file, 'utf8')) : newMajor);
}

function settingsOf(port: number, { durable, settings: further = [] }: PostgresOptions): readonly string[] {
  const settings = [
    `port=${port}`,
    'listen_addresses=127.0.0.1',
    // A Unix socket in a shared folder could collide with another server's.
    'unix_socket_directories=',
    `max_connections=${MAX_CONNECTIONS}`,
    'timezone=UTC',
    'log_timezone=UTC',
    ...further,
  ];
  return durable ? settings : [...settings, 'fsync=off', 'full_page_writes=off'];
}

function clusterOf(files: ProgramFiles): string {
  return join(files.folder, 'cluster');
}

function environment(): NodeJS.ProcessEnv {
  return { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C', TZ: 'UTC' };
}

/** Creates the database cluster if it doesn't exist. Returns the superuser's password. */
async function ensureCluster(
  binaries: string,
  files: ProgramFiles,
  user: PostgresUser | undefined,
  { durable, terminal }: PostgresOptions,
): Promise<string> {
  const passwordFile = join(files.folder, 'password');
  const cluster = clusterOf(files);
  if (existsSync(cluster)) return readFileSync(passwordFile, 'utf8').trim();

  const password = randomBytes(18).toString('base64url');
  // Renamed when it's complete, so that an interrupted start can't leave half a cluster.
  const unfinished = `${cluster}.unfinished`;
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { recursive: true, mode: 0o700 });
  writeFileSync(passwordFile, `${password}\n`, { mode: 0o600 });
  if (user !== undefined) {
    for (const path of [unfinished, passwordFile]) chownSync(path, user.uid, user.gid);
  }
  const initdb = invocationAs(
    user,
    join(binaries, 'initdb'),
    [
      ...['-D', unfinished, '--locale=C', '--encoding=UTF8'],
      ...['--username=postgres', `--pwfile=${passwordFile}`, '--auth=scram-sha-256'],
      ...(durable ? [] : ['--no-sync']),
    ],
    [binaries, files.folder],
  );
  const creating = promisify(execFile)(initdb.command, initdb.args, {
    env: environment(),
    timeout: START_TIMEOUT_MS,
    signal: terminal?.signal,
    ...initdb.user,
  }).catch((cause: unknown) => {
    throw commandFailure('initdb', cause, START_TIMEOUT_MS);
  });
  await withNotices(creating, () => 'PostgreSQL: it is creating its database cluster', terminal);
  renameSync(unfinished, cluster);
  return password;
}

async function checkConnection(url: string): Promise<void> {
  const client = new Client({ connectionString: url, connectionTimeoutMillis: CONNECT_TIMEOUT_MS });
  await client.connect();
  try {
    await client.query('select 1');
  } finally {
    await client.end();
  }
}

function isWorthRetrying(error: unknown, cluster: string): boolean {
  if (!(error instanceof StartError)) return false;
  if (error.message.includes('is still in use')) return true;
  return error.message.includes('lock file "postmaster.pid" already exists') && removeStaleLock(cluster);
}

/**
 * Removes the cluster's lock file if the pid in it belongs to another program. That happens after a crash of the
 * machine or container, and PostgreSQL would refuse to start as long as the other program runs.
 */
function removeStaleLock(cluster: string): boolean {
  const lock = join(cluster, 'postmaster.pid');
  try {
    const pid = Number.parseInt(readFileSync(lock, 'utf8'), 10);
    if (!runsWithout(pid, cluster)) return false;
  } catch {
    return false;
  }
  rmSync(lock, { force: true });
  return true;
}
