import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Connection } from '@temporalio/client';
import { KEYWORD_TYPE_NAME, SEARCH_ATTRIBUTES } from '../temporal/search-attributes';
import { createFilesOf } from './data-directory';
import { ManagedProcess, type RunningServer } from './managed-process';
import { freePort } from './ports';
import { provide } from './programs/program';
import { temporal } from './programs/temporal';
import type { Terminal } from './waiting';

export interface TemporalOptions {
  /** Workflows are kept here between starts. */
  readonly dataDir: string;
  readonly terminal?: Terminal | undefined;
  /** Serve the Web UI as well. */
  readonly ui: boolean;
  /** Default: any free port. */
  readonly port?: number | undefined;
  readonly uiPort?: number | undefined;
  /** Maximum number of signals that a run accepts. Default: 10,000, like every Temporal server. */
  readonly maxSignalsPerRun?: number | undefined;
  /** Further dynamic configuration of the server. */
  readonly settings?: typeof DYNAMIC_CONFIG;
}

export interface TemporalServer extends RunningServer {
  readonly address: string;
  readonly port: number;
  readonly pid?: number | undefined;
  readonly uiUrl?: string | undefined;
}

const STOP_TIMEOUT_MS = 3_000;
const CONNECT_TIMEOUT_MS = 1_000;
const NAMESPACE = 'default';

/** The development server's default rate limits are so low that tests would hit them. */
const MAX_REQUESTS_PER_SECOND = 20_000;
const DYNAMIC_CONFIG: Readonly<Record<string, boolean | number>> = {
  'system.enableActivityEagerExecution': true,
  'system.enableEagerWorkflowStart': true,
  'frontend.rps': MAX_REQUESTS_PER_SECOND,
  'frontend.namespaceRPS': MAX_REQUESTS_PER_SECOND,
  'frontend.namespaceRPS.visibility': MAX_REQUESTS_PER_SECOND,
  'frontend.namespaceCount': MAX_REQUESTS_PER_SECOND,
  'history.rps': MAX_REQUESTS_PER_SECOND,
  'matching.rps': MAX_REQUESTS_PER_SECOND,
};

/** Starts Temporal's development server on 127.0.0.1. @throws {StartError} with the end of its log. */
export async function startTemporal(options: TemporalOptions): Promise<TemporalServer> {
  const port = options.port ?? (await freePort());
  const uiPort = options.ui ? (options.uiPort ?? (await freePort())) : undefined;
  const files = createFilesOf(options.dataDir, 'temporal');
  const { path, uiOptions } = await provide(temporal);
  const ui = uiPort === undefined ? ['--headless'] : ['--ui-port', String(uiPort), ...uiOptions];
  const server = await ManagedProcess.start({
    name: 'Temporal',
    command: path,
    args: [...argumentsOf(join(files.folder, 'temporal.db'), port, options), ...ui],
    // Go collects garbage less often than by default. That saves processor time and costs some memory.
    env: { PATH: '/usr/bin:/bin', HOME: files.folder, GOGC: '400' },
    logFile: files.log,
    log: 'new',
    pidFile: files.pid,
    stopSignal: 'SIGTERM',
    stopTimeoutMs: STOP_TIMEOUT_MS,
    terminal: options.terminal,
  });
  await server.waitUntilReady(() => checkNamespace(port));
  return {
    address: `127.0.0.1:${port}`,
    port,
    ...(uiPort === undefined ? {} : { uiUrl: `http://127.0.0.1:${uiPort}` }),
    pid: server.pid,
    stop: () => server.stop(),
    kill: () => server.kill(),
  };
}

function argumentsOf(
  database: string,
  port: number,
  { maxSignalsPerRun = 10_000, settings }: TemporalOptions,
): string[] {
  const config = { ...DYNAMIC_CONFIG, 'history.maximumSignalsPerExecution': maxSignalsPerRun, ...settings };
  return [
    ...['server', 'start-dev', '--ip', '127.0.0.1', '--port', String(port), '--db-filename', database],
    ...['--sqlite-pragma', 'journal_mode=WAL', '--sqlite-pragma', 'synchronous=1', '--log-level', 'warn'],
    ...SEARCH_ATTRIBUTES.flatMap(({ name }) => ['--search-attribute', `${name}=${KEYWORD_TYPE_NAME}`]),
    ...Object.entries(config).flatMap(([key, value]) => ['--dynamic-config-value', `${key}=${value}`]),
  ];
}

/** Checks the namespace, which the server creates a moment after it opens its port. */
async function checkNamespace(port: number): Promise<void> {
  // A gRPC client waits a second after a refused connection. A plain socket fails at once.
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
  } finally {
    socket.destroy();
  }
  const connection = await Connection.connect({
    address: `127.0.0.1:${port}`,
    connectTimeout: CONNECT_TIMEOUT_MS,
  });
  try {
    await connection.withDeadline(Date.now() + CONNECT_TIMEOUT_MS, () =>
      connection.workflowService.describeNamespace({ namespace: NAMESPACE }),
    );
  } finally {
    await connection.close();
  }
}
