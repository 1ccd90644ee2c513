import { listMarginHistory } from '../../src/db/margin/history';
import { countLevels } from '../../src/db/margin/levels';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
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

  test.each([
    ['200000', '1.03/1.1001', '3010', []],
    ['-200000', '1.0999/1.17', '3010', []],
    ['200000', '1.04/1.09', '3000', ['MARGIN_CALL']],
    ['200000', '1.06/1.07', '3000', ['MARGIN_CALL', 'CLOSE_OUT']],
    ['-200000', '1.13/1.14', '3000', ['MARGIN_CALL', 'CLOSE_OUT']],
  ])('of %s at %s falls only as far as the best case agrees', async (quantity, EURUSD, equity, levels) => {
    const account = await market.account('10000');
    await account.trade('EURUSD', quantity, '1.1');
    await market.hold({ EURUSD }, 4);
    expect(await account.margin()).toMatchObject({ equity, level: levels.at(-1) ?? 'OK' });
    expect(await account.levels()).toEqual(levels);
  });

  test('falls when a spread closes around the same price, and does not rise when it opens again', async () => {
    const account = await market.accountA();
    for (const EURUSD of ['1.03/1.1', '1.065', '1.03/1.1']) await market.hold({ EURUSD });
    expect(await account.levels()).toEqual(['MARGIN_CALL', 'CLOSE_OUT']);
  });

  test('ignores a lone tick in either direction', async () => {
    const account = await market.accountA();
    await market.hold({ EURUSD: '1.09' });
    for (const EURUSD of ['1', '1.09', '1.09', '1.2', '1.09']) await market.sample({ EURUSD });
    expect(await account.levels()).toEqual(['MARGIN_CALL']);
  });

  test.each([
    ['a share', 'SHARE', '-1998'],
    ['a balance', 'USDJPY', '-1998.96'],
  ])('is CLOSE_OUT if the account fails whatever %s without a price is worth', async (_, symbol, equity) => {
    await importInstruments(
      market.pool,
      [anInstrument('SHARE', { ...PROFIT, multiplier: '1', marginRate: '0.2' })],
      TESTER,
    );
    await market.hold({ SHARE: '10' });
    const account = await market.accountA();
    await (symbol === 'SHARE'
      ? account.trade(symbol, '1', '10')
      : account.transfer('DEPOSIT', '150', { currency: 'JPY' }));
    await market.hold({ [symbol]: null, EURUSD: '1.09' });
    expect([(await account.margin()).level, await account.levels()]).toEqual(['UNKNOWN', []]);
    await market.hold({ EURUSD: '1.04' });
    expect(await account.margin()).toMatchObject({ equity: null, level: 'CLOSE_OUT' });
    expect(await listMarginHistory(market.pool, account.accountId)).toMatchObject([
      { detail: { level: 'CLOSE_OUT', previousLevel: 'MARGIN_CALL', equity, maintenanceMargin: '4160' } },
      { detail: { level: 'MARGIN_CALL', previousLevel: 'OK' } },
    ]);
    await market.hold({ EURUSD: '1.1' });
    expect((await account.margin()).level).toBe('UNKNOWN');
  });

  test('follows a price through zero', async () => {
    await market.hold({ ES: '1' });
    const account = await market.account('100');
    await account.trade('ES', '1', '1');
    const seen = [];
    for (const ES of ['0', '-0.96', '-0.99', '0']) {
      await market.hold({ ES });
      seen.push((await account.margin()).level);
    }
    expect(seen).toEqual(['OK', 'MARGIN_CALL', 'CLOSE_OUT', 'OK']);
  });

  test('is UNKNOWN while the books are incomplete, and is judged when they are complete', async () => {
    const account = await market.accountA();
    await market.pool.query('update event_publication set recovery_from = now()');
    await market.hold({ EURUSD: '1.04' });
    await market.pool.query('update event_publication set recovery_from = null');
    expect([(await account.margin()).level, await account.levels()]).toEqual(['UNKNOWN', []]);
    await market.sample();
    expect((await account.margin()).level).toBe('CLOSE_OUT');
  });

  test.each([
    ['an entry', 'buy', true, [false, false, true, false]],
    ['an exit', 'sell', true, [false, false, false, false]],
    ['an entry without close-outs', 'buy', false, [false, false, false, false]],
  ] as const)('comes with whether %s is uncovered', async (_, side, closeOut, expected) => {
    const account = await market.accountA('20000', { closeOut });
    await account.accepted({
      side,
      quantity: '200000',
      type: 'limit',
      limitPrice: side === 'buy' ? '1' : '1.2',
    });
    const seen = [];
    for (const EURUSD of ['1.041', '1.03/1.05', '1.04', '1.041']) {
      await market.hold({ EURUSD });
      seen.push(
        ...(await account.list('select has_uncovered_orders from margin_levels where account_id = $1')),
      );
    }
    expect(seen).toEqual(expected);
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
    await market.hold({ EURUSD: '1.1' });
    expect(await countLevels(market.pool)).toMatchObject({ troubledSeconds: 0, negative: 0 });
  });
});
