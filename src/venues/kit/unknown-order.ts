import { isCheckOrderId } from '../../domain/check-orders';
import type { ReportedStatus } from '../../domain/execution';
import { followsCheck } from '../../domain/venue-command';
import type { Declarations } from './adapter-options';
import type { OrderRecord } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { latestReplacement, openReplacements, orderStateOf } from './order-state';

/** An answer without the time of its question is taken to be this old. */
export const MAX_ANSWER_AGE_MS = 60_000;

/** The venue's answer that it doesn't know an order. */
interface UnknownAnswer {
  readonly askedAtMs: number;
  /** The latest time at which the order can have been handed to the venue. */
  readonly sentAtMs: number;
  /** True if the adapter has proof that the order never reached the venue. */
  readonly isProven: boolean;
}

/** An order that can safely be sent again. */
export interface Resend extends Omit<UnknownAnswer, 'sentAtMs'> {
  readonly order: IdentifiedCommand;
}

/** Empty if nothing follows from the answer. */
interface Conclusion {
  readonly status?: ReportedStatus;
  readonly resend?: Resend;
}

/**
 * Decides what follows if the venue doesn't know an order. By itself that proves nothing: the venue may still be entering the
 * order, or may have filled and forgotten it.
 */
export function concludeFromUnknown(
  record: OrderRecord,
  answer: UnknownAnswer,
  venue: Declarations,
): Conclusion {
  const status = certainStatus(record, answer.isProven || venue.remembersEndedOrders);
  if (status !== undefined) return { status };
  if (record.state === 'waiting' || isAskedAfterCheck(record)) return {};
  const order = record.commands.find(({ command }) => command === 'NEW_ORDER');
  const isAtVenue = wasAtVenue(record);
  if (order !== undefined && !isAtVenue && mayResend(order, answer, venue))
    return { resend: { ...answer, order } };
  return isFinal(record, answer, venue) ? { status: isAtVenue ? 'CANCELLED' : 'EXPIRED' } : {};
}

/** The venue has stated a fill or an end of such an order, which a guessed end would hide. */
function isAskedAfterCheck({ questions }: OrderRecord): boolean {
  return followsCheck(questions.at(-1) ?? 0);
}

/**
 * The status of an order that has ended, or that the adapter never sent and never will.
 * @param isReliable true if the answer rules out that the venue has had the order and forgotten it
 */
function certainStatus(record: OrderRecord, isReliable: boolean): ReportedStatus | undefined {
  const { status } = orderStateOf(record);
  if (status !== 'LIVE') return status;
  if (wasAtVenue(record)) return record.isOpen ? undefined : statedEnd(record);
  // adapter-check makes up its orders as it runs, so none of them is among the commands that the journal has missed.
  if (record.isIncomplete && !isReliable && !isCheckOrderId(record.clientOrderId)) return undefined;
  const isUnsent = record.commands[0]?.command !== 'NEW_ORDER' || record.state === 'dropped';
  return isUnsent ? 'EXPIRED' : undefined;
}

/** A notice of an end may mean only the order that a replacement succeeds. */
function statedEnd(record: OrderRecord): ReportedStatus | undefined {
  return record.statements
    .filter(({ type }) => type !== undefined || openReplacements(record).length === 0)
    .map(({ status }) => status)
    .findLast((status) => status !== undefined && status !== 'UNKNOWN' && status !== 'LIVE');
}

/** True if the venue has ever shown that it has the order. It also refuses to change an order that it doesn't have. */
export function wasAtVenue({ executions, statements }: OrderRecord): boolean {
  return (
    executions.some(({ type }) => type !== 'CANCEL_REJECTED' && type !== 'REPLACE_REJECTED') ||
    statements.some(({ type, status }) => type === 'STATUS' && status !== 'UNKNOWN')
  );
}

function mayResend(
  { sendBy }: IdentifiedCommand,
  { askedAtMs, isProven }: UnknownAnswer,
  venue: Declarations,
): boolean {
  return isProven || (venue.refusesRepeatedIds && askedAtMs < Date.parse(sendBy));
}

/** True if the venue would know the order by now, had it ever received it. A replacement may enter a new order, too. */
function isFinal(record: OrderRecord, { askedAtMs, sentAtMs }: UnknownAnswer, venue: Declarations): boolean {
  const command = latestReplacement(record) ?? record.commands.find((each) => each.command === 'NEW_ORDER');
  const isLate = askedAtMs > sentAtMs + venue.maxEntryDelayMs;
  return (
    venue.remembersEndedOrders && isLate && (command === undefined || isEntered(command, askedAtMs, venue))
  );
}

/** True if the time is over in which an order or a replacement can still appear at the venue. */
export function isEntered({ sendBy }: IdentifiedCommand, atMs: number, venue: Declarations): boolean {
  return atMs > Date.parse(sendBy) + venue.maxEntryDelayMs;
}
