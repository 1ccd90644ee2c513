import { takeMovements } from '../../src/db/executions/movements';
import { findOrder } from '../../src/db/orders/orders';
import { REASONS } from '../../src/domain/attention';
import type { Execution } from '../../src/domain/execution';
import { INCOME_KINDS } from '../../src/domain/money';
import type { Movement } from '../../src/domain/movement';
import { aFee, balancesOf } from '../money/movements';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { secondText } from '../support/report-time';

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
});
afterAll(() => api.stop());

async function setup() {
  const { pool } = api;
  const order = await anAcceptedOrder(pool, { quantity: '15' });
  const { accountId } = order.request;
  await api.client(accountId);
  const fill = anExecutionOf(order, 'FILL', { quantity: '5' });
  const origin = { topic: 'movements', partition: 0, offset: '1' };
  return {
    accountId,
    fill,
    report: (...changes: Partial<Execution>[]) =>
      applyTo(pool, order, ...changes.map((change) => ({ ...fill, ...change }))),
    read: () => findOrder(pool, keyOf(order)),
    copiesOf: async (change: Partial<Movement>) =>
      (await takeMovements(pool, { valid: [{ movement: aFee(accountId, change), origin }], malformed: [] }))
        .copies,
  };
}

describe('a fill from a second source', () => {
  test.each([[[['A'], ['B']]], [[['B'], ['A']]], [[['A', 'B']]]])(
    'is booked with attention, in the batches %j',
    async (batches) => {
      const { report, read } = await setup();
      for (const sources of batches) await report(...sources.map((source) => ({ source })));
      expect(await read()).toMatchObject({ cumulativeQuantity: '10', attention: REASONS.copied_fill });
    },
  );

  test('is noticed although the first was corrected', async () => {
    const { fill, report, read } = await setup();
    await report({}, { type: 'CORRECT', refExecutionId: fill.executionId, quantity: '4' });
    await report({ source: 'COPY' });
    expect(await read()).toMatchObject({ cumulativeQuantity: '9', attention: REASONS.copied_fill });
  });

  test.each<[string, Partial<Execution>]>([
    ['has another id', { executionId: 'other' }],
    ['has another quantity', { quantity: '4' }],
    ['has another price', { price: '1.2' }],
    ['has another time', { executedAt: secondText(Date.now() + 3_600_000) }],
    ['was adopted', { fromStatement: true }],
  ])('is no copy if it %s', async (_, change) => {
    const { report, read } = await setup();
    await report({});
    await report({ source: 'COPY', ...change });
    expect(await read()).toMatchObject({ attention: null });
  });

  test('is no copy if it belongs to another order', async () => {
    const { accountId, fill, report, read } = await setup();
    const other = await anAcceptedOrder(api.pool, { accountId });
    await applyTo(api.pool, other, { ...fill, ...keyOf(other) });
    await report({ source: 'COPY' });
    expect(await read()).toMatchObject({ attention: null });
  });

  test('is no copy if it belongs to another account with the same client order id', async () => {
    const { fill, report, read } = await setup();
    const other = await anAcceptedOrder(api.pool, { clientOrderId: fill.clientOrderId });
    await applyTo(api.pool, other, { ...fill, ...keyOf(other) });
    await report({ executionId: `${fill.executionId}-2` });
    await report({ source: 'COPY' });
    expect(await read()).toMatchObject({ attention: null });
  });
});

describe('a movement from a second source', () => {
  const NEXT_DAY = { occurredAt: '2026-03-15T09:26:53Z' };

  test.each(['FEE', 'CONVERSION', ...INCOME_KINDS] as const)(
    'is booked and named as a copy: %s',
    async (kind) => {
      const { accountId, copiesOf } = await setup();
      expect([await copiesOf({ kind }), await copiesOf({ kind })]).toEqual([[], []]);
      expect(await copiesOf({ kind, source: 'COPY' })).toEqual([
        { accountId, kind, movementId: 'E1:commission', source: 'COPY', otherSource: 'TEST' },
      ]);
      expect(await balancesOf(api.pool, accountId)).toEqual({ USD: '-2' });
      expect(await copiesOf({ kind, source: 'COPY', revision: 2, amount: '0' })).toEqual([]);
      expect(await balancesOf(api.pool, accountId)).toEqual({ USD: '-1' });
    },
  );

  test('is no copy once both sources have withdrawn it', async () => {
    const { copiesOf } = await setup();
    await copiesOf({});
    await copiesOf({ source: 'COPY' });
    await copiesOf({ revision: 2, amount: '0' });
    expect(await copiesOf({ source: 'COPY', revision: 2, amount: '0' })).toEqual([]);
  });

  test.each<[Partial<Movement>, number]>([
    [{ movementId: 'other' }, 0],
    [{ amount: '-2' }, 0],
    [{ currency: 'EUR' }, 0],
    [{ executionId: 'other' }, 0],
    [NEXT_DAY, 0],
    [{ ...NEXT_DAY, isUndated: true }, 1],
  ])('with %j counts as %d copies', async (change, count) => {
    const { copiesOf } = await setup();
    await copiesOf({});
    expect(await copiesOf({ source: 'COPY', ...change })).toHaveLength(count);
  });
});
