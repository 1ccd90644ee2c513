import { randomUUID } from 'node:crypto';
import { createServer, request as httpRequest, type IncomingHttpHeaders } from 'node:http';
import pino from 'pino';
import { createApiKey, type ApiKeyOptions } from '../../src/db/operators/api-keys';
import type { ApiKeyScope } from '../../src/domain/api-key-scopes';
import { DuplicateLog } from '../../src/db/orders/duplicates';
import type { Pool } from '../../src/db/pool';
import { createApp } from '../../src/http/app';
import type { AppDeps } from '../../src/http/dependencies';
import { EventStreams } from '../../src/http/orders/event-streams';
import { createKeyLookups } from '../../src/http/orders/key-lookups';
import { OrderQueue } from '../../src/http/orders/order-queue';
import { RequestLine } from '../../src/http/request-line';
import { SharedReads } from '../../src/http/orders/shared-reads';
import { CloseQueue } from '../../src/http/positions/close-queue';
import { RequestLimits, type RequestLimitRules } from '../../src/http/request-limits';
import { QuoteStreams } from '../../src/http/trading/quote-streams';
import { readPayload } from '../../src/kafka/parse-execution';
import { serve } from '../../src/platform/http-server';
import { createMetrics } from '../../src/platform/metrics';
import { readJournalTimes, readVenueMessages } from '../../src/venues/kit/stored-messages';
import { expectDocumented } from './documented-answer';
import { FakeOrderWorkflows } from './fake-order-workflows';
import { newKeyFor } from './idempotency-keys';
import { DEADLINE_RULES } from './orders';
import { aVerdict } from './quote-source';
import { connectAsService } from '../database/service-role';
import { createTestDatabase, type TestDatabase } from './test-database';

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  /** The parsed body, or an empty object if there is no body. */
  readonly json: Readonly<Record<string, unknown>>;
}

export interface CallOptions {
  /** A list is sent as several lines. */
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly body?: string | Buffer;
}

/** Calls the API with the key of one account. */
export interface HttpClient {
  readonly accountId: string;
  readonly key: string;
  /** Sends any request and checks the answer against the OpenAPI document. */
  call(method: string, path: string, options?: CallOptions): Promise<HttpAnswer>;
  get(path: string): Promise<HttpAnswer>;
  submit(body: unknown, headers?: Readonly<Record<string, string>>): Promise<HttpAnswer>;
}

/** Limits that no test reaches by accident. */
export const GENEROUS_LIMITS: RequestLimitRules = {
  keyRequestsPerSecond: 100_000,
  accountRequestsPerSecond: 100_000,
  accountConcurrentRequests: 1_000,
  unknownKeysPerSecond: 100_000,
};

/** The API with a real database and a fake Temporal. */
export interface HttpApi {
  /** Connects as the owner of the tables. The API itself has only the rights of the processes. */
  readonly pool: Pool;
  readonly workflows: FakeOrderWorkflows;
  readonly deps: AppDeps;
  readonly port: number;
  /** The parsed log lines. */
  readonly log: readonly Readonly<Record<string, unknown>>[];
  client(accountId?: string, scope?: ApiKeyScope, keyOptions?: ApiKeyOptions): Promise<HttpClient>;
  stop(): Promise<void>;
}

/** @param given a database that the API drops when it stops; default: a new one */
export async function startHttpApi(change: Partial<AppDeps> = {}, given?: TestDatabase): Promise<HttpApi> {
  const database = given ?? (await createTestDatabase());
  const [pool, cancelPool] = [await connectAsService(database), await connectAsService(database)];
  const workflows = new FakeOrderWorkflows(pool);
  const log: Record<string, unknown>[] = [];
  const logger = pino(
    { level: 'debug' },
    { write: (line) => void log.push(JSON.parse(line) as Record<string, unknown>) },
  );
  const metrics = change.metrics ?? createMetrics();
  const deps: AppDeps = {
    pool,
    workflows,
    answers: workflows.answers,
    books: { state: 'complete' },
    requestLine: new RequestLine(),
    keyLookups: createKeyLookups(pool.options.max, 60_000),
    orderQueue: new OrderQueue({
      maxOrders: 100,
      acceptWindowMs: DEADLINE_RULES.acceptWindowMs,
      // Longer than the pause that slow answers give each account.
      maxWaitMs: 25_000,
    }),
    reads: new SharedReads(pool, 100),
    duplicates: new DuplicateLog(pool, logger),
    executions: { deliver: () => Promise.resolve('order') },
    cancelPool,
    publishCancels: () => Promise.resolve(),
    askGate: (symbol) => Promise.resolve(aVerdict(symbol)),
    maxOpenGroups: 100,
    publicationWaitMs: 0,
    areGroupsBehind: () => Promise.resolve(false),
    closeQueue: new CloseQueue({ pool, maxWaitMs: 25_000, checkTemporal: () => Promise.resolve() }),
    wakeGroup: () => Promise.resolve(),
    findRuns: () => Promise.resolve([]),
    readVenueMessages: (key) => readVenueMessages(pool, key),
    readJournalTimes: (key) => readJournalTimes(pool, key),
    traceIdOf: () => 'ab'.repeat(16),
    checkSystem: () => Promise.resolve([]),
    readFixSessions: () => Promise.resolve([]),
    readQuotes: () => Promise.resolve({ feeds: [], symbols: [], matching: 0, next: null }),
    quotesOf: () => Promise.resolve(new Map()),
    readPayload,
    keyPool: pool,
    requestLimits: new RequestLimits(GENEROUS_LIMITS),
    eventStreams: new EventStreams(pool, logger, metrics),
    quoteStreams: new QuoteStreams((symbols) => deps.quotesOf(symbols), metrics),
    trustedProxies: [],
    metrics,
    logger,
    ...DEADLINE_RULES,
    // Patient, so that a stall of the machine changes no answer. Tests of a limit set their own.
    answerDeadlineMs: 25_000,
    requestDeadlineMs: 30_000,
    bodyLimitBytes: 4_096,
    batchBodyLimitBytes: 65_536,
    ...change,
  };
  // As in production. With the default of 5 s, a test that blocks its process finds its connection closed as it uses it again.
  const server = createServer({ keepAliveTimeout: 65_000 }, createApp(deps));
  const listening = await serve(server, { host: '127.0.0.1', port: 0 });
  return {
    pool: database.pool,
    workflows,
    deps,
    port: listening.port,
    log,
    client: (...key) => createClient(database.pool, listening.port, ...key),
    stop: async () => {
      await deps.duplicates.close();
      await Promise.all([deps.eventStreams.close(), deps.quoteStreams.close()]);
      await listening.close();
      await Promise.all([pool.end(), cancelPool.end()]);
      await database.drop();
    },
  };
}

async function createClient(
  pool: Pool,
  port: number,
  given?: string,
  scope?: ApiKeyScope,
  keyOptions?: ApiKeyOptions,
): Promise<HttpClient> {
  const accountId = given ?? `acc-${randomUUID().slice(0, 8)}`;
  const { key } = await createApiKey(pool, accountId, scope, keyOptions);
  const call: HttpClient['call'] = async (method, path, options = {}) => {
    const headers = { authorization: `Bearer ${key}`, ...options.headers };
    const answer = await send(port, method, path, { ...options, headers });
    expectDocumented(method, path, answer);
    return answer;
  };
  return {
    accountId,
    key,
    call,
    get: (path) => call('GET', path),
    submit: (body, headers) =>
      call('POST', '/v1/orders', {
        headers: { 'content-type': 'application/json', ...headers },
        body: typeof body === 'string' ? body : JSON.stringify(body),
      }),
  };
}

/** Sends exactly this path and these headers, and a new idempotency key where one is required. `fetch` would normalise them. */
export function send(
  port: number,
  method: string,
  path: string,
  { headers: given, body }: CallOptions = {},
): Promise<HttpAnswer> {
  const headers = { ...newKeyFor(method, path), ...given };
  return new Promise((resolve, reject) => {
    const request = httpRequest({ host: '127.0.0.1', port, method, path, headers }, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString('utf8');
        resolve({
          status: response.statusCode ?? 0,
          headers: response.headers,
          body: text,
          json:
            text === '' || response.headers['content-type']?.startsWith('text/') === true
              ? {}
              : (JSON.parse(text) as Record<string, unknown>),
        });
      });
    });
    request.setTimeout(60_000, () =>
      request.destroy(new Error(`${method} ${path} was not answered in time`)),
    );
    request.on('error', reject);
    request.end(body);
  });
}

/** A valid body of `POST /v1/orders` with a client order id of its own. */
export function anOrder(change: Readonly<Record<string, unknown>> = {}): Record<string, unknown> & {
  readonly clientOrderId: string;
} {
  return {
    clientOrderId: randomUUID(),
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '10',
    type: 'limit',
    limitPrice: '1.0845',
    timeInForce: 'day',
    ...change,
  };
}
