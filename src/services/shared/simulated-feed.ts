import type { StandaloneConfig } from '../../config/config';
import type { Lifecycle } from '../../platform/lifecycle';
import { readRecordedQuotes } from '../../venues/simulated/recorded-quotes';
import { SimulatedFeed, type SimulatedFeedOptions } from '../../venues/simulated/simulated-feed';

/** Starts the simulated quote feed. */
export async function openSimulatedFeed(
  lifecycle: Lifecycle,
  config: StandaloneConfig,
): Promise<SimulatedFeed> {
  const feed = new SimulatedFeed(await optionsOf(config));
  lifecycle.started('quote feed', () => feed.close());
  feed.start();
  return feed;
}

/** A recording replaces the random walk of its symbol. */
async function optionsOf(config: StandaloneConfig): Promise<SimulatedFeedOptions> {
  const { SIMULATED_FEED_RECORDING: recorded, SIMULATED_FEED_PRICES: prices } = config;
  const options = {
    host: config.QUOTE_FEED_HOST,
    port: config.QUOTE_FEED_PORT,
    symbols: prices,
    tickSizes: config.SIMULATED_FEED_TICK_SIZES,
    tickIntervalMs: config.SIMULATED_FEED_TICK_INTERVAL_MS,
  };
  if (recorded === undefined) return options;
  const { [recorded.symbol]: replaced, ...symbols } = prices;
  const quotes = await readRecordedQuotes(recorded.path);
  const recording = { symbol: recorded.symbol, quotes, speed: config.SIMULATED_FEED_SPEED };
  return { ...options, symbols, recording };
}
