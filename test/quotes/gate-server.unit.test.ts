import { createHash } from 'node:crypto';
import { request } from 'node:http';
import { connect } from 'node:net';
import { createContext, Script } from 'node:vm';
import pino from 'pino';
import { gateBoard, gateVerdicts, type GateBoard } from '../../src/contracts/quote-gate';
import type { GateVerdict } from '../../src/domain/quote-gate';
import type { Listening } from '../../src/platform/http-server';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { aClosedVerdict, aVerdict, FakeQuotes } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';
const INTERVAL_MS = 20;

describe('the gate server', () => {
  let server: Listening | undefined;
  const aborts: AbortController[] = [];
  afterEach(async () => {
    for (const abort of aborts.splice(0)) abort.abort();
    await server?.close();
  });

  const setup = async (quotes: FakeQuotes, level = 'silent') => {
    const lines: Record<string, unknown>[] = [];
    const logger = pino(
      { level },
      { write: (line: string) => lines.push(JSON.parse(line) as Record<string, unknown>) },
    );
    /** The symbols of the verdicts for orders. */
    const counted: string[] = [];
    const onVerdict = ({ symbol }: GateVerdict) => void counted.push(symbol);
    const options = { host: HOST, port: 0, streamIntervalMs: INTERVAL_MS, onVerdict };
    server = await startGateServer(options, quotes, logger);
    const { port } = server;
    const url = `http://${HOST}:${port}`;
    const json = async (path: string) => {
      const response = await fetch(`${url}${path}`);
      return { status: response.status, body: (await response.json()) as Record<string, unknown> };
    };
    /** Reads a stream in the background and checks each event against the contract. */
    const watch = async (query = '') => {
      const abort = new AbortController();
      aborts.push(abort);
      const response = await fetch(`${url}/v1/stream${query}`, { signal: abort.signal });
      const boards: GateBoard[] = [];
      const reading = (async () => {
        let text = '';
        for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
          const parts = (text + chunk).split('\n\n');
          text = parts.pop() ?? '';
          for (const part of parts.filter((each) => each.startsWith('data: '))) {
            boards.push(gateBoard.parse(JSON.parse(part.slice('data: '.length))));
          }
        }
      })();
      const ended = reading.then(
        () => 'ended',
        () => 'broken',
      );
      return {
        response,
        boards,
        ended,
        stop: () => {
          abort.abort();
        },
      };
    };
    return { url, port, lines, counted, json, watch };
  };
  const numberedQuotes = (count: number) =>
    new FakeQuotes(
      ...Array.from({ length: count }, (_, index) => aVerdict(`S${String(index).padStart(5, '0')}`)),
    );

  describe('GET /v1/gate', () => {
    test('returns one verdict for each symbol, in the order of the query', async () => {
      const quotes = new FakeQuotes(
        aVerdict('EUR/USD'),
        aClosedVerdict('GBPUSD', 'STALE_QUOTE', 'stale quote: 1240 ms'),
      );
      const { json, counted } = await setup(quotes);
      const { body } = await json('/v1/gate?symbol=GBPUSD&symbol=EUR%2FUSD&symbol=XAUUSD&symbol=GBPUSD');
      const { verdicts } = gateVerdicts.parse(body);
      expect(verdicts.map(({ symbol, code }) => [symbol, code])).toEqual([
        ['GBPUSD', 'STALE_QUOTE'],
        ['EUR/USD', undefined],
        ['XAUUSD', 'NO_QUOTE'],
      ]);
      expect(counted).toEqual(['GBPUSD', 'EUR/USD', 'XAUUSD']);
    });

    const hundred = Array.from({ length: 100 }, (_, index) => `symbol=S${index}`).join('&');
    test('takes a hundred symbols', async () => {
      const { json } = await setup(new FakeQuotes());
      expect((await json(`/v1/gate?${hundred}`)).body['verdicts']).toHaveLength(100);
    });

    test.each([
      ['symbol: give at least one, e.g. /v1/gate?symbol=EURUSD', '/v1/gate'],
      ['symbol: at most 100 are allowed, not 101', `/v1/gate?${hundred}&symbol=ONEMORE`],
      ['symbol: must have 1 to 64 characters', '/v1/gate?symbol='],
      ['symbol: must have 1 to 64 characters', `/v1/gate?symbol=${'A'.repeat(65)}`],
      ['unknown parameter symbols; this path takes symbol', '/v1/gate?symbols=EURUSD'],
      ['limit: must be a whole number from 1 to 200', '/v1/symbols?limit=0'],
      ['limit: must be a whole number from 1 to 200', '/v1/symbols?limit=201'],
      ['limit: must be a whole number from 1 to 200', '/v1/symbols?limit=1e2'],
      ['filter: must have at most 64 characters', `/v1/symbols?filter=${'A'.repeat(65)}`],
      ['unknown parameter page; this path takes symbol, filter, after, limit', '/v1/stream?page=2'],
    ])('refuses an invalid query: %s', async (detail, path) => {
      const { json } = await setup(new FakeQuotes());
      expect(await json(path)).toMatchObject({ status: 400, body: { code: 'INVALID_REQUEST', detail } });
    });

    test('refuses a symbol in the path that is too long', async () => {
      const { json } = await setup(new FakeQuotes());
      const { status, body } = await json(`/v1/gate/${'A'.repeat(65)}`);
      expect([status, body['code']]).toEqual([400, 'INVALID_PATH']);
    });

    test('links an error to its documentation', async () => {
      const { json, url } = await setup(new FakeQuotes());
      const { body } = await json('/v1/gates');
      const page = await fetch(new URL(String(body['type']), url));
      expect(await page.text()).toContain('<h3 id="not_found">');
    });
  });

  describe('the log', () => {
    const quotes = () =>
      new FakeQuotes(aVerdict('EURUSD'), aClosedVerdict('GBPUSD', 'STALE_QUOTE', 'stale quote: 1240 ms'));

    test('contains each closed verdict with its evidence, but no open one at level info', async () => {
      const source = quotes();
      const { json, lines } = await setup(source, 'info');
      await json('/v1/gate/EURUSD');
      await json('/v1/gate/GBPUSD');
      expect(lines).toMatchObject([
        { level: 30, msg: 'the gate is closed', quote: source.quotes.get('GBPUSD') },
      ]);
    });

    test('contains closed and open verdicts at level debug', async () => {
      const { json, lines } = await setup(quotes(), 'debug');
      await json('/v1/gate?symbol=EURUSD&symbol=GBPUSD');
      expect(lines.map(({ msg }) => msg)).toEqual(['the gate is open', 'the gate is closed']);
    });

    test('contains no requests for boards, and these are not counted', async () => {
      const { json, lines, counted, watch } = await setup(quotes(), 'debug');
      await json('/v1/symbols');
      const { boards } = await watch();
      await waitFor('two events', () => boards.length >= 2);
      expect(lines).toEqual([]);
      expect(counted).toEqual([]);
    });
  });

  describe('GET /v1/symbols', () => {
    test('returns the verdict of each symbol, and the lines of each feed', async () => {
      const quotes = new FakeQuotes(aVerdict('EURUSD'), aClosedVerdict('GBPUSD', 'NO_QUOTE', 'none'));
      const { json } = await setup(quotes);
      const { body } = await json('/v1/symbols');
      expect(gateBoard.parse(body)).toEqual({
        feeds: quotes.feedHealth,
        symbols: [...quotes.quotes.values()],
        matching: 2,
        next: null,
      });
    });

    test('returns pages that together contain each symbol once', async () => {
      const { json } = await setup(numberedQuotes(450));
      const seen: string[] = [];
      let after = '';
      for (;;) {
        const { symbols, matching, next } = gateBoard.parse(
          (await json(`/v1/symbols?limit=200&after=${after}`)).body,
        );
        expect(matching).toBe(450);
        seen.push(...symbols.map(({ symbol }) => symbol));
        if (next === null) break;
        after = next;
      }
      expect(seen).toEqual(numberedQuotes(450).symbols());
    });

    test('filters symbols in either case', async () => {
      const { json } = await setup(
        new FakeQuotes(aVerdict('EURUSD'), aVerdict('EURGBP'), aVerdict('USDJPY')),
      );
      const { body } = await json('/v1/symbols?filter=eur&limit=1');
      expect(body).toMatchObject({ matching: 2, next: 'EURGBP', symbols: [{ symbol: 'EURGBP' }] });
    });

    test('returns the verdicts of the named symbols, also of those without a quote', async () => {
      const { json } = await setup(new FakeQuotes(aVerdict('EURUSD'), aVerdict('EURGBP')));
      const { body } = await json('/v1/symbols?symbol=XAUUSD&symbol=EURUSD');
      expect(body).toMatchObject({
        matching: 2,
        symbols: [{ symbol: 'EURUSD' }, { symbol: 'XAUUSD', code: 'NO_QUOTE' }],
      });
    });

    test('judges only the symbols of the page', async () => {
      const quotes = numberedQuotes(10_000);
      const { json } = await setup(quotes);
      expect((await json('/v1/symbols')).body).toMatchObject({ matching: 10_000, next: 'S00099' });
      expect(quotes.looks).toHaveLength(100);
    });
  });

  describe('GET /v1/stream', () => {
    test('sends a board at once, and then the changes', async () => {
      const quotes = new FakeQuotes(aVerdict('EURUSD'));
      const { watch } = await setup(quotes);
      const { boards, response } = await watch();
      expect(response.headers.get('content-type')).toBe('text/event-stream');
      await waitFor('the first event', () => boards.length > 0);
      expect(boards[0]?.symbols).toMatchObject([{ symbol: 'EURUSD', verdict: 'open' }]);
      quotes.set(aClosedVerdict('EURUSD', 'SUSPECT_QUOTE', 'messages were lost'));
      await waitFor('the change', () => boards.at(-1)?.symbols[0]?.code === 'SUSPECT_QUOTE');
    });

    test('judges each symbol once per interval for all clients', async () => {
      const quotes = numberedQuotes(10);
      const { watch } = await setup(quotes);
      const watchers = await Promise.all(
        Array.from({ length: 10 }, (_, index) => watch(`?limit=${10 + index}`)),
      );
      await waitFor('the first event of each client', () =>
        watchers.every(({ boards }) => boards.length >= 1),
      );
      const before = quotes.looks.length;
      const received = watchers.map(({ boards }) => boards.length);
      await waitFor('ten more events for each client', () =>
        watchers.every(({ boards }, i) => boards.length >= received[i]! + 10),
      );
      const ticks = Math.max(...watchers.map(({ boards }, i) => boards.length - received[i]!)) + 1;
      expect(quotes.looks.length - before).toBeLessThanOrEqual(ticks * 10);
    });

    test('accepts 32 clients, and another one when one has left', async () => {
      const { watch, url } = await setup(numberedQuotes(1));
      const watchers = await Promise.all(Array.from({ length: 32 }, () => watch()));
      const refused = await fetch(`${url}/v1/stream`);
      expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '5']);
      watchers[0]!.stop();
      const next = await waitFor('a free place', async () => {
        const tried = await watch();
        return tried.response.status === 200 && tried;
      });
      await waitFor('its first event', () => next.boards.length > 0);
    });

    test('creates no boards without a client', async () => {
      const quotes = numberedQuotes(1);
      const { watch } = await setup(quotes);
      const { boards, stop, ended } = await watch();
      await waitFor('an event', () => boards.length > 0);
      stop();
      await ended;
      await waitFor('the last board', async () => {
        const before = quotes.looks.length;
        await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS * 5));
        return quotes.looks.length === before;
      });
    });

    test('disconnects a client that does not read, and no other', async () => {
      // Events of 2 MB fill the socket's buffers at once.
      const reason = 'x'.repeat(10_000);
      const quotes = new FakeQuotes(
        ...Array.from({ length: 200 }, (_, index) => aClosedVerdict(`S${index}`, 'NO_QUOTE', reason)),
      );
      const { port, watch, lines } = await setup(quotes, 'warn');
      const { boards } = await watch('?limit=1');
      const idle = connect(port, HOST);
      idle.on('error', () => undefined);
      idle.write('GET /v1/stream?limit=200 HTTP/1.1\r\nhost: gate\r\n\r\n');
      idle.pause();
      await waitFor('the slow client to be disconnected', () =>
        lines.some(({ msg }) => String(msg).includes('too slow')),
      );
      const received = boards.length;
      await waitFor('more events', () => boards.length > received + 3);
      idle.destroy();
    });

    test('answers requests for orders between two clients', async () => {
      const quotes = numberedQuotes(15);
      const { watch, url } = await setup(quotes);
      const slow = quotes.look;
      (quotes as { look: unknown }).look = (symbol: string) => {
        const until = performance.now() + 20;
        while (performance.now() < until);
        return slow(symbol);
      };
      await Promise.all(quotes.symbols().map((symbol) => watch(`?filter=${symbol}`)));
      const eventsMeanwhile: number[] = [];
      for (let time = 0; time < 9; time += 1) {
        const before = quotes.looks.length;
        await (await fetch(`${url}/v1/gate/S00000`)).json();
        eventsMeanwhile.push(quotes.looks.length - before);
      }
      // Without breaks, a request would wait for all 15 events.
      expect(eventsMeanwhile.toSorted((a, b) => a - b)[4]).toBeLessThan(150 / 20);
    });

    test('disconnects its clients after an internal error, while verdicts are still answered', async () => {
      const quotes = numberedQuotes(1);
      const { watch, json, lines } = await setup(quotes, 'error');
      const { boards, ended } = await watch();
      await waitFor('an event', () => boards.length > 0);
      (quotes as { feeds: unknown }).feeds = () => {
        throw new Error('on purpose');
      };
      await ended;
      expect(lines).toHaveLength(1);
      expect((await json('/v1/gate/S00000')).body).toMatchObject({ verdict: 'open' });
      expect((await json('/v1/symbols')).status).toBe(500);
      expect((await json('/v1/stream')).status).toBe(500);
    });

    test('ends when the server closes', async () => {
      const { watch } = await setup(numberedQuotes(1));
      const { ended, boards } = await watch();
      await waitFor('an event', () => boards.length > 0);
      await server!.close();
      server = undefined;
      await ended;
    });
  });

  describe('the page', () => {
    test('can run and load only what it contains, and refers to no other host', async () => {
      const { url } = await setup(new FakeQuotes());
      const response = await fetch(`${url}/`);
      const page = await response.text();
      expect(response.headers.get('content-type')).toBe('text/html; charset=utf-8');
      const policy = response.headers.get('content-security-policy') ?? '';
      expect(policy).toContain("default-src 'none'");
      expect(policy).not.toContain('unsafe');
      const contents = [...page.matchAll(/<(script|style)>(.*?)<\/\1>/gs)];
      expect(contents.map(([, tag]) => tag)).toEqual(['style', 'script']);
      for (const [, tag, content = ''] of contents) {
        expect(policy).toContain(
          `${tag}-src 'sha256-${createHash('sha256').update(content).digest('base64')}'`,
        );
      }
      expect(page).not.toMatch(/https?:\/\/|src=|innerHTML|style="|\son\w+="/);
      expect(page).toContain('name="viewport"');
    });

    test('has a valid script and an accessible table', async () => {
      const { url } = await setup(new FakeQuotes());
      const page = await (await fetch(`${url}/`)).text();
      const script = /<script>(.*?)<\/script>/s.exec(page)?.[1] ?? '';
      // Node.js has no document, so the script can only be compiled and started.
      expect(() => new Script(script)).not.toThrow();
      const run = (): void => {
        new Script(script).runInContext(createContext({}));
      };
      expect(run).toThrow('document is not defined');
      expect(page.match(/<th scope="col" role="columnheader">/g)).toHaveLength(8);
      expect(page).toMatch(/<caption>\s*\S.*?<\/caption>/s);
      expect(page).toContain('<html lang="en">');
    });
  });

  test('answers pipelined requests in order', async () => {
    const { port } = await setup(new FakeQuotes(aVerdict('A'), aVerdict('B')));
    const socket = connect(port, HOST);
    const ask = (symbol: string) => `GET /v1/gate/${symbol} HTTP/1.1\r\nhost: gate\r\n\r\n`;
    socket.write(ask('A') + ask('B') + ask('A'));
    let text = '';
    socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
    await waitFor('three answers', () => text.match(/"decidedAt"/g)?.length === 3);
    expect([...text.matchAll(/"symbol":"(.)"/g)].map(([, symbol]) => symbol)).toEqual(['A', 'B', 'A']);
    socket.destroy();
  });

  test('refuses other methods than GET', async () => {
    const { url } = await setup(new FakeQuotes());
    for (const path of ['/', '/v1/gate?symbol=A', '/v1/symbols', '/v1/stream']) {
      const status = await new Promise((resolve, reject) => {
        request(`${url}${path}`, { method: 'POST' }, (response) => {
          response.resume();
          resolve(response.statusCode);
        })
          .on('error', reject)
          .end();
      });
      expect(status).toBe(405);
    }
  });
});
