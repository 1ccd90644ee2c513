import { z } from 'zod';
import { onOff, port, positiveInt, textFile } from './fields';

/** The HTTP API of order-api. */
export const apiSettings = {
  /** The address that the API listens on. */
  API_HOST: z.string().default('127.0.0.1'),
  /** The port that the API listens on; 0 picks a free port. */
  API_PORT: port.default(8080),
  /** The file with the certificate for HTTPS, including intermediate ones; unset means HTTP, for use behind a proxy. */
  API_TLS_CERT_FILE: textFile.optional(),
  /** The file with the private key of this certificate. */
  API_TLS_KEY_FILE: textFile.optional(),
  /** Maximum size of a request body. */
  API_BODY_LIMIT_BYTES: positiveInt.default(16_384),
  /** Maximum size of a request body with several orders. */
  API_BATCH_BODY_LIMIT_BYTES: positiveInt.default(131_072),
  /** Addresses or networks of proxies in front of the API, separated by commas; their X-Forwarded-For is believed. */
  API_TRUSTED_PROXIES: z
    .string()
    .regex(/^([0-9a-fA-F.:/]+(,[0-9a-fA-F.:/]+)*)?$/, 'must be addresses or networks separated by commas')
    .default('')
    .transform((text) => (text === '' ? [] : text.split(','))),
  /** Maximum number of requests with one API key within a second; others get 429 RATE_LIMITED. */
  API_KEY_REQUESTS_PER_SECOND: positiveInt.default(100),
  /** The same for one account with all its keys; `tekil api-key limit` sets another limit for an account. */
  API_ACCOUNT_REQUESTS_PER_SECOND: positiveInt.default(200),
  /** Maximum number of requests of one account that are answered at the same time. */
  API_ACCOUNT_CONCURRENT_REQUESTS: positiveInt.default(64),
  /** Maximum number of requests with unknown API keys from one address within a second. */
  API_UNKNOWN_KEYS_PER_SECOND: positiveInt.default(10),
  /** Time after which the API answers 202 although the order isn't accepted or refused yet. */
  API_ANSWER_DEADLINE_MS: positiveInt.default(5_000),
  /** Maximum number of new orders that one process starts before they are answered; others get 503 OVERLOADED. */
  API_MAX_ORDERS_IN_PROGRESS: positiveInt.default(16),
  /** Maximum number of new orders that wait while fills are booked late, in the whole installation; give all processes the same. */
  API_MAX_ORDERS_WHILE_BEHIND: positiveInt.default(100),
  /** `on` runs an order worker inside order-api, which makes answers faster; `off` leaves all work to order-worker. */
  ORDER_API_WORKER: onOff.default(true),
};
