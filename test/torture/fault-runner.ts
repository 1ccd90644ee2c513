import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import type { Violation } from './checker/check';
import type { RunLog } from './log';
import type { FaultKind, PlannedFault } from './plan';

const LISTED_DURATION_MS = 3_000;
/** This many faults of each track happen even after the time is over, so the adapter gets each of its three signals. */
const MIN_FAULTS_PER_TRACK = 3;

type Cause = (kind: FaultKind, durationMs: number) => Promise<void>;

/** Causes faults and records which have happened. One that throws fails the run. */
export class FaultRunner {
  readonly counts = new Map<FaultKind, number>();
  readonly failures: Violation[] = [];
  readonly #cause: Cause;
  readonly #log: Pick<RunLog, 'write'>;
  readonly #signal: AbortSignal;

  constructor(cause: Cause, log: Pick<RunLog, 'write'>, signal: AbortSignal) {
    this.#cause = cause;
    this.#log = log;
    this.#signal = signal;
  }

  /** Causes all of these faults, however long that takes, with trading before and after each. */
  async runAll(kinds: readonly FaultKind[], awaitTrading: () => Promise<void>): Promise<void> {
    for (const kind of kinds) {
      await awaitTrading();
      await this.#run(kind, LISTED_DURATION_MS);
    }
    await awaitTrading();
  }

  /** Causes the faults of each track one after the other, until the time is over. */
  async runFor(tracks: readonly (readonly PlannedFault[])[], lengthMs: number): Promise<void> {
    const startedAt = performance.now();
    const follow = async (track: readonly PlannedFault[]): Promise<void> => {
      for (const [index, { kind, atMs, durationMs }] of track.entries()) {
        if (index >= MIN_FAULTS_PER_TRACK && performance.now() - startedAt > lengthMs) return;
        await sleep(Math.max(0, startedAt + atMs - performance.now()));
        await this.#run(kind, durationMs);
      }
    };
    await Promise.all([sleep(lengthMs), ...tracks.map(follow)]);
  }

  async #run(kind: FaultKind, durationMs: number): Promise<void> {
    this.#signal.throwIfAborted();
    this.#log.write('fault', `${kind} (${durationMs} ms)`);
    try {
      await this.#cause(kind, durationMs);
      this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
      this.#log.write('fault', `${kind}: over`);
    } catch (error) {
      this.failures.push({ rule: 'every fault can be caused', detail: `${kind}: ${inspect(error)}` });
      this.#log.write('fault', `${kind}: failed: ${String(error)}`);
    }
  }
}
