import { setTimeout as pause } from 'node:timers/promises';
import { load, spreadText, table } from './measurements';
import { processorMs, type Processes } from './processor-time';

/** The values of one round, by their names. */
export type Round = Readonly<Record<string, number>>;

export interface Case {
  readonly name: string;
  readonly run: () => Promise<Round>;
}

export const RATE = 'per second';
const CPU = 'CPU ms';
/** Number of concurrent callers, if there are many. */
export const CLIENTS = 32;
/** Temporal writes its visibility rows after a workflow has ended. They belong to the round that has caused them. */
const SETTLE_MS = 1_000;

export function rateOf(count: number, startedAtMs: number): Round {
  return { [RATE]: (count * 1_000) / (performance.now() - startedAtMs) };
}

export interface Work {
  readonly processes: Processes;
  readonly call: (index: number) => Promise<unknown>;
  /** Waits for what the calls have left to do. */
  readonly finish?: () => Promise<unknown>;
}

/** Measures the highest rate, and the processor time that each process spends on a call. */
export async function steadyRound({ processes, call, finish }: Work, durationMs: number): Promise<Round> {
  // Opens the connections that were closed while other cases ran.
  await load(CLIENTS, CLIENTS, call);
  await finish?.();
  const before = { ...processorMs(processes), benchmark: ownMs() } as Round;
  const startedAtMs = performance.now();
  const { count } = await load(CLIENTS, Infinity, call, durationMs);
  await finish?.();
  const rate = rateOf(count, startedAtMs);
  await pause(SETTLE_MS);
  const times = Object.entries({ ...processorMs(processes), benchmark: ownMs() }).map(
    ([name, ms]) => [`of these, ${name}`, (ms - (before[name] ?? 0)) / count] as const,
  );
  return { ...rate, [CPU]: times.reduce((sum, [, ms]) => sum + ms, 0), ...Object.fromEntries(times) };
}

/** The callers, and the worker of the empty workflow, run in this process. */
export function ownMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/**
 * Runs each case once in every round, so that a slow minute of the machine affects all of them, and prints a table.
 * @returns the rounds of each case
 */
export async function runRounds(title: string, cases: readonly Case[], rounds: number): Promise<Round[][]> {
  const results = cases.map((each) => ({ ...each, measured: [] as Round[] }));
  for (let round = 1; round <= rounds; round += 1) {
    for (const { name, run, measured } of round % 2 === 1 ? results : results.toReversed()) {
      const result = await run();
      const values = Object.entries(result).map(([key, value]) => `${key} ${value.toFixed(1)}`);
      console.error(`${title}, round ${round}, ${name}: ${values.join('; ')}`);
      measured.push(result);
    }
  }
  printRounds(title, results, true);
  return results.map(({ measured }) => measured);
}

/** @param compares adds the ratios of the first column to the others, each calculated within a round */
export function printRounds(
  title: string,
  results: readonly { readonly name: string; readonly measured: readonly Round[] }[],
  compares: boolean,
): void {
  const columnsOf = (key: string): number[][] =>
    results.map(({ measured }) => measured.flatMap((round) => round[key] ?? []));
  const keys = new Set(results.flatMap(({ measured: [first = {}] }) => Object.keys(first)));
  const rows = [...keys].flatMap((key) => {
    const [first = [], ...others] = columnsOf(key);
    const ratios = others.map((values) => values.map((value, round) => (first[round] ?? NaN) / value));
    const isCompared = (key === RATE || key === CPU || /, m?s$/.test(key)) && others.length > 0;
    return [
      [key, ...[first, ...others].map(spread)],
      ...(compares && isCompared ? [['the first, divided by this', '', ...ratios.map(spread)]] : []),
    ];
  });
  console.log(`${table([title, ...results.map(({ name }) => name)], rows)}\n`);
}

/** Shows about three digits. */
function spread(values: readonly number[]): string {
  if (values.length === 0) return '';
  const largest = Math.max(...values);
  if (largest >= 100) return spreadText(values);
  return spreadText(values, largest >= 10 ? 1 : 2);
}
