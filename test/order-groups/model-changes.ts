import assert from 'node:assert';
import { findObstacle, removesAllExits } from '../../src/domain/order-groups/change-checks';
import { EXIT_ROLES, type ExitRole, type ExitsRequest } from '../../src/domain/order-groups/group';
import type { GroupModel } from './model';
import type { ModelOrder } from './model-order';

/** A client that changes the exits of a `GroupModel` at random, and judges the result by the venue's orders. */
export class ModelChanges {
  readonly #model: GroupModel;
  readonly #random: () => number;
  /** The price of each exit's latest change; null if that has removed it. */
  readonly #asked = new Map<string, string | null>();
  /** The orders that the client has cancelled since it last changed their exit. */
  readonly #cancelled = new Set<ModelOrder>();
  #count = 0;

  constructor(model: GroupModel, random: () => number) {
    this.#model = model;
    this.#random = random;
    model.habits.rejectsMoves = random() < 0.25;
  }

  change(): void {
    const { situation } = this.#model;
    const sign = situation.request.side === 'buy' ? 1 : -1;
    const priceAt = (distance: number): string =>
      String(100 + sign * (distance + Math.floor(this.#random() * 4)));
    const either = <T>(terms: T): T | null | undefined =>
      [terms, terms, null, undefined][Math.floor(this.#random() * 4)];
    const trailing = this.#random() < 0.25 ? { trailingDistance: '5' } : {};
    const [stopLoss, takeProfit] = [
      either({ stopPrice: priceAt(-9), ...trailing }),
      either({ limitPrice: priceAt(9) }),
    ];
    this.#count += 1;
    const request = { changeId: `c${this.#count}`, stopLoss, takeProfit } as ExitsRequest;
    if (findObstacle(situation, request, false) !== undefined || removesAllExits(situation, request)) return;
    this.#model.changeExits(request);
    this.#note('stopLoss', stopLoss === null ? null : stopLoss?.stopPrice);
    this.#note('takeProfit', takeProfit === null ? null : takeProfit?.limitPrice);
  }

  #note(role: ExitRole, price: string | null | undefined): void {
    if (price === undefined) return;
    this.#asked.set(role, price);
    for (const order of this.#cancelled) if (order.role === role) this.#cancelled.delete(order);
  }

  noteCancel(order: ModelOrder): void {
    this.#cancelled.add(order);
  }

  isCancelled(order: ModelOrder): boolean {
    return this.#cancelled.has(order);
  }

  /** The only stop of a position may be cancelled if the venue doesn't make it smaller, and never because of its price. */
  checkCancels(steps: readonly string[]): void {
    const { orders, plan, request, isCancelRequested } = this.#model;
    const [stop, second] = orders.filter(
      ({ role, child }) => role === 'stopLoss' && /NEW|PARTIALLY|UNACK/.test(child.status),
    );
    if (stop === undefined || second !== undefined || !steps.includes(`cancel ${stop.id}`)) return;
    const isWanted = request.stopLoss !== undefined && !isCancelRequested && Number(plan.openQuantity) > 0;
    const isLast = orders.findLast(({ role }) => role === 'stopLoss') === stop;
    assert(!isWanted || !isLast || stop.child.resizing?.status === 'REJECTED', `${stop.id} is cancelled`);
  }

  checkAtRest(): void {
    const { orders, plan, request } = this.#model;
    for (const role of EXIT_ROLES.filter((each) => this.#asked.has(each))) {
      const [asked, { status }] = [this.#asked.get(role), plan.state.changes![role]!];
      const own = orders.filter((order) => order.role === role);
      const prices = own
        .filter(({ unfilled }) => unfilled > 0)
        .map(({ atVenue }) => atVenue.stopPrice ?? atVenue.limitPrice);
      assert(status !== 'PENDING', `the change of the ${role} is still pending`);
      assert(asked !== null || prices.length === 0, `the removed ${role} works`);
      const trails = role === 'stopLoss' && request.stopLoss?.trailingDistance !== undefined;
      const sign = request.side === 'buy' ? 1 : -1;
      const fits = (price: string | null): boolean =>
        price === asked || (trails && sign * (Number(price) - Number(asked)) > 0);
      const wasRejected = own.some(
        ({ replacements }) => replacements.filter((each) => each.status === 'REJECTED').length >= 3,
      );
      assert(
        prices.every(fits) || (status === 'REFUSED' && wasRejected),
        `the ${role} is at ${prices.join()}, not ${asked}`,
      );
    }
  }
}
