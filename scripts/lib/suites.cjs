'use strict';

const { readFileSync } = require('node:fs');

/** Which test files each command runs, and how. `orders/ids.unit` names test/orders/ids.unit.test.ts, and ends with its kind. */

const WITHOUT_SERVERS = ['unit', 'property'];
const WITH_SERVERS = ['workflow', 'kafka', 'db'];
const SYSTEM = ['fault', 'e2e', 'browser', 'outside'];

const KINDS = ['drill', ...SYSTEM, ...WITH_SERVERS, ...WITHOUT_SERVERS];

/** The words that a file may have in its first line, as in `// runs: system, waiting`. docs/testing.md explains them. */
const MARKS = ['npm-test', 'system', 'every-landing', 'waiting', 'alone'];

const kindOf = (name) => name.split('.').at(-1);
const sources = new Map();

/** Sorting asks for each file many times. */
function sourceOf(name) {
  if (!sources.has(name)) sources.set(name, readFileSync(`${__dirname}/../../test/${name}.test.ts`, 'utf8'));
  return sources.get(name);
}

function marksOf(name) {
  const marks = /^\/\/ runs: (.*)/.exec(sourceOf(name))?.[1].split(', ') ?? [];
  const unknown = marks.find((mark) => !MARKS.includes(mark));
  if (unknown !== undefined)
    throw new Error(`test/${name}.test.ts begins with "${unknown}". The words: ${MARKS.join(', ')}`);
  return marks;
}

/** Returns the part of the tests that a file belongs to. Each file belongs to exactly one. */
function suiteOf(name) {
  const kind = kindOf(name);
  if (!KINDS.includes(kind))
    throw new Error(`test/${name}.test.ts must end with .KIND.test.ts. The kinds: ${KINDS.join(', ')}`);
  const marks = marksOf(name);
  if (marks.includes('npm-test')) return 'servers';
  if (marks.includes('system')) return 'system';
  if (WITHOUT_SERVERS.includes(kind)) return 'units';
  if (WITH_SERVERS.includes(kind)) return 'servers';
  return SYSTEM.includes(kind) ? 'system' : 'drills';
}

/** True for the files that only about every third landing runs: whole systems, browsers and outside programs. */
function isRotated(name) {
  return (
    suiteOf(name) === 'system' && SYSTEM.includes(kindOf(name)) && !marksOf(name).includes('every-landing')
  );
}

function loadOf(name) {
  return marksOf(name).find((mark) => mark === 'alone' || mark === 'waiting') ?? 'computing';
}

/**
 * A mock, and the runtime of Temporal's workers, would also apply to the other files in a process. An inner module of kafkajs that an
 * earlier file has loaded could no longer be repaired.
 */
function needsOwnProcess(name) {
  const source = sourceOf(name);
  return /jest\.mock\(|Runtime\.(install|instance)\(|installRuntime\(|from 'kafkajs\/src\//.test(source);
}

function canShareProcess(name) {
  if (!['db', ...WITHOUT_SERVERS].includes(kindOf(name)) || loadOf(name) !== 'computing') return false;
  return !needsOwnProcess(name);
}

/** The short tests of workflows share one process, with the runtime of test/support/test-worker.ts. */
function canShareRuntime(name) {
  return kindOf(name) === 'workflow' && suiteOf(name) === 'servers' && !needsOwnProcess(name);
}

/** True for a drill that gets a new seed for each run. */
const takesSeed = (name) => sourceOf(name).includes('drillSeed()');

module.exports = { KINDS, canShareProcess, canShareRuntime, isRotated, loadOf, suiteOf, takesSeed };
