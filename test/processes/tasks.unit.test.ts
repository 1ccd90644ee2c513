import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { packageRoot } from '../../src/platform/package-root';
import { POOLS } from '../../src/services/shared/connection-budget';
import { startTask } from '../../src/services/tasks/start-task';
import { TASKS } from '../../src/services/tasks/task-list';
import { alertRules } from '../repository/deployed-rules';
import { waitFor } from '../support/wait-for';

function setup() {
  const logger = silentLogger();
  const warn = jest.spyOn(logger, 'warn');
  return { lifecycle: new Lifecycle(logger), parts: { metrics: createMetrics(), logger }, warn };
}

describe('a task', () => {
  test('names its work when it fails, and pauses longer after each failure until it succeeds', async () => {
    const { lifecycle, parts, warn } = setup();
    let turns = 0;
    const run = (): Promise<void> =>
      [1, 2, 3, 4, 6].includes((turns += 1)) ? Promise.reject(new Error('no answer')) : Promise.resolve();
    startTask(lifecycle, parts, 'repairs', run, { ...TASKS.repairs, pauseMs: 1, maxPauseMs: 6 });
    await waitFor('seven turns', () => turns >= 7);
    await lifecycle.stop();
    expect(warn.mock.calls).toEqual(
      [2, 4, 6, 6, 2].map((pauseMs): unknown[] => [
        expect.objectContaining({ sample: 'repairs', pauseMs }),
        'could not repair stopped workflows; will retry',
      ]),
    );
    expect(await parts.metrics.registry.metrics()).toContain(
      'tekil_samples_total{sample="repairs",outcome="failed"} 5',
    );
  });

  test('that hangs holds up no other, and only its own timestamp gets old', async () => {
    const { lifecycle, parts } = setup();
    const timestamps = async (): Promise<number[]> =>
      (await parts.metrics.sampleTimestampSeconds.get()).values.map(({ value }) => value);
    const hang = (stopping: AbortSignal) =>
      new Promise((resolve) => {
        stopping.addEventListener('abort', resolve);
      });
    startTask(lifecycle, parts, 'mass_cancels', hang);
    startTask(lifecycle, parts, 'cancels', () => Promise.resolve());
    const [hanging, working = 0] = await timestamps();
    await waitFor('another turn', async () => (await timestamps())[1]! > working);
    expect((await timestamps())[0]).toBe(hanging);
    await lifecycle.stop();
  });
});

describe('the list of tasks', () => {
  const manual = readFileSync(join(packageRoot(), 'docs', 'operations.md'), 'utf8').replaceAll(/ +/g, ' ');
  const tasks = Object.entries(TASKS);

  test('is the table of the manual', () => {
    const rows = manual.matchAll(/^\| `([\w-]+)` \| ([\w-]+) \| (page|ticket|none) \|/gm);
    expect([...rows].map((row) => row.slice(1))).toEqual(
      tasks.map(([name, { process, alert }]) => [name, process.replace(' at once', ''), alert]),
    );
  });

  const sourcesOf = (folder: string): string =>
    readdirSync(join(packageRoot(), folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => readFileSync(join(packageRoot(), folder, file), 'utf8'))
      .join();

  test('has every task that is declared', () => {
    const declared = Array.from(sourcesOf('src').matchAll(/(\w+) = defineTask\(/g), ([, name]) => name!);
    const listed = readFileSync(join(packageRoot(), 'src/services/tasks/task-list.ts'), 'utf8').split(
      'TASKS = ',
    )[1];
    expect(declared.filter((name) => !new RegExp(`\\b${name},`).test(listed!))).toEqual([]);
  });

  test('has every name under which a failure is recorded', () => {
    const calls =
      /\b(?:isolate\w+|workThrough|forEachOrder)\(\s*[\w.]+,\s*'(.+?)'|\b(?:isUnpaused|failedAccounts|accountsToRetry)\('(.+?)'/g;
    const names = new Set(
      Array.from(sourcesOf('src').matchAll(calls), ([, first, second]) => first ?? second!),
    );
    expect([...names].filter((name) => !(name in TASKS)).toSorted()).toEqual(['close_day', 'night']);
  });

  test('uses only pools that the budget of its programs counts', () => {
    const uncounted = tasks.filter(([, { process, pool }]) => {
      const programs = process.startsWith('worker')
        ? ['order-api', 'order-worker']
        : [process.replace(' at once', '')];
      return (
        pool !== undefined && !programs.every((program) => POOLS[pool].programs.includes(program as never))
      );
    });
    expect(uncounted.map(([name]) => name)).toEqual([]);
  });

  test('says for which tasks TaskStalled pages', () => {
    const { expr } = alertRules().find(({ alert }) => alert === 'TaskStalled')!;
    expect(/sample=~"(.*)"/.exec(expr)?.[1]?.split('|')).toEqual(
      tasks.filter(([, { alert }]) => alert === 'page').map(([name]) => name),
    );
  });
});
