import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Connection } from '@temporalio/client';
import { Client } from 'pg';
import { filesOf, type ProgramFiles } from '../../src/dev/data-directory';
import { ManagedProcess } from '../../src/dev/managed-process';
import { freePort } from '../../src/dev/ports';
import { isProgram, run, which } from '../../src/dev/programs/commands';
import { DOWNLOAD_TIMEOUT_MS, downloadOnce, findDownload } from '../../src/dev/programs/downloads';
import { provide, type Program } from '../../src/dev/programs/program';
import type { TemporalServer } from '../../src/dev/temporal';
import { packageRoot } from '../../src/platform/package-root';
import { ensureSearchAttributes } from '../../src/temporal/search-attributes';

export const SERVER_VERSION = '1.31.2';
const VERSION = `v${SERVER_VERSION}`;
const DOWNLOAD = `temporal-server-${VERSION}`;
const TOOL_TIMEOUT_MS = 120_000;
const READY_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 10_000;
const RPC_TIMEOUT_MS = 5_000;
const WEEK_SECONDS = 604_800;

/** Raises the server's rate limits, so that they don't limit the measurements. */
const RATE_LIMITS = [
  'frontend.rps',
  'frontend.namespaceRPS',
  'frontend.namespaceCount',
  'history.rps',
  'matching.rps',
]
  .map((key) => `${key}:\n  - value: 20000\n`)
  .join('');

const go: Program<string> = { name: 'Go', remedy: 'install it', sources: [{ find: () => which('go') }] };

/** The folder with the programs `server` and `sql`. The Temporal CLI has only a server on SQLite. */
export const temporalServerPrograms: Program<string> = {
  name: 'the Temporal server',
  remedy: `install Go, or set TEMPORAL_SERVER_BIN to a folder with "server" and "sql" of Temporal ${VERSION}`,
  sources: [
    { find: () => ifComplete(process.env['TEMPORAL_SERVER_BIN']) },
    {
      find: () => findDownload(DOWNLOAD),
      download: {
        origin: 'from its makers and building it with Go, which takes about five minutes',
        needs: [go],
        run: () => downloadOnce(DOWNLOAD, build),
      },
    },
  ],
};

function ifComplete(folder: string | undefined): string | undefined {
  return folder !== undefined && ['server', 'sql'].every((name) => isProgram(join(folder, name)))
    ? folder
    : undefined;
}

async function build(folder: string): Promise<void> {
  const packages = ['cmd/server', 'cmd/tools/sql'].map((each) => `go.temporal.io/server/${each}@${VERSION}`);
  // Without debug information, the build is faster.
  await run('go', ['install', '-ldflags=-s -w', '-gcflags=all=-dwarf=false', ...packages], {
    env: { GOBIN: folder, CGO_ENABLED: '0' },
    timeoutMs: DOWNLOAD_TIMEOUT_MS,
  });
}

const DATABASES = {
  temporal: { name: 'tekil_temporal', schema: 'postgresql/v12/temporal' },
  visibility: { name: 'tekil_visibility', schema: 'postgresql/v12/visibility' },
} as const;

export interface TemporalMember extends TemporalServer {
  readonly pid: number;
  readonly httpPort: number;
  readonly logFile: string;
}

/**
 * Creates the databases of a Temporal server on PostgreSQL, with the settings of `deploy/temporal`. The development server
 * uses SQLite instead. Returns a function that starts the server, always on the same ports. Given another address of
 * this machine, it starts a member of a cluster there, which logs who the others are.
 */
export async function prepareTemporalOnPostgres(
  postgresUrl: string,
  dataDir: string,
): Promise<(host?: string) => Promise<TemporalMember>> {
  const folder = await provide(temporalServerPrograms);
  const { hostname, port, username, password } = new URL(postgresUrl);
  const database = ['--plugin', 'postgres12', '--ep', hostname, '-p', port, '-u', username, '--pw', password];
  for (const { name, schema } of Object.values(DATABASES)) {
    const sql = (...args: string[]) =>
      promisify(execFile)(join(folder, 'sql'), [...database, '--db', name, ...args], {
        timeout: TOOL_TIMEOUT_MS,
      });
    await sql('create');
    await sql('setup-schema', '-v', '0.0');
    await sql('update-schema', '--schema-name', schema);
  }
  await runSetting(postgresUrl, DATABASES.temporal.name, 'sessions.sql');
  await runSetting(postgresUrl, DATABASES.visibility.name, 'visibility.sql');
  const files = filesOf(dataDir, 'temporal-server');
  mkdirSync(files.folder, { recursive: true });
  // The cluster is new, and each measurement has a task queue of its own.
  const settings = readSetting('dynamic-config.yaml').replaceAll(/^ +constraints: .*\n/gm, '');
  writeFileSync(join(files.folder, 'dynamic.yaml'), settings + RATE_LIMITS);
  const ports = await Promise.all(Array.from({ length: 9 }, () => freePort()));
  return (host) => startServer(join(folder, 'server'), files, new URL(postgresUrl), { host, ports });
}

/** Limits the requests of each namespace, from the server's next start on. A running server would take up to a minute to notice. */
export function limitNamespaces(dataDir: string, perSecond: number): void {
  const file = join(filesOf(dataDir, 'temporal-server').folder, 'dynamic.yaml');
  const setting = /(?<=^frontend\.namespaceRPS:\n {2}- value: )\d+/m;
  writeFileSync(file, readFileSync(file, 'utf8').replace(setting, String(perSecond)));
}

async function runSetting(postgresUrl: string, database: string, file: string): Promise<void> {
  const url = new URL(postgresUrl);
  url.pathname = `/${database}`;
  const client = new Client({ connectionString: url.href });
  await client.connect();
  await client.query(readSetting(file));
  await client.end();
}

async function startServer(
  command: string,
  files: ProgramFiles,
  { hostname, port, username, password }: URL,
  { host: member, ports }: { readonly host: string | undefined; readonly ports: readonly number[] },
): Promise<TemporalMember> {
  const host = member ?? '127.0.0.1';
  const own = (file: string): string => (member === undefined ? file : `${file}.${member}`);
  const server = await ManagedProcess.start({
    name: 'Temporal on PostgreSQL',
    command,
    args: ['--allow-no-auth', 'start'],
    env: {
      ...process.env,
      DB: 'postgres12_pgx',
      GOGC: '400',
      POSTGRES_SEEDS: hostname,
      DB_PORT: port,
      POSTGRES_USER: username,
      POSTGRES_PWD: password,
      DBNAME: DATABASES.temporal.name,
      VISIBILITY_DBNAME: DATABASES.visibility.name,
      NUM_HISTORY_SHARDS: '16',
      SQL_MAX_CONNS: '20',
      SQL_VIS_MAX_CONNS: '5',
      BIND_ON_IP: host,
      TEMPORAL_BROADCAST_ADDRESS: host,
      LOG_LEVEL: member === undefined ? 'error' : 'info',
      DYNAMIC_CONFIG_FILE_PATH: join(files.folder, 'dynamic.yaml'),
      ...portVariables(ports),
    },
    logFile: own(files.log),
    log: 'new',
    pidFile: own(files.pid),
    stopSignal: 'SIGTERM',
    stopTimeoutMs: STOP_TIMEOUT_MS,
  });
  const [frontend = 0, , , , httpPort = 0] = ports;
  const address = `${host}:${frontend}`;
  await server.waitUntilReady(() => ensureNamespace(address), READY_TIMEOUT_MS);
  await server.waitUntilReady(
    () => ensureSearchAttributes({ address, namespace: 'default' }),
    READY_TIMEOUT_MS,
  );
  return {
    address,
    port: frontend,
    httpPort,
    pid: server.pid!,
    logFile: own(files.log),
    stop: () => server.stop(),
    kill: () => server.kill(),
  };
}

function readSetting(file: string): string {
  return readFileSync(join(packageRoot(), 'deploy', 'temporal', file), 'utf8');
}

function portVariables(ports: readonly number[]): Record<string, string> {
  const names = [
    ...['FRONTEND_GRPC_PORT', 'FRONTEND_MEMBERSHIP_PORT', 'HISTORY_GRPC_PORT', 'HISTORY_MEMBERSHIP_PORT'],
    'FRONTEND_HTTP_PORT',
    ...['MATCHING_GRPC_PORT', 'MATCHING_MEMBERSHIP_PORT', 'WORKER_GRPC_PORT', 'WORKER_MEMBERSHIP_PORT'],
  ];
  return Object.fromEntries(names.map((name, index) => [name, String(ports[index])]));
}

export async function ensureNamespace(address: string, namespace = 'default'): Promise<void> {
  const connection = await Connection.connect({ address, connectTimeout: RPC_TIMEOUT_MS });
  try {
    await connection.withDeadline(Date.now() + RPC_TIMEOUT_MS, async () => {
      try {
        await connection.workflowService.registerNamespace({
          namespace,
          workflowExecutionRetentionPeriod: { seconds: WEEK_SECONDS as never },
        });
      } catch (error) {
        if (!String(error).includes('already exists')) throw error;
      }
      await connection.workflowService.describeNamespace({ namespace });
    });
  } finally {
    await connection.close();
  }
}
