import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { importInstruments } from '../../src/db/trading/instruments';
import { startPostgres } from '../../src/dev/postgres';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { describeWith } from '../support/outside';
import { freeTestPort } from '../support/ports';
import { aBody, startSystem, SYMBOL, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** PostgreSQL's own clock goes back an hour. The test plays the venue, and judges by what that gets. */

/** After this, a resting task has had a turn. */
const SETTLE_MS = 12_000;
/** Far less than the hour, and than the time after which a workflow would send the commands itself. */
const WITHIN_MS = 8_000;

describeWith('faketime')("when PostgreSQL's clock is put back an hour", () => {
  const shared = process.env['DATABASE_URL'];
  let folder: string;
  let server: Awaited<ReturnType<typeof startPostgres>>;
  let system: TestSystem;
  const setClock = (offset: string) => {
    writeFileSync(join(folder, 'clock'), offset);
  };

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'tekil-clock-'));
    chmodSync(folder, 0o755);
    setClock('+0');
    const env = {
      LD_PRELOAD: String(execFileSync('faketime', ['-m', '-f', '+0', 'printenv', 'LD_PRELOAD'])).trim(),
      FAKETIME_TIMESTAMP_FILE: join(folder, 'clock'),
      FAKETIME_CACHE_DURATION: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    };
    server = await startPostgres({ dataDir: folder, durable: false, env });
    process.env['DATABASE_URL'] = server.url;
    system = await startSystem({
      services: ['order-api', 'fill-bridge', 'quote-health'],
      env: { ORDER_API_WORKER: 'off', KAFKA_PUBLISH_TIMEOUT_MS: '1500', ORDER_SEND_WINDOW_MS: '60000' },
    });
    await importInstruments(system.database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
  });

  afterAll(async () => {
    await system.stop();
    await server.stop();
    process.env['DATABASE_URL'] = shared;
    rmSync(folder, { recursive: true, force: true });
  });

  const report = (order: VenueCommand, type: ExecutionEvent['type'], more: Partial<ExecutionEvent> = {}) => {
    const { accountId, clientOrderId, symbol, side } = order;
    const names = { source: 'TEST', executionId: `${clientOrderId}:${type}`, accountId, clientOrderId };
    return system.venue.report({
      ...names,
      type,
      symbol,
      side,
      executedAt: new Date().toISOString(),
      ...more,
    });
  };
  const fill = (order: VenueCommand) => report(order, 'FILL', { quantity: order.quantity, price: '1.08' });
  const isTrue = async (condition: string) =>
    (await system.database.pool.query(`select where ${condition}`)).rowCount === 1;

  test("a waiting cancel and stop reach the venue within seconds, and a TWAP's next slice waits", async () => {
    const [{ venue }, client] = [system, await system.client()];
    const first = await system.start('order-worker');
    const group = (groupId: string, parts: object) =>
      client.request('POST', '/v1/order-groups', {
        groupId,
        symbol: SYMBOL,
        side: 'buy',
        quantity: '2000',
        ...parts,
      });
    await group('twap', { twap: { slices: 2, intervalSeconds: 600 } });
    await fill(await venue.awaitCommand('twap:slice:1', 'NEW_ORDER'));
    await group('bracket', {
      entry: { type: 'limit', limitPrice: '1.08', timeInForce: 'day' },
      stopLoss: { stopPrice: '1' },
    });
    const entry = await venue.awaitCommand('bracket:entry:1', 'NEW_ORDER');
    await client.submit(
      aBody({ clientOrderId: 'resting', type: 'limit', limitPrice: '1', quantity: '1000' }),
    );
    await report(await venue.awaitCommand('resting', 'NEW_ORDER'), 'NEW');
    await report(entry, 'NEW');
    await waitFor('both acknowledgements', () =>
      isTrue(`(select count(*) from orders where status = 'NEW') = 2`),
    );
    await first.stop();

    const cutOff = await system.start('order-worker', { KAFKA_BROKERS: `127.0.0.1:${await freeTestPort()}` });
    await fill(entry);
    await waitFor('a failed try of the stop', () =>
      isTrue(
        "exists (select from venue_commands where lane = 'plans' and tries > 1 and publish_at is not null)",
      ),
    );
    await client.request('POST', '/v1/orders/resting/cancel');
    await cutOff.stop();
    setClock('-3600');
    await waitFor('both to be an hour ahead', () =>
      isTrue(`exists (select from venue_commands where lane = 'cancels' and publish_at > now() + interval '59 min')
              and exists (select from venue_commands where lane = 'plans' and publish_at > now() + interval '59 min')`),
    );
    const received = () => [
      venue.commands('resting').includes('CANCEL'),
      venue.commands('bracket:sl:1').length > 0,
    ];
    expect(received()).toEqual([false, false]);

    await system.start('order-worker');
    await waitFor('the cancel and the stop', () => received().every(Boolean), WITHIN_MS);
    await sleep(SETTLE_MS);
    const stops = venue.distinctCommands('bracket:sl:1').filter((command) => command === 'NEW_ORDER');
    expect([stops.length, venue.commands('twap:slice:2')]).toEqual([1, []]);
    expect(await isTrue(`exists (select from group_wakes where group_id = 'twap' and cause = 'slice')`)).toBe(
      true,
    );
  });
});
