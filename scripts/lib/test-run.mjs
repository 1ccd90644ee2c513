import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { cpus } from 'node:os';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import jestConfig from '../../jest.config.cjs';
import { ROOT } from './checkout.mjs';
import { chooseLater, keepOutcome } from './rotation.mjs';
import { execute, wasInterrupted } from './run.mjs';
import { suiteOf } from './suites.cjs';
import { jobsOf, runJobs, shardOf } from './test-jobs.mjs';
import { keepTime, printTimes, readJson, saveDurations } from './test-times.mjs';

/** A run has no overall limit. It fails if no check or test ends for this long. */
const SILENCE_TIMEOUT_MS = 20 * 60_000;
/** The end of the output repeats this much of each failure. */
const MAX_FAILURE_CHARACTERS = 1_500;
const JEST = join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
const SLOWEST_FILES = 10;
const JEST_CONFIG = {
  transform: jestConfig.projects[0].transform,
  moduleNameMapper: jestConfig.projects[0].moduleNameMapper,
  transformIgnorePatterns: jestConfig.projects[0].transformIgnorePatterns,
  roots: ['<rootDir>/test/support'],
  testMatch: ['<rootDir>/test/support/load-files.ts'],
  testEnvironment: '<rootDir>/scripts/lib/timed-environment.cjs',
  verbose: false,
};
/** A job begins with the heap that it will need, in MiB. V8 would collect garbage many times while it grows. */
const HEAP_FLAGS = ['--min-semi-space-size=32', '--initial-old-space-size=512'];
/** The tests start many processes, which share what Node.js has compiled. */
const NODE_COMPILE_CACHE = join(ROOT, '.tekil', 'compile-cache');

const total = { passed: 0, failed: 0, skipped: 0 };
/** The lines about tests that did not pass. */
const summary = [];

/** Runs checks and tests, and prints their totals as the last line, unless none has run. */
export async function withTotals(work) {
  const [startedAt, busyAtMs] = [performance.now(), busyMs()];
  try {
    await work();
  } catch (error) {
    total.failed += 1;
    console.log(`✗ ${error.message}`);
  }
  if (Object.values(total).every((number) => number === 0)) return;
  const used = Math.round((busyMs() - busyAtMs) / 1000);
  console.log(
    [...summary, `\nfinished in ${secondsSince(startedAt)} s, with ${used} s of processor time`].join('\n'),
  );
  console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);
  process.exitCode = total.failed === 0 ? 0 : 1;
}

/** Runs an npm script that counts as one test. Its output is printed only if it fails. */
export async function runCheck(script) {
  if (wasInterrupted()) throw new Error('interrupted');
  const startedAt = performance.now();
  const {
    code,
    output,
    trouble = '',
  } = await execute('npm', ['run', '--silent', script], { timeoutMs: SILENCE_TIMEOUT_MS });
  total[code === 0 ? 'passed' : 'failed'] += 1;
  if (code !== 0) console.log(`\n${output.trim()}\n${trouble}`);
  console.log(`${code === 0 ? '✓' : '✗'} ${script} (${secondsSince(startedAt)} s)`);
}

/** Runs a long command that counts as one test, and prints its output. Returns its numbers like `runJob`. */
export async function runCommand(line) {
  if (wasInterrupted()) throw new Error('interrupted');
  const [command, ...args] = line.split(' ');
  // Its own limits come first.
  const options = { timeoutMs: 2 * SILENCE_TIMEOUT_MS, shown: ['stdout', 'stderr'] };
  const { code, trouble } = await execute(command, args, options);
  if (wasInterrupted()) throw new Error('interrupted');
  total[code === 0 ? 'passed' : 'failed'] += 1;
  if (code !== 0) summary.push(`failed: ${line}: ${trouble ?? `ended with ${code}`}`);
  return { failed: Number(code !== 0), skipped: 0 };
}

/** Returns the names of the test files of some suites. @param {readonly string[]} words if any, a name must contain one */
export function testFiles(suites, words = []) {
  const names = readdirSync(join(ROOT, 'test'), { recursive: true })
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => file.replace('.test.ts', ''))
    .filter((name) => suites.includes(suiteOf(name)));
  const wanted = names.filter(
    (name) => words.length === 0 || words.some((word) => `test/${name}.test.ts`.includes(word)),
  );
  if (wanted.length === 0)
    throw new Error(`no test file is named "${words.join(' ')}". There are:\n${names.join('\n')}`);
  return wanted.toSorted();
}

/**
 * Does what the command line asks of some suites; docs/testing.md has the arguments.
 * @param {(runFiles: (options: { node: string, addresses: Record<string, string> }) => Promise<void>, hasChecks: boolean) => Promise<void>} withSetUp
 *   `hasChecks` is true if the checks of the whole repository belong to this run
 */
export async function runSuite(suites, slots, withSetUp, args = process.argv.slice(2)) {
  const options = {
    times: { type: 'boolean' },
    'save-times': { type: 'boolean' },
    shard: { type: 'string', default: '1/1' },
    shuffle: { type: 'string' },
    rotate: { type: 'boolean' },
  };
  const { values, positionals: words } = parseArgs({ args, options, allowPositionals: true });
  const shard = shardOf(testFiles(suites, words), values.shard);
  const names = values.rotate && words.length === 0 ? withoutLater(shard) : shard;
  if (values.times) return printTimes(names);
  if (values['save-times']) return saveDurations(testFiles(['units', 'servers', 'system']));
  let ended = 0;
  const counter = () => `${(ended += 1)}/${names.length} `;
  const runFiles = (setUp) =>
    runJobs(jobsOf(names, values.shuffle), slots, (job, slot) =>
      runJob(job.names, { ...setUp, slot, counter }),
    );
  await withSetUp(runFiles, words.length === 0 && values.shard.startsWith('1/'));
  printTimes(names, SLOWEST_FILES);
}

/** Returns the files of this landing, and names the others. `.ci/run` repeats these lines at its end. */
function withoutLater(names) {
  const { later, reason } = chooseLater(ROOT, names);
  console.log([`rotation: ${reason}`, ...later.map((name) => `later: ${name}`)].join('\n'));
  return names.filter((name) => !later.includes(name));
}

/**
 * Runs test files in one process of Jest. Returns the numbers of their tests, which it also adds to the totals.
 * @param {readonly string[]} names
 * @param {{ node: string, addresses: Record<string, string>, slot: number, counter?: () => string, testTimeoutMs?: number,
 *   seed?: number }} options
 */
export async function runJob(names, options) {
  if (wasInterrupted()) throw new Error('interrupted');
  const { code, trouble, output, tests } = await runJest(names, options);
  if (wasInterrupted()) throw new Error('interrupted');
  // Tests cause errors on purpose, whose logs would only confuse in a run that passes.
  if (code !== 0) console.log(output);
  const counts = count(tests);
  // Jest can fail without a failed test: if it could not start, a last hook has failed, or it did not end.
  if (counts.failed === 0 && (code !== 0 || tests.length === 0)) {
    counts.failed = 1;
    summary.push(`failed: ${names.join(', ')}: Jest ${trouble ?? `ended with ${code}`}`);
  }
  for (const name of names) keepOutcome(name, counts);
  for (const outcome of Object.keys(total)) total[outcome] += counts[outcome];
  return counts;
}

async function runJest(names, { addresses, slot, counter = () => '', testTimeoutMs, seed }) {
  const report = join(ROOT, '.tekil', 'test-reports', `${process.pid}-${slot}.json`);
  mkdirSync(dirname(report), { recursive: true });
  const config = JSON.stringify({ ...JEST_CONFIG, testTimeout: testTimeoutMs ?? jestConfig.testTimeout });
  const options = ['--ci', '--runInBand', '--forceExit', '--json', `--outputFile=${report}`];
  const outcome = await execute(process.execPath, [...HEAP_FLAGS, JEST, `--config=${config}`, ...options], {
    timeoutMs: SILENCE_TIMEOUT_MS + (testTimeoutMs ?? 0),
    onProgress: (line) => {
      if (line === '') return;
      const result = JSON.parse(line);
      keepTime(result);
      console.log(`${result.failed ? '✗' : '✓'} ${counter()}${result.name} (${result.seconds.toFixed(1)} s)`);
    },
    env: {
      ...process.env,
      ...addresses,
      NODE_COMPILE_CACHE,
      TEKIL_TEST_FILES: JSON.stringify(names),
      TEKIL_TEST_SEED: seed?.toString(),
      TEKIL_TEST_SLOT: String(slot),
    },
  });
  const tests = readJson(report).testResults?.[0]?.assertionResults ?? [];
  rmSync(report, { force: true });
  return { ...outcome, tests };
}

/** Counts tests by their outcome, and notes those that did not pass, with the reason. */
function count(tests) {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const { status, fullName, failureMessages } of tests) {
    const outcome = status in counts ? status : 'skipped';
    counts[outcome] += 1;
    if (outcome !== 'passed') summary.push(`${outcome}: ${fullName}`);
    summary.push(...failureMessages.map((message) => message.slice(0, MAX_FAILURE_CHARACTERS)));
  }
  return counts;
}

/** Processor time of the whole machine, so it includes the servers. */
function busyMs() {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0);
}

function secondsSince(startedAt) {
  return Math.round((performance.now() - startedAt) / 1000);
}
