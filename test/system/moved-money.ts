import { instrumentLine } from '../../src/contracts/instruments';
import type { TransferRequest } from '../../src/contracts/transfers';
import { findFunds } from '../../src/db/money/balances';
import { importInstruments } from '../../src/db/trading/instruments';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { TESTER } from '../support/author';
import type { Store } from '../support/own-server';
import { SYMBOL, type TestSystem } from '../support/system';
import { aDeposit } from '../money/transfers';
import { waitFor } from '../support/wait-for';

async function reportFinancing(system: TestSystem, accountId: string): Promise<void> {
  const value = JSON.stringify({
    ...{ source: 'SIM', accountId, kind: 'FINANCING', movementId: 'F1', revision: 1 },
    ...{ currency: 'CHF', amount: '-2.5', occurredAt: new Date().toISOString() },
  });
  const producer = createAcknowledgedProducer(system.topics.kafka, 20_000);
  await producer.send(system.topics.names.movements, [{ key: accountId, value }]);
  await producer.close();
}

/** The money in the tests of lost stores. Trades move EUR and USD, and everything else CHF. */
export async function depositMoney(system: TestSystem, accountId: string) {
  const { pool } = system.database;
  const instrument = instrumentLine.parse({
    ...{ symbol: SYMBOL, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.0001' },
    ...{ minQuantity: '1', maxQuantity: '1000000', settlement: 'spot', moneyDecimals: '2' },
  });
  await importInstruments(
    pool,
    [instrument, { ...instrument, symbol: 'EURCHF', quoteCurrency: 'CHF' }],
    TESTER,
  );
  const bank = await system.client('bank', 'read', { mayMoveMoney: true });
  const send = (change: Partial<TransferRequest>) =>
    bank.request('POST', '/v1/operator/transfers', aDeposit({ accountId, currency: 'CHF', ...change }));
  const answerTo = (change: Partial<TransferRequest>) =>
    waitFor('the answer to a transfer', async () => {
      const { status, body } = await send(change);
      return [201, 409].includes(status) && body;
    });
  const balanceIn = async (currency: string) => (await findFunds(pool, accountId, currency)).balance;
  const withdrawals = ['400', '700'].map(
    (amount) => ({ transferId: amount, kind: 'WITHDRAWAL', amount }) as const,
  );
  // An account that owes dollars would pay out nothing.
  await answerTo({ transferId: 'dollars', currency: 'USD', amount: '100000' });
  const answers = [await answerTo({})];
  return {
    /** One withdrawal is booked and one refused, and the venue charges financing. */
    async move(): Promise<void> {
      for (const withdrawal of withdrawals) answers.push(await answerTo(withdrawal));
      await reportFinancing(system, accountId);
      await waitFor('the financing', async () => (await balanceIn('CHF')) === '597.5');
    },
    async retryAfterLoss(store: Store): Promise<void> {
      const statuses = (await Promise.all(withdrawals.map(send))).map(({ status }) => status);
      expect(statuses).toEqual(store === 'postgresql' ? [503, 503] : [201, 409]);
    },
    /** @param bought the quantity of all fills */
    async expectRestored(bought: number, paidCents: number): Promise<void> {
      expect(await Promise.all([{}, ...withdrawals].map(answerTo))).toEqual(answers);
      await answerTo({ transferId: 'afterwards', amount: '1' });
      expect(await Promise.all(['CHF', 'EUR', 'USD'].map(balanceIn))).toEqual([
        '598.5',
        String(bought),
        String((10_000_000 - paidCents) / 100),
      ]);
    },
  };
}
