import { createHash } from 'node:crypto';
import type { z } from 'zod';
import { Tekil } from '../../src/client/tekil';
import { storeReceipt } from '../../src/db/receipts';
import { findRule } from '../../src/db/trading/trading-rules';
import { keysInHeader, withoutUnsetFlags } from '../../src/domain/retries';
import { SUBJECTS } from '../../src/http/api';
import type { Operation } from '../../src/http/operation';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { aDeposit } from '../money/transfers';

const RULES = '/v1/operator/trading-rules';
const TRANSFERS = '/v1/operator/transfers';
const reason = 'a test';
const CHANGES = SUBJECTS.flatMap((each) => Object.values<Operation<never>>(each)).filter(
  ({ method }) => method !== 'get',
);

let api: HttpApi;
let operator: HttpClient;
let trader: HttpClient;
beforeAll(async () => {
  // Nobody publishes the decisions, so their answers stay pending.
  api = await startHttpApi({ answerDeadlineMs: 50 });
  operator = await api.client('ann', 'operator', { mayMoveMoney: true });
  trader = await api.client('acme');
});
afterAll(() => api.stop());

/** An order gets its answer, which can take long on a busy machine. */
const waitForOrders = () => jest.replaceProperty(api.deps, 'answerDeadlineMs', 25_000);
afterEach(() => {
  jest.restoreAllMocks();
});

const call = (method: string, path: string, key: string | string[], body: unknown, client = operator) =>
  client.call(method, path, {
    headers: { 'content-type': 'application/json', 'idempotency-key': key },
    body: JSON.stringify(body),
  });
const anAccount = async () => (await api.client()).accountId;
const ruleOf = async (accountId: string) => (await findRule(api.pool, { accountId }))!;

/** Sends the operation's example, and returns the code and the fields of its refusal. */
async function tryExample({ method, path, body }: Operation<never>, key: string | string[], change = {}) {
  const client = path.startsWith('/v1/operator/') ? operator : trader;
  const content = { ...(body?.example as object), ...change };
  const url = path
    .replace('{day}', '2026-03-13')
    .replace('{venue}', 'another')
    .replaceAll(/\{\w+\}/g, '1');
  const { json } = await call(method.toUpperCase(), url, key, content, client);
  const fields =
    json['fields'] ?? (json['errors'] as { field: string }[] | undefined)?.map(({ field }) => field);
  return { code: json['code'], fields };
}

describe('every changing operation', () => {
  const named = (operations: Operation<never>[]) => operations.map((each) => [each.route, each] as const);
  const keyed = CHANGES.filter(({ retry }) => retry === 'key');
  const withId = CHANGES.filter(({ retry, idMember }) => retry === 'id' || idMember !== undefined);

  test.each(named(keyed))('needs one key, unless it only restricts: %s', async (route, operation) => {
    const restricts = /cancel-all|venues/.test(route);
    for (const key of ['', ['k', 'l']]) {
      const { fields } = await tryExample(operation, key);
      expect(JSON.stringify(fields) === '["Idempotency-Key"]').toBe(!restricts);
    }
  });

  test.each(named(withId))('refuses a key with a second id: %s', async (_, operation) => {
    const { idMember = 'clientOrderId' } = operation;
    const withIdOf = (id: number) =>
      tryExample(
        operation,
        '7',
        operation.idMember && { [idMember]: idMember === 'number' ? id : String(id) },
      );
    const refusal =
      idMember === 'clientOrderId'
        ? { code: 'IDEMPOTENCY_KEY_MISMATCH', fields: undefined }
        : { code: 'IDEMPOTENCY_KEY_REUSED', fields: [idMember] };
    const first = await withIdOf(7);
    expect(await withIdOf(8)).toEqual(refusal);
    if (operation.idMember === undefined) return;
    expect(first).not.toEqual(refusal);
    expect(await withIdOf(7)).not.toEqual(refusal);
    const hasAccount = 'accountId' in (operation.body!.example as object);
    if (!hasAccount || ['accountId', 'clientOrderId'].includes(idMember)) return;
    expect(await tryExample(operation, '7', { [idMember]: '7', accountId: 'another' })).toEqual(refusal);
  });

  test('with a key takes `false` for absent, except where that turns something off', () => {
    const switches = keyed.flatMap(({ body }) =>
      Object.entries<z.ZodType>((body!.schema as z.ZodObject).shape)
        .filter(([, field]) => field.safeParse(false).success)
        .map(([name]) => [name, false] as const),
    );
    expect(withoutUnsetFlags(Object.fromEntries(switches))).toEqual({ closeOut: false, stopOrders: false });
  });

  test('that stores no key changes nothing, or has its subject in its path, for which a key counts', () => {
    const others = CHANGES.filter((each) => !keyed.includes(each) && !withId.includes(each));
    const unnamed = others.filter(({ path }) => !/\}\/\w+$|\/(dry-run|preview)$/.test(path));
    expect(unnamed.map(({ route }) => route)).toEqual([]);
  });
});

test.each(['an operator', 'a backend'])(
  'ten payments of %s with one key and new ids book one, also at the same time',
  async (sender) => {
    const accountId = sender.replace(' ', '-');
    await call('POST', '/v1/operator/plans', accountId, { plan: 'retail', funds: 'cash', reason });
    await call('POST', '/v1/operator/accounts', '', { accountId, plan: 'retail', reason });
    const client =
      sender === 'a backend' ? await api.client('app', 'read', { backend: ['payments'] }) : operator;
    const pay = (key: string, number: number) =>
      call('POST', TRANSFERS, key, aDeposit({ accountId, transferId: `t${number}` }), client);
    const booked = async () =>
      (await api.pool.query('select from transfers where account_id = $1', [accountId])).rowCount;
    const answers = await Promise.all(Array.from({ length: 10 }, (_, number) => pay('k', number)));
    const first = answers.findIndex(({ status }) => status === 202);
    const refusals = answers.filter(({ json }) => String(json['detail']).includes(`transferId "t${first}"`));
    expect([refusals.length, await booked()]).toEqual([9, 1]);
    expect([(await pay('l', first)).status, await booked()]).toEqual([202, 1]);
    expect([(await pay('m', 10)).status, await booked()]).toEqual([202, 2]);
  },
);

describe('a change without a key', () => {
  const set = async (accountId: string, change: object) =>
    (await call('PATCH', RULES, '', { accountId, ...change, reason })).status;

  test('restricts trading, but lifts no halt and sets no limit', async () => {
    const accountId = await anAccount();
    expect(await set(accountId, { state: 'REDUCE_ONLY', maxPosition: '5' })).toBe(400);
    expect(await set(accountId, { state: 'REDUCE_ONLY' })).toBe(200);
    expect(await set(accountId, { state: 'HALTED' })).toBe(200);
    expect(await set(accountId, { state: 'ACTIVE' })).toBe(400);
    expect(await set(accountId, { state: 'REDUCE_ONLY' })).toBe(400);
    expect((await ruleOf(accountId)).state).toBe('HALTED');
  });

  test("lifts no venue's halt", async () => {
    const statuses = [];
    for (const state of ['REDUCE_ONLY', 'HALTED', 'REDUCE_ONLY', 'ACTIVE'])
      statuses.push((await call('PATCH', '/v1/operator/venues/main', '', { state, reason })).status);
    await call('PATCH', '/v1/operator/venues/main', 'reopened', { state: 'ACTIVE', reason });
    expect(statuses).toEqual([200, 200, 400, 400]);
  });
});

describe('a retry is recognised', () => {
  test.each<[string, string | string[], object]>([
    ['a doubled header', ['k', 'k'], {}],
    ['a doubled header in one line', 'k, k', {}],
    ['a key in quotes', '"k"', {}],
    ['another spelling of a number', 'k', { maxPosition: '5.0' }],
    ['a flag that is not set', 'k', { allowCloseOut: false, exception: false }],
  ])('in spite of %s', async (_, key, spelling) => {
    const accountId = await anAccount();
    const sender = await api.client(undefined, 'operator', { mayMoveMoney: true });
    const change = { accountId, maxPosition: '5', reason };
    await call('PATCH', RULES, key, { ...change, ...spelling }, sender);
    await call('PATCH', RULES, 'correction', { ...change, maxPosition: '500' }, sender);
    const { headers } = await call('PATCH', RULES, 'k', change, sender);
    expect([headers['idempotency-replayed'], (await ruleOf(accountId)).maxPosition]).toEqual(['true', '500']);
  });

  test('only if no `false` turns something off', async () => {
    const change = { accountId: await anAccount(), maxPosition: '5', reason };
    await call('PATCH', RULES, 'off', change);
    expect((await call('PATCH', RULES, 'off', { ...change, closeOut: false })).status).toBe(422);
  });

  test('by a receipt that has only the text of its key and content', async () => {
    const accountId = await anAccount();
    const change = { accountId, allowCloseOut: false, maxPosition: '5.0', reason };
    const hashOf = (value: unknown) => createHash('sha256').update(JSON.stringify(value)).digest('hex');
    const target = `PATCH ${RULES}`;
    const id = hashOf(['ann', target, '"old"']).replace(
      /^(.{8})(.{4})(.{3})(.{3})(.{12}).*/,
      '$1-$2-4$3-8$4-$5',
    );
    const { json: rule } = await call('PATCH', RULES, accountId, { ...change, maxPosition: '500' });
    const head = { id, target, by: 'ann', contentHash: hashOf([{}, change]) };
    await storeReceipt(api.pool, head, { rule, change, notes: [] });
    const { headers } = await call('PATCH', RULES, '"old"', change);
    expect([headers['idempotency-replayed'], (await ruleOf(accountId)).maxPosition]).toEqual(['true', '500']);
  });

  test.each([
    ['k', '"k"'],
    ['k', ['k', 'k']],
    ['"k"', '"k"'],
    ['k,k', 'k,k'],
  ])('for the order %s with the header %j', async (clientOrderId, key) => {
    waitForOrders();
    const answer = await call('POST', '/v1/orders', key, anOrder({ clientOrderId }), await api.client());
    expect(answer.status).toBe(201);
  });
});

test.each([
  ['a,b', ['a,b']],
  ['a,b, a,b', ['a,b']],
  ['k, "k"', ['k']],
  ['"a", "b"', ['a', 'b']],
  ['"a\\"b"', ['a"b']],
  ['""', []],
])('the header %s has the keys %j', (line, keys) => {
  expect(keysInHeader([line])).toEqual(keys);
});

test('the client trades once under one idempotencyKey', async () => {
  waitForOrders();
  const { key, accountId } = await api.client();
  const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: key });
  const order = {
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '10',
    type: 'market',
    timeInForce: 'gtc',
  } as const;
  const options = { idempotencyKey: 'tap-1' };
  const mismatch = { refusal: { code: 'IDEMPOTENCY_KEY_MISMATCH' } };
  expect(await tekil.submit(order, options)).toMatchObject({ order: { clientOrderId: 'tap-1' } });
  expect(await tekil.submit(order, options)).toMatchObject({ replayed: true });
  expect(await tekil.submit({ ...order, clientOrderId: 'another' }, options)).toMatchObject(mismatch);
  expect(await tekil.submitAll([order], options)).toMatchObject([mismatch]);
  expect((await api.pool.query('select from orders where account_id = $1', [accountId])).rowCount).toBe(1);
  expect(await tekil.cancelAll({}, options)).toMatchObject({ progress: { cancelId: 'tap-1' } });
  expect(await tekil.cancelAll({ cancelId: 'another' }, options)).toMatchObject({
    refusal: { code: 'IDEMPOTENCY_KEY_REUSED' },
  });
});
