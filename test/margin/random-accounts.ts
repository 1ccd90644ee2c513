import * as fc from 'fast-check';
import { judgeLevels } from '../../src/db/margin/levels';
import { market, move, pool, rows } from './watched-market';

/** With any seed but 1, the price of ES is negative. */
export function testRandomAccounts(seed: number): void {
  describe(`with the random accounts of seed ${seed},`, () => {
    const START = { EURUSD: 1.1, GBPUSD: 1.25, USDJPY: 150, ES: seed === 1 ? 5_000 : -40, UK100: 8_000 };
    /** About 100,000 USD of each. */
    const LOTS = { EURUSD: 90_000, GBPUSD: 80_000, USDJPY: 100_000, ES: 2_000 / START.ES, UK100: 10 };
    const SYMBOLS = Object.keys(START) as (keyof typeof START)[];
    const STATES =
      'select account_id, level, is_unknown, is_negative, has_uncovered_orders from margin_levels order by 1';
    const DOUBTS = 'select account_id, doubt from margin_levels order by 1';
    let draws: number[];
    const random = () => draws.pop()! / 1e6;
    beforeEach(async () => {
      draws = await fc.sample(fc.noBias(fc.nat(999_999)), { seed, numRuns: 10_000 });
      await market.hold({ ES: String(START.ES) });
    });

    const quoteAt = (mid: number) => {
      const half = Math.abs(mid) * (random() < 0.3 ? 0.03 : 0);
      return `${(mid - half).toFixed(9)}/${(mid + half).toFixed(9)}`;
    };

    async function anAccount() {
      const account = await market.account('100000', random() < 0.3 ? { marginPrice: 'higher' } : {});
      if (random() < 0.4) await account.accepted({ quantity: '200000', type: 'limit', limitPrice: '1.09' });
      await account.transfer('DEPOSIT', (1 + random() * 300_000).toFixed(0), { currency: 'JPY' });
      for (const symbol of SYMBOLS.filter(() => random() < 0.4))
        await pool.query(
          'insert into positions (account_id, symbol, quantity, average_price) values ($1, $2, $3, $4)',
          [account.accountId, symbol, (LOTS[symbol] * (4 * random() - 2)).toFixed(4), START[symbol]],
        );
      await pool.query(`update balances set balance = $2 where account_id = $1 and currency = 'USD'`, [
        account.accountId,
        (random() ** 3 * 60_000 - 2_000).toFixed(2),
      ]);
      return account;
    }

    async function fromScratch() {
      await pool.query('insert into margin_marks (account_id) select account_id from trading_rules');
      await judgeLevels(pool);
      return rows(STATES);
    }

    test('no prices within the corridors cross a threshold', async () => {
      for (let count = 0; count < 12; count += 1) {
        await pool.query('delete from trading_rules');
        await move(Object.fromEntries(SYMBOLS.map((each) => [each, String(START[each])])));
        await anAccount();
        const lost = SYMBOLS[Math.floor(random() * 10)];
        await market.sample(lost && { [lost]: null });
        const stored = await rows(STATES);
        // Each price goes to the end at which its position loses, then to the other one, and then to any.
        const corridors = (await rows(`
        select symbol, low::float8, high::float8, quantity > 0 from margin_corridors left join positions using (account_id, symbol)
        where low < high order by symbol`)) as [string, number, number, boolean | null][];
        for (const loses of [true, false, undefined]) {
          const ends = corridors
            .filter(([symbol]) => symbol !== lost)
            .map(
              ([symbol, low, high, isLong]) =>
                [symbol, quoteAt((loses ?? random() < 0.5) === (isLong ?? true) ? low : high)] as const,
            );
          await move(Object.fromEntries(ends));
          expect(await fromScratch()).toEqual(stored);
        }
      }
    });

    test('valuing all of them from scratch gives the stored levels', async () => {
      const accounts = [];
      for (let count = 0; count < 30; count += 1) accounts.push(await anAccount());
      const seen = new Set<string>();
      for (let step = 1; step <= 60; step += 1) {
        const symbol = SYMBOLS[Math.floor(random() * 5)]!;
        await market.sample({
          [symbol]: random() < 0.15 ? null : quoteAt(START[symbol] * (0.97 + 0.06 * random())),
        });
        await accounts[step % 30]!.transfer('DEPOSIT', '300');
        if (step % 4 > 0) continue;
        await judgeLevels(pool);
        const stored = await rows(STATES);
        const doubts = await rows(DOUBTS);
        expect([await fromScratch(), await rows(DOUBTS)]).toEqual([stored, doubts]);
        for (const [, ...state] of stored) seen.add(state.join());
      }
      expect(seen.size).toBeGreaterThan(6);
    });
  });
}
