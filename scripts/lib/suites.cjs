'use strict';

/** Which test files each command runs. The kind of a test is part of its file name: `*.db.test.ts`. */

/** The promises of the README, with all processes. `npm test` runs these end-to-end tests, and `test:system` the others. */
const PROMISES = [
  // A repeated order gets the first answer, a changed one is refused, and a silent feed opens nothing.
  'orders/submitting.e2e',
  // A repeated fill moves the position once.
  'executions/executions.e2e',
  // A late retry opens no second order.
  'orders/late-retries.e2e',
];

/** Outages and large data. They need nothing but the servers, but too much time for `npm test`. */
const SLOW = [
  'executions/execution-isolation.kafka',
  'executions/execution-outages.kafka',
  'executions/hostile-topics.kafka',
  'executions/topic-recreated.kafka',
  'positions/long-positions.db',
  'reconciliation/many-differences.db',
  'recovery/overdue-orders.workflow',
  'recovery/repairs.workflow',
  'releases/stored-data-between.db',
  'system/statement-plans.db',
  'system/view-plans.db',
];

const WITHOUT_SERVERS = ['unit', 'property'];
const WITH_SERVERS = ['workflow', 'kafka', 'db'];
const SYSTEM = ['fault', 'e2e', 'browser', 'outside'];

/** Slowest first. */
const KINDS = ['drill', ...SYSTEM, ...WITH_SERVERS, ...WITHOUT_SERVERS];

/** Returns the kind of a test file. */
const kindOf = (path) => /\.(\w+)\.test\.ts$/.exec(path)?.[1];

/** Returns the part of the tests that a file belongs to. Each file belongs to exactly one. */
function suiteOf(path) {
  const kind = kindOf(path);
  if (!KINDS.includes(kind))
    throw new Error(`${path} must end with .KIND.test.ts. The kinds: ${KINDS.join(', ')}`);
  const isAmong = (names) => names.some((name) => path.endsWith(`${name}.test.ts`));
  if (isAmong(PROMISES)) return 'promises';
  if (isAmong(SLOW)) return 'system';
  if (WITHOUT_SERVERS.includes(kind)) return 'units';
  if (WITH_SERVERS.includes(kind)) return 'servers';
  return SYSTEM.includes(kind) ? 'system' : 'drills';
}

module.exports = { KINDS, kindOf, suiteOf };
