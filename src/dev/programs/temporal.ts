import { join } from 'node:path';
import { versionOf, which } from './commands';
import { fromCondaForge } from './conda-forge';
import type { Program } from './program';

export interface TemporalProgram {
  /** The Temporal CLI, which includes the development server. */
  readonly path: string;
  /** Keep the Web UI from calling its makers, in the versions that have this option. */
  readonly uiOptions: readonly string[];
}

/** The open workflows of every release finish on server 1.31: test/releases/stored-orders.e2e runs them. */
const OLDEST_SERVER_MINOR = 31;
const NEWS_SERVER_MINOR = 32;

export const temporal: Program<TemporalProgram> = {
  name: 'Temporal',
  remedy: 'install the Temporal CLI 1.7 or later, or set TEMPORAL_ADDRESS to the address of a running server',
  sources: [
    { find: () => ifRecent(which('temporal')) },
    fromCondaForge({ name: 'temporalio-cli', version: '1.7.0', megabytes: 48 }, (folder) =>
      ifRecent(join(folder, 'bin', 'temporal')),
    ),
  ],
};

/** Goes by the server's version, because the CLI of conda-forge calls itself 0.0.0-DEV. */
async function ifRecent(path: string | undefined): Promise<TemporalProgram | undefined> {
  if (path === undefined) return undefined;
  const minor = Number(/Server 1\.(\d+)/i.exec(await versionOf(path))?.[1]);
  const uiOptions = minor >= NEWS_SERVER_MINOR ? ['--ui-disable-news-fetch'] : [];
  return minor >= OLDEST_SERVER_MINOR ? { path, uiOptions } : undefined;
}
