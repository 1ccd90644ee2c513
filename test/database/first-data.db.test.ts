import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadStandaloneConfig } from '../../src/config/config';
import { hasMarginAccounts } from '../../src/db/valuation/change-checks';
import { marginOrderText } from '../../src/dev/start';
import { packageRoot } from '../../src/platform/package-root';
import { storeOrder } from '../../src/db/orders/accept-order';
import { aVerdict } from '../support/quote-source';
import { changeTradingRule, listTradingRules } from '../../src/db/trading/trading-rules';
import type { AdjustmentRequest } from '../../src/contracts/adjustments';
import { findFunds } from '../../src/db/money/balances';
import { listSchedules } from '../../src/db/money/commission-schedules';
import { findKeyHolder, issueApiKey, listApiKeys } from '../../src/db/operators/api-keys';
import { findDefaultPlan, setDefaultPlan } from '../../src/db/plans/default-plan';
import { inTransaction } from '../../src/db/transaction';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import {
  importInstruments,
  listInstrumentsWithTerms,
  listUnlistedSymbols,
} from '../../src/db/trading/instruments';
import {
  chooseFirstDefault,
  enterFirstData,
  enterSamples,
  isNewDatabase,
  samplePrices,
} from '../../src/dev/first-data';
import { anInstrument, FULL } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anOrder, startHttpApi, type HttpApi } from '../support/http-api';
import { anAcceptedOrder, anOrderCommand } from '../support/orders';
import { createBootstrappedDatabase } from '../support/test-database';
import { giveUncheckedTerms } from '../support/unchecked';

let api: HttpApi;
beforeEach(async () => {
  api = await startHttpApi({}, await createBootstrappedDatabase());
});
afterEach(() => api.stop());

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

test('the accounts of an earlier local system go on trading, but a chosen default stays', async () => {
  const { pool } = api;
  const client = await api.client('maple');
  expect((await client.submit(anOrder())).json).toMatchObject({ code: 'REDUCE_ONLY' });
  await inTransaction(pool, chooseFirstDefault);
  expect(await findDefaultPlan(pool)).toBe('unchecked');
  expect(await client.submit(anOrder())).toMatchObject({ status: 201 });
  await setDefaultPlan(pool, { plan: null, reason: 'a test' }, 'ann');
  await inTransaction(pool, chooseFirstDefault);
  expect(await findDefaultPlan(pool)).toBeNull();
});

describe('the samples of Compose', () => {
  const market = loadStandaloneConfig({ SIMULATED_FEED_PRICES: 'EURUSD=1.0845' });

  test('are entered once, with a key for the funded account and one for the console', async () => {
    const { pool } = api;
    const keys = await enterSamples(pool, market);
    expect(await enterSamples(pool, market)).toBeUndefined();
    expect(await findKeyHolder(pool, keys!.apiKey)).toMatchObject({ accountId: 'demo', scope: 'trade' });
    expect(await findKeyHolder(pool, keys!.operatorKey)).toMatchObject({ scope: 'operator' });
    expect(await listApiKeys(pool)).toHaveLength(2);
    expect((await findFunds(pool, 'demo', 'USD')).balance).toBe('1000000');
  });

  test('have a margin account that can afford the printed order, but not twice', async () => {
    const { pool } = api;
    expect(readFileSync(join(packageRoot(), 'docker-compose.yml'), 'utf8')).toContain(samplePrices());
    const keys = await enterSamples(pool, loadStandaloneConfig({ SIMULATED_FEED_PRICES: samplePrices() }));
    const { accountId } = (await findKeyHolder(pool, keys!.marginKey!))!;
    expect((await listTradingRules(pool)).at(-1)).toMatchObject({ accountId, margin: 'USD', closeOut: true });
    expect(await listSchedules(pool)).toMatchObject([{ accountId, percent: '0.01' }]);
    await pool.query(`insert into margin_prices values ('GOLD.CFD', 2400, now(), now() + '1 h')`);
    const printed = JSON.parse(/-d '(.*)'/.exec(marginOrderText('', keys!.marginKey))![1]!) as object;
    const evidence = aVerdict('GOLD.CFD', { bid: 2_400, ask: 2_400 });
    const submit = async (clientOrderId: string) =>
      (await storeOrder(pool, anOrderCommand({ ...printed, accountId, clientOrderId }), { evidence })).answer
        ?.body;
    expect(await submit('first')).toContain('PENDING_NEW');
    expect(await submit('second')).toContain('INSUFFICIENT_FUNDS');
    // A file with a bad rate can still be imported.
    expect(await hasMarginAccounts(pool)).toBe(false);
  });

  test('have a plan with swaps, which binds no sample account', async () => {
    const { pool } = api;
    await enterSamples(pool, loadStandaloneConfig({ SIMULATED_FEED_PRICES: samplePrices() }));
    const { rows } = await pool.query(
      'select plan, symbol, settlement from swap_rates join instrument_terms using (symbol)',
    );
    expect(rows).toEqual([{ plan: 'retail', symbol: 'EURUSD.CFD', settlement: 'profit' }]);
    expect(await listTradingRules(pool)).toMatchObject([{}, { plan: 'unchecked' }, { plan: 'retail' }]);
    const { notes } = await issueApiKey(pool, { accountId: 'maple', scope: 'trade' }, TESTER);
    expect(notes).toEqual(['maple has joined the default plan unchecked']);
    await anAcceptedOrder(pool, { accountId: 'maple' });
    for (const accountId of ['demo', 'demo-margin'])
      expect(
        await changeTradingRule(
          pool,
          { accountId, margin: 'EUR', allowCloseOut: true, reason: 'a test' },
          'ann',
        ),
      ).not.toHaveProperty('plan');
  });

  test('are entered once by simultaneous commands', async () => {
    const { pool } = api;
    const results = await Promise.all(Array.from({ length: 4 }, () => enterSamples(pool, market)));
    expect(results.filter((keys) => keys !== undefined)).toHaveLength(1);
    expect(await listApiKeys(pool)).toHaveLength(2);
  });

  test('stay out of an installation that has an order, even without a key', async () => {
    const { pool } = api;
    await giveUncheckedTerms(pool, 'acme');
    await anAcceptedOrder(pool, { accountId: 'acme' });
    expect(await enterSamples(pool, market)).toBeUndefined();
    expect([await listApiKeys(pool), await listInstrumentsWithTerms(pool)]).toEqual([[], []]);
  });

  test.each([
    ['has run before its server restarted', `checked_database = 'an earlier one'`],
    ['waits for a recovery', `recovery_from = 'epoch'`],
  ])('stay out of an empty installation that %s, because it takes no deposit', async (_, state) => {
    const { pool } = api;
    await pool.query(`update event_publication set ${state}`);
    expect(await enterSamples(pool, market)).toBeUndefined();
    expect([await listApiKeys(pool), await listInstrumentsWithTerms(pool)]).toEqual([[], []]);
  });
});

describe('the sample instruments', () => {
  async function setup() {
    const { pool } = api;
    const client = await api.client('demo');
    await enterFirstData(pool, { SIMULATED_FEED_PRICES: { EURUSD: 1.0845, USDJPY: 149.5 } }, 'demo');
    const book = async (terms: Pick<AdjustmentRequest, 'kind' | 'symbol'> & Partial<AdjustmentRequest>) => {
      const id = `${terms.kind}-${terms.symbol}`;
      await proposeAdjustment(pool, { id, accountId: 'demo', reason: 'a test', ...terms }, 'ann');
      await decideAdjustment(pool, { id, isBooked: true, reason: 'checked', by: 'bob' });
    };
    await book({ kind: 'OPENING_BALANCE', symbol: 'USDJPY', quantity: '10', price: '150' });
    const oddTerms = [
      { quantity: '0.33333' },
      { quantity: '0.00001' },
      { limitPrice: '1.000001' },
      { limitPrice: '1.21', stopPrice: '1.200001' },
      { symbol: 'OWN' },
    ];
    const submitOddOrders = () =>
      Promise.all(oddTerms.map(async (terms) => (await client.submit(anOrder(terms))).status));
    const rename = (symbol: string, newSymbol: string) => book({ kind: 'RENAMING', symbol, newSymbol });
    return { pool, submitOddOrders, rename };
  }

  test('refuse no quantity, price or symbol', async () => {
    const { pool, submitOddOrders } = await setup();
    expect(await submitOddOrders()).toEqual([201, 201, 201, 201, 201]);
    expect(await listUnlistedSymbols(pool)).toEqual([]);
  });

  test('pass their terms on to the new symbol of a renaming, also twice, and to one of the other samples', async () => {
    const { pool, rename } = await setup();
    await rename('USDJPY', 'YEN');
    await rename('YEN', 'JPY');
    await rename('JPY', 'EURUSD');
    const { rows } = await pool.query('select symbol, settled from positions where quantity = 10');
    expect(rows).toMatchObject([{ symbol: 'EURUSD', settled: { terms: { quoteCurrency: 'JPY' } } }]);
  });

  test('give way to an instrument with other currencies, also after a trade', async () => {
    const { pool } = await setup();
    await importInstruments(
      pool,
      [anInstrument('USDJPY', { baseCurrency: 'USD', quoteCurrency: 'YEN' })],
      TESTER,
    );
    expect(await listInstrumentsWithTerms(pool, { symbol: 'USDJPY' })).toMatchObject([
      { quoteCurrency: 'YEN' },
    ]);
  });

  test("leave a user's own instruments and terms as strict as ever", async () => {
    const { pool, submitOddOrders, rename } = await setup();
    const steps = { lotSize: '1', tickSize: '0.01', maxQuantity: '1000', stopOrders: 'stop_limit' };
    await importInstruments(pool, [anInstrument('EURUSD', steps), anInstrument('USDJPY', FULL)], TESTER);
    expect(await submitOddOrders()).toEqual([409, 409, 409, 409, 409]);
    await expect(rename('USDJPY', 'YEN')).rejects.toThrow('import YEN with the multiplier');
    const doubled = anInstrument('USDJPY', { ...FULL, multiplier: '2' });
    await expect(importInstruments(pool, [doubled], TESTER)).rejects.toThrow('--restate');
  });
});
