import { Agent, createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { once } from 'node:events';
import { startAdminServer, type AdminServerOptions } from '../../src/platform/admin-server';
import { serve, type Listening } from '../../src/platform/http-server';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { VERSION } from '../../src/platform/version';
import { waitFor } from '../support/wait-for';

const LOCAL = { host: '127.0.0.1', port: 0 };

interface Setup {
  readonly listening: Listening;
  /** The responses to the requests so far. The test has to end them. */
  readonly responses: ServerResponse[];
  readonly ask: () => Promise<string>;
}

describe('a server that is closed', () => {
  const agents: Agent[] = [];
  afterEach(() => {
    for (const agent of agents.splice(0)) agent.destroy();
  });

  /** No time limit ends a connection during a test, unless it sets one. */
  async function setup(closeTimeoutMs = 600_000): Promise<Setup> {
    const responses: ServerResponse[] = [];
    const server = createServer(
      { keepAliveTimeout: 600_000 },
      (_, response) => void responses.push(response),
    );
    const listening = await serve(server, LOCAL, closeTimeoutMs);
    const agent = new Agent({ keepAlive: true });
    agents.push(agent);
    const ask = (): Promise<string> =>
      new Promise((resolve, reject) => {
        request({ ...LOCAL, port: listening.port, agent }, (response: IncomingMessage) => {
          response.resume().once('end', () => {
            resolve(`${response.statusCode ?? 0}`);
          });
        })
          .once('error', (error: Error) => {
            reject(error);
          })
          .end();
      });
    return { listening, responses, ask };
  }

  test('finishes the responses in progress, and does not wait for their kept-alive connections', async () => {
    const { listening, responses, ask } = await setup();
    const answer = ask();
    await waitFor('the request', () => responses.length === 1);
    const closed = listening.close();
    responses[0]?.end('late');
    expect(await answer).toBe('200');
    await expect(closed).resolves.toBeUndefined();
  });

  test('refuses new connections', async () => {
    const { listening, responses, ask } = await setup();
    const answer = ask();
    await waitFor('the request', () => responses.length === 1);
    const closed = listening.close();
    const late = connect(listening.port, '127.0.0.1');
    const [error] = (await once(late, 'error')) as [NodeJS.ErrnoException];
    expect(error.code).toBe('ECONNREFUSED');
    responses[0]?.end();
    await answer;
    await closed;
  });

  test('does not wait for idle connections', async () => {
    const { listening, responses, ask } = await setup();
    const answer = ask();
    await waitFor('the request', () => responses.length === 1);
    responses[0]?.end();
    await answer;
    await expect(listening.close()).resolves.toBeUndefined();
  });

  test('disconnects clients without an answer after the time limit', async () => {
    const { listening, responses, ask } = await setup(150);
    const answer = ask().catch((error: unknown) => (error as NodeJS.ErrnoException).code);
    await waitFor('the request', () => responses.length === 1);
    await listening.close();
    expect(await answer).toBe('ECONNRESET');
  });

  test('fails to start if the port is in use', async () => {
    const { listening } = await setup();
    const second = serve(createServer(), { host: '127.0.0.1', port: listening.port });
    await expect(second).rejects.toMatchObject({ code: 'EADDRINUSE' });
    await listening.close();
  });
});

describe('the admin server', () => {
  const started: Listening[] = [];
  afterEach(async () => {
    for (const listening of started.splice(0)) await listening.close();
  });

  async function admin(
    checks: AdminServerOptions['checks'] = {},
  ): Promise<(path: string) => Promise<Response>> {
    const metrics = createMetrics();
    metrics.ordersAnswered.inc({ outcome: 'accepted', code: '' });
    const listening = await startAdminServer({ ...LOCAL, metrics, checks, logger: silentLogger() });
    started.push(listening);
    return (path) => fetch(`http://127.0.0.1:${listening.port}${path}`);
  }

  test('reports that it is alive even if a check fails', async () => {
    const get = await admin({ database: () => Promise.reject(new Error('gone')) });
    expect((await get('/healthz')).status).toBe(200);
  });

  test('reports that it is ready if all checks pass', async () => {
    const get = await admin({ database: () => Promise.resolve(), temporal: () => Promise.resolve() });
    const response = await get('/readyz?verbose');
    expect(response.status).toBe(200);
    expect(await response.json()).toEqual({ ready: true, version: VERSION, failing: {} });
  });

  test('lists the checks that fail or time out, with the reasons', async () => {
    const get = await admin({
      database: () => Promise.reject(new Error('connection refused')),
      temporal: () => new Promise(() => undefined),
      kafka: () => Promise.resolve(),
    });
    const response = await get('/readyz');
    expect(response.status).toBe(503);
    expect(await response.json()).toEqual({
      ready: false,
      version: VERSION,
      failing: { database: 'connection refused', temporal: 'did not answer within 2000 ms' },
    });
  });

  test('serves the metrics', async () => {
    const get = await admin();
    const response = await get('/metrics');
    expect(response.headers.get('content-type')).toContain('text/plain');
    expect(await response.text()).toContain('tekil_orders_answered_total{outcome="accepted",code=""} 1');
  });

  test('answers 404 to other paths', async () => {
    const get = await admin();
    expect((await get('/')).status).toBe(404);
  });
});

test('a connection that sends nothing is closed', async () => {
  const options = { ...LOCAL, metrics: createMetrics(), checks: {}, logger: silentLogger() };
  const listening = await startAdminServer(options);
  const socket = connect(listening.port, LOCAL.host);
  await once(socket.resume(), 'close');
  await listening.close();
});
