import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { changedFiles, filesOfTest, git } from './changes.mjs';
import { isRotated } from './suites.cjs';

/** A landing runs one of three parts of the slowest test files. CONTRIBUTING.md has the rules. */

export const ROTATION = 'test/rotation.json';
const PARTS = [1, 2, 3];
/** Chosen so that the parts take about the same time. Change it only with a release, which runs all of them. */
const SALT = 1389;
/** How many changes of ROTATION are searched for the last landing. */
const MAX_ATTEMPTS = 20;

/** Depends only on the name. Parts that followed the durations would change with each new file, and another could miss its turn. */
export function partOf(name) {
  return PARTS[createHash('sha256').update(`${SALT} ${name}`).digest().readUInt32BE() % PARTS.length];
}

/**
 * Chooses the files that a landing leaves for later, and says why.
 * @returns {{ later: string[], reason: string }}
 */
export function chooseLater(root, names) {
  const { part, changed, doubt } = readTurn(root);
  if (doubt !== undefined) return { later: [], reason: `every file runs, because ${doubt}` };
  const canWait = (name) =>
    isRotated(name) &&
    partOf(name) !== part &&
    !existsSync(failureMark(name)) &&
    !filesOfTest(root, name).some((file) => changed.includes(file));
  return { later: names.filter(canWait), reason: `this landing runs part ${part} of ${PARTS.length}` };
}

/** Git doesn't know where a landing ends, so its last commit has to say so. Otherwise two landings could run the same part. */
function readTurn(root) {
  const log = git(root, 'log', `--max-count=${MAX_ATTEMPTS + 1}`, '--format=%H', '--', ROTATION);
  if (!log) return { doubt: `git has no history of ${ROTATION}` };
  const commits = log.split('\n');
  if (git(root, 'diff', '--quiet', commits[0], 'HEAD') === undefined)
    return { doubt: `the last commit doesn't change ${ROTATION}` };
  const part = partIn(root, 'HEAD');
  const lastLanding = commits.find((commit) => partIn(root, commit) !== part);
  if (lastLanding === undefined) return { doubt: `git has no earlier part in ${ROTATION}` };
  const next = (partIn(root, lastLanding) % PARTS.length) + 1;
  if (part !== next)
    return { doubt: `"part" in ${ROTATION} must be ${next}, not ${part}: amend that commit` };
  const changed = changedFiles(root, lastLanding);
  return changed === undefined ? { doubt: 'git cannot list the changed files' } : { part, changed };
}

function partIn(root, commit) {
  return Number(/"part": *(\d+)/.exec(git(root, 'show', `${commit}:./${ROTATION}`) ?? '')?.[1] ?? 0);
}

/** Remembers that a file has failed, until all its tests have passed. */
export function keepOutcome(name, { failed, skipped }) {
  if (!isRotated(name)) return;
  const mark = failureMark(name);
  if (failed > 0) {
    mkdirSync(dirname(mark), { recursive: true });
    writeFileSync(mark, '');
  } else if (skipped === 0 && existsSync(mark)) {
    rmSync(mark, { force: true });
  }
}

/** It lies outside the checkout, because a landing is tested in a fresh clone. */
function failureMark(name) {
  const named = process.env['XDG_STATE_HOME'] ?? '';
  const state = named === '' ? join(homedir(), '.local', 'state') : named;
  return join(state, 'tekil', 'failed-tests', name);
}
