import * as fc from 'fast-check';
import type { AcceptOrderCommand, ApplyExecutionsCommand } from '../../src/contracts/order-messages';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { BookingQueue } from '../../src/db/executions/booking-queue';
import type { ApplyExecutionsOutcome } from '../../src/db/executions/order-effect';
import { setSchedule } from '../../src/db/money/commission-schedules';
import type { Execution } from '../../src/domain/execution';
import { FundedAccount, openMarket } from '../money/funded-account';
import { anExecutionOf, anOrderCommand, keyOf } from '../support/orders';
import { secondText } from '../support/report-time';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const RUNS = 10;
/** The number of orders. The first pays no commission, the second is at another venue, and the last doesn't exist. */
const ORDERS = 7;

const often = <T>(usual: T, ...rare: T[]): fc.Arbitrary<T> =>
  fc.oneof({ arbitrary: fc.constant(usual), weight: 4 }, { arbitrary: fc.constantFrom(...rare), weight: 1 });

const report = fc.record({
  type: often<Execution['type']>('FILL', 'BUST', 'CORRECT', 'NEW', 'CANCELLED'),
  /** The content follows from it, so an order's second report with an id is a repeat. */
  id: fc.nat(4),
  oddity: often('none', 'other price', 'id of any order', 'other side', 'copy', 'before the split'),
});
const booking = fc.record({
  order: fc.nat(ORDERS - 1),
  reports: fc.array(report, { minLength: 1, maxLength: 2 }),
});
const scenarios = fc.record({
  symbol: fc.constantFrom('ACME', 'ES', 'BTCUSDT'),
  earlier: fc.array(booking, { minLength: 4, maxLength: 6 }),
  between: fc.constantFrom('nothing', 'cleanup', 'split'),
  later: fc.array(booking, { minLength: 10, maxLength: 14 }),
});
type Generated<A> = A extends fc.Arbitrary<infer T> ? T : never;
type Book = (commands: readonly ApplyExecutionsCommand[]) => Promise<ApplyExecutionsOutcome[]>;

/** Each table with the sequence of its rows. Events are numbered by their time. */
const TABLES = {
  orders: 'client_order_id',
  order_events: 'inserted_at, sequence',
  fills: 'position_sequence',
  positions: 'symbol',
  position_changes: 'sequence',
  venue_positions: 'venue',
  balances: 'currency',
  money_entries: 'currency, sequence',
};
const INCIDENTAL = [
  'id',
  'request_hash',
  'quote_evidence',
  'accepted_at',
  'updated_at',
  'recorded_at',
  'inserted_at',
  'booked_at',
];

const ODD_FIELDS: Record<string, Partial<Execution>> = {
  copy: { source: 'COPY' },
  'other side': { side: 'sell' },
};

function executionOf(
  order: AcceptOrderCommand,
  { type, id, oddity }: Generated<typeof report>,
  nowMs: number,
): Execution {
  const { accountId, clientOrderId } = order.request;
  const fillId = `${accountId}-${oddity === 'id of any order' ? 'any' : `${clientOrderId}-${id}`}`;
  const price = `${100 + id * Number(clientOrderId)}.${type === 'FILL' && oddity !== 'other price' ? 125 : 7}`;
  return anExecutionOf(order, type, {
    executionId: type === 'FILL' ? fillId : `${fillId}-${type}`,
    executedAt: secondText(nowMs - (oddity === 'before the split' ? 20 : id) * 1_000),
    ...(['FILL', 'CORRECT'].includes(type) ? { quantity: String(id + 1), price } : {}),
    ...(['BUST', 'CORRECT'].includes(type) ? { refExecutionId: fillId } : {}),
    ...(clientOrderId === '1' ? { source: 'FURTHER' } : {}),
    ...ODD_FIELDS[oddity],
  });
}

describe.each([
  ['plain', 1],
  ['partitioned', 2],
] as const)('with a %s dedup table', (layout, seed) => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase(layout);
    await openMarket(database.pool);
    await database.pool.query(`insert into venue_sources (source, venue) values ('FURTHER', 'b')`);
  });
  afterAll(() => database.drop());

  const placeOrders = async (
    account: FundedAccount,
    symbol: string,
    nowMs: number,
  ): Promise<AcceptOrderCommand[]> => {
    const { pool } = database;
    const { accountId } = account;
    const orders = [await account.accepted({ clientOrderId: '0', symbol })];
    await setSchedule(pool, { accountId, symbol, percent: '0.3', minimum: '1', reason: 'price list' }, 'ann');
    while (orders.length < ORDERS - 1) {
      const side = orders.length % 2 === 0 ? 'sell' : 'buy';
      orders.push(
        await account.accepted({ clientOrderId: String(orders.length), symbol, side, quantity: '6' }),
      );
    }
    await pool.query(
      `update orders set accepted_at = $2, venue = case client_order_id when '1' then 'b' else 'main' end, routed_by = 'order'
       where account_id = $1`,
      [accountId, secondText(nowMs)],
    );
    return [...orders, anOrderCommand({ accountId, clientOrderId: String(orders.length), symbol })];
  };

  /** Plays a scenario in a new account, and returns the outcomes and the rows without the account's id. */
  const play = async (
    { symbol, earlier, between, later }: Generated<typeof scenarios>,
    nowMs: number,
    book: Book,
  ): Promise<unknown> => {
    const { pool } = database;
    const account = await FundedAccount.open(pool);
    const { accountId } = account;
    const orders = await placeOrders(account, symbol, nowMs);
    const commandOf = ({ order, reports }: Generated<typeof booking>): ApplyExecutionsCommand => ({
      ...keyOf(orders[order]!),
      executions: reports.map((each) => executionOf(orders[order]!, each, nowMs)),
    });
    const outcomes = await book(earlier.map(commandOf));
    if (between === 'cleanup') await pool.query('delete from processed_events');
    const split = { id: accountId, kind: 'SPLIT', ratio: '2:1', at: secondText(nowMs - 10_000) };
    if (between === 'split') await account.adjust(symbol, split);
    outcomes.push(...(await book(later.map(commandOf))));

    const state: Record<string, unknown> = {
      outcomes: outcomes.map(({ result, verdicts }) => ({ result, verdicts })),
    };
    for (const [table, sequence] of Object.entries(TABLES)) {
      const text = `select (to_jsonb(t) - $2::text[] #- '{detail,requestId}')::text as row from ${table} t where account_id = $1 order by ${sequence}`;
      state[table] = (await pool.query(text, [accountId, INCIDENTAL])).rows;
    }
    // The entry of the split has the time of its approval. Those of executions are whole seconds.
    return JSON.parse(
      JSON.stringify(state)
        .replaceAll(accountId, '')
        .replaceAll(/[\d:T-]+\.\d+\+\d\d:\d\d/g, ''),
    );
  };

  test('sets result in the same fills, positions, entries and events as one booking after the other', async () => {
    let [bookings, commits] = [0, 0];
    const queue = new BookingQueue(database.pool, { afterCommit: () => void (commits += 1) });
    const inSets: Book = (commands) => Promise.all(commands.map((command) => queue.apply(command)));
    const oneByOne: Book = async (commands) => {
      const outcomes: ApplyExecutionsOutcome[] = [];
      for (const command of commands) outcomes.push(await bookExecutions(database.pool, command));
      bookings += commands.length;
      return outcomes;
    };
    await fc.assert(
      fc.property(scenarios, async (scenario) => {
        const nowMs = Date.now();
        expect(await play(scenario, nowMs, inSets)).toEqual(await play(scenario, nowMs, oneByOne));
      }),
      { numRuns: RUNS, seed, plugins: [fc.unbiased()], endOnFailure: true },
    );
    expect(commits).toBeLessThan(bookings * 0.8);
  });
});
