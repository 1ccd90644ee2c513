import { randomUUID } from 'node:crypto';
import { applyRuleChange, changeTradingRule, findRule } from '../../src/db/trading/trading-rules';
import { CHANGES_BY_NEED, fundsNeedOf } from '../../src/http/funds-rule';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { OPERATIONS } from './desk';

let api: HttpApi;
let plain: HttpClient;
let funded: HttpClient;

beforeAll(async () => {
  api = await startHttpApi();
  plain = await api.client('ann', 'operator');
  funded = await api.client('bob', 'operator', { mayMoveMoney: true });
});
afterAll(() => api.stop());

async function send(client: HttpClient, id: string, body: object = {}) {
  const { method, path } = OPERATIONS.get(id)!;
  return client.call(method.toUpperCase(), path.replaceAll(/\{\w+\}/g, '1'), {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
}

const CHANGES = [...OPERATIONS].filter(([, { method }]) => method !== 'get');

test('each change of an operator is listed once in CHANGES_BY_NEED', () => {
  const ids = CHANGES.map(([id]) => id).filter((id) => !id.endsWith('DryRun'));
  expect(Object.values(CHANGES_BY_NEED).flat().toSorted()).toEqual(ids.toSorted());
});

test.each(CHANGES)('%s is refused or let through as it is listed', async (id, operation) => {
  const isRefused = async (client: HttpClient) => (await send(client, id)).status === 403;
  expect(await isRefused(plain)).toBe(fundsNeedOf(id, operation) === 'always');
  expect(await isRefused(funded)).toBe(false);
});

test.each([
  ['createApiKey', { accountId: 'new', scope: 'trade' }, { accountId: 'new', scope: 'read' }],
  ['decideLostAction', { number: 1, decision: 'apply' }, { number: 1, decision: 'dismiss' }],
])('%s needs --funds for %j, and not for %j', async (id, raising, harmless) => {
  expect((await send(plain, id, { ...raising, reason: 'a test' })).status).toBe(403);
  expect([201, 409]).toContain((await send(plain, id, { ...harmless, reason: 'a test' })).status);
});

test.each([{ scope: 'operator' }, { scope: 'read', mayMoveMoney: true }])(
  'no key makes one with %j',
  async (rights) => {
    const answer = await send(funded, 'createApiKey', { accountId: 'eve', reason: 'a test', ...rights });
    expect(answer.json).toMatchObject({ code: 'INVALID_REQUEST' });
  },
);

describe('without --funds, a rule', () => {
  const MARGIN = { margin: 'USD', closeOut: true };
  const CASH = { funds: 'cash' };
  const EXCEPTION = { maxPosition: '500', exception: true };
  const VALUE = { maxOrderValue: '5', valueCurrency: 'USD' };

  /** Gives a new account these terms, and tries the change. */
  async function change(before: object, request: object) {
    const accountId = (await api.client()).accountId;
    await applyRuleChange(api.pool, { accountId, ...before, reason: 'a test' }, 'bob');
    const stored = await findRule(api.pool, { accountId });
    const { status, json } = await send(plain, 'changeTradingRule', {
      accountId,
      ...request,
      reason: 'a test',
    });
    return {
      status,
      detail: json['detail'],
      isKept: stored!.changedAt === (await findRule(api.pool, { accountId }))!.changedAt,
    };
  }

  beforeAll(() => applyRuleChange(api.pool, { maxPosition: '100', reason: 'a test' }, 'bob'));

  test.each<[object, object, string]>([
    [MARGIN, { marginRate: '0.0001' }, 'marginRate'],
    [{ ...MARGIN, marginRate: '0.2' }, { marginRate: '0.1' }, 'marginRate'],
    [{ ...MARGIN, marginRate: '0.2' }, { marginRate: null }, 'marginRate'],
    [{ ...MARGIN, minMarginRate: '0.2' }, { minMarginRate: null }, 'minMarginRate'],
    [MARGIN, { minMarginRate: '1', allowCloseOut: true }, 'allowCloseOut'],
    [MARGIN, { closeOut: false }, 'closeOut'],
    [MARGIN, { margin: null }, 'margin'],
    [{ ...MARGIN, marginCheck: 'strict' }, { marginCheck: null }, 'marginCheck'],
    [{ ...MARGIN, marginPrice: 'higher' }, { marginPrice: null }, 'marginPrice'],
    [{ plan: null }, { margin: 'USD' }, 'margin'],
    [{ plan: null }, CASH, 'funds'],
    [CASH, { funds: null }, 'funds'],
    [CASH, { plan: 'unchecked' }, 'plan'],
    [{ ...CASH, reservePercent: '2' }, { reservePercent: '1' }, 'reservePercent'],
    [{ stopWithdrawals: 'always' }, { stopWithdrawals: null }, 'stopWithdrawals'],
    [{ maxPosition: '5' }, { maxPosition: '6' }, 'maxPosition'],
    [{ maxOpenOrders: 5 }, { maxOpenOrders: null }, 'maxOpenOrders'],
    [VALUE, { valueCurrency: 'GBP' }, 'maxOrderValue'],
    [{}, EXCEPTION, 'maxPosition'],
    [{ maxPosition: '50', exception: true }, { maxPosition: null }, 'maxPosition'],
  ])('with %j refuses %j', async (before, request, member) => {
    expect(await change(before, request)).toEqual({
      status: 403,
      detail: expect.stringContaining(`this ${member} needs`) as string,
      isKept: true,
    });
  });

  test.each<[object, object]>([
    [MARGIN, { state: 'HALTED' }],
    [
      { ...MARGIN, state: 'HALTED' },
      { state: 'ACTIVE', allowCloseOut: true },
    ],
    [MARGIN, { minMarginRate: '0.5', marginCheck: 'strict', marginPrice: 'higher' }],
    [{ ...MARGIN, marginRate: '0.2' }, { marginRate: '0.3' }],
    [{ margin: 'USD', closeOut: false }, { closeOut: true }],
    [{ plan: 'unchecked' }, CASH],
    [CASH, { ...CASH, reservePercent: '1', stopWithdrawals: 'always' }],
    [{}, { maxPosition: '5000', maxOpenOrders: 5 }],
    [VALUE, { maxOrderValue: '4' }],
    [EXCEPTION, { ...EXCEPTION, maxPosition: '400' }],
    [EXCEPTION, { maxPosition: null }],
  ])('with %j takes %j', async (before, request) => {
    expect(await change(before, request)).toEqual({ status: 200, isKept: false });
  });

  test('is judged again once it is locked', async () => {
    const request = { accountId: randomUUID(), maxPosition: '50', reason: 'a test' };
    const asked: (readonly string[])[] = [];
    const lowerMeanwhile = async (): Promise<string[]> => {
      await applyRuleChange(api.pool, { ...request, maxPosition: '5', symbol: 'NEW' }, 'bob');
      return [];
    };
    await changeTradingRule(
      api.pool,
      { ...request, symbol: 'NEW' },
      'ann',
      lowerMeanwhile,
      undefined,
      (members) => {
        asked.push(members);
      },
    );
    expect(asked).toEqual([[], ['maxPosition']]);
  });
});
