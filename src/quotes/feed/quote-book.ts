import { judgeSymbol, type GateThresholds, type GateVerdict, type Now } from '../../domain/quote-gate';
import {
  applyEndOfSession,
  applyHeartbeat,
  applyOther,
  applyQuote,
  newFeed,
  type FeedRules,
  type FeedState,
} from '../../domain/quote-health';
import type { Metrics } from '../../platform/metrics';
import type { FeedAlarm } from '../alarm-log';
import { ProviderClock, systemNow } from '../provider-clock';
import type { FeedHealth, QuoteSource } from '../quote-source';
import { GapRecovery, type RecoveryOptions } from './gap-recovery';
import { HeartbeatPace } from './heartbeat-pace';
import { LineArbitration } from './line-arbitration';
import { parseMoldPacket, type NumberedPacket } from './moldudp64';
import {
  tekilQuoteDecoder,
  type DecodedMessage,
  type QuoteDecoder,
  type QuoteMessage,
} from './quote-decoder';
import { SessionGuard } from './session-guard';

export interface QuoteBookOptions {
  readonly feed: string;
  readonly rules: FeedRules;
  readonly thresholds: GateThresholds;
  /** Default: `tekilQuoteDecoder`. */
  readonly decoder?: QuoteDecoder;
  /** Names of the lines that carry the feed. Default: `A` alone. */
  readonly lines?: readonly string[];
  /** How far one line may lag another before a missing message counts as lost. Default: 20. */
  readonly gapWindowMs?: number;
  /** Default: missing messages are not requested. */
  readonly recovery?: RecoveryOptions & { readonly send: (request: Buffer) => void };
  /** Packets of a new session that must arrive before it begins. Default: 1. */
  readonly confirmingPackets?: number;
  /** A change of the clock offset by more than this within five minutes raises an alarm. Default: 100. */
  readonly maxClockDriftMs?: number;
  readonly onAlarm?: (alarm: FeedAlarm) => void;
  readonly now?: () => Now;
}

const GAP_WINDOW_MS = 20;
const MAX_CLOCK_DRIFT_MS = 100;
/** The re-request server's name among the lines in the metrics. */
const REPAIR_LINE = 'repair';

/** The quotes of one MoldUDP64 feed: takes datagrams and returns gate verdicts. */
export class QuoteBook implements QuoteSource {
  readonly #options: QuoteBookOptions;
  readonly #metrics: Metrics;
  readonly #now: () => Now;
  readonly #lines: readonly string[];
  readonly #counters: FeedCounters;
  readonly #state: FeedState = newFeed();
  readonly #clock: ProviderClock;
  readonly #decoder: QuoteDecoder;
  readonly #arbitration: LineArbitration;
  readonly #sessions: SessionGuard;
  readonly #pace: HeartbeatPace;
  readonly #wasAlive: (boolean | undefined)[] = [];

  constructor(options: QuoteBookOptions, metrics: Metrics) {
    const { feed, thresholds, lines = ['A'], maxClockDriftMs = MAX_CLOCK_DRIFT_MS, onAlarm } = options;
    this.#options = options;
    this.#metrics = metrics;
    this.#now = options.now ?? systemNow;
    this.#lines = lines;
    this.#decoder = options.decoder ?? tekilQuoteDecoder;
    this.#counters = new FeedCounters(feed, [...lines, REPAIR_LINE], metrics);
    this.#clock = new ProviderClock(
      { feed, maxOffsetMs: thresholds.maxClockOffsetMs, maxDriftMs: maxClockDriftMs, onAlarm },
      metrics,
    );
    this.#arbitration = this.#createArbitration();
    this.#pace = new HeartbeatPace(thresholds.maxSilenceMs);
    this.#sessions = new SessionGuard(options.confirmingPackets ?? 1, ({ line }) => {
      this.#counters.line(line, 'unconfirmed_session');
    });
  }

  #createArbitration(): LineArbitration {
    const { feed, rules, thresholds, gapWindowMs = GAP_WINDOW_MS, onAlarm } = this.#options;
    const metrics = this.#metrics;
    return new LineArbitration(
      {
        lines: this.#lines.length,
        heartbeatSequence: rules.heartbeatSequence,
        gapWindowMs,
        maxSilenceMs: thresholds.maxSilenceMs,
      },
      this.#state,
      {
        deliver: (packet, arrived) => {
          this.#apply(packet, arrived);
        },
        duplicate: (packet) => {
          this.#counters.dropped(packet, 'duplicate');
        },
        discarded: (packet) => {
          this.#counters.dropped(packet, 'discarded');
        },
        conflict: (line, session, sequence) => {
          metrics.quoteContentConflicts.inc({ feed });
          const alarm = { line: this.#lines[line] ?? REPAIR_LINE, session, sequence: sequence.toString() };
          onAlarm?.({ kind: 'content_conflict', ...alarm });
        },
        overflowed: () => {
          metrics.quoteBufferOverflows.inc({ feed });
        },
        recovered: (messages) => {
          metrics.quoteRecovered.inc({ feed }, messages);
        },
      },
      this.#createRecovery(),
    );
  }

  #createRecovery(): GapRecovery | null {
    const { feed, recovery } = this.#options;
    if (recovery === undefined) return null;
    return new GapRecovery(recovery, {
      send: (request) => {
        this.#metrics.quoteRecoveryRequests.inc({ feed });
        recovery.send(request);
      },
      gaveUp: (cause) => {
        this.#metrics.quoteRepairsGivenUp.inc({ feed, cause });
      },
    });
  }

  /** Handles any datagram that arrived on a line; `line` is an index into the lines. */
  receive(datagram: Buffer, line = 0): void {
    const packet = parseMoldPacket(datagram);
    if (packet.kind === 'malformed') {
      this.#counters.packet(packet.fault);
      this.#counters.line(line, 'malformed');
      return;
    }
    this.#counters.packet(packet.kind);
    for (const each of this.#sessions.admit(this.#state, { line, packet, arrived: this.#now() })) {
      this.#counters.line(each.line, this.#arbitration.receive(each.line, each.packet, each.arrived));
    }
  }

  /** Handles a datagram from the re-request server. */
  receiveReply(datagram: Buffer): void {
    const packet = parseMoldPacket(datagram);
    const outcome =
      packet.kind === 'malformed'
        ? 'malformed'
        : this.#arbitration.receiveReply(packet, this.#now().monotonicMs);
    this.#counters.line(this.#lines.length, outcome);
  }

  /** Handles gaps that are due. Call this at `deadlineMs`. */
  advance(): void {
    this.#arbitration.advance(this.#now().monotonicMs);
  }

  /** When `advance` must be called at the latest, on the monotonic clock; null if no packet is held. */
  get deadlineMs(): number | null {
    return this.#arbitration.deadlineMs;
  }

  /** Number of packets that are held behind a gap. */
  get held(): number {
    return this.#arbitration.held;
  }

  /** Updates the metric of each line and raises an alarm if a line went silent or came back since the last call. */
  checkLines(): void {
    const { feed, onAlarm } = this.#options;
    const { monotonicMs } = this.#now();
    for (const [index, line] of this.#lines.entries()) {
      const alive = this.#arbitration.isAlive(index, monotonicMs);
      this.#metrics.quoteLineAlive.set({ feed, line }, alive ? 1 : 0);
      const wasAlive = this.#wasAlive[index];
      this.#wasAlive[index] = alive;
      if (wasAlive !== undefined && wasAlive !== alive) {
        onAlarm?.({ kind: alive ? 'line_back' : 'line_lost', line });
      }
    }
  }

  /** Applies a packet to the state, after arbitration has put it in order. */
  #apply(packet: NumberedPacket, arrived: Now): void {
    const sessionBefore = this.#state.session;
    this.#measurePace(packet, arrived.monotonicMs);
    if (packet.kind === 'messages') {
      let { sequence } = packet;
      for (const message of packet.messages) {
        this.#applyMessage(packet.session, sequence, message, arrived);
        sequence += 1n;
      }
    } else {
      const { outcome, lost } =
        packet.kind === 'heartbeat'
          ? applyHeartbeat(this.#state, this.#options.rules, packet, arrived.monotonicMs)
          : applyEndOfSession(this.#state, packet, arrived.monotonicMs);
      this.#counters.heartbeat(outcome, lost);
    }
    const { session } = this.#state;
    if (session === sessionBefore) return;
    const { feed, onAlarm } = this.#options;
    this.#metrics.quoteSessions.inc({ feed });
    if (sessionBefore !== null) onAlarm?.({ kind: 'new_session', session: packet.session, sessionBefore });
  }

  #measurePace({ kind }: NumberedPacket, nowMs: number): void {
    if (kind !== 'heartbeat') {
      this.#pace.message();
      return;
    }
    const intervalMs = this.#pace.heartbeat(nowMs);
    const { maxSilenceMs } = this.#options.thresholds;
    if (intervalMs !== undefined)
      this.#options.onAlarm?.({ kind: 'slow_heartbeats', intervalMs, maxSilenceMs });
  }

  #applyMessage(session: string, sequence: bigint, message: Buffer, arrived: Now): void {
    const decoded = this.#decoder.decode(message);
    if (decoded.kind === 'no_quote' || decoded.kind === 'clock' || decoded.kind === 'unread') {
      this.#applyOther(session, sequence, decoded, arrived);
      return;
    }
    const { kind, symbol, bid, ask, sourceTimeMs } = decoded;
    const input = { session, sequence, kind, symbol, bid, ask, sourceTimeMs, wallMs: arrived.wallMs };
    const { outcome, lost } = applyQuote(this.#state, this.#options.rules, input, arrived.monotonicMs);
    this.#counters.tick(outcome, lost);
    if (outcome === 'taken' || outcome === 'restart') this.#clock.measure(sourceTimeMs, arrived);
  }

  #applyOther(
    session: string,
    sequence: bigint,
    decoded: Exclude<DecodedMessage, QuoteMessage>,
    arrived: Now,
  ): void {
    const input = { session, sequence, understood: decoded.kind !== 'unread' };
    const { outcome, lost } = applyOther(this.#state, input, arrived.monotonicMs);
    const isUnread = decoded.kind === 'unread' && outcome === 'unread';
    this.#counters.tick(isUnread ? `unread_${decoded.fault}` : outcome, lost);
    if (decoded.kind === 'clock' && outcome === 'other') this.#clock.measure(decoded.timeMs, arrived);
  }

  symbols(): string[] {
    return [...this.#state.symbols.keys()].toSorted();
  }

  look(symbol: string): GateVerdict {
    const now = this.#now();
    // The timer may be late. A verdict must not depend on packets that should have been delivered already.
    this.#arbitration.advance(now.monotonicMs);
    const { feed, thresholds } = this.#options;
    const judged = { feed, thresholds, state: this.#state, offsetMs: this.#clock.publish() };
    return judgeSymbol(judged, symbol, now);
  }

  feeds(): FeedHealth[] {
    const { session, lost } = this.#state;
    const { monotonicMs } = this.#now();
    const lines = this.#lines.map((line, index) => {
      const silenceMs = this.#arbitration.silenceMs(index, monotonicMs);
      const alive = this.#arbitration.isAlive(index, monotonicMs);
      return { line, silenceMs: silenceMs === null ? null : Math.round(silenceMs), alive };
    });
    return [{ feed: this.#options.feed, session, lost: lost.toString(), lines }];
  }
}

/**
 * Counts packets and messages in memory and adds them to the metrics when those are read. Incrementing a counter with
 * labels costs more than parsing a packet.
 */
class FeedCounters {
  readonly #packets = new Tally();
  readonly #ticks = new Tally();
  readonly #heartbeats = new Tally();
  readonly #lines: readonly Tally[];
  #lost = 0;

  constructor(feed: string, lines: readonly string[], metrics: Metrics) {
    this.#lines = lines.map(() => new Tally());
    metrics.beforeQuotesAreRead(() => {
      this.#packets.flush((outcome, count) => {
        metrics.quotePackets.inc({ feed, outcome }, count);
      });
      this.#ticks.flush((outcome, count) => {
        metrics.quoteTicks.inc({ feed, outcome }, count);
      });
      this.#heartbeats.flush((outcome, count) => {
        metrics.quoteHeartbeats.inc({ feed, outcome }, count);
      });
      for (const [index, line] of lines.entries()) {
        this.#lines[index]?.flush((outcome, count) => {
          metrics.quoteLinePackets.inc({ feed, line, outcome }, count);
        });
      }
      if (this.#lost > 0) metrics.quoteTicksLost.inc({ feed }, this.#lost);
      this.#lost = 0;
    });
  }

  packet(outcome: string): void {
    this.#packets.add(outcome, 1);
  }

  line(index: number, outcome: string): void {
    this.#lines[index]?.add(outcome, 1);
  }

  tick(outcome: string, lost: bigint): void {
    this.#ticks.add(outcome, 1);
    if (lost > 0n) this.#lost += Number(lost);
  }

  heartbeat(outcome: string, lost: bigint): void {
    this.#heartbeats.add(outcome, 1);
    if (lost > 0n) this.#lost += Number(lost);
  }

  /** Counts a packet that arbitration did not deliver. */
  dropped(packet: NumberedPacket, outcome: string): void {
    if (packet.kind === 'messages') this.#ticks.add(outcome, packet.messages.length);
    else this.#heartbeats.add(outcome, 1);
  }
}

class Tally {
  readonly #counts = new Map<string, { count: number }>();

  add(outcome: string, count: number): void {
    const entry = this.#counts.get(outcome);
    if (entry === undefined) this.#counts.set(outcome, { count });
    else entry.count += count;
  }

  flush(addToMetric: (outcome: string, count: number) => void): void {
    for (const [outcome, entry] of this.#counts) {
      if (entry.count > 0) addToMetric(outcome, entry.count);
      entry.count = 0;
    }
  }
}
