import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';
import { storeSession } from '../../src/db/operators/console-sessions';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { probeOnce } from '../../src/platform/probe/probe';
import { createCertificates } from '../support/certificates';
import { testWith } from '../support/outside';
import { startPgBouncer } from '../database/pgbouncer';
import { securePostgres } from '../database/secured-postgres';
import { waitFor } from '../support/wait-for';

/** These faults concern a whole server, so the tests have their own. */

const dataDir = mkdtempSync(join(tmpdir(), 'tekil-probe-'));
let server: PostgresServer;
let admin: Client;

beforeAll(async () => {
  server = await startPostgres({ dataDir, durable: false });
  admin = new Client({ connectionString: server.url, query_timeout: 20_000 });
  await admin.connect();
  await admin.query(`
    create role adapter login password 'secret';
    create table console_sessions (id_hash bytea, sealed_key bytea, ends_at timestamptz)`);
});
afterAll(async () => {
  await admin.end();
  await server.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

async function requireStandby(name: string): Promise<void> {
  await admin.query(`alter system set synchronous_standby_names = '${name}'`);
  await admin.query('select pg_reload_conf()');
}

const untilCause = (cause: string | undefined, connectionString: string) =>
  waitFor(`the cause ${cause}`, async () => {
    expect((await probeOnce({ connectionString, timeoutMs: 500 })).fault?.cause).toBe(cause);
    return true;
  });

testWith('pgbouncer')(
  'a missing standby is named to each role, leaves one session, and allows a sign-in',
  async () => {
    const pooler = await startPgBouncer('session', server.url);
    const urls = [pooler.through(server.url), server.url, server.url.replace(/\/\/.*@/, '//adapter:secret@')];
    try {
      await requireStandby('gone');
      for (const url of urls) await untilCause('standby', url);
      const probes = `select from pg_stat_activity where application_name = 'tekil probe'`;
      await waitFor('a single session', async () => (await admin.query(probes)).rowCount === 1);
      await storeSession(admin, Buffer.from('id'), Buffer.from('key'), 1_000);
      expect((await admin.query('show synchronous_commit')).rows).toEqual([{ synchronous_commit: 'on' }]);
      await requireStandby('');
      for (const url of urls) await untilCause(undefined, url);
    } finally {
      await pooler.stop();
    }
  },
);

testWith('openssl')(
  "another authority's certificate is a fault, and the right one shows its end",
  async () => {
    const certificates = createCertificates();
    await securePostgres(server, certificates);
    const connectionString = `${server.url}?sslmode=verify-full&sslrootcert=${certificates.ca}`;
    await untilCause(undefined, connectionString);
    const { certificateEndsAtMs } = await probeOnce({ connectionString, timeoutMs: 20_000 });
    expect(certificateEndsAtMs).toBe(
      Date.parse(new X509Certificate(readFileSync(certificates.cert)).validTo),
    );
    await untilCause('certificate', `${server.url}?sslmode=verify-full`);
  },
);
