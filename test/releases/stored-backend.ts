import type { Pool } from '../../src/db/pool';
import { findRule } from '../../src/db/trading/trading-rules';
import type { HttpAnswer } from '../support/http-api';
import { newKeyFor } from '../support/idempotency-keys';
import { aBody, type TestSystem } from '../support/system';
import { aDeposit } from '../money/transfers';
import { waitFor } from '../support/wait-for';
import { BACKEND, CLOSE, CLOSING, DEPARTED, GOLD, MAIN, MAX_OPEN_ORDERS } from './installations';
import type { RecordedRequest } from './recorder/running-release';
import { keysOf, requestsOf } from './stored';

/** Tests of what recorder/backend.ts has stored. */

/** These need only the migrated database. */
export function testBackendData(
  release: string,
  repeat: (request: RecordedRequest) => Promise<HttpAnswer>,
  pool: () => Pool,
): void {
  const decided = requestsOf(release).filter(({ status }) => status !== 202);
  const expectReplayed = async (request: RecordedRequest): Promise<void> => {
    const { status, headers, json } = await repeat(request);
    expect([status, headers['idempotency-replayed']]).toEqual([request.status, 'true']);
    expect(json).toMatchObject(JSON.parse(request.answer) as object);
  };

  test("has a backend's key that may do what it could", async () => {
    const read = decided.find(({ key, method }) => key === BACKEND && method === 'GET')!;
    expect((await repeat(read)).status).toBe(200);
    expect((await repeat({ ...read, path: '/v1/operator/log', headers: {} })).status).toBe(403);
  });

  test('has the first answer for each repeated sign-up', async () => {
    const openings = decided.filter(({ path }) => path === '/v1/operator/accounts');
    expect(openings).toHaveLength(2);
    for (const request of openings) await expectReplayed(request);
  });

  test('knows each Idempotency-Key, so that a retry undoes no correction', async () => {
    const keyed = decided.filter(({ headers = {} }) => 'idempotency-key' in headers);
    expect(keyed).toHaveLength(2);
    for (const request of keyed) {
      await expectReplayed(request);
      const changed = await repeat({ ...request, body: { ...(request.body as object), reason: 'another' } });
      expect(changed.json).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });
    }
    const rule = await findRule(pool(), { accountId: CLOSING });
    expect(rule).toMatchObject({ maxOpenOrders: MAX_OPEN_ORDERS.corrected });
  });
}

/** These need today's processes on the record. */
export function testBackendClients(release: string, system: () => TestSystem): void {
  const post = async (key: string, path: string, body: object, client?: string): Promise<unknown> => {
    const headers = {
      authorization: `Bearer ${keysOf(release)[key]}`,
      'content-type': 'application/json',
      ...newKeyFor('POST', path),
      ...(client !== undefined && { 'tekil-account': client }),
    };
    const request = { method: 'POST', headers, body: JSON.stringify(body) };
    return (await fetch(`${system().apiUrl}${path}`, request)).json();
  };

  test('include the sale of a close, which ends with its fill and sells nothing more', async () => {
    const { venue } = system();
    const retry = () => post(BACKEND, CLOSE.path, { closeId: CLOSE.closeId }, CLOSING);
    const orders = [{ clientOrderId: CLOSE.sale }];
    expect(await retry()).toMatchObject({ status: 'OPEN', filledQuantity: '0', orders });
    await venue.report({
      source: MAIN.source,
      type: 'FILL',
      executionId: 'sale-today',
      accountId: CLOSING,
      clientOrderId: CLOSE.sale,
      symbol: GOLD,
      side: 'sell',
      quantity: '2',
      price: '2400',
      executedAt: new Date().toISOString(),
    });
    await waitFor('the close to end', async () => {
      expect(await retry()).toMatchObject({ status: 'DONE', filledQuantity: '2', orders });
      return true;
    });
    expect(venue.newOrders().filter(({ accountId }) => accountId === CLOSING)).toEqual([]);
  });

  test('are out of reach for a backend that has not opened their account', async () => {
    expect(await post(BACKEND, '/v1/orders/resting/cancel', {}, 'acme')).toMatchObject({
      code: 'NOT_PERMITTED',
    });
  });

  test('come with a closed account, which takes no order, and no money until it is reopened', async () => {
    const deposit = (transferId: string) =>
      post(BACKEND, '/v1/operator/transfers', aDeposit({ transferId, accountId: DEPARTED }));
    const order = await post(BACKEND, '/v1/orders', aBody({ symbol: GOLD }), DEPARTED);
    expect(order).toMatchObject({ code: 'REDUCE_ONLY', reason: 'the account is closed' });
    expect(await deposit('while-closed')).toMatchObject({ code: 'DECISION_IMPOSSIBLE' });
    await post('treasurer', `/v1/operator/accounts/${DEPARTED}/reopen`, { reason: 'the client is back' });
    expect(await deposit('reopened')).toMatchObject({ kind: 'DEPOSIT', amount: '1000' });
  });
}
