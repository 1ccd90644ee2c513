import { setPair } from '../../src/db/margin/currency-pairs';
import { requirePrice, setPrice } from '../../src/db/margin/operator-prices';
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
