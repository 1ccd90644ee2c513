import { Client, type ClientConfig } from 'pg';

/**
 * A connection whose `query_timeout` counts from the previous answer. pg counts from the sending, so the statements of a pipeline
 * would share one limit, and a server that answers each in time would seem unreachable.
 */
export class PipelinedClient extends Client {
  readonly #timeoutMs: number | undefined;
  #unanswered = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(config: ClientConfig = {}) {
    super({ ...config, query_timeout: 0 });
    this.#timeoutMs = config.query_timeout;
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
      callback?.(error, result);
    };
    answer.then((result) => {
      settle(undefined, result);
    }, settle);
    return answer as never;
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
