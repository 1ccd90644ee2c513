import { randomUUID } from 'node:crypto';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import type { TradingRuleChange } from '../../src/contracts/trading';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { findMargin } from '../../src/db/margin/accounts';
import { judgeLevels } from '../../src/db/margin/levels';
import { decideTransfer } from '../../src/db/money/transfers';
import { createApiKey } from '../../src/db/operators/api-keys';
import type { GroupParts } from '../../src/db/order-groups/advance-group';
import type { Pool } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import { DOUBT_MS, type JumpSettings } from '../../src/domain/margin/jumps';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { samplePage } from '../../src/services/tasks/margin-prices';
import { planCloseOuts } from '../../src/services/tasks/order-groups';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { LimitedAccount } from '../orders/limited-account';
import { anExecutionOf, anOrderCommand, applyTo, DEADLINE_RULES } from '../support/orders';
import { aVerdict } from '../support/quote-source';

const PAIR = {
  ...PROFIT,
  lotSize: '1000',
  minQuantity: '1000',
  maxQuantity: '10000000',
  tickSize: '0.00001',
};

export const INSTRUMENTS = [
  anInstrument('EURUSD', { ...PAIR, baseCurrency: 'EUR', marginRate: '0.04', stopOrders: 'stop' }),
  anInstrument('GBPUSD', { ...PAIR, baseCurrency: 'GBP', marginRate: '0.04' }),
  anInstrument('USDJPY', { ...PAIR, baseCurrency: 'USD', quoteCurrency: 'JPY', marginRate: '0.04' }),
  anInstrument('ES', { ...PROFIT, multiplier: '50', marginRate: '0.05', stopOrders: 'stop' }),
  anInstrument('UK100', { ...PROFIT, quoteCurrency: 'GBP', marginRate: '0.05' }),
];

/** Samples follow each other at once, and stay good while a test runs. */
export const SAMPLING = { tradingDayEnd: DEADLINE_RULES.tradingDayEnd, everyMs: 0, goodForMs: 3_600_000 };

/** A mid, or `bid/ask`. Null closes the gate. */
type Prices = Readonly<Record<string, string | null>>;

/** Prices, samples and close-outs on the real database, each when the test says so. */
export class Market {
  readonly pool: Pool;
  /** Without it, a task that fails for one account fails the test. */
  allowsFailures = false;
  /** Tests of valuations put the market at any price in one step. Those of jumps set this to undefined, which is the default. */
  jumps: JumpSettings | undefined = { percent: '1000000', doubtMs: DOUBT_MS };
  #prices: Prices = { EURUSD: '1.1', GBPUSD: '1.25', USDJPY: '150', ES: '5000', UK100: '8000' };
  /** The gate's clock, on which samples are a second apart. */
  #gateMs = Date.now();

  private constructor(pool: Pool) {
    this.pool = pool;
  }

  static async open(pool: Pool): Promise<Market> {
    await pool.query('delete from margin_prices; delete from margin_levels; delete from trading_rules');
    await importInstruments(pool, INSTRUMENTS, TESTER);
    await recordChecked(pool, (await findPublicationState(pool)).database);
    const market = new Market(pool);
    await market.hold();
    return market;
  }

  get parts(): GroupParts {
    return {
      pool: this.pool,
      rules: DEADLINE_RULES,
      askGate: (symbol) => Promise.resolve(this.verdict(symbol)),
    };
  }

  verdict(symbol: string): GateVerdict {
    const [bid, ask = bid] = this.#prices[symbol]?.split('/').map(Number) ?? [];
    return bid === undefined
      ? { ...aVerdict(symbol), verdict: 'closed', code: 'STALE_QUOTE', reason: 'stale quote' }
      : { ...aVerdict(symbol), bid, ask: ask!, decidedAt: new Date(this.#gateMs).toISOString() };
  }

  /** Changes what the gate says, without a sample. */
  quote(change: Prices): void {
    this.#prices = { ...this.#prices, ...change };
  }

  readonly quotesOf = (symbols: readonly string[]) =>
    Promise.resolve(new Map(symbols.map((each) => [each, this.verdict(each)])));

  /** Takes one reading. */
  async read(change: Prices = {}): Promise<void> {
    this.quote(change);
    this.#gateMs += 1_000;
    await samplePage(this.pool, Object.keys(this.#prices), this.quotesOf, {
      ...SAMPLING,
      jumps: this.jumps,
    });
  }

  /** Takes one reading, and judges the levels. */
  async sample(change: Prices = {}): Promise<void> {
    await this.read(change);
    await judgeLevels(this.pool);
    await this.#requireNoFailure();
  }

  /** Two samples make quotes the price, with a narrow band. Eight also make them that of a market that closes next. */
  async hold(change: Prices = {}, samples = 2): Promise<void> {
    for (let count = 0; count < samples; count += 1) await this.sample(change);
  }

  /** Runs the next round of each close-out. */
  async closeOut(parts = this.parts): Promise<void> {
    await this.pool.query('update margin_levels set round_at = null');
    await planCloseOuts(parts, () => undefined);
    await this.#requireNoFailure();
  }

  async #requireNoFailure(): Promise<void> {
    if (this.allowsFailures) return;
    const { rows } = await this.pool.query('delete from task_failures returning task, account_id, cause');
    if (rows.length > 0) throw new Error(JSON.stringify(rows));
  }

  async account(deposit: string, rule: Partial<TradingRuleChange> = {}): Promise<MarginAccount> {
    const account = new MarginAccount(this);
    await createApiKey(this.pool, account.accountId);
    await account.transfer('DEPOSIT', deposit);
    await account.setRule({ margin: 'USD', closeOut: true, ...rule });
    return account;
  }

  /** It has 10,000, and is long 200,000 EURUSD at 1.1. */
  async accountA(deposit = '10000', rule: Partial<TradingRuleChange> = {}): Promise<MarginAccount> {
    const account = await this.account(deposit, rule);
    await account.trade('EURUSD', '200000', '1.1');
    return account;
  }

  /** It has 25,000, the position of A, and 1 ES at 5,000. */
  async accountB(): Promise<MarginAccount> {
    const account = await this.accountA('25000');
    await account.trade('ES', '1', '5000');
    return account;
  }
}

export class MarginAccount extends LimitedAccount {
  readonly #market: Market;
  readonly #pool: Pool;

  constructor(market: Market) {
    super(market.pool);
    this.#market = market;
    this.#pool = market.pool;
  }

  override submit(change: Parameters<LimitedAccount['submit']>[0]): ReturnType<LimitedAccount['submit']> {
    this.quote = this.#market.verdict(change.symbol ?? 'EURUSD');
    return super.submit(change);
  }

  transfer(kind: 'DEPOSIT' | 'WITHDRAWAL', amount: string, change = {}): ReturnType<typeof decideTransfer> {
    const request = {
      transferId: randomUUID(),
      accountId: this.accountId,
      currency: 'USD',
      reason: 'a test',
    };
    return decideTransfer(this.#pool, { ...request, kind, amount, ...change }, 'bank');
  }

  /** Buys or, if the quantity is negative, sells at the market, and books the fill. */
  async trade(symbol: string, signed: string, price: string, venue?: string): Promise<Execution> {
    const quantity = signed.replace('-', '');
    const side = quantity === signed ? 'buy' : 'sell';
    const order = await this.accepted({ symbol, quantity, side, ...(venue && { venue }) });
    return this.report(order.request.clientOrderId, 'FILL', {
      quantity,
      price,
      ...(venue && { source: venue.toUpperCase() }),
    });
  }

  /** Books what the venue reports about any order of the account. */
  async report(id: string, type: ExecutionType, change: Partial<Execution> = {}): Promise<Execution> {
    const { rows } = await this.#pool.query<{ symbol: string; side: 'buy' | 'sell' }>(
      'select symbol, side from orders where account_id = $1 and client_order_id = $2',
      [this.accountId, id],
    );
    const order: AcceptOrderCommand = anOrderCommand({
      accountId: this.accountId,
      clientOrderId: id,
      ...rows[0],
    });
    const execution = anExecutionOf(order, type, { executedAt: new Date().toISOString(), ...change });
    await applyTo(this.#pool, order, execution);
    return execution;
  }

  margin(): ReturnType<typeof findMargin> {
    return findMargin(this.#pool, this.accountId);
  }

  closingOrders(): Promise<string[]> {
    return this.list(`
      select concat_ws(' ', client_order_id, side, trim_scale(quantity), venue) from orders
      where account_id = $1 and closes_out order by id`);
  }

  /** The open orders with a pending cancel. */
  cancelled(): Promise<string[]> {
    return this.list(`
      select client_order_id from orders
      where account_id = $1 and cancel_requested_at is not null and status in ('PENDING_NEW', 'NEW') order by id`);
  }

  /** The levels that its events have announced. */
  levels(): Promise<string[]> {
    return this.list(`
      select detail ->> 'level' from order_events where account_id = $1 and type = 'MARGIN_CHANGED' order by recorded_at`);
  }

  /** Makes its orders look older. */
  async age(seconds: number): Promise<void> {
    await this.#pool.query(
      `update orders set updated_at = updated_at - $2 * interval '1 s' where account_id = $1`,
      [this.accountId, seconds],
    );
  }

  async list(text: string): Promise<string[]> {
    const { rows } = await this.#pool.query({ text, values: [this.accountId], rowMode: 'array' });
    return rows.flat() as string[];
  }
}
