import { registerTrading } from '../../src/cli/trading';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { silentLogger } from '../../src/platform/logger';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { aClosedVerdict, aVerdict, FakeQuotes } from '../support/quote-source';
import { runTekil } from '../support/run-tekil';
import { aRoutedAccount } from '../venues/routed-account';

const PATH = '/v1/operator/trading-rules';

describe('trading rules', () => {
  let api: HttpApi;
  let operator: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
    operator = await api.client('ops', 'operator', { mayMoveMoney: true });
  });
  afterAll(() => api.stop());

  const change = (client: HttpClient, body: unknown) =>
    client.call('PATCH', PATH, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  const tekil = async (...words: readonly string[]): Promise<string> => {
    const databaseUrl = api.pool.options.connectionString ?? '';
    return (await runTekil(registerTrading, ['trading', ...words, '--database-url', databaseUrl])).out;
  };

  test('of the API apply to the next order and show who changed them', async () => {
    const client = await api.client('halted');
    const changed = await change(operator, { accountId: 'halted', state: 'HALTED', reason: 'a test' });
    expect(changed).toMatchObject({
      status: 200,
      json: { accountId: 'halted', symbol: null, state: 'HALTED' },
    });
    expect(changed.json['changedBy']).toMatch(/^api-key:/);
    expect(await client.submit(anOrder())).toMatchObject({
      ...{ status: 409, json: { code: 'TRADING_HALTED', reason: 'a test' } },
    });
    const listed = (await operator.get(PATH)).json['rules'] as unknown[];
    const { otherRules, notes: noted, ...rule } = changed.json;
    expect({ otherRules, noted }).toEqual({ otherRules: [], noted: [] });
    expect(listed).toContainEqual(rule);
  });

  test('say what counts instead, because it is stricter or an exception', async () => {
    await api.client('hedge');
    const tooMany = { accountId: 'hedge', maxOrderQuantity: '200000000', reason: 'it hedges all others' };
    const general = {
      accountId: null,
      symbol: null,
      name: 'maxOrderQuantity',
      value: '100000000',
      reason: 'default',
    };
    expect((await change(operator, tooMany)).json).toMatchObject({ exceptions: [], otherRules: [general] });
    expect((await change(operator, { ...tooMany, exception: true })).json).toMatchObject({
      exceptions: ['maxOrderQuantity'],
      otherRules: [],
    });
    expect((await change(operator, { maxOrderQuantity: '90000000', reason: 'less' })).json).toMatchObject({
      otherRules: [{ accountId: 'hedge', value: '200000000', reason: 'it hedges all others' }],
    });
  });

  test('keep the reason of the state when something else is changed', async () => {
    const client = await api.client('called');
    await change(operator, { accountId: 'called', state: 'HALTED', reason: 'margin call' });
    await change(operator, { accountId: 'called', maxOpenOrders: 20, reason: 'yearly review of limits' });
    expect((await client.submit(anOrder())).json).toMatchObject({
      code: 'TRADING_HALTED',
      reason: 'margin call',
    });
  });

  test.each([
    [{ accountId: 'Acme', state: 'HALTED' }, 'accountId does not exist; did you mean acme?'],
    [{ accountId: 'ac-me', state: 'REDUCE_ONLY' }, 'accountId does not exist; did you mean acme?'],
    [
      { symbol: 'eurusd', state: 'HALTED' },
      'symbol has no quotes, no instrument and no position; did you mean EURUSD?',
    ],
    [
      { accountId: 'acme', maxPriceDifference: '1' },
      'maxPriceDifference needs a symbol, because each has prices of its own',
    ],
    [{ state: 'ACTIVE', exception: true }, 'exception needs an account'],
    [
      { valueCurrency: 'USD' },
      'valueCurrency is not a currency of any instrument, so no order has a value in it',
    ],
  ])('are refused if they would do nothing: %o', async (rule, detail) => {
    await (await api.client('acme')).submit(anOrder());
    expect(await change(operator, { ...rule, reason: 'a test' })).toMatchObject({
      status: 400,
      json: { detail },
    });
  });

  test('can limit a new account', async () => {
    expect(
      (await change(operator, { accountId: 'ACME', maxOpenOrders: 2, reason: 'soon' })).json,
    ).toMatchObject({
      notes: ['the account ACME has no key and no orders yet; did you mean acme?'],
    });
  });

  test('can only be changed by an operator, with a reason and valid limits', async () => {
    const client = await api.client('acme');
    expect(await change(client, { reason: 'mine' })).toMatchObject({ status: 403 });
    expect(await change(operator, { maxOpenOrders: 0, maxPosition: '-1' })).toMatchObject({
      status: 400,
      json: {
        errors: [
          { field: 'maxPosition', message: 'must be above zero' },
          { field: 'maxOpenOrders', message: 'must be a whole number from 1 to 1000000, or null' },
          { field: 'reason', message: 'must be 1 to 1000 characters that explain the decision' },
        ],
      },
    });
  });

  test('can be changed and shown on the command line', async () => {
    const limits = ['--max-order-quantity', '5.0', '--max-open-orders', '3'];
    const set = ['set', '--account', 'cli', '--symbol', 'EURUSD'];
    expect(await tekil(...set, ...limits, '--reason', 'a test', '--by', 'ann')).toMatch(
      /^cli, EURUSD: {2}ACTIVE {2}maxOrderQuantity 5 {2}maxOpenOrders 3 {2}\(a test; ann, \S+Z\)$/,
    );
    await tekil(...set, '--max-open-orders', 'none', '--state', 'REDUCE_ONLY', '--reason', 'another');
    expect(await tekil('show')).toMatch(/^cli, EURUSD: {2}REDUCE_ONLY {2}maxOrderQuantity 5 {2}\(another;/m);
    await expect(tekil(...set, '--max-position', 'many', '--reason', 'x')).rejects.toThrow(
      '--max-position must be a decimal string',
    );
  });

  test('are explained on the command line', async () => {
    await (await api.client('explained')).submit(anOrder({ quantity: '40' }));
    const closed = aClosedVerdict('XAUUSD', 'STALE_QUOTE', 'stale quote: 1240 ms');
    const quotes = new FakeQuotes(aVerdict('EURUSD', { bid: 1.08, ask: 1.08 }), closed);
    const gate = await startGateServer({ host: '127.0.0.1', port: 0 }, quotes, silentLogger());
    const url = `http://127.0.0.1:${gate.port}`;
    const explain = (symbol: string) =>
      tekil('explain', '--account', 'explained', '--symbol', symbol, '--side', 'buy', '--gate-url', url);
    const set = ['set', '--account', 'explained', '--gate-url', url];
    await tekil(...set, '--max-position', '100', '--reason', 'a new client');
    expect(await explain('EURUSD')).toBe(
      'explained can buy up to 60 EURUSD now: maxPosition is 100 (a new client), and 40 of it is used',
    );
    expect(await explain('XAUUSD')).toBe(
      'explained can buy no XAUUSD now: the quote gate is closed, stale quote: 1240 ms',
    );
    const short = await anAcceptedOrder(api.pool, { accountId: 'explained', side: 'sell', quantity: '40' });
    await applyTo(api.pool, short, anExecutionOf(short, 'FILL', { quantity: '40' }));
    await tekil(...set, '--state', 'REDUCE_ONLY', '--reason', 'margin call');
    expect(await explain('EURUSD')).toMatch(
      /can buy no EURUSD now: .* cancel them first: \S+ \(buy limit\)$/,
    );
    await tekil(...set, '--state', 'HALTED', '--reason', 'margin call');
    expect(await explain('EURUSD')).toBe('explained can buy no EURUSD now: trading is halted: margin call');

    const routed = await aRoutedAccount(api.deps.pool);
    await routed.trade('b', -10);
    await routed.accepted({ side: 'buy', quantity: '10' });
    const explainRouted = () =>
      tekil(
        'explain',
        '--account',
        routed.accountId,
        '--symbol',
        'EURUSD',
        '--side',
        'buy',
        '--gate-url',
        url,
      );
    expect(await explainRouted()).toMatch(/\na small order goes to b, .*open orders cover it already$/);
    await routed.setRule({ state: 'HALTED' });
    expect(await explainRouted()).not.toContain('goes to');
    await gate.close();
  });
});
