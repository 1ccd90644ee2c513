import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { filesOf } from '../../src/dev/data-directory';
import { awaitLateServers } from '../../src/dev/late-servers';
import { causeOfEnd } from '../../src/dev/log-summary';
import { SupervisedService } from '../../src/dev/supervised-service';
import { SilentBrokerError } from '../../src/kafka/errors';
import { freeTestPort } from '../support/ports';

const MINUTE_MS = 60_000;
const logLine = (level: number, msg: string, message?: string): string =>
  JSON.stringify({ level, msg, ...(message && { err: { message, stack: 'at somewhere' } }) });
const WAITS = `echo '${logLine(40, 'waiting for Temporal', 'refused')}'; exec sleep 300`;

const cleanUps: (() => Promise<void>)[] = [];
beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
});
afterEach(async () => {
  jest.useRealTimers();
  for (const cleanUp of cleanUps.splice(0)) await cleanUp();
});

/** `waitFor` would stand still with the test's clock. */
async function until(holds: () => boolean): Promise<void> {
  for (let tries = 0; !holds() && tries < 9_000; tries += 1) await sleep(10);
  expect(holds()).toBe(true);
}

function aTerminal() {
  const said: string[] = [];
  const interruption = new AbortController();
  const terminal = { say: (text: string) => void said.push(text), signal: interruption.signal };
  return { said, interruption, terminal };
}

/** A supervised shell script, whose `/readyz` the test answers. Without `failing`, that gives no answer. */
async function setup(script = WAITS) {
  const { said, interruption, terminal } = aTerminal();
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-slow-'));
  const node = join(dataDir, 'program');
  writeFileSync(node, `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  const state: { probes: number; failing?: object; givenUp?: string } = { probes: 0 };
  const port = await freeTestPort();
  const admin = createServer((_request, response) => {
    state.probes += 1;
    if (state.failing === undefined) response.destroy();
    else response.writeHead(Object.keys(state.failing).length === 0 ? 200 : 503).end(JSON.stringify(state));
  }).listen(port, '127.0.0.1');
  const service = new SupervisedService({
    name: 'order-api',
    node,
    dataDir,
    env: process.env,
    adminUrl: `http://127.0.0.1:${port}`,
    terminal,
    onRestarted: () => undefined,
    onGivenUp: (cause) => (state.givenUp = cause),
  });
  cleanUps.push(async () => {
    await service.stop();
    admin.close().closeAllConnections();
    rmSync(dataDir, { recursive: true });
  });
  const { log } = filesOf(dataDir, 'order-api');
  /** Moves the clock when the process has logged, and one more probe has ended. */
  const pass = async (ms: number): Promise<void> => {
    const { probes } = state;
    await until(() => state.probes > probes + 1 && readFileSync(log, 'utf8') !== '');
    jest.advanceTimersByTime(ms);
  };
  return { service, said, interruption, state, log, pass };
}

describe('a process of the local system', () => {
  test('may take nine minutes, while the terminal shows what it waits for', async () => {
    const { service, said, state, pass } = await setup();
    const starting = service.start();
    await pass(15_000);
    state.failing = { database: 'it is read-only' };
    await pass(MINUTE_MS);
    expect(said).toEqual([
      'still waiting for order-api: it last logged "waiting for Temporal: refused"',
      'still waiting for order-api: its check "database" fails: it is read-only',
    ]);
    await pass(8 * MINUTE_MS);
    await pass(0);
    state.failing = {};
    await starting;
  });

  test('is given up after ten minutes', async () => {
    const { service, log, pass } = await setup();
    const failure = service.start().catch(String);
    await pass(10 * MINUTE_MS + 1);
    expect(await failure).toBe(`StartError: order-api was not ready within 10 minutes
    it last logged "waiting for Temporal: refused"
    The whole log: ${log}`);
    expect(() => process.kill(service.pid!, 0)).toThrow('ESRCH');
  });

  test('has the same time for a restart, which quotes nothing of the earlier process', async () => {
    const { service, state, log, pass } = await setup('exec sleep 300');
    state.failing = {};
    await service.start();
    delete state.failing;
    appendFileSync(log, 'an earlier message\n');
    process.kill(service.pid!, 'SIGKILL');
    await pass(9 * MINUTE_MS);
    await pass(MINUTE_MS + 1);
    await until(() => state.givenUp !== undefined);
    expect(state.givenUp).toMatch(/within 10 minutes\n +it has not answered or logged anything yet/);
  });

  test('is stopped on Ctrl-C while it waits', async () => {
    const { service, interruption, pass } = await setup();
    const failure = service.start().catch(String);
    await pass(0);
    interruption.abort();
    expect(await failure).toContain('ended with SIGTERM');
  });

  test('that ends shows its fatal error, and not what it has logged afterwards', async () => {
    const lines = [logLine(60, 'it has to stop', 'the port is in use'), logLine(30, 'stopped')];
    const { service, log } = await setup(`echo '${lines.join('\n')}'; exit 1`);
    expect(await service.start().catch(String)).toBe(`StartError: order-api ended with exit code 1
    it has to stop: the port is in use
    The whole log: ${log}`);
  });
});

test.each([
  ['a stack', `java.net.BindException: in use\n${'\tat kafka.Kafka.main\n'.repeat(40)}`, 'in use'],
  ['a usage text', `Error: no such file\n${'  --flag\n'.repeat(40)}`, 'no such file'],
  ['no error', `${'a warning\n'.repeat(40)}the last words`, 'the last words'],
  ['a long line', `FATAL: full${'!'.repeat(9_000)}`, 'full'],
])('the log of a server with %s is shortened to its cause', (_kind, log, cause) => {
  const lines = causeOfEnd(log);
  expect(lines.join('\n')).toContain(cause);
  expect(lines.length).toBeLessThanOrEqual(5);
  expect(lines.join('\n').length).toBeLessThan(400);
});

describe('the preparation of the servers', () => {
  test('is repeated while one of them is away', async () => {
    const { said, terminal } = aTerminal();
    const step = jest
      .fn<Promise<object>, []>()
      .mockRejectedValueOnce(new Error('timeout expired'))
      .mockRejectedValueOnce(new Error('14 UNAVAILABLE: refused'))
      .mockRejectedValueOnce(new Error('no topics', { cause: new SilentBrokerError('silent') }))
      .mockResolvedValue({});
    await awaitLateServers(step, terminal);
    expect(said).toEqual([
      'waiting for PostgreSQL: timeout expired',
      'waiting for Temporal: 14 UNAVAILABLE: refused',
      'waiting for Kafka: no topics: silent',
    ]);
  });

  test('is given up after ten minutes', async () => {
    const waiting = awaitLateServers(
      () => Promise.reject(new Error('timeout expired')),
      aTerminal().terminal,
    );
    jest.advanceTimersByTime(10 * MINUTE_MS + 1);
    await expect(waiting).rejects.toThrow('waited 10 minutes for PostgreSQL: timeout expired');
  });

  test('ends with a refusal', async () => {
    const refusal = new Error('no topics', { cause: new Error('wrong password') });
    await expect(awaitLateServers(() => Promise.reject(refusal), aTerminal().terminal)).rejects.toThrow(
      'no topics: wrong password',
    );
  });
});
