import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StreamedEvent } from '../../src/contracts/event-stream';
import { createApiKey, revokeApiKey } from '../../src/db/operators/api-keys';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { countMessages } from '../../src/kafka/topic-reader';
import { packageRoot } from '../../src/platform/package-root';
import { TESTER } from '../support/author';
import { copyFiles, startOwnServer, type OwnServer, type Store } from '../support/own-server';
import { startServedVenue, type ServedVenue } from '../venues/served-venue';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiAnswer, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { filledBy } from '../recovery/restores';
import { FatedOrders, finalAnswer, type FateName } from './fated-orders';
import { depositMoney } from './moved-money';

const HOUR_MS = 3_600_000;

interface LostStoreOptions {
  readonly fates: readonly FateName[];
  /** `tekil recover` is killed when it has printed this. */
  readonly kills?: readonly string[];
  /** How long a good-till-date order lives. The test waits for its end if that is less than an hour. */
  readonly expiresAfterMs?: number;
}

/**
 * Tests that `tekil recover` brings everything back after a store was restored from an old backup (PostgreSQL) or has lost all of its
 * data, and that nothing is traded or paid twice.
 */
export function testLostStore(
  store: Store,
  { fates, kills = [], expiresAfterMs = HOUR_MS }: LostStoreOptions,
): void {
  describe(`after ${store} has lost data`, () => {
    let server: OwnServer;
    let system: TestSystem;
    let worker: ServiceProcess;
    let bridge: ServiceProcess;
    let venue: ServedVenue;
    let client: ApiClient;
    const backup = mkdtempSync(join(tmpdir(), 'tekil-backup-'));
    beforeAll(async () => {
      server = await startOwnServer(store);
      system = await startSystem({ services: ['order-api', 'quote-health'] });
      worker = await system.start('order-worker', { SAMPLE_INTERVAL_MS: '500' });
      bridge = await system.start('fill-bridge');
      venue = await startServedVenue(system.topics);
      client = await system.client();
    });
    afterAll(async () => {
      await venue.stop();
      await system.stop();
      await server.stop();
      rmSync(backup, { recursive: true, force: true });
    });

    const waitForPublication = (): Promise<unknown> =>
      waitFor('everything to be published', async () => {
        const { rows } = await system.database.pool.query(`
          select from event_publication
          where last_number >= (select count(*) from order_events)
            and not exists (select from audit_log where not is_published)`);
        return rows.length > 0;
      });
    // A restored adapter also sets aside the fill of an order that it has forgotten, until Tekil names the order.
    const isQuarantined = async (): Promise<boolean> =>
      (
        await system.database.pool.query(
          `select from quarantined_events where reason = 'malformed' and event_type is distinct from 'SET_ASIDE'`,
        )
      ).rowCount === 1;
    /** Runs `tekil recover`, and kills it if it prints a text. */
    const recover = async (killAt?: string): Promise<string> => {
      const child = spawn(process.execPath, [join(packageRoot(), 'dist/src/cli/main.js'), 'recover'], {
        env: { PATH: process.env['PATH'], ...system.env },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      let output = '';
      for await (const chunk of child.stdout) {
        output += String(chunk);
        if (killAt !== undefined && output.includes(killAt)) child.kill('SIGKILL');
      }
      return output;
    };

    /** An order that was answered for good gets the same answer again. */
    const checkRetry = async (
      body: Readonly<Record<string, unknown>>,
      first: PromiseSettledResult<ApiAnswer>,
    ): Promise<void> => {
      const answer = await waitFor('an answer', () => finalAnswer(client, body));
      if (first.status === 'fulfilled' && [201, 409].includes(first.value.status))
        expect(answer.body).toBe(first.value.body);
    };
    /** Returns a check that excuses only the identical copies that a stall has caused until now. */
    const watchCommands = (ids: readonly string[]): ((id: string) => boolean) => {
      const before = new Map(ids.map((id) => [id, system.venue.commands(id)]));
      return (id) =>
        ['NEW_ORDER', 'REPLACE'].some((command) => {
          const count = (commands: readonly string[]) => commands.filter((each) => each === command).length;
          return (
            count(system.venue.distinctCommands(id)) > 1 ||
            count(system.venue.commands(id)) > Math.max(1, count(before.get(id)!))
          );
        });
    };

    test('each order is known again in its real state, and the venue was sent none a second time', async () => {
      const orders = new FatedOrders(client, venue);
      const { pool } = system.database;
      const money = await depositMoney(system, client.accountId);
      const early = await orders.send(fates);
      const { keyId } = await createApiKey(pool, 'somebody');
      // Orders that nobody has answered when the backup is made.
      const between = Array.from({ length: 5 }, () => aBody({ limitPrice: '0.5', type: 'limit' }));
      const answering = Promise.allSettled(between.map((body) => client.submit(body)));
      await waitForPublication();
      if (store === 'postgresql')
        await server.change((files) => {
          copyFiles(files, join(backup, 'files'));
        });
      const answers = await answering;

      const late = await orders.send(fates);
      await orders.requestAll();
      await money.move();
      await revokeApiKey(pool, keyId, TESTER);
      await changeTradingRule(pool, { accountId: 'somebody', state: 'HALTED', reason: 'margin' }, 'ops');
      const expiring = aBody({
        ...{ type: 'limit', limitPrice: '0.5', timeInForce: 'gtd' },
        expireAt: new Date(Date.now() + expiresAfterMs).toISOString(),
      });
      await client.submit(expiring);
      await system.topics.publish([{ key: 'source:SIM', value: 'an unreadable report' }]);
      await waitFor('the quarantine', isQuarantined);
      await waitForPublication();
      const views = new Map(
        await Promise.all(orders.all.map(async (order) => [order, await orders.view(order)] as const)),
      );

      const ids = [...orders.all.map(({ id }) => id), ...between.map(({ clientOrderId }) => clientOrderId)];
      const wasSentTwice = watchCommands(ids);
      const [unread, unreported] = [early, late].map((sent) => sent.find(({ fate }) => fate === 'resting')!);
      bridge.freeze();
      const { admin, names } = system.topics;
      const published = await countMessages(admin, names.executions);
      await orders.fill(unread!, '2');
      await waitFor('the fill', async () => (await countMessages(admin, names.executions)) > published);
      const reports: Promise<void>[] = [];
      await server.change((files) => {
        reports.push(orders.fill(unreported!, '3'));
        rmSync(files, { recursive: true });
        if (store === 'postgresql') copyFiles(join(backup, 'files'), files);
      });
      bridge.thaw();
      const retries = orders.keepRetrying();
      await waitFor('the loss to be noticed', async () =>
        Boolean(await worker.metric('tekil_lost_data', { store })),
      );
      await money.retryAfterLoss(store);
      let output = '';
      for (const text of kills) {
        const interrupted = await recover(text);
        expect(interrupted).toContain(text);
        expect(interrupted).not.toContain('done');
        output += interrupted;
      }
      output += await recover();
      expect(output).toContain('done');
      expect(await isQuarantined()).toBe(true);
      const { rows } = await pool.query('select progress from recoveries order by id desc limit 1');
      for (const text of actionsLostBy(store, keyId)) {
        expect(output).toContain(text);
        expect(JSON.stringify(rows)).toContain(text);
      }
      await Promise.all(reports);
      expect(await retries.stop()).toEqual([]);

      const filled = (quantity: string) => ({
        ...{ status: 'PARTIALLY_FILLED', cumulativeQuantity: quantity, averagePrice: '0.5' },
      });
      views.set(unread!, { ...views.get(unread!), ...filled('2') });
      views.set(unreported!, { ...views.get(unreported!), ...filled('3') });
      for (const [order, view] of views) await orders.waitUntil(order, view);
      const total = [...views.values()].reduce(
        (sum, view) => sum + Number(view['cumulativeQuantity'] ?? 0),
        0,
      );
      const { json } = await client.request('GET', '/v1/positions/EURUSD');
      expect(json).toMatchObject({ quantity: String(total) });
      // The resting orders have bought 2 and 3 at their limit.
      await money.expectRestored(total, 108 * (total - 5) + 50 * 5);
      for (const order of orders.all) await orders.request(order);
      for (const [index, body] of between.entries()) await checkRetry(body, answers[index]!);

      const { json: open } = await client.request('GET', '/v1/orders?status=open&limit=100');
      for (const { clientOrderId } of open['orders'] as { clientOrderId: string }[]) {
        if (clientOrderId === expiring.clientOrderId) continue;
        await waitFor('the cancel', async () =>
          [200, 202].includes((await client.request('POST', `/v1/orders/${clientOrderId}/cancel`)).status),
        );
        await orders.waitUntil({ id: clientOrderId }, { status: 'CANCELLED' });
      }
      if (expiresAfterMs < HOUR_MS)
        await orders.waitUntil({ id: expiring.clientOrderId }, { status: 'CANCELLED' });
      expect(ids.filter(wasSentTwice)).toEqual([]);
      await waitForPublication();
      const events = await readEvents(system);
      const numbers = new Set(events.map(({ number }) => number));
      expect(new Set(events.map((event) => JSON.stringify(event))).size).toBe(numbers.size);
      expect(filledBy(events)).toBe(filledOnTopic(store, total));
    }, 500_000);
  });
}

/** Events that Kafka has lost are not published again, so it only has the two fills that were booked afterwards. */
function filledOnTopic(store: Store, total: number): number {
  return store === 'kafka' ? 2 + 3 : total;
}

/** What a restored PostgreSQL doesn't know about the work of operators. */
function actionsLostBy(store: Store, revokedKeyId: string): string[] {
  return store === 'postgresql' ? ['HALTED', revokedKeyId] : [];
}

async function readEvents({ topics }: TestSystem): Promise<StreamedEvent[]> {
  const partitions = await topics.admin.fetchTopicOffsets(topics.names.orderEvents);
  const count = partitions.reduce((sum, { high }) => sum + Number(high), 0);
  const messages = await topics.read(topics.names.orderEvents, count);
  return messages.map(({ value }) => JSON.parse(String(value)) as StreamedEvent);
}
