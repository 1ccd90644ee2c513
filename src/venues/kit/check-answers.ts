import { decimalField } from '../../contracts/fields';
import { checkAnswer, type CheckAnswer } from '../../contracts/order-check';
import { decimalText } from '../../domain/decimal';
import { answeredCommand, type ReportedStatus } from '../../domain/execution';
import { followsCheck } from '../../domain/venue-command';
import type { Declarations } from './adapter-options';
import type { OrderRecord } from './journal';
import { openReplacements, orderStateOf } from './order-state';
import { checkTerms } from './report-checks';
import type { VenueReport } from './venue-report';

/** Decides what the kit answers to a check of an open order. It does no I/O. */

/** The message for a STATUS that answers a check; undefined if it can't be used. */
export function answerOf(
  report: VenueReport,
  order: OrderRecord,
  attempt: number,
  { source, takesStatusRequests }: Declarations,
): CheckAnswer | undefined {
  if ((report.fault ?? checkTerms(report, order)) !== undefined) return undefined;
  const { orderStatus, stated } = readAnswer(report, order);
  if (orderStatus === 'LIVE' && stated === undefined && report.cumulativeQuantity !== undefined)
    return undefined;
  // The journal's total shows what is lost on the way to the books, but must not confirm the order.
  const isOwn = !takesStatusRequests || (stated === undefined && orderStatus !== 'UNKNOWN');
  return checkAnswer.safeParse({
    source,
    type: 'CHECKED',
    accountId: order.accountId,
    clientOrderId: order.clientOrderId,
    attempt,
    orderStatus,
    cumulativeQuantity: stated ?? totalInJournal(report, order),
    ...(isOwn ? { fromRecords: true } : {}),
  }).data;
}

/** A venue may have forgotten an order that has ended. */
function readAnswer(
  { orderStatus, cumulativeQuantity }: VenueReport,
  order: OrderRecord,
): Pick<VenueReport, 'orderStatus'> & { readonly stated?: string | undefined } {
  if (orderStatus === 'UNKNOWN') return { orderStatus: certainEnd(order) ?? orderStatus };
  return { orderStatus, stated: decimalField.safeParse(cumulativeQuantity).data };
}

/** For a live order, 0 could pass for a lost bust, although the fills only reach Tekil through fill-relay. */
function totalInJournal({ orderStatus }: VenueReport, order: OrderRecord): string | undefined {
  const hasFills = order.executions.some(({ type }) => type === 'FILL');
  return hasFills || orderStatus !== 'LIVE' ? decimalText(orderStateOf(order).filled) : undefined;
}

/** True if the venue's answers have differed from the books. Only the venue can then say that they agree again. */
export function wasDisputed({ statements, commands }: OrderRecord): boolean {
  return (
    statements.some(({ question }) => question !== undefined) ||
    commands.some(({ command, attempt }) => command === 'STATUS_REQUEST' && followsCheck(attempt))
  );
}

/** The end of an order, if the journal is certain of it. */
export function certainEnd(order: OrderRecord): ReportedStatus | undefined {
  const { status } = orderStateOf(order);
  // Venues also reject duplicates of an order that they work.
  if (status === 'LIVE' || status === 'REJECTED' || openReplacements(order).length > 0) return undefined;
  const last = order.statements.findLast(({ type, change }) => type === 'STATUS' || change !== undefined);
  return last?.type === 'STATUS' && last.status === 'LIVE' ? undefined : status;
}

/**
 * Leaves out the repetitions that the journal wouldn't recognise. One without a type would add a row with each check, and the answer
 * to an earlier replacement or cancel would pass for that to the latest.
 * @param order as it was before the check
 * @param messages its stored `raw` texts
 */
export function withoutRepetitions(
  reports: readonly VenueReport[],
  order: OrderRecord,
  messages: readonly string[],
): VenueReport[] {
  return reports.flatMap((report) => {
    const { id, type, executionId } = report;
    if (type === undefined) {
      const raw = report.raw ?? JSON.stringify({ ...report, askedAtMs: undefined, executedAt: undefined });
      return messages.includes(raw) ? [] : [{ ...report, raw }];
    }
    if (answeredCommand(type) === undefined || ![order.orderId, ''].includes(id)) return [report];
    const isKnown = order.executions.some(
      (each) => each.type === type && each.executionId === (executionId ?? each.executionId),
    );
    return isKnown ? [] : [report];
  });
}
