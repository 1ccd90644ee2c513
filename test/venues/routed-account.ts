import { randomUUID } from 'node:crypto';
import type { AdjustmentRequest } from '../../src/contracts/adjustments';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { findOrder } from '../../src/db/orders/orders';
import type { Pool } from '../../src/db/pool';
import { bookAgreedAdjustment } from '../../src/db/positions/adjustments';
import { inTransaction } from '../../src/db/transaction';
import { registerVenues } from '../../src/db/venues/register-venues';
import { listVenueQuantities } from '../../src/db/positions/venue-positions';
import { claimSources } from '../../src/db/venues/venue-sources';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { LimitedAccount } from '../orders/limited-account';
import { anExecutionOf, applyTo } from '../support/orders';

export const sell = (quantity: number) => ({ side: 'sell', quantity: String(quantity) }) as const;

/** A new account with the list `main,b`. Both venues are active, and report as MAIN and B. */
export async function aRoutedAccount(pool: Pool): Promise<RoutedAccount> {
  await registerVenues(pool, ['b']);
  await pool.query(`update venues set state = 'ACTIVE', is_up = null, checked_at = null`);
  for (const venue of ['main', 'b']) await claimSources(pool, venue, [venue.toUpperCase()]);
  const account = new RoutedAccount(pool);
  await account.setRule({ venues: ['main', 'b'] });
  return account;
}

export class RoutedAccount extends LimitedAccount {
  readonly #pool: Pool;

  constructor(pool: Pool) {
    super(pool);
    this.#pool = pool;
  }

  /** Submits an order. Returns its venue and the reason, or the code and the reason of its refusal. */
  async route(change: Partial<OrderRequest> = {}): Promise<string> {
    const { order, refusal = {} } = await this.submit(change);
    if (order === undefined) return `${String(refusal['code'])}: ${String(refusal['reason'])}`;
    const { route } = (await findOrder(this.#pool, order.request))!;
    return route === null ? 'no route' : `${route.venue} by ${route.routedBy}`;
  }

  /** Buys or, if the quantity is negative, sells at a venue, and books the fill. */
  async trade(
    venue: string,
    signed: number,
    change: Partial<Execution> = {},
  ): Promise<{ readonly order: AcceptOrderCommand; readonly fill: Execution }> {
    const quantity = String(Math.abs(signed));
    const order = await this.accepted({
      venue,
      quantity,
      side: signed > 0 ? 'buy' : 'sell',
      symbol: change.symbol ?? 'EURUSD',
    });
    const fill = anExecutionOf(order, 'FILL', { source: venue.toUpperCase(), quantity, ...change });
    await applyTo(this.#pool, order, fill);
    return { order, fill };
  }

  async adjust(terms: Pick<AdjustmentRequest, 'kind'> & Partial<AdjustmentRequest>): Promise<void> {
    const request = {
      id: randomUUID(),
      accountId: this.accountId,
      symbol: 'EURUSD',
      reason: 'a test',
      ...terms,
    };
    await inTransaction(this.#pool, (connection) =>
      bookAgreedAdjustment(connection, request, ['ann', 'bob']),
    );
  }

  /** The quantities at `main` and at `b`. */
  async held(symbol = 'EURUSD'): Promise<string[]> {
    return (await listVenueQuantities(this.#pool, { accountId: this.accountId, symbol })).map(
      ({ quantity }) => quantity,
    );
  }
}
