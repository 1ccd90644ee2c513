// runs: every-landing
import { setPair } from '../../src/db/valuation/currency-pairs';
import { requirePrice, setPrice } from '../../src/db/valuation/operator-prices';
import { listAccounts, nameAccount } from '../../src/db/operators/accounts';
import { createApiKey } from '../../src/db/operators/api-keys';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, PROFIT } from '../money/funded-account';
import { confirmAll, lose, pool, waiting } from '../recovery/stores';
import { TESTER } from '../support/author';
import { SAMPLING } from './market';

const reason = 'a test';

test("a restore brings back a pair at once if it has the instrument, and an operator's last price waits", async () => {
  const add = (baseCurrency: string, ...symbols: string[]) =>
    importInstruments(
      pool,
      symbols.map((symbol) => anInstrument(symbol, { ...PROFIT, baseCurrency })),
      TESTER,
    );
  const read = async () => [
    ...(
      await pool.query({ text: 'select symbol from currency_pairs order by 1', rowMode: 'array' })
    ).rows.flat<unknown[][]>(),
    (await requirePrice(pool, '6B')).price,
  ];
  await add('GBP', '6B', 'GBPUSD');
  await add('EUR', '6E');
  await lose(async () => {
    await add('EUR', 'EURUSD');
    for (const symbol of ['GBPUSD', 'EURUSD']) await setPair(pool, { symbol, reason }, 'ann');
    for (const price of ['12.5', '1.25'])
      await setPrice(pool, { symbol: '6B', price, reason }, 'ann', SAMPLING);
  });
  expect(await read()).toEqual(['6E', 'GBPUSD', null]);
  expect(await waiting()).toEqual([
    'import instruments EURUSD',
    'set converting instrument EURUSD',
    'set price 6B 1.25',
  ]);
  await confirmAll();
  expect(await read()).toEqual(['EURUSD', 'GBPUSD', '1.25']);
});

test('a restore brings back a pair that has replaced a future', async () => {
  const add = (symbol: string, multiplier: string) =>
    importInstruments(pool, [anInstrument(symbol, { ...PROFIT, baseCurrency: 'AUD', multiplier })], TESTER);
  await add('6A', '100000');
  await lose(async () => {
    await add('AUDUSD', '1');
  });
  await confirmAll();
  const { rows } = await pool.query(`select symbol from currency_pairs where base_currency = 'AUD'`);
  expect(rows).toEqual([{ symbol: 'AUDUSD' }]);
});

test('a restore brings back the last display name at once, also of an account that it has lost', async () => {
  const name = (accountId: string, displayName: string | null) =>
    nameAccount(pool, { accountId, displayName }, TESTER);
  await createApiKey(pool, 'ash');
  await name('ash', 'Ash Ltd');
  await lose(async () => {
    await createApiKey(pool, 'birch');
    await name('ash', null);
    for (const displayName of ['Brich Ltd', 'Birch Ltd']) await name('birch', displayName);
  });
  const accounts = await listAccounts(pool, { accountIds: ['ash', 'birch'] });
  expect(accounts.map(({ displayName }) => displayName)).toEqual([undefined, 'Birch Ltd']);
  expect(await waiting()).toEqual([]);
});
