import { setTimeout as sleep } from 'node:timers/promises';
import type { StreamedEvent } from '../../src/contracts/event-stream';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { startSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** These come at any moment, after one that comes at the worst. */
const KILLS = 2;
const TRADING_PAUSE_MS = 20;

/** While the test holds this lock, a process that has published events can't record that. */
const LOCK = 1;
const HOLD_PUBLICATION = `
  create function hold_publication() returns trigger language plpgsql
    as 'begin perform pg_advisory_xact_lock(${LOCK}); return new; end';
  create trigger hold_publication before update on event_publication
    for each row when (new.last_number > old.last_number) execute function hold_publication();
  select pg_advisory_lock(${LOCK})`;

test('the topic contains every event in order, although the publishing process is killed', async () => {
  const system = await startSystem({ services: [] });
  const { pool } = system.database;
  try {
    let isTrading = true;
    const traders = Array.from({ length: 2 }, async () => {
      while (isTrading) {
        const order = await anAcceptedOrder(pool);
        for (let fill = 0; fill < 3; fill += 1) await applyTo(pool, order, anExecutionOf(order, 'FILL'));
        await sleep(TRADING_PAUSE_MS);
      }
    });
    const publishedNumber = async (): Promise<number> => {
      const { rows } = await pool.query<{ number: number }>(
        'select last_number::integer as number from event_publication',
      );
      return rows[0]!.number;
    };
    const holder = await pool.connect();
    try {
      await holder.query(HOLD_PUBLICATION);
      const held = await system.start('order-worker');
      await waitFor('events that are published and not recorded', async () => {
        const { rowCount } = await holder.query(
          'select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))',
        );
        return rowCount === 1;
      });
      await held.kill();
    } finally {
      holder.release(true);
    }
    for (let kill = 0; kill < KILLS; kill += 1) {
      const before = await publishedNumber();
      const worker = await system.start('order-worker');
      await waitFor('events to be published', async () => (await publishedNumber()) > before);
      await worker.kill();
    }
    isTrading = false;
    await Promise.all(traders);
    await system.start('order-worker');
    const { rows } = await pool.query<{ count: number }>(
      'select count(*)::integer as count from order_events',
    );
    const { count } = rows[0]!;
    await waitFor('all events to be published', async () => (await publishedNumber()) === count);

    const { orderEvents } = system.topics.names;
    const offsets = await system.topics.admin.fetchTopicOffsets(orderEvents);
    const messages = await system.topics.read(
      orderEvents,
      offsets.reduce((sum, { high }) => sum + Number(high), 0),
    );
    const latest = new Map<string, StreamedEvent>();
    let repeats = 0;
    for (const { key, value } of messages) {
      const event = JSON.parse(value!.toString()) as StreamedEvent;
      const previous = latest.get(key!.toString());
      if (previous !== undefined && event.number <= previous.number) {
        repeats += 1;
        continue;
      }
      expect(event.sequence).toBe((previous?.sequence ?? 0) + 1);
      latest.set(key!.toString(), event);
    }
    expect(repeats).toBeGreaterThan(0);
    expect(messages.length - repeats).toBe(count);
  } finally {
    await system.stop();
  }
});
