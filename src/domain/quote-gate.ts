import { faultOfQuote, type Quote } from './price';
import { suspectSince, type FeedState, type SymbolState } from './quote-health';

/** The reasons for which the gate is closed. docs/quote-gate.md explains each. */
export const GATE_CODES = [
  'NO_QUOTE',
  'STALE_QUOTE',
  'STALE_AT_SOURCE',
  'SUSPECT_QUOTE',
  'CLOCK_OFFSET',
] as const;

export type GateCode = (typeof GATE_CODES)[number];

/** The gate's decision for one symbol, with its evidence. It is stored with the order. */
export interface GateVerdict {
  readonly symbol: string;
  readonly verdict: 'open' | 'closed';
  /** Present only if closed. */
  readonly code?: GateCode | undefined;
  /** Why the gate is closed, with the figure that decided, e.g. `stale quote: 1240 ms`. */
  readonly reason?: string | undefined;
  readonly feed: string | null;
  readonly session: string | null;
  /** A 64-bit number, hence text. */
  readonly lastSequence: string | null;
  /** Time since the last tick or gap-free heartbeat of the whole feed. */
  readonly silenceMs: number | null;
  /**
   * Now − source time − measured clock offset. Heartbeats don't count: they prove that the line works, not that the price is current.
   * The gate therefore closes if a symbol has no quote for longer than `QUOTE_MAX_SOURCE_AGE_MS`.
   */
  readonly sourceAgeMs: number | null;
  readonly clockOffsetMs: number | null;
  readonly suspect: boolean;
  /** RFC 3339; null if not suspect. */
  readonly suspectSince: string | null;
  /** Messages that the feed has lost since the gate started; a 64-bit number, hence text. */
  readonly lost: string;
  readonly bid: number | null;
  readonly ask: number | null;
  /** Present only for a symbol whose price can be zero. The order's fills may then have that price. */
  readonly allowsZero?: boolean | undefined;
  /** RFC 3339. */
  readonly decidedAt: string;
}

/** The prices behind an open gate. Undefined if it is closed or didn't answer. */
export function quoteOf(gate: GateVerdict | undefined): Quote | undefined {
  if (gate?.verdict !== 'open') return undefined;
  const { bid, ask } = gate;
  return bid === null || ask === null ? undefined : { bid, ask };
}

export interface GateThresholds {
  readonly maxSilenceMs: number;
  readonly maxSourceAgeMs: number;
  /** Limits the measured clock offset, and how far in the future a source time may be. */
  readonly maxClockOffsetMs: number;
  /** Symbols whose price can be zero. For others, zero means that there is no price. Default: none. */
  readonly zeroPriced?: ReadonlySet<string>;
}

/** The current time on both clocks. Silence is measured on the monotonic clock, source age on the wall clock. */
export interface Now {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

interface JudgedFeed {
  readonly feed: string;
  readonly state: FeedState;
  /** The measured clock offset of the provider; null before the first measurement. */
  readonly offsetMs: number | null;
  readonly thresholds: GateThresholds;
}

/**
 * Decides if an order for the symbol may be accepted now. The gate is closed unless everything it needs is known and
 * within the thresholds. All figures are rounded to milliseconds before they are compared, so the verdict always agrees
 * with the figures shown.
 */
export function judgeSymbol(judged: JudgedFeed, symbol: string, now: Now): GateVerdict {
  const { feed, state } = judged;
  const quote = state.symbols.get(symbol);
  const { refusal, ...evidence } = judgeQuote(judged, symbol, now);
  return {
    symbol,
    verdict: refusal === null ? 'open' : 'closed',
    ...refusal,
    feed,
    session: state.session,
    ...evidence,
    lastSequence: quote === undefined ? null : quote.sequence.toString(),
    bid: quote?.bid ?? null,
    ask: quote?.ask ?? null,
    ...(judged.thresholds.zeroPriced?.has(symbol) === true && { allowsZero: true }),
    lost: state.lost.toString(),
    decidedAt: new Date(now.wallMs).toISOString(),
  };
}

interface GateRefusal {
  readonly code: GateCode;
  readonly reason: string;
}

interface Judgement extends Pick<
  GateVerdict,
  'silenceMs' | 'sourceAgeMs' | 'clockOffsetMs' | 'suspect' | 'suspectSince'
> {
  /** Null if the gate is open. */
  readonly refusal: GateRefusal | null;
}

function judgeQuote({ state, offsetMs, thresholds }: JudgedFeed, symbol: string, now: Now): Judgement {
  const quote = state.symbols.get(symbol);
  if (quote === undefined || state.livenessMs === null || offsetMs === null) {
    return {
      refusal: { code: 'NO_QUOTE', reason: `no quote for ${symbol} has arrived` },
      silenceMs: state.livenessMs === null ? null : Math.round(now.monotonicMs - state.livenessMs),
      sourceAgeMs: null,
      clockOffsetMs: offsetMs === null ? null : Math.round(offsetMs),
      suspect: false,
      suspectSince: null,
    };
  }
  const figures = {
    silenceMs: Math.round(now.monotonicMs - state.livenessMs),
    sourceAgeMs: Math.round(now.wallMs - quote.sourceTimeMs - offsetMs),
    clockOffsetMs: Math.round(offsetMs),
  };
  const sinceArrivalMs = Math.round(now.monotonicMs - quote.arrivedMs);
  const suspectSinceMs = suspectSince(state, quote);
  return {
    refusal:
      staleness({ ...figures, sinceArrivalMs }, thresholds) ??
      suspicion(state, quote) ??
      untradable(symbol, quote, thresholds),
    ...figures,
    suspect: suspectSinceMs !== null,
    suspectSince: suspectSinceMs === null ? null : wallTime(suspectSinceMs, now),
  };
}

/** Converts a time on the monotonic clock to RFC 3339. */
function wallTime(monotonicMs: number, now: Now): string {
  return new Date(now.wallMs - Math.round(now.monotonicMs - monotonicMs)).toISOString();
}

interface Ages {
  readonly silenceMs: number;
  readonly sourceAgeMs: number;
  readonly clockOffsetMs: number;
  readonly sinceArrivalMs: number;
}

function staleness(ages: Ages, thresholds: GateThresholds): GateRefusal | null {
  const { silenceMs, sourceAgeMs, clockOffsetMs, sinceArrivalMs } = ages;
  if (silenceMs > thresholds.maxSilenceMs) {
    return { code: 'STALE_QUOTE', reason: `stale quote: ${silenceMs} ms` };
  }
  // A feed that delivers everything late looks exactly like one whose clock is slow, so a large offset proves nothing.
  if (Math.abs(clockOffsetMs) > thresholds.maxClockOffsetMs) {
    return { code: 'CLOCK_OFFSET', reason: `clock offset of the feed: ${clockOffsetMs} ms` };
  }
  if (sourceAgeMs < -thresholds.maxClockOffsetMs) {
    return { code: 'STALE_AT_SOURCE', reason: `source time is ${-sourceAgeMs} ms in the future` };
  }
  // A quote is at least as old as the time since it arrived, even if its source time says otherwise.
  const ageMs = Math.max(sourceAgeMs, sinceArrivalMs);
  if (ageMs > thresholds.maxSourceAgeMs) {
    return { code: 'STALE_AT_SOURCE', reason: `stale at source: ${ageMs} ms` };
  }
  return null;
}

function suspicion(feed: FeedState, quote: SymbolState): GateRefusal | null {
  const suspect = (reason: string): GateRefusal => ({ code: 'SUSPECT_QUOTE', reason });
  if (feed.ended) return suspect('the provider has ended its session');
  if (quote.suspectSinceMs !== null) {
    return suspect('messages were lost or a new session began, and no full price has arrived since');
  }
  return feed.waitingSinceMs === null ? null : suspect('messages are missing and may still come');
}

function untradable(symbol: string, quote: SymbolState, { zeroPriced }: GateThresholds): GateRefusal | null {
  const fault = faultOfQuote(quote, zeroPriced?.has(symbol) === true);
  if (fault === undefined) return null;
  return fault === 'crossed'
    ? { code: 'SUSPECT_QUOTE', reason: `the bid ${quote.bid} is above the ask ${quote.ask}` }
    : { code: 'NO_QUOTE', reason: `there is ${fault} for ${symbol}` };
}
