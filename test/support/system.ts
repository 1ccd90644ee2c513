import { randomUUID } from 'node:crypto';
import { createApiKey, type ApiKeyOptions } from '../../src/db/operators/api-keys';
import type { ApiKeyScope } from '../../src/domain/api-key-scopes';
import { waivePin } from '../../src/platform/stored-pin';
import { SimulatedFeed } from '../../src/venues/simulated/simulated-feed';
import { serverAddress } from './environment';
import { newKeyFor } from './idempotency-keys';
import { createTestTopics, type TestTopics } from './kafka-topics';
import { freeTestPort } from './ports';
import { startService, type ServiceProcess } from './service-process';
import { createTestDatabase, type TestDatabase } from './test-database';
import { createTestVenue, type TestVenue } from '../venues/test-venue';
import { waitFor } from './wait-for';

export type ServiceName = 'order-api' | 'order-worker' | 'fill-bridge' | 'quote-health' | 'console';

export const SYMBOL = 'EURUSD';

/** Most tests expect the final answer to their first request, also if the machine stalls. Tests of a limit set their own. */
export const PATIENT_LIMITS = {
  API_ANSWER_DEADLINE_MS: '25000',
  API_KEY_REQUESTS_PER_SECOND: '10000',
  API_ACCOUNT_REQUESTS_PER_SECOND: '10000',
  DATABASE_CONNECT_TIMEOUT_MS: '15000',
  KAFKA_PUBLISH_TIMEOUT_MS: '15000',
  ORDER_ACCEPT_WINDOW_MS: '30000',
  QUOTE_GATE_TIMEOUT_MS: '15000',
  QUOTE_MAX_CLOCK_OFFSET_MS: '60000',
  QUOTE_MAX_SILENCE_MS: '60000',
  // A test that holds the price sends one quote, which must last as long as a test may take.
  QUOTE_MAX_SOURCE_AGE_MS: '300000',
  TEMPORAL_RPC_TIMEOUT_MS: '15000',
};

/** An answer of the API. `body` is its exact text. */
export interface ApiAnswer {
  readonly status: number;
  readonly body: string;
  readonly replayed: boolean;
  readonly headers: Headers;
  readonly json: Record<string, unknown>;
}

/** Calls the API with the key of one account. */
export interface ApiClient {
  readonly accountId: string;
  readonly apiKey: string;
  /** A retry has to pass the `key` of the first attempt, see `newKeyFor`. Without it, each call is a new request. */
  request(method: string, path: string, body?: unknown, key?: Record<string, string>): Promise<ApiAnswer>;
  submit(body: Readonly<Record<string, unknown>>): Promise<ApiAnswer>;
}

/** Tekil's processes with their own database, topics, task queue and ports. */
export interface TestSystem {
  readonly env: Readonly<Record<string, string>>;
  readonly database: TestDatabase;
  readonly topics: TestTopics;
  readonly venue: TestVenue;
  readonly feed: SimulatedFeed;
  readonly taskQueue: string;
  readonly apiUrl: string;
  /** Starts one more process and waits until it is ready. `entry` replaces the file that it runs. */
  start(name: ServiceName, env?: Readonly<Record<string, string>>, entry?: string): Promise<ServiceProcess>;
  /** Creates an API key for a new account, or for the given one. */
  client(accountId?: string, scope?: ApiKeyScope, keyOptions?: ApiKeyOptions): Promise<ApiClient>;
  /** Waits until the quote gate is open or closed for SYMBOL. */
  awaitGate(verdict: 'open' | 'closed'): Promise<void>;
  stop(): Promise<void>;
}

export interface SystemOptions {
  readonly services: readonly ServiceName[];
  readonly env?: Readonly<Record<string, string>>;
  /** The first prices of the feed. Default: only SYMBOL. */
  readonly symbols?: Readonly<Record<string, number>>;
  /** Leads the processes to the database another way; the default is the direct one. */
  readonly through?: (databaseUrl: string) => string;
  /** A database that the system drops when it stops; default: a new one. */
  readonly database?: TestDatabase;
}

export async function startSystem(options: SystemOptions): Promise<TestSystem> {
  const [database, topics, apiPort, gatePort, feedPort] = await Promise.all([
    options.database ?? createTestDatabase(),
    createTestTopics(),
    freeTestPort(),
    freeTestPort(),
    freeTestPort('udp'),
  ]);
  if (options.database !== undefined) await waivePin(database.pool);
  const taskQueue = `e2e-${randomUUID()}`;
  const apiUrl = `http://127.0.0.1:${apiPort}`;
  const env = {
    DATABASE_URL: options.through?.(database.url) ?? database.url,
    TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
    TEMPORAL_TASK_QUEUE: taskQueue,
    KAFKA_BROKERS: topics.brokers.join(','),
    KAFKA_TOPIC_PREFIX: topics.prefix,
    KAFKA_EXECUTIONS_GROUP_ID: `${topics.prefix}bridge`,
    KAFKA_PARTITIONS: '3',
    KAFKA_REPLICATION_FACTOR: String(topics.brokers.length),
    API_PORT: String(apiPort),
    ...PATIENT_LIMITS,
    GATE_PORT: String(gatePort),
    QUOTE_GATE_URL: `http://127.0.0.1:${gatePort}`,
    QUOTE_FEED_PORT: String(feedPort),
    ...options.env,
  };
  const feed = new SimulatedFeed({
    host: '127.0.0.1',
    port: feedPort,
    symbols: options.symbols ?? { [SYMBOL]: 1.08 },
    tickIntervalMs: 50,
  });
  feed.start();
  const running: ServiceProcess[] = [];
  const start: TestSystem['start'] = async (name, extra = {}, entry = `dist/src/services/${name}.js`) => {
    const service = await startService(entry, { ...env, ...extra });
    running.push(service);
    return service;
  };
  const connecting = createTestVenue(topics);
  const starts = options.services.map((name) => start(name));
  const stop = async (): Promise<void> => {
    await Promise.allSettled(starts);
    const connected = await connecting.catch(() => undefined);
    await Promise.all([connected?.close(), feed.close(), ...running.map((service) => service.stop())]);
    await Promise.all([topics.drop(), database.drop()]);
  };
  try {
    await Promise.all([connecting, ...starts]);
    if (options.services.includes('quote-health')) await awaitGate(env.QUOTE_GATE_URL, 'open');
  } catch (error) {
    // Otherwise they would slow down the following test files.
    await stop();
    throw error;
  }
  return {
    env,
    database,
    topics,
    venue: await connecting,
    feed,
    taskQueue,
    apiUrl,
    start,
    client: (...key) => createClient(database, apiUrl, ...key),
    awaitGate: (verdict) => awaitGate(env.QUOTE_GATE_URL, verdict),
    stop,
  };
}

async function awaitGate(gateUrl: string, verdict: 'open' | 'closed'): Promise<void> {
  await waitFor(`the gate to be ${verdict}`, async () => {
    const response = await fetch(`${gateUrl}/v1/gate/${SYMBOL}`);
    return ((await response.json()) as { verdict: string }).verdict === verdict;
  });
}

async function createClient(
  database: TestDatabase,
  apiUrl: string,
  given?: string,
  scope?: ApiKeyScope,
  keyOptions?: ApiKeyOptions,
): Promise<ApiClient> {
  const accountId = given ?? `acc-${randomUUID().slice(0, 8)}`;
  const { key: apiKey } = await createApiKey(database.pool, accountId, scope, keyOptions);
  const request: ApiClient['request'] = async (method, path, body, key = newKeyFor(method, path)) => {
    const response = await fetch(`${apiUrl}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${apiKey}`,
        'content-type': 'application/json',
        ...key,
      },
      ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
      signal: AbortSignal.timeout(30_000),
    });
    const text = await response.text();
    return {
      status: response.status,
      body: text,
      replayed: response.headers.get('idempotency-replayed') === 'true',
      headers: response.headers,
      json: JSON.parse(text) as Record<string, unknown>,
    };
  };
  return { accountId, apiKey, request, submit: (body) => request('POST', '/v1/orders', body) };
}

/** A valid order with a new client order id. */
export function aBody(
  change: Readonly<Record<string, unknown>> = {},
): Record<string, unknown> & { clientOrderId: string } {
  return {
    clientOrderId: randomUUID(),
    symbol: SYMBOL,
    side: 'buy',
    quantity: '10',
    type: 'market',
    timeInForce: 'day',
    ...change,
  };
}
