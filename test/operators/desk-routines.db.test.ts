import { applyRuleChange, listTradingRules } from '../../src/db/trading/trading-rules';
import { API } from '../../src/http/api';
import type { Operation } from '../../src/http/operation';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { openDesk, type Desk } from './desk';

const reason = 'under review';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.stop());

async function trade(
  accountId: string,
  side: 'buy' | 'sell',
  price: string,
  executedAt: string,
  symbol = 'EURUSD',
): Promise<void> {
  const order = await anAcceptedOrder(desk.api.pool, { accountId, side, symbol });
  await applyTo(desk.api.pool, order, anExecutionOf(order, 'FILL', { price, executedAt }));
}

test.each([
  ['trading set', { accountId: 'acme' }],
  ['venues set', { venue: 'main' }],
])("the note of %s is in no answer to a client, and in no order's event", async (way, scope) => {
  const { pool } = desk.api;
  const client = await desk.api.client('acme');
  expect(
    (await desk.run(way, { ...scope, state: 'HALTED', reason, note: 'suspected fraud' })).refusal,
  ).toBeUndefined();
  const { request } = await anAcceptedOrder(pool, { accountId: 'acme' });
  const reads = Object.values(API)
    .flat()
    .flatMap((group) => Object.values<Operation<never>>(group))
    .filter(({ method, answer }) => method === 'get' && answer.isStream !== true);
  const values: Record<string, unknown> = { ...request, currency: 'USD' };
  const seen: unknown[] = (await pool.query('select * from order_events')).rows;
  for (const { path } of reads)
    seen.push(
      (await client.get(path.replaceAll(/\{(\w+)\}/g, (_, name: string) => String(values[name])))).json,
    );
  expect(JSON.stringify(seen)).toContain(reason);
  expect(JSON.stringify(seen)).not.toContain('fraud');
  const observer = await desk.api.client('desk', 'observer');
  expect((await observer.get('/v1/operator/log?limit=1')).json).toMatchObject({
    entries: [{ after: { note: 'suspected fraud' } }],
  });
  await desk.run(way, { ...scope, state: 'ACTIVE', reason });
});

test('a note stays when a limit changes, and ends with its state', async () => {
  const notes = [];
  for (const change of [
    { state: 'HALTED', note: 'ask Ann' },
    { maxPosition: '5' },
    { state: 'ACTIVE' },
  ] as const) {
    await applyRuleChange(desk.api.pool, { accountId: 'north', reason, ...change }, 'ben');
    notes.push((await listTradingRules(desk.api.pool)).find(({ accountId }) => accountId === 'north')?.note);
  }
  expect(notes).toEqual(['ask Ann', 'ask Ann', undefined]);
});

test('a day is closed for all accounts, except those that have closed a later one', async () => {
  for (const accountId of ['a', 'b', 'c']) await trade(accountId, 'buy', '1', '2026-03-14T09:00:00Z');
  await desk.run('closeDay', { accountId: 'b', day: '2026-03-15', reason });
  const close = async (fields: object) =>
    (await desk.run('statement close-day', { day: '2026-03-14', reason, ...fields })).refusal;
  expect(await close({})).toContain('--account or --all-accounts');
  expect([await close({ allAccounts: true }), await close({ allAccounts: true })]).toEqual([
    undefined,
    undefined,
  ]);
  const observer = await desk.api.client('desk', 'observer');
  expect((await observer.get('/v1/operator/days?day=2026-03-14')).json['accounts']).toMatchObject([
    { closed: { reason } },
    { closed: null, coveredBy: '2026-03-15' },
    { closed: { reason } },
  ]);
});

test('P&L by trade date has the multiplier, which the API cannot change after a trade', async () => {
  const future = {
    ...{ symbol: 'ES', baseCurrency: 'ES', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.25' },
    ...{ minQuantity: '1', maxQuantity: '100', multiplier: '50', reason },
  };
  const operator = await desk.api.client('ben', 'operator');
  const request = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(future) };
  expect((await operator.call('POST', '/v1/operator/instruments', request)).status).toBe(403);
  expect((await desk.run('defineInstrument', future)).refusal).toBeUndefined();
  for (const [at, price] of [
    ['2026-03-14T09:00:00Z', '5001'],
    ['2026-03-15T09:00:00Z', '5003'],
  ] as const) {
    await trade('fund', 'buy', '5000', at, 'ES');
    await trade('fund', 'sell', price, at, 'ES');
  }
  for (const [query, realisedProfit] of [
    ['from=2026-03-15T00:00:00Z', '200'],
    ['from=2026-03-15T00:00:00Z&by=trade', '150'],
    ['from=2026-03-14T00:00:00Z&to=2026-03-15T00:00:00Z&by=trade', '50'],
  ])
    expect(
      (await operator.get(`/v1/operator/profits?accountId=fund&${query}`)).json['profits'],
    ).toMatchObject([{ realisedProfit }]);
  expect((await desk.run('defineInstrument', { ...future, multiplier: '5' })).refusal).toContain('--restate');
});
