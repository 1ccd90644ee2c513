import { listActions } from '../../src/db/audit-log';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { registerAll } from '../operators/desk';
import { runTekil } from '../support/run-tekil';
import { aHolder, desk, ruleOf, run } from './rules-desk';

const set = (fields: object) => run('changeTradingRule', { accountId: 'desk', ...fields });
const MARGIN = { margin: 'USD', closeOut: true, marginPrice: 'higher', marginRate: '0.2' };

describe('the margin terms of a rule', () => {
  test('are set and shown by the command, and outlast a change of something else', async () => {
    await run('trading set', { accountId: 'desk', ...MARGIN, closeOut: 'on', marginRate: '20%' });
    await set({ state: 'HALTED' });
    expect(await ruleOf('desk')).toMatchObject(MARGIN);
    expect((await runTekil(registerAll, ['trading', 'show'])).out).toContain(
      'HALTED  margin USD  closeOut on  marginPrice higher  marginRate 0.2',
    );
  });

  test.each([
    [{ closeOut: 'off' }, ['margin', 'marginPrice', 'marginRate']],
    [{ marginPrice: 'none', marginRate: 'none' }, ['margin', 'closeOut']],
    [{ margin: 'none' }, ['marginRate']],
    [{ margin: 'none', marginRate: 'none', funds: 'cash' }, []],
  ])('are left out of answers after %j', async (change, left) => {
    await set(MARGIN);
    expect((await run('trading set', { accountId: 'desk', ...change })).refusal).toBeUndefined();
    expect(Object.keys((await ruleOf('desk'))!).filter((name) => name in MARGIN)).toEqual(left);
  });

  test.each([
    [{}, { margin: 'USD', symbol: 'ES' }, 'margin needs an account and no symbol'],
    [{}, { closeOut: true, accountId: undefined }, 'closeOut needs an account and no symbol'],
    [{}, { marginPrice: 'higher', symbol: 'ES' }, 'marginPrice needs an account and no symbol'],
    [{}, { margin: 'usd' }, 'margin must be'],
    [{}, { margin: 'USD', accountId: 'Desk' }, 'did you mean desk?'],
    [{}, { closeOut: true }, 'closeOut needs a margin account'],
    [{}, { marginPrice: 'higher' }, 'marginPrice needs a margin account'],
    [MARGIN, { margin: null, closeOut: true }, 'closeOut needs a margin account'],
    [{}, { margin: 'USD', funds: 'cash' }, 'margin excludes the cash check'],
    [{ funds: 'cash' }, { margin: 'USD' }, 'margin excludes the cash check'],
    [MARGIN, { funds: 'cash' }, 'funds is not possible in a margin account'],
    ...['0', '-0.1', '5', '101%', '1:30', 0.05, '0.00000000000000001%'].map(
      (marginRate) =>
        [{}, { marginRate }, 'marginRate must be above 0 and at most 1'] as [object, object, string],
    ),
  ])('%j refuse %j', async (given, change, message) => {
    await set(given);
    const before = await ruleOf('desk');
    expect((await set(change)).refusal).toContain(message);
    expect(await ruleOf('desk')).toEqual(before);
  });

  test('prevent no halt if a restore has left them beside the cash check', async () => {
    await applyRuleChange(
      desk.api.pool,
      { accountId: 'desk', margin: 'USD', funds: 'cash', reason: 'lost' },
      'ann',
    );
    expect((await set({ state: 'HALTED' })).refusal).toBeUndefined();
    expect((await set({ funds: null })).refusal).toBeUndefined();
  });

  test('get a note if the account could open no position', async () => {
    expect((await set({ margin: 'USD' })).notes).toBe('');
    expect((await set({ margin: 'UDS' })).notes).toContain(
      'no instrument pairs UDS with the quote currency of ES',
    );
    await desk.api.pool.query('update instrument_terms set margin_rate = null, maintenance_rate = null');
    expect((await set({ margin: 'USD' })).notes).toContain('no instrument has a marginRate');
  });
});

describe('a change of a rule that would close out accounts', () => {
  test.each([{}, { symbol: 'ES' }])('of %j names them, and needs a consent', async (scope) => {
    // A rate of 10 % makes the maintenance margin 12,500.
    const { accountId } = await aHolder('12499');
    await aHolder('12500');
    await aHolder('7000', false);
    await aHolder('6000');
    const change = { ...scope, marginRate: '0.1' };
    expect((await run('trading set', change)).refusal).toBe(
      `nothing was changed: --allow-close-out is needed, because this would close out ${accountId}`,
    );
    expect((await run('changeTradingRule', change)).refusal).toBe(
      `allowCloseOut is needed, because this would close out ${accountId}`,
    );
    expect(await ruleOf(null)).toBeUndefined();
    await run('trading set', { ...change, allowCloseOut: true });
    expect(await listActions(desk.api.pool, 1)).toMatchObject([{ after: { marginRate: '0.1' } }]);
  });

  test('can be the close-out itself, the higher price, or the end of a lower rate', async () => {
    const below = await aHolder('6000', false);
    await expect(below.setRule({ closeOut: true })).rejects.toThrow(`close out ${below.accountId}`);
    await below.setRule({ closeOut: true, marginRate: '0.04' });
    await expect(below.setRule({ marginRate: null })).rejects.toThrow('close out');

    // At 4,000, the equity of 6,000 covers 5,000, but not 6,250.
    const losing = await aHolder('56000');
    await desk.api.pool.query('update margin_prices set price = 4000');
    await expect(losing.setRule({ marginPrice: 'higher' })).rejects.toThrow(`close out ${losing.accountId}`);
  });

  test('is not known without a price, which a note says', async () => {
    const account = await aHolder('7000');
    await desk.api.pool.query('delete from margin_prices');
    expect((await account.setRule({ marginRate: '0.5' })).notes).toEqual([
      expect.stringContaining(`${account.accountId} is UNKNOWN without a good price of ES`),
    ]);
  });
});
