import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

/** The type declarations that the package exports. */
export interface OfferedTypes {
  /** The declaration file of each export, such as `./client`. */
  readonly entries: Readonly<Record<string, string>>;
  /** The text of these files and of all that they import from the package, by path. */
  readonly files: Readonly<Record<string, string>>;
}

const RELATIVE_IMPORT = /(?:from |import\()['"](\.[^'"]*)['"]/g;

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');

/** Reads the declarations of this checkout. Requires the build. */
export function offeredTypes(): OfferedTypes {
  const { exports } = JSON.parse(read('package.json')) as { exports: Record<string, { types?: string }> };
  const entries = Object.entries(exports).flatMap(([name, { types }]) =>
    types === undefined ? [] : [[name, join(types)] as const],
  );
  const files: Record<string, string> = {};
  const paths = new Set(entries.map(([, path]) => path));
  for (const path of paths) {
    files[path] = read(path);
    for (const [, name] of files[path].matchAll(RELATIVE_IMPORT))
      paths.add(join(dirname(path), `${name}.d.ts`));
  }
  return { entries: Object.fromEntries(entries), files };
}
