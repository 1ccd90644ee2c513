import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { createFilesOf } from '../../src/dev/data-directory';
import { postgresFor, startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { postgresUser } from '../../src/dev/postgres-user';
import { provide } from '../../src/dev/programs/program';
import { waitFor } from '../support/wait-for';
import { signalFamily } from './signal-family';

type Server = PostgresServer & { readonly pid: number };

const TIMEOUT_MS = 60_000;

const run = (command: string, ...args: readonly string[]) =>
  promisify(execFile)(command, args, { timeout: TIMEOUT_MS });

/** A primary with a synchronous standby, and what a failover manager does with them. */
export class PostgresPair {
  readonly #dataDir: string;
  readonly #route: (port: number) => Promise<void>;
  /** The primary comes first. */
  readonly #servers: Server[] = [];
  #started = 0;
  #signalLost: ((signal: NodeJS.Signals) => void) | undefined;

  constructor(dataDir: string, route: (port: number) => Promise<void>) {
    this.#dataDir = dataDir;
    this.#route = route;
  }

  /** Leads directly to the primary, or to the server that is about to become it. */
  get url(): string {
    return this.#servers[0]!.url;
  }

  async start(): Promise<void> {
    await this.#addServer();
    await this.#route(this.#servers[0]!.port);
    await this.addStandby();
  }

  lose(role: 'primary' | 'standby', how: 'freeze' | 'kill'): void {
    const [lost] = this.#servers.splice(role === 'primary' ? 0 : 1, 1);
    this.#signalLost = signalFamily(lost!.pid, how);
  }

  /** Lets the remaining server work alone. */
  async failOver(): Promise<void> {
    await this.#waitForStandbys('');
    await this.#query('select pg_promote() where pg_is_in_recovery()');
    await this.#route(this.#servers[0]!.port);
  }

  /** Ends the lost server, and makes a new standby from a base backup. */
  async addStandby(): Promise<void> {
    this.#endLost();
    await this.#addServer();
    await this.#waitForStandbys('*');
    const inSync = `select from pg_stat_replication where sync_state = 'sync' and state = 'streaming'`;
    await waitFor('the standby', async () => (await this.#query(inSync)) === 1);
  }

  async stop(): Promise<void> {
    this.#endLost();
    await Promise.all(this.#servers.map((server) => server.stop()));
  }

  #endLost(): void {
    this.#signalLost?.('SIGKILL');
    this.#signalLost = undefined;
  }

  async #addServer(): Promise<void> {
    const dataDir = join(this.#dataDir, `postgres-${(this.#started += 1)}`);
    const { folder } = createFilesOf(dataDir, 'postgres');
    const cluster = join(folder, 'cluster');
    if (this.#servers.length > 0) {
      const backup = join(await provide(postgresFor(dataDir)), 'pg_basebackup');
      await run(
        backup,
        '-d',
        this.url,
        '-D',
        cluster,
        '--write-recovery-conf',
        '--checkpoint=fast',
        '--no-sync',
      );
      writeFileSync(join(folder, 'password'), new URL(this.url).password);
      const user = postgresUser();
      if (user !== undefined) await run('chown', '-R', `${user.uid}:${user.gid}`, cluster);
    }
    const server = await startPostgres({ dataDir, durable: false });
    const pid = Number.parseInt(readFileSync(join(cluster, 'postmaster.pid'), 'utf8'), 10);
    this.#servers.push({ ...server, pid });
  }

  async #waitForStandbys(names: string): Promise<void> {
    await this.#query(`alter system set synchronous_standby_names = '${names}'`);
    await this.#query('select pg_reload_conf()');
  }

  async #query(text: string): Promise<number | null> {
    const client = new Client({
      connectionString: this.url,
      connectionTimeoutMillis: TIMEOUT_MS,
      query_timeout: TIMEOUT_MS,
    });
    await client.connect();
    try {
      return (await client.query(text)).rowCount;
    } finally {
      await client.end();
    }
  }
}
