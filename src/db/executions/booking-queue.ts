import type { ApplyExecutionsCommand } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { blockedAfterMs, RECENT_SETS, type CommittedSet } from '../../domain/blocked-position';
import { nextSetLength } from '../../domain/booking-sets';
import { isExecution } from '../../domain/execution';
import { createLimiter, type Limiter } from '../../platform/limiter';
import { statementTimeoutOf } from '../../platform/postgres-pool';
import { openSpans, withinSpans, type Span } from '../../platform/tracing';
import { isLockTimeout } from '../errors';
import type { Pool } from '../pool';
import type { TransactionHooks } from '../transaction';
import { bookExecutions, bookSet } from './apply-executions';
import type { ApplyExecutionsOutcome } from './order-effect';

/** The share of a pool's connections that bookings may use. The others are left for orders and halts. */
const SHARE_OF_POOL = 0.5;

interface Booking {
  readonly command: ApplyExecutionsCommand;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (outcome: ApplyExecutionsOutcome) => void;
  readonly reject: (error: unknown) => void;
  readonly spans: readonly Span[];
  /** True if its set has failed. */
  readonly isAlone: boolean;
}

interface BusyPosition {
  readonly waiting: Booking[];
  /** The error that further bookings get while one waits for a lock. */
  blockedBy?: Error | undefined;
}

interface BusyAccount {
  /** Keeps the account from using all connections of the queue. */
  readonly inTurn: Limiter;
  /** By symbol. An entry exists until the last transaction for its position has ended. */
  readonly positions: Map<string, BusyPosition>;
}

/**
 * Runs one transaction at a time for each position. Bookings that arrive meanwhile wait without a connection, and form the
 * next set in the sequence of their arrival. A set that fails is repeated one by one.
 */
export class BookingQueue {
  readonly #pool: Pool;
  readonly #hooks: TransactionHooks | undefined;
  readonly #connections: number;
  readonly #inTurn: Limiter;
  readonly #accounts = new Map<string, BusyAccount>();
  #recentSets: readonly CommittedSet[] = [];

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
      const position = this.#accounts.get(command.accountId)?.positions.get(symbol);
      const booking = { command, signal, resolve, reject, spans: openSpans(), isAlone: false };
      if (position === undefined) void this.#bookAll(command.accountId, symbol, { waiting: [booking] });
      else if (position.blockedBy === undefined) position.waiting.push(booking);
      else reject(position.blockedBy);
    });
  }

  async #bookAll(accountId: string, symbol: string, position: BusyPosition): Promise<void> {
    const account: BusyAccount = this.#accounts.get(accountId) ?? {
      inTurn: createLimiter(Math.max(1, this.#connections - 1)),
      positions: new Map(),
    };
    this.#accounts.set(accountId, account);
    account.positions.set(symbol, position);
    while (position.waiting.length > 0)
      await account.inTurn(() => this.#inTurn(() => this.#bookNext(position)));
    account.positions.delete(symbol);
    if (account.positions.size === 0) this.#accounts.delete(accountId);
  }

  async #bookNext(position: BusyPosition): Promise<void> {
    const set = takeSet(position.waiting);
    const [first, ...others] = set;
    if (first === undefined) return;
    try {
      const lockTimeoutMs = blockedAfterMs(
        this.#recentSets,
        performance.now(),
        statementTimeoutOf(this.#pool),
      );
      const options = { ...this.#hooks, lockTimeoutMs };
      const outcomes = await this.#timed(set, () => bookSet(this.#pool, commandsOf(set), options));
      for (const [index, outcome] of outcomes.entries()) set[index]?.resolve(outcome);
    } catch (error) {
      if (isLockTimeout(error)) {
        position.waiting.unshift(...others);
        await this.#waitAlone(first, position, error);
      } else if (others.length > 0) {
        // Each gets a transaction of its own, so that one which fails takes no other with it.
        position.waiting.unshift(...set.map((booking) => ({ ...booking, isAlone: true })));
      } else first.reject(error);
    }
  }

  /**
   * Lets one booking wait for a blocked position. The others fail meanwhile, and wait for their retry in Temporal: here, each
   * would hold the slot of a workflow task or an activity, which other accounts need.
   */
  async #waitAlone(booking: Booking, position: BusyPosition, error: Error): Promise<void> {
    const { command, resolve, reject } = booking;
    position.blockedBy = error;
    for (const other of position.waiting.splice(0)) other.reject(error);
    await this.#timed([booking], () => bookExecutions(this.#pool, command, this.#hooks)).then(
      resolve,
      reject,
    );
    position.blockedBy = undefined;
  }

  async #timed<T>(set: readonly Booking[], book: () => Promise<T>): Promise<T> {
    const begunAtMs = performance.now();
    const result = await withinSpans(
      set.flatMap(({ spans }) => spans),
      book,
    );
    const endedAtMs = performance.now();
    this.#recentSets = [...this.#recentSets, { endedAtMs, tookMs: endedAtMs - begunAtMs }].slice(
      -RECENT_SETS,
    );
    return result;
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
