import { connect, type Socket } from 'node:net';
import type { AppDeps } from '../../src/http/dependencies';
import { RequestLimits } from '../../src/http/request-limits';
import { RequestLine } from '../../src/http/request-line';
import { GENEROUS_LIMITS, startHttpApi, type HttpApi } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const STREAMS = [
  '/v1/events',
  '/v1/margin/events',
  '/v1/money/events',
  '/v1/day-events',
  '/v1/quote-stream?symbols=EURUSD',
];

let api: HttpApi;
afterEach(() => api.stop());

/** Counts the requests that have begun, and those that hold a place. */
class WatchedLimits extends RequestLimits {
  begun = 0;
  readonly running = new Set<unknown>();

  override async begin(...request: Parameters<RequestLimits['begin']>): Promise<() => void> {
    const end = await super.begin(...request);
    this.begun += 1;
    this.running.add(end);
    return () => {
      this.running.delete(end);
      end();
    };
  }
}

async function setup(change: Partial<AppDeps> = {}) {
  const limits = new WatchedLimits(GENEROUS_LIMITS);
  api = await startHttpApi({ ...change, requestLimits: limits });
  const client = await api.client();
  /** Sends the requests on one connection, without waiting for an answer. */
  const ask = (...paths: string[]): Socket => {
    const socket = connect(api.port, '127.0.0.1').resume();
    for (const path of paths)
      socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${client.key}\r\n\r\n`);
    return socket;
  };
  const places = async () => {
    const { values } = await api.deps.metrics.openStreams.get();
    const streams = Object.fromEntries(values.map(({ labels, value }) => [String(labels.kind), value]));
    return { ...streams, requests: limits.running.size };
  };
  const ended = () => api.log.filter(({ msg }) => msg === 'request finished').map(({ status }) => status);
  return { client, limits, ask, places, ended };
}

const NONE = { event: 0, quote: 0, requests: 0 };

test.each([
  ['hangs up', 'gone', {}],
  ['gets its deadline', '503', { requestDeadlineMs: 1 }],
])('a stream keeps no place if its sender %s while the key is looked up', async (_, status, change) => {
  // A request that ends in the line never reaches the lookup.
  const requestLine = new RequestLine();
  jest.spyOn(requestLine, 'enter').mockImplementation((begin) => {
    begin();
  });
  const { limits, ask, places, ended } = await setup({ ...change, requestLine });
  const holder = await api.pool.connect();
  await holder.query('begin; lock table api_keys');
  const sockets = STREAMS.map((path) => ask(path));
  if (status === 'gone') for (const socket of sockets) socket.end();
  await waitFor('the requests to end', () => ended().length === STREAMS.length);
  await holder.query('commit');
  holder.release();
  await waitFor('the key', () => limits.begun === STREAMS.length);
  expect(ended()).toEqual(STREAMS.map(() => status));
  expect(await places()).toEqual(NONE);
  expect(api.log.filter(({ code }) => code === 'INTERNAL')).toEqual([]);
});

test('a lost connection frees the places of the requests that wait behind another one', async () => {
  const { limits, ask, places, ended } = await setup();
  const socket = ask('/v1/api-key', ...STREAMS, '/v1/api-key');
  await waitFor('the first answer', () => limits.begun === STREAMS.length + 2 && ended().length === 1);
  await waitFor('the streams', async () => (await places()).requests === 1);
  expect(await places()).toEqual({ event: 4, quote: 1, requests: 1 });
  socket.destroy();
  await waitFor('the hang-up', () => ended().length > 1);
  expect(await places()).toEqual(NONE);
  expect(ended()).toEqual(['200', ...STREAMS.map(() => 'gone'), 'gone']);
});

test('a stream whose cursor is refused keeps no place', async () => {
  const { client, places } = await setup();
  const answer = await client.call('GET', '/v1/events', { headers: { 'last-event-id': '999' } });
  expect(answer.status).toBe(400);
  expect(await places()).toEqual(NONE);
});
