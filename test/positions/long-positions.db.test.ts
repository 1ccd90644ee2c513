// runs: system
import { registerPositions } from '../../src/cli/positions';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { bookExecutionsWithin } from '../../src/db/executions/apply-executions';
import { storeOrder } from '../../src/db/orders/accept-order';
import { listFills } from '../../src/db/positions/fill-list';
import { inTransaction } from '../../src/db/transaction';
import type { Execution } from '../../src/domain/execution';
import { CHECKPOINT_INTERVAL } from '../../src/domain/position-steps';
import { anExecutionOf, anOrderCommand, applyTo } from '../support/orders';
import { rowRanges } from '../support/row-ranges';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const FILLS = 100_000;
const ORDERS = 1_000;
/** Rows of the order and of the fill itself that a bust reads. */
const OTHER_ROWS = 40;

describe('a position of 100,000 fills', () => {
  let database: TestDatabase;
  let orders: readonly AcceptOrderCommand[];
  beforeAll(async () => {
    database = await createTestDatabase();
    orders = await fillPosition();
  });
  afterAll(async () => {
    await database.drop();
  });

  /** Inserts 100 fills for each of the returned orders, without checkpoints. */
  const fillPosition = async (): Promise<AcceptOrderCommand[]> => {
    const accountId = anOrderCommand().request.accountId;
    const sides = ['buy', 'sell'] as const;
    const commands = Array.from({ length: ORDERS }, (_, index) =>
      anOrderCommand({ accountId, clientOrderId: `o-${index}`, side: sides[index % 2]!, quantity: '1000' }),
    );
    await Promise.all(commands.map((command) => storeOrder(database.pool, command, {})));
    // Without statistics, the foreign key check of each fill would scan all orders.
    await database.pool.query('analyze orders');
    for (const range of rowRanges(1, FILLS)) {
      await database.pool.query(
        `insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
                            effective_quantity, effective_price, executed_at, position_sequence)
         select 'TEST', 'E' || n, $1, 'o-' || (n - 1) / 100, 'EURUSD',
                case (n - 1) / 100 % 2 when 0 then 'buy' else 'sell' end, q, p, q, p, now(), n
         from (select n, 1 + n * 31 % 97 as q, 1 + (n * 17 % 1000) / 1000.0 as p from ${range}) fills`,
        [accountId],
      );
    }
    await database.pool.query(
      `insert into positions (account_id, symbol, quantity, last_sequence) values ($1, 'EURUSD', 0, $2)`,
      [accountId, FILLS],
    );
    await database.pool.query(
      `update orders o set cumulative_quantity = sums.quantity, cumulative_cost = sums.cost
       from (select client_order_id, sum(quantity) as quantity, sum(quantity * price) as cost
             from fills where account_id = $1 group by client_order_id) sums
       where o.account_id = $1 and o.client_order_id = sums.client_order_id`,
      [accountId],
    );
    await database.pool.query('analyze fills');
    // The bust of the oldest fill writes all checkpoints.
    await applyTo(database.pool, commands[0]!, bustOf(commands[0]!, 1));
    return commands;
  };

  const bustOf = (command: AcceptOrderCommand, place: number): Execution =>
    anExecutionOf(command, 'BUST', { refExecutionId: `E${place}` });
  /** Counts the rows that applying an execution reads. */
  const rowsRead = async (command: AcceptOrderCommand, execution: Execution): Promise<number> => {
    const connection = await database.pool.connect();
    const reading = jest.spyOn(connection, 'query');
    try {
      const { accountId, clientOrderId } = command.request;
      await connection.query('begin');
      await bookExecutionsWithin(connection, { accountId, clientOrderId, executions: [execution] });
      await connection.query('commit');
      const results = await Promise.all(
        reading.mock.results.map(({ value }) => value as Promise<{ rows: unknown[] }>),
      );
      return results.reduce((sum, { rows }) => sum + rows.length, 0);
    } finally {
      reading.mockRestore();
      connection.release();
    }
  };
  const verify = (): Promise<object> => {
    const words = ['positions', 'verify', '--account', orders[0]!.request.accountId];
    return runTekil(registerPositions, [...words, '--database-url', database.url]);
  };

  test.each([0, 1_000, 20_000])(
    'a bust of a fill %i places back reads its own block of fills, and one row for each later block',
    async (back) => {
      const place = FILLS - back;
      const order = orders[Math.floor((place - 1) / 100)]!;
      const ownBlock = Number(CHECKPOINT_INTERVAL);
      const laterBlocks = Math.floor(back / ownBlock);
      const afterLastBlock = FILLS % ownBlock;
      const read = await rowsRead(order, bustOf(order, place));
      expect(read).toBeGreaterThanOrEqual(laterBlocks);
      expect(read).toBeLessThan(ownBlock + laterBlocks + afterLastBlock + OTHER_ROWS);
    },
  );

  test('a fill reads as many rows as on a new position', async () => {
    const short = anOrderCommand({ quantity: '1000' });
    await storeOrder(database.pool, short, {});
    await applyTo(database.pool, short, anExecutionOf(short, 'FILL'));
    const ofShort = await rowsRead(short, anExecutionOf(short, 'FILL'));
    const last = orders.at(-1)!;
    expect(await rowsRead(last, anExecutionOf(last, 'FILL'))).toBe(ofShort);
  });

  test('a page of fills reads only those since the checkpoint before it, and has the P&L of the whole history', () =>
    inTransaction(database.pool, async (connection) => {
      const { accountId, clientOrderId } = orders[701]!.request;
      const countRead = async (): Promise<number> => {
        const { rows } = await connection.query<{ read: number }>(`
          select (seq_tup_read + idx_tup_fetch)::integer as read from pg_stat_xact_user_tables where relname = 'fills'`);
        return rows[0]!.read;
      };
      const before = await countRead();
      const page = await listFills(connection, { accountId, clientOrderId, limit: 100 });
      expect((await countRead()) - before).toBeLessThan(
        2 * page.length + Number(CHECKPOINT_INTERVAL) + OTHER_ROWS,
      );
      expect(page.filter(({ realisedProfit }) => realisedProfit !== undefined).length).toBeGreaterThan(50);
      await connection.query('savepoint cached; delete from position_checkpoints');
      expect(await listFills(connection, { accountId, clientOrderId, limit: 100 })).toEqual(page);
      await connection.query('rollback to cached');
    }));

  test('tekil positions verify prints a changed value and exits with 1', async () => {
    expect(await verify()).toMatchObject({ out: 'positions: 1, differences: 0', exitCode: 0 });
    const { accountId } = orders[0]!.request;
    await database.pool.query(
      'update positions set realised_profit = realised_profit + 1 where account_id = $1',
      [accountId],
    );
    expect(await verify()).toMatchObject({
      out: expect.stringMatching(
        / EURUSD position: stored quantity[^]*positions: 1, differences: 1$/,
      ) as string,
      exitCode: 1,
    });
  });
});
