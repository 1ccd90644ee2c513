import { adjustmentRequestBody } from '../../src/contracts/adjustments';
import type { PositionDifference } from '../../src/contracts/maintenance';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { proposeAdjustment } from '../../src/db/positions/adjustments';
import { listFills } from '../../src/db/positions/fill-list';
import { findPosition, type PositionRow } from '../../src/db/positions/positions';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { decimal, decimalText, ZERO } from '../../src/domain/decimal';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { seeded } from '../support/seeded';
import { bookBesideOrders } from './splits';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const SYMBOLS = ['EUROLD', 'EURNEW', 'EURLAST'] as const;
const [OLD, NEW, LAST] = SYMBOLS;

describe('after a renaming', () => {
  let database: TestDatabase;
  let entered = 0;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(() => database.drop());

  const anOrder = (change: Partial<OrderRequest>): Promise<AcceptOrderCommand> =>
    anAcceptedOrder(database.pool, { symbol: OLD, quantity: '1000000', ...change });
  const apply = (order: AcceptOrderCommand, ...executions: Execution[]) =>
    applyTo(database.pool, order, ...executions);
  const aFill = (order: AcceptOrderCommand, quantity: string, price: string): Execution =>
    anExecutionOf(order, 'FILL', { quantity, price });
  const bustOf = (order: AcceptOrderCommand, { executionId }: Execution): Execution =>
    anExecutionOf(order, 'BUST', { refExecutionId: executionId });
  const adjust = async (accountId: string, symbol: string, terms: object): Promise<void> => {
    const id = `a-${(entered += 1)}`;
    const request = { id, accountId, symbol, reason: 'a test', ...terms };
    await proposeAdjustment(database.pool, adjustmentRequestBody.parse(request), 'ann');
    await bookBesideOrders(database.pool, id, accountId);
  };
  const held = (accountId: string, symbol: string): Promise<PositionRow | undefined> =>
    findPosition(database.pool, { accountId, symbol });
  /** The sum of the profits under all names. */
  const profitOf = async (accountId: string): Promise<string> => {
    const positions = await Promise.all(SYMBOLS.map((symbol) => held(accountId, symbol)));
    return decimalText(
      positions.reduce((sum, position) => sum.plus(decimal(position?.realisedProfit ?? '0')), ZERO),
    );
  };
  const expectVerified = async (accountId: string): Promise<void> => {
    const differences: PositionDifference[] = [];
    await verifyPositions(database.pool, accountId, (difference) => differences.push(difference));
    expect(differences).toEqual([]);
  };

  /** The same fill in two accounts. */
  interface TwoFills {
    readonly orders: readonly AcceptOrderCommand[];
    readonly fills: readonly Execution[];
  }
  const fillBoth = async (
    orders: readonly AcceptOrderCommand[],
    quantity: string,
    price: string,
  ): Promise<TwoFills> => {
    const fills = orders.map((order) => aFill(order, quantity, price));
    for (const [index, order] of orders.entries()) await apply(order, fills[index]!);
    return { orders, fills };
  };
  const profitsOfFills = async (accountId: string, both: readonly TwoFills[], index: number) => {
    const listed = await listFills(database.pool, { accountId, limit: 100 });
    return both.map(
      ({ fills }) => listed.find((each) => each.executionId === fills[index]!.executionId)!.realisedProfit,
    );
  };
  const amendBoth = async ({ orders, fills }: TwoFills, type: 'BUST' | 'CORRECT', change: object) => {
    for (const [index, order] of orders.entries()) {
      const refExecutionId = fills[index]!.executionId;
      await apply(order, anExecutionOf(order, type, { refExecutionId, ...change }));
    }
  };

  test('late and new fills, busts and corrections of old orders count in the new symbol, as if it had always been its name', async () => {
    const random = seeded(41);
    const below = (limit: number): number => Math.floor(random() * limit);
    for (let round = 0; round < 5; round += 1) {
      // Only the first account sees the renaming.
      const first = [await anOrder({}), await anOrder({})];
      const [accountId, otherId] = first.map(({ request }) => request.accountId) as [string, string];
      const inBoth = async (symbol: string, side: 'buy' | 'sell') => [
        await anOrder({ accountId, symbol, side }),
        await anOrder({ accountId: otherId, side }),
      ];
      const orders = [first, await inBoth(OLD, 'sell')];
      const fills = [await fillBoth(first, '5', '5')];
      let isRenamed = false;
      for (let step = 0; step < 16; step += 1) {
        const [quantity, price] = [String(1 + below(9)), String(1 + below(9))];
        const choice = below(4);
        const earlier = fills[below(fills.length)]!;
        if (choice < 2) fills.push(await fillBoth(orders[below(orders.length)]!, quantity, price));
        else if (choice === 2) await amendBoth(earlier, 'BUST', {});
        else await amendBoth(earlier, 'CORRECT', { quantity, price });
        if (!isRenamed && step > 4 && (await held(accountId, OLD))!.quantity !== '0') {
          isRenamed = true;
          await adjust(accountId, OLD, { kind: 'RENAMING', newSymbol: NEW });
          orders.push(await inBoth(NEW, 'buy'), await inBoth(NEW, 'sell'));
        }
      }
      expect(await held(accountId, OLD)).toMatchObject({ quantity: '0' });
      const { quantity, averagePrice } = (await held(otherId, OLD))!;
      expect(await held(accountId, NEW)).toMatchObject({ quantity, averagePrice });
      expect(await profitOf(accountId)).toBe(await profitOf(otherId));
      expect(await profitsOfFills(accountId, fills, 0)).toEqual(await profitsOfFills(otherId, fills, 1));
      await expectVerified(accountId);
    }
  });

  test('splits, a second renaming and statements count what old orders bring, and new orders of the old symbol are separate', async () => {
    const order = await anOrder({});
    const { accountId } = order.request;
    const first = aFill(order, '10', '4');
    await apply(order, first, aFill(order, '10', '6'));
    await adjust(accountId, OLD, { kind: 'RENAMING', newSymbol: NEW });
    const later = { ...aFill(order, '20', '5'), executedAt: new Date().toISOString() };
    await apply(order, later);
    await adjust(accountId, NEW, { kind: 'SPLIT', ratio: '2:1' });
    await apply(order, aFill(order, '10', '5'));
    expect(await held(accountId, NEW)).toMatchObject({ quantity: '100', averagePrice: '2.5' });

    await adjust(accountId, NEW, { kind: 'RENAMING', newSymbol: LAST });
    await apply(order, bustOf(order, later), bustOf(order, first));
    await apply(order, aFill(order, '1', '5'));
    // 10 at 6 and 11 at 5, each of them split.
    expect(await held(accountId, LAST)).toMatchObject({ quantity: '42', realisedProfit: '0' });
    const { rows } = await database.pool.query(
      `select trim_scale(booked_quantity('TEST', $1, s, 'infinity'))::text as quantity
       from unnest($2::text[]) with ordinality u (s, place) order by place`,
      [accountId, SYMBOLS],
    );
    expect(rows).toEqual([{ quantity: '0' }, { quantity: '0' }, { quantity: '42' }]);

    const another = await anOrder({ accountId });
    await apply(another, aFill(another, '3', '9'));
    expect(await held(accountId, OLD)).toMatchObject({ quantity: '3', averagePrice: '9' });
    await expectVerified(accountId);
  });
});
