import { registerPositions } from '../../src/cli/positions';
import { startHttpApi, type HttpAnswer, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { runTekil } from '../support/run-tekil';

const PATH = '/v1/operator/adjustments';

describe('two operators', () => {
  let api: HttpApi;
  let ann: HttpClient;
  let bob: HttpClient;
  let accountId: string;
  beforeAll(async () => {
    api = await startHttpApi();
    [ann, bob] = [
      await api.client('ann', 'operator', { mayMoveMoney: true }),
      await api.client('bob', 'operator', { mayMoveMoney: true }),
    ];
    const order = await anAcceptedOrder(api.pool, { quantity: '4' });
    ({ accountId } = order.request);
    const fill = { source: 'LMAX', quantity: '4', executedAt: '2026-03-14T09:00:00Z' };
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', fill));
  });
  afterAll(() => api.stop());

  const post = (client: HttpClient, path: string, body: object): Promise<HttpAnswer> =>
    client.call('POST', path, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ reason: 'a test', ...body }),
    });
  const held = async (): Promise<unknown> => {
    const { json } = await ann.get(`/v1/operator/positions/${accountId}/EURUSD`);
    return (json['position'] as Record<string, unknown>)['quantity'];
  };
  const aTransfer = (id: string, change = {}) => ({
    ...{ id, accountId, symbol: 'EURUSD', kind: 'TRANSFER', quantity: '6', price: '1' },
    ...change,
  });

  test('adjust a position once, and the log names both', async () => {
    const proposed = await post(ann, PATH, aTransfer('t-1'));
    expect(proposed.json).toMatchObject({ id: 't-1', decision: null });
    expect((await post(ann, PATH, aTransfer('t-1'))).body).toBe(proposed.body);
    expect((await post(ann, PATH, aTransfer('t-1', { quantity: '7' }))).json).toMatchObject({
      code: 'INVALID_REQUEST',
      errors: [{ field: 'id' }],
    });
    expect((await post(ann, `${PATH}/t-1/book`, {})).json).toMatchObject({ code: 'DECISION_IMPOSSIBLE' });
    expect(await held()).toBe('4');
    expect((await ann.get(`${PATH}?open=true`)).json).toMatchObject({ adjustments: [{ id: 't-1' }] });
    const booked = await post(bob, `${PATH}/t-1/book`, {});
    expect(booked.json).toMatchObject({
      decision: { isBooked: true, by: `api-key:${bob.key.slice(3, 19)}` },
    });
    expect((await post(bob, `${PATH}/t-1/book`, {})).body).toBe(booked.body);
    expect(await held()).toBe('10');
    expect((await post(bob, `${PATH}/t-1/discard`, {})).json).toMatchObject({ code: 'DECISION_IMPOSSIBLE' });
    expect((await post(bob, `${PATH}/none/book`, {})).json).toMatchObject({ code: 'ADJUSTMENT_NOT_FOUND' });
    expect((await ann.get('/v1/operator/log?limit=2')).json).toMatchObject({
      entries: [{ action: 'book adjustment' }, { action: 'propose adjustment' }],
    });
  });

  test.each([
    ['a split without a ratio', { kind: 'SPLIT', quantity: undefined, price: undefined }, 'ratio'],
    ['a fee that is added', { kind: 'FEE', price: undefined }, 'quantity'],
    ['a renaming with a quantity', { kind: 'RENAMING', newSymbol: 'X', price: undefined }, 'quantity'],
    ['an account that does not exist', { accountId: 'nobody' }, 'accountId'],
  ])('can not enter %s', async (_, change, field) => {
    expect((await post(ann, PATH, aTransfer('t-2', change))).json).toMatchObject({ errors: [{ field }] });
  });

  test('adopt the position of a statement, which then agrees', async () => {
    const content = `accountId,symbol,position\n${accountId},EURUSD,13`;
    const statement = { source: 'LMAX', name: 'a', content, to: '2026-03-15T00:00:00Z' };
    await ann.call('POST', '/v1/operator/statements', {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(statement),
    });
    const open = async () =>
      (await ann.get('/v1/operator/differences?source=LMAX')).json['differences'] as { id: string }[];
    const [difference] = await open();
    // The transfer was booked later than the statement was made.
    expect(difference).toMatchObject({ kind: 'POSITION', ours: { quantity: '4' } });
    const path = `/v1/operator/differences/${difference!.id}/adopt`;
    await post(ann, path, { kind: 'TRANSFER', price: '1.2' });
    expect((await post(bob, path, {})).json).toMatchObject({ decision: { kind: 'TRANSFER', price: '1.2' } });
    expect(await open()).toEqual([]);
    expect(await held()).toBe('19');
  });

  test('do the same on the command line', async () => {
    const tekil = async (...words: readonly string[]): Promise<string> => {
      const common = ['--reason', 'a test', '--database-url', api.pool.options.connectionString ?? ''];
      return (await runTekil(registerPositions, ['positions', ...words, ...common])).out;
    };
    const split = ['--id', 's-1', '--account', accountId, '--symbol', 'EURUSD', '--kind', 'SPLIT'];
    await expect(tekil('adjust', ...split, '--by', 'ann')).rejects.toThrow('ratio is required for SPLIT');
    expect(await tekil('adjust', ...split, '--ratio', '2:1', '--by', 'ann')).toContain('ann proposes it');
    expect(await tekil('book', 's-1', '--by', 'bob')).toContain('booked by bob, proposed by ann');
    expect(await held()).toBe('38');
  });
});
