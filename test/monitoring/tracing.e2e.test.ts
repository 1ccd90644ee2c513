import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { importInstruments } from '../../src/db/trading/instruments';
import { orderWorkflowId } from '../../src/domain/order';
import { rootIdsOf } from '../../src/platform/trace-ids';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import type { ServiceProcess } from '../support/service-process';
import { startSpanReceiver, type ReceivedSpan, type SpanReceiver } from './span-receiver';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** The venue of these tests is a foreign adapter: it has no kit, and knows nothing of traces. */

let receiver: SpanReceiver;
let system: TestSystem;
let api: ServiceProcess;
beforeAll(async () => {
  receiver = await startSpanReceiver();
  const env = { ...receiver.env, VENUE_CHECK_INTERVAL_MS: '1000' };
  system = await startSystem({ services: ['order-worker', 'fill-bridge', 'quote-health'], env });
  const headers = join(mkdtempSync(join(tmpdir(), 'tekil-headers-')), 'headers');
  writeFileSync(headers, 'authorization=Bearer%20abc\n');
  api = await system.start('order-api', { OTEL_EXPORTER_OTLP_HEADERS_FILE: headers });
  rmSync(dirname(headers), { recursive: true });
});
afterAll(async () => {
  await receiver.close();
  await system.stop();
});

function traceOf({ accountId }: ApiClient, clientOrderId: string): ReceivedSpan[] {
  const { traceId } = rootIdsOf('default', orderWorkflowId({ accountId, clientOrderId }));
  return receiver.spans.filter((span) => span.traceId === traceId);
}

function awaitSpans(client: ApiClient, id: string, name: string, count = 1): Promise<ReceivedSpan[]> {
  return waitFor(`${count} spans "${name}" of ${id}`, () => {
    const spans = traceOf(client, id).filter((span) => span.name === name);
    return spans.length >= count && spans;
  });
}

async function fill(client: ApiClient, clientOrderId: string, side: 'buy' | 'sell' = 'buy') {
  await system.venue.awaitCommand(clientOrderId, 'NEW_ORDER');
  const { accountId } = client;
  const event = anEvent({
    accountId,
    clientOrderId,
    side,
    executionId: `${accountId}-${clientOrderId}`,
    quantity: '10',
    price: '1.0817',
  });
  await system.venue.report(event);
  const path = `/v1/orders/${encodeURIComponent(clientOrderId)}`;
  await waitFor('the fill', async () => (await client.request('GET', path)).json['status'] === 'FILLED');
  return event;
}

test('an order that is sent five times, and whose fill is reported twice, is one trace that shows the duplicates', async () => {
  const client = await system.client();
  const body = aBody();
  const id = body.clientOrderId;
  for (let count = 0; count < 5; count += 1) await client.submit(body);
  const event = await fill(client, id);
  await system.venue.report(event);

  const [report] = await awaitSpans(client, id, 'duplicate FILL');
  const requests = await awaitSpans(client, id, 'submit order', 5);
  const marks = await awaitSpans(client, id, 'duplicate request', 4);
  const [booking] = await awaitSpans(client, id, 'applyExecutions');
  for (const name of [
    'order',
    'publish NEW_ORDER',
    'wait in executions',
    'deliver reports',
    'ask quote gate',
  ])
    await awaitSpans(client, id, name);
  await waitFor('the parent of every span', () => {
    const trace = traceOf(client, id);
    const orphans = trace.filter((span) => !trace.some(({ spanId }) => spanId === span.parentSpanId));
    return orphans.length === 1 && orphans[0]?.name === 'order';
  });

  expect(requests.map(({ attributes }) => attributes['tekil.outcome'])).toEqual([
    'accepted',
    ...Array<string>(4).fill('replayed'),
  ]);
  expect(marks.map(({ parentSpanId }) => parentSpanId)).toEqual(
    requests.slice(1).map(({ spanId }) => spanId),
  );
  expect(report).toMatchObject({
    service: 'tekil-fill-bridge',
    attributes: { 'tekil.execution': event.executionId },
  });
  expect(traceOf(client, id)).toContainEqual(
    expect.objectContaining({ name: 'commit', parentSpanId: booking?.spanId }),
  );
  const kinds = Object.fromEntries(traceOf(client, id).map(({ name, kind }) => [name, kind]));
  expect(kinds).toMatchObject({
    order: 1,
    applyExecutions: 2,
    'ask quote gate': 3,
    'publish NEW_ORDER': 4,
    'wait in executions': 5,
  });
  expect(receiver.spans).toEqual(traceOf(client, id));
  const ofApi = receiver.requests.find((request) => request.body.includes('tekil-order-api'));
  expect(ofApi?.headers['authorization']).toBe('Bearer abc');
  const sent = JSON.stringify(receiver.requests);
  for (const secret of [client.apiKey, system.database.url, SYMBOL, '1.0817'])
    expect(sent).not.toContain(secret);
});

test('an idle system sends no span, although it checks a resting order', async () => {
  const client = await system.client();
  const body = aBody({ type: 'limit', limitPrice: '0.9' });
  const key = { accountId: client.accountId, clientOrderId: body.clientOrderId };
  await client.submit(body);
  await system.venue.awaitCommand(key.clientOrderId, 'NEW_ORDER');
  await system.venue.report(anAcknowledgement({ ...key, executionId: 'resting' }));
  await awaitSpans(client, key.clientOrderId, 'process reports');
  await awaitSpans(client, key.clientOrderId, 'acceptOrder');

  const fromMs = Date.now();
  const checks = () => system.venue.checks(key.clientOrderId).length;
  const before = checks();
  await waitFor('two checks', () => checks() >= before + 2);
  const untilMs = Date.now();
  // These spans leave after any that their processes have made meanwhile.
  await client.request('POST', `/v1/orders/${key.clientOrderId}/cancel`);
  await system.venue.report(
    anAcknowledgement({ ...key, type: 'CANCELLED', executionId: 'ended', cumulativeQuantity: '0' }),
  );
  await awaitSpans(client, key.clientOrderId, 'cancel order');
  await awaitSpans(client, key.clientOrderId, 'process reports', 2);

  expect(receiver.spans.filter(({ startMs }) => startMs > fromMs && startMs < untilMs)).toEqual([]);
});

test("a request appears in its caller's trace, with a link to the order's", async () => {
  const client = await system.client();
  const body = aBody();
  const caller = 'ab'.repeat(16);
  await fetch(`${system.apiUrl}/v1/orders`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${client.apiKey}`,
      'content-type': 'application/json',
      traceparent: `00-${caller}-${'cd'.repeat(8)}-01`,
    },
    body: JSON.stringify(body),
  });
  await fill(client, body.clientOrderId);

  const [own] = await awaitSpans(client, body.clientOrderId, 'submit order');
  const twin = await waitFor("the caller's span", () =>
    receiver.spans.find(({ traceId }) => traceId === caller),
  );
  expect(twin.links).toMatchObject([{ traceId: own?.traceId, spanId: own?.spanId }]);
});

test('the orders of a group and of a close have their traces', async () => {
  const client = await system.client();
  await importInstruments(system.database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
  const entry = { type: 'market', timeInForce: 'day' };
  const group = await client.request('POST', '/v1/order-groups', {
    groupId: 'g',
    symbol: SYMBOL,
    side: 'buy',
    quantity: '10',
    entry,
    stopLoss: { stopPrice: '0.9' },
  });
  expect(group.json).toMatchObject({ groupId: 'g', status: 'WAITING' });
  await fill(client, 'g:entry:1');
  const stop = await waitFor('the stop', () =>
    system.venue.newOrders().find((order) => order.accountId === client.accountId && order.side === 'sell'),
  );
  const stopKey = { accountId: client.accountId, clientOrderId: stop.clientOrderId, side: 'sell' } as const;
  await system.venue.report(anAcknowledgement({ ...stopKey, executionId: 'stop-new' }));
  await client.request('POST', `/v1/positions/${SYMBOL}/close`, { closeId: 'c' });
  await system.venue.awaitCommand(stop.clientOrderId, 'CANCEL');
  await system.venue.report(
    anAcknowledgement({ ...stopKey, type: 'CANCELLED', executionId: 'stop-end', cumulativeQuantity: '0' }),
  );
  await fill(client, 'close:c:1', 'sell');

  const placers = { 'g:entry:1': 'group', [stop.clientOrderId]: 'group', 'close:c:1': 'close' };
  for (const [id, placer] of Object.entries(placers)) {
    await awaitSpans(client, id, 'publish NEW_ORDER');
    await awaitSpans(client, id, 'wait in executions');
    expect(await awaitSpans(client, id, 'order')).toMatchObject([
      { attributes: { 'tekil.placed_by': placer } },
    ]);
  }
  await awaitSpans(client, 'g:entry:1', 'deliver reports');
  expect(traceOf(client, 'g:entry:1').map(({ attributes }) => attributes['error.type'])).not.toContain(
    'WorkflowNotFoundError',
  );
  expect(await awaitSpans(client, stop.clientOrderId, 'publish CANCEL')).not.toEqual([]);
});

test('orders fill while the collector hangs', async () => {
  receiver.hangs = true;
  const client = await system.client();
  const { length } = receiver.requests;
  const [first, second] = [aBody(), aBody()];
  await client.submit(first);
  await waitFor('a request that hangs', () => receiver.requests.length > length);

  expect((await client.submit(second)).status).toBe(201);
  await fill(client, second.clientOrderId);
  const [ended, exported] = await Promise.all(
    ['ended', 'exported'].map((stage) => api.metric('tekil_trace_spans_total', { stage })),
  );
  expect(ended).toBeGreaterThan(exported!);
});
