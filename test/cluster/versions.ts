import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageRoot } from '../../src/platform/package-root';

/** The releases from which drills upgrade, and to which they return. */
export const COMMITS = {
  '0.3.0': 'a82e50c',
  '0.4.0': '61ed28b',
  '0.5.0': '40ec286',
  '0.6.0': '19b89d3b',
  '0.7.0': 'eabfca5d',
  '0.8.0': '89010479',
  '0.9.0': 'f384b010',
};
/** 0.3.0 has no such file, so today's runs on its kit. */
const EXAMPLE = 'docs/examples/rest-adapter.mjs';
const TIMEOUT_MS = 600_000;

const run = promisify(execFile);

/** Builds the release from git, once, with its own dependencies. Returns its folder. */
export async function buildRelease(version: keyof typeof COMMITS = '0.3.0'): Promise<string> {
  const root = join(packageRoot(), '.tekil', `release-${version}`);
  const mark = join(root, 'built');
  if (existsSync(mark)) return root;
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root, { recursive: true });
  const archive = join(root, 'source.tar');
  const options = { cwd: root, timeout: TIMEOUT_MS };
  await run('git', ['-C', packageRoot(), 'archive', '-o', archive, COMMITS[version], '.', ':!test'], options);
  await run('tar', ['-xf', archive], options);
  await run('npm', ['ci', '--ignore-scripts', '--prefer-offline', '--no-audit'], options);
  await run('npm', ['run', 'build'], options);
  copyFileSync(join(packageRoot(), EXAMPLE), join(root, EXAMPLE));
  writeFileSync(mark, '');
  return root;
}

/** Runs the command line of a version, and returns its output. */
export async function runTekilOf(
  root: string,
  env: NodeJS.ProcessEnv,
  ...args: readonly string[]
): Promise<string> {
  const options = { cwd: root, env, timeout: TIMEOUT_MS };
  return (await run(process.execPath, ['dist/src/cli/main.js', ...args], options)).stdout;
}
