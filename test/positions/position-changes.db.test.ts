import * as fc from 'fast-check';
import type { PositionDifference } from '../../src/contracts/maintenance';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { allRows } from '../../src/db/pool';
import { listPositionChanges, type PositionChangeRow } from '../../src/db/positions/positions';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { CHECKPOINT_INTERVAL } from '../../src/domain/position-steps';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo, verdictsOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe('positions and their history', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const aLargeOrder = (change: Partial<OrderRequest> = {}): Promise<AcceptOrderCommand> =>
    anAcceptedOrder(database.pool, { quantity: '1000000', ...change });
  const apply = (command: AcceptOrderCommand, ...executions: Execution[]): Promise<string[]> =>
    verdictsOf(applyTo(database.pool, command, ...executions));
  const bustOf = (command: AcceptOrderCommand, { executionId }: Execution): Execution =>
    anExecutionOf(command, 'BUST', { executionId: `B-${executionId}`, refExecutionId: executionId });
  const changesOf = async ({ request }: AcceptOrderCommand): Promise<PositionChangeRow[]> =>
    (await listPositionChanges(database.pool, request, { limit: 1_000 })).toReversed();
  const differencesOf = async ({ request }: AcceptOrderCommand): Promise<PositionDifference[]> => {
    const differences: PositionDifference[] = [];
    await verifyPositions(database.pool, request.accountId, (difference) => differences.push(difference));
    return differences;
  };
  const checkpointsOf = ({ request }: AcceptOrderCommand): Promise<unknown[]> =>
    allRows(database.pool, {
      text: `select position_sequence::int as place, trim_scale(quantity)::text as quantity
             from position_checkpoints where account_id = $1 order by position_sequence`,
      values: [request.accountId],
    });

  describe('the history of a position', () => {
    test('lists each fill, correction and bust with the position after it', async () => {
      const command = await aLargeOrder();
      const first = anExecutionOf(command, 'FILL', { quantity: '10', price: '1.1' });
      const second = anExecutionOf(command, 'FILL', { quantity: '30', price: '1.3' });
      const correction = anExecutionOf(command, 'CORRECT', {
        refExecutionId: first.executionId,
        quantity: '10',
        price: '1.5',
      });
      await apply(command, anExecutionOf(command, 'NEW'), first, second);
      await apply(command, correction);
      await apply(command, bustOf(command, second));
      expect(await changesOf(command)).toMatchObject([
        { sequence: 1, type: 'FILL', executionId: first.executionId, quantity: '10', averagePrice: '1.1' },
        { sequence: 2, type: 'FILL', executionId: second.executionId, quantity: '40', averagePrice: '1.25' },
        { sequence: 3, type: 'CORRECT', executionId: correction.executionId, averagePrice: '1.35' },
        {
          sequence: 4,
          type: 'BUST',
          executionId: `B-${second.executionId}`,
          quantity: '10',
          averagePrice: '1.5',
        },
      ]);
      expect(await differencesOf(command)).toEqual([]);
    });

    test('does not list duplicates or executions that leave the position unchanged', async () => {
      const command = await aLargeOrder();
      const fill = anExecutionOf(command, 'FILL');
      const bust = bustOf(command, fill);
      await apply(command, fill);
      await apply(command, bust);
      const before = await changesOf(command);
      await apply(command, fill, bust);
      // The fill stays busted, so this correction changes nothing.
      const late = { refExecutionId: fill.executionId, quantity: '7', price: '7' };
      await apply(command, anExecutionOf(command, 'CORRECT', late), anExecutionOf(command, 'CANCELLED'));
      expect(await changesOf(command)).toEqual(before);
      expect(before).toHaveLength(2);
    });

    test('lists a fill whose bust arrived first as one change', async () => {
      const command = await aLargeOrder();
      const fill = anExecutionOf(command, 'FILL');
      await apply(command, bustOf(command, fill));
      await apply(command, fill);
      expect(await changesOf(command)).toMatchObject([{ type: 'FILL', quantity: '0', averagePrice: null }]);
      expect(await differencesOf(command)).toEqual([]);
    });

    test('lists the amendments of a batch before its fills', async () => {
      const command = await aLargeOrder();
      const [first, second, third] = Array.from({ length: 3 }, () => anExecutionOf(command, 'FILL'));
      await apply(command, first!, second!);
      await apply(command, third!, bustOf(command, first!), bustOf(command, second!));
      expect(await changesOf(command)).toMatchObject([
        { type: 'FILL', quantity: '1' },
        { type: 'FILL', quantity: '2' },
        { type: 'BUST', quantity: '0' },
        { type: 'BUST', quantity: '0' },
        { type: 'FILL', quantity: '1' },
      ]);
    });
  });

  test('a duplicate amendment has no effect after its dedup row was deleted', async () => {
    const command = await aLargeOrder();
    const fill = anExecutionOf(command, 'FILL');
    const bust = bustOf(command, fill);
    await apply(command, fill);
    await apply(command, bust);
    const before = await changesOf(command);
    await database.pool.query('delete from processed_events where event_id = $1', [bust.executionId]);
    expect(await apply(command, bust)).toEqual(['outside_window']);
    expect(await changesOf(command)).toEqual(before);
  });

  test('a fill stays busted if its bust comes again with a correction after its dedup row was deleted', async () => {
    const command = await aLargeOrder();
    const fill = anExecutionOf(command, 'FILL');
    const bust = bustOf(command, fill);
    await apply(command, fill, bust);
    await database.pool.query('delete from processed_events where event_id = $1', [bust.executionId]);
    const change = { refExecutionId: fill.executionId, quantity: '7', price: '7' };
    await apply(command, bust, anExecutionOf(command, 'CORRECT', change));
    const { rows } = await database.pool.query(
      'select cumulative_quantity::int as quantity from orders where account_id = $1',
      [command.request.accountId],
    );
    expect(rows).toEqual([{ quantity: 0 }]);
  });

  describe('checkpoints and blocks of fills', () => {
    const interval = Number(CHECKPOINT_INTERVAL);

    /** Books more than three blocks of fills, in batches that don't end at a checkpoint. */
    const withFills = async (): Promise<{ command: AcceptOrderCommand; fills: Execution[] }> => {
      const command = await aLargeOrder();
      const fills = Array.from({ length: 3 * interval + 50 }, (_, index) =>
        anExecutionOf(command, 'FILL', { price: `1.${index}` }),
      );
      for (let at = 0; at < fills.length; at += 90) await apply(command, ...fills.slice(at, at + 90));
      return { command, fills };
    };

    const blocksOf = ({ request }: AcceptOrderCommand): Promise<unknown[]> =>
      allRows(database.pool, {
        text: `select position_sequence::int as place, trades
               from fill_blocks where account_id = $1 order by position_sequence`,
        values: [request.accountId],
      });
    const blockOf = (count: number, fills: readonly (Execution | undefined)[]) => {
      const counted = fills
        .slice((count - 1) * interval, count * interval)
        .filter((fill) => fill !== undefined);
      const trades = counted.map(({ price }) => `1@${price?.replace(/0+$/, '').replace(/\.$/, '') ?? ''}`);
      return { place: count * interval, trades: trades.join(' ') };
    };

    test('are written when fills are booked', async () => {
      const { command, fills } = await withFills();
      expect(await checkpointsOf(command)).toEqual(
        [1, 2, 3].map((count) => ({ place: count * interval, quantity: String(count * interval) })),
      );
      expect(await blocksOf(command)).toEqual([1, 2, 3].map((count) => blockOf(count, fills)));
      expect(await differencesOf(command)).toEqual([]);
    });

    test('are rewritten if they come after an amended fill', async () => {
      const { command, fills } = await withFills();
      for (const at of [interval + 10, interval, interval - 1, 3 * interval + 49, 0]) {
        await apply(command, bustOf(command, fills[at]!));
        expect(await differencesOf(command)).toEqual([]);
      }
      expect(await checkpointsOf(command)).toMatchObject([
        { quantity: String(interval - 2) },
        { quantity: String(2 * interval - 4) },
        { quantity: String(3 * interval - 4) },
      ]);
    });

    test('contain the corrected quantity and price of a fill, and no busted fills', async () => {
      const { command, fills } = await withFills();
      const correction = { refExecutionId: fills[interval]!.executionId, quantity: '1', price: '9.25' };
      await apply(command, anExecutionOf(command, 'CORRECT', correction));
      await apply(command, bustOf(command, fills[7]!));
      const amended: (Execution | undefined)[] = [...fills];
      amended[interval] = { ...fills[interval]!, price: '9.25' };
      amended[7] = undefined;
      expect(await blocksOf(command)).toEqual([1, 2, 3].map((count) => blockOf(count, amended)));
    });

    test('distinguish sells from buys', async () => {
      const command = await aLargeOrder({ side: 'sell' });
      const fills = Array.from({ length: interval }, () =>
        anExecutionOf(command, 'FILL', { quantity: '2.50' }),
      );
      await apply(command, ...fills);
      await apply(command, ...fills.slice(1).map((fill) => bustOf(command, fill)));
      expect(await blocksOf(command)).toEqual([{ place: interval, trades: `-2.5@${fills[0]?.price ?? ''}` }]);
      await apply(command, bustOf(command, fills[0]!));
      expect(await blocksOf(command)).toEqual([{ place: interval, trades: '' }]);
      expect(await differencesOf(command)).toEqual([]);
    });

    test('are deleted when a fill is changed by hand, and rewritten by the next earlier bust', async () => {
      const { command, fills } = await withFills();
      await database.pool.query(
        'update fills set effective_price = 9, amended_by = $3 where account_id = $1 and execution_id = $2',
        [command.request.accountId, fills[interval + 3]!.executionId, 'by hand'],
      );
      expect(await blocksOf(command)).toEqual([1, 3].map((count) => blockOf(count, fills)));
      await apply(command, bustOf(command, fills[3]!));
      const changed: (Execution | undefined)[] = [...fills];
      changed[3] = undefined;
      changed[interval + 3] = { ...fills[interval + 3]!, price: '9' };
      expect(await blocksOf(command)).toEqual([1, 2, 3].map((count) => blockOf(count, changed)));
      expect(await differencesOf(command)).toEqual([]);
    });

    test('are rewritten from the oldest fill if several are amended in one batch', async () => {
      const { command, fills } = await withFills();
      await apply(command, ...[2 * interval + 5, 5, interval + 5].map((at) => bustOf(command, fills[at]!)));
      expect(await differencesOf(command)).toEqual([]);
    });

    test('are restored by the next amendment if they are missing', async () => {
      const { command, fills } = await withFills();
      const before = [await checkpointsOf(command), await blocksOf(command)];
      const { accountId } = command.request;
      await database.pool.query('delete from position_checkpoints where account_id = $1', [accountId]);
      await database.pool.query('delete from fill_blocks where account_id = $1 and position_sequence = $2', [
        accountId,
        2 * interval,
      ]);
      const correction = { refExecutionId: fills.at(-1)!.executionId, quantity: '2', price: '9' };
      await apply(command, anExecutionOf(command, 'CORRECT', correction));
      expect([await checkpointsOf(command), await blocksOf(command)]).toEqual(before);
      expect(await differencesOf(command)).toEqual([]);
    });
  });

  test('the position depends neither on the batches nor on when amendments arrive', async () => {
    const step = fc.record({
      sell: fc.boolean(),
      quantity: fc.integer({ min: 1, max: 50 }).map(String),
      price: fc.integer({ min: -5, max: 200 }).map(String),
      amended: fc.constantFrom('never', 'bust', 'correct', 'correct then bust'),
      sameId: fc.boolean(),
      at: fc.nat(),
    });
    const rowsOf = async (accountId: string): Promise<unknown> => ({
      fills: await allRows(database.pool, {
        text: `select execution_id, position_sequence, effective_quantity, effective_price, amended_by
               from fills where account_id = $1 order by position_sequence`,
        values: [accountId],
      }),
      positions: await allRows(database.pool, {
        text: `select quantity, average_price, realised_profit, last_sequence
               from positions where account_id = $1`,
        values: [accountId],
      }),
    });

    /** Finds orders whose totals don't match their fills. */
    const wrongTotals = (accountId: string): Promise<unknown[]> =>
      allRows(database.pool, {
        text: `select o.client_order_id, o.cumulative_quantity, o.cumulative_cost
               from orders o left join fills f using (account_id, client_order_id)
               where o.account_id = $1
               group by o.client_order_id, o.cumulative_quantity, o.cumulative_cost
               having o.cumulative_quantity <> coalesce(sum(f.effective_quantity), 0)
                 or o.cumulative_cost <> coalesce(sum(f.effective_quantity * f.effective_price), 0)`,
        values: [accountId],
      });

    const deliver = async (
      steps: readonly Step[],
      place: (of: Step, length: number) => number,
      size: number,
    ) => {
      const accountId = anOrderCommand().request.accountId;
      const buys = await aLargeOrder({ accountId, side: 'buy' });
      const sells = await aLargeOrder({ accountId, side: 'sell' });
      const events = steps.map((one, index) =>
        delivery(one.sell ? sells : buys, 'FILL', `${index}`, { quantity: one.quantity, price: one.price }),
      );
      for (const [index, one] of steps.entries()) {
        for (const type of amendmentsOf(one)) {
          const figures = type === 'CORRECT' ? { quantity: '3', price: '17' } : {};
          const change = { refExecutionId: `${accountId}-${index}`, ...figures };
          const name = one.sameId ? `${index}` : `${type}${index}`;
          const event = delivery(one.sell ? sells : buys, type, name, change);
          events.splice(place(one, events.length), 0, event);
        }
      }
      while (events.length > 0) {
        const { command } = events[0]!;
        const run = events.findIndex((event) => event.command !== command);
        const batch = events.splice(0, Math.min(size, run === -1 ? events.length : run));
        await apply(command, ...batch.map(({ execution }) => execution));
      }
      expect(await differencesOf(buys)).toEqual([]);
      expect(await wrongTotals(accountId)).toEqual([]);
      return JSON.stringify(await rowsOf(accountId)).replaceAll(accountId, '');
    };

    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 1, maxLength: 7 }),
        fc.integer({ min: 1, max: 5 }),
        async (steps, size) => {
          const inOrder = await deliver(steps, (_, length) => length, 1);
          const reordered = await deliver(steps, ({ at }, length) => at % (length + 1), size);
          expect(reordered).toBe(inOrder);
        },
      ),
      { numRuns: 40, seed: 1 },
    );
  });

  describe('the verification of positions', () => {
    test.each([
      ['a changed quantity', 'update positions set quantity = quantity + 1', 'position'],
      [
        'a quantity with too many decimal places',
        'update positions set quantity = quantity / 3.0',
        'position',
      ],
      ['a changed realised profit', 'update positions set realised_profit = 0.01', 'position'],
      ['a changed fill', 'update fills set effective_price = 9, amended_by = $2', 'position'],
      [
        'a change to the latest history entry',
        'update position_changes set average_price = 9',
        'latest change',
      ],
      [
        'a changed checkpoint',
        'update position_checkpoints set quantity = 1',
        `checkpoint ${CHECKPOINT_INTERVAL.toString()}`,
      ],
      [
        'a changed block of fills',
        "update fill_blocks set trades = '1@1'",
        `block of fills ${CHECKPOINT_INTERVAL.toString()}`,
      ],
    ])('finds %s', async (_, statement, where) => {
      const command = await aLargeOrder();
      const fills = Array.from({ length: Number(CHECKPOINT_INTERVAL) + 1 }, () =>
        anExecutionOf(command, 'FILL'),
      );
      await apply(command, ...fills);
      expect(await differencesOf(command)).toEqual([]);
      const { accountId } = command.request;
      await database.pool.query(`${statement} where account_id = $1 and $2 = 'X'`, [accountId, 'X']);
      expect(await differencesOf(command)).toContainEqual(expect.objectContaining({ accountId, where }));
    });
  });
});

interface Step {
  readonly sell: boolean;
  readonly quantity: string;
  readonly price: string;
  readonly amended: 'never' | 'bust' | 'correct' | 'correct then bust';
  /** The amendments have the execution id of the fill. */
  readonly sameId: boolean;
  readonly at: number;
}

function amendmentsOf({ amended }: Step): ('BUST' | 'CORRECT')[] {
  if (amended === 'never') return [];
  if (amended === 'bust') return ['BUST'];
  return amended === 'correct' ? ['CORRECT'] : ['CORRECT', 'BUST'];
}

function delivery(
  command: AcceptOrderCommand,
  type: 'FILL' | 'BUST' | 'CORRECT',
  name: string,
  change: Partial<Execution>,
): { readonly command: AcceptOrderCommand; readonly execution: Execution } {
  const executionId = `${command.request.accountId}-${name}`;
  return { command, execution: anExecutionOf(command, type, { executionId, ...change }) };
}
