/** Groups and searches the API's operations for its reference. The document keeps its tags, which name the classes of generated clients. */

interface Tag {
  readonly name: string;
  readonly description: string;
}

interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly tags: readonly [string];
}

export interface ApiDocument {
  readonly info: object;
  readonly tags: readonly Tag[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

export interface Entry {
  readonly operationId: string;
  readonly subject: string;
  /** The text that a search reads, in lower case. */
  readonly text: string;
}

/** These replace the tag `Operator`. A resource is the word after `/v1/operator/`. */
const OPERATOR_SUBJECTS: readonly (Tag & { readonly resources: readonly string[] })[] = [
  {
    name: 'Operator: Accounts',
    description: 'Open, name and close accounts',
    resources: ['accounts'],
  },
  {
    name: 'Operator: Orders',
    description: 'Orders and order groups of all accounts',
    resources: ['orders', 'order-count', 'order-groups', 'events'],
  },
  {
    name: 'Operator: Halts and limits',
    description: 'Trading rules, venues, and cancelling all orders',
    resources: ['trading-rules', 'allowed-quantity', 'venues', 'cancel-all', 'mass-cancels'],
  },
  {
    name: 'Operator: Positions',
    description: 'Positions, fills, P&L and adjustments',
    resources: ['positions', 'fills', 'profits', 'adjustments', 'exposure'],
  },
  {
    name: 'Operator: Executions',
    description: 'Executions that were set aside, and the sources of fills',
    resources: ['executions', 'sources'],
  },
  {
    name: 'Operator: Money',
    description: "Balances, deposits, withdrawals, charges and the firm's income",
    resources: ['balances', 'money', 'transfers', 'charges', 'income'],
  },
  {
    name: 'Operator: Margin',
    description: 'Margin levels, close-outs, and the prices that value accounts',
    resources: ['margin', 'order-cost', 'prices', 'risks'],
  },
  {
    name: 'Operator: Plans and commissions',
    description: 'The terms of accounts',
    resources: ['plans', 'accounts-without-terms', 'commissions'],
  },
  {
    name: 'Operator: Nights',
    description: 'Rollover: swap rates, closing prices and conversions',
    resources: ['nights', 'swaps'],
  },
  {
    name: 'Operator: Days and months',
    description: "Clients' statements, and closing a trading day",
    resources: ['days', 'day-events', 'open-days', 'months', 'unresolved'],
  },
  {
    name: 'Operator: Reconciliation',
    description: "Brokers' statements, and their differences from the fills",
    resources: ['statements', 'differences', 'difference-groups'],
  },
  {
    name: 'Operator: Market',
    description: 'Instruments, symbol mapping and quotes',
    resources: ['instruments', 'instrument-names', 'quotes'],
  },
  {
    name: 'Operator: Access',
    description: 'API keys and the audit log',
    resources: ['api-keys', 'log'],
  },
  {
    name: 'Operator: System',
    description: 'The overview, FIX sessions, and recovery after a restore',
    resources: ['overview', 'lights', 'fix-sessions', 'recovery'],
  },
];

function subjectOf(path: string, { tags: [tag] }: Operation): string {
  const resource = /^\/v1\/operator\/([^/]+)/.exec(path)?.[1] ?? '';
  return OPERATOR_SUBJECTS.find(({ resources }) => resources.includes(resource))?.name ?? tag;
}

/** Returns a copy of the document whose tags are the subjects. */
export function groupBySubject(api: ApiDocument): ApiDocument {
  const paths: Record<string, Record<string, Operation>> = {};
  for (const [path, methods] of Object.entries(api.paths)) {
    for (const [method, operation] of Object.entries(methods))
      (paths[path] ??= {})[method] = { ...operation, tags: [subjectOf(path, operation)] };
  }
  const tags = api.tags.flatMap((tag): readonly Tag[] =>
    tag.name === 'Operator' ? OPERATOR_SUBJECTS : [tag],
  );
  return { ...api, tags, paths };
}

export function entriesOf(grouped: ApiDocument): Entry[] {
  return Object.entries(grouped.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { operationId, summary, tags }]) => ({
      operationId,
      subject: tags[0],
      text: [method, path, operationId, summary, ...tags].join(' ').toLowerCase(),
    })),
  );
}

/** Finds the entries that contain every word of the query. */
export function findEntries(entries: readonly Entry[], query: string): Entry[] {
  const words = query.toLowerCase().split(/\s+/);
  return entries.filter(({ text }) => words.every((word) => text.includes(word)));
}
