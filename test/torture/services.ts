import type { Lifecycle } from '../../src/platform/lifecycle';
import type { ServiceName, TestSystem } from '../support/system';
import type { Arena } from './faults';
import type { RunLog } from './log';
import { Supervised } from './supervised';
import type { Venues } from './two-venues';

/** Starts the adapters, and Tekil's processes with some further settings. */
export async function startServices(
  { system, venue, log }: { readonly system: TestSystem; readonly venue: Venues; readonly log: RunLog },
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
  const services = {
    api: supervise('order-api'),
    worker: supervise('order-worker'),
    bridge: supervise('fill-bridge'),
    secondBridge: supervise('fill-bridge'),
    gate: supervise('quote-health'),
    adapter: new Supervised('the adapter', () => venue.startAdapter(system.env), log),
    ...(startMainAdapter === undefined
      ? {}
      : { mainAdapter: new Supervised('the adapter of main', () => startMainAdapter(system.env), log) }),
  };
  const all = Object.values(services);
  lifecycle.started('services', async () => {
    await Promise.all(all.map((service) => service.close()));
  });
  await Promise.all(all.map((service) => service.start()));
  await system.awaitGate('open');
  return services;
}
