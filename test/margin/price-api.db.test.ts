import { registerPrice } from '../../src/cli/price';
import { requirePrice } from '../../src/db/valuation/operator-prices';
import { openDesk, type Desk } from '../operators/desk';
import { runTekil } from '../support/run-tekil';
import { Market } from './market';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
beforeEach(async () => {
  await (await Market.open(desk.api.pool)).hold({ GBPUSD: null, ES: null, USDJPY: '149/151' });
});
afterAll(() => desk.stop());

const reason = 'a test';

test('observers list the prices in pages', async () => {
  const observer = await desk.api.client('risk', 'observer');
  const { nextCursor } = (await observer.get('/v1/operator/prices?limit=3')).json as { nextCursor: string };
  expect((await observer.get(`/v1/operator/prices?cursor=${nextCursor}`)).json).toMatchObject({
    prices: [
      { symbol: 'UK100', price: '8000', converts: null },
      { symbol: 'USDJPY', price: '150', low: '149', high: '151', source: 'feed', converts: 'USD/JPY' },
    ],
    nextCursor: null,
  });
  expect((await runTekil(registerPrice, ['price', 'list', '--symbol', 'GBPUSD'])).out).toMatch(
    /^GBPUSD {2}1.25 {2}not good {2}band 1.25 to 1.25 {2}\(feed, \S+\) {2}converts GBP\/USD$/,
  );
});

test.each([
  ['/v1/operator/prices', { price: '1' }],
  ['/v1/operator/prices/pair', {}],
])('%s needs a key with --funds', async (path, fields) => {
  const operator = await desk.api.client('dealer', 'operator');
  const body = JSON.stringify({ symbol: 'GBPUSD', reason, ...fields });
  expect(
    (await operator.call('POST', path, { body, headers: { 'content-type': 'application/json' } })).status,
  ).toBe(403);
});

describe.each(['setPrice', 'price set'])('%s', (way) => {
  test.each([
    ['EURUSD', '1.2', 'has the good price 1.1. If that is wrong, halt EURUSD first'],
    ['GBPUSD', '0', 'price must be above 0, because GBPUSD converts GBP/USD'],
    ['ES', '5,000', 'price must be'],
  ])('refuses %s at %s', async (symbol, price, refusal) => {
    expect((await desk.run(way, { symbol, price, reason })).refusal).toContain(refusal);
  });

  test.each(['0', '-37.63', '12345678901234567890.000000000000000001'])('takes %s exactly', async (price) => {
    expect((await desk.run(way, { symbol: 'ES', price, reason: way })).refusal).toBeUndefined();
    expect(await requirePrice(desk.api.pool, 'ES')).toMatchObject({ price, source: 'operator' });
  });

  test('changes nothing if it is repeated after another price', async () => {
    const set = (price: string) => desk.run(way, { symbol: 'ES', price, reason: way, idempotencyKey: price });
    await set('5000');
    await set('1250');
    expect((await set('5000')).notes).toContain('not again now');
    expect(await requirePrice(desk.api.pool, 'ES')).toMatchObject({ price: '1250' });
  });
});
