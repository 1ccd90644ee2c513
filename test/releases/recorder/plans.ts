import { tradingDayOf } from '../../../src/domain/trading-day';
import { waitFor } from '../../support/wait-for';
import { CALLED, GOLD, hasExitChanges, MAIN } from '../installations';
import type { Details, RunningRelease } from './running-release';
import { PRICE, Trader } from './trader';

const PLAN = 'professional';
const PAIR = 'EURUSD.CFD';
const HOUR_MS = 3_600_000;
const accountId = CALLED;
const reason = 'the terms of business';

/** An account on a plan, with a booked night, a charge and a margin call. */
export async function storePlan(release: RunningRelease, dayEnd: Date): Promise<void> {
  const terms = ['--margin', 'USD', '--close-out', 'on', '--min-margin-rate', '20%', '--convert', '0.5'];
  if (hasExitChanges(release.version))
    terms.push('--max-order-quantity', '50000', '--negative-balance', 'write-off');
  await release.tekil('plan', 'set', PLAN, ...terms, '--reason', reason);
  await release.tekil('commission', 'set', '--plan', PLAN, '--minimum', '1', '--reason', reason);
  await release.createKey(accountId, '--account', accountId, '--plan', PLAN);
  await release.createKey('treasurer', '--account', 'desk-4', '--scope', 'operator', '--funds');
  const post = (path: string, body: object) =>
    release.record('treasurer', 'POST', `/v1/operator/${path}`, {
      ...body,
      accountId,
      currency: 'USD',
      reason,
    });
  await post('transfers', { transferId: accountId, kind: 'DEPOSIT', amount: '4800' });
  await post('charges', { chargeId: 'data', kind: 'FEE', debit: '15' });
  const day = await storeNight(release, dayEnd);

  const gold = traderOf(release, GOLD);
  await gold.submit('bought-dear-on-plan', { quantity: '5', limitPrice: '3000' });
  await gold.fill('bought-dear-on-plan', 1, '5', { price: '3000' });
  await gold.awaitAnswer('/v1/margin', { level: 'MARGIN_CALL' });
  for (const path of ['balances', 'balances/USD/entries', 'margin/history', `days/${day}`])
    await release.record(accountId, 'GET', `/v1/${path}`);
  for (const path of ['plans', `nights/${day}`])
    await release.record('operator', 'GET', `/v1/operator/${path}`);
}

function traderOf(release: RunningRelease, symbol: string): Trader {
  return new Trader(release, MAIN, { accountId, symbol, trader: accountId, reader: accountId });
}

/** Books and closes yesterday, which it returns. The position is held over that night alone, so no later one costs anything. */
async function storeNight(release: RunningRelease, dayEnd: Date): Promise<string> {
  const before = (hours: number): Date => new Date(dayEnd.getTime() - hours * HOUR_MS);
  const end = { minuteOfDay: dayEnd.getUTCHours() * 60 + dayEnd.getUTCMinutes(), timeZone: 'UTC' };
  const day = tradingDayOf(before(25).getTime(), end);
  const trader = traderOf(release, PAIR);
  for (const [side, hours] of [
    ['buy', 25],
    ['sell', 23],
  ] as const) {
    await enterPastTrade(trader, `overnight-${side}`, { side, quantity: '10000' }, before(hours));
  }
  const post = (path: string, body: object) =>
    release.call('treasurer', 'POST', `/v1/operator/${path}`, { ...body, reason });
  await post('swaps', {
    from: day,
    rates: [{ symbol: PAIR, long: '-7.2', short: '2.1', pointSize: '0.00001' }],
  });
  await post(`nights/${day}`, { prices: [{ symbol: PAIR, price: '1.09' }] });
  await waitFor('the night to be booked', () => post(`days/${accountId}/${day}/close`, {}));
  return day;
}

async function enterPastTrade(
  trader: Trader,
  id: string,
  terms: { side: string; quantity: string },
  at: Date,
): Promise<void> {
  const { release } = trader;
  const fill = { ...terms, price: PRICE, executedAt: at.toISOString() };
  if (!hasExitChanges(release.version)) {
    await trader.submit(id, terms);
    return trader.fill(id, 1, terms.quantity, fill);
  }
  await trader.report(id, 'FILL', 1, fill);
  const parked = await waitFor('the fill to be parked', async () => {
    const page = await release.call<{ executions: Details[] }>('operator', 'GET', '/v1/operator/executions');
    return page.executions.find((each) => each['clientOrderId'] === id);
  });
  await trader.submit(id, terms);
  await release.call('operator', 'POST', `/v1/operator/executions/${String(parked['id'])}/adopt`, { reason });
  await trader.awaitOrder(id, { status: 'FILLED' });
}
