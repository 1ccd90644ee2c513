import type { Pool } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import { findRule } from '../../src/db/trading/trading-rules';
import { INSTRUMENTS, MarginAccount, Market } from '../margin/market';
import { openDesk, type Desk, type Fields } from '../operators/desk';
import { TESTER } from '../support/author';
import { createBootstrappedDatabase } from '../support/test-database';

/** Each test of a file that imports this one begins with EURUSD at 1.1 and a rate of 0.5 %, two plans, and no default. */

export let desk: Desk;
export let pool: Pool;
export let market: Market;

beforeAll(async () => {
  desk = await openDesk(await createBootstrappedDatabase());
  ({ pool } = desk.api);
});
beforeEach(async () => {
  await pool.query(`
    delete from plans; delete from plan_margin_rates; delete from plan_commissions; delete from plan_conversions;
    delete from commission_schedules; delete from api_keys where scope = 'trade'; update positions set quantity = 0, average_price = null`);
  market = await Market.open(pool);
  await importInstruments(
    pool,
    [{ ...INSTRUMENTS[0]!, marginRate: '0.005', maxQuantity: '100000000' }],
    TESTER,
  );
  await succeed('setPlan', { plan: 'retail', margin: 'USD', closeOut: true, minMarginRate: '5%' });
  await succeed('setPlan', { plan: 'retail', symbols: ['EURUSD', 'USDJPY'], minMarginRate: '3.33%' });
  await succeed('setPlan', { plan: 'pro', margin: 'USD', closeOut: true });
});
afterAll(() => desk.stop());

/** Returns the notes. */
export async function succeed(way: string, fields: Fields): Promise<string> {
  const { refusal, notes } = await desk.run(way, { reason: 'a test', ...fields });
  expect(refusal).toBeUndefined();
  return notes;
}

export async function refusalOf(way: string, fields: Fields): Promise<string | undefined> {
  return (await desk.run(way, { reason: 'a test', ...fields })).refusal;
}

export async function aClient(plan?: string, deposit?: string): Promise<MarginAccount> {
  const account = new MarginAccount(market);
  await succeed('createApiKey', { accountId: account.accountId, scope: 'trade', plan });
  if (deposit !== undefined) await account.transfer('DEPOSIT', deposit);
  return account;
}

export const ruleOf = ({ accountId }: { readonly accountId: string }) => findRule(pool, { accountId });
