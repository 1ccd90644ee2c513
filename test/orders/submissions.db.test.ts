import { randomUUID } from 'node:crypto';
import type { PlaceCommand } from '../../src/contracts/submissions';
import { limitAccount } from '../../src/db/operators/api-keys';
import { listEnded } from '../../src/db/order-groups/ends';
import { OrderQueue } from '../../src/http/orders/order-queue';
import { createSubmissions } from '../../src/http/orders/submissions';
import { RequestLimits } from '../../src/http/request-limits';
import { MAX_SUBMISSION_REQUESTS } from '../../src/temporal/interfaces';
import { GENEROUS_LIMITS, startHttpApi, type HttpApi } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const CONCURRENT_REQUESTS = MAX_SUBMISSION_REQUESTS + 1;
const CALLER = { workflowId: 'caller', runId: 'run' };
const TERMS = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'gtc' };
const GROUP = { symbol: 'EURUSD', side: 'buy', quantity: '10', twap: { slices: 2, intervalSeconds: 60 } };
const EXPIRED = { outcome: 'answered', result: { status: 409, body: { code: 'EXPIRED' } } };
const LIMITED = { outcome: 'postponed', reason: 'Too many requests (RATE_LIMITED)' };

let api: HttpApi;
beforeAll(async () => {
  const requestLimits = new RequestLimits({
    ...GENEROUS_LIMITS,
    accountConcurrentRequests: CONCURRENT_REQUESTS,
  });
  const orderQueue = new OrderQueue({ maxOrders: 100, acceptWindowMs: 60_000, maxWaitMs: 60_000 });
  api = await startHttpApi({
    requestLimits,
    orderQueue,
    answerDeadlineMs: 60_000,
    requestDeadlineMs: 70_000,
  });
});
afterAll(() => api.stop());

const ago = (ms: number): string => new Date(Date.now() - ms).toISOString();

function setup() {
  const [accountId, neighbour] = [`a-${randomUUID()}`, `b-${randomUUID()}`];
  const submissions = createSubmissions(api.deps, [accountId, neighbour]);
  const send = (kind: PlaceCommand['kind'], input: object, change: Partial<PlaceCommand>) =>
    submissions.place({
      ...{ kind, input: { accountId, ...input }, caller: CALLER, startedAt: ago(10_000) },
      ...{ mayBePlaced: false, isCancelled: false, ...change },
    });
  const place = (input = {}, change: Partial<PlaceCommand> = {}) =>
    waitFor('an attempt that the machine has not delayed', async () => {
      const placed = await attempt(input, change);
      return placed.outcome !== 'postponed' && placed;
    });
  const attempt = (input = {}, change: Partial<PlaceCommand> = {}) =>
    send('order', { clientOrderId: 'one', ...TERMS, ...input }, change);
  const placeGroup = (input = {}, change: Partial<PlaceCommand> = {}) =>
    send('group', { groupId: 'g', ...GROUP, ...input }, change);
  return { accountId, neighbour, submissions, place, attempt, placeGroup };
}

describe.each(['place', 'placeGroup'] as const)('a submission (%s)', (way) => {
  test.each([
    ['after notAfter', { notAfter: ago(1_000) }, {}],
    ['five minutes after its start', {}, { startedAt: ago(301_000) }],
    ['once it is cancelled', { notAfter: '2100-01-01T00:00:00Z' }, { isCancelled: true }],
    ['if its account was removed from the list meanwhile', { accountId: `c-${way}` }, { mayBePlaced: true }],
  ])('is refused for good %s', async (_, input: { accountId?: string; notAfter?: string }, change) => {
    const place = setup()[way];
    expect(await place(input, change)).toMatchObject(EXPIRED);
    const { notAfter, ...same } = input;
    expect(await place(same, { mayBePlaced: true })).toMatchObject(EXPIRED);
  });

  test('that was accepted keeps its answer if it is late and cancelled', async () => {
    const place = setup()[way];
    const accepted = { outcome: 'answered', result: { status: 201 }, awaited: {} };
    expect(await place({ waitUntil: 'ended' })).toMatchObject(accepted);
    expect(await place({ waitUntil: 'ended', notAfter: ago(1_000) }, { isCancelled: true })).toMatchObject(
      accepted,
    );
  });

  test('with other content does not await the first one, and so cannot cancel it', async () => {
    const place = setup()[way];
    await place();
    const reused = await place({ quantity: '12', waitUntil: 'ended' });
    expect(reused).toMatchObject({ result: { status: 422, body: { fields: ['quantity'] } } });
    expect(reused).not.toHaveProperty('awaited');
  });

  test.each([
    [{ waitUntil: 'filled' }, 'waitUntil must be "answered" or "ended"'],
    [{ notAfter: 'tomorrow' }, 'notAfter must be an RFC 3339 timestamp'],
    [{ accountId: undefined }, 'accountId must be 1 to 64 letters'],
    [{ venue: 'b' }, 'venue must be left out'],
    [{ notafter: 'x' }, 'notafter is not a known field'],
    [{ symbol: 'x'.repeat(5_000) }, 'the input is larger than the limit of 4096 bytes'],
  ])('is invalid, and says why (%#)', async (input, detail) => {
    const problem = { detail: expect.stringContaining(detail) as string };
    expect(await setup()[way](input)).toMatchObject({ outcome: 'invalid', problem });
  });
});

test('a database that has lost orders postpones a submission, even a late one', async () => {
  const submissions = createSubmissions({ ...api.deps, books: { state: 'incomplete' } }, ['lost']);
  const awaited = { accountId: 'lost', clientOrderId: 'one' };
  const command = { caller: CALLER, isCancelled: true };
  const missing = { outcome: 'postponed', reason: expect.stringContaining('ORDERS_MISSING') as string };
  const input = { ...awaited, ...TERMS };
  expect(
    await submissions.place({ ...command, kind: 'order', input, startedAt: ago(600_000), mayBePlaced: true }),
  ).toEqual(missing);
  expect(await submissions.follow({ ...command, awaited })).toEqual(missing);
});

test("submissions obey the account's own rate", async () => {
  const { accountId, attempt } = setup();
  await limitAccount(api.pool, accountId, 1, { by: 'test', reason: 'test' });
  const placed = await Promise.all(['1', '2', '3', '4'].map((clientOrderId) => attempt({ clientOrderId })));
  expect(placed).toContainEqual(LIMITED);
});

test('a flood of submissions shares the limits of HTTP, and leaves room for cancels and other accounts', async () => {
  const { accountId, neighbour, submissions, place, attempt } = setup();
  const http = await api.client(accountId);
  await place();
  await waitFor('the first order', () => api.workflows.answers.waiting === 0);
  const { onStart } = api.workflows;
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  let held = 0;
  api.workflows.onStart = async (command) => {
    if (command.request.accountId === accountId) {
      held += 1;
      await released;
    }
    return onStart(command);
  };
  const flood = Array.from({ length: MAX_SUBMISSION_REQUESTS }, (_, index) =>
    attempt({ clientOrderId: `flood-${index}` }),
  );
  await waitFor('the flood', () => held === MAX_SUBMISSION_REQUESTS);
  expect(await attempt({ clientOrderId: 'more' })).toEqual(LIMITED);
  const last = http.submit({ clientOrderId: 'by-http', ...TERMS });
  await waitFor('the last request that the account may have', () => held === CONCURRENT_REQUESTS);
  const holder = { keyId: 'other', accountId, requestsPerSecond: null };
  await expect(api.deps.requestLimits.beginAtOnce(holder, 'other')).rejects.toMatchObject({
    code: 'RATE_LIMITED',
  });

  expect(await place({ accountId: neighbour })).toMatchObject({ result: { status: 201 } });
  await submissions.follow({
    awaited: { accountId, clientOrderId: 'one' },
    caller: CALLER,
    isCancelled: true,
  });
  expect(api.workflows.cancels).toMatchObject([{ key: { accountId, clientOrderId: 'one' } }]);
  // No activity waits for an order that takes long.
  for (const placed of await Promise.all(flood)) expect(placed).toMatchObject({ outcome: 'postponed' });
  release();
  expect((await last).status).toBe(201);
  await waitFor('the flood to be answered', () => api.workflows.answers.waiting === 0);
  api.workflows.onStart = onStart;
});

test('only orders and groups that have ended wake their workflows', async () => {
  const { accountId, place, placeGroup } = setup();
  const late = { notAfter: ago(1_000) };
  await Promise.all([
    place(),
    place({ clientOrderId: 'ended', ...late }),
    placeGroup(),
    placeGroup({ groupId: 'ended', ...late }),
  ]);
  const keys = [
    { clientOrderId: 'one' },
    { clientOrderId: 'ended' },
    { clientOrderId: 'unknown' },
    { groupId: 'g' },
    { groupId: 'ended' },
  ];
  const named = new Map(keys.map((key, index) => [String(index), { accountId, ...key }]));
  expect((await listEnded(api.deps.pool, named)).toSorted()).toEqual(['1', '4']);
});
