import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { database, importLines, openDifferences, tradeOf } from './statements';

test('the correction of an earlier trade outlasts the statement that covers its own time', async () => {
  const order = await anAcceptedOrder(database.pool, { quantity: '10' });
  const fillOn = (day: string) =>
    anExecutionOf(order, 'FILL', { quantity: '3', price: '2', executedAt: `2026-08-${day}T10:00:00Z` });
  const [first, next] = [fillOn('03'), fillOn('05')];
  await applyTo(database.pool, order, first, next);
  const corrected = { ...tradeOf(first), quantity: '2', executedAt: '2026-08-04T18:00:00Z' };
  await importLines(first.source, [{ trade: tradeOf(first) }]);
  await importLines(first.source, [{ trade: corrected, isCancellation: true }]);
  await importLines(first.source, [{ trade: tradeOf(next) }]);
  expect(await openDifferences(first.source)).toEqual([['DIFFERENT', first.executionId]]);
});
