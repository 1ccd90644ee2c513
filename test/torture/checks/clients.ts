import { setTimeout as sleep } from 'node:timers/promises';
import { seeded } from '../../support/seeded';
import { SYMBOL, type ApiClient, type TestSystem } from '../../support/system';
import { giveUncheckedTerms } from '../../support/unchecked';
import { waitFor } from '../../support/wait-for';
import type { ClientAnswer } from '../checker/check';
import { idAtVenue } from '../checker/judge';
import type { RunLog } from '../log';
import type { RunningVenue } from '../venue-side';

const TRADERS = 8;
/** Longer than the shortest interval, so that checks cross each step. */
const MAX_PAUSE_MS = 4_000;
const TERMS = { symbol: SYMBOL, side: 'buy', quantity: '10' };
/** The venue never reaches these prices by itself, and nothing expires. */
const RESTING = { ...TERMS, type: 'limit', limitPrice: '0.5', timeInForce: 'gtc' };
const BRACKET = {
  ...TERMS,
  groupId: 'g',
  entry: { type: 'market', timeInForce: 'gtc' },
  stopLoss: { stopPrice: '0.9' },
  takeProfit: { limitPrice: '1.3' },
};

/** The clients of a run with checks. Orders are named as `account/clientOrderId`. */
export class Clients {
  readonly answers: ClientAnswer[] = [];
  /** The orders that Tekil has a reason to cancel. */
  readonly cancelled = new Set<string>();
  readonly #system: TestSystem;
  readonly #log: RunLog;

  constructor(system: TestSystem, log: RunLog) {
    this.#system = system;
    this.#log = log;
  }

  async #open(accountId: string): Promise<ApiClient> {
    await giveUncheckedTerms(this.#system.database.pool, accountId);
    return this.#system.client(accountId);
  }

  /** Places an order that no client touches again, in an account of its own. Returns it when it rests. */
  async rest(accountId: string): Promise<string> {
    return this.#place(await this.#open(accountId), 'o');
  }

  /** The same, and replaces it once. */
  async restReplaced(accountId: string): Promise<void> {
    const client = await this.#open(accountId);
    await this.#place(client, 'o');
    await this.#post(client, 'o', '/v1/orders/o/replace', { replaceId: 'r', quantity: '12' });
  }

  /** Places a bracket, and returns its stop when that covers the whole position. */
  async restStop(accountId: string): Promise<string> {
    await this.#post(await this.#open(accountId), '', '/v1/order-groups', BRACKET);
    this.cancelled.add(await this.#awaitResting(accountId, 'g:tp:%'));
    return this.#awaitResting(accountId, 'g:sl:%');
  }

  /** Until the signal, orders rest, trade in part and are replaced. Then they are cancelled or filled. */
  async trade(venue: RunningVenue, seed: number, signal: AbortSignal): Promise<void> {
    const runTrader = async (number: number): Promise<void> => {
      const client = await this.#open(`trader-${number}`);
      const random = seeded(seed * 1_000 + number);
      for (let count = 0; !signal.aborted; count += 1) await this.#play(client, `o${count}`, venue, random);
    };
    await Promise.all(Array.from({ length: TRADERS }, (_, number) => runTrader(number)));
  }

  async #play(client: ApiClient, id: string, venue: RunningVenue, random: () => number): Promise<void> {
    const order = await this.#place(client, id);
    for (const quantity of ['12', '14']) {
      await sleep(random() * MAX_PAUSE_MS);
      if (random() < 0.4) await venue.instruct('act', idAtVenue(order), 'partial-fill');
      if (random() < 0.7)
        await this.#post(client, id, `/v1/orders/${id}/replace`, { replaceId: `to-${quantity}`, quantity });
    }
    await sleep(random() * MAX_PAUSE_MS);
    if (random() < 0.3) {
      await venue.instruct('act', idAtVenue(order), 'fill');
      return;
    }
    this.cancelled.add(order);
    await this.#post(client, id, `/v1/orders/${id}/cancel`, {});
  }

  async #place(client: ApiClient, clientOrderId: string): Promise<string> {
    const submit = () => this.#post(client, clientOrderId, '/v1/orders', { ...RESTING, clientOrderId });
    await waitFor('an order to be accepted', async () => (await submit()) === 201);
    return this.#awaitResting(client.accountId, clientOrderId);
  }

  #awaitResting(accountId: string, pattern: string): Promise<string> {
    return waitFor(`${accountId}/${pattern} to rest`, async () => {
      const { rows } = await this.#system.database.pool.query<{ name: string }>(
        `select account_id || '/' || client_order_id as name from orders
         where account_id = $1 and client_order_id like $2 and status = 'NEW' and quantity = $3`,
        [accountId, pattern, TERMS.quantity],
      );
      return rows[0]?.name;
    });
  }

  async #post(client: ApiClient, clientOrderId: string, path: string, request: object): Promise<number> {
    const order = `${client.accountId}/${clientOrderId}`;
    const { status, body } = await client.request('POST', path, request);
    this.answers.push({ method: 'POST', path, order, isDifferent: false, status, body });
    this.#log.write('answer', `POST ${path}: ${status}`, order);
    return status;
  }
}
