import type { Config } from '../config/config';
import type { Pool } from '../db/pool';
import type { DeadlineRules } from '../domain/deadlines';
import { certificateOf, createServer, serveBursts, type Listening } from '../platform/http-server';
import { MAX_EAGER_STARTS } from '../temporal/interfaces';
import { createApp } from './app';
import type { AppDeps, OrderDeps } from './dependencies';
import { EventStreams } from './orders/event-streams';
import { createKeyLookups } from './orders/key-lookups';
import { OrderQueue } from './orders/order-queue';
import { SharedReads } from './orders/shared-reads';
import { RequestLimits } from './request-limits';
import { RequestLine } from './request-line';
import { QuoteStreams } from './trading/quote-streams';

/** Time for a request's database and Temporal calls, in addition to the wait for the answer to an order. */
const REQUEST_DEADLINE_SLACK_MS = 5_000;
/** Maximum time that a new order waits for its turn while the API is overloaded. */
const MAX_TURN_WAIT_MS = 2_500;

/** How orders are sent, as it was configured. */
type OrderSettings = Pick<
  OrderDeps,
  keyof DeadlineRules | 'answerDeadlineMs' | 'orderQueue' | 'keyLookups' | 'reads'
>;

/** The parts that follow from the configuration. */
type Configured =
  | keyof OrderSettings
  | 'requestDeadlineMs'
  | 'bodyLimitBytes'
  | 'batchBodyLimitBytes'
  | 'eventStreams'
  | 'quoteStreams'
  | 'requestLimits'
  | 'requestLine'
  | 'trustedProxies';

export interface ApiServerParts extends Omit<AppDeps, Configured> {
  readonly config: Config;
}

export function requestLimitsOf(config: Config): RequestLimits {
  return new RequestLimits({
    keyRequestsPerSecond: config.API_KEY_REQUESTS_PER_SECOND,
    accountRequestsPerSecond: config.API_ACCOUNT_REQUESTS_PER_SECOND,
    accountConcurrentRequests: config.API_ACCOUNT_CONCURRENT_REQUESTS,
    unknownKeysPerSecond: config.API_UNKNOWN_KEYS_PER_SECOND,
  });
}

function requestDeadlineOf(config: Config): number {
  return config.API_ANSWER_DEADLINE_MS + REQUEST_DEADLINE_SLACK_MS;
}

export function orderSettingsOf(config: Config, pool: Pool): OrderSettings {
  // Like the wait for a connection, but it leaves the request time for its answer.
  const lookupWaitMs = Math.min(config.DATABASE_CONNECT_TIMEOUT_MS, requestDeadlineOf(config) / 2);
  return {
    acceptWindowMs: config.ORDER_ACCEPT_WINDOW_MS,
    sendWindowMs: config.ORDER_SEND_WINDOW_MS,
    answerTimeoutMs: config.VENUE_ANSWER_TIMEOUT_MS,
    tradingDayEnd: config.TRADING_DAY_END,
    tradingDayMarginMs: config.TRADING_DAY_MARGIN_MS,
    keyLookups: createKeyLookups(config.DATABASE_POOL_SIZE, lookupWaitMs),
    orderQueue: new OrderQueue({
      maxOrders: config.API_MAX_ORDERS_IN_PROGRESS,
      maxEagerStarts: config.ORDER_API_WORKER ? MAX_EAGER_STARTS : Infinity,
      acceptWindowMs: config.ORDER_ACCEPT_WINDOW_MS,
      maxWaitMs: MAX_TURN_WAIT_MS,
    }),
    reads: new SharedReads(pool, config.API_MAX_ORDERS_WHILE_BEHIND),
    answerDeadlineMs: config.API_ANSWER_DEADLINE_MS,
  };
}

/** Starts the server of the public API. Closing it ends the event streams and lets the other requests in progress finish. */
export async function startApiServer({
  config,
  ...parts
}: ApiServerParts): Promise<Listening & { readonly deps: AppDeps }> {
  const eventStreams = new EventStreams(parts.pool, parts.logger, parts.metrics);
  const quoteStreams = new QuoteStreams(parts.quotesOf, parts.metrics);
  const deps = {
    ...parts,
    ...orderSettingsOf(config, parts.pool),
    trustedProxies: config.API_TRUSTED_PROXIES,
    requestLimits: requestLimitsOf(config),
    requestLine: new RequestLine(),
    eventStreams,
    quoteStreams,
    requestDeadlineMs: requestDeadlineOf(config),
    bodyLimitBytes: config.API_BODY_LIMIT_BYTES,
    batchBodyLimitBytes: config.API_BATCH_BODY_LIMIT_BYTES,
  };
  const server = createServer(
    { keepAliveTimeout: config.HTTP_KEEP_ALIVE_MS },
    certificateOf(config.API_TLS_CERT_FILE, config.API_TLS_KEY_FILE),
    createApp(deps),
  );
  server.on('connection', () => {
    deps.requestLine.noteConnection();
  });
  const listening = await serveBursts(server, { host: config.API_HOST, port: config.API_PORT });
  return {
    ...listening,
    deps,
    close: async () => {
      await Promise.all([eventStreams.close(), quoteStreams.close()]);
      await listening.close();
    },
  };
}
