import { randomUUID } from 'node:crypto';
import { loadConfig } from '../../src/config/config';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { storeOrder } from '../../src/db/orders/accept-order';
import { storeOperatorsCancel } from '../../src/db/orders/mass-cancels';
import { storeReplacement } from '../../src/db/orders/replacements';
import { allRows } from '../../src/db/pool';
import type { Execution } from '../../src/domain/execution';
import type { OrderKey } from '../../src/domain/order';
import { connectOrderWorkflows } from '../../src/services/shared/order-workflows';
import { OrderModel, type SeenOrder } from './order-model';
import { anOrderCommand, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { arrivalsOf, RandomVenue, type Chance } from './random-venue';
import { seeded } from '../support/seeded';
import { startSystem, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

/** Each case arrives in several orders, and each time it is another order of another account. */
const ARRIVALS = 3;
const STEPS = 9;
const SYMBOL = `DRILL-${randomUUID().slice(0, 8)}`;
const TIMEOUT_MS = 60_000;

interface Arrival {
  readonly key: OrderKey;
  readonly right: SeenOrder;
  readonly batches: readonly (readonly ExecutionEvent[])[];
}

/** Compares orders on the real system with the model. */
export function testArrivals(cases: number): void {
  describe('orders whose messages arrive in any order', () => {
    let system: TestSystem;
    let temporal: OperatorClient;
    beforeAll(async () => {
      system = await startSystem({ services: ['order-worker', 'fill-bridge'] });
      temporal = await temporalClient();
    });
    afterAll(async () => {
      await temporal.close();
      await system.stop();
    });

    /** Stores "buy 10 limit 1.08" with replacements that the venue hasn't answered. */
    const anOrder = async ({ sent }: RandomVenue): Promise<OrderKey> => {
      const { pool } = system.database;
      const command = anOrderCommand({ symbol: SYMBOL, quantity: '10', type: 'limit', limitPrice: '1.08' });
      const key = keyOf(command);
      await storeOrder(pool, command, {});
      for (const [index, terms] of sent.entries()) {
        await storeReplacement(pool, { ...key, replaceId: `r${index}`, ...terms }, aVerdict(SYMBOL));
        await pool.query(`update order_replacements set status = 'UNANSWERED' where account_id = $1`, [
          key.accountId,
        ]);
      }
      return key;
    };

    /** Execution ids are unique in the whole system. */
    const eventOf = (key: OrderKey, { refExecutionId, ...execution }: Execution): ExecutionEvent => ({
      ...execution,
      ...key,
      symbol: SYMBOL,
      executionId: `${key.clientOrderId}-${execution.executionId}`,
      ...(refExecutionId === undefined ? {} : { refExecutionId: `${key.clientOrderId}-${refExecutionId}` }),
    });

    const arrive = async (chance: Chance): Promise<Arrival[]> => {
      const venue = new RandomVenue();
      for (let step = 0; step < STEPS; step += 1) venue.act(chance);
      const model = new OrderModel(venue.sent);
      for (const message of venue.messages) model.apply([message]);
      return Promise.all(
        Array.from({ length: ARRIVALS }, async () => {
          const batches = arrivalsOf(venue, chance);
          const key = await anOrder(venue);
          return {
            key,
            right: model.seen,
            batches: batches.map((batch) => batch.map((message) => eventOf(key, message))),
          };
        }),
      );
    };

    /** The orders as they are stored, with the position, by account. */
    const stored = async (): Promise<Map<string, SeenOrder & { readonly position: string }>> => {
      const rows = await allRows<SeenOrder & { readonly accountId: string; readonly position: string }>(
        system.database.pool,
        {
          text: `
          select o.account_id as "accountId", replace(status, 'UNACKNOWLEDGED', 'PENDING_NEW') as "status",
                 trim_scale(o.quantity) || ' at ' || trim_scale(limit_price) as "terms",
                 trim_scale(cumulative_quantity)::text as "filled", trim_scale(cumulative_cost)::text as "cost",
                 trim_scale(live_quantity(o))::text as "live", overfilled as "overfilled",
                 venue_order_id as "venueOrderId", end_reason as "endReason",
                 coalesce(trim_scale(p.quantity), 0)::text as "position"
          from orders o left join positions p using (account_id, symbol) where symbol = $1::text`,
          values: [SYMBOL],
        },
      );
      return new Map(rows.map(({ accountId, ...order }) => [accountId, order]));
    };

    test('are what the model says, and what is live at the venue can be cancelled', async () => {
      const random = seeded(31);
      const chance: Chance = (choices) => Math.floor(random() * choices);
      const arrivals: Arrival[] = [];
      for (let number = 0; number < cases; number += 1) arrivals.push(...(await arrive(chance)));
      const config = loadConfig(system.env);
      const workflows = connectOrderWorkflows(config, temporal.client, system.database.pool);
      // The others have no workflow until their first message.
      for (const { key } of arrivals.filter((_, index) => index % 2 === 0)) await workflows.resume(key);

      const rounds = Math.max(...arrivals.map(({ batches }) => batches.length));
      for (let round = 0; round < rounds; round += 1) {
        await system.venue.report(...arrivals.flatMap(({ batches }) => batches[round] ?? []));
        // In every second round, the next messages may find that the workflow has ended.
        if (round % 2 === 1) await settle(system);
      }
      await settle(system);
      const ids = new Set(
        arrivals.flatMap(({ batches }) => batches.flat().map((each) => `${each.type} ${each.executionId}`)),
      );
      await waitFor(
        'all messages to be applied',
        async () => {
          const { rowCount } = await system.database.pool.query('select from processed_events');
          return rowCount === ids.size;
        },
        TIMEOUT_MS,
      );
      const orders = await stored();
      for (const { key, right, batches } of arrivals) {
        const messages = batches.map((batch) => batch.map(({ type }) => type).join('+')).join(' ');
        expect({ messages, ...orders.get(key.accountId) }).toEqual({
          messages,
          ...right,
          position: right.filled,
        });
      }

      const live = arrivals.filter(({ right }) => right.live !== '0');
      expect(live.length).toBeGreaterThan(cases / 4);
      const sentBy = { keyId: 'drill', requestId: 'drill' };
      await storeOperatorsCancel(system.database.pool, { symbol: SYMBOL }, sentBy);
      await waitFor(
        'a cancel of each live order',
        () => live.every(({ key }) => system.venue.commands(key.clientOrderId).includes('CANCEL')),
        TIMEOUT_MS,
      );
    });
  });
}

async function settle({ topics, env }: TestSystem): Promise<void> {
  const group = env['KAFKA_EXECUTIONS_GROUP_ID']!;
  await waitFor('all messages to be read', async () => (await topics.lagOf(group)) === 0, TIMEOUT_MS);
}
