import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { databaseFault } from '../../src/db/errors';
import { createPool } from '../../src/db/pool';
import { silentLogger } from '../../src/platform/logger';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';

const WAIT_MS = 2_000;
const LOGIN_MS = 10_000;

let database: TestDatabase;
let cleanUp: () => Promise<void>;
beforeAll(async () => {
  database = await createEmptyDatabase();
});
afterEach(() => cleanUp());
afterAll(() => database.drop());

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

/** Moves the clock, and lets the pool act on its timers and on closed sockets. */
async function advance(ms: number): Promise<void> {
  jest.advanceTimersByTime(ms);
  for (let turn = 0; turn < 4; turn += 1) await nextTurn();
}

/** A pool of one, behind a relay that passes only the first `bytes` of the server's answer to the first login, until `resume`. */
async function setup(bytes: number) {
  const url = new URL(database.url);
  const target = { host: url.hostname, port: Number(url.port) };
  const sockets: Socket[] = [];
  let connections = 0;
  let resume = (): void => undefined;
  const relay = createServer((near) => {
    connections += 1;
    const far = connect(target);
    sockets.push(near, far);
    near.on('error', () => undefined).pipe(far.on('error', () => undefined));
    if (connections > 1) far.pipe(near);
    else {
      far.once('data', (answer: Buffer) => {
        far.pause().unshift(answer.subarray(bytes));
        resume = () => far.pipe(near);
        near.write(answer.subarray(0, bytes), () => relay.emit('held'));
      });
    }
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  url.host = `127.0.0.1:${(relay.address() as AddressInfo).port}`;
  const limits = { size: 1, statementTimeoutMs: 60_000, connectTimeoutMs: WAIT_MS };
  const pool = createPool({ ...limits, connectionString: url.href, applicationName: 'test' }, silentLogger());
  cleanUp = async () => {
    jest.useRealTimers();
    for (const socket of sockets) socket.destroy();
    if (!pool.ending) await pool.end();
    await once(relay.close(), 'close');
  };
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'clearImmediate'] });
  const ask = () => pool.query('select').then(() => 'answered', databaseFault);
  const first = ask();
  await once(relay, 'held');
  const { _clients: clients } = pool as unknown as { _clients: [{ connection: { stream: Socket } }] };
  while (clients[0].connection.stream.bytesRead < bytes) await nextTurn();
  return {
    pool,
    ask,
    first,
    connections: () => connections,
    resume: () => {
      resume();
    },
  };
}

test('a slow login fails its callers in time, goes on, and serves the next one', async () => {
  const { ask, first, resume, connections } = await setup(1);
  await advance(WAIT_MS);
  expect(await first).toBe('unreachable');
  const second = ask();
  await advance(WAIT_MS);
  expect(await second).toBe('unreachable');

  const third = ask();
  resume();
  expect(await third).toBe('answered');
  await advance(LOGIN_MS - WAIT_MS);
  expect(await ask()).toBe('answered');
  expect(connections()).toBe(1);
});

test.each([
  ['that gets no answer', 0, WAIT_MS],
  ['that stands still after its first answer', 1, LOGIN_MS],
])('a login %s gives its place to a new one at its limit', async (_kind, bytes, limitMs) => {
  const { pool, ask, first, connections } = await setup(bytes);
  await advance(limitMs - 1);
  expect(pool.totalCount).toBe(1);
  await advance(1);
  expect(pool.totalCount).toBe(0);
  expect([await first, await ask(), connections()]).toEqual(['unreachable', 'answered', 2]);
});

test.each([
  ['has given up', WAIT_MS],
  ['is still there', 0],
])(
  'a pool that ends while the caller of a slow login %s waits no longer than that caller',
  async (_state, beforeMs) => {
    const { pool, first } = await setup(1);
    await advance(beforeMs);
    const ended = pool.end();
    await advance(WAIT_MS - beforeMs);
    expect(pool.ended).toBe(true);
    await ended;
    expect(await first).toBe('unreachable');
  },
);
