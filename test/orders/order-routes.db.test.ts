import { listOrders } from '../../src/db/orders/orders';
import { anOrder, startHttpApi, type HttpAnswer, type HttpApi, type HttpClient } from '../support/http-api';

describe('reading and cancelling orders over HTTP', () => {
  let api: HttpApi;
  let client: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
  });
  beforeEach(async () => {
    client = await api.client();
    api.workflows.cancels.length = 0;
    api.workflows.onCancel = () => Promise.resolve('requested');
  });
  afterAll(() => api.stop());

  /** Submits an order and returns its client order id. */
  const submitted = async (change: Readonly<Record<string, unknown>> = {}): Promise<string> => {
    const order = anOrder(change);
    expect(await client.submit(order)).toMatchObject({ status: 201 });
    return order.clientOrderId;
  };
  const setStatus = (clientOrderId: string, status: string): Promise<unknown> =>
    api.pool.query('update orders set status = $2 where client_order_id = $1', [clientOrderId, status]);
  const idsOf = ({ json }: HttpAnswer): readonly string[] =>
    (json['orders'] as readonly { readonly clientOrderId: string }[]).map((order) => order.clientOrderId);

  describe('an order', () => {
    test('is returned without the members that do not apply to it', async () => {
      const market = await submitted({ type: 'market', limitPrice: undefined });
      const { json } = await client.get(`/v1/orders/${market}`);
      expect(json).not.toHaveProperty('limitPrice');
      expect(json).not.toHaveProperty('expireAt');
      expect(json).not.toHaveProperty('id');
      expect(json).not.toHaveProperty('requestHash');
      expect(json).toMatchObject({ averagePrice: null, cumulativeQuantity: '0', attention: null });
    });

    test('is returned with exact decimals and times', async () => {
      const year = new Date().getUTCFullYear() + 2;
      const clientOrderId = await submitted({
        quantity: '0.000000000000000001',
        limitPrice: '-12345678901234567890.123456789012345678',
        timeInForce: 'gtd',
        expireAt: `${year}-01-01T01:00:00.120+01:00`,
      });
      await api.pool.query(
        `update orders set cumulative_quantity = 3, cumulative_cost = 10, cancel_requested_at = '2026-03-14T09:26:53.5Z',
                           venue_order_id = 'V-1', reasons = '{text:look}' where client_order_id = $1`,
        [clientOrderId],
      );
      const { json } = await client.get(`/v1/orders/${clientOrderId}`);
      expect(json).toMatchObject({
        quantity: '0.000000000000000001',
        limitPrice: '-12345678901234567890.123456789012345678',
        expireAt: `${year}-01-01T00:00:00.12Z`,
        cumulativeQuantity: '3',
        averagePrice: '3.333333333333333333',
        cancelRequestedAt: '2026-03-14T09:26:53.500000Z',
        venueOrderId: 'V-1',
        attention: 'look',
      });
    });

    test.each(['a/b', 'a:b', 'a%2Fb', '..%2F', '?x=1#y', '+&=', '~.-_', '%'])(
      'is found if its id contains %s',
      async (id) => {
        const clientOrderId = await submitted({ clientOrderId: `${id}${client.accountId}` });
        const answer = await client.get(`/v1/orders/${encodeURIComponent(clientOrderId)}`);
        expect(answer).toMatchObject({ status: 200, json: { clientOrderId } });
      },
    );

    test.each(['nothing', '%00', '%C3%A4', 'a%20b', 'x'.repeat(129)])(
      'is not found if it does not exist: %s',
      async (id) => {
        expect(await client.get(`/v1/orders/${id}`)).toMatchObject({
          status: 404,
          json: { code: 'ORDER_NOT_FOUND' },
        });
      },
    );

    test('of another account gives the same answers as one that does not exist', async () => {
      const clientOrderId = await submitted();
      const stranger = await api.client();
      const sameAs = async (method: string, path: (id: string) => string): Promise<void> => {
        const headers = { 'x-request-id': 'same' };
        const theirs = await stranger.call(method, path(clientOrderId), { headers });
        const none = await stranger.call(method, path('no-such-order'), { headers });
        expect(theirs.status).toBe(404);
        expect(theirs.body).toBe(none.body);
      };
      await sameAs('GET', (id) => `/v1/orders/${id}`);
      await sameAs('GET', (id) => `/v1/orders/${id}/events`);
      await sameAs('POST', (id) => `/v1/orders/${id}/cancel`);
      expect(api.workflows.cancels).toEqual([]);
      expect(idsOf(await stranger.get('/v1/orders'))).toEqual([]);
    });
  });

  describe('the list of orders', () => {
    test('contains each order once, newest first, over several pages', async () => {
      const ids: string[] = [];
      for (let count = 0; count < 5; count += 1) ids.unshift(await submitted());
      const seen: string[] = [];
      let cursor = '';
      for (let pages = 1; ; pages += 1) {
        const page = await client.get(`/v1/orders?limit=2${cursor}`);
        seen.push(...idsOf(page));
        if (page.json['nextCursor'] === null) {
          expect(pages).toBe(3);
          break;
        }
        cursor = `&cursor=${page.json['nextCursor'] as string}`;
      }
      expect(seen).toEqual(ids);
    });

    test('has no empty last page', async () => {
      await submitted();
      await submitted();
      expect((await client.get('/v1/orders?limit=2')).json['nextCursor']).toBeNull();
    });

    test('can be limited to orders with one status', async () => {
      await submitted();
      const filled = await submitted();
      await setStatus(filled, 'FILLED');
      expect(idsOf(await client.get('/v1/orders?status=FILLED'))).toEqual([filled]);
      expect(idsOf(await client.get('/v1/orders?status=CANCELLED'))).toEqual([]);
    });

    test.each([
      ['status=DONE', 'status'],
      ['status=NEW&status=FILLED', 'status'],
      ['limit=0', 'limit'],
      ['limit=201', 'limit'],
      ['limit=1e1', 'limit'],
      ['limit=', 'limit'],
      ['cursor=', 'cursor'],
      ['cursor=!', 'cursor'],
      ['cursor=bm90LWFuLWlk', 'cursor'],
      ['cursor=OTk5OTk5OTk5OTk5OTk5OTk5OTk5OTk5', 'cursor'],
      ['staus=NEW', 'staus'],
      ['__proto__=1', '__proto__'],
    ])('refuses the query ?%s because of %s', async (query, field) => {
      const answer = await client.get(`/v1/orders?${query}`);
      expect(answer).toMatchObject({ status: 400, json: { code: 'INVALID_REQUEST', errors: [{ field }] } });
    });

    test('can be limited to a short period, with or without an end', async () => {
      const hoursAgo = (hours: number) => new Date(Date.now() - hours * 3_600_000).toISOString();
      for (const hours of [5, 3, 1]) {
        await api.pool.query('update orders set accepted_at = $2 where client_order_id = $1', [
          await submitted({ clientOrderId: `${hours}-hours-old` }),
          hoursAgo(hours),
        ]);
      }
      const listed = async (to?: string) => {
        const page = { accountId: client.accountId, from: hoursAgo(4), to, limit: 10 };
        return (await listOrders(api.pool, page)).map(({ clientOrderId }) => clientOrderId);
      };
      expect(await listed()).toEqual(['1-hours-old', '3-hours-old']);
      expect(await listed(hoursAgo(2))).toEqual(['3-hours-old']);
    });

    test('has pages of up to 200 orders', async () => {
      expect((await client.get('/v1/orders?limit=200')).status).toBe(200);
    });
  });

  test.each([
    ['POST', '/v1/orders?dry=1'],
    ['GET', '/v1/orders/x?dry=1'],
    ['POST', '/v1/orders/x/cancel?dry=1'],
    ['GET', '/v1/orders/x/events?dry=1'],
  ])('%s %s is refused because the parameter is unknown', async (method, path) => {
    const answer = await client.call(method, path);
    expect(answer).toMatchObject({ status: 400, json: { errors: [{ field: 'dry' }] } });
  });

  describe('the events of an order', () => {
    test('are listed oldest first, over several pages', async () => {
      const clientOrderId = await submitted();
      await api.pool.query(
        `insert into order_events (account_id, client_order_id, sequence, type, detail)
         select $1, $2, n, 'NEW', '{"source": "SIM"}' from generate_series(2, 3) n`,
        [client.accountId, clientOrderId],
      );
      const first = await client.get(`/v1/orders/${clientOrderId}/events?limit=2`);
      expect(first.json['events']).toMatchObject([
        { sequence: 1, type: 'ACCEPTED' },
        { sequence: 2, type: 'NEW', detail: { source: 'SIM' } },
      ]);
      const cursor = String(first.json['nextCursor']);
      const second = await client.get(`/v1/orders/${clientOrderId}/events?limit=2&cursor=${cursor}`);
      expect(second.json).toMatchObject({ events: [{ sequence: 3 }], nextCursor: null });
    });

    test('cannot be listed with the cursor of another list', async () => {
      const clientOrderId = await submitted();
      const cursor = Buffer.from('EURUSD').toString('base64url');
      const answer = await client.get(`/v1/orders/${clientOrderId}/events?cursor=${cursor}`);
      expect(answer).toMatchObject({ status: 400, json: { errors: [{ field: 'cursor' }] } });
    });
  });

  describe('a cancel request', () => {
    const cancel = (clientOrderId: string): Promise<HttpAnswer> =>
      client.call('POST', `/v1/orders/${clientOrderId}/cancel`);

    test('for a live order is sent to its workflow each time and answered with the order', async () => {
      const clientOrderId = await submitted();
      for (let times = 1; times <= 2; times += 1) {
        expect(await cancel(clientOrderId)).toMatchObject({
          status: 202,
          json: { clientOrderId, status: 'PENDING_NEW' },
        });
        expect(api.workflows.cancels).toHaveLength(times);
      }
      expect(api.workflows.cancels[0]).toMatchObject({
        key: { accountId: client.accountId, clientOrderId },
        attempt: 1,
      });
    });

    test('is answered with the order after the change', async () => {
      const clientOrderId = await submitted();
      api.workflows.onCancel = async () => {
        await api.pool.query('update orders set cancel_requested_at = now() where client_order_id = $1', [
          clientOrderId,
        ]);
        return 'requested';
      };
      expect((await cancel(clientOrderId)).json).toHaveProperty('cancelRequestedAt');
    });

    test('for a cancelled order answers 200 and is not sent to its workflow', async () => {
      const clientOrderId = await submitted();
      await setStatus(clientOrderId, 'CANCELLED');
      expect(await cancel(clientOrderId)).toMatchObject({ status: 200, json: { status: 'CANCELLED' } });
      expect(api.workflows.cancels).toEqual([]);
    });

    test.each(['FILLED', 'REJECTED', 'EXPIRED'])(
      'for an order that is %s answers 409 with the status',
      async (status) => {
        const clientOrderId = await submitted();
        await setStatus(clientOrderId, status);
        expect(await cancel(clientOrderId)).toMatchObject({
          status: 409,
          json: { code: 'ORDER_NOT_CANCELLABLE', clientOrderId, orderStatus: status },
        });
        expect(api.workflows.cancels).toEqual([]);
      },
    );

    test.each([
      ['CANCELLED', 200],
      ['FILLED', 409],
    ])(
      'for an order that becomes %s in the meantime answers with the new status',
      async (status, expected) => {
        const clientOrderId = await submitted();
        api.workflows.onCancel = async () => {
          await setStatus(clientOrderId, status);
          return 'closed';
        };
        expect((await cancel(clientOrderId)).status).toBe(expected);
      },
    );
  });

  test('a replacement waits until the quote gate answers, unless it only makes the order smaller', async () => {
    const order = anOrder();
    await client.submit(order);
    const replace = (replaceId: string, terms: object) =>
      client.call('POST', `/v1/orders/${order.clientOrderId}/replace`, {
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ replaceId, ...terms }),
      });
    const gate = api.workflows.gate;
    api.workflows.gate = undefined;
    expect(await replace('r1', { limitPrice: '1.09' })).toMatchObject({
      ...{ status: 503, json: { code: 'GATE_UNAVAILABLE' } },
    });
    expect(await replace('r2', { quantity: '9' })).toMatchObject({ status: 202 });
    api.workflows.gate = gate;
    expect(await replace('r1', { limitPrice: '1.09' })).toMatchObject({ json: { code: 'REPLACE_PENDING' } });
  });
});
