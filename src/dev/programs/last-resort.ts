import { hash } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programFolder } from '../home';
import { run } from './commands';
import { DOWNLOAD_TIMEOUT_MS, downloadOnce, findDownload, type Downloader } from './downloads';
import type { Program, Source } from './program';

/** A program that somebody other than its makers has put into a package. */
export interface ThirdPartyCopy<Found> {
  /** The name of its folder. */
  readonly folder: string;
  /** Such as "the npm package NAME". */
  readonly origin: string;
  readonly needs: readonly Program[];
  readonly fill: (folder: string, downloader: Downloader) => Promise<void>;
  readonly locate: (folder: string) => ReturnType<Source<Found>['find']>;
}

/** Marks a copy that is used because conda-forge has failed. Releases up to 0.3.0 have left copies without it. */
const CHOSEN = 'last-resort';

/** The source for machines that conda-forge can't serve. */
export function asLastResort<Found>({
  folder,
  origin,
  needs,
  fill,
  locate,
}: ThirdPartyCopy<Found>): Source<Found> {
  return {
    find: () =>
      findDownload(join(folder, CHOSEN)) === undefined ? undefined : locate(join(programFolder(), folder)),
    warning:
      `is a third party's copy from ${origin}, because conda-forge could not serve it. ` +
      `To try conda-forge again, delete ${join(programFolder(), folder)}`,
    download: {
      origin: `from ${origin}, as the last resort`,
      needs,
      run: async (downloader) => {
        writeFileSync(join(await downloadOnce(folder, (target) => fill(target, downloader)), CHOSEN), '');
      },
    },
  };
}

interface NpmPackage {
  /** With its version. */
  readonly name: string;
  /** The checksum of its archive, in base64. */
  readonly sha512?: string;
  /** Default: all. */
  readonly files?: readonly string[];
}

/** Downloads an npm package and unpacks it, without installing it. */
export async function unpackPackage(
  { name, sha512, files = [] }: NpmPackage,
  folder: string,
  { signal }: Downloader,
): Promise<void> {
  const limits = { timeoutMs: DOWNLOAD_TIMEOUT_MS, signal };
  const options = ['--loglevel=error', '--fetch-retries=1', `--pack-destination=${folder}`];
  const archive = join(folder, (await run('npm', ['pack', ...options, name], limits)).trim());
  if (sha512 !== undefined && hash('sha512', readFileSync(archive), 'base64') !== sha512) {
    throw new Error(`${name} doesn't have the expected checksum`);
  }
  const parts = ['--strip-components=1', ...files.map((file) => `package/${file}`)];
  await run('tar', ['-xzf', archive, '-C', folder, ...parts], limits);
  rmSync(archive);
}
