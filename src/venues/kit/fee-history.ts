import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimal, decimalText, ZERO } from '../../domain/decimal';
import type { Movement } from '../../domain/movement';
import type { OrderRecord } from './journal';
import { feesOfFills, plainName, reachOf, sumOf, type FeeHistory, type FeeReport } from './order-fees';
import { highest, totalsAfterFills } from './report-checks';
import { inVenueSequence, keyOf, stepsOf } from './trade-sequence';
import type { FeeTotal } from './venue-report';

/** Reads an order's reports about fees from the journal. Version 0.4.0 stored none, so they are derived from what it has published. */

export const REMAINDER = '+rest';

/** @param reports those that the journal doesn't have yet */
export function feeHistoryOf(
  { executions, statements }: OrderRecord,
  reports: readonly FeeReport[],
): FeeHistory {
  const all = [...statements.flatMap(({ feeReports }) => feeReports ?? []), ...reports];
  const amendment = executions.findIndex(({ refExecutionId }) => refExecutionId !== undefined);
  // After an amendment, a statement no longer has the filled total as the venue has stated it.
  const early = new Set((amendment < 0 ? executions : executions.slice(0, amendment)).map(keyOf));
  const ofStatements = statements
    .map(({ fillId = '', total }) => ({
      execution: keyOf({ type: 'FILL', executionId: fillId }),
      filled: total,
    }))
    .filter(({ execution }) => early.has(execution));
  const filled = new Map<string, string>();
  for (const { execution, filled: total } of [...ofStatements, ...all])
    if (execution !== undefined && total !== undefined && !filled.has(execution))
      filled.set(execution, total);
  return { executions, reports: all, filled };
}

/** The first message with the highest revision of each fee, by its id. That is the one that Tekil has booked. */
export function publishedFees({ fees }: OrderRecord): Map<string, Movement> {
  const current = new Map<string, Movement>();
  for (const fee of fees)
    if (fee.revision > (current.get(fee.movementId)?.revision ?? 0)) current.set(fee.movementId, fee);
  return current;
}

/** Derives the reports behind the fees that version 0.4.0 has published since this version last saw the order. */
export function earlierReports(order: OrderRecord): FeeReport[] {
  const { statements, fees, executions } = order;
  const seen = statements.findLastIndex(({ feeReports }) => feeReports !== undefined);
  const ofFills = fees
    .slice(statements[seen]?.feeCount ?? 0)
    .filter(({ movementId }) => !movementId.endsWith(REMAINDER));
  const chains = ofFills.length === 0 ? undefined : chainsByArrival(executions);
  const reports = ofFills.flatMap((fee) => reportOfFee(fee, chains?.get(fee.executionId ?? '') ?? []));
  const totals = statements.slice(seen + 1).flatMap(({ feeTotal }) => feeTotal ?? []);
  const last = [...new Map(totals.map((total) => [total.name, total])).values()];
  const ofTotals = [...new Set(last.map(plainName))].map((name) => {
    const named = last.filter((total) => plainName(total) === name);
    return reportOfTotals(named, order, feeHistoryOf(order, reports));
  });
  return [...reports, ...ofTotals];
}

/** The fill and its amendments as 0.4.0 has numbered them, by the id under which it has published their fees. */
function chainsByArrival(executions: readonly ExecutionEvent[]): Map<string, (ExecutionEvent | undefined)[]> {
  const chains = new Map<string, (ExecutionEvent | undefined)[]>();
  const corrected = new Map<string, string>();
  for (const event of executions) {
    const { type, executionId, refExecutionId } = event;
    const fillId =
      refExecutionId === undefined ? executionId : (corrected.get(refExecutionId) ?? refExecutionId);
    const [fill, ...amendments] = chains.get(fillId) ?? [];
    if (type === 'FILL') chains.set(fillId, [fill ?? event, ...amendments]);
    if (refExecutionId === undefined) continue;
    chains.set(fillId, [fill, ...amendments, event]);
    corrected.set(executionId, fillId);
  }
  return chains;
}

function reportOfFee(movement: Movement, chain: readonly (ExecutionEvent | undefined)[]): FeeReport[] {
  const { movementId, currency, amount, revision } = movement;
  const numbered = chain[revision - 1];
  const event = numbered ?? chain.at(-1);
  if (event === undefined) return [];
  // A revision that belongs to no execution is the adapter's own.
  const fee = { name: nameOf(movementId), currency, amount, revision: numbered ? undefined : revision };
  return [{ execution: keyOf(event), time: event.executedAt, place: 0, fees: [fee], totals: [] }];
}

/** A total is its remainder and the fees that were subtracted. It follows all executions before the first fill that it doesn't cover. */
function reportOfTotals(totals: readonly FeeTotal[], order: OrderRecord, history: FeeHistory): FeeReport {
  const reach = highest(totals.map((total) => decimal(total.reach)));
  const fills = totalsAfterFills(order);
  const stages = inVenueSequence(stepsOf(history.executions), history.filled);
  const end = stages.findIndex(({ step }) => step.revision === 1 && fills.get(step.fillId)?.gt(reach));
  const last = (end < 0 ? stages : stages.slice(0, end)).at(-1);
  const missing = reach.minus(highest([...fills.values()].filter((total) => total.lte(reach))));
  const filled = decimalText(missing.plus(last?.filled ?? ZERO));
  const place = end < 0 ? history.executions.length : (last?.step.moment.place ?? 0);
  const report = { place, filled, fees: [], totals: [] };
  const covered = stages.slice(0, reachOf(report, stages)).map(({ step }) => step);
  const subtracted = feesOfFills(covered, history.reports);
  const published = [...publishedFees(order).values()].map((fee) => ({
    ...fee,
    name: nameOf(fee.movementId),
  }));
  return {
    ...report,
    totals: totals.map(({ name, currency }) => {
      const parts = [
        ...subtracted.filter((fee) => fee.name === name),
        ...published.filter((fee) => fee.name === name + REMAINDER),
      ];
      return { name, currency, amount: decimalText(sumOf(parts, currency)) };
    }),
  };
}

function nameOf(movementId: string): string {
  return movementId.slice(movementId.lastIndexOf(':') + 1);
}
