import { OrderQueue } from '../../src/http/orders/order-queue';
import { RequestLimits } from '../../src/http/request-limits';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import {
  anOrder,
  GENEROUS_LIMITS,
  startHttpApi,
  type HttpAnswer,
  type HttpApi,
  type HttpClient,
} from '../support/http-api';
import { DEADLINE_RULES } from '../support/orders';
import { waitFor } from '../support/wait-for';

interface Result {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Readonly<Record<string, unknown>>;
}

const sendBatch = (
  client: HttpClient,
  orders: unknown,
  headers: Readonly<Record<string, string>> = {},
): Promise<HttpAnswer> =>
  client.call('POST', '/v1/orders/batch', {
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify({ orders }),
  });
const resultsOf = ({ json }: HttpAnswer): readonly Result[] => json['results'] as readonly Result[];
const statusesOf = (answer: HttpAnswer): readonly number[] => resultsOf(answer).map(({ status }) => status);

describe('several orders in one request', () => {
  let api: HttpApi;
  let client: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi({
      orderQueue: new OrderQueue({
        maxOrders: 8,
        acceptWindowMs: DEADLINE_RULES.acceptWindowMs,
        maxWaitMs: 25_000,
      }),
    });
  });
  beforeEach(async () => {
    client = await api.client();
    api.workflows.onStart = (command) => api.workflows.acceptHere(command);
  });
  afterAll(() => api.stop());

  test('get the answers that they would get alone, in their order', async () => {
    const known = anOrder();
    const first = await client.submit(known);
    const stale = anOrder();
    const unsent = anOrder();
    const unanswered = anOrder();
    // A run that ends without a decision leaves its order pending at once, so no order here needs a short deadline.
    api.workflows.result = { outcome: 'undecided' };
    api.workflows.onStart = (command) => {
      const { clientOrderId } = command.request;
      if (clientOrderId === unsent.clientOrderId)
        return Promise.reject(new TemporalUnavailableError('a test'));
      if (clientOrderId === unanswered.clientOrderId) return Promise.resolve('closed');
      const refusal = { code: 'STALE_QUOTE', detail: 'a test' } as const;
      return api.workflows.acceptHere(command, clientOrderId === stale.clientOrderId ? refusal : undefined);
    };
    const orders = [
      ...[anOrder(), known, stale, anOrder({ quantity: 10 }), { ...known, quantity: '11' }],
      ...[unsent, unanswered, null],
    ];
    const batch = await sendBatch(client, orders, { 'x-request-id': 'the-same' });
    expect(statusesOf(batch)).toEqual([201, 201, 409, 400, 422, 503, 202, 400]);
    expect(batch.body).toContain(first.body);
    for (const [index, result] of resultsOf(batch).entries()) {
      const alone = await client.submit(orders[index], { 'x-request-id': 'the-same' });
      expect(alone).toMatchObject({ status: result.status, json: result.body });
      const replayed = index < 3 ? { 'Idempotency-Replayed': 'true' } : {};
      const headers = Object.entries({ ...result.headers, ...replayed });
      expect(alone.headers).toMatchObject(
        Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value])),
      );
    }
  });

  test('can be sent again in other company', async () => {
    const [a, b, c] = [anOrder(), anOrder(), anOrder()];
    const first = resultsOf(await sendBatch(client, [a, b]));
    const second = resultsOf(await sendBatch(client, [c, b, b, a]));
    expect(second.map(({ body }) => body['clientOrderId'])).toEqual(
      [c, b, b, a].map(({ clientOrderId }) => clientOrderId),
    );
    expect([second[3]?.body, second[1]?.body]).toEqual(first.map(({ body }) => body));
    expect(second.map(({ headers }) => headers['Idempotency-Replayed'])).toEqual([
      undefined,
      ...['true', 'true', 'true'],
    ]);
  });

  test('wait for their turn, and the order of another account does not wait for them', async () => {
    const other = await api.client();
    const waiting: (() => void)[] = [];
    api.workflows.onStart = async (command) => {
      if (command.request.accountId === client.accountId) {
        await new Promise<void>((resolve) => waiting.push(resolve));
      }
      return api.workflows.acceptHere(command);
    };
    const batch = sendBatch(
      client,
      Array.from({ length: 10 }, () => anOrder()),
    );
    expect((await other.submit(anOrder())).status).toBe(201);
    await waitFor('the first orders of the batch', () => waiting.length > 0);
    // An account can have half of the places.
    expect(waiting.length).toBeLessThanOrEqual(4);
    api.workflows.onStart = (command) => api.workflows.acceptHere(command);
    for (const resolve of waiting) resolve();
    expect(statusesOf(await batch)).toEqual(Array(10).fill(201));
  });

  test.each([
    ['no order', [], 'INVALID_REQUEST'],
    ['101 orders', Array.from({ length: 101 }, () => anOrder()), 'INVALID_REQUEST'],
    ['something else', 'orders', 'INVALID_REQUEST'],
    ['more bytes than allowed', ['x'.repeat(65_536)], 'PAYLOAD_TOO_LARGE'],
  ])('are refused as a whole if there are %s', async (_, orders, code) => {
    expect((await sendBatch(client, orders)).json['code']).toBe(code);
  });

  test('may be larger together than a single order may be', async () => {
    const orders = Array.from({ length: 30 }, () => anOrder());
    expect(JSON.stringify(orders).length).toBeGreaterThan(api.deps.bodyLimitBytes);
    expect(resultsOf(await sendBatch(client, orders))).toHaveLength(30);
  });

  test('have no key together', async () => {
    const answer = await sendBatch(client, [anOrder()], { 'idempotency-key': 'batch-1' });
    expect(answer).toMatchObject({ status: 400, json: { code: 'IDEMPOTENCY_KEY_MISMATCH' } });
  });

  test('leave the path to an order whose id is "batch"', async () => {
    await client.submit(anOrder({ clientOrderId: 'batch' }));
    expect((await client.get('/v1/orders/batch')).json['clientOrderId']).toBe('batch');
  });
});

test('each order of a batch counts for the limits per second', async () => {
  const requestLimits = new RequestLimits({ ...GENEROUS_LIMITS, accountRequestsPerSecond: 3 });
  const api = await startHttpApi({ requestLimits });
  try {
    const client = await api.client();
    const answer = await sendBatch(client, [anOrder(), anOrder(), anOrder(), anOrder(), anOrder()]);
    expect(statusesOf(answer)).toEqual([201, 201, 201, 429, 429]);
    expect(resultsOf(answer)[4]).toMatchObject({
      headers: { 'Retry-After': '1', 'RateLimit-Policy': '"account";q=3;w=1' },
      body: { code: 'RATE_LIMITED' },
    });
  } finally {
    await api.stop();
  }
});
