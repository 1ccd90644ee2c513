import { z } from 'zod';
import { MAIN_VENUE, VENUE_NAME } from '../domain/venue';
import { port, positiveInt, postgresUrl, secretFile, textFile } from './fields';

const NAMES_MESSAGE =
  'must be different names separated by commas, each of up to 32 lower-case letters, digits or hyphens, starting with a letter';

const MAX_CHECKS_PER_MINUTE = 6_000;
const CHECKS_MESSAGE = `must be pairs such as main=60, separated by commas, with each venue once and 0 to ${MAX_CHECKS_PER_MINUTE} checks a minute`;

/** The venues of the installation. */
export const venueSettings = {
  /** The venues besides `main`, separated by commas, e.g. b,c; see docs/venues.md. Run `tekil bootstrap` after a change. */
  VENUES: z
    .string()
    .transform((text) => text.split(',').map((name) => name.trim()))
    .refine(
      (names) => names.every((name, index) => VENUE_NAME.test(name) && names.indexOf(name) === index),
      NAMES_MESSAGE,
    )
    .refine((names) => !names.includes(MAIN_VENUE), 'must not contain main, which always exists')
    .refine(
      (names) => !names.includes('none'),
      'must not contain none, which the command line reads as no venue',
    )
    .optional(),
  /** The readiness addresses of the venues' adapters, e.g. main=http://fix-adapter:9464/readyz,b=http://…; a venue without one counts as up. */
  VENUE_HEALTH_URLS: z
    .string()
    .transform((text) =>
      text.split(',').map((pair) => {
        const [, venue = '', url = ''] = /^([^=]+)=(https?:\/\/[^/@\s]+(?:\/\S*)?)$/.exec(pair.trim()) ?? [];
        return { venue, url };
      }),
    )
    .refine((pairs) => pairs.every(({ url }) => URL.canParse(url)), {
      error:
        'must be pairs such as main=http://fix-adapter:9464/readyz, separated by commas and without a login',
      abort: true,
    })
    .optional(),
  /** Checks of open orders a minute, e.g. main=60,b=10. A venue that isn't named gets 30, and 0 turns them off; see docs/order-checks.md. */
  VENUE_CHECKS: z
    .string()
    .transform((text) =>
      text.split(',').map((pair) => {
        const [, venue = '', rate] = /^([^=\s]+)\s*=\s*(\d+)$/.exec(pair.trim()) ?? [];
        return { venue, perMinute: Number(rate) };
      }),
    )
    .refine(
      (rates) =>
        rates.every(({ perMinute }) => perMinute <= MAX_CHECKS_PER_MINUTE) &&
        new Set(rates.map(({ venue }) => venue)).size === rates.length,
      { error: CHECKS_MESSAGE, abort: true },
    )
    .optional(),
  /** Minimum time between two checks of one order; the waits after a difference are multiples of it. */
  VENUE_CHECK_INTERVAL_MS: positiveInt
    .refine((ms) => ms >= 1_000 && ms <= 3_600_000, 'must be from 1000 to 3600000')
    .default(30_000),
};

/** All venue adapters of Tekil. */
export const venueAdapterSettings = {
  /** The database in which the venue adapter keeps its journal, in a schema of its own; the default is DATABASE_URL. */
  VENUE_DATABASE_URL: postgresUrl.optional(),
  /** The file with VENUE_DATABASE_URL, in its place; it is read at the start. */
  VENUE_DATABASE_URL_FILE: secretFile,
  /** The file with the password for VENUE_DATABASE_URL, which then has none; it is read for each new connection. */
  VENUE_DATABASE_PASSWORD_FILE: secretFile,
  /** Time for which ended orders stay in the journal. Unset: 90 days, or unlimited in a journal that 0.3.0 or earlier has created. */
  VENUE_KEEP_ENDED_ORDERS_MS: positiveInt.optional(),
};

/** fix-adapter, which connects a venue that speaks FIX. */
export const fixAdapterSettings = {
  /** The file with the address, the names and the dialect of the FIX session, see docs/fix-reference.md. */
  FIX_SETTINGS_FILE: textFile.optional(),
  /** The user name in the logon, if the venue wants one. */
  FIX_USERNAME: z.string().min(1).optional(),
  /** The password in the logon; it is never stored or logged. */
  FIX_PASSWORD: z.string().min(1).optional(),
  /** The file with FIX_PASSWORD, in its place; it is read at the start. */
  FIX_PASSWORD_FILE: secretFile,
  /** The file with the certificate of the authority that signed the venue's; the default are the public ones. */
  FIX_TLS_CA_FILE: textFile.optional(),
  /** The file with the client certificate, if the venue requires one. */
  FIX_TLS_CERT_FILE: textFile.optional(),
  /** The file with the private key of the client certificate. */
  FIX_TLS_KEY_FILE: textFile.optional(),
  /** The `source` of the executions that fix-adapter reports. */
  FIX_SOURCE: z.string().min(1).default('FIX'),
  /** The consumer group in which fix-adapter reads venue commands, after KAFKA_TOPIC_PREFIX; it also names the schema of its journal. */
  FIX_GROUP_ID: z.string().min(1).default('fix-adapter'),
  /** The folder with the FIX engine, which `tekil fix install` prints. Unset, a process finds that folder, or builds it at its start. */
  FIX_ENGINE_FOLDER: z.string().min(1).optional(),
  /** The Java that runs the FIX engine, version 25 or later. */
  FIX_JAVA: z.string().min(1).default('java'),
};

/** alpaca-adapter and its quotes. `readAlpacaSettings` checks them where they are used. */
export const alpacaSettings = {
  /** The id of the API key of a paper account at Alpaca, see docs/alpaca.md. */
  ALPACA_KEY_ID: z.string().optional(),
  /** The file with ALPACA_KEY_ID, in its place; it is read at the start. */
  ALPACA_KEY_ID_FILE: secretFile,
  /** Its secret; it is never stored or logged. */
  ALPACA_SECRET_KEY: z.string().optional(),
  /** The file with ALPACA_SECRET_KEY, in its place; it is read at the start. */
  ALPACA_SECRET_KEY_FILE: secretFile,
  /** The account of Tekil's that trades at Alpaca; the orders of others are rejected. */
  ALPACA_ACCOUNT: z.string().default('demo'),
  /** The shares and coins that get quotes, separated by commas. */
  ALPACA_SYMBOLS: z.string().default('SPY,AAPL,BTC/USD'),
  /** Time after its `sendBy` at which an order that Alpaca doesn't know counts as expired. */
  ALPACA_MAX_ENTRY_DELAY_MS: z.string().default('60000'),
  /** A loopback address that stands in for Alpaca's paper address; the live address is refused. */
  ALPACA_URL: z.string().optional(),
  /** A loopback address that stands in for Alpaca's address for quotes. */
  ALPACA_DATA_URL: z.string().optional(),
};

/** simulated-venue, with its quote feed. */
export const simulatedVenueSettings = {
  /** The consumer group in which the simulated venue reads venue commands, after KAFKA_TOPIC_PREFIX. */
  VENUE_GROUP_ID: z.string().min(1).default('simulated-venue'),
  /** The `source` of the executions that it reports. */
  VENUE_SOURCE: z.string().min(1).default('SIM'),
  /** Its commission for each unit of quantity, e.g. 0.005 USD; unset means that it reports no fees. */
  VENUE_COMMISSION: z
    .string()
    .regex(/^\d{1,9}(\.\d{1,18})? [A-Z0-9]{2,10}$/, 'must be an amount and a currency, such as 0.005 USD')
    .transform((text) => {
      const [rate = '', currency = ''] = text.split(' ');
      return { rate, currency };
    })
    .optional(),
  /** The address that its control API listens on; the control API has no authentication. */
  VENUE_CONTROL_HOST: z.string().default('127.0.0.1'),
  /** The port that its control API listens on. */
  VENUE_CONTROL_PORT: port.default(8070),
  /** The symbols of the simulated quote feed and their first prices. */
  SIMULATED_FEED_PRICES: z
    .string()
    .regex(
      /^[A-Z0-9][A-Z0-9._/-]*=\d+(\.\d+)?(,[A-Z0-9][A-Z0-9._/-]*=\d+(\.\d+)?)*$/,
      'must be SYMBOL=price pairs separated by commas',
    )
    .default('EURUSD=1.0845,GBPUSD=1.2710,USDJPY=149.50')
    .transform((text) => new Map(text.split(',').map((pair) => pair.split('=') as [string, string])))
    .transform((pairs): Readonly<Record<string, number>> =>
      Object.fromEntries([...pairs].map(([symbol, price]) => [symbol, Number(price)] as const)),
    ),
  /** Tick sizes of simulated symbols, e.g. ES=0.25. By default, they follow from the first price. */
  SIMULATED_FEED_TICK_SIZES: z
    .string()
    .transform((text) => text.split(','))
    .refine(
      (pairs) => pairs.every((pair) => /^[A-Z0-9][A-Z0-9._/-]*=(?=.*[1-9])\d{1,9}(\.\d{1,12})?$/.test(pair)),
      'must be SYMBOL=size pairs separated by commas, with sizes above zero',
    )
    .transform((pairs) => Object.fromEntries(pairs.map((pair) => pair.split('=') as [string, string])))
    .optional(),
  /** Time between two price changes. */
  SIMULATED_FEED_TICK_INTERVAL_MS: positiveInt.default(100),
  /** Replays a recorded day for one symbol, e.g. EURUSD=day.zip with rows of "millisecond of the day,bid,ask". */
  SIMULATED_FEED_RECORDING: z
    .string()
    .regex(/^[A-Z0-9][A-Z0-9._/-]*=.+$/, 'must be SYMBOL=path of a zip archive')
    .transform((text) => {
      const equals = text.indexOf('=');
      return { symbol: text.slice(0, equals), path: text.slice(equals + 1) };
    })
    .optional(),
  /** The speed of the recording: 1 is the original speed, 60 plays an hour in a minute. */
  SIMULATED_FEED_SPEED: z.coerce.number().positive().default(1),
};
