import { randomUUID } from 'node:crypto';
import { bookMovements } from '../../src/db/executions/movements';
import { decideTransfer } from '../../src/db/money/transfers';
import { checkProtection } from '../../src/db/order-groups/protection';
import { SoundPositions } from '../../src/db/order-groups/sound-positions';
import { wakeByCorrections } from '../../src/db/order-groups/share-wakes';
import { wakeByFunds, wakeByPositions, wakeByQuotes } from '../../src/db/order-groups/wakes';
import { markOrderSeen } from '../../src/db/orders/attention';
import { inTransaction } from '../../src/db/transaction';
import { sentenceOf, type Reason } from '../../src/domain/attention';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import { TESTER } from '../support/author';
import { importDeskInstruments } from './desk-instruments';
import { api, quoteAt, setGate, setup } from './played-venues';
import { giveSteadyPrice } from './steady-price';

/** An account on the real database, and a venue in memory with a ledger of its own. A group only plans if something has woken it. */

beforeAll(importDeskInstruments);

export interface VenueOrder {
  readonly id: string;
  readonly groupId: string | null;
  readonly role: string | null;
  readonly side: string;
  readonly venue?: string;
  readonly firstStopPrice?: number | null;
  /** The stop price, or else the limit price. */
  price?: number;
  quantity: number;
  filled: number;
  status: 'LIVE' | 'FILLED' | 'CANCELLED' | 'EXPIRED' | 'REJECTED';
}

export interface Trade {
  readonly order: VenueOrder;
  readonly executionId: string;
  readonly executedAt: string;
  quantity: number;
}

/** A line of the venue's ledger: a trade, or a fee in the base currency. */
export type Booking = Trade | { readonly order?: undefined; readonly quantity: number };

export const signedOf = ({ order, quantity }: Booking): number =>
  order?.side === 'buy' ? quantity : -quantity;

interface Command extends Omit<VenueOrder, 'filled' | 'status'> {
  readonly cancel: number | null;
  readonly replacement: {
    readonly attempt: number;
    readonly quantity: number;
    readonly price: number;
  } | null;
}

export const unfilled = ({ status, quantity, filled }: VenueOrder): number =>
  status === 'LIVE' ? quantity - filled : 0;

const MAX_ROUNDS = 40;
const HOUR_MS = 3_600_000;

export class Desk {
  readonly tekil: Awaited<ReturnType<typeof setup>>;
  readonly symbol: string;
  readonly orders = new Map<string, VenueOrder>();
  readonly ledger: Booking[] = [];
  /** How many of the next commands of each kind the venue rejects or never gets. */
  readonly faults = { rejectsNew: 0, losesNew: 0, rejectsReplace: 0, rejectsCancel: 0 };
  /** True if the venue moves the price of an order, but never enlarges it. */
  refusesGrowth = false;
  statesTotals = true;
  /** While it is false, the budget gives trailing stops no turn. */
  hasTurns = true;
  /** While it is false, all reports wait for `bookLateReports`. */
  isBooking = true;
  /** The orders whose commands get no answer, and those whose cancels are all rejected. */
  readonly stuck = { silent: new Set<string>(), uncancellable: new Set<string>() };
  /** What the two periodic checks remember, so every test also shows that they notice each change. */
  readonly sound = { covered: new SoundPositions(), unchanged: new SoundPositions() };
  readonly #unbooked = new Set<string>();
  /** Reports that are on their way. */
  readonly #late: (() => Promise<unknown>)[] = [];
  #lastMs = 0;
  #price: number | undefined;

  private constructor(tekil: Desk['tekil'], symbol: string) {
    this.tekil = tekil;
    this.symbol = symbol;
  }

  static async open({ symbol = 'ACME', cash = 0 } = {}): Promise<Desk> {
    const desk = new Desk(await setup(), symbol);
    if (cash === 0) return desk;
    await desk.transfer(cash);
    await desk.tekil.account.setRule({ funds: 'cash' });
    return desk;
  }

  /** Deposits an amount, or withdraws a negative one. */
  async transfer(signed: number, currency = 'USD'): Promise<void> {
    const { pool, accountId } = this.tekil;
    const transfer = { transferId: randomUUID(), accountId, currency, amount: String(Math.abs(signed)) };
    await decideTransfer(
      pool,
      { ...transfer, kind: signed > 0 ? 'DEPOSIT' : 'WITHDRAWAL', reason: 'a test' },
      'bank',
    );
  }

  async quote(price: number): Promise<void> {
    await this.rest();
    await giveSteadyPrice(this.tekil.pool, this.symbol);
    setGate(quoteAt(price));
    this.#price = price;
    await this.rest();
  }

  /** The prices of the stops of the group `g` that rest at the venue. */
  async stopPrices(): Promise<unknown[]> {
    const { orders } = await this.tekil.read();
    return orders
      .filter(({ clientOrderId }) => clientOrderId in this.resting())
      .map(({ stopPrice }) => stopPrice);
  }

  /** What the account holds by the venue's ledger. */
  get held(): number {
    return this.ledger.reduce((sum, booking) => sum + signedOf(booking), 0);
  }

  get trades(): Trade[] {
    return this.ledger.filter((booking) => booking.order !== undefined);
  }

  /** The unfilled quantities of the orders with a role that rest at the venue. */
  resting(role: string | null = 'stopLoss'): Record<string, number> {
    const orders = [...this.orders.values()].filter((order) => order.role === role && unfilled(order) > 0);
    return Object.fromEntries(orders.map((order) => [order.id, unfilled(order)]));
  }

  /** Submits a group, and lets the venue take its first order. Returns the status of the answer. */
  async submit(body: object): Promise<number> {
    const { status } = await this.tekil.submit({ ...body, symbol: this.symbol });
    await this.serve();
    return status;
  }

  /** Submits a bracket, and fills its entry. */
  async enter(body: { groupId: string; [field: string]: unknown }, quantity?: number): Promise<void> {
    expect(await this.submit(body)).toBe(201);
    await this.fill(`${body.groupId}:entry:1`, quantity);
    await this.rest();
  }

  /** Submits a limit order, which is a sell if the quantity is negative. Returns the code of its refusal. */
  async order(clientOrderId: string, signed: number): Promise<unknown> {
    const { refusal } = await this.tekil.account.submit({
      ...{ clientOrderId, symbol: this.symbol, type: 'limit', limitPrice: '100', timeInForce: 'gtc' },
      ...{ side: signed > 0 ? 'buy' : 'sell', quantity: String(Math.abs(signed)) },
    });
    if (refusal !== undefined) return refusal['code'];
    const side = signed > 0 ? 'buy' : 'sell';
    const order = { id: clientOrderId, groupId: null, role: null, side, quantity: Math.abs(signed) };
    this.orders.set(clientOrderId, { ...order, filled: 0, status: 'LIVE' });
    await this.#report(clientOrderId, 'NEW');
    return undefined;
  }

  async trade(clientOrderId: string, signed: number, isLate = false): Promise<Trade> {
    expect(await this.order(clientOrderId, signed)).toBeUndefined();
    return this.fill(clientOrderId, undefined, isLate);
  }

  /** @param isLate true if Tekil only hears of it with `bookLateReports` */
  async fill(id: string, given?: number, isLate = false, executedAt = this.#now()): Promise<Trade> {
    const order = this.orders.get(id)!;
    const quantity = given ?? unfilled(order);
    order.filled += quantity;
    if (unfilled(order) === 0) order.status = 'FILLED';
    const trade = { order, quantity, executionId: randomUUID(), executedAt };
    this.ledger.push(trade);
    const change = { executionId: trade.executionId, quantity: String(quantity), executedAt };
    if (isLate) this.#late.push(() => this.#report(id, 'FILL', change));
    else await this.#report(id, 'FILL', change);
    return trade;
  }

  /** Reports another fill with the order and the time of a trade. */
  enterAgain({ order, executedAt }: Trade, quantity: number): Promise<Trade> {
    return this.fill(order.id, quantity, false, executedAt);
  }

  async bookLateReports(): Promise<void> {
    this.isBooking = true;
    this.#unbooked.clear();
    for (const book of this.#late.splice(0)) await book();
  }

  /** Corrects a trade, or busts it. The venue doesn't work that quantity of a filled order again. */
  async amend(trade: Trade, quantity = 0): Promise<void> {
    const { order, executionId: refExecutionId } = trade;
    order.filled -= trade.quantity - quantity;
    trade.quantity = quantity;
    if (quantity === 0) await this.#report(order.id, 'BUST', { refExecutionId });
    else
      await this.#report(order.id, 'CORRECT', { refExecutionId, quantity: String(quantity), price: '100' });
    if (order.status === 'FILLED') await this.#report(order.id, 'STATUS', { orderStatus: 'FILLED' });
  }

  async charge(fee: number): Promise<void> {
    const { pool, accountId } = this.tekil;
    this.ledger.push({ quantity: fee });
    const identity = {
      source: 'MAIN',
      accountId,
      kind: 'FEE',
      symbol: this.symbol,
      movementId: randomUUID(),
      revision: 1,
    } as const;
    const movement = { ...identity, currency: this.symbol, amount: String(-fee), occurredAt: this.#now() };
    await inTransaction(pool, (connection) => bookMovements(connection, [movement]));
  }

  async end(id: string, status: 'CANCELLED' | 'EXPIRED' | 'REJECTED' = 'EXPIRED'): Promise<void> {
    const order = this.orders.get(id)!;
    order.status = status;
    const hasTotal = this.statesTotals && status !== 'REJECTED';
    await this.#report(id, status, hasTotal ? { cumulativeQuantity: String(order.filled) } : {});
  }

  async answerStatus(id: string): Promise<void> {
    await this.#report(id, 'STATUS', { orderStatus: this.orders.get(id)!.status });
  }

  async cancel(id: string): Promise<number> {
    return (await this.tekil.post(`/v1/orders/${id}/cancel`)).status;
  }

  /** The venue answers each command that is stored. Returns false if there was none. */
  async serve(): Promise<boolean> {
    const { rows } = await this.tekil.pool.query<Command>(
      `select client_order_id as "id", group_id as "groupId", group_role as "role", side, quantity::float8,
              venue, stop_price::float8 as "firstStopPrice", coalesce(stop_price, limit_price)::float8 as "price",
              case when cancel_requested_at is not null then cancel_attempt end as "cancel",
              (select json_build_object('attempt', attempt, 'quantity', sent_quantity, 'price', coalesce(sent_stop_price, sent_limit_price))
               from order_replacements r where (r.account_id, r.client_order_id, r.status) = (o.account_id, o.client_order_id, 'PENDING')) as "replacement"
       from orders o where account_id = $1 and status in ('PENDING_NEW', 'NEW', 'PARTIALLY_FILLED') order by o.id`,
      [this.tekil.accountId],
    );
    const commands = rows
      .filter(({ id }) => !this.stuck.silent.has(id) && !this.#unbooked.has(id))
      .filter(({ id, cancel, replacement }) => !this.orders.has(id) || (cancel ?? replacement) !== null);
    for (const command of commands) await this.#answer(command);
    return commands.length > 0;
  }

  async #answer({ cancel, replacement, ...terms }: Command): Promise<void> {
    const { id } = terms;
    const order = this.orders.get(id);
    if (order === undefined) {
      this.orders.set(id, { ...terms, filled: 0, status: 'LIVE' });
      if (this.#fails('rejectsNew')) await this.end(id, 'REJECTED');
      else await (this.#fails('losesNew') ? this.#lose(id) : this.#report(id, 'NEW'));
    } else if (replacement !== null) {
      await this.#replace(order, replacement);
    } else if (order.status !== 'LIVE' || this.stuck.uncancellable.has(id) || this.#fails('rejectsCancel')) {
      await this.#report(id, 'CANCEL_REJECTED', { attempt: cancel! });
    } else {
      await this.end(id, 'CANCELLED');
    }
  }

  /** An adapter whose session is down gives an order up when its time is over. */
  async #lose(id: string): Promise<void> {
    await this.tekil.pool.query(
      `update orders set accepted_at = accepted_at - interval '22 s' where account_id = $1 and client_order_id = $2`,
      [this.tekil.accountId, id],
    );
    await this.end(id);
  }

  async #replace(
    order: VenueOrder,
    { attempt, quantity, price }: NonNullable<Command['replacement']>,
  ): Promise<void> {
    const isRejected =
      order.status !== 'LIVE' ||
      quantity <= order.filled ||
      (this.refusesGrowth && quantity > order.quantity) ||
      this.#fails('rejectsReplace');
    if (!isRejected) Object.assign(order, { quantity, price });
    await this.#report(order.id, isRejected ? 'REPLACE_REJECTED' : 'REPLACED', { attempt });
  }

  #fails(fault: keyof Desk['faults']): boolean {
    if (this.faults[fault] === 0) return false;
    this.faults[fault] -= 1;
    return true;
  }

  /** Plans the groups that something has woken, or those that wait for a time. Returns false if there are none. */
  async plan(isTimeUp = false): Promise<boolean> {
    const { rows } = await this.tekil.pool.query<{ id: string }>(
      `select distinct group_id as "id" from group_wakes where account_id = $1 and cause <> 'workflow' and ($2 or cause not in ('time', 'slice')) order by 1`,
      [this.tekil.accountId, isTimeUp],
    );
    for (const { id } of rows) await this.tekil.advance(id);
    return rows.length > 0;
  }

  /** Lets the groups plan and the venue answer until nothing moves. No pause ends meanwhile, however slow the machine is. */
  async rest(): Promise<void> {
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      if ((await this.plan()) || (await this.serve())) continue;
      await wakeByPositions(api.deps.pool);
      await wakeByCorrections(api.deps.pool, this.sound.unchanged);
      await wakeByFunds(api.deps.pool);
      // Settled brackets leave the list at once, so every test also shows that they come back in time.
      await checkProtection(api.deps.pool, HOUR_MS, 0, this.sound.covered);
      if (!(await this.plan()) && !(await this.#trail())) return;
    }
    throw new Error('the groups do not come to rest');
  }

  /** Gives a turn to each stop that can move at the last quote. Returns false if the venue has got no move. */
  async #trail(): Promise<boolean> {
    const price = this.#price;
    if (price === undefined || !this.hasTurns) return false;
    await wakeByQuotes(this.tekil.pool, new Map([[this.symbol, { bid: price, ask: price }]]));
    return (await this.plan()) && this.serve();
  }

  /** Lets the longest pause pass. */
  async wait(): Promise<void> {
    await this.#setChangeTimes(`now() - interval '61 s'`);
    await this.plan(true);
    await this.rest();
  }

  /** The names of the groups' reasons for attention that operators are shown, once a gap has lasted long enough. */
  async attention(): Promise<string[]> {
    await checkProtection(api.deps.pool, 0, undefined, this.sound.covered);
    const reasons = new Set((await this.#reasons()).map(({ reason }) => reason));
    return [...reasons].filter((reason) => /^(exit_|stop_(?!cancelled)|unprotected)/.test(reason));
  }

  async markAllSeen(): Promise<void> {
    const { pool, accountId } = this.tekil;
    for (const { id, reason } of await this.#reasons())
      await markOrderSeen(pool, { accountId, clientOrderId: id }, sentenceOf(reason), TESTER);
  }

  /** Takes the groups out of the queries that look at all accounts. */
  async close(): Promise<void> {
    const { pool, accountId } = this.tekil;
    await pool.query(`update order_groups set status = 'EXPIRED' where account_id = $1`, [accountId]);
    await pool.query(`update position_closes set stop_venues = '{}' where account_id = $1`, [accountId]);
    await pool.query('delete from open_brackets where account_id = $1', [accountId]);
  }

  async #reasons(): Promise<{ id: string; reason: Reason }[]> {
    const { rows } = await this.tekil.pool.query<{ id: string; reason: Reason }>(
      `select client_order_id as "id", unnest(reasons) as "reason" from orders
       where account_id = $1 and reasons <> '{}'`,
      [this.tekil.accountId],
    );
    return rows;
  }

  async #report(id: string, type: ExecutionType, change: Partial<Execution> = {}): Promise<void> {
    const dated = { executedAt: this.#now(), ...change };
    if (!this.isBooking) {
      this.#unbooked.add(id);
      this.#late.push(() => this.#report(id, type, dated));
      return;
    }
    await this.tekil.report(id, type, dated);
    if (/REJECTED|EXPIRED/.test(type)) await this.#setChangeTimes(`now() + interval '1 hour'`, id);
  }

  async #setChangeTimes(time: string, id?: string): Promise<void> {
    const own = `account_id = $1 and client_order_id = coalesce($2, client_order_id)`;
    await this.tekil.pool.query(
      `with replacements as (update order_replacements set updated_at = ${time}, created_at = ${time} where ${own})
       update orders set updated_at = ${time} where ${own}`,
      [this.tekil.accountId, id],
    );
  }

  #now(): string {
    this.#lastMs = Math.max(Date.now(), this.#lastMs + 1);
    return new Date(this.#lastMs).toISOString().replace(/\.?0*Z$/, 'Z');
  }
}
