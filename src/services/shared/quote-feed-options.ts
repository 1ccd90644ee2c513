import { ConfigError, type StandaloneConfig } from '../../config/config';
import { isLocalHost } from '../../domain/safety/deployment';
import type { GateThresholds } from '../../domain/quote-gate';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { BinanceFeedOptions } from '../../quotes/binance/feed';
import { loadDecoder } from '../../quotes/feed/quote-decoder';
import type { UdpFeedOptions } from '../../quotes/feed/udp-feed';
import type { FixFeedOptions } from '../../quotes/fix/feed';
import { findQuoteSettings, readQuoteSettings, type QuoteSettings } from '../../quotes/fix/quote-settings';
import { fixEngineOf, fixLoginOf, openFixAddress, readFixFile } from './fix-session';

/** More than a forged or misdirected packet, and few enough for a feed that only sends heartbeats. */
const CONFIRMING_PACKETS = 3;

/** @throws {ConfigError} if a FIX settings file is wrong */
export function quoteSourceOf(config: StandaloneConfig): NonNullable<StandaloneConfig['QUOTE_SOURCE']> {
  return config.QUOTE_SOURCE ?? (quoteSessionOf(config) === undefined ? 'udp' : 'fix');
}

function quoteSessionOf(config: StandaloneConfig): QuoteSettings | undefined {
  if (config.QUOTE_FIX_SETTINGS_FILE !== undefined)
    return readFixFile(config, 'QUOTE_FIX_SETTINGS_FILE', readQuoteSettings);
  if (config.FIX_SETTINGS_FILE === undefined) return undefined;
  return readFixFile(config, 'FIX_SETTINGS_FILE', findQuoteSettings);
}

/** The feed for `QUOTE_SOURCE=udp`. */
export function udpFeedOptions(config: StandaloneConfig): UdpFeedOptions {
  const host = config.QUOTE_FEED_HOST;
  return {
    feed: config.QUOTE_FEED_NAME,
    rules: { kind: config.QUOTE_FEED_KIND, heartbeatSequence: config.QUOTE_HEARTBEAT_SEQUENCE },
    thresholds: gateThresholds(config),
    decoder: loadDecoder(config.QUOTE_DECODER),
    maxClockDriftMs: config.QUOTE_MAX_CLOCK_DRIFT_MS,
    gapWindowMs: config.QUOTE_GAP_WINDOW_MS,
    confirmingPackets: CONFIRMING_PACKETS,
    lines: [
      {
        line: 'A',
        host,
        port: config.QUOTE_FEED_PORT,
        ...multicastGroup(config.QUOTE_FEED_GROUP),
        ...allowedSenders(config, host),
      },
      ...secondLine(config),
    ],
    ...recovery(config),
  };
}

function secondLine(config: StandaloneConfig): UdpFeedOptions['lines'] {
  const port = config.QUOTE_FEED_B_PORT;
  if (port === undefined) return [];
  const host = config.QUOTE_FEED_B_HOST ?? config.QUOTE_FEED_HOST;
  return [
    { line: 'B', host, port, ...multicastGroup(config.QUOTE_FEED_B_GROUP), ...allowedSenders(config, host) },
  ];
}

function multicastGroup(group: string | undefined): { readonly group?: string } {
  return group === undefined ? {} : { group };
}

/** UDP has no login, so whoever can reach the port sets the prices. @throws {ConfigError} */
function allowedSenders(
  { QUOTE_FEED_SENDERS: senders }: StandaloneConfig,
  host: string,
): {
  readonly senders?: readonly string[];
} {
  if (senders === undefined && !isLocalHost(host)) {
    throw new ConfigError(
      `Invalid configuration:\n  QUOTE_FEED_SENDERS: must list the addresses of your provider, because the feed arrives on ${host}; any lets every machine send quotes`,
    );
  }
  return senders === undefined || senders === 'any' ? {} : { senders };
}

function recovery(config: StandaloneConfig): Pick<UdpFeedOptions, 'recovery'> {
  const port = config.QUOTE_REREQUEST_PORT;
  if (port === undefined) return {};
  const host = config.QUOTE_REREQUEST_HOST ?? config.QUOTE_FEED_HOST;
  const { QUOTE_REREQUEST_TIMEOUT_MS: timeoutMs, QUOTE_REREQUEST_ATTEMPTS: attempts } = config;
  return { recovery: { host, port, timeoutMs, attempts } };
}

/**
 * The feed for `QUOTE_SOURCE=binance`.
 * @throws {ConfigError} if `BINANCE_SYMBOLS` is not set
 */
export function binanceFeedOptions(config: StandaloneConfig): BinanceFeedOptions {
  const { BINANCE_SYMBOLS: symbols, BINANCE_WS_URL: wsUrl, BINANCE_REST_URL: restUrl } = config;
  if (symbols === undefined) {
    throw new ConfigError(
      'Invalid configuration:\n  BINANCE_SYMBOLS: must be set when QUOTE_SOURCE is binance, e.g. BTCUSDT,ETHUSDT',
    );
  }
  return {
    feed: 'binance',
    stream: config.BINANCE_STREAM,
    symbols,
    thresholds: gateThresholds(config),
    maxClockDriftMs: config.QUOTE_MAX_CLOCK_DRIFT_MS,
    ...(wsUrl === undefined ? {} : { wsUrl }),
    ...(restUrl === undefined ? {} : { restUrl }),
  };
}

/** The feed for `QUOTE_SOURCE=fix`. @throws {ConfigError} if its settings are missing or wrong */
export async function fixFeedOptions(
  lifecycle: Lifecycle,
  config: StandaloneConfig,
  logger: Logger,
): Promise<FixFeedOptions> {
  const settings = quoteSessionOf(config);
  if (settings === undefined) {
    throw new ConfigError(
      'Invalid configuration:\n  FIX_SETTINGS_FILE: must have "quotes" when QUOTE_SOURCE is fix and QUOTE_FIX_SETTINGS_FILE is not set',
    );
  }
  return {
    feed: 'fix',
    settings,
    engine: await fixEngineOf(config, logger),
    login: fixLoginOf(config),
    address: await openFixAddress(lifecycle, config, settings, logger),
    thresholds: gateThresholds(config),
    maxClockDriftMs: config.QUOTE_MAX_CLOCK_DRIFT_MS,
  };
}

export function gateThresholds(config: StandaloneConfig): GateThresholds {
  const { QUOTE_ZERO_PRICE_SYMBOLS: zeroPriced } = config;
  return {
    ...(zeroPriced === undefined ? {} : { zeroPriced }),
    maxSilenceMs: config.QUOTE_MAX_SILENCE_MS,
    maxSourceAgeMs: config.QUOTE_MAX_SOURCE_AGE_MS,
    maxClockOffsetMs: config.QUOTE_MAX_CLOCK_OFFSET_MS,
  };
}
