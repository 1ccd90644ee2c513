import { join, sep } from 'node:path';

/**
 * The only file that scripts/lib/test-run.mjs gives to Jest. It loads the files in TEKIL_TEST_FILES, each in a `describe` block.
 * They share Tekil's modules and the packages, which are slow to load. Helpers of the tests are loaded anew for each file, because
 * some have hooks and state.
 */

const TESTS = join(__dirname, '..');
const names = JSON.parse(process.env['TEKIL_TEST_FILES']!) as string[];
const environment = { ...process.env };

function keepOnlySharedModules(): void {
  for (const [path, module] of Object.entries(require.cache)) {
    // A mock outlasts the reset.
    if (!path.startsWith(TESTS + sep)) jest.doMock(path, () => module!.exports as unknown);
  }
  jest.resetModules();
}

for (const [index, name] of names.entries()) {
  if (index > 0) keepOnlySharedModules();
  describe(name, () => {
    if (name.endsWith('.property')) jest.requireActual('./same-inputs');
    try {
      jest.requireActual(join(TESTS, `${name}.test.ts`));
    } catch (error) {
      // The other files still run.
      test('can be loaded', () => {
        throw error;
      });
    }
    afterAll(() => {
      jest.restoreAllMocks();
      jest.useRealTimers();
      process.env = { ...environment };
    });
  });
}
