// runs: system
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { RESULT_MEMBERS } from '../../src/client/result-members';
import { OutcomeUnknownError, Tekil, type EventOptions } from '../../src/client/tekil';
import { LATEST_RELEASE, readRecord } from '../releases/records';
import { answer, problem, startScriptedServer, type ScriptedServer, type Step } from './scripted-server';
import { waitFor } from '../support/wait-for';

const ORDER = {
  clientOrderId: 'mine',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '10',
  type: 'market',
  timeInForce: 'gtc',
} as const;
const STORED = { accountId: 'acme', ...ORDER };

const page =
  (status: number, headers = {}): Step =>
  (response) => {
    response.writeHead(status, { 'content-type': 'text/html', ...headers }).end('<html>Gateway</html>');
  };
const stream =
  (text: string): Step =>
  (response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream; charset=utf-8' }).end(text);
  };
const FIRST_EVENT = stream('id: 1\ndata: {"number":1}\n\n');
const DAMAGED_EVENT = stream('id: 0\n\nid: 1\ndata: {"num\n\n');
/** Ends a test in which the client has gone on for too long. */
const REFUSED = problem(401, 'UNAUTHENTICATED');

let server: ScriptedServer;
beforeEach(async () => {
  server = await startScriptedServer();
});
afterEach(() => {
  jest.restoreAllMocks();
  return server.stop();
});

function setup(steps: readonly Step[], timeoutMs = 30_000): Tekil {
  server.steps.push(...steps);
  return new Tekil({ url: server.url, apiKey: 'key', timeoutMs });
}

async function firstEvent(tekil: Tekil, options?: EventOptions): Promise<unknown> {
  const events = tekil.events(options)[Symbol.asyncIterator]();
  const first = await events.next();
  await events.return?.();
  return first.value;
}

describe('behind a gateway, the client', () => {
  test("doesn't take a login page for a statement", async () => {
    const login: Step = (response) =>
      void response.writeHead(200).end('<!doctype html>\n<html lang="en">Sign in');
    await expect(setup([login, REFUSED]).statement('2026-03')).rejects.toMatchObject({
      problem: { code: 'UNAUTHENTICATED' },
    });
  });

  test.each<[string, Step[]]>([
    ['504, then 429 with a code', [page(504), answer(429, { code: '900800', message: 'throttled' })]],
    ['a problem document', [answer(403, { type: 'about:blank', code: 'NOT_PERMITTED', status: 403 })]],
    ['a notice', [answer(200, { status: 'maintenance' })]],
    ['the request itself', [answer(201, ORDER)]],
    ['a list of orders', [answer(200, { orders: [], nextCursor: null })]],
    ['null', [answer(201, null)]],
    ...[301, 302, 303].map((status): [string, Step[]] => [
      String(status),
      [page(status, { location: '/new/v1/orders' })],
    ]),
  ])('sends the same order again after %s', async (_, steps) => {
    const { order } = await setup([...steps, answer(201, STORED)]).submit(ORDER);
    expect(order).toEqual(STORED);
    expect(server.requests.map(({ body }) => body)).toEqual(
      Array(steps.length + 1).fill(JSON.stringify(ORDER)),
    );
  });

  test('takes a notice neither for a cancel, nor a halt, nor the results of a batch', async () => {
    const notice = answer(200, { status: 'maintenance', results: [] }, { 'retry-after': '60' });
    const tekil = setup([notice, notice, notice, REFUSED]);
    await expect(tekil.cancel('mine')).rejects.toThrow(OutcomeUnknownError);
    const body = { state: 'HALTED', reason: 'a test' } as const;
    await expect(tekil.request('PATCH', '/v1/operator/trading-rules', { body })).rejects.toThrow(
      OutcomeUnknownError,
    );
    expect(await tekil.submitAll([ORDER])).toMatchObject([{ unknown: { clientOrderId: 'mine' } }]);
  });

  test('reads again after a redirect to a path that Tekil does not have', async () => {
    const tekil = setup([page(302, { location: '/login' }), problem(404, 'NOT_FOUND'), answer(200, STORED)]);
    expect(await tekil.order('mine')).toEqual(STORED);
  });

  test('follows a redirect that keeps the request, but takes the key to no other origin', async () => {
    const other = await startScriptedServer();
    const redirect = (location: string) => page(308, { location, 'retry-after': '60' });
    const tekil = setup([redirect('/new/v1/orders'), answer(201, STORED), redirect(other.url)]);
    expect((await tekil.submit(ORDER)).order).toEqual(STORED);
    await expect(tekil.submit(ORDER)).rejects.toThrow(`a redirect to ${other.url}`);
    await other.stop();
    expect(other.requests).toEqual([]);
  });

  test.each([
    ['seconds', '20'],
    ['a date', new Date(Date.now() + 3_600_000).toUTCString()],
  ])('obeys its Retry-After in %s', async (_, value) => {
    const tekil = setup([page(503, { 'retry-after': value }), answer(201, STORED)], 19_000);
    await expect(tekil.submit(ORDER)).rejects.toThrow(/answered 503/);
    expect(server.requests).toHaveLength(1);
  });
});

describe('the loop over events', () => {
  test.each(['\n', '\r\n'])(
    'keeps separators of Unicode in a text, in lines that end with %j',
    async (end) => {
      const event = { number: 1, reason: 'a\u2028b\u2029id: 7\u0085' };
      const tekil = setup([stream(`id: 1${end}data: ${JSON.stringify(event)}${end}${end}`), REFUSED]);
      expect(await firstEvent(tekil)).toEqual(event);
    },
  );

  test('asks again for a damaged event', async () => {
    const onRetry = jest.fn();
    expect(await firstEvent(setup([DAMAGED_EVENT, FIRST_EVENT]), { after: 0, onRetry })).toEqual({
      number: 1,
    });
    expect(onRetry).toHaveBeenCalledTimes(1);
    expect(server.requests.map(({ headers }) => headers['last-event-id'])).toEqual(['0', '0']);
  });

  test('throws if the same event is damaged again', async () => {
    const tekil = setup([DAMAGED_EVENT, DAMAGED_EVENT, REFUSED]);
    await expect(firstEvent(tekil)).rejects.toThrow('event 1 is not JSON');
  });

  test.each([403, 404, 200])('throws if a proxy keeps answering with a page and %i', async (status) => {
    const tekil = setup([page(status), page(status), FIRST_EVENT], 50);
    await expect(firstEvent(tekil)).rejects.toThrow(`answered ${status}`);
  });

  test.each<[string, Step, EventOptions]>([
    ['Tekil has opened the stream before', stream(': alive\n\n'), {}],
    ['Tekil has said before that it is busy', problem(503, 'DATABASE_UNAVAILABLE'), {}],
    ['the caller waits for Tekil', page(404), { waitForTekil: true }],
  ])('outlasts the 404 of a proxy for longer than timeoutMs if %s', async (_, first, options) => {
    const onRetry = jest.fn();
    const tekil = setup([first, page(404), page(404), FIRST_EVENT], 1);
    expect(await firstEvent(tekil, { ...options, onRetry })).toEqual({ number: 1 });
    expect(onRetry).toHaveBeenCalledTimes(3);
  });

  test('outlasts a restart behind a proxy, and reports each failure', async () => {
    const causes: unknown[] = [];
    const tekil = setup([page(404), page(502), answer(429, { code: '900800' }), FIRST_EVENT], 50);
    expect(await firstEvent(tekil, { onRetry: (cause) => causes.push(cause) })).toEqual({ number: 1 });
    expect(causes.map((cause) => /answered (\d+)/.exec(String(cause))?.[1])).toEqual(['404', '502', '429']);
  });

  test('obeys Retry-After, and ends at once if it is aborted meanwhile', async () => {
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const stop = new AbortController();
    const event = firstEvent(setup([page(503, { 'retry-after': '1000' })]), { signal: stop.signal });
    await waitFor('the pause', () => timers.mock.calls.some(([, ms]) => ms === 1_000_000));
    stop.abort();
    expect(await event).toBeUndefined();
  });
});

describe('the members by which the client recognises a result', () => {
  test('are those of the OpenAPI document', () => {
    const current = execFileSync(process.execPath, ['scripts/result-members.mjs'], { encoding: 'utf8' });
    expect(readFileSync('src/client/result-members.ts', 'utf8')).toBe(current);
  });

  test(`are in every result of ${LATEST_RELEASE}`, () => {
    type Schemas = Record<string, { properties?: Schemas; required?: string[]; $ref?: string }>;
    const { read, definitions } = readRecord('api') as unknown as Record<'read' | 'definitions', Schemas>;
    const results = Object.entries(read).flatMap(([route, { properties = {} }]) =>
      Object.entries(properties).flatMap(([status, each]) => {
        const body = each.properties?.['body'];
        return body === undefined
          ? []
          : { key: `${route} ${status}`, ...(definitions[body.$ref ?? ''] ?? body) };
      }),
    );
    expect(results.length).toBeGreaterThan(20);
    expect(
      results
        .filter(
          ({ key, required = [] }) => RESULT_MEMBERS[key]?.every((name) => required.includes(name)) !== true,
        )
        .map(({ key }) => key),
    ).toEqual([]);
  });
});
