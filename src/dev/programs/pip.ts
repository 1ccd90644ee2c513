import { run, versionOf } from './commands';
import { DOWNLOAD_TIMEOUT_MS, type Downloader } from './downloads';
import { packageHint, type Program } from './program';

/** The command of a Python 3 with pip, in this minor version or a later one. */
export function pythonWithPip(oldestMinor: number): Program<string> {
  const find = async (): Promise<string | undefined> => {
    const [, minor] = /\(python 3\.(\d+)\)/.exec(await versionOf('python3', '-m', 'pip')) ?? [];
    return Number(minor) >= oldestMinor ? 'python3' : undefined;
  };
  return {
    name: `Python 3.${oldestMinor} or later with pip`,
    remedy: `install it (${packageHint({ apt: 'python3-pip', brew: 'python' })})`,
    sources: [{ find }],
  };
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
