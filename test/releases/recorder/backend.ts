import { waitFor } from '../../support/wait-for';
import { BACKEND, CLOSE, CLOSING, DEPARTED, GOLD, MAIN, MAX_OPEN_ORDERS } from '../installations';
import type { Request, RunningRelease } from './running-release';
import { PASSIVE, Trader } from './trader';

const ACCOUNTS = '/v1/operator/accounts';
const RULES = '/v1/operator/trading-rules';
const FOR_CLIENT = { 'tekil-account': CLOSING };
const reason = 'asked by the client';

/** A backend signs up two clients. One leaves, and the other buys gold. */
export async function storeBackend(release: RunningRelease): Promise<void> {
  await release.createKey(BACKEND, '--account', 'app', '--backend', 'trade,accounts,payments,events');
  for (const accountId of [DEPARTED, CLOSING])
    await recordSuccess(release, BACKEND, 'POST', ACCOUNTS, { accountId, plan: 'retail', reason });
  const keyed = { 'idempotency-key': 'departure' };
  await recordSuccess(release, BACKEND, 'POST', `${ACCOUNTS}/${DEPARTED}/close`, { reason }, keyed);
  await recordSuccess(release, BACKEND, 'POST', '/v1/operator/transfers', {
    transferId: CLOSING,
    kind: 'DEPOSIT',
    accountId: CLOSING,
    currency: 'USD',
    amount: '10000',
    reason,
  });
  await release.createKey(CLOSING, '--account', CLOSING);
  const trader = traderOf(release);
  await trader.submit('bought-to-close', { quantity: '2', limitPrice: '2400' });
  await trader.fill('bought-to-close', 1, '2', { price: '2400' });
  await release.record(BACKEND, 'GET', '/v1/fills', undefined, FOR_CLIENT);
  await storeCorrectedChange(release);
}

async function storeCorrectedChange(release: RunningRelease): Promise<void> {
  const change = (maxOpenOrders: number) => ({ accountId: CLOSING, maxOpenOrders, reason });
  const keyed = { 'idempotency-key': 'limit' };
  await recordSuccess(release, 'operator', 'PATCH', RULES, change(MAX_OPEN_ORDERS.keyed), keyed);
  await release.call('second-operator', 'PATCH', RULES, change(MAX_OPEN_ORDERS.corrected));
}

/** The backend closes that position. The venue acknowledges the sale, and doesn't fill it. */
export async function storeOpenClose(release: RunningRelease): Promise<void> {
  await release.control(MAIN, 'PUT', '/v1/behaviour', { default: PASSIVE });
  await recordSuccess(release, BACKEND, 'POST', CLOSE.path, { closeId: CLOSE.closeId }, FOR_CLIENT);
  await traderOf(release).awaitOrder(CLOSE.sale, { status: 'NEW' });
}

function traderOf(release: RunningRelease): Trader {
  return new Trader(release, MAIN, { accountId: CLOSING, symbol: GOLD, trader: CLOSING, reader: CLOSING });
}

/** Repeats a request while it is pending. @throws {Error} if it is refused */
async function recordSuccess(release: RunningRelease, ...request: Request): Promise<void> {
  await waitFor('a final answer', async () => (await release.record(...request)) !== 202);
  const { path, status, answer } = release.requests.at(-1)!;
  if (status >= 400) throw new Error(`${path} returned ${status}: ${answer}`);
}
