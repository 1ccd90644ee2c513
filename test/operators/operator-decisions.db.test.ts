import type { SetAsideBody } from '../../src/contracts/operator-api';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { insertQuarantined } from '../../src/db/executions/quarantine';
import { decide, type DecisionCommand } from '../../src/db/executions/operator-decisions';
import { findSetAside, listSetAside } from '../../src/db/executions/set-aside-events';
import { storeOrder } from '../../src/db/orders/accept-order';
import { executionContentHash } from '../../src/domain/content-hash';
import type { Execution } from '../../src/domain/execution';
import { readPayload } from '../../src/kafka/parse-execution';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo, keyOf } from '../support/orders';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;

beforeAll(async () => {
  database = await createTestDatabase();
});

afterAll(async () => {
  await database.drop();
});

const apply = (order: AcceptOrderCommand, ...executions: Execution[]) =>
  applyTo(database.pool, order, ...executions);

const listOpen = (order: AcceptOrderCommand, change: { readonly decided?: boolean } = {}) =>
  listSetAside(database.pool, { accountId: order.request.accountId, decided: false, limit: 100, ...change });

async function onlyOne(order: AcceptOrderCommand): Promise<SetAsideBody> {
  const [event, ...more] = await listOpen(order);
  if (event === undefined || more.length > 0)
    throw new Error('expected exactly one execution without a decision');
  return event;
}

const decideOn = (event: SetAsideBody, command: Partial<DecisionCommand>) =>
  decide(
    database.pool,
    { eventId: event.id, decision: 'discard', reason: 'the venue says so', decidedBy: 'alice', ...command },
    readPayload,
  );

async function isHandled(execution: Execution): Promise<boolean> {
  const event = { execution, contentHash: executionContentHash(execution) };
  return (await findAlreadyHandled(database.pool, [event])).has(event);
}

/** Applies a fill, and then the same fill with a different price. */
async function aConflict(order: AcceptOrderCommand): Promise<{ first: Execution; second: Execution }> {
  const first = anExecutionOf(order, 'FILL');
  const second = { ...first, price: '1.2' };
  await apply(order, first);
  await apply(order, second);
  return { first, second };
}

/** Quarantines a malformed message. */
async function aMalformed(order: AcceptOrderCommand, payload: unknown): Promise<void> {
  await insertQuarantined(database.pool, [
    {
      reason: 'malformed',
      detail: 'wrong message key',
      payload: typeof payload === 'string' ? payload : JSON.stringify(payload),
      contentHash: executionContentHash(anExecutionOf(order, 'NEW')),
      fields: keyOf(order),
      origin: { topic: 'executions', partition: 1, offset: '9007199254740993' },
    },
  ]);
}

describe('the list of set-aside executions', () => {
  test('has pages, newest first, and filters', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    await aMalformed(order, '{');
    await apply(order, anExecutionOf(order, 'FILL', { side: 'sell' }));
    const unknown = anOrderCommand({ accountId: order.request.accountId });
    await apply(unknown, anExecutionOf(unknown, 'FILL', { source: 'ELSEWHERE' }));
    const all = await listOpen(order);
    expect(all.map(({ reason }) => reason)).toEqual(['parked', 'wrong_order', 'malformed', 'conflict']);
    const pages: SetAsideBody[] = [];
    for (let page = await listOpen(order); page.length > 0;) {
      const [first] = page;
      if (first === undefined) break;
      pages.push(first);
      page = await listSetAside(database.pool, {
        accountId: order.request.accountId,
        decided: false,
        after: first,
        limit: 1,
      });
    }
    expect(pages).toEqual(all);
    const { accountId } = order.request;
    const filters = [
      { reason: 'parked' },
      { source: 'ELSEWHERE' },
      { clientOrderId: unknown.request.clientOrderId },
    ] as const;
    for (const filter of filters) {
      expect(
        await listSetAside(database.pool, { accountId, decided: false, limit: 9, ...filter }),
      ).toMatchObject([{ reason: 'parked', source: 'ELSEWHERE' }]);
    }
  });

  test('gives access to both contents of a conflict', async () => {
    const order = await anAcceptedOrder(database.pool);
    const { first, second } = await aConflict(order);
    const event = await findSetAside(database.pool, (await onlyOne(order)).id);
    expect(readPayload(event?.payload ?? '')).toEqual(second);
    expect(event).toMatchObject({
      contentHash: executionContentHash(second),
      firstContentHash: `sha256:${executionContentHash(first)}`,
      firstContent: { ...keyOf(order), quantity: '1', price: '1.1', symbol: 'EURUSD', side: 'buy' },
      decision: null,
    });
  });

  test('gives access to the first content of a conflict without a fill', async () => {
    const order = await anAcceptedOrder(database.pool);
    const first = anExecutionOf(order, 'NEW', { venueOrderId: 'V-1' });
    await apply(order, first);
    await apply(order, { ...first, venueOrderId: 'V-2' });
    expect(await findSetAside(database.pool, (await onlyOne(order)).id)).toMatchObject({
      firstContent: { executionId: first.executionId, venueOrderId: 'V-1' },
    });
  });

  test('gives access to the Kafka message of a malformed execution', async () => {
    const order = anOrderCommand();
    await aMalformed(order, 'base64:AAAA');
    expect(await findSetAside(database.pool, (await onlyOne(order)).id)).toMatchObject({
      payload: 'base64:AAAA',
      message: { topic: 'executions', partition: 1, offset: '9007199254740993' },
      firstContent: null,
    });
  });

  test.each(['q0', 'q999999', 'p999999', 'x1', '1', "q1' or true", ''])('has no execution %p', async (id) => {
    expect(await findSetAside(database.pool, id)).toBeUndefined();
  });
});

describe('a discard', () => {
  test('removes the execution from the list, is recorded, and clears the attention of the order', async () => {
    const order = await anAcceptedOrder(database.pool);
    const { second } = await aConflict(order);
    const event = await onlyOne(order);
    await decideOn(event, { reason: 'a typing error', decidedBy: 'bob' });
    expect(await listOpen(order)).toEqual([]);
    expect(await listOpen(order, { decided: true })).toMatchObject([
      {
        id: event.id,
        decision: { decision: 'discard', reason: 'a typing error', decidedBy: 'bob', outcome: 'discarded' },
      },
    ]);
    const rows = await accountRows(database.pool, order.request.accountId);
    expect(rows['orders']).toMatchObject([{ attention: null, cumulative_quantity: '1' }]);
    expect(rows['events']?.at(-1)).toMatchObject({ type: 'OPERATOR_DECISION' });
    expect(JSON.stringify(rows['events'])).not.toContain('bob');
    await apply(order, second);
    expect(await listOpen(order)).toEqual([]);
    expect((await accountRows(database.pool, order.request.accountId))['orders']).toEqual(rows['orders']);
  });

  test('replaces the attention of the order with that for the next open execution', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    const first = await onlyOne(order);
    await apply(order, anExecutionOf(order, 'FILL', { executionId: 'W-1', side: 'sell' }));
    await decideOn(first, {});
    expect((await accountRows(database.pool, order.request.accountId))['orders']).toMatchObject([
      { attention: 'FILL W-1 is a sell, but the order is a buy' },
    ]);
  });

  test('replaces the attention of the order with that for wrong totals', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    await apply(order, anExecutionOf(order, 'FILL', { quantity: '1000' }));
    await decideOn(await onlyOne(order), {});
    expect((await accountRows(database.pool, order.request.accountId))['orders']).toMatchObject([
      { attention: 'more was filled than ordered' },
    ]);
  });

  test('prevents a parked execution from being applied later, even if it arrives again', async () => {
    const order = anOrderCommand();
    const fill = anExecutionOf(order, 'FILL');
    await apply(order, fill);
    await decideOn(await onlyOne(order), {});
    await apply(order, fill);
    expect(await listOpen(order)).toEqual([]);
    await storeOrder(database.pool, order, {});
    await bookExecutions(database.pool, { ...keyOf(order), executions: [], includeParked: true });
    const { verdicts } = await apply(order, fill);
    expect(verdicts.map(({ verdict }) => verdict)).toEqual(['duplicate']);
    expect((await accountRows(database.pool, order.request.accountId))['fills']).toEqual([]);
    // The same id from a different source, or with different content, is a different execution.
    await apply(order, { ...fill, source: 'ELSEWHERE' });
    await apply(order, { ...fill, price: '2' });
    expect((await accountRows(database.pool, order.request.accountId))['fills']).toHaveLength(2);
  });

  test('can be repeated without effect, and excludes any other decision', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    const event = await onlyOne(order);
    const first = await decideOn(event, {});
    const before = await accountRows(database.pool, order.request.accountId);
    expect(await decideOn(event, { reason: 'again', decidedBy: 'bob' })).toEqual({
      ...first,
      repeated: true,
    });
    await expect(decideOn(event, { decision: 'replay' })).rejects.toThrow(
      new RegExp(`^${event.id} was already decided: discard, by alice at .* \\(the venue says so\\)$`),
    );
    expect(await accountRows(database.pool, order.request.accountId)).toEqual(before);
  });

  test('is recorded once if ten operators discard at the same time', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    const event = await onlyOne(order);
    const names = Array.from({ length: 10 }, (_, n) => `operator-${n}`);
    const outcomes = await Promise.all(names.map((decidedBy) => decideOn(event, { decidedBy })));
    expect(outcomes.filter(({ repeated }) => !repeated)).toHaveLength(1);
    expect(new Set(outcomes.map(({ decision }) => decision.decidedBy)).size).toBe(1);
    const { events } = await accountRows(database.pool, order.request.accountId);
    expect(JSON.stringify(events).match(/OPERATOR_DECISION/g)).toHaveLength(1);
  });
});

describe('a replay', () => {
  test('applies a malformed execution once when it can be parsed', async () => {
    const order = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(order, 'FILL');
    await aMalformed(order, fill);
    const event = await onlyOne(order);
    const first = await decideOn(event, { decision: 'replay' });
    expect(first).toMatchObject({
      repeated: false,
      forRun: { key: keyOf(order), executions: [fill] },
      decision: { outcome: 'applied' },
    });
    expect(await decideOn(event, { decision: 'replay' })).toEqual({ ...first, repeated: true });
    expect((await accountRows(database.pool, order.request.accountId))['fills']).toHaveLength(1);
    expect(await listOpen(order)).toEqual([]);
    expect(await isHandled(fill)).toBe(true);
  });

  test.each([
    ['is not JSON', (text: string) => text.slice(1), /still malformed: the value is not JSON/],
    [
      'has a duplicate key',
      (text: string) => text.replace('{', '{"price":"9",'),
      /still malformed: the object has a duplicate key/,
    ],
  ])('is refused for a payload that %s', async (_, spoil, message) => {
    const order = await anAcceptedOrder(database.pool);
    await aMalformed(order, spoil(JSON.stringify(anExecutionOf(order, 'FILL'))));
    await expect(decideOn(await onlyOne(order), { decision: 'replay' })).rejects.toThrow(message);
    expect(await listOpen(order)).toHaveLength(1);
  });

  test('is refused for a conflict and for a wrong order, and changes nothing', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    await apply(order, anExecutionOf(order, 'FILL', { side: 'sell' }));
    const before = [await accountRows(database.pool, order.request.accountId), await listOpen(order)];
    const [wrong, conflict] = await listOpen(order);
    await expect(decideOn(conflict!, { decision: 'replay' })).rejects.toThrow(
      'already processed with different content',
    );
    await expect(decideOn(wrong!, { decision: 'replay' })).rejects.toThrow('contradicts order');
    expect([await accountRows(database.pool, order.request.accountId), await listOpen(order)]).toEqual(
      before,
    );
  });

  test('is only for quarantined executions, and an adoption only for parked ones', async () => {
    const order = await anAcceptedOrder(database.pool);
    await aConflict(order);
    await expect(decideOn(await onlyOne(order), { decision: 'adopt' })).rejects.toThrow(
      /is in quarantine: use replay or discard, not adopt/,
    );
    const unknown = anOrderCommand();
    await apply(unknown, anExecutionOf(unknown, 'FILL'));
    await expect(decideOn(await onlyOne(unknown), { decision: 'replay' })).rejects.toThrow(
      /is parked: use adopt or discard, not replay/,
    );
  });
});

describe('an adoption', () => {
  test('applies a parked execution once to the order that the operator names', async () => {
    const [order, unknown] = [await anAcceptedOrder(database.pool), anOrderCommand()];
    const fill = anExecutionOf(unknown, 'FILL', { quantity: '3' });
    await apply(unknown, fill);
    const event = await onlyOne(unknown);
    const adopt = { decision: 'adopt', order: keyOf(order) } as const;
    const first = await decideOn(event, adopt);
    expect(first.decision).toMatchObject({ outcome: 'applied', ...keyOf(order) });
    expect(await decideOn(event, adopt)).toEqual({ ...first, repeated: true });
    const { fills, positions } = await accountRows(database.pool, order.request.accountId);
    expect([fills, positions]).toMatchObject([[{ quantity: '3' }], [{ quantity: '3' }]]);
    expect(await listOpen(unknown)).toEqual([]);
    // The original message, which names a different order, counts as handled too.
    expect(await isHandled(fill)).toBe(true);
    await expect(decideOn(event, { decision: 'adopt' })).rejects.toThrow(
      `was already decided: adopt to order ${order.request.clientOrderId}`,
    );
  });

  test('is refused if the order does not exist', async () => {
    const unknown = anOrderCommand();
    await apply(unknown, anExecutionOf(unknown, 'FILL'));
    await expect(decideOn(await onlyOne(unknown), { decision: 'adopt' })).rejects.toThrow(
      `there is no order ${unknown.request.clientOrderId}`,
    );
    expect(await listOpen(unknown)).toHaveLength(1);
  });

  test('needs no order id if the original order exists by now', async () => {
    const order = anOrderCommand();
    await apply(order, anExecutionOf(order, 'FILL'));
    const event = await onlyOne(order);
    await storeOrder(database.pool, order, {});
    expect((await decideOn(event, { decision: 'adopt' })).decision.outcome).toBe('applied');
    await bookExecutions(database.pool, { ...keyOf(order), executions: [], includeParked: true });
    expect((await accountRows(database.pool, order.request.accountId))['fills']).toHaveLength(1);
  });

  test('applies the execution once if its order takes it at the same time', async () => {
    const order = anOrderCommand();
    await apply(order, anExecutionOf(order, 'FILL'));
    const event = await onlyOne(order);
    await storeOrder(database.pool, order, {});
    await Promise.allSettled([
      bookExecutions(database.pool, { ...keyOf(order), executions: [], includeParked: true }),
      decideOn(event, { decision: 'adopt' }),
      decideOn(event, { decision: 'adopt' }),
    ]);
    expect((await accountRows(database.pool, order.request.accountId))['fills']).toHaveLength(1);
    expect(await listOpen(order)).toEqual([]);
  });
});

describe('already handled executions', () => {
  test('are those that were processed or set aside with the same content', async () => {
    const [order, unknown] = [await anAcceptedOrder(database.pool), anOrderCommand()];
    const { first, second } = await aConflict(order);
    const wrong = anExecutionOf(order, 'FILL', { side: 'sell' });
    const parked = anExecutionOf(unknown, 'FILL');
    await apply(order, wrong);
    await apply(unknown, parked);
    const handled = [first, second, wrong, parked];
    const others = handled.flatMap((execution) => [
      { ...execution, price: '7' },
      { ...execution, source: 'ELSEWHERE' },
      { ...execution, executionId: 'another' },
    ]);
    const events = [...others, ...handled].map((execution) => ({
      execution,
      contentHash: executionContentHash(execution),
    }));
    const found = await findAlreadyHandled(database.pool, events);
    expect(events.map((event) => found.has(event))).toEqual([
      ...others.map(() => false),
      ...handled.map(() => true),
    ]);
    expect(await findAlreadyHandled(database.pool, [])).toEqual(new Set());
  });
});
