import { createSocket } from 'node:dgram';
import { Agent, request, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { encodeMoldPacket } from '../../src/quotes/feed/moldudp64';
import { encodeQuoteMessage } from '../../src/quotes/feed/quote-decoder';
import { SimulatedFeed } from '../../src/venues/simulated/simulated-feed';
import { createQuoteReader } from '../../src/quotes/client/quote-reader';
import { startScriptedServer } from '../client/scripted-server';
import { waitFor } from '../support/wait-for';
import { HOST, SYMBOL, SHORT_THRESHOLDS, closers, setup, setupWithFeed } from './feed-to-gate';

describe('the gate of a UDP feed', () => {
  test('is open and shows the price of the feed', async () => {
    const { askGate, feed } = await setupWithFeed();
    feed.setMode('heartbeats');
    const verdict = await waitFor('the last tick to arrive', async () => {
      const { bid, ask, ...rest } = await askGate(SYMBOL);
      const sent = feed.lastQuote(SYMBOL)!;
      return bid === sent.bid && ask === sent.ask && rest;
    });
    expect(verdict).toMatchObject({ symbol: SYMBOL, feed: 'test', suspect: false });
  });

  test('shows any number of quotes to a reader, also if another instance is broken', async () => {
    const { url } = await setupWithFeed();
    const broken = await startScriptedServer();
    closers.push(() => broken.stop());
    const read = createQuoteReader({ url: `${broken.url},${url}`, timeoutMs: 30_000 });
    const quotes = await read([...Array.from({ length: 250 }, (_, index) => `A/B#${index}`), SYMBOL]);
    expect(quotes.size).toBe(251);
    expect(quotes.get('A/B#249')?.code).toBe('NO_QUOTE');
    expect(quotes.get(SYMBOL)?.bid).toBeGreaterThan(1);
    expect(broken.requests).toHaveLength(1);
    await expect(createQuoteReader({ url: broken.url, timeoutMs: 30_000 })([SYMBOL])).rejects.toThrow(
      'did not answer',
    );
  });

  test('counts lost messages, and a tick of a full feed opens it again', async () => {
    const { becomes, feed, lost } = await setupWithFeed();
    feed.skip(3);
    await waitFor('the loss', async () => (await lost()) === 3);
    feed.skip(1);
    await waitFor('the next loss', async () => (await lost()) === 4);
    expect(await becomes('open')).toMatchObject({ suspect: false });
  });

  test('is closed when a heartbeat shows a loss', async () => {
    const { becomes, feed, lost } = await setupWithFeed();
    feed.setMode('heartbeats');
    feed.skip(5);
    expect(await becomes('SUSPECT_QUOTE')).toMatchObject({ suspect: true });
    expect(await lost()).toBe(5);
  });

  test('stays closed after a loss in a delta feed until the next snapshot', async () => {
    const { becomes, askGate, feed, count, lost } = await setupWithFeed({ rules: { kind: 'delta' } });
    feed.skip(1);
    await waitFor('the loss', async () => (await lost()) === 1);
    const before = await count('quoteTicks', 'taken');
    await waitFor('more ticks', async () => (await count('quoteTicks', 'taken')) >= before + 10);
    expect(await askGate(SYMBOL)).toMatchObject({ code: 'SUSPECT_QUOTE' });
    feed.snapshot();
    await becomes('open');
  });

  test('ignores repeated packets', async () => {
    const { askGate, feed, count, lost } = await setupWithFeed();
    feed.repeat(5);
    await waitFor('the repeated messages', async () => (await count('quoteTicks', 'repeat')) === 10);
    expect(await lost()).toBe(0);
    expect(await askGate(SYMBOL)).toMatchObject({ verdict: 'open' });
  });

  // https://github.com/nautechsystems/nautilus_trader/issues/4298
  test('is closed while the feed is silent', async () => {
    const { becomes, feed, lost } = await setupWithFeed({ thresholds: SHORT_THRESHOLDS });
    feed.setMode('silent');
    const { silenceMs, reason } = await becomes('STALE_QUOTE');
    expect(silenceMs).toBeGreaterThan(SHORT_THRESHOLDS.maxSilenceMs);
    expect(reason).toBe(`stale quote: ${silenceMs} ms`);
    feed.setMode('ticks');
    await becomes('open');
    expect(await lost()).toBe(0);
  });

  test('is closed when only heartbeats arrive', async () => {
    const { becomes, feed } = await setupWithFeed({ thresholds: SHORT_THRESHOLDS });
    feed.setMode('heartbeats');
    expect((await becomes('STALE_AT_SOURCE')).silenceMs).toBeLessThanOrEqual(SHORT_THRESHOLDS.maxSilenceMs);
  });

  test.each([3_000, -3_000])('is closed when source times are suddenly %s ms old', async (delayMs) => {
    const { becomes, feed } = await setupWithFeed();
    feed.delaySource(delayMs);
    const { sourceAgeMs } = await becomes('STALE_AT_SOURCE');
    expect(Math.sign(sourceAgeMs ?? 0)).toBe(Math.sign(delayMs));
    feed.delaySource(0);
    await becomes('open');
  });

  test('follows the feed to a new session without a loss', async () => {
    const { becomes, askGate, feed, sessions, lost, count } = await setupWithFeed({
      rules: { kind: 'delta' },
    });
    const { session } = await askGate(SYMBOL);
    feed.newSession();
    await waitFor('the new session', async () => (await sessions()) === 2);
    expect((await becomes('open')).session).not.toBe(session);
    expect(await count('quoteHeartbeats', 'ended')).toBe(1);
    expect(await lost()).toBe(0);
  });

  test('follows a restarted feed', async () => {
    const { becomes, feed, feedPort, sessions } = await setupWithFeed({ thresholds: SHORT_THRESHOLDS });
    await feed.close();
    await becomes('STALE_QUOTE');
    const symbols = { [SYMBOL]: 1.09 };
    const successor = new SimulatedFeed({ host: HOST, port: feedPort, symbols, tickIntervalMs: 20 });
    closers.push(() => successor.close());
    successor.start();
    await becomes('open');
    // The new feed doesn't quote GBPUSD, so the old quote stays stale.
    expect(await becomes('STALE_AT_SOURCE', 'GBPUSD')).toMatchObject({ suspect: true });
    expect(await sessions()).toBe(2);
  });

  test('survives malformed datagrams', async () => {
    const { askGate, count, feedPort, becomes } = await setupWithFeed();
    const socket = createSocket('udp4');
    closers.push(async () => {
      await new Promise<void>((resolve) => {
        socket.close(resolve);
      });
    });
    for (const datagram of [
      Buffer.alloc(0),
      Buffer.from('hello'),
      Buffer.alloc(21),
      Buffer.alloc(1_400, 1),
    ]) {
      socket.send(datagram, feedPort, HOST);
    }
    await waitFor('the short datagrams', async () => (await count('quotePackets', 'short')) === 2);
    await waitFor(
      'the truncated datagram',
      async () => (await count('quotePackets', 'truncated_block')) === 1,
    );
    expect(await count('quotePackets', 'heartbeat_with_body')).toBe(1);
    await becomes('open');
    expect(await askGate(SYMBOL)).toMatchObject({ verdict: 'open' });
  });
});

describe("the gate's HTTP server", () => {
  test('lists the quoted symbols with their verdicts', async () => {
    const { url, askGate, becomes } = await setupWithFeed();
    await becomes('open', 'GBPUSD');
    const response = await fetch(`${url}/v1/symbols`);
    const { session } = await askGate(SYMBOL);
    expect(await response.json()).toMatchObject({
      feeds: [{ feed: 'test', session, lost: '0', lines: [{ line: 'A', alive: true }] }],
      symbols: [
        { symbol: SYMBOL, verdict: 'open' },
        { symbol: 'GBPUSD', verdict: 'open' },
      ],
    });
  });

  test('answers for a symbol with a slash and for an unknown one', async () => {
    const { askGate, feedPort, becomes } = await setup();
    const quote = { kind: 'tick', symbol: 'EUR/USD', bid: 1, ask: 1, sourceTimeMs: Date.now() } as const;
    const socket = createSocket('udp4');
    socket.send(encodeMoldPacket('S', 1n, [encodeQuoteMessage(quote)]), feedPort, HOST, () => socket.close());
    await becomes('open', 'EUR/USD');
    expect(await askGate('unknown')).toMatchObject({ verdict: 'closed', code: 'NO_QUOTE' });
  });

  test.each([
    ['GET', '/v1/gate/%E0%A4%A', 400, 'INVALID_PATH'],
    ['GET', '/v1/gate/', 400, 'INVALID_PATH'],
    ['GET', '/v1/gate/EUR/USD', 400, 'INVALID_PATH'],
    ['GET', '/v1/gate/EUR%20USD', 400, 'INVALID_PATH'],
    ['GET', '/v1/gates', 404, 'NOT_FOUND'],
    ['POST', '/v1/gate/EURUSD', 405, 'METHOD_NOT_ALLOWED'],
  ])('%s %s is answered with %s %s', async (method, path, status, code) => {
    const { url } = await setup();
    const response = await raw(`${url}${path}`, method);
    expect(response.statusCode).toBe(status);
    expect(response.headers['content-type']).toBe('application/problem+json');
    expect(JSON.parse(await bodyOf(response))).toMatchObject({ status, code });
  });

  test('forbids caching of verdicts', async () => {
    const { url } = await setup();
    expect((await fetch(`${url}/v1/gate/EURUSD`)).headers.get('cache-control')).toBe('no-store');
  });

  test('keeps connections alive', async () => {
    const { url } = await setup();
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const sockets = new Set<Socket>();
    for (let time = 0; time < 5; time += 1) {
      const response = await raw(`${url}/v1/gate/EURUSD`, 'GET', agent);
      sockets.add(response.socket);
      await bodyOf(response);
    }
    agent.destroy();
    expect(sockets.size).toBe(1);
  });

  /** Sends the path unchanged; `fetch` would normalise it. */
  const raw = (url: string, method: string, agent?: Agent): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      request(url, { method, ...(agent === undefined ? {} : { agent }) }, resolve)
        .on('error', reject)
        .end();
    });
  const bodyOf = async (response: IncomingMessage): Promise<string> =>
    Buffer.concat((await response.toArray()) as Buffer[]).toString();
});
