import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { run } from '../../src/dev/programs/commands';
import { unpackPackage } from '../../src/dev/programs/last-resort';
import { packageRoot } from '../../src/platform/package-root';
import { testInstallation } from '../system/installation';

const TESTS_TIMEOUT_MS = 900_000;

const versions = mkdtempSync(join(tmpdir(), 'tekil-node-'));
afterAll(() => {
  rmSync(versions, { recursive: true });
});

const nodeFolderOf = (version: string): string => join(versions, version, 'bin');

async function download(version: string): Promise<void> {
  const folder = join(versions, version);
  mkdirSync(folder, { recursive: true });
  const name = `node-${process.platform}-${process.arch}@${version}`;
  await unpackPackage({ name, files: ['bin/node'] }, folder, { say: () => undefined });
}

// `tekil start` would run the processes with a downloaded Node.js 24 instead of 22. These tests start them with their own.
test.each(['22.24.0', '26.10.0'])('all processes run on Node.js %s', async (version) => {
  await download(version);
  const files = ['test/orders/submitting.e2e.test.ts', 'test/executions/executions.e2e.test.ts'];
  await run('node', ['node_modules/jest/bin/jest.js', '--runInBand', '--forceExit', ...files], {
    cwd: packageRoot(),
    env: { PATH: `${nodeFolderOf(version)}${delimiter}${process.env['PATH']}` },
    timeoutMs: TESTS_TIMEOUT_MS,
  });
});

// test/system/start.e2e has Node.js 24 and zsh.
describe.each([
  // The oldest version that package.json allows.
  { version: '20.19.0', source: 'a packed file', isNewMachine: true },
  { version: '20.19.0', source: 'a git URL' },
  { version: '26.10.0', source: 'a git URL', isNewMachine: true },
] as const)('Node.js $version and $source', ({ version, ...installation }) => {
  beforeAll(() => download(version));

  testInstallation({ ...installation, shell: 'bash', nodeFolder: nodeFolderOf(version) });
});
