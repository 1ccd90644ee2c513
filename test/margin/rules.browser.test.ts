import { findRates } from '../../src/db/trading/rates';
import { nameAccount } from '../../src/db/operators/accounts';
import { importInstruments } from '../../src/db/trading/instruments';
import { listTradingRules } from '../../src/db/trading/trading-rules';
import { anInstrument, FundedAccount, openMarket, PROFIT } from '../money/funded-account';
import { openConsole } from '../operators/open-console';
import { database, lifecycle, parts, pool, topics } from '../recovery/stores';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { startService } from '../support/service-process';

testWithBrowser(
  'an operator sets margin terms and rates in the console, is warned of a close-out, and never downloads all rules',
  async () => {
    await openMarket(pool);
    await importInstruments(pool, [anInstrument('A50', { ...PROFIT, marginRate: '0.05' })], TESTER);
    await pool.query(`insert into margin_prices values ('A50', 1000, now(), now() + '1 h')`);
    const account = await FundedAccount.open(pool);
    const { accountId } = account;
    await account.transfer('DEPOSIT', '60');
    await account.trade('A50', '1', '1000');
    const env = {
      ...{ DATABASE_URL: database.url, CONSOLE_PORT: String(await freeTestPort()) },
      QUOTE_GATE_URL: `http://127.0.0.1:${await freeTestPort()}`,
      ...{ TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'), TEMPORAL_TASK_QUEUE: parts.taskQueue },
      ...{ KAFKA_BROKERS: topics.brokers.join(), KAFKA_TOPIC_PREFIX: topics.prefix },
    };
    const service = await startService('dist/src/services/console.js', env);
    lifecycle.started('console', () => service.stop());
    const { page, download, open, begin, submit, finish, see, dialog, close } = await openConsole({
      env,
      database,
    });
    lifecycle.started('browser', close);

    const queries = new Set<string>();
    page.on('request', (request) => {
      const { pathname, search } = new URL(request.url());
      if (request.method() === 'GET' && pathname.endsWith('/trading-rules')) queries.add(search);
    });

    await open('/controls');
    const change = 'Change trading state or limits';
    await begin(change, { Account: accountId, 'Margin in': 'USD', 'Close-out': 'on', 'Margin rate': '20%' });
    await submit();
    await see(`this would close out ${accountId}`);
    await dialog.getByLabel('Allow close-outs').check();
    await finish();
    await see('margin in USD, close-out, margin rate 20 %');
    await begin(change, {
      Account: accountId,
      'Max position': '5',
      'Rate floor': '3%',
      'Margin check': 'strict',
    });
    await see(/^Now: .*margin rate 20 %/);
    await finish();
    await see('margin rate at least 3 %, strict margin check');
    expect((await listTradingRules(pool)).at(-1)).toMatchObject({
      ...{ maxPosition: '5', margin: 'USD', closeOut: true, marginRate: '0.2' },
    });

    for (const [fields, rates] of [
      [{ 'Min margin': '1.5k' }, { marginRate: '0.05', maintenanceRate: '0.025', minMargin: '1500' }],
      [{ 'Max quantity': '50' }, { marginRate: '0.05', maintenanceRate: '0.025', minMargin: '1500' }],
      [{ 'Min margin': '' }, { marginRate: '0.05', maintenanceRate: '0.025' }],
      [{ 'Margin rate': '', 'Maintenance rate': '' }, undefined],
    ] as const) {
      await open('/instruments');
      await see('2.5 %');
      await begin('Change', fields);
      await dialog.getByLabel('Allow close-outs').check();
      await finish('This changes A50');
      expect((await findRates(pool)).get('A50')).toEqual(rates);
    }

    await pool.query(`
      insert into trading_rules (account_id, state, margin_currency, reason, changed_by)
      select 'z' || n, case n when 549 then 'HALTED' else 'ACTIVE' end, 'USD', 'a client', 'ann' from generate_series(100, 549) n;
      insert into positions (account_id, symbol, quantity) select 'z' || n, 'A50', 0 from generate_series(100, 549) n`);
    await nameAccount(pool, { accountId: 'z549', displayName: '=1+1' }, TESTER);
    await open('/accounts');
    await see('50 accounts, and more below');
    expect(await download('Accounts')).toContainEqual(
      expect.stringMatching(/^z549,halted,0,margin in USD,,'=1\+1,/i),
    );
    await pool.query(`
      insert into trading_rules (account_id, plan, reason, changed_by) select 'zz' || n, 'unchecked', 'a client', 'ann' from generate_series(1, 900) n`);
    await open('/controls?sort-rules=For');
    await see('1,000 rules, and more below. Only these are sorted');
    await open('/controls');
    await see('z549, all symbols');
    await see('201 rules, and more below');
    await pool.query(`
      update trading_rules set state = 'HALTED' where account_id between 'z100' and 'z400';
      update trading_rules set exceptions = '{state}' where account_id = 'z548'`);
    await open('/accounts?text=z399');
    await see('Trading restricted in many places');
    await page.getByRole('row', { name: /z399.*Halted/ }).waitFor();
    await open('/accounts/z399');
    await page.locator('main').getByText('Halted').first().waitFor();
    await begin('Halt trading');
    await dialog.getByLabel('Whose trading').fill('549');
    await dialog.locator('option[value=z549]').waitFor({ state: 'attached' });
    await dialog.getByLabel('Whose trading').clear();
    await finish('This stops all');
    await see('stops the close-out of every account');
    await see('All trading is halted, except for z548');
    expect(
      [...queries].filter((query) => !/only=(own|exceptions)|limit=|only=states&accountId=/.test(query)),
    ).toEqual([]);
  },
);
