import type { Details, RunningRelease } from './running-release';
import { waitFor } from '../../support/wait-for';
import type { Venue } from '../installations';

export const ACCOUNT = 'acme';
export const SYMBOL = 'EURUSD';
export const PRICE = '1.08';

/** The venue acknowledges orders and does nothing else by itself. */
export const PASSIVE = {
  order: 'rest',
  cancel: 'ignore',
  replace: 'ignore',
  statusRequest: 'ignore',
} as const;
/** Longer than VENUE_ANSWER_TIMEOUT_MS, after which an order counts as unacknowledged. */
const WAIT_TIMEOUT_MS = 120_000;

/** Whose orders they are, and the names of the keys that place and read them. */
interface Client {
  readonly accountId: string;
  readonly symbol: string;
  readonly trader: string;
  readonly reader: string;
}

const USUAL_CLIENT: Client = { accountId: ACCOUNT, symbol: SYMBOL, trader: 'trader', reader: 'reader' };

/** A client of a running release, who also decides what the venue reports about the client's orders. */
export class Trader {
  readonly release: RunningRelease;
  /** The venue that gets the client's orders. */
  readonly venue: Venue;
  readonly client: Client;

  constructor(release: RunningRelease, venue: Venue, client = USUAL_CLIENT) {
    this.release = release;
    this.venue = venue;
    this.client = client;
  }

  /** Submits an order and waits until the venue has acknowledged it, if it does that. */
  async submit(clientOrderId: string, change: Details = {}, behaviour: Details = {}): Promise<void> {
    await this.release.control(this.venue, 'PUT', '/v1/behaviour', { default: { ...PASSIVE, ...behaviour } });
    const status = await this.release.record(this.client.trader, 'POST', '/v1/orders', {
      clientOrderId,
      symbol: this.client.symbol,
      side: 'buy',
      quantity: '10',
      type: 'limit',
      limitPrice: PRICE,
      timeInForce: 'gtc',
      ...change,
    });
    if (status === 201 && behaviour['acknowledge'] !== false) {
      await this.awaitOrder(clientOrderId, { status: 'NEW' });
    }
  }

  /** Submits a group, whose orders the venue acknowledges. */
  async submitGroup(groupId: string, parts: Details): Promise<void> {
    await this.release.control(this.venue, 'PUT', '/v1/behaviour', { default: PASSIVE });
    const group = { groupId, symbol: this.client.symbol, side: 'buy', quantity: '10', ...parts };
    await this.release.record(this.client.trader, 'POST', '/v1/order-groups', group);
  }

  async cancel(clientOrderId: string): Promise<void> {
    await this.release.call('canceller', 'POST', `/v1/orders/${clientOrderId}/cancel`);
  }

  async replace(clientOrderId: string, replaceId: string, terms: Details): Promise<void> {
    const path = `/v1/orders/${clientOrderId}/replace`;
    await this.release.record(this.client.trader, 'POST', path, { replaceId, ...terms });
  }

  /** Reports a fill and waits until it is booked. */
  async fill(clientOrderId: string, number: number, quantity: string, change: Details = {}): Promise<void> {
    await this.report(clientOrderId, 'FILL', number, { quantity, price: PRICE, ...change });
    await waitFor('the fill to be booked', async () => {
      const { fills } = await this.release.call<{ fills: { executionId: string }[] }>(
        ...([this.client.reader, 'GET', '/v1/fills?limit=100'] as const),
      );
      return fills.some(({ executionId }) => executionId === `${clientOrderId}-${number}`);
    });
  }

  async report(clientOrderId: string, type: string, number: number, details: Details): Promise<void> {
    const execution = {
      source: this.venue.source,
      type,
      executionId: `${clientOrderId}-${number}`,
      accountId: this.client.accountId,
      clientOrderId,
      symbol: this.client.symbol,
      side: 'buy',
      executedAt: new Date().toISOString(),
      ...details,
    };
    await this.release.control(this.venue, 'POST', '/v1/executions', { execution });
  }

  awaitOrder(clientOrderId: string, expected: Details): Promise<void> {
    return this.awaitAnswer(`/v1/orders/${clientOrderId}`, expected);
  }

  async awaitAnswer(path: string, expected: Details): Promise<void> {
    const isReached = async (): Promise<boolean> => {
      const answer = await this.release.call(this.client.reader, 'GET', path);
      return Object.entries(expected).every(([member, value]) => answer[member] === value);
    };
    await waitFor(`${path} to have ${JSON.stringify(expected)}`, isReached, WAIT_TIMEOUT_MS);
  }
}
