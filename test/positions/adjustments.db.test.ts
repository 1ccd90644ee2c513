import { adjustmentRequestBody, type AdjustmentBody } from '../../src/contracts/adjustments';
import type { PositionDifference } from '../../src/contracts/maintenance';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { bookSet } from '../../src/db/executions/apply-executions';
import { proposeAdjustment } from '../../src/db/positions/adjustments';
import { findPositionsByTrade } from '../../src/db/positions/day-positions';
import {
  findPosition,
  listPositionChanges,
  positionText,
  type PositionKey,
} from '../../src/db/positions/positions';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { DependentBookingsError } from '../../src/domain/booking-sets';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, applyTo, dateBack, keyOf } from '../support/orders';
import { seeded } from '../support/seeded';
import { bookBesideOrders } from './splits';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { QUERIES, type Row } from '../torture/checker/evidence';
import {
  fold,
  inOrder,
  PROFIT_PLACES,
  unitsOf,
  type Adjustment,
  type Trade,
} from '../torture/checker/positions';

const RATIOS = { '2:1': [2n, 1n], '3:2': [3n, 2n], '1:2': [1n, 2n] } as const;
/** Three splits leave it whole. */
const UNIT = 64n;

describe('adjustments of positions', () => {
  let database: TestDatabase;
  let entered = 0;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(() => database.drop());

  const anOrder = (change: Partial<OrderRequest> = {}): Promise<AcceptOrderCommand> =>
    anAcceptedOrder(database.pool, { quantity: '1000000', ...change });
  const at = (minute: number): string => new Date(Date.UTC(2026, 2, 14, 9, minute)).toISOString();
  const aFill = (order: AcceptOrderCommand, quantity: string, price: string, minute = 0): Execution =>
    anExecutionOf(order, 'FILL', { quantity, price, executedAt: at(minute) });
  const bustOf = (order: AcceptOrderCommand, { executionId }: Execution): Execution =>
    anExecutionOf(order, 'BUST', { refExecutionId: executionId });
  const adjust = async ({ accountId, symbol }: PositionKey, change: object): Promise<AdjustmentBody> => {
    const id = `a-${(entered += 1)}`;
    const request = { id, accountId, symbol, reason: 'a test', ...change };
    await proposeAdjustment(database.pool, adjustmentRequestBody.parse(request), 'ann');
    return bookBesideOrders(database.pool, id, accountId);
  };
  const differences = async (accountId: string): Promise<PositionDifference[]> => {
    const found: PositionDifference[] = [];
    await verifyPositions(database.pool, accountId, (difference) => found.push(difference));
    return found;
  };

  test('have their place among the fills, also when an earlier fill is busted', async () => {
    const order = await anOrder();
    const key = order.request;
    const [first, second] = [aFill(order, '10', '4', 1), aFill(order, '5', '4', 2)];
    await applyTo(database.pool, order, first, second, aFill(order, '8', '2', 5));
    await adjust(key, { kind: 'SPLIT', ratio: '2:1', lotSize: '4', at: at(3) });
    // 15 became 30, of which 28 are whole lots.
    expect(await findPosition(database.pool, key)).toMatchObject({ quantity: '36', averagePrice: '2' });
    await applyTo(database.pool, order, bustOf(order, first));
    expect(await findPosition(database.pool, key)).toMatchObject({ quantity: '16', realisedProfit: '0' });
    await adjust(key, { kind: 'OPENING_BALANCE', quantity: '1', price: '6' });
    expect(await findPosition(database.pool, key)).toMatchObject({ quantity: '20' });
    expect(await differences(key.accountId)).toEqual([]);
    const [latest] = await listPositionChanges(database.pool, key, { limit: 1 });
    expect(latest).toMatchObject({ type: 'CORRECT', source: '', adjustment: { kind: 'OPENING_BALANCE' } });
  });

  test.each<[string, string, object, string]>([
    ['an earlier split', 'EURUSD', { kind: 'SPLIT', ratio: '2:1', at: at(2) }, '3'],
    ['a later split of another symbol', 'GBPUSD', { kind: 'SPLIT', ratio: '2:1', at: at(9) }, '1'],
    ['a later transfer', 'EURUSD', { kind: 'TRANSFER', quantity: '1', price: '4', at: at(9) }, '2'],
  ])('leave a fill at the end of its position after %s', async (_, symbol, change, held) => {
    const buying = await anOrder();
    const { accountId } = buying.request;
    const other = await anOrder({ accountId, symbol: 'GBPUSD' });
    const selling = await anOrder({ accountId, side: 'sell' });
    await applyTo(database.pool, buying, aFill(buying, '2', '4', 1));
    await applyTo(database.pool, other, aFill(other, '2', '4', 1));
    await adjust({ accountId, symbol }, change);
    await applyTo(database.pool, selling, aFill(selling, '1', '5', 5));
    expect(await findPosition(database.pool, buying.request)).toMatchObject({ quantity: held });
    const { rows } = await database.pool.query(
      'select counts_after from fills where account_id = $1 and client_order_id = $2',
      [accountId, selling.request.clientOrderId],
    );
    expect(rows).toEqual([{ counts_after: null }]);
  });

  test('keep a trade from before a split out of a set with other orders', async () => {
    const order = await anOrder();
    const other = await anOrder({ accountId: order.request.accountId });
    for (const each of [order, other]) await dateBack(database.pool, each, at(0));
    await applyTo(database.pool, order, aFill(order, '2', '4', 1));
    await adjust(order.request, { kind: 'SPLIT', ratio: '2:1', at: at(3) });
    const commands = [
      { ...keyOf(other), executions: [aFill(other, '1', '2', 5)] },
      { ...keyOf(order), executions: [aFill(order, '1', '4', 2)] },
    ];
    await expect(bookSet(database.pool, commands)).rejects.toThrow(DependentBookingsError);
  });

  test('are shown only at their own change of the history, even if a fill has the same id', async () => {
    const order = await anOrder();
    const key = order.request;
    await applyTo(database.pool, order, aFill(order, '2', '4', 1));
    const { id } = await adjust(key, { kind: 'SPLIT', ratio: '2:1', at: at(2) });
    await adjust(key, { kind: 'TRANSFER', quantity: '1', price: '4', at: at(3) });
    await applyTo(database.pool, order, { ...aFill(order, '1', '2', 5), executionId: id });
    const changes = await listPositionChanges(database.pool, key, { limit: 9 });
    expect(changes.map(({ adjustment }) => adjustment?.kind)).toEqual([
      undefined,
      'TRANSFER',
      'SPLIT',
      undefined,
    ]);
  });

  test('convert trades from before a split, in whatever order these, the splits, busts and corrections arrive', async () => {
    const random = seeded(37);
    const below = (limit: number): number => Math.floor(random() * limit);
    for (let round = 0; round < 12; round += 1) {
      const buying = await anOrder();
      const { accountId, symbol } = buying.request;
      const selling = await anOrder({ accountId, side: 'sell' });
      const ratios = Object.keys(RATIOS) as (keyof typeof RATIOS)[];
      const splits = Array.from({ length: 3 }, () => ({ minute: below(10), ratio: ratios[below(3)]! }));
      const converted = (value: bigint, minute: number): bigint =>
        splits
          .filter((split) => split.minute > minute)
          .reduce((before, { ratio }) => (before * RATIOS[ratio][0]) / RATIOS[ratio][1], value);
      let total = 0n;
      const steps = splits.map(
        ({ minute, ratio }) =>
          (): Promise<unknown> =>
            adjust(buying.request, { kind: 'SPLIT', ratio, at: at(minute) }),
      );
      for (let trade = 0; trade < 8; trade += 1) {
        const order = below(3) === 0 ? selling : buying;
        const [minute, reported, corrected] = [
          below(10),
          UNIT * BigInt(1 + below(9)),
          UNIT * BigInt(1 + below(9)),
        ];
        // In the units of the end, all have the same price. So a wrong conversion changes the average price or makes a profit.
        const price = String(converted(UNIT, minute));
        const fill = aFill(order, String(reported), price, minute);
        steps.push(() => applyTo(database.pool, order, fill));
        const fate = below(4);
        if (fate === 0) steps.push(() => applyTo(database.pool, order, bustOf(order, fill)));
        const correction = { refExecutionId: fill.executionId, quantity: String(corrected), price };
        if (fate === 1)
          steps.push(() => applyTo(database.pool, order, anExecutionOf(order, 'CORRECT', correction)));
        const quantity = [0n, corrected][fate] ?? reported;
        total += converted(order === buying ? quantity : -quantity, minute);
      }
      const shuffled = steps.map((run) => ({ run, place: random() })).toSorted((a, b) => a.place - b.place);
      for (const { run } of shuffled) await run();

      const expected = {
        quantity: String(total),
        averagePrice: total === 0n ? null : String(UNIT),
        realisedProfit: '0',
      };
      expect(await findPosition(database.pool, { accountId, symbol })).toMatchObject(expected);
      const [atTheEnd] = await findPositionsByTrade(database.pool, { accountId, symbol }, [
        Date.parse(at(59)),
      ]);
      expect(positionText(atTheEnd!)).toEqual(expected);
      const { rows } = await database.pool.query(
        `select trim_scale(booked_quantity('TEST', $1, $2, 'infinity'))::text as quantity`,
        [accountId, symbol],
      );
      expect(rows).toEqual([{ quantity: expected.quantity }]);
      expect(await differences(accountId)).toEqual([]);
    }
  });

  test('take a position to the new name of its symbol', async () => {
    const order = await anOrder();
    const { accountId } = order.request;
    await applyTo(database.pool, order, aFill(order, '10', '4'));
    await adjust(order.request, { kind: 'RENAMING', newSymbol: 'EURNEW' });
    expect(await findPosition(database.pool, order.request)).toMatchObject({ quantity: '0' });
    const renamed = await findPosition(database.pool, { accountId, symbol: 'EURNEW' });
    expect(renamed).toMatchObject({ quantity: '10', averagePrice: '4', realisedProfit: '0' });
    expect(await differences(accountId)).toEqual([]);
  });

  test('and fills and busts of 20 sessions at once give what an independent calculation gives', async () => {
    const first = await anOrder();
    const { accountId, symbol } = first.request;
    // Adjustments and busts in several blocks of fills.
    const earlier = Array.from({ length: 700 }, (_, minute) => aFill(first, '1', '1.5', minute));
    await applyTo(database.pool, first, ...earlier);
    const random = seeded(36);
    const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
    const session = async (order: AcceptOrderCommand): Promise<void> => {
      for (let step = 0; step < 6; step += 1) {
        const size = String(1 + Math.floor(random() * 1_000) / 100);
        const price = String(1 + Math.floor(random() * 100) / 100);
        const minute = Math.floor(random() * earlier.length);
        const time = { at: at(minute) };
        const choice = random();
        if (choice < 0.3) await applyTo(database.pool, first, bustOf(first, earlier[minute]!));
        else if (choice < 0.7) await applyTo(database.pool, order, aFill(order, size, price, minute));
        else {
          const terms = pick([
            { kind: 'TRANSFER', quantity: `-${size}`, price, ...time },
            { kind: 'FEE', quantity: '-0.01' },
            { kind: 'OTHER', quantity: size, price, ...time },
            { kind: 'SPLIT', ratio: pick(['2:1', '3:2', '1:2']), lotSize: '0.01', ...time },
          ]);
          await adjust({ accountId, symbol }, terms);
        }
      }
    };
    const orders = await Promise.all(Array.from({ length: 20 }, () => anOrder({ accountId })));
    await Promise.all(orders.map(session));

    const read = async (text: string): Promise<Row[]> =>
      (await database.pool.query<Row>(text)).rows.filter(
        ({ position }) => position === `${accountId}/${symbol}`,
      );
    const fills = await read(`
      select account_id || '/' || symbol as position, side, effective_quantity::text as quantity,
             effective_price::text as price, position_sequence::text as sequence, executed_at::text as at
      from fills where effective_quantity > 0 order by position_sequence`);
    const adjustments = await read(QUERIES.adjustments);
    expect(Number(fills.at(-1)?.['sequence'])).toBeGreaterThan(700);
    expect(adjustments.length).toBeGreaterThan(10);
    const { quantity, average, profit } = fold(
      inOrder(fills as unknown as readonly Trade[], adjustments as unknown as readonly Adjustment[]),
    );
    const position = await findPosition(database.pool, { accountId, symbol });
    expect(
      [
        unitsOf(position!.quantity),
        unitsOf(position!.averagePrice!),
        unitsOf(position!.realisedProfit, PROFIT_PLACES),
      ].map(String),
    ).toEqual([quantity, average, profit].map(String));
    expect(await differences(accountId)).toEqual([]);
  });
});
