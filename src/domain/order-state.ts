import type { Amendment, ReportedFill } from './amendment';
import { decimal, ZERO, type Decimal } from './decimal';
import { OPERATOR_END, type Execution, type ReportedStatus } from './execution';
import { isTerminal, type OrderStatus } from './order';

/**
 * The state of an order is a function of the set of its messages. `mergeReports` doesn't depend on the order in which they
 * arrive, or on how often, and `stateOf` sees nothing else. docs/executions.md has the rule for each pair of messages that
 * compete.
 */

/** What a venue has reported about an order, apart from its trades. Of each kind only the deciding report is kept. */
export interface VenueReports {
  /** True if the venue has reported what only an order that it works can have, such as an acknowledgement or a trade. */
  readonly isKnown?: boolean;
  /** True if the time for an acknowledgement is over. */
  readonly isOverdue?: boolean;
  readonly ends?: Partial<Record<EndReport, Report>>;
  /** The answers to status requests. */
  readonly answers?: Partial<Record<ReportedStatus, Report>>;
  readonly replacement?: ConfirmedTerms;
  readonly venueOrderId?: VenueOrderId;
  /** How much the venue says that it has filled in total. Decimal text. */
  readonly filledQuantity?: string;
  /** The venue's time of that total. Absent if 0.8.0 or earlier has stored the total. */
  readonly filledAt?: string;
}

type EndReport = 'CANCELLED' | 'EXPIRED' | 'REJECTED';

interface Report {
  /** The venue's time, canonical RFC 3339. */
  readonly at: string;
  readonly reason?: string;
  /** True for the cancel with which an operator has ended the order. */
  readonly isByOperator?: true;
}

/** The terms of a replacement that the venue has confirmed. Decimals are text. */
export interface ConfirmedTerms {
  readonly attempt: number;
  readonly quantity: string;
  readonly limitPrice: string | null;
  /** Absent if the order has none. */
  readonly stopPrice?: string;
}

interface VenueOrderId {
  readonly id: string;
  /** The replacement that was reported with this id; 0 for any other report. */
  readonly attempt: number;
  readonly at: string;
}

/** Summarises one execution. `terms` belong to a REPLACED; they are absent if Tekil never asked for the replacement. */
export function reportOf(execution: Execution, terms?: ConfirmedTerms): VenueReports {
  const { type, executedAt: at, reason, orderStatus, cumulativeQuantity: filledQuantity } = execution;
  const report: Report = {
    at,
    ...(reason === undefined ? {} : { reason }),
    ...(execution.source === OPERATOR_END.source ? { isByOperator: true } : {}),
  };
  return {
    ...(isProofOfLife(execution) ? { isKnown: true } : {}),
    ...(isEnd(type) ? { ends: { [type]: report } } : {}),
    ...(orderStatus === undefined ? {} : { answers: { [orderStatus]: report } }),
    ...(terms === undefined ? {} : { replacement: terms }),
    ...(filledQuantity === undefined ? {} : { filledQuantity, filledAt: at }),
    ...venueOrderIdOf(execution),
  };
}

function isProofOfLife({ type, orderStatus }: Execution): boolean {
  return PROOFS_OF_LIFE.has(type) || orderStatus === 'LIVE' || orderStatus === 'FILLED';
}

function venueOrderIdOf({ type, executedAt: at, venueOrderId: id, attempt = 0 }: Execution): VenueReports {
  return id === undefined ? {} : { venueOrderId: { id, attempt: type === 'REPLACED' ? attempt : 0, at } };
}

/** unconfirmed_quantity.sql knows an unsent order by this time. */
const UNSENT_AT = '1970-01-01T00:00:00Z';

/** Summarises that Tekil has ended an order that it never sent. Anything that a venue reports is later. */
export function unsentEnd(status: 'CANCELLED' | 'EXPIRED', reason: string): VenueReports {
  return { ends: { [status]: { at: UNSENT_AT, reason } } };
}

const PROOFS_OF_LIFE: ReadonlySet<string> = new Set(['NEW', 'FILL', 'BUST', 'CORRECT', 'REPLACED']);

function isEnd(type: string): type is EndReport {
  return type === 'CANCELLED' || type === 'EXPIRED' || type === 'REJECTED';
}

/** Commutative, associative and idempotent. */
export function mergeReports(a: VenueReports, b: VenueReports): VenueReports {
  const isKnown = a.isKnown === true || b.isKnown === true;
  const isOverdue = a.isOverdue === true || b.isOverdue === true;
  const ends = mergeLatest(a.ends, b.ends);
  const answers = mergeLatest(a.answers, b.answers);
  const replacement = greater(a.replacement, b.replacement, ({ attempt }) => [attempt]);
  const venueOrderId = greater(a.venueOrderId, b.venueOrderId, ({ attempt, at, id }) => [
    attempt,
    sortable(at),
    id,
  ]);
  return {
    ...(isKnown ? { isKnown } : {}),
    ...(isOverdue ? { isOverdue } : {}),
    ...(ends === undefined ? {} : { ends }),
    ...(answers === undefined ? {} : { answers }),
    ...(replacement === undefined ? {} : { replacement }),
    ...(venueOrderId === undefined ? {} : { venueOrderId }),
    ...largerTotal(a, b),
  };
}

/** Returns the larger total, or the later one if they are equal. */
function largerTotal(a: VenueReports, b: VenueReports): VenueReports {
  if (a.filledQuantity === undefined) return totalOf(b);
  if (b.filledQuantity === undefined) return totalOf(a);
  const direction = decimal(a.filledQuantity).cmp(b.filledQuantity);
  const isFirst = direction === 0 ? sortable(a.filledAt ?? '') > sortable(b.filledAt ?? '') : direction > 0;
  return totalOf(isFirst ? a : b);
}

function totalOf({ filledQuantity, filledAt }: VenueReports): VenueReports {
  if (filledQuantity === undefined) return {};
  return filledAt === undefined ? { filledQuantity } : { filledQuantity, filledAt };
}

function mergeLatest<K extends string>(
  a: Partial<Record<K, Report>> | undefined,
  b: Partial<Record<K, Report>> | undefined,
): Partial<Record<K, Report>> | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const merged = { ...a };
  for (const kind of Object.keys(b) as K[]) {
    const latest = greater<Report>(a[kind], b[kind], ({ at, reason = '', isByOperator = false }) => [
      sortable(at),
      reason,
      Number(isByOperator),
    ]);
    if (latest !== undefined) merged[kind] = latest;
  }
  return merged;
}

type SortKey = readonly (string | number)[];

/** The one with the greater key. Two with equal keys are equal. */
function greater<T>(a: T | undefined, b: T | undefined, keyOf: (value: T) => SortKey): T | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const [keyOfA, keyOfB] = [keyOf(a), keyOf(b)];
  const index = keyOfA.findIndex((part, place) => part !== keyOfB[place]);
  return index === -1 || (keyOfA[index] ?? '') > (keyOfB[index] ?? '') ? a : b;
}

/** Canonical timestamps have no trailing zeros, so without the zone an earlier one is also the lesser text. */
function sortable(timestamp: string): string {
  return timestamp.slice(0, -1);
}

/** Everything that decides the state of an accepted order. */
export interface OrderFacts {
  readonly reports: VenueReports;
  /** The ordered quantity and the prices, as last confirmed by the venue. */
  readonly quantity: Decimal;
  readonly limitPrice: string | null;
  readonly stopPrice: string | null;
  /** The largest quantity among the replacements that the venue may still carry out; null if there are none. */
  readonly requestedQuantity: Decimal | null;
  /** The sum of what the fills count for. */
  readonly cumulativeQuantity: Decimal;
  /** Absent if no fill is amended. It only matters, and is only looked up, if the venue `statesTrades`. */
  readonly amended?: AmendedFills | undefined;
}

/** The fills of an order, of which some were busted or corrected. */
export interface AmendedFills {
  /** The sum of the largest quantity that each fill has had. */
  readonly tradedQuantity: Decimal;
  /** The venue's time of the latest bust or correction, canonical RFC 3339. */
  readonly at: string;
  /** The amended ones, but for provisional fills, whose bust only makes way for their report. */
  readonly fills: readonly FillHistory[];
}

export interface FillHistory {
  readonly fill: ReportedFill;
  readonly amendments: readonly Amendment[];
}

export interface OrderState {
  readonly status: OrderStatus;
  /** More was filled than ordered. */
  readonly overfilled: boolean;
  readonly venueOrderId: string | null;
  /** Why the order ended, in the words of the venue. */
  readonly endReason: string | null;
}

export function stateOf(order: OrderFacts): OrderState {
  const { status, reason } = decide(order);
  return {
    status,
    overfilled: unfilledQuantity(order).lt(ZERO),
    venueOrderId: order.reports.venueOrderId?.id ?? null,
    endReason: reason ?? null,
  };
}

/** The quantity that the venue may still fill. The database function `live_quantity` calculates the same. */
export function liveQuantity(order: OrderFacts & Pick<OrderState, 'status'>): Decimal {
  return isTerminal(order.status) ? ZERO : unfilledQuantity(order);
}

export function unfilledQuantity({ quantity, requestedQuantity, cumulativeQuantity }: OrderFacts): Decimal {
  const most = requestedQuantity?.gt(quantity) === true ? requestedQuantity : quantity;
  return most.minus(cumulativeQuantity);
}

interface Decision {
  readonly status: OrderStatus;
  readonly reason?: string | undefined;
}

/** The first rule that applies decides. */
function decide(order: OrderFacts): Decision {
  const end = reportedEnd(order.reports);
  if (end !== undefined) return end;
  if (unfilledQuantity(order).lte(ZERO)) return { status: 'FILLED' };
  return (
    bustedOrder(order) ?? deniedOrder(order.reports) ?? workedOrder(order) ?? unknownOrder(order.reports)
  );
}

/** The whole quantity was traded, and the venue still calls the order filled after it took some back. It won't work that again. */
function bustedOrder(order: OrderFacts): Decision | undefined {
  const { amended } = order;
  const { FILLED, LIVE } = order.reports.answers ?? {};
  if (amended === undefined || isLater(amended, FILLED) || isLater(LIVE, FILLED)) return undefined;
  if (unfilledQuantity({ ...order, cumulativeQuantity: amended.tradedQuantity }).gt(ZERO)) return undefined;
  return { status: 'CANCELLED', reason: 'the venue does not work busted or corrected quantity again' };
}

/** The earliest time from `now` on at which a reported end decides the state. The venue's clock may be ahead. */
export function decidingTime({ answers }: VenueReports, now: string): string {
  const live = answers?.LIVE;
  return live !== undefined && isLater(live, { at: now }) ? live.at : now;
}

/** True if the venue did something after it had cancelled the order, let it expire, or made the last of these fills. */
export function isAfterEnd(
  { executedAt: at }: Execution,
  order: OrderFacts,
  fills: readonly Execution[],
): boolean {
  const end = reportedEnd(order.reports);
  const ends = end === undefined ? fills.map(({ executedAt }) => ({ at: executedAt })) : [end];
  return ends.every((each) => isLater({ at }, each));
}

/** The later of a cancel and an expiry, unless the venue has answered after it that it works the order. */
export function reportedEnd(reports: VenueReports): (Decision & Report) | undefined {
  const cancelled = ended('CANCELLED', reports);
  const expired = ended('EXPIRED', reports);
  const end = isLater(expired, cancelled) ? expired : cancelled;
  return isLater(reports.answers?.LIVE, end) ? undefined : end;
}

/** True if the order's end is that of an operator. */
export function isEndedByOperator(reports: VenueReports): boolean {
  return reports.ends?.CANCELLED?.isByOperator === true && reportedEnd(reports)?.status === 'CANCELLED';
}

/** The venue was asked, and doesn't work the order. */
function deniedOrder({ ends, answers }: VenueReports): Decision | undefined {
  const denial = answers?.REJECTED;
  if (denial === undefined || isLater(answers?.LIVE, denial)) return undefined;
  return { status: 'REJECTED', reason: denial.reason ?? ends?.REJECTED?.reason };
}

/** Venues also reject duplicates of an order that they work, so a rejection alone doesn't end such an order. */
function workedOrder({ reports, cumulativeQuantity }: OrderFacts): Decision | undefined {
  if (cumulativeQuantity.gt(ZERO)) return { status: 'PARTIALLY_FILLED' };
  return reports.isKnown === true ? { status: 'NEW' } : undefined;
}

function unknownOrder({ ends, isOverdue }: VenueReports): Decision {
  if (ends?.REJECTED !== undefined) return { status: 'REJECTED', reason: ends.REJECTED.reason };
  return { status: isOverdue === true ? 'UNACKNOWLEDGED' : 'PENDING_NEW' };
}

/** The latest report of an end, whether the venue reported it by itself or was asked. */
function ended(
  status: 'CANCELLED' | 'EXPIRED',
  { ends = {}, answers = {} }: VenueReports,
): (Decision & Report) | undefined {
  const reports = [ends[status], answers[status]].filter((each) => each !== undefined);
  const latest = reports.reduce<Report | undefined>((a, b) => (isLater(a, b) ? a : b), undefined);
  if (latest === undefined) return undefined;
  const reason = ends[status]?.reason ?? latest.reason;
  return { status, at: latest.at, ...(reason === undefined ? {} : { reason }) };
}

export function isLater(a: Report | undefined, b: Report | undefined): boolean {
  if (a === undefined) return false;
  return b === undefined || sortable(a.at) > sortable(b.at);
}
