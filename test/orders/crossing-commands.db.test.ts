import { sendToVenue } from '../../activities/order-lifecycle';
import { repeatEarlyCancels, takeUnpublishedCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import { storeReplacement } from '../../src/db/orders/replacements';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { inTransaction } from '../../src/db/transaction';
import { keyOf } from '../support/orders';
import { anOrder, cancel, database, report, requestsOf, SENDER, type Order } from './recorded-cancels';

const replace = (order: Order, replaceId = 'r') =>
  storeReplacement(database.pool, { ...keyOf(order), replaceId, quantity: '8', sentBy: SENDER });

describe('a cancel that the venue refuses', () => {
  const repeat = async (order: Order) => {
    await repeatEarlyCancels(database.pool);
    return requestsOf(order);
  };
  const REPEATED = [
    { attempt: 1, ...SENDER },
    { attempt: 2, repeats: 1, ...SENDER },
  ];

  test.each([
    ['CANCEL_REJECTED', 'NEW'],
    ['NEW', 'CANCEL_REJECTED'],
    ['CANCEL_REJECTED', 'REPLACED'],
    ['REPLACE_REJECTED', 'CANCEL_REJECTED'],
  ] as const)('while another command is under way is repeated once, after %s and %s', async (...types) => {
    const isReplaced = types.some((type) => type.startsWith('REPLACE'));
    const order = await anOrder({}, isReplaced);
    if (isReplaced) await replace(order);
    await cancel(order);
    for (const type of types) {
      expect(await repeat(order)).toHaveLength(1);
      await report(order, type, type === 'NEW' ? {} : { attempt: 1 });
    }
    expect(await repeat(order)).toEqual(REPEATED);
    await report(order, 'CANCEL_REJECTED', { attempt: 2 });
    expect(await repeat(order)).toEqual(REPEATED);
    expect((await database.pool.query('select from early_cancels')).rowCount).toBe(0);
  });

  test('is also repeated if an attempt before it got no answer', async () => {
    const order = await anOrder({}, false);
    await cancel(order);
    await recordGivenUp(database.pool, { ...keyOf(order), command: 'CANCEL', attempt: 1, sent: true });
    await report(order, 'CANCEL_REJECTED', { attempt: 2 });
    await report(order, 'NEW');
    expect((await repeat(order)).at(-1)).toMatchObject({ attempt: 3, repeats: 2 });
  });

  test('at another time stays refused, also if the client then replaces the order', async () => {
    const order = await anOrder();
    await cancel(order);
    await report(order, 'CANCEL_REJECTED');
    await replace(order);
    await report(order, 'REPLACED', { attempt: 1 });
    expect(await repeat(order)).toHaveLength(1);
  });
});

describe('a replacement', () => {
  const shown = async (order: Order) => (await findOrder(database.pool, keyOf(order)))!.replacement?.status;

  test('after a cancel is accepted as UNSENT, and the next one is sent if the venue refuses the cancel', async () => {
    const order = await anOrder();
    await cancel(order);
    expect(await replace(order)).toMatchObject({ attempt: 1, status: 'UNSENT' });
    await report(order, 'CANCEL_REJECTED');
    expect(await replace(order, 'next')).toMatchObject({ attempt: 2, status: 'PENDING' });
    const differences = jest.fn();
    await verifyOrders(database.pool, { accountId: undefined, mend: false }, differences);
    expect(differences).not.toHaveBeenCalled();
  });

  test('is not overtaken by a later cancel, and is not published after it', async () => {
    const order = await anOrder();
    await replace(order);
    await cancel(order);
    // The time stands still in a transaction.
    const takeAfter = (age: string) =>
      inTransaction(database.pool, async (connection) => {
        await connection.query('update orders set cancel_requested_at = now() - $1::interval', [age]);
        return takeUnpublishedCancels(connection, { sendableMs: 60_000, timeoutMs: 60_000 });
      });
    expect(await takeAfter('0 s')).toEqual([]);
    expect(await takeAfter('2 s')).toHaveLength(1);
    const publishCommand = jest.fn();
    const deps = { pool: database.pool, publishCommand, findInstruments: () => Promise.resolve([]) };
    const command = {
      command: 'REPLACE',
      attempt: 1,
      sendBy: '2099-01-01T00:00:00Z',
      ...order.request,
    } as const;
    expect(await sendToVenue(deps as never, command)).toBe('OVERDUE');
    expect(publishCommand).not.toHaveBeenCalled();
  });

  test('does not stay PENDING on an order that has ended', async () => {
    const order = await anOrder();
    await replace(order);
    expect(await shown(order)).toBe('PENDING');
    await report(order, 'CANCELLED');
    expect(await shown(order)).toBe('UNANSWERED');
  });
});
