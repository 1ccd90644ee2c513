import { hash } from 'node:crypto';
import { inspect } from 'node:util';
import { executionEvent, type ExecutionEvent } from '../../contracts/execution-event';
import { fieldFaults, foreignIdField } from '../../contracts/fields';
import { setAsideReportOf, type SetAsideReport } from '../../contracts/set-aside-report';
import type { VenueCommand } from '../../contracts/venue-command';
import type { ExecutionType, ReportedStatus } from '../../domain/execution';
import type { Movement } from '../../domain/movement';
import type { FeeReport } from './order-fees';

/** A fee, or the reason why the adapter could not read it. */
export type VenueFee = {
  /** Tells the fees of a trade apart. Default: `commission`. */
  readonly name?: string | undefined;
} & (
  | {
      readonly currency: string;
      /** Negative if the account pays it; a rebate is positive. */
      readonly amount: string;
      /** Default: 1 for a fill, and one more for each of its corrections and busts. */
      readonly revision?: number | undefined;
    }
  | { readonly fault: string }
);

/** Financing, a dividend, or any other movement that doesn't come with a trade. */
export interface VenueMovement extends Omit<Movement, 'source' | 'revision' | 'occurredAt'> {
  /** Default: 1. */
  readonly revision?: number | undefined;
  /** Default: now. */
  readonly occurredAt?: string | undefined;
}

/** What the venue has reported about an order. Everything else that Tekil must know comes from the journal. */
export interface VenueReport {
  /** The `id` of the command that the report answers, or the `orderId`. Empty if the venue states only its `venueOrderId`. */
  readonly id: string;
  /** Undefined if Tekil doesn't need the report. It is stored anyway. */
  readonly type?: ExecutionType | undefined;
  /** The venue's own id. Required for FILL, BUST and CORRECT. */
  readonly executionId?: string | undefined;
  readonly refExecutionId?: string | undefined;
  /** The quantity of this trade, not the total. */
  readonly quantity?: string | undefined;
  readonly price?: string | undefined;
  /** The fees of this trade; needs `reportsFees`. Those of a CORRECT or BUST replace the earlier ones of the same name. */
  readonly fees?: readonly VenueFee[] | undefined;
  /** The fees of the whole order up to `cumulativeQuantity`. The part that those trades haven't stated is booked with the last one. */
  readonly orderFees?: readonly VenueFee[] | undefined;
  /**
   * The filled total of the order after this report. It is compared with the fills, and says which of them `orderFees` cover.
   */
  readonly cumulativeQuantity?: string | undefined;
  /** The venue's timestamp. Default: the time at which the report was stored first. */
  readonly executedAt?: string | undefined;
  readonly venueOrderId?: string | undefined;
  readonly reason?: string | undefined;
  /** The state of the order after this report. Required for STATUS; UNKNOWN means that the venue doesn't know it. */
  readonly orderStatus?: ReportedStatus | 'UNKNOWN' | undefined;
  /**
   * The time of the question that a STATUS answers, as `Date.now()`. Default: the start of the call of `send` that reports it, or
   * else, for UNKNOWN, a minute ago.
   */
  readonly askedAtMs?: number | undefined;
  /** Says whether a STATUS answers a check. Default: it follows from the call of `send` that reports it, or from `askedAtMs`. */
  readonly isCheck?: boolean | undefined;
  /** With UNKNOWN: the adapter has proof of its own that the order never reached the venue. The venue's answer is no proof. */
  readonly neverReceived?: boolean | undefined;
  /** The symbol and side in the venue's message. The report is set aside if they aren't those of the order. */
  readonly stated?: { readonly symbol?: string | undefined; readonly side?: string | undefined } | undefined;
  /** The reason why the adapter could not read or reconcile the report. It is set aside for a person. */
  readonly fault?: string | undefined;
  /**
   * The reason why only the venue can say whether the books are right, such as a gap in its messages. The kit requests the order's
   * status, and calls a person unless the answer settles it. A text that the order has had before counts as a repetition.
   */
  readonly doubt?: string | undefined;
  /** True if the `doubt` is only whether the order is cancelled. It also ends with the order, or when a later replacement is confirmed. */
  readonly isDoubtOfCancel?: boolean | undefined;
  /** The venue's message as it came, for people who have to find out what happened. */
  readonly raw?: string | undefined;
}

/** An order that the adapter has got a command for. */
interface KnownOrder extends Pick<VenueCommand, 'accountId' | 'clientOrderId' | 'symbol' | 'side'> {
  readonly orderId: string;
}

/** What a report says about its order as a whole. */
export interface Statement {
  readonly type: VenueReport['type'];
  readonly status: VenueReport['orderStatus'];
  /** The filled total, plus what busts and corrections had taken away by then. So totals of different times can be compared. */
  readonly total: string | undefined;
  /** The fill that has brought the order to `total`. Version 0.3.0 did not store it. */
  readonly fillId?: string | undefined;
  /** Stored in a statement of their own, because their report may be a repetition or have no other statement. */
  readonly feeReports?: readonly FeeReport[];
  /** The number of the order's published fees that all fee reports up to these account for. */
  readonly feeCount?: number;
  /** Version 0.4.0 stored this instead. */
  readonly feeTotal?: FeeTotal;
  /** The times of an execution that has ended the order, or of a bust or correction. */
  readonly change?: { readonly receivedAt: string; readonly executedAt: string };
  /** The status that has followed from UNKNOWN. */
  readonly concluded?: ReportedStatus | undefined;
  /** Stored in a statement of its own, after that of its report. */
  readonly doubt?: Doubt;
  /** The fault about which the kit has asked the venue. Stored in a statement of its own. */
  readonly question?: string;
  /** The id of a fill that was new in an answer. */
  readonly listedFill?: string;
  /** The id of such a fill that the stream has brought as well. Stored in a statement of its own. */
  readonly streamedFill?: string;
  /** Stored in a statement of its own, instead of its execution. */
  readonly held?: HeldFill;
  /** True if the fills that are held up to here were set aside. Stored in a statement of its own. */
  readonly setsHeldAside?: boolean;
  /** The held fills that the total of this status lacks, and the number of busts and corrections that the order had then. */
  readonly denial?: { readonly digests: readonly string[]; readonly amendments: number } | undefined;
}

/** A fill that doesn't fit the venue's totals yet. */
export interface HeldFill {
  readonly report: VenueReport;
  readonly digest: string;
  /** Version 0.6.0 did not store it. */
  readonly receivedAt?: string;
  /** True if it states no total, and an answer may have listed it under another id. */
  readonly mayBeListed?: boolean;
}

export const NO_STATEMENT: Statement = { type: undefined, status: undefined, total: undefined };

/** Something that the books don't show. It ends with the venue's answer, or when they show its `status` or `total`. */
export interface Doubt {
  readonly text: string;
  readonly status?: ReportedStatus;
  /** Counted like `Statement.total`. */
  readonly total?: string;
  /** A filled total below the trades, which a bust or correction can explain. */
  readonly filled?: string;
  /** True if a trade has raised it. It also ends when the trades explain all their totals. */
  readonly isOfTrade?: boolean;
  /** True if the adapter has found it in an answer. It may be about something that a check doesn't compare. */
  readonly isOfAnswer?: boolean;
  /** Present if it is only whether the order is cancelled: the attempt of the latest replacement until then, or 0. */
  readonly cancelledAfter?: number;
}

/** Says which fills one of the `orderFees` covers. */
export interface FeeTotal {
  readonly name: string;
  readonly currency: string;
  /** The filled total up to which it covers the fills, counted like `Statement.total`. */
  readonly reach: string;
}

/** A report as the journal stores it. */
export interface StoredReport {
  readonly orderId?: string | undefined;
  /** Present if there is something to publish: an event or a notice. */
  readonly digest?: string;
  readonly event?: ExecutionEvent;
  /** The message that tells Tekil why the report is set aside. */
  readonly notice?: SetAsideReport;
  readonly raw?: string | undefined;
  /** The report itself, if it matches no order. */
  readonly unclaimed?: VenueReport;
  readonly statement?: Statement | undefined;
  /** A message for the topic of movements. Without an order, it is only kept until Kafka has it. */
  readonly movement?: Movement | SetAsideReport;
  /** False if a movement without an order has got the time of its report. */
  readonly isDated?: boolean;
}

const MAX_REASON_CHARACTERS = 1_000;
const MAX_RAW_CHARACTERS = 262_144;
/** More than any valid id, and little enough for an index. */
const MAX_FIELD_CHARACTERS = 512;
/** The venue's own id tells two of these apart, so none can be made up. */
const NEEDS_OWN_ID: ReadonlySet<ExecutionType> = new Set<ExecutionType>(['FILL', 'BUST', 'CORRECT']);
/** The fields that are never repaired, because the books depend on them. */
const EXACT_FIELDS = [
  'type',
  'executionId',
  'refExecutionId',
  'quantity',
  'price',
  'cumulativeQuantity',
  'executedAt',
  'orderStatus',
] as const;

/** Makes any value that an adapter hands over a report that PostgreSQL can store. Null counts as absent. */
export function readReport(value: unknown): VenueReport {
  const given = withoutAbsent(Object(value) as Record<string, unknown>);
  const { id = '', venueOrderId, reason, raw, fault, doubt, stated, askedAtMs, neverReceived } = given;
  const { symbol, side } = withoutAbsent(Object(stated) as Record<string, unknown>);
  const unreadable = EXACT_FIELDS.filter((field) => !isStorable(given[field]));
  const exact = EXACT_FIELDS.filter((field) => !unreadable.includes(field)).map(
    (field) => [field, given[field]] as const,
  );
  const [ownFault] = unreadable.map((field) => `${field} must be a short string without control characters`);
  const isIncomplete = ownFault !== undefined || id === '';
  return {
    ...(Object.fromEntries(exact) as Partial<VenueReport>),
    id: storableId(id),
    fees: storableFees(given['fees']),
    orderFees: storableFees(given['orderFees']),
    venueOrderId: foreignIdField.safeParse(
      Number.isSafeInteger(venueOrderId) ? String(venueOrderId) : venueOrderId,
    ).data,
    reason: storableText(reason, MAX_REASON_CHARACTERS),
    raw: storableText(raw ?? (isIncomplete ? value : undefined), MAX_RAW_CHARACTERS),
    fault: explanationOf(fault) ?? ownFault,
    doubt: explanationOf(doubt),
    isDoubtOfCancel: flagOf(given['isDoubtOfCancel']),
    stated: stated === undefined ? undefined : { symbol: storableText(symbol), side: storableText(side) },
    askedAtMs: Number.isFinite(askedAtMs) ? Number(askedAtMs) : undefined,
    neverReceived: flagOf(neverReceived),
    isCheck: [true, false].find((each) => each === given['isCheck']),
  };
}

function flagOf(value: unknown): true | undefined {
  return value === true || undefined;
}

function explanationOf(value: unknown): string | undefined {
  return typeof value === 'string' ? storableText(value, MAX_REASON_CHARACTERS) : undefined;
}

export function storableId(id: unknown): string {
  return storableText(id) ?? '';
}

/** Keeps enough of any value to say later what is wrong with it. */
function storableFees(value: unknown): VenueReport['fees'] {
  if (!Array.isArray(value)) return storableText(value) as undefined;
  return value.map((fee) => {
    const fields = Object.entries(withoutAbsent(Object(fee) as Record<string, unknown>));
    return Object.fromEntries(
      fields.map(([name, field]) => [storableId(name), isStorable(field) ? field : storableText(field)]),
    ) as VenueFee;
  });
}

function isStorable(value: unknown): boolean {
  return typeof value === 'number' || storableText(value) === value;
}

/** PostgreSQL can store neither U+0000 nor half of a surrogate pair. */
function storableText(value: unknown, maxCharacters = MAX_FIELD_CHARACTERS): string | undefined {
  if (value === undefined) return undefined;
  const text = typeof value === 'string' ? value : textOf(value);
  return text.slice(0, maxCharacters).replaceAll(/[\0\p{Cs}]/gu, '\ufffd');
}

export function textOf(value: unknown): string {
  try {
    // In a list, even a function has a text.
    return JSON.stringify([value]).slice(1, -1);
  } catch {
    return inspect(value);
  }
}

/** Keeps a report for a person. One with the same fault and content counts once, also in other words. */
export function setAside(
  report: VenueReport,
  fault: string,
  order: KnownOrder | undefined,
  source: string,
): StoredReport {
  const { type, executionId, refExecutionId, quantity, price, venueOrderId } = report;
  const raw = report.raw ?? JSON.stringify({ ...report, askedAtMs: undefined, isCheck: undefined });
  const orderId = order?.orderId;
  // Without an execution id, only the message itself tells two trades apart.
  const content = [fault, orderId ?? venueOrderId, type, executionId ?? raw, refExecutionId, quantity, price];
  const digest = hash('sha256', JSON.stringify(content), 'base64url');
  return { orderId, digest, raw, notice: setAsideReportOf({ source, fault, raw, executionId, order }) };
}

/** The facts that an execution needs beside its report and its order. */
export interface ReportOrigin {
  readonly source: string;
  /** RFC 3339. */
  readonly receivedAt: string;
}

/** Completes a report. One that isn't valid is set aside. @param attempt of the command that it answers, if its type answers one */
export function storedReport(
  report: VenueReport,
  order: KnownOrder,
  attempt: number | undefined,
  origin: ReportOrigin,
): StoredReport {
  const { type, raw } = report;
  const { orderId } = order;
  if (type === undefined) return { orderId, raw };
  const parsed = executionEvent.safeParse(eventOf(report, type, order, attempt, origin));
  if (!parsed.success) {
    const faults = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
    return setAside(report, faults.join('; '), order, origin.source);
  }
  const event = parsed.data as ExecutionEvent;
  return { orderId, event, digest: digestOf(event), raw };
}

function eventOf(
  report: VenueReport,
  type: ExecutionType,
  order: KnownOrder,
  attempt: number | undefined,
  { source, receivedAt }: ReportOrigin,
): Record<string, unknown> {
  const { accountId, clientOrderId, symbol, side } = order;
  const ownId = [accountId, clientOrderId, type, ...(attempt === undefined ? [] : [attempt])].join(':');
  return withoutAbsent({
    source,
    type,
    executionId: report.executionId ?? (NEEDS_OWN_ID.has(type) ? undefined : ownId),
    refExecutionId: report.refExecutionId,
    accountId,
    clientOrderId,
    symbol,
    side,
    quantity: report.quantity,
    price: report.price,
    attempt,
    orderStatus: type === 'STATUS' ? report.orderStatus : undefined,
    cumulativeQuantity: type === 'CANCELLED' || type === 'EXPIRED' ? report.cumulativeQuantity : undefined,
    reason: report.reason,
    executedAt: report.executedAt ?? receivedAt,
    venueOrderId: report.venueOrderId,
  });
}

export function withoutAbsent(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value != null));
}

/**
 * Recognises an execution that is reported again. Timestamps and explanations don't count: some venues change them in a
 * repetition, and then the first ones stay. A changed quantity or price is another execution, and Tekil reports the conflict.
 */
export function digestOf(event: ExecutionEvent): string {
  const { type, executionId, refExecutionId, accountId, clientOrderId, quantity, price, attempt } = event;
  const content = [type, executionId, refExecutionId, accountId, clientOrderId, quantity, price, attempt];
  return hash('sha256', JSON.stringify(content), 'base64url');
}
