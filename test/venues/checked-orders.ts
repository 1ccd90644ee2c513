import type { KafkaMessage } from 'kafkajs';
import type { CheckAnswer, CheckCommand } from '../../src/contracts/order-check';
import { setAsideKey, setAsideReportOf } from '../../src/contracts/set-aside-report';
import { quarantineMalformed } from '../../src/db/executions/malformed-messages';
import { storeCheckAnswers } from '../../src/db/order-checks/answers';
import { findOrderCheck } from '../../src/db/order-checks/views';
import { findOrder } from '../../src/db/orders/orders';
import type { Pool } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import type { Execution } from '../../src/domain/execution';
import type { OrderKey } from '../../src/domain/order';
import { followsCheck } from '../../src/domain/venue-command';
import { quarantineRowOf } from '../../src/kafka/consumed-executions';
import { parseExecution, type MalformedExecution } from '../../src/kafka/parse-execution';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createCheckTurn } from '../../src/services/tasks/order-checks';
import { anInstrument } from '../money/funded-account';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { connectAsService } from '../database/service-role';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** Each test of a file that imports this starts without open orders, and takes the turns of the checks itself. */

/** The interval is so long that only `pass` lets time go by. */
const INTERVAL_MS = 600_000;
export const CHECKED = { venue: 'main', perMinute: 600, intervalMs: INTERVAL_MS };

export let database: TestDatabase;
export let service: Pool;
export const sent: CheckCommand[] = [];
export const load = { hasTimedOut: jest.fn<boolean, []>(), isBehind: jest.fn<Promise<boolean>, []>() };
const metrics = createMetrics();
export const query = (text: string, ...values: unknown[]) =>
  database.pool.query<Record<string, number>>(text, values);

beforeAll(async () => {
  database = await createTestDatabase();
  service = await connectAsService(database);
  await importInstruments(database.pool, [anInstrument('EURUSD')], TESTER);
});
beforeEach(async () => {
  await query(`
    update orders set status = 'CANCELLED', reasons = '{}'; delete from order_checks; delete from quarantined_events; delete from venue_backlogs;
    update event_publication set recovery_from = null; update instruments set trading_hours = null, open_minutes = null, time_zone = null`);
  load.hasTimedOut.mockReset().mockReturnValue(false);
  load.isBehind.mockReset().mockResolvedValue(false);
  sent.length = 0;
  await turn();
});
afterAll(async () => {
  await service.end();
  await database.drop();
});

export function turn(checked = CHECKED): Promise<void> {
  const publish = (command: unknown) => Promise.resolve(void sent.push(command as CheckCommand));
  return createCheckTurn(
    { pool: service, producer: { publish }, load, metrics, logger: silentLogger() },
    checked,
  )();
}

/** Dates everything back by some intervals, and takes a turn. */
export async function pass(intervals: number, checked = CHECKED): Promise<void> {
  const ms = intervals * INTERVAL_MS;
  const earlier = (...columns: string[]) =>
    columns.map((name) => `${name} = ${name} - interval '${ms} ms'`).join();
  const member = (name: string) => `'${name}', (difference ->> '${name}')::float8 - ${ms}`;
  await query(`
    update orders set ${earlier('accepted_at')}; update order_replacements set ${earlier('updated_at')};
    update venue_checks set ${earlier('spent_until', 'renewed_at')};
    update quarantined_events set ${earlier('quarantined_at')}; update fills set ${earlier('executed_at')};
    update order_checks set ${earlier('sent_at', 'asked_at', 'awaited_at', 'judge_at')},
      difference = difference || jsonb_strip_nulls(jsonb_build_object(${member('sinceMs')}, ${member('requestedAtMs')}))`);
  await turn(checked);
}

export const closeMarket = () =>
  query(`update instruments set trading_hours = 'never', open_minutes = '{}', time_zone = 'UTC'`);

/** An acknowledged order to buy 100. */
export async function open(names: Partial<OrderKey> = {}) {
  const { pool } = database;
  const order = await anAcceptedOrder(pool, { quantity: '100', type: 'limit', limitPrice: '1', ...names });
  const key = keyOf(order);
  const book = (type: Execution['type'], change = {}) =>
    applyTo(pool, order, anExecutionOf(order, type, { ...(type === 'FILL' && { price: '1' }), ...change }));
  await book('NEW');
  const { id } = (await findOrder(pool, key))!;
  const checks = () =>
    sent.filter((each) => each.accountId === key.accountId && each.clientOrderId === key.clientOrderId);
  const answerOf = (orderStatus: CheckAnswer['orderStatus'], cumulativeQuantity = '0'): CheckAnswer => {
    const { attempt } = checks().at(-1)!;
    return { source: 'TEST', type: 'CHECKED', ...key, attempt, orderStatus, cumulativeQuantity };
  };
  return {
    id,
    key,
    book,
    checks,
    answerOf,
    answer: async (orderStatus: CheckAnswer['orderStatus'], cumulativeQuantity = '0', change = {}) => {
      await storeCheckAnswers(service, [{ ...answerOf(orderStatus, cumulativeQuantity), ...change }]);
      await turn();
    },
    /** Quarantines a notice of the adapter. */
    notify: (raw: object) => {
      const notice = setAsideReportOf({
        source: 'TEST',
        fault: 'they differ',
        raw: JSON.stringify(raw),
        order: key,
      });
      const message = {
        key: Buffer.from(setAsideKey(notice)),
        value: Buffer.from(JSON.stringify(notice)),
        offset: '1',
      } as KafkaMessage;
      const parsed = parseExecution(message) as MalformedExecution;
      return quarantineMalformed(pool, [
        quarantineRowOf({ topic: 'executions', partition: 0, message, parsed }),
      ]);
    },
    replace: (status = 'PENDING') =>
      query(
        `insert into order_replacements (account_id, client_order_id, replace_id, attempt, quantity, sent_quantity, sent_limit_price, status)
         values ($1, $2, 'r', 1, 90, 90, 1, $3)`,
        key.accountId,
        key.clientOrderId,
        status,
      ),
    confirmedAt: async () => (await findOrderCheck(service, id))?.confirmedAt,
    /** The number of status requests, and the reasons for attention. */
    outcome: async () => {
      const { rows } = await query('select attempt from venue_commands where order_id = $1', id);
      expect(rows.every(({ attempt }) => followsCheck(attempt!))).toBe(true);
      return [rows.length, ...(await findAttention(pool, key))];
    },
  };
}

/** The same after its first check has left. */
export async function setup() {
  const order = await open();
  await pass(1);
  return order;
}
