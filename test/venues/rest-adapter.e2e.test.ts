// runs: waiting
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { checkAdapter, connectProbe, type AdapterCheckOptions } from '../../src/venues/kit';
import { createTestTopics } from '../support/kafka-topics';
import { startRestVenue } from './rest-venue';
import { offeredFile } from '../releases/records';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { startProgram } from '../torture/program';

const EXAMPLE = ['docs/examples/rest-adapter.mjs'];
/** The example, but it passes on neither an order's type, nor its stop price, nor its time in force. */
const DROPPING_TERMS = [
  '--input-type=module',
  '--eval',
  readFileSync(offeredFile('rest-adapter.mjs'), 'utf8').replace(
    '{ id, symbol, side, type, quantity, limitPrice, stopPrice, timeInForce }',
    '{ id, symbol, side, quantity, limitPrice }',
  ),
];
const TIMEOUT_MS = 240_000;

const lifecycle = new Lifecycle(silentLogger(), 30_000);
afterAll(() => lifecycle.stop(), TIMEOUT_MS);

async function setup(args: readonly string[], through = (url: string) => Promise.resolve(url)) {
  const [topics, database, venue] = await Promise.all([
    createTestTopics(),
    createEmptyDatabase(),
    startRestVenue(),
  ]);
  lifecycle.started('venue, topics and database', async () => {
    await Promise.all([venue.stop(), topics.drop(), database.drop()]);
  });
  const adapter = await startProgram({
    args,
    env: {
      ACME_URL: await through(venue.url),
      DATABASE_URL: database.url,
      KAFKA_BROKERS: topics.brokers.join(','),
      KAFKA_TOPIC_PREFIX: topics.prefix,
    },
    isReady: (output) => output.includes('the adapter is running'),
  });
  lifecycle.started('adapter', () => adapter.kill());
  const options = { kafka: { brokers: topics.brokers, topicPrefix: topics.prefix }, timeoutMs: 15_000 };
  return { adapter, options, statuses: () => venue.exchange.ledger.orders.map(({ status }) => status) };
}

async function faultsOf(options: AdapterCheckOptions): Promise<string[]> {
  const results = [];
  for await (const { fault } of checkAdapter(options)) results.push(fault);
  expect(results).toHaveLength(12);
  return results.filter((fault) => fault !== undefined);
}

/**
 * A gateway that passes new orders on, answers them with these errors in turn, and delivers no events. It answers the first status
 * request of each order with 429.
 */
async function startGateway(venueUrl: string, errors: (readonly [number, string])[]): Promise<string> {
  const asked = new Set<string>();
  const server = createServer((request, response) => {
    const { method = '', url = '' } = request;
    if (url.startsWith('/events')) return;
    if (method === 'GET' && !asked.has(url)) {
      asked.add(url);
      response.writeHead(429).end('Too Many Requests');
      return;
    }
    void request.toArray().then(async (chunks: Buffer[]) => {
      const answer = await fetch(venueUrl + url, {
        method,
        body: method === 'GET' ? null : Buffer.concat(chunks),
      });
      const [status, body] = method === 'POST' ? errors.shift()! : [answer.status, await answer.text()];
      response.writeHead(status).end(body);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  lifecycle.started('gateway', async () => {
    await once(server.close(), 'close');
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test(
  'the example fulfils every duty, and the check leaves no order live',
  async () => {
    const { adapter, options, statuses } = await setup(EXAMPLE);
    expect(await faultsOf(options)).toEqual([]);
    expect(new Set(statuses())).toEqual(new Set(['FILLED', 'CANCELLED']));
    await adapter.stop();
    expect(await adapter.exited).toBe(0);
  },
  TIMEOUT_MS,
);

test(
  'the check finds the terms that an adapter drops',
  async () => {
    const { options, statuses } = await setup(DROPPING_TERMS);
    expect(await faultsOf({ ...options, restingPrice: '1', silenceMs: 2_000 })).toEqual([
      'an ioc limit order did not end; is timeInForce passed on?',
      'a sell stop at 1 was filled at once, at 1.0801; is stopPrice passed on?',
    ]);
    expect(new Set(statuses())).toEqual(new Set(['FILLED', 'CANCELLED']));
  },
  TIMEOUT_MS,
);

test(
  'the example takes no error of a gateway for a rejection, sends no order again, and asks again after a 429',
  async () => {
    const errors = [
      [504, '{"error":"gateway timeout"}'],
      [502, '<h1>Bad Gateway</h1>'],
      [500, '{"code":"REFUSED"}'],
      [408, '{"error":"request timeout"}'],
      [409, '{"error":"duplicate id"}'],
    ] as const;
    const { options, statuses } = await setup(EXAMPLE, (url) => startGateway(url, [...errors]));
    const probe = await connectProbe(options);
    try {
      const orders = errors.map(() => probe.newRestingOrder());
      const awaitAll = async (status: string, attempt: number): Promise<void> => {
        await waitFor(
          `the orders to be ${status}`,
          () => statuses().filter((each) => each === status).length === orders.length,
        );
        await probe.send(
          ...orders.map((order) => ({ ...order, command: 'STATUS_REQUEST' as const, attempt })),
        );
        await waitFor('the answers', () =>
          orders.every((order) =>
            probe.executionsOf(order).some(({ orderStatus }) => orderStatus === status),
          ),
        );
      };
      await probe.send(...orders);
      await awaitAll('LIVE', 1);
      await probe.send(...orders.map((order) => ({ ...order, command: 'CANCEL' as const })));
      await awaitAll('CANCELLED', 2);
      expect(orders.flatMap((order) => probe.executionsOf(order)).map(({ type }) => type)).not.toContain(
        'REJECTED',
      );
      expect(statuses()).toHaveLength(orders.length);
    } finally {
      await probe.stop();
    }
  },
  TIMEOUT_MS,
);

/** A venue with one order. It has busted a trade and entered it again, and answers the second status request when it is told to. */
async function startSlowVenue() {
  const events: object[] = [];
  const delayed: (() => void)[] = [];
  let [id, status, questions] = ['', 'LIVE', 0];
  const add = (event: object, second: number) =>
    events.push({ id, number: events.length + 1, executedAt: `2026-03-14T10:00:0${second}Z`, ...event });
  const server = createServer((request, response) => {
    const { method, url = '' } = request;
    void request.toArray().then((chunks: Buffer[]) => {
      if (method === 'POST') {
        ({ id } = JSON.parse(Buffer.concat(chunks).toString()) as { id: string });
        const fill = { type: 'FILL', quantity: '4', price: '50', cumulativeQuantity: '4' };
        add({ ...fill, executionId: 'T1' }, 0);
        add({ type: 'BUST', executionId: 'T2', refExecutionId: 'T1', cumulativeQuantity: '0' }, 2);
        add({ ...fill, executionId: 'T3' }, 0);
      } else if (method === 'DELETE') {
        status = 'CANCELLED';
        add({ type: status, cumulativeQuantity: '4' }, 5);
      }
      const after = url.split('after=')[1];
      const order = { events, status, filled: '4', at: '2026-03-14T10:00:03Z' };
      const body = JSON.stringify(after === undefined ? order : events.slice(Number(after)));
      if (method === 'GET' && after === undefined && (questions += 1) === 2)
        delayed.push(() => response.end(body));
      else setTimeout(() => response.end(body), 100);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  lifecycle.started('slow venue', async () => {
    await once(server.close(), 'close');
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, delayed };
}

test(
  'the released example books a trade that is entered again, and publishes no status that a cancel has overtaken',
  async () => {
    const { url, delayed } = await startSlowVenue();
    const { options } = await setup([offeredFile('rest-adapter.mjs')], () => Promise.resolve(url));
    const probe = await connectProbe(options);
    try {
      const order = probe.newOrder({ quantity: '10' });
      const published = (type: string) => probe.executionsOf(order).filter((each) => each.type === type);
      await probe.send(order);
      await waitFor('the second fill', () =>
        published('FILL').some(({ executionId }) => executionId === 'T3'),
      );
      await probe.send({ ...order, command: 'STATUS_REQUEST' });
      await waitFor('the question', () => delayed.length > 0);
      await probe.send({ ...order, command: 'CANCEL' });
      await waitFor('the cancel', () => published('CANCELLED').length > 0);
      delayed[0]!();
      await waitFor('the answer', () => published('STATUS').length > 0);
      expect(published('STATUS')).toMatchObject([{ orderStatus: 'CANCELLED', attempt: 1 }]);
    } finally {
      await probe.stop();
    }
  },
  TIMEOUT_MS,
);
