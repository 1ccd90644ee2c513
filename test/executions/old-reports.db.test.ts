import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { listKnownOrdersWithParked } from '../../src/db/executions/parked-executions';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { storeOrder } from '../../src/db/orders/accept-order';
import { markOrderSeen } from '../../src/db/orders/attention';
import {
  findMassCancelProgress,
  storeOperatorsCancel,
  sweepMassCancel,
} from '../../src/db/orders/mass-cancels';
import { countOpenOrders } from '../../src/db/orders/open-orders';
import { findOrder } from '../../src/db/orders/orders';
import { REASONS } from '../../src/domain/attention';
import { hashExecution } from '../../src/domain/content-hash';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import type { OrderStatus } from '../../src/domain/order';
import { api, BRACKET, setup as setupGroup } from '../order-groups/played-venues';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { anExecutionOf, anOrderCommand, applyTo, keyOf, verdictsOf } from '../support/orders';
import { claimCancels, claimPlans, forgetSettledCancels, markCancelsPublished } from '../support/outbox';
import { permutations } from '../support/permutations';
import { secondText } from '../support/report-time';

type Report = [ExecutionType, Partial<Execution>?];

const HOUR_MS = 3_600_000;
const { old_report: OLD, may_be_live: MAY_BE_LIVE } = REASONS;
const ago = (minutes: number) => ({ executedAt: secondText(Date.now() - minutes * 60_000) });
const LAST_WEEK = ago(5 * 24 * 60);
const old = (type: ExecutionType, change: Partial<Execution> = {}): Report => [
  type,
  { ...LAST_WEEK, ...change },
];
const OLD_FILL = old('FILL', { quantity: '10' });
const LIVE: Report = ['STATUS'];

/** Publishes the account's cancels, and returns their attempts. */
async function publishCancels(
  accountId: string,
  answerTimeoutMs = HOUR_MS,
  sendableMs = 0,
): Promise<number[]> {
  await forgetSettledCancels(api.pool);
  const cancels = await claimCancels(api.pool, { sendableMs, timeoutMs: HOUR_MS });
  await markCancelsPublished(api.pool, cancels, answerTimeoutMs);
  return cancels.filter(({ order }) => order.accountId === accountId).map(({ attempt }) => attempt);
}

async function postAsOperator(path: string, body = {}): Promise<number> {
  const operator = await api.client('ops', 'operator', { mayMoveMoney: true });
  const { status } = await operator.call('POST', `/v1/operator/${path}`, {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ reason: 'a test', ...body }),
  });
  return status;
}

/** An order to buy 10, with these first reports. */
async function setup(...first: Report[]) {
  const { pool } = api;
  const command = anOrderCommand({ symbol: 'ACME', type: 'limit', limitPrice: '100' });
  const key = keyOf(command);
  const report = (...reports: Report[]) =>
    bookExecutions(pool, {
      ...key,
      executions: reports.map(([type, change]) =>
        anExecutionOf(command, type, { ...(type === 'FILL' && { price: '100' }), ...change }),
      ),
    });
  await storeOrder(pool, command, {});
  await report(...first);
  return {
    command,
    key,
    report,
    /** The status, and the reasons that concern old reports. */
    state: async () => [
      (await findOrder(pool, key))!.status,
      ...(await findAttention(pool, key)).filter((reason) => reason === OLD || reason === MAY_BE_LIVE),
    ],
    commands: async () =>
      (await claimPlans(pool, HOUR_MS))
        .filter(({ order }) => order.accountId === key.accountId)
        .map((each) => each.command),
    cancel: async () => {
      const client = await api.client(key.accountId);
      return (await client.call('POST', `/v1/orders/${key.clientOrderId}/cancel`)).status;
    },
  };
}

describe('an old report that was parked', () => {
  test.each<Report>([OLD_FILL, old('CANCELLED'), old('NEW')])(
    'stays parked beside a new order with its id, and so does its copy: %s',
    async (type, change) => {
      const { pool } = api;
      const command = anOrderCommand({ symbol: 'ACME' });
      const key = keyOf(command);
      const [stale, early] = [anExecutionOf(command, type, change), anExecutionOf(command, 'FILL')];
      await bookExecutions(pool, { ...key, executions: [stale, early] });
      await storeOrder(pool, command, {});
      await bookExecutions(pool, { ...key, executions: [], includeParked: true });
      expect(await verdictsOf(bookExecutions(pool, { ...key, executions: [stale] }))).toEqual(['duplicate']);
      expect((await findAlreadyHandled(pool, [hashExecution(stale)])).size).toBe(1);
      expect(await listKnownOrdersWithParked(pool)).not.toContainEqual(key);
      expect(await findOrder(pool, key)).toMatchObject({
        status: 'PARTIALLY_FILLED',
        cumulativeQuantity: '1',
        attention: null,
      });
      const parked = await listSetAside(pool, { ...key, decided: false, limit: 10 });
      expect(parked).toMatchObject([{ executionId: stale.executionId }]);

      expect(await postAsOperator(`executions/${parked[0]!.id}/adopt`)).toBe(200);
      expect(await listSetAside(pool, { ...key, decided: false, limit: 10 })).toEqual([]);
      const { rowCount } = await pool.query('select from processed_events where event_id = $1', [
        stale.executionId,
      ]);
      expect(rowCount).toBe(1);
    },
  );
});

describe('an old report that follows its order', () => {
  const OPEN = [OLD];
  const ENDED = [MAY_BE_LIVE, OLD];
  test.each<[string, Report, OrderStatus, string[], OrderStatus]>([
    ['a cancel', old('CANCELLED'), 'CANCELLED', ENDED, 'NEW'],
    ['an expiry', old('EXPIRED'), 'EXPIRED', ENDED, 'NEW'],
    ['a rejection', old('REJECTED'), 'REJECTED', ENDED, 'NEW'],
    ['the status CANCELLED', old('STATUS', { orderStatus: 'CANCELLED' }), 'CANCELLED', ENDED, 'NEW'],
    ['the status REJECTED', old('STATUS', { orderStatus: 'REJECTED' }), 'REJECTED', ENDED, 'NEW'],
    ['a complete fill', OLD_FILL, 'FILLED', ENDED, 'FILLED'],
    ['a partial fill', old('FILL'), 'PARTIALLY_FILLED', OPEN, 'PARTIALLY_FILLED'],
    ['an acknowledgement', old('NEW'), 'NEW', OPEN, 'NEW'],
    ['a replacement', old('REPLACED'), 'NEW', OPEN, 'NEW'],
    ['a bust', old('BUST', { refExecutionId: 'F' }), 'NEW', OPEN, 'NEW'],
    ['a correction', old('CORRECT', { refExecutionId: 'F', quantity: '1', price: '1' }), 'NEW', OPEN, 'NEW'],
    ['a refused cancel', old('CANCEL_REJECTED'), 'PENDING_NEW', OPEN, 'NEW'],
    ['a refused replacement', old('REPLACE_REJECTED'), 'PENDING_NEW', OPEN, 'NEW'],
  ])('is booked with attention and one status request: %s', async (_, first, status, reasons, ifLive) => {
    const { report, state, commands } = await setup(first);
    expect(await state()).toEqual([status, ...reasons]);
    await report(['NEW'], LIVE);
    expect(await state()).toEqual([ifLive, ...(ifLive === 'FILLED' ? ENDED : OPEN)]);
    expect(await commands()).toEqual(['STATUS_REQUEST']);
  });
});

test.each<[string, Report[], string[]]>([
  ['works it after an old cancel', [old('CANCELLED'), ['NEW'], LIVE], ['NEW', OLD]],
  ['never got it', [old('NEW'), ['STATUS', { orderStatus: 'EXPIRED' }]], ['EXPIRED', OLD]],
  ['rejects it, too', [old('REJECTED'), ['REJECTED']], ['REJECTED', OLD]],
  ['rejects a duplicate of it', [OLD_FILL, ['NEW'], ['REJECTED']], ['FILLED', MAY_BE_LIVE, OLD]],
  [
    'fills what an old fill has left',
    [old('FILL'), ['FILL', { quantity: '9' }], LIVE],
    ['FILLED', MAY_BE_LIVE, OLD],
  ],
  ['cancels it after an old fill', [OLD_FILL, LIVE, ['CANCELLED']], ['CANCELLED', OLD]],
  ['calls it filled', [OLD_FILL, ['STATUS', { orderStatus: 'FILLED' }]], ['FILLED', OLD]],
])('the order of arrival does not matter if the venue %s', async (_, reports, expected) => {
  for (const sequence of permutations(reports)) {
    const { report, state } = await setup();
    for (const each of sequence) await report(each);
    expect(await state()).toEqual(expected);
  }
});

test('an answer that is old, too, causes no further status request', async () => {
  const { report, commands } = await setup(OLD_FILL);
  await report(old('STATUS', { orderStatus: 'FILLED' }));
  expect(await commands()).toEqual(['STATUS_REQUEST']);
});

test('a venue that enters the order after the status request is asked once more', async () => {
  const { report, commands } = await setup(old('NEW'), old('CANCELLED'));
  expect(await commands()).toEqual(['STATUS_REQUEST']);
  await report(['NEW']);
  expect(await commands()).toEqual(['STATUS_REQUEST']);
  await report(['NEW']);
  expect(await commands()).toEqual([]);
});

test('an old acknowledgement is not booked together with those of other orders', async () => {
  const { command } = await setup();
  const acknowledgement = hashExecution(anExecutionOf(command, 'NEW', LAST_WEEK));
  expect((await applyAcknowledgements(api.pool, [acknowledgement])).size).toBe(0);
});

test('a clock that is four minutes behind and an adopted trade raise no doubt', async () => {
  const { command, key, report, state, commands } = await setup();
  await report(['NEW', ago(4)], old('FILL', { fromStatement: true }));
  const stray = { ...command, request: { ...command.request, clientOrderId: 'cut' } };
  await applyTo(api.pool, stray, anExecutionOf(stray, 'FILL', LAST_WEEK));
  const [parked] = await listSetAside(api.pool, { ...keyOf(stray), decided: false, limit: 1 });
  expect(await postAsOperator(`executions/${parked!.id}/adopt`, { order: key })).toBe(200);
  expect([await state(), await commands()]).toEqual([['PARTIALLY_FILLED'], []]);
});

describe('the cancel of an ended order that may be live', () => {
  test.each<Report>([OLD_FILL, old('CANCELLED'), old('EXPIRED'), old('REJECTED')])(
    'is sent after an old %s',
    async (...first) => {
      const { key, report, cancel } = await setup(first);
      expect(await cancel()).toBe(202);
      expect(await publishCancels(key.accountId)).toEqual([1]);
      await report(['CANCELLED']);
      expect(await cancel()).toBe(200);
      expect(await publishCancels(key.accountId)).toEqual([]);
    },
  );

  test('does not overtake the order, and outlasts its opening', async () => {
    const { key, report, cancel } = await setup(old('CANCELLED'));
    await cancel();
    expect(await publishCancels(key.accountId, HOUR_MS, HOUR_MS)).toEqual([]);
    await report(LIVE);
    expect(await publishCancels(key.accountId, HOUR_MS, HOUR_MS)).toEqual([1]);
  });

  test('is a new attempt only if the last one is overdue or refused', async () => {
    const { key, report, cancel } = await setup(OLD_FILL);
    await cancel();
    expect(await publishCancels(key.accountId, 0)).toEqual([1]);
    await cancel();
    expect(await publishCancels(key.accountId)).toEqual([2]);
    await cancel();
    expect(await publishCancels(key.accountId)).toEqual([]);
    await report(['CANCEL_REJECTED', { attempt: 2 }]);
    expect(await postAsOperator(`orders/${key.accountId}/${key.clientOrderId}/cancel`)).toBe(202);
    expect(await publishCancels(key.accountId)).toEqual([3]);
  });

  test('is refused once an operator has seen the reason', async () => {
    const { key, cancel } = await setup(OLD_FILL);
    await markOrderSeen(api.pool, key, MAY_BE_LIVE, TESTER);
    expect(await cancel()).toBe(409);
  });

  test.each([
    ['is confirmed', true, { confirmed: 1, stillOpen: 0 }],
    ['is overdue', false, { confirmed: 0, stillOpen: 1 }],
  ])('is part of a cancel-all, which ends when it %s', async (_, isAnswered, expected) => {
    const { key, report } = await setup(old('CANCELLED'));
    const scope = { accountId: key.accountId };
    expect(await countOpenOrders(api.pool, scope)).toMatchObject({ openOrders: 1 });
    const request = await storeOperatorsCancel(api.pool, scope, { keyId: 'k', requestId: 'r' });
    const sweep = async () => {
      await sweepMassCancel(api.pool, request);
      return findMassCancelProgress(api.pool, request.id);
    };
    await sweep();
    expect(await sweep()).not.toHaveProperty('endedAt');
    expect(await publishCancels(key.accountId, isAnswered ? HOUR_MS : 0)).toEqual([1]);
    if (isAnswered) await report(['CANCELLED']);
    expect(await sweep()).toMatchObject({
      ...expected,
      requested: 1,
      endedAt: expect.any(String) as unknown,
    });
  });
});

describe('a bracket', () => {
  const ENDS = [old('CANCELLED', { cumulativeQuantity: '0' }), old('REJECTED')];

  test.each<Report>(ENDS)('protects the fill of an entry that an old %s had ended', async (...first) => {
    const { submit, report, settle, read } = await setupGroup();
    await submit(BRACKET);
    await report('g:entry:1', ...first);
    await settle();
    expect(await read()).toMatchObject({ attention: MAY_BE_LIVE });
    await report('g:entry:1', 'STATUS', { attempt: 1, orderStatus: 'LIVE' });
    await settle();
    await report('g:entry:1', 'FILL');
    expect(await settle()).toEqual(['g:sl:1 100', 'g:tp:1 100']);
  });

  test.each<Report>([...ENDS, old('FILL')])(
    'that is cancelled cancels an entry with an old %s',
    async (...first) => {
      const { accountId, submit, report, settle, post } = await setupGroup();
      await submit(BRACKET);
      await report('g:entry:1', ...first);
      await settle();
      await post('/v1/order-groups/g/cancel');
      expect(await findOrder(api.pool, { accountId, clientOrderId: 'g:entry:1' })).toMatchObject({
        cancelAttempt: 1,
      });
    },
  );

  test('has one stop again when that which an old cancel had ended is live', async () => {
    const { open, report, settle } = await setupGroup();
    await open();
    await report('g:sl:1', ...ENDS[0]!);
    await settle();
    await report('g:sl:1', 'STATUS', { attempt: 1, orderStatus: 'LIVE' });
    expect(await settle()).toEqual([expect.stringMatching(/^g:sl:\d 100$/), 'g:tp:1 100']);
  });
});
