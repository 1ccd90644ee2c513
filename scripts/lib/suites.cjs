'use strict';

const { readFileSync } = require('node:fs');

/** Which test files each command runs, and how. `orders/ids.unit` names test/orders/ids.unit.test.ts, and ends with its kind. */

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
  'executions/record-batches.unit',
  'executions/topic-recreated.kafka',
  'margin/price-model.db',
  'positions/long-positions.db',
  'positions/verify-positions.workflow',
  'reconciliation/many-differences.db',
  'recovery/overdue-orders.workflow',
  'recovery/repairs.workflow',
  'database/statement-plans.db',
  'database/view-plans.db',
];

/** These wait for real timers. */
const TIMERS = [
  'client/client-proxies.unit',
  'executions/consumer-lag.kafka',
  'executions/execution-consumer.kafka',
  'executions/fill-relay.kafka',
  'order-groups/commands.workflow',
  'orders/event-streams.db',
  'orders/order-cancels.workflow',
  'orders/order-life.workflow',
  'orders/replay-clock.workflow',
  'repository/run-scripts.unit',
  'repository/server-programs.unit',
  'retention/dedup-cleanup.workflow',
  'retention/schedules.workflow',
  'kafka/kafka-producers.kafka',
  'system/replay-thread.unit',
  'api/request-limits.db',
  'venues/simulated-venue.kafka',
  'venues/venue-adapter.kafka',
];

/** These open the records of earlier releases. `npm test` keeps what they offered, and the histories of the newest one. */
const RELEASES = [
  'releases/earlier-histories.unit',
  'releases/offered-types.unit',
  'releases/stored-data-between.db',
  'releases/stored-data.db',
  'releases/stored-journal.kafka',
];

/** These files of the slow kinds start no whole system and no browser, so every landing runs them. */
const WITHOUT_SYSTEM = [
  'cluster/added-partitions.fault',
  'cluster/lost-leader.fault',
  'executions/hosted-temporal.fault',
  'margin/prices-restore.fault',
  'margin/rules-restore.fault',
  'nights/restore.fault',
  'operators/retries.fault',
  'orders/lost-task.fault',
  'orders/random-orders.fault',
  'orders/random-sessions.fault',
  'plans/restore.fault',
  'recovery/closed-days.fault',
  'recovery/fill-sequence.fault',
  'recovery/late-recovery.fault',
  'recovery/lost-actions.fault',
  'recovery/money.fault',
  'recovery/read-offsets.fault',
  'recovery/venues.fault',
  'repository/ci-run.outside',
  'repository/drill-passes.outside',
  'repository/rotation.outside',
  'database/standby-snapshots.fault',
  'venues/venue-adapter-commands.fault',
  'venues/venue-adapter-rivals.fault',
];

const WITHOUT_SERVERS = ['unit', 'property'];
const WITH_SERVERS = ['workflow', 'kafka', 'db'];
const SYSTEM = ['fault', 'e2e', 'browser', 'outside'];

const KINDS = ['drill', ...SYSTEM, ...WITH_SERVERS, ...WITHOUT_SERVERS];

/** These use little processor time, so they run beside the others. `-- --times` shows which files belong here. */
const WAITING = [
  'cluster/added-partitions.fault',
  'cluster/frozen-adapter.fault',
  'drills/fix-killed-restarting.drill',
  'drills/fix-killed.drill',
  'drills/frozen-temporal.drill',
  'drills/kafka-away.drill',
  'drills/lost-answers.drill',
  'drills/read-committed.drill',
  'executions/consumer-lag.kafka',
  'executions/execution-consumer.kafka',
  'executions/execution-outages.kafka',
  'executions/fill-relay.kafka',
  'executions/read-committed.outside',
  'executions/relayed-fills.outside',
  'orders/order-cancels.workflow',
  'orders/order-life.workflow',
  'recovery/fill-sequence.fault',
  'recovery/late-recovery.fault',
  'recovery/lost-actions.fault',
  'recovery/money.fault',
  'recovery/read-offsets.fault',
  'recovery/restrictions.fault',
  'recovery/topics.fault',
  'recovery/venues.fault',
  'repository/run-scripts.unit',
  'retention/dedup-cleanup.workflow',
  'retention/schedules.workflow',
  'kafka/kafka-producers.kafka',
  'system/late-servers.fault',
  'api/request-limits.db',
  'venues/alpaca/orders.outside',
  'venues/fix-store.fault',
  'venues/lost-answers.fault',
  'venues/rest-adapter.e2e',
  'venues/simulated-venue.kafka',
  'venues/venue-adapter-commands.fault',
  'venues/venue-adapter-rivals.fault',
  'venues/venue-adapter.kafka',
];

/** These keep up their load however slow the machine is. Beside others, they and the others would need far more time. */
const ALONE = [
  'drills/checks/losses-fix-15.drill',
  'drills/checks/losses-rest-2.drill',
  'drills/starved.drill',
  'system/torture.fault',
];

const kindOf = (name) => name.split('.').at(-1);
const sourceOf = (name) => readFileSync(`${__dirname}/../../test/${name}.test.ts`, 'utf8');

/** Returns the part of the tests that a file belongs to. Each file belongs to exactly one. */
function suiteOf(name) {
  const kind = kindOf(name);
  if (!KINDS.includes(kind))
    throw new Error(`test/${name}.test.ts must end with .KIND.test.ts. The kinds: ${KINDS.join(', ')}`);
  if (PROMISES.includes(name)) return 'servers';
  if ([...SLOW, ...TIMERS, ...RELEASES].includes(name)) return 'system';
  if (WITHOUT_SERVERS.includes(kind)) return 'units';
  if (WITH_SERVERS.includes(kind)) return 'servers';
  return SYSTEM.includes(kind) ? 'system' : 'drills';
}

/** True for the files that only about every third landing runs: whole systems, browsers and outside programs. */
function isRotated(name) {
  return suiteOf(name) === 'system' && SYSTEM.includes(kindOf(name)) && !WITHOUT_SYSTEM.includes(name);
}

function loadOf(name) {
  if (ALONE.includes(name)) return 'alone';
  return WAITING.includes(name) ? 'waiting' : 'computing';
}

/**
 * A mock, and the runtime of Temporal's workers, would also apply to the other files in a process. An inner module of kafkajs that an
 * earlier file has loaded could no longer be repaired.
 */
function needsOwnProcess(name) {
  const source = sourceOf(name);
  return /jest\.mock\(|Runtime\.(install|instance)\(|installRuntime\(|from 'kafkajs\/src\//.test(source);
}

function canShareProcess(name) {
  if (!['db', ...WITHOUT_SERVERS].includes(kindOf(name)) || loadOf(name) !== 'computing') return false;
  return !needsOwnProcess(name);
}

/** The short tests of workflows share one process, with the runtime of test/support/test-worker.ts. */
function canShareRuntime(name) {
  return kindOf(name) === 'workflow' && suiteOf(name) === 'servers' && !needsOwnProcess(name);
}

/** True for a drill that gets a new seed for each run. */
const takesSeed = (name) => sourceOf(name).includes('drillSeed()');

module.exports = { KINDS, canShareProcess, canShareRuntime, isRotated, loadOf, suiteOf, takesSeed };
