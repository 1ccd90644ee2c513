import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageRoot } from '../../src/platform/package-root';

/** The release from which drills upgrade. */
export const PREVIOUS_RELEASE = { version: '0.11.0', commit: 'af750615' };
const TIMEOUT_MS = 600_000;

const run = promisify(execFile);

/** Builds a release from git, once, with its own dependencies. Returns its folder. */
export async function buildRelease({ version, commit } = PREVIOUS_RELEASE): Promise<string> {
  const root = join(packageRoot(), '.tekil', `release-${version}`);
  const mark = join(root, 'built');
  if (existsSync(mark)) return root;
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root, { recursive: true });
  const archive = join(root, 'source.tar');
  const options = { cwd: root, timeout: TIMEOUT_MS };
  await run('git', ['-C', packageRoot(), 'archive', '-o', archive, commit, '.', ':!test'], options);
  await run('tar', ['-xf', archive], options);
  await run('npm', ['ci', '--ignore-scripts', '--prefer-offline', '--no-audit'], options);
  await run('npm', ['run', 'build'], options);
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
