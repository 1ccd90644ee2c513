import { judgeSymbol, type GateThresholds, type GateVerdict, type Now } from '../../domain/quote-gate';
import type { Quote } from '../../domain/price';
import {
  applyEndOfSession,
  applyHeartbeat,
  applyOther,
  applyQuote,
  newFeed,
  type FeedRules,
} from '../../domain/quote-health';
import type { Metrics } from '../../platform/metrics';
import { isoTime, type FixMessage } from '../../fix/fix-message';
import type { FeedAlarm } from '../alarm-log';
import { ProviderClock, systemNow } from '../provider-clock';
import type { FeedHealth, QuoteSource } from '../quote-source';
import { EntryBook } from './entry-book';

export interface FixQuotesOptions {
  readonly feed: string;
  /** Tekil's symbols by the venue's names. */
  readonly symbols: ReadonlyMap<string, string>;
  /** The tag with the venue's name of the instrument. */
  readonly instrumentTag: number;
  /** MarketDepth (264) of the subscriptions. Default: 1, the best prices. */
  readonly depth?: number;
  readonly thresholds: GateThresholds;
  readonly maxClockDriftMs: number;
  readonly onAlarm?: (alarm: FeedAlarm) => void;
  readonly now?: () => Now;
}

type Entry = ReadonlyMap<number, string>;

const LINE = 'A';
const SEQUENCE_RESET = '4';
const DAY_MS = 86_400_000;
/** How far the clock that stamps a price may be ahead of the one that stamps its message. */
const MAX_LEAD_MS = 60_000;
/** MarketDataRequestReject, Reject and BusinessMessageReject. */
const REFUSALS: ReadonlySet<string> = new Set(['Y', '3', 'j']);
/** Zero means that there is no price. */
const NO_PRICE: Quote = { bid: 0, ask: 0 };
/** After a loss only a snapshot restores a price. */
const RULES: FeedRules = { kind: 'delta', heartbeatSequence: 'consumes' };

/**
 * The quotes of one FIX session. The session layer delivers every message in sequence, or breaks the connection. So each
 * connection is a session of quote health, whose messages are counted here.
 */
export class FixQuotes implements QuoteSource {
  readonly #options: FixQuotesOptions;
  readonly #metrics: Metrics;
  readonly #now: () => Now;
  readonly #state = newFeed();
  readonly #clock: ProviderClock;
  readonly #books = new Map<string, EntryBook>();
  #session: string | null = null;
  #connections = 0;
  #messages = 0n;

  constructor(options: FixQuotesOptions, metrics: Metrics) {
    const { feed, thresholds, maxClockDriftMs: maxDriftMs, onAlarm } = options;
    this.#options = options;
    this.#metrics = metrics;
    this.#now = options.now ?? systemNow;
    const maxOffsetMs = thresholds.maxClockOffsetMs;
    this.#clock = new ProviderClock({ feed, maxOffsetMs, maxDriftMs, onAlarm }, metrics);
  }

  /** Somebody has logged on. Every price is void until its snapshot arrives. */
  connected(): void {
    this.#connections += 1;
    // The counter keeps the id unique even if the clock is set back.
    this.#session = `${new Date(this.#now().wallMs).toISOString()}#${this.#connections}`;
    this.#messages = 0n;
    this.#books.clear();
    this.#metrics.quoteSessions.inc({ feed: this.#options.feed });
  }

  disconnected(): void {
    const session = this.#session;
    if (session === null) return;
    applyEndOfSession(this.#state, { session, sequence: this.#messages + 1n }, this.#now().monotonicMs);
    this.#session = null;
    this.#metrics.quoteLineAlive.set({ feed: this.#options.feed, line: LINE }, 0);
  }

  /** Handles a message. Returns false if it can't be read: it may be about any price, so the session must begin anew. */
  receive(message: FixMessage): boolean {
    const session = this.#session;
    if (session === null) return true;
    const type = message.get(35) ?? '';
    if (type === '0') this.#applyHeartbeat(session);
    if (type === 'W' || type === 'X') return this.#applyPrices(session, message, type);
    if (type === SEQUENCE_RESET) return this.#applyUnread(session, 'skipped');
    return REFUSALS.has(type) ? this.#applyRefusal(session, message) : true;
  }

  symbols(): string[] {
    return [...this.#state.symbols.keys()].toSorted();
  }

  look(symbol: string): GateVerdict {
    const { feed, thresholds } = this.#options;
    const judged = { feed, state: this.#state, offsetMs: this.#clock.publish(), thresholds };
    return judgeSymbol(judged, symbol, this.#now());
  }

  feeds(): FeedHealth[] {
    const { feed, thresholds } = this.#options;
    const { livenessMs, lost } = this.#state;
    const isUp = this.#session !== null && livenessMs !== null;
    const silenceMs = isUp ? Math.round(this.#now().monotonicMs - livenessMs) : null;
    const alive = silenceMs !== null && silenceMs <= thresholds.maxSilenceMs;
    return [
      { feed, session: this.#session, lost: lost.toString(), lines: [{ line: LINE, silenceMs, alive }] },
    ];
  }

  #applyHeartbeat(session: string): void {
    const { feed } = this.#options;
    const input = { session, sequence: (this.#messages += 1n) };
    const { outcome } = applyHeartbeat(this.#state, RULES, input, this.#now().monotonicMs);
    this.#metrics.quoteHeartbeats.inc({ feed, outcome });
    this.#metrics.quoteLineAlive.set({ feed, line: LINE }, 1);
  }

  /** An increment can be about several instruments. An entry without one is about that of the entry before it. */
  #applyPrices(session: string, message: FixMessage, type: 'W' | 'X'): boolean {
    const { instrumentTag, depth = 1 } = this.#options;
    let name = message.get(instrumentTag) ?? '';
    // A snapshot without entries says that there is no price.
    const byName = new Map<string, Entry[]>(type === 'W' ? [[name, []]] : []);
    for (const entry of message.group(268)) {
      if (type === 'X') name = entry.get(instrumentTag) ?? name;
      byName.set(name, [...(byName.get(name) ?? []), entry]);
    }
    return [...byName]
      .map(([instrument, entries]) => {
        const book = this.#books.get(instrument) ?? new EntryBook(depth !== 1);
        this.#books.set(instrument, book);
        const isRead = type === 'W' ? book.load(entries) : book.apply(entries);
        const pricedAtMs = sourceTimeOf(entries[0], message);
        const sourceTimeMs = pricedAtMs ?? sourceTimeOf(undefined, message);
        if (!isRead || sourceTimeMs === undefined) return this.#applyUnread(session, 'fields');
        return this.#applyPrice(
          session,
          type === 'W' ? 'snapshot' : 'tick',
          instrument,
          // A price of unknown age is no price.
          pricedAtMs === undefined ? NO_PRICE : book.best,
          sourceTimeMs,
        );
      })
      .every(Boolean);
  }

  #applyPrice(
    session: string,
    kind: 'snapshot' | 'tick',
    instrument: string,
    best: Quote,
    sourceTimeMs: number,
  ): true {
    const symbol = this.#options.symbols.get(instrument);
    const now = this.#now();
    const sequence = (this.#messages += 1n);
    const { outcome } =
      symbol === undefined
        ? applyOther(this.#state, { session, sequence, understood: true }, now.monotonicMs)
        : applyQuote(
            this.#state,
            RULES,
            { session, sequence, kind, symbol, ...best, sourceTimeMs },
            now.monotonicMs,
          );
    this.#metrics.quoteTicks.inc({ feed: this.#options.feed, outcome });
    this.#clock.measure(sourceTimeMs, now);
    return true;
  }

  /** The venue refuses a request, so its instrument has no price. If it refuses anything else, nobody knows what is missing. */
  #applyRefusal(session: string, message: FixMessage): boolean {
    const instrument = message.get(262) ?? message.get(379) ?? '';
    if (!this.#options.symbols.has(instrument)) return this.#applyUnread(session, 'refused');
    return this.#applyPrice(session, 'snapshot', instrument, NO_PRICE, this.#now().wallMs);
  }

  #applyUnread(session: string, fault: 'refused' | 'fields' | 'skipped'): false {
    const input = { session, sequence: (this.#messages += 1n), understood: false };
    applyOther(this.#state, input, this.#now().monotonicMs);
    this.#metrics.quoteTicks.inc({ feed: this.#options.feed, outcome: `unread_${fault}` });
    return false;
  }
}

/** When the price was made: the latest time that fits the date (272) and time (273) of its entry, and the sending time (52). */
function sourceTimeOf(entry: Entry | undefined, message: FixMessage): number | undefined {
  const [date, time] = [entry?.get(272), entry?.get(273)];
  if (date !== undefined && time !== undefined) return timeOf(`${date}-${time}`);
  const sentMs = timeOf(message.get(52));
  if (sentMs === undefined || (date ?? time) === undefined) return sentMs;
  return time === undefined ? latestOn(String(date), sentMs) : latestAt(time, sentMs);
}

function latestOn(date: string, sentMs: number): number | undefined {
  const endMs = timeOf(`${date}-23:59:59.999`);
  return endMs === undefined ? undefined : Math.min(endMs, sentMs);
}

function latestAt(time: string, sentMs: number): number | undefined {
  const ms = timeOf(`19700101-${time}`);
  return ms === undefined ? undefined : ms + Math.floor((sentMs + MAX_LEAD_MS - ms) / DAY_MS) * DAY_MS;
}

function timeOf(text: string | undefined): number | undefined {
  const iso = isoTime(text);
  return iso === undefined ? undefined : Date.parse(iso);
}
