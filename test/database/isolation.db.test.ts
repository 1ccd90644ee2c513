import { isolateAtOnce, isolateBatch } from '../../src/db/isolation';
import { countLevels, judgeLevels } from '../../src/db/margin/levels';
import { checkAftermath } from '../../src/db/margin/aftermath';
import { cancelExpiredOrders, listExpiredOrders } from '../../src/db/orders/expired-orders';
import {
  storeClientsCancel,
  storeOperatorsCancel,
  sweepDueMassCancels,
  sweepMassCancel,
} from '../../src/db/orders/mass-cancels';
import { retryFailedMembers } from '../../src/db/plans/members';
import { setPlan } from '../../src/db/plans/plans';
import type { Pool, PoolClient } from '../../src/db/pool';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { checkTasks, countFailingAccounts, recordFailure } from '../../src/db/task-failures';
import { TemporalNotReadyError, TemporalUnavailableError } from '../../src/temporal/interfaces';
import { ClosingDesk, WHOLE } from '../margin/closing-desk';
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
  try {
    await work();
  } finally {
    await pool.query(`alter table ${table} drop constraint broken`);
  }
  await endPauses();
}

/**
 * PostgreSQL reports an error before it releases the statement's locks. On another connection, a repetition that skips locked orders
 * can therefore leave one to the next turn.
 */
async function onOneConnection(work: (connection: PoolClient) => Promise<unknown>): Promise<void> {
  const connection = await pool.connect();
  try {
    await work(connection);
  } finally {
    connection.release();
  }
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

  test.each<Error>([
    withCode('ECONNREFUSED'),
    withCode('53100'),
    new TemporalUnavailableError('no answer'),
    new TemporalNotReadyError('not ready'),
  ])('fails as a whole in an outage, which is recorded for nobody: $message', async (error) => {
    await expect(run('a', error)).rejects.toBe(error);
    await expect(isolateAtOnce(pool, 'night', ACCOUNTS, () => Promise.reject(error))).rejects.toBe(error);
    expect(await recorded()).toEqual([]);
  });

  test('names an account from its second failure on, and counts it after a minute', async () => {
    await run('b');
    expect(await checkTasks(pool)).toMatchObject({ state: 'ok' });
    await pool.query(`update task_failures set since = since - interval '1 minute'`);
    await run('bc');
    expect([await checkTasks(pool), await countFailingAccounts(pool)]).toEqual([
      { state: 'FAILED', detail: 'night fails for b: Error: broken' },
      1,
    ]);
    await pool.query('update task_failures set lapses_at = now()');
    expect([await checkTasks(pool), await countFailingAccounts(pool)]).toMatchObject([{ state: 'ok' }, 0]);
  });

  test('fails if one account after the other times out, but gets further the next time', async () => {
    await expect(run('abcd', withCode('57014'))).rejects.toThrow('57014');
    expect(await run('abcd', withCode('57014'))).toEqual(['e']);
  });
});

describe('the others go on if one account', () => {
  async function setup() {
    const market = await Market.open(pool);
    market.allowsFailures = true;
    return { market, bad: await market.accountA(), good: await market.accountA() };
  }

  async function withStops() {
    const { market, bad, good } = await setup();
    for (const each of [bad, good])
      await new ClosingDesk(market, each).rest('stop', '200000', { stopPrice: '1' });
    return { market, bad, good };
  }

  test('cannot be closed out', async () => {
    const { market, bad, good } = await setup();
    await market.hold({ EURUSD: '1.04' });
    await whileBroken('close_out_claims', bad.accountId, () => market.closeOut());
    expect([await good.closingOrders(), await recorded()]).toEqual([
      [WHOLE],
      [`close_outs ${bad.accountId}`],
    ]);
    await market.closeOut();
    expect([await bad.closingOrders(), await recorded()]).toEqual([[WHOLE], []]);
  });

  test('cannot be told that it has lost its stop', async () => {
    const { market, bad, good } = await withStops();
    const flagged = `select client_order_id from orders where account_id = $1 and reasons <> '{}'`;
    await market.hold({ EURUSD: '1.04' });
    await market.closeOut();
    for (const each of [bad, good]) await each.report('stop', 'CANCELLED', { cumulativeQuantity: '0' });
    await whileBroken('orders', bad.accountId, () => checkAftermath(pool, 0));
    expect([await good.list(flagged), await recorded()]).toEqual([
      ['stop'],
      [`protection ${bad.accountId} stop`],
    ]);
    await checkAftermath(pool, 0);
    expect([await bad.list(flagged), await recorded()]).toEqual([['stop'], []]);
  });

  test('has an expired order that cannot be cancelled', async () => {
    const { bad, good } = await withStops();
    for (const each of [bad, good])
      await each.list(`update orders set time_in_force = 'gtd', expire_at = now() where account_id = $1`);
    await whileBroken('order_events', bad.accountId, async () => {
      await onOneConnection(cancelExpiredOrders);
      await pool.query(`update task_failures set retry_at = now() + interval '30 s'`);
      expect([await good.cancelled(), await listExpiredOrders(pool)]).toEqual([['stop'], []]);
    });
    await cancelExpiredOrders(pool);
    expect([await bad.cancelled(), await recorded()]).toEqual([['stop'], []]);
  });

  test('has an order that cancel-all cannot cancel', async () => {
    const { bad, good } = await withStops();
    const request = await storeOperatorsCancel(pool, {}, { keyId: 'ann', requestId: 'r' });
    await whileBroken('order_events', bad.accountId, () =>
      expect(onOneConnection((connection) => sweepMassCancel(connection, request))).rejects.toThrow('broken'),
    );
    expect([await good.cancelled(), await recorded()]).toEqual([
      ['stop'],
      [`mass_cancels ${bad.accountId} stop`],
    ]);
    await pool.query('update mass_cancels set sweep_at = now()');
    await sweepDueMassCancels(pool, () => undefined);
    expect([await bad.cancelled(), await recorded()]).toEqual([['stop'], []]);
  });

  test('has a request to cancel all whose orders cannot be listed', async () => {
    const { bad, good } = await withStops();
    await pool.query('delete from mass_cancels');
    for (const { accountId } of [bad, good])
      await storeClientsCancel(pool, 'all', { accountId }, { keyId: 'k', requestId: 'r' });
    await bad.list(
      `update mass_cancels set scope = scope || '{"keepReducing": "?"}' where scope ->> 'accountId' = $1`,
    );
    await pool.query('update mass_cancels set sweep_at = requested_at');
    await sweepDueMassCancels(pool, () => undefined);
    expect([await good.cancelled(), await recorded()]).toEqual([
      ['stop'],
      [expect.stringContaining(`mass_cancels ${bad.accountId} (request`)],
    ]);
  });

  test('keeps meeting a time limit: a turn waits for only one such account', async () => {
    const { bad, good } = await setup();
    for (const { accountId } of [bad, good])
      await recordFailure(pool, 'margin_levels', { accountId, item: '' }, withCode('57014'));
    await endPauses();
    await pool.query(`
      create function be_slow() returns trigger language plpgsql as 'begin raise query_canceled; end';
      create trigger slow before insert or update on margin_levels for each row
      when (new.account_id in ('${bad.accountId}', '${good.accountId}')) execute function be_slow()`);
    await judgeLevels(pool, 1);
    await pool.query('drop function be_slow cascade');
    const { rows } = await pool.query('select tries from task_failures order by tries');
    expect(rows).toEqual([{ tries: 1 }, { tries: 2 }]);
  });

  test('cannot take the change of its plan', async () => {
    const { bad, good } = await setup();
    const plan = { plan: 'retail', reason: 'a test' };
    const stop = 'select stop_withdrawals from trading_rules where account_id = $1';
    await setPlan(pool, { ...plan, margin: 'USD' }, 'ann');
    for (const each of [bad, good]) await each.setRule({ plan: 'retail' });
    await whileBroken('trading_rules', bad.accountId, async () => {
      const { notes } = await setPlan(pool, { ...plan, stopWithdrawals: 'always' }, 'ann');
      expect(notes.join()).toContain(`has not reached ${bad.accountId}`);
    });
    expect([await bad.list(stop), await good.list(stop)]).toEqual([[null], ['always']]);
    await retryFailedMembers(pool);
    expect([await bad.list(stop), await recorded()]).toEqual([['always'], []]);
  });

  test('cannot be verified', async () => {
    const { bad, good } = await setup();
    await bad.list(`update positions set settled = '{"fills": {"USD": "none"}}' where account_id = $1`);
    await good.list('update positions set quantity = 1 where account_id = $1');
    const found: string[] = [];
    await verifyPositions(pool, undefined, ({ accountId, where }) => found.push(`${accountId} ${where}`));
    expect(found).toEqual(
      expect.arrayContaining([`${bad.accountId} verification`, `${good.accountId} position`]),
    );
  });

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
      expect((await bad.margin()).obstacle).toContain('the task margin_levels fails');
      expect((await countLevels(pool)).troubledSeconds).toBeGreaterThan(0);
    });
    await judgeLevels(pool);
    expect([await bad.levels(), await recorded()]).toEqual([['MARGIN_CALL'], []]);
  });
});
