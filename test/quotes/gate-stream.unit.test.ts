import { connect } from 'node:net';
import { silentLogger } from '../../src/platform/logger';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { FakeQuotes } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';

test('a lost connection frees the places of all streams that were asked for on it', async () => {
  const server = await startGateServer({ host: HOST, port: 0 }, new FakeQuotes(), silentLogger());
  const socket = connect(server.port, HOST).resume();
  socket.end('GET /v1/stream HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(32));
  await waitFor('the hang-up', () => socket.closed);
  const url = `http://${HOST}:${server.port}/v1/stream`;
  const answers = [await fetch(url), await fetch(url)];
  await server.close();
  expect(answers.map(({ status }) => status)).toEqual([200, 200]);
});
