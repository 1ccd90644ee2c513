import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { packageRoot } from '../../src/platform/package-root';

export function againstOption(): Option {
  return new Option('--against <folder>', 'alternate with the built checkout in this folder').argParser(
    (folder) => {
      if (existsSync(join(folder, 'dist', 'workflow-bundle.js'))) return resolve(folder);
      throw new InvalidArgumentError('It must name a built checkout; run "npm ci && npm run build" there.');
    },
  );
}

/** Returns the folders of this build and the other one, by their names in the tables. */
export function rootsOf({ against }: { readonly against?: string }): Readonly<Record<string, string>> {
  return { tekil: packageRoot(), ...(against === undefined ? {} : { other: against }) };
}
