import type { Client } from '@temporalio/client';
import type { positionsVerifyWorkflow } from '../../../workflows';
import type { Config } from '../../config/config';
import { checkBooking } from '../../db/operators/lights';
import { listMarkets } from '../../db/operators/safety-facts';
import { listHeldRuns } from '../../db/orders/failing-runs';
import { checkBackpressure } from '../../db/orders/late-orders';
import { listStuckOrders } from '../../db/recovery/overdue-orders';
import { checkTasks } from '../../db/task-failures';
import { listVenues } from '../../db/venues/venues';
import { nounFor } from '../../domain/noun-for';
import { orderWorkflowId } from '../../domain/order';
import { HELD_REASONS } from '../../domain/repair';
import { MAIN_VENUE } from '../../domain/venue';
import { withAdmin } from '../../kafka/connections';
import { readConsumerLag, readMovementLag } from '../../kafka/consumer-lag';
import { findGroups } from '../../kafka/group-names';
import { okIf, type CheckResult, type NamedResult } from '../../platform/check-result';
import type { Logger } from '../../platform/logger';
import { settleWithin } from '../../platform/deadline';
import { failureText } from '../../platform/failure-text';
import { checkProbe } from '../../platform/probe/watch';
import { listAllPollers } from '../../temporal/pollers';
import { readSchedules } from '../../temporal/schedules';
import type { Pool } from '../../db/pool';
import { checkAdapter } from './adapter-checks';
import { checkQuotes } from './gate-board';
import { checkFixSessions } from './fix-sessions';
import { createKafkaClient, executionFeeds } from './kafka-settings';
import { lossChecks } from '../../recovery/loss-sampling';
import { storesOf } from './stores';

export const CHECK_TIMEOUT_MS = 3_000;
const NAMED_WORKFLOWS = 3;

interface SystemParts {
  readonly temporal: Client;
  readonly pool: Pool;
  readonly logger: Logger;
}

/** Checks the parts of the system that the database doesn't know about. A part that doesn't answer isn't good. */
export async function checkSystem(
  config: Config,
  { temporal, pool, logger }: SystemParts,
  timeoutMs = CHECK_TIMEOUT_MS,
): Promise<NamedResult[]> {
  const checks: Readonly<Record<string, () => Promise<CheckResult>>> = {
    'quote gate': () => checkQuotes(config, () => listMarkets(pool).catch(() => []), timeoutMs),
    'fill-bridge': () => checkExecutions(config, pool, logger),
    'new orders': () => checkBackpressure(pool, config.API_MAX_ORDERS_WHILE_BEHIND),
    ...(config.FIX_ADAPTER_URLS.length === 0
      ? {}
      : { 'FIX sessions': () => checkFixSessions(config.FIX_ADAPTER_URLS) }),
    routing: () => checkRouting(config, pool),
    stores: () => checkStores(config, { temporal, pool, logger }),
    workers: () => checkWorkers(temporal, config),
    workflows: () => checkWorkflows(pool),
    tasks: () => checkTasks(pool),
    schedules: () => checkSchedules(temporal, config),
    positions: () => checkPositions(temporal, config),
  };
  const others = Promise.all(
    Object.entries(checks).map(([name, check]) => runCheck(name, check(), timeoutMs)),
  );
  // The probe has its own time limits, after which it names the cause.
  const { state, ...words } = await checkProbe(pool, timeoutMs);
  return [{ state, name: 'probe', ...words }, ...(await others).flat()];
}

/** Names the results of a check. If it rejects or takes too long, it has failed, and the reason follows `prefix`. */
export async function runCheck(
  name: string,
  check: Promise<CheckResult | CheckResult[]>,
  timeoutMs = CHECK_TIMEOUT_MS,
  prefix = '',
): Promise<NamedResult[]> {
  try {
    return [await answerInTime(check, timeoutMs)]
      .flat()
      .map(({ state, ...words }) => ({ state, name, ...words }));
  } catch (error) {
    return [{ state: 'FAILED', name, detail: `${prefix}${failureText(error)}` }];
  }
}

export function answerInTime<T>(check: Promise<T>, timeoutMs: number): Promise<T> {
  return settleWithin(check, timeoutMs, () => {
    throw new Error(`no answer within ${timeoutMs} ms`);
  });
}

/** The delay decides. The messages that wait only show how much is left to do. */
async function checkExecutions(config: Config, pool: Pool, logger: Logger): Promise<CheckResult> {
  const [booking, lag] = await Promise.all([checkBooking(pool), readLag(config, logger)]);
  return { ...booking, detail: `${lag} ${nounFor(Number(lag), 'message')} behind; ${booking.detail}` };
}

async function readLag(config: Config, logger: Logger): Promise<bigint> {
  const partitions = await withAdmin(
    createKafkaClient(config, logger, 'tekil-checks'),
    async (admin) => {
      const feeds = await findGroups(admin, executionFeeds(config));
      return Promise.all([
        ...feeds.map(({ topic, groupId }) => readConsumerLag(admin, topic, groupId)),
        readMovementLag(admin, feeds),
      ]);
    },
    { retry: { retries: 0 } },
  );
  return partitions.flat().reduce((sum, partition) => sum + partition.lag, 0n);
}

/** A halt is no fault: an operator has decided it. */
async function checkRouting(
  { VENUES = [], VENUE_HEALTH_URLS = [] }: Config,
  pool: Pool,
): Promise<CheckResult> {
  const venues = await listVenues(pool);
  const faults = [MAIN_VENUE, ...VENUES].flatMap((name) => {
    const health = venues.find((venue) => venue.name === name)?.health;
    if (health === undefined) return [`${name} is not set up; run "tekil bootstrap"`];
    if (health === 'down') return [`${name} is down`];
    const isUnchecked = health === 'unknown' && VENUE_HEALTH_URLS.some(({ venue }) => venue === name);
    return isUnchecked ? [`no order-worker has checked ${name} within the last minute`] : [];
  });
  const states = venues.map(({ name, state }) => `${name} is ${state}`);
  if (faults.length === 0) return okIf(true, states.join(', '));
  const down = venues.filter(({ health }) => health === 'down').map(({ name }) => name);
  return okIf(false, faults.join(', '), down.length === 0 ? undefined : `Venue ${down.join(', ')} down`);
}

/** Joins the results of all adapters. It has none if no adapter reports. */
export async function checkAdapters(config: Config, pool: Pool, journals: Pool): Promise<CheckResult[]> {
  const results: CheckResult[] = [];
  for (const venue of await listVenues(pool))
    results.push(...[(await checkAdapter(config, journals, venue)) ?? []].flat());
  const worst = results.find(({ state }) => state !== 'ok') ?? results[0];
  return worst === undefined ? [] : [{ ...worst, detail: results.map(({ detail }) => detail).join('; ') }];
}

async function checkStores(config: Config, parts: SystemParts): Promise<CheckResult> {
  const checks = Object.entries(lossChecks(storesOf(config, 'tekil-checks', parts)));
  const found = await Promise.all(checks.map(async ([store, hasLost]) => ((await hasLost()) ? [store] : [])));
  const lost = found.flat().join(' and ');
  const detail =
    lost === '' ? 'Kafka and Temporal have lost nothing' : `data of ${lost} is lost: run "tekil recover"`;
  return okIf(lost === '', detail);
}

async function checkWorkers(temporal: Client, config: Config): Promise<CheckResult> {
  const { length: count } = await listAllPollers(temporal, config.TEMPORAL_TASK_QUEUE);
  return okIf(count > 0, `${count} ${nounFor(count, 'process')} at work on orders`);
}

/** Names the workflows that need a person. Some have no order that could show it. */
async function checkWorkflows(pool: Pool): Promise<CheckResult> {
  const stopped = await listHeldRuns(pool, NAMED_WORKFLOWS + 1);
  const overdue = (await listStuckOrders(pool, NAMED_WORKFLOWS + 1))
    .map((key) => ({ workflowId: orderWorkflowId(key), state: 'overdue' as const }))
    .filter(({ workflowId }) => !stopped.some((run) => run.workflowId === workflowId));
  const held = [...stopped, ...overdue].slice(0, NAMED_WORKFLOWS + 1);
  const texts = held.map(({ workflowId, state }, index) =>
    index < NAMED_WORKFLOWS ? `${workflowId} has stopped (${HELD_REASONS[state]})` : 'and more',
  );
  if (held.length === 0) return { state: 'ok', detail: 'none has stopped beyond repair' };
  return { state: 'FAILED', detail: `${texts.join(', ')}: remove the cause, then run "tekil order repair"` };
}

/** Reads the result of the last nightly verification. It is pending until the first one has ended, and while one runs. */
async function checkPositions(temporal: Client, config: Config): Promise<CheckResult> {
  const schedules = await readSchedules(temporal, config.TEMPORAL_SCHEDULE_PREFIX);
  const { lastWorkflowId, lastStatus } = schedules.find(({ id }) => id.endsWith('positions-verify')) ?? {};
  if (lastWorkflowId === undefined || lastStatus !== 'COMPLETED') {
    return { state: 'pending', detail: 'not verified yet; it happens every night' };
  }
  const { positions, differing } =
    await temporal.workflow.result<typeof positionsVerifyWorkflow>(lastWorkflowId);
  return okIf(differing === 0, `${differing} of ${positions} differ from their fills`);
}

async function checkSchedules(temporal: Client, config: Config): Promise<CheckResult> {
  const schedules = await readSchedules(temporal, config.TEMPORAL_SCHEDULE_PREFIX);
  const problems = schedules.flatMap(({ id, exists, paused, note, lastStatus }) => {
    if (!exists) return [`${id} doesn't exist`];
    if (paused === true) return [`${id} is paused: ${note}`];
    return lastStatus === 'FAILED' ? [`the last run of ${id} failed`] : [];
  });
  return okIf(problems.length === 0, problems.join(', ') || 'the last runs succeeded');
}
