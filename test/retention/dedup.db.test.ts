import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { findAlreadyHandled, findProcessed } from '../../src/db/executions/dedup';
import { DEDUP_LAYOUTS } from '../../src/db/retention/dedup-layout';
import { executionContentHash } from '../../src/domain/content-hash';
import { executionIdentityText, type Execution } from '../../src/domain/execution';
import { noonOfDay } from './dedup-layouts';
import { anAcceptedOrder, anExecutionOf, applyTo, verdictsOf } from '../support/orders';
import { accountRows } from '../support/rows';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

/** Timestamps inside and outside of the days that have a partition in the partitioned layout. */
const STAMPS = [
  '1970-01-01T00:00:00Z',
  noonOfDay(-40),
  noonOfDay(0),
  noonOfDay(3),
  noonOfDay(60),
  '9999-12-31T23:59:59Z',
];
const PAIRS = STAMPS.flatMap((first, at) => STAMPS.slice(at + 1).map((second) => [first, second] as const));

describe.each(DEDUP_LAYOUTS)('dedup on the %s layout', (layout) => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase(layout);
  });
  afterAll(async () => {
    await database.drop();
  });

  const aLargeOrder = () => anAcceptedOrder(database.pool, { quantity: '1000' });
  const apply = (command: AcceptOrderCommand, ...executions: Execution[]) =>
    verdictsOf(applyTo(database.pool, command, ...executions));
  const rowsOf = ({ request }: AcceptOrderCommand) => accountRows(database.pool, request.accountId);
  const dedupRows = async ({ executionId }: Execution) =>
    (await database.pool.query('select from processed_events where event_id = $1', [executionId])).rowCount;

  test.each(STAMPS)(
    'an execution with the timestamp %s is applied once, and a second copy is a duplicate',
    async (executedAt) => {
      const command = await aLargeOrder();
      const executions = [
        anExecutionOf(command, 'NEW', { executedAt }),
        anExecutionOf(command, 'FILL', { executedAt }),
      ];
      expect(await apply(command, ...executions)).toEqual(['applied', 'applied']);
      const before = await rowsOf(command);
      expect(await apply(command, ...executions)).toEqual(['duplicate', 'duplicate']);
      expect(await rowsOf(command)).toEqual(before);
    },
  );

  test('the same execution with different content is a conflict', async () => {
    const command = await aLargeOrder();
    const fill = anExecutionOf(command, 'FILL');
    await apply(command, fill);
    expect(await apply(command, { ...fill, quantity: '2' })).toEqual(['conflict']);
    expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '1' }], fills: [{}] });
  });

  // https://github.com/edictum-ai/edictum-console/issues/87
  test.each(PAIRS)(
    'an execution with the timestamp %s that arrives again with %s is a conflict and not new',
    async (first, second) => {
      const command = await aLargeOrder();
      for (const type of ['FILL', 'CANCELLED'] as const) {
        const event = anExecutionOf(command, type, { executedAt: first });
        expect(await apply(command, event)).toEqual(['applied']);
        expect(await apply(command, { ...event, executedAt: second })).toEqual(['conflict']);
        expect(await apply(command, event)).toEqual(['duplicate']);
        expect(await dedupRows(event)).toBe(1);
      }
      expect(await rowsOf(command)).toMatchObject({ positions: [{ quantity: '1' }], fills: [{}] });
    },
  );

  test('an execution with two timestamps in one batch is applied with the first', async () => {
    const command = await aLargeOrder();
    const fill = anExecutionOf(command, 'FILL', { executedAt: noonOfDay(0) });
    const again = { ...fill, executedAt: noonOfDay(3) };
    expect((await apply(command, fill, again)).toSorted()).toEqual(['applied', 'conflict']);
    expect(await dedupRows(fill)).toBe(1);
  });

  test('of concurrent executions with one identity and different timestamps, one is applied', async () => {
    for (let round = 0; round < 10; round += 1) {
      // Different orders, because the lock of a common one would serialise them.
      const commands = await Promise.all(STAMPS.map(() => aLargeOrder()));
      const executionId = `race-${round}`;
      const verdicts = await Promise.all(
        commands.map((command, at) =>
          apply(command, anExecutionOf(command, 'NEW', { executionId, executedAt: STAMPS[at]! })),
        ),
      );
      expect(verdicts.flat().toSorted()).toEqual([
        'applied',
        ...Array<string>(STAMPS.length - 1).fill('conflict'),
      ]);
    }
  });

  test.each(['commits', 'aborts'] as const)(
    'an execution waits for a transaction that applies it with another timestamp, which then %s',
    async (end) => {
      const [first, second] = [await aLargeOrder(), await aLargeOrder()];
      const event = anExecutionOf(first, 'NEW', { executedAt: noonOfDay(0) });
      const other = anExecutionOf(second, 'NEW', {
        executionId: event.executionId,
        executedAt: noonOfDay(3),
      });
      const verdicts: string[] = [];
      const applying = bookExecutions(
        database.pool,
        {
          accountId: first.request.accountId,
          clientOrderId: first.request.clientOrderId,
          executions: [event],
        },
        {
          beforeCommit: async () => {
            void apply(second, other).then((them) => verdicts.push(...them));
            await waitFor('the other one to wait', async () => (await countLockWaits(database.pool)) === 1);
            expect(verdicts).toEqual([]);
            if (end === 'aborts') throw new Error('power failure');
          },
        },
      );
      if (end === 'aborts') await expect(applying).rejects.toThrow('power failure');
      else await applying;
      await waitFor('the other verdict', () => verdicts.length === 1);
      expect(verdicts).toEqual([end === 'commits' ? 'conflict' : 'applied']);
      expect(await dedupRows(event)).toBe(1);
    },
  );

  test('batches with the same executions in any order and with any timestamps never deadlock', async () => {
    for (let round = 0; round < 10; round += 1) {
      const ids = Array.from({ length: 30 }, (_, at) => `shared-${round}-${at}`);
      const commands = await Promise.all(Array.from({ length: 8 }, () => aLargeOrder()));
      const verdicts = await Promise.all(
        commands.map((command, at) => {
          const events = ids.map((executionId, id) =>
            anExecutionOf(command, 'NEW', { executionId, executedAt: STAMPS[(id + at) % STAMPS.length]! }),
          );
          return apply(command, ...(at % 2 === 0 ? events : events.toReversed()));
        }),
      );
      expect(verdicts.flat().filter((verdict) => verdict === 'applied')).toHaveLength(ids.length);
      expect(verdicts.flat().filter((verdict) => verdict === 'conflict')).toHaveLength(7 * ids.length);
    }
  });

  test.each(STAMPS)(
    'a fill with the timestamp %s whose dedup row was deleted is outside the window',
    async (executedAt) => {
      const command = await aLargeOrder();
      const fill = anExecutionOf(command, 'FILL', { executedAt });
      await apply(command, fill);
      const before = await rowsOf(command);
      await database.pool.query('delete from processed_events where event_id = $1', [fill.executionId]);
      expect(await apply(command, fill)).toEqual(['outside_window']);
      expect(await rowsOf(command)).toEqual(before);
      // The dedup row exists again.
      expect(await apply(command, fill)).toEqual(['duplicate']);
    },
  );

  test('the lookups before the transaction find exactly the executions with the same content', async () => {
    const command = await aLargeOrder();
    const events = STAMPS.map((executedAt) => anExecutionOf(command, 'NEW', { executedAt }));
    await apply(command, ...events);
    const unknown = anExecutionOf(command, 'NEW');
    const restamped = { ...events[0]!, executedAt: noonOfDay(1) };
    const found = await findProcessed(database.pool, [...events, unknown, restamped]);
    expect(found).toEqual(
      new Map(events.map((event) => [executionIdentityText(event), executionContentHash(event)])),
    );
    const contents = [...events, unknown, restamped].map((execution) => ({
      execution,
      contentHash: executionContentHash(execution),
    }));
    const handled = await findAlreadyHandled(database.pool, contents);
    expect(contents.filter((content) => handled.has(content))).toEqual(contents.slice(0, events.length));
  });
});
