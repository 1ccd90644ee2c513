import type { ApplyExecutionsCommand } from '../../contracts/order-messages';
import type { OrderKey } from '../../domain/order';
import type { Pool, PoolClient } from '../pool';
import { inTransaction, type TransactionHooks } from '../transaction';
import { bookExecutions, bookExecutionsWithin, type ApplyExecutionsOutcome } from './apply-executions';

/** Maximum number of bookings in one transaction. Each of them waits until the last one is done. */
const MAX_BOOKINGS = 20;

interface Booking {
  readonly command: ApplyExecutionsCommand;
  readonly resolve: (outcome: ApplyExecutionsOutcome) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Applies executions like `applyExecutions`. Bookings that wait for the same position share the next transaction, instead of
 * waiting for its lock one after the other.
 */
export class BookingQueue {
  readonly #pool: Pool;
  readonly #hooks: TransactionHooks | undefined;
  /** By position. A list exists while a transaction for its position runs. */
  readonly #waiting = new Map<string, Booking[]>();

  constructor(pool: Pool, hooks?: TransactionHooks) {
    this.#pool = pool;
    this.#hooks = hooks;
  }

  apply(command: ApplyExecutionsCommand): Promise<ApplyExecutionsOutcome> {
    return new Promise((resolve, reject) => {
      const position = `${command.accountId} ${command.executions[0]?.symbol}`;
      const waiting = this.#waiting.get(position);
      const booking = { command, resolve, reject };
      if (waiting === undefined) void this.#applyAll(position, [booking]);
      else waiting.push(booking);
    });
  }

  async #applyAll(position: string, waiting: Booking[]): Promise<void> {
    this.#waiting.set(position, waiting);
    while (waiting.length > 0) await this.#applyTogether(waiting.splice(0, MAX_BOOKINGS));
    this.#waiting.delete(position);
  }

  async #applyTogether(bookings: readonly Booking[]): Promise<void> {
    const outcomes = bookings.length === 1 ? [] : await this.#shareTransaction(bookings).catch(() => []);
    // If one of them fails, each gets a transaction of its own, so that the others don't fail with it.
    await Promise.all(
      bookings.map(async ({ command, resolve, reject }, index) => {
        const outcome = outcomes[index];
        if (outcome === undefined) {
          await bookExecutions(this.#pool, command, this.#hooks).then(resolve, reject);
        } else resolve(outcome);
      }),
    );
  }

  #shareTransaction(bookings: readonly Booking[]): Promise<ApplyExecutionsOutcome[]> {
    const commands = bookings.map(({ command }) => command);
    return inTransaction(
      this.#pool,
      async (connection) => {
        await lockOrders(connection, commands);
        const outcomes: ApplyExecutionsOutcome[] = [];
        for (const command of commands) outcomes.push(await bookExecutionsWithin(connection, command));
        return outcomes;
      },
      { ...this.#hooks, readsByKey: true },
    );
  }
}

/** Locks all orders before the first one's position, in the same sequence everywhere, which prevents deadlocks. */
async function lockOrders(connection: PoolClient, orders: readonly OrderKey[]): Promise<void> {
  await connection.query({
    name: 'lock-orders',
    text: `
      select from orders
      where (account_id, client_order_id) in (select a, c from unnest($1::text[], $2::text[]) as k (a, c))
      order by account_id, client_order_id
      for update`,
    values: [orders.map(({ accountId }) => accountId), orders.map(({ clientOrderId }) => clientOrderId)],
  });
}
