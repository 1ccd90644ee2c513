import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { packageRoot } from '../../src/platform/package-root';

export function againstOption(): Option {
  const description = 'alternate with the built checkout in this folder; it may be given several times';
  return new Option('--against <folder>', description).argParser(
    (folder, earlier: readonly string[] | undefined) => {
      if (existsSync(join(folder, 'dist', 'workflow-bundle.js')))
        return [...(earlier ?? []), resolve(folder)];
      throw new InvalidArgumentError('It must name a built checkout; run "npm ci && npm run build" there.');
    },
  );
}

/** Returns the folders of this build and the others, by their names in the tables: `tekil`, `other`, `other2` and so on. */
export function rootsOf({
  against = [],
}: {
  readonly against?: readonly string[];
}): Readonly<Record<string, string>> {
  const others = against.map(
    (folder, index) => [index === 0 ? 'other' : `other${index + 1}`, folder] as const,
  );
  return { tekil: packageRoot(), ...Object.fromEntries(others) };
}
