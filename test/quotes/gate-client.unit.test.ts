import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as realTime } from 'node:timers/promises';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { serve, type Listening } from '../../src/platform/http-server';
import {
  createGateClient,
  GateUnavailableError,
  type Failover,
  type GateClientOptions,
} from '../../src/quotes/client/gate-client';
import { freeTestPort } from '../support/ports';
import { aClosedVerdict, aVerdict } from '../support/quote-source';

const HOST = '127.0.0.1';
const SYMBOL = 'EURUSD';
const OPEN = aVerdict(SYMBOL);
const CLOSED = aClosedVerdict(SYMBOL, 'STALE_QUOTE', 'stale quote: 1240 ms');

const running: Listening[] = [];
afterEach(async () => {
  for (const server of running.splice(0)) await server.close();
});

/** Starts an HTTP server and returns its URL. */
async function listen(answer: RequestListener): Promise<string> {
  const server = await serve(createServer(answer), { host: HOST, port: 0 }, 0);
  running.push(server);
  return `http://${HOST}:${server.port}`;
}

/** Returns a URL at which no server listens. */
async function unusedUrl(): Promise<string> {
  return `http://${HOST}:${await freeTestPort()}`;
}

function json(body: unknown): RequestListener {
  return (_, response) => response.end(JSON.stringify(body));
}

describe('a client of one gate', () => {
  /** For the tests that are not about the deadline. */
  const TIMEOUT_MS = 5_000;

  /** Returns the verdict, or the message of the error. */
  const ask = async (answer: RequestListener, timeoutMs = TIMEOUT_MS): Promise<GateVerdict | string> => {
    const url = await listen(answer);
    try {
      return await createGateClient({ url, timeoutMs }).askGate(SYMBOL);
    } catch (error) {
      expect(error).toBeInstanceOf(GateUnavailableError);
      return (error as Error).message.replace(url, 'http://gate');
    }
  };

  test('returns a valid verdict unchanged', async () => {
    expect(await ask(json(OPEN))).toEqual(OPEN);
  });

  test('fails if there is no answer within the deadline', async () => {
    const silent: RequestListener = () => undefined;
    expect(await ask(silent, 250)).toBe('the quote gate at http://gate did not answer within 250 ms');
  });

  test('fails if the answer is incomplete at the deadline', async () => {
    const stalled: RequestListener = (_, response) => response.write('{"symbol":');
    expect(await ask(stalled, 250)).toBe('the quote gate at http://gate did not answer within 250 ms');
  });

  test('fails if no server listens at the address', async () => {
    const url = await unusedUrl();
    await expect(createGateClient({ url, timeoutMs: TIMEOUT_MS }).askGate(SYMBOL)).rejects.toThrow(
      `the quote gate at ${url} refused the connection`,
    );
  });

  test('fails if the connection breaks', async () => {
    const broken: RequestListener = (_, response) => response.destroy();
    expect(await ask(broken)).toMatch(/^the quote gate at http:\/\/gate could not be reached: \S/);
  });

  test.each([
    ['an error status', (_, response) => response.writeHead(503).end('{}'), 'answered 503'],
    [
      'a redirect',
      (_, response) => response.writeHead(302, { location: 'http://elsewhere' }).end(),
      'answered 302',
    ],
    ['HTML', (_, response) => response.end('<html>'), 'sent invalid JSON'],
    ['an empty object', json({}), 'sent something that is not a verdict'],
    [
      'an unknown kind of verdict',
      json({ ...OPEN, verdict: 'ajar' }),
      'sent something that is not a verdict',
    ],
    ['another symbol', json({ ...OPEN, symbol: 'GBPUSD' }), 'answered for GBPUSD, not for EURUSD'],
    ['"open" with a code', json({ ...OPEN, code: 'STALE_QUOTE' }), 'answered "open" without valid evidence'],
    [
      '"open" for a suspect quote',
      json({ ...OPEN, suspect: true }),
      'answered "open" without valid evidence',
    ],
    ['"open" without a price', json({ ...OPEN, bid: null }), 'answered "open" without valid evidence'],
    [
      '"closed" without a code',
      json({ ...OPEN, verdict: 'closed' }),
      'answered "closed" without valid evidence',
    ],
  ] satisfies [string, RequestListener, string][])(
    'fails if the answer is %s',
    async (_, answer, failure) => {
      expect(await ask(answer)).toBe(`the quote gate at http://gate ${failure}`);
    },
  );

  test('accepts a URL that ends with a slash', async () => {
    const paths: (string | undefined)[] = [];
    const url = await listen((request, response) => {
      paths.push(request.url);
      response.end(JSON.stringify(OPEN));
    });
    await createGateClient({ url: `${url}/`, timeoutMs: TIMEOUT_MS }).askGate(SYMBOL);
    expect(paths).toEqual(['/v1/gate/EURUSD']);
  });

  test('reuses its connection, and opens a new one if the gate has closed it', async () => {
    const sockets = new Set<Socket>();
    let hangUp = false;
    const url = await listen(({ socket }, response) => {
      sockets.add(socket);
      if (hangUp) socket.destroy();
      else response.end(JSON.stringify(OPEN));
      hangUp = false;
    });
    const { askGate } = createGateClient({ url, timeoutMs: TIMEOUT_MS });
    for (let time = 0; time < 3; time += 1) await askGate(SYMBOL);
    expect(sockets.size).toBe(1);
    hangUp = true;
    expect(await askGate(SYMBOL)).toEqual(OPEN);
    expect(sockets.size).toBe(2);
  });
});

describe('a client of several gates', () => {
  const TIMEOUT_MS = 900;

  /** Time only passes when a test calls `pass`, so a busy machine changes nothing. Sockets need real immediates. */
  beforeEach(() => {
    jest.useFakeTimers({ doNotFake: ['setImmediate', 'clearImmediate', 'nextTick', 'queueMicrotask'] });
  });
  afterEach(() => {
    jest.useRealTimers();
  });

  /** Starts a gate that keeps its unanswered responses. Its answer can be changed. */
  const startGate = async (answer: GateVerdict | 'silence' | 'nonsense') => {
    const unanswered: ServerResponse[] = [];
    const gate = { requests: 0, url: '', answer, unanswered };
    gate.url = await listen((_, response) => {
      gate.requests += 1;
      if (gate.answer === 'silence') unanswered.push(response);
      else response.end(gate.answer === 'nonsense' ? '<html>' : JSON.stringify(gate.answer));
    });
    return gate;
  };
  type Gate = Awaited<ReturnType<typeof startGate>>;
  /** Waits until a silent gate has got a request, and then lets time pass. */
  const pass = async (ms: number, silent: Gate): Promise<void> => {
    while (silent.unanswered.length === 0) await new Promise(setImmediate);
    jest.advanceTimersByTime(ms);
  };
  const setup = (url: string, options: Partial<GateClientOptions> = {}) => {
    const failovers: Failover[] = [];
    const onFailover = (change: Failover) => failovers.push(change);
    const { askGate } = createGateClient({ url, timeoutMs: TIMEOUT_MS, onFailover, ...options });
    const timed = async () => {
      const startedAt = performance.now();
      const outcome = await askGate(SYMBOL).catch((error: unknown) => error as Error);
      return { outcome, tookMs: performance.now() - startedAt };
    };
    return { askGate, timed, failovers };
  };

  test('asks only the first while it answers', async () => {
    const [first, second] = [await startGate(OPEN), await startGate(CLOSED)];
    const { askGate, failovers } = setup(`${first.url},${second.url}`);
    for (let time = 0; time < 5; time += 1) expect(await askGate(SYMBOL)).toEqual(OPEN);
    expect([first.requests, second.requests]).toEqual([5, 0]);
    expect(failovers).toEqual([]);
  });

  test('accepts "closed" from the first without asking the second', async () => {
    const [first, second] = [await startGate(CLOSED), await startGate(OPEN)];
    const { askGate } = setup(`${first.url}, ${second.url}/`);
    expect(await askGate(SYMBOL)).toEqual(CLOSED);
    expect(second.requests).toBe(0);
  });

  test('asks the second at once if the first refuses the connection, and prefers it from then on', async () => {
    const [down, second] = [await unusedUrl(), await startGate(OPEN)];
    const { timed, failovers } = setup(`${down},${second.url}`);
    expect(await timed()).toEqual({ outcome: OPEN, tookMs: 0 });
    expect(failovers).toEqual([{ from: down, to: second.url, failures: [`${down} refused the connection`] }]);
    await timed();
    expect([second.requests, failovers.length]).toEqual([2, 1]);
  });

  test('asks the second when the first has used up its share of the time, but only once', async () => {
    const [frozen, second] = [await startGate('silence'), await startGate(OPEN)];
    const { timed } = setup(`${frozen.url},${second.url}`);
    const first = timed();
    await pass(TIMEOUT_MS / 2 - 1, frozen);
    expect(second.requests).toBe(0);
    await pass(1, frozen);
    expect(await first).toEqual({ outcome: OPEN, tookMs: TIMEOUT_MS / 2 });
    expect(await timed()).toEqual({ outcome: OPEN, tookMs: 0 });
    expect([frozen.requests, second.requests]).toEqual([1, 2]);
  });

  test('asks no third gate after the second has answered', async () => {
    const gates = [await startGate('silence'), await startGate(OPEN), await startGate(OPEN)] as const;
    const { askGate } = setup(gates.map(({ url }) => url).join(','));
    const first = askGate(SYMBOL);
    await pass(TIMEOUT_MS / 3, gates[0]);
    expect(await first).toEqual(OPEN);
    jest.advanceTimersByTime(TIMEOUT_MS);
    expect(await askGate(SYMBOL)).toEqual(OPEN);
    expect(gates.map(({ requests }) => requests)).toEqual([1, 2, 0]);
  });

  test('does not repeat an unanswered request on a reused connection', async () => {
    const [first, second] = [await startGate(OPEN), await startGate(OPEN)];
    const { askGate } = setup(`${first.url},${second.url}`);
    await askGate(SYMBOL);
    first.answer = 'silence';
    const unanswered = askGate(SYMBOL);
    await pass(TIMEOUT_MS / 2, first);
    expect(await unanswered).toEqual(OPEN);
    for (let time = 0; time < 4; time += 1) expect(await askGate(SYMBOL)).toEqual(OPEN);
    expect([first.requests, second.requests]).toEqual([2, 5]);
  });

  test('returns to the first when the second fails', async () => {
    const [first, second] = [await startGate('nonsense'), await startGate(OPEN)];
    const { askGate } = setup(`${first.url},${second.url}`);
    expect(await askGate(SYMBOL)).toEqual(OPEN);
    first.answer = CLOSED;
    second.answer = 'nonsense';
    expect(await askGate(SYMBOL)).toEqual(CLOSED);
  });

  test('accepts a late answer from the first while the second is silent', async () => {
    const [late, silent] = [await startGate('silence'), await startGate('silence')];
    const { askGate } = setup(`${late.url},${silent.url}`);
    const asked = askGate(SYMBOL);
    await pass(TIMEOUT_MS / 2, late);
    await pass(TIMEOUT_MS / 4, silent);
    late.unanswered[0]!.end(JSON.stringify(CLOSED));
    expect(await asked).toEqual(CLOSED);
    expect(silent.requests).toBe(1);
  });

  test('reports what each gate did if none gives a verdict, within one deadline for all', async () => {
    const [down, frozen, invalid] = [
      await unusedUrl(),
      await startGate('silence'),
      await startGate('silence'),
    ];
    const { timed } = setup([down, frozen.url, invalid.url].join(','));
    const asked = timed();
    await pass(TIMEOUT_MS / 3, frozen);
    await pass(0, invalid);
    const [response] = invalid.unanswered;
    response!.end('<html>');
    // The client has to read this answer before the deadline.
    await realTime(100);
    await new Promise(setImmediate);
    jest.advanceTimersByTime((TIMEOUT_MS * 2) / 3);
    const { outcome, tookMs } = await asked;
    expect(outcome).toBeInstanceOf(GateUnavailableError);
    expect((outcome as Error).message).toBe(
      `no quote gate gave a verdict: the one at ${down} refused the connection; ` +
        `the one at ${invalid.url} sent invalid JSON; ` +
        `the one at ${frozen.url} did not answer within ${TIMEOUT_MS} ms`,
    );
    expect(tookMs).toBe(TIMEOUT_MS);
  });

  test('gives the second gate only the time that is left', async () => {
    const [first, second] = [await startGate('silence'), await startGate('silence')];
    const { timed } = setup(`${first.url},${second.url}`);
    const asked = timed();
    await pass(TIMEOUT_MS / 2, first);
    await pass(TIMEOUT_MS / 2, second);
    const { outcome, tookMs } = await asked;
    expect((outcome as Error).message).toContain(`${first.url} did not answer within ${TIMEOUT_MS} ms`);
    expect((outcome as Error).message).toContain(`${second.url} did not answer within ${TIMEOUT_MS / 2} ms`);
    expect(tookMs).toBe(TIMEOUT_MS);
  });

  test('tries each address of a host name', async () => {
    const gate = await startGate(OPEN);
    const url = gate.url.replace(HOST, 'gates.test');
    const { askGate, failovers } = setup(url, { lookUp: () => Promise.resolve(['127.0.0.2', HOST]) });
    await new Promise(setImmediate);
    const asked = askGate(SYMBOL);
    // Linux refuses the first address. A system that doesn't have it may stay silent.
    jest.advanceTimersByTime(TIMEOUT_MS / 2);
    expect(await asked).toEqual(OPEN);
    await askGate(SYMBOL);
    expect(failovers).toMatchObject([{ from: `${url} (127.0.0.2)`, to: `${url} (${HOST})` }]);
    expect(gate.requests).toBe(2);
  });

  test('fails if the host name is unknown', async () => {
    const { askGate } = setup('http://gates.test:1', {
      lookUp: () => Promise.reject(new Error('no such name')),
    });
    await expect(askGate(SYMBOL)).rejects.toThrow(
      'the quote gate at http://gates.test:1 could not be reached: no such name',
    );
  });

  test('fails in time if the name server is silent', async () => {
    const { timed } = setup('http://gates.test:1', { lookUp: () => new Promise<never>(() => undefined) });
    const asked = timed();
    jest.advanceTimersByTime(TIMEOUT_MS);
    const { outcome, tookMs } = await asked;
    expect((outcome as Error).message).toBe(
      `the quote gate at http://gates.test:1 did not answer within ${TIMEOUT_MS} ms`,
    );
    expect(tookMs).toBe(TIMEOUT_MS);
  });

  test('is not created if a URL is invalid', () => {
    expect(() => setup('http://127.0.0.1:8090,,')).toThrow('Invalid URL');
  });
});
