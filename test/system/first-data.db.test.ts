import { findFunds } from '../../src/db/money/balances';
import { listInstrumentsWithTerms } from '../../src/db/trading/instruments';
import { enterFirstData, isNewDatabase } from '../../src/dev/first-data';
import { anOrder, startHttpApi, type HttpApi } from '../support/http-api';

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
});
afterAll(() => api.stop());

test('a new local system has instruments with terms, takes stop orders, and has a funded account', async () => {
  const { pool } = api;
  expect(await isNewDatabase(pool)).toBe(true);
  const client = await api.client('demo');
  expect(await isNewDatabase(pool)).toBe(false);
  await enterFirstData(
    pool,
    { SIMULATED_FEED_PRICES: { ACME: 100, BTCUSDT: 60_000, EURUSD: 1.0845, USDJPY: 149.5 } },
    'demo',
  );
  expect(await listInstrumentsWithTerms(pool)).toMatchObject([
    { quoteCurrency: 'USD', settlement: 'full' },
    { baseCurrency: 'BTC', quoteCurrency: 'USDT', tickSize: '0.01' },
    { baseCurrency: 'EUR', settlement: 'spot', tickSize: '0.00001', moneyDecimals: 2 },
    { quoteCurrency: 'JPY', tickSize: '0.001', moneyDecimals: 0 },
  ]);
  for (const currency of ['USD', 'USDT', 'JPY'])
    expect((await findFunds(pool, 'demo', currency)).balance).toBe('1000000');
  for (const terms of [{ type: 'market', limitPrice: undefined }, { limitPrice: '1.21' }])
    expect(await client.submit(anOrder({ ...terms, stopPrice: '1.2' }))).toMatchObject({ status: 201 });
});
