import { findDueWork, WORK } from '../../src/db/due-work';
import { checkAftermath } from '../../src/db/margin/aftermath';
import { countAttention } from '../../src/db/operators/backlog';
import { markOrderSeen } from '../../src/db/orders/attention';
import { lockAcceptedOrder } from '../../src/db/orders/order-updates';
import { inTransaction } from '../../src/db/transaction';
import { REASONS } from '../../src/domain/attention';
import { TESTER } from '../support/author';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { ClosingDesk, EUR, GBP, limit, openTwinMarket } from './closing-desk';
import type { Market } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  await database.pool.query(`delete from close_out_watches; update orders set reasons = '{}'`);
  market = await openTwinMarket(database.pool);
});
afterAll(() => database.drop());

async function setup(label: 'stop_missing' | 'overclosed') {
  const reason = label === 'overclosed' ? 'close_out_overclosed' : 'stop_cancelled';
  const account = await market.account('10000');
  /** Runs the check, and lists the orders that have the reason. */
  const flagged = async (graceMs = 0): Promise<string[]> => {
    await checkAftermath(market.pool, graceMs);
    const ids = await account.list(
      `select client_order_id from orders where account_id = $1 and '${reason}' = any (reasons)`,
    );
    expect((await countAttention(market.pool)).get(label) ?? 0).toBe(ids.length);
    return ids;
  };
  return { account, desk: new ClosingDesk(market, account), flagged };
}

/** Lets a turn of the check read the books, and holds up its decision about an order until the work is done. */
async function duringCheck(accountId: string, id: string, work: () => Promise<unknown>): Promise<void> {
  const { check } = await inTransaction(market.pool, async (holder) => {
    await lockAcceptedOrder(holder, { accountId, clientOrderId: id });
    const begun = checkAftermath(market.pool, 0);
    await waitFor('the check to wait', async () => (await countLockWaits(market.pool)) === 1);
    await work();
    return { check: begun };
  });
  await check;
}

describe.each([
  { stop: 'stop', held: '200000', side: 'sell', stopPrice: '1.05', price: '1.07' },
  { stop: 'g:sl:1', held: '-200000', side: 'buy', stopPrice: '1.15', price: '1.13' },
] as const)('the cancelled $stop of $held', ({ stop, held, side, stopPrice, price }) => {
  async function cancelled(isAnswered = true) {
    const { account, desk, flagged } = await setup('stop_missing');
    await account.trade('EURUSD', held, '1.1');
    await (stop === 'stop'
      ? desk.rest(stop, '200000', { side, stopPrice })
      : desk.group({ side: 'sell', stopLoss: { stopPrice } }));
    await market.hold({ EURUSD: price });
    await desk.round();
    expect(await flagged(3_600_000)).toEqual([]);
    if (isAnswered) await desk.confirmCancel(stop);
    await desk.planGroup();
    return { account, desk, flagged };
  }

  test('needs attention while its cancel has no answer, until the venue refuses that', async () => {
    const { account, flagged } = await cancelled(false);
    expect(await flagged()).toEqual([stop]);
    await account.report(stop, 'CANCEL_REJECTED', { attempt: 1 });
    expect(await flagged()).toEqual([]);
  });

  test('needs no attention while its cancel has no answer, if another stop covers the position', async () => {
    const { desk, flagged } = await cancelled(false);
    await market.hold({ EURUSD: '1.1' });
    await desk.round();
    await desk.rest('other', '200000', { side, stopPrice });
    expect(await flagged()).toEqual([]);
  });

  test('is not replaced by a stop in another symbol', async () => {
    const { account, desk, flagged } = await cancelled();
    await market.hold({ EURUSD: '1.1' });
    await desk.round();
    await account.transfer('DEPOSIT', '10000');
    await desk.rest('other', '200000', { symbol: 'GBPUSD', side, stopPrice });
    expect(await flagged()).toEqual([stop]);
  });

  test('needs attention if the price returns, until stops cover the position', async () => {
    const { desk, flagged } = await cancelled();
    await market.hold({ EURUSD: '1.1' });
    expect([await desk.round(), await flagged(3_600_000), await flagged()]).toEqual([[], [], [stop]]);
    await desk.rest('half', '100000', { side, stopPrice });
    expect([await flagged(), await findDueWork(market.pool, [WORK.aftermath])]).toEqual([
      [stop],
      expect.arrayContaining([WORK.aftermath]),
    ]);
    await desk.rest('rest', '100000', { side, stopPrice });
    expect([await flagged(), await findDueWork(market.pool, [WORK.aftermath])]).toEqual([
      [],
      expect.not.arrayContaining([WORK.aftermath]),
    ]);
  });

  test('needs attention after a partial fill, until the position is closed, and again after a bust', async () => {
    const { account, desk, flagged } = await cancelled();
    await desk.round();
    await account.report(EUR, 'FILL', { quantity: '120000', price });
    expect(await flagged()).toEqual([stop]);
    const { executionId } = await account.report(EUR, 'FILL', { quantity: '80000', price });
    expect(await flagged()).toEqual([]);
    await account.report(EUR, 'BUST', { refExecutionId: executionId });
    expect(await flagged()).toEqual([stop]);
  });

  test.each(['watched', 'raised'])(
    'needs attention after a bust while the check settles it, if %s',
    async (state) => {
      const { account, desk, flagged } = await cancelled();
      if (state === 'raised') expect(await flagged()).toEqual([stop]);
      await desk.round();
      const { executionId } = await account.report(EUR, 'FILL', { quantity: '200000', price });
      await duringCheck(account.accountId, stop, () =>
        account.report(EUR, 'BUST', { refExecutionId: executionId }),
      );
      expect(await flagged()).toEqual([stop]);
    },
  );

  test("needs attention again if the client's own exit is busted", async () => {
    const { account, desk, flagged } = await cancelled();
    await market.hold({ EURUSD: '1.1' });
    await desk.round();
    const { clientOrderId, executionId } = await account.trade('EURUSD', String(-Number(held)), '1.1');
    expect(await flagged()).toEqual([]);
    await account.report(clientOrderId, 'BUST', { refExecutionId: executionId });
    expect(await flagged()).toEqual([stop]);
  });

  test('needs attention again if the closing order is busted under a new symbol', async () => {
    const { account, desk, flagged } = await cancelled();
    await desk.rename('EURUSD', 'GBPUSD');
    await market.hold({ GBPUSD: price });
    await desk.laterRound();
    const { executionId } = await account.report(GBP, 'FILL', { quantity: '200000', price });
    expect(await flagged()).toEqual([]);
    await account.report(GBP, 'BUST', { refExecutionId: executionId });
    expect(await flagged()).toEqual([stop]);
  });

  test('stays settled if a trade of a later position is busted', async () => {
    const { account, desk, flagged } = await cancelled();
    await desk.round();
    await account.report(EUR, 'FILL', { quantity: '200000', price });
    expect(await flagged()).toEqual([]);
    await market.hold({ EURUSD: '1.1' });
    await desk.round();
    await account.trade('EURUSD', String(Number(held) / 100), '1.1');
    const { clientOrderId, executionId } = await account.trade('EURUSD', String(-Number(held) / 100), '1.1');
    await account.report(clientOrderId, 'BUST', { refExecutionId: executionId });
    expect(await flagged()).toEqual([]);
  });

  test('is followed through a symbol change, and stays seen', async () => {
    const { account, desk, flagged } = await cancelled();
    await desk.rename('EURUSD', 'GBPUSD');
    expect(await flagged()).toEqual([stop]);
    const key = { accountId: account.accountId, clientOrderId: stop };
    await markOrderSeen(market.pool, key, REASONS.stop_cancelled, TESTER);
    expect(await flagged()).toEqual([]);
  });
});

test.each([
  ['FILL', { quantity: '10000', price: '1.1' }, ['g:entry:1']],
  ['FILL', { quantity: '4000', price: '1.1' }, ['g:entry:1']],
  ['CANCELLED', { cumulativeQuantity: '0' }, []],
] as const)('the entry of a cancelled bracket stands for its stop after %s %j', async (type, report, ids) => {
  const { account, desk, flagged } = await setup('stop_missing');
  await account.trade('EURUSD', '200000', '1.1');
  await desk.group({
    quantity: '10000',
    entry: { ...limit('1.1'), timeInForce: 'gtc' },
    stopLoss: { stopPrice: '1' },
  });
  await market.hold({ EURUSD: '1.07' });
  await desk.round();
  await account.report('g:entry:1', type, report);
  expect(await flagged()).toEqual(ids);
});

test.each([
  ['buy', 'sell', '1.05', '10000', ['stop']],
  ['sell', 'buy', '1.15', '10000', ['stop']],
  ['buy', 'sell', '1.05', '0', []],
] as const)(
  'after a %s, a %s stop at %s is cancelled before the fill of %s is known',
  async (side, exit, stopPrice, filled, ids) => {
    const { account, desk, flagged } = await setup('stop_missing');
    await account.trade('EURUSD', '200000', '1.1');
    await desk.rest('entry', '10000', { symbol: 'GBPUSD', side });
    await desk.rest('stop', '10000', { symbol: 'GBPUSD', side: exit, stopPrice });
    await market.hold({ EURUSD: '1.07' });
    await desk.round();
    await desk.confirmCancel('stop');
    expect(await flagged()).toEqual([]);
    await desk.confirmCancel('entry', filled);
    expect(await flagged()).toEqual([]);
    if (filled !== '0') await account.report('entry', 'FILL', { quantity: filled, price: '1.1' });
    expect(await flagged()).toEqual(ids);
    expect((await findDueWork(market.pool, [WORK.aftermath])).includes(WORK.aftermath)).toBe(ids.length > 0);
  },
);

describe.each(['before', 'after'])('a trade is amended %s the closing order fills', (when) => {
  test.each([
    ['200000', '1.13', 'BUST', {}, '200000'],
    ['-200000', '1.07', 'CORRECT', { quantity: '150000', price: '1.07' }, '-50000'],
    ['200000', '1.13', 'CORRECT', { quantity: '200000', price: '1.1' }, undefined],
  ] as const)('%s at %s: %s %j', async (held, price, type, change, repair) => {
    const { account, desk, flagged } = await setup('overclosed');
    const { clientOrderId, executionId } = await account.trade('EURUSD', held, price);
    await market.hold();
    await desk.round();
    const steps = [
      () => account.report(clientOrderId, type, { refExecutionId: executionId, ...change }),
      () => account.report(EUR, 'FILL', { quantity: '200000', price: '1.1' }),
    ];
    for (const step of when === 'before' ? steps : steps.toReversed()) {
      expect(await flagged()).toEqual([]);
      await step();
    }
    expect(await flagged()).toEqual(repair === undefined ? [] : [EUR]);
    await market.sample();
    await account.trade('EURUSD', repair ?? '-1000', '1.1');
    expect(await flagged()).toEqual([]);
  });
});

test('a closing order needs attention if the trade is busted while it is being stored', async () => {
  const { account, flagged } = await setup('overclosed');
  const { clientOrderId, executionId } = await account.trade('EURUSD', '200000', '1.13');
  await market.hold();
  const { round } = await inTransaction(market.pool, async (holder) => {
    await holder.query(`insert into close_out_claims values ($1, 'EURUSD', 'sell')`, [account.accountId]);
    const begun = market.closeOut();
    await waitFor('the round to wait', async () => (await countLockWaits(market.pool)) === 1);
    await account.report(clientOrderId, 'BUST', { refExecutionId: executionId });
    return { round: begun };
  });
  await round;
  expect(await flagged()).toEqual([]);
  await account.report(EUR, 'FILL', { quantity: '200000', price: '1.1' });
  expect(await flagged()).toEqual([EUR]);
});

test.each(['during', 'after'])(
  'a closing order needs attention again if its repair is busted %s the check',
  async (when) => {
    const { account, desk, flagged } = await setup('overclosed');
    const bust = ({ clientOrderId, executionId }: { clientOrderId: string; executionId: string }) =>
      account.report(clientOrderId, 'BUST', { refExecutionId: executionId });
    const purchase = await account.trade('EURUSD', '200000', '1.13');
    await market.hold();
    await desk.round();
    await account.report(EUR, 'FILL', { quantity: '200000', price: '1.1' });
    await bust(purchase);
    expect(await flagged()).toEqual([EUR]);
    await market.sample();
    const repair = await account.trade('EURUSD', '200000', '1.1');
    if (when === 'after') expect(await flagged()).toEqual([]);
    await (when === 'after' ? bust(repair) : duringCheck(account.accountId, EUR, () => bust(repair)));
    expect(await flagged()).toEqual([EUR]);
  },
);

test.each([
  ['exit', ['g:entry:1']],
  ['purchase', []],
] as const)(
  'the settled entry of a cancelled bracket is watched again if a bust adds to it: the %s',
  async (busted, ids) => {
    const { account, desk, flagged } = await setup('stop_missing');
    const purchase = await account.trade('EURUSD', '200000', '1.1');
    await desk.group({
      quantity: '10000',
      entry: { ...limit('1.1'), timeInForce: 'gtc' },
      stopLoss: { stopPrice: '1' },
    });
    await market.hold({ EURUSD: '1.07' });
    await desk.round();
    await account.report('g:entry:1', 'FILL', { quantity: '10000', price: '1.1' });
    await market.hold({ EURUSD: '1.1' });
    await desk.round();
    const exit = await account.trade('EURUSD', '-210000', '1.1');
    expect(await flagged()).toEqual([]);
    const { clientOrderId, executionId } = { exit, purchase }[busted];
    await account.report(clientOrderId, 'BUST', { refExecutionId: executionId });
    expect((await findDueWork(market.pool, [WORK.aftermath])).includes(WORK.aftermath)).toBe(ids.length > 0);
    expect(await flagged()).toEqual(ids);
  },
);
