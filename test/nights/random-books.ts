import { randomUUID } from 'node:crypto';
import { createApiKey } from '../../src/db/operators/api-keys';
import type { Pool } from '../../src/db/pool';
import { AdjustmentRefusedError } from '../../src/db/positions/book-adjustment';
import { importInstruments } from '../../src/db/trading/instruments';
import { nextDay } from '../../src/domain/trading-day';
import { anInstrument, FULL } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { seeded } from '../support/seeded';
import { at, Broker, Client, RATES } from './broker';

/** Its week crosses the end of a month. */
const FIRST_DAY = '2026-02-25';
const PRICES = {
  EURUSD: 1.1,
  GBPUSD: 1.25,
  USDJPY: 154,
  US500: 5000,
  ACME: 400,
  UK100: 8000,
  BTCUSD: 900,
  SHARE: 50,
};

type Order = Awaited<ReturnType<typeof anAcceptedOrder>>;

/** A firm whose accounts do random things, early and late, before and after their days are closed. */
export class RandomBooks {
  readonly broker: Broker;
  readonly clients: Client[] = [];
  /** The days that have ended. */
  readonly days: string[] = [];
  readonly #random: () => number;
  readonly #fills: { order: Order; executionId: string; price: string }[] = [];
  #today = FIRST_DAY;
  #steps = 0;

  private constructor(broker: Broker, seed: number) {
    this.broker = broker;
    this.#random = seeded(seed);
  }

  static async open(pool: Pool, seed: number, accounts: number): Promise<RandomBooks> {
    const books = new RandomBooks(await Broker.open(pool, FIRST_DAY), seed);
    await importInstruments(pool, [anInstrument('SHARE', FULL)], TESTER);
    for (let number = 0; number < accounts; number += 1) {
      const client = new Client(pool, `client-${number}`);
      await createApiKey(pool, client.accountId);
      if (number % 3 > 0) await client.join('retail', at(FIRST_DAY, '08:00'));
      await client.deposit('1000000', 'USD', at(FIRST_DAY, '08:00'));
      books.clients.push(client);
    }
    return books;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random() * choices.length)]!;
  }

  /** Takes steps before and after the day's end. The night may or may not have been booked. Returns the day. */
  async liveDay(steps: number): Promise<string> {
    const day = this.#today;
    await this.#takeSteps(steps / 2);
    const symbols = Object.keys(PRICES) as (keyof typeof PRICES)[];
    await this.broker.endDay(
      day,
      Object.fromEntries(symbols.map((symbol) => [symbol, this.#priceOf(symbol)])),
    );
    this.days.push(day);
    this.#today = nextDay(day);
    if (this.pick([true, false])) await this.broker.run();
    await this.#takeSteps(steps / 2);
    return day;
  }

  async #takeSteps(count: number): Promise<void> {
    const steps = [
      ...Array.from({ length: 6 }, () => () => this.#trade()),
      () => this.#amend('BUST'),
      () => this.#amend('CORRECT'),
      () => this.#adjust(),
      () => this.#rest(),
      () => this.pick(this.clients).deposit('700', this.pick(['USD', 'GBP', 'EUR']), this.#time()),
      () => this.#revise(),
    ];
    for (let taken = 0; taken < count; taken += 1) await this.pick(steps)();
  }

  /** A time of today, or of one of the two days before. */
  #time(daysBack = this.pick([0, 0, 0, 1, 2])): string {
    this.#steps += 1;
    return new Date(Date.parse(at(nextDay(this.#today, -daysBack))) + this.#steps * 1_000).toISOString();
  }

  #priceOf(symbol: keyof typeof PRICES): string {
    return String(Number((PRICES[symbol] * (0.98 + this.#random() / 25)).toFixed(2)));
  }

  #order(symbol: string): Promise<Order> {
    const { accountId } = this.pick(this.clients);
    const side = this.pick(['buy', 'buy', 'sell'] as const);
    const quantity = symbol === 'EURUSD' || symbol === 'USDJPY' ? this.pick(['10000', '25000']) : '2';
    return anAcceptedOrder(this.broker.pool, {
      accountId,
      clientOrderId: randomUUID(),
      symbol,
      side,
      quantity,
    });
  }

  async #trade(): Promise<void> {
    const symbol = this.pick(['EURUSD', 'USDJPY', 'ACME', 'ACME', 'UK100', 'BTCUSD', 'SHARE'] as const);
    const order = await this.#order(symbol);
    const price = this.#priceOf(symbol);
    const quantity = symbol === 'EURUSD' || symbol === 'USDJPY' ? '10000' : '2';
    const fill = anExecutionOf(order, 'FILL', { quantity, price, executedAt: this.#time() });
    await applyTo(this.broker.pool, order, fill);
    await this.#backdate(order, fill.executedAt);
    this.#fills.push({ order, executionId: fill.executionId, price });
  }

  async #rest(): Promise<void> {
    await this.#backdate(await this.#order('US500'), this.#time(0));
  }

  async #backdate({ accountId, clientOrderId }: Order, time: string): Promise<void> {
    const text = 'update orders set accepted_at = $3 where (account_id, client_order_id) = ($1, $2)';
    await this.broker.pool.query(text, [accountId, clientOrderId, time]);
  }

  async #amend(type: 'BUST' | 'CORRECT'): Promise<void> {
    if (this.#fills.length === 0) return;
    const { order, executionId, price } = this.pick(this.#fills);
    const terms = type === 'BUST' ? {} : { quantity: '1', price };
    const amendment = anExecutionOf(order, type, {
      refExecutionId: executionId,
      executedAt: this.#time(0),
      ...terms,
    });
    await applyTo(this.broker.pool, order, amendment);
  }

  async #adjust(): Promise<void> {
    const { rows } = await this.broker.pool.query<{ id: string; symbol: string }>(
      `select account_id as id, symbol from positions where symbol in ('ACME', 'SHARE', 'BTCUSD') and quantity > 0 order by 1, 2`,
    );
    if (rows.length === 0) return;
    const { id, symbol } = this.pick(rows);
    const client = new Client(this.broker.pool, id);
    const terms = this.pick([
      { kind: 'SPLIT', ratio: '2:1' },
      { kind: 'OTHER', quantity: '3', price: '45' },
    ]);
    // A split is refused beside an order that a bust has opened again.
    await client.adjust({ symbol, at: this.#time(), ...terms }).catch((error: unknown) => {
      if (!(error instanceof AdjustmentRefusedError)) throw error;
    });
  }

  /** Changes nights that may be closed already. */
  async #revise(): Promise<void> {
    if (this.days.length === 0) return;
    const day = this.pick(this.days);
    if (this.pick([true, false])) await this.broker.givePrices(day, { USDJPY: this.#priceOf('USDJPY') });
    else await this.broker.rates([{ ...RATES[0]!, long: this.pick(['-5', '-8.1']) }], { from: day });
  }
}
