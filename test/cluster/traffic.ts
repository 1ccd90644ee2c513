import { Pool } from 'pg';
import type { Tekil } from '../../src/client/tekil';
import { repeat, type Repetition } from '../../src/platform/repeat';
import { SYMBOL } from '../support/system';
import { waitFor } from '../support/wait-for';

/** An order is prompt if it is answered and filled within this time. */
const PROMPT_MS = 3_000;
const POLL_INTERVAL_MS = 200;
const POLL_TIMEOUT_MS = 1_000;
const TIMEOUT_MS = 120_000;

export interface SentOrder {
  readonly sentAtMs: number;
  readonly clientOrderId: string;
  /** `accepted`, the code of a refusal, or the client's error. */
  answer?: string;
  filledAtMs?: number;
}

/** The time of the first fill in the first series of prompt orders; undefined if there is no such series. */
function resumedAtMs(orders: readonly SentOrder[], inARow: number): number | undefined {
  const marks = orders.map(({ sentAtMs, filledAtMs = Infinity }) =>
    filledAtMs - sentAtMs <= PROMPT_MS ? '+' : '-',
  );
  return orders[marks.join('').indexOf('+'.repeat(inARow))]?.filledAtMs;
}

/** Sends market orders at a steady rate, whether or not earlier ones were answered, and notes when each is filled. */
export class Traffic {
  readonly orders: SentOrder[] = [];
  readonly #tekil: Tekil;
  readonly #calls: Promise<void>[] = [];
  readonly #pools = new Map<string, Pool>();
  readonly #sending: NodeJS.Timeout;
  readonly #watch: Repetition;

  /** @param databaseUrl leads to the present primary, so that the measurement depends on no process of Tekil */
  constructor(tekil: Tekil, ordersPerSecond: number, databaseUrl: () => string) {
    this.#tekil = tekil;
    this.#sending = setInterval(() => this.#calls.push(this.#submit()), 1_000 / ordersPerSecond);
    this.#watch = repeat(() => this.#noteFills(databaseUrl()).catch(() => undefined), POLL_INTERVAL_MS);
  }

  /** Waits until the orders that are sent from now on fill promptly, and returns since when they do. */
  async awaitTrading(inARow: number): Promise<number> {
    const first = this.orders.length;
    const find = () => resumedAtMs(this.orders.slice(first), inARow);
    await waitFor('orders to fill promptly', () => find() !== undefined, TIMEOUT_MS);
    return find()!;
  }

  /** Sends no more orders, and waits for the answers. */
  async finish(): Promise<void> {
    clearInterval(this.#sending);
    await Promise.all(this.#calls);
  }

  async stop(): Promise<void> {
    clearInterval(this.#sending);
    await this.#watch.stop();
    await Promise.all([...this.#pools.values()].map((pool) => pool.end()));
  }

  async #submit(): Promise<void> {
    const number = this.orders.length;
    const clientOrderId = `order-${number}`;
    const order: SentOrder = { clientOrderId, sentAtMs: Date.now() };
    this.orders.push(order);
    const terms = {
      symbol: SYMBOL,
      side: number % 2 === 0 ? 'buy' : 'sell',
      quantity: String(1 + (number % 7)),
    } as const;
    order.answer = await this.#tekil
      .submit({ clientOrderId, ...terms, type: 'market', timeInForce: 'gtc' }, { timeoutMs: TIMEOUT_MS })
      .then(({ refusal }) => refusal?.code ?? 'accepted', String);
  }

  async #noteFills(url: string): Promise<void> {
    const limits = { connectionTimeoutMillis: POLL_TIMEOUT_MS, query_timeout: POLL_TIMEOUT_MS };
    const pool =
      this.#pools.get(url) ?? new Pool({ connectionString: url, ...limits }).on('error', () => undefined);
    this.#pools.set(url, pool);
    const open = this.orders.filter(
      ({ answer, filledAtMs }) => answer === 'accepted' && filledAtMs === undefined,
    );
    const { rows } = await pool.query<{ id: string }>(
      `select client_order_id as id from orders where status = 'FILLED' and client_order_id = any($1::text[])`,
      [open.map(({ clientOrderId }) => clientOrderId)],
    );
    for (const order of open)
      if (rows.some(({ id }) => id === order.clientOrderId)) order.filledAtMs = Date.now();
  }
}
