import { setTimeout as sleep } from 'node:timers/promises';
import type { RunLog } from './log';
import type { Program } from './program';

const MAX_STARTS = 30;
const START_RETRY_MS = 1_000;

/** A process that is restarted after each end, as in production. */
export class Supervised {
  readonly name: string;
  /** How the process ended each time that nobody had killed or stopped it, with the end of its log. */
  readonly deaths: string[] = [];
  readonly #launch: () => Promise<Program>;
  readonly #log: RunLog;
  #process: Program | undefined;
  #starting: Promise<void> | undefined;
  #isClosed = false;
  #isWanted = true;

  constructor(name: string, launch: () => Promise<Program>, log: RunLog) {
    this.#launch = launch;
    this.name = name;
    this.#log = log;
  }

  start(): Promise<void> {
    this.#starting = this.#start();
    return this.#starting;
  }

  /** A process may end while it starts, if a server is down. It is then started again. */
  async #start(): Promise<void> {
    this.#isWanted = true;
    for (let attempt = 1; ; attempt += 1) {
      if (this.#isClosed) return;
      try {
        this.#process = await this.#launch();
        break;
      } catch (error) {
        this.#log.write('process', `${this.name} could not start: ${String(error).slice(0, 2_000)}`);
        if (attempt === MAX_STARTS) throw error;
        await sleep(START_RETRY_MS);
      }
    }
    const started = this.#process;
    void started.exited.then((how) => {
      if (!this.#isWanted || this.#process !== started) return;
      this.deaths.push(`${this.name} ended with ${how}:\n${started.log()}`);
      this.#log.write('process', this.deaths.at(-1) ?? '');
      // The death has already failed the run.
      this.start().catch(() => undefined);
    });
  }

  async kill(): Promise<void> {
    await this.#starting;
    this.#isWanted = false;
    await this.#process?.kill();
  }

  async stop(): Promise<void> {
    await this.#starting;
    this.#isWanted = false;
    await this.#process?.stop();
  }

  /** Ends the process for good, even if a fault is about to start it again. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.kill().catch(() => undefined);
  }

  async freeze(ms: number): Promise<void> {
    const frozen = this.#process;
    frozen?.freeze();
    await sleep(ms);
    frozen?.thaw();
  }
}
