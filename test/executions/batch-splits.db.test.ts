import * as fc from 'fast-check';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { storeOrder } from '../../src/db/orders/accept-order';
import { allRows } from '../../src/db/pool';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

interface Step {
  readonly type: 'FILL' | 'BUST' | 'CORRECT';
  /** Part of the execution id. Executions of different types may have the same. */
  readonly id: number;
  readonly quantity: string;
  /** The id that an amendment refers to: of a step of any type, earlier or later. */
  readonly refersTo: number;
}

const ORDERED = '10';
const step: fc.Arbitrary<Step> = fc.record({
  type: fc.constantFrom('FILL', 'FILL', 'BUST', 'CORRECT'),
  id: fc.nat(5),
  quantity: fc.integer({ min: 1, max: 8 }).map(String),
  refersTo: fc.nat(5),
});
const steps = fc.uniqueArray(step, {
  minLength: 2,
  maxLength: 8,
  selector: ({ type, id }) => `${type} ${id}`,
});

/** Amendments with the ids of fills: the last fill takes a correction away from another one, which also has a bust. */
const [correct, bust, otherBust, fill, last] = [
  { type: 'CORRECT', id: 4, quantity: '8', refersTo: 0 },
  { type: 'BUST', id: 1, quantity: '2', refersTo: 0 },
  { type: 'BUST', id: 0, quantity: '5', refersTo: 2 },
  { type: 'FILL', id: 0, quantity: '2', refersTo: 4 },
  { type: 'FILL', id: 4, quantity: '8', refersTo: 2 },
] as const;
const SAME_IDS: Step[] = [correct, bust, otherBust, last, fill];
const OTHER_ORDER: Step[] = [otherBust, correct, fill, bust, last];

describe('a set of executions', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  /** Applies the steps in batches of this size and returns the resulting order. */
  const deliver = async (arrivals: readonly Step[], size: number): Promise<string> => {
    const command = anOrderCommand({ quantity: ORDERED });
    await storeOrder(database.pool, command, {});
    const { accountId, clientOrderId } = command.request;
    const executions = arrivals.map(({ type, id, quantity, refersTo }) =>
      anExecutionOf(command, type, {
        executionId: `${accountId}-${id}`,
        ...(type === 'BUST' ? {} : { quantity, price: String(id + 1) }),
        ...(type === 'FILL' ? {} : { refExecutionId: `${accountId}-${refersTo}` }),
      }),
    );
    for (let at = 0; at < executions.length; at += size) {
      const batch = executions.slice(at, at + size);
      await bookExecutions(database.pool, { accountId, clientOrderId, executions: batch });
    }
    const rows = await allRows(database.pool, {
      text: `select status, cumulative_quantity, cumulative_cost, overfilled, live_quantity(o), p.quantity
             from orders o left join positions p using (account_id, symbol) where account_id = $1`,
      values: [accountId],
    });
    return JSON.stringify(rows).replaceAll(accountId, '');
  };

  test('results in the same order and position in every order of arrival and for every batch size', async () => {
    const shuffled = steps.chain((set) =>
      fc.record({ set: fc.constant(set), arrivals: fc.shuffledSubarray(set, { minLength: set.length }) }),
    );
    await fc.assert(
      fc.property(shuffled, fc.integer({ min: 1, max: 8 }), async ({ set, arrivals }, size) => {
        expect(await deliver(arrivals, size)).toBe(await deliver(set, 1));
      }),
      { numRuns: 60, seed: 1, examples: [[{ set: SAME_IDS, arrivals: OTHER_ORDER }, 1]] },
    );
  });
});
