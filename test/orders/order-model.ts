import { amendmentsByFill, effectiveTrade, type Amendment } from '../../src/domain/amendment';
import { decimal, decimalText, ZERO, type Decimal } from '../../src/domain/decimal';
import { executionIdentityText, type Execution, type ExecutionType } from '../../src/domain/execution';
import { advanceOrder, type OrderProgress, type Totals } from '../../src/domain/order-progress';
import { liveQuantity, type AmendedFills, type ConfirmedTerms } from '../../src/domain/order-state';

/** A message of the venue about the order of the model. */
export function aReport(type: ExecutionType, change: Partial<Execution> = {}): Execution {
  return {
    source: 'SIM',
    type,
    executionId: 'E1',
    accountId: 'acme',
    clientOrderId: 'A-1',
    symbol: 'EURUSD',
    side: 'buy',
    executedAt: '2026-03-14T09:26:53Z',
    ...change,
  };
}

/** What clients, limits and cancel-all see of an order. */
export interface SeenOrder {
  readonly status: string;
  readonly terms: string;
  readonly filled: string;
  readonly cost: string;
  readonly live: string;
  readonly overfilled: boolean;
  readonly venueOrderId: string | null;
  readonly endReason: string | null;
}

type Replacement = ConfirmedTerms & { readonly status: 'UNANSWERED' | 'REPLACED' | 'REJECTED' };

/** An order "buy 10 limit 1.08" in memory. It books executions as the database does, with the same pure functions. */
export class OrderModel {
  order: OrderProgress = {
    status: 'PENDING_NEW',
    reports: {},
    quantity: decimal('10'),
    limitPrice: '1.08',
    stopPrice: null,
    requestedQuantity: null,
    cumulativeQuantity: ZERO,
    cumulativeCost: ZERO,
    overfilled: false,
    attention: [],
    unansweredCancels: 0,
    venueOrderId: null,
    cancelAttempt: 0,
    isCancelPending: false,
    cancelRejections: 0,
    endReason: null,
  };
  readonly #seen = new Set<string>();
  readonly #fills = new Map<string, Execution>();
  readonly #amendments: Amendment[] = [];
  #replacements: readonly Replacement[];

  /** @param sent the terms of each REPLACE command; the venue hasn't answered any */
  constructor(sent: readonly Omit<ConfirmedTerms, 'attempt'>[] = []) {
    this.#replacements = sent.map((terms, index) => ({ ...terms, attempt: index + 1, status: 'UNANSWERED' }));
    this.order = { ...this.order, requestedQuantity: this.#requestedQuantity() };
  }

  apply(batch: readonly Execution[]): void {
    const fresh = batch.filter((execution) => {
      const identity = executionIdentityText(execution);
      const isNew = !this.#seen.has(identity);
      this.#seen.add(identity);
      return isNew;
    });
    for (const execution of fresh) this.#answerReplacement(execution);
    this.order = { ...this.order, requestedQuantity: this.#requestedQuantity() };
    for (const execution of fresh) {
      const terms =
        execution.type === 'REPLACED'
          ? this.#replacements.find(({ attempt }) => attempt === execution.attempt)
          : undefined;
      const totals = this.#book(execution);
      this.order = advanceOrder({ ...this.order, amended: this.#amended() }, execution, { totals, terms });
    }
  }

  get seen(): SeenOrder {
    const { status, quantity, limitPrice, cumulativeQuantity, cumulativeCost, ...order } = this.order;
    return {
      status,
      terms: `${decimalText(quantity)} at ${limitPrice}`,
      filled: decimalText(cumulativeQuantity),
      cost: decimalText(cumulativeCost),
      live: decimalText(liveQuantity(this.order)),
      overfilled: order.overfilled,
      venueOrderId: order.venueOrderId,
      endReason: order.endReason,
    };
  }

  /** A confirmation wins over a rejection. The answer to a status request settles what has no answer. */
  #answerReplacement({ type, attempt }: Execution): void {
    this.#replacements = this.#replacements.map((each) => {
      if (type === 'REPLACED' && each.attempt === attempt) return { ...each, status: 'REPLACED' };
      const isRejected = type === 'STATUS' || (type === 'REPLACE_REJECTED' && each.attempt === attempt);
      return isRejected && each.status === 'UNANSWERED' ? { ...each, status: 'REJECTED' } : each;
    });
  }

  #requestedQuantity(): Decimal | null {
    const confirmed = Math.max(
      0,
      ...this.#replacements.filter(({ status }) => status === 'REPLACED').map(({ attempt }) => attempt),
    );
    return this.#replacements
      .filter(({ status, attempt }) => status === 'UNANSWERED' && attempt > confirmed)
      .map(({ quantity }) => decimal(quantity))
      .reduce<Decimal | null>((most, each) => (most === null || each.gt(most) ? each : most), null);
  }

  #book(execution: Execution): Totals | undefined {
    const { type, executionId, refExecutionId = '', quantity, price, executedAt } = execution;
    const before = this.#totals();
    if (type === 'FILL') this.#fills.set(executionId, execution);
    else if (type === 'BUST') this.#amendments.push({ type, executionId, refExecutionId, executedAt });
    else if (type === 'CORRECT' && quantity !== undefined && price !== undefined) {
      const terms = { quantity: decimal(quantity), price: decimal(price) };
      this.#amendments.push({ type, executionId, refExecutionId, executedAt, ...terms });
    } else return undefined;
    const after = this.#totals();
    return { quantity: after.quantity.minus(before.quantity), cost: after.cost.minus(before.cost) };
  }

  #amended(): AmendedFills | undefined {
    const byFill = amendmentsByFill(new Set(this.#fills.keys()), this.#amendments);
    const at = [...byFill.values()]
      .flat()
      .map(({ executedAt }) => executedAt)
      .toSorted()
      .at(-1);
    const largest = [...this.#fills.values()].map(({ executionId, quantity = '' }) =>
      (byFill.get(executionId) ?? []).reduce(
        (most, each) => (each.quantity?.gt(most) === true ? each.quantity : most),
        decimal(quantity),
      ),
    );
    const fills = [...byFill].map(([executionId, amendments]) => {
      const { quantity = '', price = '' } = this.#fills.get(executionId)!;
      return { fill: { executionId, quantity: decimal(quantity), price: decimal(price) }, amendments };
    });
    return at === undefined
      ? undefined
      : { at, fills, tradedQuantity: largest.reduce((sum, each) => sum.plus(each), ZERO) };
  }

  #totals(): Totals {
    const byFill = amendmentsByFill(new Set(this.#fills.keys()), this.#amendments);
    let totals: Totals = { quantity: ZERO, cost: ZERO };
    for (const { executionId, quantity = '', price = '' } of this.#fills.values()) {
      const reported = { executionId, quantity: decimal(quantity), price: decimal(price) };
      const counted = effectiveTrade(reported, byFill.get(executionId) ?? []);
      totals = {
        quantity: totals.quantity.plus(counted.quantity),
        cost: totals.cost.plus(counted.quantity.times(counted.price)),
      };
    }
    return totals;
  }
}
