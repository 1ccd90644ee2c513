import { applyExecutions } from '../../activities/apply-executions';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { BookingQueue } from '../../src/db/executions/booking-queue';
import type { Execution } from '../../src/domain/execution';
import { lockOrder } from '../../src/db/orders/order-updates';
import { inTransaction } from '../../src/db/transaction';
import { createMetrics, type Metrics } from '../../src/platform/metrics';
import { countOf } from './fill-bridge';
import { anAcceptedOrder, anExecutionOf, keyOf } from '../support/orders';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** The rules of docs/executions.md for unexpected executions, with their rows and metrics. */
describe('unexpected executions', () => {
  let database: TestDatabase;
  let metrics: Metrics;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });
  beforeEach(() => {
    metrics = createMetrics();
  });

  /** Calls the activity as the worker does. */
  const apply = (command: AcceptOrderCommand, ...executions: Execution[]) =>
    applyExecutions({ metrics }, new BookingQueue(database.pool), {
      ...keyOf(command),
      executions,
    });

  const rowsOf = ({ request }: AcceptOrderCommand) => accountRows(database.pool, request.accountId);

  const quarantined = async ({ request }: AcceptOrderCommand): Promise<unknown[]> => {
    const { rows } = await database.pool.query<object>(
      `select reason, detail, payload, other_payload, times_seen from quarantined_events
       where client_order_id = $1 order by id`,
      [request.clientOrderId],
    );
    return rows;
  };

  // https://github.com/hummingbot/hummingbot/issues/7889
  test('fills for more than the order quantity are booked, flagged and counted once, and replays change nothing', async () => {
    const command = await anAcceptedOrder(database.pool, { quantity: '400' });
    const fills = [
      anExecutionOf(command, 'FILL', { quantity: '524' }),
      anExecutionOf(command, 'FILL', { quantity: '138' }),
    ];
    await apply(command, ...fills);
    const booked = await rowsOf(command);
    expect(booked).toMatchObject({
      orders: [{ overfilled: true, cumulative_quantity: '662', attention: 'more was filled than ordered' }],
      positions: [{ quantity: '662' }],
    });
    for (let replay = 0; replay < 3; replay += 1) await apply(command, ...fills);
    expect(await rowsOf(command)).toEqual(booked);
    expect(await countOf(metrics.overfilledOrders)).toBe(1);
    expect(await countOf(metrics.executionsApplied)).toBe(2);
  });

  test.each(['CANCELLED', 'EXPIRED'] as const)(
    'a fill after %s is booked, flagged and counted, and the status stays',
    async (end) => {
      const command = await anAcceptedOrder(database.pool);
      await apply(command, anExecutionOf(command, end));
      const fill = anExecutionOf(command, 'FILL', { quantity: '4' });
      await apply(command, fill);
      await apply(command, fill);
      expect(await rowsOf(command)).toMatchObject({
        orders: [
          {
            status: end,
            cumulative_quantity: '4',
            attention: `FILL ${fill.executionId} arrived when the order was ${end}`,
          },
        ],
        fills: [{ quantity: '4' }],
        positions: [{ quantity: '4' }],
      });
      expect(await countOf(metrics.surprisingExecutions, { type: 'FILL', status: end })).toBe(1);
    },
  );

  test('a fill after REJECTED is booked and counted, and the order is open until the venue has answered', async () => {
    const command = await anAcceptedOrder(database.pool);
    await apply(command, anExecutionOf(command, 'REJECTED'));
    await apply(command, anExecutionOf(command, 'FILL', { quantity: '4' }));
    const attention = 'the venue rejected the order after it had acknowledged it';
    expect(await rowsOf(command)).toMatchObject({
      orders: [{ status: 'PARTIALLY_FILLED', cumulative_quantity: '4', attention }],
      positions: [{ quantity: '4' }],
    });
    expect(await countOf(metrics.surprisingExecutions, { type: 'FILL', status: 'REJECTED' })).toBe(1);
  });

  // https://github.com/freqtrade/freqtrade/issues/11461
  test('a bust is booked although a fill of another order has its execution id', async () => {
    const [first, second] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    await apply(first, anExecutionOf(first, 'FILL', { executionId: 'reused', quantity: '3' }));
    const busted = anExecutionOf(second, 'FILL', { executionId: 'busted', quantity: '5' });
    expect(await apply(second, busted, busted)).toMatchObject({ batchSize: 2 });
    await apply(second, anExecutionOf(second, 'BUST', { executionId: 'reused', refExecutionId: 'busted' }));
    expect(await rowsOf(first)).toMatchObject({ positions: [{ quantity: '3' }] });
    expect(await rowsOf(second)).toMatchObject({ positions: [{ quantity: '0' }] });
  });

  test('fills before and after a cancel are all booked', async () => {
    const command = await anAcceptedOrder(database.pool, { quantity: '10' });
    await apply(
      command,
      anExecutionOf(command, 'FILL', { quantity: '3' }),
      anExecutionOf(command, 'CANCELLED'),
    );
    await apply(command, anExecutionOf(command, 'FILL', { quantity: '7' }));
    expect(await rowsOf(command)).toMatchObject({
      orders: [{ status: 'CANCELLED', cumulative_quantity: '10', overfilled: false }],
      positions: [{ quantity: '10' }],
    });
  });

  test('an execution with another symbol or side is quarantined with the reason, counted, and never booked', async () => {
    const command = await anAcceptedOrder(database.pool);
    const symbol = anExecutionOf(command, 'FILL', { symbol: 'GBPUSD' });
    const side = anExecutionOf(command, 'FILL', { side: 'sell' });
    const result = await apply(command, symbol, side, anExecutionOf(command, 'FILL', { quantity: '2' }));
    expect(result.quarantined).toBe('fill 1 at 1.1, fill 1 at 1.1 (does not match the order)');
    expect(await quarantined(command)).toMatchObject([
      {
        reason: 'wrong_order',
        detail: `FILL ${symbol.executionId} is for GBPUSD, but the order is for EURUSD`,
      },
      { reason: 'wrong_order', detail: `FILL ${side.executionId} is a sell, but the order is a buy` },
    ]);
    expect(await countOf(metrics.quarantinedEvents, { reason: 'wrong_order' })).toBe(2);
    expect(await rowsOf(command)).toMatchObject({
      orders: [
        { cumulative_quantity: '2', attention: expect.stringContaining(symbol.executionId) as string },
      ],
      positions: [{ symbol: 'EURUSD', quantity: '2' }],
    });
  });

  // https://github.com/nautechsystems/nautilus_trader/issues/3081
  test('two legs of a flip with the same id are a visible conflict, not a silent loss', async () => {
    const opening = await anAcceptedOrder(database.pool, { side: 'sell', quantity: '5' });
    await apply(opening, anExecutionOf(opening, 'FILL', { quantity: '5' }));
    const { accountId } = opening.request;
    const flip = await anAcceptedOrder(database.pool, { accountId, side: 'buy', quantity: '8' });
    const closing = anExecutionOf(flip, 'FILL', {
      executionId: `${flip.request.clientOrderId}-t`,
      quantity: '5',
    });
    const result = await apply(flip, closing, { ...closing, quantity: '3' });
    expect(result.quarantined).toBe('fill 3 at 1.1 (same id as an earlier report, but other content)');
    expect(await quarantined(flip)).toMatchObject([
      {
        reason: 'conflict',
        payload: expect.stringContaining('"quantity":"3"') as string,
        other_payload: expect.stringMatching(/^sha256:/) as string,
      },
    ]);
    expect(await countOf(metrics.conflictingExecutions, { type: 'FILL' })).toBe(1);
    const { orders = [], positions } = await rowsOf(flip);
    expect(positions).toMatchObject([{ quantity: '0' }]);
    expect(orders).toContainEqual(
      expect.objectContaining({
        attention: `execution ${closing.executionId} arrived again with different content`,
      }),
    );

    // With an id for each leg, as docs/venue-commands.md requires, both are booked and the position crosses zero.
    await apply(flip, { ...closing, executionId: `${closing.executionId}:2`, quantity: '3', price: '1.2' });
    expect(await rowsOf(flip)).toMatchObject({ positions: [{ quantity: '3', average_price: '1.2' }] });
  });

  test.each([
    ['the command arrived after its sendBy, so the venue adapter did not act on it', 1],
    ['ACME is down, so the command could not be sent before its sendBy', 1],
    ['the day has ended', 0],
  ])('an expiry because "%s" counts as %i unsent, however often it arrives', async (reason, count) => {
    const command = await anAcceptedOrder(database.pool);
    const expiry = anExecutionOf(command, 'EXPIRED', { reason });
    await apply(command, expiry, expiry);
    expect(await countOf(metrics.ordersExpiredUnsent, { at: 'adapter' })).toBe(count);
  });

  // https://github.com/quickfix-j/quickfixj/issues/1254
  test('a resent execution that was never seen before is booked, and the copies that follow are not', async () => {
    const command = await anAcceptedOrder(database.pool);
    const resent = anExecutionOf(command, 'FILL', { quantity: '4', executedAt: '2026-03-13T22:00:00Z' });
    await apply(command, resent);
    // https://github.com/quickfix/quickfix/issues/268: the resend arrives twice.
    await apply(command, resent, resent);
    expect(await rowsOf(command)).toMatchObject({ fills: [{}], positions: [{ quantity: '4' }] });
    expect(await countOf(metrics.executionsApplied, { type: 'FILL' })).toBe(1);
  });

  test('a fill whose booking waits for a lock, and is retried meanwhile, is no duplicate', async () => {
    const command = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(command, 'FILL', { quantity: '4' });
    const attempts = await inTransaction(database.pool, async (connection) => {
      await lockOrder(connection, keyOf(command));
      return [apply(command, fill), apply(command, fill)];
    });
    await Promise.all(attempts);
    expect(await countOf(metrics.executionsApplied)).toBe(1);
    expect(await countOf(metrics.duplicateExecutions)).toBe(0);
  });

  // https://github.com/quickfix/quickfix/issues/195, https://github.com/nautechsystems/nautilus_trader/releases
  test('fills in overlapping resend ranges or history pages are booked once', async () => {
    const command = await anAcceptedOrder(database.pool, { quantity: '100' });
    const fills = Array.from({ length: 9 }, (_, n) =>
      anExecutionOf(command, 'FILL', { quantity: String(n + 1) }),
    );
    await apply(command, ...fills.slice(0, 6));
    await apply(command, ...fills.slice(3, 9));
    await apply(command, ...fills.slice(0, 9));
    expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '45' }] });
    expect((await rowsOf(command))['fills']).toHaveLength(9);
  });

  test.each([
    ['1970-01-01T00:00:00Z'],
    ['1970-01-01T00:00:00.000000001Z'],
    ['9999-12-31T23:59:59Z'],
    ['9999-12-31T23:59:59.999999999Z'],
  ])(
    'an execution with the time %s is booked, amended and deduplicated like any other',
    async (executedAt) => {
      const command = await anAcceptedOrder(database.pool);
      const fill = anExecutionOf(command, 'FILL', { quantity: '4', executedAt });
      const correction = anExecutionOf(command, 'CORRECT', {
        refExecutionId: fill.executionId,
        quantity: '3',
        price: '1.2',
        executedAt,
      });
      await apply(command, fill, correction);
      await apply(command, correction, fill);
      expect(await rowsOf(command)).toMatchObject({ fills: [{}], positions: [{ quantity: '3' }] });
      expect(await countOf(metrics.executionsApplied)).toBe(2);
    },
  );
});
