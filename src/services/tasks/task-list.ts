import type { Work } from '../../db/due-work';
import { NOTICED_AFTER_MS } from '../../domain/backpressure';

/** `worker` stands for order-worker, and for order-api unless ORDER_API_WORKER is off. */
export type TaskProcess = 'worker' | 'order-api' | 'order-worker' | 'fill-bridge';

export interface TaskDeclaration {
  readonly process: TaskProcess;
  /** Completes the log message "could not …". */
  readonly work: string;
  /** The pause after each turn. */
  readonly pauseMs: number;
  /**
   * Each failure in a row doubles the pause, up to this. It is left out if a turn also fails for a single order or venue: the others
   * must not wait for that one, whose row has its own pause.
   */
  readonly maxPauseMs?: number;
  /** The task rests while there is none of this work. */
  readonly awaits?: readonly Work[];
  /** A check of the whole installation, with its state and result in PostgreSQL. One process takes its turn within each `pauseMs`. */
  readonly isShared?: true;
  /** The alert if it keeps failing: TaskStalled pages, and MeasurementOld opens a ticket. */
  readonly alert: 'page' | 'ticket' | 'none';
}

/** The background work of order-api, order-worker and fill-bridge. A name is the label `sample` of the metrics, and never changes. */
export const TASKS = {
  cancels: { process: 'worker', work: 'publish cancels', pauseMs: 200, awaits: ['cancels'], alert: 'page' },
  mass_cancels: {
    process: 'worker',
    work: 'record the cancels of cancel-all',
    pauseMs: 200,
    awaits: ['massCancels'],
    alert: 'page',
  },
  expiries: {
    process: 'worker',
    work: 'cancel expired orders',
    pauseMs: 200,
    maxPauseMs: 1_000,
    awaits: ['expiries'],
    alert: 'page',
  },
  cancel_follow_ups: {
    process: 'worker',
    work: 'hand unanswered cancels to their workflows',
    pauseMs: 500,
    awaits: ['cancels', 'earlyCancels'],
    alert: 'page',
  },
  cancelled_orders: {
    process: 'worker',
    work: 'end the workflows of cancelled orders',
    pauseMs: 200,
    awaits: ['cancelledOrders'],
    alert: 'ticket',
  },

  group_wakes: {
    process: 'worker',
    work: 'advance the groups that are due',
    pauseMs: 100,
    awaits: ['wakes'],
    alert: 'page',
  },
  group_commands: {
    process: 'worker',
    work: 'publish the commands of groups',
    pauseMs: 200,
    awaits: ['commands'],
    alert: 'page',
  },
  group_workflows: {
    process: 'worker',
    work: 'start the workflows of groups and their orders',
    pauseMs: 250,
    awaits: ['commands', 'wakes'],
    alert: 'page',
  },
  group_markets: {
    process: 'worker',
    work: 'compare groups with positions and quotes',
    pauseMs: 1_000,
    awaits: ['liveGroups'],
    isShared: true,
    alert: 'page',
  },

  protection: {
    process: 'order-worker',
    work: 'compare positions with their stops',
    pauseMs: 2_000,
    maxPauseMs: 8_000,
    awaits: ['liveGroups', 'brackets', 'aftermath'],
    isShared: true,
    alert: 'page',
  },

  margin_prices: {
    process: 'order-worker',
    work: 'sample the prices that value accounts',
    pauseMs: 1_000,
    alert: 'ticket',
  },
  margin_levels: {
    process: 'order-worker',
    work: 'store the levels of margin accounts',
    pauseMs: 50,
    maxPauseMs: 2_000,
    alert: 'page',
  },
  plan_changes: {
    process: 'order-worker',
    work: 'copy a changed plan into its accounts',
    pauseMs: 200,
    maxPauseMs: 8_000,
    awaits: ['planChanges'],
    alert: 'ticket',
  },
  close_outs: {
    process: 'worker',
    work: 'close out margin accounts',
    pauseMs: 250,
    awaits: ['closeOuts'],
    alert: 'page',
  },
  closes: { process: 'worker', work: 'close positions', pauseMs: 100, awaits: ['closes'], alert: 'page' },

  submission_wakes: {
    process: 'order-api',
    work: 'tell submissions that their orders have ended',
    pauseMs: 250,
    maxPauseMs: 5_000,
    alert: 'ticket',
  },

  'order-events': {
    process: 'order-worker',
    work: 'publish the events of orders',
    pauseMs: 250,
    maxPauseMs: 2_000,
    awaits: ['events', 'doubtfulBooks'],
    alert: 'page',
  },
  'operator-actions': {
    process: 'order-worker',
    work: 'publish the audit log',
    pauseMs: 1_000,
    maxPauseMs: 2_000,
    awaits: ['actions'],
    alert: 'page',
  },
  money_events: {
    process: 'order-worker',
    work: 'number the entries of balances',
    pauseMs: 250,
    maxPauseMs: 2_000,
    awaits: ['moneyEvents'],
    alert: 'ticket',
  },

  workflow_failures: {
    process: 'worker',
    work: 'record failed workflow tasks',
    pauseMs: 250,
    maxPauseMs: 2_000,
    alert: 'ticket',
  },
  repairs: {
    process: 'order-worker',
    work: 'repair stopped workflows',
    pauseMs: 1_000,
    maxPauseMs: 2_000,
    isShared: true,
    alert: 'page',
  },
  long_stops: {
    process: 'order-worker',
    work: 'examine workflows that keep failing',
    pauseMs: 5_000,
    maxPauseMs: 30_000,
    alert: 'ticket',
  },
  // It finds all overdue orders. Its name is a released label.
  overdue_replacements: {
    process: 'order-worker',
    work: 'look after overdue orders',
    pauseMs: 2_500,
    maxPauseMs: 10_000,
    isShared: true,
    alert: 'page',
  },
  waiting_executions: {
    process: 'fill-bridge',
    work: 'record the executions that wait in workflows',
    pauseMs: NOTICED_AFTER_MS,
    maxPauseMs: 8_000,
    alert: 'ticket',
  },
  booking_heartbeats: {
    process: 'fill-bridge',
    work: 'record up to when reports are booked',
    pauseMs: 1_000,
    maxPauseMs: 2_000,
    alert: 'ticket',
  },
  answer_times: {
    process: 'fill-bridge',
    work: 'record how long venues take to answer',
    pauseMs: 1_000,
    maxPauseMs: 8_000,
    alert: 'ticket',
  },
  settings: {
    process: 'order-worker',
    work: 'store the settings that commands and the API follow',
    pauseMs: 10_000,
    alert: 'ticket',
  },
  late_fills: {
    process: 'order-worker',
    work: 'discard the notices of missing fills that have arrived',
    pauseMs: 5_000,
    maxPauseMs: 30_000,
    isShared: true,
    alert: 'ticket',
  },

  order_checks: {
    process: 'order-worker',
    work: 'check open orders with their venue',
    pauseMs: 1_000,
    maxPauseMs: 4_000,
    alert: 'ticket',
  },
  venue_backlogs: {
    process: 'order-worker',
    work: 'look for reports that wait in Kafka',
    pauseMs: 2_000,
    maxPauseMs: 8_000,
    alert: 'ticket',
  },
  venue_health: {
    process: 'order-worker',
    work: 'store the health of a venue',
    pauseMs: 1_000,
    alert: 'ticket',
  },
  quote_minutes: { process: 'order-worker', work: 'record quotes', pauseMs: 1_000, alert: 'ticket' },
  // Its pause is longer than an alert would wait. Each cleanup checks the window again before it deletes anything.
  dedup_window: {
    process: 'order-worker',
    work: 'read the retention of the topics',
    pauseMs: 900_000,
    alert: 'none',
  },
} as const satisfies Record<string, TaskDeclaration>;

export type TaskName = keyof typeof TASKS;

/** The measurements, which only set gauges. They are taken every SAMPLE_INTERVAL_MS, and their alert is MeasurementOld. */
export const SAMPLES = {
  'order-worker': [
    'dedup',
    'quarantine',
    'parked',
    'unacknowledged',
    'differences',
    'attention',
    'stopped',
    'groups',
    'balances',
    'margin',
    'terms',
    'snapshots',
    'night',
    'backpressure',
    'lost_data',
    'foreign_consumers',
    'foreign_workers',
  ],
  'fill-bridge': ['fill_bridge_lag'],
  'fill-relay': ['fill_relay_lag'],
} as const;
