import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { loadConfig } from '../../src/config/config';
import { registerVenues } from '../../src/db/venues/register-venues';
import { ensureTopics } from '../../src/kafka/topics';
import { serve } from '../../src/platform/http-server';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { topicOptions } from '../../src/services/shared/kafka-settings';
import { freeTestPort } from '../support/ports';
import type { TestSystem } from '../support/system';
import type { Program } from './program';
import { startVenue, type RunningVenue } from './venue-side';

/** The venues of a run, with one ledger. */
export interface Venues extends Pick<RunningVenue, 'ledger' | 'endHabits' | 'instruct' | 'startAdapter'> {
  /** Only with two venues. `startAdapter` then starts the adapter of `b`. */
  readonly startMainAdapter?: RunningVenue['startAdapter'];
  readonly settings?: Readonly<Record<string, string>>;
}

/** Starts `main` with a REST API, and `b` with FIX. */
export async function startTwoVenues(
  { seed, folder }: { readonly seed: number; readonly folder: string },
  lifecycle: Lifecycle,
): Promise<Venues> {
  const adminPort = await freeTestPort();
  mkdirSync(join(folder, 'b'));
  const main = await startVenue({ protocol: 'rest', seed, folder });
  lifecycle.started('venue main', main.stop);
  const b = await startVenue({ protocol: 'fix', seed, folder: join(folder, 'b'), adminPort });
  lifecycle.started('venue b', b.stop);
  // The example adapter has no readiness address.
  let running: Program | undefined;
  const server = createServer((_, response) => response.writeHead(running === undefined ? 503 : 200).end());
  const readiness = await serve(server, { host: '127.0.0.1', port: 0 });
  lifecycle.started('readiness of main', () => readiness.close());
  return {
    settings: {
      VENUES: 'b',
      VENUE_HEALTH_URLS: `main=http://127.0.0.1:${readiness.port},b=http://127.0.0.1:${adminPort}/readyz`,
    },
    startAdapter: (env) => b.startAdapter({ ...env, KAFKA_TOPIC_PREFIX: `${env['KAFKA_TOPIC_PREFIX']}b.` }),
    startMainAdapter: async (env) => {
      running = await main.startAdapter(env);
      void running.exited.then(() => (running = undefined));
      return running;
    },
    endHabits: () => Promise.all([main.endHabits(), b.endHabits()]),
    instruct: async (...words) =>
      (await Promise.all([main.instruct(...words), b.instruct(...words)])).includes(true),
    ledger: async () => {
      const [first, second] = await Promise.all([main.ledger(), b.ledger()]);
      return {
        ...first,
        orders: [...first.orders, ...second.orders],
        pendingSteps: first.pendingSteps + second.pendingSteps,
        venues: { main: first, b: second },
      };
    },
  };
}

/** The part of `tekil bootstrap` that a further venue needs. */
export async function bootstrapVenues({ env, database }: TestSystem): Promise<void> {
  const config = loadConfig(env);
  await ensureTopics(topicOptions(config), silentLogger());
  await registerVenues(database.pool, config.VENUES);
}
