import { findLateOrders } from '../../db/orders/late-orders';
import { findSubmissions, type Submission } from '../../db/orders/submissions';
import type { Pool } from '../../db/pool';
import { assert } from '../../domain/assert';
import type { LateOrders } from '../../domain/backpressure';
import type { OrderKey } from '../../domain/order';
import { coalesced } from '../../platform/limiter';
import { openSpans, withinSpans, type Span } from '../../platform/tracing';
import type { KeyLookups } from './key-lookups';

const MAX_KEYS_PER_LOOKUP = 50;

interface Lookup {
  readonly key: OrderKey;
  readonly spans: readonly Span[];
  readonly resolve: (submission: Submission) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The reads that come before an order can be refused. Requests that wait for one share a statement. One by one, a burst would outrun
 * them, and a lookup that never runs leaves its client in doubt.
 */
export class SharedReads {
  readonly findLateOrders: () => Promise<LateOrders>;
  readonly #pool: Pool;
  /** The oldest first. */
  readonly #waiting = new Set<Lookup>();

  constructor(pool: Pool, maxOrdersWhileBehind: number) {
    this.#pool = pool;
    this.findLateOrders = coalesced(() => findLateOrders(pool, maxOrdersWhileBehind));
  }

  /** Looks up an idempotency key in its account's turn, unless an earlier turn takes it along. */
  findSubmission(key: OrderKey, inTurn: KeyLookups): Promise<Submission> {
    return new Promise((resolve, reject) => {
      const lookup: Lookup = { key, spans: openSpans(), resolve, reject };
      this.#waiting.add(lookup);
      inTurn(key.accountId, () => this.#lookUp(lookup)).catch((error: unknown) => {
        if (this.#waiting.delete(lookup)) lookup.reject(error);
      });
    });
  }

  async #lookUp(own: Lookup): Promise<void> {
    if (!this.#waiting.delete(own)) return;
    const lookups = [own];
    for (const other of this.#waiting) {
      if (lookups.length === MAX_KEYS_PER_LOOKUP) break;
      this.#waiting.delete(other);
      lookups.push(other);
    }
    try {
      const keys = lookups.map(({ key }) => key);
      const spans = lookups.flatMap((each) => each.spans);
      const found = await withinSpans(spans, () => findSubmissions(this.#pool, keys));
      for (const [index, { resolve }] of lookups.entries()) {
        const submission = found[index];
        assert(submission !== undefined, 'the query returns one row for each key');
        resolve(submission);
      }
    } catch (error) {
      for (const { reject } of lookups) reject(error);
    }
  }
}
