import { takeDueCloseOuts } from '../../src/db/margin/rounds';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { EUR, GBP, openDesk, openTwinMarket, TWO, WHOLE } from './closing-desk';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

async function setup(held?: Record<string, string>) {
  const market = await openTwinMarket(database.pool);
  return { market, ...(await openDesk(market, held)) };
}

describe('rounds', () => {
  async function isTaken(change: string): Promise<boolean> {
    await database.pool.query(`update margin_levels set ${change}`);
    return (await takeDueCloseOuts(database.pool, 5)).length > 0;
  }
  const LONG_AGO = `round_at = now() - interval '5 s'`;

  test.each([
    [{ EURUSD: '200000' }, false],
    [TWO, true],
  ])('go on beside an open closing order only if it leaves something: %j', async (held, goesOn) => {
    const { market, account, desk } = await setup(held);
    await market.hold({ EURUSD: '1.04' });
    await desk.round();
    expect([await isTaken('round_at = now()'), await isTaken(LONG_AGO)]).toEqual([false, goesOn]);
    await account.report(EUR, 'REJECTED');
    expect(await isTaken('round_at = now()')).toBe(true);
  });

  test('end the claim of a closed holding, also if the venue never answers the next closing order', async () => {
    const { market, account, desk } = await setup(TWO);
    await market.hold({ EURUSD: '1.04' });
    await desk.round();
    expect(await desk.laterRound()).toEqual([WHOLE, `${GBP} sell 10000`]);
    await account.report(EUR, 'FILL', { quantity: '200000', price: '1.04' });
    expect([await isTaken('round_at = now()'), await isTaken(LONG_AGO)]).toEqual([false, true]);
    await desk.round();
    expect(await desk.claims()).toEqual(['GBPUSD sell']);
    expect(await desk.obstacle()).toBe(`the venue has not finished ${GBP}`);
    expect(await isTaken(LONG_AGO)).toBe(false);
  });

  test('are not put off by a time in the future', async () => {
    const { market } = await setup();
    await market.hold({ EURUSD: '1.04' });
    expect(await isTaken(`round_at = now() + interval '1 hour'`)).toBe(true);
  });

  test('name the open closing order at each level', async () => {
    const { market, desk } = await setup();
    await market.hold({ EURUSD: '1.06' });
    await desk.round();
    for (const EURUSD of ['1.075', '1.06']) {
      await market.hold({ EURUSD });
      const before = await desk.obstacle();
      await desk.round();
      expect([before, await desk.obstacle()]).toEqual(Array(2).fill(`the venue has not finished ${EUR}`));
    }
  });

  test('find an id, however many a client has taken', async () => {
    const { market, account, desk } = await setup();
    await account.list(`
      insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force, status, accepted_at)
      select $1, 'close-out:EURUSD:' || n, sha256(''), 'EURUSD', 'buy', 'market', 1, 'ioc', 'REJECTED', now() from generate_series(1, 150) n`);
    await market.hold({ EURUSD: '1.04' });
    const number = Number(/\d+/.exec((await desk.round())[0]!));
    expect(number).toBeGreaterThan(151);
    await account.report(`close-out:EURUSD:${number}`, 'REJECTED');
    await account.age(5);
    expect((await desk.round())[1]).toBe(`close-out:EURUSD:${number + 1} sell 200000`);
  });
});
