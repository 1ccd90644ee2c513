import { createSocket } from 'node:dgram';
import { readFile } from 'node:fs/promises';
import { readRecordedQuotes } from '../../src/venues/simulated/recorded-quotes';
import { Tape } from '../margin/tape';
import { recordedFrames } from './binance';
import { udpPayloads } from './pcap';
import { recordingPath, testWithRecordings } from '../support/recordings';
import { waitFor } from '../support/wait-for';
import { HOST, SYMBOL, setup, setupWithFeed } from './feed-to-gate';

describe('a recording', () => {
  /** Sends the packets of a capture and returns what the feed counted. */
  const replay = async (file: string) => {
    const system = await setup();
    const socket = createSocket('udp4');
    const payloads = udpPayloads(await readFile(recordingPath(file)));
    for (const payload of payloads) {
      await new Promise((resolve) => {
        socket.send(payload, system.feedPort, HOST, resolve);
      });
    }
    socket.close();
    const kinds = ['messages', 'heartbeat'] as const;
    await waitFor(`${payloads.length} packets`, async () => {
      const seen = await Promise.all(kinds.map((kind) => system.count('quotePackets', kind)));
      return seen.reduce((sum, value) => sum + value, 0) === payloads.length;
    });
    // The messages are in other formats, so none can be decoded.
    const unread = await Promise.all(
      ['unread_version', 'unread_length'].map((outcome) => system.count('quoteTicks', outcome)),
    );
    const verdict = await system.askGate(SYMBOL);
    return {
      messages: unread.reduce((sum, value) => sum + value, 0),
      alive: await system.count('quoteHeartbeats', 'alive'),
      lost: await system.lost(),
      session: verdict.session,
      code: verdict.code,
    };
  };

  testWithRecordings('of Nasdaq counts a huge gap between two messages as lost', async () => {
    expect(await replay('moldudp64-nasdaq-itch50.pcap')).toEqual({
      session: '000010059B',
      messages: 1 + 38,
      lost: 19_009_117 - 14_764_496 - 1,
      alive: 0,
      code: 'NO_QUOTE',
    });
  });

  testWithRecordings('of ASX yields eight messages from a frame with trailing bytes', async () => {
    expect(await replay('moldudp64-asx-trades.pcap')).toMatchObject({
      session: '1567326030',
      messages: 8,
      lost: 0,
    });
  });

  testWithRecordings.each([
    ['moldudp64-asx-heartbeat.pcap', '1567326030'],
    ['moldudp64-ise-heartbeat.pcap', '000008367I'],
  ])('of a heartbeat refreshes liveness but yields no quote: %s', async (file, session) => {
    expect(await replay(file)).toEqual({ session, messages: 0, lost: 0, alive: 1, code: 'NO_QUOTE' });
  });

  testWithRecordings('of a day of EURUSD at FXCM arrives without a loss', async () => {
    const quotes = await readRecordedQuotes(recordingPath('eurusd-fxcm-20140504.zip'));
    expect(quotes).toHaveLength(8_025);
    const recording = { symbol: SYMBOL, quotes, speed: 100_000 };
    const { count, lost } = await setupWithFeed({ simulation: { symbols: {}, recording } });
    // The session begins with a snapshot, so there is one more quote than there are rows.
    await waitFor('the whole day', async () => (await count('quoteTicks', 'taken')) > quotes.length);
    expect(await lost()).toBe(0);
  });
});

describe('no price jumps, even at the smallest largest jump,', () => {
  /** Samples the latest quote of each second that has one. */
  function sampleAll(quotes: readonly { atMs: number; bid: number | string; ask: number | string }[]) {
    const tape = new Tape().set({ jumpTerms: { marginRate: '0.002' } });
    const seconds = new Map(quotes.map(({ atMs, bid, ask }) => [Math.floor(atMs / 1_000), `${bid}/${ask}`]));
    for (const quote of seconds.values()) tape.read(quote);
    return { jumpedMs: tape.symbol.history.jumpedMs, isDoubtful: tape.price?.isDoubtful };
  }
  const CALM = { jumpedMs: undefined, isDoubtful: false };

  testWithRecordings('in two days of EURUSD, or between them', async () => {
    const days = ['eurusd-fxcm-20140504.zip', 'eurusd-fxcm-20140508.zip'].map(recordingPath);
    const [first = [], second = []] = await Promise.all(days.map(readRecordedQuotes));
    const later = second.map((each) => ({ ...each, atMs: each.atMs + 86_400_000 }));
    expect(sampleAll([...first, ...later])).toEqual(CALM);
  });

  testWithRecordings.each(['NKNUSDT', 'LRCBTC'])('in the quotes of %s at Binance', (symbol) => {
    const quotes = recordedFrames().flatMap(({ arrivedMs: atMs, text }) => {
      const { stream, data } = JSON.parse(text) as { stream: string; data: Record<'b' | 'a', string> };
      return stream === `${symbol.toLowerCase()}@bookTicker` ? { atMs, bid: data.b, ask: data.a } : [];
    });
    expect(sampleAll(quotes)).toEqual(CALM);
  });
});
