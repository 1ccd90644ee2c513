import { spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { packageRoot } from '../../src/platform/package-root';
import type { ServiceProcess } from '../support/service-process';
import { waitFor } from '../support/wait-for';

export type Program = Pick<ServiceProcess, 'pid' | 'exited' | 'log' | 'stop' | 'kill' | 'freeze' | 'thaw'>;

export interface ProgramOptions {
  /** Default: Node.js. */
  readonly command?: string;
  /** Its arguments, with paths relative to the repository. */
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly isReady: (output: string) => boolean | Promise<boolean>;
  /** Receives all output. */
  readonly logFile?: string | undefined;
  /** Linux divides a busy processor among sessions. With its own, the program gets as much as a server does. */
  readonly hasOwnSession?: boolean;
}

const KEPT_CHARACTERS = 8_000;
const READY_TIMEOUT_MS = 120_000;
const STOP_TIMEOUT_MS = 20_000;

/** Starts a program that needn't have Tekil's admin server, and waits until it is ready. */
export async function startProgram(options: ProgramOptions): Promise<Program> {
  const { command = process.execPath, args, env, isReady, logFile, hasOwnSession = false } = options;
  const child = spawn(command, args, {
    cwd: packageRoot(),
    env: { PATH: process.env['PATH'], ...env },
    detached: hasOwnSession,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      // The beginning says that the program is ready, and the end why it has failed.
      output =
        output.slice(0, KEPT_CHARACTERS) + (output.slice(KEPT_CHARACTERS) + text).slice(-KEPT_CHARACTERS);
      if (logFile !== undefined) appendFileSync(logFile, text);
    });
  }
  const exited = new Promise<number | NodeJS.Signals>((resolve) => {
    child.once('exit', (code, signal) => {
      resolve(signal ?? code ?? 0);
    });
  });
  const hasExited = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    child.kill(signal);
    const killTimer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await exited;
    clearTimeout(killTimer);
  };
  const log = (): string => output.slice(-KEPT_CHARACTERS);
  await waitFor('the start', () => hasExited() || isReady(output), READY_TIMEOUT_MS).catch(() =>
    end('SIGKILL'),
  );
  if (hasExited()) throw new Error(`${args.join(' ')} did not start (${await exited}):\n${log()}`);
  return {
    pid: child.pid!,
    exited,
    log,
    stop: () => end('SIGTERM'),
    kill: () => end('SIGKILL'),
    freeze: () => child.kill('SIGSTOP'),
    thaw: () => child.kill('SIGCONT'),
  };
}
