import type { Lifecycle } from '../../platform/lifecycle';
import { startSampler } from '../../platform/sampler';
import { watchLongStops } from '../../recovery/long-stops';
import { giveUpOverdueReplacements } from '../../recovery/overdue-replacements';
import { repairStoppedRuns } from '../../recovery/repair-round';
import { workflowBundlePath } from '../../temporal/worker';
import { replayRuns } from '../../temporal/worker-failures';
import type { Maintenance } from './maintenance';
import { connectRepairs } from './order-workflows';
import { openPool } from './process-resources';

const POOL_SIZE = 2;
const ROUND_PAUSE_MS = 1_000;
const LONG_STOPS_PAUSE_MS = 5_000;
const REPLACEMENTS_PAUSE_MS = 5_000;

/** Starts to repair stopped workflows. It is no workflow itself, because it has to work when those don't. */
export function startRepairs(lifecycle: Lifecycle, { config, logger, metrics, temporal }: Maintenance): void {
  const pool = openPool(lifecycle, config, logger, 'tekil repairs', { size: POOL_SIZE });
  const parts = { ...connectRepairs(config, temporal.client, pool), metrics, logger };
  const code = {
    workflowBundle: { codePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath() },
    dataConverter: temporal.dataConverter,
  };
  const start = (name: string, take: () => Promise<void>, pauseMs: number): void => {
    const sampler = startSampler([{ name, take, forget: () => undefined }], pauseMs, metrics, logger);
    lifecycle.started(name, sampler.stop);
  };
  start('repairs', () => repairStoppedRuns(parts), ROUND_PAUSE_MS);
  start(
    'long_stops',
    watchLongStops(parts, (runs) => replayRuns(code, runs)),
    LONG_STOPS_PAUSE_MS,
  );
  const overdueMs = config.ORDER_SEND_WINDOW_MS + config.VENUE_ANSWER_TIMEOUT_MS + REPLACEMENTS_PAUSE_MS;
  start('overdue_replacements', () => giveUpOverdueReplacements(parts, overdueMs), REPLACEMENTS_PAUSE_MS);
}
