// runs: system
import { setTimeout as sleep } from 'node:timers/promises';
import { streamedEvent, type StreamedEvent } from '../../src/contracts/event-stream';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { numberEvents } from '../../src/db/orders/event-stream';
import { EventStreams } from '../../src/http/orders/event-streams';
import { silentLogger } from '../../src/platform/logger';
import { listenForEvents, type EventListener } from './event-listener';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { waitFor } from '../support/wait-for';

let api: HttpApi;
let client: HttpClient;
beforeAll(async () => {
  api = await startHttpApi();
});
beforeEach(async () => {
  client = await api.client();
});
afterAll(async () => {
  await api.stop();
});

const listen = (lastEventId?: string): Promise<EventListener> =>
  listenForEvents(api.port, client.key, lastEventId);

const placeOf = ({ clientOrderId, sequence }: StreamedEvent): string => `${clientOrderId} ${sequence}`;

/** Stores an order with three fills. Their transactions commit after a random time, so they overtake each other. */
async function trade(accountId: string): Promise<void> {
  const order = await anAcceptedOrder(api.pool, { accountId });
  for (let fill = 0; fill < 3; fill += 1) {
    const command = { ...keyOf(order), executions: [anExecutionOf(order, 'FILL')] };
    await bookExecutions(api.pool, command, { beforeCommit: () => sleep(Math.random() * 40) });
  }
}

test('a client that is cut off 100 times receives every event once and in order', async () => {
  const { accountId } = client;
  let isTrading = true;
  const traders = Array.from({ length: 8 }, async () => {
    while (isTrading) await trade(accountId);
  });
  const received: StreamedEvent[] = [];
  let lastId = '0';
  for (let cut = 0; cut < 100; cut += 1) {
    const listener = await listen(lastId);
    await sleep(Math.random() * 60);
    listener.cut();
    received.push(...listener.events);
    lastId = listener.lastId();
  }
  isTrading = false;
  await Promise.all(traders);
  const { rows } = await api.pool.query<{ place: string }>(
    `select client_order_id || ' ' || sequence as place from order_events where account_id = $1`,
    [accountId],
  );
  const last = await listen(lastId);
  await waitFor('the last events', () => received.length + last.events.length >= rows.length);
  last.cut();
  received.push(...last.events);

  expect(received.map(placeOf).toSorted()).toEqual(rows.map(({ place }) => place).toSorted());
  const latest = new Map<string, number>();
  for (const { clientOrderId, sequence } of received) {
    expect(sequence).toBe((latest.get(clientOrderId) ?? 0) + 1);
    latest.set(clientOrderId, sequence);
  }
});

test('an event contains the order and the position after a fill', async () => {
  const listener = await listen();
  const order = await anAcceptedOrder(api.pool, { accountId: client.accountId });
  await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { quantity: '4', price: '1.1' }));
  await waitFor('two events', () => listener.events.length === 2);
  listener.cut();
  const [accepted, filled] = listener.events.map((event) => streamedEvent.parse(event));
  expect(accepted).toMatchObject({ ...keyOf(order), symbol: 'EURUSD', side: 'buy', type: 'ACCEPTED' });
  expect(filled).toMatchObject({
    type: 'FILL',
    detail: {
      quantity: '4',
      order: { status: 'PARTIALLY_FILLED', cumulativeQuantity: '4' },
      position: { quantity: '4', averagePrice: '1.1', realisedProfit: '0' },
    },
  });
});

test('a client receives only new events, and only those of its account, unless it names the last one', async () => {
  const { accountId } = client;
  await anAcceptedOrder(api.pool, { accountId });
  const first = await listen('0');
  await waitFor('the first event', () => first.events.length === 1);
  const fresh = await listen();
  await anAcceptedOrder(api.pool);
  const order = await anAcceptedOrder(api.pool, { accountId });
  await waitFor('the next event', () => first.events.length === 2 && fresh.events.length === 1);
  expect(fresh.events).toMatchObject([keyOf(order)]);
  first.cut();
  fresh.cut();
  for (const id of ['x', '999999999']) {
    const answer = await client.call('GET', '/v1/events', { headers: { 'last-event-id': id } });
    expect(answer.json).toMatchObject({ code: 'INVALID_REQUEST', errors: [{ field: 'Last-Event-ID' }] });
  }
});

test('an operator who is cut off receives the events of all accounts once and in order, or those of one', async () => {
  const { key } = await api.client('ops', 'observer');
  const listenToAll = (lastEventId?: string, query = ''): Promise<EventListener> =>
    listenForEvents(api.port, key, lastEventId, `/v1/operator/events${query}`);
  const first = await listenToAll();
  const orders = [await anAcceptedOrder(api.pool), await anAcceptedOrder(api.pool)] as const;
  await waitFor('the first event', () => first.events.length > 0);
  first.cut();
  const [{ request }] = orders;
  await applyTo(api.pool, orders[0], anExecutionOf(orders[0], 'FILL'));
  const second = await listenToAll(first.lastId());
  const all = (): readonly StreamedEvent[] => [...first.events, ...second.events];
  await waitFor('the other events', () => all().length === 3);
  second.cut();
  expect(all().map(({ type, accountId }) => [type, accountId])).toEqual([
    ...orders.map((order) => ['ACCEPTED', order.request.accountId]),
    ['FILL', request.accountId],
  ]);
  const one = await listenToAll('0', `?accountId=${request.accountId}`);
  await waitFor('the events of one account', () => one.events.length === 2);
  one.cut();
  expect((await client.call('GET', '/v1/operator/events')).json).toMatchObject({ code: 'OPERATOR_ONLY' });
});

test('1,000 clients receive an event, and further ones of the account are refused', async () => {
  const listeners = await Promise.all(Array.from({ length: 1_000 }, () => listen()));
  expect((await client.call('GET', '/v1/events')).json).toMatchObject({ code: 'RATE_LIMITED' });
  const order = await anAcceptedOrder(api.pool, { accountId: client.accountId });
  await waitFor('all clients to receive it', () => listeners.every(({ events }) => events.length === 1));
  for (const { events, cut } of listeners) {
    expect(events[0]).toMatchObject(keyOf(order));
    cut();
  }
});

test('a client that does not read is disconnected and can continue where it was', async () => {
  const debug = jest.fn();
  const logger = Object.assign(silentLogger(), { debug });
  const slowApi = await startHttpApi({
    eventStreams: new EventStreams(api.pool, logger, api.deps.metrics, 500),
  });
  const { key } = await slowApi.client(client.accountId);
  const order = await anAcceptedOrder(api.pool, { accountId: client.accountId });
  const count = 8_000;
  await api.pool.query(
    `insert into order_events (account_id, client_order_id, sequence, type, detail)
     select $1, $2, n, 'TEST', jsonb_build_object('text', repeat('x', 3000)) from generate_series(2, $3::integer) n`,
    [client.accountId, order.request.clientOrderId, count],
  );
  await waitFor('all events to be numbered', async () => {
    await numberEvents(api.pool);
    const { rowCount } = await api.pool.query('select from order_events where number is null limit 1');
    return rowCount === 0;
  });
  const slow = await listenForEvents(slowApi.port, key, '0');
  slow.pause();
  await waitFor('the client to be disconnected', () => debug.mock.calls.length > 0);
  slow.resume();
  await slow.closed;
  expect(slow.events.length).toBeLessThan(count);
  const next = await listenForEvents(slowApi.port, key, slow.lastId());
  await waitFor('the other events', () => slow.events.length + next.events.length >= count);
  next.cut();
  expect([...slow.events, ...next.events].map(({ sequence }) => sequence)).toEqual(
    Array.from({ length: count }, (_, index) => index + 1),
  );
  await slowApi.stop();
});
