import { isolateAtOnce, isolateBatch } from '../../src/db/isolation';
import { countLevels, judgeLevels } from '../../src/db/margin/levels';
import type { Pool } from '../../src/db/pool';
import { TemporalNotReadyError, TemporalUnavailableError } from '../../src/temporal/interfaces';
import { Market } from '../margin/market';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
let pool: Pool;
beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
});
beforeEach(() => pool.query('delete from task_failures'));
afterAll(() => database.drop());

async function recorded(): Promise<string[]> {
  const text = `select concat_ws(' ', task, account_id, nullif(item, '')) from task_failures order by 1`;
  return (await pool.query({ text, rowMode: 'array' })).rows.flat() as string[];
}

const endPauses = () => pool.query('update task_failures set retry_at = now()');
const withCode = (code: string) => Object.assign(new Error(code), { code });

/** Runs `work` while a table refuses the rows of an account. */
async function whileBroken(table: string, accountId: string, work: () => Promise<void>): Promise<void> {
  await pool.query(
    `alter table ${table} add constraint broken check (account_id <> '${accountId}') not valid`,
  );
  await work().finally(() => pool.query(`alter table ${table} drop constraint broken`));
  await endPauses();
}

describe('a batch', () => {
  const ACCOUNTS = ['a', 'b', 'c', 'd', 'e'];

  /** Returns the calls that have succeeded. */
  async function run(failing: string, error: Error = new Error('broken')): Promise<string[]> {
    const calls: string[] = [];
    await isolateBatch(pool, 'night', ACCOUNTS, (ids) => {
      if (ids.some((id) => failing.includes(id))) throw error;
      calls.push(ids.join(''));
    });
    return calls;
  }

  test('is one call unless it fails, and each record ends with a success', async () => {
    expect(await run('abcd')).toEqual(['e']);
    expect([await run('b'), await recorded()]).toEqual([['a', 'c', 'd', 'e'], ['night b']]);
    await isolateBatch(pool, 'night', ACCOUNTS, () => 'stop');
    expect(await recorded()).toEqual(['night b']);
    expect([await run(''), await recorded()]).toEqual([['abcde'], []]);
  });

  test.each([
    withCode('ECONNREFUSED'),
    withCode('53100'),
    new TemporalUnavailableError('no answer'),
    new TemporalNotReadyError('not ready'),
  ])('fails as a whole in an outage, which is recorded for nobody: $message', async (error) => {
    await expect(run('a', error)).rejects.toBe(error);
    await expect(isolateAtOnce(pool, 'night', ACCOUNTS, () => Promise.reject(error))).rejects.toBe(error);
    expect(await recorded()).toEqual([]);
  });

  test('fails if one account after the other times out, but gets further the next time', async () => {
    await expect(run('abcd', withCode('57014'))).rejects.toThrow('57014');
    expect(await run('abcd', withCode('57014'))).toEqual(['e']);
  });
});

describe('the others go on if one account', () => {
  async function setup() {
    const market = await Market.open(pool);
    return { market, bad: await market.accountA(), good: await market.accountA() };
  }

  test('cannot be judged, however many changes it has', async () => {
    const { market, bad, good } = await setup();
    const mark = () =>
      bad.list('insert into margin_marks (account_id) select $1 from generate_series(1, 200)');
    await whileBroken('margin_corridors', bad.accountId, async () => {
      await market.hold({ EURUSD: '1.09' });
      await mark();
      await good.transfer('DEPOSIT', '5000');
      await mark();
      await judgeLevels(pool);
      expect([await bad.levels(), await good.levels()]).toEqual([[], ['MARGIN_CALL', 'OK']]);
      expect(await recorded()).toEqual([`margin_levels ${bad.accountId}`]);
      expect((await countLevels(pool)).troubledSeconds).toBeGreaterThan(0);
    });
    await judgeLevels(pool);
    expect([await bad.levels(), await recorded()]).toEqual([['MARGIN_CALL'], []]);
  });
});
