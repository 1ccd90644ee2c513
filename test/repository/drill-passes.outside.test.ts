import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describeWith } from '../support/outside';
import { evaluate } from './script-modules';

describeWith('git')('the passes of drills', () => {
  const TORTURE = ['1', '2', '3', '4', '5'].map((seed) => `torture/${seed}`);
  const ON_RELEASE = ['mixed-groups', 'mixed-close-outs', 'stopped-orders', 'released-adapters'];
  const ALL = [...TORTURE, ...ON_RELEASE, 'images', 'kubernetes', 'installation', 'flood'];
  const nameOf = (drill: string): string => `drills/${drill}.drill`;
  let root: string;
  let passes: Record<string, object>;
  let day: number;

  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], { cwd: root })
      .toString()
      .trim();
  const write = (file: string, text = String((day += 1))): void => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  const commit = (file: string, text?: string): void => {
    write(file, text);
    git('add', '--all');
    git('commit', '--no-gpg-sign', '--message', file);
  };
  const pass = (drills: readonly string[], at = git('rev-parse', 'HEAD')): void => {
    for (const drill of drills)
      passes[nameOf(drill)] = { commit: at, passedAt: new Date(Date.UTC(2026, 0, (day += 1))), seconds: 1 };
    commit('test/drills/passes.json', JSON.stringify(passes));
  };
  const ask = (call: string): unknown =>
    evaluate(
      ['drill-passes.mjs'],
      `const [passes, all] = [new DrillPasses(${JSON.stringify(root)}), ${JSON.stringify(ALL.map(nameOf))}];
       return ${call} ?? null;`,
    );
  const missing = () => ask('Object.fromEntries(passes.missingForRelease(all))');
  const because = (reason: string, drills: readonly string[]) =>
    Object.fromEntries(drills.map((drill) => [nameOf(drill), reason]));

  beforeEach(() => {
    [root, passes, day] = [mkdtempSync(join(tmpdir(), 'tekil-passes-')), {}, 0];
    git('init', '--quiet');
    commit('package.json', '{"version":"1.0.0"}');
    commit('test/releases/1.0.0/offered');
    commit('src/feature.ts');
    pass(ALL);
  });
  afterEach(() => {
    rmSync(root, { recursive: true });
  });

  test('count for a commit that differs only in their file', () => {
    expect(missing()).toEqual({});
  });

  test('must be renewed after a change for four torture runs and the drills with earlier releases', () => {
    commit('README.md');
    expect(missing()).toEqual(because('no pass on this commit', [...TORTURE.slice(0, 4), ...ON_RELEASE]));
    pass([...TORTURE.slice(2), ...ON_RELEASE]);
    expect(missing()).toEqual(because('no pass on this commit', ['torture/1']));
  });

  test.each([
    ['Dockerfile', ['images']],
    ['deploy/kubernetes/gate.yaml', ['images', 'kubernetes']],
    ['src/dev/start.ts', ['installation']],
  ])('must be renewed after a change of %s for %s', (file, drills) => {
    commit(file);
    pass([...TORTURE, ...ON_RELEASE]);
    expect(missing()).toEqual(because('no pass since its files changed', drills));
  });

  test.each([
    ['from before the last release', () => git('rev-list', '--max-parents=0', 'HEAD')],
    ['of an unknown commit', () => '01234567'],
    ['of another branch', () => git('commit-tree', '-p', 'HEAD', '-m', 'other', 'HEAD^{tree}')],
  ])('do not count for a release if they are %s', (_, commitOf) => {
    pass(['flood'], commitOf());
    expect(missing()).toEqual(because('no pass since 1.0.0', ['flood']));
  });

  test('order the drills: first those without one, then the oldest', () => {
    pass(['torture/1']);
    const order = ask(`(passes.set(all.at(-1), undefined), passes.oldestFirst(all))`);
    expect(order).toEqual(['flood', ...ALL.slice(1, -1), 'torture/1'].map(nameOf));
  });

  test('name no commit while the code has uncommitted changes', () => {
    write('test/drills/passes.json', '{}');
    expect(ask('passes.cleanCommit()')).toBe(git('rev-parse', '--short=8', 'HEAD'));
    write('src/new.ts');
    expect(ask('passes.cleanCommit()')).toBeNull();
  });
});
