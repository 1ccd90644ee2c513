import { setTimeout as pause } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { temporal } from '@temporalio/proto';
import { orderWorkflowId, type OrderKey } from '../../src/domain/order';
import { forEachLimited } from '../../src/platform/limiter';
import type { Round } from './cases';
import { atRate, percentile, table } from './measurements';
import { filledOrders, waitForVenue } from './order-lives';
import { anOrderBody, statusOfOrder, submitOrder } from './order-requests';
import { ACCOUNT_ID, type Rig } from './rig';

const SCHEDULE_TO_START = temporal.api.enums.v1.TimeoutType.TIMEOUT_TYPE_SCHEDULE_TO_START;
const MINUTE_MS = 60_000;
const USUAL_PAUSE_MS = 300;
const USUAL_ORDERS = 11;
const PARALLEL_HISTORIES = 8;

interface TimedOrder extends OrderKey {
  /** When it was due, so that a slow benchmark can't hide a delay. */
  readonly dueMs: number;
  readonly answeredMs: number;
}

interface SentOrder extends TimedOrder {
  readonly status: number;
}

/** Sends orders at a fixed rate, whatever becomes of the earlier ones, and waits until the accepted ones are filled. */
async function sendAtRate(rig: Rig, perSecond: number, durationMs: number): Promise<SentOrder[]> {
  await filledOrders(rig);
  const sent = await atRate(perSecond, durationMs, (dueMs) => sendOne(rig, dueMs));
  await waitForVenue(rig, acceptedIds(sent), 'FILLED');
  return sent;
}

async function sendOne(rig: Rig, dueMs: number): Promise<SentOrder> {
  const order = anOrderBody();
  const status = await statusOfOrder(`${rig.apiUrl}/v1/orders`, rig.apiKey, order);
  return { accountId: ACCOUNT_ID, clientOrderId: order.clientOrderId, status, dueMs, answeredMs: Date.now() };
}

function acceptedIds(sent: readonly SentOrder[]): string[] {
  return sent.filter(({ status }) => status === 201).map(({ clientOrderId }) => clientOrderId);
}

export async function measureLatency(rig: Rig, perSecond: number, durationMs: number): Promise<Round> {
  return latenciesOf(rig, perSecond, await sendAtRate(rig, perSecond, durationMs));
}

/** Like `measureLatency`, for as long as some work takes. */
export async function measureLatencyUntil(
  rig: Rig,
  perSecond: number,
  work: Promise<unknown>,
): Promise<Round> {
  const ended = Promise.allSettled([work]).then(() => true);
  const sending: Promise<SentOrder>[] = [];
  let dueMs = Date.now();
  do {
    sending.push(sendOne(rig, dueMs));
    dueMs += 1_000 / perSecond;
  } while (!(await Promise.race([ended, pause(Math.max(0, dueMs - Date.now()), false)])));
  const sent = await Promise.all(sending);
  await waitForVenue(rig, acceptedIds(sent), 'FILLED');
  return latenciesOf(rig, perSecond, sent);
}

/** The time from the request to the answer, and to the end of the transaction that books the fill, without its commit. */
export async function latenciesOf(rig: Rig, perSecond: number, sent: readonly TimedOrder[]): Promise<Round> {
  const { rows } = await rig.pool.query<{ id: string; at: Date }>(
    `select client_order_id as id, updated_at as at from orders
     where (account_id, client_order_id) in (select * from unnest($1::text[], $2::text[])) and status = 'FILLED'`,
    [sent.map(({ accountId }) => accountId), sent.map(({ clientOrderId }) => clientOrderId)],
  );
  const bookedMs = new Map(rows.map(({ id, at }) => [id, at.getTime()]));
  const answers = sent.map(({ dueMs, answeredMs }) => answeredMs - dueMs);
  const fills = sent.map(({ clientOrderId, dueMs }) => (bookedMs.get(clientOrderId) ?? Infinity) - dueMs);
  return {
    'orders a second': perSecond,
    'answer, p50 ms': percentile(answers, 0.5),
    'answer, p99 ms': percentile(answers, 0.99),
    'booked fill, p50 ms': percentile(fills, 0.5),
    'booked fill, p99 ms': percentile(fills, 0.99),
  };
}

export const FAILED_LOCALLY = 'local activities that failed';

export async function readHistories(rig: Rig, ids: readonly string[]): Promise<Round> {
  const connection = await Connection.connect({ address: rig.temporalAddress });
  const { workflow } = new Client({ connection, namespace: rig.id });
  let [eager, timeouts, moved, failed] = [0, 0, 0, 0];
  await forEachLimited(ids, PARALLEL_HISTORIES, async (clientOrderId) => {
    const history = await workflow
      .getHandle(orderWorkflowId({ accountId: ACCOUNT_ID, clientOrderId }))
      .fetchHistory();
    const events = history.events ?? [];
    failed += events.filter((event) => event.markerRecordedEventAttributes?.failure != null).length;
    for (const event of events) {
      if (event.workflowExecutionStartedEventAttributes?.eagerExecutionAccepted === true) eager += 1;
      const timeout = event.workflowTaskTimedOutEventAttributes;
      // A task that no worker has begun only moves from one worker's own queue to the shared one.
      if (timeout?.timeoutType === SCHEDULE_TO_START) moved += 1;
      else if (timeout) timeouts += 1;
    }
  });
  await connection.close();
  return {
    'share of eager starts': eager / ids.length,
    'workflow tasks that timed out': timeouts,
    'tasks that waited too long for their worker': moved,
    [FAILED_LOCALLY]: failed,
  };
}

/** Compares the answer after a minute without orders with the answers to those that follow it one by one. */
export async function measureQuiet(rig: Rig): Promise<Round> {
  await filledOrders(rig);
  const answerAfter = async (pauseMs: number): Promise<number> => {
    await pause(pauseMs);
    const startedAtMs = performance.now();
    await submitOrder(rig, anOrderBody());
    return performance.now() - startedAtMs;
  };
  const quietMs = await answerAfter(MINUTE_MS);
  const usual: number[] = [];
  while (usual.length < USUAL_ORDERS) usual.push(await answerAfter(USUAL_PAUSE_MS));
  const usualMs = percentile(usual, 0.5);
  return { 'usually, ms': usualMs, 'after a quiet minute, ms': quietMs, ratio: quietMs / usualMs };
}

/** Prints the resident memory of each process after every minute of filled orders. */
export async function measureMemory(rig: Rig, perSecond: number, minutes: number): Promise<void> {
  const { services } = rig;
  console.log(table(['MiB after minute', 'orders', ...services.keys()], []));
  let orders = 0;
  for (let minute = 1; minute <= minutes; minute += 1) {
    orders += acceptedIds(await sendAtRate(rig, perSecond, MINUTE_MS)).length;
    console.log(
      `| ${[minute, orders, ...[...services.values()].map(({ memoryMb }) => memoryMb())].join(' | ')} |`,
    );
  }
}
