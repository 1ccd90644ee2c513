import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadConfig } from '../../src/config/config';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { repeat } from '../../src/platform/repeat';
import { ensureSchedules } from '../../src/services/shared/bootstrap';
import { readStatus } from '../../src/services/shared/status';
import { openConsole, type OpenConsole } from '../operators/open-console';
import { testWithBrowser } from '../support/browser';
import { startOwnServer, type OwnServer, type Store } from '../support/own-server';
import { freeTestPort } from '../support/ports';
import { startService, type ServiceProcess } from '../support/service-process';
import { aBody, PATIENT_LIMITS, startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** Each process and server stops in turn while orders flow, with default settings. The header must say so, and be green again afterwards. */

const NOTICED_MS = 30_000;
const RECOVERED_MS = 180_000;
const ORDER_PAUSE_MS = 1_000;
const IDLE_MS = 20_000;
const DEFAULTS = Object.fromEntries(Object.keys(PATIENT_LIMITS).map((name) => [name, undefined])) as object;

/** The light that must appear. Any other could come from a busy machine. */
const PROCESSES = {
  'order-api': /order-api is/,
  'order-worker': /order-worker is/,
  'fill-bridge': /Executions .* behind/,
  'quote-health': /Quotes: unknown/,
  'simulated-venue': /adapter not ready/,
  console: /Trading: unknown/,
};
const SERVERS = {
  temporal: /System: check .*workers/,
  kafka: /Executions: unknown/,
  postgresql: /Trading: unknown/,
};

const lifecycle = new Lifecycle(silentLogger(), 60_000);
const running = new Map<string, ServiceProcess>();
const servers: Record<string, OwnServer> = {};
let system: TestSystem;
let env: TestSystem['env'];
let desk: OpenConsole | undefined;
let isTrading = true;

async function start(name: string) {
  const venue = name === 'simulated-venue' ? { QUOTE_FEED_PORT: String(await freeTestPort('udp')) } : {};
  const service = await startService(`dist/src/services/${name}.js`, { ...env, ...venue });
  running.set(name, service);
  void service.exited.then(() => running.get(name) === service && running.delete(name));
}

beforeAll(async () => {
  for (const name of Object.keys(SERVERS)) {
    servers[name] = await startOwnServer(name as Store);
    lifecycle.started(name, () => servers[name]!.stop());
  }
  const ports = {
    CONSOLE_PORT: String(await freeTestPort()),
    VENUE_CONTROL_PORT: String(await freeTestPort()),
  };
  system = await startSystem({ services: [], env: { ...DEFAULTS, ...ports } });
  lifecycle.started('system', () => system.stop());
  ({ env } = system);
  await ensureSchedules(loadConfig(env), silentLogger());
  lifecycle.started('processes', () => Promise.all([...running.values()].map((each) => each.kill())));
  for (const name of Object.keys(PROCESSES)) await start(name);
  const client = await system.client();
  const send = (): Promise<void> => {
    // An order that hangs holds up no later one.
    if (isTrading) client.submit(aBody()).catch(ignore);
    return Promise.resolve();
  };
  lifecycle.started('orders', repeat(send, ORDER_PAUSE_MS).stop);
}, 600_000);
afterAll(() => lifecycle.stop(), 300_000);

/** The texts of the lights that aren't green. */
async function warnings() {
  if (desk === undefined) {
    desk = await openConsole(system);
    lifecycle.started('browser', () => desk!.close());
  }
  await desk.page.locator('.dot').first().waitFor();
  return desk.page.locator('.dot.warn, .dot.unknown').allTextContents();
}

/** A process that has ended is started again, as its supervisor would. */
function awaitGreen() {
  const look = async () => {
    for (const name of Object.keys(PROCESSES)) if (!running.has(name)) await start(name);
    expect(await warnings()).toEqual([]);
    return true;
  };
  return waitFor('a green header', look, RECOVERED_MS);
}

function awaitLight(light: RegExp) {
  const look = async () => {
    expect((await warnings()).join(' | ')).toMatch(light);
    return true;
  };
  return waitFor(`the light ${light}`, look, NOTICED_MS);
}

/** Each session of PostgreSQL is a process of its own. */
async function freezerOf(name: string): Promise<{ freeze: () => void; thaw: () => void }> {
  if (name !== 'postgresql') return servers[name]!;
  const { rows } = await system.database.pool.query<{ pid: number }>('select pg_backend_pid() as pid');
  const pids = (...words: string[]) => execFileSync('ps', words, { encoding: 'utf8' }).trim().split(/\s+/);
  const [server = ''] = pids('-o', 'ppid=', '-p', String(rows[0]!.pid));
  const signalSessions = (signal: NodeJS.Signals) => {
    for (const pid of pids('-o', 'pid=', '--ppid', server)) process.kill(Number(pid), signal);
  };
  return {
    freeze: () => {
      servers[name]!.freeze();
      signalSessions('SIGSTOP');
    },
    thaw: () => {
      signalSessions('SIGCONT');
      servers[name]!.thaw();
    },
  };
}

const ignore = (): void => undefined;
const CASE_MS = 2 * RECOVERED_MS + 4 * NOTICED_MS;

testWithBrowser.each([...Object.entries(PROCESSES), ...Object.entries(SERVERS)])(
  'the header shows that %s is frozen',
  async (name, light) => {
    await awaitGreen();
    const { freeze, thaw } = running.get(name) ?? (await freezerOf(name));
    freeze();
    await awaitLight(light).finally(thaw);
    await awaitGreen();
  },
  CASE_MS,
);

testWithBrowser.each([...Object.entries(PROCESSES), ...Object.entries(SERVERS)])(
  'the header shows that %s is gone',
  async (name, light) => {
    await awaitGreen();
    // A server must come back, also if the header stays green.
    let noticed: Promise<unknown> | undefined;
    const notice = () => (noticed = awaitLight(light)).then(ignore, ignore);
    await (name in SERVERS ? servers[name]!.crash(notice) : running.get(name)!.kill().then(notice));
    await noticed;
    await awaitGreen();
  },
  CASE_MS,
);

testWithBrowser(
  'an idle system stays green, and "tekil status" has the same lights',
  async () => {
    isTrading = false;
    await awaitGreen();
    await sleep(IDLE_MS);
    expect(await warnings()).toEqual([]);
    const detail = (await desk!.page.locator('.dot').allTextContents()).join(' | ');
    expect(await readStatus(loadConfig(env), 0)).toContainEqual({ state: 'ok', name: 'lights', detail });
  },
  CASE_MS,
);
