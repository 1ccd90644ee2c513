import { silentLogger } from '../../src/platform/logger';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { QuoteRecorder } from '../../src/services/tasks/quote-recorder';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder } from '../support/orders';
import { purge } from '../retention/purging';
import { aClosedVerdict, aVerdict, FakeQuotes } from '../support/quote-source';

const MINUTE_MS = 60_000;

describe('the recorder of quotes', () => {
  let startMs: number;
  const at = (second: number): number => startMs + second * 1_000;
  const timeOf = (second: number): string => new Date(at(second)).toISOString().replace('Z', '000Z');
  const quotes = new FakeQuotes(aVerdict('EURUSD'), aVerdict('GBPUSD', { bid: 1.27, ask: 1.28 }));
  let api: HttpApi;
  let observer: HttpClient;
  beforeAll(async () => {
    const now = Date.now();
    startMs = now - (now % MINUTE_MS) - 10 * MINUTE_MS;
    api = await startHttpApi();
    observer = await api.client('ana', 'observer');
    await anAcceptedOrder(api.pool, { symbol: 'XAUUSD' });
    const gate = await startGateServer({ host: '127.0.0.1', port: 0 }, quotes, silentLogger());
    const recorder = new QuoteRecorder(api.pool, `http://127.0.0.1:${gate.port}`);
    await recorder.record(at(0));
    quotes.set(aClosedVerdict('EURUSD', 'STALE_QUOTE', 'stale quote: 1240 ms'));
    for (const second of [58, 59, 61]) await recorder.record(at(second));
    quotes.set(aVerdict('EURUSD', { bid: 1.09, ask: 1.1 }));
    for (const second of [62, 118]) await recorder.record(at(second));
    await gate.close();
    for (const second of [119, 120, 121, 180]) await recorder.record(at(second));
    // Another order-worker records the same minutes.
    await new QuoteRecorder(api.pool, `http://127.0.0.1:${gate.port}`).record(at(0));
  });
  afterAll(() => api.stop());

  test('stores a row for each minute and symbol, of quoted and of traded ones', async () => {
    const { rows } = await api.pool.query(
      'select symbol, count(*)::integer from quote_minutes group by 1 order by 1',
    );
    expect(rows).toEqual(['EURUSD', 'GBPUSD', 'XAUUSD'].map((symbol) => ({ symbol, count: 3 })));
    const { json } = await observer.get('/v1/operator/quotes/minutes?symbol=EURUSD');
    const [first, second, third] = json['minutes'] as readonly unknown[];
    expect(first).toEqual({
      minute: timeOf(0),
      ...{ bid: '1.0845', ask: '1.0847', lowestBid: '1.0845', highestAsk: '1.0847' },
    });
    expect([second, third]).toMatchObject([{ bid: '1.09' }, { bid: null, ask: null }]);
  });

  test('tells when the gate was closed, in one piece, and when it did not answer', async () => {
    const closures = async (query: string) =>
      (await observer.get(`/v1/operator/quotes/closures${query}`)).json['closures'];
    expect(await closures('?symbol=EURUSD')).toEqual([
      { symbol: 'EURUSD', code: 'GATE_UNAVAILABLE', from: timeOf(119), to: timeOf(126) },
      { symbol: 'EURUSD', code: 'STALE_QUOTE', from: timeOf(58), to: timeOf(62) },
    ]);
    expect(await closures('')).toContainEqual(
      expect.objectContaining({ symbol: 'XAUUSD', code: 'NO_QUOTE' }),
    );
  });

  test('shows a month in few steps, and refuses more', async () => {
    // The period ends when the request arrives, so it may be some minutes longer.
    const monthAgo = new Date(Date.now() - (29 * 1_440 - 10) * MINUTE_MS).toISOString();
    const { json } = await observer.get(`/v1/operator/quotes/minutes?symbol=EURUSD&from=${monthAgo}`);
    expect(json).toMatchObject({ stepMinutes: 58 });
    expect((json['minutes'] as readonly unknown[]).length).toBeLessThanOrEqual(2);
    for (const query of ['minutes?symbol=EURUSD&from=2020-01-01T00:00:00Z', `closures?from=${monthAgo}`]) {
      expect((await observer.get(`/v1/operator/quotes/${query}`)).json).toMatchObject({
        code: 'INVALID_REQUEST',
        errors: [{ field: 'from' }],
      });
    }
  });

  test('leaves its rows to the cleanup after 30 days', async () => {
    await api.pool.query(`
      insert into quote_minutes (symbol, minute)
      select 'OLD', now() - days * interval '1 day' from unnest(array[29, 31, 32]) as days`);
    expect((await purge(api.pool)).quote_minutes).toMatchObject({ rows: 2, done: true });
  });
});
