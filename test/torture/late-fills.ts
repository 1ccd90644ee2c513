import type { Client } from '@temporalio/client';
import { receivedExecutions, type HistoryEvent } from '../../src/temporal/run-history';
import type { Violation } from './checker/check';
import { idAtVenue } from './checker/judge';
import { describeWait, lengthOf, secondsOf, type FillWait } from './fill-waits';
import { readRuns } from './histories';
import type { Ledger } from './venue/ledger';

const MAX_EXPLAINED = 10;

/** The time of a trade, unless its report may have been lost. Tekil then learns of it only when it asks. */
export function tradedMsOf(ledger: Ledger, order: string, executionId: string): number | undefined {
  const orderId = idAtVenue(order);
  return Object.values(ledger.venues ?? { ledger })
    .flatMap(({ restartsNumbers, orders }) => (restartsNumbers ? [] : orders))
    .find(({ id, isFillSkipped }) => id === orderId && isFillSkipped !== true)
    ?.trades.find(({ id }) => id === executionId)?.atMs;
}

/** Says where the longest of the waits above a limit were spent, one for each order. */
export async function explainLateFills(
  client: Client,
  waits: readonly FillWait[],
  limitMs: number,
): Promise<Violation[]> {
  const rule = `a fill waits at most ${secondsOf(limitMs)} without a fault`;
  const late = waits.filter((wait) => lengthOf(wait) > limitMs);
  const longest = late.filter((wait) => late.find(({ order }) => order === wait.order) === wait);
  return Promise.all(
    longest.slice(0, MAX_EXPLAINED).map(async (wait) => ({
      rule,
      order: wait.order,
      detail: await explain(client, wait).catch(() => describeWait(wait, undefined)),
    })),
  );
}

async function explain(client: Client, wait: FillWait): Promise<string> {
  const events = (await readRuns(client, wait.order)).flatMap((run) => run.events);
  let deliveredMs: number | undefined;
  const meanwhile: HistoryEvent[] = [];
  for (const event of events) {
    const atMs = Number(event.eventTime?.seconds) * 1_000 + Number(event.eventTime?.nanos) / 1e6;
    const received = await receivedExecutions(client, [event]);
    if (received.some(({ type, executionId }) => type === 'FILL' && executionId === wait.executionId))
      deliveredMs ??= atMs;
    if (deliveredMs !== undefined && atMs <= wait.toMs) meanwhile.push(event);
  }
  return [describeWait(wait, deliveredMs), ...new Set(meanwhile.flatMap(troublesOf))].join('; ');
}

function troublesOf(event: HistoryEvent): string[] {
  if (event.workflowTaskTimedOutEventAttributes) return ['a task timed out'];
  if (event.workflowTaskFailedEventAttributes) return ['a task failed'];
  if (event.workflowExecutionTerminatedEventAttributes) return ['the run was replaced'];
  return (event.activityTaskStartedEventAttributes?.attempt ?? 0) > 1 ? ['an activity was retried'] : [];
}
