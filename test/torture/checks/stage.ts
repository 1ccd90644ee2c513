import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lifecycle } from '../../../src/platform/lifecycle';
import type { ServiceProcess } from '../../support/service-process';
import { startSystem, type ServiceName, type TestSystem } from '../../support/system';
import { createBootstrappedDatabase } from '../../support/test-database';
import type { Booked, Pace, Sample } from '../checker/losses';
import { RunLog } from '../log';
import { setUpSymbols } from '../payments';
import { Servers } from '../servers';
import { Supervised } from '../supervised';
import type { TortureOptions } from '../torture';
import { startVenue, type RunningVenue } from '../venue-side';
import type { Protocol } from '../venue/habits';

export interface StageOptions extends Pick<TortureOptions, 'seed' | 'sharesServers' | 'folder' | 'signal'> {
  readonly protocol: Protocol;
}

/** A system that checks its open orders with a harmless venue. */
export interface Stage {
  readonly system: TestSystem;
  readonly venue: RunningVenue;
  readonly log: RunLog;
  readonly samples: readonly Sample[];
  /** Samples the books and the metrics until the signal. */
  readonly watch: (signal: AbortSignal) => Promise<void>;
  readonly withoutBridge: (work: () => Promise<unknown>) => Promise<void>;
  readonly countChecks: () => Promise<Record<'sent' | 'answered' | 'requested', number>>;
  readonly deaths: () => string[];
}

export const SAMPLE_MS = 1_000;
/** Longer than a check and its status request take. */
const LAG_INTERVALS = 4;
const UNRESOLVED =
  /^tekil_attention_orders\{.*reason="(?:silent|fills_missing|set_aside|misdated|uncovered)".* (\d+)$/gm;
const LOST_DATA = /^tekil_lost_data\{.* (\d+)$/gm;
const METRICS_TIMEOUT_MS = 30_000;

/** @param pace undefined for the default one, at a venue whose answers don't lag */
export async function startStage(
  options: StageOptions,
  pace: Pace | undefined,
  lifecycle: Lifecycle,
): Promise<Stage> {
  const log = new RunLog(options.folder);
  lifecycle.started('log', () => log.close());
  const { system, venue } = await startBothSides(options, pace, lifecycle);
  const running = new Map<ServiceName, ServiceProcess>();
  const launch = async (name: ServiceName): Promise<ServiceProcess> => {
    const service = await system.start(name);
    service.onError((line) => {
      log.write('process', line);
    });
    running.set(name, service);
    return service;
  };
  const supervise = (name: ServiceName) => new Supervised(name, () => launch(name), log);
  const bridge = supervise('fill-bridge');
  const adapter = new Supervised('the adapter', () => venue.startAdapter(system.env), log);
  const all = [bridge, adapter, supervise('order-api'), supervise('order-worker'), supervise('quote-health')];
  const samples: Sample[] = [];
  lifecycle.started('services', async () => {
    await Promise.all(all.map((service) => service.close()));
    writeFileSync(join(options.folder, 'samples.json'), JSON.stringify(samples));
  });
  await Promise.all(all.map((service) => service.start()));
  await system.awaitGate('open');
  const count = (name: ServiceName, result: string) =>
    running.get(name)!.metric('tekil_order_checks_total', { result });
  let answeredBefore = 0;
  let isBridgeDown = false;
  return {
    system,
    venue,
    log,
    samples,
    watch: async (signal) => {
      while (!signal.aborted) {
        samples.push({ ...(await takeSample(system, running.get('order-worker')!)), isBridgeDown });
        await sleep(SAMPLE_MS);
      }
    },
    withoutBridge: async (work) => {
      answeredBefore += await count('fill-bridge', 'answered');
      isBridgeDown = true;
      await bridge.stop();
      await work();
      await bridge.start();
      isBridgeDown = false;
    },
    countChecks: async () => ({
      sent: await count('order-worker', 'sent'),
      answered: answeredBefore + (await count('fill-bridge', 'answered')),
      requested: await count('order-worker', 'requested'),
    }),
    deaths: () => all.flatMap(({ deaths }) => deaths),
  };
}

async function startBothSides(
  options: StageOptions,
  pace: Pace | undefined,
  lifecycle: Lifecycle,
): Promise<Pick<Stage, 'system' | 'venue'>> {
  if (!options.sharesServers) {
    const starting = Servers.start();
    lifecycle.started('servers', async () => (await starting).stop());
    await starting;
  }
  const venue = await startVenue(options);
  lifecycle.started('venue', venue.stop);
  await venue.instruct('harmless');
  await venue.instruct('lag', LAG_INTERVALS * (pace?.intervalMs ?? 0));
  const env = {
    ...(pace && { VENUE_CHECKS: `main=${pace.perMinute}`, VENUE_CHECK_INTERVAL_MS: String(pace.intervalMs) }),
    VENUE_ANSWER_TIMEOUT_MS: '10000',
    SAMPLE_INTERVAL_MS: '3000',
  };
  const system = await startSystem({ services: [], env, database: await createBootstrappedDatabase() });
  lifecycle.started('system', () => system.stop());
  await setUpSymbols(system.database.pool);
  return { system, venue };
}

async function takeSample({ database }: TestSystem, { adminPort }: ServiceProcess): Promise<Sample> {
  const signal = AbortSignal.timeout(METRICS_TIMEOUT_MS);
  const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`, { signal })).text();
  const sumOf = (lines: RegExp): number =>
    [...metrics.matchAll(lines)].reduce((sum, [, value]) => sum + Number(value), 0);
  const { rows } = await database.pool.query<Booked & { name: string }>(
    `select account_id || '/' || client_order_id as name, status, quantity::text, cumulative_quantity::text as cumulative,
            coalesce(reasons[1], '') as attention,
            (select 1000 * extract(epoch from confirmed_at) from order_checks where order_id = id)::float8 as "confirmedAtMs"
     from orders`,
  );
  return {
    atMs: Date.now(),
    orders: Object.fromEntries(rows.map(({ name, ...booked }) => [name, booked])),
    unresolved: sumOf(UNRESOLVED),
    lostData: sumOf(LOST_DATA),
  };
}
