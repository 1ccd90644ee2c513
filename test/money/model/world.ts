import type { Pool } from '../../../src/db/pool';
import { registerVenues } from '../../../src/db/venues/register-venues';
import { claimSources } from '../../../src/db/venues/venue-sources';
import type { Execution, ExecutionType } from '../../../src/domain/execution';
import { anExecutionOf, applyTo } from '../../support/orders';
import { seeded } from '../../support/seeded';
import { FundedAccount, openMarket } from '../funded-account';
import { textOf } from './arithmetic';
import { Books, VENUES, type Order } from './books';

/** Does something to Tekil and the same to the model, or compares the two. It does nothing if it isn't possible now. */
export type Step = (world: World) => Promise<void>;

export const MAX_POSITION = 30;
/** The quote of every symbol. Limit prices stay within its collar. */
export const QUOTE = 10;

/** An account at two venues, and its model. It has the cash check or, without it, `MAX_POSITION`. */
export class World {
  readonly books = new Books();
  readonly pool: Pool;
  readonly account: FundedAccount;
  readonly isChecked: boolean;
  /** The story plays in the past, so that its days can be closed. */
  nowMs = Date.parse('2026-03-02T15:00:00Z');
  readonly #random: () => number;

  private constructor(pool: Pool, account: FundedAccount, seed: number, isChecked: boolean) {
    this.pool = pool;
    this.account = account;
    this.isChecked = isChecked;
    this.#random = seeded(seed);
  }

  static async open(pool: Pool, seed: number, isChecked: boolean): Promise<World> {
    await openMarket(pool);
    await registerVenues(pool, ['b']);
    for (const venue of VENUES) await claimSources(pool, venue, [venue.toUpperCase()]);
    const account = await FundedAccount.open(pool);
    account.quoteAt(QUOTE);
    await account.setRule({
      venues: [...VENUES],
      ...(isChecked ? { funds: 'cash' } : { maxPosition: String(MAX_POSITION) }),
    });
    const world = new World(pool, account, seed, isChecked);
    for (const [currency, amount] of Object.entries({ USD: 40_000_000, USDT: 300_000 })) {
      await account.transfer('DEPOSIT', textOf(amount), { currency });
      world.books.payments.push({ currency, amount });
    }
    return world;
  }

  /** A whole number from 1 to `most`. */
  upTo(most: number): number {
    return 1 + Math.floor(this.#random() * most);
  }

  pick<T>(choices: readonly T[]): T | undefined {
    return choices[this.upTo(choices.length) - 1];
  }

  /** Lets a second pass, and returns the time. */
  tick(): string {
    this.nowMs += 1_000;
    return new Date(this.nowMs).toISOString();
  }

  /** Books a report of the order's venue. */
  async report(order: Order, type: ExecutionType, change: Partial<Execution> = {}): Promise<Execution> {
    const origin = { source: order.venue.toUpperCase(), executedAt: this.tick() };
    const execution = anExecutionOf(order.command, type, { ...origin, ...change });
    await applyTo(this.pool, order.command, execution);
    return execution;
  }
}
