import { execFile, type ExecException } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

const VERSION_TIMEOUT_MS = 60_000;
const MAX_OUTPUT_BYTES = 4_000_000;
const OUTPUT_TAIL_CHARS = 4_000;

/** Returns the full path of a program on the PATH, or undefined. */
export function which(program: string): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  return folders.map((folder) => join(folder, program)).find(isProgram);
}

/** Returns true if the file exists and can be executed. */
export function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

interface RunOptions {
  readonly timeoutMs: number;
  /** What an error calls the command. */
  readonly name?: string;
  readonly cwd?: string;
  /** Added to the variables of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal | undefined;
}

/** Runs a command and returns its standard output. @throws {Error} with the end of its output if it fails */
export async function run(
  command: string,
  args: readonly string[],
  { timeoutMs, name = command, env, ...options }: RunOptions,
): Promise<string> {
  const settings = {
    ...options,
    env: { ...process.env, ...env },
    timeout: timeoutMs,
    maxBuffer: MAX_OUTPUT_BYTES,
  };
  try {
    return (await promisify(execFile)(command, args, settings)).stdout;
  } catch (cause) {
    throw commandFailure(name, cause, timeoutMs);
  }
}

/** Says why `execFile` has failed, with the end of the output. Node's own message names neither a time limit nor a signal. */
export function commandFailure(name: string, cause: unknown, timeoutMs: number): Error {
  const { stdout = '', stderr = '', code, signal, killed, message } = cause as ExecException;
  const end = typeof code === 'number' ? `exit code ${code}` : (signal ?? message);
  // Java handles the signal, and so has an exit code even then.
  const reason = killed === true ? `timed out after ${timeoutMs / 1_000} s` : end;
  const tail = `${String(stdout)}${String(stderr)}`.slice(-OUTPUT_TAIL_CHARS).trim();
  return new Error(`${name}: ${reason}\n${tail}`.trim(), { cause });
}

/** Returns what a program prints as its version, or an empty text if it doesn't run. */
export function versionOf(command: string, ...args: readonly string[]): Promise<string> {
  return run(command, [...args, '--version'], { timeoutMs: VERSION_TIMEOUT_MS }).catch(() => '');
}

/** Returns the first number of a program's version, or NaN if it doesn't run. */
export async function majorVersionOf(command: string): Promise<number> {
  return Number(/\d+/.exec(await versionOf(command))?.[0]);
}
