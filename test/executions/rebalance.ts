import { randomUUID } from 'node:crypto';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { storeOrder } from '../../src/db/orders/accept-order';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import type { OrderKey } from '../../src/domain/order';
import { anEvent } from '../support/execution-events';
import type { TestTopics } from '../support/kafka-topics';
import { anOrderCommand } from '../support/orders';
import type { ServiceProcess } from '../support/service-process';
import { ACCEPTED_LATE, FREEZES_WITH } from '../support/crashing/short-session-fill-bridge';
import { startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

const ACCOUNTS = 4;
const ORDERS_PER_ACCOUNT = 10;
const ORDERS = ACCOUNTS * ORDERS_PER_ACCOUNT;
/** The events are published in so many steps. More follow if the crashes and rebalances take longer. */
const TICKS = 31;
const TICK_MS = 1_400;

/** Fills of all orders in turn: event n is fill number n / ORDERS of its order. */
function eventOf(orders: readonly OrderKey[], n: number): ExecutionEvent {
  return anEvent({
    ...orders[n % ORDERS]!,
    executionId: `${n % ORDERS}-${Math.floor(n / ORDERS)}`,
    quantity: String(1 + (n % 7)),
    price: String(1 + (n % 11)),
  });
}

/** The ids of the executions that the slow fill-bridge was delivering when it froze. */
function frozenWith(slow: ServiceProcess): string[] | undefined {
  const line = slow
    .log()
    .split('\n')
    .find((text) => text.startsWith(FREEZES_WITH));
  return line === undefined ? undefined : (JSON.parse(line.slice(FREEZES_WITH.length)) as string[]);
}

/** Publishes a few events per tick until there are enough, and returns them all. */
async function publishSlowly(
  topics: TestTopics,
  orders: readonly OrderKey[],
  perTick: number,
  isEnough: (published: number) => boolean,
): Promise<ExecutionEvent[]> {
  const events: ExecutionEvent[] = [];
  while (!isEnough(events.length)) {
    const next = Array.from({ length: perTick }, (_, index) => eventOf(orders, events.length + index));
    await topics.publishEvents(next);
    events.push(...next);
    await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  }
  return events;
}

/** Reads the ids of all events before the given offsets. */
async function readBefore(topics: TestTopics, offsets: ReadonlyMap<number, number>): Promise<string[]> {
  const total = [...offsets.values()].reduce((sum, offset) => sum + Math.max(offset, 0), 0);
  const ids: string[] = [];
  const reader = topics.kafka.consumer({ groupId: `${topics.prefix}reader`, maxWaitTimeInMs: 100 });
  try {
    await reader.connect();
    await reader.subscribe({ topics: [topics.names.executions], fromBeginning: true });
    await reader.run({
      eachMessage: ({ partition, message }) => {
        if (Number(message.offset) < (offsets.get(partition) ?? 0))
          ids.push((JSON.parse(String(message.value)) as ExecutionEvent).executionId);
        return Promise.resolve();
      },
    });
    await waitFor('the committed events to be read', () => ids.length === total);
    return ids;
  } finally {
    await reader.disconnect();
  }
}

/**
 * Tests that a group of fill-bridges delivers each of this many executions once and in sequence, whatever its members do.
 * See https://github.com/spring-projects/spring-kafka/issues/3186 and https://github.com/tulios/kafkajs/issues/922
 */
export function testRebalances(count: number): void {
  describe(`fill-bridges that start, crash and freeze while ${count} executions arrive`, () => {
    let system: TestSystem;
    let worker: ServiceProcess;
    let group: string;
    const frozen: ServiceProcess[] = [];
    const testIsOver = new AbortController();
    beforeAll(async () => {
      system = await startSystem({ services: [] });
      worker = await system.start('order-worker');
      group = system.env['KAFKA_EXECUTIONS_GROUP_ID']!;
    });
    afterAll(async () => {
      testIsOver.abort();
      // A frozen process wouldn't react to a stop.
      for (const service of frozen) service.thaw();
      await system.stop();
    });

    const startFillBridge = (env: Readonly<Record<string, string>> = {}): Promise<ServiceProcess> =>
      system.start('fill-bridge', env, 'test/support/crashing/short-session-fill-bridge.ts');

    const members = async (): Promise<number> => {
      const { groups } = await system.topics.admin.describeGroups([group]);
      return groups[0]?.state === 'Stable' ? groups[0].members.length : 0;
    };

    const groupHas = (count: number): Promise<unknown> =>
      waitFor(`a group with ${count} members`, async () => (await members()) === count);

    const signals = (service: ServiceProcess): Promise<number> =>
      service.metric('tekil_fill_bridge_signals_total');

    const deliversMore = async (service: ServiceProcess): Promise<void> => {
      const before = await signals(service);
      await waitFor(`deliveries of ${service.name}`, async () => (await signals(service)) > before + 20);
    };

    const lag = (): Promise<number> => system.topics.lagOf(group);

    const committed = async (): Promise<Map<number, number>> => {
      const topics = [system.topics.names.executions];
      const [offsets] = await system.topics.admin.fetchOffsets({ groupId: group, topics });
      return new Map(offsets!.partitions.map(({ partition, offset }) => [partition, Number(offset)]));
    };

    const submitOrders = async (): Promise<OrderKey[]> => {
      const keys: OrderKey[] = [];
      for (let n = 0; n < ORDERS; n += 1) {
        const accountId = `rebalance-${n % ACCOUNTS}`;
        const command = anOrderCommand({
          accountId,
          clientOrderId: `order-${n}-${randomUUID()}`,
          quantity: '100000',
        });
        await storeOrder(system.database.pool, command, {});
        keys.push({ accountId, clientOrderId: command.request.clientOrderId });
      }
      return keys;
    };

    const processed = async (): Promise<Set<string>> => {
      const { rows } = await system.database.pool.query<{ id: string }>(
        'select event_id as "id" from processed_events',
      );
      return new Set(rows.map(({ id }) => id));
    };

    const areBooked = async (ids: readonly string[]): Promise<boolean> => {
      const booked = await processed();
      return ids.every((id) => booked.has(id));
    };

    /** Waits until all committed events are booked. No fill-bridge is working, so Temporal must already have them all. */
    const committedAreBooked = async (): Promise<number> => {
      const ids = await readBefore(system.topics, await committed());
      await waitFor('the committed events to be booked', () => areBooked(ids));
      return ids.length;
    };

    /** Expects each order to have exactly its fills, in the sequence of the topic, and correct positions. */
    const expectBooked = async (
      orders: readonly OrderKey[],
      events: readonly ExecutionEvent[],
    ): Promise<void> => {
      const { rows } = await system.database.pool.query<{ order: string; ids: string[]; quantity: string }>(
        `select client_order_id as "order", array_agg(execution_id order by position_sequence) as "ids",
                sum(quantity)::text as "quantity"
         from fills group by 1`,
      );
      const booked = new Map(rows.map(({ order, ...fills }) => [order, fills]));
      expect(booked.size).toBe(ORDERS);
      orders.forEach(({ clientOrderId }) => {
        const own = events.filter((event) => event.clientOrderId === clientOrderId);
        const quantity = own.reduce((sum, event) => sum + Number(event.quantity), 0);
        const ids = own.map(({ executionId }) => executionId);
        expect(booked.get(clientOrderId)).toEqual({ ids, quantity: String(quantity) });
      });
      const differences: unknown[] = [];
      const positions = await verifyPositions(system.database.pool, undefined, (difference) =>
        differences.push(difference),
      );
      expect({ positions, differences }).toEqual({ positions: ACCOUNTS, differences: [] });
    };

    test('lose nothing, book nothing twice, and keep the sequence within each order', async () => {
      const orders = await submitOrders();
      let areFaultsOver = false;
      const isEnough = (published: number): boolean =>
        testIsOver.signal.aborted || (areFaultsOver && published >= count);
      const crashing = await startFillBridge();
      const slow = await startFillBridge({ DELIVERY_DELAY_MS: '400' });
      frozen.push(slow);
      await groupHas(2);
      const published = publishSlowly(system.topics, orders, Math.ceil(count / TICKS), isEnough);

      await Promise.all([deliversMore(crashing), deliversMore(slow)]);
      await crashing.kill();
      // When its session has expired, the slow one takes over its partitions.
      await groupHas(1);
      const joined = await startFillBridge();
      await groupHas(2);
      await Promise.all([deliversMore(joined), deliversMore(slow)]);

      process.kill(slow.pid, 'SIGUSR2');
      const late = await waitFor('the slow fill-bridge to freeze', () => frozenWith(slow));
      await groupHas(1);
      await deliversMore(joined);
      await joined.kill();
      expect(await committedAreBooked()).toBeGreaterThan(count / 20);

      const successor = await startFillBridge();
      await waitFor('the successor to deliver what the frozen one was delivering', () => areBooked(late));
      slow.thaw();
      await waitFor('the late delivery to be accepted', () => slow.log().includes(ACCEPTED_LATE));
      await groupHas(2);
      expect(slow.log()).toContain('The coordinator is not aware of this member');
      await Promise.all([deliversMore(successor), deliversMore(slow)]);
      areFaultsOver = true;
      const events = await published;
      await waitFor('every event to be read', async () => (await lag()) === 0);
      await waitFor('every event to be booked', async () => (await processed()).size === events.length);
      await expectBooked(orders, events);
      // The late delivery has changed nothing, and no venue has repeated it.
      expect(await worker.metric('tekil_duplicate_executions_total')).toBe(0);
    });
  });
}
