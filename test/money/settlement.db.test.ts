import { bookExecutions, bookExecutionsWithin } from '../../src/db/executions/apply-executions';
import { findPosition } from '../../src/db/positions/positions';
import { importInstruments, removeInstruments } from '../../src/db/trading/instruments';
import { atomically, inTransaction } from '../../src/db/transaction';
import { TESTER } from '../support/author';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { anInstrument, FULL, FundedAccount, PROFIT } from './funded-account';
import { pool } from './market';

let account: FundedAccount;
beforeEach(async () => {
  account = await FundedAccount.open(pool);
});

const define = (symbol: string, terms: object = {}, restate = false) =>
  importInstruments(pool, [anInstrument(symbol, terms)], TESTER, { restate });
const held = (symbol: string) => findPosition(pool, { accountId: account.accountId, symbol });

describe('a trade', () => {
  test('that is busted changes the profit of later ones', async () => {
    const first = await account.trade('ES', '1', '5000');
    await account.trade('ES', '1', '5010');
    await account.trade('ES', '-1', '5020');
    await account.bust(first);
    expect(await account.entries()).toEqual(['FILL 750', 'BUST -250']);
    expect(await held('ES')).toMatchObject({ quantity: '0', realisedProfit: '500' });
  });

  test('rounds the running total of its profit', async () => {
    await define('CFD', PROFIT);
    await account.trade('CFD', '1', '1');
    await account.trade('CFD', '2', '1.1');
    await account.trade('CFD', '-3', '1.2');
    expect(await account.balances()).toEqual({ USD: '0.4' });
    expect((await held('CFD'))?.realisedProfit).toBe('0.399999999999999999');
    await account.trade('CFD', '2', '1');
    await account.trade('CFD', '-1', '1.004');
    await account.trade('CFD', '-1', '1.004');
    expect(await account.entries()).toEqual(['FILL 0.4', 'FILL 0.01']);
  });

  test('that is paid in full is rounded alone, ties to even', async () => {
    for (const price of ['1.005', '1.015', '-1.025', '0.004']) await account.trade('ACME', '1', price);
    expect(await account.entries()).toEqual(['FILL -1', 'FILL -1.02', 'FILL 1.02']);
  });

  test('moves no money if its transaction or savepoint is rolled back', async () => {
    const order = await account.accepted({ symbol: 'ACME' });
    const batch = { ...keyOf(order), executions: [anExecutionOf(order, 'FILL')] };
    const fail = () => Promise.reject(new Error('undone'));
    await expect(bookExecutions(pool, batch, { beforeCommit: fail })).rejects.toThrow('undone');
    await inTransaction(pool, async (connection) => {
      await expect(
        atomically(connection, () => bookExecutionsWithin(connection, batch).then(fail)),
      ).rejects.toThrow('undone');
      await bookExecutionsWithin(connection, batch);
    });
    expect(await account.entries()).toEqual(['FILL -1.1']);
  });
});

describe('the terms of an instrument', () => {
  test('change only with a restatement, which posts the difference once', async () => {
    await define('OPT', { ...PROFIT, multiplier: '100' });
    await account.trade('OPT', '2', '4.1');
    await account.trade('OPT', '-2', '4.35');
    for (const change of [{ multiplier: '1000' }, FULL, { quoteCurrency: 'EUR' }, { settlement: 'none' }])
      await expect(define('OPT', change)).rejects.toThrow(/OPT .*--restate/);
    await define('OPT', { multiplier: '1000' }, true);
    await define('OPT', { multiplier: '1000' }, true);
    expect(await account.entries()).toEqual(['FILL 50', 'RESTATEMENT 450']);
    await define('OPT', { quoteCurrency: 'EUR' }, true);
    expect(await account.balances()).toEqual({ EUR: '500', USD: '0' });
  });

  test('give an existing position its money, and survive an older file and a removal', async () => {
    await define('PAST');
    const first = await account.trade('PAST', '10', '7');
    expect(await account.balances()).toEqual({});
    await define('PAST', FULL, true);
    await define('PAST');
    const other = await FundedAccount.open(pool);
    const open = await other.accepted({ symbol: 'PAST' });
    await removeInstruments(pool, ['PAST'], TESTER);
    await account.bust(first);
    await applyTo(pool, open, anExecutionOf(open, 'FILL'));
    expect(await account.entries()).toEqual(['RESTATEMENT -70', 'BUST 70']);
    expect(await other.balances()).toEqual({ USD: '-1.1' });
  });

  test('apply to fills that wait for the restatement, also to the first one of a position', async () => {
    await define('RACE', FULL);
    await account.trade('RACE', '1', '3');
    const other = await FundedAccount.open(pool);
    const fills = await inTransaction(pool, async (connection) => {
      await importInstruments(connection, [anInstrument('RACE', { multiplier: '10' })], TESTER, {
        restate: true,
      });
      const waiting = [account, other].map((each) => each.trade('RACE', '1', '5'));
      await waitFor('both fills to wait', async () => (await countLockWaits(pool)) === 2);
      return waiting;
    });
    await Promise.all(fills);
    expect([await account.balances(), await other.balances()]).toEqual([{ USD: '-80' }, { USD: '-50' }]);
  });

  test.each([
    [{ multiplier: '0' }, 'multiplier'],
    [{ ...FULL, settlement: 'T+2' }, 'settlement'],
    [{ settlement: 'full' }, 'moneyDecimals'],
    [{ moneyDecimals: '2' }, 'settlement'],
    [{ ...FULL, moneyDecimals: '19' }, 'moneyDecimals'],
    [{ ...FULL, settlement: 'spot', baseCurrency: 'USD' }, 'baseCurrency'],
  ])('%j are refused for their %s', (terms, field) => {
    expect(() => anInstrument('BAD', terms)).toThrow(`"${field}"`);
  });
});

describe('an adjustment', () => {
  test('moves money only if it counts as a trade', async () => {
    await account.adjust('ACME', { kind: 'OPENING_BALANCE', quantity: '10', price: '5' });
    await account.adjust('ACME', { kind: 'TRANSFER', quantity: '5', price: '6' });
    await account.adjust('ACME', { kind: 'OTHER', quantity: '-2', price: '8' });
    await account.trade('BTCUSDT', '0.1', '60000');
    await account.adjust('BTCUSDT', { kind: 'FEE', quantity: '-0.0001' });
    expect(await account.balances()).toEqual({ USD: '16', USDT: '-6000', BTC: '0.0999' });
  });

  test('pays out the rest of a split, and takes it back if a late trade leaves none', async () => {
    await account.trade('ACME', '5', '30');
    await account.adjust('ACME', { kind: 'SPLIT', ratio: '3:2', lotSize: '1', price: '22' });
    await account.trade('ACME', '1', '30');
    expect(await account.entries()).toEqual(['FILL -150', 'ADJUSTMENT 11', 'FILL -41']);
    expect(await account.balances()).toEqual({ USD: '-180' });
  });

  test('renames only between equal terms, and a bust then changes the profit under the new name', async () => {
    await define('OLD', { ...PROFIT, multiplier: '50' });
    const first = await account.trade('OLD', '1', '5000');
    await account.trade('OLD', '1', '5010');
    await expect(account.adjust('OLD', { kind: 'RENAMING', newSymbol: 'ACME' })).rejects.toThrow(
      'multiplier',
    );
    await account.adjust('OLD', { kind: 'RENAMING', newSymbol: 'ES' });
    await account.trade('ES', '-1', '5020');
    await account.bust(first);
    expect(await account.balances()).toEqual({ USD: '500' });
    await expect(define('OLD', { multiplier: '5' }, true)).rejects.toThrow('OLD was renamed to ES');
  });
});

test.each([
  ['update balances set balance = 1', ['USD balance: 1, not 79', 'USD sum of entries: 1, not 79']],
  ['update balances set fees = 0', ['USD fees: 0, not -1']],
  ['delete from money_entries', ['USD sum of entries: 79, not 0']],
  ['delete from transfers', ['USD balance: 79, not -21']],
  ['update positions set settled = null', ['ACME money: no terms, not -20 USD', 'USD balance: 79, not 99']],
])('the verification notices "%s"', async (damage, differences) => {
  await account.transfer('DEPOSIT', '100');
  await account.trade('ACME', '2', '10');
  await account.report('-1');
  await pool.query(`${damage} where account_id = $1`, [account.accountId]);
  expect(await account.differences()).toEqual(differences);
});
