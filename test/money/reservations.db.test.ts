import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { decide } from '../../src/db/executions/operator-decisions';
import { insertQuarantined } from '../../src/db/executions/quarantine';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import type { ExecutionType } from '../../src/domain/execution';
import { readPayload } from '../../src/kafka/parse-execution';
import { Market } from '../margin/market';
import { anExecutionOf, anOrderCommand, applyTo, keyOf } from '../support/orders';
import { FundedAccount } from './funded-account';
import { pool } from './market';

const BUY = { symbol: 'ACME', type: 'limit', quantity: '5', limitPrice: '100' } as const;

/** A cash account with 2,000, of which its order reserves 500. */
async function setup() {
  const account = await FundedAccount.open(pool);
  await account.transfer('DEPOSIT', '2000');
  await account.setRule({ funds: 'cash' });
  return { account, order: await account.accepted(BUY) };
}

const report = (order: AcceptOrderCommand, type: ExecutionType, change: object = {}) =>
  applyTo(pool, order, anExecutionOf(order, type, change));
const giveUp = (order: AcceptOrderCommand, command: 'NEW_ORDER' | 'REPLACE') =>
  recordGivenUp(pool, { ...keyOf(order), command, attempt: 1, sent: true });

test.each<[string, (order: AcceptOrderCommand) => Promise<unknown>]>([
  ['was just sent', () => Promise.resolve()],
  ['is unacknowledged', (order) => giveUp(order, 'NEW_ORDER')],
  ['is acknowledged', (order) => report(order, 'NEW')],
  ['is partly filled', (order) => report(order, 'FILL', { quantity: '2', price: '100' })],
])('an order that %s reserves its money once, also after it is called filled', async (_, proceed) => {
  const { account, order } = await setup();
  await proceed(order);
  expect(await account.available()).toBe('1500');
  await report(order, 'STATUS', { orderStatus: 'FILLED' });
  expect(await account.available()).toBe('1500');
});

describe('the price of a replacement', () => {
  test('stays reserved if the venue never answers', async () => {
    const { account, order } = await setup();
    await account.replace(order, { limitPrice: '120' });
    await giveUp(order, 'REPLACE');
    expect(await account.available()).toBe('1400');
  });

  test('is not reserved again for the next one after its rejection', async () => {
    const { account, order } = await setup();
    await account.replace(order, { limitPrice: '120' });
    await report(order, 'REPLACE_REJECTED');
    await account.replace(order, { limitPrice: '110' });
    expect(await account.available()).toBe('1450');
  });

  test('is reserved only for its own order', async () => {
    const { account, order } = await setup();
    await account.replace(order, { limitPrice: '120' });
    await account.replace(await account.accepted(BUY), { limitPrice: '110' });
    expect(await account.available()).toBe('850');
  });
});

describe.each([
  ['parked', { clientOrderId: 'unknown' }],
  ['wrong_order', { side: 'buy', symbol: 'CALL' }],
] as const)('an execution that is set aside as %s', (reason, change) => {
  /** Reports a trade that is worth 100. */
  async function setAside(type: ExecutionType, reference: object = {}) {
    const { account, order } = await setup();
    const price = reason === 'parked' ? '100' : '1';
    await report(anOrderCommand({ ...order.request, ...change }), type, {
      quantity: '1',
      price,
      ...reference,
    });
    const events = await listSetAside(pool, { accountId: account.accountId, decided: false, limit: 9 });
    expect(events).toMatchObject([{ reason }]);
    return { account, eventId: events[0]!.id };
  }

  test('reserves money until it is discarded, if it is a fill', async () => {
    const { account, eventId } = await setAside('FILL');
    expect(await account.available()).toBe('1400');
    await decide(pool, { eventId, decision: 'discard', reason: 'a test', decidedBy: 'ann' }, readPayload);
    expect(await account.available()).toBe('1500');
  });

  test('reserves nothing if it is a correction', async () => {
    const { account } = await setAside('CORRECT', { refExecutionId: 'earlier' });
    expect(await account.available()).toBe('1500');
  });
});

test('a malformed fill reserves nothing, and stops no order of its account', async () => {
  const { account, order } = await setup();
  const fill = anExecutionOf(order, 'FILL', { quantity: 'many' });
  await insertQuarantined(pool, [
    {
      reason: 'malformed',
      detail: 'a test',
      fields: fill,
      payload: JSON.stringify(fill),
      contentHash: '0'.repeat(64),
      origin: { topic: 'executions', partition: 0, offset: '0' },
    },
  ]);
  await account.accepted(BUY);
  expect(await account.available()).toBe('1000');
});

describe('in a margin account', () => {
  let market: Market;
  beforeAll(async () => {
    market = await Market.open(pool);
    await market.hold({ EURUSD: '1.0999/1.1001' });
  });

  test.each(['price', 'prudent', 'best'])(
    'an open order counts at the mid in the case %s',
    async (valued) => {
      const account = await market.account('10000');
      await account.accepted({ quantity: '100000' });
      expect(
        await account.list(
          `select trim_scale(initial)::text from committed_margins($1, false, null, '${valued}', null)`,
        ),
      ).toEqual(['4400']);
    },
  );

  test('the average price of a position raises no margin in another symbol', async () => {
    const account = await market.account('20000', { marginPrice: 'higher' });
    await account.trade('ES', '1', '5000');
    expect(await account.refused({ quantity: '200000' })).toMatchObject({ required: '8800' });
  });
});
