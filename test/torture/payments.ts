import { setTimeout as sleep } from 'node:timers/promises';
import { instrumentLine } from '../../src/contracts/instruments';
import { setSchedule } from '../../src/db/money/commission-schedules';
import type { Pool } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { MARGIN, MULTIPLIER, SAVINGS, SCHEDULES, type Payment } from './checker/money';
import { NIGHT_SYMBOLS } from './checker/night-terms';

const PAUSE_MS = 700;
const COPIES = 3;
/** In turns, for each trading account. The savings can't pay both withdrawals, which race each other. */
const ROUNDS = [
  (accountId: string) => [{ kind: 'DEPOSIT', accountId, amount: '3000.01' }],
  (accountId: string) => [
    { kind: 'TRANSFER', accountId, toAccountId: SAVINGS, amount: '100' },
    { kind: 'TRANSFER', accountId: SAVINGS, toAccountId: accountId, amount: '3.5' },
    { kind: 'CORRECTION', accountId, amount: '-0.07' },
  ],
  (accountId: string) => [
    { kind: 'WITHDRAWAL', accountId: SAVINGS, amount: '90' },
    { kind: 'WITHDRAWAL', accountId: SAVINGS, amount: '91' },
    { kind: 'WITHDRAWAL', accountId, amount: '1250.25' },
  ],
];

/** Gives the symbols their terms and commissions. */
export async function setUpSymbols(pool: Pool): Promise<void> {
  const instrument = instrumentLine.parse({
    ...{ symbol: SYMBOL, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.0001' },
    ...{
      stopOrders: 'stop',
      minQuantity: '1',
      maxQuantity: '1000',
      multiplier: String(MULTIPLIER),
      settlement: 'full',
      moneyDecimals: '2',
    },
  });
  const leveraged = [...MARGIN.symbols, ...Object.keys(NIGHT_SYMBOLS)].map((symbol) =>
    anInstrument(symbol, {
      baseCurrency: symbol.replace(/(USD|CHF)$/, ''),
      quoteCurrency: NIGHT_SYMBOLS[symbol] ?? 'USD',
      stopOrders: 'stop',
      ...{ ...PROFIT, multiplier: MARGIN.multiplier },
      ...{ marginRate: MARGIN.initialRate, maintenanceRate: MARGIN.maintenanceRate },
    }),
  );
  await importInstruments(pool, [instrument, ...leveraged], TESTER);
  const { reason, by } = TESTER;
  await setSchedule(pool, { ...SCHEDULES.usual, reason }, by);
  for (const symbol of MARGIN.symbols) await setSchedule(pool, { ...SCHEDULES.margin, symbol, reason }, by);
}

/** Gives one account the cash check. Returns the client of the payment system. */
export async function setUpMoney(system: TestSystem, checkedId: string): Promise<ApiClient> {
  const { reason, by } = TESTER;
  await changeTradingRule(system.database.pool, { accountId: checkedId, funds: 'cash', reason }, by);
  await changeTradingRule(system.database.pool, { accountId: SAVINGS, funds: 'cash', reason }, by);
  return system.client(SAVINGS, 'read', { mayMoveMoney: true });
}

/**
 * Moves money until `isFinishing` returns true, and adds each payment to `payments`. It is sent several times at once, then with
 * another amount, and again at the end.
 * @param pay sends a request until it has a final answer
 */
export async function movePayments(
  accountIds: readonly string[],
  payments: Payment[],
  pay: (payment: Payment, isDifferent?: boolean) => Promise<void>,
  isFinishing: () => boolean,
): Promise<void> {
  for (let count = 0; !isFinishing(); count += 1) {
    const accountId = accountIds[Math.floor(count / ROUNDS.length) % accountIds.length]!;
    const round = ROUNDS[count % ROUNDS.length]!(accountId).map(async (terms, index) => {
      const payment = {
        ...terms,
        transferId: `payment-${count}-${index}`,
        currency: 'USD',
        reason: 'a test',
      };
      payments.push(payment);
      await Promise.all(Array.from({ length: COPIES }, () => pay(payment)));
      await pay({ ...payment, amount: '77' }, true);
    });
    await Promise.all(round);
    await sleep(PAUSE_MS);
  }
  for (const payment of payments) await pay(payment);
}
