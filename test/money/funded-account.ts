import { randomUUID } from 'node:crypto';
import { adjustmentRequestBody } from '../../src/contracts/adjustments';
import { instrumentLine, type Instrument } from '../../src/contracts/instruments';
import type { PositionDifference } from '../../src/contracts/maintenance';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { findFunds, listBalances } from '../../src/db/money/balances';
import { listEntries } from '../../src/db/money/entries';
import { bookMovements } from '../../src/db/executions/movements';
import { decideTransfer } from '../../src/db/money/transfers';
import { createApiKey } from '../../src/db/operators/api-keys';
import type { Pool } from '../../src/db/pool';
import { proposeAdjustment } from '../../src/db/positions/adjustments';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import type { Execution } from '../../src/domain/execution';
import { TESTER } from '../support/author';
import { LimitedAccount } from '../orders/limited-account';
import { anExecutionOf, applyTo } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { bookBesideOrders } from '../positions/splits';

export const FULL = { settlement: 'full', moneyDecimals: '2' } as const;
export const PROFIT = { settlement: 'profit', moneyDecimals: '2' } as const;

export function anInstrument(symbol: string, change: object = {}): Instrument {
  const steps = { lotSize: '1', tickSize: '0.001', minQuantity: '1', maxQuantity: '100000' };
  return instrumentLine.parse({ symbol, baseCurrency: symbol, quoteCurrency: 'USD', ...steps, ...change });
}

/** Imports a share, an option, a currency pair and a future, and allows transfers. */
export async function openMarket(pool: Pool): Promise<void> {
  const pair = { baseCurrency: 'BTC', quoteCurrency: 'USDT', lotSize: '0.0001', minQuantity: '0.0001' };
  const instruments = [
    anInstrument('ACME', { ...FULL, stopOrders: 'stop' }),
    anInstrument('CALL', { ...FULL, multiplier: '100' }),
    anInstrument('BTCUSDT', { ...FULL, ...pair, settlement: 'spot' }),
    anInstrument('ES', { ...PROFIT, multiplier: '50' }),
  ];
  await importInstruments(pool, instruments, TESTER);
  await recordChecked(pool, (await findPublicationState(pool)).database);
}

export interface Traded {
  readonly order: AcceptOrderCommand;
  readonly fill: Execution;
}

export class FundedAccount extends LimitedAccount {
  readonly #pool: Pool;

  private constructor(pool: Pool) {
    super(pool);
    this.#pool = pool;
    this.quoteAt(100);
  }

  static async open(pool: Pool): Promise<FundedAccount> {
    const account = new FundedAccount(pool);
    await createApiKey(pool, account.accountId);
    return account;
  }

  quoteAt(price: number): void {
    this.quote = aVerdict('ACME', { bid: price, ask: price });
  }

  transfer(
    kind: Parameters<typeof decideTransfer>[1]['kind'],
    amount: string,
    change: object = {},
  ): ReturnType<typeof decideTransfer> {
    const request = {
      transferId: randomUUID(),
      accountId: this.accountId,
      currency: 'USD',
      reason: 'a test',
    };
    return decideTransfer(this.#pool, { ...request, kind, amount, ...change }, 'bank');
  }

  /** Books a movement, by default a fee. */
  async report(amount: string, change: object = {}): Promise<void> {
    const identity = {
      source: 'TEST',
      accountId: this.accountId,
      kind: 'FEE',
      movementId: randomUUID(),
    } as const;
    const movement = {
      ...identity,
      revision: 1,
      currency: 'USD',
      amount,
      occurredAt: '2026-03-14T09:26:53Z',
      ...change,
    };
    await inTransaction(this.#pool, (connection) => bookMovements(connection, [movement]));
  }

  /** Buys or, if the quantity is negative, sells at the market, and books the fill. */
  async trade(
    symbol: string,
    signed: string,
    price: string,
    change: Partial<Execution> = {},
  ): Promise<Traded> {
    const quantity = signed.replace('-', '');
    this.quoteAt(Number(price));
    const order = await this.accepted({ symbol, quantity, side: quantity === signed ? 'buy' : 'sell' });
    const fill = anExecutionOf(order, 'FILL', { quantity, price, ...change });
    await applyTo(this.#pool, order, fill);
    return { order, fill };
  }

  async bust({ order, fill }: Traded): Promise<void> {
    await applyTo(this.#pool, order, anExecutionOf(order, 'BUST', { refExecutionId: fill.executionId }));
  }

  async adjust(symbol: string, terms: object): Promise<void> {
    const request = { id: randomUUID(), accountId: this.accountId, symbol, reason: 'a test', ...terms };
    await proposeAdjustment(this.#pool, adjustmentRequestBody.parse(request), 'ann');
    await bookBesideOrders(this.#pool, request.id, this.accountId);
  }

  async available(): Promise<string> {
    return (await findFunds(this.#pool, this.accountId, 'USD')).available;
  }

  /** The balances by currency. They must pass `positions verify`. */
  async balances(): Promise<Record<string, string>> {
    expect(await this.differences()).toEqual([]);
    const rows = await listBalances(this.#pool, { accountId: this.accountId, limit: 10 });
    return Object.fromEntries(rows.map(({ currency, balance }) => [currency, balance]));
  }

  /** The entries in USD, oldest first. */
  async entries(): Promise<string[]> {
    const rows = await listEntries(
      this.#pool,
      { accountId: this.accountId, currency: 'USD' },
      { limit: 100 },
    );
    return rows.toReversed().map(({ kind, amount }) => `${kind} ${amount}`);
  }

  async differences(): Promise<string[]> {
    const found: PositionDifference[] = [];
    await verifyPositions(this.#pool, this.accountId, (difference) => found.push(difference));
    return found.map(
      ({ symbol, where, stored, recomputed }) => `${symbol} ${where}: ${stored}, not ${recomputed}`,
    );
  }
}
