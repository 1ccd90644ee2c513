import { hash } from 'node:crypto';
import { executionEvent, type ExecutionEvent } from '../../contracts/execution-event';
import { fieldFaults } from '../../contracts/fields';
import type { VenueCommand } from '../../contracts/venue-command';
import { answeredCommand, type ExecutionType, type ReportedStatus } from '../../domain/execution';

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
  /** The filled total of the order after this report, for FILL, STATUS, CANCELLED and EXPIRED. It is compared with the fills. */
  readonly cumulativeQuantity?: string | undefined;
  /** The venue's timestamp. Default: the time at which the report was stored first. */
  readonly executedAt?: string | undefined;
  readonly venueOrderId?: string | undefined;
  readonly reason?: string | undefined;
  /** The state of the order after this report. Required for STATUS; UNKNOWN means that the venue doesn't know it. */
  readonly orderStatus?: ReportedStatus | 'UNKNOWN' | undefined;
  /**
   * The time of the question that UNKNOWN answers, as `Date.now()`. Default: the start of the call of `send` that reports it, or
   * else a minute ago.
   */
  readonly askedAtMs?: number | undefined;
  /** With UNKNOWN: the adapter has proof of its own that the order never reached the venue. The venue's answer is no proof. */
  readonly neverReceived?: boolean | undefined;
  /** The symbol and side in the venue's message. The report is set aside if they aren't those of the order. */
  readonly stated?: { readonly symbol?: string | undefined; readonly side?: string | undefined } | undefined;
  /** The reason why the adapter could not read or reconcile the report. It is set aside for a person. */
  readonly fault?: string | undefined;
  /** The venue's message as it came, for people who have to find out what happened. */
  readonly raw?: string | undefined;
}

/** An order that the adapter has got a command for. */
export interface KnownOrder extends Pick<VenueCommand, 'accountId' | 'clientOrderId' | 'symbol' | 'side'> {
  readonly orderId: string;
  /** The command with the reported id, or the latest one of each kind if the report names the order. */
  readonly attempts: Readonly<Partial<Record<VenueCommand['command'], number>>>;
}

/** A report as the journal stores it. */
export interface StoredReport {
  readonly orderId?: string | undefined;
  readonly digest?: string;
  readonly event?: ExecutionEvent;
  readonly raw?: string | undefined;
  /** Why it is set aside. */
  readonly fault?: string;
  /** The report itself, if no command has its id. */
  readonly unclaimed?: VenueReport;
  readonly endsOrder: boolean;
}

const MAX_REASON_CHARACTERS = 1_000;
const ENDING: ReadonlySet<string | undefined> = new Set<ExecutionType>(['CANCELLED', 'REJECTED', 'EXPIRED']);
/** The venue's own id tells two of these apart, so none can be made up. */
const NEEDS_OWN_ID: ReadonlySet<ExecutionType> = new Set<ExecutionType>(['FILL', 'BUST', 'CORRECT']);

/** Completes a report. One that can't be published is stored with its fault and never dropped. */
export function storedReport(
  report: VenueReport,
  order: KnownOrder | undefined,
  source: string,
  receivedAt: string,
): StoredReport {
  const { orderStatus, type, raw } = report;
  const orderId = order?.orderId;
  const endsOrder = ENDING.has(type) || (orderStatus !== undefined && orderStatus !== 'LIVE');
  const setAside = (fault: string): StoredReport => ({
    orderId,
    raw: raw ?? JSON.stringify(report),
    fault,
    endsOrder,
  });
  if (order === undefined) {
    const unclaimed = { ...report, executedAt: report.executedAt ?? receivedAt };
    return { ...setAside(`no command has the id ${JSON.stringify(report.id)}`), unclaimed };
  }
  if (type === undefined) return { orderId, raw, endsOrder };
  const parsed = executionEvent.safeParse(eventOf(report, type, order, source, receivedAt));
  if (!parsed.success) {
    const faults = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
    return setAside(faults.join('; '));
  }
  const event = parsed.data as ExecutionEvent;
  return { orderId, event, digest: digestOf(event), raw, endsOrder };
}

function eventOf(
  report: VenueReport,
  type: ExecutionType,
  order: KnownOrder,
  source: string,
  receivedAt: string,
): Record<string, unknown> {
  const { accountId, clientOrderId, symbol, side } = order;
  const command = answeredCommand(type);
  const attempt = command === undefined ? undefined : order.attempts[command];
  const ownId = [accountId, clientOrderId, type, ...(attempt === undefined ? [] : [attempt])].join(':');
  return withoutUndefined({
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
    reason: report.reason?.slice(0, MAX_REASON_CHARACTERS),
    executedAt: report.executedAt ?? receivedAt,
    venueOrderId: report.venueOrderId,
  });
}

function withoutUndefined(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/**
 * Recognises an execution that is reported again. Timestamps and explanations don't count: some venues change them in a
 * repetition, and then the first ones stay. A changed quantity or price is another execution, and Tekil reports the conflict.
 */
function digestOf(event: ExecutionEvent): string {
  const { type, executionId, refExecutionId, accountId, clientOrderId, quantity, price, attempt } = event;
  const content = [type, executionId, refExecutionId, accountId, clientOrderId, quantity, price, attempt];
  return hash('sha256', JSON.stringify(content), 'base64url');
}
