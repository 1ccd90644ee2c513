import { writeFileSync } from 'node:fs';
import { attempt } from './servers';

/**
 * Finds the pages that would follow if an incident lasted longer. It continues each series as it has last moved, and lets promtool
 * run the rules on that. It misses what Tekil itself reports only after some minutes.
 */

export type Labels = Readonly<Record<string, string>>;

export interface Series {
  readonly metric: Labels;
  readonly values: readonly (readonly [atSeconds: number, value: string])[];
}

const STEP_SECONDS = 15;
/** Longer than the window and the `for` of any paging rule together. */
const STEPS = 64;
/** A larger number of seconds is a point in time. */
const EARLIEST_TIME = 1e9;

/** Returns the first value and the change per second, on a clock that starts at 0. */
function trendOf({ metric, values }: Series): [start: number, slope: number] {
  const name = metric['__name__']!;
  const numbers = values.map(([, value]) => Number(value));
  const [first, last] = [numbers[0]!, numbers.at(-1)!];
  const [from, to] = [values[0]![0], values.at(-1)![0]];
  const slope = last > first ? (last - first) / (to - from) : 0;
  if (/_(total|count|sum|bucket|offset)$/.test(name)) return [last, slope];
  if (name.endsWith('_seconds')) {
    if (last > EARLIEST_TIME) return [last - to, Math.sign(slope)];
    const isAge = first > 0 && slope > 0.5;
    if (isAge) return [last, 1];
  }
  // One reading of a backlog is no trend.
  return [name.endsWith('_messages') ? Math.min(...numbers) : last, 0];
}

function inputOf(series: Series) {
  const labels = Object.entries(series.metric).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  const [start, slope] = trendOf(series);
  return {
    series: `{${labels.join(',')}}`,
    values: `${start.toFixed(3)}+${(slope * STEP_SECONDS).toFixed(3)}x${STEPS}`,
  };
}

/** @param file receives promtool's input */
export async function forecastPages(
  recent: readonly Series[],
  ruleFiles: readonly string[],
  file: string,
): Promise<Labels[]> {
  const [interval, end] = [`${STEP_SECONDS}s`, `${STEP_SECONDS * STEPS}s`];
  const expr = `max without (alertstate) (max_over_time(ALERTS{alertstate="firing", severity="page"}[${end}]))`;
  // promtool prints a result only if it is unexpected, so this expects none.
  const test = { interval, input_series: recent.map(inputOf), promql_expr_test: [{ expr, eval_time: end }] };
  writeFileSync(
    file,
    JSON.stringify({ rule_files: ruleFiles, evaluation_interval: interval, tests: [test] }),
  );
  const { isOk, output } = await attempt('promtool', ['test', 'rules', file]);
  if (isOk) return [];
  const found = output.split('got:')[1]?.match(/\{.*?"\}/g);
  if (!found) throw new Error(`promtool has failed: ${output}`);
  return found.map((labels) =>
    Object.fromEntries([...labels.matchAll(/(\w+)="(.*?)"/g)].map(([, name, value]) => [name!, value!])),
  );
}
