import { storeOrder } from '../../src/db/orders/accept-order';
import type { Pool, Queryable, Statement } from '../../src/db/pool';
import type { OrderRequest } from '../../src/domain/order';
import { OrderQueue } from '../../src/http/orders/order-queue';
import { SharedReads } from '../../src/http/orders/shared-reads';
import { submitOrder, type SubmitOutcome } from '../../src/http/orders/submit-order';
import { age, DAY_MS } from '../retention/dedup-rows';
import { FakeOrderWorkflows } from '../support/fake-order-workflows';
import { anOrderCommand, DEADLINE_RULES } from '../support/orders';
import { purge } from '../retention/purging';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe('a retry of an order', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const submit = (
    request: OrderRequest,
    workflows = new FakeOrderWorkflows(database.pool),
    pool: Pool = database.pool,
  ): Promise<SubmitOutcome> =>
    submitOrder(
      {
        pool,
        workflows,
        answers: workflows.answers,
        books: { state: 'complete' },
        keyLookups: (_account, lookUp) => lookUp(),
        orderQueue: new OrderQueue({ maxOrders: 2, acceptWindowMs: 1, maxWaitMs: 1_000 }),
        ...DEADLINE_RULES,
        reads: new SharedReads(pool, 100),
        answerDeadlineMs: 25_000,
      },
      request,
      new Promise(() => undefined),
      {},
    );
  /** An order that ended so long ago that its stored answer was purged. */
  const aPurgedOrder = async (refused = false): Promise<OrderRequest> => {
    const { request } = anOrderCommand();
    const workflows = new FakeOrderWorkflows(database.pool);
    if (refused)
      workflows.onStart = (command) =>
        workflows.acceptHere(command, { code: 'STALE_QUOTE', detail: 'a test' });
    await submit(request, workflows);
    const status = refused ? {} : { status: 'CANCELLED' as const };
    await age(database.pool, request, { ...status, openedMsAgo: 40 * DAY_MS, changedMsAgo: 31 * DAY_MS });
    await purge(database.pool);
    const { rowCount } = await database.pool.query(
      'select from idempotency_keys where client_order_id = $1::text',
      [request.clientOrderId],
    );
    expect(rowCount).toBe(0);
    return request;
  };

  test('gets the first answer byte for byte as long as the order is live, even after forty days', async () => {
    const { request } = anOrderCommand({ timeInForce: 'gtc' });
    const first = await submit(request);
    const forty = 40 * DAY_MS;
    await age(database.pool, request, { status: 'NEW', openedMsAgo: forty, changedMsAgo: forty });
    await purge(database.pool);
    const workflows = new FakeOrderWorkflows(database.pool);
    expect(await submit(request, workflows)).toEqual({ ...first, replayed: true });
    expect(workflows.starts).toEqual([]);
  });

  test('gets the present state of the order after the stored answer was purged', async () => {
    const request = await aPurgedOrder();
    const workflows = new FakeOrderWorkflows(database.pool);
    const again = await submit(request, workflows);
    expect(again).toMatchObject({ kind: 'answered', statusCode: 201, replayed: true });
    expect(again.kind === 'answered' && JSON.parse(again.body)).toMatchObject({ status: 'CANCELLED' });
    expect(workflows.starts).toEqual([]);
  });

  test('of a refused order is still refused after the stored answer was purged', async () => {
    const again = await submit(await aPurgedOrder(true));
    expect(again).toMatchObject({ kind: 'answered', statusCode: 409, replayed: true });
    expect(again.kind === 'answered' && JSON.parse(again.body)).toMatchObject({ code: 'STALE_QUOTE' });
  });

  test('with different fields is still refused after the stored answer was purged', async () => {
    const request = await aPurgedOrder();
    expect(await submit({ ...request, quantity: '11' })).toEqual({ kind: 'reused', fields: ['quantity'] });
  });

  test('is answered if the order was accepted, closed and purged after the first query', async () => {
    const { request } = anOrderCommand();
    const workflows = new FakeOrderWorkflows(database.pool);
    // The first query finds no order. Then Temporal reports that the order's workflow has ended.
    workflows.onStart = async (command) => {
      await storeOrder(database.pool, command, {});
      await age(database.pool, request, {
        status: 'FILLED',
        openedMsAgo: 40 * DAY_MS,
        changedMsAgo: 31 * DAY_MS,
      });
      await purge(database.pool);
      return 'closed';
    };
    expect(await submit(request, workflows)).toMatchObject({
      kind: 'answered',
      statusCode: 201,
      replayed: true,
    });
  });

  test('stops waiting if the stored answer is purged in the meantime', async () => {
    const { request } = anOrderCommand();
    const workflows = new FakeOrderWorkflows(database.pool);
    workflows.onStart = async (command) => {
      await storeOrder(database.pool, command, {});
      await database.pool.query('delete from idempotency_keys where client_order_id = $1::text', [
        request.clientOrderId,
      ]);
      return 'elsewhere';
    };
    expect(await submit(request, workflows)).toMatchObject({
      kind: 'answered',
      statusCode: 201,
      replayed: true,
    });
  });

  test('gets the first answer even if the order is accepted between the two queries', async () => {
    const command = anOrderCommand();
    let first: unknown;
    const { pool } = database;
    // After the query for the answer, another request accepts the order, and the venue acknowledges it.
    const query = async (statement: Statement): Promise<unknown> => {
      const result: unknown = await (pool as Queryable).query(statement);
      if (statement.name === 'find-submission' && first === undefined) {
        first = (await storeOrder(pool, command, {})).answer;
        await pool.query("update orders set status = 'NEW' where client_order_id = $1::text", [
          command.request.clientOrderId,
        ]);
      }
      return result;
    };
    const interrupted = Object.assign(Object.create(pool) as Pool, { query });
    const again = await submit(command.request, undefined, interrupted);
    expect(first).toMatchObject({ statusCode: 201 });
    expect(again).toMatchObject({ kind: 'answered', body: (first as { body: string }).body, replayed: true });
  });
});
