import { isDeepStrictEqual } from 'node:util';
import type { ExecutionEvent } from '../../contracts/execution-event';
import { answeredCommand, REPORTED_STATUSES, type ReportedStatus } from '../../domain/execution';
import type { Declarations } from './adapter-options';
import { disputeOf, doubtsOf, isSettledByCheck, lacksFills, unpublishedTotal, type Effect } from './doubts';
import { applyFees } from './fees';
import {
  decidingTotal,
  denialOf,
  heldFills,
  heldReportsOf,
  neededFills,
  provenFills,
  questionAboutHeld,
  repeatsTrade,
} from './held-fills';
import type { OrderChange, OrderRecord } from './journal';
import { checkListedFill, mayRepeatListed, onlyListedFills } from './listed-fills';
import { orderStateOf, unreportedEnd } from './order-state';
import { doubtIfOutdated } from './outdated-answers';
import { checkTerms, hasRoom, statementOf } from './report-checks';
import type { RepeatedReport } from './traffic-log';
import { concludeFromUnknown, MAX_ANSWER_AGE_MS, wasAtVenue, type Resend } from './unknown-order';
import {
  digestOf,
  NO_STATEMENT,
  setAside,
  storedReport,
  type HeldFill,
  type ReportOrigin,
  type Statement,
  type StoredReport,
  type VenueReport,
} from './venue-report';

const UNKNOWN = 'the venue does not know the order';
const REFUSED = 'the venue has rejected the order or its repetition';
const STATUSES: readonly unknown[] = [...REPORTED_STATUSES, 'UNKNOWN'];
/** The venue may work an order again after these. */
const REOPENING: ReadonlySet<VenueReport['type']> = new Set(['BUST', 'CORRECT', 'REPLACED']);
/** A venue that doesn't have an order can't report these. */
const PROVING: ReadonlySet<VenueReport['type']> = new Set([
  'NEW',
  'FILL',
  'CANCELLED',
  'EXPIRED',
  ...REOPENING,
]);

/** Where a report comes from. An `answer` is also the result of any other call of `send`. A `proven` fill was held before. */
type Channel = 'stream' | 'answer' | 'proven';

/** Decides what reports mean, each in the light of those before it. It does no I/O. */
export class ReportBatch {
  readonly reports: StoredReport[] = [];
  readonly resends: Resend[] = [];
  /** The executions that the venue has sent again without being asked. */
  readonly repeated: RepeatedReport[] = [];
  readonly #orders = new Set<OrderRecord>();
  readonly #declared: Declarations;
  readonly #lastSentAtMs: (orderId: string) => number;

  constructor(declared: Declarations, lastSentAtMs: (orderId: string) => number) {
    this.#declared = declared;
    this.#lastSentAtMs = lastSentAtMs;
  }

  get changes(): OrderChange[] {
    return Array.from(this.#orders, (order) => {
      const isHolding =
        heldFills(order).some(({ isSetAside }) => !isSetAside) ||
        questionAboutHeld(order, this.#declared) !== undefined;
      return changeOf(order, isHolding || disputeOf(order, this.#declared) !== undefined);
    });
  }

  /**
   * @param order is updated; undefined if the report matches none
   * @param call the reports that the adapter has handed over together with this one, if a STATUS is among them
   */
  add(
    report: VenueReport,
    order: OrderRecord | undefined,
    receivedAt: string,
    call: readonly VenueReport[] = [],
  ): void {
    const origin = { source: this.#declared.source, receivedAt };
    if (order === undefined) {
      this.reports.push(unclaimedReport(report, origin));
      return;
    }
    const fault = faultOf(report, order) ?? checkListedFill(report, call, order);
    if (fault !== undefined) this.reports.push(setAside(report, fault, order, origin.source));
    else if (isInconclusive(report, order)) {
      this.reports.push({ orderId: order.orderId, raw: report.raw ?? JSON.stringify(report) });
      // Tekil itself asks about an order that isn't acknowledged.
      if (!order.isForeign && wasAtVenue(order))
        this.#noteDoubts({ id: report.id, doubt: REFUSED }, 'stored', order);
    } else this.#take(report, order, origin, call.length > 0);
  }

  /** Ends the doubts about an order if the answer to a check agrees with the journal. Nothing is published for it. */
  addCheckAnswer(report: VenueReport, order: OrderRecord): void {
    if (!isSettledByCheck(report, order, this.#declared)) return;
    this.#orders.add(order);
    this.reports.push(note(order, { ...statementOf(report, order) }));
  }

  /** Applies a report, and books the held fills that it proves. Tekil must get them before an answer that counts them. */
  #take(given: VenueReport, order: OrderRecord, origin: ReportOrigin, isListed: boolean): void {
    const { takesStatusRequests } = this.#declared;
    const report = takesStatusRequests
      ? doubtIfOutdated(given, order, { ...origin, isListed }, this.#declared)
      : given;
    const bookNeeded = (total?: string): void => {
      for (const fill of neededFills(order, origin, total)) this.#apply(fill.report, order, origin, 'proven');
    };
    if (takesStatusRequests && report.type === 'STATUS') bookNeeded(decidingTotal(report, order));
    // The answers of a venue that can't be asked repeat its stream.
    const isAnswer = takesStatusRequests && (isListed || (report.askedAtMs ?? 0) > 0);
    this.#apply(report, order, origin, isAnswer ? 'answer' : 'stream');
    this.#release(order, origin);
    if (!takesStatusRequests) bookNeeded();
  }

  /** Books the held fills that the order's reports prove. Each round leaves fewer of them. */
  #release(order: OrderRecord, origin: ReportOrigin): void {
    for (let fills; (fills = provenFills(order, origin)).length > 0;)
      for (const { report } of fills) this.#apply(report, order, origin, 'proven');
  }

  #apply(report: VenueReport, order: OrderRecord, origin: ReportOrigin, channel: Channel): void {
    this.#orders.add(order);
    order.isForeign = false;
    const known = order.executions.length;
    const isStatus = report.type === 'STATUS';
    const stored = isStatus
      ? this.#applyStatus(report, order, origin)
      : applyExecution(report, order, origin, channel);
    this.reports.push(...stored);
    // The fees of a report that is set aside or held stay with it.
    const [first] = stored;
    if (first === undefined || (first.notice ?? first.statement?.held) !== undefined) return;
    const isNew = order.executions.length > known;
    if (!isNew) this.#noteRepeated(first, channel);
    for (const copy of new Set([...(isNew ? heldReportsOf(first.digest, order) : []), report]))
      this.reports.push(...applyFees(copy, first.event, order, origin));
    this.#noteDoubts(report, effectOf(stored, isStatus || isNew), order);
  }

  #noteRepeated({ event, digest }: StoredReport, channel: Channel): void {
    if (channel === 'stream' && event !== undefined && digest !== undefined)
      this.repeated.push({ event, digest });
  }

  #noteDoubts(report: VenueReport, effect: Effect, order: OrderRecord): void {
    for (const doubt of doubtsOf(report, effect, order)) {
      this.#orders.add(order);
      this.reports.push(note(order, { doubt }));
    }
  }

  /** A status answers all open questions about its order, each with an execution of its own. */
  #applyStatus(report: VenueReport, order: OrderRecord, origin: ReportOrigin): StoredReport[] {
    const { orderStatus: stated } = report;
    const orderStatus = stated === 'UNKNOWN' ? this.#conclude(report, order, origin) : stated;
    const concluded = stated === 'UNKNOWN' ? orderStatus : undefined;
    const denial = denialOf(report, order);
    const statement = { ...NO_STATEMENT, ...statementOf(report, order), concluded, denial };
    order.statements.push(statement);
    // The statement has a row of its own, because a repeated answer isn't stored.
    const stored = { orderId: order.orderId, raw: rawOfStatus(report), statement };
    if (orderStatus === undefined) return [stored];
    const reason = report.reason ?? (stated === 'UNKNOWN' ? UNKNOWN : undefined);
    const answer = { ...report, orderStatus, reason, raw: undefined };
    const answers = order.questions.splice(0).map((attempt) => storedReport(answer, order, attempt, origin));
    order.isOpen = orderStatus === 'LIVE' && orderStateOf(order).status === 'LIVE';
    const end = endOfAnswer(report, orderStatus, order, answers.length > 0);
    return [
      stored,
      ...(end === undefined ? [] : applyExecution({ ...answer, ...end }, order, origin, 'answer')),
      ...answers,
    ];
  }

  #conclude(
    report: VenueReport,
    order: OrderRecord,
    { receivedAt }: ReportOrigin,
  ): ReportedStatus | undefined {
    const { askedAtMs = Date.parse(receivedAt) - MAX_ANSWER_AGE_MS, neverReceived: isProven = false } =
      report;
    const answer = { askedAtMs, isProven, sentAtMs: this.#lastSentAtMs(order.orderId) };
    const { status, resend } = concludeFromUnknown(order, answer, this.#declared);
    if (resend !== undefined) this.resends.push(resend);
    return status;
  }
}

/**
 * The end that is published for an answer. A STATUS has no total, and Tekil takes it for the last word on the fills, so a total that they
 * lack must come before it. Otherwise only an unreported end is news, if the adapter has asked for itself.
 */
function endOfAnswer(
  report: VenueReport,
  status: ReportedStatus,
  order: OrderRecord,
  isAskedByTekil: boolean,
): Partial<VenueReport> | undefined {
  if (status === 'CANCELLED' || status === 'EXPIRED') {
    const total = unpublishedTotal(report, order);
    // Under the id of an earlier end, it would be dropped as a duplicate.
    if (total !== undefined)
      return { type: status, executionId: `${order.orderId}:${status}:${total}`, cumulativeQuantity: total };
  }
  const type = isAskedByTekil ? undefined : unreportedEnd(status, order);
  return type === undefined ? undefined : { type };
}

function effectOf(stored: readonly StoredReport[], isNews: boolean): Effect {
  if (stored.every(({ event }) => event === undefined)) return 'stored';
  return isNews ? 'published' : 'repeated';
}

/** "Unknown" may lead to no execution, and an operator must still see that the venue has answered. */
function rawOfStatus({ raw, orderStatus }: VenueReport): string | undefined {
  return raw ?? (orderStatus === 'UNKNOWN' ? UNKNOWN : undefined);
}

export function changeOf(order: OrderRecord, isDisputed: boolean): OrderChange {
  const { orderId, isOpen, isForeign } = order;
  return { orderId, isOpen, isForeign, isDisputed, lacksFills: !isOpen && lacksFills(order) };
}

function unclaimedReport(report: VenueReport, { source, receivedAt }: ReportOrigin): StoredReport {
  const { id, venueOrderId, executedAt = receivedAt } = report;
  const unmatched =
    id === '' && venueOrderId !== undefined
      ? `no single order has the venue's id ${JSON.stringify(venueOrderId)}`
      : `no command has the id ${JSON.stringify(id)}`;
  const fault = report.fault === undefined ? unmatched : `${unmatched}; ${report.fault}`;
  return { ...setAside(report, fault, undefined, source), unclaimed: { ...report, executedAt } };
}

function faultOf(report: VenueReport, order: OrderRecord): string | undefined {
  return report.fault ?? checkTerms(report, order) ?? checkType(report) ?? checkStatus(report);
}

/** A report without a type is only stored, which must not happen to a trade. */
function checkType({ type, executionId, quantity, price }: VenueReport): string | undefined {
  const isTrade = [executionId, quantity, price].every((field) => field !== undefined);
  return isTrade && type === undefined
    ? 'type is required for a report with an executionId, a quantity and a price'
    : undefined;
}

function checkStatus({ type, orderStatus }: VenueReport): string | undefined {
  return type !== 'STATUS' || STATUSES.includes(orderStatus)
    ? undefined
    : `orderStatus must be one of ${STATUSES.join(', ')}`;
}

/** True if a refusal says nothing about the order: it is another adapter's, or the venue may have refused only its repetition. */
function isInconclusive({ type, orderStatus }: VenueReport, { isForeign, state }: OrderRecord): boolean {
  if (!isForeign) return type === 'REJECTED' && state === 'repeated';
  return type === 'STATUS' ? orderStatus === 'UNKNOWN' || orderStatus === 'REJECTED' : !PROVING.has(type);
}

function applyExecution(
  report: VenueReport,
  order: OrderRecord,
  origin: ReportOrigin,
  channel: Channel,
): StoredReport[] {
  const stored = storedReport(withIdOfSecondEnd(report, order), order, attemptOf(report, order), origin);
  const { event, digest = '', notice } = stored;
  if (notice !== undefined) return [stored];
  const statement = statementOf(report, order);
  if (event === undefined) return [{ ...stored, statement: update(order, event, statement, origin) }];
  if (order.executions.some((each) => each.executionId === event.executionId && digestOf(each) === digest))
    return channel === 'stream' ? [stored, ...noteStreamed(event, order)] : [stored];
  const held = channel === 'proven' ? undefined : reasonToHold(event, report, order, channel);
  if (held !== undefined) return hold({ report, digest, receivedAt: origin.receivedAt, ...held }, order);
  const isListed = channel === 'answer' && event.type === 'FILL';
  const stated = isListed ? { ...NO_STATEMENT, ...statement, listedFill: event.executionId } : statement;
  return [{ ...stored, statement: update(order, event, stated, origin) }];
}

/** Returns undefined if a new execution can be booked at once. */
function reasonToHold(
  event: ExecutionEvent,
  report: VenueReport,
  order: OrderRecord,
  channel: Channel,
): Pick<HeldFill, 'mayBeListed'> | undefined {
  if (channel === 'stream' && mayRepeatListed(report, order)) return { mayBeListed: true };
  const fits =
    hasRoom(event, statementOf(report, order)?.total, order) && !repeatsTrade(event, report, order);
  return fits ? undefined : {};
}

function noteStreamed({ type, executionId }: ExecutionEvent, order: OrderRecord): StoredReport[] {
  const isListed = type === 'FILL' && onlyListedFills(order).some((each) => each.executionId === executionId);
  return isListed ? [note(order, { streamedFill: executionId })] : [];
}

/** Adds a statement that has a row of its own to an order. */
function note(order: OrderRecord, content: Partial<Statement>): StoredReport {
  const statement = { ...NO_STATEMENT, ...content };
  order.statements.push(statement);
  return { orderId: order.orderId, statement };
}

/** Returns nothing for a repetition with the same fees. */
function hold(held: HeldFill, order: OrderRecord): StoredReport[] {
  const hasSameFees = ({ fees, orderFees }: VenueReport): boolean =>
    isDeepStrictEqual([fees, orderFees], [held.report.fees, held.report.orderFees]);
  return heldReportsOf(held.digest, order).some(hasSameFees) ? [] : [note(order, { held })];
}

/** An order that the venue has called live after its end can end again. Under the id of the first end, that would be dropped. */
function withIdOfSecondEnd(
  report: VenueReport,
  { orderId, executions, statements }: OrderRecord,
): VenueReport {
  const { type, executionId, executedAt = '' } = report;
  if (executionId !== undefined || (type !== 'CANCELLED' && type !== 'EXPIRED')) return report;
  const first = executions.findLast((each) => each.type === type)?.executedAt ?? '';
  const isLive =
    statements.findLast((each) => each.type === 'STATUS' || each.type === type)?.status === 'LIVE';
  const isSecond = isLive && Date.parse(executedAt) > Date.parse(first);
  return isSecond ? { ...report, executionId: `${orderId}:${type}:${executedAt}` } : report;
}

/** Adds a report to its order. Returns its statement as it is stored. */
function update(
  order: OrderRecord,
  event: ExecutionEvent | undefined,
  statement: Statement | undefined,
  { receivedAt }: ReportOrigin,
): Statement | undefined {
  const wasOpen = order.isOpen;
  if (event !== undefined) order.executions.push(event);
  order.isOpen = staysOpen(order, event, statement);
  const isChange = event !== undefined && (event.refExecutionId !== undefined || (wasOpen && !order.isOpen));
  const stored = isChange
    ? { ...NO_STATEMENT, ...statement, change: { receivedAt, executedAt: event.executedAt } }
    : statement;
  if (stored !== undefined) order.statements.push(stored);
  return stored;
}

function staysOpen(order: OrderRecord, event?: ExecutionEvent, statement?: Statement): boolean {
  const isStatedEnded = REPORTED_STATUSES.some((status) => status !== 'LIVE' && status === statement?.status);
  return (
    (order.isOpen || REOPENING.has(event?.type)) && !isStatedEnded && orderStateOf(order).status === 'LIVE'
  );
}

/** The attempt that a report answers: that of the command with its id, or the latest one if it names the order. */
function attemptOf({ id, type }: VenueReport, { commands }: OrderRecord): number | undefined {
  const answered = commands.filter(({ command }) => type !== undefined && command === answeredCommand(type));
  if (answered.length === 0) return undefined;
  return (
    answered.find((command) => command.id === id)?.attempt ??
    Math.max(...answered.map(({ attempt }) => attempt))
  );
}
