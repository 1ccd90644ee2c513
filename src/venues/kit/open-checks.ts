import type { OrderRecord } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { MAX_ANSWER_AGE_MS, wasAtVenue } from './unknown-order';
import type { VenueReport } from './venue-report';

interface OpenCheck {
  readonly attempt: number;
  readonly calledAtMs: number;
  /** The venue can't have been asked later: the check's `sendBy`, its failure, or the order's next status request. */
  readonly untilMs: number;
  readonly answer?: Pick<VenueReport, 'orderStatus' | 'askedAtMs'>;
}

/** The check that a report answers. It has no attempt if an earlier process has sent it. */
export interface AnsweredCheck {
  readonly attempt: number | undefined;
}

/** The oldest are forgotten beyond these numbers. */
const MAX_ORDERS = 50_000;
const MAX_CHECKS_PER_ORDER = 10;

/** Tells the answers to checks from other reports: by `isCheck`, or else by `askedAtMs`, or else by their sequence. */
export class OpenChecks {
  /** The unanswered checks of each order and its latest one, the oldest first. */
  readonly #checks = new Map<string, readonly OpenCheck[]>();
  readonly #startedAtMs = Date.now();

  /** Notes a call of `send` with a status request. */
  asking({ orderId, attempt, sendBy, isCheck }: IdentifiedCommand, calledAtMs: number): void {
    const earlier = this.#endedBy(orderId, calledAtMs).filter(({ answer }) => answer === undefined);
    const own = { attempt, calledAtMs, untilMs: Date.parse(sendBy) };
    this.#keep(orderId, isCheck === true ? [...earlier, own] : earlier);
  }

  /** Notes that the call of a check has thrown. */
  failed({ orderId, attempt }: IdentifiedCommand, mayBeSent: boolean): void {
    const left = this.#endedBy(orderId, Date.now() + 1).filter(
      (each) => mayBeSent || each.attempt !== attempt,
    );
    this.#keep(orderId, left);
  }

  /** Returns undefined unless a report answers a check. The attempt is that of the latest one, which Tekil waits for. */
  take(report: VenueReport, order: OrderRecord, receivedAtMs: number): AnsweredCheck | undefined {
    const { type, orderStatus, askedAtMs, isCheck } = report;
    if (type !== 'STATUS' || isCheck === false || namesOtherCommand(report, order)) return undefined;
    const checks = this.#checks.get(order.orderId) ?? [];
    const own = checks.find((check) => answers(report, check, receivedAtMs));
    if (own === undefined && isCheck !== true)
      return this.#isOrphan(report, order) ? { attempt: undefined } : undefined;
    this.#keep(
      order.orderId,
      checks.map((check) => (check === own ? { ...check, answer: { orderStatus, askedAtMs } } : check)),
    );
    return { attempt: checks.at(-1)?.attempt };
  }

  /** True for a denial that an earlier process has asked for, and Tekil hasn't. If that was no check, the kit asks again. */
  #isOrphan({ orderStatus, askedAtMs = 0 }: VenueReport, order: OrderRecord): boolean {
    const isOld = askedAtMs > 0 && askedAtMs < this.#startedAtMs;
    return orderStatus === 'UNKNOWN' && isOld && order.questions.length === 0 && wasAtVenue(order);
  }

  #endedBy(orderId: string, timeMs: number): OpenCheck[] {
    const checks = this.#checks.get(orderId) ?? [];
    return checks.map((check) => ({ ...check, untilMs: Math.min(check.untilMs, timeMs) }));
  }

  #keep(orderId: string, checks: readonly OpenCheck[]): void {
    this.#checks.delete(orderId);
    if (checks.length > 0) this.#checks.set(orderId, checks.slice(-MAX_CHECKS_PER_ORDER));
    const [oldest = ''] = this.#checks.keys();
    if (this.#checks.size > MAX_ORDERS) this.#checks.delete(oldest);
  }
}

/** A venue may know an order by the id of its replacement. */
function namesOtherCommand({ id }: VenueReport, { commands }: OrderRecord): boolean {
  const named = commands.find((each) => each.id === id)?.command;
  return named === 'CANCEL' || named === 'STATUS_REQUEST';
}

/** A check takes one answer and its repetitions, so it hides nothing that the adapter finds out by itself afterwards. */
function answers(
  { orderStatus, askedAtMs }: VenueReport,
  { calledAtMs, untilMs, answer }: OpenCheck,
  receivedAtMs: number,
): boolean {
  if (answer !== undefined && (answer.orderStatus !== orderStatus || answer.askedAtMs !== askedAtMs))
    return false;
  return askedAtMs === undefined
    ? calledAtMs <= receivedAtMs && receivedAtMs < calledAtMs + MAX_ANSWER_AGE_MS
    : calledAtMs <= askedAtMs && askedAtMs < untilMs;
}
