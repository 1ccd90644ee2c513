// runs: every-landing
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../support/outside';
import { commit, git, root, setCommitTime, useScratchRepository, write } from './scratch-repository';
import { evaluate } from './script-modules';

describeWith('git')('the rotation of the slowest files', () => {
  let names: string[];
  let rotated: string[];
  beforeAll(() => {
    const code = `const names = testFiles(['units', 'servers', 'system']); return [names, names.filter(isRotated)];`;
    [names, rotated] = evaluate(['test-run.mjs', 'suites.cjs'], code) as [string[], string[]];
  });

  /** The failures of the machine's real runs stay out. */
  const ask = (code: string): unknown =>
    evaluate(['rotation.mjs'], `process.env.XDG_STATE_HOME = ${JSON.stringify(join(root, '.git'))}; ${code}`);
  const choose = (files = names) =>
    ask(`return chooseLater(${JSON.stringify(root)}, ${JSON.stringify(files)});`) as {
      later: string[];
      reason: string;
    };
  let day = 0;
  const partOfHead = () => 1 + (Number.parseInt(git('rev-parse', '--short=8', 'HEAD'), 16) % 3);
  /** Commits everything, a day after the landing before, with a hash that chooses this part. */
  const end = (part: number, hour = 0): void => {
    if (hour === 0) day += 1;
    setCommitTime(new Date(Date.UTC(2026, 0, day, hour)));
    do commit('src/feature.ts');
    while (partOfHead() !== part);
  };
  /** Returns the files that the landing runs. */
  const land = (part: number, files = names): string[] => {
    end(part);
    const { later } = choose(files);
    return files.filter((name) => !later.includes(name));
  };
  const rotatedOf = (files: string[]): string[] => files.filter((name) => rotated.includes(name));

  useScratchRepository();
  beforeEach(() => {
    end(3);
  });

  test('has three parts that are disjoint and complete, and every landing runs all other files', () => {
    const landings = [1, 2, 3].map((part) => land(part));
    expect(landings.flatMap(rotatedOf).toSorted()).toEqual(rotated);
    for (const files of landings) {
      expect(rotatedOf(files).length).toBeLessThan(rotated.length / 2);
      expect(files.length - rotatedOf(files).length).toBe(names.length - rotated.length);
    }
  });

  test('keeps each file in its part when files are added between two landings', () => {
    const added = [rotated[0]!, rotated[10]!, rotated.at(-1)!];
    const withoutAdded = (files: readonly string[]) => files.filter((name) => !added.includes(name));
    const before = [1, 2, 3].map((part) => land(part, withoutAdded(rotated)));
    const after = [1, 2, 3].map((part) => land(part, rotated));
    expect(after.map(withoutAdded)).toEqual(before);
    expect(after.flat().toSorted()).toEqual(rotated.toSorted());
  });

  test.each([
    ['installation/start.e2e', true],
    ['operators/console.browser', true],
    ['venues/fix-session.fault', true],
    ['repository/promtool.outside', true],
    ['orders/submitting.e2e', false],
    ['recovery/money.fault', false],
    ['orders/order-life.workflow', false],
    ['releases/stored-data.db', false],
  ])('takes %s: %s', (name, isRotated) => {
    expect([names.includes(name), rotated.includes(name)]).toEqual([true, isRotated]);
  });

  describe('runs a file out of its turn', () => {
    let name: string;
    let file: string;
    beforeEach(() => {
      const earlier = [...land(1), ...land(2)];
      name = rotated.find((each) => !earlier.includes(each) && each.split('/').length === 2)!;
      file = `test/${name}.test.ts`;
      write(file, "import { cases } from './cases';\nimport { waitFor } from '../support/wait-for';");
      write(join(file, '../cases.ts'), "import { steps } from './steps';");
      end(3);
    });

    test('in the landing that has changed it, also three hours later, but not in the next one', () => {
      write(file);
      expect(land(1)).toContain(name);
      end(1, 3);
      expect(choose()).toMatchObject({ reason: 'this landing runs part 1 of 3' });
      expect(choose().later).not.toContain(name);
      expect(land(2)).not.toContain(name);
    });

    test.each([
      ['the file', () => file, true],
      ['its helper', () => join(file, '../cases.ts'), true],
      ["its helper's helper", () => join(file, '../steps.ts'), true],
      ['a helper of all tests', () => 'test/support/wait-for.ts', false],
    ])('after an uncommitted change of %s', (_, changed, runs) => {
      end(1);
      write(changed());
      expect(choose().later.includes(name)).toBe(!runs);
    });

    test('until it has passed, if its last run has failed', () => {
      ask(`keepOutcome('${name}', { failed: 1, skipped: 0 }); return null;`);
      ask(`keepOutcome('${name}', { failed: 0, skipped: 1 }); return null;`);
      expect(land(1)).toContain(name);
      ask(`keepOutcome('${name}', { failed: 0, skipped: 0 }); return null;`);
      expect(land(2)).not.toContain(name);
    });
  });

  describe('leaves nothing out', () => {
    const everything = (doubt: string) => ({ later: [], reason: `every file runs, because ${doubt}` });

    test('in a shallow clone, and without git', () => {
      end(1);
      write('.git/shallow', `${git('rev-parse', 'HEAD')}\n`);
      expect(choose()).toEqual(everything('git has no earlier landing'));
      rmSync(join(root, '.git'), { recursive: true });
      expect(choose()).toEqual(everything('git has no commit'));
    });
  });
});
