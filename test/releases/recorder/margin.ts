import { join } from 'node:path';
import { waitFor } from '../../support/wait-for';
import { CLOSED_OUT, CLOSING_ORDER, GOLD, LEVERAGED, MAIN } from '../installations';
import type { Details, RunningRelease } from './running-release';
import { PASSIVE } from './trader';

/** Two margin accounts with commissions. Each has a key with its name, and trades at `main`. */
export async function storeMargin(release: RunningRelease): Promise<void> {
  await release.tekil('instruments', 'import', join(__dirname, 'margin-instruments.csv'));
  await release.control(MAIN, 'PUT', '/v1/behaviour', { default: PASSIVE });

  await openAccount(release, LEVERAGED, '10000', '--margin-rate', '0.1', '--margin-price', 'higher');
  await buy(release, LEVERAGED, 'beyond-margin', { quantity: '100' });
  await buy(release, LEVERAGED, 'charged', { quantity: '10' });
  await fill(release, LEVERAGED, 'charged', { quantity: '4', price: '2400' });
  // The open order keeps the schedule of its acceptance.
  await charge(release, LEVERAGED, '1');

  await openAccount(release, CLOSED_OUT, '2000', '--close-out', 'on');
  await buy(release, CLOSED_OUT, 'bought-dear', { quantity: '5' });
  await fill(release, CLOSED_OUT, 'bought-dear', { quantity: '5', price: '3000' });
  await awaitStatus(release, CLOSED_OUT, CLOSING_ORDER, 'NEW');
  await readMargin(release);
}

async function openAccount(
  release: RunningRelease,
  accountId: string,
  amount: string,
  ...terms: readonly string[]
): Promise<void> {
  await release.createKey(accountId, '--account', accountId);
  const deposit = { transferId: accountId, kind: 'DEPOSIT', accountId, amount, currency: 'USD' };
  await release.record('payments', 'POST', '/v1/operator/transfers', { ...deposit, reason: 'a bank wire' });
  const rule = ['--account', accountId, '--margin', 'USD', ...terms];
  await release.tekil('trading', 'set', ...rule, '--reason', 'a margin agreement');
  await charge(release, accountId, '0.5');
}

async function charge(release: RunningRelease, accountId: string, perUnit: string): Promise<void> {
  const schedule = ['--account', accountId, '--per-unit', perUnit, '--minimum', '1'];
  await release.tekil('commission', 'set', ...schedule, '--reason', 'a price list');
}

async function buy(release: RunningRelease, account: string, clientOrderId: string, terms: Details) {
  const order = { clientOrderId, symbol: GOLD, side: 'buy', type: 'limit', limitPrice: '3000' };
  await release.record(account, 'POST', '/v1/orders', { ...order, timeInForce: 'gtc', ...terms });
}

async function fill(release: RunningRelease, accountId: string, clientOrderId: string, trade: Details) {
  await awaitStatus(release, accountId, clientOrderId, 'NEW');
  const execution = {
    ...{ source: MAIN.source, type: 'FILL', executionId: `${clientOrderId}-1`, accountId, clientOrderId },
    ...{ symbol: GOLD, side: 'buy', executedAt: new Date().toISOString(), ...trade },
  };
  await release.control(MAIN, 'POST', '/v1/executions', { execution });
  await waitFor(`the fill of ${clientOrderId}`, async () => {
    const { fills } = await release.call<{ fills: unknown[] }>(accountId, 'GET', '/v1/fills');
    return fills.length > 0;
  });
}

async function awaitStatus(release: RunningRelease, account: string, clientOrderId: string, status: string) {
  await waitFor(`${clientOrderId} to be ${status}`, async () => {
    const order = await release.call(account, 'GET', `/v1/orders/${clientOrderId}`);
    return order['status'] === status;
  });
}

async function readMargin(release: RunningRelease): Promise<void> {
  for (const account of [LEVERAGED, CLOSED_OUT]) {
    for (const path of ['fills', 'balances', 'balances/USD/entries'])
      await release.record(account, 'GET', `/v1/${path}`);
    // The answer depends on the present price, so only its statements are recorded.
    await release.call(account, 'GET', '/v1/margin');
  }
  await release.record('operator', 'GET', '/v1/operator/commissions');
}
