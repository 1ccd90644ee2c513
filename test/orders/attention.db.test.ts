import type { KafkaMessage } from 'kafkajs';
import { setAsideKey, setAsideReportOf } from '../../src/contracts/set-aside-report';
import { beginRecovery } from '../../src/db/books';
import { quarantineMalformed } from '../../src/db/executions/malformed-messages';
import { countAttention } from '../../src/db/operators/backlog';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { findOrder, listOrderEvents } from '../../src/db/orders/orders';
import { recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { REASONS } from '../../src/domain/attention';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import type { OrderKey } from '../../src/domain/order';
import type { CommandName } from '../../src/domain/venue-command';
import { quarantineRowOf } from '../../src/kafka/consumed-executions';
import { parseExecution, type MalformedExecution } from '../../src/kafka/parse-execution';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { secondText } from '../support/report-time';

let api: HttpApi;
let ops: HttpClient;
beforeAll(async () => {
  api = await startHttpApi();
  ops = await api.client('ops', 'operator', { mayMoveMoney: true });
});
afterAll(() => api.stop());

type Report = readonly [ExecutionType, Partial<Execution>?];

const post = (path: string, body = {}) =>
  ops.call('POST', `/v1/operator/${path}`, {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ reason: 'agreed by phone', ...body }),
  });

/** An order to sell 10. Its executions have a source of their own, so their ids can be short. */
async function setup() {
  const { pool } = api;
  const command = await anAcceptedOrder(pool, { side: 'sell' });
  const key = keyOf(command);
  const executionOf = ([type, change]: Report) =>
    anExecutionOf(command, type, { ...change, source: `${change?.source ?? ''}-${key.accountId}` });
  return {
    key,
    path: `orders/${key.accountId}/${key.clientOrderId}`,
    report: (...reports: Report[]) => applyTo(pool, command, ...reports.map(executionOf)),
    read: () => findOrder(pool, key),
    reasons: () => findAttention(pool, key),
    events: async () =>
      (await listOrderEvents(pool, key, { afterSequence: 0, limit: 100 })).map(({ type }) => type),
    cancel: (attempt: number) => recordCancelRequest(pool, { ...key, attempt }),
    giveUp: (name: CommandName, attempt = 1, sent = true) =>
      recordGivenUp(pool, { ...key, command: name, attempt, sent }),
    discardOldest: async () => {
      const open = await listSetAside(pool, { ...key, decided: false, limit: 100 });
      expect((await post(`executions/${open.at(-1)!.id}/discard`)).status).toBe(200);
    },
  };
}

/** Later than every report without a time of its own, however long the tests take. */
const LATER_MS = Date.now() + 3_600_000;
const at = (second: number) => ({ executedAt: secondText(LATER_MS + second * 1_000) });
const fill = (quantity: string, executionId = 'F'): Report => ['FILL', { executionId, quantity }];
const bust = (second: number, refExecutionId = 'F'): Report => ['BUST', { refExecutionId, ...at(second) }];
const correct = (quantity: string, second: number): Report => [
  'CORRECT',
  { refExecutionId: 'F', quantity, price: '1', ...at(second) },
];
const filled = (second: number): Report => ['STATUS', { orderStatus: 'FILLED', ...at(second) }];
const CONFLICT = 'execution F arrived again with different content';

describe('the attention of an order', () => {
  test('keeps a conflict when an earlier reason ends', async () => {
    const { report, read, giveUp, discardOldest } = await setup();
    await giveUp('STATUS_REQUEST', 2);
    await report(fill('1'), fill('2'));
    expect(await read()).toMatchObject({ attention: REASONS.silent });
    await report(['STATUS']);
    expect(await read()).toMatchObject({ attention: CONFLICT });
    await discardOldest();
    expect(await read()).toMatchObject({ attention: null });
  });

  test('is not raised by the timeout of a question whose answer was just applied', async () => {
    const { report, reasons, giveUp } = await setup();
    await report(['STATUS', { attempt: 7 }]);
    await giveUp('STATUS_REQUEST', 7);
    expect(await reasons()).toEqual([]);
  });

  test('keeps later reasons when a conflict is decided', async () => {
    const { report, reasons, giveUp, discardOldest } = await setup();
    await report(fill('1'), fill('2'), fill('3'));
    await report(filled(1), ['REJECTED']);
    await giveUp('STATUS_REQUEST', 2);
    await discardOldest();
    expect(await reasons()).toContain(CONFLICT);
    await discardOldest();
    expect(await reasons()).toEqual([REASONS.fills_missing, REASONS.contradictory, REASONS.silent]);
  });

  test('lists a limited number of quarantined executions, but lasts until all are decided', async () => {
    const { report, reasons, discardOldest } = await setup();
    await report(...Array.from({ length: 22 }, (): Report => ['FILL', { side: 'buy' }]));
    expect(await reasons()).toHaveLength(20);
    for (let left = 22; left > 0; left -= 1) {
      expect(await reasons()).not.toEqual([]);
      await discardOldest();
    }
    expect(await reasons()).toEqual([]);
  });

  test('loses only the reason that an operator has seen, also if the request is repeated', async () => {
    const { report, giveUp, path } = await setup();
    await report(fill('1'), fill('2'), ['REJECTED']);
    await giveUp('STATUS_REQUEST', 2);
    const attention = [REASONS.contradictory, CONFLICT, REASONS.silent];
    expect((await ops.get(`/v1/operator/${path}`)).json).toMatchObject({ attention });
    expect((await post(`${path}/seen`)).json).toMatchObject({ attention: CONFLICT });
    await post(`${path}/seen`, { attention: CONFLICT });
    expect((await post(`${path}/seen`, { attention: CONFLICT })).json).toMatchObject({
      attention: REASONS.silent,
    });
  });
});

describe('an order that the venue calls filled', () => {
  test.each<[string, string, string, Report[]]>([
    ['CANCELLED', '0', 'its fill was busted', [fill('10'), bust(1), filled(2)]],
    ['CANCELLED', '6', 'one fill was busted', [fill('4'), fill('6', 'G'), bust(1), filled(1)]],
    ['CANCELLED', '7.5', 'its fill was reduced', [fill('10'), correct('7.5', 1), filled(2)]],
    ['CANCELLED', '0', 'a raised fill was busted', [fill('4'), correct('10', 1), bust(2), filled(3)]],
    ['FILLED', '10', 'it was filled again', [fill('10'), bust(1), fill('10', 'G'), filled(2)]],
    ['NEW', '0', 'the bust came after that answer', [fill('10'), filled(1), bust(2)]],
    ['NEW', '0', 'it is live later', [fill('10'), bust(1), filled(2), ['STATUS', at(3)]]],
    ['NEW', '0', 'another fill is missing', [fill('4'), bust(1), filled(2)]],
  ])('is %s with %s filled if %s, however that arrives', async (status, cumulativeQuantity, _, reports) => {
    const singly = reports.map((each) => [each]);
    for (const batches of [singly, singly.toReversed(), [reports]]) {
      const { report, read, key } = await setup();
      for (const batch of batches) await report(...batch);
      expect(await read()).toMatchObject({
        status,
        cumulativeQuantity,
        ...(status === 'CANCELLED' ? { attention: null } : {}),
      });
      await verifyOrders(api.pool, { accountId: key.accountId, mend: false }, ({ right }) =>
        Promise.reject(new Error(right)),
      );
    }
  });

  test('is mended if an earlier version has left it open', async () => {
    const {
      report,
      read,
      key: { accountId },
    } = await setup();
    await report(fill('10'), bust(1), filled(2));
    await api.pool.query(`update orders set status = 'NEW', reasons = $2 where account_id = $1`, [
      accountId,
      ['fills_missing'],
    ]);
    await verifyOrders(api.pool, { accountId, mend: TESTER }, () => Promise.resolve());
    expect(await read()).toMatchObject({ status: 'CANCELLED', attention: null });
  });
});

describe('a cancel', () => {
  const LATE = 'the command arrived after its sendBy, so the venue adapter did not act on it';

  test.each([true, false])('gets five attempts, and then an operator (sent: %s)', async (sent) => {
    const { cancel, giveUp, report, read, reasons } = await setup();
    await cancel(1);
    const { cancelRequestedAt } = (await read())!;
    for (const attempt of [1, 1, 2, 3, 4]) {
      expect(await giveUp('CANCEL', attempt, sent)).toMatchObject({ nextCancel: attempt + 1 });
      await report(['STATUS']);
    }
    expect(await read()).toMatchObject({ cancelRequestedAt, attention: null });
    expect(await giveUp('CANCEL', 5, sent)).toEqual({ status: 'NEW' });
    await report(['STATUS'], ['CANCEL_REJECTED', { attempt: 5, reason: 'too late for my adapter' }]);
    expect(await read()).toMatchObject({ cancelRequestedAt: null, attention: REASONS.cancel_unanswered });
    await cancel(6);
    expect(await giveUp('CANCEL', 6)).toMatchObject({ nextCancel: 7 });
    await report(['CANCELLED']);
    expect(await reasons()).toEqual([]);
  });

  test('ends when the venue refuses it, but not when it reached the adapter too late', async () => {
    const { cancel, giveUp, report, read } = await setup();
    await cancel(1);
    await report(['NEW'], ['CANCEL_REJECTED', { reason: LATE }]);
    expect(await giveUp('CANCEL', 1)).toMatchObject({ nextCancel: 2 });
    await report(['CANCEL_REJECTED', { attempt: 2, reason: 'in the auction' }]);
    expect(await giveUp('CANCEL', 2)).toEqual({ status: 'NEW' });
    expect(await read()).toMatchObject({ cancelRequestedAt: null, cancelRejections: 1, attention: null });
  });
});

describe('two acknowledgements', () => {
  const [v1, v2] = [{ venueOrderId: 'V1' }, { venueOrderId: 'V2' }];
  const sameId = { executionId: 'N' };

  test.each<[string, number, Partial<Execution>, Partial<Execution>]>([
    ['of two venues', 1, v1, v2],
    ['of two venues without order ids', 1, sameId, { ...sameId, ...at(1) }],
    ['of one source', 0, v1, { ...v2, source: 'A' }],
    ['of one order in two sessions', 0, v1, { ...v1, ...at(1) }],
    ['of which one is a copy under the next source', 0, sameId, sameId],
    ['of an order that gets a new id overnight', 0, v1, { ...v2, ...at(22 * 3_600) }],
  ])('%s raise %i alerts', async (_, count, first, second) => {
    const both: Report[] = [
      ['NEW', { source: 'A', ...first }],
      ['NEW', { source: 'B', ...second }],
    ];
    const counted = async () => (await countAttention(api.pool)).get('two_sources') ?? 0;
    for (const batches of [[both], both.map((each) => [each])]) {
      const { report, reasons, giveUp } = await setup();
      const before = await counted();
      await giveUp('STATUS_REQUEST', 2);
      for (const batch of batches) await report(...batch);
      expect(await counted()).toBe(before + count);
      await report(fill('10'));
      expect(await reasons()).toEqual(count === 0 ? [] : [REASONS.two_sources]);
    }
  });
});

describe('a report that an adapter has set aside', () => {
  function aMessage(raw: string, order?: OrderKey, change = {}) {
    const report = setAsideReportOf({
      source: 'REST',
      fault: 'price is a number',
      raw,
      executionId: 7,
      order,
    });
    const value = Buffer.from(JSON.stringify({ ...report, ...change }));
    const message = { key: Buffer.from(setAsideKey(report)), value, offset: '1' } as KafkaMessage;
    const parsed = parseExecution(message) as MalformedExecution;
    return quarantineRowOf({ topic: 'executions', partition: 0, message, parsed });
  }

  test('reaches its order once, and stays until each one is decided', async () => {
    const { key, report, reasons, events, discardOldest } = await setup();
    const messages = ['{"price":1.1}', '{"price":1.1}', '\0\ud800'.repeat(50_000)].map((raw) =>
      aMessage(raw, key),
    );
    const detail = 'the venue adapter set it aside: price is a number';
    expect(await quarantineMalformed(api.pool, messages)).toMatchObject([{ detail }, { detail }]);
    await report(['CANCELLED']);
    expect(await events()).toEqual(['ACCEPTED', 'REPORT_SET_ASIDE', 'REPORT_SET_ASIDE', 'CANCELLED']);
    await discardOldest();
    expect(await reasons()).toEqual([REASONS.set_aside]);
    await discardOldest();
    expect(await quarantineMalformed(api.pool, messages)).toEqual([]);
    expect(await reasons()).toEqual([]);
  });

  test('is quarantined even if it has no order or is malformed itself', async () => {
    const { key, reasons } = await setup();
    const added = await quarantineMalformed(api.pool, [
      aMessage('a'),
      aMessage('b', { ...key, clientOrderId: 'unknown' }),
      aMessage('c', key, { clientOrderId: '\0' }),
      aMessage('d', key, { executionId: '\0', fault: '' }),
    ]);
    expect(added).toHaveLength(4);
    expect(added[3]!.detail).toContain('fault must be 1 to 1000 characters');
    expect(await reasons()).toEqual([REASONS.set_aside]);
  });
});

test('a fill that is dated far in the future is booked, and needs attention', async () => {
  const { report, read } = await setup();
  const inDays = (days: number) => new Date(Date.now() + days * 86_400_000).toISOString();
  await report(['FILL', { quantity: '1', executedAt: inDays(6) }]);
  expect(await read()).toMatchObject({ attention: null });
  await report(['FILL', { quantity: '1', executedAt: inDays(8) }]);
  expect(await read()).toMatchObject({ cumulativeQuantity: '2', attention: REASONS.misdated });
});

describe('an operator who ends an order', () => {
  const AHEAD = { executedAt: '2999-01-01T00:00:00Z' };

  test('does so once, with an entry in the log, even if the clock of the venue is ahead', async () => {
    const { report, giveUp, path } = await setup();
    await report(fill('4'), ['STATUS', AHEAD]);
    await giveUp('STATUS_REQUEST', 2);
    expect((await ops.get(`/v1/operator/${path}`)).json).toMatchObject({ unresolved: true });
    const first = await post(`${path}/end`);
    expect(first.json).toMatchObject({ status: 'CANCELLED', cumulativeQuantity: '4', attention: null });
    expect((await post(`${path}/end`)).body).toBe(first.body);
    expect((await ops.get(`/v1/operator/${path}`)).json).toMatchObject({
      unresolved: false,
      actions: [{ action: 'end order', reason: 'agreed by phone' }],
    });
  });

  test('is told to try again while the books wait for a recovery', async () => {
    const { giveUp, path } = await setup();
    await giveUp('NEW_ORDER');
    await beginRecovery(api.pool);
    const early = await post(`${path}/end`);
    await api.pool.query('update event_publication set recovery_from = null');
    expect(early.json).toMatchObject({ status: 503, code: 'ORDERS_MISSING' });
    expect((await post(`${path}/end`)).json).toMatchObject({ status: 'CANCELLED' });
  });

  test.each<[string, Report[]]>([
    ['PENDING_NEW', []],
    ['NEW', [['NEW']]],
    ['CANCELLED', [['CANCELLED']]],
  ])('is refused if it is simply %s', async (status, reports) => {
    const { report, read, path } = await setup();
    await report(...reports);
    expect((await post(`${path}/end`)).json).toMatchObject({ code: 'DECISION_IMPOSSIBLE' });
    expect(await read()).toMatchObject({ status });
  });

  test.each<[Report, object]>([
    [fill('3'), { cumulativeQuantity: '3', attention: 'FILL F arrived when the order was CANCELLED' }],
    [['NEW', { executionId: 'N' }], { attention: 'NEW N arrived when the order was CANCELLED' }],
    [['STATUS', AHEAD], { status: 'NEW', attention: REASONS.reopened }],
  ])('is told if the venue reports %j after all', async (late, expected) => {
    const { report, read, giveUp, path } = await setup();
    await giveUp('NEW_ORDER');
    await post(`${path}/end`);
    await report(late);
    expect(await read()).toMatchObject(expected);
  });
});
