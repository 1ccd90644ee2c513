import { isInWindow, isNear, isOtherTrade, type ContentTrade } from './content-matching';
import { groupBy } from './groups';
import type { OrderKey } from './order';
import { execIdOf } from './venue-ids';

/** Matches the trades of a FIX venue's own file with fills. An ExecID alone identifies none, because it can repeat on another day. */

const DAY_MS = 86_400_000;

export interface VenueTrade extends ContentTrade {
  readonly execId: string | null;
  /** The id with which it is compared so far. */
  readonly executionId: string | null;
}

/** A fill, or a trade of an earlier statement that has none yet. */
export interface KnownTrade extends Readonly<Record<keyof OrderKey, string | null>> {
  readonly executionId: string;
  readonly symbol: string;
  /** Symbol, side, quantity and price. */
  readonly content: string;
  readonly busted: boolean;
  readonly atMs: number;
  /** The times at which other statements have it. */
  readonly statedAtMs: readonly number[];
  readonly statedExecIds: readonly string[];
}

/** Gives trades the fills that the venue has reported with their ExecID, each at most once. */
export function matchByExecId<T extends VenueTrade>(
  trades: readonly T[],
  known: readonly (KnownTrade & { readonly execId: string })[],
): Map<T, KnownTrade> {
  const byExecId = groupBy(known, ({ execId }) => execId);
  return pairBestFirst(trades, (trade) =>
    (byExecId.get(trade.execId ?? '') ?? []).filter((fill) =>
      trade.isCancellation === true ? mayBeAmended(trade, fill) : mayBeSame(trade, fill),
    ),
  );
}

/**
 * Gives trades the fills of their order and time that have no ExecID, whatever their terms. A wrong price is then one break, which can
 * be adopted. A trade also keeps the fill that it has, if that was corrected since.
 */
export function matchByOrder<T extends VenueTrade>(
  trades: readonly T[],
  fills: readonly KnownTrade[],
): Map<T, KnownTrade> {
  const orderOf = ({ accountId, clientOrderId }: VenueTrade | KnownTrade): string =>
    `${accountId} ${clientOrderId}`;
  const undated = fills.filter(({ executionId }) => execIdOf(executionId) === undefined);
  const [byOrder, byId] = [groupBy(undated, orderOf), groupBy(undated, ({ executionId }) => executionId)];
  return pairBestFirst(trades, (trade) => [
    ...(byId.get(trade.executionId ?? '') ?? []),
    ...(byOrder.get(orderOf(trade)) ?? []).filter(
      (fill) => isInWindow(fill.atMs, trade) && !isElsewhere(trade, fill) && (trade.busted || !fill.busted),
    ),
  ]);
}

/** 1 if the trade names the order of the fill, -1 if it names another order or account, and 0 if it doesn't say. */
function orderFit({ accountId, clientOrderId }: VenueTrade, fill: KnownTrade): number {
  if (accountId === null || fill.accountId === null) return 0;
  if (accountId !== fill.accountId) return -1;
  return clientOrderId === null ? 0 : clientOrderId === fill.clientOrderId ? 1 : -1;
}

function isElsewhere(trade: VenueTrade, fill: KnownTrade): boolean {
  return isOtherTrade(trade, fill) || (fill.statedAtMs.length > 0 && !fill.statedAtMs.includes(trade.atMs));
}

/** The further apart the times are, the more else has to agree. A trade date can begin on the evening before. */
function mayBeSame(trade: VenueTrade, fill: KnownTrade): boolean {
  const fit = orderFit(trade, fill);
  const isDate = trade.precision.endsWith('day');
  const isEqual = trade.content === fill.content;
  if (isInWindow(fill.atMs, trade) && !isDate) return true;
  const isSameDay = isOnDayOf(trade, fill);
  if (isElsewhere(trade, fill)) return isSameDay && isEqual && fit >= 0;
  return isSameDay || (isNear(fill.atMs, trade) && isEqual && fit >= (isDate ? 0 : 1));
}

/** A bust or correction has a time of its own, and a correction also other terms. */
function mayBeAmended(row: VenueTrade, fill: KnownTrade): boolean {
  const fit = orderFit(row, fill);
  const isEarlier = fill.atMs <= row.atMs || isInWindow(fill.atMs, row);
  if (!isEarlier || fit < 0 || directionOf(row) !== directionOf(fill)) return false;
  return fit > 0 || !row.busted || row.content === fill.content;
}

function isOnDayOf(trade: VenueTrade, { atMs }: KnownTrade): boolean {
  if (trade.precision.endsWith('day')) return isInWindow(atMs, trade);
  return Math.floor(trade.atMs / DAY_MS) === Math.floor(atMs / DAY_MS);
}

/** The symbol and the side. */
const directionOf = ({ content }: { readonly content: string }): string => content.split(' ', 2).join(' ');

function pairBestFirst<T extends VenueTrade>(
  trades: readonly T[],
  candidatesOf: (trade: T) => readonly KnownTrade[],
): Map<T, KnownTrade> {
  const options = trades.flatMap((trade) =>
    candidatesOf(trade).map((fill) => ({
      trade,
      fill,
      fit: orderFit(trade, fill),
      likeness: 2 * Number(trade.content === fill.content) + Number(trade.busted === fill.busted),
      gapMs: isInWindow(fill.atMs, { ...trade, isCancellation: false })
        ? 0
        : Math.abs(trade.atMs - fill.atMs),
    })),
  );
  const pairs = new Map<T, KnownTrade>();
  const taken = new Set<string>();
  const sorted = options.toSorted((a, b) => b.fit - a.fit || b.likeness - a.likeness || a.gapMs - b.gapMs);
  for (const { trade, fill } of sorted) {
    if (pairs.has(trade) || taken.has(fill.executionId)) continue;
    pairs.set(trade, fill);
    taken.add(fill.executionId);
  }
  return pairs;
}
