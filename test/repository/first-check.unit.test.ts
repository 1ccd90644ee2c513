import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

interface Machine {
  readonly node?: string;
  readonly python?: string;
  readonly programs?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** Returns what `npm start` prints in a fresh clone. There is no npm, so it ends at the installation. */
function start({ node = process.versions.node, python, programs = [], env }: Machine): string {
  const clone = mkdtempSync(join(tmpdir(), 'tekil-clone-'));
  const script = (name: string, text = ''): void => {
    writeFileSync(join(clone, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  };
  cpSync(join(packageRoot(), 'scripts'), join(clone, 'scripts'), { recursive: true });
  cpSync(join(packageRoot(), 'package.json'), join(clone, 'package.json'));
  for (const program of programs) script(program);
  if (python !== undefined) script('python3', `echo "pip 21.2.4 from here (python ${python})"`);
  const onNode = `--import=data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${node}'})`;
  const options = { cwd: clone, env: { ...env, PATH: clone }, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync(process.execPath, [onNode, 'scripts/start.mjs'], options);
  rmSync(clone, { recursive: true });
  return `${stdout}${stderr}`.trim();
}

test.each<[Machine, string]>([
  [{}, 'install it'],
  [{ python: '3.14' }, 'python3 is 3.14, so install a later one'],
  [{ python: '3.9', programs: ['temporal'] }, 'python3 is 3.9, so install a later one'],
])('npm start names one remedy before it installs anything on %j', (machine, remedy) => {
  expect(start(machine)).toBe(
    `Python 3.15 or later with pip is missing: ${remedy}, or micromamba. It downloads the servers.`,
  );
});

test.each<Machine>([
  { python: '3.15' },
  { programs: ['micromamba'] },
  { python: '3.9', programs: ['mvn'] },
  { env: { TEMPORAL_ADDRESS: 'elsewhere', KAFKA_BROKERS: 'elsewhere' } },
])('npm start goes on with %j', (machine) => {
  expect(start(machine)).toMatch(/^set-up: installing the npm packages/);
});

test('npm start refuses an older Node.js before it installs anything', () => {
  expect(start({ node: '24.21.0', python: '3.15' })).toBe(
    "Node.js 24.21.0 can't run Tekil. Install 26 or later.",
  );
});
