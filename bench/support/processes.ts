import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../src/dev/ports';
import { packageRoot } from '../../src/platform/package-root';
import { pollUntil } from '../../src/platform/repeat';

const READY_TIMEOUT_MS = 180_000;
const STOP_TIMEOUT_MS = 60_000;

export type Env = Readonly<Record<string, string>>;

export interface Helper {
  readonly pid: number;
  readonly stop: () => Promise<void>;
}

/** One of Tekil's processes. */
export interface Service extends Helper {
  readonly adminUrl: string;
  /** Resident memory in MiB. */
  readonly memoryMb: () => number;
  /** The highest resident memory so far. */
  readonly peakMemoryMb: () => number;
}

/** Starts a service from the build in `root`, as in production, and waits until it is ready. */
export async function startService(
  name: string,
  env: Env,
  root = packageRoot(),
  nodeFlags: readonly string[] = [],
): Promise<Service> {
  const adminPort = await freePort();
  const child = spawn(process.execPath, [...nodeFlags, join(root, 'dist', 'src', 'services', `${name}.js`)], {
    env: {
      PATH: process.env['PATH'],
      NODE_ENV: 'production',
      LOG_LEVEL: 'warn',
      ADMIN_PORT: String(adminPort),
      ...env,
    },
    stdio: ['ignore', process.stderr, 'inherit'],
    // As with `npm start`. Linux may share the processor between sessions, and each server has its own.
    detached: true,
  });
  endWithBenchmark(child);
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  const isReady = async (): Promise<boolean | undefined> => {
    if (hasEnded(child)) return false;
    const response = await fetch(`${adminUrl}/readyz`).catch(() => undefined);
    return response?.ok === true ? true : undefined;
  };
  if ((await pollUntil(isReady, { timeoutMs: READY_TIMEOUT_MS, intervalMs: 250 })) !== true) {
    await stopChild(child);
    throw new Error(`${name} of ${root} did not start`);
  }
  const { pid = 0 } = child;
  return {
    pid,
    adminUrl,
    memoryMb: () => statusMb(pid, 'VmRSS'),
    peakMemoryMb: () => statusMb(pid, 'VmHWM'),
    stop: () => stopChild(child),
  };
}

/** Starts a program from `bench` and waits until it prints "ready". */
export async function startHelper(file: string, args: readonly string[]): Promise<Helper> {
  const child = spawn(process.execPath, ['--import', 'tsx', join(packageRoot(), 'bench', file), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
    env: { ...process.env, NODE_ENV: 'production' },
  });
  endWithBenchmark(child);
  await once(child.stdout, 'data', { signal: AbortSignal.timeout(READY_TIMEOUT_MS) });
  return { pid: child.pid ?? 0, stop: () => stopChild(child) };
}

/** Starts `tekil start` from the build in `root`. */
export function startLocalSystem(root: string, env: Env): Helper {
  const child = spawn(process.execPath, [join(root, 'dist', 'src', 'cli', 'main.js'), 'start'], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, ...env },
  });
  endWithBenchmark(child);
  return { pid: child.pid ?? 0, stop: () => stopChild(child) };
}

/** For a process that is still starting when the benchmark fails or is interrupted. */
function endWithBenchmark(child: ChildProcess): void {
  process.setMaxListeners(0).once('exit', () => child.kill('SIGTERM'));
}

function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

async function stopChild(child: ChildProcess): Promise<void> {
  if (hasEnded(child)) return;
  child.kill('SIGTERM');
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
  await once(child, 'exit');
  clearTimeout(timer);
}

function statusMb(pid: number, name: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1] ?? 0) / 1_024);
}

/** Registers how something that was started is stopped. */
export type Defer = (stop: () => unknown) => void;

/** Runs `work`, and then stops what it has started, in reverse order. An error or Ctrl-C stops it as well. */
export async function withCleanup<T>(work: (defer: Defer) => Promise<T>): Promise<T> {
  const stops: (() => unknown)[] = [];
  const interrupted = new Promise<never>((_, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM'])
      process.on(signal, () => {
        reject(new Error(`stopped by ${signal}`));
      });
  });
  try {
    return await Promise.race([work((stop) => stops.push(stop)), interrupted]);
  } finally {
    while (stops.length > 0) await Promise.resolve().then(stops.pop()).catch(console.error);
  }
}
