import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { changedFiles, filesOfTest, git } from './changes.mjs';
import { readJson, writeJson } from './test-times.mjs';

/** The last pass of each drill: `{ commit, passedAt, seconds }`. A failure replaces it with `{ failedSeed }`. */
const PASSES = 'test/drills/passes.json';
/** The files in which the test runs keep their own records. */
const RECORDS = [PASSES, 'test/durations.json'];

const drill = (name) => `drills/${name}.drill`;

const ALL_TESTS = '.ci/run --all';
/** A release also needs a pass of these commands. They are recorded like drills. */
export const RELEASE_COMMANDS = ['npm run cluster', ALL_TESTS];
const RELEASE_DRILLS = ['stored-orders-between', 'torture/fix', 'torture/rest'].map(drill);

/** The drills of the installation depend only on these files, and on their own. */
const INSTALLED_FILES = {
  [drill('images')]:
    /^(package(-lock)?\.json|Dockerfile|\.dockerignore|docker-compose|deploy\/(?!kubernetes\/))/,
  [drill('kubernetes')]: /^(deploy\/kubernetes\/|docs\/production\.md)/,
  [drill('installation')]:
    /^(package(-lock)?\.json|src\/dev\/|scripts\/(prepare|setup|start|lib\/(build|checkout|process-group|run|set-up))\.mjs)/,
};

const isCode = (file) => !RECORDS.includes(file) && !/\.(md|test\.ts)$/.test(file);

/** The passes of the drills in a checkout. */
export class DrillPasses {
  #root;

  constructor(root) {
    this.#root = root;
  }

  of(name) {
    return readJson(join(this.#root, PASSES))[name];
  }

  set(name, outcome) {
    writeJson(join(this.#root, PASSES), { ...readJson(join(this.#root, PASSES)), [name]: outcome });
  }

  /** The commit that is checked out, or undefined if the code differs from it. */
  cleanCommit() {
    const commit = git(this.#root, 'rev-parse', '--short=8', 'HEAD');
    return this.#changedSince(commit)?.some(isCode) === false ? commit : undefined;
  }

  /** True if a drill would run the same code now as in that commit. The manual and other tests may differ. */
  isUnchangedSince(commit, name) {
    const own = filesOfTest(this.#root, name);
    const isOwn = (file) => (name === ALL_TESTS ? /(?<!\.drill)\.test\.ts$/.test(file) : own.includes(file));
    return this.#changedSince(commit)?.some((file) => isCode(file) || isOwn(file)) === false;
  }

  /** True if the drill has passed on the code as it is now. */
  counts(name) {
    return this.isUnchangedSince(this.of(name)?.commit, name);
  }

  /** Those without a pass come first. */
  oldestFirst(names) {
    const timeOf = (name) => Date.parse(this.of(name)?.passedAt ?? '1970-01-01');
    return names.toSorted((a, b) => timeOf(a) - timeOf(b));
  }

  /** Returns the drills and commands that the next release still needs, each with the reason. @returns {Map<string, string>} */
  missingForRelease(drills) {
    const reasons = [...drills, ...RELEASE_COMMANDS].map((name) => [name, this.#whyMissing(name)]);
    return new Map(reasons.filter(([, reason]) => reason !== undefined));
  }

  #whyMissing(name) {
    if (this.of(name)?.commit === undefined) return 'it has failed, or never run';
    if (name in INSTALLED_FILES)
      return this.#isInstalledAlike(name) ? undefined : 'no pass since its files changed';
    const isRequired = [...RELEASE_DRILLS, ...RELEASE_COMMANDS].includes(name);
    return isRequired && !this.counts(name) ? 'no pass on this code' : undefined;
  }

  #isInstalledAlike(name) {
    const { commit } = this.of(name);
    const own = filesOfTest(this.#root, name);
    const isItsFile = (file) => own.includes(file) || INSTALLED_FILES[name].test(file);
    const changed = this.#changedSince(commit)?.filter(isItsFile);
    return changed?.every((file) => this.#differsOnlyInVersion(commit, file)) === true;
  }

  /** Each release writes its version into some of those files. */
  #differsOnlyInVersion(commit, file) {
    const before = (path) => git(this.#root, 'show', `${commit}:./${path}`);
    const now = (path) => readFileSync(join(this.#root, path), 'utf8').trim();
    if (before(file) === undefined || !existsSync(join(this.#root, file))) return false;
    const [earlier, current] = [before, now].map((read) => JSON.parse(read('package.json')).version);
    return before(file).replaceAll(earlier, current) === now(file).replaceAll(earlier, current);
  }

  #changedSince(commit) {
    return commit === undefined ? undefined : changedFiles(this.#root, commit);
  }
}
