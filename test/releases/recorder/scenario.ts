import { join } from 'node:path';
import { filesOf } from '../../../src/dev/data-directory';
import { findRecordedProcess } from '../../../src/dev/process-record';
import { hasBackend, hasGroups, hasMargin, hasPlans, MAIN, SECOND } from '../installations';
import { storeBackend, storeOpenClose } from './backend';
import { readGroups, storeGroups } from './groups';
import { storeMargin } from './margin';
import { storePlan } from './plans';
import type { Details, RunningRelease } from './running-release';
import { preferSecondVenue, storeRoutedOrders } from './second-venue';
import { ACCOUNT, PRICE, SYMBOL, type Trader } from './trader';
import { waitFor } from '../../support/wait-for';

/** More than 256, so that the fills are also stored as a block, with a checkpoint of the position. */
const LONG_POSITION_FILLS = 260;
/** The simulated venue charges this for each of those fills. */
export const COMMISSION = '1 USD';

/** Stores something of every kind. Ends with open orders, each of which waits for something else. */
export async function storeEverything(trader: Trader, expireAt: Date): Promise<void> {
  const { release, venue } = trader;
  await setUpAccounts(release);
  if (venue === SECOND) await preferSecondVenue(release);
  await storeLongPosition(release);
  await storeMoney(release);
  await storeEndedOrders(trader);
  await storeSetAsideExecutions(trader);
  await storeStatement(trader);
  if (venue === SECOND) await storeRoutedOrders(release);
  if (hasMargin(release.version)) await storeMargin(release);
  // Before the plans are read, because it adds accounts to one.
  if (hasBackend(release.version)) await storeBackend(release);
  if (hasPlans(release.version)) await storePlan(release, expireAt);
  if (hasGroups(release.version)) await storeGroups(trader);
  await storeOpenOrders(trader, expireAt);
}

/** Reads what later versions must still show, and runs the scheduled work once. */
export async function readEverything(release: RunningRelease): Promise<void> {
  const pages = ['overview', 'orders', 'positions', `positions/${ACCOUNT}/${SYMBOL}`, 'log', 'api-keys'];
  for (const path of pages) await release.call('operator', 'GET', `/v1/operator/${path}`);
  await release.runSchedules();
  const { orders } = await release.call<{ orders: { clientOrderId: string }[] }>(
    ...(['trader', 'GET', '/v1/orders?limit=100'] as const),
  );
  for (const { clientOrderId } of orders) {
    await release.record('operator', 'GET', `/v1/operator/orders/${ACCOUNT}/${clientOrderId}`);
  }
  if (hasGroups(release.version)) await readGroups(release);
  const forClients = ['fills?limit=100', 'positions', `positions/${SYMBOL}/history?limit=100`, 'profits'];
  for (const path of forClients) await release.record('trader', 'GET', `/v1/${path}`);
  const forOperators = ['executions?decided=true', 'statements', 'differences?closed=true', 'trading-rules'];
  for (const path of forOperators) await release.record('operator', 'GET', `/v1/operator/${path}`);
  // The trader's reservations still change with the interrupted orders.
  await release.record('trader', 'GET', '/v1/balances/USD/entries?limit=20');
  for (const key of ['fund', 'saver'])
    for (const path of ['balances', 'balances/USD/entries?limit=20'])
      await release.record(key, 'GET', `/v1/${path}`);
  await release.record('fund', 'GET', '/v1/fills?limit=5');
}

export async function setUpAccounts(release: RunningRelease): Promise<void> {
  await release.createKey('trader', '--account', ACCOUNT);
  await release.createKey('reader', '--account', ACCOUNT, '--scope', 'read');
  await release.createKey('canceller', '--account', ACCOUNT, '--scope', 'cancel');
  await release.createKey('elsewhere', '--account', ACCOUNT, '--address', '10.1.0.0/16');
  await release.createKey('revoked', '--account', ACCOUNT);
  await release.createKey('fund', '--account', 'fund');
  await release.createKey('operator', '--account', 'desk-1', '--scope', 'operator', '--funds');
  await release.createKey('second-operator', '--account', 'desk-2', '--scope', 'operator', '--funds');
  await release.tekil('api-key', 'revoke', release.keys['revoked']?.split('_')[1] ?? '');
  await release.tekil('api-key', 'limit', '--account', ACCOUNT, '--requests-per-second', '500');
  await release.tekil('instruments', 'import', join(__dirname, 'instruments.csv'));
  const changeRule = (change: Details): Promise<unknown> =>
    release.call('operator', 'PATCH', '/v1/operator/trading-rules', change);
  await changeRule({
    accountId: ACCOUNT,
    maxOrderQuantity: '1000',
    maxOpenOrders: 100,
    reason: 'a new client',
  });
  await changeRule({ symbol: 'USDJPY', state: 'HALTED', reason: 'no market maker' });
}

/** An account with so many fills that they are also stored in blocks. */
async function storeLongPosition(release: RunningRelease): Promise<void> {
  const behaviour = { order: 'fill', pieces: LONG_POSITION_FILLS, fillAfterMs: 0, price: PRICE };
  await release.control(MAIN, 'PUT', '/v1/behaviour', { default: behaviour });
  const order = { clientOrderId: 'long', symbol: SYMBOL, side: 'buy', type: 'market', timeInForce: 'gtc' };
  const quantity = String(LONG_POSITION_FILLS);
  await release.call('fund', 'POST', '/v1/orders', { ...order, quantity });
  await waitFor('the long position', async () => {
    const { status } = await release.call('fund', 'GET', '/v1/orders/long');
    return status === 'FILLED';
  });
}

/** Fees, transfers of every kind, and an account whose cash check refuses an order. */
async function storeMoney(release: RunningRelease): Promise<void> {
  await release.createKey('saver', '--account', 'saver');
  await release.createKey('payments', '--account', 'desk-3', '--scope', 'observer', '--funds');
  const transfer = (transferId: string, kind: string, amount: string, more: Details = {}) =>
    release.record('payments', 'POST', '/v1/operator/transfers', {
      ...{ transferId, kind, amount, accountId: 'saver', currency: 'USD', reason: 'a bank wire' },
      ...more,
    });
  await transfer('deposit', 'DEPOSIT', '1000');
  await transfer('withdrawal', 'WITHDRAWAL', '400');
  await transfer('refused', 'WITHDRAWAL', '600.01');
  await transfer('transfer', 'TRANSFER', '100', { toAccountId: ACCOUNT });
  await transfer('correction', 'CORRECTION', '-0.5');
  const cashCheck = ['--funds', 'cash', '--reserve-percent', '1', '--reason', 'a cash account'];
  await release.tekil('trading', 'set', '--account', 'saver', ...cashCheck);
  await release.record('saver', 'POST', '/v1/orders', {
    ...{ clientOrderId: 'too-dear', symbol: SYMBOL, side: 'buy', quantity: '500' },
    ...{ type: 'limit', limitPrice: PRICE, timeInForce: 'gtc' },
  });
  await waitFor('the fees', async () => {
    const { balances } = await release.call<{ balances: { fees: string }[] }>('fund', 'GET', '/v1/balances');
    return balances.some(({ fees }) => fees === `-${LONG_POSITION_FILLS}`);
  });
}

/** Orders that have ended in every possible way. */
async function storeEndedOrders(trader: Trader): Promise<void> {
  await trader.submit('filled');
  await trader.fill('filled', 1, '4');
  await trader.fill('filled', 2, '6');

  await trader.submit('amended');
  await trader.fill('amended', 1, '4');
  await trader.fill('amended', 2, '6');
  await trader.report('amended', 'BUST', 3, { refExecutionId: 'amended-1' });
  const corrected = { refExecutionId: 'amended-2', quantity: '5', price: '1.0801' };
  await trader.report('amended', 'CORRECT', 4, corrected);
  // Without the busted fill it is open again.
  await trader.report('amended', 'CANCELLED', 5, { reason: 'by the venue' });
  await trader.awaitOrder('amended', { status: 'CANCELLED' });

  await trader.submit('cancelled');
  await trader.fill('cancelled', 1, '3');
  await trader.cancel('cancelled');
  await trader.report('cancelled', 'CANCELLED', 2, { reason: 'on request' });
  await trader.awaitOrder('cancelled', { status: 'CANCELLED' });
  // The venue traded before it processed the cancel.
  await trader.fill('cancelled', 3, '1');

  await trader.submit('replaced');
  await trader.replace('replaced', 'change-1', { quantity: '8' });
  await trader.report('replaced', 'REPLACED', 1, { attempt: 1 });
  await trader.awaitOrder('replaced', { quantity: '8' });
  await trader.replace('replaced', 'change-2', { limitPrice: '1.07' });
  await trader.report('replaced', 'REPLACE_REJECTED', 2, { attempt: 2, reason: 'too late' });
  await trader.fill('replaced', 3, '8');
  await trader.awaitOrder('replaced', { status: 'FILLED' });
  await trader.replace('replaced', 'change-3', { quantity: '9' });

  await trader.submit('overfilled');
  await trader.fill('overfilled', 1, '12');
  await trader.submit('rejected', {}, { acknowledge: false });
  await trader.report('rejected', 'REJECTED', 1, { reason: 'no credit' });
  await trader.awaitOrder('rejected', { status: 'REJECTED' });
  await trader.submit('expired', { timeInForce: 'day' });
  await trader.report('expired', 'EXPIRED', 1, { reason: 'the market is closed' });
  await trader.awaitOrder('expired', { status: 'EXPIRED' });

  await trader.submit('above-limit', { quantity: '5000' });
  await trader.submit('odd-lot', { quantity: '0.5' });
}

/** Quarantined and parked executions, with and without a decision. */
async function storeSetAsideExecutions(trader: Trader): Promise<void> {
  const { release } = trader;
  await trader.report('filled', 'FILL', 1, { quantity: '5', price: PRICE });
  await trader.report('filled', 'FILL', 9, { quantity: '1', price: PRICE, symbol: 'GBPUSD' });
  for (const value of ['not JSON', '{"type":"FILL"}']) {
    await release.control(trader.venue, 'POST', '/v1/executions', { value, key: `order:${ACCOUNT}:filled` });
  }
  for (const clientOrderId of ['early', 'mistyped', 'unknown']) {
    await trader.report(clientOrderId, 'FILL', 1, { quantity: '10', price: PRICE });
  }
  interface SetAside {
    readonly id: string;
    readonly reason: string;
    readonly clientOrderId: string | null;
  }
  const executions = await waitFor('the executions to be set aside', async () => {
    const page = await release.call<{ executions: SetAside[] }>('operator', 'GET', '/v1/operator/executions');
    return page.executions.length === 7 && page.executions;
  });
  const decide = async (isMeant: (each: SetAside) => boolean, decision: string, body: Details) => {
    const path = `/v1/operator/executions/${executions.find(isMeant)?.id}/${decision}`;
    await release.call('operator', 'POST', path, body);
  };
  await decide((each) => each.reason === 'malformed', 'discard', { reason: 'a test message' });
  await decide((each) => each.clientOrderId === 'unknown', 'discard', { reason: 'not ours' });
  const order = { accountId: ACCOUNT, clientOrderId: 'replaced' };
  await decide((each) => each.clientOrderId === 'mistyped', 'adopt', { reason: 'a mistyped id', order });
}

/** A statement that differs from the fills in every possible way, and decisions about it. */
async function storeStatement({ release, venue }: Trader): Promise<void> {
  interface Trade {
    readonly executionId: string;
    readonly quantity: string;
    readonly price: string;
    readonly executedAt: string;
  }
  const { fills } = await release.call<{ fills: Trade[] }>('trader', 'GET', '/v1/fills?limit=100');
  const trades = fills
    .filter(({ executionId }) => executionId !== 'overfilled-1')
    .map(({ executionId, quantity, price, executedAt }) => ({
      ...{ accountId: ACCOUNT, symbol: SYMBOL, side: 'buy', executionId, price, executedAt },
      quantity: executionId === 'filled-2' ? '7' : quantity,
      busted: executionId === 'filled-1',
    }));
  const unseen = ['unseen-1', 'unseen-2'].map((executionId) => ({ ...trades[0], executionId }));
  const lines = [...trades, ...unseen, { accountId: ACCOUNT, symbol: SYMBOL, position: '99' }];
  await release.call('operator', 'POST', '/v1/operator/statements', {
    source: venue.source,
    name: 'today.jsonl',
    content: lines.map((line) => JSON.stringify(line)).join('\n'),
  });
  const { differences } = await release.call<{ differences: { id: string; executionId: string | null }[] }>(
    ...(['operator', 'GET', '/v1/operator/differences'] as const),
  );
  const accept = async (key: string, executionId: string): Promise<void> => {
    const id = differences.find((each) => each.executionId === executionId)?.id;
    await release.call(key, 'POST', `/v1/operator/differences/${id}/accept`, {
      reason: 'known to the broker',
    });
  };
  await accept('operator', 'unseen-1');
  await accept('operator', 'unseen-2');
  await accept('second-operator', 'unseen-2');
}

/** The name of each order says what it waits for. */
async function storeOpenOrders(trader: Trader, expireAt: Date): Promise<void> {
  await trader.submit('unacknowledged', {}, { acknowledge: false });
  await trader.awaitOrder('unacknowledged', { status: 'UNACKNOWLEDGED' });
  await trader.submit('resting');
  await trader.submit('partly-filled');
  await trader.fill('partly-filled', 1, '4');
  await trader.submit('often-filled');
  for (let number = 1; number < 8; number += 1) await trader.fill('often-filled', number, '1');
  await trader.submit('day', { timeInForce: 'day' });
  await trader.submit('good-till-date', { timeInForce: 'gtd', expireAt: expireAt.toISOString() });
  await trader.submit('not-cancelled');
  await trader.cancel('not-cancelled');
  await trader.report('not-cancelled', 'CANCEL_REJECTED', 1, { attempt: 1, reason: 'too late' });
  if (hasBackend(trader.release.version)) await storeOpenClose(trader.release);
  await trader.submit('being-cancelled');
  await trader.cancel('being-cancelled');
  await trader.submit('being-replaced');
  await trader.replace('being-replaced', 'change-1', { quantity: '12', limitPrice: '1.09' });
  await trader.submit('sent', {}, { acknowledge: false });
}

/** An order that Kafka may or may not have when it dies, and one that waits for the quote gate. */
export async function storeInterruptedOrders(trader: Trader, dataDir: string): Promise<void> {
  // A broker that is dead refuses the connection, which proves that it has no order.
  killServer(dataDir, 'kafka', 'SIGSTOP');
  await trader.submit('in-doubt', {}, { acknowledge: false });
  process.kill(trader.release.system.services['quote-health'].pid, 'SIGSTOP');
  await trader.submit('undecided', {}, { acknowledge: false });
  killServer(dataDir, 'kafka');
}

export function killServer(dataDir: string, name: 'kafka' | 'temporal', signal = 'SIGKILL'): void {
  const server = findRecordedProcess(filesOf(dataDir, name).pid);
  if (server === undefined) throw new Error(`${name} does not run`);
  process.kill(server.pid, signal);
}
