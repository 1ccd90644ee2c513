import { spawn } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from './checkout.mjs';
import { ProcessGroup } from './process-group.mjs';

const OUTPUT_TAIL_CHARS = 4_000;
const MAX_OUTPUT_CHARS = 4_000_000;
/** Time between the first signal and SIGKILL. */
const END_TIMEOUT_MS = 30_000;

/** The exit code of the command `timeout` if the time is over. */
const TIMED_OUT = 124;
const NOT_FOUND = 127;
/** The file descriptor on which a command reports its progress, apart from what its own children and libraries print. */
const PROGRESS = 3;

/** The process groups of all running commands. */
const running = new Set();
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
let interrupted = false;

/** Returns true if this script has received a signal to stop. */
export function wasInterrupted() {
  return interrupted;
}

/** While `work` runs, a signal stops the running commands but not this script. `wasInterrupted` then returns true. */
export async function outlivingSignals(work) {
  const onSignal = (signal) => {
    interrupted = true;
    for (const group of running) void group.end(signal);
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    return await work();
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
  }
}

/**
 * Runs a command and waits until it and all processes that it started have ended.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ timeoutMs: number, endTimeoutMs?: number, shown?: ('stdout' | 'stderr')[], cwd?: string,
 *   env?: Record<string, string | undefined>, onProgress?: (line: string) => void }} options
 *   `timeoutMs`: the longest time without progress, which is standard output by default; `endTimeoutMs`: time to end
 *   after a signal; `shown`: the streams that are printed, too; `onProgress`: gets the lines that the command
 *   writes to file descriptor 3, which are then its progress
 * @returns {Promise<{ code: number, output: string, standardOutput: string, trouble?: string }>}
 */
export async function execute(command, args, options) {
  const { timeoutMs, endTimeoutMs = END_TIMEOUT_MS, shown = [], cwd = ROOT, env = process.env } = options;
  const path = [join(ROOT, 'node_modules', '.bin'), env['PATH'] ?? ''].join(delimiter);
  const child = spawn(command, args, {
    cwd,
    env: { ...env, PATH: path },
    stdio: ['ignore', 'pipe', 'pipe', options.onProgress ? 'pipe' : 'ignore'],
    detached: true,
  });
  const kept = { output: '', standardOutput: '' };
  const keep = (key) => (chunk) => {
    kept[key] = `${kept[key]}${chunk}`.slice(-MAX_OUTPUT_CHARS);
  };
  child.stdout.on('data', keep('standardOutput')).on('data', keep('output'));
  child.stderr.on('data', keep('output'));
  for (const stream of shown) child[stream].pipe(process[stream]);
  if (options.onProgress) createInterface(child.stdio[PROGRESS]).on('line', options.onProgress);
  const group = new ProcessGroup(child.pid, endTimeoutMs);
  // What the command has left running would keep its output open.
  child.once('exit', () => void group.endRest());
  running.add(group);
  const outcome = await outlivingSignals(async () => {
    const reached = await outcomeOf(child, group, timeoutMs);
    await group.endRest();
    return reached;
  });
  running.delete(group);
  return { ...kept, ...outcome };
}

/** Runs a command without printing. @returns {Promise<string>} its standard output. @throws {Error} if it fails. */
export async function run(command, args, { timeoutMs }) {
  const { code, output, standardOutput, trouble } = await execute(command, args, { timeoutMs });
  if (code === 0) return standardOutput;
  const tail = output.slice(-OUTPUT_TAIL_CHARS).trim();
  throw new Error(`${command} ${args.join(' ')}: ${trouble ?? `exit code ${code}`}\n${tail}`.trim());
}

function outcomeOf(child, group, timeoutMs) {
  return new Promise((resolve) => {
    let trouble;
    const timer = setTimeout(() => {
      trouble = `made no progress for ${timeoutMs / 1000} s`;
      void group.end('SIGTERM');
    }, timeoutMs);
    (child.stdio[PROGRESS] ?? child.stdout).on('data', () => timer.refresh());
    child.once('error', (error) => {
      clearTimeout(timer);
      resolve({ code: NOT_FOUND, trouble: error.message });
    });
    child.once('close', (code, signal) => {
      clearTimeout(timer);
      if (trouble !== undefined) resolve({ code: TIMED_OUT, trouble });
      else if (code === null) resolve({ code: 128, trouble: `ended with ${signal}` });
      else resolve({ code });
    });
  });
}
