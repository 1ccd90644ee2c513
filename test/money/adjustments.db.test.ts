import { randomUUID } from 'node:crypto';
import type { AdjustmentRequest } from '../../src/contracts/adjustments';
import type { DifferenceBody } from '../../src/contracts/differences';
import type { PublishedAction } from '../../src/contracts/published';
import { decide } from '../../src/db/executions/operator-decisions';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { lockAccounts } from '../../src/db/money/balances';
import { createApiKey } from '../../src/db/operators/api-keys';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { findPosition } from '../../src/db/positions/positions';
import { decideDifference } from '../../src/db/reconciliation/differences';
import { replayOf, type ReplayParts } from '../../src/db/recovery/replays';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import { readPayload } from '../../src/kafka/parse-execution';
import { adoptByTwo, database, importLines, loseAdoption, recheck } from '../reconciliation/statements';
import { TESTER } from '../support/author';
import { send, startHttpApi, type HttpApi } from '../support/http-api';
import { anExecutionOf, applyTo } from '../support/orders';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { anInstrument, FULL, FundedAccount, openMarket } from './funded-account';
import { aFee, deliverMovements } from './movements';

beforeAll(() => openMarket(database.pool));

let account: FundedAccount;
let source: string;
beforeEach(async () => {
  account = await FundedAccount.open(database.pool);
  source = randomUUID();
});

const noonOf = (day: number): string => `2026-03-0${day}T12:00:00Z`;
const held = async (symbol: string) =>
  (await findPosition(database.pool, { accountId: account.accountId, symbol }))?.quantity;
const aRequest = (terms: Partial<AdjustmentRequest>): AdjustmentRequest => ({
  ...{ id: randomUUID(), accountId: account.accountId, symbol: 'ACME', kind: 'OTHER', reason: 'a test' },
  ...terms,
});

/** Imports a statement with this position, and returns the breaks. */
async function state(symbol: string, quantity: string, at: string): Promise<DifferenceBody[]> {
  await importLines(source, [{ position: { accountId: account.accountId, symbol, position: quantity } }], {
    from: at,
    to: at,
  });
  return recheck(source);
}

const proposeFee = ({ id }: DifferenceBody) =>
  decideDifference(database.pool, { id, decision: 'adopt', kind: 'FEE', reason: 'a test', by: 'ann' });

describe('a spot position and its base currency', () => {
  const buy = (day: number) => account.trade('BTCUSDT', '0.1', '60000', { source, executedAt: noonOf(day) });
  const fee = (day: number, change: object = { symbol: 'BTCUSDT' }) =>
    account.report('-0.0001', { source, currency: 'BTC', occurredAt: noonOf(day), ...change });
  const both = async () => [await held('BTCUSDT'), (await account.balances())['BTC']];

  test('have no break for a fee that is booked, whether the statement deducts it or not', async () => {
    const { fill } = await buy(1);
    await fee(1, { executionId: fill.executionId });
    await fee(3);
    for (const quantity of ['0.1', '0.0999']) {
      expect(await state('BTCUSDT', quantity, noonOf(2))).toEqual([]);
      expect(await both()).toEqual([quantity, '0.0998']);
    }
  });

  test('are in step after each statement that deducts the fees, also if a fee or a statement comes late', async () => {
    await buy(1);
    await fee(1);
    await fee(3);
    for (const [quantity, day] of [
      ['0.0998', 4],
      ['0.0998', 4],
      ['0.0999', 2],
    ] as const) {
      expect(await state('BTCUSDT', quantity, noonOf(day))).toEqual([]);
      expect(await both()).toEqual(['0.0998', '0.0998']);
    }
    await fee(2);
    expect(await state('BTCUSDT', '0.0997', noonOf(5))).toEqual([]);
    expect(await both()).toEqual(['0.0997', '0.0997']);
  });

  test.each([{ at: noonOf(2) }, {}])(
    'are split without the coins that fees have taken (%j)',
    async (time) => {
      await buy(1);
      await fee(1);
      await account.adjust('BTCUSDT', { kind: 'SPLIT', ratio: '2:1', ...time });
      expect(await both()).toEqual(['0.1998', '0.1998']);
      expect(await state('BTCUSDT', '0.1998', new Date().toISOString())).toEqual([]);
    },
  );

  test.each([
    ['at once', adoptByTwo],
    ['again after a restore', async (difference: DifferenceBody) => (await loseAdoption(difference))()],
  ])('agree with the statement when a further fee is adopted %s', async (_, adopt) => {
    await buy(1);
    await fee(1);
    const [difference] = await state('BTCUSDT', '0.0997', noonOf(2));
    await proposeFee(difference!);
    await adopt(difference!);
    expect(await both()).toEqual(['0.0997', '0.0997']);
    await buy(3);
    await fee(3);
    expect(await state('BTCUSDT', '0.1996', noonOf(4))).toEqual([]);
  });

  test('are not charged again by a fee that is reported after its adoption, unless an operator says so', async () => {
    const { pool } = database;
    const { accountId } = account;
    await buy(1);
    const [difference] = await state('BTCUSDT', '0.0999', noonOf(2));
    await proposeFee(difference!);
    await adoptByTwo(difference!);
    const late = { source, currency: 'BTC', amount: '-0.0001', symbol: 'BTCUSDT', occurredAt: noonOf(1) };
    await deliverMovements(pool, [aFee(accountId, late)]);
    expect(await both()).toEqual(['0.0999', '0.0999']);
    const [waiting] = await listSetAside(pool, { accountId, decided: false, limit: 1 });
    expect(waiting?.detail).toContain(`difference-${difference!.id} may have charged`);
    const replay = { eventId: waiting!.id, decision: 'replay', reason: 'another', decidedBy: 'ann' } as const;
    await decide(pool, replay, readPayload);
    expect(await both()).toEqual(['0.0999', '0.0998']);
  });

  test('are split together, also the rest and a trade that is busted later', async () => {
    const first = await account.trade('BTCUSDT', '0.1', '60000', { executedAt: noonOf(1) });
    await buy(1);
    await account.adjust('BTCUSDT', { kind: 'SPLIT', ratio: '25:2', lotSize: '1', at: noonOf(2) });
    expect(await both()).toEqual(['2', '2']);
    await account.bust(first);
    expect([await both(), (await account.balances())['USDT']]).toEqual([['1', '1'], '-6000']);
  });

  test('stay as they are after a split that 0.4.0 has booked', async () => {
    const { pool } = database;
    const { accountId } = account;
    await buy(1);
    await pool.query(
      `with split as (
         insert into adjustments (id, account_id, symbol, kind, terms, effective_at, reason, proposed_by, decision)
         values ($1, $1, 'BTCUSDT', 'SPLIT', '{"ratio": "2:1"}', $2, 'a test', 'ann', '{"isBooked": true}'))
       insert into position_adjustments (adjustment_id, account_id, symbol, position_sequence, effective_at, new_units, old_units)
       values ($1, $1, 'BTCUSDT', 1, $2, 2, 1)`,
      [accountId, noonOf(2)],
    );
    await account.adjust('BTCUSDT', { kind: 'FEE', quantity: '-0.01' });
    expect(await both()).toEqual(['0.19', '0.09']);
  });
});

describe('a split beside an open order', () => {
  const SALE = { symbol: 'ACME', side: 'sell', quantity: '100', type: 'limit', limitPrice: '11' } as const;
  const SPLIT = { kind: 'SPLIT', ratio: '1:10' } as const;
  const RENAMING = { kind: 'RENAMING', newSymbol: 'RENAMED' } as const;
  const book = async (terms: Partial<AdjustmentRequest>, request = aRequest(terms)) => {
    await proposeAdjustment(database.pool, request, 'ann');
    await decideAdjustment(database.pool, { id: request.id, isBooked: true, reason: 'checked', by: 'bob' });
  };
  beforeEach(async () => {
    await importInstruments(database.pool, [anInstrument('RENAMED', FULL)], TESTER);
    await account.trade('ACME', '100', '10');
  });

  test('is refused until the order has ended, whatever waits in other symbols and accounts', async () => {
    const sale = await account.accepted(SALE);
    await account.accepted({ symbol: 'CALL' });
    await (await FundedAccount.open(database.pool)).accepted({ symbol: 'ACME' });
    const request = aRequest(SPLIT);
    await expect(book({}, request)).rejects.toThrow(
      `before the split: ${sale.request.clientOrderId}. Cancel`,
    );
    expect(await held('ACME')).toBe('100');
    await applyTo(database.pool, sale, anExecutionOf(sale, 'CANCELLED'));
    await book({}, request);
    expect(await held('ACME')).toBe('10');
  });

  test('is refused if the order has the earlier name of the symbol', async () => {
    await account.accepted(SALE);
    await book(RENAMING);
    await expect(book({ ...SPLIT, symbol: 'RENAMED' })).rejects.toThrow('open orders of');
  });

  test('refuses the renaming that it has waited for', async () => {
    await account.accepted(SALE);
    await book({ ...SPLIT, symbol: 'RENAMED', at: new Date(Date.now() - 1).toISOString() });
    await expect(book(RENAMING)).rejects.toThrow('open orders of');
  });

  test('is refused if the order is being checked against the old position', async () => {
    const { pool } = database;
    await account.setRule({ funds: 'cash' });
    const waiting = await inTransaction(pool, async (connection) => {
      await lockAccounts(connection, [account.accountId]);
      const sale = account.accepted(SALE);
      await waitFor('the order to wait', async () => (await countLockWaits(pool)) === 1);
      const split = book(SPLIT).then(() => 'booked', String);
      await waitFor('the split to wait', async () => (await countLockWaits(pool)) === 2);
      return { sale, split };
    });
    await waiting.sale;
    expect(await waiting.split).toContain('open orders of');
  });
});

describe('the time of an adjustment', () => {
  const FUTURE = '2999-01-01T00:00:00Z';
  const book = ({ id }: AdjustmentRequest) =>
    decideAdjustment(database.pool, { id, isBooked: true, reason: 'checked', by: 'bob' });

  test('must have come, except for one that a restore has lost', async () => {
    await account.trade('ACME', '100', '10');
    const request = aRequest({ kind: 'SPLIT', ratio: '3:2', at: FUTURE });
    await proposeAdjustment(database.pool, request, 'ann');
    await expect(book(request)).rejects.toThrow('it takes effect at 2999-01-01');
    expect(await held('ACME')).toBe('100');
    const lost = {
      id: 'lost',
      action: 'book adjustment',
      by: 'bob',
      reason: 'checked',
      at: noonOf(1),
      subject: '',
    };
    const entry: PublishedAction = { ...lost, input: { request, proposedBy: 'ann' } };
    await inTransaction(database.pool, (connection) => replayOf(entry)!(connection, {} as ReplayParts));
    expect(await held('ACME')).toBe('150');
  });

  test('is part of its content, also after it is booked', async () => {
    const request = aRequest({ quantity: '1', price: '1', at: noonOf(1) });
    await proposeAdjustment(database.pool, request, 'ann');
    await book(request);
    await proposeAdjustment(database.pool, request, 'ann');
    const other = proposeAdjustment(database.pool, { ...request, at: noonOf(2) }, 'ann');
    await expect(other).rejects.toThrow('another adjustment');
  });

  test('is now if the statement of its break names a later one', async () => {
    await account.trade('ACME', '10', '10', { source });
    await adoptByTwo((await state('ACME', '9', FUTURE))[0]!);
    const { rows } = await database.pool.query(
      'select effective_at <= now() as past from adjustments where source = $1',
      [source],
    );
    expect([rows, await recheck(source)]).toEqual([[{ past: true }], []]);
  });
});

test('an amount of a statement is not adopted for an unknown account', async () => {
  const cash = { accountId: 'nobody', kind: 'FINANCING', amount: '5', occurredAt: noonOf(1) } as const;
  await importLines(source, [{ cash }], { format: { compareMoney: true, currency: 'USD' } });
  await expect(adoptByTwo((await recheck(source))[0]!)).rejects.toThrow('must be an existing account');
});

describe('over the API', () => {
  let api: HttpApi;
  beforeAll(async () => {
    api = await startHttpApi({}, { ...database, drop: () => Promise.resolve() });
  });
  afterAll(() => api.stop());

  async function post(path: string, mayMoveMoney: boolean, body: object = {}) {
    const { key } = await createApiKey(database.pool, 'bob', 'operator', { mayMoveMoney });
    return send(api.port, 'POST', `/v1/operator/${path}`, {
      headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
      body: JSON.stringify({ reason: 'checked', ...body }),
    });
  }

  test('only a key with --funds books an adjustment', async () => {
    const requests = [
      aRequest({ quantity: '1', price: '0' }),
      aRequest({ quantity: '-1', price: '1000000' }),
    ];
    for (const request of requests) await proposeAdjustment(database.pool, request, 'ann');
    const [free = '', paid = ''] = requests.map(({ id }) => `adjustments/${id}/book`);
    expect((await post(free, false)).json).toMatchObject({ code: 'NOT_PERMITTED' });
    expect((await post(free, true)).status).toBe(200);
    expect((await post(paid, false)).json).toMatchObject({ code: 'NOT_PERMITTED' });
    expect([await held('ACME'), await account.balances()]).toEqual(['1', {}]);
    await post(paid, true);
    expect(await account.balances()).toEqual({ USD: '1000000' });
  });

  test('shares that are transferred in need such a key, although they post no money', async () => {
    const request = aRequest({ kind: 'TRANSFER', quantity: '1000', price: '100' });
    await proposeAdjustment(database.pool, request, 'ann');
    expect((await post(`adjustments/${request.id}/book`, false)).json).toMatchObject({
      code: 'NOT_PERMITTED',
    });
    expect((await post(`adjustments/${request.id}/discard`, false)).status).toBe(200);
  });

  test('only such a key approves an adoption', async () => {
    const { accountId } = account;
    const cash = { accountId, kind: 'DIVIDEND', amount: '5', occurredAt: noonOf(1) } as const;
    await importLines(source, [{ cash }], { format: { compareMoney: true, currency: 'USD' } });
    const ids = (await state('ACME', '2', noonOf(2))).map(({ id }) => id);
    for (const id of ids) {
      await decideDifference(database.pool, {
        id,
        decision: 'adopt',
        price: '3',
        reason: 'a test',
        by: 'ann',
      });
      expect((await post(`differences/${id}/adopt`, false)).json).toMatchObject({ code: 'NOT_PERMITTED' });
    }
    expect((await post('differences/adopt', false, { ids })).json['refusals']).toHaveLength(2);
    expect(await account.balances()).toEqual({});
    await post('differences/adopt', true, { ids });
    expect(await account.balances()).toEqual({ USD: '-1' });
  });
});
