import { run, versionOf } from './commands';
import { DOWNLOAD_TIMEOUT_MS, type Downloader } from './downloads';
import type { Program } from './program';

const OLDEST_MINOR = 15;

/** The command of a Python 3 with pip. */
export const pythonWithPip: Program<string> = {
  name: `Python 3.${OLDEST_MINOR} or later with pip`,
  remedy: 'install it',
  sources: [{ find: onMachine }],
};

async function onMachine(): Promise<string | undefined> {
  const [, minor] = /\(python 3\.(\d+)\)/.exec(await versionOf('python3', '-m', 'pip')) ?? [];
  return Number(minor) >= OLDEST_MINOR ? 'python3' : undefined;
}

/** Installs a Python package into a folder, and changes nothing else on the machine. */
export async function installWithPip(
  requirement: string,
  folder: string,
  { signal }: Downloader,
): Promise<void> {
  const options = ['--quiet', '--disable-pip-version-check', '--no-cache-dir', '--no-compile', '--no-user'];
  const args = ['install', ...options, '--only-binary=:all:', `--target=${folder}`, requirement];
  await run('python3', ['-m', 'pip', ...args], { timeoutMs: DOWNLOAD_TIMEOUT_MS, signal });
}
