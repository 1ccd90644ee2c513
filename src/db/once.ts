import { createHash } from 'node:crypto';
import type { BooksState } from '../contracts/system-state';
import { assert } from '../domain/assert';
import { watchDelay } from '../platform/probe/watch';
import { findBooksState } from './books';
import { databaseFault, HeldUpError } from './errors';
import type { Pool, PoolClient } from './pool';
import { findReceipt, storeReceipt, type Receipt, type ReceiptHead } from './receipts';
import { inTransaction, withoutDeferring } from './transaction';

/** An idempotency key, and what it counts for. */
export interface KeyScope {
  readonly key: string;
  /** The account that sends it. All commands have one sender. */
  readonly sender: string;
  /** The method and path, or the command. */
  readonly target: string;
  readonly by: string;
}

/** An operator's request with an idempotency key. */
export interface KeyedRequest extends KeyScope {
  /** With its quotes and repeats, as the receipts of 0.10.0 and earlier have it. */
  readonly keyAsSent?: string | undefined;
  /** Everything else that it says, as JSON values. Every release recognises the same text. */
  readonly content: unknown;
  /** The same in its canonical form. It has defaults, which a later release may add to. */
  readonly meaning: unknown;
  /** True if Tekil has made the key, which then doesn't show that the request is new. */
  readonly isMadeUp?: boolean;
}

/** The key has been used for a request with other content. Nothing was changed. */
export class KeyReusedError extends Error {
  override readonly name = 'KeyReusedError';
}

/** Undoes an attempt, because another one has committed first. */
class OvertakenError extends Error {}

export interface Steps<Prepared, Result> {
  /** Checks and other slow work before the transaction. */
  readonly prepare: () => Promise<Prepared>;
  /** Its result must survive JSON, and is published: no secrets. A refusal throws. */
  readonly change: (connection: PoolClient, prepared: Prepared) => Promise<Result>;
  /** True for the kill switch, which is carried out even if its key was used for something else. */
  readonly isUrgent?: boolean;
}

/**
 * Carries out one request at most once for its key, by storing a receipt in the transaction of the change. A retry gets the stored
 * result. The receipt comes last, so a key takes no lock for which a halt could wait. Without a key, this is a plain transaction.
 */
export class Once {
  /** True if the change is undone. `prepare` must then store nothing. */
  readonly isDryRun: boolean = false;
  readonly #request: KeyedRequest | undefined;
  #replayed: Receipt | undefined;

  constructor(request?: KeyedRequest) {
    this.#request = request;
  }

  /** True if the sender tells new requests from retries. */
  get hasKey(): boolean {
    return this.#request !== undefined && this.#request.isMadeUp !== true;
  }

  /** Set once the request has turned out to be a retry. */
  get replayed(): Pick<Receipt, 'at' | 'wasLost'> | undefined {
    return this.#replayed;
  }

  /** Tells the sender of a retry that nothing was done. */
  get notes(): string[] {
    if (this.#replayed === undefined) return [];
    const { at, wasLost } = this.#replayed;
    const cause = wasLost ? 'a restore' : 'a later change';
    return [
      `this request was carried out at ${at}, and not again now. After ${cause}, it may no longer be in force; to do it again, use a new idempotency key`,
    ];
  }

  /** For a request with several changes, each in a transaction of its own. */
  part(name: string): Once {
    return new Once(this.#request && { ...this.#request, target: `${this.#request.target} ${name}` });
  }

  /** @throws {KeyReusedError} */
  run<Result>(pool: Pool, change: (connection: PoolClient) => Promise<Result>): Promise<Result> {
    return this.runSteps(pool, { prepare: () => Promise.resolve(), change });
  }

  /** A retry skips both steps. @throws {KeyReusedError | HeldUpError} */
  runSteps<Prepared, Result>(pool: Pool, steps: Steps<Prepared, Result>): Promise<Result> {
    const running = this.#runSteps(pool, steps);
    return steps.isUrgent === true ? explainingDelay(pool, running) : running;
  }

  async #runSteps<Prepared, Result>(pool: Pool, steps: Steps<Prepared, Result>): Promise<Result> {
    const request = this.#request;
    if (request === undefined) return carryOut(pool, steps);
    const id = idOf(request);
    const hashes = { contentHash: hashOf(request.content), meaningHash: hashOf(request.meaning) };
    let receipt = (await findReceipt(pool, id)) ?? (await findBySpelling(pool, request));
    if (receipt === undefined) {
      try {
        return await carryOut(pool, withReceipt(steps, { ...request, id, ...hashes }));
      } catch (error) {
        if (databaseFault(error) !== 'permanent') throw error;
        // A refusal, too, can be the effect of another attempt.
        receipt = await findReceipt(pool, id);
        if (receipt === undefined) throw error;
      }
    }
    if (Object.values(hashes).some((hash) => receipt.hashes.includes(hash))) {
      this.#replayed = receipt;
      return receipt.result as Result;
    }
    if (steps.isUrgent === true) return carryOut(pool, steps);
    throw new KeyReusedError(`was used at ${receipt.at} for a request with other content; use a new one`);
  }
}

async function findBySpelling(pool: Pool, request: KeyedRequest): Promise<Receipt | undefined> {
  const { key, keyAsSent = key } = request;
  return keyAsSent === key ? undefined : findReceipt(pool, idOf({ ...request, key: keyAsSent }));
}

type Tie =
  /** The id that the key came with first, and when. */
  | { readonly kind: 'tied'; readonly id: unknown; readonly at: string }
  /** Nothing was stored, because the database may be a backup that lacks the key's first use. */
  | { readonly kind: 'held'; readonly books: Exclude<BooksState, 'complete'> | undefined };

/**
 * Ties a key to the id of a request, unless it is tied already. The id makes its request happen once, so the key then does, too.
 * The receipt is committed and published before the request's effect, so a recovery that finds the effect finds the receipt.
 */
export async function tieKey(pool: Pool, scope: KeyScope, id: string): Promise<Tie> {
  const head = { ...scope, id: idOf(scope), contentHash: hashOf(id) };
  // This is read first, because a recovery stores the lost receipts before it ends.
  const books = await findBooksState(pool);
  let receipt = await findReceipt(pool, head.id);
  if (receipt === undefined) {
    if (books !== 'complete') return { kind: 'held', books };
    await storeReceipt(pool, head, id);
    receipt = await findReceipt(pool, head.id);
    assert(receipt !== undefined, 'this attempt or another one has stored the receipt');
  }
  return { kind: 'tied', id: receipt.result, at: receipt.at };
}

/** PostgreSQL's own error names neither a blocking session nor a missing standby. */
async function explainingDelay<Result>(pool: Pool, work: Promise<Result>): Promise<Result> {
  const endWatch = watchDelay(pool);
  try {
    return await work;
  } catch (error) {
    const fault = endWatch();
    const isHeldUp = fault?.cause === 'lock' || fault?.cause === 'standby';
    if (!isHeldUp || databaseFault(error) === 'permanent') throw error;
    throw new HeldUpError(`the change is not confirmed, because ${fault.detail}`, { cause: error });
  } finally {
    endWatch();
  }
}

async function carryOut<Prepared, Result>(
  pool: Pool,
  { prepare, change }: Steps<Prepared, Result>,
): Promise<Result> {
  const prepared = await prepare();
  return inTransaction(pool, (connection) => change(connection, prepared));
}

function withReceipt<Prepared, Result>(
  { prepare, change }: Steps<Prepared, Result>,
  head: ReceiptHead,
): Steps<Prepared, Result> {
  return {
    prepare,
    async change(connection, prepared) {
      const result = await withoutDeferring(connection, () => change(connection, prepared));
      if (await storeReceipt(connection, head, result)) return result;
      throw new OvertakenError();
    },
  };
}

/** It looks like a random UUID, which every release expects of an audit entry. Stored receipts rely on it, so it never changes. */
function idOf({ sender, target, key }: KeyScope): string {
  return hashOf([sender, target, key]).replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5');
}

/** The order of an object's members doesn't count. */
function hashOf(content: unknown): string {
  const text = JSON.stringify(content, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  );
  return createHash('sha256').update(text).digest('hex');
}
