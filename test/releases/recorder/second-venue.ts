import { waitFor } from '../../support/wait-for';
import { MAIN, SECOND } from '../installations';
import type { Details, RunningRelease } from './running-release';
import { ACCOUNT, PRICE, SYMBOL, Trader } from './trader';

/** What only an installation with two venues stores. */

/** Holds a position at both venues. Its key has the same name. */
const HEDGER = 'hedger';

/** Sends the trader's orders to the second venue. Those of other accounts go to `main` first. */
export async function preferSecondVenue(release: RunningRelease): Promise<void> {
  const venues = ['--venues', `${SECOND.name},${MAIN.name}`];
  await release.tekil('trading', 'set', '--account', ACCOUNT, ...venues, '--reason', 'better prices');
}

/** Orders that are routed and refused in every way, and one of the trader that stays open at `main`. */
export async function storeRoutedOrders(release: RunningRelease): Promise<void> {
  await release.createKey(HEDGER, '--account', HEDGER);
  for (const venue of [MAIN, SECOND]) {
    await release.control(venue, 'PUT', '/v1/behaviour', { default: { order: 'fill', price: PRICE } });
  }
  const setVenue = (name: string, ...change: readonly string[]): Promise<string> =>
    release.tekil('venues', 'set', name, ...change, '--reason', 'agreed with the venue');
  await trade(release, 'by-rule', { quantity: '30' });
  await trade(release, 'by-request', { quantity: '40', venue: SECOND.name });
  await trade(release, 'by-position', { quantity: '35', side: 'sell' });
  await refuse(release, 'venue-required', { quantity: '33', side: 'sell' });
  await setVenue(MAIN.name, '--state', 'HALTED');
  await trade(release, 'by-failover', { quantity: '7' });
  await refuse(release, 'venue-unavailable', { quantity: '1', venue: MAIN.name });
  await setVenue(MAIN.name, '--state', 'ACTIVE');
  await setVenue(SECOND.name, '--stop-orders', '--note', 'the contract ends in June');
  await adjustAtSecondVenue(release);

  const atMain = new Trader(release, MAIN);
  await atMain.submit('resting-at-main', { venue: MAIN.name });
  // The order is at the other venue.
  await atMain.report('filled', 'FILL', 10, { quantity: '1', price: PRICE });
  await waitFor('the report to be quarantined', async () => {
    const page = await release.call('operator', 'GET', '/v1/operator/executions');
    return JSON.stringify(page).includes('filled-10');
  });
  await readRoutedOrders(release);
}

function submit(release: RunningRelease, clientOrderId: string, terms: Details): Promise<number> {
  const order = { clientOrderId, symbol: SYMBOL, side: 'buy', type: 'market', timeInForce: 'gtc' };
  return release.record(HEDGER, 'POST', '/v1/orders', { ...order, ...terms });
}

async function trade(release: RunningRelease, clientOrderId: string, terms: Details): Promise<void> {
  await submit(release, clientOrderId, terms);
  await waitFor(`${clientOrderId} to be filled`, async () => {
    const { status } = await release.call(HEDGER, 'GET', `/v1/orders/${clientOrderId}`);
    return status === 'FILLED';
  });
}

async function refuse(release: RunningRelease, clientOrderId: string, terms: Details): Promise<void> {
  const status = await submit(release, clientOrderId, terms);
  if (status < 400) throw new Error(`${clientOrderId} was not refused, but got ${status}`);
}

async function adjustAtSecondVenue(release: RunningRelease): Promise<void> {
  const reason = 'moved from another broker';
  await release.call('operator', 'POST', '/v1/operator/adjustments', {
    ...{ id: 'moved-in', accountId: HEDGER, symbol: SYMBOL, kind: 'TRANSFER', quantity: '3' },
    ...{ source: SECOND.source, reason },
  });
  await release.call('second-operator', 'POST', '/v1/operator/adjustments/moved-in/book', { reason });
}

async function readRoutedOrders(release: RunningRelease): Promise<void> {
  await waitFor('the fees of both venues', async () => {
    const { balances } = await release.call<{ balances: { fees: string }[] }>(HEDGER, 'GET', '/v1/balances');
    return balances.some(({ fees }) => fees === `-${30 + 40 + 35 + 7}`);
  });
  const paths = ['orders?limit=100', 'fills?limit=100', `positions/${SYMBOL}/venues`, 'balances'];
  for (const path of paths) await release.record(HEDGER, 'GET', `/v1/${path}`);
  await release.record('operator', 'GET', '/v1/operator/adjustments');
  // The answer depends on the venues' health, so only its statements are recorded.
  await release.call('operator', 'GET', '/v1/operator/venues');
}
