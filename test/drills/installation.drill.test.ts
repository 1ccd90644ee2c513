import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpackPackage } from '../../src/dev/programs/last-resort';
import { testInstallation } from '../system/installation';

const versions = mkdtempSync(join(tmpdir(), 'tekil-node-'));
afterAll(() => {
  rmSync(versions, { recursive: true });
});

describe.each([
  // The oldest version that package.json allows.
  { version: '20.19.0', source: 'a packed file', isNewMachine: true },
  { version: '20.19.0', source: 'a git URL' },
  { version: '24.21.0', source: 'a git URL', isNewMachine: true },
] as const)('Node.js $version and $source', ({ version, ...installation }) => {
  const folder = join(versions, version);
  beforeAll(async () => {
    mkdirSync(folder, { recursive: true });
    const name = `node-${process.platform}-${process.arch}@${version}`;
    await unpackPackage({ name, files: ['bin/node'] }, folder, { say: () => undefined });
  });

  testInstallation({ ...installation, nodeFolder: join(folder, 'bin') });
});
