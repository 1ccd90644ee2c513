import { setTimeout as sleep } from 'node:timers/promises';
import {
  DatabaseError,
  escapeIdentifier,
  type Client,
  type QueryConfig,
  type QueryResult,
  type QueryResultRow,
} from 'pg';
import { DatabaseClient } from '../../platform/database-client';
import { failureText } from '../../platform/failure-text';
import { createLimiter } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import { PlanWatch, TableSizes } from '../../platform/plan-watch';
import { CONNECTION_CHECK_INTERVAL_MS, planByKey } from '../../platform/postgres-pool';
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
 * one takes.
 */
export const STREAM_LOCK_CLASS = 702_454;

const CONNECT_TIMEOUT_MS = 5_000;
const STATEMENT_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 1_000;
/** A standby ends the session of a process that has sent nothing during this many polls. A running one sends something in each. */
const MAX_SILENT_POLLS = 10;
/** The lock can have been taken away since an answer that is older than this. */
const MAX_ANSWER_AGE_MS = (MAX_SILENT_POLLS * POLL_INTERVAL_MS) / 2;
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
  readonly #plans = new PlanWatch(new TableSizes(CONNECTION_CHECK_INTERVAL_MS));
  #client: Client | undefined;
  /** The sessions of this process that may still hold the lock. */
  #sessions: string[] = [];
  /** The other process's last activity, and how often this one has seen it. */
  #silence: { readonly since: string | undefined; polls: number } = { since: undefined, polls: 0 };
  #stream: string | undefined;
  /** Why the last attempt to get the lock back has failed. */
  #fault: string | undefined;
  #watch: Repetition | undefined;

  constructor(options: LockOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
  }

  /** Waits until no running process has the journal. @throws if PostgreSQL can't be reached at first */
  async acquire(): Promise<void> {
    if (await this.#tryToLock()) this.#logger.info('another process uses the journal; waiting for it to end');
    while (this.#client === undefined) {
      await sleep(POLL_INTERVAL_MS);
      try {
        // `#tryToLock` must first end a session of this process that may have the lock.
        if (this.#sessions.length === 0) await this.#awaitRelease();
        await this.#tryToLock();
      } catch (error) {
        this.#logger.warn({ err: error }, 'the lock of the journal could not be requested');
      }
    }
    this.#watch = repeat(() => this.#keep(), POLL_INTERVAL_MS);
  }

  /** Runs a statement under the lock. @throws if the lock isn't held */
  query<Row extends QueryResultRow>(statement: QueryConfig): Promise<QueryResult<Row>> {
    return this.#inTurn(async () => {
      const client = this.#client;
      if (client === undefined)
        throw new Error(
          `the adapter does not hold the lock of its journal${this.#fault === undefined ? '' : `: ${this.#fault}`}`,
        );
      try {
        const sentAtMs = performance.now();
        const result = await client.query<Row>(statement);
        // A process that was suspended meanwhile must not act on the answer if a standby has taken over.
        if (performance.now() - sentAtMs > MAX_ANSWER_AGE_MS) await client.query('select');
        return result;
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

  /** @throws if the lock isn't held */
  async check(): Promise<void> {
    await this.query({ text: 'select' });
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
    await this.#plans.check((statement) => this.query(statement)).catch(() => undefined);
    if (this.#client !== undefined) return;
    const isTakenOver = await this.#tryToLock().catch((error: unknown) => {
      const level = failureText(error) === this.#fault ? 'debug' : 'warn';
      this.#fault = failureText(error);
      this.#logger[level]({ err: error }, 'the lock of the journal is not back yet');
      return false;
    });
    if (!isTakenOver) return;
    void this.#watch?.stop();
    this.#options.onFatal(new Error('another process has taken over the journal'));
  }

  /** Polls on one connection until the lock is free. Only a new one takes it, because after a failover this may be the old primary. */
  async #awaitRelease(): Promise<void> {
    const { schema } = this.#options;
    const client = createClient(this.#options, this.#logger);
    try {
      await client.connect();
      await client.query(sessionSettings(schema));
      while (await isHeld(client, schema)) {
        await this.#endSilentHolder(client);
        await sleep(POLL_INTERVAL_MS);
      }
    } finally {
      void client.end();
    }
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
        await this.#endSilentHolder(client);
        return lingering.length === 0;
      }
      if (this.#stream !== undefined) await lockStream(client, this.#stream);
      this.#client = client;
      this.#fault = undefined;
      return false;
    } finally {
      if (this.#client !== client) void client.end();
    }
  }

  /** Counts polls instead of time, because a pause of PostgreSQL or of this process says nothing about the other one. */
  async #endSilentHolder(client: Client): Promise<void> {
    const holder = await findWaitingHolder(client, this.#options.schema);
    if (holder?.since !== this.#silence.since) this.#silence = { since: holder?.since, polls: 0 };
    this.#silence.polls += 1;
    if (holder === undefined || this.#silence.polls <= MAX_SILENT_POLLS) return;
    this.#logger.warn(holder, 'the process that has the journal is silent; taking over');
    await endSessions(client, [holder.session]);
  }
}

function createClient({ databaseUrl }: LockOptions, logger: Logger): Client {
  const client = new DatabaseClient({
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
    ${planByKey('session')};
    set search_path = ${escapeIdentifier(schema)}`;
}

async function readSession(client: Client): Promise<string> {
  const { rows } = await client.query<{ session: string }>(
    `select ${SESSION} as session from pg_stat_activity where pid = pg_backend_pid()`,
  );
  return rows[0]?.session ?? '';
}

/** Finds the session with the lock, if it is waiting for its process. */
async function findWaitingHolder(
  client: Client,
  schema: string,
): Promise<{ session: string; since: string } | undefined> {
  const { rows } = await client.query<{ session: string; since: string }>(
    `with locks as (select pid, classid, objid from pg_locks where locktype = 'advisory' and objsubid = 2 and granted)
     select ${SESSION} as session, state_change::text as since from pg_stat_activity
     where datname = current_database() and wait_event_type = 'Client' and state <> 'disabled'
       and pid in (select pid from locks where classid = $1::oid and objid = hashtext($2::text)::oid)`,
    [JOURNAL_LOCK_CLASS, schema],
  );
  return rows[0];
}

/** Ends those of the sessions that still hold the lock, and returns them. */
async function endSessions(client: Client, sessions: readonly string[]): Promise<string[]> {
  const { rows } = await client.query<{ session: string }>(
    `select ${SESSION} as session, pg_terminate_backend(pid) from pg_stat_activity
     where ${SESSION} = any($1::text[])
       and pid in (select pid from pg_locks where locktype = 'advisory' and classid = $2::oid)`,
    [sessions, JOURNAL_LOCK_CLASS],
  );
  return rows.map(({ session }) => session);
}

async function isHeld(client: Client, schema: string): Promise<boolean> {
  const { rowCount } = await client.query(
    `select from pg_locks l join pg_database d on d.oid = l.database
     where d.datname = current_database() and locktype = 'advisory' and objsubid = 2 and granted
       and classid = $1::oid and objid = hashtext($2::text)::oid`,
    [JOURNAL_LOCK_CLASS, schema],
  );
  return rowCount !== 0;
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
