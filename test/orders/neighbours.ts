import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { THIS_DATABASE } from '../../src/db/books';
import { recordCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import { storeReplacement } from '../../src/db/orders/replacements';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import type { Pool } from '../../src/db/pool';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import type { OrderKey } from '../../src/domain/order';
import type { CommandName } from '../../src/domain/venue-command';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** One database for a file, and orders in it that share a half of their key. */

export const CLIENT = { keyId: 'a-key', requestId: 'a-request' };

let database: TestDatabase;
export let pool: Pool;
beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
});
afterAll(() => database.drop());

/** A row of `venue_commands`. Times are intervals from now. */
export interface PlannedCommand {
  readonly command?: CommandName;
  readonly attempt?: number;
  readonly sendBy?: string;
  readonly publishAt?: string | null;
  readonly claims?: number;
}

export class Order {
  readonly command: AcceptOrderCommand;
  readonly key: OrderKey;
  readonly id: string;
  #replacements = 0;

  private constructor(command: AcceptOrderCommand, id: string) {
    this.command = command;
    this.key = keyOf(command);
    this.id = id;
  }

  /** An order to buy 10 at 1.5, which the venue hasn't acknowledged yet. */
  static async accepted(key: Partial<OrderKey> = {}): Promise<Order> {
    const command = await anAcceptedOrder(pool, { type: 'limit', limitPrice: '1.5', ...key });
    return new Order(command, (await findOrder(pool, keyOf(command)))!.id);
  }

  static async acknowledged(key: Partial<OrderKey> = {}): Promise<Order> {
    const order = await Order.accepted(key);
    await order.report('NEW');
    return order;
  }

  /** Makes another order of this account, and one of another account with this client order id. */
  async neighbours(): Promise<Order[]> {
    const { accountId, clientOrderId } = this.key;
    return [await Order.acknowledged({ accountId }), await Order.acknowledged({ clientOrderId })];
  }

  async report(type: ExecutionType, change: Partial<Execution> = {}): Promise<void> {
    await applyTo(pool, this.command, anExecutionOf(this.command, type, change));
  }

  async cancel(): Promise<void> {
    await recordCancels(pool, [this.id], { sentBy: CLIENT });
  }

  /** The ids of the replacements are r1, r2, and so on. */
  async replace(quantity: string): Promise<void> {
    this.#replacements += 1;
    const request = { ...this.key, replaceId: `r${this.#replacements}`, quantity };
    await storeReplacement(pool, request, aVerdict('EURUSD'));
  }

  async giveUp(command: CommandName, attempt = 1): Promise<void> {
    await recordGivenUp(pool, { ...this.key, command, attempt, sent: true });
  }

  /** Stores a command as a group does. By default, it is a replacement that a publisher has claimed. */
  async plan(planned: PlannedCommand = {}): Promise<void> {
    const { command = 'REPLACE', attempt = 1, sendBy = '1 hour', publishAt = '0', claims = 1 } = planned;
    await pool.query(
      `insert into venue_commands (order_id, command, attempt, send_by, publish_at, tries, claims, stored_in)
       values ($1, $2, $3, now() + $4::interval, now() + $5::interval, $6, $6, ${THIS_DATABASE})`,
      [this.id, command, attempt, sendBy, publishAt, claims],
    );
  }
}
