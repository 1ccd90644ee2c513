import { setTimeout as pause } from 'node:timers/promises';
import { orderWorkflowId } from '../../src/domain/order';
import { createKafka } from '../../src/kafka/client';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { topicNames } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import { pollUntil } from '../../src/platform/repeat';
import { CLIENTS, rateOf, type Round } from './cases';
import { atRate, load, percentile } from './measurements';
import { waitForVenue } from './order-lives';
import { readHistories } from './order-loads';
import { anOrderBody, statusOfOrder, submitUntilInTime } from './order-requests';
import { processorMs } from './processor-time';
import { ACCOUNT_ID, type Rig } from './rig';

/** The busy moments of a trading day. All begin with orders that rest at the venue. */

export const AT_VENUE = 'until the venue has the last cancel, s';
export const IN_BOOKS = 'until all are CANCELLED, s';

const LIMIT = { type: 'limit', limitPrice: '0.5', timeInForce: 'gtc' };
const WAIT = { timeoutMs: 900_000, intervalMs: 25 };
/** The workflows of new orders go on for a moment after the acknowledgement. */
const SETTLE_MS = 2_000;
const HOUR_MS = 3_600_000;
const SINGLE_CANCELS = 20;
const CANCELS_PER_SECOND = 2;
/** In Tekil's database, sent to Kafka, in the adapter's journal, and there with the venue's answer. */
const STAGES = ['recorded', 'published', 'stored', 'answered'] as const;
const REPLACEMENTS_EACH = 5;

async function restOrders(rig: Rig, count: number, terms: object = {}): Promise<string[]> {
  await rig.setVenueBehaviour({ order: 'rest' });
  const ids: string[] = [];
  await load(CLIENTS, count, async () => void ids.push(await submitUntilInTime(rig, { ...LIMIT, ...terms })));
  await waitForVenue(rig, ids, 'NEW');
  await pause(SETTLE_MS);
  return ids;
}

/** Measures from now on how long the orders take to be cancelled. */
async function timeCancels(rig: Rig, ids: readonly string[], cancel: () => Promise<unknown>): Promise<Round> {
  const wanted = (await rig.countCommands()) + ids.length;
  const [before, startedAtMs] = [processorMs(rig.processes), performance.now()];
  const seconds = (): number => (performance.now() - startedAtMs) / 1_000;
  const measure = async (): Promise<Round> => {
    if ((await pollUntil(async () => (await rig.countCommands()) >= wanted || undefined, WAIT)) === undefined)
      throw new Error('the venue has not received all cancels');
    const atVenue = seconds();
    await waitForVenue(rig, ids, 'CANCELLED');
    return { [AT_VENUE]: atVenue, [IN_BOOKS]: seconds() };
  };
  const [times] = await Promise.all([measure(), cancel()]);
  const cpu = Object.entries(processorMs(rig.processes)).map(
    ([name, ms]) => [`CPU ms each, ${name}`, (ms - (before[name] ?? 0)) / ids.length] as const,
  );
  return { ...times, ...Object.fromEntries(cpu) };
}

/** The time includes the start of the command. */
export async function measureCancelAll(rig: Rig, count: number): Promise<Round> {
  const ids = await restOrders(rig, count);
  const times = await timeCancels(rig, ids, () => cancelAll(rig));
  return { ...times, ...(await readHistories(rig, ids)) };
}

function cancelAll(rig: Rig): Promise<unknown> {
  return rig.tekil('trading', 'cancel-all', '--account', ACCOUNT_ID, '--reason', 'a benchmark');
}

/** The floor of `cancel-all`: the same commands, written to the topic in one batch. */
export async function measureBatch(rig: Rig, count: number): Promise<Round> {
  const ids = await restOrders(rig, count);
  const brokers = rig.kafkaBrokers.split(',');
  const kafka = createKafka({ brokers, clientId: 'bench', requestTimeoutMs: 30_000 }, silentLogger());
  const producer = createAcknowledgedProducer(kafka, 30_000);
  const command = { command: 'CANCEL', attempt: 1, sendBy: new Date(Date.now() + HOUR_MS).toISOString() };
  const messages = ids.map((clientOrderId) => {
    const order = { accountId: ACCOUNT_ID, ...anOrderBody({ clientOrderId, ...LIMIT }) };
    return { key: orderWorkflowId(order), value: JSON.stringify({ ...command, ...order }) };
  });
  const topic = topicNames(`${rig.id}-`).venueCommands;
  const times = await timeCancels(rig, ids, () => producer.send(topic, messages));
  await producer.close();
  return times;
}

/** @param perSecond a rate at which the orders can certainly be placed */
export async function measureExpiry(rig: Rig, count: number, perSecond: number): Promise<Round> {
  const expiryMs = Math.ceil(Date.now() + (count / perSecond) * 1_000 + 3 * SETTLE_MS);
  const ids = await restOrders(rig, count, {
    timeInForce: 'gtd',
    expireAt: new Date(expiryMs).toISOString(),
  });
  if (Date.now() > expiryMs) throw new Error('the orders have expired before all were placed');
  // The commands are counted before the first cancel can arrive.
  await pause(expiryMs - Date.now() - WAIT.intervalMs);
  return timeCancels(rig, ids, () => Promise.resolve());
}

/** The median times from a request to each stage of its cancel: alone, and beside new orders. */
export async function measureSingleCancels(rig: Rig, ordersPerSecond: number): Promise<Round> {
  const ids = await restOrders(rig, 2 * SINGLE_CANCELS);
  const quiet = await cancelOneByOne(rig, ids.slice(0, SINGLE_CANCELS));
  const floodMs = SETTLE_MS + (SINGLE_CANCELS / CANCELS_PER_SECOND) * 1_000;
  await rig.setVenueBehaviour({ order: 'fill', pieces: 1 });
  const accepted: string[] = [];
  const [busy] = await Promise.all([
    pause(SETTLE_MS).then(() => cancelOneByOne(rig, ids.slice(SINGLE_CANCELS))),
    atRate(ordersPerSecond, floodMs, async () => {
      const order = anOrderBody();
      if ((await statusOfOrder(`${rig.apiUrl}/v1/orders`, rig.apiKey, order)) === 201)
        accepted.push(order.clientOrderId);
    }),
  ]);
  await waitForVenue(rig, accepted, 'FILLED');
  const named = (when: string, stages: Round): Round =>
    Object.fromEntries(Object.entries(stages).map(([stage, ms]) => [`${when}, ${stage}, ms`, ms]));
  const ratio = (busy['answered'] ?? NaN) / (quiet['answered'] ?? NaN);
  return { ...named('quiet', quiet), ...named('busy', busy), 'busy, divided by quiet': ratio };
}

async function cancelOneByOne(rig: Rig, ids: readonly string[]): Promise<Round> {
  const waiting = [...ids];
  const sent = await atRate(CANCELS_PER_SECOND, (ids.length / CANCELS_PER_SECOND) * 1_000, async (dueMs) => {
    const id = waiting.pop() ?? '';
    await pollUntil(async () => (await call(rig, `/v1/orders/${id}/cancel`, {})).ok || undefined, WAIT);
    return { id, dueMs };
  });
  await waitForVenue(rig, ids, 'CANCELLED');
  const { rows: schemas } = await rig.pool.query<{ name: string }>(
    `select relnamespace::regnamespace::text as name from pg_class where relname = 'reports'`,
  );
  const journal = schemas[0]?.name ?? '';
  const { rows } = await rig.pool.query<Record<(typeof STAGES)[number], Date> & { id: string }>(
    `select o.client_order_id as id, o.cancel_requested_at as recorded, (c.content ->> 'sentAt')::timestamptz as published,
            c.received_at as stored, r.received_at as answered
     from orders o join ${journal}.orders j using (account_id, client_order_id)
     join ${journal}.commands c on c.order_id = j.id and c.command = 'CANCEL'
     join ${journal}.reports r on r.order_id = j.id and r.event ->> 'type' = 'CANCELLED'
     where o.client_order_id = any($1)`,
    [ids],
  );
  const dueMs = new Map(sent.map((each) => [each.id, each.dueMs]));
  const medianOf = (stage: (typeof STAGES)[number]): number =>
    percentile(
      rows.map((row) => row[stage].getTime() - (dueMs.get(row.id) ?? NaN)),
      0.5,
    );
  return Object.fromEntries(STAGES.map((stage) => [stage, medianOf(stage)]));
}

/** Each caller moves the price of one order, and waits for the confirmation before it does so again. */
export async function measureReplacements(rig: Rig): Promise<Round> {
  const ids = await restOrders(rig, CLIENTS);
  const wait = { ...WAIT, intervalMs: 250 };
  const startedAtMs = performance.now();
  const replaceOften = async (id: string): Promise<void> => {
    for (let step = 1; step <= REPLACEMENTS_EACH; step += 1) {
      const body = { replaceId: `r${step}`, limitPrice: `0.5${step}` };
      await pollUntil(async () => (await call(rig, `/v1/orders/${id}/replace`, body)).ok || undefined, wait);
      const isConfirmed = async (): Promise<true | undefined> =>
        (await call(rig, `/v1/orders/${id}`)).text.includes('"REPLACED"') || undefined;
      await pollUntil(isConfirmed, wait);
    }
  };
  await Promise.all(ids.map(replaceOften));
  const rate = rateOf(CLIENTS * REPLACEMENTS_EACH, startedAtMs);
  await cancelAll(rig);
  return rate;
}

async function call(rig: Rig, path: string, body?: object): Promise<{ ok: boolean; text: string }> {
  const response = await fetch(`${rig.apiUrl}${path}`, {
    headers: { authorization: `Bearer ${rig.apiKey}`, 'content-type': 'application/json' },
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  });
  return { ok: response.ok, text: await response.text() };
}
