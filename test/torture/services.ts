import type { Lifecycle } from '../../src/platform/lifecycle';
import type { ServiceName, TestSystem } from '../support/system';
import type { Arena } from './faults';
import type { RunLog } from './log';
import { Supervised } from './supervised';
import type { ReportPath } from './transactions';
import type { Venues } from './two-venues';

interface Stage {
  readonly system: TestSystem;
  readonly venue: Venues;
  readonly reports: ReportPath;
  readonly log: RunLog;
}

/** Starts the adapters, and Tekil's processes with some further settings. */
export async function startServices(
  { system, venue, reports, log }: Stage,
  env: TestSystem['env'],
  lifecycle: Lifecycle,
): Promise<Arena['services']> {
  const launch = async (name: ServiceName) => {
    const service = await system.start(name, env);
    service.onError((line) => {
      log.write('process', line);
    });
    return service;
  };
  const supervise = (name: ServiceName) => new Supervised(name, () => launch(name), log);
  const { startMainAdapter } = venue;
  const adapterEnv = { ...system.env, ACME_TOPIC: reports.topic };
  const services = {
    api: supervise('order-api'),
    worker: supervise('order-worker'),
    bridge: supervise('fill-bridge'),
    secondBridge: supervise('fill-bridge'),
    gate: supervise('quote-health'),
    adapter: new Supervised('the adapter', () => venue.startAdapter(adapterEnv), log),
    ...(startMainAdapter === undefined
      ? {}
      : { mainAdapter: new Supervised('the adapter of main', () => startMainAdapter(adapterEnv), log) }),
  };
  const all = Object.values(services);
  lifecycle.started('services', async () => {
    await Promise.all(all.map((service) => service.close()));
  });
  await Promise.all(all.map((service) => service.start()));
  await system.awaitGate('open');
  return services;
}
