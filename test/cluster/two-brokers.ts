import { randomBytes } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startKafka } from '../../src/dev/kafka';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { freeTestPort } from '../support/ports';

/** The secured listener takes unsigned tokens, without TLS. */
const TOKEN_LOGINS = [
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms=OAUTHBEARER',
  'listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";',
];

export function unsignedToken(): string {
  const parts = [{ alg: 'none' }, { sub: 'tekil', exp: Math.floor(Date.now() / 1_000) + 3_600 }];
  return parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('');
}

/** Starts two brokers. The first is the only controller, so the cluster works without the second. */
export async function startTwoBrokers(lifecycle: Lifecycle) {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-brokers-'));
  lifecycle.started('folder', () => rm(folder, { recursive: true, force: true }));
  const cluster = {
    clusterId: randomBytes(16).toString('base64url'),
    controllerPorts: [await freeTestPort()],
  };
  const start = async (nodeId: number) => {
    const [port, securedPort] = [await freeTestPort(), await freeTestPort()];
    const withoutController = [
      'process.roles=broker',
      `listeners=PLAINTEXT://127.0.0.1:${port},SASL_SSL://127.0.0.1:${securedPort}`,
    ];
    // A later line replaces an earlier one.
    const properties = [...TOKEN_LOGINS, ...(nodeId === 1 ? [] : withoutController)];
    const server = await startKafka({
      dataDir: join(folder, `broker-${nodeId}`),
      port,
      cluster: { ...cluster, nodeId },
      securedListener: { port: securedPort, users: {}, properties },
    });
    lifecycle.started('broker', () => server.kill());
    return { ...server, tokenAddress: `127.0.0.1:${securedPort}` };
  };
  const [first, second] = await Promise.all([start(1), start(2)]);
  return { first, second, restartSecond: () => start(2) };
}
