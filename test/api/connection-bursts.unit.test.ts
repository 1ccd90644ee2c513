import { once } from 'node:events';
import { connect } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createServer, serveBursts } from '../../src/platform/http-server';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';
const stops: (() => unknown)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).toReversed()) await stop();
});

test('300 connections that wait are accepted within a few turns of the event loop', async () => {
  const server = createServer({}, undefined, (_request, response) => response.end());
  const { port, close } = await serveBursts(server, { host: HOST, port: 0 });
  let accepted = 0;
  server.on('connection', () => (accepted += 1));
  const sockets = Array.from({ length: 300 }, () => connect(port, HOST));
  stops.push(close, () => sockets.map((socket) => socket.destroy()));
  for (let turn = 0; turn < 50; turn += 1) await nextTurn();
  expect(accepted).toBe(300);
});

test('a second server is refused the port', async () => {
  const start = (port: number) => serveBursts(createServer({}, undefined, jest.fn()), { host: HOST, port });
  const { port, close } = await start(0);
  stops.push(close);
  await expect(start(port)).rejects.toMatchObject({ code: 'EADDRINUSE' });
});

test('closing waits for the requests of all its sockets, and takes no new connection', async () => {
  const answers: (() => unknown)[] = [];
  const server = createServer({}, undefined, (_request, response) =>
    answers.push(() => response.end('done')),
  );
  const { port, close } = await serveBursts(server, { host: HOST, port: 0 });
  const texts = Array.from({ length: 20 }, async () => (await fetch(`http://${HOST}:${port}`)).text());
  await waitFor('all requests', () => answers.length === 20);
  let isClosed = false;
  const closing = close().then(() => (isClosed = true));
  await expect(once(connect(port, HOST), 'connect')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  expect(isClosed).toBe(false);
  for (const answer of answers) answer();
  expect(await Promise.all(texts)).toEqual(Array.from({ length: 20 }, () => 'done'));
  await closing;
});
