import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, fstatSync, mkdirSync, openSync, readFileSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import { withDeadline } from '../platform/deadline';
import { pollUntil } from '../platform/repeat';
import { causeOfEnd, lastMessage } from './log-summary';
import { deleteRecord, recordProcess, stopRecordedProcess } from './process-record';
import { durationText, START_TIMEOUT_MS, withNotices, type Terminal } from './waiting';

export interface ProcessOptions {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Receives standard output and standard error. */
  readonly logFile: string;
  /** `new` starts an empty log and keeps the previous one as `*.before`; `continued` appends. */
  readonly log: 'new' | 'continued';
  /** Records the process, so that the next start can stop it if this one is killed. */
  readonly pidFile: string;
  /** Keeps standard input open, without writing to it. It ends with this process. */
  readonly keepInputOpen?: boolean;
  readonly stopSignal: NodeJS.Signals;
  /** The process is killed if it hasn't stopped after this time. */
  readonly stopTimeoutMs: number;
  readonly user?: { readonly uid: number; readonly gid: number };
  /** Shows what a slow start waits for. Its signal stops a process that isn't ready yet. */
  readonly terminal?: Terminal | undefined;
}

const PROBE_INTERVAL_MS = 25;
const PROBE_TIMEOUT_MS = 5_000;
const LOG_TAIL_BYTES = 200_000;

/** A program ended or wasn't ready in time. The message gives the cause in a few lines, and names the log. */
export class StartError extends Error {
  override readonly name = 'StartError';
}

export class StartTimeoutError extends StartError {}

/** A readiness check throws this if the program has said itself what it waits for. */
export class NotReadyError extends Error {}

/** A server that this process started. */
export interface RunningServer {
  readonly stop: () => Promise<void>;
  /** Simulates a crash. */
  readonly kill: () => Promise<void>;
}

/** A child process with a log file and a record on disk. */
export class ManagedProcess {
  /** Resolves when the process has ended, with a sentence that says how. */
  readonly ended: Promise<string>;
  readonly #options: ProcessOptions;
  readonly #child: ChildProcess;
  /** The offset at which this process began to write its log. */
  readonly #logStart: number;
  #ending: string | undefined;

  private constructor(options: ProcessOptions, child: ChildProcess, logStart: number) {
    this.#logStart = logStart;
    this.#options = options;
    this.#child = child;
    this.ended = new Promise((resolve) => {
      const end = (how: string): void => {
        this.#ending = how;
        deleteRecord(options.pidFile);
        resolve(how);
      };
      child.once('error', (error) => {
        end(`${options.name} could not be started: ${error.message}`);
      });
      child.once('exit', (code, signal) => {
        end(`${options.name} ended with ${signal ?? `exit code ${String(code)}`}`);
      });
    });
    if (child.pid !== undefined) recordProcess(options.pidFile, child.pid);
  }

  /** Starts the program. Stops it first if an earlier start left it running. */
  static async start(options: ProcessOptions): Promise<ManagedProcess> {
    await stopRecordedProcess(options.pidFile, options.stopSignal, options.stopTimeoutMs);
    options.terminal?.signal.throwIfAborted();
    mkdirSync(dirname(options.logFile), { recursive: true, mode: 0o700 });
    if (options.log === 'new' && existsSync(options.logFile)) {
      renameSync(options.logFile, `${options.logFile}.before`);
    }
    const log = openSync(options.logFile, 'a');
    try {
      const logStart = fstatSync(log).size;
      const child = spawn(options.command, options.args, {
        env: options.env,
        stdio: [options.keepInputOpen === true ? 'pipe' : 'ignore', log, log],
        // With its own process group it doesn't receive the terminal's Ctrl-C. This process stops it in order.
        detached: true,
        ...options.user,
      });
      return new ManagedProcess(options, child, logStart);
    } finally {
      closeSync(log);
    }
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /**
   * Waits until `probe` succeeds.
   * @throws {StartError} if the process ends first, or isn't ready after `timeoutMs`. It is killed in the latter case.
   */
  async waitUntilReady(probe: () => Promise<void>, timeoutMs = START_TIMEOUT_MS): Promise<void> {
    const { name, terminal } = this.#options;
    let cause: unknown;
    const isSettled = async (): Promise<true | undefined> => {
      if (this.#ending !== undefined) return true;
      try {
        await withDeadline(probe(), PROBE_TIMEOUT_MS, `the readiness check of ${name}`);
        return true;
      } catch (error) {
        cause = error;
        return undefined;
      }
    };
    const stop = (): void => void this.stop();
    terminal?.signal.addEventListener('abort', stop);
    const outcome = await withNotices(
      Promise.race([pollUntil(isSettled, { timeoutMs, intervalMs: PROBE_INTERVAL_MS }), this.ended]),
      () => `${name}: ${this.#reasonToWait(cause)}`,
      terminal,
    );
    terminal?.signal.removeEventListener('abort', stop);
    if (this.#ending !== undefined)
      throw new StartError(this.#explain(this.#ending, causeOfEnd(this.#readLog())));
    if (outcome !== undefined) return;
    await this.kill();
    const headline = `${name} was not ready within ${durationText(timeoutMs)}`;
    throw new StartTimeoutError(this.#explain(headline, [this.#reasonToWait(cause)]), { cause });
  }

  /** Stops the process. Kills it if that takes longer than `stopTimeoutMs`. */
  async stop(): Promise<void> {
    if (this.#ending !== undefined) return;
    // A second signal would cut its shutdown short.
    if (!this.#child.killed) this.#child.kill(this.#options.stopSignal);
    try {
      await withDeadline(this.ended, this.#options.stopTimeoutMs, `stopping ${this.#options.name}`);
    } catch {
      await this.kill();
    }
  }

  /** Ends the process with SIGKILL, like a crash. */
  async kill(): Promise<void> {
    if (this.#ending !== undefined) return;
    this.#child.kill('SIGKILL');
    await this.ended;
  }

  #reasonToWait(probeFailure: unknown): string {
    if (probeFailure instanceof NotReadyError) return probeFailure.message;
    const message = lastMessage(this.#readLog());
    return message === undefined
      ? 'it has not answered or logged anything yet'
      : `it last logged "${message}"`;
  }

  #explain(headline: string, lines: readonly string[]): string {
    return [headline, ...lines, `The whole log: ${this.#options.logFile}`].join('\n    ');
  }

  #readLog(): string {
    const { logFile } = this.#options;
    if (!existsSync(logFile)) return '';
    return readFileSync(logFile).subarray(this.#logStart).subarray(-LOG_TAIL_BYTES).toString();
  }
}
