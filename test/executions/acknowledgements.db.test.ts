import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { hashExecution } from '../../src/domain/content-hash';
import type { Execution } from '../../src/domain/execution';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo, verdictsOf } from '../support/orders';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe.each(['plain', 'partitioned'] as const)('acknowledging without a workflow (%s)', (layout) => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase(layout);
  });
  afterAll(async () => {
    await database.drop();
  });

  /** Returns whether each one was applied. */
  const acknowledge = async (...executions: Execution[]): Promise<boolean[]> => {
    const hashed = executions.map(hashExecution);
    const applied = await applyAcknowledgements(database.pool, hashed);
    return hashed.map((each) => applied.has(each));
  };
  /** The rows of an order without what differs between two orders. */
  const effectOn = async ({ request }: AcceptOrderCommand): Promise<unknown> => {
    const rows = await accountRows(database.pool, request.accountId);
    const text = JSON.stringify(rows)
      .replaceAll(request.accountId, 'A')
      .replaceAll(request.clientOrderId, 'O');
    return JSON.parse(text, (name, value: unknown) =>
      /At$|_at$|hash|^id$|request_id|executionId/.test(name) ? 'x' : value,
    );
  };

  test('has the same effect as the workflow, for many orders at once', async () => {
    const [direct, other, usual] = [
      await anAcceptedOrder(database.pool),
      await anAcceptedOrder(database.pool),
      await anAcceptedOrder(database.pool),
    ];
    const ack = (command: AcceptOrderCommand) => anExecutionOf(command, 'NEW', { venueOrderId: 'V-1' });
    expect(await acknowledge(ack(direct), ack(other))).toEqual([true, true]);
    await applyTo(database.pool, usual, ack(usual));
    expect(await effectOn(direct)).toEqual(await effectOn(usual));
    expect(JSON.stringify(await effectOn(other))).toContain('"status":"NEW"');
  });

  test('is recognised as a duplicate afterwards', async () => {
    const command = await anAcceptedOrder(database.pool);
    const execution = anExecutionOf(command, 'NEW');
    expect(await acknowledge(execution)).toEqual([true]);
    expect(await acknowledge(execution)).toEqual([false]);
    expect(await verdictsOf(applyTo(database.pool, command, execution))).toEqual(['duplicate']);
  });

  test('leaves an id that another order has used to the workflow, in the same batch and later', async () => {
    const [first, second] = [await anAcceptedOrder(database.pool), await anAcceptedOrder(database.pool)];
    const original = anExecutionOf(first, 'NEW');
    const reused = anExecutionOf(second, 'NEW', { executionId: original.executionId });
    const other = anExecutionOf(await anAcceptedOrder(database.pool), 'NEW');
    const before = await effectOn(second);
    expect(await acknowledge(original, reused)).toEqual([true, false]);
    expect(await acknowledge(reused, other)).toEqual([false, true]);
    expect(await effectOn(second)).toEqual(before);
  });

  test('leaves an acknowledgement with another symbol to the workflow', async () => {
    const command = await anAcceptedOrder(database.pool);
    expect(await acknowledge(anExecutionOf(command, 'NEW', { symbol: 'GBPUSD' }))).toEqual([false]);
  });

  test.each([
    ['is no longer pending', `status = 'NEW'`],
    ['has an earlier report', `venue_reports = '{"isKnown": true}'`],
    ['has events that its reports do not include yet', 'last_event_sequence = reported_through + 1'],
  ])('leaves an order that %s to the workflow', async (_, change) => {
    const command = await anAcceptedOrder(database.pool);
    const { accountId } = command.request;
    await database.pool.query(`update orders set ${change} where account_id = $1`, [accountId]);
    expect(await acknowledge(anExecutionOf(command, 'NEW'))).toEqual([false]);
  });

  test('changes nothing if the order is missing, contradicted, filled or locked', async () => {
    const filled = await anAcceptedOrder(database.pool, { quantity: '1' });
    await applyTo(database.pool, filled, anExecutionOf(filled, 'FILL', { quantity: '1' }));
    const [contradicted, locked] = [
      await anAcceptedOrder(database.pool),
      await anAcceptedOrder(database.pool),
    ];
    const connection = await database.pool.connect();
    await connection.query('begin');
    await connection.query('select from orders where client_order_id = $1 for update', [
      locked.request.clientOrderId,
    ]);
    const before = await Promise.all([filled, contradicted, locked].map(effectOn));
    const applied = await acknowledge(
      anExecutionOf(anOrderCommand(), 'NEW'),
      anExecutionOf(filled, 'NEW'),
      anExecutionOf(contradicted, 'NEW', { side: contradicted.request.side === 'buy' ? 'sell' : 'buy' }),
      anExecutionOf(locked, 'NEW'),
    );
    await connection.query('rollback');
    connection.release();
    expect(applied).toEqual([false, false, false, false]);
    expect(await Promise.all([filled, contradicted, locked].map(effectOn))).toEqual(before);
  });
});
