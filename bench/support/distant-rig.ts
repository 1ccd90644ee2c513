import { startRelay } from '../../test/torture/relay';
import { benchPool, databaseAt } from './bench-postgres';
import { load } from './measurements';
import type { Defer } from './processes';
import { openRetailClients, type RetailClients } from './retail-clients';
import { startRig, type Rig, type RigOptions, type Servers } from './rig';

/** The time that each round trip to a server takes longer. */
export interface Delays {
  readonly postgresMs?: number;
  readonly temporalMs?: number;
}

/** Its processes reach the servers through relays. The benchmark's own `pool` and Temporal's database have no delay. */
export interface DistantRig extends Rig {
  readonly clients: RetailClients;
  readonly withDelays: <T>(delays: Delays, work: () => Promise<T>) => Promise<T>;
  /** Measures a round trip to PostgreSQL, because the timers of a relay aren't exact. */
  readonly roundTripMs: () => Promise<number>;
}

interface DistantOptions extends RigOptions {
  readonly id: string;
  readonly root: string;
  readonly accounts: number;
  /** A relay takes processor time, so Temporal only gets one if it is needed. */
  readonly delaysTemporal: boolean;
}

const PINGS = 15;

export async function startDistantRig(
  defer: Defer,
  servers: Servers,
  options: DistantOptions,
): Promise<DistantRig> {
  const directUrl = databaseAt(servers.databaseUrl, options.id);
  const url = new URL(directUrl);
  const postgres = await startRelay(Number(url.port));
  defer(() => postgres.close());
  url.port = String(postgres.port);
  const temporalPort = Number(servers.temporalAddress.split(':')[1]);
  const temporal = options.delaysTemporal ? await startRelay(temporalPort) : undefined;
  defer(() => temporal?.close());
  const addresses = {
    DATABASE_URL: url.href,
    TEMPORAL_ADDRESS: `127.0.0.1:${temporal?.port ?? temporalPort}`,
  };
  const relayed = await startRig(defer, servers, { ...options, env: { ...options.env, ...addresses } });
  const rig = { ...relayed, pool: benchPool(directUrl, 2, true) };
  defer(() => rig.pool.end());
  const setDelays = ({ postgresMs = 0, temporalMs = 0 }: Delays): Promise<unknown> =>
    Promise.all([postgres.delay(postgresMs), temporal?.delay(temporalMs)]);
  return {
    ...rig,
    clients: await openRetailClients(rig, options.accounts),
    withDelays: async (delays, work) => {
      await setDelays(delays);
      try {
        return await work();
      } finally {
        await setDelays({});
      }
    },
    roundTripMs: async () => (await load(1, PINGS, () => relayed.pool.query('select'))).p50Ms,
  };
}
