import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ManagedProcess } from '../../src/dev/managed-process';
import { run } from '../../src/dev/programs/commands';
import { java } from '../../src/dev/programs/java';
import { fromMaven } from '../../src/dev/programs/maven';
import { provide, type Program } from '../../src/dev/programs/program';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { freeTestPort } from '../support/ports';

const VERSION = '26.7.3';
const START_TIMEOUT_MS = 900_000;

const keycloak: Program<string> = {
  name: 'Keycloak',
  remedy: 'let Maven download it',
  sources: [fromMaven(`keycloak-${VERSION}`, 176, [`org.keycloak:keycloak-quarkus-dist:${VERSION}:tar.gz`])],
};

/** Starts Keycloak with one realm, and returns its issuer. */
export async function startKeycloak(
  lifecycle: Lifecycle,
  realm: { readonly realm: string },
): Promise<string> {
  const archive = join(await provide(keycloak), `keycloak-quarkus-dist-${VERSION}.tar.gz`);
  const home = mkdtempSync(join(tmpdir(), 'tekil-keycloak-'));
  lifecycle.started("Keycloak's files", () => {
    rmSync(home, { recursive: true });
    return Promise.resolve();
  });
  await run('tar', ['-xzf', archive, '--strip-components=1'], { cwd: home, timeoutMs: START_TIMEOUT_MS });
  mkdirSync(join(home, 'data/import'), { recursive: true });
  writeFileSync(join(home, 'data/import', `${realm.realm}-realm.json`), JSON.stringify(realm));
  const port = await freeTestPort();
  const server = await ManagedProcess.start({
    name: 'Keycloak',
    command: join(home, 'bin/kc.sh'),
    args: ['start-dev', '--import-realm', '--http-host=127.0.0.1', `--http-port=${port}`],
    env: {
      PATH: process.env['PATH'],
      JAVA: (await provide(java)).path,
      JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1',
    },
    logFile: join(home, 'log'),
    log: 'new',
    pidFile: join(home, 'pid'),
    stopSignal: 'SIGTERM',
    stopTimeoutMs: 5_000,
  });
  lifecycle.started('Keycloak', () => server.stop());
  const issuer = `http://localhost:${port}/realms/${realm.realm}`;
  await server.waitUntilReady(async () => {
    if (
      !readFileSync(join(home, 'log'), 'utf8').includes('Listening on') ||
      !(await fetch(`${issuer}/.well-known/openid-configuration`)).ok
    )
      throw new Error('the realm is not served yet');
  }, START_TIMEOUT_MS);
  return issuer;
}
