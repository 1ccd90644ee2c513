import { z } from 'zod';
import { httpUrls, port, positiveInt, textFile } from './fields';

/** The quote gate, as order-api and order-worker use it. */
export const gateClientSettings = {
  /** The URL of quote-health, or several separated by commas; the next one is tried if one doesn't answer. */
  QUOTE_GATE_URL: httpUrls.default('http://127.0.0.1:8090'),
  /** Time limit for one verdict, including the failover to another instance. */
  QUOTE_GATE_TIMEOUT_MS: positiveInt.default(250),
};

/** quote-health and its feeds. */
export const quoteHealthSettings = {
  /** The address that the quote gate listens on. */
  GATE_HOST: z.string().default('127.0.0.1'),
  /** The port that the quote gate listens on. */
  GATE_PORT: port.default(8090),
  /** The file with the certificate for HTTPS; unset means HTTP. */
  GATE_TLS_CERT_FILE: textFile.optional(),
  /** The file with the private key of this certificate. */
  GATE_TLS_KEY_FILE: textFile.optional(),
  /** The address where quote-health receives the UDP feed, and to which simulated-venue sends it. */
  QUOTE_FEED_HOST: z.string().default('127.0.0.1'),
  /** The port of the UDP feed. */
  QUOTE_FEED_PORT: port.default(9100),
  /** The name of the UDP feed in verdicts, logs and metrics. */
  QUOTE_FEED_NAME: z.string().min(1).default('simulated'),
  /** `full` if every tick contains the whole price, `delta` if it contains only what changed. */
  QUOTE_FEED_KIND: z.enum(['full', 'delta']).default('full'),
  /** The number in a heartbeat: of the `next` message, of the `last` one, or its own (`consumes`). */
  QUOTE_HEARTBEAT_SEQUENCE: z.enum(['next', 'last', 'consumes']).default('next'),
  /** Time without a quote or heartbeat after which quotes are stale. */
  QUOTE_MAX_SILENCE_MS: positiveInt.default(1_000),
  /** Maximum age of a quote by its source time, corrected by the measured clock offset. */
  QUOTE_MAX_SOURCE_AGE_MS: positiveInt.default(2_000),
  /** Clock offset beyond which the gate closes. */
  QUOTE_MAX_CLOCK_OFFSET_MS: positiveInt.default(1_500),
  /** Symbols whose price can be zero, separated by commas; for all others, a bid or ask of zero means that there is none. */
  QUOTE_ZERO_PRICE_SYMBOLS: z
    .string()
    .transform((text) => new Set(text.split(',')))
    .optional(),
  /** Change of the clock offset within five minutes that is logged and counted. */
  QUOTE_MAX_CLOCK_DRIFT_MS: positiveInt.default(100),
  /** The multicast group of the feed; not needed for unicast. */
  QUOTE_FEED_GROUP: z.ipv4().optional(),
  /** The addresses that may send the feed, separated by commas, or `any`; for multicast, only their packets are requested. Required unless the feed arrives on a loopback address. */
  QUOTE_FEED_SENDERS: z
    .string()
    .transform((text) => (text === 'any' ? text : text.split(',')))
    .refine(
      (senders) => senders === 'any' || senders.every((sender) => z.ipv4().safeParse(sender).success),
      'must be IPv4 addresses separated by commas, or any',
    )
    .optional(),
  /** The port of a second line that carries the same messages; unset means that there is only one line. */
  QUOTE_FEED_B_PORT: port.optional(),
  /** The address of the second line; the default is QUOTE_FEED_HOST. */
  QUOTE_FEED_B_HOST: z.string().optional(),
  /** The multicast group of the second line. */
  QUOTE_FEED_B_GROUP: z.ipv4().optional(),
  /** How far one line may lag the other before a missing message counts as lost. */
  QUOTE_GAP_WINDOW_MS: positiveInt.default(20),
  /** The port of the feed's re-request server; unset means that lost messages are not requested again. */
  QUOTE_REREQUEST_PORT: port.min(1).optional(),
  /** The address of the re-request server; the default is QUOTE_FEED_HOST. */
  QUOTE_REREQUEST_HOST: z.string().optional(),
  /** Time limit for one re-request. */
  QUOTE_REREQUEST_TIMEOUT_MS: positiveInt.default(250),
  /** Number of unsuccessful re-requests in a row after which the messages count as lost. */
  QUOTE_REREQUEST_ATTEMPTS: positiveInt.default(3),
  /** `udp` uses the feed that the QUOTE_FEED variables describe, `binance` that of the BINANCE variables, `fix` a FIX session, `alpaca` Alpaca. Unset: `fix` if such a session is described, else `udp`. */
  QUOTE_SOURCE: z.enum(['udp', 'binance', 'fix', 'alpaca']).optional(),
  /** The file with the FIX session for quotes, in the place of `quotes` in FIX_SETTINGS_FILE, see docs/fix.md; its login is that of the FIX variables. */
  QUOTE_FIX_SETTINGS_FILE: textFile.optional(),
  /** The decoder for the messages of the UDP feed: `tekil` or the path of a module, see docs/quote-decoders.md. */
  QUOTE_DECODER: z.string().min(1).default('tekil'),
  /** The Binance stream: `spot-depth`, `futures-depth` or `futures-bookTicker`. */
  BINANCE_STREAM: z.enum(['spot-depth', 'futures-depth', 'futures-bookTicker']).default('spot-depth'),
  /** The Binance symbols, separated by commas, e.g. BTCUSDT,ETHUSDT; required if QUOTE_SOURCE is `binance`. */
  BINANCE_SYMBOLS: z
    .string()
    .regex(
      /^[A-Z0-9][A-Z0-9_]*(,[A-Z0-9][A-Z0-9_]*)*$/,
      'must be symbols separated by commas, e.g. BTCUSDT,ETHUSDT',
    )
    .transform((text) => [...new Set(text.split(','))])
    .pipe(z.array(z.string().max(32)).max(200, 'must be at most 200 symbols'))
    .optional(),
  /** The WebSocket URL; the default is Binance's own. */
  BINANCE_WS_URL: z
    .string()
    .regex(/^wss?:\/\/[^\s?#]*[^\s?#/]$/, 'must start with wss:// and end without a slash')
    .optional(),
  /** The URL for snapshots; the default is Binance's own. */
  BINANCE_REST_URL: z
    .string()
    .regex(/^https?:\/\/[^\s?#]*[^\s?#/]$/, 'must start with https:// and end without a slash')
    .optional(),
};
