import { OutcomeUnknownError, Tekil } from '../../src/client/tekil';
import { Sender } from '../../src/console/actions/sender';
import { listApiKeys } from '../../src/db/operators/api-keys';
import { findRule } from '../../src/db/trading/trading-rules';
import { requirePrice } from '../../src/db/valuation/operator-prices';
import { listVenues } from '../../src/db/venues/venues';
import type { HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { openDesk, registerAll, type Desk } from './desk';

const RULES = '/v1/operator/trading-rules';
const KEYS = '/v1/operator/api-keys';
const reason = 'a test';

let desk: Desk;
let operator: HttpClient;
beforeAll(async () => {
  desk = await openDesk();
  operator = await desk.api.client('ann', 'operator', { mayMoveMoney: true });
  await desk.run('instruments import', {
    content: 'symbol,base,quote,lot,tick,minQty,maxQty\nEURUSD,EUR,USD,1,0.0001,1,900',
  });
});
afterAll(() => desk.stop());

const call = (method: string, path: string, key: string, body: object, client = operator) =>
  client.call(method, path, {
    headers: { 'content-type': 'application/json', 'idempotency-key': key },
    body: JSON.stringify(body),
  });
const connect = (headers = {}) =>
  new Tekil({ url: `http://127.0.0.1:${desk.api.port}`, apiKey: operator.key, headers });
const anAccount = async () => (await desk.api.client()).accountId;
const ruleOf = async (accountId: string) => (await findRule(desk.api.pool, { accountId }))!;

/** The first request arrives, and its answer is lost after `meanwhile`. */
async function losingAnswer<T>(work: () => Promise<T>, meanwhile?: () => Promise<unknown>): Promise<T> {
  const real = fetch;
  const lost = jest.spyOn(globalThis, 'fetch').mockImplementationOnce(async (url, request) => {
    await (await real(url, { ...request, signal: null })).text();
    await meanwhile?.();
    throw new Error('the connection was lost');
  });
  try {
    return await work();
  } finally {
    lost.mockRestore();
  }
}

describe('an idempotency key', () => {
  test('gets the first answer in any order of members, and refuses other content', async () => {
    const accountId = await anAccount();
    const first = await call('PATCH', RULES, accountId, { accountId, maxPosition: '5', reason });
    await call('PATCH', RULES, 'correction', { accountId, maxPosition: '6', reason });
    const retry = await call('PATCH', RULES, accountId, { reason, maxPosition: '5', accountId });
    expect(first.headers).not.toHaveProperty('idempotency-replayed');
    expect(retry).toMatchObject({ body: first.body, headers: { 'idempotency-replayed': 'true' } });
    const other = await call('PATCH', RULES, accountId, { accountId, maxPosition: '7', reason });
    expect(other.json).toMatchObject({ status: 422, code: 'IDEMPOTENCY_KEY_REUSED' });
    expect((await ruleOf(accountId)).maxPosition).toBe('6');
  });

  test('counts for one path and one account, whichever of its API keys sends it', async () => {
    const name = async (accountId: string, client?: HttpClient) =>
      (await call('PATCH', `/v1/operator/accounts/${accountId}`, 'k', { displayName: 'A', reason }, client))
        .headers['idempotency-replayed'];
    const accountId = await anAccount();
    await name(accountId);
    expect(await name(await anAccount())).toBeUndefined();
    expect(await name(accountId, await desk.api.client('bob', 'operator'))).toBeUndefined();
    expect(await name(accountId, await desk.api.client('ann', 'operator'))).toBe('true');
  });

  test('is not used up by a refusal, and gives no permission', async () => {
    const body = { accountId: 'late', scope: 'trade', plan: 'later', reason };
    expect((await call('POST', KEYS, 'k', body)).status).toBe(400);
    await desk.run('setPlan', { plan: 'later', funds: 'cash', reason });
    const { keyId } = (await call('POST', KEYS, 'k', body)).json;
    expect((await call('POST', KEYS, 'k', body)).json).toMatchObject({ code: 'ALREADY_DECIDED', keyId });
    expect((await call('POST', KEYS, 'k', body, await desk.api.client('ann', 'operator'))).status).toBe(403);
  });

  test("of a command stands for a file's content, not for its name", async () => {
    const load = (name: string, date: string) =>
      desk.run('holidays import', { name, content: `calendar,date\nNYSE,${date}`, idempotencyKey: 'k' });
    await load('a.csv', '2026-12-24');
    expect((await load('b.csv', '2026-12-24')).notes).toContain('not again now');
    expect((await load('a.csv', '2026-12-25')).refusal).toContain('--idempotency-key was used at');
  });

  test.each([
    ['trading set', { maxPosition: '5', marginRate: '0.04' }, { marginRate: '4%', maxPosition: '5.0' }],
    ['commission set', { perUnit: '0.5', currency: 'USD' }, { perUnit: '0.50', currency: 'USD' }],
  ])('of %s stands for the meaning of its values', async (command, first, retry) => {
    const common = { accountId: await anAccount(), idempotencyKey: 'meaning', reason };
    expect((await desk.run(command, { ...common, ...first })).refusal).toBeUndefined();
    expect((await desk.run(command, { ...common, ...retry })).notes).toContain('not again now');
    expect((await desk.run(command, { ...common, ...retry, symbol: 'EURUSD' })).refusal).toContain(
      'was used at',
    );
  });

  test('keeps a retried import from warning of an effect that it does not have', async () => {
    const [head, row] = ['symbol,base,quote,lot,tick,minQty,maxQty', 'GBPUSD,GBP,USD,1,0.0001,1,900'];
    const load = () => desk.run('instruments import', { content: `${head}\n${row}`, idempotencyKey: 'k' });
    await load();
    await desk.run('instruments import', { content: `${head},stopOrders\n${row},stop` });
    const { notes } = await load();
    expect(notes).toContain('this request was carried out');
    expect(notes).not.toContain('stop orders');
  });

  test('is printed by a command that loses its connection', async () => {
    const { pool } = desk.api;
    const words = ['api-key', 'limit', '--account', 'ann', '--reason', 'cut off'];
    await pool.query(`
      alter table audit_log add constraint cut
      check (case when reason = 'cut off' then pg_terminate_backend(pg_backend_pid()) else true end)`);
    const printed: unknown[] = [];
    const running = runTekil(registerAll, words);
    jest.spyOn(console, 'error').mockImplementation((line) => printed.push(line));
    await expect(running).rejects.toThrow('terminating connection');
    await pool.query('alter table audit_log drop constraint cut');
    expect(printed).toEqual([expect.stringMatching(/outcome is unknown.* --idempotency-key [\w-]{36}$/)]);
  });
});

describe('a halt', () => {
  const ways: Record<
    string,
    (body: { accountId: string; state: 'HALTED' | 'ACTIVE'; reason: string }) => Promise<unknown>
  > = {
    'the command line': (body) => desk.run('trading set', body),
    'the client': (body) => connect().request('PATCH', RULES, { body }),
    'a client with one key among its headers': (body) =>
      connect({ 'Idempotency-Key': 'k' }).request('PATCH', RULES, { body }),
  };

  test.each(Object.entries(ways))('after a resume halts again from %s', async (_, change) => {
    const accountId = await anAccount();
    for (const state of ['HALTED', 'ACTIVE', 'HALTED'] as const) {
      await change({ accountId, state, reason });
      expect((await ruleOf(accountId)).state).toBe(state);
    }
  });

  test.each([
    [RULES, 'HALTED', 'ACTIVE'],
    [RULES, 'REDUCE_ONLY', 'ACTIVE'],
    ['/v1/operator/venues/main', 'HALTED', 'REDUCE_ONLY'],
  ])('says in its retry that it was lifted: %s from %s to %s', async (path, state, lifted) => {
    const halt = () => call('PATCH', path, state, { state, reason });
    const { json } = await halt();
    expect((await halt()).headers['tekil-notes']).not.toContain('NOT IN FORCE');
    await call('PATCH', path, `lift ${state}`, { state: lifted, reason });
    const retry = await halt();
    expect([retry.status, { ...retry.json, notes: [] }]).toEqual([200, { ...json, notes: [] }]);
    expect(retry.headers['tekil-notes']).toMatch(
      new RegExp(`NOT IN FORCE: ${state} was lifted.* now ${lifted}`),
    );
  });

  test.each(['trading set', 'venues set main'])(
    'that was lifted is marked by the retry of %s',
    async (command) => {
      const set = (state: string) =>
        runTekil(
          registerAll,
          `${command} --state ${state} --reason test --idempotency-key ${state}`.split(' '),
        );
      const first = await set('HALTED');
      await set('ACTIVE');
      const { out, err } = await set('HALTED');
      expect(out).toBe(`NOT IN FORCE: ${first.out}`);
      expect(err).toContain('the state is now ACTIVE');
    },
  );

  test('that was lifted before its answer came fails in the console, and the next press halts', async () => {
    const body = { accountId: await anAccount(), state: 'HALTED', reason };
    const headers = { authorization: `Bearer ${operator.key}` };
    const connection = { url: `http://127.0.0.1:${desk.api.port}`, headers };
    const sender = new Sender(connection, new AbortController().signal, () => undefined);
    const press = () => sender.send({ message: { method: 'PATCH', path: RULES, body }, timeoutMs: 60_000 });
    const resume = () => desk.run('changeTradingRule', { ...body, state: 'ACTIVE' });
    await expect(losingAnswer(press, resume)).rejects.toThrow('NOT IN FORCE');
    await press();
    expect((await ruleOf(body.accountId)).state).toBe('HALTED');
  });

  test.each(['used', 'ü€\n', 'long'.repeat(500)].map((key, index) => [index, key] as const))(
    'is not refused because of its key (%d)',
    async (_, idempotencyKey) => {
      const accountId = await anAccount();
      const [tekil, options, params] = [connect(), { idempotencyKey }, { path: { venue: 'main' } }];
      for (const state of ['ACTIVE', 'HALTED'] as const) {
        await tekil.request('PATCH', RULES, { body: { accountId, state, reason } }, options);
        await tekil.request(
          'PATCH',
          '/v1/operator/venues/{venue}',
          { params, body: { state, reason } },
          options,
        );
        const cancelled = await tekil.request(
          'POST',
          '/v1/operator/cancel-all',
          { body: { accountId, reason: state } },
          options,
        );
        expect(cancelled.refusal).toBeUndefined();
        expect([await ruleOf(accountId), ...(await listVenues(desk.api.pool))]).toMatchObject([
          { state },
          { state },
        ]);
      }
    },
  );
});

describe('the client', () => {
  test('undoes no correction by repeating a request, and names its key if it gives up', async () => {
    const accountId = await anAccount();
    const change = (options = {}) =>
      connect().request('PATCH', RULES, { body: { accountId, maxPosition: '5', reason } }, options);
    const correct = () => desk.run('changeTradingRule', { accountId, maxPosition: '6', reason });
    expect((await losingAnswer(change, correct)).data).toMatchObject({ maxPosition: '5' });
    expect((await ruleOf(accountId)).maxPosition).toBe('6');

    const error = await losingAnswer(() => change({ timeoutMs: 1 }), correct).catch(
      (thrown: unknown) => thrown,
    );
    expect(error).toBeInstanceOf(OutcomeUnknownError);
    await change({ idempotencyKey: (error as OutcomeUnknownError).idempotencyKey });
    expect((await ruleOf(accountId)).maxPosition).toBe('6');
  });

  test('replaces an API key whose secret was lost, unless its caller has chosen the idempotency key', async () => {
    const signUp = (accountId: string, options = {}) =>
      losingAnswer(() =>
        connect().request('POST', KEYS, { body: { accountId, scope: 'trade', reason } }, options),
      );
    const { data } = await signUp('birch');
    expect(await listApiKeys(desk.api.pool, 'birch')).toMatchObject([
      { revokedAt: expect.anything() as Date },
      { keyId: data!.keyId, revokedAt: null },
    ]);
    const { refusal } = await signUp('cedar', { idempotencyKey: 'cedar' });
    expect(await listApiKeys(desk.api.pool, 'cedar')).toMatchObject([
      { keyId: refusal!.keyId, revokedAt: null },
    ]);
  });
});

test('price set sets a price back with a key, and fails without one', async () => {
  const set = (price: string, more = {}) =>
    desk.run('price set', { symbol: 'EURUSD', price, reason, ...more });
  const inForce = async () => (await requirePrice(desk.api.pool, 'EURUSD')).price;
  await set('1.1');
  expect(await set('1.1')).toEqual({ notes: expect.stringContaining('nothing was changed') as string });
  await set('11');
  expect((await set('1.1')).refusal).toContain('price stays 11');
  expect(await inForce()).toBe('11');
  await set('1.1', { idempotencyKey: 'back' });
  expect(await inForce()).toBe('1.1');
});
