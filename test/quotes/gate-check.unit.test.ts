import { silentLogger } from '../../src/platform/logger';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { checkQuotes } from '../../src/services/shared/gate-board';
import { aClosedVerdict, aVerdict, FakeQuotes } from '../support/quote-source';

test('the check of the system finds a closed symbol on any page of the gate', async () => {
  const quotes = new FakeQuotes(...Array.from({ length: 500 }, (_, index) => aVerdict(`S${1_001 + index}`)));
  const server = await startGateServer({ host: '127.0.0.1', port: 0 }, quotes, silentLogger());
  const config = { QUOTE_GATE_URL: `http://127.0.0.1:${server.port}` };
  try {
    expect(await checkQuotes(config)).toEqual({ state: 'ok', detail: 'open for 500 symbols' });
    quotes.quotes.set('S1300', aClosedVerdict('S1300', 'NO_QUOTE', 'no quote'));
    expect(await checkQuotes(config)).toEqual({ state: 'FAILED', detail: 'closed for S1300 (no quote)' });
  } finally {
    await server.close();
  }
});
