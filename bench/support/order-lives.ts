import { randomUUID } from 'node:crypto';
import { importInstruments } from '../../src/db/trading/instruments';
import { orderWorkflowId, type OrderStatus } from '../../src/domain/order';
import { createKafka } from '../../src/kafka/client';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { topicNames } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import { pollUntil } from '../../src/platform/repeat';
import { anInstrument, FULL } from '../../test/money/funded-account';
import { TESTER } from '../../test/support/author';
import { CLIENTS, rateOf, type Round, type Work } from './cases';
import { load } from './measurements';
import { anOrderBody, submitOrder } from './order-requests';
import { ACCOUNT_ID, type Rig } from './rig';

const TIMEOUT_MS = 900_000;
/** Asking about many orders takes processor time, so it is done less often. */
const ORDERS_PER_PAUSE_MS = 10;
const RESTING = { order: 'rest', acknowledge: true } as const;

/** Orders until the venue has acknowledged them. It doesn't fill them. */
export async function newOrders(rig: Rig): Promise<Required<Work>> {
  await rig.setVenueBehaviour(RESTING);
  return ordersUntil(rig, 'NEW');
}

/** Orders until their fill is booked. */
export async function filledOrders(rig: Rig): Promise<Required<Work>> {
  await rig.setVenueBehaviour({ order: 'fill', pieces: 1 });
  return ordersUntil(rig, 'FILLED');
}

function ordersUntil(rig: Rig, status: OrderStatus): Required<Work> {
  const ids: string[] = [];
  return {
    processes: rig.processes,
    call: async () => {
      const order = anOrderBody();
      await submitOrder(rig, order);
      ids.push(order.clientOrderId);
    },
    finish: () => waitForVenue(rig, ids.splice(0), status),
  };
}

/** From now on, each fill moves the balances of two currencies. */
export async function keepBalances(rig: Rig): Promise<void> {
  const terms = { ...FULL, settlement: 'spot', baseCurrency: 'EUR', tickSize: '0.00001' };
  await importInstruments(rig.pool, [anInstrument('EURUSD', terms)], TESTER);
}

/** Publishes the fills of resting orders at once, and measures how fast they are booked. */
export async function measureFills(rig: Rig, orders: number, fillsEach: number): Promise<Round> {
  await rig.setVenueBehaviour(RESTING);
  const ids = Array.from({ length: orders }, () => randomUUID());
  await load(CLIENTS, orders, (index) =>
    submitOrder(rig, anOrderBody({ clientOrderId: ids[index] ?? '', quantity: String(fillsEach) })),
  );
  await waitForVenue(rig, ids, 'NEW');
  const fills = Array.from({ length: fillsEach }, (_, fill) =>
    ids.map((id) => ({
      clientOrderId: id,
      executionId: `${id}-${fill}`,
      side: 'buy',
      quantity: '1',
      price: '1.0845',
    })),
  ).flat();
  return fillAtOnce(rig, fills, async () => {
    const startedAtMs = performance.now();
    await waitForVenue(rig, ids, 'FILLED');
    return rateOf(fills.length, startedAtMs);
  });
}

type Fill = Readonly<Record<'clientOrderId' | 'executionId' | 'side' | 'quantity' | 'price', string>>;

/** Writes fills to Kafka in one batch, and starts `measure` at the same moment. */
export async function fillAtOnce(
  rig: Rig,
  fills: readonly Fill[],
  measure: () => Promise<Round>,
): Promise<Round> {
  const kafka = createKafka(
    { brokers: rig.kafkaBrokers.split(','), clientId: 'bench', requestTimeoutMs: 30_000 },
    silentLogger(),
  );
  const producer = createAcknowledgedProducer(kafka, 30_000);
  const sending = producer.send(topicNames(`${rig.id}-`).executions, fills.map(messageOf));
  const [round] = await Promise.all([measure(), sending]);
  await producer.close();
  return round;
}

/** Waits until all these orders have the status. */
export async function waitForVenue(
  { pool }: Rig,
  ids: readonly string[],
  status: OrderStatus,
  intervalMs = Math.max(50, ids.length / ORDERS_PER_PAUSE_MS),
): Promise<void> {
  let pending = ids;
  const areDone = async (): Promise<true | undefined> => {
    const { rows } = await pool.query<{ id: string }>(
      `select e.id from unnest($2::text[]) as e (id)
       where $3 is distinct from (select status from orders where account_id = $1 and client_order_id = e.id)`,
      [ACCOUNT_ID, pending, status],
    );
    pending = rows.map(({ id }) => id);
    return pending.length === 0 ? true : undefined;
  };
  if ((await pollUntil(areDone, { timeoutMs: TIMEOUT_MS, intervalMs })) === undefined)
    throw new Error(`${pending.length} orders are not ${status} after ${TIMEOUT_MS} ms`);
}

function messageOf(fill: Fill): { key: string; value: string } {
  const execution = { source: 'BENCH', type: 'FILL', accountId: ACCOUNT_ID, symbol: 'EURUSD', ...fill };
  return { key: orderWorkflowId(execution), value: JSON.stringify({ ...execution, executedAt: new Date() }) };
}
