import type { Market } from '../../src/domain/safety/market';
import { silentLogger } from '../../src/platform/logger';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { checkQuotes } from '../../src/services/shared/gate-board';
import { aClosedVerdict, aVerdict, FakeQuotes } from '../support/quote-source';

test('the check of the system finds a closed symbol on any page of the gate, unless its market is closed', async () => {
  const quotes = new FakeQuotes(...Array.from({ length: 500 }, (_, index) => aVerdict(`S${1_001 + index}`)));
  const server = await startGateServer({ host: '127.0.0.1', port: 0 }, quotes, silentLogger());
  const config = { QUOTE_GATE_URL: `http://127.0.0.1:${server.port}` };
  try {
    const check = (...markets: Market[]) => checkQuotes(config, () => Promise.resolve(markets));
    expect(await check()).toEqual({
      state: 'ok',
      detail: 'open for 500 symbols',
      headline: 'Quotes 500 of 500',
    });
    const unquoted = await check({ symbol: 'NEW', isOpen: true }, { symbol: 'LATER', isOpen: false });
    expect(unquoted).toMatchObject({ state: 'pending', headline: 'Quotes 500 of 501' });
    quotes.quotes.set('S1300', aClosedVerdict('S1300', 'NO_QUOTE', 'no quote'));
    const failure = { state: 'FAILED', detail: 'closed for S1300 (no quote)', headline: 'Quotes 499 of 500' };
    expect(await check()).toEqual(failure);
    expect(await check({ symbol: 'S1300', isOpen: true })).toEqual(failure);
    const resting = { symbol: 'S1300', isOpen: false };
    expect(await check(resting)).toEqual({
      state: 'ok',
      detail: 'open for 499 symbols',
      headline: 'Quotes 499 of 499',
    });
  } finally {
    await server.close();
  }
});

test('a gate without quotes is a fault unless all markets are closed', async () => {
  const server = await startGateServer({ host: '127.0.0.1', port: 0 }, new FakeQuotes(), silentLogger());
  const stateOf = async (...open: boolean[]) => {
    const markets = open.map((isOpen, index) => ({ symbol: `S${index}`, isOpen }));
    const config = { QUOTE_GATE_URL: `http://127.0.0.1:${server.port}` };
    return (await checkQuotes(config, () => Promise.resolve(markets))).state;
  };
  try {
    expect([await stateOf(), await stateOf(false, true), await stateOf(false, false)]).toEqual([
      'FAILED',
      'FAILED',
      'ok',
    ]);
  } finally {
    await server.close();
  }
});

test('the check names the process if no gate answers', async () => {
  const server = await startGateServer({ host: '127.0.0.1', port: 0 }, new FakeQuotes(), silentLogger());
  const config = { QUOTE_GATE_URL: `http://127.0.0.1:${server.port}` };
  await server.close();
  await expect(checkQuotes(config, () => Promise.resolve([]))).rejects.toThrow(
    '; start quote-health, or correct QUOTE_GATE_URL',
  );
});
