import type { CloseBody } from '../../src/contracts/position-closes';
import { advanceClose } from '../../src/db/closes/advance-close';
import type { Pool } from '../../src/db/pool';
import { DEADLINE_RULES } from '../support/orders';
import { unfilled, type Desk, type VenueOrder } from './desk';
import { api } from './played-venues';

const MAX_ROUNDS = 8;

/** Stops the heartbeat of a venue for all accounts, as of ten minutes ago, or lets it go on. */
export async function setBooking(pool: Pool, venue: string, isBooking: boolean): Promise<void> {
  await pool.query('delete from booking_heartbeats where venue = $1', [venue]);
  if (!isBooking)
    await pool.query(`insert into booking_heartbeats values ($1, now() - interval '10 min')`, [venue]);
}

/** A close of a desk's position. It only has a round when the test says so, and no deadline passes by itself. */
export class Closing {
  readonly #desk: Desk;
  readonly #body: { readonly closeId: string };

  constructor(desk: Desk, body: object = {}) {
    this.#desk = desk;
    this.#body = { closeId: 'c', ...body };
  }

  /** Sends the request, or sends it again. Returns the close or its refusal. */
  async send(): Promise<CloseBody & { readonly code?: string }> {
    const { json } = await this.#desk.tekil.post(`/v1/positions/${this.#desk.symbol}/close`, this.#body);
    await this.change(
      `sell_by = now() + interval '1 hour', lapses_at = now() + interval '1 hour'`,
      'sell_by > accepted_at',
    );
    return json as CloseBody;
  }

  round(): Promise<void> {
    const key = { accountId: this.#desk.tekil.accountId, closeId: this.#body.closeId };
    return advanceClose({ ...api.deps, rules: DEADLINE_RULES }, key);
  }

  /** The closing orders that the venue has got. */
  get orders(): VenueOrder[] {
    return [...this.#desk.orders.values()].filter(({ id }) => id.startsWith(`close:${this.#body.closeId}:`));
  }

  /** Lets the take profits make room. If the stops may then go, their brackets are woken. */
  async makeRoom(): Promise<void> {
    await this.#desk.rest();
    await this.round();
  }

  /** Lets the brackets make room, and the venue take the closing order. */
  async step(): Promise<void> {
    await this.makeRoom();
    await this.#desk.rest();
    await this.round();
    await this.#desk.rest();
  }

  /** The venue answers everything and fills each closing order, until the close has ended. */
  async finish(): Promise<CloseBody> {
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const close = await this.send();
      if (close.status !== 'OPEN') return close;
      await this.step();
      for (const order of this.orders) if (unfilled(order) > 0) await this.#desk.fill(order.id);
    }
    throw new Error('the close does not end');
  }

  passDeadline(): Promise<void> {
    return this.change('sell_by = accepted_at');
  }

  async change(assignments: string, condition = 'true'): Promise<void> {
    const { pool, accountId } = this.#desk.tekil;
    await pool.query(
      `update position_closes set ${assignments} where account_id = $1 and close_id = $2 and ${condition}`,
      [accountId, this.#body.closeId],
    );
  }
}
