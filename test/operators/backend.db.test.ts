import { randomUUID } from 'node:crypto';
import { Tekil } from '../../src/client/tekil';
import type { TransferRequest } from '../../src/contracts/transfers';
import { exclusive, LOCKS, shared } from '../../src/db/locks';
import { decideTransfer } from '../../src/db/money/transfers';
import { listAccounts } from '../../src/db/operators/accounts';
import { findKeyHolder, listApiKeys, rotateApiKey } from '../../src/db/operators/api-keys';
import { admitPerson } from '../../src/db/operators/people';
import { inTransaction } from '../../src/db/transaction';
import { RequestLimits } from '../../src/http/request-limits';
import { MarginAccount } from '../margin/market';
import { aClient, desk, market, pool, refusalOf, ruleOf, succeed } from '../plans/plan-desk';
import { TESTER } from '../support/author';
import { anOrder, GENEROUS_LIMITS, type HttpClient } from '../support/http-api';
import { countLockWaits } from '../support/test-database';
import { aCharge, aDeposit, publishAtOnce } from '../money/transfers';
import { waitFor } from '../support/wait-for';

const reason = 'a test';
let backend: HttpClient;
let tekil: Tekil;

beforeEach(async () => {
  await publishAtOnce(pool);
  backend = await desk.api.client('app', 'read', { backend: ['trade', 'accounts', 'payments'] });
  tekil = new Tekil({ url: `http://127.0.0.1:${desk.api.port}`, apiKey: backend.key });
});

const post = (path: string, body: object = {}, client = backend) =>
  client.call('POST', `/v1/operator/${path}`, {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ reason, ...body }),
  });
const open = (accountId: string, change = {}) => post('accounts', { accountId, plan: 'retail', ...change });
const close = (accountId: string) => post(`accounts/${accountId}/close`);
const pay = (accountId: string, amount: string, change: Partial<TransferRequest> = {}) =>
  post('transfers', aDeposit({ accountId, amount, transferId: randomUUID(), ...change }));
const aLot = (change = {}) => anOrder({ quantity: '10000', ...change });
const submitFor = (accountId: string, order = aLot()) =>
  backend.submit(order, { 'tekil-account': accountId });
const refusal = (status: number, detail: string) => ({
  status,
  json: { detail: expect.stringContaining(detail) as string },
});

async function anOpened(plan = 'retail'): Promise<MarginAccount> {
  const account = new MarginAccount(market);
  await succeed('openAccount', { accountId: account.accountId, plan });
  return account;
}

describe("a backend's key", () => {
  test('sends an order only for the opened account that it names', async () => {
    const order = aLot();
    expect((await submitFor('u1', order)).status).toBe(403);
    await succeed('accounts open', { accountId: 'u1', plan: 'unchecked' });
    expect(await submitFor('u1', order)).toMatchObject({ status: 201, json: { accountId: 'u1' } });
    expect(await backend.submit(order)).toMatchObject(refusal(400, 'Tekil-Account is required'));
    await pool.query(
      `insert into trading_rules (account_id, opened_at, reason, changed_by) values ('app', now(), 'a test', 'ann')`,
    );
    for (const other of ['U1', 'app', '', 'u1, u1', (await aClient('retail')).accountId])
      expect([other, (await submitFor(other, order)).status]).toEqual([other, 403]);
    const { rowCount } = await pool.query('select from orders where client_order_id = $1', [
      order.clientOrderId,
    ]);
    expect(rowCount).toBe(1);
    expect(await tekil.forAccount('u1').order(order.clientOrderId)).toMatchObject({ accountId: 'u1' });
  });

  test('is the only one that may name an account', async () => {
    const own = await desk.api.client();
    expect((await own.submit(aLot(), { 'tekil-account': own.accountId })).status).toBe(403);
    expect(() => new Tekil({ url: 'http://127.0.0.1', apiKey: own.key }).forAccount('u1')).toThrow(
      '--backend',
    );
  });

  test('keeps its rights and its prefix in a rotation, and is no client', async () => {
    await succeed('api-key create', { accountId: 'shop', backend: 'events,trade' });
    const { key } = (await rotateApiKey(
      pool,
      (await listApiKeys(pool, 'shop', 'staff'))[0]!.keyId,
      1_000,
      TESTER,
    ))!;
    expect(key).toMatch(/^tb_/);
    expect(await findKeyHolder(pool, key)).toMatchObject({ scope: 'read', backend: ['trade', 'events'] });
    expect(await findKeyHolder(pool, key.replace('tb_', 'tk_'))).toBeUndefined();
    expect(await listAccounts(pool, { accountIds: ['shop'] })).toEqual([]);
    for (const other of [{ scope: 'read' }, { operator: true }, { funds: true }, { plan: 'pro' }])
      expect(await refusalOf('api-key create', { accountId: 'shop', backend: 'trade', ...other })).toContain(
        'cannot be used with',
      );
    expect(await refusalOf('api-key create', { accountId: 'shop', backend: 'trade,halt' })).toContain(
      'one or more of',
    );
  });

  test("has each client's request limits", async () => {
    const limits = new RequestLimits({
      ...GENEROUS_LIMITS,
      keyRequestsPerSecond: 6,
      accountConcurrentRequests: 6,
    });
    const begin = jest.spyOn(desk.api.deps.requestLimits, 'begin');
    const ids = Array.from({ length: 25 }, (_, index) => `many${index}`);
    for (const id of ids) await open(id);
    await succeed('api-key limit', { accountId: 'many0', requestsPerSecond: 7 });
    begin.mockClear().mockImplementation((holder, share) => limits.begin(holder, share));
    const answers = await Promise.all(
      ids.flatMap((id) =>
        Array.from({ length: 6 }, () =>
          backend.call('GET', '/v1/api-key', { headers: { 'tekil-account': id } }),
        ),
      ),
    );
    await submitFor('unknown');
    const counted = begin.mock.calls.map(([holder]) => holder);
    begin.mockRestore();
    expect(answers.map(({ json }) => json['accountId'])).toEqual(
      ids.flatMap((id) => Array<string>(6).fill(id)),
    );
    expect(counted.find(({ accountId }) => accountId === 'many0')?.requestsPerSecond).toBe(7);
    expect(counted.at(-1)?.accountId).toBe('app refused');
  });

  test('pays only into and out of opened accounts, and closes no other', async () => {
    const [{ accountId }, older] = [await anOpened(), await aClient('retail')];
    const answers = [
      await pay(accountId, '5', { kind: 'CORRECTION' }),
      await pay(accountId, '5', { kind: 'TRANSFER', toAccountId: older.accountId }),
      await pay(older.accountId, '5'),
      await pay('app', '5'),
      await close(older.accountId),
    ];
    expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403]);
  });

  test('gets no refusal for an account that a restore may have lost', async () => {
    const { accountId } = await anOpened();
    await pool.query('update event_publication set recovery_from = now()');
    const answers = await Promise.all([
      submitFor('lost'),
      pay('lost', '5'),
      open('lost'),
      close('lost'),
      close(accountId),
      open(accountId),
    ]);
    await pool.query('update event_publication set recovery_from = null');
    expect(answers.map(({ status }) => status)).toEqual([503, 503, 503, 503, 503, 201]);
  });
});

describe('opening an account', () => {
  test('happens once, and gives its first answer also after closing', async () => {
    const answers = await Promise.all([1, 2, 3, 4, 5].map((each) => open('x1', { reason: `try ${each}` })));
    const first = { status: 201, body: answers[0]!.body };
    expect(answers).toMatchObject([first, first, first, first, first]);
    expect(answers.filter(({ headers }) => 'idempotency-replayed' in headers)).toHaveLength(4);
    expect(await open('x1', { plan: 'pro', displayName: 'X' })).toMatchObject({
      status: 422,
      json: { fields: ['plan', 'displayName'] },
    });
    for (const other of ['X1', 'x-1'])
      expect(await open(other)).toMatchObject(refusal(400, 'x1 exists already'));
    expect(await ruleOf({ accountId: 'x1' })).toMatchObject({
      plan: 'retail',
      margin: 'USD',
      closeOut: true,
    });
    expect(await listApiKeys(pool, 'x1')).toEqual([]);
    const { account } = await tekil.closeAccount('x1', reason);
    expect(await listAccounts(pool, { text: 'x1' })).toMatchObject([{ closedAt: account!.closedAt }]);
    expect(await tekil.openAccount({ accountId: 'x1', plan: 'retail', existing: false, reason })).toEqual({
      account: answers[0]!.json,
      replayed: true,
    });
  });

  test('lets one of two spellings win, and waits for no order', async () => {
    const answers = await inTransaction(pool, async (connection) => {
      await connection.query(`select ${shared(LOCKS.rules)}`);
      return Promise.all([open('y1'), open('Y_1')]);
    });
    expect(answers.map(({ status }) => status).sort()).toEqual([201, 400]);
  });

  test('needs a plan or a default, and a backend gives no unlimited credit', async () => {
    const unplanned = () => open('z1', { plan: undefined, displayName: 'Zinc' });
    expect(await unplanned()).toMatchObject(refusal(400, 'plan is required'));
    expect(await open('z1', { plan: 'gold' })).toMatchObject(refusal(400, 'one of the plans'));
    expect((await open('z1', { plan: 'unchecked' })).status).toBe(403);
    await succeed('setDefaultPlan', { plan: 'unchecked', existing: 'unchecked' });
    expect((await unplanned()).status).toBe(403);
    await succeed('setDefaultPlan', { plan: 'pro' });
    expect((await unplanned()).json).toMatchObject({ plan: 'pro' });
    expect(await listAccounts(pool, { text: 'zinc' })).toMatchObject([{ accountId: 'z1' }]);
  });

  test('leaves an older one alone, until an operator with funds adopts it', async () => {
    const { accountId } = await aClient('pro');
    const before = await ruleOf({ accountId });
    await succeed('changeTradingRule', { accountId: 'ruled', state: 'HALTED' });
    for (const known of [accountId, 'ruled', 'desk']) expect((await open(known)).status).toBe(400);
    const adoption = { accountId, existing: true };
    const operator = await desk.api.client('ops', 'operator');
    expect((await post('accounts', adoption)).status).toBe(403);
    expect(await post('accounts', adoption, operator)).toMatchObject(refusal(403, '--funds'));
    for (const verb of ['close', 'reopen'])
      expect(await post(`accounts/${accountId}/${verb}`, {}, operator)).toMatchObject(
        refusal(403, '--funds'),
      );
    expect(await refusalOf('openAccount', { ...adoption, plan: 'retail' })).toContain('must be left out');
    expect(await refusalOf('openAccount', { ...adoption, accountId: 'app' })).toContain("must be a client's");
    await succeed('openAccount', adoption);
    expect(await ruleOf({ accountId })).toEqual(before);
    expect((await pay(accountId, '5')).status).toBe(201);
  });

  test('keeps its id from a person who signs on later', async () => {
    await open('maria');
    const person = { issuer: 'https://login.example', subject: '7', name: 'maria@firm.example' };
    const keyId = await inTransaction(pool, (connection) =>
      admitPerson(connection, person, { scope: 'operator', mayMoveMoney: false }),
    );
    expect(await listApiKeys(pool, 'maria')).toEqual([]);
    expect(await listApiKeys(pool, 'maria-2')).toMatchObject([{ keyId }]);
  });

  test('is answered only once it is published, like closing', async () => {
    await publishAtOnce(pool, false);
    const deadline = jest.replaceProperty(desk.api.deps, 'answerDeadlineMs', 1);
    const answers = [
      await open('p1'),
      await open('p1', { plan: 'pro' }),
      await close('p1'),
      await close('p1'),
    ];
    deadline.restore();
    await pool.query('update audit_log set is_published = true');
    answers.push(await open('p1'), await close('p1'));
    expect(answers.map(({ status }) => status)).toEqual([202, 202, 202, 202, 201, 200]);
  });
});

describe('closing an account', () => {
  test('needs it to be empty; it then takes only the money that it owes', async () => {
    const { accountId } = await anOpened();
    const observer = await desk.api.client('ana', 'observer');
    const listed = async () => (await observer.get('/v1/operator/risks')).json['closedAccounts'];
    await pay(accountId, '5');
    expect(await close(accountId)).toMatchObject(refusal(409, 'it has a balance of 5 USD'));
    await pay(accountId, '5', { kind: 'WITHDRAWAL' });
    expect((await close(accountId)).status).toBe(200);
    await succeed('chargeAccount', aCharge({ accountId, debit: '7' }));
    expect(await listed()).toEqual({ count: 1, first: [{ accountId, holds: ['a balance of -7 USD'] }] });
    const refused = await pay(accountId, '10', { transferId: 'ten' });
    expect(refused).toMatchObject(refusal(409, 'takes only its debt of 7 USD'));
    expect((await pay(accountId, '7', { currency: 'EUR' })).json['code']).toBe('DECISION_IMPOSSIBLE');
    expect((await pay(accountId, '7')).status).toBe(201);
    expect(await listed()).toBeUndefined();
    const other = await aClient('retail', '100');
    expect(await other.transfer('WITHDRAWAL', '1', { kind: 'TRANSFER', toAccountId: accountId })).toBe(
      'closed',
    );
    await succeed('transferMoney', aDeposit({ accountId, kind: 'CORRECTION', amount: '3' }));
    expect((await pay(accountId, '3', { kind: 'WITHDRAWAL' })).status).toBe(201);
    await succeed('reopenAccount', { accountId });
    expect((await pay(accountId, '10', { transferId: 'ten' })).body).toBe(refused.body);
    expect((await pay(accountId, '10')).status).toBe(201);
  });

  test('names orders and groups, books a late fill, and allows only to close that', async () => {
    const account = await anOpened('unchecked');
    const { accountId } = account;
    const own = await desk.api.client(accountId);
    await submitFor(accountId, aLot({ clientOrderId: 'late' }));
    expect(await close(accountId)).toMatchObject(refusal(409, 'the open order late'));
    await account.report('late', 'CANCELLED');
    expect((await close(accountId)).status).toBe(200);
    await account.report('late', 'FILL', { quantity: '4000', price: '1.08' });
    await succeed('changeTradingRule', { accountId, symbol: 'EURUSD', state: 'ACTIVE', exception: true });
    expect(await own.submit(aLot())).toMatchObject(refusal(409, 'the account is closed'));
    expect((await own.get('/v1/positions/EURUSD')).json).toMatchObject({ quantity: '4000' });
    expect((await own.submit(aLot({ side: 'sell', quantity: '4000' }))).status).toBe(201);
    expect(await refusalOf('createApiKey', { accountId, scope: 'read' })).toContain('is closed');
    expect(await refusalOf('api-key rotate', { keyId: own.key })).toContain('is closed');
    await succeed('accounts reopen', { accountId });
    const twap = { slices: 2, intervalSeconds: 60 };
    await tekil
      .forAccount(accountId)
      .submitGroup({ groupId: 't', symbol: 'EURUSD', side: 'buy', quantity: '10000', twap });
    expect((await close(accountId)).json['detail']).toMatch(/a position of 4000 EURUSD.*the live group t/);
  });

  test('holds up no order of others while its own lock is taken', async () => {
    const [{ accountId }, other] = [await anOpened(), await anOpened()];
    await pay(other.accountId, '1000');
    await inTransaction(pool, async (connection) => {
      await connection.query(`select ${exclusive(LOCKS.account('$1::text'))}`, [accountId]);
      const closing = close(accountId);
      await waitFor('the closing to wait', async () => (await countLockWaits(pool)) > 0);
      expect((await submitFor(other.accountId)).status).toBe(201);
      expect(await countLockWaits(pool)).toBe(1);
      return { closing };
    }).then(({ closing }) => expect(closing).resolves.toMatchObject({ status: 200 }));
  });

  test('sees a deposit that is being booked', async () => {
    const { accountId } = await anOpened();
    const { closing } = await inTransaction(pool, async (connection) => {
      await decideTransfer(connection, aDeposit({ accountId }), 'bank');
      const answer = close(accountId);
      await waitFor('the closing to wait', async () => (await countLockWaits(pool)) > 0);
      return { closing: answer };
    });
    expect(await closing).toMatchObject(refusal(409, '1000 USD'));
    // A plain refusal needs no lock of the rules.
    await inTransaction(pool, async (connection) => {
      await connection.query(`select ${exclusive(LOCKS.rules)}`);
      expect((await close(accountId)).status).toBe(409);
    });
  });
});
