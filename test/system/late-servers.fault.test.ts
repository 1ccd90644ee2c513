// runs: waiting
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startTemporal } from '../../src/dev/temporal';
import { parseMark } from '../../src/domain/installation-mark';
import { silentLogger } from '../../src/platform/logger';
import { addressOf } from '../../src/platform/pin';
import { storePin } from '../../src/platform/stored-pin';
import { connectClient, type TemporalClient } from '../../src/temporal/connection';
import { listAllPollers } from '../../src/temporal/pollers';
import { maintenanceTaskQueue } from '../../src/temporal/schedules';
import { freeTestPort } from '../support/ports';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { startTcpRelay } from '../support/tcp-relay';
import { blockTemporalWrites } from '../temporal/temporal-writes';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { startProgram } from '../torture/program';

/** Longer than a command waits for any server. */
const OUTAGE_MS = 65_000;
const TIMEOUT_MS = 600_000;
const WAITS = /joins no consumer group or task queue until it has read its installation from PostgreSQL: \w/;
const PORT = /(?<=:)\d+(?=\/|$)/;

let system: TestSystem;
let observer: TemporalClient;
beforeAll(async () => {
  system = await startSystem({ services: [] });
  observer = await connectClient(
    { address: system.env['TEMPORAL_ADDRESS']!, namespace: 'default' },
    silentLogger(),
  );
});
afterAll(() => Promise.all([system.stop(), observer.close()]));

async function aRelayTo(setting: string) {
  const direct = system.env[setting]!;
  const relay = await startTcpRelay(Number(PORT.exec(direct)?.[0]));
  return { relay, address: direct.replace(PORT, String(relay.port)) };
}

async function launch(name: string, env: Record<string, string>) {
  const port = await freeTestPort();
  const ports = { ADMIN_PORT: String(port), VENUE_CONTROL_PORT: String(await freeTestPort()) };
  const args = [`dist/src/services/${name}.js`];
  const program = await startProgram({ args, env: { ...system.env, ...ports, ...env }, isReady: () => true });
  const awaitStatus = (path: string, status: number) =>
    waitFor(
      `${status} from ${path}`,
      async () => (await fetch(`http://127.0.0.1:${port}${path}`)).status === status,
    );
  const ask = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).text();
  return { ...program, awaitStatus, ask };
}

test.concurrent.each([
  ['fill-bridge', 'KAFKA_BROKERS', 'off'],
  ['fill-bridge', 'KAFKA_BROKERS', 'silent'],
  ['fill-bridge', 'TEMPORAL_ADDRESS', 'off'],
  ['order-worker', 'TEMPORAL_ADDRESS', 'off'],
  ['simulated-venue', 'DATABASE_URL', 'silent'],
] as const)(
  '%s waits at its start while the server of %s is %s',
  async (name, setting, mode) => {
    const { relay, address } = await aRelayTo(setting);
    relay.turn(mode);
    const service = await launch(name, { [setting]: address });
    try {
      await waitFor('a failed attempt', () => /"level":[456]0/.test(service.log()));
      expect(await Promise.race([service.exited.then(service.log), sleep(OUTAGE_MS, 'waits')])).toBe('waits');
      if (setting !== 'TEMPORAL_ADDRESS') await service.awaitStatus('/readyz', 503);
      relay.turn('on');
      await service.awaitStatus('/readyz', 200);
    } finally {
      await service.stop();
      await relay.stop();
    }
  },
  TIMEOUT_MS,
);

/** Lists the members of a consumer group, and the workers on the two task queues of this name. */
async function listClients(name: string): Promise<string[]> {
  const queues = [name, maintenanceTaskQueue(name)];
  const pollers = await Promise.all(queues.map((queue) => listAllPollers(observer.client, queue)));
  const { groups } = await system.topics.admin.listGroups();
  return [
    ...pollers.flat().map(({ identity }) => identity ?? ''),
    ...groups.map(({ groupId }) => groupId).filter((group) => group === name),
  ];
}

/** Starts a process whose database is away, with a consumer group and a task queue that only it would use. */
async function launchWithoutDatabase(
  name: string,
  mode: 'off' | 'silent',
  databaseUrl = system.database.url,
) {
  const relay = await startTcpRelay(Number(PORT.exec(databaseUrl)?.[0]));
  relay.turn(mode);
  const place = `${system.topics.prefix}late-${relay.port}-${system.taskQueue.slice(-8)}`;
  const service = await launch(name, {
    DATABASE_URL: databaseUrl.replace(PORT, String(relay.port)),
    API_PORT: String(await freeTestPort()),
    TEMPORAL_TASK_QUEUE: place,
    KAFKA_EXECUTIONS_GROUP_ID: place,
  });
  const end = () => service.kill().then(relay.stop);
  return { service, relay, place, end };
}

test.concurrent.each(['order-worker', 'order-api', 'fill-bridge'])(
  '%s without its database is alive, says why it is not ready, and joins only when the database answers',
  async (name) => {
    const { service, relay, place, end } = await launchWithoutDatabase(name, 'off');
    try {
      await service.awaitStatus('/healthz', 200);
      await waitFor('many attempts', () => relay.connections() > 15);
      expect(await listClients(place)).toEqual([]);
      expect(JSON.parse(await service.ask('/readyz'))).toMatchObject({
        ready: false,
        failing: { database: expect.stringMatching(WAITS) as string },
      });
      expect(await service.ask('/metrics')).toMatch(/^tekil_probe_failing\{cause="unreachable"\} 1$/m);
      expect(
        service
          .log()
          .split('\n')
          .filter((line) => /"level":[456]0/.test(line)),
      ).toHaveLength(2);
      expect(service.log()).toMatch(WAITS);
      relay.turn('on');
      await service.awaitStatus('/readyz', 200);
      await waitFor('the process to join with its mark', async () =>
        (await listClients(place)).some((client) => client === place || parseMark(client) !== undefined),
      );
    } finally {
      await end();
    }
  },
  TIMEOUT_MS,
);

test.concurrent(
  'SIGTERM ends a process whose database never answers, without waiting for a part',
  async () => {
    const { service, end } = await launchWithoutDatabase('fill-bridge', 'silent');
    try {
      await service.awaitStatus('/readyz', 503);
      await service.stop();
      expect(await service.exited).toBe(0);
      expect(service.log()).not.toContain('could not stop cleanly');
    } finally {
      await end();
    }
  },
  TIMEOUT_MS,
);

test.concurrent(
  'a copy whose database comes up late ends without having joined',
  async () => {
    const copy = await createTestDatabase();
    await storePin(copy.pool, 'public', {
      addresses: [addressOf(system.database.url)],
      brokers: system.topics.brokers,
      topicPrefixes: [system.topics.prefix],
      temporal: { address: system.env['TEMPORAL_ADDRESS']!, namespace: 'default' },
    });
    const { service, relay, place, end } = await launchWithoutDatabase('fill-bridge', 'off', copy.url);
    try {
      await service.awaitStatus('/readyz', 503);
      relay.turn('on');
      expect(await service.exited).toBe(1);
      expect(service.log()).toContain('is pinned to');
      expect(await listClients(place)).toEqual([]);
    } finally {
      await end();
      await copy.drop();
    }
  },
  TIMEOUT_MS,
);

test.concurrent(
  'order-api fails its check of Temporal while that takes no write, and stays ready',
  async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'tekil-no-writes-'));
    const temporal = await startTemporal({ dataDir, ui: false });
    let release = (): void => undefined;
    try {
      const api = await system.start('order-api', {
        TEMPORAL_ADDRESS: temporal.address,
        TEMPORAL_RPC_TIMEOUT_MS: '3000',
        API_ANSWER_DEADLINE_MS: '5000',
      });
      const client = await system.client();
      const awaitCheck = (value: number) =>
        waitFor(`the check to be ${value}`, async () => {
          await client.submit(aBody());
          return (await api.metric('tekil_check_failing', { check: 'temporal' })) === value;
        });
      release = blockTemporalWrites(dataDir);
      await waitFor('the reason', async () => {
        await client.submit(aBody());
        return api.log().includes('starts and signals of workflows fail');
      });
      await awaitCheck(1);
      expect((await fetch(`http://127.0.0.1:${api.adminPort}/readyz`)).status).toBe(200);
      release();
      await awaitCheck(0);
      await api.kill();
    } finally {
      release();
      await temporal.stop();
      rmSync(dataDir, { recursive: true });
    }
  },
  TIMEOUT_MS,
);

test.concurrent.each(['simulated-venue', 'fill-bridge'])(
  '%s ends if its login is refused',
  async (name) => {
    const url = new URL(system.database.url);
    url.username = 'nobody_known';
    const service = await launch(name, { DATABASE_URL: url.href });
    try {
      await waitFor('the refusal', () => /nobody_known.*has to stop/.test(service.log()));
      expect(await service.exited).toBe(1);
    } finally {
      await service.kill();
    }
  },
  TIMEOUT_MS,
);

test.concurrent(
  'the pause before a client connects to Temporal again does not grow',
  async () => {
    const { relay, address } = await aRelayTo('TEMPORAL_ADDRESS');
    const { client, close } = await connectClient({ address, namespace: 'default' }, silentLogger());
    try {
      relay.turn('off');
      // With gRPC's own pauses, so many attempts take more than five minutes.
      await waitFor('15 attempts', async () => {
        await client
          .withDeadline(Date.now() + 500, () => client.workflowService.getSystemInfo({}))
          .catch(() => undefined);
        return relay.connections() > 15;
      });
      relay.turn('on');
      const answer = await waitFor('an answer', () => client.workflowService.getSystemInfo({}));
      expect(answer.serverVersion).toMatch(/^\d+\./);
    } finally {
      await close();
      await relay.stop();
    }
  },
  TIMEOUT_MS,
);

test('a call that waits for its retry fails when its connection is closed, without an uncaught error', async () => {
  const { relay, address } = await aRelayTo('TEMPORAL_ADDRESS');
  const { client, close } = await connectClient({ address, namespace: 'default' }, silentLogger());
  await relay.stop();
  const ask = (timeoutMs: number) =>
    client.withDeadline(Date.now() + timeoutMs, () => client.workflowService.getSystemInfo({}));
  const waiting = ask(TIMEOUT_MS).catch((error: unknown) => error);
  await expect(ask(100)).rejects.toThrow('DEADLINE_EXCEEDED');
  await close();
  expect(await waiting).toMatchObject({ code: 1 });
});
