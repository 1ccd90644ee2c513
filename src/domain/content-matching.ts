import { groupBy } from './groups';
import type { ClockChange } from './time-zone';

/** Matches trades of a statement that have no execution id with fills. */

const HOUR_MS = 3_600_000;

/** What a written time stands for, with the time from its first moment to its last. A repeated one occurs again an hour later. */
export const PRECISION_MS = {
  second: 1_000,
  minute: 60_000,
  day: 24 * HOUR_MS,
  repeated_second: HOUR_MS + 1_000,
  repeated_minute: HOUR_MS + 60_000,
  short_day: 23 * HOUR_MS,
  long_day: 25 * HOUR_MS,
} as const;

export type Precision = keyof typeof PRECISION_MS;

export const PRECISIONS = Object.keys(PRECISION_MS) as readonly Precision[];

/** @param unit how exactly the statement writes the time */
export function precisionOf(unit: Precision, change: ClockChange | undefined): Precision {
  if (change === undefined) return unit;
  if (unit === 'day')
    return change.longerMs > 0 ? 'long_day' : change.longerMs <= -HOUR_MS ? 'short_day' : unit;
  if (!change.isRepeated) return unit;
  return unit === 'second' ? 'repeated_second' : 'repeated_minute';
}

/** Statements round times, and a broker's back office has its own clock. */
const TOLERANCE_MS = 2_000;
/** A cancellation may have its own time instead of that of its trade. */
const CANCELLATION_MS = 7 * PRECISION_MS.day;

/** How far a trade date, or a time in a wrong zone, can be from the time of its trade. */
const NEAR_MS = 14 * HOUR_MS;
/** An ExecID becomes a part of longer ids, which have at most 256 characters. */
export const MAX_EXEC_ID_LENGTH = 128;

/** The id that a trade has until it is matched. `ordinal` tells equal trades of one statement apart. */
export function contentIdOf({
  contentKey,
  ordinal,
  execId,
}: {
  readonly contentKey: string;
  readonly ordinal: number;
  readonly execId?: string | null;
}): string {
  return `content-${contentKey}-${ordinal}${execId == null ? '' : `-${execId}`}`;
}

export function isContentId(id: string | null): id is string {
  return /^content-[\da-f]{16}-\d+(?:-.+)?$/.test(id ?? '');
}

/** The ExecID in the id of a trade that isn't matched, or in that of its provisional fill. */
export function statedExecIdOf(id: string): string | undefined {
  return /^content-[\da-f]{16}-\d+-(.+)$/.exec(parseProvisionalId(id)?.contentId ?? id)?.[1];
}

/** The id under which a person finds a trade in its statement. */
export function shownIdOf(id: string): string {
  return statedExecIdOf(id) ?? id;
}

/** The execution id of an adopted trade that has none. Its fill is provisional: the venue's report replaces it. */
export function provisionalIdOf(contentId: string, differenceId: string, precision: Precision): string {
  return `adopted-${differenceId}-${precision}-${contentId}`;
}

export function parseProvisionalId(
  id: string,
): { readonly contentId: string; readonly precision: Precision } | undefined {
  const [, name, contentId = null] = /^adopted-\d+-(\w+)-(.*)$/.exec(id) ?? [];
  const precision = PRECISIONS.find((each) => each === name);
  return precision !== undefined && isContentId(contentId) ? { contentId, precision } : undefined;
}

interface Traded {
  /** Symbol, side, quantity and price. */
  readonly content: string;
  readonly accountId: string | null;
  readonly clientOrderId: string | null;
  readonly busted: boolean;
  readonly atMs: number;
}

interface WrittenTime {
  readonly atMs: number;
  readonly precision: Precision;
  readonly isCancellation?: boolean;
}

export interface ContentTrade extends Traded, WrittenTime {
  readonly contentKey: string;
  readonly ordinal: number;
  readonly execId?: string | null;
}

export interface CandidateFill extends Traded {
  readonly executionId: string;
  readonly venueOrderId: string | null;
  /** True if a statement about another time has it. Only a cancellation can mean it then. */
  readonly isElsewhere: boolean;
  /** The ExecIDs under which other statements have it. */
  readonly statedExecIds?: readonly string[] | null;
}

/** True if another statement has a fill as another trade than this one. */
export function isOtherTrade(
  { execId }: ContentTrade,
  { statedExecIds }: Pick<CandidateFill, 'statedExecIds'>,
): boolean {
  return (
    execId != null && statedExecIds != null && statedExecIds.length > 0 && !statedExecIds.includes(execId)
  );
}

type Window = readonly [fromMs: number, beforeMs: number];

function exactWindow({ atMs, precision }: WrittenTime): Window {
  return [atMs, atMs + PRECISION_MS[precision]];
}

/** The times that the fill of a trade can have. */
export function windowOf(time: WrittenTime): Window {
  const [fromMs, beforeMs] = exactWindow(time);
  return [fromMs - (time.isCancellation === true ? CANCELLATION_MS : TOLERANCE_MS), beforeMs + TOLERANCE_MS];
}

/** Of the window of a repeated time, only the two ends count. */
export function isInWindow(atMs: number, time: WrittenTime, [fromMs, beforeMs] = windowOf(time)): boolean {
  const isBetween =
    time.precision.startsWith('repeated') && atMs >= beforeMs - HOUR_MS && atMs < fromMs + HOUR_MS;
  return atMs >= fromMs && atMs < beforeMs && !isBetween;
}

/** True if a fill with the ExecID of a trade can be that trade, and not one of another day. */
export function isNear(atMs: number, time: WrittenTime): boolean {
  const [fromMs, beforeMs] = exactWindow(time);
  return atMs >= fromMs - NEAR_MS && atMs < beforeMs + NEAR_MS;
}

type Key<T> = (each: T) => string | null | undefined;

const orderOf: Key<Traded> = ({ clientOrderId }) => clientOrderId;
const stateOf: Key<Traded> = ({ busted }) => String(busted);
const inState = ({ busted }: Traded, order: string | null): string | null => order && `${busted} ${order}`;

/** What a trade and its fill share besides content and time, the strongest evidence first. */
const EVIDENCE: readonly (readonly [Key<ContentTrade>, Key<CandidateFill>])[] = [
  [contentIdOf, ({ executionId }) => parseProvisionalId(executionId)?.contentId],
  [(trade) => inState(trade, trade.clientOrderId), (fill) => inState(fill, fill.clientOrderId)],
  [(trade) => inState(trade, trade.clientOrderId), (fill) => inState(fill, fill.venueOrderId)],
  [orderOf, orderOf],
  [stateOf, stateOf],
  [() => 'nothing', () => 'nothing'],
];

/** Gives trades their fills, each fill at most once. Both lists are in the order of time. */
export function matchByContent<F extends CandidateFill>(
  trades: readonly ContentTrade[],
  fills: readonly F[],
): Map<ContentTrade, F> {
  const fillsByContent = groupBy(fills, ({ content }) => content);
  return new Map(
    [...groupBy(trades, ({ content }) => content)].flatMap(([content, equal]) => {
      const candidates = fillsByContent.get(content) ?? [];
      const exactFirst = pair(equal, candidates, [exactWindow, windowOf]);
      if (exactFirst.size === Math.min(equal.length, candidates.length)) return [...exactFirst];
      // If a series of equal trades is shifted by a second, exact times leave its two ends unmatched.
      const inSequence = pair(equal, candidates, [windowOf]);
      return [...(inSequence.size > exactFirst.size ? inSequence : exactFirst)];
    }),
  );
}

function pair<F extends CandidateFill>(
  trades: readonly ContentTrade[],
  fills: readonly F[],
  windows: readonly (typeof windowOf)[],
): Map<ContentTrade, F> {
  const pairs = new Map<ContentTrade, F>();
  // A trade without an account must not take the only fill that another one can have.
  const sorted = trades.toSorted((a, b) => Number(a.accountId === null) - Number(b.accountId === null));
  for (const [ofTrade, ofFill] of EVIDENCE) {
    const taken = new Set(pairs.values());
    const free = groupBy(fills, (fill) => (taken.has(fill) ? undefined : ofFill(fill)));
    for (const window of windows) {
      for (const trade of sorted.filter((each) => !pairs.has(each))) {
        const fill = takeEarliest(free.get(ofTrade(trade) ?? '') ?? [], trade, window(trade));
        if (fill !== undefined) pairs.set(trade, fill);
      }
    }
  }
  return pairs;
}

function takeEarliest<F extends CandidateFill>(
  free: F[],
  trade: ContentTrade,
  window: Window,
): F | undefined {
  const [, beforeMs] = window;
  for (const [index, fill] of free.entries()) {
    const { atMs, accountId } = fill;
    const isElsewhere = fill.isElsewhere || isOtherTrade(trade, fill);
    if (atMs >= beforeMs) break;
    const isPossible =
      (trade.accountId ?? accountId) === accountId && (!isElsewhere || trade.isCancellation === true);
    if (isPossible && isInWindow(atMs, trade, window)) return free.splice(index, 1)[0];
  }
  return undefined;
}
