import type { Client, ClientConfig } from 'pg';
import { noteConnectionAttempt, noteStatementFailure } from './connection-failures';
import { DatabaseClient } from './database-client';
import { KIND, openSpans, substep } from './tracing';

/**
 * A connection whose `query_timeout` counts from the previous answer. pg counts from the sending, so the statements of a pipeline
 * would share one limit, and a server that answers each in time would seem unreachable.
 */
export class PipelinedClient extends DatabaseClient {
  readonly #timeoutMs: number | undefined;
  readonly #address: string | undefined;
  readonly #failure: Error | undefined;
  #unanswered = 0;
  #timer: NodeJS.Timeout | undefined;

  /** @param failure the error with which `connect` fails instead of connecting */
  constructor(config: ClientConfig, failure?: Error) {
    super(failure === undefined ? { ...config, query_timeout: 0 } : {});
    this.#timeoutMs = config.query_timeout;
    this.#address = config.connectionString;
    this.#failure = failure;
  }

  /** Only the pool calls this, with a callback. Emits `loginEnd` first, also after a failure. */
  override connect(callback?: unknown): never {
    const settle = (error?: Error | null): void => {
      // If pg gives up by itself, as without a password, it leaves the socket open, and a command could not exit.
      if (error) this.connection.stream.destroy();
      this.emit('loginEnd');
      noteConnectionAttempt(this.#address, error ?? undefined);
      (callback as typeof settle)(error);
    };
    if (this.#failure === undefined) super.connect(settle);
    else setImmediate(settle, this.#failure);
    return undefined as never;
  }

  /** The pool passes a callback, and other callers take the promise. Only `never` fits all overloads of pg. */
  override query(...args: unknown[]): never {
    const callback =
      typeof args.at(-1) === 'function'
        ? (args.pop() as (error: unknown, result?: unknown) => void)
        : undefined;
    const answer = super.query(...(args as [string]));
    this.#unanswered += 1;
    if (this.#unanswered === 1) this.#restartTimer();
    const settle = (error: unknown, result?: unknown): void => {
      this.#unanswered -= 1;
      this.#restartTimer();
      if (error !== undefined) noteStatementFailure(this.#address, error);
      callback?.(error, result);
    };
    answer.then((result) => {
      settle(undefined, result);
    }, settle);
    // The pool traces its own statements: it may call this while it serves another caller.
    return (callback === undefined ? traceStatement(args[0], () => answer) : answer) as never;
  }

  #restartTimer(): void {
    clearTimeout(this.#timer);
    if (this.#unanswered === 0 || this.#timeoutMs === undefined) return;
    // Every unanswered statement fails with this error, which has the text of pg's own.
    this.#timer = setTimeout(
      () => this.connection.stream.destroy(new Error('Query read timeout')),
      this.#timeoutMs,
    );
  }
}

const STATEMENT = { ...KIND.client, 'db.system.name': 'postgresql' };

/** Shows a statement in the steps that wait for it: by its name or its first word, and never with its values. */
export function traceStatement<T>(statement: unknown, run: () => Promise<T>): Promise<T> {
  if (openSpans().length === 0) return run();
  const { name, text = statement } = statement as { readonly name?: string; readonly text?: string };
  return substep(name ?? /[a-z]+/i.exec(String(text))?.[0] ?? 'statement', run, STATEMENT);
}

/**
 * The constructor for a pool's connections. The files of TLS and of the password are read in it, and the pool also calls it where
 * nobody can catch an error.
 */
export const PoolConnection = function (config: ClientConfig): Client {
  try {
    return new PipelinedClient(config);
  } catch (error) {
    return new PipelinedClient(config, error as Error);
  }
} as unknown as new () => Client;
