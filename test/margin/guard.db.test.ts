import { randomUUID } from 'node:crypto';
import { dryRun } from '../../src/db/dry-run';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { decideDifference, listDifferences } from '../../src/db/reconciliation/differences';
import { todayOf } from '../../src/db/nights/nights';
import { Once } from '../../src/db/once';
import { importInstruments } from '../../src/db/trading/instruments';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { inTransaction } from '../../src/db/transaction';
import { readLastKnown } from '../../src/db/valuation/price-views';
import { judge } from '../../src/db/valuation/guard';
import { nextDay } from '../../src/domain/trading-day';
import { anInstrument, PROFIT } from '../money/funded-account';
import { Client } from '../nights/broker';
import { hashTables } from '../operators/all-cases';
import { COMMANDS, openDesk, type Desk, type Fields } from '../operators/desk';
import { TESTER } from '../support/author';
import { publishAtOnce } from '../money/transfers';
import { waitFor } from '../support/wait-for';
import { Market, SAMPLING } from './market';

let desk: Desk;
let market: Market;

beforeAll(async () => {
  desk = await openDesk();
  await publishAtOnce(desk.api.pool);
});
beforeEach(async () => {
  await desk.api.pool.query(`update venues set state = 'ACTIVE'`);
  market = await Market.open(desk.api.pool);
});
afterAll(() => desk.stop());

const run = (way: string, fields: Fields) => desk.run(way, { reason: 'a test', ...fields });
const runDry = (way: string, fields: Fields) =>
  COMMANDS.has(way) ? run(way, { ...fields, dryRun: true }) : run(`${way}DryRun`, fields);
const daysAgo = (days: number) => nextDay(todayOf(SAMPLING), -days);
const noting = (text: string) => ({ refusal: undefined, notes: expect.stringContaining(text) as string });

/** Tries a change as a dry run, then without a consent, and makes it with one. Returns its notes. */
async function expectGuarded(
  way: string,
  fields: Fields,
  accountId: string,
  effect = 'close out',
): Promise<string> {
  const { pool } = desk.api;
  const tables = await hashTables(pool);
  expect(await runDry(way, { ...fields, allowCloseOut: true })).toEqual(noting(accountId));
  expect((await run(way, fields)).refusal).toContain(`would ${effect} ${accountId}`);
  expect(await hashTables(pool)).toEqual(tables);
  const outcome = await run(way, { ...fields, allowCloseOut: true });
  expect(outcome).toEqual(noting(accountId));
  return outcome.notes;
}

/** It has 10,000 USD, and has bought 25 days ago. */
async function anOldHolder(symbol: string, quantity: string, price: string): Promise<string> {
  const account = await market.account('10000', { margin: null, closeOut: false });
  await new Client(market.pool, account.accountId).trade(symbol, quantity, price, `${daysAgo(25)}T12:00:00Z`);
  await account.setRule({ margin: 'USD', closeOut: true });
  return account.accountId;
}

describe('the guard names the account that is endangered by', () => {
  test('the end of a halt while the feed is wrong, unless another halt protects it', async () => {
    const [{ accountId }, halted] = [await market.accountA(), await market.accountA()];
    await halted.setRule({ state: 'HALTED' });
    await run('changeTradingRule', { symbol: 'EURUSD', state: 'HALTED' });
    await market.hold();
    const resume = { symbol: 'EURUSD', state: 'ACTIVE' };
    expect(await runDry('changeTradingRule', resume)).toEqual({ notes: '' });
    await market.hold({ EURUSD: '0.11' });
    expect(await expectGuarded('changeTradingRule', resume, accountId)).not.toContain(halted.accountId);
    await market.hold({}, 3);
    expect(
      (await run('trading set', { accountId: halted.accountId, state: 'REDUCE_ONLY' })).refusal,
    ).toContain(halted.accountId);
    expect((await run('trading set', { state: 'HALTED' })).refusal).toBeUndefined();
  });

  test.each(['changeVenue', 'venues set'])("the end of a venue's halt by %s", async (way) => {
    const [{ accountId }, halted] = [await market.accountA(), await market.accountA()];
    await halted.setRule({ state: 'HALTED' });
    await market.hold({ EURUSD: '1.06' });
    await run(way, { venue: 'main', state: 'HALTED' });
    const resume = { venue: 'main', state: 'ACTIVE' };
    expect(await expectGuarded(way, resume, accountId)).not.toContain(halted.accountId);
    expect(await run(way, resume)).toEqual({ notes: '' });
  });

  test('a split that it has missed', async () => {
    const [split, missed] = [await market.accountB(), await market.accountB()];
    await run('changeTradingRule', { symbol: 'ES', state: 'HALTED' });
    await new Client(market.pool, split.accountId).adjust({ symbol: 'ES', kind: 'SPLIT', ratio: '10:1' });
    await market.hold({ ES: '500' });
    const notes = await expectGuarded('trading set', { symbol: 'ES', state: 'ACTIVE' }, missed.accountId);
    expect(notes).toContain(`the split of ES is not booked for ${missed.accountId}`);
    expect(notes).not.toContain(split.accountId);
  });

  test('rates of past days', async () => {
    const accountId = await anOldHolder('EURUSD', '200000', '1.1');
    const file = (long: string) => ({
      content: `Currency Pair,Long Position,Short Position\nEUR/USD,${long},2`,
      unit: 'points',
      from: daysAgo(20),
    });
    // 20 nights at 140 points take 5,600, and leave exactly the maintenance margin.
    expect((await runDry('swaps import', file('-140'))).notes).not.toContain(accountId);
    expect(await expectGuarded('swaps import', file('-141'), accountId)).toContain('revises 20 nights');
  });

  test('a closing price', async () => {
    const accountId = await anOldHolder('UK100', '10', '8000');
    const day = daysAgo(1);
    await run('importSwapRates', {
      from: day,
      rates: [{ symbol: 'UK100', long: '-36', short: '0', daysPerYear: 360 }],
    });
    // The swap is 6,100 GBP, or 7,625 USD, and the maintenance margin 2,500 USD.
    await expectGuarded(
      'setClosingPrices',
      { day, prices: [{ symbol: 'UK100', price: '610000' }], allowFar: true },
      accountId,
    );
  });

  test.each([
    ['chargeAccount', { chargeId: 'c', kind: 'FEE', currency: 'USD', debit: '5601' }, 'close out'],
    ['charge', { chargeId: 'c', kind: 'FEE', currency: 'SEK', debit: '15' }, 'make the equity of'],
    ['transferMoney', { transferId: 't', kind: 'CORRECTION', currency: 'USD', amount: '-5601' }, 'close out'],
  ])('%s with %j, and never refuses its retry', async (way, terms, effect) => {
    await importInstruments(market.pool, [anInstrument('OMX', { quoteCurrency: 'SEK' })], TESTER);
    const { accountId } = await market.accountA();
    await expectGuarded(way, { ...terms, accountId }, accountId, effect);
    expect((await run(way, { ...terms, accountId })).refusal).toBeUndefined();
  });

  test('an adjustment', async () => {
    const { accountId } = await market.accountA();
    const id = randomUUID();
    await run('proposeAdjustment', {
      id,
      accountId,
      symbol: 'EURUSD',
      kind: 'OTHER',
      quantity: '-100000',
      price: '1',
    });
    await expectGuarded('positions book', { adjustmentId: id, by: 'bob' }, accountId);
  });

  test('a minMargin that cancels its order', async () => {
    const file = (minMargin: string) => ({
      content: `symbol,base,quote,lot,tick,minQty,maxQty,settlement,moneyDecimals,marginRate,minMargin\nCFD,CFD,USD,1,1,1,999,profit,2,0.1,${minMargin}`,
    });
    await run('instruments import', file(''));
    await market.hold({ CFD: '100' });
    const account = await market.account('2000');
    await account.accepted({ symbol: 'CFD', quantity: '100', type: 'limit', limitPrice: '99' });
    expect(
      await expectGuarded('instruments import', file('1000'), account.accountId, 'cancel open orders of'),
    ).toContain('CFD (1000 % of the price)');
  });
});

describe('what a venue has reported is noted, and never refused:', () => {
  /** A fill of its order at 9 loses 7,900. */
  async function aBuyer() {
    const account = await market.accountA();
    const { accountId, clientOrderId } = (await account.accepted({ quantity: '1000' })).request;
    return { account, accountId, clientOrderId };
  }

  test('a parked fill', async () => {
    const { account, ...order } = await aBuyer();
    await account.report('other', 'FILL', { quantity: '1000', price: '9' });
    const [parked] = await listSetAside(market.pool, {
      accountId: order.accountId,
      decided: false,
      limit: 1,
    });
    expect(await run('adoptExecution', { executionRef: parked!.id, order })).toEqual(
      noting(`due for ${order.accountId}`),
    );
  });

  test("a statement's trade, which is left to its workflow", async () => {
    const { account, accountId, clientOrderId } = await aBuyer();
    const content = `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt
E-1,${accountId},${clientOrderId},EURUSD,buy,1000,9,${new Date().toISOString()}`;
    expect((await run('importStatement', { source: 'LP', name: 'a.csv', content })).refusal).toBeUndefined();
    const { id } = (await listDifferences(market.pool, { source: 'LP', closed: false, limit: 1 }))[0]!;
    await decideDifference(market.pool, { id, decision: 'adopt', reason: 'a test', by: 'ann' });
    jest.spyOn(desk.api.deps.executions, 'deliver').mockResolvedValueOnce(undefined as never);
    expect(await run('adoptDifference', { differenceId: id })).toEqual(noting(`due for ${accountId}`));
    expect((await account.margin()).equity).toBe('10000');
  });
});

test('a halt does not wait while a correction is judged', async () => {
  const { pool } = market;
  const { accountId } = await market.accountA();
  const correction = { accountId, transferId: 't', kind: 'CORRECTION', currency: 'USD', amount: '-1' };
  const { judged } = await inTransaction(pool, async (connection) => {
    await connection.query(`lock table margin_prices; set local lock_timeout = '2s'`);
    const running = runDry('transferMoney', correction);
    const text = `select from pg_locks where relation = 'margin_prices'::regclass and not granted`;
    await waitFor('the guard', async () => (await connection.query(text)).rowCount === 1);
    await applyRuleChange(connection, { state: 'HALTED', reason: 'a test' }, 'ann');
    return { judged: running };
  });
  expect(await judged).toEqual({ notes: '' });
});

test('a slow check stops early, unless it can refuse or is a dry run', async () => {
  const { pool } = market;
  const ids = [(await market.accountA()).accountId, (await market.accountA()).accountId];
  await market.hold({ EURUSD: '1.06' });
  const prices = await readLastKnown(pool);
  const clock = jest.spyOn(performance, 'now').mockReturnValue(0);
  const findDue = () => {
    clock.mockReturnValue(performance.now() + 3_001);
    return Promise.resolve([]);
  };
  const comparison = { before: () => Promise.resolve([]), after: { prices, findDue }, pageSize: 1 };
  const check = (once: Once, allowCloseOut = true) =>
    once.run(pool, (connection) => judge(connection, ids, { allowCloseOut }, comparison));
  try {
    expect(String(await check(new Once()))).toContain('no time to check 1 more');
    expect(String(await dryRun(check))).toContain(ids.join(', '));
    await expect(check(new Once(), false)).rejects.toThrow(ids.join(', '));
  } finally {
    clock.mockRestore();
  }
});

describe('a dry run', () => {
  test('neither uses up a key nor gets the answer of one', async () => {
    const { accountId } = await market.accountA();
    const change = { accountId, marginRate: '0.5', idempotencyKey: accountId };
    expect(await runDry('trading set', { ...change, allowCloseOut: true })).toEqual(
      noting(`due for ${accountId}`),
    );
    expect((await run('trading set', { ...change, marginRate: '0.05' })).refusal).toBeUndefined();
    expect((await runDry('trading set', change)).refusal).toContain(`close out ${accountId}`);
  });

  test('of a default plan lets no account join', async () => {
    const account = await market.accountA();
    await account.setRule({ margin: null });
    await run('setPlan', { plan: 'tight', margin: 'USD', closeOut: true, minMarginRate: '0.5' });
    const tables = await hashTables(market.pool);
    expect(await runDry('setDefaultPlan', { plan: 'tight', existing: 'tight', allowCloseOut: true })).toEqual(
      noting('a close-out is due'),
    );
    expect(await hashTables(market.pool)).toEqual(tables);
  });
});

test.each([
  ['AUD', false, '12501'],
  ['NZD', true, '15001'],
])(
  'the pair of %s replaces an earlier future, unless an account depends on that: %s',
  async (currency, depends, equity) => {
    const [future, pair] = [`6${currency}`, `${currency}USD`];
    const define = (symbol: string, multiplier: string) =>
      importInstruments(
        market.pool,
        [anInstrument(symbol, { ...PROFIT, baseCurrency: currency, multiplier })],
        TESTER,
      );
    const account = await market.account('1');
    await define(future, '62500');
    if (depends) await account.transfer('DEPOSIT', '10000', { currency });
    expect(await define(pair, '1')).toContainEqual(
      expect.stringContaining(`${depends ? future : pair} converts`),
    );
    if (!depends) await account.transfer('DEPOSIT', '10000', { currency });
    await market.hold({ [future]: '1.5', [pair]: '1.25' });
    expect((await account.margin()).equity).toBe(equity);
  },
);

test('an account that cannot be valued is named, and prevents no resume', async () => {
  const [{ accountId }, broken] = [await market.accountA(), await market.accountA()];
  await run('changeTradingRule', { symbol: 'EURUSD', state: 'HALTED' });
  await market.hold({ EURUSD: '0.11' });
  const setPrice = (price: string) =>
    market.pool.query('update positions set average_price = $2 where account_id = $1', [
      broken.accountId,
      price,
    ]);
  await setPrice('9e131070');
  const resume = { symbol: 'EURUSD', state: 'ACTIVE' };
  const { refusal } = await run('changeTradingRule', resume);
  const outcome = await run('changeTradingRule', { ...resume, allowCloseOut: true });
  await setPrice('1.1');
  expect(refusal).toBe(`allowCloseOut is needed, because this would close out ${accountId}`);
  expect(outcome).toEqual(noting(`a close-out is due for ${accountId}.`));
  expect(outcome).toEqual(noting(`${broken.accountId} is UNKNOWN without a valuation`));
});
