/**
 * Writes dist/install: a project whose only dependency is the packed file, with Tekil's own lock file. `npm ci` in it installs the
 * tested versions. npm leaves a package's own lock file out when it packs, and npm 12 ignores a shrinkwrap.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../platform/package-root';

interface LockedPackage {
  readonly dev?: true;
  readonly devDependencies?: object;
}

interface Lock {
  readonly version: string;
  readonly lockfileVersion: number;
  /** By folder. The project itself has the key "". */
  readonly packages: Readonly<Record<string, LockedPackage>>;
}

const { version, lockfileVersion, packages } = JSON.parse(
  readFileSync(join(packageRoot(), 'package-lock.json'), 'utf8'),
) as Lock;
const { '': own, ...others } = packages;
const { devDependencies, ...tekil } = own ?? {};
const packedFile = `file:tekil-${version}.tgz`;
const project = { name: 'tekil-installation', version, dependencies: { tekil: packedFile } };
const files = {
  'package.json': { ...project, private: true },
  'package-lock.json': {
    name: project.name,
    lockfileVersion,
    requires: true,
    packages: {
      '': project,
      'node_modules/tekil': { ...tekil, resolved: packedFile },
      ...Object.fromEntries(Object.entries(others).filter(([, { dev }]) => dev !== true)),
    },
  },
};

const folder = join(packageRoot(), 'dist', 'install');
mkdirSync(folder, { recursive: true });
for (const [name, content] of Object.entries(files))
  writeFileSync(join(folder, name), `${JSON.stringify(content, null, 2)}\n`);
