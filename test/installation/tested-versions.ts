import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { VERSION } from '../../src/platform/version';

function versionsIn(lockFile: string): string[] {
  const { packages } = JSON.parse(readFileSync(lockFile, 'utf8')) as {
    readonly packages: Readonly<Record<string, { readonly version: string }>>;
  };
  return Object.entries(packages).map(([path, { version }]) => `${path}@${version}`);
}

/** Expects that npm has installed Tekil in the folder, and otherwise only versions of the repository's lock file. */
export function expectTestedVersions(folder: string): void {
  const tested = versionsIn(join(packageRoot(), 'package-lock.json'));
  const installed = versionsIn(join(folder, 'node_modules', '.package-lock.json'));
  expect(installed.filter((each) => !tested.includes(each))).toEqual([`node_modules/tekil@${VERSION}`]);
}
