import { parse } from 'csv-parse/sync';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { importInstruments } from '../../src/db/trading/instruments';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import type { Execution } from '../../src/domain/execution';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';

const PATH = '/v1/operator/days/acme';
const MARKUP = '<img src=x>';
const FORMULA = '=1+1';
const INSTRUMENT = {
  ...{ symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', timeZone: 'UTC' },
  ...{ lotSize: '1', tickSize: '0.0001', minQuantity: '1', maxQuantity: '1000' },
};

describe('the end of a day', () => {
  let api: HttpApi;
  let operator: HttpClient;
  let order: AcceptOrderCommand;
  let first: Execution;
  beforeAll(async () => {
    api = await startHttpApi({ tradingDayEnd: { minuteOfDay: 17 * 60, timeZone: 'America/New_York' } });
    operator = await api.client('ops', 'operator');
    await importInstruments(api.pool, [INSTRUMENT], TESTER);
    order = await anAcceptedOrder(api.pool, { accountId: 'acme', quantity: '1000' });
    first = await fill({
      executionId: FORMULA,
      quantity: '10',
      price: '1',
      executedAt: '2026-03-12T15:00:00Z',
    });
  });
  afterAll(() => api.stop());

  const fill = async (change: Partial<Execution>): Promise<Execution> => {
    const execution = anExecutionOf(order, 'FILL', change);
    await applyTo(api.pool, order, execution);
    return execution;
  };
  const close = (day: string) =>
    operator.call('POST', `${PATH}/${day}/close`, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ reason: 'a test' }),
    });
  const report = async (day: string) => (await operator.get(`${PATH}/${day}`)).json;
  const printed = async (day: string, format: string): Promise<string> => {
    const url = `http://127.0.0.1:${api.port}${PATH}/${day}?format=${format}`;
    return (await fetch(url, { headers: { authorization: `Bearer ${operator.key}` } })).text();
  };

  test('stays as it was closed, and the next report has what came later', async () => {
    const closed = await close('2026-03-12');
    expect(closed.json).toMatchObject({
      from: '2026-03-11T21:00:00.000Z',
      closed: { reason: 'a test' },
      positions: [{ symbol: 'EURUSD', opening: { quantity: '0' }, closing: { quantity: '10' } }],
      trades: [{ executionId: FORMULA, day: '2026-03-12' }],
      open: { orders: [{ accountId: 'acme' }] },
    });
    await fill({ executionId: 'LATE', quantity: '5', price: '1', executedAt: '2026-03-12T16:00:00Z' });
    await fill({ executionId: 'NEXT', quantity: '5', price: '1', executedAt: '2026-03-13T16:00:00Z' });
    const correction = { refExecutionId: first.executionId, quantity: '8', price: '1' };
    await applyTo(api.pool, order, anExecutionOf(order, 'CORRECT', { ...correction, executionId: 'C-1' }));
    const fee = { id: 'fee', accountId: 'acme', symbol: 'EURUSD', kind: 'FEE', quantity: '-1' } as const;
    await proposeAdjustment(api.pool, { ...fee, at: '2026-03-13T17:00:00Z', reason: MARKUP }, 'ann');
    await decideAdjustment(api.pool, { id: 'fee', isBooked: true, reason: 'yes', by: 'bob' });

    expect(await report('2026-03-12')).toEqual(closed.json);
    expect((await close('2026-03-12')).json).toEqual(closed.json);
    expect(await report('2026-03-13')).toMatchObject({
      closed: null,
      realisedProfits: [{ currency: 'USD', realisedProfit: '-1' }],
      positions: [{ opening: { quantity: '10' }, closing: { quantity: '17' }, realisedProfit: '-1' }],
      trades: [
        { executionId: 'LATE', day: '2026-03-12' },
        { executionId: 'NEXT', day: '2026-03-13' },
      ],
      changes: [
        { type: 'CORRECT', id: 'C-1', refExecutionId: FORMULA, quantity: '8', day: '2026-03-12' },
        { type: 'FEE', id: 'fee', quantity: '-1', day: '2026-03-13' },
      ],
    });
    const days = async (day: string) => (await operator.get(`/v1/operator/days?day=${day}`)).json['accounts'];
    expect(await days('2026-03-12')).toMatchObject([{ accountId: 'acme', closed: { reason: 'a test' } }]);
    expect(await days('2026-03-13')).toEqual([{ accountId: 'acme', closed: null }]);
    // Nothing of it comes again.
    await close('2026-03-13');
    expect(await report('2026-03-14')).toMatchObject({
      positions: [{ opening: { quantity: '17' }, closing: { quantity: '17' }, realisedProfit: '0' }],
      ...{ trades: [], changes: [] },
    });
  });

  test('can be printed, and what others have named stays text', async () => {
    const rows: string[][] = parse(await printed('2026-03-12', 'csv'));
    expect(rows.map(([entry]) => entry)).toEqual(['entry', 'OPENING', 'TRADE', 'CLOSING']);
    expect(rows[2]).toContain(`'${FORMULA}`);
    const page = await printed('2026-03-13', 'page');
    expect(page).toContain('&lt;img src=x&gt;');
    expect(page).not.toContain(MARKUP);
  });

  test.each([
    ['2026-03-11', 'DECISION_IMPOSSIBLE'],
    ['2999-01-01', 'DECISION_IMPOSSIBLE'],
    ['yesterday', 'INVALID_REQUEST'],
  ])('%s can not be closed', async (day, code) => {
    expect((await close(day)).json).toMatchObject({ code });
  });
});
