import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Pool } from 'pg';
import { Tekil } from '../../src/client/tekil';
import type * as Keys from '../../src/db/operators/api-keys';
import { inTransaction } from '../../src/db/transaction';
import { repeat, type Repetition } from '../../src/platform/repeat';
import { SYMBOL } from '../support/system';
import { giveUncheckedTerms } from '../support/unchecked';
import { waitFor } from '../support/wait-for';

/** An order is prompt if it is answered and filled within this time. */
const PROMPT_MS = 3_000;
const POLL_INTERVAL_MS = 200;
const POLL_TIMEOUT_MS = 1_000;
const TIMEOUT_MS = 120_000;

/** Shorter than any step. */
const ROUND_INTERVAL_MS = 8_000;
/** The checker needs an account for each group. These last for an hour. */
const MAX_GROUPS = 1_000;
const ACCOUNT = 'drill';
const MARKET = { type: 'market', timeInForce: 'gtc' } as const;
const RESTING = { type: 'limit', limitPrice: '0.9', timeInForce: 'gtc' } as const;
/** In turns. The venue trades at 1.08, and soon reaches 1.04 and 1.12. */
const EXITS = [
  { stopLoss: { stopPrice: '0.9' }, takeProfit: { limitPrice: '1.12' } },
  { stopLoss: { stopPrice: '1.04' }, takeProfit: { limitPrice: '1.3' } },
];

/** A request, and what the client has learnt. */
export interface Sent {
  readonly kind: 'market' | 'resting' | 'cancel' | 'bracket' | 'twap';
  /** `account/clientOrderId`; for a group, that of its first order. */
  readonly order: string;
  /** `accepted`, the code of a refusal, or the client's error. */
  answer?: string;
}

export interface SentOrder extends Sent {
  readonly sentAtMs: number;
  readonly clientOrderId: string;
  filledAtMs?: number;
}

export interface UrgentCommand extends Pick<SentOrder, 'order' | 'sentAtMs'> {
  readonly command: 'CANCEL' | 'NEW_ORDER';
}

/** The time of the first fill in the first series of prompt orders; undefined if there is no such series. */
function resumedAtMs(orders: readonly SentOrder[], inARow: number): number | undefined {
  const marks = orders.map(({ sentAtMs, filledAtMs = Infinity }) =>
    filledAtMs - sentAtMs <= PROMPT_MS ? '+' : '-',
  );
  return orders[marks.join('').indexOf('+'.repeat(inARow))]?.filledAtMs;
}

interface Client {
  readonly account: string;
  readonly tekil: Tekil;
}

/**
 * Creates the accounts beforehand, because the database is away at times.
 * @param root the installed build, whose statements fit the schema
 */
export async function createClients(
  databaseUrl: string,
  url: string,
  root: string,
  { groups = MAX_GROUPS, timeoutMs = TIMEOUT_MS } = {},
): Promise<Client[]> {
  const { createApiKey } = createRequire(__filename)(
    join(root, 'dist/src/db/operators/api-keys.js'),
  ) as typeof Keys;
  const pool = new Pool({ connectionString: databaseUrl });
  const clients: Client[] = [];
  await inTransaction(pool, async (connection) => {
    for (const account of [ACCOUNT, ...Array.from({ length: groups }, (_, index) => `group-${index}`)]) {
      const { key: apiKey } = await createApiKey(connection, account);
      await giveUncheckedTerms(connection, account);
      clients.push({ account, tekil: new Tekil({ url, apiKey, timeoutMs }) });
    }
  });
  await pool.end();
  return clients;
}

/**
 * Sends market orders at a steady rate, whether or not earlier ones were answered, and notes when each is filled. Between them are
 * rounds of a bracket that closes, a TWAP, a resting order, and the cancel of the one before.
 */
export class Traffic {
  /** The market orders. */
  readonly orders: SentOrder[] = [];
  readonly requests: Sent[] = [];
  readonly #tekil: Tekil;
  readonly #groupClients: Client[];
  readonly #intervalMs: number;
  readonly #calls: Promise<unknown>[] = [];
  readonly #pools = new Map<string, Pool>();
  readonly #watch: Repetition;
  #timers: NodeJS.Timeout[] = [];
  #rounds = 0;
  #cancelResting: () => void = () => undefined;

  /** @param databaseUrl leads to the present primary, so that the measurement depends on no process of Tekil */
  constructor([main, ...others]: readonly Client[], ordersPerSecond: number, databaseUrl: () => string) {
    this.#tekil = main!.tekil;
    this.#groupClients = others;
    this.#intervalMs = 1_000 / ordersPerSecond;
    this.#watch = repeat(() => this.#noteFills(databaseUrl()).catch(() => undefined), POLL_INTERVAL_MS);
  }

  /** Begins with a round, so that a fault that follows finds groups at work. */
  resume(): void {
    this.#sendRound();
    this.#timers = [
      setInterval(this.#sendOrder.bind(this), this.#intervalMs),
      setInterval(this.#sendRound.bind(this), ROUND_INTERVAL_MS),
    ];
  }

  /** Waits until the orders that are sent from now on fill promptly, and returns since when they do. */
  async awaitTrading(inARow: number): Promise<number> {
    const first = this.orders.length;
    const find = () => resumedAtMs(this.orders.slice(first), inARow);
    await waitFor('orders to fill promptly', () => find() !== undefined, TIMEOUT_MS);
    return find()!;
  }

  /**
   * Gives accounts a position and a resting order. `send` protects each position and cancels each order, which needs no report of
   * the venue. `end` cancels the stops.
   */
  async prepareUrgentCommands(count: number, intervalMs: number) {
    const clients = this.#groupClients.splice(0, count);
    const terms = { symbol: SYMBOL, side: 'buy', quantity: '9' } as const;
    for (const { account, tekil } of clients) {
      for (const [kind, type, status] of [
        ['market', MARKET, 'FILLED'],
        ['resting', RESTING, 'NEW'],
      ] as const) {
        await this.#note(
          { kind, order: `${account}/${kind}` },
          tekil.submit({ clientOrderId: kind, ...terms, ...type }),
        );
        await waitFor(`the ${kind} order`, async () => (await tekil.order(kind))?.status === status);
      }
    }
    const send = async (): Promise<UrgentCommand[]> => {
      const sent: UrgentCommand[] = [];
      for (const { account, tekil } of clients) {
        const [stop, resting, sentAtMs] = [`${account}/g:sl:1`, `${account}/resting`, Date.now()];
        sent.push(
          { command: 'NEW_ORDER', order: stop, sentAtMs },
          { command: 'CANCEL', order: resting, sentAtMs },
        );
        const group = { groupId: 'g', ...terms, stopLoss: { stopPrice: '0.9' } };
        void this.#note({ kind: 'bracket', order: stop }, tekil.submitGroup(group));
        void this.#note({ kind: 'cancel', order: resting }, tekil.cancel('resting'));
        await sleep(intervalMs);
      }
      return sent;
    };
    const end = async (): Promise<void> => {
      for (const { account, tekil } of clients)
        await this.#note({ kind: 'cancel', order: `${account}/g:sl:1` }, tekil.cancelGroup('g'));
    };
    return { send, end };
  }

  /** Sends nothing more, and waits for the answers. The last resting order stays. */
  async pause(): Promise<void> {
    this.#timers.forEach(clearInterval);
    while (this.#calls.length > 0) await this.#calls.shift();
  }

  async stop(): Promise<void> {
    this.#timers.forEach(clearInterval);
    await this.#watch.stop();
    await Promise.all([...this.#pools.values()].map((pool) => pool.end()));
  }

  async #note(
    sent: Sent,
    call: Promise<{ readonly refusal?: { readonly code: string } | undefined }>,
  ): Promise<string> {
    this.requests.push(sent);
    const answered = call
      .then(({ refusal }) => refusal?.code ?? 'accepted', String)
      .then((answer) => (sent.answer = answer));
    this.#calls.push(answered);
    return answered;
  }

  #sendOrder(): void {
    const number = this.orders.length;
    const clientOrderId = `order-${number}`;
    const order: SentOrder = {
      kind: 'market',
      order: `${ACCOUNT}/${clientOrderId}`,
      clientOrderId,
      sentAtMs: Date.now(),
    };
    this.orders.push(order);
    const terms = {
      symbol: SYMBOL,
      side: number % 2 === 0 ? 'buy' : 'sell',
      quantity: String(1 + (number % 7)),
    } as const;
    void this.#note(order, this.#tekil.submit({ clientOrderId, ...terms, ...MARKET }));
  }

  #sendRound(): void {
    const terms = { symbol: SYMBOL, side: 'buy', quantity: '9' } as const;
    for (const [kind, role, parts] of [
      ['bracket', 'entry', { entry: MARKET, ...EXITS[this.#rounds % EXITS.length] }],
      ['twap', 'slice', { twap: { slices: 3, intervalSeconds: 2 } }],
    ] as const) {
      const { account, tekil } = this.#groupClients.shift()!;
      void this.#note(
        { kind, order: `${account}/g:${role}:1` },
        tekil.submitGroup({ groupId: 'g', ...terms, ...parts }),
      );
    }
    this.#cancelResting();
    const clientOrderId = `resting-${(this.#rounds += 1)}`;
    const order = `${ACCOUNT}/${clientOrderId}`;
    const resting = this.#tekil.submit({ clientOrderId, ...terms, ...RESTING });
    const answered = this.#note({ kind: 'resting', order }, resting);
    const cancel = async (): Promise<void> => {
      if ((await answered) === 'accepted')
        await this.#note({ kind: 'cancel', order }, this.#tekil.cancel(clientOrderId));
    };
    this.#cancelResting = () => void this.#calls.push(cancel());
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
