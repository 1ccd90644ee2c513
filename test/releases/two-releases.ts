import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { orderWorkflowId } from '../../src/domain/order';
import { Lifecycle } from '../../src/platform/lifecycle';
import { createLimiter } from '../../src/platform/limiter';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { finalAnswer } from '../support/final-answer';
import { freeTestPort } from '../support/ports';
import type { ServiceProcess } from '../support/service-process';
import {
  aBody,
  startSystem,
  SYMBOL,
  type ApiClient,
  type ServiceName,
  type TestSystem,
} from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { startKitVenue, type KitVenue } from './kit-venue';

/** An installation on today's schema in which the processes of any checkout can run. */

/** Each order has an account of its own, so that a slow booking delays no other. */
export interface Order {
  readonly clientOrderId: string;
  readonly workflowId: string;
  readonly client: ApiClient;
  /** The number of cancels that the venue rejected while the order was placed. */
  readonly refusals: number;
}

interface Placing {
  /** In each history, a local activity outlives its task while a deadline begins. That is the default. */
  readonly isSlow?: boolean;
  /** Chooses among the orders; others are placed instead of the rest. */
  readonly choose?: (orders: readonly Order[]) => Promise<Order[]>;
}

/** A run keeps the time limit of its tasks, so that stays at the default, by which the later workers judge their load. */
const PLACING = { ORDER_API_WORKER: 'off', VENUE_ANSWER_TIMEOUT_MS: '11000' };
/** The tests' patient limits would keep a client from repeating its cancel as early as it does in production. */
const DEFAULTS = { API_ANSWER_DEADLINE_MS: '5000', TEMPORAL_RPC_TIMEOUT_MS: '3000' };
const ORDERS_AT_ONCE = 24;
const ORDER_PAUSE_MS = 400;
const MIN_CANDIDATES = 10;
/** On a busy machine, some orders miss the timing. */
const TRIES_PER_ORDER = 5;

export class TwoReleases {
  readonly system: TestSystem;
  readonly venue: KitVenue;
  readonly operator: OperatorClient;
  readonly stop: () => Promise<unknown>;
  /** The addresses of the running APIs. */
  readonly apiUrls: string[] = [];

  private constructor(system: TestSystem, venue: KitVenue, operator: OperatorClient, parts: Lifecycle) {
    this.system = system;
    this.venue = venue;
    this.operator = operator;
    this.stop = () => parts.stop();
  }

  /** @param symbols the first prices of the feed */
  static async start(symbols: Readonly<Record<string, number>> = { [SYMBOL]: 1.08 }): Promise<TwoReleases> {
    const parts = new Lifecycle(silentLogger(), 60_000);
    const journal = await createEmptyDatabase();
    parts.started('journal', () => journal.drop());
    const system = await startSystem({ services: ['quote-health'], symbols });
    parts.started('system', () => system.stop());
    const venue = await startKitVenue(system.topics, journal.url);
    parts.started('venue', () => venue.stop());
    const operator = await temporalClient();
    parts.started('operator', operator.close);
    return new TwoReleases(system, venue, operator, parts);
  }

  /** Starts order-api, order-worker and fill-bridge of a checkout, and returns what stops them. */
  async run(checkout: string): Promise<() => Promise<void>> {
    const port = String(await freeTestPort());
    const processes = await Promise.all([
      this.#start(checkout, 'order-api', { ...DEFAULTS, API_PORT: port }),
      this.#start(checkout, 'order-worker', DEFAULTS),
      this.#start(checkout, 'fill-bridge', DEFAULTS),
    ]);
    const url = `http://127.0.0.1:${port}`;
    this.apiUrls.push(url);
    return async () => {
      this.apiUrls.splice(this.apiUrls.indexOf(url), 1);
      await Promise.all(processes.map((each) => each.stop()));
    };
  }

  /** Leaves resting orders, each with a fill. The processes of the checkout run only meanwhile. */
  async place(checkout: string, count: number, { isSlow = true, choose }: Placing = {}): Promise<Order[]> {
    const processes = await this.#startPlacing(checkout, isSlow);
    // Today's code repeats a cancel that was refused during a replacement.
    const refusals = checkout === packageRoot() ? 2 : 1;
    const wanted: Order[] = [];
    for (let placed = 0; wanted.length < count;) {
      if (placed > count * TRIES_PER_ORDER)
        throw new Error(`only ${wanted.length} of ${placed} orders are usable`);
      const length = Math.max(count - wanted.length, choose === undefined ? 0 : MIN_CANDIDATES);
      placed += length;
      const orders = await this.#placeOrders(length, refusals);
      wanted.push(...((await choose?.(orders)) ?? orders).slice(0, count - wanted.length));
    }
    await Promise.all(processes.map((each) => each.stop()));
    return wanted;
  }

  #startPlacing(checkout: string, isSlow: boolean): Promise<ServiceProcess[]> {
    const slowWorker = { TEKIL_TEST_CHECKOUT: checkout, DATABASE_POOL_SIZE: String(2 * ORDERS_AT_ONCE) };
    return Promise.all([
      this.#start(checkout, 'order-api', PLACING),
      isSlow
        ? this.system.start('order-worker', slowWorker, 'test/support/slow-order-worker.ts')
        : this.#start(checkout, 'order-worker', {}),
      this.#start(checkout, 'fill-bridge', {}),
    ]);
  }

  /** Most of an order's time is the wait for its replacement's deadline, so the next ones begin meanwhile. */
  #placeOrders(length: number, refusals: number): Promise<Order[]> {
    const inTurn = createLimiter(ORDERS_AT_ONCE);
    const place = async (_: unknown, index: number): Promise<Order> => {
      await sleep(index * ORDER_PAUSE_MS);
      return inTurn(() => this.#placeOrder(refusals));
    };
    return Promise.all(Array.from({ length }, place));
  }

  async #placeOrder(refusals: number): Promise<Order> {
    const client = await this.system.client();
    const body = aBody({ type: 'limit', limitPrice: '1.08', timeInForce: 'gtc' });
    const { clientOrderId } = body;
    const path = `/v1/orders/${clientOrderId}`;
    const workflowId = orderWorkflowId({ accountId: client.accountId, clientOrderId });
    const reach = (status: string) =>
      waitFor(status, async () => (await client.request('GET', path)).json['status'] === status).catch(
        async (cause: unknown) => {
          throw new Error(`not ${status}: ${await this.#describe(clientOrderId, workflowId)}`, { cause });
        },
      );
    await finalAnswer(client, body);
    await reach('NEW');
    await finalAnswer(client, { replaceId: 'slow', limitPrice: '1.09' }, undefined, `${path}/replace`);
    await reach('PARTIALLY_FILLED');
    // The cancel makes the workflow compute its timer again, from the replacement's deadline.
    await waitFor('the cancel', async () => (await client.request('POST', `${path}/cancel`)).status < 300);
    await waitFor('the cancel to be rejected and the replacement to be given up', async () => {
      const { rows } = await this.system.database.pool.query<{ type: string }>(
        `select type from order_events
         where client_order_id = $1 and type in ('CANCEL_REJECTED', 'REPLACE_UNANSWERED')`,
        [clientOrderId],
      );
      const rejections = rows.filter(({ type }) => type === 'CANCEL_REJECTED').length;
      return rejections === refusals && rows.length > rejections;
    });
    this.venue.ledger.get(clientOrderId)!.refusesCancels = false;
    return { clientOrderId, workflowId, client, refusals };
  }

  /** Tells a command that was too late from a workflow that has stopped. */
  async #describe(clientOrderId: string, workflowId: string): Promise<string> {
    const { rows: timeline } = await this.system.database.pool.query(
      'select recorded_at, type, detail from order_events where client_order_id = $1 order by sequence',
      [clientOrderId],
    );
    const { raw } = await this.operator.client.workflow.getHandle(workflowId).describe();
    return JSON.stringify({ timeline, task: raw.pendingWorkflowTask, activities: raw.pendingActivities });
  }

  #start(
    checkout: string,
    name: ServiceName,
    env: Readonly<Record<string, string>>,
  ): Promise<ServiceProcess> {
    const entry = relative(packageRoot(), join(checkout, 'dist', 'src', 'services', `${name}.js`));
    return this.system.start(name, env, entry);
  }
}
