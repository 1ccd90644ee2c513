import { join } from 'node:path';
import { CLOSED_OUT, CLOSING_ORDER, GOLD, LEVERAGED, MAIN } from '../installations';
import type { RunningRelease } from './running-release';
import { Trader } from './trader';

/** Two margin accounts with commissions. Each has a key with its name, and trades at `main`. */
export async function storeMargin(release: RunningRelease): Promise<void> {
  await release.tekil('instruments', 'import', join(__dirname, 'margin-instruments.csv'));
  const limitPrice = '3000';

  const leveraged = await openAccount(
    release,
    LEVERAGED,
    '10000',
    '--margin-rate',
    '0.1',
    '--margin-price',
    'higher',
  );
  await leveraged.submit('beyond-margin', { quantity: '100', limitPrice });
  await leveraged.submit('charged', { quantity: '10', limitPrice });
  await leveraged.fill('charged', 1, '4', { price: '2400' });
  // The open order keeps the schedule of its acceptance.
  await charge(release, LEVERAGED, '1');

  const closedOut = await openAccount(release, CLOSED_OUT, '2000', '--close-out', 'on');
  await closedOut.submit('bought-dear', { quantity: '5', limitPrice });
  await closedOut.fill('bought-dear', 1, '5', { price: limitPrice });
  await closedOut.awaitOrder(CLOSING_ORDER, { status: 'NEW' });
  await readMargin(release);
}

async function openAccount(
  release: RunningRelease,
  accountId: string,
  amount: string,
  ...terms: readonly string[]
): Promise<Trader> {
  await release.createKey(accountId, '--account', accountId);
  const deposit = { transferId: accountId, kind: 'DEPOSIT', accountId, amount, currency: 'USD' };
  await release.record('payments', 'POST', '/v1/operator/transfers', { ...deposit, reason: 'a bank wire' });
  const rule = ['--account', accountId, '--margin', 'USD', ...terms];
  await release.tekil('trading', 'set', ...rule, '--reason', 'a margin agreement');
  await charge(release, accountId, '0.5');
  return new Trader(release, MAIN, { accountId, symbol: GOLD, trader: accountId, reader: accountId });
}

async function charge(release: RunningRelease, accountId: string, perUnit: string): Promise<void> {
  const schedule = ['--account', accountId, '--per-unit', perUnit, '--minimum', '1'];
  await release.tekil('commission', 'set', ...schedule, '--reason', 'a price list');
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
