import { setTimeout as sleep } from 'node:timers/promises';
import {
  Client,
  DatabaseError,
  escapeIdentifier,
  type QueryConfig,
  type QueryResult,
  type QueryResultRow,
} from 'pg';
import { createLimiter } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import { repeat, type Repetition } from '../../platform/repeat';

export interface LockOptions {
  readonly databaseUrl: string;
  /** The schema that belongs to this adapter alone. */
  readonly schema: string;
  /** Called if another process has taken over the journal. */
  readonly onFatal: (error: unknown) => void;
}

/** A pool, or the connection that holds the lock. */
export interface Queryable {
  query<Row extends QueryResultRow>(statement: QueryConfig): Promise<QueryResult<Row>>;
}

/** The first half of the advisory lock of each journal; the second is the hash of its schema. */
export const JOURNAL_LOCK_CLASS = 702_453;
/**
 * The first half of the shared locks by which adapters recognise each other. The second is the hash of the stream of commands that
 * one takes, or 0, which every version after 0.3.0 holds.
 */
export const STREAM_LOCK_CLASS = 702_454;

const CONNECT_TIMEOUT_MS = 5_000;
const STATEMENT_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 1_000;
/** The server has become a replica, so only a new connection can find the primary. */
const READ_ONLY = '25006';
/** Identifies a session in pg_stat_activity. A process id alone can be used again after a restart. */
const SESSION = `pid || ' ' || extract(epoch from backend_start)`;

/**
 * The lock that gives a journal to one process. It belongs to a connection, and commands are stored and released for sending on
 * that same connection. So a process that has lost the lock can't take a command, even before it notices the loss.
 */
export class JournalLock implements Queryable {
  readonly #options: LockOptions;
  readonly #logger: Logger;
  readonly #inTurn = createLimiter(1);
  #client: Client | undefined;
  /** The sessions of this process that may still hold the lock. */
  #sessions: string[] = [];
  #stream: string | undefined;
  #watch: Repetition | undefined;

  constructor(options: LockOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
  }

  /** Waits until no other process has the journal. @throws if PostgreSQL can't be reached at first */
  async acquire(): Promise<void> {
    if (await this.#tryToLock()) this.#logger.info('another process uses the journal; waiting for it to end');
    while (this.#client === undefined) {
      await sleep(POLL_INTERVAL_MS);
      await this.#tryToLock().catch((error: unknown) => {
        this.#logger.warn({ err: error }, 'the lock of the journal could not be requested');
      });
    }
    this.#watch = repeat(() => this.#keep(), POLL_INTERVAL_MS);
  }

  /** Runs a statement under the lock. @throws if the lock isn't held */
  query<Row extends QueryResultRow>(statement: QueryConfig): Promise<QueryResult<Row>> {
    return this.#inTurn(async () => {
      const client = this.#client;
      if (client === undefined) throw new Error('the adapter does not hold the lock of its journal');
      try {
        return await client.query<Row>(statement);
      } catch (error) {
        if (!(error instanceof DatabaseError) || error.code === READ_ONLY) {
          this.#logger.warn(
            { err: error },
            'the lock of the journal is lost; commands wait until it is back',
          );
          this.#disconnect();
        }
        throw error;
      }
    });
  }

  /** Shows other adapters on this PostgreSQL server which stream of commands this one takes. */
  async announce(stream: string): Promise<void> {
    this.#stream = stream;
    await lockStream(this, stream);
  }

  async release(): Promise<void> {
    await this.#watch?.stop();
    await this.query({ text: 'select pg_advisory_unlock_all()' }).catch(() => undefined);
    this.#disconnect();
  }

  #disconnect(): void {
    void this.#client?.end();
    this.#client = undefined;
  }

  async #keep(): Promise<void> {
    // A connection that was cut silently fails only when it is used.
    await this.query({ text: 'select' }).catch(() => undefined);
    if (this.#client !== undefined) return;
    const isTakenOver = await this.#tryToLock().catch((error: unknown) => {
      this.#logger.debug({ err: error }, 'the lock of the journal is not back yet');
      return false;
    });
    if (!isTakenOver) return;
    void this.#watch?.stop();
    this.#options.onFatal(new Error('another process has taken over the journal'));
  }

  /** Takes the lock if it is free. Returns true if another process has it. */
  async #tryToLock(): Promise<boolean> {
    const { schema } = this.#options;
    const client = createClient(this.#options, this.#logger);
    try {
      await client.connect();
      await client.query(sessionSettings(schema));
      const lingering = await endSessions(client, this.#sessions);
      this.#sessions = [...lingering, await readSession(client)];
      if (!(await isFree(client, schema))) {
        this.#sessions = lingering;
        return lingering.length === 0;
      }
      if (this.#stream !== undefined) await lockStream(client, this.#stream);
      this.#client = client;
      return false;
    } finally {
      if (this.#client !== client) void client.end();
    }
  }
}

function createClient({ databaseUrl }: LockOptions, logger: Logger): Client {
  const client = new Client({
    connectionString: databaseUrl,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    query_timeout: STATEMENT_TIMEOUT_MS + 1_000,
    application_name: 'tekil venue adapter lock',
  });
  return client.on('error', (error) => {
    logger.debug({ err: error }, 'the connection with the lock of the journal failed');
  });
}

/** With these keepalives, PostgreSQL notices within half a minute that the machine of the process is gone. */
function sessionSettings(schema: string): string {
  return `
    set tcp_keepalives_idle = 10; set tcp_keepalives_interval = 5; set tcp_keepalives_count = 3;
    set tcp_user_timeout = 25000;
    set statement_timeout = ${STATEMENT_TIMEOUT_MS};
    set default_transaction_isolation = 'read committed';
    set search_path = ${escapeIdentifier(schema)};
    select pg_advisory_lock_shared(${STREAM_LOCK_CLASS}, 0)`;
}

async function readSession(client: Client): Promise<string> {
  const { rows } = await client.query<{ session: string }>(
    `select ${SESSION} as session from pg_stat_activity where pid = pg_backend_pid()`,
  );
  return rows[0]?.session ?? '';
}

/** Ends earlier sessions of this process that still hold the lock, and returns them. */
async function endSessions(client: Client, sessions: readonly string[]): Promise<string[]> {
  const { rows } = await client.query<{ session: string }>(
    `select ${SESSION} as session, pg_terminate_backend(pid) from pg_stat_activity
     where ${SESSION} = any($1::text[])
       and pid in (select pid from pg_locks where locktype = 'advisory' and classid = $2::oid)`,
    [sessions, JOURNAL_LOCK_CLASS],
  );
  return rows.map(({ session }) => session);
}

async function isFree(client: Client, schema: string): Promise<boolean> {
  const { rows } = await client.query<{ free: boolean }>(
    'select pg_try_advisory_lock($1::int, hashtext($2::text)) as free',
    [JOURNAL_LOCK_CLASS, schema],
  );
  return rows[0]?.free === true;
}

async function lockStream(connection: Queryable, stream: string): Promise<void> {
  await connection.query({
    text: 'select pg_advisory_lock_shared($1::int, hashtext($2::text))',
    values: [STREAM_LOCK_CLASS, stream],
  });
}
