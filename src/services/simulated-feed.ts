import { loadStandaloneConfig } from '../config/config';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { openAdminServer } from './shared/process-resources';
import { openSimulatedFeed } from './shared/simulated-feed';

/** The quote feed of the simulated venue alone, for a local system whose orders go to another venue. */
export async function runSimulatedFeed(): Promise<void> {
  const config = loadStandaloneConfig();
  const logger = createLogger('simulated-feed', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle) => {
    await openSimulatedFeed(lifecycle, config);
    await openAdminServer(lifecycle, config, { logger, metrics }, {});
  });
}

if (require.main === module) void runSimulatedFeed();
