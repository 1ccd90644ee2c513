import { findPublicationState, recordChecked } from '../../src/db/books';
import { findDueWork } from '../../src/db/due-work';
import { numberMoneyEntries } from '../../src/db/money/money-events';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { wakeGroups } from '../../src/db/order-groups/wakes';
import { numberEvents, publishNextEvents } from '../../src/db/orders/event-stream';
import { storeOperatorsCancel } from '../../src/db/orders/mass-cancels';
import { publishNextActions } from '../../src/db/recovery/published-actions';
import { awaitedWork } from '../../src/services/tasks/start-task';
import { TASKS } from '../../src/services/tasks/task-list';
import { Market } from '../margin/market';
import { anOrder, cancel, database, SENDER } from '../orders/recorded-cancels';

async function awakeTasks(): Promise<string[]> {
  const due = await findDueWork(database.pool, awaitedWork('order-worker'));
  const ofApi = awaitedWork('order-api');
  expect(await findDueWork(database.pool, ofApi)).toEqual(due.filter((work) => ofApi.includes(work)));
  return Object.entries(TASKS).flatMap(([name, { awaits = [] }]) =>
    awaits.some((work) => due.includes(work)) ? name : [],
  );
}

/** Publishes the events and the audit log, and returns the tasks that still have work. */
async function remainingTasks(): Promise<string[]> {
  await numberEvents(database.pool);
  await numberMoneyEntries(database.pool);
  await publishNextEvents(database.pool, 100, () => Promise.resolve(1));
  await publishNextActions(database.pool, 100, () => Promise.resolve(1));
  return awakeTasks();
}

test('events and audit entries are work until they are published, and a restarted database until it is checked', async () => {
  const { pool } = database;
  expect(await remainingTasks()).toEqual([]);
  await anOrder();
  expect(await awakeTasks()).toEqual(['order-events']);
  await numberEvents(pool);
  await Market.open(pool);
  expect(await awakeTasks()).toEqual(['order-events', 'operator-actions']);
  expect(await remainingTasks()).toEqual([]);
  await pool.query(`update event_publication set checked_database = 'before the restart'`);
  expect(await awakeTasks()).toEqual(['order-events']);
  await recordChecked(pool, (await findPublicationState(pool)).database);
  expect(await awakeTasks()).toEqual([]);
});

test('a resting order is no work until it expires or is cancelled', async () => {
  const { pool } = database;
  const order = await anOrder({ timeInForce: 'gtd', expireAt: '2999-01-01T00:00:00Z' }, false);
  expect(await remainingTasks()).toEqual([]);
  await pool.query('update orders set expire_at = now()');
  expect(await remainingTasks()).toEqual(['expiries']);
  await cancel(order);
  expect(await remainingTasks()).toEqual(['cancels', 'cancel_follow_ups']);
  // The cancel came before the acknowledgement, so it may have to be repeated.
  await pool.query('delete from venue_commands');
  await storeOperatorsCancel(pool, {}, SENDER);
  expect(await remainingTasks()).toEqual(['mass_cancels', 'cancel_follow_ups']);
  await pool.query(
    `insert into venue_commands (order_id, command, attempt, hand_over_at) select id, 'ENDED', 1, now() from orders`,
  );
  expect(await remainingTasks()).toContain('cancelled_orders');
});

test('a stop loss and a close-out are work for their tasks', async () => {
  const { pool } = database;
  const market = await Market.open(pool);
  const key = { accountId: (await market.accountA()).accountId, groupId: 'g' };
  expect(await awakeTasks()).toContain('money_events');
  expect(await remainingTasks()).toEqual([]);
  await acceptGroup(
    { ...market.parts, maxOpenGroups: 1 },
    { ...key, symbol: 'EURUSD', side: 'buy', quantity: '200000', stopLoss: { stopPrice: '1.06' } },
  );
  await pool.query('delete from group_wakes');
  const watching = ['group_markets', 'protection'];
  expect(await remainingTasks()).toEqual(['group_commands', ...watching]);
  await pool.query('delete from venue_commands');
  await wakeGroups(pool, [key]);
  await market.hold({ EURUSD: '1.07' });
  expect(await remainingTasks()).toEqual(['group_wakes', 'group_workflows', ...watching, 'close_outs']);
  // The check of stops doesn't trust a group's status.
  await pool.query(`update order_groups set status = 'DONE'`);
  expect(await remainingTasks()).toContain('protection');
});
