import type { StatementTrade } from '../../src/contracts/statement-lines';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { findMisspelt } from '../../src/db/known-names';
import {
  decideDifference,
  listDifferences,
  type DifferenceCommand,
} from '../../src/db/reconciliation/differences';
import { recheckDifferences } from '../../src/db/reconciliation/compare-statements';
import { listActions } from '../../src/db/audit-log';
import { listDayOrders } from '../../src/db/reconciliation/day-orders';
import type { Execution } from '../../src/domain/execution';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf, verdictsOf } from '../support/orders';
import {
  adoptByTwo,
  compareWithRandomChanges,
  database,
  importContent,
  openDifferences,
  recheck,
  statement,
  tradeOf,
  withdrawByTwo,
} from './statements';

test('the differences to a statement with random changes are exactly these changes', async () => {
  const order = await anAcceptedOrder(database.pool);
  const fills = Array.from({ length: 25 }, (_, index) =>
    anExecutionOf(order, 'FILL', {
      source: 'RANDOM',
      executionId: `R-${index}`,
      quantity: String(index + 1),
    }),
  );
  await bookExecutions(database.pool, { ...fills[0]!, executions: fills });
  await compareWithRandomChanges('RANDOM', fills, 8);
});

/** A fill that only the statement knows, with its order and the difference that it causes. */
async function aMissingFill(source: string) {
  const order = await anAcceptedOrder(database.pool);
  const fill = anExecutionOf(order, 'FILL', { source, quantity: '4' });
  const { accountId, clientOrderId } = order.request;
  await statement(source, [{ ...tradeOf(fill), accountId, clientOrderId }]);
  const [difference] = await listDifferences(database.pool, { source, closed: false, limit: 1 });
  const decide = (change: Partial<DifferenceCommand>) =>
    decideDifference(database.pool, {
      ...{ id: difference!.id, decision: 'adopt', reason: 'a test', by: 'ann' },
      ...change,
    });
  return { order, fill, decide };
}

const positionOf = async (accountId: string): Promise<string[]> => {
  const { rows } = await database.pool.query<{ quantity: string }>(
    'select quantity::text from positions where account_id = $1',
    [accountId],
  );
  return rows.map(({ quantity }) => quantity);
};

test('a statement whose end is before its trades covers no time', async () => {
  const trade: StatementTrade = {
    ...{ executionId: 'T1', symbol: 'EURUSD', side: 'buy', quantity: '1', price: '1.1', busted: false },
    executedAt: '2026-03-14T09:26:53Z',
  };
  const imported = await importContent({ trades: [trade] }, { source: 'ENDED', to: '2000-01-01T00:00:00Z' });
  expect([imported.coversFrom, imported.coversTo]).toEqual(Array(2).fill('2000-01-01T00:00:00.000000Z'));
});

test('a difference settles by itself when the fill arrives', async () => {
  const { order, fill } = await aMissingFill('LATE');
  await applyTo(database.pool, order, fill);
  await recheckDifferences(database.pool);
  expect(await openDifferences('LATE')).toEqual([]);
});

test('a trade is adopted by two operators, and the report that arrives later is a repeat', async () => {
  const { order, fill, decide } = await aMissingFill('ADOPT');
  expect(await decide({})).not.toHaveProperty('adopted');
  expect(await decide({ reason: 'again' })).toMatchObject({ difference: { proposal: { reason: 'a test' } } });
  const { adopted } = await decide({ by: 'bob' });
  await applyTo(database.pool, order, ...adopted!.executions);
  // The workflow may deliver it twice.
  await applyTo(database.pool, order, ...adopted!.executions);
  expect(await positionOf(order.request.accountId)).toEqual(['4']);

  const report = { ...fill, venueOrderId: 'V-1', executedAt: '2026-03-14T09:26:53.123456Z' };
  expect(await verdictsOf(applyTo(database.pool, order, report))).toEqual(['outside_window']);
  expect(await verdictsOf(applyTo(database.pool, order, report))).toEqual(['duplicate']);
  expect(await positionOf(order.request.accountId)).toEqual(['4']);
  await recheckDifferences(database.pool);
  expect(await openDifferences('ADOPT')).toEqual([]);
});

test('two operators adopt a trade into the order that the statement does not name', async () => {
  const order = await anAcceptedOrder(database.pool);
  const { accountId, clientOrderId } = order.request;
  await statement('UNNAMED', [tradeOf(anExecutionOf(order, 'FILL', { source: 'UNNAMED' }))]);
  const [difference] = await listDifferences(database.pool, { source: 'UNNAMED', closed: false, limit: 1 });
  const decide = (by: string, named?: string) =>
    decideDifference(database.pool, {
      ...{ id: difference!.id, decision: 'adopt', reason: 'a test', by },
      order: named === undefined ? undefined : { accountId, clientOrderId: named },
    });
  await expect(decide('ann')).rejects.toThrow('must name');
  await expect(decide('ann', 'other')).rejects.toThrow('has no order other in');
  await decide('ann', clientOrderId);
  expect(await decide('bob')).toMatchObject({ adopted: { key: { accountId, clientOrderId } } });
});

test('a trade whose order id was cut is adopted into the order on which two operators agree', async () => {
  const order = await anAcceptedOrder(database.pool, { clientOrderId: 'order-0001' });
  const { accountId } = order.request;
  await anAcceptedOrder(database.pool, { accountId, clientOrderId: 'order-0002' });
  const trade = tradeOf(anExecutionOf(order, 'FILL', { source: 'CUT', quantity: '4' }));
  await statement('CUT', [{ ...trade, accountId, clientOrderId: 'order-000' }]);
  const listOpen = () => listDifferences(database.pool, { source: 'CUT', closed: false, limit: 2 });
  const command = { id: (await listOpen())[0]!.id, decision: 'adopt', reason: 'a test' } as const;
  const decide = (by: string, clientOrderId: string) =>
    decideDifference(database.pool, { ...command, by, order: { accountId, clientOrderId } });
  await expect(decide('ann', 'order-000')).rejects.toThrow('has no order order-000');
  await decide('ann', 'order-0002');
  expect(await decide('bob', 'order-0001')).not.toHaveProperty('adopted');
  const { adopted } = await decide('ann', 'order-0001');
  await applyTo(database.pool, order, ...adopted!.executions);
  expect(await positionOf(accountId)).toEqual(['4']);
  await recheckDifferences(database.pool);
  expect(await listOpen()).toMatchObject([{ kind: 'DIFFERENT', clientOrderId: 'order-0001' }]);
});

test('a trade with an order id but no account is adopted into the account that the operators name', async () => {
  const order = await anAcceptedOrder(database.pool);
  const key = keyOf(order);
  const trade = tradeOf(anExecutionOf(order, 'FILL', { source: 'NO_ACCOUNT' }));
  await statement('NO_ACCOUNT', [{ ...trade, clientOrderId: key.clientOrderId }]);
  await anAcceptedOrder(database.pool, { accountId: 'namesake', clientOrderId: key.clientOrderId });
  const [difference] = await listDifferences(database.pool, {
    source: 'NO_ACCOUNT',
    closed: false,
    limit: 1,
  });
  expect(await adoptByTwo(difference!, key)).toMatchObject({ adopted: { key } });
});

describe('a difference keeps its order although a decision names another,', () => {
  async function setup(source: string) {
    const missing = await aMissingFill(source);
    const key = keyOf(missing.order);
    const other = await anAcceptedOrder(database.pool, { accountId: key.accountId, clientOrderId: 'other' });
    return { ...missing, key, other: keyOf(other) };
  }

  test('once its adoption is decided', async () => {
    const { decide, key, other } = await setup('DECIDED');
    await decide({});
    await decide({ by: 'bob' });
    expect(await decide({ by: 'bob', order: other })).toMatchObject({ difference: key, adopted: { key } });
  });

  test('if it is accepted', async () => {
    const { decide, key, other } = await setup('ACCEPTED');
    expect(await decide({ decision: 'accept', order: other })).toMatchObject({ difference: key });
  });

  test('if its fill is booked', async () => {
    const { order, fill, key, other } = await setup('BOOKED');
    await applyTo(database.pool, order, { ...fill, quantity: '3' });
    const [difference] = await recheck('BOOKED');
    expect(difference).toMatchObject({ kind: 'DIFFERENT' });
    expect(await adoptByTwo(difference!, other)).toMatchObject({ difference: key, adopted: { key } });
  });
});

test('the log names both operators, and keeps a proposal that another one has replaced', async () => {
  const { decide } = await aMissingFill('LOGGED');
  await decide({ by: 'ann', decision: 'accept' });
  await decide({ by: 'bob' });
  await decide({ by: 'cem', reason: 'checked' });
  const log = await listActions(database.pool, 3);
  expect(log.map(({ action, by, reason }) => [action, by, reason])).toEqual([
    ['agree to adopt difference', 'cem', 'checked'],
    ['propose to adopt difference', 'bob', 'a test'],
    ['propose to accept difference', 'ann', 'a test'],
  ]);
});

test('adopting a changed or busted trade amends the fill', async () => {
  const order = await anAcceptedOrder(database.pool);
  const { accountId, clientOrderId } = order.request;
  const fills = ['1', '2'].map((executionId) =>
    anExecutionOf(order, 'FILL', { source: 'AMEND', executionId }),
  );
  await applyTo(database.pool, order, ...fills);
  const [first, second] = fills.map((fill) => ({ ...tradeOf(fill), accountId, clientOrderId }));
  await statement('AMEND', [
    { ...first!, quantity: '3' },
    { ...second!, busted: true },
  ]);
  for (const { id } of await listDifferences(database.pool, { source: 'AMEND', closed: false, limit: 9 })) {
    const command = { id, decision: 'adopt', reason: 'a test' } as const;
    await decideDifference(database.pool, { ...command, by: 'ann' });
    const { adopted } = await decideDifference(database.pool, { ...command, by: 'bob' });
    await applyTo(database.pool, order, ...adopted!.executions);
  }
  expect(await positionOf(accountId)).toEqual(['3']);
  await recheckDifferences(database.pool);
  expect(await openDifferences('AMEND')).toEqual([]);
});

test('an accepted difference stays closed until it changes', async () => {
  const { fill, decide } = await aMissingFill('ACCEPT');
  await decide({ decision: 'accept' });
  await decide({ decision: 'accept', by: 'bob' });
  await expect(decide({ by: 'cid' })).rejects.toThrow('ann and bob have decided to accept it');
  await recheckDifferences(database.pool);
  expect(await openDifferences('ACCEPT')).toEqual([]);
  await statement('ACCEPT', [{ ...tradeOf(fill), quantity: '5' }]);
  expect(await openDifferences('ACCEPT')).toEqual([['MISSING_HERE', fill.executionId]]);
});

test('a statement that is imported twice changes nothing, and positions are compared with the fills', async () => {
  const order = await anAcceptedOrder(database.pool);
  const { accountId, symbol } = order.request;
  const fill = anExecutionOf(order, 'FILL', { source: 'TWICE', quantity: '4' });
  await applyTo(database.pool, order, fill);
  const content = { trades: [tradeOf(fill)], positions: [{ accountId, symbol, position: '5' }] };
  const { id } = await importContent(content, { source: 'TWICE' });
  expect(await importContent(content, { source: 'TWICE' })).toMatchObject({ id, trades: 1 });
  expect(await listDifferences(database.pool, { source: 'TWICE', closed: true, limit: 9 })).toMatchObject([
    { kind: 'POSITION', theirs: { quantity: '5' }, ours: { quantity: '4' } },
  ]);
});

/** Two accounts with one fill each, and the trades that their broker's statements have. */
async function twoAccounts(source: string): Promise<[StatementTrade, StatementTrade]> {
  const trades: StatementTrade[] = [];
  for (let account = 0; account < 2; account += 1) {
    const order = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(order, 'FILL', { source });
    await applyTo(database.pool, order, fill);
    trades.push({ ...tradeOf(fill), accountId: order.request.accountId });
  }
  return trades as [StatementTrade, StatementTrade];
}

test('a statement for one account says nothing about others, unless its source names several', async () => {
  const [first, second] = await twoAccounts('APART');
  expect(await statement('APART', [first])).toMatchObject({ accounts: [first.accountId] });
  expect(await openDifferences('APART')).toEqual([]);
  expect(await statement('APART', [first, second])).toMatchObject({ accounts: null });
  expect(await statement('APART', [second])).toMatchObject({ accounts: null });
  expect(await openDifferences('APART')).toEqual([['MISSING_THERE', first.executionId]]);
});

test('a statement that is withdrawn counts for nothing, and the one before counts again', async () => {
  const [trade] = await twoAccounts('UNDO');
  const wrongTrade = { ...trade, quantity: '7' };
  const right = await statement('UNDO', [trade]);
  const wrong = await statement('UNDO', [wrongTrade]);
  expect(await openDifferences('UNDO')).toEqual([['DIFFERENT', trade.executionId]]);
  expect(await withdrawByTwo(wrong.id)).toMatchObject({ withdrawal: { by: 'ann', reason: 'a test' } });
  expect(await openDifferences('UNDO')).toEqual([]);
  expect(await statement('UNDO', [wrongTrade])).toMatchObject({ id: wrong.id, withdrawal: null });
  expect(await openDifferences('UNDO')).toHaveLength(1);
  await withdrawByTwo(wrong.id);
  await withdrawByTwo(right.id);
  expect(await openDifferences('UNDO')).toEqual([]);
});

test('a trade that a later statement adds to an earlier day leaves the rest of that day as it is', async () => {
  const order = await anAcceptedOrder(database.pool);
  const fillAt = (executedAt: string): Execution =>
    anExecutionOf(order, 'FILL', { source: 'LATER', quantity: '1', executedAt });
  const fills = ['12T09', '12T10', '12T11', '13T09'].map((time) => fillAt(`2026-03-${time}:00:00Z`));
  await applyTo(database.pool, order, ...fills);
  const [first, late, last, next] = fills.map(tradeOf);
  await importContent({ trades: [first!, last!] }, { source: 'LATER' });
  expect(await openDifferences('LATER')).toEqual([['MISSING_THERE', late!.executionId]]);
  await importContent({ trades: [late!, next!] }, { source: 'LATER' });
  expect(await openDifferences('LATER')).toEqual([]);
});

test('a trade that is booked under another source is named, and only adopted if that is confirmed', async () => {
  const order = await anAcceptedOrder(database.pool);
  const { accountId, clientOrderId } = order.request;
  const fill = anExecutionOf(order, 'FILL', { source: 'LIVE-1' });
  await applyTo(database.pool, order, fill);
  await statement('Live 1', [{ ...tradeOf(fill), accountId, clientOrderId }]);
  const [difference] = await listDifferences(database.pool, { source: 'Live 1', closed: false, limit: 9 });
  expect(difference).toMatchObject({
    kind: 'MISSING_HERE',
    ours: { source: 'LIVE-1', quantity: fill.quantity },
  });
  const adopt = (by: string, alsoBookedAs?: string) =>
    decideDifference(database.pool, {
      id: difference!.id,
      decision: 'adopt',
      reason: 'a test',
      by,
      alsoBookedAs,
    });
  await expect(adopt('ann')).rejects.toThrow('this trade is booked under the source LIVE-1');
  await adopt('ann', 'LIVE-1');
  await expect(adopt('bob')).rejects.toThrow('this trade is booked under the source LIVE-1');
  expect(await adopt('bob', 'LIVE-1')).toHaveProperty('adopted');
  expect((await findMisspelt(database.pool, 'source', ['Live 1']))?.similar).toBe('LIVE-1');
});

test('an account that is only written like a known one is asked for', async () => {
  const [trade] = await twoAccounts('CASE');
  const accountId = trade.accountId!.toUpperCase();
  await expect(statement('CASE', [{ ...trade, accountId }])).rejects.toThrow(
    `Which account is ${accountId}? Only ${trade.accountId} is known.`,
  );
});

test('an order that is rejected after the end of a day was open at that end', async () => {
  const order = await anAcceptedOrder(database.pool, { accountId: 'rejected-later' });
  const { accountId, clientOrderId } = order.request;
  await applyTo(database.pool, order, anExecutionOf(order, 'REJECTED'));
  await database.pool.query(`update orders set accepted_at = '2020-03-02T12:00Z' where account_id = $1`, [
    accountId,
  ]);
  const day = { fromMs: Date.parse('2020-03-02'), toMs: Date.parse('2020-03-03'), previous: undefined };
  const span = { accountId, ...day };
  expect((await listDayOrders(database.pool, [span]))(span)).toMatchObject([
    { clientOrderId, status: 'PENDING_NEW' },
  ]);
});
