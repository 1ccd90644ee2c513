import { setTimeout as sleep } from 'node:timers/promises';
import type { ExecutionEvent } from '../../contracts/execution-event';
import type { VenueCommand } from '../../contracts/venue-command';
import { decimal, decimalText, type Decimal } from '../../domain/decimal';
import type { ReportedStatus } from '../../domain/execution';
import { isImmediate, type OrderKey, orderWorkflowId } from '../../domain/order';
import type { Quote } from '../../domain/price';
import { NotSentError, orderStateOf, type IdentifiedCommand, type OrderHistory, type Report } from '../kit';
import { MarketWatch, type PriceFinder } from './market-watch';
import {
  answerTo,
  behaviourSettings,
  fixedPriceOf,
  lastFillMs,
  planOrder,
  planRest,
  trade,
  type BehaviourSettings,
  type OrderPlan,
  type PlanInput,
  type PlannedExecution,
  type VenueAnswer,
  type VenueBehaviour,
} from './venue-behaviour';
import type { RecalledOrder } from './venue-records';

export interface SimulatedVenueParts {
  /** The `source` of the venue's executions. */
  readonly source: string;
  readonly report: Report;
  /** Publishes executions again, for a venue that repeats them. */
  readonly repeat: (events: readonly ExecutionEvent[]) => Promise<void>;
  /** Called if copies couldn't be published. The execution itself is safe in the journal. */
  readonly onCopyLost: (error: unknown) => void;
  /** The venue's reports about an order, also from before a restart. */
  readonly historyOf: (orderId: string) => Promise<OrderHistory>;
  /** The same with what a restored journal has forgotten. */
  readonly recall: (order: IdentifiedCommand) => Promise<RecalledOrder>;
  /** Undefined for an unknown symbol. */
  readonly lastQuote: (symbol: string) => Quote | undefined;
}

interface VenueOrder {
  /** The order with its present quantity and limit price. */
  command: IdentifiedCommand;
  readonly behaviour: VenueBehaviour;
  /** Aborts the rest of the plan. */
  cancellation: AbortController;
  /** Every execution so far. */
  readonly events: ExecutionEvent[];
  /** Those that the venue reports only when it is asked. */
  withheld: readonly ExecutionEvent[];
  status: ReportedStatus;
  /** The market has reached the stop price, so that it doesn't count any more. */
  isTriggered: boolean;
}

/** The oldest order is forgotten when there are more. */
const MAX_ORDERS = 100_000;

/**
 * A venue for demonstrations and tests. It can be told to misbehave like real venues do. Its orders are in memory; those from
 * before a restart come from the journal of its adapter and from the topics.
 */
export class SimulatedVenue {
  behaviours: BehaviourSettings = behaviourSettings.parse({});
  readonly #parts: SimulatedVenueParts;
  readonly #orders = new Map<string, VenueOrder>();
  readonly #market: MarketWatch;

  constructor(parts: SimulatedVenueParts) {
    this.#parts = parts;
    this.#market = new MarketWatch(parts.lastQuote);
  }

  /** Executes a command of the venue adapter. Resolves when the answer, if there is an immediate one, is stored. */
  async send(command: IdentifiedCommand): Promise<void> {
    const { changeAfterMs = 0 } = this.behaviourOf(command);
    const isChange = command.command === 'CANCEL' || command.command === 'REPLACE';
    if (isChange && changeAfterMs > 0) await sleep(changeAfterMs);
    switch (command.command) {
      case 'NEW_ORDER':
        this.#open(command);
        return;
      case 'CANCEL':
        return this.#cancel(await this.#find(command).catch(tryLater), command);
      case 'REPLACE':
        return this.#replace(await this.#find(command).catch(tryLater), command);
      case 'STATUS_REQUEST':
        return this.#answerStatus(await this.#find(command).catch(tryLater), command);
    }
  }

  /** Continues to work orders from before a restart. */
  async resume(orders: readonly IdentifiedCommand[]): Promise<void> {
    for (const command of orders) await this.#find(command);
  }

  /** The present state of an order; undefined if the venue doesn't know it. */
  orderOf(key: OrderKey): { readonly status: ReportedStatus; readonly quantity: string } | undefined {
    const order = this.#orders.get(orderWorkflowId(key));
    return order === undefined ? undefined : { status: order.status, quantity: order.command.quantity };
  }

  /** How the venue treats an order or a command at present. */
  behaviourOf({ symbol }: VenueCommand): VenueBehaviour {
    return this.behaviours.symbols[symbol] ?? this.behaviours.default;
  }

  /** Stops working all orders. */
  stop(): void {
    for (const order of this.#orders.values()) order.cancellation.abort();
  }

  /** Finds an order. One from before a restart is worked again from now on. */
  async #find(command: IdentifiedCommand): Promise<VenueOrder | undefined> {
    const id = orderWorkflowId(command);
    if (this.#orders.has(id)) return this.#orders.get(id);
    const history = await this.#parts.recall(command);
    const { terms, status } = orderStateOf(history);
    if (terms === undefined || this.#orders.has(id)) return this.#orders.get(id);
    if (history.executions.length > 0) {
      const order = this.#addOrder(terms, status, history.executions);
      // Reported now, they would overtake what a recovery restores. It asks afterwards.
      order.withheld = history.unreported ?? [];
      if (status === 'LIVE') this.#workRest(order);
    } else if (history.isReceived === true) {
      this.#open(terms);
    }
    return this.#orders.get(id);
  }

  #open(command: IdentifiedCommand): void {
    const order = this.#addOrder(command, 'LIVE');
    void this.#run(order, planOrder(this.#planInput(order)));
  }

  #workRest(order: VenueOrder): void {
    const filled = filledQuantity(order);
    const remaining = decimal(order.command.quantity).minus(filled);
    const series = `${order.command.command}-${order.command.attempt}-${decimalText(filled)}`;
    void this.#run(order, planRest(this.#planInput(order), decimalText(remaining), series));
  }

  #planInput({ command, behaviour }: VenueOrder): PlanInput {
    const { source, lastQuote } = this.#parts;
    const price =
      fixedPriceOf(behaviour) ?? command.limitPrice ?? command.stopPrice ?? lastQuote(command.symbol);
    return {
      command,
      behaviour,
      source,
      hasPrice: price !== undefined,
      receivedAtMs: Date.parse(command.sentAt),
    };
  }

  async #run(order: VenueOrder, { steps, end }: OrderPlan): Promise<void> {
    const { signal } = order.cancellation;
    let startedAt = performance.now();
    for (const { afterMs, executions, isTrade } of steps) {
      const waitMs = Math.max(0, startedAt + afterMs - performance.now());
      if (!(await pause(waitMs, signal))) return;
      const dueAt = performance.now();
      const done = isTrade ? await this.#trade(order, executions, signal) : executions;
      if (done === undefined || signal.aborted) return;
      startedAt += performance.now() - dueAt;
      void this.#execute(order, done);
    }
    order.status = end;
  }

  /** Waits until the order can trade, and returns its fills. Undefined if it ends before that. */
  async #trade(
    order: VenueOrder,
    planned: readonly PlannedExecution[],
    signal: AbortSignal,
  ): Promise<PlannedExecution[] | undefined> {
    const { command, behaviour } = order;
    const ownPrice = behaviour.price === 'limit' ? (command.limitPrice ?? command.stopPrice) : undefined;
    const fillAt = (price: string): PlannedExecution[] => trade(planned, ownPrice ?? price, Date.now());
    const fixedPrice = fixedPriceOf(behaviour);
    if (fixedPrice !== undefined) return fillAt(fixedPrice);
    const find = priceFinderOf(order);
    let price = this.#market.priceNow(command.symbol, find);
    if (price === undefined && isImmediate(command.timeInForce)) {
      order.status = 'CANCELLED';
      await this.#answer(order, command, 'CANCELLED', 'the market has not reached the limit price');
      return undefined;
    }
    price ??= await this.#market.waitForPrice(command.symbol, find, signal);
    return price && fillAt(decimalText(price));
  }

  async #cancel(known: VenueOrder | undefined, command: IdentifiedCommand): Promise<void> {
    const { cancel } = this.behaviourOf(command);
    if (cancel === 'ignore') return;
    const order = known ?? this.#addOrder(command, 'LIVE');
    // An order that never arrived is certainly not live, so there is nothing to reject.
    const refusal = refusalOf(order, cancel === 'reject' && known !== undefined);
    if (refusal !== undefined) return this.#answer(order, command, 'CANCEL_REJECTED', refusal);
    order.status = 'CANCELLED';
    order.cancellation.abort();
    return this.#answer(order, command, 'CANCELLED', 'cancelled on request');
  }

  async #replace(order: VenueOrder | undefined, command: IdentifiedCommand): Promise<void> {
    const { replace } = this.behaviourOf(command);
    if (replace === 'ignore' || order === undefined) return;
    const filled = filledQuantity(order);
    const remaining = decimal(command.quantity).minus(filled);
    const refusal =
      refusalOf(order, replace === 'reject') ??
      (remaining.lt('0') ? `${decimalText(filled)} is filled already` : undefined);
    if (refusal !== undefined) return this.#answer(order, command, 'REPLACE_REJECTED', refusal);
    order.cancellation.abort();
    order.cancellation = new AbortController();
    order.command = command;
    const answered = this.#answer(order, command, 'REPLACED', 'replaced on request');
    if (remaining.eq('0')) order.status = 'FILLED';
    else this.#workRest(order);
    return answered;
  }

  /** Reports what it has withheld, then says what the order's status is. The kit repeats everything else. */
  async #answerStatus(order: VenueOrder | undefined, command: IdentifiedCommand): Promise<void> {
    if (this.behaviourOf(command).statusRequest === 'ignore') return;
    const { id } = command;
    const executedAt = command.sentAt;
    if (order === undefined) {
      // This venue's trades exist only in its memory, the journal and the topics, so an order that none has was never traded.
      const unknown = { orderStatus: 'UNKNOWN', neverReceived: true, askedAtMs: Date.now() } as const;
      return this.#parts.report([{ id, type: 'STATUS', executedAt, ...unknown }]);
    }
    const amendments = await this.#amendmentsOf(order).catch(tryLater);
    const { filled } = orderStateOf({ commands: [], executions: [...order.events, ...amendments] });
    // A bust or correction can leave quantity unfilled. This venue doesn't work it again.
    const isLeft = order.status === 'FILLED' && filled.lt(order.command.quantity);
    const orderStatus = isLeft ? 'CANCELLED' : order.status;
    // Only checks and the kit's own questions get the total. Tekil also asks after a restore, when the journal may lack fills.
    const cumulativeQuantity = id === command.orderId ? decimalText(filled) : undefined;
    const reports = order.withheld.map((event) => ({ ...event, id: command.orderId }));
    order.withheld = [];
    await this.#parts.report([
      ...reports,
      { id, type: 'STATUS', orderStatus, cumulativeQuantity, executedAt },
    ]);
  }

  async #amendmentsOf({ command }: VenueOrder): Promise<ExecutionEvent[]> {
    const { executions } = await this.#parts.historyOf(command.orderId);
    return executions.filter(({ type }) => type === 'BUST' || type === 'CORRECT');
  }

  async #answer(
    order: VenueOrder,
    command: IdentifiedCommand,
    type: VenueAnswer,
    reason: string,
  ): Promise<void> {
    // The order may have traded while the command was on its way.
    const receivedAtMs = Math.max(Date.parse(command.sentAt), lastFillMs(order.events));
    const input = { command, source: this.#parts.source, receivedAtMs };
    const event = answerTo(input, type, {
      reason,
      ...(type === 'CANCELLED' ? { cumulativeQuantity: decimalText(filledQuantity(order)) } : {}),
    });
    await this.#execute(order, [{ event, published: true }], command.id);
  }

  async #execute(
    order: VenueOrder,
    executions: readonly PlannedExecution[],
    id = order.command.orderId,
  ): Promise<void> {
    const eventsThatAre = (isPublished: boolean): ExecutionEvent[] =>
      executions.filter(({ published }) => published === isPublished).map(({ event }) => event);
    order.events.push(...executions.map(({ event }) => event));
    order.withheld = [...order.withheld, ...eventsThatAre(false)];
    const events = eventsThatAre(true);
    if (events.length === 0) {
      // Tekil doesn't get this report, but the journal has it after a restart.
      if (executions.some(({ event }) => event.type === 'NEW'))
        await this.#parts.report([{ id, raw: 'received without an acknowledgement' }]);
      return;
    }
    await this.#parts.report(events.map((event) => ({ ...event, id })));
    try {
      for (let copy = 1; copy < order.behaviour.copies; copy += 1) await this.#parts.repeat(events);
    } catch (error) {
      this.#parts.onCopyLost(error);
    }
  }

  #addOrder(
    command: IdentifiedCommand,
    status: ReportedStatus,
    events: readonly ExecutionEvent[] = [],
  ): VenueOrder {
    if (this.#orders.size >= MAX_ORDERS) {
      const [oldest] = this.#orders.keys();
      if (oldest !== undefined) this.#orders.delete(oldest);
    }
    const order = {
      command,
      behaviour: this.behaviourOf(command),
      cancellation: new AbortController(),
      events: [...events],
      withheld: [],
      status,
      isTriggered: events.some(({ type }) => type === 'FILL'),
    };
    this.#orders.set(orderWorkflowId(command), order);
    return order;
  }
}

/** The venue couldn't read its records, so it hasn't acted on the command. After any other error, the kit would not try again. */
function tryLater(cause: unknown): never {
  throw new NotSentError('the simulated venue cannot read its records', { cause });
}

/** An order trades at the ask or the bid, once that has reached its stop price, and unless it is beyond its limit. */
function priceFinderOf(order: VenueOrder): PriceFinder {
  const { limitPrice, stopPrice, side } = order.command;
  const [limit, stop] = [limitPrice, stopPrice].map((text) =>
    text === undefined ? undefined : decimal(text),
  );
  const [name, worse] = side === 'buy' ? (['ask', 1] as const) : (['bid', -1] as const);
  return ({ [name]: price }) => {
    order.isTriggered ||= stop?.cmp(price) !== worse;
    return order.isTriggered && (limit === undefined || price.cmp(limit) !== worse) ? price : undefined;
  };
}

/** The reason why an order isn't cancelled or replaced; undefined if it is. */
function refusalOf({ status }: VenueOrder, isRejected: boolean): string | undefined {
  if (isRejected) return 'the venue rejects this for the symbol';
  return status === 'LIVE' ? undefined : `the order is ${status}`;
}

function filledQuantity({ command, events }: VenueOrder): Decimal {
  return orderStateOf({ commands: [command], executions: events }).filled;
}

/** Returns false if the pause was aborted. */
function pause(ms: number, signal: AbortSignal): Promise<boolean> {
  return sleep(ms, true, { signal }).catch(() => false);
}
