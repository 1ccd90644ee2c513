import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { historyToJSON, type History } from '@temporalio/common/lib/proto-utils';
import type { Activities } from '../../activities';
import { loadConfig } from '../../src/config/config';
import { TOO_LATE, type Execution, type ExecutionType } from '../../src/domain/execution';
import { forEachLimited } from '../../src/platform/limiter';
import { repairOnRequest } from '../../src/recovery/repair-on-request';
import { connectRepairs } from '../../src/services/shared/order-workflows';
import { workflowBundlePath } from '../../src/temporal/worker';
import { replayHistories } from '../temporal/replay';
import { executionsSignal, orderRunQuery, replaceUpdate } from '../../workflows/messages';
import { TESTER } from '../support/author';
import { serverAddress } from '../support/environment';
import { anAcceptedOrder, keyOf } from '../support/orders';
import { seeded } from '../support/seeded';
import { connectHarness, type RunningOrder, type TemporalHarness } from '../support/temporal-harness';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const ORDERS_AT_ONCE = 15;
const EVENTS_PER_ORDER = 12;
/** A worker is replaced after this many events. A time would leave it none for work on a busy machine. */
const EVENTS_PER_WORKER = 70;
/** Local activities that follow each other often outlive these tasks. */
const TASK_TIMEOUTS_MS = [3_000, 4_000];
/** The longest delay is above the time limit of a local activity. */
const ACTIVITY_DELAYS_MS = [0, 0, 50, 300, 900, 1_100, 1_100, 1_700];
const PAUSES_MS = [0, 0, 20, 200, 700, 1_500, 2_500];

type Pick = <T>(choices: readonly T[]) => T;

/** An order that has ended or stopped, with the ids of the executions that it was told about. */
interface Life {
  readonly seed: number;
  readonly order: RunningOrder;
  readonly reported: readonly string[];
}

const lostOf = ({ order, reported }: Life): string[] =>
  reported.filter((id) => !order.recorded.executionIds.includes(id));

export function testRandomOrders(count: number): void {
  test(`${count} orders with random delays apply each execution, and their histories replay`, () =>
    runOrders(count, false, async (lives, harness) => {
      expect({
        replayErrors: await replayErrors(harness, lives),
        lost: lives.flatMap(lostOf),
      }).toEqual({ replayErrors: [], lost: [] });
    }));
}

/** A query can keep a history from replaying. That is rare, so a signal stops the first order in any case. */
export function testQueriedOrders(count: number): void {
  test(`${count} such orders that are queried apply each execution, after a repair if they have stopped`, () =>
    runOrders(count, true, async (lives, harness) => {
      const stopped: RunningOrder[] = [];
      for (const { order } of lives) if (!(await hasEnded(order.handle))) stopped.push(order);
      expect(stopped).toContain(lives.find(({ seed }) => seed === 1)?.order);
      await repair(harness, stopped);
      for (const { handle } of stopped) await waitFor('a repaired order to end', () => hasEnded(handle));
      await waitFor('all executions', () => {
        expect(lives.flatMap(lostOf)).toEqual([]);
        return true;
      });
    }));
}

/**
 * Runs orders with random events and delays while their workers are replaced. An order's seed decides what happens to it. The server
 * and the machine decide which events meet in one workflow task.
 */
async function runOrders(
  count: number,
  isQueried: boolean,
  check: (lives: readonly Life[], harness: TemporalHarness) => Promise<void>,
): Promise<void> {
  // The histories must come from the very code that replays them.
  const harness = await connectHarness({ bundlePath: workflowBundlePath() });
  let events = 0;
  const afterEvent = async (): Promise<void> => {
    events += 1;
    if (events % EVENTS_PER_WORKER === 0) await harness.replaceWorker();
  };
  const lives: Life[] = [];
  try {
    const seeds = Array.from({ length: count }, (_, index) => index + 1);
    await forEachLimited(seeds, ORDERS_AT_ONCE, async (seed) => {
      lives.push(await runOrder(harness, seed, isQueried, afterEvent));
    });
    expect(lives).toHaveLength(count);
    await check(lives, harness);
  } finally {
    await harness.close();
  }
}

/** Runs `tekil order repair`. The activities keep their orders in memory, so its database gets only the stopped ones. */
async function repair(
  { client, taskQueue }: TemporalHarness,
  stopped: readonly RunningOrder[],
): Promise<void> {
  const database = await createTestDatabase();
  const { pool, url } = database;
  try {
    for (const { command } of stopped) await anAcceptedOrder(pool, { ...keyOf(command), quantity: '1000' });
    const config = loadConfig({
      DATABASE_URL: url,
      TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
      KAFKA_BROKERS: serverAddress('KAFKA_BROKERS'),
      TEMPORAL_TASK_QUEUE: taskQueue,
      TEMPORAL_RPC_TIMEOUT_MS: '15000',
    });
    const repaired = new Set<string>();
    await repairOnRequest(connectRepairs(config, client, pool), {
      author: TESTER,
      patienceMs: 90_000,
      onOutcome: ({ workflowId }, outcome) => outcome === 'repaired' && repaired.add(workflowId),
    });
    expect(repaired).toEqual(new Set(stopped.map(({ handle }) => handle.workflowId)));
  } finally {
    await database.drop();
  }
}

function picker(seed: number): Pick {
  const random = seeded(seed);
  return (choices) => choices[Math.floor(random() * choices.length)]!;
}

async function runOrder(
  harness: TemporalHarness,
  seed: number,
  isQueried: boolean,
  afterEvent: () => Promise<void>,
): Promise<Life> {
  const pick = picker(seed);
  const order = await harness.startOrder({
    request: { quantity: '1000', ...pick([{}, { type: 'limit', limitPrice: '1' }] as const) },
    taskTimeoutMs: pick(TASK_TIMEOUTS_MS),
    answerTimeoutMs: pick([1_000, 2_000, 4_000]),
    maxSignalsPerRun: pick([6, 400, 400]),
    ...pick([{}, {}, { expireAfterMs: 6_000 }]),
    override: (activities) => delayed(activities, picker(-seed)),
  });
  // Requests and executions only reach the workflow of an order that exists.
  await waitFor(`order ${seed} to be accepted`, () => order.recorded.accepted.length > 0);
  const reported: string[] = [];
  const report: RunningOrder['report'] = (type, change) => {
    const executionId = `${seed}-${reported.length}-${type}`;
    reported.push(executionId);
    return order.report(type, { executionId, ...change });
  };
  const events = eventsOf({ ...order, report }, isQueried);
  for (let event = 0; event < EVENTS_PER_ORDER; event += 1) {
    await sleep(pick(PAUSES_MS));
    await pick(events)();
    await afterEvent();
  }
  const isForged = isQueried && seed === 1;
  if (isForged) await order.handle.signal('executions', [null]);
  await report('CANCELLED');
  if (!isForged)
    await waitFor(`order ${seed} to end or stop`, () => hasEndedOrStopped(order.handle), 240_000);
  return { seed, order, reported };
}

function delayed(activities: Activities, pick: Pick): Partial<Activities> {
  const all = Object.entries(activities) as [string, (argument: never) => Promise<unknown>][];
  return Object.fromEntries(
    all.map(([name, activity]) => [
      name,
      async (argument: never) => {
        await sleep(pick(ACTIVITY_DELAYS_MS));
        return activity(argument);
      },
    ]),
  );
}

/** What can happen to an open order. */
function eventsOf(
  { handle, recorded, report, cancel }: RunningOrder,
  isQueried: boolean,
): (() => Promise<unknown>)[] {
  let requests = 0;
  const answer = (command: string, type: ExecutionType, change: Partial<Execution> = {}) => {
    const attempt = recorded.sent.findLast((sent) => sent.command === command)?.attempt ?? 1;
    return report(type, { attempt, ...change });
  };
  // The next event doesn't wait for a request. A request may fail, e.g. while a worker is replaced.
  const inBackground = (request: Promise<unknown>) => Promise.resolve(void request.catch(() => undefined));
  const replace = (replaceId: string) =>
    handle.executeUpdate(replaceUpdate, { args: [{ replaceId, limitPrice: '2' }] });
  return [
    () => report('NEW'),
    () => report('FILL'),
    () => report('FILL'),
    () => report('FILL'),
    () => report('BUST'),
    () => answer('CANCEL', 'CANCEL_REJECTED'),
    () => answer('CANCEL', 'CANCEL_REJECTED', { reason: TOO_LATE }),
    () => answer('REPLACE', 'REPLACED'),
    () => answer('STATUS_REQUEST', 'STATUS'),
    () => handle.signal(executionsSignal, []),
    () => inBackground(cancel((requests += 1))),
    () => inBackground(replace(`r${(requests += 1)}`)),
    ...(isQueried ? [() => inBackground(handle.query(orderRunQuery))] : []),
  ];
}

async function hasEnded(handle: WorkflowHandle): Promise<boolean> {
  return (await handle.describe()).status.name === 'COMPLETED';
}

async function hasEndedOrStopped(handle: WorkflowHandle): Promise<boolean> {
  const { status, raw } = await handle.describe();
  if (status.name !== 'RUNNING') return status.name !== 'CONTINUED_AS_NEW';
  if ((raw.pendingWorkflowTask?.attempt ?? 1) === 1) return false;
  const { events } = await handle.fetchHistory();
  return JSON.stringify(events).includes('TMPRL1100');
}

async function historiesOf({ client }: TemporalHarness, { workflowId }: WorkflowHandle): Promise<History[]> {
  const histories: History[] = [];
  let runId: string | undefined;
  while (runId !== '') {
    const history = await client.workflow.getHandle(workflowId, runId).fetchHistory();
    histories.push(history);
    runId = history.events?.[0]?.workflowExecutionStartedEventAttributes?.continuedExecutionRunId ?? '';
  }
  return histories;
}

async function replayErrors(harness: TemporalHarness, lives: readonly Life[]): Promise<string[]> {
  const runs: { seed: number; workflowId: string; history: History }[] = [];
  for (const { seed, order } of lives)
    for (const history of await historiesOf(harness, order.handle))
      runs.push({ seed, workflowId: order.handle.workflowId, history });
  const options = { workflowBundle: { codePath: workflowBundlePath() } };
  const errors: string[] = [];
  let index = 0;
  for (const { error } of await replayHistories(options, runs)) {
    const { seed, history } = runs[index++]!;
    if (error === undefined) continue;
    const file = join(tmpdir(), `tekil-history-${randomUUID()}.json`);
    writeFileSync(file, historyToJSON(history));
    errors.push(`order ${seed}: ${error.message} (${file})`);
  }
  return errors;
}
