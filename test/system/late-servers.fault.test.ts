import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '../../src/platform/logger';
import { connectClient } from '../../src/temporal/connection';
import { freeTestPort } from '../support/ports';
import { startSystem, type TestSystem } from '../support/system';
import { startTcpRelay } from '../support/tcp-relay';
import { waitFor } from '../support/wait-for';
import { startProgram } from '../torture/program';

/** Longer than a command waits for any server. */
const OUTAGE_MS = 65_000;
const TIMEOUT_MS = 600_000;
const PORT = /(?<=:)\d+(?=\/|$)/;

let system: TestSystem;
beforeAll(async () => {
  system = await startSystem({ services: [] });
});
afterAll(() => system.stop());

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
  return { ...program, awaitStatus };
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
      if (setting === 'KAFKA_BROKERS') await service.awaitStatus('/readyz', 503);
      relay.turn('on');
      await service.awaitStatus('/readyz', 200);
    } finally {
      await service.stop();
      await relay.stop();
    }
  },
  TIMEOUT_MS,
);

test.concurrent(
  'a process whose login is refused ends',
  async () => {
    const url = new URL(system.database.url);
    url.username = 'nobody_known';
    const service = await launch('simulated-venue', { DATABASE_URL: url.href });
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
