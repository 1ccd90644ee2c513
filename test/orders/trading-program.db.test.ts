import {
  OutcomeUnknownError,
  StillOpenError,
  Tekil,
  type EventType,
  type StrictOrder,
} from '../../src/client/tekil';
import { instrumentLine } from '../../src/contracts/instruments';
import type { RunBody } from '../../src/contracts/operator-views';
import type { TradingRuleChange } from '../../src/contracts/trading';
import { importInstruments } from '../../src/db/trading/instruments';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { EXECUTION_TYPES } from '../../src/domain/execution';
import { lateExecutionsWorkflowId, orderWorkflowId } from '../../src/domain/order';
import type { GateVerdict } from '../../src/domain/quote-gate';
import type { AppDeps } from '../../src/http/dependencies';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

const ORDER = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'gtc' } as const;
const GATE_FAILURE = 'the quote gate at http://gate.internal did not answer';

const findRuns: jest.MockedFunction<AppDeps['findRuns']> = jest.fn();
const quotesOf: jest.MockedFunction<AppDeps['quotesOf']> = jest.fn();
let api: HttpApi;

beforeAll(async () => {
  api = await startHttpApi({ findRuns, quotesOf });
  const sizes = { lotSize: '1', minQuantity: '1', maxQuantity: '1000000', quoteCurrency: 'USD' };
  const lines = [
    { symbol: 'EURUSD', baseCurrency: 'EUR', tickSize: '0.00001', venueSymbol: '4001' },
    { symbol: 'ES', baseCurrency: 'SPX', tickSize: '0.25', multiplier: '50' },
    { symbol: 'BTC/USD', baseCurrency: 'BTC', tickSize: '0.01' },
  ];
  const instruments = lines.map((line) => instrumentLine.parse({ ...sizes, ...line }));
  await importInstruments(api.pool, instruments, TESTER);
});
afterAll(() => api.stop());

async function setup(...quotes: GateVerdict[]) {
  findRuns.mockReset().mockResolvedValue([]);
  quotesOf.mockReset().mockResolvedValue(new Map(quotes.map((quote) => [quote.symbol, quote])));
  const http = await api.client();
  const { accountId } = http;
  const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: http.key });
  const trade = async (symbol: string, side: 'buy' | 'sell', quantity: string, price: string) => {
    const order = await anAcceptedOrder(api.pool, {
      accountId,
      symbol,
      side,
      quantity,
      type: 'limit',
      limitPrice: price,
    });
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { quantity, price }));
  };
  return { http, tekil, trade, accountId, key: { accountId, clientOrderId: 'mine' } };
}

function aRun(workflowId: string, status = 'RUNNING'): RunBody {
  const activities = [{ name: 'acceptOrder', attempt: 2, lastFailure: GATE_FAILURE, nextAttemptAt: null }];
  return { workflowId, runId: 'r', status, startedAt: '2026-03-14T10:00:00Z', closedAt: null, activities };
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}

describe('an order that is still being decided', () => {
  test('is a 404 that says so, and only operators see the failure', async () => {
    const { http, key } = await setup();
    findRuns.mockResolvedValue([aRun(orderWorkflowId(key))]);
    const answer = await http.get('/v1/orders/mine');
    expect(answer).toMatchObject({ status: 404, json: { code: 'ORDER_NOT_FOUND', undecided: true } });
    expect(answer.body).toContain('waits for the quote gate');
    expect(answer.body).not.toContain('gate.internal');
    const desk = await api.client('desk', 'observer');
    const { json } = await desk.get(`/v1/operator/orders/${key.accountId}/mine`);
    expect(json).toMatchObject({ undecided: true, lastFailure: GATE_FAILURE });
  });

  test('is neither missing nor refused in the client, which waits for the decision', async () => {
    const { tekil, key } = await setup();
    findRuns.mockResolvedValue([aRun(orderWorkflowId(key))]);
    await expect(tekil.order('mine', { timeoutMs: 200 })).rejects.toThrow(OutcomeUnknownError);
    findRuns.mockClear();
    const answers = Promise.all([tekil.order('mine'), tekil.cancel('mine')]);
    await waitFor('a repeated request', () => findRuns.mock.calls.length > 2);
    await anAcceptedOrder(api.pool, key);
    expect(await answers).toMatchObject([key, { order: key }]);
  });

  test('may be one whose workflow has not started, or that Temporal cannot be asked about', async () => {
    const { http, key } = await setup();
    await api.deps.orderQueue.begin(key);
    expect((await http.get('/v1/orders/mine')).json).toMatchObject({ undecided: true });
    findRuns.mockRejectedValue(new TemporalUnavailableError('no answer'));
    expect((await http.get('/v1/orders/other')).json).toMatchObject({ status: 404, undecided: true });
  });

  test('is found if it is decided while Temporal is asked', async () => {
    const { tekil, key } = await setup();
    findRuns.mockImplementation(() => anAcceptedOrder(api.pool, key).then(() => []));
    expect(await tekil.order('mine')).toMatchObject(key);
  });

  test('is not one whose workflow was terminated, or that only a venue has reported', async () => {
    const { tekil, key } = await setup();
    findRuns.mockResolvedValue([
      aRun(orderWorkflowId(key), 'TERMINATED'),
      aRun(lateExecutionsWorkflowId(key)),
    ]);
    expect(await tekil.order('mine')).toBeUndefined();
    await expect(tekil.waitForEnd('mine')).rejects.toMatchObject({ problem: { code: 'ORDER_NOT_FOUND' } });
  });
});

describe("a client's key", () => {
  const stale = { verdict: 'closed', code: 'STALE_QUOTE' } as const;

  test('reads quotes as text, and no prices behind a closed gate', async () => {
    const { tekil, http } = await setup(aVerdict('BTC/USD', { bid: 1e-7, ask: 2e-7 }), aVerdict('ES', stale));
    expect(await tekil.quote('BTC/USD')).toMatchObject({ bid: '0.0000001', ask: '0.0000002', code: null });
    expect((await http.get('/v1/quotes/ES')).json).toMatchObject({
      bid: null,
      ask: null,
      code: 'STALE_QUOTE',
    });
    expect(await tekil.quote('eurusd')).toMatchObject({ ask: null, code: 'NO_QUOTE' });
    expect((await http.get('/v1/quotes/a%00b')).json).toMatchObject({ errors: [{ field: 'symbol' }] });
    quotesOf.mockRejectedValue(new Error('no answer'));
    expect((await http.get('/v1/quotes/ES')).json).toMatchObject({ code: 'GATE_UNAVAILABLE' });
  });

  test("reads instruments in pages, without the venue's symbols", async () => {
    const { tekil, http } = await setup();
    expect(await tekil.instrument('EURUSD')).toMatchObject({ tickSize: '0.00001', lotSize: '1' });
    expect(await tekil.instrument('GBPUSD')).toBeUndefined();
    expect(await all(tekil.instruments())).toHaveLength(3);
    const { nextCursor } = (await http.get('/v1/instruments?limit=2')).json;
    const rest = await http.get(`/v1/instruments?cursor=${String(nextCursor)}`);
    expect(rest.json).toMatchObject({ instruments: [{ symbol: 'EURUSD' }], nextCursor: null });
    expect(rest.body).not.toContain('4001');
  });

  test('reads the limits that apply to it, and nothing else about the rules', async () => {
    const { tekil, http, accountId } = await setup();
    const symbol = 'XAUUSD';
    const set = (change: Omit<TradingRuleChange, 'reason'>, reason = 'internal') =>
      applyRuleChange(api.pool, { ...change, reason }, 'internal');
    await set({ symbol, maxOrderQuantity: '100', maxOrderValue: '9000', maxOpenOrders: 3 });
    await set({
      accountId,
      maxOrderQuantity: '500',
      maxOrderValue: '8000',
      valueCurrency: 'EUR',
      maxOpenOrders: 20,
    });
    await set({ accountId: 'another', maxPosition: '1', state: 'HALTED' });
    const answer = await http.get(`/v1/limits/${symbol}`);
    expect(answer.json).toMatchObject({
      ...{
        state: 'ACTIVE',
        maxOrderQuantity: '100',
        maxPosition: null,
        maxOpenOrders: 20,
        maxOpenOrdersInSymbol: 3,
        reservePercent: null,
      },
      maxOrderValues: [
        { amount: '8000', currency: 'EUR' },
        { amount: '9000', currency: null },
      ],
    });
    expect(answer.body).not.toContain('internal');

    await set({ accountId, symbol, maxOrderValue: '50000', exception: true });
    await set({ accountId, state: 'REDUCE_ONLY' }, 'margin call');
    expect(await tekil.limits(symbol)).toMatchObject({
      state: 'REDUCE_ONLY',
      stateReason: 'margin call',
      maxOrderValues: [{ amount: '50000', currency: null }],
    });
  });

  test('reads its unrealised P&L at the closing side of the quote, with the multiplier', async () => {
    const { tekil, http, trade } = await setup(
      aVerdict('EURUSD'),
      aVerdict('ES', { ...stale, bid: 5050, ask: 5050.25 }),
    );
    await trade('EURUSD', 'buy', '100000', '1.085');
    await trade('ES', 'sell', '2', '5054');
    await trade('BTC/USD', 'buy', '1', '60000');
    expect((await http.get('/v1/unrealised-profits')).json['profits']).toMatchObject([
      { symbol: 'BTC/USD', markPrice: null, unrealisedProfit: null },
      { symbol: 'ES', markPrice: '5050.25', unrealisedProfit: '375', isStale: true },
      { symbol: 'EURUSD', markPrice: '1.0845', unrealisedProfit: '-50', currency: 'USD', isStale: false },
    ]);
    await trade('BTC/USD', 'sell', '1', '60000');
    expect(await all(tekil.unrealisedProfits())).toHaveLength(2);
    expect(await all((await setup()).tekil.unrealisedProfits())).toEqual([]);
  });
});

describe('waiting for the end of an order', () => {
  test.each(['REJECTED', 'CANCELLED', 'EXPIRED'] as const)('ends when it is %s', async (status) => {
    const { tekil, key } = await setup();
    const order = await anAcceptedOrder(api.pool, key);
    const ended = tekil.waitForEnd('mine');
    await applyTo(api.pool, order, anExecutionOf(order, status));
    expect(await ended).toMatchObject({ status });
  });

  test('ends if it was refused', async () => {
    const { tekil } = await setup();
    await tekil.submit({ ...ORDER, symbol: 'NONE', clientOrderId: 'mine' });
    expect(await tekil.waitForEnd('mine')).toMatchObject({ status: 'REFUSED' });
  });

  test('goes on after a partial fill, and throws when the time is over', async () => {
    const { tekil, key } = await setup();
    const order = await anAcceptedOrder(api.pool, { ...key, quantity: '10' });
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { quantity: '4' }));
    const ended = tekil.waitForEnd('mine', { timeoutMs: Infinity });
    const late = await waitFor('a read within the time', () =>
      tekil
        .waitForEnd('mine', { timeoutMs: 300 })
        .catch((error: unknown) => error instanceof StillOpenError && error),
    );
    expect(late).toMatchObject({ order: { status: 'PARTIALLY_FILLED' } });
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { quantity: '6' }));
    expect(await ended).toMatchObject({ status: 'FILLED', cumulativeQuantity: '10' });
  });
});

describe('the types of the client', () => {
  test('narrow an event by its type', async () => {
    const { tekil, trade } = await setup();
    await trade('EURUSD', 'buy', '10', '1.085');
    for await (const event of tekil.typedEvents({ after: 0 })) {
      // @ts-expect-error FILLED is a status
      expect(event.type === 'FILLED').toBe(false);
      if (event.type !== 'FILL') continue;
      expect(event.detail.price satisfies string).toBe('1.085');
      expect(event.detail.position?.quantity).toBe('10');
      expect(EXECUTION_TYPES satisfies readonly EventType[]).toContain(event.type);
      break;
    }
  });

  test('require the price of a limit order, and let the results of a batch be destructured', async () => {
    const { tekil } = await setup();
    // @ts-expect-error there is no limitPrice
    const priceless: StrictOrder = { ...ORDER, type: 'limit' };
    const [{ order, refusal, unknown }] = await tekil.submitBatch([ORDER]);
    expect([order?.status, refusal, unknown]).toEqual(['PENDING_NEW', undefined, undefined]);
    expect((await tekil.submit(priceless)).refusal?.code).toBe('INVALID_REQUEST');
  });
});
