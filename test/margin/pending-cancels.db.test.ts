import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { ClosingDesk, GBP, openTwinMarket, WHOLE } from './closing-desk';
import type { Market } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await openTwinMarket(database.pool);
});
afterAll(() => database.drop());

test('the rejected cancels of an earlier request do not hold up a close-out', async () => {
  const account = await market.accountA();
  await new ClosingDesk(market, account).rest('stop', '200000', { stopPrice: '1' });
  for (const attempt of [1, 2]) await account.report('stop', 'CANCEL_REJECTED', { attempt });
  await market.hold({ EURUSD: '1.06' });
  await market.closeOut();
  await market.closeOut();
  expect(await account.cancelled()).toEqual(['stop']);
});

describe('while a holding waits for a cancel, another one', () => {
  const HOUR_MS = 3_600_000;
  const OTHER = `${GBP} sell 10000`;

  /** The claim on EURUSD is an hour old. */
  async function waiting(EURUSD: string) {
    const account = await market.accountA();
    await account.trade('GBPUSD', '10000', '1.1');
    const desk = new ClosingDesk(market, account);
    await desk.rest('stop', '200000', { stopPrice: '1' });
    await market.hold({ EURUSD });
    await desk.round();
    await account.list(
      `update close_out_claims set claimed_at = now() - interval '1 hour' where account_id = $1`,
    );
    const round = async (answerTimeoutMs = 2 * HOUR_MS) => {
      await market.closeOut({ ...market.parts, rules: { ...market.parts.rules, answerTimeoutMs } });
      return account.closingOrders();
    };
    return { account, desk, round };
  }

  // GBPUSD alone needs 220, which is the equity at 1.0511.
  test('is left alone if the first is enough', async () => {
    const { desk, round } = await waiting('1.0511');
    expect([await round(), await desk.claims()]).toEqual([[], ['EURUSD sell']]);
    expect(await desk.obstacle()).toContain('closing EURUSD would be enough');
    await desk.confirmCancel('stop');
    expect(await round()).toEqual([WHOLE]);
  });

  test('is sold if it is needed anyway', async () => {
    const { round } = await waiting('1.051');
    expect(await round()).toEqual([OTHER]);
  });

  test("is sold once the venue's time is over", async () => {
    const { round } = await waiting('1.06');
    expect(await round(HOUR_MS)).toEqual([OTHER]);
  });

  test('is sold once the venue has refused the cancel', async () => {
    const { account, round } = await waiting('1.06');
    await account.report('stop', 'CANCEL_REJECTED');
    expect(await round()).toEqual([OTHER]);
  });
});
