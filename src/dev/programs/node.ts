import { join } from 'node:path';
import { majorVersionOf } from './commands';
import { fromCondaForge } from './conda-forge';
import type { Program } from './program';

/** Tekil's processes need a fifth less processor time than with the versions before. */
const FAST_MAJOR = 24;

export const NODE_PACKAGE = { name: 'nodejs', version: '24.16.0', megabytes: 50 };

/** The path of the Node.js that runs Tekil's processes. */
export const node: Program<string> = {
  name: `Node.js ${FAST_MAJOR}`,
  remedy: 'install it',
  sources: [
    { find: () => (Number.parseInt(process.versions.node, 10) >= FAST_MAJOR ? process.execPath : undefined) },
    fromCondaForge(NODE_PACKAGE, (folder) => ifItRuns(join(folder, 'bin', 'node'))),
  ],
  substitute: {
    find: () => process.execPath,
    warning: `is missing; using ${process.versions.node}, which is slower`,
  },
};

async function ifItRuns(path: string): Promise<string | undefined> {
  return (await majorVersionOf(path)) === FAST_MAJOR ? path : undefined;
}
