export const SETTINGS = '.env.example';
export const API_REFERENCE = 'docs/openapi.json';

/** The groups of the menu, with the name of each file. */
export const MENU: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Start: {
    'README.md': 'Overview',
    'docs/tutorial.md': 'Tutorial',
    'docs/concepts.md': 'Concepts',
    'docs/installation.md': 'Installation',
  },
  Reference: {
    'docs/commands.md': 'Commands',
    [SETTINGS]: 'Settings',
    [API_REFERENCE]: 'HTTP API',
    'docs/errors.md': 'Answers and errors',
    'docs/metrics.md': 'Metrics',
    'docs/glossary.md': 'Glossary',
    'CHANGELOG.md': 'Changelog',
  },
  Operate: {
    'docs/operations.md': 'Runbook',
    'docs/production.md': 'Install and upgrade',
    'docs/staging.md': 'Staging and copies',
    'docs/tracing.md': 'Tracing',
    'docs/security.md': 'Security',
    'docs/sign-on.md': 'Sign-on',
    'docs/backup.md': 'Backup and restore',
    'docs/database.md': 'Database',
    'docs/order-checks.md': 'Order checks',
    'docs/cleanup.md': 'Cleanup',
    'docs/scaling.md': 'Scaling',
  },
  'Run a desk': {
    'docs/console.md': 'Console',
    'docs/limits.md': 'Limits and kill switch',
    'docs/plans.md': 'Plans and swaps',
    'docs/margin.md': 'Margin',
    'docs/commissions.md': 'Commissions',
    'docs/audit-log.md': 'Audit log',
  },
  Trade: {
    'docs/orders.md': 'Orders',
    'docs/order-groups.md': 'Order groups',
    'docs/events.md': 'Events',
    'docs/retries.md': 'Retries',
  },
  'Keep the books': {
    'docs/executions.md': 'Executions',
    'docs/positions.md': 'Positions',
    'docs/money.md': 'Money',
    'docs/reconciliation.md': 'Reconciliation',
  },
  'Write a program': {
    'docs/client.md': 'Client',
    'docs/backend.md': 'Your own backend',
    'docs/temporal.md': 'Orders from Temporal',
    'docs/simulated-venue.md': 'Simulated venue',
  },
  'Connect a broker': {
    'docs/fix.md': 'FIX',
    'docs/alpaca.md': 'Alpaca',
    'docs/venue-adapters.md': 'Your own adapter',
    'docs/adapter-check.md': 'Adapter check',
    'docs/fill-relay.md': 'Fills from your topic',
    'docs/venues.md': 'Several venues',
  },
  'Connect quotes': {
    'docs/quote-feed.md': 'Quote feed',
    'docs/quote-decoders.md': 'Other formats',
    'docs/quote-gate.md': 'Quote gate',
  },
  Evaluate: {
    'docs/reliability.md': 'Guarantees',
    'docs/performance.md': 'Performance',
    'docs/limitations.md': 'Limitations',
    'docs/comparison.md': 'Comparison',
  },
  'Change the code': {
    'ARCHITECTURE.md': 'Architecture',
    'docs/decisions.md': 'Design decisions',
    'CONTRIBUTING.md': 'Contributing',
    'docs/testing.md': 'Testing',
    'SECURITY.md': 'Security policy',
  },
};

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
