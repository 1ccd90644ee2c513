import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import type { Pool } from '../../src/db/pool';
import type { Side } from '../../src/domain/order';
import type { LimitedAccount } from './limited-account';
import { anExecutionOf, applyTo } from '../support/orders';

/** An order, and what the venue has done with it. */
interface TradedOrder {
  readonly command: AcceptOrderCommand;
  readonly side: Side;
  quantity: number;
  /** The replacement that the venue hasn't answered. */
  requested: { readonly attempt: number; readonly quantity: number } | undefined;
  attempts: number;
  fills: { readonly executionId: string; readonly quantity: number; isBusted: boolean }[];
  /** Filled before the cancel, and not reported yet. */
  late: number;
  isCancelled: boolean;
}

/** What may still be traded, as a trader would add it up. */
export interface Possible {
  readonly held: number;
  readonly buying: number;
  readonly selling: number;
  readonly openOrders: number;
}

export interface Attempt {
  readonly side: Side;
  readonly quantity: number;
  /** What was possible before. */
  readonly before: Possible;
  readonly isAccepted: boolean;
  /** The problem document of a refused order. */
  readonly refusal: Readonly<Record<string, unknown>> | undefined;
}

/** Trades at random on both sides, and is also the venue of its orders. Quantities are whole numbers. */
export class RandomTrader {
  /** The quantity that busts have moved the position by. */
  busted = 0;
  readonly #pool: Pool;
  readonly #account: LimitedAccount;
  readonly #random: () => number;
  readonly #orders: TradedOrder[] = [];

  constructor(pool: Pool, account: LimitedAccount, random: () => number) {
    this.#pool = pool;
    this.#account = account;
    this.#random = random;
  }

  /** Does something. Returns the attempt if it was a new order. */
  async step(): Promise<Attempt | undefined> {
    const live = this.#orders.filter((order) => liveQuantity(order) > 0);
    const order = live[this.#below(live.length)];
    const late = this.#orders.find((each) => each.late > 0);
    const choice = this.#below(10);
    if (choice < 5 || order === undefined) return this.#submit();
    if (choice < 7) await this.#fill(order, 1 + this.#below(order.quantity - filled(order)));
    else if (choice === 7) await this.#replace(order);
    else if (choice === 8) await this.#cancel(order);
    else if (late === undefined) await this.#bust();
    else await this.#report(late, late.late);
    return undefined;
  }

  possible(): Possible {
    const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
    const of = (side: Side) => this.#orders.filter((order) => order.side === side);
    const remaining = (order: TradedOrder): number => liveQuantity(order) + order.late;
    return {
      held: sum(of('buy').map(filled)) - sum(of('sell').map(filled)),
      buying: sum(of('buy').map(remaining)),
      selling: sum(of('sell').map(remaining)),
      openOrders: this.#orders.filter((order) => liveQuantity(order) > 0).length,
    };
  }

  async #submit(): Promise<Attempt> {
    const side = this.#below(2) === 0 ? 'buy' : 'sell';
    const quantity = 1 + this.#below(60);
    const before = this.possible();
    const { order: command, refusal } = await this.#account.submit({ side, quantity: String(quantity) });
    if (command !== undefined) {
      const state = { requested: undefined, attempts: 0, fills: [], late: 0, isCancelled: false };
      this.#orders.push({ command, side, quantity, ...state });
    }
    return { side, quantity, before, isAccepted: command !== undefined, refusal };
  }

  async #fill(order: TradedOrder, quantity: number): Promise<void> {
    if (quantity <= order.quantity - filled(order)) await this.#report(order, quantity);
  }

  async #report(order: TradedOrder, quantity: number): Promise<void> {
    const fill = anExecutionOf(order.command, 'FILL', { quantity: String(quantity) });
    await applyTo(this.#pool, order.command, fill);
    order.fills.push({ executionId: fill.executionId, quantity, isBusted: false });
    order.late = 0;
  }

  /** Answers the replacement that was requested, or requests one. */
  async #replace(order: TradedOrder): Promise<void> {
    const { requested } = order;
    if (requested === undefined) {
      const quantity = filled(order) + 1 + this.#below(60);
      const row = await this.#account.replace(order.command, { quantity: String(quantity) });
      if (typeof row !== 'object' || !('status' in row) || row.status !== 'PENDING') return;
      order.attempts += 1;
      order.requested = { attempt: order.attempts, quantity };
      return;
    }
    const isReplaced = requested.quantity >= filled(order) && this.#below(2) === 0;
    const type = isReplaced ? 'REPLACED' : 'REPLACE_REJECTED';
    await applyTo(
      this.#pool,
      order.command,
      anExecutionOf(order.command, type, { attempt: requested.attempt }),
    );
    if (isReplaced) order.quantity = requested.quantity;
    order.requested = undefined;
  }

  /** Sometimes the venue has filled a part that it reports later. */
  async #cancel(order: TradedOrder): Promise<void> {
    const rest = Math.max(order.quantity - filled(order), 0);
    const late = this.#below(2) * this.#below(rest + 1);
    const reported = order.fills.reduce((sum, { quantity }) => sum + quantity, 0);
    const cumulativeQuantity = String(reported + late);
    await applyTo(
      this.#pool,
      order.command,
      anExecutionOf(order.command, 'CANCELLED', { cumulativeQuantity }),
    );
    order.isCancelled = true;
    order.late = late;
  }

  async #bust(): Promise<void> {
    const order = this.#orders.find(({ fills }) => fills.some(({ isBusted }) => !isBusted));
    const fill = order?.fills.find(({ isBusted }) => !isBusted);
    if (order === undefined || fill === undefined) return;
    this.busted += fill.quantity;
    const bust = anExecutionOf(order.command, 'BUST', { refExecutionId: fill.executionId });
    await applyTo(this.#pool, order.command, bust);
    fill.isBusted = true;
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }
}

function filled({ fills }: TradedOrder): number {
  return fills.reduce((sum, { quantity, isBusted }) => sum + (isBusted ? 0 : quantity), 0);
}

function liveQuantity(order: TradedOrder): number {
  if (order.isCancelled) return 0;
  return Math.max(order.quantity, order.requested?.quantity ?? 0) - filled(order);
}
