import { ProblemError } from '../responses';

/** Runs the lookup of an account's idempotency key when it is that account's turn. */
export type KeyLookups = <T>(accountId: string, lookUp: () => Promise<T>) => Promise<T>;

/**
 * Limits the lookups of idempotency keys to half of the pool. Each order and each retry needs one before the queue of new orders can
 * limit it. With a slow database, they would stand before every statement of the orders in progress, and none of those would end.
 * The accounts take turns, so that one's flood doesn't hold up another's order.
 * @param maxWaitMs a lookup that has no turn by then never runs
 */
export function createKeyLookups(poolSize: number, maxWaitMs: number): KeyLookups {
  let free = Math.ceil(poolSize / 2);
  /** The first account is next. Each has at least one waiting lookup, the oldest first. */
  const waiting = new Map<string, Set<() => void>>();

  const awaitTurn = (accountId: string): Promise<void> =>
    new Promise((resolve, reject) => {
      const ofAccount = waiting.get(accountId) ?? new Set();
      const leave = (): void => {
        clearTimeout(timer);
        ofAccount.delete(start);
        if (ofAccount.size === 0) waiting.delete(accountId);
      };
      const start = (): void => {
        waiting.delete(accountId);
        waiting.set(accountId, ofAccount);
        leave();
        resolve();
      };
      const timer = setTimeout(() => {
        leave();
        // Not OVERLOADED with its "nothing was done", because this may be the retry of an accepted order.
        reject(new ProblemError('DATABASE_UNAVAILABLE', 'it is safe to send the same request again'));
      }, maxWaitMs);
      waiting.set(accountId, ofAccount.add(start));
    });

  return async (accountId, lookUp) => {
    if (free > 0) free -= 1;
    else await awaitTurn(accountId);
    try {
      return await lookUp();
    } finally {
      const [ofNextAccount = []] = waiting.values();
      const [startNext] = ofNextAccount;
      if (startNext === undefined) free += 1;
      else startNext();
    }
  };
}
