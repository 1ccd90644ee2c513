import { registerApiKey } from '../../src/cli/api-key';
import { registerTrading } from '../../src/cli/trading';
import { registerTransfer } from '../../src/cli/transfer';
import { OutcomeUnknownError, Tekil } from '../../src/client/tekil';
import type { TransferRequest } from '../../src/contracts/transfers';
import { findFunds } from '../../src/db/money/balances';
import { decideTransfer } from '../../src/db/money/transfers';
import { findKeyHolder, revokeApiKey } from '../../src/db/operators/api-keys';
import { inTransaction } from '../../src/db/transaction';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { countLockWaits } from '../support/test-database';
import { aDeposit, publishAtOnce } from './transfers';
import { waitFor } from '../support/wait-for';

let api: HttpApi;
let bank: HttpClient;
let accountId: string;
let otherId: string;
beforeAll(async () => {
  api = await startHttpApi({ answerDeadlineMs: 0 });
  bank = await api.client('bank', 'read', { mayMoveMoney: true });
});
beforeEach(async () => {
  [{ accountId }, { accountId: otherId }] = await Promise.all([api.client(), api.client()]);
  await publishAtOnce(api.pool);
});
afterAll(() => api.stop());

const post = (client: HttpClient, path: string, body: object) =>
  client.call('POST', `/v1/operator/${path}`, {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
const send = (change: object = {}) => post(bank, 'transfers', { ...aDeposit({ accountId }), ...change });
const balanceOf = async (account = accountId) => (await findFunds(api.pool, account, 'USD')).balance;
const COMMANDS: Record<string, typeof registerTransfer> = {
  'api-key': registerApiKey,
  trading: registerTrading,
};
const tekil = (line: string) =>
  runTekil(COMMANDS[line.split(' ')[0]!] ?? registerTransfer, [
    ...line.split(' '),
    ...['--database-url', api.pool.options.connectionString!],
  ]);

describe('a transfer', () => {
  test('that is sent five times at once moves money once, and has one answer', async () => {
    const answers = await Promise.all(
      ['10000', '10000', '10000', '10000.0', '10000.00'].map((amount) => send({ amount })),
    );
    expect(new Set(answers.map(({ status, body }) => `${status} ${body}`)).size).toBe(1);
    expect(answers[0]).toMatchObject({ status: 201, json: aDeposit({ accountId, amount: '10000' }) });
    expect(answers.filter(({ headers }) => headers['idempotency-replayed'] === 'true')).toHaveLength(4);
    for (const change of [
      { amount: '1000' },
      { currency: 'EUR' },
      { kind: 'TRANSFER', toAccountId: otherId },
      { reason: 'another' },
    ]) {
      expect(await send({ amount: '10000', ...change })).toMatchObject({
        status: 422,
        json: { fields: Object.keys(change) },
      });
    }
    expect((await send({ accountId: otherId, amount: '7' })).status).toBe(201);
    expect([await balanceOf(), await balanceOf(otherId)]).toEqual(['10000', '7']);
  });

  test.each([
    ['WITHDRAWAL', '1000', 201, '0', '0'],
    ['WITHDRAWAL', '1000.01', 409, '1000', '0'],
    ['TRANSFER', '0.01', 201, '999.99', '0.01'],
    ['TRANSFER', '0.001', 400, '1000', '0'],
    ['TRANSFER', '1001', 409, '1000', '0'],
    ['CORRECTION', '-1500.5', 201, '-500.5', '0'],
    ['CORRECTION', '99999999999999999999', 201, '100000000000000000999', '0'],
  ])('from 1000: %s of %s gets %i', async (kind, amount, status, ...balances) => {
    await send();
    const receiver = kind === 'TRANSFER' ? { toAccountId: otherId } : {};
    expect((await send({ transferId: 'next', kind, amount, ...receiver })).status).toBe(status);
    expect([await balanceOf(), await balanceOf(otherId)]).toEqual(balances);
  });

  test('that was refused stays refused when the money has arrived', async () => {
    const withdrawal = { transferId: 'early', kind: 'WITHDRAWAL', amount: '400' };
    const { json, body } = await send(withdrawal);
    expect(json).toMatchObject({
      code: 'INSUFFICIENT_FUNDS',
      currency: 'USD',
      required: '400',
      available: '0',
    });
    await send();
    expect(await send(withdrawal)).toMatchObject({ body, headers: { 'idempotency-replayed': 'true' } });
    expect(await balanceOf()).toBe('1000');
  });

  test('gets only 202 until its decision is published', async () => {
    await publishAtOnce(api.pool, false);
    const statuses = async () => [
      (await send()).status,
      (await send({ amount: '1' })).status,
      (await send({ transferId: 'big', kind: 'WITHDRAWAL', amount: '2000' })).status,
    ];
    expect(await statuses()).toEqual([202, 202, 202]);
    await api.pool.query('update audit_log set is_published = true');
    expect(await statuses()).toEqual([201, 422, 409]);
  });

  test.each([
    ['recovery_from', 'ORDERS_MISSING'],
    ['checked_database', 'DATABASE_UNAVAILABLE'],
  ])('waits unless it is known, while %s doubts the database', async (column, code) => {
    await send();
    await api.pool.query(`update event_publication set ${column} = now()`);
    const answers = [await send(), await send({ transferId: 'new' }), await send({ accountId: 'lost' })];
    await api.pool.query(`update event_publication set ${column} = null`);
    expect(answers).toMatchObject([{ status: 201 }, { json: { code } }, { json: { code } }]);
    expect(await balanceOf()).toBe('1000');
  });

  test.each<[string, object]>([
    ...[10, '0', '-0.0', '-1', '1e3', '1,000', undefined].map((amount): [string, object] => [
      'amount',
      { amount },
    ]),
    ['currency', { currency: 'usd' }],
    ['kind', { kind: 'FEE' }],
    ['transferId', { transferId: 'a b' }],
    ['accountId', { accountId: 'nobody' }],
    ['toAccountId', { toAccountId: 'bank' }],
    ['toAccountId', { kind: 'TRANSFER' }],
    ['toAccountId', { kind: 'TRANSFER', toAccountId: 'nobody' }],
    ['toAccountId', { kind: 'TRANSFER', accountId: 'bank', toAccountId: 'bank' }],
  ])('is told that %s is wrong in %j, and keeps its id', async (field, change) => {
    expect(await send(change)).toMatchObject({ status: 400, json: { errors: [{ field }] } });
    expect((await send()).status).toBe(201);
  });
});

test('transfers in both directions and withdrawals at once neither deadlock nor overdraw', async () => {
  await send();
  await send({ accountId: otherId });
  const all = (count: number, changeOf: (index: number) => Partial<TransferRequest>) =>
    Promise.all(
      Array.from({ length: count }, (_, index) =>
        decideTransfer(api.pool, aDeposit(changeOf(index)), 'bank'),
      ),
    );
  await all(20, (index) => ({
    ...{ transferId: `t${index}`, kind: 'TRANSFER', amount: '10' },
    ...(index % 2 === 0
      ? { accountId, toAccountId: otherId }
      : { accountId: otherId, toAccountId: accountId }),
  }));
  await all(30, (index) => ({ accountId, transferId: `w${index}`, kind: 'WITHDRAWAL', amount: '300' }));
  expect([await balanceOf(), await balanceOf(otherId)]).toEqual(['100', '1000']);
});

describe('the right to move money', () => {
  test.each([
    ['--funds', 'read', true],
    ['--funds --scope observer', 'observer', true],
    ['--operator --funds', 'operator', true],
    ['--operator', 'operator', false],
  ])('follows %s, also after a rotation', async (options, scope, mayMoveMoney) => {
    const { out: first } = await tekil(`api-key create --account bank ${options}`);
    const { out: second } = await tekil(`api-key rotate ${first}`);
    for (const key of [first, second])
      expect(await findKeyHolder(api.pool, key)).toMatchObject({ scope, mayMoveMoney });
  });

  test('is not that of an operator, gives no other, and is not passed on by the API', async () => {
    for (const scope of ['operator', 'observer', 'trade'] as const) {
      const refusal = await post(await api.client('ann', scope), 'transfers', aDeposit({ accountId }));
      expect([refusal.status, refusal.body.includes('--funds')]).toEqual([403, true]);
    }
    expect((await bank.get('/v1/operator/orders')).status).toBe(403);
    const both = await api.client('ann', 'operator', { mayMoveMoney: true });
    const wanted = { accountId, scope: 'read', reason: 'new' };
    expect((await post(both, 'api-keys', { ...wanted, mayMoveMoney: true })).status).toBe(400);
    const { json } = await post(both, 'api-keys', wanted);
    expect(await findKeyHolder(api.pool, String(json['key']))).toMatchObject({ mayMoveMoney: false });
  });
});

test('the client waits for the final answer, and takes a key that is revoked meanwhile for no refusal', async () => {
  await publishAtOnce(api.pool, false);
  const { key } = await api.client('bank', 'read', { mayMoveMoney: true });
  const transfer = (apiKey: string) =>
    new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey }).transfer(aDeposit({ accountId }));
  const first = transfer(key).catch((error: unknown) => error);
  await waitFor('the booking', async () => (await balanceOf()) === '1000');
  await revokeApiKey(api.pool, key.split('_')[1]!, TESTER);
  expect(await first).toBeInstanceOf(OutcomeUnknownError);
  await api.pool.query('update audit_log set is_published = true');
  expect(await transfer(bank.key)).toMatchObject({ transfer: { amount: '1000' }, replayed: true });
});

test('the command tells a refusal from an unknown outcome', async () => {
  const run = (id: string, rest: string) =>
    tekil(
      `transfer --transfer-id ${id} --account ${accountId} --currency USD --reason wire --wait-seconds 0 --kind ${rest}`,
    );
  expect((await run('a', 'CORRECTION --amount -5')).out).toContain(
    `a  CORRECTION  ${accountId}  -5 USD  booked 2`,
  );
  await expect(run('a', 'CORRECTION --amount 5')).rejects.toThrow('already used with another --amount');
  await expect(run('b', 'TRANSFER --amount 5')).rejects.toThrow('--to-account must be');
  expect(await run('b', 'WITHDRAWAL --amount 5')).toMatchObject({ out: '', exitCode: 2 });
  await publishAtOnce(api.pool, false);
  await expect(run('c', 'DEPOSIT --amount 5')).rejects.toThrow('the outcome is not known');
});

describe('a rule that stops withdrawals', () => {
  const EUR = { currency: 'EUR', amount: '100' };
  const withdraw = (transferId: string) => send({ ...EUR, transferId, kind: 'WITHDRAWAL' });
  const setRule = (value: string) =>
    tekil(`trading set --account ${accountId} --stop-withdrawals ${value} --reason agreed`);

  beforeEach(async () => {
    await send({ currency: 'EUR', amount: '900' });
    await send({ transferId: 'loss', kind: 'CORRECTION', amount: '-5000' });
  });

  test('is not needed while a balance is negative: that refuses for good, and ends with the debt', async () => {
    expect((await setRule('while_negative')).out).not.toContain('stopWithdrawals');
    const refusal = await withdraw('first');
    const reason = 'withdrawals are stopped while a balance is negative: -5000 USD';
    expect(refusal).toMatchObject({
      status: 409,
      json: { code: 'INSUFFICIENT_FUNDS', available: '0', reason, detail: reason },
    });
    await send({ transferId: 'repaid', amount: '5000' });
    expect([(await withdraw('first')).body, (await withdraw('second')).status]).toEqual([refusal.body, 201]);
  });

  test('always also refuses transfers out, but no money that comes in and no correction', async () => {
    await send({ transferId: 'repaid', amount: '5000' });
    await send({ ...EUR, accountId: otherId });
    await setRule('always');
    const answers = [
      await withdraw('out'),
      await send({ ...EUR, transferId: 'across', kind: 'TRANSFER', toAccountId: otherId }),
      await send({ ...EUR, transferId: 'in', kind: 'TRANSFER', accountId: otherId, toAccountId: accountId }),
      await send({ ...EUR, transferId: 'deposit' }),
      await send({ ...EUR, transferId: 'correction', kind: 'CORRECTION', amount: '-1' }),
    ];
    expect(answers.map(({ status }) => status)).toEqual([409, 409, 201, 201, 201]);
    await setRule('none');
    expect((await withdraw('later')).status).toBe(201);
  });

  test('applies to a withdrawal that arrives while it is being set', async () => {
    const { waiting } = await inTransaction(api.pool, async (connection) => {
      await applyRuleChange(connection, { accountId, stopWithdrawals: 'always', reason: 'a test' }, 'ann');
      const started = withdraw('racing');
      await waitFor('the withdrawal to wait', async () => (await countLockWaits(api.pool)) > 0);
      return { waiting: started };
    });
    expect((await waiting).status).toBe(409);
  });

  test('needs one account, spelt correctly, and a known value', async () => {
    const operator = await api.client('desk', 'operator');
    for (const [change, field] of [
      [{}, 'stopWithdrawals'],
      [{ accountId, symbol: 'EURUSD' }, 'stopWithdrawals'],
      [{ accountId, stopWithdrawals: 'yes' }, 'stopWithdrawals'],
      [{ accountId: accountId.toUpperCase() }, 'accountId'],
    ] as const) {
      expect(
        await operator.call('PATCH', '/v1/operator/trading-rules', {
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ stopWithdrawals: 'always', reason: 'a test', ...change }),
        }),
      ).toMatchObject({
        status: 400,
        json: { errors: [{ field }] },
      });
    }
  });
});
