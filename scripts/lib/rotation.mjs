import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { changedFiles, filesOfTest, git } from './changes.mjs';
import { isRotated } from './suites.cjs';

/** A landing runs one of three parts of the slowest test files. docs/testing.md has the rules. */

const PARTS = [1, 2, 3];
/** Chosen so that the parts take about the same time. Change it only with a release, which runs all of them. */
const SALT = 1389;
/** Git doesn't know where a landing begins, so the commits of this time before its last one count as its changes. */
const LANDING_SECONDS = 4 * 3_600;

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

/** The part follows from the hash of the commit. */
function readTurn(root) {
  const [commit, seconds] = git(root, 'log', '--max-count=1', '--format=%H %ct')?.split(' ') ?? [];
  if (commit === undefined) return { doubt: 'git has no commit' };
  const before = git(root, 'rev-list', '--max-count=1', `--min-age=${seconds - LANDING_SECONDS}`, commit);
  const changed = before ? changedFiles(root, before) : undefined;
  if (changed === undefined) return { doubt: 'git has no earlier landing' };
  return { part: PARTS[Number.parseInt(commit.slice(0, 8), 16) % PARTS.length], changed };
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
