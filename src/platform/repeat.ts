import { setTimeout } from 'node:timers/promises';

/** Work that is repeated until it is stopped. */
export interface Repetition {
  /** Waits for the work in progress. */
  readonly stop: () => Promise<void>;
}

export interface HurriedRepetition extends Repetition {
  /** Ends the present pause, or skips the next one. */
  readonly hurry: () => void;
}

/** Runs `work` again and again, with a pause after each run. It must not reject. */
export function repeat(
  work: (signal: AbortSignal) => Promise<void>,
  pauseMs: number | (() => number),
): HurriedRepetition {
  const stopping = new AbortController();
  const { signal } = stopping;
  let pause = new AbortController();
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      await work(signal);
      const ms = typeof pauseMs === 'number' ? pauseMs : pauseMs();
      await setTimeout(ms, undefined, { signal: pause.signal }).catch(() => undefined);
      if (pause.signal.aborted) pause = new AbortController();
    }
  };
  const running = run();
  return {
    hurry: () => {
      pause.abort();
    },
    stop: async () => {
      stopping.abort();
      pause.abort();
      await running;
    },
  };
}

/** Runs `batch` until it returns false. `maxBatches` bounds a turn, so that the process can stop in between. */
export async function inBatches(maxBatches: number, batch: () => Promise<boolean>): Promise<void> {
  for (let left = maxBatches; left > 0 && (await batch());) left -= 1;
}

export interface PollLimits {
  readonly timeoutMs: number;
  /** The pause between two tries. */
  readonly intervalMs: number;
}

/**
 * Calls `attempt` until it returns something other than undefined, and returns that. Returns undefined if it still hasn't after
 * `timeoutMs`.
 */
export async function pollUntil<T>(
  attempt: () => Promise<T | undefined> | T | undefined,
  { timeoutMs, intervalMs }: PollLimits,
): Promise<T | undefined> {
  const giveUpAt = performance.now() + timeoutMs;
  for (;;) {
    const result = await attempt();
    if (result !== undefined || performance.now() > giveUpAt) return result;
    await setTimeout(intervalMs);
  }
}
