import * as fc from 'fast-check';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { storeOrder } from '../../src/db/orders/accept-order';
import { decimal } from '../../src/domain/decimal';
import type { Execution } from '../../src/domain/execution';
import { foldTrades } from '../../src/domain/position';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import {
  anAcceptedOrder,
  anExecutionOf,
  anOrderCommand,
  applyTo,
  keyOf,
  verdictsOf,
} from '../support/orders';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { shown, tradeOf } from '../positions/trades';

describe('applying executions', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const apply = (command: AcceptOrderCommand, ...executions: Execution[]) =>
    applyTo(database.pool, command, ...executions);
  const rowsOf = ({ request }: AcceptOrderCommand) => accountRows(database.pool, request.accountId);

  // https://github.com/QuantConnect/Lean.Brokerages.Alpaca/pull/61
  test('a fill that is delivered three times creates one row and changes the position once', async () => {
    const command = await anAcceptedOrder(database.pool, { quantity: '967' });
    const fill = anExecutionOf(command, 'FILL', { quantity: '967' });
    const verdicts = [
      await verdictsOf(apply(command, anExecutionOf(command, 'NEW'), fill)),
      await verdictsOf(apply(command, anExecutionOf(command, 'NEW'), fill)),
      await verdictsOf(apply(command, fill, fill)),
    ].flat();
    expect(verdicts.filter((verdict) => verdict === 'duplicate')).toHaveLength(3);
    expect(await rowsOf(command)).toMatchObject({ fills: [{}], positions: [{ quantity: '967' }] });
  });

  test('a duplicate writes nothing at all', async () => {
    const command = await anAcceptedOrder(database.pool);
    const executions = [anExecutionOf(command, 'NEW'), anExecutionOf(command, 'FILL')];
    await apply(command, ...executions);
    const before = await rowsOf(command);
    await apply(command, ...executions);
    await apply(command, ...executions.toReversed());
    expect(await rowsOf(command)).toEqual(before);
  });

  // https://github.com/Particular/NServiceBus/issues/4086
  test('a fill on ten connections at the same time is applied once', async () => {
    const command = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(command, 'FILL');
    const verdicts = await Promise.all(Array.from({ length: 10 }, () => verdictsOf(apply(command, fill))));
    expect(verdicts.flat().toSorted()).toEqual(['applied', ...Array<string>(9).fill('duplicate')]);
  });

  test('concurrent fills of many orders in one position are all booked without a deadlock', async () => {
    const accountId = anOrderCommand().request.accountId;
    const commands = Array.from({ length: 12 }, () => anOrderCommand({ accountId, quantity: '100' }));
    await Promise.all(commands.map((command) => storeOrder(database.pool, command, {})));
    await Promise.all(
      commands.flatMap((command) =>
        Array.from({ length: 10 }, () => apply(command, anExecutionOf(command, 'FILL'))),
      ),
    );
    const { positions, fills } = await accountRows(database.pool, accountId);
    expect(fills).toHaveLength(120);
    expect(positions).toMatchObject([{ quantity: '120', last_sequence: '120' }]);
  });

  test('one execution id with two types identifies two executions', async () => {
    const command = await anAcceptedOrder(database.pool);
    const verdicts = await verdictsOf(
      apply(
        command,
        anExecutionOf(command, 'NEW', { executionId: '7' }),
        anExecutionOf(command, 'FILL', { executionId: '7' }),
      ),
    );
    expect(verdicts).toEqual(['applied', 'applied']);
  });

  test('one execution id from two sources identifies two fills', async () => {
    const command = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(command, 'FILL');
    expect(await verdictsOf(apply(command, fill, { ...fill, source: 'OTHER' }))).toEqual([
      'applied',
      'applied',
    ]);
  });

  // The log of a real venue contains a bust whose execution id was used earlier for another order.
  test('a bust with an execution id that another order has used is applied', async () => {
    const [first, second] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const fill = anExecutionOf(second, 'FILL', { quantity: '4' });
    await apply(second, fill);
    const bust = { refExecutionId: fill.executionId, executionId: 'B-1' };
    expect(await verdictsOf(apply(first, anExecutionOf(first, 'FILL', { executionId: 'B-1' })))).toEqual([
      'applied',
    ]);
    expect(await verdictsOf(apply(second, anExecutionOf(second, 'BUST', bust)))).toEqual(['applied']);
    expect(await rowsOf(second)).toMatchObject({ positions: [{ quantity: '0', average_price: null }] });
    // The same identity with different content is a conflict.
    const conflicting = anExecutionOf(first, 'BUST', { executionId: 'B-1', refExecutionId: 'B-1' });
    expect(await verdictsOf(apply(first, conflicting))).toEqual(['conflict']);
    expect(await rowsOf(first)).toMatchObject({
      orders: [{ attention: 'execution B-1 arrived again with different content' }],
      positions: [{ quantity: '1' }],
    });
  });

  test('a fill can be busted even if a bust of another order has the same id', async () => {
    const [first, second] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const theirs = anExecutionOf(second, 'FILL', { quantity: '4' });
    const mine = anExecutionOf(first, 'FILL');
    await apply(first, mine);
    await apply(second, theirs);
    const theirBust = { executionId: mine.executionId, refExecutionId: theirs.executionId };
    await apply(second, anExecutionOf(second, 'BUST', theirBust));
    const myBust = anExecutionOf(first, 'BUST', { refExecutionId: mine.executionId });
    expect(await verdictsOf(apply(first, myBust))).toEqual(['applied']);
    expect(await rowsOf(first)).toMatchObject({ positions: [{ quantity: '0' }] });
    expect(await rowsOf(second)).toMatchObject({ positions: [{ quantity: '0' }] });
  });

  test('a correction stays with its fill even if a bust of another order has the same id', async () => {
    const [first, second] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const theirs = anExecutionOf(second, 'FILL', { quantity: '4' });
    const mine = anExecutionOf(first, 'FILL', { quantity: '9' });
    await apply(first, mine);
    await apply(second, theirs);
    const figures = { quantity: '3', price: '1.5' };
    const correction = anExecutionOf(first, 'CORRECT', { ...figures, refExecutionId: mine.executionId });
    await apply(first, correction);
    const theirBust = { executionId: correction.executionId, refExecutionId: theirs.executionId };
    await apply(second, anExecutionOf(second, 'BUST', theirBust));
    const next = { quantity: '2', price: '1.5', refExecutionId: correction.executionId };
    expect(await verdictsOf(apply(first, anExecutionOf(first, 'CORRECT', next)))).toEqual(['applied']);
    expect(await rowsOf(first)).toMatchObject({ positions: [{ quantity: '2' }] });
  });

  test('a bust refers to the fill of its order, even if an amendment of that order has the same id', async () => {
    const command = await anAcceptedOrder(database.pool);
    const one = anExecutionOf(command, 'FILL', {
      executionId: `${command.request.accountId}-1`,
      quantity: '5',
    });
    const two = anExecutionOf(command, 'FILL', {
      executionId: `${command.request.accountId}-2`,
      quantity: '3',
    });
    const bust = (executionId: string, of: Execution) =>
      anExecutionOf(command, 'BUST', { executionId, refExecutionId: of.executionId });
    await apply(command, one, two);
    expect(await verdictsOf(apply(command, bust(two.executionId, one)))).toEqual(['applied']);
    expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '3' }] });
    expect(await verdictsOf(apply(command, bust('any', two)))).toEqual(['applied']);
    expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '0' }] });
  });

  test('a bust with the same id as its fill cancels the fill', async () => {
    const command = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(command, 'FILL');
    const { executionId } = fill;
    await apply(command, fill);
    const bust = anExecutionOf(command, 'BUST', { executionId, refExecutionId: executionId });
    expect(await verdictsOf(apply(command, bust))).toEqual(['applied']);
    expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '0' }] });
  });

  test('a bust and a replacement fill in one batch do not complete a partially filled order', async () => {
    const command = await anAcceptedOrder(database.pool, { quantity: '10' });
    const fill = anExecutionOf(command, 'FILL', { quantity: '6' });
    await apply(command, fill);
    const bust = anExecutionOf(command, 'BUST', { refExecutionId: fill.executionId });
    await apply(command, bust, anExecutionOf(command, 'FILL', { quantity: '6' }));
    expect(await rowsOf(command)).toMatchObject({
      orders: [{ status: 'PARTIALLY_FILLED', cumulative_quantity: '6', overfilled: false, attention: null }],
    });
  });

  test('a bust that refers to a correction of another order is quarantined', async () => {
    const [mine, theirs] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const fill = anExecutionOf(theirs, 'FILL');
    const figures = { quantity: '3', price: '1.5' };
    const correction = anExecutionOf(theirs, 'CORRECT', { ...figures, refExecutionId: fill.executionId });
    await apply(theirs, fill, correction);
    const bust = anExecutionOf(mine, 'BUST', { refExecutionId: correction.executionId });
    expect(await verdictsOf(apply(mine, bust))).toEqual(['wrong_order']);
  });

  test('an execution with another symbol or side is quarantined and the others are applied', async () => {
    const command = await anAcceptedOrder(database.pool);
    const verdicts = await verdictsOf(
      apply(
        command,
        anExecutionOf(command, 'FILL', { symbol: 'GBPUSD' }),
        anExecutionOf(command, 'FILL', { side: 'sell' }),
        anExecutionOf(command, 'FILL'),
      ),
    );
    expect(verdicts.toSorted()).toEqual(['applied', 'wrong_order', 'wrong_order']);
    expect(await rowsOf(command)).toMatchObject({ positions: [{ symbol: 'EURUSD', quantity: '1' }] });
  });

  test('a bust that refers to a fill of another order is quarantined', async () => {
    const [mine, theirs] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const fill = anExecutionOf(theirs, 'FILL');
    await apply(theirs, fill);
    const bust = anExecutionOf(mine, 'BUST', { refExecutionId: fill.executionId });
    expect(await verdictsOf(apply(mine, bust))).toEqual(['wrong_order']);
    expect(await rowsOf(theirs)).toMatchObject({ positions: [{ quantity: '1' }] });
  });

  test('a duplicate fill is not booked again after its dedup row has been deleted', async () => {
    const command = await anAcceptedOrder(database.pool);
    const fill = anExecutionOf(command, 'FILL');
    await apply(command, fill);
    const before = await rowsOf(command);
    await database.pool.query('delete from processed_events where event_id = $1', [fill.executionId]);
    expect(await verdictsOf(apply(command, fill))).toEqual(['outside_window']);
    expect(await rowsOf(command)).toEqual(before);
  });

  test('a different fill or bust with a known id is a conflict, even after the dedup row has been deleted', async () => {
    const [command, later] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const fill = anExecutionOf(command, 'FILL');
    const bust = anExecutionOf(command, 'BUST', { refExecutionId: fill.executionId });
    await apply(command, fill, bust);
    const other = anExecutionOf(later, 'FILL', { executionId: fill.executionId, quantity: '2' });
    const otherBust = { ...bust, refExecutionId: 'another' };
    await database.pool.query('delete from processed_events where event_id = any ($1)', [
      [fill.executionId, bust.executionId],
    ]);
    expect(await verdictsOf(apply(later, other))).toEqual(['conflict']);
    expect(await verdictsOf(apply(command, otherBust))).toEqual(['conflict']);
    // Nothing was booked for it, so it is no duplicate. An operator's decision finds the same conflict.
    expect(await verdictsOf(apply(later, other))).toEqual(['conflict']);
    expect(await rowsOf(later)).toMatchObject({
      orders: [{ attention: `execution ${fill.executionId} arrived again with different content` }],
      fills: [],
    });
    const quarantined = await database.pool.query<{ booked: string }>(
      'select other_payload as booked from quarantined_events where execution_id = $1',
      [fill.executionId],
    );
    expect(quarantined.rows.map(({ booked }) => JSON.parse(booked) as unknown)).toEqual([
      { ...keyOf(command), quantity: '1', price: fill.price },
    ]);
  });

  test('an error before the commit rolls everything back', async () => {
    const command = await anAcceptedOrder(database.pool);
    const before = await rowsOf(command);
    const fill = anExecutionOf(command, 'FILL');
    const failing = bookExecutions(
      database.pool,
      { ...keyOf(command), executions: [fill] },
      {
        beforeCommit: () => {
          throw new Error('connection lost');
        },
      },
    );
    await expect(failing).rejects.toThrow('connection lost');
    expect(await rowsOf(command)).toEqual(before);
    expect(await verdictsOf(apply(command, fill))).toEqual(['applied']);
  });

  test('an execution that arrives while its order is being accepted is always applied', async () => {
    for (let round = 0; round < 20; round += 1) {
      const command = anOrderCommand();
      const fill = anExecutionOf(command, 'FILL');
      const [accepted] = await Promise.all([storeOrder(database.pool, command, {}), apply(command, fill)]);
      if (accepted.result.parkedExecutions) {
        await bookExecutions(database.pool, { ...keyOf(command), executions: [], includeParked: true });
      }
      expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '1' }] });
    }
  });

  test('fills in any batches and with any duplicates result in the position that the trades add up to', async () => {
    const fills = fc.array(
      fc.record({
        quantity: fc.integer({ min: 1, max: 50 }).map(String),
        price: fc.integer({ min: -5, max: 200 }).map(String),
      }),
      { minLength: 1, maxLength: 8 },
    );
    await fc.assert(
      fc.property(fills, fc.iterator(fc.nat(3), { minLength: Infinity }), async (trades, stream) => {
        const choice = () => stream.next().value as number;
        const side = choice() % 2 === 0 ? 'buy' : 'sell';
        const accountId = anOrderCommand().request.accountId;
        const command = anOrderCommand({ accountId, side, quantity: '1000' });
        await storeOrder(database.pool, command, {});
        const executions = trades.map((trade) => anExecutionOf(command, 'FILL', trade));
        const delivered = executions.flatMap((execution) =>
          Array.from({ length: 1 + (choice() % 3) }, () => execution),
        );
        while (delivered.length > 0) await apply(command, ...delivered.splice(0, 1 + choice()));

        const expected = foldTrades(
          trades.map(({ quantity, price }) =>
            tradeOf({ side, quantity: decimal(quantity), price: decimal(price) }),
          ),
        );
        const { quantity, averagePrice, realisedProfit } = shown(expected);
        const rows = await accountRows(database.pool, accountId);
        expect(rows['fills']).toHaveLength(trades.length);
        expect(rows['positions']).toMatchObject([
          { quantity, average_price: averagePrice, realised_profit: realisedProfit },
        ]);
      }),
      { numRuns: 40, seed: 1 },
    );
  });
});
