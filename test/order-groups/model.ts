import { decimal, decimalText, ZERO } from '../../src/domain/decimal';
import type { Execution } from '../../src/domain/execution';
import { isTerminal } from '../../src/domain/order';
import { inSequence, OWN_REPLACEMENT } from '../../src/domain/order-groups/children';
import { changedRequest, withChange } from '../../src/domain/order-groups/exit-changes';
import {
  childIdPrefix,
  firstProgress,
  isExit,
  type ExitsRequest,
  type GroupRequest,
  type Role,
} from '../../src/domain/order-groups/group';
import { firstPlacement, needsTotal, planGroup, withTotalRequests } from '../../src/domain/order-groups/plan';
import type { ChildTerms, Increments, Plan, Situation, Step } from '../../src/domain/order-groups/situation';
import { advanceOrder, beginCancel, withReport } from '../../src/domain/order-progress';
import type { Quote } from '../../src/domain/price';
import { paceTotalRequests, type PacedRequests } from '../../src/domain/total-requests';
import { ModelOrder, type Command, type Report } from './model-order';

/** A group with its planner, the books and a venue, all in memory. Commands and reports travel only when the test lets them. */

const GROUP = { accountId: 'a', symbol: 'ACME', side: 'buy', quantity: '100' } as const;

export const BRACKET: GroupRequest = {
  ...GROUP,
  groupId: 'g',
  entry: { type: 'limit', limitPrice: '100', timeInForce: 'day' },
  stopLoss: { stopPrice: '95' },
  takeProfit: { limitPrice: '110' },
};

export const TWAP: GroupRequest = { ...GROUP, groupId: 't', twap: { slices: 10, intervalSeconds: 60 } };

export const INCREMENTS: Increments = { lotSize: '1', minQuantity: '1', maxQuantity: null, tickSize: '0.01' };

export class GroupModel {
  request: GroupRequest;
  readonly orders: ModelOrder[] = [];
  /** Every step that was stored, as text. */
  readonly steps: string[] = [];
  plan: Plan;
  nowMs = 0;
  /** The position in the books, on the side of the group. */
  held = 0;
  quote: Quote | undefined;
  increments = INCREMENTS;
  isHalted = false;
  isCancelRequested = false;
  isOutdated = false;
  areReportsWaiting = false;
  /** How the venue answers the next commands. */
  habits = {
    rejectsNew: false,
    losesNew: false,
    rejectsReplace: false,
    rejectsMoves: false,
    statesTotal: true,
    answersQuestions: true,
  };
  #reports = 0;

  constructor(request: GroupRequest) {
    this.request = request;
    this.plan = { ...firstProgress(request), steps: [] };
    if (request.entry === undefined && request.twap === undefined) this.held = Number(request.quantity);
    this.#store(firstPlacement(request, INCREMENTS));
  }

  get situation(): Situation {
    const { request, plan: before, isCancelRequested, isOutdated, increments, nowMs } = this;
    const children = inSequence(
      this.orders.map((order) => {
        const change = isExit(order.role) ? before.state.changes?.[order.role] : undefined;
        return { ...order.child, sinceChange: order.sinceChange(change?.attempts[order.id]) };
      }),
    );
    const exits = children.filter(({ role }) => isExit(role));
    return {
      ...{ request, before, isCancelRequested, isOutdated, increments, nowMs, acceptedAtMs: 0 },
      children,
      ...{
        held: String(exits.reduce((held, exit) => held - Number(exit.missingQuantity), this.held)),
        isChecked: false,
        isUnfunded: false,
        answerTimeoutMs: 30_000,
        firstQuote: '100',
      },
      quote: this.isHalted ? undefined : this.quote,
    };
  }

  order(name: string): ModelOrder {
    return this.orders.find(({ id }) => id === `${this.request.groupId}:${name}`)!;
  }

  /** Plans and stores the steps, as one run of the activity does. */
  advance(): void {
    this.plan = planGroup(this.situation);
    for (const step of this.plan.steps) this.#store(step);
    const second = planGroup(this.situation);
    if (second.steps.length > 0) throw new Error(`a second plan has steps: ${JSON.stringify(second.steps)}`);
    this.plan = withTotalRequests(second, this.#requestTotals());
  }

  #requestTotals(): PacedRequests {
    const { areReportsWaiting, nowMs } = this;
    const orders = this.orders.filter(({ child }) => needsTotal(child));
    const awaited = orders.map(({ id, totalRequests }) => ({ id, ...totalRequests, areReportsWaiting }));
    const paced = paceTotalRequests(awaited, 'group', nowMs);
    for (const order of orders.filter(({ id }) => paced.due.includes(id))) {
      order.totalRequests = { requests: order.totalRequests.requests + 1, requestedAtMs: nowMs };
      order.commands.push({ do: 'ask' });
      this.steps.push(`ask ${order.id}`);
    }
    return paced;
  }

  /** Lets everything travel and the group plan until nothing moves, except for the orders that are named. */
  settle(...silent: readonly string[]): void {
    const moving = (): ModelOrder[] =>
      this.orders.filter((order) => !silent.some((name) => this.order(name) === order));
    for (let round = 0; round < 100; round += 1) {
      for (const order of moving()) while (this.receive(order) || this.book(order));
      this.advance();
      if (moving().every(({ commands }) => commands.length === 0)) return;
    }
    throw new Error(`the group does not come to rest: ${this.steps.slice(-5).join(', ')}`);
  }

  /** Stores an accepted change of the exits. */
  changeExits(request: ExitsRequest): void {
    const changes = withChange(this.plan.state.changes, request, this.situation.children);
    this.plan = { ...this.plan, state: { ...this.plan.state, changes } };
    this.request = changedRequest(this.request, changes);
    this.steps.push(`change ${JSON.stringify(request)}`);
  }

  cancelOrder(order: ModelOrder): void {
    if (isTerminal(order.progress.status) || order.progress.isCancelPending) return;
    order.progress = beginCancel(order.progress, order.progress.cancelAttempt + 1);
    order.cancelledAtMs = this.nowMs;
    order.commands.push({ do: 'cancel' });
  }

  /** The venue fills an order. */
  fill(order: ModelOrder, quantity = order.unfilled, isWithheld = false): void {
    if (quantity > order.unfilled) throw new Error(`${order.id} has only ${order.unfilled} unfilled`);
    order.atVenue.filled += quantity;
    if (order.unfilled === 0) order.atVenue.status = 'FILLED';
    (isWithheld ? order.withheld : order.reports).push({ type: 'FILL', traded: quantity });
  }

  /** The venue fills an order and ends it. It states the total at once, and the fill waits for `relay`. */
  fillLate(order: ModelOrder, quantity: number): void {
    this.fill(order, quantity);
    order.relayed.push(order.reports.pop()!);
    if (order.unfilled === 0) {
      this.#answer(order);
      return;
    }
    order.atVenue.status = 'EXPIRED';
    const change = { cumulativeQuantity: String(order.atVenue.filled) };
    order.reports.push(...order.withheld.splice(0), { type: 'EXPIRED', change });
  }

  relay(order: ModelOrder): void {
    order.reports.push(...order.relayed.splice(0));
  }

  /** The venue doesn't work a busted quantity of a filled order again. The order's workflow asks about it. */
  bust(order: ModelOrder, quantity: number): void {
    order.atVenue.filled -= quantity;
    order.isAmended = true;
    this.relay(order);
    order.reports.push(...order.withheld.splice(0), { type: 'BUST', traded: -quantity });
    if (order.atVenue.status === 'FILLED') order.atVenue.status = 'CANCELLED';
    order.commands.push({ do: 'ask' });
  }

  /** The venue ends an order. */
  end(order: ModelOrder, type: 'CANCELLED' | 'EXPIRED' | 'REJECTED' = 'CANCELLED'): void {
    order.atVenue.status = type;
    const statesTotal = this.habits.statesTotal && type !== 'REJECTED';
    const busted =
      order.reports.filter((report) => report.type === 'BUST').length > 0 ||
      order.reportedFills > order.atVenue.filled;
    if (statesTotal) order.reports.push(...order.withheld.splice(0));
    const change = statesTotal && !busted ? { cumulativeQuantity: String(order.atVenue.filled) } : {};
    order.reports.push({ type, change });
  }

  /** The venue gets the next command of an order. Returns false if there is none. */
  receive(order: ModelOrder): boolean {
    const command = order.commands.shift();
    if (command === undefined) return false;
    if (command.do === 'replace') this.#replace(order, command);
    else if (command.do === 'new') this.#enter(order);
    else if (command.do === 'ask') this.#answer(order);
    else if (order.atVenue.status === 'LIVE') this.end(order);
    else this.#refuse(order, { type: 'CANCEL_REJECTED', change: { attempt: order.progress.cancelAttempt } });
    return true;
  }

  /** Tekil books the next report of an order. Returns false if there is none. */
  book(order: ModelOrder): boolean {
    const report = order.reports.shift();
    if (report === undefined) return false;
    const { type, change, traded = 0 } = report;
    this.#reports += 1;
    const executedAt = new Date(1_800_000_000_001 + this.#reports * 1_000).toISOString();
    const execution = { type, executionId: String(this.#reports), executedAt, ...change } as Execution;
    if (type.startsWith('REPLACE')) this.#bookAnswer(order, change!.attempt!, type === 'REPLACED');
    order.progress = advanceOrder(order.progress, execution, {
      totals: { quantity: decimal(String(traded)), cost: ZERO },
      terms: type === 'REPLACED' ? confirmedTerms(order, change!.attempt!) : undefined,
    });
    order.changedAtMs = this.nowMs;
    order.reportedFills += Math.max(traded, 0);
    this.held += order.terms.side === this.request.side ? traded : -traded;
    return true;
  }

  #bookAnswer(order: ModelOrder, attempt: number, isReplaced: boolean): void {
    const { isResizing } = order.replacements[attempt - 1]!;
    const before = order.replacements
      .slice(0, attempt - 1)
      .findLast((each) => each.isResizing === isResizing);
    const failures = isReplaced ? 0 : (before?.failures ?? 0) + 1;
    const status = isReplaced ? 'REPLACED' : 'REJECTED';
    Object.assign(order.replacements[attempt - 1]!, { status, failures, changedAtMs: this.nowMs });
    order.progress = { ...order.progress, requestedQuantity: null };
  }

  #enter(order: ModelOrder): void {
    if (this.habits.losesNew) {
      order.progress = withReport(order.progress, { isOverdue: true });
      order.commands.push({ do: 'ask' });
    } else if (this.habits.rejectsNew) {
      this.end(order, 'REJECTED');
    } else {
      order.atVenue.status = 'LIVE';
      order.reports.push({ type: 'NEW' });
    }
  }

  #replace(
    order: ModelOrder,
    { attempt, quantity, stopPrice, limitPrice }: Extract<Command, { do: 'replace' }>,
  ): void {
    const { atVenue } = order;
    const isMove = stopPrice !== atVenue.stopPrice || limitPrice !== atVenue.limitPrice;
    const isRejected = this.habits.rejectsReplace || (isMove && this.habits.rejectsMoves);
    if (atVenue.status !== 'LIVE' || isRejected || Number(quantity) <= atVenue.filled) {
      this.#refuse(order, { type: 'REPLACE_REJECTED', change: { attempt } });
      return;
    }
    Object.assign(atVenue, { quantity: Number(quantity), stopPrice, limitPrice });
    order.reports.push({ type: 'REPLACED', change: { attempt } });
  }

  /** The order's workflow asks about an order after such a refusal. */
  #refuse(order: ModelOrder, report: Report): void {
    order.reports.push(report);
    order.commands.push({ do: 'ask' });
  }

  #answer(order: ModelOrder): void {
    if (!this.habits.answersQuestions) return;
    const { status } = order.atVenue;
    const change = { orderStatus: status === 'UNKNOWN' ? 'REJECTED' : status } as const;
    order.reports.push(...order.withheld.splice(0), { type: 'STATUS', change });
  }

  #store(step: Step): void {
    if (step.do === 'place') {
      this.#place(step.role, step.terms);
      return;
    }
    const order = this.orders.find(({ id }) => id === step.clientOrderId)!;
    this.steps.push(
      [step.do, order.id, ...(step.do === 'replace' ? Object.values(step.terms) : [])].join(' '),
    );
    if (step.do === 'cancel') this.cancelOrder(order);
    if (step.do !== 'replace') return;
    const { quantity = decimalText(order.progress.quantity), stopPrice = order.progress.stopPrice } =
      step.terms;
    const limitPrice = step.terms.limitPrice ?? order.progress.limitPrice;
    order.replacements.push({
      attempt: order.replacements.length + 1,
      limitPrice,
      replaceId: OWN_REPLACEMENT,
      status: 'PENDING',
      quantity,
      stopPrice,
      failures: 0,
      isResizing: step.terms.quantity !== undefined,
      changedAtMs: this.nowMs,
    });
    order.progress = { ...order.progress, requestedQuantity: decimal(quantity) };
    order.commands.push({
      do: 'replace',
      attempt: order.replacements.length,
      quantity,
      stopPrice,
      limitPrice,
    });
  }

  #place(role: Role, terms: ChildTerms): void {
    const number = this.orders.filter((order) => order.role === role).length + 1;
    const id = `${childIdPrefix(this.request.groupId, role)}${number}`;
    const isRefused = role === 'slice' && this.isHalted;
    this.orders.push(new ModelOrder(id, role, terms, this.nowMs, isRefused));
    this.steps.push(`${isRefused ? 'refuse' : 'place'} ${id} ${terms.quantity}`);
  }
}

function confirmedTerms({ replacements }: ModelOrder, attempt: number) {
  const { quantity, stopPrice, limitPrice } = replacements[attempt - 1]!;
  return { attempt, quantity, limitPrice, ...(stopPrice === null ? {} : { stopPrice }) };
}
