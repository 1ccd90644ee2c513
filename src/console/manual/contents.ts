export const SETTINGS = '.env.example';
export const API_REFERENCE = 'docs/openapi.json';

/** The six parts of the menu, with the name of each file. The README lists the same pages in the same order. */
export const MENU: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Start: {
    'README.md': 'Overview',
    'docs/tutorial.md': 'Tutorial',
    'docs/concepts.md': 'Concepts',
    'docs/installation.md': 'Installation',
    'docs/simulated-venue.md': 'Simulated venue',
  },
  'Trade from a program': {
    'docs/orders.md': 'Orders',
    'docs/order-groups.md': 'Order groups',
    'docs/close-position.md': 'Close a position',
    'docs/events.md': 'Events',
    'docs/client.md': 'TypeScript client',
    'docs/backend.md': 'Your own backend',
    'docs/temporal.md': 'Orders from Temporal',
    'docs/retries.md': 'Retries',
  },
  'Connect venues and quotes': {
    'docs/fix.md': 'FIX',
    'docs/alpaca.md': 'Alpaca',
    'docs/venue-adapters.md': 'Write an adapter',
    'docs/adapter-check.md': 'Test an adapter',
    'docs/fill-relay.md': 'Fills from your topic',
    'docs/venues.md': 'Routing and failover',
    'docs/quotes.md': 'Connect quotes',
    'docs/quote-decoders.md': 'Quote decoders',
    'docs/quote-gate.md': 'Quote gate',
  },
  'Run a desk': {
    'docs/console.md': 'Console',
    'docs/instruments.md': 'Instruments',
    'docs/plans.md': 'Accounts and plans',
    'docs/limits.md': 'Limits and kill switch',
    'docs/margin.md': 'Margin and close-out',
    'docs/prices.md': 'Prices',
    'docs/commissions.md': 'Commissions',
    'docs/swaps.md': 'Swaps and rollover',
    'docs/positions.md': 'Positions and P&L',
    'docs/money.md': 'Balances and payments',
    'docs/reconciliation.md': 'Reconciliation',
    'docs/close-day.md': 'Close the day',
    'docs/audit-log.md': 'Audit log and four-eyes',
  },
  Operate: {
    'docs/production.md': 'Install for production',
    'docs/processes.md': 'Run the processes',
    'docs/console-setup.md': 'Console setup',
    'docs/paging.md': 'Set up paging',
    'docs/operations.md': 'Runbook',
    'docs/overload.md': 'Overload',
    'docs/upgrading.md': 'Upgrading',
    'docs/staging.md': 'Staging and copies',
    'docs/security.md': 'Security',
    'docs/secrets.md': 'Secrets and passwords',
    'docs/sign-on.md': 'Single sign-on',
    'docs/backup.md': 'Backup and restore',
    'docs/database.md': 'Database',
    'docs/moving.md': 'Move to other servers',
    'docs/scaling.md': 'Scaling',
    'docs/order-checks.md': 'Checks of open orders',
    'docs/tracing.md': 'Tracing',
    'docs/cleanup.md': 'Cleanup of dedup rows',
  },
  Reference: {
    'docs/reliability.md': 'Guarantees and failover',
    'docs/performance.md': 'Performance',
    'docs/limitations.md': 'Limitations',
    'docs/comparison.md': 'Comparison',
    'docs/commands.md': 'Commands',
    [SETTINGS]: 'Settings',
    [API_REFERENCE]: 'HTTP API',
    'docs/errors.md': 'Answers and errors',
    'docs/order-steps.md': 'Order latency and timeline',
    'docs/order-group-rules.md': 'Rules of order groups',
    'docs/temporal-reference.md': 'Temporal reference',
    'docs/executions.md': 'Executions',
    'docs/venue-commands.md': 'Venue commands',
    'docs/adapter-kit.md': 'Adapter kit',
    'docs/fix-reference.md': 'FIX settings and messages',
    'docs/quote-feed.md': 'Quote feed format',
    'docs/margin-rules.md': 'Margin rules',
    'docs/statement-formats.md': 'Statement formats',
    'docs/console-reference.md': 'Console reference',
    'docs/status.md': 'Checks of tekil status',
    'docs/recovery-rules.md': 'Recovery rules',
    'docs/metrics.md': 'Metrics',
    'docs/glossary.md': 'Glossary',
    'CHANGELOG.md': 'Changelog',
    'CONTRIBUTING.md': 'Contributing',
  },
};

/** The menu has one link for these pages: CONTRIBUTING.md leads to the others. */
export const CONTRIBUTOR_PAGES = [
  'CONTRIBUTING.md',
  'ARCHITECTURE.md',
  'SECURITY.md',
  'docs/decisions.md',
  'docs/recipes.md',
  'docs/releasing.md',
  'docs/testing.md',
];

/** Many proxies refuse every path with `.env` in it, so the settings have a name of their own. */
const OWN_ADDRESSES = new Map([
  ['README.md', '/docs/'],
  [SETTINGS, '/docs/settings'],
  [API_REFERENCE, '/docs/api/'],
]);

/** Returns where the console serves a file of the repository. Those in docs/ keep their path, which alerts and messages name. */
export function addressOf(file: string): string {
  // No server sends a file whose name begins with a dot.
  const visible = file.replaceAll(/(?<=^|\/)\./g, '_');
  return OWN_ADDRESSES.get(file) ?? (file.startsWith('docs/') ? `/${visible}` : `/docs/files/${visible}`);
}
