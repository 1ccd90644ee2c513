import { isDeepStrictEqual } from 'node:util';
import type { Quote } from '../domain/price';
import { judgeSymbol, type GateThresholds, type GateVerdict, type Now } from '../domain/quote-gate';
import { applyHeartbeat, applyQuote, newFeed, type FeedRules } from '../domain/quote-health';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { createAlarmLog } from './alarm-log';
import { ProviderClock, systemNow } from './provider-clock';
import type { FeedHealth, QuoteSource } from './quote-source';

export interface PolledQuotesOptions {
  readonly feed: string;
  readonly thresholds: GateThresholds;
  readonly maxClockDriftMs: number;
  readonly now?: () => Now;
}

/** A provider's answer with all prices of a feed. */
export interface QuoteAnswer {
  /** The provider's time when it answered. In a quiet market, the times of its prices say little about its clock. */
  readonly clockMs: number;
  readonly quotes: ReadonlyMap<string, Quote & { readonly sourceTimeMs: number }>;
}

const LINE = 'A';
const RULES: FeedRules = { kind: 'full', heartbeatSequence: 'consumes' };

/** The quotes of a provider that is asked for them. Each answer is a heartbeat, and each changed price a snapshot. */
export class PolledQuotes implements QuoteSource {
  readonly #options: Required<PolledQuotesOptions>;
  readonly #metrics: Metrics;
  readonly #clock: ProviderClock;
  readonly #state = newFeed();
  readonly #session = new Date().toISOString();
  #sequence = 0n;
  #last: QuoteAnswer['quotes'] = new Map();

  constructor(options: PolledQuotesOptions, metrics: Metrics, logger: Logger) {
    const { feed, thresholds, maxClockDriftMs: maxDriftMs } = options;
    this.#options = { now: systemNow, ...options };
    this.#metrics = metrics;
    const maxOffsetMs = thresholds.maxClockOffsetMs;
    this.#clock = new ProviderClock(
      { feed, maxOffsetMs, maxDriftMs, onAlarm: createAlarmLog(logger) },
      metrics,
    );
  }

  receive({ clockMs, quotes }: QuoteAnswer): void {
    const { feed } = this.#options;
    const now = this.#options.now();
    const next = () => ({ session: this.#session, sequence: (this.#sequence += 1n) });
    this.#clock.measure(clockMs, now);
    for (const symbol of new Set([...this.#last.keys(), ...quotes.keys()])) {
      // Zero means that there is no price any more.
      const quote = quotes.get(symbol) ?? { bid: 0, ask: 0, sourceTimeMs: clockMs };
      if (isDeepStrictEqual(quote, this.#last.get(symbol))) continue;
      const input = { ...next(), kind: 'snapshot', symbol, ...quote } as const;
      const { outcome } = applyQuote(this.#state, RULES, input, now.monotonicMs);
      this.#metrics.quoteTicks.inc({ feed, outcome });
    }
    this.#last = quotes;
    const { outcome } = applyHeartbeat(this.#state, RULES, next(), now.monotonicMs);
    this.#metrics.quoteHeartbeats.inc({ feed, outcome });
    this.#metrics.quoteLineAlive.set({ feed, line: LINE }, 1);
  }

  /** A request has failed. The prices stay good for as long as the gate allows silence. */
  missed(): void {
    this.#metrics.quoteLineAlive.set({ feed: this.#options.feed, line: LINE }, 0);
  }

  symbols(): string[] {
    return [...this.#state.symbols.keys()].toSorted();
  }

  look(symbol: string): GateVerdict {
    const { feed, thresholds, now } = this.#options;
    return judgeSymbol(
      { feed, state: this.#state, offsetMs: this.#clock.publish(), thresholds },
      symbol,
      now(),
    );
  }

  feeds(): FeedHealth[] {
    const { feed, thresholds, now } = this.#options;
    const { livenessMs, session } = this.#state;
    const silenceMs = livenessMs === null ? null : Math.round(now().monotonicMs - livenessMs);
    const alive = silenceMs !== null && silenceMs <= thresholds.maxSilenceMs;
    return [{ feed, session, lost: '0', lines: [{ line: LINE, silenceMs, alive }] }];
  }
}
