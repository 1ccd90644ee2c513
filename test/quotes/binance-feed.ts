import type { GateCode, GateVerdict } from '../../src/domain/quote-gate';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { openBinanceFeed, type BinanceFeedOptions, type BinancePace } from '../../src/quotes/binance/feed';
import { createGateClient } from '../../src/quotes/client/gate-client';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { BinanceServer } from './binance-server';
import { THRESHOLDS } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';
export const SYMBOL = 'BTCUSDT';
/** Faster than Binance allows, so that the tests don't wait. */
const PACE: BinancePace = {
  snapshotIntervalMs: 20,
  snapshotTimeoutMs: 1_000,
  minReconnectMs: 20,
  maxReconnectMs: 200,
  maxLinkSilenceMs: 2_000,
};
/** Long enough for a busy machine: the timeout of the order path is not tested here. */
const GATE_TIMEOUT_MS = 5_000;

export const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  jest.restoreAllMocks();
  for (const close of closers.splice(0).toReversed()) await close();
});

type Options = Partial<Pick<BinanceFeedOptions, 'symbols' | 'stream' | 'pace' | 'thresholds'>>;

/** A Binance feed with its gate, both on real sockets. */
export const setupFeed = async (port: number, { pace = {}, ...options }: Options = {}) => {
  const metrics = createMetrics();
  const feed = openBinanceFeed(
    {
      feed: 'binance',
      stream: 'spot-depth',
      symbols: [SYMBOL],
      thresholds: THRESHOLDS,
      maxClockDriftMs: 100,
      wsUrl: `ws://${HOST}:${port}`,
      restUrl: `http://${HOST}:${port}`,
      pace: { ...PACE, ...pace },
      ...options,
    },
    metrics,
    silentLogger(),
  );
  closers.push(() => feed.close());
  const gate = await startGateServer({ host: HOST, port: 0 }, feed.source, silentLogger());
  closers.push(gate.close);
  const client = createGateClient({ url: `http://${HOST}:${gate.port}`, timeoutMs: GATE_TIMEOUT_MS });
  const becomes = (expected: 'open' | GateCode, symbol = SYMBOL): Promise<GateVerdict> =>
    waitFor(`the gate of ${symbol} to be ${expected}`, async () => {
      const verdict = await client.askGate(symbol);
      return (verdict.code ?? verdict.verdict) === expected && verdict;
    });
  return { metrics, feed, askGate: client.askGate, becomes };
};

export const setup = async (options: Options = {}) => {
  const server = new BinanceServer();
  const port = await server.listen();
  closers.push(() => server.close());
  return { server, port, ...(await setupFeed(port, options)) };
};

/** Like `setup`, with a symbol that ticks and whose gate is open. */
export const setupOpen = async (options: Options = {}) => {
  const system = await setup(options);
  system.server.ticking = [SYMBOL];
  await system.becomes('open');
  return system;
};
