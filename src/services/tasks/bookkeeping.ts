import { checkDedupWindow } from '../../../activities/purge-dedup-rows';
import { WORK } from '../../db/due-work';
import { discardNoticesOfLateFills } from '../../db/executions/late-fills';
import { numberMoneyEntries } from '../../db/money/money-events';
import { copyNextBatch, retryFailedMembers } from '../../db/plans/members';
import { storeDayEnd } from '../../db/trading-days';
import { purgePlan, retentionReader } from '../shared/maintenance';
import { numberDayEvents } from '../../db/reconciliation/day-events';
import { defineTask } from './task';

/** The tasks that only make a call or two. */

export const planChanges = defineTask({
  process: 'order-worker',
  work: 'copy a changed plan into its accounts',
  pauseMs: 200,
  maxPauseMs: 8_000,
  alert: 'ticket',
  awaits: [WORK.planChanges],
  run: async ({ pool }) => {
    if (!(await copyNextBatch(pool))) await retryFailedMembers(pool);
  },
});

export const moneyEvents = defineTask({
  process: 'order-worker',
  work: 'number the entries of balances',
  pauseMs: 250,
  maxPauseMs: 2_000,
  alert: 'ticket',
  awaits: [WORK.moneyEvents],
  run: ({ pool }) => numberMoneyEntries(pool),
});

export const dayEvents = defineTask({
  process: 'order-worker',
  work: 'number the events of closed statements',
  pauseMs: 1_000,
  maxPauseMs: 8_000,
  alert: 'ticket',
  awaits: [WORK.dayEvents],
  run: ({ pool }) => numberDayEvents(pool),
});

export const lateFills = defineTask({
  process: 'order-worker',
  work: 'discard the notices of missing fills that have arrived',
  pauseMs: 5_000,
  maxPauseMs: 30_000,
  isShared: true,
  alert: 'ticket',
  run: ({ pool }) => discardNoticesOfLateFills(pool),
});

export const settings = defineTask({
  process: 'order-worker at once',
  work: 'store the settings that commands and the API follow',
  pauseMs: 10_000,
  alert: 'ticket',
  run: ({ pool, config }) => storeDayEnd(pool, config.TRADING_DAY_END),
});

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
