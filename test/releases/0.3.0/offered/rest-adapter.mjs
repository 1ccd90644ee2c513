import { setTimeout as sleep } from 'node:timers/promises';
import { startVenueAdapter } from 'tekil/venue-adapter';

async function call(method, path, body) {
  const response = await fetch(process.env.ACME_URL + path, {
    method,
    body: JSON.stringify(body),
    headers: { 'content-type': 'application/json' },
    signal: AbortSignal.timeout(30_000),
  });
  return { status: response.status, body: await response.json() };
}

const REJECTIONS = { NEW_ORDER: 'REJECTED', CANCEL: 'CANCEL_REJECTED', REPLACE: 'REPLACE_REJECTED' };

/** Called once for each command, and never after its `sendBy`. */
async function send({ command, id, orderId, symbol, side, quantity, limitPrice }, report) {
  if (command === 'STATUS_REQUEST') {
    const { status, body } = await call('GET', `/orders/${orderId}`);
    return report([{ id, type: 'STATUS', orderStatus: status === 404 ? 'UNKNOWN' : body.status }]);
  }
  const [method, path] = {
    NEW_ORDER: ['POST', '/orders'],
    REPLACE: ['PATCH', `/orders/${orderId}`],
    CANCEL: ['DELETE', `/orders/${orderId}`],
  }[command];
  const { status, body } = await call(method, path, { id, symbol, side, quantity, limitPrice });
  if (status >= 400) await report([{ id, type: REJECTIONS[command], reason: body.error }]);
}

const adapter = await startVenueAdapter({
  source: 'ACME',
  groupId: 'acme-adapter',
  databaseUrl: process.env.DATABASE_URL,
  kafka: { brokers: process.env.KAFKA_BROKERS.split(',') },
  send,
});

// Everything that happens at the venue, from where the last run has stopped.
let position = adapter.position ?? '0';
for (;;) {
  try {
    const { body: events } = await call('GET', `/events?after=${position}`);
    position = events.at(-1)?.number ?? position;
    await adapter.report(events, position);
  } catch (error) {
    console.error(error);
    await sleep(1_000);
  }
}
