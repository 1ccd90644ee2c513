import { endUnsentOrder as endAndCount } from '../../activities/order-lifecycle';
import { findOrder, listOrderEvents } from '../../src/db/orders/orders';
import { findReplacement, storeReplacement } from '../../src/db/orders/replacements';
import { endUnsentOrder, recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { createMetrics } from '../../src/platform/metrics';
import { counted } from '../support/counted';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const QUOTE = aVerdict('EURUSD');

describe('the record of venue commands', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const read = (command: AcceptOrderCommand) => findOrder(database.pool, keyOf(command));
  const eventsOf = async (command: AcceptOrderCommand): Promise<string[]> => {
    const events = await listOrderEvents(database.pool, keyOf(command), { afterSequence: 0, limit: 100 });
    return events.map(({ type }) => type);
  };

  test('contains a cancel attempt once, and an earlier attempt changes nothing', async () => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    const request = (attempt: number) => recordCancelRequest(pool, { ...keyOf(order), attempt });
    expect(await request(1)).toEqual({ status: 'PENDING_NEW', attempt: 1, isPending: true });
    await request(1);
    await applyTo(pool, order, anExecutionOf(order, 'CANCEL_REJECTED'));
    expect(await read(order)).toMatchObject({ cancelRequestedAt: null, cancelRejections: 1 });
    expect(await request(1)).toEqual({ status: 'PENDING_NEW', attempt: 1, isPending: false });
    await request(2);
    // The answer to an earlier attempt doesn't end the latest one.
    await applyTo(pool, order, anExecutionOf(order, 'CANCEL_REJECTED', { attempt: 1 }));
    expect((await read(order))?.cancelRequestedAt).not.toBeNull();
    expect(await eventsOf(order)).toEqual([
      'ACCEPTED',
      'CANCEL_REQUESTED',
      'CANCEL_REJECTED',
      'CANCEL_REQUESTED',
      'CANCEL_REJECTED',
    ]);
  });

  test('contains a command that was given up once', async () => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    await recordCancelRequest(pool, { ...keyOf(order), attempt: 1 });
    for (const command of ['NEW_ORDER', 'CANCEL', 'STATUS_REQUEST'] as const) {
      const given = { ...keyOf(order), command, attempt: 1, sent: true };
      expect(await recordGivenUp(pool, given)).toMatchObject({ status: 'UNACKNOWLEDGED' });
      await recordGivenUp(pool, given);
    }
    expect(await eventsOf(order)).toEqual([
      'ACCEPTED',
      'CANCEL_REQUESTED',
      'UNACKNOWLEDGED',
      'CANCEL_UNANSWERED',
      'CANCEL_REQUESTED',
    ]);
    expect(await read(order)).toMatchObject({
      cancelRequestedAt: expect.any(String) as string,
      cancelAttempt: 2,
    });
  });

  test('ends an unsent order once, and never one that the venue knows', async () => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    const end = { status: 'EXPIRED', reason: 'too late' } as const;
    for (let time = 0; time < 2; time += 1) {
      expect(await endUnsentOrder(pool, { ...keyOf(order), ...end })).toEqual({
        status: 'EXPIRED',
      });
    }
    expect(await eventsOf(order)).toEqual(['ACCEPTED', 'EXPIRED']);
    expect(await read(order)).toMatchObject({ status: 'EXPIRED', endReason: 'too late' });
    const known = await anAcceptedOrder(pool);
    await applyTo(pool, known, anExecutionOf(known, 'NEW'));
    expect(await endUnsentOrder(pool, { ...keyOf(known), ...end })).toEqual({ status: 'NEW' });
  });

  test('counts an unsent order that expires, and none that is cancelled', async () => {
    const deps = { pool: database.pool, metrics: createMetrics() };
    for (const status of ['EXPIRED', 'CANCELLED'] as const)
      await endAndCount(deps, { ...keyOf(await anAcceptedOrder(deps.pool)), status, reason: 'unsent' });
    expect(await counted(deps.metrics.ordersExpiredUnsent)).toEqual({ tekil: 1 });
  });

  test('settles an unanswered replacement when the venue reports the status of its order', async () => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool, { type: 'limit', limitPrice: '1.1' });
    const change = { ...keyOf(order), replaceId: 'r1', limitPrice: '1.2' };
    expect(await storeReplacement(pool, change, QUOTE)).toMatchObject({ attempt: 1, status: 'PENDING' });
    expect(await storeReplacement(pool, change, QUOTE)).toMatchObject({ attempt: 1, status: 'PENDING' });
    expect(await storeReplacement(pool, { ...change, replaceId: 'r2' }, QUOTE)).toBe('busy');
    await recordGivenUp(pool, { ...keyOf(order), command: 'REPLACE', attempt: 1, sent: true });
    await applyTo(pool, order, anExecutionOf(order, 'STATUS'));
    expect(await findReplacement(pool, keyOf(order), 'r1')).toMatchObject({ status: 'REJECTED' });
    // The venue was only slow.
    const outcome = await applyTo(pool, order, anExecutionOf(order, 'REPLACED'));
    expect(outcome.result.terms).toEqual({ quantity: '10', limitPrice: '1.2' });
    expect(await read(order)).toMatchObject({ limitPrice: '1.2', replacement: { status: 'REPLACED' } });
    expect(await findReplacement(pool, keyOf(order), 'r1')).toMatchObject({ reason: null });
  });
});
