import { chownSync, copyFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Client } from 'pg';
import type { PostgresServer } from '../../src/dev/postgres';
import { postgresUser } from '../../src/dev/postgres-user';
import type { Certificates } from '../support/certificates';

const RULES = `
  host all postgres all scram-sha-256
  hostssl all localhost all cert
  hostssl all all all scram-sha-256
`;

/** Makes PostgreSQL accept everyone but its superuser only with TLS. The user `localhost` logs in with its certificate. */
export async function securePostgres(
  { url }: PostgresServer,
  { ca, cert, key }: Certificates,
): Promise<void> {
  const admin = new Client({ connectionString: url });
  await admin.connect();
  const { rows } = await admin.query<{ hba_file: string }>('show hba_file');
  const rules = rows[0]!.hba_file;
  for (const [name, file] of Object.entries({ ca, cert, key })) {
    const copy = join(dirname(rules), basename(file));
    copyFileSync(file, copy);
    const owner = postgresUser();
    if (owner !== undefined) chownSync(copy, owner.uid, owner.gid);
    await admin.query(`alter system set ssl_${name}_file = '${copy}'`);
  }
  writeFileSync(rules, RULES);
  await admin.query('alter system set ssl = on');
  await admin.query('select pg_reload_conf()');
  await admin.end();
}
