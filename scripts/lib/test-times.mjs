import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from './checkout.mjs';
import { canShareProcess, suiteOf } from './suites.cjs';

/** The last result of each file in this checkout. */
const MEASURED = join(ROOT, '.tekil', 'test-times.json');
/** Committed, so that a fresh clone knows the long files, too. */
const EXPECTED = join(ROOT, 'test', 'durations.json');
/** Guesses for a file that isn't listed there. A long file that starts last leaves the other cores idle. */
const UNKNOWN_SECONDS = { short: 1, other: 120 };

export const readJson = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {});

/** Sorts the keys, so that a committed file changes little. */
export function writeJson(file, object) {
  const sorted = Object.fromEntries(Object.entries(object).toSorted(([a], [b]) => (a < b ? -1 : 1)));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(sorted, null, 2)}\n`);
}

const expected = readJson(EXPECTED);

export function expectedSeconds(name) {
  if (name in expected) return expected[name];
  return suiteOf(name) !== 'system' && canShareProcess(name) ? UNKNOWN_SECONDS.short : UNKNOWN_SECONDS.other;
}

/** @param {{ name: string, failed: boolean, seconds: number, processorSeconds: number }} result */
export function keepTime({ name, ...result }) {
  writeJson(MEASURED, { ...readJson(MEASURED), [name]: result });
}

/** Prints where the time of these files went in their last runs, longest first. */
export function printTimes(names, most = Infinity) {
  const rows = Object.entries(readJson(MEASURED)).filter(([name]) => names.includes(name));
  const sum = (field) => rows.reduce((total, [, result]) => total + result[field], 0);
  const all = [
    `all ${rows.length} files`,
    { seconds: sum('seconds'), processorSeconds: sum('processorSeconds') },
  ];
  const longest = rows.toSorted(([, a], [, b]) => b.seconds - a.seconds).slice(0, most);
  console.log('\n  seconds  processor');
  for (const [name, { seconds, processorSeconds, failed }] of [...longest, all]) {
    const times = seconds.toFixed(1).padStart(9) + processorSeconds.toFixed(1).padStart(11);
    console.log(`${times}  ${name}${failed ? ' (failed)' : ''}`);
  }
}

/** Updates the committed durations of these files with their last passes in this checkout, and removes all others. */
export function saveDurations(names) {
  const passed = Object.entries(readJson(MEASURED)).filter(([, { failed }]) => !failed);
  const all = {
    ...expected,
    ...Object.fromEntries(passed.map(([name, { seconds }]) => [name, Math.max(1, Math.round(seconds))])),
  };
  const isListed = ([name]) => names.includes(name);
  writeJson(EXPECTED, Object.fromEntries(Object.entries(all).filter(isListed)));
}
