import type { ApplyExecutionsCommand } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { nextSetLength } from '../../domain/booking-sets';
import { isExecution } from '../../domain/execution';
import { createLimiter, type Limiter } from '../../platform/limiter';
import type { Pool } from '../pool';
import type { TransactionHooks } from '../transaction';
import { bookSet } from './apply-executions';
import type { ApplyExecutionsOutcome } from './order-effect';

/** The share of a pool's connections that bookings may use. The others are left for orders and halts. */
const SHARE_OF_POOL = 0.5;

interface Booking {
  readonly command: ApplyExecutionsCommand;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (outcome: ApplyExecutionsOutcome) => void;
  readonly reject: (error: unknown) => void;
  /** True if its set has failed. */
  readonly isAlone: boolean;
}

interface BusyAccount {
  /** Keeps the account from using all connections of the queue. */
  readonly inTurn: Limiter;
  /** By symbol. A list exists until the last transaction for its position has ended. */
  readonly waiting: Map<string, Booking[]>;
}

/**
 * Runs one transaction at a time for each position. Bookings that arrive meanwhile wait without a connection, and form the
 * next set in the sequence of their arrival.
 */
export class BookingQueue {
  readonly #pool: Pool;
  readonly #hooks: TransactionHooks | undefined;
  readonly #connections: number;
  readonly #inTurn: Limiter;
  readonly #accounts = new Map<string, BusyAccount>();

  constructor(pool: Pool, hooks?: TransactionHooks) {
    this.#pool = pool;
    this.#hooks = hooks;
    this.#connections = Math.max(1, Math.floor(pool.options.max * SHARE_OF_POOL));
    this.#inTurn = createLimiter(this.#connections);
  }

  /**
   * Applies executions like `bookExecutions`. A retry always runs again, and only the database tells that it is a duplicate.
   * @param signal makes the booking fail instead of beginning, so that it isn't done in addition to its retry
   */
  apply(command: ApplyExecutionsCommand, signal?: AbortSignal): Promise<ApplyExecutionsOutcome> {
    return new Promise((resolve, reject) => {
      assert(command.executions.every(isExecution), 'a booking contains a list of executions');
      const symbol = command.executions[0]?.symbol ?? '';
      const waiting = this.#accounts.get(command.accountId)?.waiting.get(symbol);
      const booking = { command, signal, resolve, reject, isAlone: false };
      if (waiting === undefined) void this.#bookAll(command.accountId, symbol, [booking]);
      else waiting.push(booking);
    });
  }

  async #bookAll(accountId: string, symbol: string, waiting: Booking[]): Promise<void> {
    const account: BusyAccount = this.#accounts.get(accountId) ?? {
      inTurn: createLimiter(Math.max(1, this.#connections - 1)),
      waiting: new Map(),
    };
    this.#accounts.set(accountId, account);
    account.waiting.set(symbol, waiting);
    while (waiting.length > 0) await account.inTurn(() => this.#inTurn(() => this.#bookNext(waiting)));
    account.waiting.delete(symbol);
    if (account.waiting.size === 0) this.#accounts.delete(accountId);
  }

  async #bookNext(waiting: Booking[]): Promise<void> {
    const set = takeSet(waiting);
    if (set.length === 0) return;
    try {
      const outcomes = await bookSet(this.#pool, commandsOf(set), this.#hooks);
      for (const [index, outcome] of outcomes.entries()) set[index]?.resolve(outcome);
    } catch (error) {
      // Each gets a transaction of its own, so that one which fails takes no other with it.
      if (set.length > 1) waiting.unshift(...set.map((booking) => ({ ...booking, isAlone: true })));
      else set[0]?.reject(error);
    }
  }
}

/** Removes and returns the next set. Bookings whose time is over are rejected first. */
function takeSet(waiting: Booking[]): Booking[] {
  for (const booking of waiting.splice(0)) {
    if (booking.signal?.aborted === true) booking.reject(booking.signal.reason);
    else waiting.push(booking);
  }
  return waiting.splice(0, waiting[0]?.isAlone === true ? 1 : nextSetLength(commandsOf(waiting)));
}

function commandsOf(bookings: readonly Booking[]): ApplyExecutionsCommand[] {
  return bookings.map(({ command }) => command);
}
