import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { packageRoot } from '../../src/platform/package-root';
import { freeTestPort } from './ports';
import { waitFor } from './wait-for';

const LOG_LINES = 40;
const READY_TIMEOUT_MS = 90_000;
const STOP_TIMEOUT_MS = 20_000;
/** Keeps compiled code, because the tests start these processes more than a hundred times. */
const NODE_COMPILE_CACHE = join(packageRoot(), '.tekil', 'compile-cache');

/** One of Tekil's processes, run from the build and configured by its environment as in production. */
export interface ServiceProcess {
  readonly name: string;
  readonly adminPort: number;
  readonly pid: number;
  /** Resolves with the exit code, or with the signal that ended the process. */
  readonly exited: Promise<number | NodeJS.Signals>;
  /** The last lines of the log. */
  log(): string;
  /** Calls the listener with each further line of the level `error`. */
  onError(listener: (line: string) => void): void;
  /** Sends SIGTERM and waits until the process has ended. */
  stop(): Promise<void>;
  /** Sends SIGKILL and waits until the process has ended. */
  kill(): Promise<void>;
  /** Suspends the process with SIGSTOP, without its knowledge. */
  freeze(): void;
  thaw(): void;
  /** Reads a metric, summed over all label sets that contain `labels`. */
  metric(name: string, labels?: Readonly<Record<string, string>>): Promise<number>;
}

/**
 * Starts a process and waits until it is ready.
 * @param entry a file of the build or a TypeScript file of the tests, relative to the repository.
 */
export async function startService(
  entry: string,
  env: Readonly<Record<string, string>>,
): Promise<ServiceProcess> {
  const adminPort = await freeTestPort();
  const loader = entry.endsWith('.ts') ? ['--require', 'tsx/cjs'] : [];
  const child = spawn(process.execPath, [...loader, join(packageRoot(), entry)], {
    cwd: packageRoot(),
    env: {
      PATH: process.env['PATH'],
      LOG_LEVEL: 'info',
      KAFKA_REPLICATION_FACTOR: '1',
      NODE_COMPILE_CACHE,
      ...env,
      ADMIN_PORT: String(adminPort),
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const lines = keepLog(child);
  const exited = new Promise<number | NodeJS.Signals>((resolve) => {
    child.once('exit', (code, signal) => {
      resolve(signal ?? code ?? 0);
    });
  });
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    if (!hasExited(child)) child.kill(signal);
    // A suspended process reacts to nothing but SIGKILL.
    const killTimer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await exited;
    clearTimeout(killTimer);
  };
  try {
    await waitFor(`${entry} to be ready`, () => hasExited(child) || isReady(adminPort), READY_TIMEOUT_MS);
  } catch (error) {
    // Nobody else could end it, and it would keep its ports.
    await end('SIGKILL');
    throw new Error(`${entry} did not start:\n${lines.join('\n')}`, { cause: error });
  }
  if (hasExited(child)) throw new Error(`${entry} ended with ${await exited}:\n${lines.join('\n')}`);
  return {
    name: entry,
    adminPort,
    pid: child.pid ?? 0,
    exited,
    log: () => lines.join('\n'),
    onError: (listener) => {
      createInterface(child.stdout).on('line', (line) => {
        if (line.includes('"level":50')) listener(line);
      });
    },
    stop: () => end('SIGTERM'),
    kill: () => end('SIGKILL'),
    freeze: () => child.kill('SIGSTOP'),
    thaw: () => child.kill('SIGCONT'),
    metric: (metric, labels = {}) => readMetric(adminPort, metric, labels),
  };
}

/** Returns the array that receives the process's last lines of output. */
function keepLog(child: ChildProcess): string[] {
  const lines: string[] = [];
  const keep = (chunk: Buffer): void => {
    lines.push(...chunk.toString('utf8').split('\n').filter(Boolean));
    lines.splice(0, Math.max(0, lines.length - LOG_LINES));
  };
  child.stdout?.on('data', keep);
  child.stderr?.on('data', keep);
  return lines;
}

function hasExited(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

async function isReady(adminPort: number): Promise<boolean> {
  return (await fetch(`http://127.0.0.1:${adminPort}/readyz`)).ok;
}

async function readMetric(
  adminPort: number,
  name: string,
  labels: Readonly<Record<string, string>>,
): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${adminPort}/metrics`);
  const wanted = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
  return (await response.text())
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
    .filter((line) => wanted.every((label) => line.includes(label)))
    .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}
