/** What deploy/alertmanager/alertmanager.yml must do, for its unit test and its drill. */
import { alertRules } from './deployed-rules';

export type Labels = Readonly<Record<string, string>>;

export const ALL_RULES = alertRules(['alerts.yml', 'causes.yml', 'watchdog.yml']);

/** Reads an alert like `TaskStalled sample=cancels`. */
export function labelsOf(text: string): Labels {
  const [alertname = '', ...pairs] = text.split(' ');
  const { labels } = ALL_RULES.find(({ alert }) => alert === alertname)!;
  return {
    alertname,
    ...labels,
    ...Object.fromEntries(pairs.map((pair) => pair.split('=') as [string, string])),
  };
}

/** The pages about money, and about orders that may be live. */
export const MONEY = [
  'PositionsUnprotected',
  'GroupsNeedAttention',
  'GroupsLate',
  'ParkedFillOfPosition',
  'MarginUnresolved',
  'PriceJumped',
  'AccountFailing',
  'DataLost',
  'PositionsDiffer',
  'OrdersUnresolved',
  'OrderOverfilled',
  'OrderAtTwoVenues',
  'OrdersWithOldReports',
  'ConflictingExecutions',
  'FillsCopied',
  'FixTotalsDiffer',
  'FixNumbersLost',
  'OrdersUnacknowledged',
  'CancelUnanswered',
  'OrdersOverdue',
  ...[
    'protection',
    'margin_levels',
    'close_outs',
    'cancels',
    'mass_cancels',
    'expiries',
    'cancel_follow_ups',
  ].map((task) => `TaskStalled sample=${task}`),
];

/** These have the severity `page`, and wake nobody. */
export const ROUTED_AS_TICKETS = [
  'FillBridgeStuck',
  'FillBridgeLagUnknown',
  'ProcessDown',
  'ActivitiesRetried',
  'WorkflowTasksFail',
  'RepairsWait',
  'OrdersOverloaded',
  'PricesLate',
];

/** The manual says to silence these: a closed venue, and a job that was removed or renamed. */
export const ADVISED_SILENCES = [
  'VenueDown venue=b',
  ...['fix-adapter', 'acme-adapter-b', 'fill-relay', 'console', 'old-name'].map(
    (job) => `ProcessMissing job=${job}`,
  ),
];
