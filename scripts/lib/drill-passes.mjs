import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { readJson, writeJson } from './test-times.mjs';

/** The last pass of each drill: `{ commit, passedAt, seconds }`. */
const PASSES = 'test/drills/passes.json';
/** Everything that a pass depends on, as paths for git. */
const CODE = ['.', `:!${PASSES}`];
const DRILLS = 'test/drills/*.ts';
const GIT_TIMEOUT_MS = 60_000;

/** A release needs these drills, and so many long torture runs, on its own commit. */
const ON_RELEASE = ['mixed-groups', 'mixed-close-outs', 'stopped-orders', 'released-adapters'];
const TORTURE_RUNS = 4;
/** A release needs a pass of these drills since their files changed. */
const FILES_OF = {
  images: ['*Dockerfile', '.dockerignore', 'docker-compose*.yml', 'deploy', 'package*.json', DRILLS],
  kubernetes: ['deploy/kubernetes', 'docs/production.md', DRILLS],
  installation: ['package*.json', 'scripts', 'src/dev', 'test/system/installation.ts', DRILLS],
};

const drill = (name) => `drills/${name}.drill`;

/** The passes of the drills in a checkout. A pass counts for every commit that differs only in their file. */
export class DrillPasses {
  #root;

  constructor(root) {
    this.#root = root;
  }

  of(name) {
    return readJson(join(this.#root, PASSES))[name];
  }

  /** Stores a drill's pass, or removes it if `pass` is undefined. */
  set(name, pass) {
    writeJson(join(this.#root, PASSES), { ...readJson(join(this.#root, PASSES)), [name]: pass });
  }

  /** The commit that is checked out, or undefined if the code differs from it. */
  cleanCommit() {
    if (this.#git('status', '--porcelain', '--', ...CODE) !== '') return undefined;
    return this.#git('rev-parse', '--short=8', 'HEAD');
  }

  /** True if these files are as they were in the commit. */
  isUnchangedSince(commit, files = CODE) {
    return commit !== undefined && this.#git('diff', '--quiet', commit, '--', ...files) !== undefined;
  }

  /** True if the drill has passed with these files as they are now. */
  counts(name, files) {
    return this.isUnchangedSince(this.of(name)?.commit, files);
  }

  /** Those that have never passed come first. */
  oldestFirst(names) {
    const timeOf = (name) => Date.parse(this.of(name)?.passedAt ?? '1970-01-01');
    return names.toSorted((a, b) => timeOf(a) - timeOf(b));
  }

  /** Returns the drills that the next release still needs, each with the reason. @returns {Map<string, string>} */
  missingForRelease(names) {
    const { version } = readJson(join(this.#root, 'package.json'));
    const release = this.#git(
      'log',
      '-1',
      '--format=%H',
      '--diff-filter=A',
      '--',
      `test/releases/${version}`,
    );
    const isSinceRelease = (name) =>
      this.#isAncestor(release, this.of(name)?.commit) && this.#isAncestor(this.of(name).commit, 'HEAD');
    const runs = this.oldestFirst(names.filter((name) => name.startsWith('drills/torture/')));
    const older = runs.filter((name) => !this.counts(name));
    const lacking = older.slice(0, Math.max(0, TORTURE_RUNS - (runs.length - older.length)));
    const changed = Object.keys(FILES_OF).filter((name) => !this.counts(drill(name), FILES_OF[name]));
    const because = (reason, drills) => drills.map((name) => [name, reason]);
    return new Map([
      ...because('no pass on this commit', [
        ...lacking,
        ...ON_RELEASE.map(drill).filter((name) => !this.counts(name)),
      ]),
      ...because('no pass since its files changed', changed.map(drill)),
      ...because(
        `no pass since ${version}`,
        names.filter((name) => !isSinceRelease(name)),
      ),
    ]);
  }

  #isAncestor(earlier = '', later = '') {
    return this.#git('merge-base', '--is-ancestor', earlier, later) !== undefined;
  }

  /** Returns the output, or undefined if git fails. */
  #git(...args) {
    const { status, stdout } = spawnSync('git', args, {
      cwd: this.#root,
      encoding: 'utf8',
      timeout: GIT_TIMEOUT_MS,
    });
    return status === 0 ? stdout.trim() : undefined;
  }
}
