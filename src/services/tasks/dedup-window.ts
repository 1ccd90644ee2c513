import { checkDedupWindow } from '../../../activities/purge-dedup-rows';
import { purgePlan, retentionReader } from '../shared/maintenance';
import { defineTask } from './task';

/** Its pause is longer than an alert would wait. Each cleanup checks the window again before it deletes anything. */
export const dedupWindow = defineTask({
  process: 'order-worker',
  work: 'read the retention of the topics',
  pauseMs: 900_000,
  alert: 'none',
  create: ({ config, logger, metrics }) => {
    const deps = { logger, metrics, plan: purgePlan(config), readRetention: retentionReader(config, logger) };
    return () => checkDedupWindow(deps);
  },
});
