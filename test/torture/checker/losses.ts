import type { Act, Ledger, LedgerOrder } from '../venue/ledger';
import type { Violation } from './check';
import { idAtVenue, OPEN } from './judge';
import { unitsOf } from './positions';

/** Judges how soon lost reports are noticed, by the venue's ledger and by samples of the books and the metrics. */

export const HOPS = ['stream', 'journal', 'topic', 'offsets', 'retention'] as const;
export type Hop = (typeof HOPS)[number];

export interface Loss {
  /** `account/clientOrderId` */
  readonly order: string;
  readonly hop: Hop;
  readonly act: Act;
  /** A page isn't enough, because the report can be had again. */
  readonly mustBeBooked: boolean;
  /** The promised time runs from here. */
  readonly atMs: number;
  /** The hop has really dropped the report. */
  readonly isDropped: boolean;
}

export interface Booked extends Readonly<Record<'status' | 'quantity' | 'cumulative' | 'attention', string>> {
  /** The time of the last check that has confirmed it. */
  readonly confirmedAtMs?: number | null;
}

export interface Sample {
  readonly atMs: number;
  readonly orders: Readonly<Record<string, Booked>>;
  /** The values behind the alerts OrdersUnresolved and DataLost. */
  readonly unresolved: number;
  readonly lostData: number;
  /** True if the run has stopped fill-bridge, so that no report or answer can end an order's attention. */
  readonly isBridgeDown?: boolean;
}

export interface Pace {
  readonly perMinute: number;
  readonly intervalMs: number;
}

export interface LossRun {
  readonly pace: Pace;
  readonly losses: readonly Loss[];
  readonly samples: readonly Sample[];
  readonly ledger: Ledger;
}

/** The promised times in intervals, whose default is 30 s: a minute after a round, and two more until the alert is pending. */
const BOOKING_INTERVALS = 2;
/** A lower total needs a second answer a minute later. */
const BUST_INTERVALS = 2;
const PAGE_INTERVALS = 6;
/** OrdersUnresolved is pending for five minutes. */
const PENDING_INTERVALS = 10;
const READ_AGAIN_MS = 30_000;
/** DataLost is then pending for one of the three promised minutes. */
const GAP_MS = 120_000;
/** As much as ten orders that are checked for a minute. */
const MIN_CHECKED_MS = 600_000;
const MIN_CHANGES = 20;
const MIN_LAGGING = 2;

/** These rules of `check` can't hold for an order whose report is gone for good. */
const EXCUSED_BY_PAGE = new Set([
  'each trade is booked once or waits for a person',
  'an open order is live at the venue or waits for a person',
  'an order has the status that the venue reported, and none is stuck',
]);

export interface Outcome {
  readonly result: 'booked' | 'paged' | 'unnoticed';
  readonly afterMs: number;
  readonly limitMs: number;
}

function entryOf({ orders }: Ledger, order: string): LedgerOrder | undefined {
  const wanted = idAtVenue(order);
  return orders.find(({ id }) => id === wanted);
}

function agrees(booked: Booked | undefined, entry: LedgerOrder | undefined): boolean {
  if (booked === undefined || entry === undefined) return false;
  const status = OPEN.has(booked.status) ? 'LIVE' : booked.status;
  const filled = entry.trades.reduce((sum, { quantity }) => sum + unitsOf(quantity), 0n);
  return status === entry.status && unitsOf(booked.cumulative) === filled;
}

const lastOrders = (samples: readonly Sample[]): Sample['orders'] => samples.at(-1)?.orders ?? {};
const hasAttention = ({ orders }: Sample, order: string): boolean => (orders[order]?.attention ?? '') !== '';

/** The time from which something has held until the last sample. */
function heldSince(samples: readonly Sample[], holds: (sample: Sample) => boolean): number | undefined {
  return samples[samples.findLastIndex((sample) => !holds(sample)) + 1]?.atMs;
}

function limitsOf({ hop, act }: Loss, { pace, samples }: LossRun): Record<'booked' | 'paged', number> {
  if (hop === 'offsets') return { booked: READ_AGAIN_MS, paged: READ_AGAIN_MS };
  if (hop === 'retention') return { booked: GAP_MS, paged: GAP_MS };
  const open = samples.map(
    ({ orders }) => Object.values(orders).filter(({ status }) => OPEN.has(status)).length,
  );
  const roundMs = Math.max(pace.intervalMs, (Math.max(...open) * 60_000) / pace.perMinute);
  const noticedMs = roundMs + (act === 'bust' ? BUST_INTERVALS : 0) * pace.intervalMs;
  return {
    booked: noticedMs + BOOKING_INTERVALS * pace.intervalMs,
    paged: noticedMs + PAGE_INTERVALS * pace.intervalMs,
  };
}

/** Deleted messages must page even if a check books this one, because nobody knows what else was among them. */
export function outcomeOf(loss: Loss, run: LossRun): Outcome {
  const { order, hop, atMs } = loss;
  const samples = run.samples.filter((sample) => sample.atMs >= atMs);
  const entry = entryOf(run.ledger, order);
  const isGap = hop === 'retention';
  const limits = limitsOf(loss, run);
  const bookedMs = isGap ? undefined : heldSince(samples, ({ orders }) => agrees(orders[order], entry));
  if (bookedMs !== undefined) return { result: 'booked', afterMs: bookedMs - atMs, limitMs: limits.booked };
  const pagedMs = heldSince(samples, (sample) =>
    isGap ? sample.lostData > 0 : sample.unresolved > 0 && hasAttention(sample, order),
  );
  const afterMs = (pagedMs ?? samples.at(-1)?.atMs ?? atMs) - atMs;
  return { result: pagedMs === undefined ? 'unnoticed' : 'paged', afterMs, limitMs: limits.paged };
}

/** True if waiting longer can't improve the verdict. */
export function isDecided(loss: Loss, run: LossRun): boolean {
  const { result, afterMs, limitMs } = outcomeOf(loss, run);
  return result !== 'unnoticed' || afterMs > limitMs;
}

export function describeOutcome({ result, afterMs, limitMs }: Outcome): string {
  return `${result} after ${(afterMs / 1_000).toFixed(1)} s of ${(limitMs / 1_000).toFixed(1)}`;
}

const pagedOrders = (run: LossRun): string[] =>
  run.losses
    .filter((loss) => loss.hop !== 'retention' && outcomeOf(loss, run).result === 'paged')
    .map(({ order }) => order);

/** Leaves out the differences from the ledger for which a lost report has paged. */
export function withoutPaged(violations: readonly Violation[], run: LossRun): Violation[] {
  const paged = pagedOrders(run);
  return violations.filter(({ rule, order = '' }) => !(EXCUSED_BY_PAGE.has(rule) && paged.includes(order)));
}

function checkHops(run: LossRun): Violation[] {
  const violations: Violation[] = [];
  for (const hop of HOPS) {
    const own = run.losses.filter((loss) => loss.hop === hop);
    const dropped = own.filter(({ isDropped }) => isDropped).length;
    if (dropped === 0 || dropped < own.length)
      violations.push({ rule: 'each hop loses its reports', detail: `${hop}: ${dropped} of ${own.length}` });
  }
  return violations;
}

export function checkLosses(run: LossRun): Violation[] {
  const violations = checkHops(run);
  for (const loss of run.losses) {
    const outcome = outcomeOf(loss, run);
    const found = { order: loss.order, detail: describeOutcome(outcome) };
    if (outcome.result === 'unnoticed' || outcome.afterMs > outcome.limitMs)
      violations.push({ rule: 'a lost report is booked or pages in time', ...found });
    else if (outcome.result === 'paged' && loss.mustBeBooked)
      violations.push({ rule: 'a report that can be had again is booked', ...found });
  }
  const [paged, counted] = [pagedOrders(run).length, run.samples.at(-1)?.unresolved ?? 0];
  if (counted < paged)
    violations.push({ rule: 'the alert counts each unresolved order', detail: `${counted} of ${paged}` });
  return violations;
}

/** The venue has acted by this time after a loss has begun. */
const ACTED_AFTER_MS = 2_000;

export function checkConfirmations({ losses, samples, ledger }: LossRun): Violation[] {
  return losses.flatMap(({ order, atMs }) => {
    const wrong = samples
      .flatMap(({ orders }) => orders[order] ?? [])
      .find(
        (booked) =>
          (booked.confirmedAtMs ?? 0) > atMs + ACTED_AFTER_MS && !agrees(booked, entryOf(ledger, order)),
      );
    const rule = 'no wrong total is confirmed';
    return wrong === undefined ? [] : [{ rule, detail: `${wrong.status} with ${wrong.cumulative}`, order }];
  });
}

/** Finds what checks have made worse. @param cancelled the orders that Tekil has a reason to cancel */
export function checkHarm(run: LossRun, cancelled: ReadonlySet<string>): Violation[] {
  const { samples, ledger } = run;
  const violations = checkPages(run);
  for (const [order, last] of Object.entries(lastOrders(samples))) {
    const entry = entryOf(ledger, order);
    if (entry === undefined) continue;
    const report = (rule: string, detail: string): number => violations.push({ rule, detail, order });
    const { traded, quantity = entry.terms.quantity, status, cancelsReceived } = entry;
    const states = samples.flatMap(({ orders }) => orders[order] ?? []);
    const excess = states.find(({ cumulative }) => unitsOf(cumulative) > unitsOf(traded));
    if (excess !== undefined)
      report('no more is ever booked than traded', `${excess.cumulative} of ${traded}`);
    const ended = states.find((state) => !OPEN.has(state.status) && state.status !== status);
    if (ended !== undefined) report('an order only ends as at the venue', `${ended.status}, not ${status}`);
    if (unitsOf(last.quantity) !== unitsOf(quantity))
      report('a replacement counts as at the venue', `${last.quantity}, not ${quantity}`);
    if (cancelsReceived > 0 && !cancelled.has(order))
      report('no cancel is invented', `the venue has received ${cancelsReceived}`);
  }
  return violations;
}

/** Finds each order that has had attention at any time. */
export function checkCalm({ samples }: LossRun): Violation[] {
  const called = new Map(
    samples.flatMap(({ orders }) => Object.entries(orders).filter(([, { attention }]) => attention !== '')),
  );
  return Array.from(called, ([order, { attention }]) => ({
    rule: 'a calm run calls nobody',
    detail: attention,
    order,
  }));
}

function checkPages(run: LossRun): Violation[] {
  const { samples, losses, pace } = run;
  const rule = 'only a loss calls for a person';
  const deletions = losses.filter(({ hop }) => hop === 'retention');
  const excused = new Set([...pagedOrders(run), ...deletions.map(({ order }) => order)]);
  const violations = Object.keys(lastOrders(samples)).flatMap((order): Violation[] => {
    const detail = excused.has(order) ? undefined : lastingAttention(samples, order, pace);
    return detail === undefined ? [] : [{ rule, detail, order }];
  });
  const deletedMs = Math.min(...deletions.map(({ atMs }) => atMs));
  const isGapInvented = samples.some(({ atMs, lostData }) => atMs < deletedMs && lostData > 0);
  return isGapInvented
    ? [...violations, { rule, detail: 'DataLost, although nothing was deleted' }]
    : violations;
}

/** The attention that an order has at the end, or has had for long enough to page while fill-bridge ran. */
function lastingAttention(samples: readonly Sample[], order: string, pace: Pace): string | undefined {
  let sinceMs = Infinity;
  for (const [index, sample] of samples.entries()) {
    if (sample.isBridgeDown === true) sinceMs += sample.atMs - (samples[index - 1] ?? sample).atMs;
    sinceMs = hasAttention(sample, order) ? Math.min(sinceMs, sample.atMs) : Infinity;
    const leastMs = sample === samples.at(-1) ? 0 : PENDING_INTERVALS * pace.intervalMs;
    if (sample.atMs - sinceMs >= leastMs) return sample.orders[order]?.attention;
  }
  return undefined;
}

export function checkTakeProfits({ samples, ledger }: LossRun): Violation[] {
  const orders = Object.entries(lastOrders(samples));
  return orders
    .filter(([stop, { status }]) => stop.includes(':sl:') && status === 'FILLED')
    .flatMap(([stop]) => orders.filter(([order]) => order.startsWith(stop.replace(/:sl:.*/, ':tp:'))))
    .filter(([order]) => entryOf(ledger, order)?.status === 'LIVE')
    .map(([order]) => ({ rule: 'a filled stop ends its take profit', detail: 'it is live', order }));
}

/** A run with fewer of these proves nothing. */
export function checkCoverage(
  { intervalMs }: Pace,
  counts: Readonly<Record<'sent' | 'answered' | 'cancels' | 'replacements' | 'laggingAnswers', number>>,
  isCalm = false,
): Violation[] {
  const answered = Math.ceil(Math.max(MIN_CHECKED_MS / intervalMs, counts.sent / 2));
  const least = {
    answered,
    cancels: MIN_CHANGES,
    replacements: MIN_CHANGES,
    laggingAnswers: isCalm ? 0 : MIN_LAGGING,
  };
  return (['answered', 'cancels', 'replacements', 'laggingAnswers'] as const)
    .filter((kind) => counts[kind] < least[kind])
    .map((kind) => ({
      rule: 'checks are answered beside cancels and replacements',
      detail: `${kind}: ${counts[kind]} of ${least[kind]}`,
    }));
}
