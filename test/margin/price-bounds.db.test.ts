import { findEarlierPrices, inheritPrices } from '../../src/db/valuation/inherited-prices';
import { setPrice } from '../../src/db/valuation/operator-prices';
import { SAMPLING, type MarginAccount } from './market';
import { market } from './watched-market';

/** The prices that bound an account's equity beside the present one. */

async function equity(account: MarginAccount, valued: 'best' | 'strict'): Promise<string | undefined> {
  return (
    await account.list(`select trim_scale(equity) from value_account($1, false, null, '${valued}')`)
  )[0];
}

test.each(['200000', '-200000'])('the strict case values %s at the worse end of the band', async (held) => {
  const account = await market.account('10000');
  await account.trade('EURUSD', held, '1.1');
  await market.hold({ EURUSD: '1.09/1.11' });
  expect(await equity(account, 'strict')).toBe('8000');
});

test("the best case believes an account's own fill until the next readings", async () => {
  const account = await market.account('10000');
  await account.trade('EURUSD', '200000', '1.13');
  expect(await equity(account, 'best')).toBe('10000');
  await market.hold();
  expect(await equity(account, 'best')).toBe('4000');
});

describe('a symbol that is quoted at 1.1', () => {
  const earlier = () => findEarlierPrices(market.pool, 'EURUSD');
  const version = async () =>
    (
      await market.pool.query<{ xmin: string }>(
        `select xmin::text from margin_prices where symbol = 'EURUSD'`,
      )
    ).rows;

  test.each([
    { low: '1', high: '1.1' },
    { low: '1.1', high: '1.2' },
  ])('inherits the prices %j, and writes them only once', async (range) => {
    await inheritPrices(market.pool, 'EURUSD', range);
    expect(await earlier()).toEqual(range);
    const written = await version();
    await inheritPrices(market.pool, 'EURUSD', range);
    expect(await version()).toEqual(written);
  });

  test("inherits nothing while it has an operator's price", async () => {
    await market.hold({ EURUSD: null });
    await setPrice(market.pool, { symbol: 'EURUSD', price: '1.1', reason: 'a test' }, 'ann', SAMPLING);
    await inheritPrices(market.pool, 'EURUSD', { low: '1', high: '1.2' });
    expect(await earlier()).toEqual({ low: '1.1', high: '1.1' });
  });
});
