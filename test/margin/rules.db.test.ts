import { listActions } from '../../src/db/audit-log';
import { listMargins } from '../../src/db/margin/accounts';
import { judgePrice } from '../../src/db/valuation/change-checks';
import { transferMoney } from '../../src/db/money/transfers';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { registerAll } from '../operators/desk';
import { runTekil } from '../support/run-tekil';
import { aHolder, desk, HEAD, importLines, ruleOf, run, watchValuations } from './rules-desk';

const set = (fields: object) => run('changeTradingRule', { accountId: 'desk', ...fields });
const MARGIN = {
  margin: 'USD',
  closeOut: true,
  marginPrice: 'higher',
  marginRate: '0.2',
  marginCheck: 'strict',
  minMarginRate: '0.1',
};

describe('the margin terms of a rule', () => {
  test('are set and shown by the command, and outlast a change of something else', async () => {
    await run('trading set', { accountId: 'desk', ...MARGIN, closeOut: 'on', marginRate: '20%' });
    await set({ state: 'HALTED' });
    expect(await ruleOf('desk')).toMatchObject(MARGIN);
    expect((await runTekil(registerAll, ['trading', 'show'])).out).toContain(
      'HALTED  margin USD  closeOut on  marginPrice higher  marginCheck strict  marginRate 0.2  minMarginRate 0.1',
    );
  });

  test.each([
    [{ closeOut: 'off' }, ['margin', 'marginPrice', 'marginRate', 'marginCheck', 'minMarginRate']],
    [
      { marginPrice: 'none', marginRate: 'none', marginCheck: 'none', minMarginRate: 'none' },
      ['margin', 'closeOut'],
    ],
    [{ margin: 'none' }, ['marginRate', 'minMarginRate']],
    [{ margin: 'none', marginRate: 'none', funds: 'cash' }, ['minMarginRate']],
  ])('are left out of answers after %j', async (change, left) => {
    await set(MARGIN);
    expect((await run('trading set', { accountId: 'desk', ...change })).refusal).toBeUndefined();
    expect(Object.keys((await ruleOf('desk'))!).filter((name) => name in MARGIN)).toEqual(left);
  });

  test.each([
    [{}, { margin: 'USD', symbol: 'ES' }, 'margin needs an account and no symbol'],
    [{}, { closeOut: true, accountId: undefined }, 'closeOut needs an account and no symbol'],
    [{}, { marginPrice: 'higher', symbol: 'ES' }, 'marginPrice needs an account and no symbol'],
    [{}, { marginCheck: 'strict', symbol: 'ES' }, 'marginCheck needs an account and no symbol'],
    [{}, { marginCheck: 'strict' }, 'marginCheck needs a margin account'],
    [MARGIN, { marginCheck: 'on' }, 'marginCheck must be'],
    [{}, { minMarginRate: '20' }, 'minMarginRate must be above 0 and at most 1'],
    [{}, { minMarginRate: '20%', symbol: 'es' }, 'did you mean ES?'],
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

  test.each([{ marginRate: '0.4' }, { minMarginRate: '0.4' }])(
    'to %j is refused while the gate is closed, too',
    async (change) => {
      const { accountId } = await aHolder('7000');
      await desk.api.pool.query('update margin_prices set good_until = null');
      expect((await run('changeTradingRule', { symbol: 'ES', ...change })).refusal).toContain(
        `close out ${accountId}`,
      );
    },
  );

  test('can be a floor above the own rate of a short account, which a rate does not reach', async () => {
    const account = await aHolder('13000');
    await account.trade('ES', '-1', '5000');
    await account.setRule({ margin: null });
    await account.trade('ES', '-1', '5000');
    await account.setRule({ margin: 'USD', closeOut: true, marginRate: '0.05' });
    expect((await run('changeTradingRule', { marginRate: '0.2' })).refusal).toBeUndefined();
    expect((await run('changeTradingRule', { minMarginRate: '0.104' })).refusal).toBeUndefined();
    expect((await run('changeTradingRule', { minMarginRate: '0.105' })).refusal).toContain(
      `close out ${account.accountId}`,
    );
  });

  test('is not blamed for a price or a deposit that comes while it is judged', async () => {
    const [below] = [await aHolder('6000'), await aHolder('20000'), await aHolder('6000')];
    await watchValuations(
      async () => {
        expect((await run('changeTradingRule', { marginRate: '0.1' })).refusal).toBeUndefined();
      },
      async (count) => {
        if (count === 1) await below.transfer('DEPOSIT', '9000');
        await desk.api.pool.query('update margin_prices set price = $1', [count === 1 ? 6000 : 4000]);
      },
    );
  });

  test.each(['everything', 'its account'])(
    'lets a halt of %s through while it is judged, and keeps it',
    async (what) => {
      const { accountId } = await aHolder('20000');
      const scope = what === 'everything' ? {} : { accountId };
      await watchValuations(
        () => run('changeTradingRule', { ...scope, marginRate: '0.1' }),
        async () => {
          expect((await run('changeTradingRule', { ...scope, state: 'HALTED' })).refusal).toBeUndefined();
        },
      );
      expect(await ruleOf(scope.accountId ?? null)).toMatchObject({ state: 'HALTED', marginRate: '0.1' });
    },
  );

  test('values only the holders of its symbol, in pages', async () => {
    await desk.api.pool.query(`
      create temporary table many on commit drop as select n, 'many' || n as id from generate_series(1001, 2200) n;
      insert into trading_rules (account_id, margin_currency, close_out, reason, changed_by) select id, 'USD', true, 'a test', 'ann' from many;
      insert into positions (account_id, symbol, quantity, average_price)
      select id, 'ES', 1, case when n in (2000, 2001, 2200) then 4800 else 4000 end from many where n > 1100`);
    const pages = await watchValuations(async () => {
      expect((await run('changeTradingRule', { symbol: 'ES', marginRate: '0.1' })).refusal).toMatch(
        /out many2000, many2001, many2200$/,
      );
    });
    // Those who fail are also valued at the close-out's own prices.
    expect(pages.map(({ length }) => length)).toEqual([1000, 2, 100, 1, 3, 3, 3]);
  });

  test('is not known without a price, which a note says', async () => {
    const account = await aHolder('7000');
    await desk.api.pool.query('delete from margin_prices');
    expect((await account.setRule({ marginRate: '0.5' })).notes).toEqual([
      expect.stringContaining(`${account.accountId} is UNKNOWN without a good price of ES`),
    ]);
  });
});

test("an operator's price needs a consent if it closes out a holder, or an account whose currency it converts", async () => {
  await importLines([HEAD, 'EURUSD,EUR,USD,1,0.001,1,9']);
  await desk.api.pool.query(`insert into margin_prices values ('EURUSD', 1.1, now(), now() + '1 h')`);
  const account = await aHolder('1250');
  await account.transfer('DEPOSIT', '5000', { currency: 'EUR' });
  const judge = (symbol: string, price: string, allowCloseOut = false) =>
    judgePrice(desk.api.pool, { symbol, price, allowCloseOut });
  expect(await judge('ES', '4990')).toEqual([]);
  await expect(judge('ES', '4989')).rejects.toThrow(`close out ${account.accountId}`);
  expect(await judge('ES', '4989', true)).toEqual([expect.stringContaining(`due for ${account.accountId}`)]);
  expect(await judge('EURUSD', '1')).toEqual([]);
  await expect(judge('EURUSD', '0.999')).rejects.toThrow(`close out ${account.accountId}`);

  // Nobody is closed out at this price until it is confirmed.
  await desk.api.pool.query(`update margin_prices set price = 4989, good_until = null where symbol = 'ES'`);
  await expect(judge('ES', '4989')).rejects.toThrow(`close out ${account.accountId}`);
});

describe('a note', () => {
  const notesOf = async (change: object) => (await run('changeTradingRule', { ...change })).notes;

  test('names the rates that a rule lowers, also by the end of a rate or a floor', async () => {
    await importLines([`${HEAD},settlement,moneyDecimals,marginRate`, 'COIN,COIN,USD,1,1,1,9,profit,2,50%']);
    expect((await set({ minMarginRate: '3%' })).notes).toBe('');
    expect((await set({ marginRate: '10%' })).notes).toMatch(
      /^this lowers the margin rate of COIN from 0.5 to 0.1\. A minMarginRate/,
    );
    expect((await set({ marginRate: null })).notes).toBe(
      'this lowers the margin rate of ES from 0.1 to 0.05',
    );
    expect(await notesOf({ symbol: 'ES', minMarginRate: '20%' })).toBe('');
    expect(await notesOf({ symbol: 'ES', minMarginRate: null })).toBe(
      'this lowers the margin rate of ES from 0.2 to 0.05',
    );
  });

  test('names the rules that a rate does not reach', async () => {
    const unreached = async (change: object) => /still counts for (.*)\. A/.exec(await notesOf(change))?.[1];
    const own = 'desk in all symbols (marginRate 0.05)';
    await set({ marginRate: '5%' });
    expect(await unreached({ symbol: 'ES', marginRate: '5%' })).toBeUndefined();
    expect(await unreached({ symbol: 'ES', marginRate: '20%' })).toBe(own);
    expect(await unreached({ marginRate: '30%' })).toBe(`${own}, all accounts in ES (marginRate 0.2)`);
    expect(await unreached({ symbol: 'ACME', marginRate: '30%' })).toBe(own);
    expect(await unreached({ symbol: 'ES', minMarginRate: '20%' })).toBeUndefined();
    expect(await unreached({ accountId: 'desk', marginRate: '6%' })).toBe(
      'all accounts in ES (minMarginRate 0.2)',
    );
    expect(await unreached({ accountId: 'other', marginRate: '20%' })).toBeUndefined();
  });

  test('names the positions that lose their margin', async () => {
    const { accountId } = await aHolder('7000');
    expect(await notesOf({ accountId, margin: null })).toContain(
      `${accountId} still holds 1 ES. Without margin`,
    );
    expect(await notesOf({ accountId, margin: null })).toBe('');
  });

  test('says which close-outs a halt stops, and how to release them', async () => {
    const halt = (scope: object) => notesOf({ ...scope, state: 'HALTED' });
    const off = await aHolder('6000', false);
    expect(await halt({ symbol: 'ACME' })).toBe('');
    const { accountId } = await aHolder('6000');
    await desk.api.pool.query(
      `insert into margin_levels (account_id, level, is_unknown, is_negative) select unnest($1::text[]), 'CLOSE_OUT', false, false`,
      [[accountId, off.accountId]],
    );
    const [stops, lift] = [
      'this halt also stops the close-out of',
      `(due now: ${accountId}). To release it, lift the halt`,
    ];
    expect(await halt({ symbol: 'ES' })).toBe(
      `${stops} every account while it holds ES, in all its symbols ${lift}, or give ES a price with "tekil price set ES PRICE"`,
    );
    expect(await halt({ symbol: 'ACME' })).not.toContain(accountId);
    expect(await halt({ accountId, symbol: 'ES' })).toBe(
      `${stops} ${accountId} while it holds ES, in all its symbols ${lift}`,
    );
    expect(await halt({ accountId })).toBe(`${stops} ${accountId} ${lift}`);
    expect(await halt({})).toBe(`${stops} every account ${lift}`);
    expect(await halt({ accountId: off.accountId })).toBe('');
    expect(await notesOf({ state: 'REDUCE_ONLY' })).toBe('');
  });

  test.each([
    ['-750', true, 0],
    ['-751', true, 1],
    ['-751', false, 0],
  ])('of a correction by %s, with closeOut %s, comes %d times', async (amount, closeOut, count) => {
    const { accountId } = await aHolder('7000', closeOut);
    const notes: string[] = [];
    const request = {
      transferId: 't',
      kind: 'CORRECTION',
      accountId,
      currency: 'USD',
      amount,
      allowCloseOut: true,
      reason: 'a test',
    } as const;
    await transferMoney(desk.api.pool, request, 'ann', 1, { onNotes: (more) => notes.push(...more) });
    expect(notes).toEqual(Array(count).fill(expect.stringContaining('a close-out is due')));
  });
});

test('with very many margin accounts, their stored levels order the list', async () => {
  const { pool } = desk.api;
  await pool.query(`
      insert into trading_rules (account_id, margin_currency, reason, changed_by)
      select 'listed' || n, 'USD', 'a test', 'ann' from generate_series(1, 1001) n;
      delete from margin_levels;
      delete from margin_marks;
      insert into margin_levels (account_id, level, is_unknown, is_negative, cover)
      values ('listed9', 'OK', true, false, null), ('listed8', 'OK', false, true, '-Infinity'), ('listed7', 'MARGIN_CALL', false, false, 1.5)`);
  const ids = async (filter: object) => (await listMargins(pool, filter)).map(({ accountId }) => accountId);
  expect(await ids({ limit: 3 })).toEqual(['listed9', 'listed8', 'listed7']);
  expect(await ids({ offset: 2, limit: 1 })).toEqual(['listed7']);
  expect(await ids({ equity: 'negative' })).toEqual(['listed8']);

  // No order-worker values this debt.
  await pool.query(`
      insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
      values ('listed5', 'USD', -5, 0, 0, 1, now())`);
  expect(await ids({ equity: 'negative' })).toEqual(['listed5', 'listed8']);
});
