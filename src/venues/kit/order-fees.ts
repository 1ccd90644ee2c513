import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import {
  compareMoments,
  inVenueSequence,
  stepsOf,
  type Moment,
  type Stage,
  type TradeStep,
} from './trade-sequence';

/**
 * The fees of an order, as a function of the set of its reports:
 *
 * 1. A fill costs what the last of its steps with fees of that name states.
 * 2. The venue's last total of a name adds a remainder: the part that the fills before it had not stated.
 *
 * A fee has the `executedAt` of the report that states it, and a remainder that of its total, or else its time of arrival. Only
 * the highest revision is booked, so if a correction overtakes its fill, the whole fee belongs to the day of the correction.
 */

export interface StatedFee {
  /** A report's second fee of a name has the suffix `#2`, and so on. */
  readonly name: string;
  readonly currency: string;
  readonly amount: string;
  readonly revision?: number | undefined;
}

/** What one report says about fees. */
export interface FeeReport extends Moment {
  /** The key of its execution, if it has one. */
  readonly execution?: string | undefined;
  /** The filled total that it states. */
  readonly filled?: string | undefined;
  readonly fees: readonly StatedFee[];
  readonly totals: readonly StatedFee[];
}

export interface FeeHistory {
  readonly executions: readonly ExecutionEvent[];
  readonly reports: readonly FeeReport[];
  /** The filled totals that executions state, by their key. */
  readonly filled: ReadonlyMap<string, string>;
}

interface FillFee extends StatedFee {
  readonly revision: number;
  /** The step that has stated it. */
  readonly step: TradeStep;
}

interface Remainder extends StatedFee {
  /** The last fill that its total covers. */
  readonly fillId: string | undefined;
  /** The venue's time of its total. */
  readonly time: string | undefined;
}

export interface OrderFees {
  readonly ofFills: readonly FillFee[];
  readonly remainders: readonly Remainder[];
  /** The amounts that don't follow from the reports, for a person. */
  readonly doubts: readonly string[];
}

export function orderFeesOf({ executions, reports, filled }: FeeHistory): OrderFees {
  const steps = stepsOf(executions);
  const ofFills = feesOfFills(steps, reports);
  if (reports.every(({ totals }) => totals.length === 0)) return { ofFills, remainders: [], doubts: [] };
  const stages = inVenueSequence(steps, filled);
  const parts = [...lastTotals(stages, reports)].map(([name, { report, reach }]) => {
    const covered = stages.slice(0, reach).map(({ step }) => step);
    const named = <F extends StatedFee>(fees: readonly F[]) => fees.filter((fee) => plainName(fee) === name);
    return remaindersOf(
      { ...report, totals: named(report.totals) },
      covered,
      named(feesOfFills(covered, reports)),
      named(ofFills),
    );
  });
  return {
    ofFills,
    remainders: parts.flatMap(({ remainders }) => remainders),
    doubts: parts.flatMap(({ doubts }) => doubts),
  };
}

export function plainName({ name }: Pick<StatedFee, 'name'>): string {
  return name.split('#')[0] ?? name;
}

/** The fees of fills after some steps. An amendment replaces all fees of a name, except those with a revision of the venue. */
export function feesOfFills(steps: readonly TradeStep[], reports: readonly FeeReport[]): FillFee[] {
  const byKey = new Map<string | undefined, TradeStep>(steps.map((step) => [step.key, step]));
  const highest = new Map<string, FillFee & { readonly isOwnRevision: boolean }>();
  const lastStated = new Map<string, number>();
  for (const { execution, fees } of reports) {
    const step = byKey.get(execution);
    if (step === undefined) continue;
    for (const fee of fees) {
      const [id, group] = [`${step.fillId}:${fee.name}`, `${step.fillId}:${plainName(fee)}`];
      const { revision = step.revision } = fee;
      const rival = highest.get(id);
      if (rival === undefined || (revision - rival.revision || step.revision - rival.step.revision) > 0)
        highest.set(id, { ...fee, revision, step, isOwnRevision: fee.revision !== undefined });
      lastStated.set(group, Math.max(step.revision, lastStated.get(group) ?? 0));
    }
  }
  return [...highest.values()].filter(
    (fee) =>
      fee.isOwnRevision || fee.step.revision === lastStated.get(`${fee.step.fillId}:${plainName(fee)}`),
  );
}

interface PlacedTotal {
  readonly report: FeeReport;
  /** The number of stages that it covers. */
  readonly reach: number;
  /** True if it came with the last of them, so that any other total of this reach is later. */
  readonly isOfStep: boolean;
}

/** The venue's last total of each name. */
function lastTotals(stages: readonly Stage[], reports: readonly FeeReport[]): Map<string, PlacedTotal> {
  const reaches = new Map<string | undefined, number>(stages.map(({ step }, index) => [step.key, index + 1]));
  const isTimed = reports.every(({ execution, time }) => time !== undefined || !reaches.has(execution));
  const last = new Map<string, PlacedTotal>();
  for (const report of reports.filter(({ totals }) => totals.length > 0)) {
    const ofStep = reaches.get(report.execution);
    // The venue's clock can't be compared with the times at which its trades were stored.
    const reach = ofStep ?? reachOf(isTimed ? report : { ...report, time: undefined }, stages);
    const total = { report, reach, isOfStep: ofStep !== undefined };
    for (const name of report.totals.map(plainName)) {
      const rival = last.get(name);
      if (rival === undefined || compareTotals(total, rival) >= 0) last.set(name, total);
    }
  }
  return last;
}

function compareTotals(a: PlacedTotal, b: PlacedTotal): number {
  const [ours, theirs] = [a.report.filled, b.report.filled];
  // Totals of one reach differ in their quantity while fills are missing.
  const byQuantity = ours === undefined || theirs === undefined ? 0 : decimal(ours).cmp(theirs);
  return (
    a.reach - b.reach ||
    byQuantity ||
    Number(b.isOfStep) - Number(a.isOfStep) ||
    compareMoments(a.report, b.report)
  );
}

/** The number of stages before a total that came without a trade. Its time decides if the order has had its quantity twice. */
export function reachOf(report: FeeReport, stages: readonly Stage[]): number {
  const byTime = stages.findLastIndex(({ step }) => compareMoments(step.moment, report) <= 0) + 1;
  if (report.filled === undefined) return byTime;
  const stated = decimal(report.filled);
  const totals = [ZERO, ...stages.map(({ filled }) => filled)];
  const candidates = [
    totals.findIndex((total, reach) => reach >= byTime && total.eq(stated)),
    totals.findLastIndex((total) => total.eq(stated)),
    totals.findLastIndex((total) => total.lt(stated)),
  ];
  return candidates.find((reach) => reach >= 0) ?? 0;
}

/**
 * The part of a total that its fills had not stated. It is the late commission of those that had no fee, so it ends when amendments
 * have stated theirs. If all had one, it is a charge for the order, and ends when all are busted with their fees.
 * @param before the fees of that name at the time of the total
 * @param now those after all steps
 */
function remaindersOf(
  { totals, time }: FeeReport,
  covered: readonly TradeStep[],
  before: readonly FillFee[],
  now: readonly FillFee[],
): Omit<OrderFees, 'ofFills'> {
  const fills = [...new Map(covered.map((step) => [step.fillId, step])).values()];
  const live = fills.filter(({ quantity }) => quantity !== '0');
  const charged = new Set(before.filter(({ amount }) => amount !== '0').map(({ step }) => step.fillId));
  const uncharged = live.filter(({ fillId }) => !charged.has(fillId));
  const bearers = new Map(
    (uncharged.length > 0 ? uncharged : live).map((step) => [step.fillId, step.revision]),
  );
  const restated = now.filter(
    ({ step }) =>
      step.revision > (bearers.get(step.fillId) ?? Infinity) &&
      (uncharged.length > 0 || step.quantity === '0'),
  );
  const settled = new Set(restated.map(({ step }) => step.fillId));
  if (settled.size > 0 && settled.size === bearers.size) return { remainders: [], doubts: [] };
  const open = totals
    .filter((total) => total === totals.find(({ currency }) => currency === total.currency))
    .map(({ name, currency }) => ({
      name,
      currency,
      rest: sumOf(totals, currency).minus(sumOf(before, currency)),
    }))
    .filter(({ rest }) => !rest.eq(ZERO));
  // The share of one fill in a late commission is unknown, so the total stays as the venue has stated it.
  const shares = uncharged.length > 0 && open.length > 0 ? restated : [];
  const fillId = (live.findLast((step) => !settled.has(step.fillId)) ?? fills.at(-1))?.fillId;
  return {
    remainders: open
      .map(({ rest, ...fee }) => ({
        ...fee,
        amount: decimalText(rest.minus(sumOf(shares, fee.currency))),
        fillId,
        time,
      }))
      .filter(({ amount }) => amount !== '0'),
    doubts: shares.map(
      (fee) =>
        `fill ${fee.step.fillId}'s share of the order's ${plainName(fee)} is unknown, so the last total stays`,
    ),
  };
}

export function sumOf(fees: readonly StatedFee[], currency: string): Decimal {
  return fees.reduce((sum, fee) => (fee.currency === currency ? sum.plus(fee.amount) : sum), ZERO);
}
