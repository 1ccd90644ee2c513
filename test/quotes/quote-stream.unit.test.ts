import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type { Response as ServerResponse } from 'express';
import { Tekil } from '../../src/client/tekil';
import { QuoteStreams } from '../../src/http/trading/quote-streams';
import { WatchedQuotes } from '../../src/http/trading/watched-quotes';
import { createMetrics } from '../../src/platform/metrics';
import { aVerdict } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

const named = (prefix: string, length: number) => Array.from({ length }, (_, index) => prefix + index);

/** It has quotes of the symbols that begin with S. */
function aGate() {
  const gate = {
    bid: 1,
    readings: [] as (readonly string[])[],
    quotesOf: (symbols: readonly string[]) => {
      gate.readings.push(symbols);
      const change = { bid: gate.bid, ask: gate.bid, sourceAgeMs: gate.readings.length };
      const known = symbols.filter((symbol) => symbol.startsWith('S'));
      return Promise.resolve(new Map(known.map((symbol) => [symbol, aVerdict(symbol, change)])));
    },
  };
  return gate;
}

test('symbols without a quote delay no price, and more than a reading holds take turns', async () => {
  const gate = aGate();
  const watched = new WatchedQuotes(gate.quotesOf);
  const typos = await watched.watch(named('X', 5_000));
  const quotes = await watched.watch(named('S', 1_800));
  gate.bid = 2;
  await watched.refresh();
  await watched.refresh();
  expect(new Set(quotes.map(({ quote }) => quote?.bid))).toEqual(new Set(['2']));
  expect(new Set(gate.readings.slice(2).flat()).size).toBe(2_000);
  await watched.watch(['S7']);
  const reading = watched.refresh();
  watched.release([...typos, ...quotes]);
  await reading;
  await watched.refresh();
  expect(gate.readings.slice(5)).toEqual([['S7']]);
});

describe('the server', () => {
  let streams: QuoteStreams;
  afterEach(() => streams.close());

  function setup() {
    const gate = aGate();
    const clock = { nowMs: 0 };
    streams = new QuoteStreams(gate.quotesOf, createMetrics(), () => clock.nowMs);
    /** Unlike a socket, this response is full as soon as one message is unread. */
    const listen = async (accountId = 'acme') => {
      const pipe = new PassThrough({ highWaterMark: 1, encoding: 'utf8' });
      const response = Object.assign(pipe, {
        req: { socket: pipe },
        locals: { context: {} },
        writeHead: jest.fn(),
      });
      await streams.serve(response as unknown as ServerResponse, accountId, ['S']);
      let text = '';
      const read = () =>
        pipe.on('data', (part: string) => {
          text += part;
        });
      return { pipe, read, text: () => text, bids: () => text.match(/(?<="bid":")\d+/g) };
    };
    const turn = () => {
      const { length } = gate.readings;
      return waitFor('a reading', () => gate.readings.length > length);
    };
    return { gate, clock, listen, turn };
  }

  test('sends one price for many ticks, only a comment without a change, and the latest price to a slow reader', async () => {
    const { gate, clock, listen, turn } = setup();
    const [fast, slow] = [await listen(), await listen()];
    fast.read();
    for (const bid of [500, 1_000]) {
      gate.bid = bid;
      await turn();
    }
    const before = fast.text();
    slow.read();
    clock.nowMs += 1_000;
    await turn();
    expect(fast.text()).toBe(`${before}:\n\n`);
    expect(fast.bids()).toEqual(['1', '500', '1000']);
    expect(slow.bids()).toEqual(['1', '1000']);
  });

  test('cuts off a reader that has stalled for ten seconds, and ends any stream after ten minutes', async () => {
    const { clock, listen, turn } = setup();
    const [fast, stalled] = [await listen(), await listen()];
    fast.read();
    await turn();
    clock.nowMs = 10_000;
    await turn();
    expect([fast.pipe.writable, stalled.pipe.destroyed]).toEqual([true, true]);
    clock.nowMs = 600_000;
    await turn();
    expect(fast.pipe.writableEnded).toBe(true);
  });

  test('gives an account 1,000 streams, and frees the place of one that has left', async () => {
    const { listen, turn } = setup();
    const [first] = await Promise.all(Array.from({ length: 1_000 }, () => listen()));
    await expect(listen()).rejects.toMatchObject({ code: 'RATE_LIMITED' });
    await listen('another');
    first!.pipe.destroy();
    await turn();
    await listen();
  });

  test('says that the server is full, and not the account', async () => {
    const { listen } = setup();
    await Promise.all(named('account', 2_000).map(listen));
    await expect(listen()).rejects.toThrow('the server has 2000 quote streams');
  });
});

describe('the client', () => {
  afterEach(() => jest.restoreAllMocks());

  test('gives a slow loop the latest price, and keeps it when a stream ends, until the next attempt fails', async () => {
    const connections: ReadableStreamDefaultController<Uint8Array>[] = [];
    jest.spyOn(globalThis, 'fetch').mockImplementation(() => {
      const body = new ReadableStream<Uint8Array>({ start: (controller) => connections.push(controller) });
      return Promise.resolve(new Response(body, { headers: { 'content-type': 'text/event-stream' } }));
    });
    const send = async (connection: number, bid: string) => {
      const controller = await waitFor('a connection', () => connections[connection]);
      controller.enqueue(Buffer.from(`:\n\ndata: ${JSON.stringify({ symbol: 'S', bid })}\n\n`));
      await setImmediate();
    };
    const quotes = new Tekil({ url: 'http://tekil.test' }).quotes(['S'])[Symbol.asyncIterator]();
    const first = quotes.next();
    for (const bid of ['1', '2', '3']) await send(0, bid);
    expect([await first, await quotes.next()]).toMatchObject([
      { value: { bid: '1' } },
      { value: { bid: '3' } },
    ]);
    const afterEnd = quotes.next();
    connections[0]!.close();
    await send(1, '4');
    expect(await afterEnd).toMatchObject({ value: { bid: '4' } });
    connections[1]!.close();
    (await waitFor('another attempt', () => connections[2])).close();
    expect(await quotes.next()).toMatchObject({ value: { bid: null, code: 'STALE_QUOTE' } });
    await quotes.return?.();
  });
});
