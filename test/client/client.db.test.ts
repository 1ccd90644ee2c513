import { Tekil, type NewOrder } from '../../src/client/tekil';
import { startHttpApi, type HttpApi } from '../support/http-api';

const ORDER: NewOrder = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'gtc' };

describe('the client and the API', () => {
  let api: HttpApi;
  let tekil: Tekil;
  let accountId: string;
  beforeAll(async () => {
    api = await startHttpApi();
    const { key: apiKey, accountId: account } = await api.client();
    accountId = account;
    tekil = new Tekil({ url: `http://127.0.0.1:${api.port}/`, apiKey });
  });
  afterAll(() => api.stop());

  test('understand each other about orders, alone and together', async () => {
    const { order } = await tekil.submit({ ...ORDER, clientOrderId: 'a/1' });
    expect(order).toMatchObject({ ...ORDER, accountId, clientOrderId: 'a/1', status: 'PENDING_NEW' });
    const [second, third] = await tekil.submitAll([
      { ...ORDER, clientOrderId: 'a/2' },
      { ...ORDER, clientOrderId: 'a/1', quantity: '11' },
    ]);
    expect(second).toMatchObject({ order: { clientOrderId: 'a/2' } });
    expect(third).toMatchObject({ refusal: { code: 'IDEMPOTENCY_KEY_REUSED' } });
    const ids: string[] = [];
    for await (const { clientOrderId } of tekil.orders({ status: 'open' })) ids.push(clientOrderId);
    expect(ids).toEqual(['a/2', 'a/1']);
    expect((await tekil.cancel('a/1')).order?.clientOrderId).toBe('a/1');
    expect((await tekil.replace('a/1', { quantity: '12' })).replacement).toMatchObject({
      quantity: '12',
      status: 'PENDING',
    });
    expect((await tekil.order('a/1'))?.quantity).toBe('10');
    expect(await tekil.order('a/3')).toBeUndefined();
  });

  test('understand each other about the orders of an operator', async () => {
    const { key: apiKey } = await api.client('ops', 'operator');
    const operator = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey });
    const body = { ...ORDER, accountId, clientOrderId: 'by-phone', reason: 'asked by phone' };
    const { data } = await operator.request('POST', '/v1/operator/orders', { body });
    expect(data).toMatchObject({ accountId, clientOrderId: 'by-phone', status: 'PENDING_NEW' });
    expect(await tekil.order('by-phone')).toMatchObject({ quantity: '10' });
  });

  test('understand each other about events, positions and fills', async () => {
    const { order } = await tekil.submit(ORDER);
    for await (const event of tekil.events({ after: 0 })) {
      if (event.clientOrderId === order?.clientOrderId) break;
    }
    const { key: apiKey } = await api.client('ops', 'observer');
    const observer = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey });
    for await (const event of observer.events({ after: 0, allAccounts: true })) {
      if (event.clientOrderId === order?.clientOrderId) break;
    }
    expect(await tekil.positions()[Symbol.asyncIterator]().next()).toMatchObject({ done: true });
    expect(await tekil.fills({ symbol: 'EURUSD' })[Symbol.asyncIterator]().next()).toMatchObject({
      done: true,
    });
    await expect(tekil.events({ after: 1_000_000 })[Symbol.asyncIterator]().next()).rejects.toThrow(
      /latest event/,
    );
  });
});
