import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { historyToJSON, type History } from '@temporalio/common/lib/proto-utils';
import { Worker } from '@temporalio/worker';
import type { Activities } from '../../activities';
import { TOO_LATE, type Execution, type ExecutionType } from '../../src/domain/execution';
import { forEachLimited } from '../../src/platform/limiter';
import { workflowBundlePath } from '../../src/temporal/worker';
import { executionsSignal, replaceUpdate } from '../../workflows/messages';
import { seeded } from '../support/seeded';
import { connectHarness, type RunningOrder, type TemporalHarness } from '../support/temporal-harness';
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

/** An order that has been run: the histories of its runs, and the executions that it was told about but hasn't applied. */
interface Life {
  readonly seed: number;
  readonly histories: readonly History[];
  readonly lost: readonly string[];
}

/**
 * Runs orders with random events and delays while their workers are replaced, and replays their histories. An order's seed decides
 * what happens to it. The server and the machine decide which events meet in one workflow task.
 */
export function testRandomOrders(count: number): void {
  test(`${count} orders with random delays apply each execution, and their histories replay`, async () => {
    const harness = await connectHarness();
    let events = 0;
    const afterEvent = async (): Promise<void> => {
      events += 1;
      if (events % EVENTS_PER_WORKER === 0) await harness.replaceWorker();
    };
    const lives: Life[] = [];
    try {
      const seeds = Array.from({ length: count }, (_, index) => index + 1);
      await forEachLimited(seeds, ORDERS_AT_ONCE, async (seed) => {
        lives.push(await runOrder(harness, seed, afterEvent));
      });
    } finally {
      await harness.close();
    }
    expect(lives).toHaveLength(count);
    expect({
      replayErrors: await replayErrors(lives),
      lost: lives.flatMap(({ lost }) => lost),
    }).toEqual({ replayErrors: [], lost: [] });
  });
}

function picker(seed: number): Pick {
  const random = seeded(seed);
  return (choices) => choices[Math.floor(random() * choices.length)]!;
}

async function runOrder(
  harness: TemporalHarness,
  seed: number,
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
  const events = eventsOf({ ...order, report });
  for (let event = 0; event < EVENTS_PER_ORDER; event += 1) {
    await sleep(pick(PAUSES_MS));
    await pick(events)();
    await afterEvent();
  }
  await report('CANCELLED');
  await waitFor(`order ${seed} to end or stop`, () => hasEndedOrStopped(order.handle), 240_000);
  const lost = reported.filter((id) => !order.recorded.executionIds.includes(id));
  return { seed, histories: await historiesOf(harness, order.handle), lost };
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
function eventsOf({ handle, recorded, report, cancel }: RunningOrder): (() => Promise<unknown>)[] {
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
  ];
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

async function replayErrors(lives: readonly Life[]): Promise<string[]> {
  const runs = lives.flatMap(({ seed, histories }) =>
    histories.map((history) => ({ workflowId: `order ${seed}`, history })),
  );
  const options = { workflowBundle: { codePath: workflowBundlePath() } };
  const errors: string[] = [];
  let index = 0;
  for await (const { workflowId, error } of Worker.runReplayHistories(options, runs)) {
    const { history } = runs[index++]!;
    if (error === undefined) continue;
    const file = join(tmpdir(), `tekil-history-${randomUUID()}.json`);
    writeFileSync(file, historyToJSON(history));
    errors.push(`${workflowId}: ${error.message} (${file})`);
  }
  return errors;
}
