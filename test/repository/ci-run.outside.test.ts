// runs: every-landing
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { LACKS_RECORDING } from '../support/outside';

const UNRECORDED = `a recorded day ${LACKS_RECORDING}`;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tekil-ci-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function script(path: string, text = ''): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

/** Runs a copy of .ci/run that installs nothing. Its system tests have this outcome, and `npm test` prints `first`. */
function runCi(
  skipped: readonly string[],
  failed = 0,
  args: readonly string[] = [],
  first = '1 passed, 0 failed, 0 skipped',
) {
  const totals = `1 passed, ${failed} failed, ${skipped.length} skipped`;
  const rotate = `case "$*" in *--rotate*) printf 'rotation: part 1\\nlater: a.e2e\\nlater: b.fault\\n';; esac`;
  const results = [...skipped.map((name) => `skipped: ${name}`), totals].join('\n');
  script('bin/npm', `echo "npm $*"; ${rotate}; echo '${results}'`);
  script('fresh/npm', `echo "npm $*"; echo '${first}'`);
  script('clone/.ci/fresh-path', 'cp -R ../fresh "$1"');
  script('bin/apt-get');
  script('bin/python3');
  script('bin/sleep');
  const copy = join(folder, 'clone', '.ci', 'run');
  cpSync(join(packageRoot(), '.ci', 'run'), copy);
  const env = { PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH']}` };
  return spawnSync(copy, args, { env, encoding: 'utf8' });
}

describe('.ci/run', () => {
  test('runs npm test whole, and ends with the system tests that it has left for later', () => {
    const { status, stdout } = runCi([]);
    expect(stdout.match(/npm .*/g)).toEqual(['npm test --', 'npm run test:system -- --rotate']);
    expect(stdout).toMatch(
      /\npart 1\n2 files are left .*:\n {2}a.e2e b.fault\n2 passed, 0 failed, 0 skipped\n$/,
    );
    expect(status).toBe(0);
  });

  test('leaves nothing with --all, and passes on its other arguments', () => {
    const { stdout } = runCi([], 0, ['--shard', '1/2', '--all']);
    expect(stdout.match(/npm .*/g)).toEqual([
      'npm test -- --shard 1/2',
      'npm run test:system -- --shard 1/2',
    ]);
    expect(stdout).toMatch(/\nno file is left for later\n2 passed, 0 failed, 0 skipped\n$/);
  });

  test('passes without ../shared, and names the tests that lack their recordings', () => {
    const { status, stdout } = runCi([UNRECORDED]);
    expect(stdout).toMatch(/recordings.*:\n {2}a recorded day\n2 passed, 0 failed, 1 skipped\n$/);
    expect(status).toBe(0);
  });

  test('fails for any other skipped test, and for a failed one', () => {
    expect(runCi([UNRECORDED, 'a page']).status).toBe(1);
    expect(runCi([UNRECORDED], 1).status).toBe(1);
  });

  test('ends with what has failed in npm test, and why', () => {
    const failure = ['✗ 1/2 orders/ids.unit (0.1 s)', 'failed: an id is refused', 'Error: it was accepted'];
    const { status, stdout } = runCi([], 0, [], [...failure, '0 passed, 1 failed, 0 skipped'].join('\n'));
    const end = stdout.slice(stdout.indexOf('\nWhat failed:\n'));
    for (const line of failure) expect(end).toContain(`| ${line}\n`);
    expect(end).toMatch(/\n1 passed, 1 failed, 0 skipped\n$/);
    expect(status).toBe(1);
  });

  test('allows no skipped test with ../shared', () => {
    mkdirSync(join(folder, 'shared'));
    expect(runCi([]).status).toBe(0);
    expect(runCi([UNRECORDED]).status).toBe(1);
  });
});
