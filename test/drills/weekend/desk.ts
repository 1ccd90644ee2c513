import { forEachLimited } from '../../../src/platform/limiter';
import { aBody, SYMBOL, type ApiAnswer, type ApiClient, type TestSystem } from '../../support/system';
import { giveUncheckedTerms } from '../../support/unchecked';
import { waitFor } from '../../support/wait-for';
import type { Venue } from './venue';

const ACCOUNTS = 20;
const PARALLEL_REQUESTS = 4;
/** Long enough for thousands of orders on a busy machine. */
export const PATIENCE_MS = 600_000;

/** Three of four orders, and every stop loss. */
export const isMarked = (clientOrderId: string): boolean =>
  clientOrderId.includes(':sl:') || Number(/^\w+-(\d+)$/.exec(clientOrderId)?.[1] ?? 0) % 4 !== 0;

export const idsOf = (kind: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${kind}-${index}`);

/** The clients of the drill. The number in an id chooses the account. */
export async function openDesk(system: TestSystem, venue: Venue) {
  const { pool } = system.database;
  const clients = await Promise.all(Array.from({ length: ACCOUNTS }, () => system.client()));
  await giveUncheckedTerms(pool, ...clients.map(({ accountId }) => accountId));
  const clientOf = (id: string): ApiClient => clients[Number(/\d+/.exec(id)![0]) % ACCOUNTS]!;
  /** Repeats a request that got no final answer, as the manual asks. */
  const post = (client: ApiClient, path: string, body?: object): Promise<ApiAnswer> =>
    waitFor(`an answer to ${path}`, async () => {
      const answer = await client.request('POST', path, body);
      expect(answer.status < 300 ? 'fine' : answer.body).toBe('fine');
      return (answer.status === 201 || path !== '/v1/orders') && answer;
    });
  const forEach = (ids: readonly string[], work: (id: string) => Promise<unknown>) =>
    forEachLimited(ids, PARALLEL_REQUESTS, async (id) => {
      await work(id);
    });
  const submit = (clientOrderId: string, terms: object = {}): Promise<ApiAnswer> => {
    const body = aBody({ clientOrderId, type: 'limit', limitPrice: '1.05', timeInForce: 'gtc', ...terms });
    return post(clientOf(clientOrderId), '/v1/orders', body);
  };
  const count = async (condition: string, ...values: unknown[]): Promise<number> =>
    (await pool.query(`select from orders where ${condition}`, values)).rowCount!;
  const awaitStatus = (ids: readonly string[], status: string) =>
    waitFor(
      `${ids.length} orders such as ${ids[0]} to be ${status}`,
      async () => (await count('client_order_id = any ($1) and status = $2', ids, status)) === ids.length,
      PATIENCE_MS,
    );
  return {
    count,
    forEach,
    submit,
    awaitStatus,
    /** Opens positions, each with a stop loss and a take profit. */
    openBrackets: async (groupIds: readonly string[]): Promise<void> => {
      const entry = { type: 'limit', limitPrice: '1.05', timeInForce: 'gtc' };
      const exits = { stopLoss: { stopPrice: '1' }, takeProfit: { limitPrice: '1.3' } };
      const terms = { symbol: SYMBOL, side: 'buy', quantity: '10', entry, ...exits };
      await forEach(groupIds, (groupId) =>
        post(clientOf(groupId), '/v1/order-groups', { groupId, ...terms }),
      );
      const entries = groupIds.map((id) => `${id}:entry:1`);
      await awaitStatus(entries, 'NEW');
      await venue.fill(entries);
    },
    replace: (id: string) =>
      post(clientOf(id), `/v1/orders/${id}/replace`, { replaceId: 'r', quantity: '12' }),
    cancel: (id: string) => post(clientOf(id), `/v1/orders/${id}/cancel`),
    cancelAll: () =>
      Promise.all(clients.map((client) => post(client, '/v1/cancel-all', { cancelId: 'last' }))),
    /** Compares each order with the venue's ledger. */
    expectLedger: async (): Promise<void> => {
      const { rows } = await pool.query<{ line: string }>(`
        select concat_ws(' ', client_order_id, replace(status, 'NEW', 'LIVE'), trim_scale(quantity), trim_scale(cumulative_quantity),
                 (select count(*) from fills f where (f.account_id, f.client_order_id) = (o.account_id, o.client_order_id)),
                 reasons) as line
        from orders o`);
      const ledger = [...venue.orders].map(
        ([id, { status, terms, filled }]) =>
          `${id} ${status} ${terms.quantity} ${filled} ${Math.sign(filled)} {}`,
      );
      expect(rows.map(({ line }) => line).toSorted()).toEqual(ledger.toSorted());
    },
  };
}

export type Desk = Awaited<ReturnType<typeof openDesk>>;
