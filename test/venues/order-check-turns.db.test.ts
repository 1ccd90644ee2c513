import { loadConfig } from '../../src/config/config';
import { discardNoticesOfLateFills } from '../../src/db/executions/late-fills';
import { storeCheckAnswers } from '../../src/db/order-checks/answers';
import { countUnanswered, findVenueChecks } from '../../src/db/order-checks/views';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import { REASONS } from '../../src/domain/attention';
import { SHARE_OF_ACCOUNT, TURNS_PER_CYCLE } from '../../src/domain/order-checks';
import { orderChecks } from '../../src/services/tasks/order-checks';
import { CHECKED, load, open, pass, query, sent, service, turn } from './checked-orders';

/** The checks of several orders and venues, side by side. */

const SERVERS = {
  DATABASE_URL: 'postgres://unused',
  TEMPORAL_ADDRESS: 'unused:0',
  KAFKA_BROKERS: 'unused:0',
};
const SLOW = { ...CHECKED, perMinute: 1 };
const VENUE_B = { ...CHECKED, venue: 'b' };

beforeEach(() => turn(VENUE_B));

const giveRole = (role: string, orders: readonly { id: string }[]) =>
  query(
    `update orders set group_id = 'group', group_role = $2 where id = any ($1)`,
    orders.map(({ id }) => id),
    role,
  );

/** An order at each of two venues. */
async function setup() {
  const [atMain, atB] = [await open(), await open()];
  await query(`update orders set venue = 'b' where id = $1`, atB.id);
  return { atMain, atB };
}

test('each answer of a batch counts for its own order', async () => {
  const agreed = await open();
  const sameAccount = await open({ accountId: agreed.key.accountId });
  const sameId = await open({ clientOrderId: agreed.key.clientOrderId });
  await pass(1);
  await storeCheckAnswers(service, [agreed.answerOf('LIVE'), sameAccount.answerOf('LIVE', '40')]);
  await turn();
  await pass(0.6);
  expect([await agreed.confirmedAt(), await agreed.outcome()]).toEqual([expect.any(String), [0]]);
  expect([await sameAccount.confirmedAt(), await sameAccount.outcome()]).toEqual([null, [1]]);
  expect([await sameId.confirmedAt(), await sameId.outcome()]).toEqual([null, [0]]);
});

test('each venue checks its own orders, and counts only their silence', async () => {
  const { atMain, atB } = await setup();
  const counts = () => [atMain.checks().length, atB.checks().length];
  await pass(1);
  expect(counts()).toEqual([1, 0]);
  await pass(1, VENUE_B);
  expect(counts()).toEqual([1, 1]);
  await pass(4);
  expect(counts()).toEqual([2, 1]);
  expect([await countUnanswered(service, CHECKED), await countUnanswered(service, VENUE_B)]).toEqual([1, 1]);
});

test("a venue's turn keeps what another venue has confirmed", async () => {
  const { atMain } = await setup();
  await pass(1);
  await atMain.answer('LIVE');
  const oldestCheckAt = await atMain.confirmedAt();
  await pass(2, VENUE_B);
  await turn();
  expect((await findVenueChecks(service)).get('main')).toMatchObject({ oldestCheckAt });
  expect(await atMain.confirmedAt()).toBe(oldestCheckAt);
});

test('a difference at one venue is neither pursued by another, nor holds up its checks', async () => {
  const { atMain, atB } = await setup();
  await pass(1);
  await atMain.answer('LIVE', '40');
  load.isBehind.mockResolvedValue(true);
  await pass(1, VENUE_B);
  expect([await atMain.outcome(), atB.checks().length]).toEqual([[0], 1]);
});

test('the checks of a venue go on while the reports of another wait', async () => {
  const { atMain, atB } = await setup();
  await recordBacklogs(service, new Map([['main', 3_000]]));
  await pass(1, VENUE_B);
  await turn();
  expect([atMain.checks().length, atB.checks().length]).toEqual([0, 1]);
});

test('a venue with a low rate does not use that of another', async () => {
  const orders = [await open(), await open()];
  await query(
    `update orders set venue = 'b' where id = any ($1)`,
    orders.map(({ id }) => id),
  );
  await pass(1, { ...VENUE_B, perMinute: 1 });
  expect(orders.flatMap(({ checks }) => checks())).toHaveLength(1);
});

test.each([
  ['entry', true],
  ['stopLoss', true],
  ['takeProfit', true],
  ['slice', false],
])('an order with the role %s goes before an older one: %s', async (role, isFirst) => {
  const [older, member] = [await open(), await open()];
  await giveRole(role, [member]);
  await query('update venue_checks set turn = 0');
  await pass(1, SLOW);
  expect([older.checks().length, member.checks().length]).toEqual(isFirst ? [0, 1] : [1, 0]);
});

test('an order that the venue denies goes first for two intervals, and then waits its turn', async () => {
  const orders = [await open(), await open(), await open()];
  await pass(1);
  await orders[0]!.answer('UNKNOWN');
  for (let round = 0; round < 4; round += 1) await pass(1.4, SLOW);
  expect(orders.map(({ checks }) => checks().length)).toEqual([3, 2, 2]);
});

test('workers share the rate, make up for no pause, and give exits three turns in four', async () => {
  const slow = { ...CHECKED, perMinute: 1 };
  const orders = [await open(), await open(), await open(), await open()];
  await pass(0.6, slow);
  await giveRole('stopLoss', orders.slice(2));
  for (let round = 0; round < 8; round += 1) {
    await pass(1, slow);
    await Promise.all([turn(slow), turn(slow)]);
  }
  expect(orders.map(({ checks }) => checks().length)).toEqual([1, 1, 3, 3]);
});

test.each([
  ['plain orders', 'slice', true],
  ['entries', 'entry', true],
  ['entries', 'entry', false],
  ['stops', 'stopLoss', false],
])(
  'an account with many resting %s (%s) does not keep a stop waiting (its own: %s)',
  async (_, role, isOwn) => {
    const crowd = [await open()];
    const { accountId } = crowd[0]!.key;
    while (crowd.length < 50) crowd.push(await open({ accountId }));
    const stop = await open(isOwn ? { accountId } : {});
    await giveRole(role, crowd);
    await giveRole('stopLoss', [stop]);
    await query('update venue_checks set turn = 0');
    for (let turns = 0; turns < (SHARE_OF_ACCOUNT + 1) * TURNS_PER_CYCLE; turns += 1) await pass(1, SLOW);
    expect(stop.checks().length).toBeGreaterThan(0);
  },
);

test('every venue is checked, unless its rate is 0', () => {
  const venuesOf = (env: object) => orderChecks.venues!(loadConfig({ ...SERVERS, VENUES: 'b,c', ...env }));
  expect([venuesOf({}), venuesOf({ VENUE_CHECKS: 'main=60,b=0' })]).toEqual([
    ['main', 'b', 'c'],
    ['main', 'c'],
  ]);
});

test('a status request counts against the rate, so a due check waits', async () => {
  const slow = { ...CHECKED, perMinute: 1 };
  const [order] = [await open(), await open()];
  await pass(1);
  await order.answer('LIVE', '40');
  sent.length = 0;
  await pass(2, slow);
  expect([await order.outcome(), sent.length]).toEqual([[1], 0]);
  await pass(0.2, slow);
  expect(sent).toHaveLength(1);
});

describe('after answers that have lagged', () => {
  /** An order with a fill of 40, about which the adapter has left a notice. */
  async function noticed(raw: object, isEnded = false) {
    const order = await open();
    await order.book('FILL', { quantity: '40' });
    if (isEnded) await order.book('CANCELLED', { cumulativeQuantity: '40' });
    await order.notify(raw);
    const left = async () => {
      await discardNoticesOfLateFills(service);
      const text = 'select from quarantined_events where account_id = $1 and decision_id is null';
      return [(await query(text, order.key.accountId)).rowCount, ...(await order.outcome()).slice(1)];
    };
    await pass(1);
    return { ...order, left };
  }
  const WAITING = [1, REASONS.set_aside];

  test.each(['LIVE', 'CANCELLED'] as const)(
    'a check that agrees ends the notice and the attention of a %s order',
    async (status) => {
      const { answer, left } = await noticed({ checkedTotal: '40' }, status !== 'LIVE');
      await answer('LIVE', '0');
      expect(await left()).toEqual(WAITING);
      await pass(1);
      await answer(status, '40');
      expect(await left()).toEqual([0]);
    },
  );

  test.each([
    ['no check can end it', {}, {}],
    ['the venue has once stated more', { checkedTotal: '50' }, {}],
    ["the total is the adapter's", { checkedTotal: '40' }, { fromRecords: true }],
  ])('a notice stays if %s', async (_, raw, change) => {
    const { answer, left } = await noticed(raw);
    await answer('LIVE', '40', change);
    expect(await left()).toEqual(WAITING);
  });

  test('a confirmation from before a notice does not end it', async () => {
    const { answer, notify, left } = await noticed({ checkedTotal: '0' });
    await answer('LIVE', '40');
    expect(await left()).toEqual([0]);
    await notify({ checkedTotal: '40' });
    expect(await left()).toEqual(WAITING);
  });

  test('an order that has ended with a surplus is checked until the venue agrees', async () => {
    const { book, answer, outcome, checks } = await open();
    await book('FILL', { quantity: '40' });
    for (let round = 0; round < 6; round += 1) {
      await pass(1.1);
      await answer('LIVE', '0');
    }
    await book('CANCELLED', { cumulativeQuantity: '40' });
    await pass(1.1);
    await answer('CANCELLED', '40', { fromRecords: true });
    expect(await outcome()).toEqual([1, REASONS.check_surplus]);
    await pass(1.1);
    await answer('CANCELLED', '40');
    await pass(2);
    expect([await outcome(), checks().length]).toEqual([[1], 8]);
  });
});
