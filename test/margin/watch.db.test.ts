import { findMargin, listMargins } from '../../src/db/margin/accounts';
import { listDueAccounts } from '../../src/db/margin/due-accounts';
import { countLevels, judgeLevels } from '../../src/db/margin/levels';
import type { Pool, Statement } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import { createMetrics } from '../../src/platform/metrics';
import { snapshotsSample } from '../../src/services/tasks/backlog-sampling';
import { anInstrument, FundedAccount, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { testRandomAccounts } from './random-accounts';
import { market, move, pool, rows } from './watched-market';

const due = async () => (await listDueAccounts(pool)).accountIds;
const ageLease = (seconds: number) =>
  pool.query(`update margin_judge set renewed_at = now() - $1 * interval '1 s'`, [seconds]);

/** Accounts with 1 ES, and a little more money each. */
async function crowd(name: string, count: number): Promise<void> {
  await pool.query(
    `with a as (select $1 || n as id, n from generate_series(1, $2) n),
     b as (insert into balances select id, 'USD', 20000 + 10 * n, 0, 0, 0, now() from a),
     p as (insert into positions (account_id, symbol, quantity, average_price) select id, 'ES', 1, 5000 from a)
     insert into trading_rules (account_id, margin_currency, reason, changed_by) select id, 'USD', 'a test', 'tester' from a`,
    [name, count],
  );
}

describe('an account is valued', () => {
  test('when a price leaves its corridor, but not for a small move, a lone tick or another symbol', async () => {
    const { accountId } = await market.accountA();
    await market.accountA('100000');
    await judgeLevels(pool);
    expect(await rows('select min(slack) from margin_levels')).toEqual([['0.003367']]);
    await move({ EURUSD: '1.097', ES: null, UK100: '1' });
    await market.read({ EURUSD: '0.5' });
    expect(await due()).toEqual([]);
    for (const EURUSD of ['1.096', '1.104']) {
      await move({ EURUSD });
      expect(await due()).toEqual([accountId]);
    }
  });

  test('first after a gap if that is in its largest position', async () => {
    const [small, large] = [await market.accountA('12000'), await market.account('14000')];
    await small.trade('GBPUSD', '1000', '1.25');
    await large.trade('EURUSD', '1000', '1.1');
    await large.trade('GBPUSD', '180000', '1.25');
    await judgeLevels(pool);
    await move({ GBPUSD: '1.2' });
    expect(await due()).toEqual([large.accountId, small.accountId]);
  });

  test('after each change of its own or of a rate, and when its time has come', async () => {
    const account = await market.accountA('20000');
    for (const change of [
      () => account.transfer('WITHDRAWAL', '1'),
      () => account.accepted({ quantity: '1000' }),
      () => account.setRule({ symbol: 'EURUSD', marginRate: '0.05' }),
      () => pool.query('update positions set quantity = 100000 where account_id = $1', [account.accountId]),
      () => pool.query(`update instrument_terms set maintenance_rate = 0.03 where symbol = 'EURUSD'`),
      () =>
        pool.query(
          `insert into trading_rules (min_margin_rate, reason, changed_by) values (0.06, 'a test', 'tester')`,
        ),
      () => pool.query(`update margin_levels set due_at = due_at - interval '45 min'`),
    ]) {
      await judgeLevels(pool);
      expect(await due()).toEqual([]);
      await change();
      expect(await due()).toEqual([account.accountId]);
    }
  });

  test('when an instrument begins to convert one of its balances', async () => {
    const account = await market.accountA();
    await market.accountA();
    await importInstruments(pool, [anInstrument('SMI', { ...PROFIT, quoteCurrency: 'CHF' })], TESTER);
    await account.transfer('DEPOSIT', '5', { currency: 'CHF' });
    await judgeLevels(pool);
    await importInstruments(pool, [anInstrument('CHFUSD', { ...PROFIT, baseCurrency: 'CHF' })], TESTER, {
      allowCloseOut: true,
    });
    expect(await due()).toEqual([account.accountId]);
  });

  test('once when a price is lost, and once when it is back', async () => {
    const { accountId } = await market.accountB();
    await market.hold({ ES: null });
    expect(await due()).toEqual([]);
    await move({ ES: '5000' });
    expect(await due()).toEqual([accountId]);
  });

  test('never without margin, and an installation without margin writes nothing', async () => {
    const former = await market.accountA();
    await market.hold({ EURUSD: '1.09' });
    await former.setRule({ margin: null, closeOut: false });
    await judgeLevels(pool);
    const lease = await rows('select renewed_at::text from margin_judge');
    await (await FundedAccount.open(pool)).trade('ES', '1', '5000');
    expect(
      await rows(
        'select from margin_marks union all select from margin_levels union all select from margin_corridors',
      ),
    ).toEqual([]);
    await judgeLevels(pool);
    expect(await rows('select renewed_at::text from margin_judge')).toEqual(lease);
  });

  test('in the first turn after a move, however many others have changed or lost a price', async () => {
    const account = await market.accountA();
    await judgeLevels(pool);
    await crowd('crowd-', 1_100);
    await move({ EURUSD: '1.09' });
    expect([await judgeLevels(pool, 1), await account.levels()]).toEqual([true, ['MARGIN_CALL']]);
    await judgeLevels(pool);
    const listed = (await listMargins(pool, {})).map(({ accountId }) => accountId);
    expect(listed).toEqual([account.accountId, ...Array.from({ length: 1_100 }, (_, n) => `crowd-${n + 1}`)]);

    await move({ EURUSD: '1.1', ES: null });
    expect((await due()).slice(0, 3)).toEqual(listed.slice(0, 3));
    expect([await judgeLevels(pool, 1), await account.levels()]).toEqual([true, ['MARGIN_CALL', 'OK']]);
    expect((await findMargin(pool, 'crowd-1100')).level).toBe('UNKNOWN');
    await judgeLevels(pool);
    expect((await countLevels(pool)).byLevel.UNKNOWN).toBe(1_100);
  });
});

describe('a process', () => {
  /** Runs one turn, which stands still between its valuation and its write. */
  function judgeAround(meanwhile: () => Promise<unknown>): Promise<boolean> {
    const query = async (statement: Statement) => {
      if (statement.name === 'store-margin-levels') await meanwhile();
      return pool.query({ ...statement, values: [...(statement.values ?? [])] });
    };
    return judgeLevels({ query, connect: () => pool.connect() } as unknown as Pool, 1);
  }

  test.each([4, -3_600])(
    'that is frozen, with a lease from %d s ago, is replaced and stores nothing',
    async (seconds) => {
      const account = await market.accountA();
      await move({ EURUSD: '1.04' });
      const frozen = judgeAround(async () => {
        await ageLease(seconds);
        await move({ EURUSD: '1.09' });
        await judgeLevels(pool);
      });
      await expect(frozen).rejects.toThrow('outdated');
      expect(await account.levels()).toEqual(['MARGIN_CALL']);
    },
  );

  test('that was frozen stores nothing even if no other one has judged', async () => {
    const account = await market.accountA();
    await move({ EURUSD: '1.04' });
    await expect(judgeAround(() => ageLease(4))).rejects.toThrow('outdated');
    expect(await account.levels()).toEqual([]);
  });

  test('excludes a second one, and loses no change that comes during its valuation', async () => {
    const account = await market.accountA();
    await move({ EURUSD: '1.09' });
    await judgeAround(async () => {
      await account.transfer('DEPOSIT', '5000');
      await ageLease(0);
      await judgeLevels(pool);
    });
    await judgeLevels(pool);
    expect(await account.levels()).toEqual(['MARGIN_CALL', 'OK']);
  });

  test.each(['orders', 'margin_levels'])(
    'postpones only the account whose row in %s is locked',
    async (table) => {
      const [locked, other] = [await market.accountA(), await market.accountA()];
      await judgeLevels(pool);
      const connection = await pool.connect();
      try {
        await connection.query(
          `begin; select from ${table} where account_id = '${locked.accountId}' for update`,
        );
        await market.hold({ EURUSD: '1.09' });
        expect([await locked.levels(), await other.levels()]).toEqual([[], ['MARGIN_CALL']]);
      } finally {
        await connection.query('rollback');
        connection.release();
      }
      await judgeLevels(pool);
      expect(await locked.levels()).toEqual(['MARGIN_CALL']);
    },
  );
});

test('the age of an open snapshot is measured until it ends', async () => {
  const metrics = createMetrics();
  let nowMs = 0;
  const sample = snapshotsSample(pool, metrics, () => (nowMs += 60_000));
  const measure = async () => {
    await market.read();
    await sample.take();
    return (await metrics.oldestSnapshotSeconds.get()).values[0]?.value;
  };
  const report = await pool.connect();
  await report.query('begin isolation level repeatable read; select from margin_prices');
  const seen = [await measure(), await measure()];
  await report.query('commit');
  report.release();
  expect([...seen, await measure()]).toEqual([0, 60, 0]);
});

// drills/model-seeds.drill has a further seed.
testRandomAccounts(2);
