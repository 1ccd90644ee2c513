import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { run } from '../../src/dev/programs/commands';
import { packageRoot } from '../../src/platform/package-root';
import { VERSION } from '../../src/platform/version';
import { codeBlocks } from '../support/documentation';
import { testInstallation } from '../installation/installation';
import { expectTestedVersions } from '../installation/tested-versions';

const TESTS_TIMEOUT_MS = 900_000;
/** The oldest version that package.json allows. */
const OLDEST_NODE = '26.0.0';

const versions = mkdtempSync(join(tmpdir(), 'tekil-node-'));
afterAll(() => {
  rmSync(versions, { recursive: true });
});

const nodeFolderOf = (version: string): string => join(versions, version, 'bin');

async function download(version: string): Promise<void> {
  const folder = join(versions, version);
  mkdirSync(folder, { recursive: true });
  const name = `node-${process.platform}-${process.arch}@${version}`;
  const options = { cwd: folder, timeoutMs: TESTS_TIMEOUT_MS };
  const archive = (await run('npm', ['pack', '--loglevel=error', name], options)).trim();
  await run('tar', ['-xzf', archive, '--strip-components=1', 'package/bin/node'], options);
}

test(`all processes run on Node.js ${OLDEST_NODE}`, async () => {
  await download(OLDEST_NODE);
  const files = ['test/orders/submitting.e2e.test.ts', 'test/executions/executions.e2e.test.ts'];
  await run('node', ['node_modules/jest/bin/jest.js', '--runInBand', '--forceExit', ...files], {
    cwd: packageRoot(),
    env: { PATH: `${nodeFolderOf(OLDEST_NODE)}${delimiter}${process.env['PATH']}` },
    timeoutMs: TESTS_TIMEOUT_MS,
  });
});

describe.each(['11.21.3', '12.2.3'])('npm %s', (npm) => {
  const folder = join(versions, `npm-${npm}`);
  const PATH = [join(folder, 'node_modules', '.bin'), process.env['PATH']].join(delimiter);

  /** Runs the commands in a new folder, which must then have a working `tekil`. Returns the folder. */
  async function install(commands: string): Promise<string> {
    const cwd = mkdtempSync(join(folder, 'project-'));
    const options = { cwd, env: { PATH }, timeoutMs: TESTS_TIMEOUT_MS };
    expect((await run('npm', ['--version'], options)).trim()).toBe(npm);
    await run('bash', ['-e', '-c', commands], options);
    expect((await run('node_modules/.bin/tekil', ['--version'], options)).trim()).toBe(VERSION);
    return cwd;
  }

  beforeAll(async () => {
    await run('npm', ['install', '--prefix', folder, `npm@${npm}`], { timeoutMs: TESTS_TIMEOUT_MS });
  });

  test('installs the tested versions with the first step of docs/production.md', async () => {
    const step = codeBlocks().find(({ info }) => info === 'sh install')!;
    expectTestedVersions(await install(`npm pack --ignore-scripts '${packageRoot()}'\n${step.text}`));
  });

  test(
    'installs a git URL with the option of docs/installation.md',
    async () => {
      await install(`npm init --yes\nnpm install --allow-git=root 'git+file://${packageRoot()}'`);
    },
    TESTS_TIMEOUT_MS,
  );
});

// test/installation/start.e2e has the machine's Node.js and zsh.
describe.each(['a packed file', 'a git URL'] as const)(`Node.js ${OLDEST_NODE} and %s`, (source) => {
  beforeAll(() => download(OLDEST_NODE));

  testInstallation({ source, isNewMachine: true, shell: 'bash', nodeFolder: nodeFolderOf(OLDEST_NODE) });
});
