import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Client } from 'pg';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { openEngineDatabase } from '../../src/fix/engine-database';
import { silentLogger } from '../../src/platform/logger';
import { createCertificates, type Certificates } from '../support/certificates';
import { fixEngine, startStandIn, type StandIn } from './fix-venues';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { describeWith } from '../support/outside';
import { securePostgres } from '../database/secured-postgres';
import { startService } from '../support/service-process';

describeWith('openssl')('the FIX engine, with a database that demands TLS', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-fix-database-'));
  let certificates: Certificates;
  let postgres: PostgresServer;
  let venue: StandIn;
  let topics: TestTopics;

  const urlOf = (login: string, parameters: string): string =>
    `postgres://${login}@localhost:${postgres.port}/postgres?${parameters}`.replace(
      /<(ca|cert|key)>/g,
      (_, name: keyof Certificates) => certificates[name],
    );

  async function query(url: string, text = 'select'): Promise<void> {
    const client = new Client({ connectionString: url });
    await client.connect();
    await client.query(text);
    await client.end();
  }

  beforeAll(async () => {
    certificates = createCertificates();
    postgres = await startPostgres({ dataDir: folder, durable: false });
    venue = await startStandIn('restart', () => undefined);
    topics = await createTestTopics(1);
    await securePostgres(postgres, certificates);
    await query(postgres.url, `create role tekil superuser login password 'a@b'`);
    await query(postgres.url, 'create role localhost superuser login');
  });
  afterAll(async () => {
    await Promise.all([postgres.stop(), venue.stop(), topics.drop()]);
    for (const each of [folder, dirname(certificates.ca)]) rmSync(each, { recursive: true });
  });

  test.each([
    { login: 'tekil:a%40b', parameters: 'sslmode=verify-full&sslrootcert=<ca>', isTrusted: false },
    { login: 'tekil:a%40b', parameters: 'sslmode=verify-full', isTrusted: true },
    { login: 'tekil:a%40b', parameters: 'ssl=true', isTrusted: true },
    { login: 'tekil:a%40b', parameters: 'sslmode=no-verify', isTrusted: false },
    { login: 'tekil:a%40b', parameters: 'sslmode=require&uselibpqcompat=true', isTrusted: false },
    { login: 'localhost', parameters: 'sslrootcert=<ca>&sslcert=<cert>&sslkey=<key>', isTrusted: false },
    { login: 'tekil', parameters: 'sslrootcert=<ca>', isTrusted: false },
  ])('logs on as $login with $parameters', async ({ login, parameters, isTrusted }) => {
    writeFileSync(join(folder, 'password'), 'a@b\n');
    const engine = await fixEngine();
    const session = { host: '127.0.0.1', port: venue.port, tls: false, senderCompId: 'A', targetCompId: 'B' };
    writeFileSync(join(folder, 'fix.json'), JSON.stringify({ ...session, numbers: 'restart' }));
    // It is ready when it has logged on.
    const adapter = await startService('dist/src/services/fix-adapter.js', {
      VENUE_DATABASE_URL: urlOf(login, parameters),
      ...(login === 'tekil' ? { VENUE_DATABASE_PASSWORD_FILE: join(folder, 'password') } : {}),
      ...(isTrusted ? { NODE_EXTRA_CA_CERTS: certificates.ca } : {}),
      KAFKA_BROKERS: process.env['KAFKA_BROKERS']!,
      KAFKA_TOPIC_PREFIX: topics.prefix,
      FIX_GROUP_ID: `${topics.prefix}fix`,
      FIX_SETTINGS_FILE: join(folder, 'fix.json'),
      FIX_ENGINE_FOLDER: engine.folder,
      FIX_JAVA: engine.java,
    });
    await adapter.stop();
    expect(adapter.log()).toContain('the FIX line is up');
    expect(adapter.log()).not.toContain('failed');
  });

  /** Returns why the tunnel has ended a connection. */
  async function refusalOf(databaseUrl: string, database?: string): Promise<string> {
    const logger = silentLogger();
    const warn = jest.spyOn(logger, 'warn');
    const tunnel = await openEngineDatabase(databaseUrl, logger);
    const url = new URL(tunnel.url);
    url.pathname = database ?? url.pathname;
    await expect(query(url.href)).rejects.toThrow('Connection terminated');
    await tunnel.close();
    return (warn.mock.calls[0]![0] as { err: Error }).err.message;
  }

  test('verifies the certificate with sslmode=require, and never falls back to plain text', async () => {
    expect(await refusalOf(urlOf('tekil:a%40b', 'sslmode=require'))).toContain('certificate');
    expect(await refusalOf(`${process.env['DATABASE_URL']}?ssl=true`)).toContain('does not offer TLS');
  });

  test('shares its client certificate with no other program of the machine', async () => {
    const url = urlOf('localhost', 'sslrootcert=<ca>&sslcert=<cert>&sslkey=<key>');
    expect(await refusalOf(url, 'postgres')).toContain('another program');
  });
});
