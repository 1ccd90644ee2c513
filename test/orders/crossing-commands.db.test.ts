import { sendToVenue } from '../../activities/order-lifecycle';
import { repeatEarlyCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import { storeReplacement } from '../../src/db/orders/replacements';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { timeoutError } from '../../src/kafka/producers';
import { keyOf } from '../support/orders';
import { waitFor } from '../support/wait-for';
import { anOrder, cancel, database, report, requestsOf, SENDER, take, type Order } from './recorded-cancels';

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
    const send = (command: 'REPLACE' | 'CANCEL', publishCommand: () => unknown) =>
      sendToVenue(
        { pool: database.pool, publishCommand, findInstruments: () => Promise.resolve([]) } as never,
        {
          ...{ command, attempt: 1, sendBy: '2099-01-01T00:00:00Z' },
          ...order.request,
        },
      );
    const late = jest.fn();
    const meanwhile: unknown[] = [];
    const publication = await send('REPLACE', async () => {
      await cancel(order);
      meanwhile.push(await take(), await send('CANCEL', late).catch(String));
    });
    expect([publication, meanwhile]).toEqual([
      'PUBLISHED',
      [[], expect.stringContaining('still being published')],
    ]);
    await waitFor('the cancel', async () => (await take()).length === 1);
    expect(await send('REPLACE', late)).toBe('OVERDUE');
    expect(late).not.toHaveBeenCalled();
  });

  test.each([
    [false, 'UNSENT'],
    [true, 'UNANSWERED'],
  ])('whose publication fails with a doubt of %s ends as %s', async (mayBePublished, status) => {
    const order = await anOrder();
    await replace(order);
    const publishCommand = () => Promise.reject(timeoutError('commands', 1, mayBePublished));
    const deps = { pool: database.pool, publishCommand, findInstruments: () => Promise.resolve([]) };
    const command = {
      command: 'REPLACE',
      attempt: 1,
      sendBy: '2099-01-01T00:00:00Z',
      ...order.request,
    } as const;
    for (let tries = 0; tries < 2; tries += 1)
      await expect(sendToVenue(deps as never, command)).rejects.toThrow('publishing REPLACE');
    await recordGivenUp(database.pool, { ...keyOf(order), command: 'REPLACE', attempt: 1, sent: false });
    expect(await shown(order)).toBe(status);
  });

  test('does not stay PENDING on an order that has ended', async () => {
    const order = await anOrder();
    await replace(order);
    expect(await shown(order)).toBe('PENDING');
    await report(order, 'CANCELLED');
    expect(await shown(order)).toBe('UNANSWERED');
  });
});
