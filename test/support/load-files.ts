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

/**
 * All files are loaded before the first test, so on a busy machine the last one runs much later. A file that can share its process
 * always sees that delay. Otherwise a time that it takes while loading would be too old only on such a machine.
 */
const LOAD_DELAY_MS = 20 * 60_000;

function load(name: string): void {
  const { now } = Date;
  let delayMs = /\.(unit|property|db|workflow)$/.test(name) ? LOAD_DELAY_MS : 0;
  Date.now = () => now() - delayMs;
  try {
    jest.requireActual(join(TESTS, `${name}.test.ts`));
  } finally {
    // A module may have kept the function.
    delayMs = 0;
    Date.now = now;
  }
}

for (const [index, name] of names.entries()) {
  if (index > 0) keepOnlySharedModules();
  describe(name, () => {
    if (name.endsWith('.property')) jest.requireActual('./same-inputs');
    try {
      load(name);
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
