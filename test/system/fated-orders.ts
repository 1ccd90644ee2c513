import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_ID_FORMAT, orderId } from '../../src/venues/kit/order-ids';
import { venueBehaviour, type VenueBehaviour } from '../../src/venues/simulated/venue-behaviour';
import type { ServedVenue } from '../venues/served-venue';
import { aBody, type ApiAnswer, type ApiClient } from '../support/system';
import { waitFor } from '../support/wait-for';

/** What happens to an order. */
interface Fate {
  readonly body?: Readonly<Record<string, unknown>>;
  /** How the venue treats it. */
  readonly behaviour?: Partial<VenueBehaviour>;
  /** Its status after that. */
  readonly status: string;
  /** What its client does later, and what the order then looks like. */
  readonly request?: { readonly path: string; readonly body?: unknown; readonly outcome: object };
}

const PATIENCE_MS = 60_000;
const RESTING = { type: 'limit', limitPrice: '0.5', timeInForce: 'gtc' };

const REPLACEMENT = { replaceId: 'more', quantity: '20' };

export const FATES = {
  filled: { status: 'FILLED' },
  resting: { body: RESTING, status: 'NEW' },
  cancelled: {
    body: RESTING,
    status: 'NEW',
    request: { path: 'cancel', outcome: { status: 'CANCELLED' } },
  },
  replaced: {
    body: RESTING,
    status: 'NEW',
    request: {
      ...{ path: 'replace', body: REPLACEMENT },
      outcome: { quantity: '20', replacement: { ...REPLACEMENT, status: 'REPLACED' } },
    },
  },
  'partly filled': { behaviour: { pieces: 2, filledPieces: 1 }, status: 'PARTIALLY_FILLED' },
  rejected: { behaviour: { order: 'reject' }, status: 'REJECTED' },
  refused: { body: { symbol: 'XAUUSD' }, status: 'REFUSED' },
} as const satisfies Readonly<Record<string, Fate>>;

export type FateName = keyof typeof FATES;

interface FatedOrder {
  readonly fate: FateName;
  readonly id: string;
  readonly body: Readonly<Record<string, unknown>>;
  readonly first: ApiAnswer;
}

/** What a client sees of an order, without the times. */
type OrderView = Readonly<Record<string, unknown>>;

export class FatedOrders {
  readonly all: FatedOrder[] = [];
  readonly #client: ApiClient;
  readonly #venue: ServedVenue;

  constructor(client: ApiClient, venue: ServedVenue) {
    this.#client = client;
    this.#venue = venue;
  }

  /** Sends one order for each fate, and waits until it is fulfilled, apart from the request. */
  async send(fates: readonly FateName[]): Promise<FatedOrder[]> {
    const sent: FatedOrder[] = [];
    for (const fate of fates) {
      const { body: change, behaviour, status }: Fate = FATES[fate];
      // The venue decides when the order arrives.
      this.#venue.venue.behaviours = { default: venueBehaviour.parse(behaviour ?? {}), symbols: {} };
      const body = aBody(change);
      const first = await waitFor('an answer', () => finalAnswer(this.#client, body));
      const order = { fate, id: body.clientOrderId, body, first };
      sent.push(order);
      await this.waitUntil(order, { status });
    }
    this.all.push(...sent);
    return sent;
  }

  async request({ fate, id }: FatedOrder): Promise<ApiAnswer | undefined> {
    const { request }: Fate = FATES[fate];
    return request && this.#client.request('POST', `/v1/orders/${id}/${request.path}`, request.body);
  }

  async requestAll(): Promise<void> {
    for (const order of this.all) {
      const { request }: Fate = FATES[order.fate];
      if (request === undefined) continue;
      await this.request(order);
      await this.waitUntil(order, request.outcome);
    }
  }

  async view({ id }: Pick<FatedOrder, 'id'>): Promise<OrderView> {
    const { json } = await this.#client.request('GET', `/v1/orders/${id}`);
    const { status, quantity, cumulativeQuantity, averagePrice, replacement, attention } = json;
    return { status, quantity, cumulativeQuantity, averagePrice, replacement, attention };
  }

  async waitUntil(order: Pick<FatedOrder, 'id'>, expected: object): Promise<void> {
    let view: OrderView = {};
    const isAsExpected = async (): Promise<boolean> => {
      view = await this.view(order);
      return Object.entries(expected).every(([name, value]) => isDeepStrictEqual(view[name], value));
    };
    await waitFor('the order', isAsExpected, PATIENCE_MS).catch(async (cause: unknown) => {
      const { json } = await this.#client.request('GET', `/v1/orders/${order.id}/events`);
      const facts = [view, 'and not', expected, 'after', json['events']].map((fact) => JSON.stringify(fact));
      throw new Error(`the order is ${facts.join(' ')}`, { cause });
    });
  }

  /** The venue fills a part of an order and reports it as soon as it can. */
  fill({ id }: FatedOrder, quantity: string): Promise<void> {
    const key = { accountId: this.#client.accountId, clientOrderId: id };
    const executionId = randomUUID();
    return this.#venue.report([
      { id: orderId(key, DEFAULT_ID_FORMAT), type: 'FILL', executionId, quantity, price: RESTING.limitPrice },
    ]);
  }

  /** Sends everything again until it is stopped. Returns the answers that were neither the first one nor a 503. */
  keepRetrying(): { readonly stop: () => Promise<unknown[]> } {
    const wrong: unknown[] = [];
    let isStopped = false;
    const retry = async (): Promise<void> => {
      while (!isStopped) {
        for (const { fate, body, first } of this.all) {
          const answer = await this.#client.submit(body);
          if (answer.status !== 503 && answer.body !== first.body)
            wrong.push({ fate, answer: answer.body, first: first.body });
        }
      }
    };
    const retrying = retry();
    return {
      stop: async () => {
        isStopped = true;
        await retrying;
        return wrong;
      },
    };
  }
}

/** Returns false unless the order was accepted or refused for good. */
export async function finalAnswer(
  client: ApiClient,
  body: Readonly<Record<string, unknown>>,
): Promise<ApiAnswer | false> {
  const answer = await client.submit(body);
  return [201, 409].includes(answer.status) && answer;
}
