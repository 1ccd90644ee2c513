import { loadStandaloneConfig } from '../config/config';
import { certificateOf } from '../platform/http-server';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { openBinanceFeed } from '../quotes/binance/feed';
import { openUdpFeed } from '../quotes/feed/udp-feed';
import { openFixFeed } from '../quotes/fix/feed';
import { startGateServer } from '../quotes/gate/gate-server';
import { openAlpacaFeed } from '../venues/alpaca/quotes';
import { readAlpacaSettings } from '../venues/alpaca/settings';
import { openAdminServer } from './shared/process-resources';
import {
  binanceFeedOptions,
  fixFeedOptions,
  gateThresholds,
  quoteSourceOf,
  udpFeedOptions,
} from './shared/quote-feed-options';

/** The quote gate: listens to one quote feed and answers if orders may be accepted. All its state is in memory. */
export async function runQuoteHealth(): Promise<void> {
  const config = loadStandaloneConfig();
  const logger = createLogger('quote-health', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle) => {
    const feeds = {
      udp: () => openUdpFeed(udpFeedOptions(config), metrics, logger),
      binance: () => openBinanceFeed(binanceFeedOptions(config), metrics, logger),
      fix: async () => openFixFeed(await fixFeedOptions(lifecycle, config, logger), metrics, logger),
      alpaca: () => {
        const limits = {
          thresholds: gateThresholds(config),
          maxClockDriftMs: config.QUOTE_MAX_CLOCK_DRIFT_MS,
        };
        return openAlpacaFeed(readAlpacaSettings(config), limits, metrics, logger);
      },
    };
    const feed = await feeds[quoteSourceOf(config)]();
    lifecycle.started('quote feed', () => feed.close());
    // A gate without quotes would refuse orders that it would accept a moment later. While its port is closed, orders
    // are retried instead.
    await feed.waitForData(config.QUOTE_MAX_SILENCE_MS);
    const gate = await startGateServer(
      {
        host: config.GATE_HOST,
        port: config.GATE_PORT,
        keepAliveMs: config.HTTP_KEEP_ALIVE_MS,
        certificate: certificateOf(config.GATE_TLS_CERT_FILE, config.GATE_TLS_KEY_FILE),
        onVerdict: ({ verdict, code = 'OPEN' }) => {
          metrics.gateVerdicts.inc({ verdict, code });
        },
      },
      feed.source,
      logger,
    );
    lifecycle.started('gate server', () => gate.close());
    logger.info({ gatePort: gate.port }, 'the quote gate is listening');
    await openAdminServer(lifecycle, config, { logger, metrics }, {});
  });
}

if (require.main === module) void runQuoteHealth();
