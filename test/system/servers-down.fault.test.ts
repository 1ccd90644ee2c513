import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Tekil } from '../../src/client/tekil';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { importSamples } from '../../src/db/trading/instruments';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { startTemporal, type TemporalServer } from '../../src/dev/temporal';
import { decimal, decimalText } from '../../src/domain/decimal';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anEvent } from '../support/execution-events';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

describe('while a server is down', () => {
  let dataDir: string;
  let postgres: PostgresServer;
  let temporal: TemporalServer;
  let system: TestSystem;
  let api: ServiceProcess;
  let bridge: ServiceProcess;
  let client: ApiClient;

  beforeAll(async () => {
    // Separate servers, because other tests need theirs.
    dataDir = mkdtempSync(join(tmpdir(), 'tekil-fault-'));
    [postgres, temporal] = await Promise.all([
      startPostgres({ dataDir, durable: false }),
      startTemporal({ dataDir, ui: false }),
    ]);
    process.env['DATABASE_URL'] = postgres.url;
    process.env['TEMPORAL_ADDRESS'] = temporal.address;
    // Shorter than the defaults, so that an unavailable server is noticed sooner.
    const env = { FILL_BRIDGE_MAX_BACKOFF_MS: '500', TEMPORAL_RPC_TIMEOUT_MS: '1000' };
    system = await startSystem({ services: [], env });
    [api, bridge, client] = await Promise.all([
      system.start('order-api'),
      system.start('fill-bridge'),
      system.client(),
      system.start('quote-health').then(() => system.awaitGate('open')),
    ]);
  });
  afterAll(async () => {
    await system.stop();
    await Promise.all([postgres.stop(), temporal.stop()]);
    rmSync(dataDir, { recursive: true, force: true });
  });

  const submitUntilAccepted = (body: Record<string, unknown>) =>
    waitFor('the order to be accepted', async () => {
      const answer = await client.submit(body);
      return answer.status === 201 && answer;
    });

  const awaitFilled = (clientOrderId: string) =>
    waitFor('the order to be filled', async () => {
      const { json } = await client.request('GET', `/v1/orders/${clientOrderId}`);
      return json['status'] === 'FILLED';
    });

  const readPosition = async (): Promise<string> =>
    String((await client.request('GET', '/v1/positions/EURUSD')).json['quantity']);

  const reportFill = (clientOrderId: string, quantity: string): Promise<void> => {
    const { accountId } = client;
    const fill = { accountId, clientOrderId, executionId: `${clientOrderId}-1`, quantity };
    return system.venue.report(anEvent(fill));
  };

  const awaitCheck = async (check: string, value: 0 | 1): Promise<void> => {
    for (const service of [api, bridge])
      await waitFor(
        `the check ${check}`,
        async () => (await service.metric('tekil_check_failing', { check })) === value,
      );
  };

  const expectBothRunning = async (): Promise<void> => {
    for (const { adminPort } of [api, bridge]) {
      expect((await fetch(`http://127.0.0.1:${adminPort}/healthz`)).status).toBe(200);
    }
  };

  test('without Temporal, retries get the stored answer, new orders and groups get 503, and fills wait', async () => {
    const known = aBody({ quantity: '3' });
    const first = await submitUntilAccepted(known);
    await system.venue.awaitCommand(known.clientOrderId, 'NEW_ORDER');
    await temporal.kill();

    expect(await client.submit(known)).toMatchObject({ status: 201, body: first.body, replayed: true });
    expect(await client.submit({ ...known, quantity: '4' })).toMatchObject({ status: 422 });
    const fresh = aBody();
    const refused = await client.submit(fresh);
    expect(refused.json).toMatchObject({ status: 503, code: 'TEMPORAL_UNAVAILABLE' });
    expect(refused.headers.get('retry-after')).toBe('1');
    const twap = {
      groupId: 't',
      symbol: 'EURUSD',
      side: 'buy',
      quantity: '10',
      twap: { slices: 2, intervalSeconds: 60 },
    };
    expect((await client.request('POST', '/v1/order-groups', twap)).json).toMatchObject({
      status: 503,
      code: 'TEMPORAL_UNAVAILABLE',
    });
    expect((await client.request('GET', '/v1/order-groups/t')).status).toBe(404);
    await reportFill(known.clientOrderId, '3');
    await waitFor(
      'fill-bridge to retry',
      async () => (await bridge.metric('tekil_fill_bridge_retries_total')) > 0,
    );
    await awaitCheck('temporal', 1);

    temporal = await startTemporal({ dataDir, ui: false, port: temporal.port });
    await awaitFilled(known.clientOrderId);
    expect((await submitUntilAccepted(fresh)).json['clientOrderId']).toBe(fresh.clientOrderId);
    expect(await readPosition()).toBe('3');
    await awaitCheck('temporal', 0);
    await expectBothRunning();
  });

  test('while Temporal or fill-bridge is frozen, a close gets 503 and leaves the stop', async () => {
    const { venue, database } = system;
    const holder = await system.client();
    const { accountId, apiKey } = holder;
    const tekil = new Tekil({ url: system.apiUrl, apiKey, timeoutMs: 120_000 });
    const answer = async (
      clientOrderId: string,
      command: 'NEW_ORDER' | 'CANCEL',
      report: Pick<ExecutionEvent, 'type'> & Partial<ExecutionEvent>,
    ) => {
      const { symbol, side } = await venue.awaitCommand(clientOrderId, command);
      const identity = {
        source: 'TEST',
        executionId: `${clientOrderId}-${command}`,
        accountId,
        clientOrderId,
      };
      await venue.report({ ...identity, symbol, side, executedAt: new Date().toISOString(), ...report });
    };
    const awaitRow = (rows: string) =>
      waitFor(rows, async () => (await database.pool.query(`select from ${rows}`)).rowCount === 1);
    const fill = { type: 'FILL', quantity: '10', price: '1.1' } as const;
    await importSamples(database.pool, [anInstrument('EURUSD', { stopOrders: 'stop' })], TESTER);
    await tekil.submitGroup({
      ...{ groupId: 'g', symbol: 'EURUSD', side: 'buy', quantity: '10' },
      ...{ entry: { type: 'market', timeInForce: 'day' }, stopLoss: { stopPrice: '0.5' } },
    });
    await answer('g:entry:1', 'NEW_ORDER', fill);
    await answer('g:sl:1', 'NEW_ORDER', { type: 'NEW' });
    await awaitRow(`orders where client_order_id = 'g:sl:1' and status = 'NEW'`);
    await awaitRow('booking_heartbeats');
    const close = () => holder.request('POST', '/v1/positions/EURUSD/close', { closeId: 'c' });

    process.kill(temporal.pid!, 'SIGSTOP');
    try {
      expect((await close()).status).toBe(503);
      await awaitRow(`booking_heartbeats where beat_at < now() - interval '5 s'`);
      bridge.freeze();
    } finally {
      process.kill(temporal.pid!, 'SIGCONT');
    }
    const refused = await close().finally(() => {
      bridge.thaw();
    });
    expect([refused.json['code'], venue.commands('g:sl:1').includes('CANCEL')]).toEqual([
      'OVERLOADED',
      false,
    ]);

    const closing = tekil.closePosition('EURUSD', { closeId: 'c' });
    await answer('g:sl:1', 'CANCEL', { type: 'CANCELLED', cumulativeQuantity: '0' });
    await answer('close:c:1', 'NEW_ORDER', fill);
    expect((await closing).close?.status).toBe('DONE');
  });

  test('without PostgreSQL, all orders get 503, and fills wait', async () => {
    const known = aBody({ quantity: '2' });
    const first = await submitUntilAccepted(known);
    await system.venue.awaitCommand(known.clientOrderId, 'NEW_ORDER');
    const before = await readPosition();
    await postgres.kill();

    const fresh = aBody();
    for (const body of [known, fresh]) {
      const refused = await client.submit(body);
      expect(refused.json).toMatchObject({ status: 503, code: 'DATABASE_UNAVAILABLE' });
      expect(refused.headers.get('retry-after')).toBe('1');
    }
    await reportFill(known.clientOrderId, '2');
    await awaitCheck('database', 1);

    postgres = await startPostgres({ dataDir, durable: false, port: postgres.port });
    await awaitFilled(known.clientOrderId);
    expect(await client.submit(known)).toMatchObject({ status: 201, body: first.body, replayed: true });
    await submitUntilAccepted(fresh);
    expect(decimalText(decimal(await readPosition()).minus(before))).toBe('2');
    await expectBothRunning();
  });
});
