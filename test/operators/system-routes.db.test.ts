import { createServer } from 'node:http';
import { beginRecovery, lockRecovery } from '../../src/db/books';
import { endRecovery } from '../../src/db/recovery/forgotten-events';
import { serve } from '../../src/platform/http-server';
import { createMetrics } from '../../src/platform/metrics';
import { readFixSessions } from '../../src/services/shared/fix-sessions';
import { RecoveryLog } from '../../src/recovery/recovery';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';

describe('operators see', () => {
  let adapters: readonly string[] = [];
  let api: HttpApi;
  let ops: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi({ readFixSessions: () => readFixSessions(adapters) });
    ops = await api.client('ops', 'operator');
  });
  afterAll(async () => {
    await api.stop();
  });
  const get = async (path: string) => (await ops.get(`/v1/operator/${path}`)).json;

  test('that a recovery is needed, how far it is, and what it has left, until somebody has done that', async () => {
    const { pool } = api;
    expect(await get('recovery')).toEqual({
      isNeeded: false,
      isRunning: false,
      latest: null,
      lostActions: [],
    });
    await beginRecovery(pool);
    expect(await get('recovery')).toMatchObject({ isNeeded: true, isRunning: false });

    const connection = await pool.connect();
    await lockRecovery(connection);
    const said: string[] = [];
    const log = await RecoveryLog.begin({ pool, say: (line) => void said.push(line) });
    for (const line of ['orders restored: 3 so far', 'orders restored: 4']) log.say(line);
    expect(said).toHaveLength(2);
    await log.end(['do this again']);
    const progress = ['orders restored: 4'];
    expect(await get('recovery')).toMatchObject({
      ...{ isNeeded: true, isRunning: true },
      latest: { progress, left: ['do this again'], isSeen: false },
    });
    connection.release(true);
    await endRecovery(pool, 0, 0);
    const { checks } = (await get('overview')) as { checks: unknown[] };
    expect(checks).toContainEqual({
      name: 'recovery',
      isGood: false,
      detail: 'unfinished: it has left 1 task for a person',
    });
    const options = { headers: { 'content-type': 'application/json' }, body: '{"reason":"done"}' };
    const seen = await ops.call('POST', '/v1/operator/recovery/seen', options);
    expect(seen.json).toMatchObject({ isNeeded: false, latest: { isSeen: true } });
    expect(await get('log?limit=1')).toMatchObject({
      entries: [{ action: 'finish recovery', reason: 'done' }],
    });
  });

  test('the state of each FIX session, and which adapter does not answer', async () => {
    const metrics = createMetrics();
    const source = 'LMAX';
    metrics.fixLineUp.set({ source }, 1);
    metrics.fixHalted.set({ source }, 0);
    metrics.fixLogons.set({ source }, 2);
    metrics.fixLastMessageTimestamp.set({ source }, 1_773_480_413.589);
    metrics.fixNextNumber.set({ source, direction: 'incoming' }, 4_711);
    metrics.fixNextNumber.set({ source, direction: 'outgoing' }, 12);
    metrics.venueOutgoingExecutions.set({ source }, 3);
    const admin = createServer((_request, response) => {
      void metrics.registry.metrics().then((text) => response.end(text));
    });
    const { port, close } = await serve(admin, { host: '127.0.0.1', port: 0 });
    adapters = [`http://127.0.0.1:${port}`];
    const session = {
      ...{ adapter: adapters[0], state: 'up', source, logons: 2, lastMessageAt: '2026-03-14T09:26:53.589Z' },
      ...{ nextNumberToReceive: 4_711, nextNumberToSend: 12, executionsWaiting: 3, reportsSetAside: null },
    };
    expect(await get('fix-sessions')).toEqual({ sessions: [session] });
    metrics.fixHalted.set({ source }, 1);
    expect(await get('fix-sessions')).toMatchObject({ sessions: [{ state: 'numbers_lost' }] });
    await close();
    expect(await get('fix-sessions')).toMatchObject({ sessions: [{ state: 'no_answer', source: null }] });
  });
});
