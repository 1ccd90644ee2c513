import { cpus, totalmem } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { withCleanup, type Defer } from './processes';

export interface Measured {
  readonly count: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** Makes at most `count` calls from a number of concurrent clients and measures their rate and latencies. */
export async function load(
  clients: number,
  count: number,
  call: (index: number) => Promise<unknown>,
  maxMs = Infinity,
): Promise<Measured> {
  const latenciesMs: number[] = [];
  let next = 0;
  const startedAt = performance.now();
  await Promise.all(
    Array.from({ length: clients }, async () => {
      while (next < count && performance.now() - startedAt < maxMs) {
        const index = next;
        next += 1;
        const sentAt = performance.now();
        await call(index);
        latenciesMs.push(performance.now() - sentAt);
      }
    }),
  );
  const seconds = (performance.now() - startedAt) / 1_000;
  return {
    count: latenciesMs.length,
    perSecond: latenciesMs.length / seconds,
    p50Ms: percentile(latenciesMs, 0.5),
    p99Ms: percentile(latenciesMs, 0.99),
  };
}

/** Makes calls at a fixed rate without waiting for earlier ones. Each gets the time at which it was due. */
export async function atRate<T>(
  perSecond: number,
  durationMs: number,
  call: (dueMs: number, index: number) => Promise<T>,
): Promise<T[]> {
  const startedAtMs = Date.now();
  return Promise.all(
    Array.from({ length: Math.ceil((perSecond * durationMs) / 1_000) }, async (_, index) => {
      const afterMs = Math.round((index * 1_000) / perSecond);
      await pause(Math.max(0, startedAtMs + afterMs - Date.now()));
      return call(startedAtMs + afterMs, index);
    }),
  );
}

export function percentile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
}

/** Formats values as their median, with the minimum and maximum in parentheses. */
export function spreadText(values: readonly number[], digits = 0): string {
  const [median, min, max] = [percentile(values, 0.5), percentile(values, 0), percentile(values, 1)];
  return `${median.toFixed(digits)} (${min.toFixed(digits)}–${max.toFixed(digits)})`;
}

/** Formats a Markdown table. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** Formats the line above a table: date, machine and command. */
export function heading(command: string): string {
  const [cpu] = cpus();
  const memory = `${Math.round(totalmem() / 2 ** 30)} GiB`;
  const date = new Date().toISOString().slice(0, 10);
  return `_${date}; ${cpus().length} cores (${cpu?.model ?? 'unknown'}), ${memory}; Node.js ${process.version}; \`${command}\`._`;
}

/** Runs a benchmark and ends the process with code 1 if it fails. */
export function runBenchmark(main: (defer: Defer) => Promise<void>): void {
  withCleanup(main).catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
}
