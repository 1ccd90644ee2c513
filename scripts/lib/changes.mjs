import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const GIT_TIMEOUT_MS = 60_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** Returns the output, or undefined if git fails. */
export function git(root, ...args) {
  const options = { cwd: root, encoding: 'utf8', timeout: GIT_TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES };
  const { status, stdout } = spawnSync('git', args, options);
  return status === 0 ? stdout.trim() : undefined;
}

/** Lists the files that differ from a commit, also uncommitted and new ones. Returns undefined if git doesn't know the commit. */
export function changedFiles(root, commit) {
  const lists = [
    git(root, 'diff', '--name-only', '--no-renames', '--relative', '-z', commit, '--'),
    git(root, 'ls-files', '--others', '--exclude-standard', '-z'),
  ];
  if (lists.includes(undefined)) return undefined;
  return lists.flatMap((list) => list.split('\0')).filter((file) => file !== '');
}

/**
 * Lists the files whose change is a change of this test: its own, and its helpers with theirs, which often have its cases.
 * Those of test/support belong to all tests.
 */
export function filesOfTest(root, name) {
  const files = new Set([`test/${name}.test.ts`]);
  for (const file of files) for (const helper of helpersOf(root, file)) files.add(helper);
  return [...files];
}

function helpersOf(root, file) {
  const source = existsSync(join(root, file)) ? readFileSync(join(root, file), 'utf8') : '';
  return [...source.matchAll(/ from '(\.[^']+)';$/gm)]
    .map(([, path]) => `${posix.join(posix.dirname(file), path)}.ts`)
    .filter((path) => /^test\/(?!support\/)/.test(path));
}
