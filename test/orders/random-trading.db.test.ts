import { firstRow } from '../../src/db/pool';
import { LimitedAccount } from './limited-account';
import { RandomTrader, type Attempt } from './random-trader';
import { seeded } from '../support/seeded';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const STEPS = 120;

const RULES = [
  { state: 'ACTIVE', maxPosition: '100', maxOpenQuantity: '150', maxOpenOrders: 6, maxOrderQuantity: '50' },
  { state: 'ACTIVE', maxPosition: '40', maxOpenQuantity: '60', maxOpenOrders: 3, maxOrderQuantity: '20' },
  {
    state: 'REDUCE_ONLY',
    maxPosition: '40',
    maxOpenQuantity: '60',
    maxOpenOrders: 3,
    maxOrderQuantity: '20',
  },
] as const;

/** The largest quantity that the rule allows, calculated as docs/limits.md says. */
function allowedQuantity({ side, before }: Attempt, rule: (typeof RULES)[number]): number {
  const { held, buying, selling, openOrders } = before;
  const ifAllFilled = side === 'buy' ? held + buying : selling - held;
  const reducing = Math.max(-ifAllFilled, 0);
  if (rule.state === 'REDUCE_ONLY' || openOrders >= rule.maxOpenOrders) return reducing;
  const open = Number(rule.maxOpenQuantity) - buying - selling;
  return Math.max(
    reducing,
    Math.min(Number(rule.maxOrderQuantity), Number(rule.maxPosition) - ifAllFilled, open),
  );
}

describe('random trading with changing limits', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  test.each([1, 2])('accepts exactly what the limits allow (seed %i)', async (seed) => {
    const random = seeded(seed);
    const account = new LimitedAccount(database.pool);
    const trader = new RandomTrader(database.pool, account, random);
    let rule: (typeof RULES)[number] = RULES[0];
    await account.setRule(rule);
    for (let step = 0; step < STEPS; step += 1) {
      if (random() < 0.05) {
        rule = RULES[Math.floor(random() * RULES.length)] ?? rule;
        await account.setRule(rule);
      }
      const attempt = await trader.step();
      if (attempt !== undefined) {
        const allowed = allowedQuantity(attempt, rule);
        expect({ step, ...attempt }).toMatchObject({ isAccepted: attempt.quantity <= allowed });
        if (!attempt.isAccepted) {
          expect({ step, ...attempt.refusal }).toMatchObject({ allowedQuantity: String(allowed) });
        }
      }
      const counted = await firstRow(database.pool, {
        text: `
          select held::integer, buying::integer, selling::integer, open_orders::integer as "openOrders"
          from exposure($1, 'EURUSD', null)`,
        values: [account.accountId],
      });
      expect({ step, ...counted }).toEqual({ step, ...trader.possible() });
    }
  });
});
