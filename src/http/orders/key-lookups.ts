import { createLimiter, type Limiter } from '../../platform/limiter';
import { ProblemError } from '../responses';

/**
 * Limits the lookups of idempotency keys to half of the pool. Each order and each retry needs one before the queue of new orders can
 * limit it. With a slow database, they would stand before every statement of the orders in progress, and none of those would end.
 * @param maxWaitMs a lookup that has no turn by then never runs
 */
export function createKeyLookups(poolSize: number, maxWaitMs: number): Limiter {
  const inTurn = createLimiter(Math.ceil(poolSize / 2));
  return (lookUp) =>
    new Promise((resolve, reject) => {
      let isLate = false;
      const timer = setTimeout(() => {
        isLate = true;
        // Not OVERLOADED with its "nothing was done", because this may be the retry of an accepted order.
        reject(new ProblemError('DATABASE_UNAVAILABLE', 'it is safe to send the same request again'));
      }, maxWaitMs);
      inTurn(async () => {
        clearTimeout(timer);
        if (!isLate) resolve(await lookUp());
      }).catch(reject);
    });
}
