import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from './package-root';

const { version, engines } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as {
  readonly version: string;
  readonly engines: { readonly node: string };
};

/** The version of this installation. */
export const VERSION = version;

/** npm only warns about `engines`. An older Node.js would start, and fail when it meets a function that it lacks. */
export function requireNodeVersion(): void {
  const oldest = Number(/\d+/.exec(engines.node));
  if (Number.parseInt(process.versions.node, 10) < oldest)
    throw new Error(`Node.js ${process.versions.node} can't run Tekil. Install ${oldest} or later.`);
}
