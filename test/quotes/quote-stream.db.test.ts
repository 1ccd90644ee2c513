import { Tekil, type Schemas } from '../../src/client/tekil';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { QuoteStreams } from '../../src/http/trading/quote-streams';
import { createMetrics } from '../../src/platform/metrics';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { aVerdict } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

let api: HttpApi;
let http: HttpClient;
let tekil: Tekil;
let gate: (symbol: string) => GateVerdict | Promise<GateVerdict>;

async function quotesOf(symbols: readonly string[]) {
  const verdicts = await Promise.all(symbols.map(async (symbol) => gate(symbol)));
  return new Map(verdicts.map((verdict) => [verdict.symbol, verdict]));
}

beforeAll(async () => {
  api = await startHttpApi({ quoteStreams: new QuoteStreams(quotesOf, createMetrics()) });
  http = await api.client('acme', 'read');
  tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: http.key });
});
afterAll(() => api.stop());

test('a client follows prices through a closed gate, a silent gate and a silent server', async () => {
  gate = aVerdict;
  const stop = new AbortController();
  const shown = new Map<string, Schemas['Quote']>();
  const following = (async () => {
    for await (const quote of tekil.quotes(['BTC/USD', 'ES#1'], stop)) shown.set(quote.symbol, quote);
  })();
  const shows = (bid: string | null, code: string | null) =>
    waitFor(`${bid} and ${code}`, () => {
      expect([...shown.values()]).toMatchObject([
        { symbol: 'BTC/USD', bid, code },
        { symbol: 'ES#1', bid, code },
      ]);
      return true;
    });
  await shows('1.0845', null);
  gate = (symbol) => aVerdict(symbol, { verdict: 'closed', code: 'SUSPECT_QUOTE' });
  await shows(null, 'SUSPECT_QUOTE');
  gate = () => Promise.reject(new Error('no answer'));
  await shows(null, 'NO_QUOTE');
  const stale = shows(null, 'STALE_QUOTE');
  gate = (symbol) => stale.then(() => aVerdict(symbol, { bid: 1.08 }));
  await stale;
  await shows('1.08', null);
  stop.abort();
  await following;
});

test.each([[[]], [['EURUSD', '']], [['EUR USD']], [Array.from({ length: 101 }, (_, index) => `S${index}`)]])(
  'invalid symbols are refused, case %#',
  async (symbols) => {
    const follow = async () => {
      for await (const { bid } of tekil.quotes(symbols)) expect(bid).toBeNull();
    };
    await expect(follow()).rejects.toThrow('symbols must be 1 to 100 symbols separated by commas');
  },
);
