export const OUTAGE_HELP = '/docs/operations.md#the-first-five-minutes';

/** The place in the manual for each page of the console, by the first part of its path. */
export const HELP = new Map([
  ['accounts', '/docs/console.md#answer-a-clients-call'],
  ['audit', '/docs/audit-log.md'],
  ['balances', '/docs/money.md'],
  ['commissions', '/docs/commissions.md'],
  ['controls', '/docs/limits.md'],
  ['days', '/docs/close-day.md'],
  ['decisions', '/docs/operations.md#something-is-in-quarantine'],
  ['fills', '/docs/executions.md'],
  ['firm', '/docs/plans.md#firm-income-and-exposure'],
  ['groups', '/docs/console.md#check-the-protection'],
  ['instruments', '/docs/instruments.md'],
  ['margin', '/docs/margin.md'],
  ['night', '/docs/swaps.md#the-night'],
  ['orders', '/docs/console.md#find-an-order'],
  ['plans', '/docs/plans.md'],
  ['positions', '/docs/positions.md'],
  ['quotes', '/docs/quote-gate.md'],
  ['reconciliation', '/docs/reconciliation.md'],
  ['swaps', '/docs/swaps.md#the-night'],
  ['system', OUTAGE_HELP],
]);

export function helpFor(path: string): string {
  return HELP.get(path.split('/')[1] ?? '') ?? '/docs/console.md';
}
