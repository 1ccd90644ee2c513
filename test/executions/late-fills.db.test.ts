import type { KafkaMessage } from 'kafkajs';
import { setAsideKey } from '../../src/contracts/set-aside-report';
import { discardNoticesOfLateFills } from '../../src/db/executions/late-fills';
import { quarantineMalformed } from '../../src/db/executions/malformed-messages';
import { findOrder } from '../../src/db/orders/orders';
import { REASONS } from '../../src/domain/attention';
import { provisionalIdOf } from '../../src/domain/content-matching';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import { quarantineRowOf } from '../../src/kafka/consumed-executions';
import { parseExecution, type MalformedExecution } from '../../src/kafka/parse-execution';
import { pursueDisputes } from '../../src/venues/kit/disputes';
import { NO_STATEMENT, type Statement } from '../../src/venues/kit/venue-report';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { anIdentifiedCommand } from '../venues/venue-commands';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

const SIX_FILLED: Statement = { type: 'STATUS', status: 'LIVE', total: '6' };
const WAITING = [REASONS.set_aside, 1];
const CLEARED = [null, 0];

async function setup() {
  const earlier = new Date(Date.now() - 60_000).toISOString();
  const { pool } = database;
  const order = await anAcceptedOrder(pool, { quantity: '10' });
  const key = keyOf(order);
  const { source } = anExecutionOf(order, 'NEW');
  return {
    accountId: key.accountId,
    /** Quarantines what the kit makes of these statements about an order without fills. */
    notify: async (...statements: Statement[]) => {
      const commands = [anIdentifiedCommand({ quantity: '10' })];
      const record = { ...key, orderId: 'A', commands, executions: [], statements, isOpen: true };
      const { reports } = pursueDisputes([record as never], new Map([['A', Infinity]]), { source } as never);
      const notice = reports[0]!.notice!;
      const value = Buffer.from(JSON.stringify(notice));
      const message = { key: Buffer.from(setAsideKey(notice)), value, offset: '1' } as KafkaMessage;
      const parsed = parseExecution(message) as MalformedExecution;
      await quarantineMalformed(pool, [
        quarantineRowOf({ topic: 'executions', partition: 0, message, parsed }),
      ]);
    },
    fill: (quantity: string, ageMs = 60_000) => {
      const executedAt = new Date(Date.now() - ageMs).toISOString();
      return applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity, price: '2', executedAt }));
    },
    /** Books an execution of a source that isn't the adapter's. */
    relay: (type: ExecutionType, change: Partial<Execution>) =>
      applyTo(pool, order, anExecutionOf(order, type, { source: 'RELAY', executedAt: earlier, ...change })),
    bustedFill: (quantity: string, executionId: string) => {
      const fill = anExecutionOf(order, 'FILL', { quantity, executedAt: earlier, executionId });
      return applyTo(pool, order, fill, anExecutionOf(order, 'BUST', { refExecutionId: executionId }));
    },
    /** The attention and the number of open notices after a turn of the task. */
    outcome: async () => {
      await discardNoticesOfLateFills(pool);
      const text = 'select from quarantined_events where account_id = $1 and decision_id is null';
      const { rowCount } = await pool.query(text, [key.accountId]);
      return [(await findOrder(pool, key))!.attention ?? null, rowCount];
    },
  };
}

test('the last missing fill ends the notice and the attention', async () => {
  const { notify, fill, outcome } = await setup();
  await notify(SIX_FILLED);
  await fill('2');
  expect(await outcome()).toEqual(WAITING);
  await fill('4');
  expect(await outcome()).toEqual(CLEARED);
});

test('a fill that overtakes the notice ends it, too', async () => {
  const { notify, fill, outcome } = await setup();
  await fill('6');
  await notify(SIX_FILLED);
  expect(await outcome()).toEqual(CLEARED);
});

test.each([
  ['10', CLEARED],
  ['6', WAITING],
])('an order of 10 that is called filled with %s, and then gets that, has %j', async (total, expected) => {
  const { notify, fill, outcome } = await setup();
  const doubt = { text: 'the order is open', status: 'FILLED' } as const;
  await notify({ type: 'STATUS', status: 'FILLED', total }, { ...NO_STATEMENT, doubt });
  await fill(total);
  expect(await outcome()).toEqual(expected);
});

test('the fill of another order does not stand in for the missing one', async () => {
  const [own, other] = [await setup(), await setup()];
  await own.notify(SIX_FILLED);
  await other.fill('6');
  expect(await own.outcome()).toEqual(WAITING);
});

test('a hundred notices that have ended do not keep a new one from ending', async () => {
  const [earlier, later] = [await setup(), await setup()];
  await earlier.notify(SIX_FILLED);
  await earlier.fill('6');
  expect(await earlier.outcome()).toEqual(CLEARED);
  const columns = 'reason, detail, event_type, account_id, client_order_id, payload, decision_id';
  await database.pool.query(
    `insert into quarantined_events (${columns}, content_hash)
     select ${columns}, sha256(n::text::bytea) from quarantined_events, generate_series(1, 100) n where account_id = $1`,
    [earlier.accountId],
  );
  await later.notify(SIX_FILLED);
  await later.fill('6');
  expect(await later.outcome()).toEqual(CLEARED);
});

test('a malformed execution that mentions a total is no notice, and stays', async () => {
  const { accountId, notify, fill, outcome } = await setup();
  await notify(SIX_FILLED);
  await database.pool.query(`update quarantined_events set event_type = 'FILL' where account_id = $1`, [
    accountId,
  ]);
  await fill('6');
  expect(await outcome()).toEqual(WAITING);
});

test('a later trade does not stand in for the missing one', async () => {
  const { notify, fill, outcome } = await setup();
  await notify(SIX_FILLED);
  await fill('6', -1_000);
  expect(await outcome()).toEqual(WAITING);
});

test.each([
  ['a fill that the venue has busted counts', 'F1', CLEARED],
  [
    'an adopted fill does not count beside its report',
    provisionalIdOf('content-0123456789abcdef-1', '1', 'day'),
    WAITING,
  ],
])('%s', async (_, executionId, expected) => {
  const { notify, fill, bustedFill, outcome } = await setup();
  await notify(SIX_FILLED);
  await bustedFill('3', executionId);
  await fill('3');
  expect(await outcome()).toEqual(expected);
});

test('a notice that also has another doubt stays', async () => {
  const { notify, fill, outcome } = await setup();
  await notify(SIX_FILLED, { ...NO_STATEMENT, doubt: { text: 'the order was restated' } });
  await fill('6');
  expect(await outcome()).toEqual(WAITING);
});

test('relayed fills end the notice, as they count after busts and corrections', async () => {
  const { notify, relay, outcome } = await setup();
  await relay('FILL', { executionId: 'R1', quantity: '6' });
  await relay('BUST', { refExecutionId: 'R1' });
  await relay('FILL', { executionId: 'R2', quantity: '4' });
  await notify(SIX_FILLED);
  expect(await outcome()).toEqual(WAITING);
  await relay('CORRECT', { refExecutionId: 'R2', quantity: '6', price: '2' });
  expect(await outcome()).toEqual(CLEARED);
});

test('a copy from a second source does not stand in for the missing fill', async () => {
  const { notify, relay, outcome } = await setup();
  await notify(SIX_FILLED);
  for (const source of ['RELAY', 'COPY']) await relay('FILL', { source, executionId: 'R3', quantity: '3' });
  expect(await outcome()).toEqual(WAITING);
});

test('relayed fills end the notice about an order that is called filled without a total', async () => {
  const { notify, relay, outcome } = await setup();
  const doubt = { text: 'the order is open', status: 'FILLED' } as const;
  await notify({ type: 'STATUS', status: 'FILLED', total: undefined }, { ...NO_STATEMENT, doubt });
  await relay('FILL', { quantity: '6' });
  expect(await outcome()).toEqual(WAITING);
  await relay('FILL', { quantity: '4' });
  expect(await outcome()).toEqual(CLEARED);
});
