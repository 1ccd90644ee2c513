import { advanceCloseOut } from '../../src/db/margin/close-out';
import { countLevels } from '../../src/db/margin/levels';
import { takeDueCloseOuts } from '../../src/db/margin/rounds';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { advanceDueGroup } from '../../src/db/order-groups/advance-group';
import { storeClientsCancel, storeOperatorsCancel, sweepMassCancel } from '../../src/db/orders/mass-cancels';
import { storeReplacement } from '../../src/db/orders/replacements';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { importInstruments } from '../../src/db/trading/instruments';
import { OPERATOR_END } from '../../src/domain/execution';
import { outgoingCommand } from '../../src/kafka/venue-commands';
import { TESTER } from '../support/author';
import { claimPlans } from '../support/outbox';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { INSTRUMENTS, Market, type MarginAccount } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  await database.pool.query('delete from venue_commands; delete from lost_actions');
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const FIRST = 'close-out:EURUSD:1';
const WHOLE = `${FIRST} sell 200000`;
const STOP = 'g:sl:1';

async function fallen(): Promise<MarginAccount> {
  const account = await market.accountA();
  await market.hold({ EURUSD: '1.07' });
  return account;
}

async function protect({ accountId }: MarginAccount, symbol = 'EURUSD', groupId = 'g'): Promise<void> {
  const terms =
    symbol === 'ES' ? { quantity: '1', stopPrice: '4000' } : { quantity: '200000', stopPrice: '1.06' };
  const { quantity, stopPrice } = terms;
  const group = { accountId, groupId, symbol, side: 'buy', quantity, stopLoss: { stopPrice } } as const;
  await acceptGroup({ ...market.parts, maxOpenGroups: 10 }, group);
}

/** Runs a round, and returns the closing orders and what it waits for. */
async function round(account: MarginAccount): Promise<unknown[]> {
  await market.closeOut();
  return [await account.closingOrders(), (await account.margin()).obstacle];
}

const changeInstrument = (symbol: string, change: object) =>
  importInstruments(
    market.pool,
    [{ ...INSTRUMENTS.find((each) => each.symbol === symbol)!, ...change }],
    TESTER,
  );

test('a closed gate, a single bad sample and a wide spread close nothing', async () => {
  const account = await market.accountA();
  for (const price of [null, null, null, '1.09', '1.07', '1.09', '1.06/1.12', '1.06/1.12']) {
    await market.sample({ EURUSD: price });
    await market.closeOut();
  }
  expect(await account.closingOrders()).toEqual([]);
  expect(await account.margin()).toMatchObject({ equity: '8000', level: 'MARGIN_CALL' });
});

test('an account that has not opted in gets its level, and keeps its position', async () => {
  const account = await market.accountA('10000', { closeOut: false });
  await market.hold({ EURUSD: '1.07' });
  await advanceCloseOut(market.parts, account.accountId);
  expect([await account.closingOrders(), (await account.margin()).level]).toEqual([[], 'CLOSE_OUT']);
});

test('many processes place one order, and wait for a silent venue', async () => {
  const account = await fallen();
  const rounds = () => Promise.all([1, 2, 3, 4].map(() => advanceCloseOut(market.parts, account.accountId)));
  await rounds();
  await account.age(3_600);
  await rounds();
  expect(await round(account)).toEqual([[WHOLE], `the venue has not finished ${FIRST}`]);
  const audited = `select new_value from audit_log where action = 'close out' and subject like $1 || ' %'`;
  expect(await account.list(audited)).toEqual([
    {
      ...{
        clientOrderId: FIRST,
        symbol: 'EURUSD',
        side: 'sell',
        quantity: '200000',
        prices: { EURUSD: '1.07' },
      },
      ...{ currency: 'USD', equity: '4000', initialMargin: '8560', maintenanceMargin: '4280' },
      bestCase: { equity: '4000', initialMargin: '8560', maintenanceMargin: '4280' },
      bands: { EURUSD: { low: '1.07', high: '1.07', isDoubtful: false } },
      profits: { EURUSD: '-6000' },
      passedOver: [],
      cancelled: [],
    },
  ]);
  await account.report(FIRST, 'FILL', { quantity: '200000', price: '1.04' });
  await rounds();
  await market.sample();
  expect(await account.margin()).toMatchObject({ equity: '-2000', level: 'OK' });
  expect(await account.levels()).toEqual(['MARGIN_CALL', 'CLOSE_OUT', 'OK']);
  expect([await account.closingOrders(), (await countLevels(market.pool)).negative]).toEqual([[WHOLE], 1]);
});

test('the closing order leaves like that of a group, and says what it is', async () => {
  const { accountId } = await fallen();
  await market.closeOut();
  const [claimed] = await claimPlans(market.pool, 1_000);
  const { command, attempt, sendBy, order } = claimed!;
  const finders = { findInstruments: () => Promise.resolve({}), findTerms: () => Promise.resolve(undefined) };
  const outgoing = await outgoingCommand(finders, { command, attempt, sendBy, ...order });
  expect(outgoing.command).toMatchObject({ command: 'NEW_ORDER', type: 'market', timeInForce: 'ioc' });
  expect(outgoing.origin).toEqual({ reduceOnly: true, closeOut: true });
  const resumable = await findResumableOrder(market.pool, { accountId, clientOrderId: FIRST });
  expect(resumable).toMatchObject({ closeOut: true, publication: { isUnsent: false } });
});

test("a client's cancel-all and a replacement leave the closing order alone, and an operator's cancel-all reaches it", async () => {
  const account = await fallen();
  const { accountId } = account;
  const { pool } = market;
  const sentBy = { keyId: 'key', requestId: 'request' };
  await market.closeOut();
  await sweepMassCancel(pool, await storeClientsCancel(pool, 'all', { accountId }, sentBy));
  expect(await account.cancelled()).toEqual([]);
  expect(
    await storeReplacement(pool, {
      accountId,
      clientOrderId: FIRST,
      replaceId: 'r',
      quantity: '1000',
      sentBy,
    }),
  ).toMatchObject({ status: 'REFUSED', reason: 'the close-out decides the terms of this order' });
  await sweepMassCancel(pool, await storeOperatorsCancel(pool, { accountId }, sentBy));
  expect(await account.cancelled()).toEqual([FIRST]);
});

test('a short position is bought back', async () => {
  const account = await market.account('10000');
  await account.trade('EURUSD', '-200000', '1.1');
  await market.hold({ EURUSD: '1.13' });
  expect((await round(account))[0]).toEqual([`${FIRST} buy 200000`]);
});

test('the worst position goes, and the other stays once the margin is covered', async () => {
  const account = await market.accountB();
  await market.hold({ EURUSD: '1.04', ES: '4920' });
  expect(await account.margin()).toMatchObject({ equity: '9000', maintenanceMargin: '10310' });
  await market.closeOut();
  await account.report(FIRST, 'FILL', { quantity: '200000', price: '1.0399' });
  expect(await round(account)).toEqual([[WHOLE], undefined]);
  await market.sample();
  expect(await account.margin()).toMatchObject({
    equity: '8980',
    maintenanceMargin: '6150',
    level: 'MARGIN_CALL',
  });
});

test('a market that has closed keeps its price, and its position stays', async () => {
  const account = await market.accountB();
  await market.hold({ ES: '4760' }, 8);
  const day = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);
  await changeInstrument('ES', { tradingHours: `${day} 09:00-17:00` });
  await market.hold({ ES: null, EURUSD: '1.08' });
  expect(await account.margin()).toMatchObject({ equity: '9000', maintenanceMargin: '10270' });
  await market.closeOut();
  await account.report(FIRST, 'FILL', { quantity: '200000', price: '1.08' });
  await market.sample();
  expect(await round(account)).toEqual([[WHOLE], undefined]);
  expect(await account.margin()).toMatchObject({
    equity: '9000',
    maintenanceMargin: '5950',
    level: 'MARGIN_CALL',
  });
});

test('an account that waits for its closing order goes before one that only has a claim to end', async () => {
  const waiting = await market.accountA('12000');
  const closed = await fallen();
  await market.closeOut();
  await closed.report(FIRST, 'FILL', { quantity: '200000', price: '1.07' });
  await market.hold({ EURUSD: '1.05' });
  expect(await takeDueCloseOuts(market.pool, 5)).toEqual([waiting.accountId, closed.accountId]);
});

test('the worst account is first', async () => {
  const accounts = [await market.accountA('10100'), await market.accountA('9000'), await market.accountA()];
  await market.hold({ EURUSD: '1.07' });
  expect(await takeDueCloseOuts(market.pool, 5)).toEqual(
    [1, 2, 0].map((index) => accounts[index]!.accountId),
  );
  expect(await takeDueCloseOuts(market.pool, 5)).toEqual([]);
});

test('meanwhile, the account may only send orders that add no margin', async () => {
  const account = await fallen();
  expect(await account.refused({ side: 'buy', quantity: '1000' })).toMatchObject({ code: 'REDUCE_ONLY' });
  await account.accepted({ side: 'sell', quantity: '1000' });
});

test('an id that a client has taken is skipped', async () => {
  const account = await market.accountA();
  await account.refused({ clientOrderId: FIRST, quantity: '900000' });
  await market.hold({ EURUSD: '1.07' });
  expect((await round(account))[0]).toEqual(['close-out:EURUSD:2 sell 200000']);
});

test('a position above maxQuantity is closed in parts, and only as far as needed', async () => {
  const account = await fallen();
  await changeInstrument('EURUSD', { maxQuantity: '150000' });
  await market.closeOut();
  await account.report(FIRST, 'FILL', { quantity: '150000', price: '1.07' });
  expect(await round(account)).toEqual([[`${FIRST} sell 150000`], undefined]);
});

describe('nothing is placed', () => {
  test.each<[string, (account: MarginAccount) => unknown, string | undefined]>([
    [
      'if the gate has closed since the sample',
      () => {
        market.quote({ EURUSD: null });
      },
      'would be refused: stale quote',
    ],
    ['if a deposit has come since the sample', (account) => account.transfer('DEPOSIT', '280'), undefined],
    ['after close-out was turned off', (account) => account.setRule({ closeOut: false }), undefined],
    [
      'once the prices have expired',
      () => market.pool.query('update margin_prices set good_until = now()'),
      'a good price of EURUSD',
    ],
    [
      'in a halt',
      (account) => account.setRule({ symbol: 'EURUSD', state: 'HALTED' }),
      'trading in EURUSD is halted',
    ],
    [
      'after a restore',
      () => market.pool.query(`update event_publication set checked_database = 'another'`),
      'not checked',
    ],
    [
      'while a lost action waits',
      () =>
        market.pool.query(`
          insert into lost_actions (id, action, done_at, entry, description, can_be_applied, state)
          values ('x', 'transfer money', now(), '{}', 'a deposit', true, 'waiting')`),
      'a lost action waits',
    ],
  ])('%s', async (_, happen, obstacle) => {
    const account = await fallen();
    await happen(account);
    expect(await round(account)).toEqual([[], obstacle && expect.stringContaining(obstacle)]);
    expect(await account.list(`select status from orders where account_id = $1`)).toEqual(['FILLED']);
  });

  test('if the gate does not answer', async () => {
    const account = await fallen();
    await market.closeOut({ ...market.parts, askGate: () => Promise.reject(new Error('silent')) });
    expect((await account.margin()).obstacle).toBe('the quote gate does not answer');
    expect((await round(account))[0]).toEqual([WHOLE]);
  });
});

describe('a stop and a close-out in the same second', () => {
  async function setup() {
    const account = await market.accountA();
    await protect(account);
    await account.report(STOP, 'NEW');
    await market.hold({ EURUSD: '1.07' });
    expect(await round(account)).toEqual([[], `the venue has not finished ${STOP}`]);
    expect(await account.cancelled()).toEqual([STOP]);
    return account;
  }

  test('the stop fills, and nothing else is sold', async () => {
    const account = await setup();
    await account.report(STOP, 'FILL', { quantity: '200000', price: '1.06' });
    expect(await round(account)).toEqual([[], undefined]);
  });

  test('the stop is cancelled, and its group places no other', async () => {
    const account = await setup();
    await account.report(STOP, 'CANCELLED', { cumulativeQuantity: '0' });
    await advanceDueGroup(market.parts, { accountId: account.accountId, groupId: 'g' });
    expect((await round(account))[0]).toEqual([WHOLE]);
  });

  test('a fill that the cancel announces is waited for', async () => {
    const account = await setup();
    await account.report(STOP, 'CANCELLED', { cumulativeQuantity: '1000' });
    expect((await round(account))[0]).toEqual([]);
    await account.report(STOP, 'FILL', { quantity: '1000', price: '1.06' });
    expect((await round(account))[0]).toEqual([`${FIRST} sell 199000`]);
  });

  test('a stop that is called filled after a cancel without a total is not sold again', async () => {
    const account = await setup();
    await account.report(STOP, 'CANCELLED');
    await account.report(STOP, 'STATUS', { orderStatus: 'FILLED' });
    await advanceDueGroup(market.parts, { accountId: account.accountId, groupId: 'g' });
    expect((await round(account))[0]).toEqual([]);
  });

  test('a cancel without a total is followed by one status request', async () => {
    const account = await setup();
    await account.report(STOP, 'CANCELLED');
    await market.closeOut();
    expect((await round(account))[0]).toEqual([]);
    const { rows } = await market.pool.query(`select from venue_commands where command = 'STATUS_REQUEST'`);
    expect(rows).toHaveLength(1);
    await account.report(STOP, 'STATUS', { orderStatus: 'CANCELLED' });
    expect((await round(account))[0]).toEqual([WHOLE]);
  });

  test("an operator's end resolves a stop that the venue has lost", async () => {
    const account = await setup();
    await account.report(STOP, 'CANCELLED', OPERATOR_END);
    expect((await round(account))[0]).toEqual([WHOLE]);
  });

  test('fills that the venue has announced count although an operator has ended their order', async () => {
    const account = await setup();
    await account.report(STOP, 'CANCELLED', {
      ...OPERATOR_END,
      executedAt: new Date(Date.now() + 30_000).toISOString(),
    });
    await account.report(STOP, 'CANCELLED', { cumulativeQuantity: '1' });
    expect((await round(account))[0]).toEqual([]);
  });

  test('a cancel that the venue has rejected is repeated after a pause', async () => {
    const account = await setup();
    await account.report(STOP, 'CANCEL_REJECTED');
    await market.closeOut();
    expect(await account.cancelled()).toEqual([]);
    await account.age(5);
    await market.closeOut();
    expect(await account.cancelled()).toEqual([STOP]);
  });
});

test('in other symbols, orders that add are cancelled, and stops stay', async () => {
  const account = await market.accountB();
  await protect(account, 'ES');
  await account.accepted({
    clientOrderId: 'adds',
    symbol: 'GBPUSD',
    quantity: '1000',
    type: 'limit',
    limitPrice: '1',
  });
  await market.hold({ EURUSD: '1.04', ES: '4920' });
  expect([(await round(account))[0], await account.cancelled()]).toEqual([[WHOLE], ['adds']]);
});

test('after a closing order that fills nothing, the next waits 5 seconds, and then 10', async () => {
  const account = await fallen();
  const countAfter = async (seconds: number) => {
    await account.age(seconds);
    await market.closeOut();
    return (await account.closingOrders()).length;
  };
  await market.closeOut();
  await account.report(FIRST, 'REJECTED');
  expect([await countAfter(0), await countAfter(5)]).toEqual([1, 2]);
  await account.report('close-out:EURUSD:2', 'EXPIRED', { cumulativeQuantity: '0' });
  expect([await countAfter(5), await countAfter(5)]).toEqual([2, 3]);
});

test('a closing order that has ended without a total is waited for, however old it is', async () => {
  const account = await fallen();
  await market.closeOut();
  await account.report(FIRST, 'CANCELLED');
  await account.age(86_400);
  expect((await round(account))[0]).toEqual([WHOLE]);
});

test('a bust of the closing fill brings the position back, and it is closed out again', async () => {
  const account = await fallen();
  await market.closeOut();
  const fill = await account.report(FIRST, 'FILL', { quantity: '200000', price: '1.07' });
  await account.report(FIRST, 'BUST', { refExecutionId: fill.executionId });
  await account.report(FIRST, 'STATUS', { orderStatus: 'CANCELLED', cumulativeQuantity: '0' });
  await account.age(5);
  expect((await round(account))[0]).toEqual([WHOLE, 'close-out:EURUSD:2 sell 200000']);
});
