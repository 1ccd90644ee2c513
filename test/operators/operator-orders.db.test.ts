import { recordPublications } from '../../src/db/orders/order-steps';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { askerText, type Asker } from '../../src/domain/askers';
import type { OrderStep } from '../../src/domain/order-steps';
import { silentLogger } from '../../src/platform/logger';
import { storeReports } from '../../src/venues/kit/journal';
import { storeCommands } from '../../src/venues/kit/journal-commands';
import { openJournal } from '../../src/venues/kit/open-journal';
import { anOrder, startHttpApi, type HttpAnswer, type HttpApi, type HttpClient } from '../support/http-api';
import { grantServiceRole } from '../database/service-role';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { aCommand } from '../venues/venue-commands';

const JSON_TYPE = { 'content-type': 'application/json' };
const PATH = '/v1/operator/orders';

describe('an operator', () => {
  let database: TestDatabase;
  let api: HttpApi;
  let ops: HttpClient;
  let client: HttpClient;
  beforeAll(async () => {
    database = await createTestDatabase();
    api = await startHttpApi({}, database);
    ops = await api.client('ops', 'operator');
    client = await api.client('acme');
  });
  afterAll(() => api.stop());

  const post = (path: string, body: unknown, headers = {}): Promise<HttpAnswer> =>
    ops.call('POST', path, { headers: { ...JSON_TYPE, ...headers }, body: JSON.stringify(body) });
  const logOf = async (clientOrderId: string): Promise<unknown[]> => {
    const { entries } = (await ops.get('/v1/operator/log')).json as { entries: { subject: string }[] };
    return entries.filter(({ subject }) => subject === `acme ${clientOrderId}`);
  };

  test('sends an order that is the one of the account, once, with an entry in the log', async () => {
    const order = anOrder({ clientOrderId: 'by/phone' });
    const body = { ...order, accountId: 'acme', reason: 'asked by phone' };
    const first = await post(PATH, body);
    expect(first).toMatchObject({
      status: 201,
      headers: { location: `${PATH}/acme/by%2Fphone` },
      json: { accountId: 'acme', clientOrderId: 'by/phone', status: 'PENDING_NEW' },
    });
    for (const retry of [await post(PATH, body), await client.submit(order)]) {
      expect(retry).toMatchObject({ body: first.body, headers: { 'idempotency-replayed': 'true' } });
    }
    expect(await logOf('by/phone')).toMatchObject([
      { action: 'send order', reason: 'asked by phone', by: `api-key:${ops.key.slice(3, 19)}` },
    ]);
    const { events } = (await client.get('/v1/orders/by%2Fphone/events')).json;
    expect(events).toMatchObject([{ type: 'ACCEPTED', detail: { keyId: ops.key.slice(3, 19) } }]);
  });

  test('is held to the limits of the account', async () => {
    await changeTradingRule(api.pool, { accountId: 'acme', maxOrderQuantity: '100', reason: 'x' }, 'test');
    const body = { ...anOrder({ quantity: '101' }), accountId: 'acme', reason: 'x' };
    expect((await post(PATH, body)).json).toMatchObject({ code: 'LIMIT_EXCEEDED' });
  });

  test.each([
    ['an account that does not exist', { accountId: 'Acme' }, 'accountId', 'did you mean acme'],
    ['no reason', { reason: '' }, 'reason', 'explain'],
    ['a limit order without a price', { limitPrice: undefined }, 'limitPrice', 'is required'],
    [
      'a stop price, but no time to wait',
      { stopPrice: '1', timeInForce: 'ioc' },
      'stopPrice',
      'must be left out',
    ],
  ])('can not send an order with %s', async (_, change, field, message) => {
    const { json } = await post(PATH, { ...anOrder(), accountId: 'acme', reason: 'x', ...change });
    expect(json).toMatchObject({
      code: 'INVALID_REQUEST',
      errors: [{ field, message: expect.stringContaining(message) as string }],
    });
  });

  test('can not send an order under the key of another one', async () => {
    const body = { ...anOrder(), accountId: 'acme', reason: 'x' };
    const { json } = await post(PATH, body, { 'idempotency-key': 'other' });
    expect(json).toMatchObject({ code: 'IDEMPOTENCY_KEY_MISMATCH' });
  });

  test('replaces an order once, with an entry in the log', async () => {
    const { clientOrderId } = anOrder();
    await client.submit(anOrder({ clientOrderId }));
    const path = `${PATH}/acme/${clientOrderId}/replace`;
    const body = { replaceId: 'r-1', quantity: '12', reason: 'less risk' };
    const first = await post(path, body);
    expect(first).toMatchObject({ status: 202, json: { replaceId: 'r-1', quantity: '12' } });
    expect((await post(path, body)).body).toBe(first.body);
    expect((await post(path, { ...body, quantity: '13' })).json).toMatchObject({ code: 'REPLACE_ID_REUSED' });
    expect(await logOf(clientOrderId)).toMatchObject([{ action: 'replace order', reason: 'less risk' }]);
    expect((await post(`${PATH}/acme/none/replace`, body)).json).toMatchObject({ code: 'ORDER_NOT_FOUND' });
  });

  test('reads who has asked for each change and cancel, and why, although all came within a second', async () => {
    const other = await api.client('other-ops', 'operator');
    const send = (sender: HttpClient, path: string, body: object) =>
      sender.call('POST', path, { headers: JSON_TYPE, body: JSON.stringify(body) });
    const owner = await api.client('askers');
    await owner.submit(anOrder({ clientOrderId: 'o', type: 'limit', limitPrice: '1.08' }));
    const path = `${PATH}/askers/o`;
    const answer = () =>
      api.pool.query(
        `update order_replacements set status = 'REJECTED', reason = 'no' where account_id = 'askers' and status = 'PENDING'`,
      );
    await send(ops, `${path}/replace`, { replaceId: 'a', quantity: '9', reason: 'first' }).then(answer);
    await send(other, `${path}/replace`, { replaceId: 'b', quantity: '8', reason: 'second' }).then(answer);
    await send(owner, '/v1/orders/o/replace', { replaceId: 'c', quantity: '7' }).then(answer);
    await send(ops, `${path}/cancel`, { reason: 'third' });
    await api.pool.query(`update orders set cancel_requested_at = null where account_id = 'askers'`);
    await post('/v1/operator/cancel-all', { accountId: 'askers', reason: 'fourth' });
    for (const read of [path, `${path}/events`]) {
      const { events } = (await ops.get(read)).json as { events: { detail: { askedBy: Asker } }[] };
      expect(events.map(({ detail }) => askerText(detail.askedBy))).toEqual([
        'by askers',
        'by ops: first',
        'by other-ops: second',
        'by askers',
        'by ops: third',
        'by ops (cancel all orders): fourth',
      ]);
    }
    expect((await owner.get('/v1/orders/o/events')).body).not.toContain('askedBy');
  });

  test('sees what was sent to the venue, and what the venue has sent', async () => {
    const key = { accountId: 'acme', clientOrderId: 'at-venue' };
    await client.submit(anOrder({ clientOrderId: key.clientOrderId }));
    const options = { databaseUrl: database.url, schema: 'venue', onFatal: () => undefined };
    const journal = await openJournal(options, silentLogger());
    const sentAt = '2026-03-14T09:26:53.566Z';
    const command = { ...aCommand(key), id: 'C-1', orderId: 'C-1', sentAt };
    await storeCommands(journal.lock, [{ command, state: 'doubtful', isForeign: false }]);
    const raw = '<script>8=FIX.4.4|35=8</script>';
    await storeReports(journal.pool, [{ orderId: 'C-1', raw }], [], undefined);
    await journal.close();
    await grantServiceRole(database.pool);
    expect((await ops.get(`${PATH}/acme/at-venue/messages`)).json).toEqual({
      commands: [{ sentAt, content: expect.objectContaining({ command: 'NEW_ORDER' }) as unknown }],
      reports: [{ receivedAt: expect.any(String) as string, raw, fault: null }],
    });
    expect((await ops.get(`${PATH}/acme/none/messages`)).json).toMatchObject({ code: 'ORDER_NOT_FOUND' });
  });

  test('sees who took the time of an order, also with an earlier or an unreachable journal', async () => {
    const key = { accountId: 'acme', clientOrderId: 'slow' };
    await client.submit(anOrder({ clientOrderId: key.clientOrderId }));
    const options = { databaseUrl: database.url, schema: 'slow_venue', onFatal: () => undefined };
    const journal = await openJournal(options, silentLogger());
    const command = { ...aCommand(key), id: 'C-2', orderId: 'C-2', sentAt: '2026-03-14T09:26:53.566Z' };
    await storeCommands(journal.lock, [{ command, state: 'doubtful', isForeign: false }]);
    await journal.pool.query(`update commands set received_at = '2999-01-02', called_at = '2999-01-03'`);
    await journal.close();
    await grantServiceRole(database.pool);
    const published = ['2999-01-01', '2999-01-05'].map((day) => ({
      ...command,
      publishedAt: `${day}T00:00:00Z`,
    }));
    for (const each of published) await recordPublications(api.pool, [each]);
    const read = async (): Promise<string[]> => {
      const { steps } = (await ops.get(`${PATH}/acme/slow/steps`)).json as { steps: OrderStep[] };
      return steps
        .filter(({ isOpen }) => !isOpen)
        .map(({ name }) => name)
        .filter((name) => name !== 'Accepting the order');
    };
    expect(await read()).toEqual(['Publishing the order', 'Reading the order', 'Sending the order']);
    await database.pool.query('alter table slow_venue.commands drop column called_at, drop column state');
    expect(await read()).toEqual(['Publishing the order', 'Reading the order']);
    await database.pool.query('drop table slow_venue.commands cascade');
    expect(await read()).toEqual(['Publishing the order']);
    await database.pool.query('drop schema slow_venue cascade');
    expect((await ops.get(`${PATH}/acme/none/steps`)).json).toMatchObject({ code: 'ORDER_NOT_FOUND' });
  });
});
