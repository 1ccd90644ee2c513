import type { TradingRuleChange } from '../../src/contracts/trading';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { storeOrder } from '../../src/db/orders/accept-order';
import { storeReplacement } from '../../src/db/orders/replacements';
import type { Pool } from '../../src/db/pool';
import type { OrderRequest } from '../../src/domain/order';
import type { Quote } from '../../src/domain/price';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { anExecutionOf, anOrderCommand, applyTo, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';

type Command = ReturnType<typeof anOrderCommand>;
type Answer = Readonly<Record<string, unknown>>;

/** An account whose orders are checked against limits, with a quote that the test can change. */
export class LimitedAccount {
  readonly accountId = anOrderCommand().request.accountId;
  quote: GateVerdict = aVerdict('EURUSD', { bid: 1.0844, ask: 1.0846 });
  /** The prices of other symbols. */
  otherQuotes: Readonly<Record<string, Quote>> = {};
  readonly #pool: Pool;
  #replacements = 0;

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  /** Changes the rule of the account, or of one of its symbols. */
  setRule(
    change: Omit<TradingRuleChange, 'reason'>,
    reason = 'a test',
  ): ReturnType<typeof changeTradingRule> {
    return changeTradingRule(this.#pool, { accountId: this.accountId, ...change, reason }, 'tester');
  }

  /** Submits an order. Returns it if it was accepted, otherwise the problem document. */
  async submit(
    change: Partial<OrderRequest>,
  ): Promise<{ readonly order?: Command; readonly refusal?: Answer }> {
    const order = anOrderCommand({ accountId: this.accountId, ...change });
    const { answer, result } = await storeOrder(this.#pool, order, {
      evidence: this.quote,
      findQuote: (symbol) => Promise.resolve(this.otherQuotes[symbol]),
    });
    return result.outcome === 'accepted' ? { order } : { refusal: JSON.parse(answer?.body ?? '') as Answer };
  }

  /** Submits an order that must be accepted. */
  async accepted(change: Partial<OrderRequest>): Promise<Command> {
    const { order, refusal } = await this.submit(change);
    if (order === undefined) throw new Error(`refused: ${JSON.stringify(refusal)}`);
    return order;
  }

  /** Submits an order that must be refused, and returns the problem document. */
  async refused(change: Partial<OrderRequest>): Promise<Answer> {
    const { refusal } = await this.submit(change);
    if (refusal === undefined) throw new Error(`accepted: ${JSON.stringify(change)}`);
    return refusal;
  }

  /** Buys or, if the quantity is negative, sells at the market, and books the fill. */
  async hold(quantity: number, symbol = 'EURUSD'): Promise<void> {
    const size = String(Math.abs(quantity));
    const order = anOrderCommand({
      accountId: this.accountId,
      symbol,
      quantity: size,
      side: quantity > 0 ? 'buy' : 'sell',
    });
    await storeOrder(this.#pool, order, {});
    await applyTo(this.#pool, order, anExecutionOf(order, 'FILL', { quantity: size }));
  }

  replace(order: Command, terms: Partial<OrderRequest>): ReturnType<typeof storeReplacement> {
    this.#replacements += 1;
    const { quantity, limitPrice, stopPrice } = terms;
    const change = {
      ...(quantity === undefined ? {} : { quantity }),
      ...(limitPrice === undefined ? {} : { limitPrice }),
      ...(stopPrice === undefined ? {} : { stopPrice }),
    };
    return storeReplacement(
      this.#pool,
      { ...keyOf(order), replaceId: `r${this.#replacements}`, ...change },
      this.quote,
    );
  }
}
