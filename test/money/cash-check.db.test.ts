import { tradingRuleChangeBody } from '../../src/contracts/trading';
import { countNegativeBalances, lockAccounts } from '../../src/db/money/balances';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { findTightestLimit } from '../../src/db/orders/allowed-quantity';
import { firstRow } from '../../src/db/pool';
import { findPosition } from '../../src/db/positions/positions';
import { inTransaction } from '../../src/db/transaction';
import { lockRouting } from '../../src/db/venues/venues';
import { anExecutionOf, anOrderCommand, applyTo } from '../support/orders';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { FundedAccount } from './funded-account';
import { pool } from './market';

async function setup(amount = '1000', currency = 'USD'): Promise<FundedAccount> {
  const account = await FundedAccount.open(pool);
  await account.transfer('DEPOSIT', amount, { currency });
  await account.setRule({ funds: 'cash' });
  return account;
}

const buy = (quantity: string, limitPrice = '100', symbol = 'ACME') =>
  ({ symbol, type: 'limit', quantity, limitPrice }) as const;
const sell = (...terms: Parameters<typeof buy>) => ({ ...buy(...terms), side: 'sell' }) as const;
const lacks = (
  currency: string | null,
  required: string | null,
  available: string,
  allowedQuantity: string,
) => ({ code: 'INSUFFICIENT_FUNDS', currency, required, available, allowedQuantity });

describe('with the cash check', () => {
  test('a buy needs its value with the multiplier and the reserve', async () => {
    const account = await setup();
    await account.setRule({ reservePercent: '1' });
    expect(await account.refused(buy('10'))).toMatchObject({
      ...lacks('USD', '1010', '1000', '9'),
      detail: '1000 USD is available, and the order needs 1010; up to 9 is possible',
    });
    account.quoteAt(4);
    await account.accepted({ symbol: 'CALL', quantity: '1' });
    expect(await account.refused({ symbol: 'CALL', quantity: '2' })).toMatchObject(
      lacks('USD', '808', '596', '1'),
    );
    expect(await account.refused({ symbol: 'BTCUSDT', quantity: '1' })).toMatchObject(
      lacks('USDT', '4.04', '0', '0'),
    );
  });

  test('a currency cannot be sold after a fee has taken a part of it', async () => {
    const account = await setup('10000', 'USDT');
    await account.trade('BTCUSDT', '0.1', '60000');
    await account.report('-0.0001', { currency: 'BTC' });
    expect(await account.balances()).toEqual({ USDT: '4000', BTC: '0.0999' });
    expect(await findPosition(pool, { accountId: account.accountId, symbol: 'BTCUSDT' })).toMatchObject({
      quantity: '0.1',
    });
    for (const state of ['ACTIVE', 'REDUCE_ONLY'] as const) {
      await account.setRule({ state, reservePercent: '1' });
      expect(await account.refused(sell('0.1', '60000', 'BTCUSDT'))).toMatchObject(
        lacks('BTC', '0.1', '0.0999', '0.0999'),
      );
    }
    await account.accepted(sell('0.0999', '60000', 'BTCUSDT'));
    expect(await account.transfer('WITHDRAWAL', '0.0001', { currency: 'BTC' })).toBe('refused');
  });

  test('shares are sold only once, also by an account that owes money', async () => {
    const account = await setup();
    await account.trade('ACME', '10', '100');
    await account.report('-1');
    await (await FundedAccount.open(pool)).report('-1');
    expect(await countNegativeBalances(pool)).toBe(1);
    await account.accepted(sell('6'));
    expect(await account.refused(sell('5'))).toMatchObject(lacks(null, '5', '4', '4'));
    expect(await account.refused(buy('1'))).toMatchObject(lacks('USD', '100', '-1', '0'));
  });

  test('fills that a cancel announces stay reserved until they arrive', async () => {
    const account = await setup();
    const order = await account.accepted(buy('10'));
    expect(await account.available()).toBe('0');
    await applyTo(pool, order, anExecutionOf(order, 'CANCELLED', { cumulativeQuantity: '4' }));
    expect(await account.available()).toBe('600');
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '4', price: '99' }));
    expect(await account.available()).toBe('604');
  });

  test('earlier orders count, and fills that wait for a decision', async () => {
    const account = await setup();
    await account.setRule({ funds: null });
    const order = await account.accepted({ symbol: 'ACME', quantity: '11' });
    const unknown = anOrderCommand({ accountId: account.accountId, symbol: 'ACME' });
    await applyTo(pool, unknown, anExecutionOf(unknown, 'FILL', { price: '20' }));
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { symbol: 'CALL', price: '0.03' }));
    await account.setRule({ funds: 'cash' });
    expect(await account.refused(buy('1'))).toMatchObject({ available: '-123' });
    await pool.query('update orders set quote_evidence = null where account_id = $1', [account.accountId]);
    expect(await account.available()).toBe('0');
  });

  test.each([
    ['120', '400', 'REPLACED', '400'],
    ['120', '400', 'REPLACE_REJECTED', '500'],
    ['80', '500', 'REPLACED', '600'],
  ] as const)(
    'a replacement at %s leaves %s, and after %s %s',
    async (limitPrice, meanwhile, answer, afterwards) => {
      const account = await setup();
      const order = await account.accepted(buy('5'));
      await account.replace(order, { limitPrice });
      expect(await account.available()).toBe(meanwhile);
      await applyTo(pool, order, anExecutionOf(order, answer));
      expect(await account.available()).toBe(afterwards);
    },
  );

  test('a replacement needs only what is unfilled, and can always keep what is reserved', async () => {
    const account = await setup();
    const order = await account.accepted(buy('8'));
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '4', price: '100' }));
    expect(await account.replace(order, { quantity: '11', limitPrice: '50' })).toMatchObject({
      reason: '600 USD is available, and the order needs 700; up to 10 is possible',
    });
    await account.report('-500');
    expect(await account.replace(order, { limitPrice: '99' })).toMatchObject({ status: 'PENDING' });
  });

  test('a stop order counts with its stop price', async () => {
    const account = await setup();
    const stop = { symbol: 'ACME', quantity: '5', stopPrice: '120' };
    const order = await account.accepted(stop);
    expect(await account.refused(stop)).toMatchObject(lacks('USD', '600', '400', '3'));
    await account.replace(order, { stopPrice: '130' });
    expect(await account.available()).toBe('350');
  });

  test('a larger market order counts with the quote of its replacement', async () => {
    const account = await setup();
    const order = await account.accepted({ symbol: 'ACME', quantity: '2' });
    account.quoteAt(150);
    await account.replace(order, { quantity: '4' });
    await applyTo(pool, order, anExecutionOf(order, 'REPLACED'));
    expect(await account.available()).toBe('400');
  });

  test('a negative price frees no money for the buyer, and costs the seller', async () => {
    const account = await setup();
    await account.trade('ACME', '9', '100');
    account.quoteAt(-20);
    await account.accepted(buy('50', '-20'));
    await account.accepted(sell('2', '-20'));
    expect(await account.refused(sell('4', '-20'))).toMatchObject(lacks('USD', '80', '60', '3'));
  });

  test('an order needs what it will reserve, also if its limit and the quote have different signs', async () => {
    const account = await setup('100');
    await account.trade('ACME', '1', '100');
    await account.setRule({ maxPriceDifference: '1000', symbol: 'ACME' });
    await account.accepted(buy('10', '-5'));
    account.quoteAt(-3);
    const stop = { symbol: 'ACME', side: 'sell', quantity: '1', stopPrice: '5' } as const;
    expect(await account.refused(stop)).toMatchObject(lacks('USD', '3', '0', '0'));
    await account.accepted(sell('1', '5'));
    expect(await account.available()).toBe('0');
  });

  test('the refusal names what allows least', async () => {
    const account = await setup();
    expect(await account.refused(buy('1', '100', 'ES'))).toMatchObject({ rule: 'settlement' });
    await account.setRule({ maxOrderQuantity: '15' });
    expect(await account.refused(buy('20'))).toMatchObject(lacks('USD', '2000', '1000', '10'));
    const intended = { accountId: account.accountId, symbol: 'ACME', side: 'buy' } as const;
    expect(await findTightestLimit(pool, intended, { bid: 299, ask: 300 }, jest.fn())).toEqual(
      lacks('USD', null, '1000', '3'),
    );
    await account.setRule({ maxOrderQuantity: '5' });
    expect(await account.refused(buy('20'))).toMatchObject({ code: 'LIMIT_EXCEEDED', allowedQuantity: '5' });
  });

  test.each([
    ['the order', '200'],
    ['the withdrawal', '700'],
  ])('only one of an order and a withdrawal gets the money, if %s is first in line', async (first, left) => {
    const account = await setup();
    const rivals = [() => account.submit(buy('8')), () => account.transfer('WITHDRAWAL', '300')];
    const waiting: Promise<unknown>[] = [];
    await inTransaction(pool, async (connection) => {
      await lockAccounts(connection, [account.accountId]);
      for (const start of first === 'the order' ? rivals : rivals.toReversed()) {
        waiting.push(start());
        await waitFor('it to wait', async () => (await countLockWaits(pool)) === waiting.length);
      }
    });
    await Promise.all(waiting);
    expect(await account.available()).toBe(left);
  });

  test.each([
    [2, 1],
    [30, 1],
    [30, 2],
  ])(
    '50 orders, replacements and withdrawals at once share the money for %i of them, with %i venues',
    async (affordable, venues) => {
      if (venues === 2) await pool.query(`insert into venues (name) values ('b')`);
      const [account, receiver] = [await setup(String(1_000 + 100 * affordable)), await setup()];
      const open = await Promise.all(Array.from({ length: 10 }, () => account.accepted(buy('1'))));
      const buyAndFill = async (symbol: string, price: string): Promise<boolean> => {
        account.quoteAt(Number(price));
        const { order } = await account.submit(buy('1', price, symbol));
        if (order !== undefined) await applyTo(pool, order, anExecutionOf(order, 'FILL', { price }));
        return order !== undefined;
      };
      const rivals = await inTransaction(pool, async (connection) => {
        // Withdrawals wait for the first lock and orders for the second, so that all start together.
        await lockAccounts(connection, [account.accountId]);
        await lockRouting(connection);
        const started = open.flatMap((order) => [
          buyAndFill('CALL', '1'),
          buyAndFill('ACME', '100'),
          account.replace(order, { quantity: '2' }).then((row) => JSON.stringify(row).includes('PENDING')),
          account.transfer('WITHDRAWAL', '100'),
          account.transfer('TRANSFER', '100', { toAccountId: receiver.accountId }),
        ]);
        await waitFor('the rivals to wait', async () => {
          const { rows } = await connection.query(
            `select from pg_locks join pg_database d on d.oid = database where not granted and datname = current_database()`,
          );
          return rows.length === pool.totalCount - 1;
        });
        return started;
      });
      const spent = await Promise.all(rivals);
      expect(spent.filter((outcome) => outcome === true || outcome === 'booked')).toHaveLength(affordable);
      expect([await account.available(), await account.differences()]).toEqual(['0', []]);
      await pool.query(`delete from venues where name = 'b'`);
    },
  );
});

describe('with the cash check and a commission of 1', () => {
  const charge = ({ accountId }: FundedAccount, change: object = {}) =>
    setSchedule(pool, { accountId, minimum: '1', reason: 'a test', ...change }, 'ann');

  test('a sell needs no money for it', async () => {
    const account = await setup();
    await account.trade('ACME', '10', '100');
    await charge(account);
    expect((await account.submit(sell('10'))).refusal).toBeUndefined();
  });

  test('a buy needs it in the currency of the schedule', async () => {
    const account = await setup();
    await charge(account, { currency: 'USDT' });
    expect(await account.refused(buy('10'))).toMatchObject(lacks('USDT', '1', '0', '0'));
    await account.transfer('DEPOSIT', '1', { currency: 'USDT' });
    await account.accepted(buy('10'));
  });

  test('buying back a currency needs its price, and the commission only beyond the short position', async () => {
    const account = await FundedAccount.open(pool);
    await account.trade('BTCUSDT', '-2', '100');
    await account.setRule({ funds: 'cash' });
    await charge(account);
    expect(await account.refused(buy('2', '101', 'BTCUSDT'))).toMatchObject({ required: '202' });
    expect(await account.refused(buy('3', '100', 'BTCUSDT'))).toMatchObject({ required: '301' });
    await account.accepted(buy('2', '100', 'BTCUSDT'));
  });

  test('money that pays for it does not limit a buy at a negative price', async () => {
    const account = await setup('1');
    await charge(account);
    const text = `select lacking_funds($1, 'ACME', 'buy', null, -20, 0, null, 0, terms => commission_terms($1, 'ACME')) as "lack"`;
    expect(await firstRow(pool, { text, values: [account.accountId] })).toEqual({ lack: null });
  });
});

test('an account without the check neither needs money nor waits for its lock', async () => {
  const account = await FundedAccount.open(pool);
  await inTransaction(pool, async (connection) => {
    await lockAccounts(connection, [account.accountId]);
    await account.trade('ACME', '10', '100');
  });
  expect(await account.balances()).toEqual({ USD: '-1000' });
});

test.each([null, 'USD'])('maxOrderValue in %s includes the multiplier', async (valueCurrency) => {
  const account = await FundedAccount.open(pool);
  await account.setRule({ maxOrderValue: '100000', valueCurrency });
  account.quoteAt(5054.2);
  expect(await account.refused({ symbol: 'ES', quantity: '2' })).toMatchObject({
    value: '505420',
    allowedQuantity: '0',
  });
});

test('a maxOrderValue that cannot be converted allows less than any other limit', async () => {
  const account = await FundedAccount.open(pool);
  await account.setRule({ maxOrderQuantity: '5', maxOrderValue: '100000', valueCurrency: 'USDT' });
  expect(await account.refused(buy('10'))).toMatchObject({ limit: 'maxOrderValue', allowedQuantity: '0' });
});

test.each([
  [{ funds: 'cash' }, 'funds'],
  [{ accountId: 'acme', symbol: 'ES', funds: 'cash' }, 'funds'],
  [{ accountId: 'acme', funds: 'margin' }, 'funds'],
  [{ accountId: 'acme', reservePercent: '-1' }, 'reservePercent'],
  [{ accountId: 'acme', reservePercent: '100.5' }, 'reservePercent'],
])('the rule %j is refused for its %s', (change, field) => {
  expect(tradingRuleChangeBody.safeParse({ ...change, reason: 'a test' }).error?.issues).toMatchObject([
    { path: [field] },
  ]);
});
