// runs: system, waiting
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { createVenueCommandProducer, type VenueCommandProducer } from '../../src/kafka/venue-commands';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { startControlApi, type FeedControls } from '../../src/venues/simulated/control-api';
import { behaviourSettings } from '../../src/venues/simulated/venue-behaviour';
import { send } from '../support/http-api';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { startServedVenue } from './served-venue';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

let topics: TestTopics;
let commands: VenueCommandProducer;
let feedCalls: unknown[][];
let url: string;
let listener: Awaited<ReturnType<TestTopics['listen']>>;
let stops: (() => Promise<void>)[];

beforeAll(async () => {
  topics = await createTestTopics();
  const options = { topicOf: () => topics.names.venueCommands, timeoutMs: 5_000 };
  commands = createVenueCommandProducer(topics.kafka, options, createMetrics());
  const served = await startServedVenue(topics);
  feedCalls = [];
  const control = await startControlApi(
    { host: '127.0.0.1', port: 0 },
    {
      ...served,
      publish: (messages) => topics.publish(messages),
      feed: recordFeedCalls(),
      logger: silentLogger(),
    },
  );
  url = `http://127.0.0.1:${control.port}/v1`;
  listener = await topics.listen(topics.names.executions);
  stops = [listener.stop, control.close, served.stop, () => commands.close()];
});

afterAll(async () => {
  for (const stop of stops) await stop();
  await topics.drop();
});

function recordFeedCalls(): FeedControls {
  const record =
    (name: string) =>
    (...args: unknown[]): true => {
      feedCalls.push([name, ...args]);
      return true;
    };
  return {
    setMode: record('setMode'),
    setPrice: record('setPrice'),
    sendBadTick: record('sendBadTick'),
    skip: record('skip'),
    repeat: record('repeat'),
    newSession: record('newSession'),
    delaySource: record('delaySource'),
  };
}

async function call(method: string, path: string, body?: unknown) {
  const response = await fetch(`${url}${path}`, {
    method,
    ...(body === undefined
      ? {}
      : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

/** The messages with this text, as key and value. */
const awaitMessages = (text: string, count: number) =>
  waitFor(`${count} messages with ${text}`, () => {
    const found = listener.messages.filter(({ value }) => String(value).includes(text));
    return found.length >= count && found.map(({ key, value }) => [String(key), String(value)] as const);
  });
const typesOf = (messages: readonly (readonly [string, string])[]) =>
  messages.map(([, value]) => (JSON.parse(value) as { type: string }).type);

describe('the simulated venue over Kafka', () => {
  test('executes a command once if it is published twice', async () => {
    await call('PUT', '/behaviour', { default: { pieces: 2, acknowledgeAfterMs: 1, fillAfterMs: 1 } });
    await commands.publish(aCommand());
    await commands.publish(aCommand());
    await waitFor('both commands', async () => (await call('GET', '/commands')).body['received'] === 2);
    const published = await awaitMessages('order-1', 3);
    expect(typesOf(published)).toEqual(['NEW', 'FILL', 'FILL']);
    expect(new Set(published.map(([key]) => key))).toEqual(new Set(['order:acme:order-1']));
    expect((await call('GET', '/commands?accountId=acme&clientOrderId=order-1')).body).toMatchObject({
      received: 2,
      duplicates: 1,
      commands: [{ duplicate: false }, { duplicate: true }],
    });
    expect((await call('GET', '/commands?accountId=nobody')).body['commands']).toEqual([]);
  });

  test('skips invalid messages', async () => {
    const producer = createAcknowledgedProducer(topics.kafka, 5_000);
    await producer.send(topics.names.venueCommands, [
      { key: 'x', value: 'no JSON' },
      { key: 'x', value: null },
      { key: 'x', value: JSON.stringify({ ...aCommand(), quantity: 1 }) },
    ]);
    await producer.close();
    await commands.publish(aCommand({ clientOrderId: 'valid' }));
    await awaitMessages('valid', 2);
    expect((await call('GET', '/commands')).body['received']).toBe(3);
  });

  test('works an order after a restart although it has never acknowledged it', async () => {
    const own = await createTestTopics(1);
    const served = await startServedVenue(own);
    const options = { topicOf: () => own.names.venueCommands, timeoutMs: 5_000 };
    const producer = createVenueCommandProducer(own.kafka, options, createMetrics());
    stops.push(
      served.stop,
      () => producer.close(),
      () => own.drop(),
    );
    served.venue.behaviours = behaviourSettings.parse({
      default: { order: 'rest', acknowledge: false, acknowledgeAfterMs: 0 },
    });
    const order = aCommand({ sendBy: new Date(Date.now() + 3_000).toISOString() });
    await producer.publish(order);
    await waitFor('the order', () => served.orderOf(order));
    // Before that, the adapter would send an unknown order again.
    await waitFor('the end of its sendBy', () => Date.now() > Date.parse(order.sendBy));

    await served.restart();

    const [first] = await own.read(own.names.executions, 1);
    expect(JSON.parse(String(first?.value))).toMatchObject({ type: 'NEW' });
    await waitFor('its fill', () => served.orderOf(order)?.status === 'FILLED');
  });
});

describe('the control API', () => {
  test('returns the behaviour with defaults filled in', async () => {
    const put = await call('PUT', '/behaviour', { symbols: { EURUSD: { order: 'rest' } } });
    expect(put.status).toBe(200);
    expect(put.body).toMatchObject({
      default: { order: 'fill', copies: 1 },
      symbols: { EURUSD: { order: 'rest', acknowledge: true } },
    });
    expect((await call('GET', '/behaviour')).body).toEqual(put.body);
  });

  test('rejects an invalid behaviour and names the fields', async () => {
    expect(
      await call('PUT', '/behaviour', { default: { copies: 0, price: 'ask', mood: 'bad' } }),
    ).toMatchObject({
      status: 400,
      body: {
        errors: [
          { field: 'default.copies' },
          { field: 'default.price', message: 'must be "limit" or a decimal number as a string' },
          { field: 'default' },
        ],
      },
    });
  });

  test('publishes any message, valid or not, the requested number of times', async () => {
    const execution = { accountId: 'acme', clientOrderId: 'raw', quantity: 1 };
    expect(await call('POST', '/executions', { execution, times: 3 })).toEqual({
      status: 202,
      body: { published: 3 },
    });
    await call('POST', '/executions', { value: 'no JSON', key: 'anything' });
    const copy = ['order:acme:raw', JSON.stringify(execution)];
    expect(await awaitMessages('raw', 3)).toEqual([copy, copy, copy]);
    expect(await awaitMessages('no JSON', 1)).toEqual([['anything', 'no JSON']]);
  });

  test('refuses requests from web pages', async () => {
    const { port } = new URL(url);
    const statusOf = async (headers: Readonly<Record<string, string>>): Promise<number> =>
      (await send(Number(port), 'GET', '/v1/behaviour', { headers })).status;
    expect(await statusOf({})).toBe(200);
    expect(await statusOf({ host: 'simulated-venue:8070' })).toBe(200);
    expect(await statusOf({ origin: 'http://127.0.0.1:3000' })).toBe(403);
    expect(await statusOf({ host: `rebound.example:${port}` })).toBe(403);
  });

  test('controls the feed', async () => {
    for (const name of ['silence', 'heartbeats', 'resume', 'repeat', 'new-session']) {
      expect((await call('POST', `/feed/${name}`)).status).toBe(200);
    }
    await call('POST', '/feed/skip', { count: 7 });
    await call('POST', '/feed/skip');
    await call('POST', '/feed/delay', { delayMs: 3_000 });
    expect(feedCalls).toEqual([
      ['setMode', 'silent'],
      ['setMode', 'heartbeats'],
      ['setMode', 'ticks'],
      ['repeat'],
      ['newSession'],
      ['skip', 7],
      ['skip', 1],
      ['delaySource', 3_000],
    ]);
  });

  test('answers malformed bodies with 400 and unknown paths with 404', async () => {
    const broken = await fetch(`${url}/behaviour`, {
      method: 'PUT',
      body: '{',
      headers: { 'content-type': 'application/json' },
    });
    expect(broken.status).toBe(400);
    expect((await call('PUT', '/behaviour')).status).toBe(400);
    expect((await call('POST', '/feed/dance')).status).toBe(404);
  });
});
