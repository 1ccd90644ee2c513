// runs: every-landing
import { describeWith } from '../support/outside';
import { commit, git, root, useScratchRepository, write } from './scratch-repository';
import { evaluate } from './script-modules';

describeWith('git')('the passes of drills', () => {
  const COMMANDS = ['npm run cluster', '.ci/run --all'];
  const ON_RELEASE = ['stored-orders-between', 'torture/fix', 'torture/rest'];
  const DRILLS = [...ON_RELEASE, 'torture/both', 'images', 'kubernetes', 'installation', 'flood'];
  const nameOf = (drill: string): string => (COMMANDS.includes(drill) ? drill : `drills/${drill}.drill`);
  let passes: Record<string, object>;
  let day: number;

  const pass = (drills: readonly string[], at = git('rev-parse', 'HEAD')): void => {
    for (const drill of drills)
      passes[nameOf(drill)] = { commit: at, passedAt: new Date(Date.UTC(2026, 0, (day += 1))), seconds: 1 };
    commit('test/drills/passes.json', JSON.stringify(passes));
  };
  const ask = (call: string): unknown =>
    evaluate(
      ['drill-passes.mjs'],
      `const [passes, all] = [new DrillPasses(${JSON.stringify(root)}), ${JSON.stringify(DRILLS.map(nameOf))}];
       return ${call} ?? null;`,
    );
  const missing = () => ask('Object.fromEntries(passes.missingForRelease(all))');
  const because = (reason: string, drills: readonly string[]) =>
    Object.fromEntries(drills.map((drill) => [nameOf(drill), reason]));
  const release = (version: string, dependency = '1.0.0 sha-a'): void => {
    write('package-lock.json', `tekil ${version}\npg ${dependency}`);
    write('deploy/kubernetes/kustomization.yaml', `newTag: ${version}`);
    commit('package.json', JSON.stringify({ version }));
  };

  useScratchRepository();
  beforeEach(() => {
    [passes, day] = [{}, 0];
    release('1.0.0');
    commit('test/drills/images.drill.test.ts', "import { Images } from './images';");
    pass([...DRILLS, ...COMMANDS]);
  });

  test.each(['CHANGELOG.md', 'docs/orders.md', 'test/drills/flood.drill.test.ts', 'test/durations.json'])(
    'still count for a release after a change of %s',
    (file) => {
      commit(file);
      expect(missing()).toEqual({});
    },
  );

  test.each(['src/feature.ts', 'migrations/0001_orders.sql', 'test/support/system.ts', 'scripts/test.mjs'])(
    'must be renewed after a change of %s, but only those that a release needs',
    (file) => {
      commit(file);
      expect(missing()).toEqual(because('no pass on this code', [...ON_RELEASE, ...COMMANDS]));
      pass([...ON_RELEASE, ...COMMANDS]);
      expect(missing()).toEqual({});
    },
  );

  test.each([
    ['test/drills/torture/fix.drill.test.ts', 'torture/fix'],
    ['test/orders/ids.unit.test.ts', '.ci/run --all'],
  ])('must be renewed after a change of the test %s only for %s', (file, drill) => {
    commit(file);
    expect(missing()).toEqual(because('no pass on this code', [drill]));
  });

  test.each([
    ['Dockerfile', ['images']],
    ['deploy/fix-adapter.Dockerfile', ['images']],
    ['docker-compose.fix.yml', ['images']],
    ['test/drills/images.ts', ['images']],
    ['deploy/kubernetes/gate.yaml', ['kubernetes']],
    ['docs/production.md', ['kubernetes']],
    ['src/dev/start.ts', ['installation']],
    ['scripts/lib/set-up.mjs', ['installation']],
    ['package-lock.json', ['images', 'installation']],
  ])('must be renewed after a change of %s for %s', (file, drills) => {
    commit(file);
    pass([...ON_RELEASE, ...COMMANDS]);
    expect(missing()).toEqual(because('no pass since its files changed', drills));
  });

  test.each([
    ['its version', '1.0.0 sha-a', []],
    ['a dependency, too', '1.1.0 sha-b', ['images', 'installation']],
  ])('of the installation, after a release that has changed %s', (_, dependency, drills) => {
    release('1.1.0', dependency);
    pass([...ON_RELEASE, ...COMMANDS]);
    expect(missing()).toEqual(because('no pass since its files changed', drills));
  });

  test('do not count if git does not know their commit', () => {
    pass(['torture/fix', 'images'], '01234567');
    expect(missing()).toEqual({
      ...because('no pass on this code', ['torture/fix']),
      ...because('no pass since its files changed', ['images']),
    });
  });

  test('are needed of every drill that has failed', () => {
    ask(`passes.set('drills/flood.drill', { failedSeed: 7 })`);
    expect(missing()).toEqual(because('it has failed, or never run', ['flood']));
  });

  test('order the drills: first those without one, then the oldest', () => {
    pass(DRILLS.slice(0, 1));
    const order = ask(`(passes.set(all.at(-1), { failedSeed: 7 }), passes.oldestFirst(all))`);
    expect(order).toEqual(['flood', ...DRILLS.slice(1, -1), DRILLS[0]!].map(nameOf));
  });

  test('name no commit while the code has uncommitted changes', () => {
    write('test/drills/passes.json', '{}');
    write('README.md');
    expect(ask('passes.cleanCommit()')).toBe(git('rev-parse', '--short=8', 'HEAD'));
    write('src/new.ts');
    expect(ask('passes.cleanCommit()')).toBeNull();
  });
});
