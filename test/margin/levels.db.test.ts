import { countLevels } from '../../src/db/margin/levels';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

describe('the level', () => {
  test('is one margin call until the equity is 105 % of the initial margin', async () => {
    const account = await market.accountA();
    const seen = [];
    for (const price of ['1.093', '1.094', '1.093', '1.097']) {
      await market.hold({ EURUSD: price });
      const { equity, level } = await account.margin();
      seen.push(`${equity} ${level}`);
    }
    expect(seen).toEqual(['8600 MARGIN_CALL', '8800 MARGIN_CALL', '8600 MARGIN_CALL', '9400 OK']);
    expect(await account.levels()).toEqual(['MARGIN_CALL', 'OK']);
    const audited = `select subject from audit_log where action = 'change margin level' and subject like $1 || ' %' order by done_at`;
    expect(await account.list(audited)).toEqual([
      `${account.accountId} MARGIN_CALL`,
      `${account.accountId} OK`,
    ]);
  });

  test('uses the average price of a losing long position if the rule says "higher"', async () => {
    const account = await market.accountA('10000', { marginPrice: 'higher' });
    await market.hold({ EURUSD: '1.0719' });
    expect(await account.margin()).toMatchObject({
      equity: '4380',
      maintenanceMargin: '4400',
      level: 'CLOSE_OUT',
    });
  });

  test('is counted for the alerts', async () => {
    await market.accountA();
    await market.hold({ EURUSD: '1.04' });
    expect(await countLevels(market.pool)).toMatchObject({
      byLevel: { CLOSE_OUT: 1, UNKNOWN: 0 },
      negative: 1,
    });
    await market.pool.query(`update margin_levels set troubled_since = now() - interval '61 s'`);
    await market.sample({ EURUSD: null });
    const { byLevel, troubledSeconds } = await countLevels(market.pool);
    expect([byLevel.UNKNOWN, troubledSeconds > 60]).toEqual([1, true]);
    await market.sample({ EURUSD: '1.1' });
    expect(await countLevels(market.pool)).toMatchObject({ troubledSeconds: 0, negative: 0 });
  });
});
