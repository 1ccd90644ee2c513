import { setImmediate } from 'node:timers';

/** Few, because a cancel needs about ten turns of the event loop, and waits for these in each. */
const REQUESTS_PER_TURN = 8;
/** Requests give way to new connections for this long at a time, so that a flood of those can't stop them. */
const MAX_YIELD_MS = 100;

/**
 * Keeps the turns of the event loop short in a burst. Node.js accepts only a few connections in each turn, so long turns leave connections in the
 * kernel's queue, where nothing goes first and nothing is refused. Requests wait here instead: until a turn has accepted no connection,
 * and then a few at a time. The request's deadline bounds the wait, and the open connections bound the line.
 */
export class RequestLine {
  readonly #waiting: (() => void)[] = [];
  #hasAccepted = false;
  #yieldsSinceMs = 0;

  /** Call this for each new connection. */
  noteConnection(): void {
    this.#hasAccepted = true;
  }

  /** Calls `begin` when it is the request's turn. */
  enter(begin: () => void): void {
    if (this.#waiting.push(begin) > 1) return;
    this.#yieldsSinceMs = performance.now();
    this.#awaitTurn();
  }

  #awaitTurn(): void {
    setImmediate(() => {
      const yields = this.#hasAccepted && performance.now() - this.#yieldsSinceMs < MAX_YIELD_MS;
      this.#hasAccepted = false;
      const due = yields ? [] : this.#waiting.splice(0, REQUESTS_PER_TURN);
      if (!yields) this.#yieldsSinceMs = performance.now();
      if (this.#waiting.length > 0) this.#awaitTurn();
      for (const begin of due) begin();
    });
  }
}
