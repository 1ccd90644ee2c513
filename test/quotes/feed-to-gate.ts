import type { GateCode, GateThresholds, GateVerdict } from '../../src/domain/quote-gate';
import type { FeedRules } from '../../src/domain/quote-health';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createGateClient } from '../../src/quotes/client/gate-client';
import { openUdpFeed } from '../../src/quotes/feed/udp-feed';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { SimulatedFeed, type SimulatedFeedOptions } from '../../src/venues/simulated/simulated-feed';
import { counted, total } from '../support/counted';
import { THRESHOLDS } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

export const HOST = '127.0.0.1';
export const SYMBOL = 'EURUSD';
/** For tests that wait until a quote is stale. */
export const SHORT_THRESHOLDS: GateThresholds = {
  maxSilenceMs: 500,
  maxSourceAgeMs: 700,
  maxClockOffsetMs: 500,
};
/** Long enough for a busy machine: the timeout of the order path is not tested here. */
const TIMEOUT_MS = 5_000;

export const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

interface Options {
  readonly rules?: Partial<FeedRules>;
  readonly thresholds?: GateThresholds;
}

/** Everything between a datagram and the order path: a UDP feed, the gate's HTTP server and its client. */
export const setup = async ({ rules = {}, thresholds = THRESHOLDS }: Options = {}) => {
  const metrics = createMetrics();
  const udpFeed = await openUdpFeed(
    {
      feed: 'test',
      rules: { kind: 'full', heartbeatSequence: 'next', ...rules },
      thresholds,
      lines: [{ line: 'A', host: HOST, port: 0 }],
    },
    metrics,
    silentLogger(),
  );
  closers.push(udpFeed.close);
  const gate = await startGateServer({ host: HOST, port: 0 }, udpFeed.source, silentLogger());
  closers.push(gate.close);
  const url = `http://${HOST}:${gate.port}`;
  const { askGate } = createGateClient({ url, timeoutMs: TIMEOUT_MS });
  const count = async (name: 'quoteTicks' | 'quotePackets' | 'quoteHeartbeats', outcome: string) =>
    (await counted(metrics[name]))[outcome] ?? 0;
  return {
    url,
    askGate,
    count,
    feedPort: udpFeed.ports[0]!,
    lost: () => total(metrics.quoteTicksLost),
    sessions: () => total(metrics.quoteSessions),
    becomes: (expected: 'open' | GateCode, symbol = SYMBOL): Promise<GateVerdict> =>
      waitFor(`the gate of ${symbol} to be ${expected}`, async () => {
        const verdict = await askGate(symbol);
        return (verdict.code ?? verdict.verdict) === expected && verdict;
      }),
  };
};

/** Like `setup`, with a simulated feed and an open gate. */
export const setupWithFeed = async ({
  simulation = {},
  ...options
}: Options & { readonly simulation?: Partial<SimulatedFeedOptions> } = {}) => {
  const system = await setup(options);
  const feed = new SimulatedFeed({
    host: HOST,
    port: system.feedPort,
    symbols: { [SYMBOL]: 1.08, GBPUSD: 1.27 },
    tickIntervalMs: 20,
    ...simulation,
  });
  closers.push(() => feed.close());
  feed.start();
  await system.becomes('open');
  return { ...system, feed };
};
