import { createApiKey } from '../../src/db/operators/api-keys';
import { noteAllWithoutTerms } from '../../src/db/plans/default-plan';
import { countHoldersWithoutTerms } from '../../src/db/plans/without-terms';
import { MarginAccount } from '../margin/market';
import { aClient, desk, market, pool, refusalOf, ruleOf, succeed } from './plan-desk';

const DEFAULT = { plan: 'retail', existing: 'unchecked' };

test('a new, empty account sells nothing, although nobody has chosen a default', async () => {
  expect(await (await aClient()).refused({ side: 'sell', quantity: '1000' })).toMatchObject({
    code: 'REDUCE_ONLY',
    allowedQuantity: '0',
  });
});

test('an account without terms is named when it gets a key, and later with at most nine others', async () => {
  expect(await noteAllWithoutTerms(pool)).toEqual([]);
  for (const way of ['api-key create', 'createApiKey'])
    expect(await succeed(way, { accountId: 'a', scope: 'trade' })).toContain('a has no terms');
  for (const accountId of 'bcdefghijkl') await createApiKey(pool, accountId);
  expect(await noteAllWithoutTerms(pool)).toEqual([
    expect.stringContaining(
      'a, b, c, d, e, f, g, h, i, j and 2 more. "tekil plan default PLAN --existing PLAN',
    ),
  ]);
  await succeed('plan default', DEFAULT);
  expect(await noteAllWithoutTerms(pool)).toEqual([]);
});

test('a default needs a plan for the accounts that have traded without terms', async () => {
  const observer = await desk.api.client('risk', 'observer');
  const holders = async () => (await observer.get('/v1/operator/accounts-without-terms')).json;
  const order = { quantity: '50000000' };
  const early = await aClient('unchecked');
  const { accountId } = early;
  await early.trade('EURUSD', order.quantity, '1.1');
  expect(await holders()).toMatchObject({ count: 0 });
  await early.setRule({ plan: null });
  expect(await holders()).toEqual({ count: 1, accountIds: [accountId], defaultPlan: null });

  expect(await refusalOf('plan default', { plan: 'retail' })).toContain(
    `--existing must name a plan for the accounts without terms: ${accountId}.`,
  );
  expect(await refusalOf('plan default', { ...DEFAULT, existing: 'retail' })).toContain(
    `would close out ${accountId}`,
  );
  expect(await succeed('plan default', DEFAULT)).toBe('');
  expect(await holders()).toEqual({ count: 0, accountIds: [], defaultPlan: 'retail' });
  await early.accepted(order);
  expect(await (await aClient()).refused(order)).toMatchObject({
    code: 'INSUFFICIENT_FUNDS',
    required: '1831500',
  });
  expect(await new MarginAccount(market).refused(order)).toMatchObject({ code: 'REDUCE_ONLY' });
});

test('only a key that can trade brings the default, and only to an account without terms', async () => {
  await succeed('plan default', DEFAULT);
  await succeed('trading set', { accountId: 'saver', funds: 'cash' });
  for (const key of [{ accountId: 'saver' }, { accountId: 'reader', scope: 'read' }]) {
    expect(await succeed('api-key create', key)).not.toContain('plan');
    expect((await ruleOf(key))?.plan).toBeUndefined();
  }
  expect(await succeed('api-key create', { accountId: 'reader' })).toContain(
    'has joined the default plan retail',
  );
});

test('an account without terms can only reduce, whatever its exceptions are', async () => {
  const account = await aClient('unchecked');
  await account.trade('EURUSD', '2000', '1.1');
  const open = await account.accepted({ quantity: '1000', type: 'limit', limitPrice: '1' });
  await account.setRule({ plan: null, state: 'ACTIVE', exception: true });
  await account.setRule({ symbol: 'EURUSD', state: 'ACTIVE', exception: true });
  await succeed('trading set', { state: 'ACTIVE' });
  expect(await account.refused({ side: 'sell', quantity: '3000' })).toMatchObject({
    code: 'REDUCE_ONLY',
    allowedQuantity: '2000',
  });
  expect(JSON.stringify(await account.replace(open, { quantity: '9000' }))).toContain('has no terms yet');
  await account.accepted({ side: 'sell', quantity: '2000' });
  await account.setRule({ symbol: 'EURUSD', state: 'HALTED' });
  expect(await account.refused({ quantity: '1000' })).toMatchObject({ code: 'TRADING_HALTED' });
});

test('a large installation counts the holders without terms once a minute', async () => {
  // The triggers have plans for a small table, with which each new row would read all the others.
  await pool.query(`discard plans; set local enable_seqscan = off;
     insert into trading_rules (account_id, reason, changed_by) select n, 'many', 'ann' from generate_series(0, 10000) n`);
  await countHoldersWithoutTerms(pool, 0);
  const account = await aClient('unchecked');
  await account.trade('EURUSD', '1000', '1.1');
  await account.setRule({ plan: null });
  expect(await countHoldersWithoutTerms(pool, 59_000)).toMatchObject({ count: 0 });
  expect(await countHoldersWithoutTerms(pool, 60_000)).toMatchObject({ count: 1 });
});
