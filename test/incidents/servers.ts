import { execFile } from 'node:child_process';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { startKafka } from '../../src/dev/kafka';
import type { RunningServer } from '../../src/dev/managed-process';
import { postgresFor, startPostgres } from '../../src/dev/postgres';
import { provide } from '../../src/dev/programs/program';
import { startTemporal, type TemporalOptions } from '../../src/dev/temporal';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { createCertificates } from '../support/certificates';
import { freeTestPort } from '../support/ports';
import { securePostgres } from '../database/secured-postgres';
import { ONE_PARTITION } from '../torture/servers';
import type { Env } from './service';

const TIMEOUT_MS = 120_000;
export const PASSWORD = 'password1';

export interface Outcome {
  readonly isOk: boolean;
  /** Standard output and standard error. */
  readonly output: string;
}

/** Runs a program that may fail. */
export async function attempt(command: string, args: readonly string[], env: Env = {}): Promise<Outcome> {
  const options = { env: { PATH: process.env['PATH'], ...env }, timeout: TIMEOUT_MS };
  try {
    const { stdout, stderr } = await promisify(execFile)(command, args, options);
    return { isOk: true, output: stdout + stderr };
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string };
    return { isOk: false, output: stdout + stderr };
  }
}

export async function run(command: string, ...args: readonly string[]): Promise<string> {
  const { isOk, output } = await attempt(command, args);
  if (!isOk) throw new Error(`${command} has failed: ${output}`);
  return output.trim();
}

export async function connect(url: string): Promise<Client> {
  const limits = { connectionTimeoutMillis: TIMEOUT_MS, query_timeout: TIMEOUT_MS };
  const client = new Client({ connectionString: url, application_name: 'psql', ...limits });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** Runs the statements in one session, and returns the first column of the last one. */
async function query(url: string, ...statements: readonly string[]): Promise<string[]> {
  const client = await connect(url);
  try {
    let rows: string[][] = [];
    for (const text of statements) ({ rows } = await client.query<string[]>({ text, rowMode: 'array' }));
    return rows.map(([value]) => String(value));
  } finally {
    await client.end();
  }
}

/** Starts a server that can be stopped, and started again on its port. */
async function keep<Server extends RunningServer>(
  lifecycle: Lifecycle,
  start: (port: number, settings?: TemporalOptions['settings']) => Promise<Server>,
) {
  const port = await freeTestPort();
  let starting = start(port);
  const stop = async (): Promise<void> => (await starting).stop();
  lifecycle.started('server', stop);
  const restart = async (settings?: TemporalOptions['settings']): Promise<void> => {
    await stop();
    await (starting = start(port, settings));
  };
  return { ...(await starting), stop, restart };
}

/** Starts one of each server. PostgreSQL has TLS, and the empty database `tekil`. */
export async function startServers(folder: string, lifecycle: Lifecycle) {
  const dataDir = join(folder, 'data');
  lifecycle.started('data', () => {
    rmSync(dataDir, { recursive: true, force: true });
    return Promise.resolve();
  });
  const [postgres, kafka, temporal] = await Promise.all([
    keep(lifecycle, (port) => startPostgres({ dataDir, port, durable: false })),
    keep(lifecycle, (port) => startKafka({ dataDir, port })),
    keep(lifecycle, (port, settings) =>
      startTemporal({ dataDir, port, ui: false, settings: { ...ONE_PARTITION, ...settings } }),
    ),
  ]);
  const certificates = createCertificates();
  await securePostgres(postgres, certificates);
  const [rules] = await query(postgres.url, 'show hba_file');
  // PgBouncer connects without TLS.
  appendFileSync(rules!, 'host all tekil all scram-sha-256\n');
  await query(
    postgres.url,
    'select pg_reload_conf()',
    `create role tekil_owner login createrole password '${PASSWORD}'`,
    'create database tekil owner tekil_owner',
  );
  const superuserUrl = Object.assign(new URL(postgres.url), { pathname: '/tekil' }).href;
  const programs = await provide(postgresFor(dataDir));
  return {
    kafka,
    temporal,
    postgres: {
      ...postgres,
      url: superuserUrl,
      authorityFile: certificates.ca,
      urlOf: (user: string, database = 'tekil') =>
        `postgres://${user}:${PASSWORD}@localhost:${postgres.port}/${database}?sslmode=verify-full&sslrootcert=${certificates.ca}`,
      run: (program: string, ...args: readonly string[]) => run(join(programs, program), ...args),
    },
    /** Runs statements as the superuser. */
    sql: (...statements: readonly string[]) => query(superuserUrl, ...statements),
  };
}
