import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { Lifecycle } from '../../../src/platform/lifecycle';
import { packageRoot } from '../../../src/platform/package-root';
import { buildRelease, runTekilOf } from '../../cluster/versions';
import { freeTestPort } from '../../support/ports';
import type { ServiceProcess } from '../../support/service-process';
import { startSystem, SYMBOL, type ServiceName } from '../../support/system';
import { createEmptyDatabase } from '../../support/test-database';
import type { Target } from './alerts';

const INSTRUMENTS = `symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity,stopOrders
${SYMBOL},EUR,USD,1,0.00001,1,1000,stop
`;
/** The last release whose runs have the markers of patches, which no later code replays. */
const RELEASE = { version: '0.10.0', commit: 'c95111bb' };
const PROCESSES = ['quote-health', 'order-worker', 'order-api', 'fill-bridge'] as const;

/** An installation of that release, whose processes can be replaced by those of this checkout. */
export async function installEarlierRelease(lifecycle: Lifecycle) {
  const earlier = await buildRelease(RELEASE);
  const folder = mkdtempSync(join(tmpdir(), 'tekil-weekend-'));
  const database = await createEmptyDatabase();
  await runTekilOf(earlier, { DATABASE_URL: database.url }, 'migrate');
  const system = await startSystem({ services: [], database });
  lifecycle.started('system', async () => {
    await system.stop();
    rmSync(folder, { recursive: true });
  });
  const tekil = (root: string, ...words: readonly string[]): Promise<string> =>
    runTekilOf(root, { PATH: process.env['PATH'], ...system.env }, ...words);
  const running = new Map<ServiceName, ServiceProcess>();
  /** Returns where their metrics are. */
  const startAll = async (root: string): Promise<Target[]> => {
    const starts = PROCESSES.map(async (name) => {
      const port = name.startsWith('order-') ? await freeTestPort() : undefined;
      const entry = relative(packageRoot(), join(root, 'dist', 'src', 'services', `${name}.js`));
      const service = await system.start(
        name,
        port === undefined ? {} : { TEMPORAL_METRICS_PORT: String(port) },
        entry,
      );
      running.set(name, service);
      return [
        { job: name, port: service.adminPort },
        ...(port === undefined ? [] : [{ job: 'temporal-sdk', port }]),
      ];
    });
    const targets = (await Promise.all(starts)).flat();
    await system.awaitGate('open');
    return targets;
  };
  writeFileSync(join(folder, 'instruments.csv'), INSTRUMENTS);
  await tekil(earlier, 'instruments', 'import', join(folder, 'instruments.csv'));
  await startAll(earlier);
  return {
    system,
    folder,
    stop: (...names: readonly ServiceName[]) => Promise.all(names.map((name) => running.get(name)!.stop())),
    /** Stops the remaining processes, migrates, and starts those of this checkout. */
    upgrade: async (): Promise<Target[]> => {
      await Promise.all([...running.values()].map((service) => service.stop()));
      await tekil(packageRoot(), 'migrate');
      return startAll(packageRoot());
    },
    repair: () => tekil(packageRoot(), 'order', 'repair', '--by', 'ann', '--json'),
  };
}
