import type { OrderRecord } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { MAX_ANSWER_AGE_MS } from './unknown-order';
import type { VenueReport } from './venue-report';

interface OpenCheck {
  readonly attempt: number;
  readonly calledAtMs: number;
  /** The time of the order's next status request of any kind. */
  readonly untilMs: number;
}

/** The oldest are forgotten beyond these numbers. Their late answers count like those to the kit's own status requests. */
const MAX_ORDERS = 50_000;
const MAX_CHECKS_PER_ORDER = 10;

/** Tells the answers to checks from those to other status requests. Each check takes one answer at most. */
export class OpenChecks {
  /** The unanswered checks of each order, the oldest first. */
  readonly #checks = new Map<string, readonly OpenCheck[]>();

  /** Notes a call of `send` with a status request. */
  asking({ orderId, attempt, isCheck }: IdentifiedCommand, calledAtMs: number): void {
    const earlier = this.#of(orderId).map((each) => ({
      ...each,
      untilMs: Math.min(each.untilMs, calledAtMs),
    }));
    this.#keep(
      orderId,
      isCheck === true ? [...earlier, { attempt, calledAtMs, untilMs: Infinity }] : earlier,
    );
  }

  /** Notes that a check certainly wasn't sent. */
  withdraw({ orderId, attempt }: IdentifiedCommand): void {
    const others = this.#of(orderId).filter((each) => each.attempt !== attempt);
    this.#keep(orderId, others);
  }

  /**
   * Closes the check that a report answers. Returns the attempt of the order's latest check, which is the one that Tekil waits for, or
   * undefined for any other report.
   */
  take(
    { id, type, askedAtMs }: VenueReport,
    { orderId, commands }: Pick<OrderRecord, 'orderId' | 'commands'>,
    receivedAtMs: number,
  ): number | undefined {
    if (type !== 'STATUS') return undefined;
    if (commands.some((each) => each.id === id && each.command === 'STATUS_REQUEST')) return undefined;
    const open = this.#of(orderId);
    const index = open.findIndex(({ calledAtMs, untilMs }) =>
      askedAtMs === undefined
        ? calledAtMs <= receivedAtMs && receivedAtMs < calledAtMs + MAX_ANSWER_AGE_MS
        : calledAtMs <= askedAtMs && askedAtMs < untilMs,
    );
    if (index === -1) return undefined;
    this.#keep(orderId, open.toSpliced(index, 1));
    return open.at(-1)?.attempt;
  }

  #of(orderId: string): readonly OpenCheck[] {
    return this.#checks.get(orderId) ?? [];
  }

  #keep(orderId: string, checks: readonly OpenCheck[]): void {
    this.#checks.delete(orderId);
    if (checks.length > 0) this.#checks.set(orderId, checks.slice(-MAX_CHECKS_PER_ORDER));
    const [oldest = ''] = this.#checks.keys();
    if (this.#checks.size > MAX_ORDERS) this.#checks.delete(oldest);
  }
}
