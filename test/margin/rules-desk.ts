import { Client } from 'pg';
import { findRates } from '../../src/db/trading/rates';
import { listTradingRules } from '../../src/db/trading/trading-rules';
import { FundedAccount, openMarket } from '../money/funded-account';
import { openDesk, type Desk, type Fields } from '../operators/desk';

/** The tests of a file that imports this one share an operator, and each begins with ES at 5,000, a rate of 5 % and no rule. */

export const HEAD = 'symbol,base,quote,lot,tick,minQty,maxQty';
export const ES = 'ES,ES,USD,1,0.001,1,100000';

export let desk: Desk;

beforeAll(async () => {
  desk = await openDesk();
  await openMarket(desk.api.pool);
});
beforeEach(async () => {
  await desk.api.pool.query(`
    delete from trading_rules;
    delete from margin_prices;
    delete from margin_levels;
    insert into margin_prices values ('ES', 5000, now(), now() + '1 h');
    update instrument_terms set margin_rate = null, maintenance_rate = null, min_margin = null;
    update instrument_terms set margin_rate = 0.05, maintenance_rate = 0.025 where symbol = 'ES'`);
});
afterAll(() => desk.stop());

export const run = (way: string, fields: Fields) => desk.run(way, { reason: 'a test', ...fields });

export const importLines = (lines: readonly string[], options: Fields = {}) =>
  run('instruments import', { content: lines.join('\n'), ...options });

export async function ratesOf(symbol = 'ES'): Promise<string[]> {
  return Object.values((await findRates(desk.api.pool)).get(symbol) ?? {});
}

export async function ruleOf(account: string | null) {
  return (await listTradingRules(desk.api.pool)).find(({ accountId }) => accountId === account);
}

/** A margin account with this equity and one ES, whose notional is 250,000. */
export async function aHolder(equity: string, closeOut = true): Promise<FundedAccount> {
  const account = await FundedAccount.open(desk.api.pool);
  await account.transfer('DEPOSIT', equity);
  await account.trade('ES', '1', '5000');
  await account.setRule({ margin: 'USD', closeOut, allowCloseOut: true });
  return account;
}

/** Runs `work`, and `between` after each statement of it that values accounts. Returns the accounts of each. */
export async function watchValuations(
  work: () => Promise<unknown>,
  between?: (count: number) => Promise<unknown>,
): Promise<string[][]> {
  type Query = (
    this: Client,
    statement: { text?: string; values?: unknown[] },
    ...rest: unknown[]
  ) => unknown;
  const prototype = Client.prototype as unknown as { query: Query };
  const { query } = prototype;
  const pages: string[][] = [];
  const spy = jest.spyOn(prototype, 'query').mockImplementation(function (this: Client, statement, ...rest) {
    const result = query.call(this, statement, ...rest);
    if (statement.text?.includes('draft =>') !== true) return result;
    pages.push(statement.values?.[0] as string[]);
    return (result as Promise<unknown>).then(async (rows) => {
      await between?.(pages.length);
      return rows;
    });
  });
  try {
    await work();
  } finally {
    spy.mockRestore();
  }
  return pages;
}
