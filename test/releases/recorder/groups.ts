import { waitFor } from '../../support/wait-for';
import { hasExitChanges } from '../installations';
import type { Details, RunningRelease } from './running-release';
import { PRICE, type Trader } from './trader';

const ENTRY = { type: 'limit', limitPrice: PRICE, timeInForce: 'gtc' };
export const BRACKET = { entry: ENTRY, stopLoss: { stopPrice: '0.5' }, takeProfit: { limitPrice: '2' } };
/** The market doesn't get far enough to move it. */
const TRAILING_STOP = { stopPrice: '0.5', trailingDistance: '0.9' };
/** The second slot begins after everything is stored, and ends before a test can use it. */
const TWAP = { slices: 2, intervalSeconds: 180 };
export const TWAP_LENGTH_MS = TWAP.slices * TWAP.intervalSeconds * 1_000;

/** Groups that have ended, and open ones of each kind. The name of each says how far it has come. */
export async function storeGroups(trader: Trader): Promise<void> {
  await trader.submitGroup('too-large', { ...BRACKET, quantity: '5000' });

  await enter(trader, 'closed', BRACKET, ['sl', 'tp']);
  await trader.fill('closed:tp:1', 1, '10', { side: 'sell', price: '2' });
  await confirmCancel(trader, 'closed:sl:1', 'sell');
  await awaitGroup(trader, 'closed', { status: 'DONE' });

  await trader.submitGroup('withdrawn', BRACKET);
  await trader.awaitOrder('withdrawn:entry:1', { status: 'NEW' });
  if (hasExitChanges(trader.release.version)) {
    const change = { changeId: 'tighter', stopLoss: { stopPrice: '0.6' } };
    await trader.release.call('trader', 'POST', '/v1/order-groups/withdrawn/exits', change);
  }
  await trader.release.call('canceller', 'POST', '/v1/order-groups/withdrawn/cancel');
  await confirmCancel(trader, 'withdrawn:entry:1', 'buy');
  await awaitGroup(trader, 'withdrawn', { status: 'CANCELLED' });

  await trader.submitGroup('waiting', BRACKET);
  await trader.awaitOrder('waiting:entry:1', { status: 'NEW' });
  await enter(trader, 'protected', BRACKET, ['sl', 'tp']);
  await enter(trader, 'trailing', { entry: ENTRY, stopLoss: TRAILING_STOP }, ['sl']);

  await trader.submitGroup('half-sliced', { twap: TWAP });
  await trader.awaitOrder('half-sliced:slice:1', { status: 'NEW' });
  await trader.fill('half-sliced:slice:1', 1, '5');
  await awaitGroup(trader, 'half-sliced', { filledQuantity: '5' });
}

/** Reads what later versions must still show. */
export async function readGroups(release: RunningRelease): Promise<void> {
  const { groups } = await release.call<{ groups: { groupId: string }[] }>(
    'trader',
    'GET',
    '/v1/order-groups',
  );
  for (const { groupId } of groups) await release.record('trader', 'GET', `/v1/order-groups/${groupId}`);
}

/** Fills the entry of a new bracket, and waits until the venue has its exits. */
async function enter(
  trader: Trader,
  groupId: string,
  parts: Details,
  exits: readonly string[],
): Promise<void> {
  await trader.submitGroup(groupId, parts);
  await trader.awaitOrder(`${groupId}:entry:1`, { status: 'NEW' });
  await trader.fill(`${groupId}:entry:1`, 1, '10');
  for (const exit of exits) await trader.awaitOrder(`${groupId}:${exit}:1`, { status: 'NEW' });
  await awaitGroup(trader, groupId, { protectedQuantity: '10' });
}

async function confirmCancel(trader: Trader, clientOrderId: string, side: string): Promise<void> {
  await waitFor(`the cancel of ${clientOrderId}`, async () => {
    const order = await trader.release.call('reader', 'GET', `/v1/orders/${clientOrderId}`);
    return typeof order['cancelRequestedAt'] === 'string';
  });
  await trader.report(clientOrderId, 'CANCELLED', 1, { side, cumulativeQuantity: '0' });
}

function awaitGroup(trader: Trader, groupId: string, expected: Details): Promise<void> {
  return trader.awaitAnswer(`/v1/order-groups/${groupId}`, expected);
}
