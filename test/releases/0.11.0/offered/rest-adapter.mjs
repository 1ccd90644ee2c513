// A complete adapter for ACME, a venue with a REST API. To use it for your venue, change the requests and `reportOf`.
//
//   ACME_URL=… DATABASE_URL=… KAFKA_BROKERS=… node rest-adapter.mjs
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { NotSentError, startVenueAdapter } from 'tekil/venue-adapter';

const REQUEST_TIMEOUT_MS = 20_000;
const RETRY_INTERVAL_MS = 1_000;
const REJECTIONS = { NEW_ORDER: 'REJECTED', CANCEL: 'CANCEL_REJECTED', REPLACE: 'REPLACE_REJECTED' };

const venueUrl = setting('ACME_URL');
const topicPrefix = process.env.KAFKA_TOPIC_PREFIX ?? '';
// Only needed if the source has a topic of its own.
const executionTopic = process.env.ACME_TOPIC;

function setting(name) {
  if (!process.env[name]) throw new Error(`the environment variable ${name} must be set`);
  return process.env[name];
}

/**
 * Returns a success, or the one error that the caller expects, by ACME's own error code. Everything else throws, because its
 * outcome is unknown: a gateway can answer 404 or 504 although the venue has the order. Never retry a request here.
 */
async function call(method, path, { body, expectedError } = {}) {
  const response = await fetch(venueUrl + path, {
    method,
    body: JSON.stringify(body),
    headers: { 'content-type': 'application/json' },
    redirect: 'error',
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  });
  const answer = await response.json();
  const isExpected = response.status < 500 && expectedError !== undefined && answer.code === expectedError;
  if (response.ok || isExpected) return { ok: response.ok, answer };
  throw new Error(`${method} ${path}: ${response.status} ${JSON.stringify(answer)}`);
}

/**
 * Without a connection nothing was sent, so the adapter kit may try the whole command again. Use this only for the request that carries
 * the command, and never inside `call`: if a later request fails, the venue already has the order.
 */
function retryIfUnsent(/** @type {unknown} */ error) {
  throw error.cause?.code === 'ECONNREFUSED' ? new NotSentError('ACME is down', { cause: error }) : error;
}

/** Translates an event. Don't skip or repair a strange one: the adapter kit checks each field and shows faults to an operator. */
function reportOf(event) {
  return {
    id: event.id,
    venueOrderId: event.venueOrderId,
    type: event.type,
    executionId: event.executionId,
    refExecutionId: event.refExecutionId,
    stated: { symbol: event.symbol, side: event.side },
    quantity: event.quantity,
    price: event.price,
    fees: event.fees,
    cumulativeQuantity: event.cumulativeQuantity,
    executedAt: event.executedAt,
    reason: event.reason,
    raw: JSON.stringify(event),
  };
}

/**
 * Returns the order's events, and then its status. ACME keeps `orderId` through a replacement. If your venue enters a new order
 * instead, ask by the id of the last replacement that it has confirmed. After a 429 or any other error, the adapter kit asks again.
 */
async function askAbout({ id, orderId }) {
  const askedAtMs = Date.now();
  const { ok, answer } = await call('GET', `/orders/${orderId}`, { expectedError: 'UNKNOWN_ORDER' });
  if (!ok) return [{ id, type: 'STATUS', orderStatus: 'UNKNOWN', askedAtMs }];
  const { events, status, filled, at } = answer;
  return [
    ...events.map(reportOf),
    { id, type: 'STATUS', orderStatus: status, cumulativeQuantity: filled, executedAt: at },
  ];
}

/** Sends a command. If ACME accepts it, the result arrives as an event. */
async function send(command, report) {
  if (command.command === 'STATUS_REQUEST') return report(await askAbout(command).catch(retryIfUnsent));
  const { id, orderId, symbol, side, type, quantity, limitPrice, stopPrice, timeInForce } = command;
  const [method, path, body] = {
    NEW_ORDER: ['POST', '/orders', { id, symbol, side, type, quantity, limitPrice, stopPrice, timeInForce }],
    REPLACE: ['PATCH', `/orders/${orderId}`, { id, quantity, limitPrice, stopPrice }],
    CANCEL: ['DELETE', `/orders/${orderId}`, { id }],
  }[command.command];
  const { ok, answer } = await call(method, path, { body, expectedError: 'REFUSED' }).catch(retryIfUnsent);
  if (!ok) await report([{ id, type: REJECTIONS[command.command], reason: answer.error }]);
}

const adapter = await startVenueAdapter({
  source: 'ACME',
  groupId: `${topicPrefix}acme-adapter`,
  databaseUrl: setting('DATABASE_URL'),
  kafka: { brokers: setting('KAFKA_BROKERS').split(','), topicPrefix, executionTopic },
  // List only what `send` passes on and the venue supports. The adapter kit rejects all other orders.
  orderTypes: ['market', 'limit', 'stop', 'stop_limit'],
  timesInForce: ['gtc', 'day', 'ioc', 'fok'],
  // Set these only if the venue guarantees them. A wrong `true` can trade an order twice, or lose its trades.
  refusesRepeatedIds: false,
  remembersEndedOrders: false,
  // A charge must be negative.
  reportsFees: true,
  send,
});
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => void adapter.stop().then(() => process.exit()));
}
// Name this address in VENUE_HEALTH_URLS. The alert VenueDown then pages if the adapter is gone or can't work.
if (process.env.ADMIN_PORT) {
  createServer((_, response) => {
    Promise.all(Object.values(adapter.checks).map((check) => check())).then(
      () => response.end('ready'),
      (/** @type {unknown} */ error) => response.writeHead(503).end(String(error)),
    );
  }).listen(Number(process.env.ADMIN_PORT), process.env.ADMIN_HOST ?? '127.0.0.1');
}
console.log('the adapter is running');

// Reads the events from where the last run stopped. ACME holds the request for a while if there are none.
let position = adapter.position ?? '0';
for (;;) {
  try {
    const { answer: events } = await call('GET', `/events?after=${position}`);
    if (events.length === 0) continue;
    const last = events.at(-1).number;
    await adapter.report(events.map(reportOf), last);
    position = last;
  } catch (error) {
    console.error('the events of ACME could not be read:', error);
    await sleep(RETRY_INTERVAL_MS);
  }
}
