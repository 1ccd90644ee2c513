import { Socket } from 'node:net';
import { Pool, type PoolConfig } from 'pg';
import { PoolConnection, traceStatement, type PipelinedClient } from './pipelined-client';

/** A login that the server has begun to answer may take this many times as long as a caller waits. */
const LOGIN_TIMEOUT_FACTOR = 5;
/** Node.js runs a longer timer at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** A caller in pg's pool. If it has timed out, the pool keeps the connection that it has opened for it. */
interface Caller {
  timedOut?: boolean;
  readonly callback: (error: Error) => void;
}

/** Members of pg's pool that aren't public. */
interface PoolInternals {
  readonly _clients: readonly PipelinedClient[];
  readonly newClient: (this: Pool, caller: Caller) => void;
}

/** The error has the text of pg's own, by which it is classified. */
const timeoutError = (): Error => new Error('Connection terminated due to connection timeout');

/**
 * A pool in which a slow login outlasts its caller's wait, and then serves the next caller. pg ends both after
 * `connectionTimeoutMillis`, so an overloaded machine would begin one login after another and finish none.
 */
export class LoginPool extends Pool {
  readonly #waitMs: number;
  /** The logins whose callers have given up. */
  readonly #late = new Set<PipelinedClient>();

  constructor(config: PoolConfig & { readonly connectionTimeoutMillis: number }) {
    super({ ...config, Client: PoolConnection });
    this.#waitMs = config.connectionTimeoutMillis;
  }

  /** Replaces the method with which pg's pool opens a connection. */
  newClient(caller: Caller): void {
    // Without the option, pg sets no timers for the login. It still needs it for callers in its queue.
    this.options.connectionTimeoutMillis = 0;
    try {
      (Pool.prototype as unknown as PoolInternals).newClient.call(this, caller);
    } finally {
      this.options.connectionTimeoutMillis = this.#waitMs;
    }
    const connection = (this as unknown as PoolInternals)._clients.at(-1);
    if (connection === undefined) throw new Error("pg's pool has not listed its new connection");
    this.#limitLogin(connection, caller);
  }

  /** The span of a statement includes its wait for a connection. Only `never` fits all overloads of pg. */
  override query(...args: unknown[]): never {
    return traceStatement(args[0], () => super.query(...(args as [string]))) as never;
  }

  /** Doesn't wait for logins that have no caller. Only `never` fits both overloads of pg. */
  override end(...args: unknown[]): never {
    for (const connection of this.#late) abort(connection);
    return super.end(...(args as [])) as never;
  }

  #limitLogin(connection: PipelinedClient, caller: Caller): void {
    const wait = setTimeout(() => {
      if (this.ending) abort(connection);
      else this.#late.add(connection);
      // A caller from the queue has had a timer of its own.
      if (caller.timedOut === true) return;
      caller.timedOut = true;
      caller.callback(timeoutError());
    }, this.#waitMs);
    const limit = setTimeout(abort, Math.min(this.#waitMs * LOGIN_TIMEOUT_FACTOR, MAX_TIMER_MS), connection);
    const stopWatching = abortIfSilent(connection, this.#waitMs);
    connection.once('loginEnd', () => {
      clearTimeout(wait);
      clearTimeout(limit);
      stopWatching();
      this.#late.delete(connection);
    });
  }
}

function abort({ connection }: PipelinedClient): void {
  connection.stream.destroy(timeoutError());
}

/**
 * Aborts a login unless the server accepts the connection within `timeoutMs`, and then sends something within `timeoutMs`. After a
 * failover, its place in the pool is needed for the new primary. Accepting isn't enough: a frozen server and a balancer do that, too.
 * @returns a function that ends the watch
 */
function abortIfSilent(connection: PipelinedClient, timeoutMs: number): () => void {
  // TLS later wraps this socket, which goes on counting.
  const socket = connection.connection.stream;
  let timer: NodeJS.Timeout | undefined;
  let verdict: NodeJS.Immediate | undefined;
  const stop = (): void => {
    clearTimeout(timer);
    clearImmediate(verdict);
  };
  const restart = (): void => {
    stop();
    timer = setTimeout(() => {
      // After a stall of this process, timers run before it reads what has arrived meanwhile.
      verdict = setImmediate(() => {
        if (!(socket instanceof Socket) || socket.bytesRead === 0) abort(connection);
      });
    }, timeoutMs);
  };
  restart();
  socket.once('connect', restart);
  return stop;
}
