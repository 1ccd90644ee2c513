import { setTimeout as sleep } from 'node:timers/promises';
import { LATE_AFTER_MS } from '../../../src/domain/backpressure';
import { Lifecycle } from '../../../src/platform/lifecycle';
import { silentLogger } from '../../../src/platform/logger';
import { testWith } from '../../support/outside';
import type { TestSystem } from '../../support/system';
import { temporalClient } from '../../support/temporal-client';
import { waitFor } from '../../support/wait-for';
import { startAlerts } from './alerts';
import { idsOf, isMarked, openDesk, PATIENCE_MS, type Desk } from './desk';
import { installEarlierRelease } from './installation';
import { startVenue, type Venue } from './venue';

/** Longer than the time in which a venue must answer, so that any question would have called somebody. */
const WEEKEND_MS = 40_000;
const COUNT_INTERVAL_MS = 2_000;
const TEST_TIMEOUT_MS = 1_140_000;

/** What happens to some of the resting orders. Each group has one order without a marker. */
const [EARLY, REPLACED, CANCELLED, EXPIRING] = [
  idsOf('early', 4),
  idsOf('moved', 4),
  idsOf('ended', 4),
  idsOf('dated', 4),
];

interface Scene {
  readonly system: TestSystem;
  readonly venue: Venue;
  readonly desk: Desk;
  readonly resting: readonly string[];
  readonly brackets: readonly string[];
}

/** Prints how long a step has taken, and returns that. */
async function timed(what: string, work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  const ms = Math.round(performance.now() - startMs);
  process.stdout.write(`${String(ms).padStart(7)} ms  ${what}\n`);
  return ms;
}

/** Upgrades the earlier release with this many resting orders while their venue is closed, and then opens the venue. */
export function testWeekendUpgrade(count: number, operator: 'repairs' | 'forgets the repair'): void {
  testWith('promtool')(
    `${count} resting orders go on after an upgrade on a weekend, and nobody is called, if the operator ${operator}`,
    async () => {
      const lifecycle = new Lifecycle(silentLogger());
      try {
        await upgradeOnWeekend(lifecycle, count, operator === 'repairs');
      } finally {
        await lifecycle.stop();
      }
    },
    TEST_TIMEOUT_MS,
  );
}

async function upgradeOnWeekend(lifecycle: Lifecycle, count: number, repairs: boolean): Promise<void> {
  const installation = await installEarlierRelease(lifecycle);
  const { system } = installation;
  const venue = await startVenue(system.topics, isMarked);
  lifecycle.started('venue', venue.stop);
  const desk = await openDesk(system, venue);
  const scene = {
    system,
    venue,
    desk,
    resting: idsOf('rest', count),
    brackets: idsOf('bracket', 2 + count / 20),
  };
  const first = await desk.submit(REPLACED[1]!);
  await timed('place the orders with the earlier release', () => placeOrders(scene));
  const marked = await countMarkedRuns(system);
  expect(marked).toBeGreaterThan(count * 0.75);

  // These fills reach their runs, but no worker of the earlier release books them.
  await installation.stop('order-api', 'order-worker');
  await venue.fill(EARLY);
  await waitFor(
    'the signals',
    async () => (await system.topics.lagOf(`${system.topics.prefix}bridge`)) === 0,
  );
  venue.setOpen(false);
  const sentBefore = venue.received.length;
  const alerts = await startAlerts(installation.folder, await installation.upgrade());
  lifecycle.started('alerts', alerts.stop);
  await desk.awaitStatus(EARLY, 'FILLED');
  if (repairs) {
    await timed(`tekil order repair, with ${marked} marked runs`, installation.repair);
    await waitFor('no run with a marker', async () => (await countMarkedRuns(system)) === 0);
  }
  await sleep(WEEKEND_MS);
  expect(venue.received.slice(sentBefore)).toEqual([]);
  await desk.expectLedger();
  await alerts.expectQuiet();
  if (!repairs) expect(await countMarkedRuns(system)).toBeGreaterThan(count * 0.7);

  venue.setOpen(true);
  const stopMs = await tradeAtTheOpen(scene);
  expect(await desk.submit(REPLACED[1]!)).toMatchObject({ body: first.body, replayed: true });
  await timed('cancel all others', () => endEverything(scene));
  await desk.expectLedger();
  await alerts.expectQuiet();
  const sent = venue.received.slice(sentBefore).map(({ command }) => command);
  const countOf = (name: string): number => sent.filter((command) => command === name).length;
  expect(countOf('NEW_ORDER')).toBe(0);
  // A replacement that finds its run terminated starts the next one itself, and that asks.
  expect(countOf('STATUS_REQUEST')).toBeLessThanOrEqual(REPLACED.length);
  expect(await alerts.ask('temporal_workflow_task_execution_failed_total')).not.toEqual([]);
  expect(stopMs).toBeLessThan(LATE_AFTER_MS);
}

async function placeOrders({ desk, resting, brackets, system }: Scene): Promise<void> {
  const plain = [...EARLY, ...REPLACED, ...CANCELLED, ...resting];
  await desk.openBrackets(brackets);
  await desk.forEach(plain, (id) => desk.submit(id));
  const expireAt = new Date(Date.now() + TEST_TIMEOUT_MS).toISOString();
  await desk.forEach(EXPIRING, (id) => desk.submit(id, { timeInForce: 'gtd', expireAt }));
  await desk.awaitStatus(
    [...plain, ...EXPIRING, ...brackets.flatMap((id) => [`${id}:sl:1`, `${id}:tp:1`])],
    'NEW',
  );
  const isAnswered = async (): Promise<boolean> => {
    const { rowCount } = await system.database.pool.query(`
      select from order_events e where type = 'UNACKNOWLEDGED' and not exists (
        select from order_events where (account_id, client_order_id, type) = (e.account_id, e.client_order_id, 'STATUS'))`);
    return rowCount === 0;
  };
  await waitFor('all questions to be answered', isAnswered, PATIENCE_MS);
}

/** Returns the time from the first stop's fill to its booking. */
async function tradeAtTheOpen({ system, desk, venue, resting, brackets }: Scene): Promise<number> {
  const fill = async (ids: readonly string[]): Promise<void> => {
    await venue.fill(ids);
    await desk.awaitStatus(ids, 'FILLED');
  };
  const [stop, ...stops] = brackets.map((id) => `${id}:sl:1`);
  const stopMs = await timed("book one stop's fill", () => fill([stop!]));
  const gap = [...stops, ...resting.slice(0, stops.length)];
  await timed(`book ${gap.length} fills at once, half of them of stops`, () => fill(gap));
  await desk.awaitStatus(
    brackets.map((id) => `${id}:tp:1`),
    'CANCELLED',
  );
  await timed(`replace ${REPLACED.length} orders`, async () => {
    await desk.forEach(REPLACED, desk.replace);
    await waitFor('the replacements', async () => (await desk.count('quantity = 12')) === REPLACED.length);
  });
  await fill(REPLACED);
  await timed(`cancel ${CANCELLED.length} orders`, async () => {
    await desk.forEach(CANCELLED, desk.cancel);
    await desk.awaitStatus(CANCELLED, 'CANCELLED');
  });
  // However long the steps so far have taken, the expiry comes after the open.
  await system.database.pool.query('update orders set expire_at = now() where expire_at is not null');
  await desk.awaitStatus(EXPIRING, 'CANCELLED');
  return stopMs;
}

async function endEverything({ desk, system }: Scene): Promise<void> {
  await desk.cancelAll();
  await waitFor('all orders to end', async () => (await desk.count(`status = 'NEW'`)) === 0, PATIENCE_MS);
  // Their end gives way to all other work, so only a standstill fails.
  for (let left = await countRuns(system); left > 0;) {
    const before = left;
    await sleep(COUNT_INTERVAL_MS);
    await waitFor(
      `one of ${before} runs to end`,
      async () => (await countRuns(system)) < before,
      PATIENCE_MS,
    );
    left = await countRuns(system);
  }
}

/** The SDK notes each patch in this search attribute. */
const countMarkedRuns = (system: TestSystem): Promise<number> =>
  countRuns(system, 'and TemporalChangeVersion is not null');

async function countRuns({ taskQueue }: TestSystem, condition = ''): Promise<number> {
  const { client, close } = await temporalClient();
  const query = `TaskQueue = '${taskQueue}' and WorkflowType = 'orderWorkflow' and ExecutionStatus = 'Running' ${condition}`;
  const { count } = await client.workflow.count(query);
  await close();
  return count;
}
