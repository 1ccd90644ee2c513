import { listSetAside } from '../../src/db/executions/set-aside-events';
import { migrate } from '../../src/db/migrations';
import { createApiKey } from '../../src/db/operators/api-keys';
import { findOrder } from '../../src/db/orders/orders';
import { setDefaultPlan } from '../../src/db/plans/default-plan';
import type { Pool } from '../../src/db/pool';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { TemporalServer } from '../../src/dev/temporal';
import { orderWorkflowId, type OrderStatus } from '../../src/domain/order';
import { canonicalTimestamp } from '../../src/domain/timestamp';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { runTekilOf } from '../cluster/versions';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { startSystem, type TestSystem } from '../support/system';
import { temporalClient } from '../support/temporal-client';
import { createTestVenue, type TestVenue } from '../venues/test-venue';
import { waitFor } from '../support/wait-for';
import {
  CALLED,
  CLOSED_OUT,
  CLOSING_ORDER,
  GOLD,
  LEVERAGED,
  MAIN,
  SECOND,
  type Venue,
} from './installations';
import {
  createReleasedDatabase,
  executionsOf,
  keysOf,
  startReleasedTemporal,
  storesBackend,
  storesGroups,
  storesMargin,
  storesPlans,
  venueOf,
} from './stored';
import { testBackendClients } from './stored-backend';

export type Report = Partial<ExecutionEvent> & Pick<ExecutionEvent, 'type'>;

interface End {
  /** The order's venue, unless it is that of the record. */
  readonly at?: Venue;
  /** The client cancels the order. */
  readonly cancels?: true;
  readonly command?: VenueCommand['command'];
  readonly reports?: readonly Report[];
  readonly end: OrderStatus;
}

const FILL = { type: 'FILL', price: '1.08' } as const;

/** What happens to each open order: commands that the venue gets, what it reports, and how the order ends. */
const ENDS: Readonly<Record<string, End>> = {
  resting: { reports: [{ ...FILL, quantity: '10' }], end: 'FILLED' },
  'partly-filled': { reports: [{ ...FILL, quantity: '6' }], end: 'FILLED' },
  'often-filled': { reports: [{ ...FILL, quantity: '3' }], end: 'FILLED' },
  unacknowledged: { reports: [{ type: 'NEW' }, { ...FILL, quantity: '10' }], end: 'FILLED' },
  'being-replaced': {
    reports: [
      { type: 'REPLACED', attempt: 1 },
      { ...FILL, quantity: '12' },
    ],
    end: 'FILLED',
  },
  'being-cancelled': { reports: [{ type: 'CANCELLED' }], end: 'CANCELLED' },
  'not-cancelled': { reports: [{ ...FILL, quantity: '6' }], end: 'FILLED' },
  'good-till-date': { command: 'CANCEL', reports: [{ type: 'CANCELLED' }], end: 'CANCELLED' },
  day: { command: 'STATUS_REQUEST', reports: [{ type: 'EXPIRED' }], end: 'EXPIRED' },
  sent: {
    command: 'STATUS_REQUEST',
    reports: [{ type: 'STATUS', orderStatus: 'REJECTED' }],
    end: 'REJECTED',
  },
  'in-doubt': {
    command: 'STATUS_REQUEST',
    reports: [{ type: 'STATUS', orderStatus: 'REJECTED' }],
    end: 'REJECTED',
  },
  undecided: { end: 'REFUSED' },
};

const CANCELLED: End = {
  cancels: true,
  command: 'CANCEL',
  reports: [{ type: 'CANCELLED' }],
  end: 'CANCELLED',
};

/** With two venues, a new command must also find the venue of its order. */
const ROUTED_ENDS = { ...ENDS, resting: CANCELLED, 'resting-at-main': { ...CANCELLED, at: MAIN } };

/** Starts today's processes on the database and the workflows of a record. */
export async function openRecord(
  release: string,
  beforeMigration?: (pool: Pool, temporal: TemporalServer) => Promise<void>,
): Promise<{ temporal: TemporalServer; system: TestSystem }> {
  const temporal = await startReleasedTemporal(release);
  const database = await createReleasedDatabase(release, 'plain');
  await beforeMigration?.(database.pool, temporal);
  await migrate({ connectionString: database.url }, silentLogger());
  const system = await startSystem({
    services: ['order-worker', 'order-api', 'fill-bridge', 'quote-health'],
    database,
    ...(storesMargin(release) && { symbols: { EURUSD: 1.08, [GOLD]: 2_400 } }),
    env: {
      TEMPORAL_ADDRESS: temporal.address,
      TEMPORAL_TASK_QUEUE: 'tekil-orders',
      ...(venueOf(release) === SECOND ? { VENUES: SECOND.name } : {}),
    },
  });
  return { temporal, system };
}

/** Tests that the open orders of these records go on under today's processes. */
export function testStoredOrders(releases: readonly string[], repair: 'with' | 'without'): void {
  describe.each(releases)(`${repair} tekil order repair, the open orders of release %s`, (release) => {
    testRecord(release, repair === 'with');
  });
}

function testRecord(release: string, repairs: boolean): void {
  const venue = venueOf(release);
  // In 0.10.0, the run of this order has the marker of a patch.
  const unbooked = {
    ...{
      accountId: 'acme',
      clientOrderId: 'not-cancelled',
      symbol: 'EURUSD',
      side: 'buy',
      source: venue.source,
    },
    ...{ ...FILL, quantity: '4', executionId: 'unbooked' },
    // The signal passes no parser, so it needs the form that fill-bridge gives a time.
    executedAt: canonicalTimestamp(new Date().toISOString())!,
  } as const;
  const ends = Object.entries<End>(venue === SECOND ? ROUTED_ENDS : ENDS);
  const headers = {
    authorization: `Bearer ${keysOf(release)['trader']}`,
    'content-type': 'application/json',
  };
  let temporal: TemporalServer;
  let system: TestSystem;
  let second: { readonly topics: TestTopics; readonly venue: TestVenue } | undefined;
  const sideOf = (at: Venue) => (at === SECOND ? second! : system);
  beforeAll(async () => {
    ({ temporal, system } = await openRecord(release, async (_pool, { address }) => {
      const { client, close } = await temporalClient(address);
      await client.workflow.getHandle(orderWorkflowId(unbooked)).signal('executions', [unbooked]);
      await close();
    }));
    if (repairs) await runTekilOf(packageRoot(), system.env, 'order', 'repair', '--by', 'ann');
    if (venue === SECOND) {
      const topics = await createTestTopics(3, `${system.topics.prefix}${SECOND.name}.`);
      second = { topics, venue: await createTestVenue(topics) };
    }
  });
  afterAll(async () => {
    await second?.venue.close();
    await second?.topics.close();
    await system.stop();
    await temporal.stop();
  });

  test('include one whose run has a fill that no worker of the release has booked', async () => {
    const isBooked = async () =>
      (await findOrder(system.database.pool, unbooked))?.cumulativeQuantity === '4';
    await waitFor('the fill to be booked', isBooked);
    const { rows } = await system.database.pool.query<{ type: string }>(
      `select type from order_events where client_order_id = $1 and type in ('REPAIRED', 'FILL') order by sequence`,
      [unbooked.clientOrderId],
    );
    const types = rows.map(({ type }) => type).join();
    expect(types).toMatch(release.startsWith('0.10.0') ? /^REPAIRED,FILL$/ : /^(REPAIRED,)?FILL$/);
  });

  test('are not changed if the venue sends its executions again', async () => {
    const { pool } = system.database;
    const readAll = async (): Promise<unknown> => {
      const { rows } = await pool.query(
        `select (select json_agg(f order by execution_id) from fills f) as fills,
                (select json_agg(p order by account_id) from positions p) as positions,
                (select json_agg(reason order by id) from quarantined_events) as quarantined`,
      );
      return rows;
    };
    const before = await readAll();
    const { topics } = sideOf(venue);
    const group = `${system.topics.prefix}bridge${venue === SECOND ? `.${SECOND.name}.executions` : ''}`;
    await topics.publish(executionsOf(release));
    await topics.publishEvents([unbooked]);
    await waitFor('fill-bridge to read them', async () => (await topics.lagOf(group)) === 0);
    expect(await readAll()).toEqual(before);
  });

  test.each(ends)(
    '%s continues to its end',
    async (clientOrderId, { at = venue, cancels, command, reports = [], end }) => {
      const key = { accountId: 'acme', clientOrderId };
      const adapter = sideOf(at).venue;
      if (cancels)
        await fetch(`${system.apiUrl}/v1/orders/${clientOrderId}/cancel`, { method: 'POST', headers });
      const asked = command === undefined ? undefined : await adapter.awaitCommand(clientOrderId, command);
      const events = reports.map((report, index) => ({
        ...key,
        source: at.source,
        executionId: `${clientOrderId}-today-${index}`,
        symbol: 'EURUSD',
        side: 'buy' as const,
        executedAt: new Date().toISOString(),
        ...(report.type === 'STATUS' ? { attempt: asked?.attempt } : {}),
        ...report,
      }));
      await adapter.report(...(events as ExecutionEvent[]));
      const order = await waitFor(`${clientOrderId} to end as ${end}`, async () => {
        const found = await findOrder(system.database.pool, key);
        return found?.status === end && found;
      });
      expect(adapter.commands(clientOrderId)).not.toContain('NEW_ORDER');
      expect(order.cumulativeQuantity).toBe(end === 'FILLED' ? order.quantity : '0');
      const other = at === SECOND ? system : second;
      expect(other?.venue.commands(clientOrderId) ?? []).toEqual([]);
    },
  );

  if (storesGroups(release)) {
    test('include groups that go on, and place none of their orders again', async () => {
      const adapter = sideOf(venue).venue;
      const report = (clientOrderId: string, what: Report) =>
        adapter.report({
          ...{ accountId: 'acme', clientOrderId, symbol: 'EURUSD', source: venue.source },
          ...{ executionId: `${clientOrderId}-today-${what.type}`, executedAt: new Date().toISOString() },
          side: clientOrderId.includes(':entry:') ? 'buy' : 'sell',
          ...what,
        });
      await report('waiting:entry:1', { ...FILL, quantity: '10' });
      for (const exit of ['waiting:sl:1', 'waiting:tp:1']) {
        await adapter.awaitCommand(exit, 'NEW_ORDER');
        await report(exit, { type: 'NEW' });
      }
      for (const groupId of ['waiting', 'protected', 'trailing'])
        await report(`${groupId}:sl:1`, { ...FILL, quantity: '10' });
      for (const exit of ['waiting:tp:1', 'protected:tp:1']) {
        await adapter.awaitCommand(exit, 'CANCEL');
        await report(exit, { type: 'CANCELLED', cumulativeQuantity: '0' });
      }
      const statuses = { waiting: 'DONE', protected: 'DONE', trailing: 'DONE', 'half-sliced': 'EXPIRED' };
      for (const [groupId, status] of Object.entries(statuses)) {
        await waitFor(`${groupId} to be ${status}`, async () => {
          const response = await fetch(`${system.apiUrl}/v1/order-groups/${groupId}`, { headers });
          return ((await response.json()) as { status: string }).status === status;
        });
      }
      const placed = adapter.newOrders().map(({ clientOrderId, quantity }) => `${clientOrderId} ${quantity}`);
      expect(new Set(placed.filter((order) => order.includes(':')))).toEqual(
        new Set(['waiting:sl:1 10', 'waiting:tp:1 10']),
      );
    });
  }

  if (storesMargin(release)) {
    /** With the spread of one tick, the mid is 2400.005. */
    const atFixedPrice = (work: () => Promise<void>) => async (): Promise<void> => {
      system.feed.setMode('heartbeats');
      system.feed.setPrice(GOLD, 2_400);
      system.feed.snapshot();
      try {
        await work();
      } finally {
        system.feed.setMode('ticks');
      }
    };
    const until = (account: string, path: string, part: object) =>
      waitFor(`${path} of ${account} to have ${JSON.stringify(part)}`, async () => {
        const authorization = `Bearer ${keysOf(release)[account]}`;
        const response = await fetch(`${system.apiUrl}${path}`, { headers: { authorization } });
        expect(await response.json()).toMatchObject(part);
        return true;
      });
    const fill = (accountId: string, clientOrderId: string, side: 'buy' | 'sell', quantity: string) =>
      system.venue.report({
        ...{ accountId, clientOrderId, symbol: GOLD, side, source: MAIN.source, type: 'FILL', quantity },
        ...{ price: '2400', executionId: `${clientOrderId}-today`, executedAt: new Date().toISOString() },
      });

    test(
      'include a closing order, which is not placed again',
      atFixedPrice(async () => {
        await until(CLOSED_OUT, '/v1/margin', { level: 'CLOSE_OUT', maintenanceMargin: '240.0005' });
        await fill(CLOSED_OUT, CLOSING_ORDER, 'sell', '5');
        await until(CLOSED_OUT, `/v1/orders/${CLOSING_ORDER}`, { status: 'FILLED', closeOut: true });
        await until(CLOSED_OUT, '/v1/margin', { level: 'OK', equity: '-1005', initialMargin: '0' });
        expect(system.venue.newOrders().filter(({ accountId }) => accountId === CLOSED_OUT)).toEqual([]);
      }),
    );

    test(
      'include one that keeps the commission of its acceptance',
      atFixedPrice(async () => {
        await fill(LEVERAGED, 'charged', 'buy', '6');
        await until(LEVERAGED, '/v1/balances', { balances: [{ commissions: '-5' }] });
        const figures = { equity: '9995.05', initialMargin: '2400.005', maintenanceMargin: '960.002' };
        await until(LEVERAGED, '/v1/margin', figures);
        expect(system.venue.newOrders().filter(({ accountId }) => accountId === LEVERAGED)).toEqual([]);
      }),
    );

    if (storesPlans(release)) {
      test(
        "come with a margin call under a plan's terms, and a night that is not booked again",
        atFixedPrice(async () => {
          const authorization = `Bearer ${keysOf(release)['treasurer']}`;
          const body = JSON.stringify({ accountId: CALLED });
          const run = { method: 'POST', headers: { ...headers, authorization }, body };
          await waitFor('the nights since the record to be booked', async () => {
            const response = await fetch(`${system.apiUrl}/v1/operator/nights`, run);
            expect(await response.json()).toMatchObject({ waitingSince: null, missingPrices: [] });
            return true;
          });
          await until(CALLED, '/v1/balances/USD/entries?limit=1', { entries: [{ sequence: 6 }] });
          // 4,800, less the loss in gold, three commissions of 1, a swap of 0.72 and a charge of 15.
          await until(CALLED, '/v1/margin', {
            level: 'MARGIN_CALL',
            equity: '1781.305',
            initialMargin: '2400.005',
          });
        }),
      );
    }
  }

  if (storesBackend(release)) testBackendClients(release, () => system);

  test('have no workflow that still runs', async () => {
    const { client, close } = await temporalClient(temporal.address);
    const query = `WorkflowType in ('orderWorkflow', 'orderGroupWorkflow') and ExecutionStatus = 'Running'`;
    await waitFor('all workflows to end', async () => (await client.workflow.count(query)).count === 0);
    await close();
  });

  test('come with schedules that still start their workflows', async () => {
    const { client, close } = await temporalClient(temporal.address);
    let schedules = 0;
    for await (const { scheduleId } of client.schedule.list()) {
      const schedule = client.schedule.getHandle(scheduleId);
      const runs = async () => (await schedule.describe()).info.numActionsTaken;
      const before = await runs();
      await schedule.trigger('ALLOW_ALL');
      await waitFor(`a run of ${scheduleId}`, async () => (await runs()) > before);
      schedules += 1;
    }
    await close();
    expect(schedules).toBeGreaterThan(1);
  });

  test('include one whose fill arrived long before it, once its account has terms and an operator adopts that fill', async () => {
    const upgrade = { plan: 'unchecked', existing: 'unchecked', reason: 'an upgrade' };
    await setDefaultPlan(system.database.pool, upgrade, 'ann');
    const order = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'gtc' };
    const body = JSON.stringify({ clientOrderId: 'early', ...order });
    const response = await fetch(`${system.apiUrl}/v1/orders`, { method: 'POST', headers, body });
    expect(response.status).toBe(201);
    const { pool } = system.database;
    const [parked] = await listSetAside(pool, {
      accountId: 'acme',
      clientOrderId: 'early',
      decided: false,
      limit: 1,
    });
    const { key } = await createApiKey(pool, 'desk', 'operator', { mayMoveMoney: true });
    const adoption = await fetch(`${system.apiUrl}/v1/operator/executions/${parked!.id}/adopt`, {
      method: 'POST',
      headers: { ...headers, authorization: `Bearer ${key}` },
      body: JSON.stringify({ reason: 'it is of this order' }),
    });
    expect(adoption.status).toBe(200);
    await waitFor('the fill to be booked', async () => {
      const found = await findOrder(system.database.pool, { accountId: 'acme', clientOrderId: 'early' });
      return found?.status === 'FILLED';
    });
  });
}
