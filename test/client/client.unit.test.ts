import { OutcomeUnknownError, RefusalError, Tekil, type NewOrder } from '../../src/client/tekil';
import { problemOf } from '../../src/contracts/error-codes';
import {
  answer,
  cut,
  cutInside,
  problem,
  startScriptedServer,
  type ScriptedServer,
  type Step,
} from './scripted-server';
import { aDeposit } from '../money/transfers';

const ORDER: NewOrder = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'gtc' };

const accept: Step = (response, body) => {
  answer(201, { accountId: 'acme', ...(JSON.parse(body) as object) })(response, body);
};
const PENDING = { clientOrderId: 'mine', outcome: 'pending' };
const pending = answer(202, PENDING);
/** Nothing was done, and the next attempt would come too late. */
const overloadedForLong = problem(503, 'OVERLOADED', { 'retry-after': '60' });
const html: Step = (response) => {
  response.writeHead(502, { 'content-type': 'text/html' }).end('<html>Bad gateway</html>');
};

describe('the client', () => {
  let server: ScriptedServer;
  let tekil: Tekil;
  beforeEach(async () => {
    server = await startScriptedServer();
    tekil = new Tekil({ url: server.url, apiKey: 'key', timeoutMs: 30_000 });
  });
  afterEach(() => server.stop());

  test.each([undefined, null] as never[])(
    'sends nothing if a parameter of the path is %s',
    async (missing) => {
      const refusal = { ...problemOf('INVALID_REQUEST'), errors: [{ field: 'symbol' }] };
      server.steps.push(problem(404, 'NOT_FOUND'));
      expect(await tekil.closePosition(missing, { closeId: 'tap' })).toMatchObject({ refusal });
      expect(await tekil.request('GET', '/v1/positions/{symbol}', { symbol: 'X' } as never)).toMatchObject({
        refusal,
      });
      await expect(tekil.limits(missing)).rejects.toThrow('symbol is required');
      expect([await tekil.order(missing), await tekil.group(missing)]).toEqual([undefined, undefined]);
      expect(server.requests).toEqual([]);
    },
  );

  test('makes idempotencyKey the id of a request that has none', async () => {
    const options = { idempotencyKey: 'mine' };
    const bodies: unknown[] = [];
    const refuse: Step = (response, body) => {
      bodies.push(JSON.parse(body));
      problem(403, 'NOT_PERMITTED')(response, body);
    };
    server.steps.push(refuse, refuse, refuse, refuse);
    await tekil.submit(ORDER, options);
    await tekil.replace('order', { quantity: '1' }, options);
    await tekil.cancelAll({}, options);
    await tekil.changeExits('g', { takeProfit: null }, options);
    const ids = ['clientOrderId', 'replaceId', 'cancelId', 'changeId'];
    expect(bodies).toMatchObject(ids.map((id) => ({ [id]: 'mine' })));
  });

  test('repeats a change of exits with one id until a restore would keep it', async () => {
    const change = { groupId: 'g', changeId: 'its own', takeProfit: null };
    server.steps.push(cut, answer(202, change), answer(200, change));
    expect(await tekil.changeExits('g', { takeProfit: null })).toEqual({ change });
    const [first = '', ...others] = server.requests.map(({ body }) => body);
    expect([JSON.parse(first), others]).toEqual([
      { takeProfit: null, changeId: expect.any(String) as unknown },
      [first, first],
    ]);
  });

  test('takes a revoked key for no refusal of a change of exits that may have arrived', async () => {
    server.steps.push(cut, problem(401, 'UNAUTHENTICATED'));
    await expect(tekil.changeExits('g', { takeProfit: null })).rejects.toThrow(OutcomeUnknownError);
  });

  test.each<[string, Step]>([
    ['a lost connection', cut],
    ['an answer that is cut off', cutInside],
    ['202', pending],
    ['429', problem(429, 'RATE_LIMITED')],
    ['503', problem(503, 'TEMPORAL_UNAVAILABLE')],
    ['500', problem(500, 'INTERNAL')],
    ['the answer of a proxy', html],
  ])('sends an order again after %s, with the same id and content', async (_, fault) => {
    server.steps.push(fault, accept);
    const { order, refusal } = await tekil.submit(ORDER);
    expect(refusal).toBeUndefined();
    expect(order).toMatchObject(ORDER);
    expect(order?.clientOrderId).toMatch(/^[0-9a-f]{32}$/);
    expect(server.requests).toHaveLength(2);
    expect(server.requests[1]?.body).toBe(server.requests[0]?.body);
  });

  test('waits as long as the answer says', async () => {
    server.steps.push(answer(202, PENDING, { 'retry-after': '1' }), accept);
    const timers = jest.spyOn(globalThis, 'setTimeout');
    await tekil.submit(ORDER);
    expect(timers.mock.calls.map(([, ms]) => ms)).toContain(1_000);
    timers.mockRestore();
  });

  test('returns a refusal, and an order with the id that it was given', async () => {
    server.steps.push(problem(409, 'STALE_QUOTE'), accept);
    expect((await tekil.submit(ORDER)).refusal?.code).toBe('STALE_QUOTE');
    const { order } = await tekil.submit({ ...ORDER, clientOrderId: 'mine' });
    expect(order?.clientOrderId).toBe('mine');
  });

  test.each<[string, readonly Step[], string | undefined]>([
    ['nobody answers', [cut, cut], undefined],
    ['Tekil goes on working on it', [pending, pending], undefined],
    ['the key is revoked after a lost connection', [cut, problem(401, 'UNAUTHENTICATED')], undefined],
    ['the key is not valid', [problem(401, 'UNAUTHENTICATED')], 'UNAUTHENTICATED'],
    ['nothing was done', [problem(503, 'OVERLOADED'), overloadedForLong], 'OVERLOADED'],
    ['a lost connection is followed by "nothing was done"', [cut, problem(503, 'OVERLOADED')], undefined],
  ])('says whether the outcome is known if %s', async (_, steps, code) => {
    server.steps.push(...steps);
    const submitted = tekil.submit({ ...ORDER, clientOrderId: 'mine' }, { timeoutMs: 500 });
    if (code === undefined) {
      await expect(submitted).rejects.toThrow(OutcomeUnknownError);
      await expect(submitted).rejects.toMatchObject({ clientOrderId: 'mine' });
    } else {
      expect((await submitted).refusal?.code).toBe(code);
    }
  });

  describe('with less time left than an attempt may take', () => {
    const lateRetry = { 'retry-after': '1' };
    const options = { timeoutMs: 1_900 };

    test('returns the refusal instead of making the outcome unknown', async () => {
      server.steps.push(problem(503, 'OVERLOADED', lateRetry), accept);
      expect((await tekil.submit(ORDER, options)).refusal?.code).toBe('OVERLOADED');
      expect(server.requests).toHaveLength(1);
    });

    test('still asks about an order that is in doubt, but not about the refused ones of its batch', async () => {
      const now = jest.spyOn(performance, 'now');
      const results = [
        { status: 503, headers: {}, body: { code: 'OVERLOADED' } },
        { status: 202, headers: {}, body: PENDING },
      ];
      const late: Step = (response, body) => {
        now.mockReturnValue(performance.now() + 26_000);
        answer(200, { results })(response, body);
      };
      server.steps.push(
        late,
        answer(200, { results: [{ status: 201, headers: {}, body: { clientOrderId: 'b' } }] }),
      );
      const orders = ['a', 'b'].map((clientOrderId) => ({ ...ORDER, clientOrderId }));
      const answers = await tekil.submitAll(orders).finally(() => {
        now.mockRestore();
      });
      expect(answers).toMatchObject([{ refusal: { code: 'OVERLOADED' } }, { order: { clientOrderId: 'b' } }]);
    });
  });

  test('takes a server without transfers for no refusal of one whose answer was lost', async () => {
    const transfer = () => tekil.transfer(aDeposit());
    server.steps.push(cut, problem(404, 'NOT_FOUND'), problem(404, 'NOT_FOUND'));
    await expect(transfer()).rejects.toThrow(OutcomeUnknownError);
    expect((await transfer()).refusal?.code).toBe('NOT_FOUND');
  });

  test('sends only those orders of a batch again whose outcome is unknown', async () => {
    const ids = ['a', 'b', 'c', 'd'];
    const result = (id: string, status: number, body: object): object => ({
      status,
      headers: {},
      body: { clientOrderId: id, ...body },
    });
    server.steps.push(
      cut,
      answer(200, {
        results: [
          ...[result('a', 201, {}), result('b', 503, { code: 'OVERLOADED' })],
          ...[result('c', 409, { code: 'NO_QUOTE' }), result('d', 202, PENDING)],
        ],
      }),
      answer(200, { results: [result('b', 201, {}), result('d', 401, { code: 'UNAUTHENTICATED' })] }),
    );
    const answers = await tekil.submitAll(ids.map((clientOrderId) => ({ ...ORDER, clientOrderId })));
    expect(answers).toMatchObject([
      { order: { clientOrderId: 'a' } },
      { order: { clientOrderId: 'b' } },
      { refusal: { code: 'NO_QUOTE' } },
      { unknown: { clientOrderId: 'd' } },
    ]);
    const sent = server.requests.map(({ body }) =>
      (JSON.parse(body) as { orders: NewOrder[] }).orders.map(({ clientOrderId }) => clientOrderId).join(''),
    );
    expect(sent).toEqual(['abcd', 'abcd', 'bd']);
  });

  test('reads a list page by page, and throws if it is refused', async () => {
    server.steps.push(
      answer(200, { positions: [{ symbol: 'A' }, { symbol: 'B' }], nextCursor: 'next/1' }),
      answer(200, { positions: [{ symbol: 'C' }], nextCursor: null }),
      problem(403, 'NOT_PERMITTED'),
    );
    const symbols: string[] = [];
    for await (const { symbol } of tekil.positions()) symbols.push(symbol);
    expect(symbols).toEqual(['A', 'B', 'C']);
    await expect(tekil.fills()[Symbol.asyncIterator]().next()).rejects.toThrow(RefusalError);
  });

  test('continues a stream of events after a cut, without a gap or a repeat', async () => {
    const event = (number: number): string => `id: ${number}\ndata: ${JSON.stringify({ number })}\n\n`;
    const stream =
      (...parts: readonly string[]): Step =>
      (response) => {
        response.writeHead(200, { 'content-type': 'text/event-stream' });
        response.write(parts.join(''), () => response.destroy());
      };
    server.steps.push(
      stream('id: 4\n\n', ':\n\n', event(5), event(7), event(9).slice(0, -3)),
      problem(503, 'DATABASE_UNAVAILABLE'),
      stream('id: 7\n\n'),
      stream('id: 7\n\n', event(9), event(10)),
      problem(401, 'UNAUTHENTICATED'),
    );
    const numbers: number[] = [];
    const listening = async (): Promise<void> => {
      for await (const { number } of tekil.events({ after: 4 })) numbers.push(number);
    };
    await expect(listening()).rejects.toThrow(RefusalError);
    expect(numbers).toEqual([5, 7, 9, 10]);
    expect(server.requests.map(({ headers }) => headers['last-event-id'])).toEqual([
      '4',
      '7',
      '7',
      '7',
      '10',
    ]);
  });

  test('ends the loop over events when its signal is aborted', async () => {
    server.steps.push((response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      response.write('id: 1\ndata: {"number":1}\n\n');
    });
    const stop = new AbortController();
    for await (const { number } of tekil.events({ signal: stop.signal })) {
      expect(number).toBe(1);
      stop.abort();
    }
  });

  test('refuses an address that is not valid at once', () => {
    expect(() => new Tekil({ url: '127.0.0.1:8080' })).toThrow(/URL/);
  });
});

test.each([undefined, null, '', 7, {}])('forAccount refuses %j as the id of an account', (accountId) => {
  const backend = new Tekil({ url: 'http://127.0.0.1', apiKey: 'tb_key' });
  expect(() => backend.forAccount(accountId as string)).toThrow('accountId must be');
});
