import { createServer } from 'node:http';
import { connect } from 'node:net';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { createPool } from '../../src/db/pool';
import { createApp } from '../../src/http/app';
import { SharedReads } from '../../src/http/orders/shared-reads';
import { OrderQueue } from '../../src/http/orders/order-queue';
import { serve } from '../../src/platform/http-server';
import { silentLogger } from '../../src/platform/logger';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { anOrder, send, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const STALE = { code: 'STALE_QUOTE', detail: 'stale quote: 1240 ms', facts: { silenceMs: 1240 } } as const;
/** Long enough for an answer on a busy machine. */
const ANSWER_DEADLINE_MS = 1_500;

describe('submitting an order over HTTP', () => {
  let api: HttpApi;
  let client: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi({ answerDeadlineMs: ANSWER_DEADLINE_MS });
    client = await api.client();
  });
  afterEach(() => {
    expect(api.workflows.answers.waiting).toBe(0);
    api.workflows.onStart = (command) => api.workflows.acceptHere(command);
    api.workflows.acceptBy = undefined;
  });
  afterAll(() => api.stop());

  const startsOf = (clientOrderId: string): readonly AcceptOrderCommand[] =>
    api.workflows.starts.filter(({ request }) => request.clientOrderId === clientOrderId);
  const rowsOf = async (clientOrderId: string): Promise<readonly unknown[]> => {
    const { rows } = await api.pool.query<Record<string, unknown>>(
      'select k.*, o.* from orders o full join idempotency_keys k using (client_order_id) where client_order_id = $1',
      [clientOrderId],
    );
    return rows;
  };
  const databaseNow = async (): Promise<number> => {
    const { rows } = await api.pool.query<{ now: Date }>('select clock_timestamp() as now');
    return rows[0]!.now.getTime();
  };

  test('the first answer is 201 with the order and its location', async () => {
    const order = anOrder({ clientOrderId: 'a/b:c%2Fd' });
    const answer = await client.submit(order);
    expect(answer.status).toBe(201);
    expect(answer.json).toMatchObject({ ...order, accountId: client.accountId, status: 'PENDING_NEW' });
    expect(answer.headers['idempotency-replayed']).toBeUndefined();
    const location = answer.headers.location ?? '';
    expect(location).toBe('/v1/orders/a%2Fb%3Ac%252Fd');
    expect((await client.get(location)).body).toBe(answer.body);
  });

  test('a retry gets the first answer byte for byte and does not start a workflow', async () => {
    const order = anOrder();
    const first = await client.submit(order);
    await api.pool.query("update orders set status = 'NEW' where client_order_id = $1", [
      order.clientOrderId,
    ]);
    const again = await client.submit(order, { 'idempotency-key': order.clientOrderId });
    expect(again).toMatchObject({ status: 201, body: first.body });
    expect(again.headers['idempotency-replayed']).toBe('true');
    expect(again.headers.location).toBe(first.headers.location);
    expect(startsOf(order.clientOrderId)).toHaveLength(1);
  });

  test('a refusal is stored and replayed', async () => {
    api.workflows.onStart = (command) => api.workflows.acceptHere(command, STALE);
    const order = anOrder();
    const first = await client.submit(order);
    expect(first.status).toBe(409);
    expect(first.headers['content-type']).toBe('application/problem+json');
    expect(first.json).toMatchObject({ code: 'STALE_QUOTE', status: 409, silenceMs: 1240 });
    const again = await client.submit(order);
    expect(again).toMatchObject({ status: 409, body: first.body });
    expect(again.headers['idempotency-replayed']).toBe('true');
    expect(again.headers['content-type']).toBe('application/problem+json');
  });

  test('a different request with the same key is refused, names the different fields and changes nothing', async () => {
    const order = anOrder();
    await client.submit(order);
    const before = await rowsOf(order.clientOrderId);
    const other = {
      ...order,
      quantity: '1',
      limitPrice: '1.0846',
      timeInForce: 'gtd',
      expireAt: `${new Date().getUTCFullYear() + 2}-01-01T00:00:00Z`,
    };
    const answer = await client.submit(other);
    expect(answer.status).toBe(422);
    expect(answer.json).toMatchObject({
      code: 'IDEMPOTENCY_KEY_REUSED',
      fields: ['quantity', 'limitPrice', 'timeInForce', 'expireAt'],
    });
    expect(await rowsOf(order.clientOrderId)).toEqual(before);
    expect(startsOf(order.clientOrderId)).toHaveLength(1);
  });

  test('an answer caused by another request is marked as replayed', async () => {
    const order = anOrder();
    api.workflows.onStart = (command) =>
      api.workflows.acceptHere({ ...command, requestId: 'another request' });
    const answer = await client.submit(order);
    expect(answer.status).toBe(201);
    expect(answer.headers['idempotency-replayed']).toBe('true');
  });

  test('a request never gets the answer to a different request with the same key', async () => {
    const order = anOrder();
    api.workflows.onStart = async (command) => {
      const request = { ...command.request, quantity: '77' };
      return api.workflows.acceptHere({ ...command, request, requestId: 'x', requestHash: 'ab'.repeat(32) });
    };
    const answer = await client.submit(order);
    expect(answer.json).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED', fields: ['quantity'] });
  });

  test('an answer stored by another process is read from the database', async () => {
    const order = anOrder();
    api.workflows.onStart = (command) => {
      setTimeout(() => void api.workflows.accept(command), 60);
      return Promise.resolve('elsewhere');
    };
    const answer = await client.submit(order);
    expect(answer.status).toBe(201);
    expect(answer.headers['idempotency-replayed']).toBeUndefined();
  });

  test('an order without an answer in time gets 202, and a retry gets the answer', async () => {
    const order = anOrder();
    const startMs = performance.now();
    const clock = jest.spyOn(performance, 'now').mockReturnValue(startMs);
    let waitedMs = 0;
    api.workflows.onStart = () => {
      // Each look at the clock moves it on.
      clock.mockImplementation(() => startMs + (waitedMs += ANSWER_DEADLINE_MS / 5));
      return Promise.resolve('elsewhere');
    };
    const pending = await client.submit(order).finally(() => {
      clock.mockRestore();
    });
    expect(waitedMs).toBeGreaterThanOrEqual(ANSWER_DEADLINE_MS);
    expect(pending.status).toBe(202);
    expect(pending.headers).toMatchObject({
      location: `/v1/orders/${order.clientOrderId}`,
      'retry-after': '1',
    });
    expect(pending.json).toMatchObject({ clientOrderId: order.clientOrderId, outcome: 'pending' });
    await api.workflows.accept(startsOf(order.clientOrderId)[0]!);
    expect(await client.submit(order)).toMatchObject({ status: 201 });
  });

  test('acceptBy is based on the clock of the database', async () => {
    const before = await databaseNow();
    const order = anOrder();
    await client.submit(order);
    const acceptBy = Date.parse(startsOf(order.clientOrderId)[0]!.acceptBy);
    expect(acceptBy).toBeGreaterThanOrEqual(before + 10_000);
    expect(acceptBy).toBeLessThanOrEqual((await databaseNow()) + 10_000);
  });

  test.each(['acceptHere', 'accept'] as const)(
    'after a hang-up, a retry stops waiting, the order continues, and its answer frees its turn: %s',
    async (accept) => {
      const order = anOrder();
      api.workflows.onStart = () => Promise.resolve('elsewhere');
      const body = JSON.stringify(order);
      // No time limit ends a wait or a turn during this test.
      const orderQueue = new OrderQueue({ maxOrders: 1, acceptWindowMs: 600_000, maxWaitMs: 600_000 });
      const app = createApp({
        ...api.deps,
        orderQueue,
        answerDeadlineMs: 600_000,
        requestDeadlineMs: 600_000,
      });
      const listening = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
      for (const attempt of [1, 2]) {
        const socket = connect(listening.port, '127.0.0.1');
        socket.write(
          `POST /v1/orders HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${client.key}\r\n` +
            `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
        );
        await waitFor('the request to wait', () => startsOf(order.clientOrderId).length === attempt);
        socket.destroy();
      }
      await listening.close();
      await waitFor('the retry to stop waiting', () => api.workflows.answers.waiting < 2);
      const command = startsOf(order.clientOrderId)[0]!;
      expect(orderQueue.has(command.request)).toBe(true);
      await api.workflows[accept](command);
      await waitFor('the last request to end', () => api.workflows.answers.waiting === 0);
      expect(await client.submit(order)).toMatchObject({ status: 201 });
      expect(orderQueue.has(command.request)).toBe(false);
    },
  );

  describe('an order whose workflow has ended', () => {
    test('is answered with the answer that the workflow stored', async () => {
      const order = anOrder();
      api.workflows.onStart = async (command) => {
        await api.workflows.accept({ ...command, requestId: 'another request' });
        return 'closed';
      };
      const answer = await client.submit(order);
      expect(answer.status).toBe(201);
      expect(answer.headers['idempotency-replayed']).toBe('true');
    });

    test('is started again if Temporal has deleted that run meanwhile', async () => {
      jest.spyOn(api.workflows, 'findClosedRun').mockResolvedValueOnce(undefined);
      api.workflows.onStart = () => {
        api.workflows.onStart = (command) => api.workflows.acceptHere(command);
        return Promise.resolve('closed');
      };
      expect(await client.submit(anOrder())).toMatchObject({ status: 201 });
    });

    test('is pending until its accept window is over if there is no answer', async () => {
      api.workflows.onStart = () => Promise.resolve('closed');
      api.workflows.acceptBy = new Date((await databaseNow()) + 60_000).toISOString();
      const order = anOrder();
      expect(await client.submit(order)).toMatchObject({ status: 202 });
      expect(await rowsOf(order.clientOrderId)).toEqual([]);
    });

    test('is refused after its accept window if there is no answer', async () => {
      api.workflows.onStart = () => Promise.resolve('closed');
      api.workflows.acceptBy = new Date((await databaseNow()) - 1).toISOString();
      const order = anOrder();
      const answer = await client.submit(order);
      expect(answer.status).toBe(409);
      expect(answer.json).toMatchObject({ code: 'ABANDONED', clientOrderId: order.clientOrderId });
      api.workflows.onStart = (command) => api.workflows.acceptHere(command);
      const again = await client.submit(order);
      expect(again).toMatchObject({ status: 409, body: answer.body });
      expect(again.headers['idempotency-replayed']).toBe('true');
    });
  });

  describe('an order whose stored answer was purged', () => {
    const purge = (clientOrderId: string): Promise<unknown> =>
      api.pool.query('delete from idempotency_keys where client_order_id = $1', [clientOrderId]);

    test('is answered with the present state of the order', async () => {
      const order = anOrder();
      await client.submit(order);
      await purge(order.clientOrderId);
      await api.pool.query("update orders set status = 'NEW' where client_order_id = $1", [
        order.clientOrderId,
      ]);
      const again = await client.submit(order);
      expect(again).toMatchObject({ status: 201, json: { status: 'NEW' } });
      expect(again.headers['idempotency-replayed']).toBe('true');
      expect(startsOf(order.clientOrderId)).toHaveLength(1);
    });

    test('is still refused if it was refused before', async () => {
      api.workflows.onStart = (command) => api.workflows.acceptHere(command, STALE);
      const order = anOrder();
      await client.submit(order);
      await purge(order.clientOrderId);
      const again = await client.submit(order);
      expect(again).toMatchObject({ status: 409, json: { code: 'STALE_QUOTE' } });
      expect(again.headers['idempotency-replayed']).toBe('true');
    });

    test('still refuses a different request with its key', async () => {
      const order = anOrder();
      await client.submit(order);
      await purge(order.clientOrderId);
      expect((await client.submit({ ...order, side: 'sell' })).json).toMatchObject({ fields: ['side'] });
    });
  });

  test('without Temporal a retry is answered, and a new order gets 503 and is not stored', async () => {
    const known = anOrder();
    const first = await client.submit(known);
    api.workflows.onStart = () => Promise.reject(new TemporalUnavailableError('no answer within 3000 ms'));
    expect((await client.submit(known)).body).toBe(first.body);
    const order = anOrder();
    const refused = await client.submit(order);
    expect(refused).toMatchObject({ status: 503, json: { code: 'TEMPORAL_UNAVAILABLE' } });
    expect(refused.headers['retry-after']).toBe('1');
    expect(await rowsOf(order.clientOrderId)).toEqual([]);
    api.workflows.onStart = (command) => api.workflows.acceptHere(command);
    expect(await client.submit(order)).toMatchObject({ status: 201 });
  });

  test('without the database a request gets 503, and the cause is logged', async () => {
    const refusing = await serve(
      createServer().on('connection', (socket) => socket.end()),
      { host: '127.0.0.1', port: 0 },
    );
    const pool = createPool(
      {
        connectionString: `postgres://nobody@127.0.0.1:${refusing.port}/nothing`,
        size: 1,
        statementTimeoutMs: 1_000,
        connectTimeoutMs: 1_000,
        applicationName: 'tekil test',
      },
      silentLogger(),
    );
    const app = createApp({ ...api.deps, pool, reads: new SharedReads(pool, 100) });
    const listening = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
    try {
      const answer = await send(listening.port, 'POST', '/v1/orders', {
        headers: {
          authorization: `Bearer ${client.key}`,
          'content-type': 'application/json',
          'x-request-id': 'no-database',
        },
        body: JSON.stringify(anOrder()),
      });
      expect(answer).toMatchObject({ status: 503, json: { code: 'DATABASE_UNAVAILABLE' } });
      expect(answer.headers['retry-after']).toBe('1');
      expect(api.log).toContainEqual(
        expect.objectContaining({ requestId: 'no-database', code: 'DATABASE_UNAVAILABLE' }),
      );
    } finally {
      await listening.close();
      await pool.end();
      await refusing.close();
    }
  });

  test('two accounts can use the same client order id', async () => {
    const other = await api.client();
    const order = anOrder();
    await client.submit(order);
    const answer = await other.submit({ ...order, quantity: '7' });
    expect(answer).toMatchObject({ status: 201, json: { quantity: '7', accountId: other.accountId } });
    expect(answer.headers['idempotency-replayed']).toBeUndefined();
  });

  test('answers and retries are counted', async () => {
    const { metrics } = api.deps;
    const count = async (name: string): Promise<unknown> =>
      (await metrics.registry.getSingleMetric(name)?.get())?.values;
    metrics.registry.resetMetrics();
    const order = anOrder();
    await client.submit(order);
    await client.submit(order);
    await client.submit({ ...order, side: 'sell' });
    api.workflows.onStart = (command) => api.workflows.acceptHere(command, STALE);
    await client.submit(anOrder());
    expect(await count('tekil_orders_answered_total')).toEqual([
      expect.objectContaining({ value: 1, labels: { outcome: 'accepted', code: '' } }),
      expect.objectContaining({ value: 1, labels: { outcome: 'refused', code: 'STALE_QUOTE' } }),
    ]);
    expect(await count('tekil_duplicate_orders_total')).toEqual([
      expect.objectContaining({ value: 1, labels: { outcome: 'replayed' } }),
      expect.objectContaining({ value: 1, labels: { outcome: 'reused' } }),
    ]);
    const measured = await metrics.orderAnswerSeconds.get();
    const counts = measured.values.filter(({ metricName }) => metricName?.endsWith('_count'));
    expect(counts.map(({ labels, value }) => [labels.outcome, value])).toEqual([
      ['accepted', 1],
      ['replayed', 1],
      ['reused', 1],
      ['refused', 1],
    ]);
  });
});
