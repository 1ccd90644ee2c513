import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { ROOT } from './checkout.mjs';
import { execute, wasInterrupted } from './run.mjs';
import { suiteOf } from './suites.cjs';

/** A run has no overall limit. It fails if no check or test file ends for this long. */
const SILENCE_TIMEOUT_MS = 20 * 60_000;
/** The end of the output repeats this much of each failure. */
const MAX_FAILURE_CHARACTERS = 1_500;
const JEST = join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
const REPORTER = join(ROOT, 'scripts', 'lib', 'progress-reporter.cjs');

const total = { passed: 0, failed: 0, skipped: 0 };

/** Runs checks and tests, and prints their totals as the last line. */
export async function withTotals(work) {
  const startedAt = performance.now();
  try {
    await work();
  } catch (error) {
    total.failed += 1;
    console.log(`✗ ${error.message}`);
  }
  console.log(`\nfinished in ${secondsSince(startedAt)} s`);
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

/** Returns the test files of some suites. @param {readonly string[]} words if any, a file's path must contain one */
export function testFiles(suites, words = []) {
  const files = readdirSync(join(ROOT, 'test'), { recursive: true })
    .filter((file) => file.endsWith('.test.ts') && suites.includes(suiteOf(file)))
    .map((file) => join('test', file));
  const wanted = files.filter((file) => words.length === 0 || words.some((word) => file.includes(word)));
  if (wanted.length === 0)
    throw new Error(`no test file is named "${words.join(' ')}". There are:\n${files.join('\n')}`);
  return wanted;
}

/**
 * Runs test files with Jest, and counts their tests.
 * @param {readonly string[]} files
 * @param {{ node: string, workers: number, addresses?: Record<string, string>, testTimeoutMs?: number }} options
 */
export async function runTests(files, { node, workers, addresses, testTimeoutMs = 0 }) {
  if (wasInterrupted()) throw new Error('interrupted');
  const folder = mkdtempSync(join(tmpdir(), 'tekil-report-'));
  const report = join(folder, 'report.json');
  const options = [
    '--ci',
    '--json',
    `--outputFile=${report}`,
    `--reporters=${REPORTER}`,
    `--maxWorkers=${workers}`,
  ];
  if (testTimeoutMs > 0) options.push(`--testTimeout=${testTimeoutMs}`);
  try {
    const { code, trouble, output } = await execute(node, [JEST, ...options, '--runTestsByPath', ...files], {
      timeoutMs: SILENCE_TIMEOUT_MS + testTimeoutMs,
      reportsProgress: true,
      // The tests start many processes, which share what Node.js has compiled.
      env: { ...process.env, ...addresses, NODE_COMPILE_CACHE: join(folder, 'compiled') },
    });
    // Tests cause errors on purpose, whose logs would only confuse in a run that passes. Temporal's SDK writes some
    // of them to standard output.
    if (code !== 0) console.log(output);
    const failed = existsSync(report) ? count(JSON.parse(readFileSync(report, 'utf8'))) : undefined;
    // Jest can fail without a failed test: if it could not start or did not end.
    if (failed === undefined || (code !== 0 && failed === 0))
      throw new Error(`Jest ${trouble ?? `ended with ${code}`}`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Adds Jest's report to the totals, and names the tests that did not pass, with the reason. Returns the number of failures. */
function count(report) {
  const failed = report.numFailedTests + report.numRuntimeErrorTestSuites;
  total.passed += report.numPassedTests;
  total.failed += failed;
  total.skipped += report.numPendingTests + report.numTodoTests;
  for (const { status, fullName, failureMessages } of report.testResults.flatMap(
    (file) => file.assertionResults,
  )) {
    if (status !== 'passed') console.log(`${status === 'failed' ? 'failed' : 'skipped'}: ${fullName}`);
    for (const message of failureMessages) console.log(message.slice(0, MAX_FAILURE_CHARACTERS));
  }
  return failed;
}

function secondsSince(startedAt) {
  return Math.round((performance.now() - startedAt) / 1000);
}
