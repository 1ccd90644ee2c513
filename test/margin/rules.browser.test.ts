import { findRates } from '../../src/db/margin/rates';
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
  'an operator sets margin terms and rates in the console, and is warned of a close-out',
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
    const { open, begin, submit, finish, see, dialog, close } = await openConsole({ env, database });
    lifecycle.started('browser', close);

    await open('/controls');
    const change = 'Change trading state or limits';
    await begin(change, { Account: accountId, 'Margin in': 'USD', 'Close-out': 'on', 'Margin rate': '20%' });
    await submit();
    await see(`this would close out ${accountId}`);
    await dialog.getByLabel('Allow close-outs').check();
    await finish();
    await see('margin in USD, close-out, margin rate 20 %');
    await begin(change, { Account: accountId, 'Max position': '5' });
    await finish();
    expect((await listTradingRules(pool)).at(-1)).toMatchObject({
      ...{ maxPosition: '5', margin: 'USD', closeOut: true, marginRate: '0.2' },
    });

    await open('/instruments');
    for (const [fields, rates] of [
      [{ 'Max quantity': '50' }, { marginRate: '0.05', maintenanceRate: '0.025' }],
      [{ 'Margin rate': '', 'Maintenance rate': '' }, undefined],
    ] as const) {
      await see('2.5 %');
      await begin('Change', fields);
      await finish('This changes A50');
      expect((await findRates(pool)).get('A50')).toEqual(rates);
    }
  },
);
