import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startPostgres } from '../../src/dev/postgres';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { prepareTemporalOnPostgres, type TemporalMember } from '../temporal/temporal-on-postgres';
import { waitFor } from '../support/wait-for';
import { signalFamily } from './signal-family';

const HOSTS = ['127.0.0.11', '127.0.0.12', '127.0.0.13'];

export interface TemporalCluster {
  readonly members: readonly TemporalMember[];
  /** Returns a function that brings the member back, and resolves when all know each other again. */
  readonly loseFirst: (how: 'freeze' | 'kill') => () => Promise<void>;
}

/** Returns true if the member has last logged that all of them share the workflows. */
function knowsAll({ logFile }: TemporalMember): boolean {
  const rings = readFileSync(logFile, 'utf8').match(/Current reachable members.*"service":"history".*/g);
  return HOSTS.every((host) => rings?.at(-1)?.includes(`${host}:`));
}

/** Three members with all of Temporal's services in each, on a PostgreSQL server of their own that no fault reaches. */
export async function startTemporalCluster(dataDir: string, lifecycle: Lifecycle): Promise<TemporalCluster> {
  const postgres = await startPostgres({ dataDir: join(dataDir, 'temporal'), durable: false });
  lifecycle.started("Temporal's PostgreSQL", () => postgres.stop());
  // Beside the other logs, which outlast the data.
  const start = await prepareTemporalOnPostgres(postgres.url, join(dataDir, '..'));
  const members: TemporalMember[] = [];
  lifecycle.started('Temporal', async () => {
    await Promise.all(members.map((member) => member.kill()));
  });
  const awaitAll = () => waitFor('the members of Temporal to know each other', () => members.every(knowsAll));
  for (const host of HOSTS) members.push(await start(host));
  await awaitAll();
  return {
    members,
    loseFirst: (how) => {
      const signal = signalFamily(members[0]!.pid, how);
      return async () => {
        if (how === 'kill') members[0] = await start(HOSTS[0]);
        else signal('SIGCONT');
        await awaitAll();
      };
    },
  };
}
