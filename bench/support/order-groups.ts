import { randomUUID } from 'node:crypto';
import { Tekil } from '../../src/client/tekil';
import { pollUntil } from '../../src/platform/repeat';
import { anInstrument } from '../../test/money/funded-account';
import { TESTER } from '../../test/support/author';
import type { Round } from './cases';
import { load, percentile } from './measurements';
import { waitForVenue } from './order-lives';
import { anOrderBody, submitOrder } from './order-requests';
import { functionsOf } from './own-functions';
import { ACCOUNT_ID, type Rig } from './rig';

const SYMBOL = 'EURUSD';
const SAMPLES = 21;
/** A bracket is three orders and a workflow, so few callers keep the machine busy. Their polling must not. */
const CALLERS = 12;
const POLL_INTERVAL_MS = 250;
const TIMEOUT_MS = 600_000;

/** A bracket whose entry fills at once, and whose exits rest. */
async function openBracket(rig: Rig): Promise<string> {
  const groupId = randomUUID();
  const { refusal } = await clientOf(rig).submitGroup({
    ...{ groupId, symbol: SYMBOL, side: 'buy', quantity: '10' },
    entry: { type: 'market', timeInForce: 'day' },
    stopLoss: { stopPrice: '0.5' },
    takeProfit: { limitPrice: '2' },
  });
  if (refusal !== undefined) throw new Error(refusal.detail);
  await waitForVenue(rig, [`${groupId}:tp:1`], 'NEW', POLL_INTERVAL_MS);
  return groupId;
}

function clientOf({ apiUrl, apiKey }: Rig): Tekil {
  return new Tekil({ url: apiUrl, apiKey, timeoutMs: TIMEOUT_MS });
}

export async function allowStops(rig: Rig): Promise<void> {
  await functionsOf(rig).importSamples(rig.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
}

async function prepare(rig: Rig): Promise<void> {
  await allowStops(rig);
  await rig.setVenueBehaviour({ order: 'fill', acknowledgeAfterMs: 0, fillAfterMs: 0 });
}

export async function restBrackets(rig: Rig, count: number): Promise<void> {
  await prepare(rig);
  await load(CALLERS, count, () => openBracket(rig));
}

/** Each time begins at the venue or the client, and ends when Tekil has booked the venue's confirmation. */
export async function measureReactions(rig: Rig): Promise<Round> {
  await prepare(rig);
  const [stops, others, single] = [[], [], []] as [number[], number[], number[]];
  for (let count = 0; count < SAMPLES; count += 1) {
    const id = await openBracket(rig);
    stops.push(
      (await timesOf(rig, `${id}:sl:1`, 'NEW')).bookedMs -
        (await timesOf(rig, `${id}:entry:1`, 'FILL')).executedMs,
    );
    const filledMs = await fillAtVenue(rig, `${id}:tp:1`);
    others.push((await timesOf(rig, `${id}:sl:1`, 'CANCELLED')).bookedMs - filledMs);
    const order = { ...anOrderBody(), type: 'limit', limitPrice: '0.5' };
    await submitOrder(rig, order);
    await waitForVenue(rig, [order.clientOrderId], 'NEW');
    const requestedMs = Date.now();
    await clientOf(rig).cancel(order.clientOrderId);
    single.push((await timesOf(rig, order.clientOrderId, 'CANCELLED')).bookedMs - requestedMs);
  }
  return {
    "from an entry's fill to its stop, p50 ms": percentile(stops, 0.5),
    "from an exit's fill to the other's cancel, p50 ms": percentile(others, 0.5),
    'a single cancel, p50 ms': percentile(single, 0.5),
  };
}

async function timesOf(
  { pool }: Rig,
  clientOrderId: string,
  type: string,
): Promise<{ executedMs: number; bookedMs: number }> {
  const find = async () => {
    const { rows } = await pool.query<{ executedAt: string; at: Date }>(
      `select detail ->> 'executedAt' as "executedAt", recorded_at as at from order_events
       where account_id = $1 and client_order_id = $2 and type = $3`,
      [ACCOUNT_ID, clientOrderId, type],
    );
    return rows[0];
  };
  const event = await pollUntil(find, { timeoutMs: TIMEOUT_MS, intervalMs: 50 });
  if (event === undefined) throw new Error(`${clientOrderId} has no ${type}`);
  return { executedMs: Date.parse(event.executedAt), bookedMs: event.at.getTime() };
}

/** Returns the time of the fill. */
async function fillAtVenue({ env }: Rig, clientOrderId: string): Promise<number> {
  const executedAt = new Date();
  const execution = {
    ...{ source: 'BENCH', type: 'FILL', executionId: clientOrderId, accountId: ACCOUNT_ID, clientOrderId },
    ...{ symbol: SYMBOL, side: 'sell', quantity: '10', price: '2', executedAt },
  };
  const response = await fetch(`http://127.0.0.1:${env['VENUE_CONTROL_PORT']}/v1/executions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ execution }),
  });
  if (!response.ok) throw new Error(`the simulated venue answered ${await response.text()}`);
  return executedAt.getTime();
}
