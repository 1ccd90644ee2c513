import { createRequire } from 'node:module';
import { join } from 'node:path';
import { packageRoot } from '../../../src/platform/package-root';

/** Loads a module from the build. Compiling its source at every start would take two seconds. */
export function fromBuild(path: string): unknown {
  return createRequire(__filename)(join(packageRoot(), 'dist', path));
}
