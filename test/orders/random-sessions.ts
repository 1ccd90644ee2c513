import { firstRow } from '../../src/db/pool';
import { LimitedAccount } from './limited-account';
import { RandomTrader } from './random-trader';
import { seeded } from '../support/seeded';
import { createTestDatabase } from '../support/test-database';

const SESSIONS = 20;
const HIGHEST_LIMIT = 100;
const LIMITS = ['100', '60', '80'];

/** Trades for at least `durationMs`, and until enough orders were accepted and refused. */
export function testRandomSessions(durationMs: number): void {
  test('20 sessions trade at random, and no position passes the limits that were in force', async () => {
    const database = await createTestDatabase();
    const account = new LimitedAccount(database.pool);
    await account.setRule({ maxPosition: LIMITS[0]!, maxOpenOrders: 60 });
    const traders = Array.from(
      { length: SESSIONS },
      (_, seed) => new RandomTrader(database.pool, account, seeded(seed)),
    );
    const endsAt = performance.now() + durationMs;
    let [accepted, refused] = [0, 0];
    const isTrading = (): boolean => performance.now() < endsAt || Math.min(accepted, refused) <= 100;
    const trade = async (trader: RandomTrader): Promise<void> => {
      while (isTrading()) {
        const attempt = await trader.step();
        if (attempt === undefined) continue;
        if (attempt.isAccepted) accepted += 1;
        else refused += 1;
        // An order that would only have reduced the position, or was within the limits, is never refused.
        if (!attempt.isAccepted) {
          expect(attempt.quantity).toBeGreaterThan(Number(attempt.refusal?.['allowedQuantity']));
        }
      }
    };
    /** Busts can't be refused, so a position may be further away by what they have moved. */
    const watch = async (): Promise<void> => {
      for (let round = 0; isTrading(); round += 1) {
        await account.setRule({ maxPosition: LIMITS[round % LIMITS.length]! });
        const row = await firstRow<{ long: number; short: number }>(database.pool, {
          text: `
          select (held + buying)::integer as "long", (selling - held)::integer as "short"
          from exposure($1, 'EURUSD', null)`,
          values: [account.accountId],
        });
        const busted = traders.reduce((sum, trader) => sum + trader.busted, 0);
        expect(Math.max(row?.long ?? NaN, row?.short ?? NaN)).toBeLessThanOrEqual(HIGHEST_LIMIT + busted);
      }
    };
    try {
      await Promise.all([...traders.map(trade), watch()]);
      expect(Math.min(accepted, refused)).toBeGreaterThan(100);
    } finally {
      await database.drop();
    }
  });
}
