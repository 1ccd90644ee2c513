/**
 * A slow but simple model of quote health, written from the table in docs/quote-feed.md. It records every number, every
 * reason for suspicion and every full price with the input that caused it. It forgets nothing, so histories must be short.
 */
export interface OracleRules {
  readonly kind: 'full' | 'delta';
  readonly heartbeatSequence: 'next' | 'last' | 'consumes';
}

export type OracleInput =
  | {
      readonly type: 'tick' | 'snapshot';
      readonly session: string;
      readonly sequence: number;
      readonly symbol: string;
      readonly sourceTimeMs: number;
    }
  | { readonly type: 'heartbeat' | 'end'; readonly session: string; readonly sequence: number }
  | {
      readonly type: 'other';
      readonly session: string;
      readonly sequence: number;
      readonly understood: boolean;
    };

export class QuoteHealthOracle {
  readonly #rules: OracleRules;
  readonly #closedSessions = new Set<string>();
  /** Every known number of the session, beginning with the first one received. */
  #numbers = new Map<number, 'arrived' | 'lost' | 'before first'>();
  #sourceTimes: number[] = [];
  /** The number of the current input. */
  #input = 0;
  readonly #suspicions: { readonly input: number; readonly atMs: number }[] = [];
  /** For each symbol, the input that last stated its whole price. */
  readonly #fullPrices = new Map<string, number>();
  readonly #firstSeenMs = new Map<string, number>();

  session: string | null = null;
  lost = 0;
  livenessMs: number | null = null;

  constructor(rules: OracleRules) {
    this.#rules = rules;
  }

  /** The highest known number. */
  get last(): number | null {
    return this.#numbers.size === 0 ? null : Math.max(...this.#numbers.keys());
  }

  /** For each symbol, the time of the first suspicion after its last full price; null if there was none. */
  get suspectSince(): Record<string, number | null> {
    return Object.fromEntries(
      [...this.#firstSeenMs].map(([symbol, firstSeenMs]) => {
        const stated = this.#fullPrices.get(symbol);
        if (stated === undefined) return [symbol, firstSeenMs];
        return [symbol, this.#suspicions.find(({ input }) => input > stated)?.atMs ?? null];
      }),
    );
  }

  /** Returns how many messages this input shows to be lost. */
  apply(input: OracleInput, nowMs: number): number {
    this.#input += 1;
    if (input.type === 'end') return this.#end(input.session, input.sequence, nowMs);
    if (this.#closedSessions.has(input.session)) return 0;
    if (this.session !== input.session) this.#begin(input.session, nowMs);
    switch (input.type) {
      case 'heartbeat':
        return this.#heartbeat(input.sequence, nowMs);
      case 'other':
        return this.#other(input.sequence, input.understood, nowMs);
      case 'tick':
      case 'snapshot':
        return this.#quote(input, nowMs);
    }
  }

  #begin(session: string, nowMs: number): void {
    if (this.session !== null) {
      this.#closedSessions.add(this.session);
      this.#suspect(nowMs);
    }
    this.session = session;
    this.#numbers = new Map();
    this.#sourceTimes = [];
  }

  #quote(input: Extract<OracleInput, { symbol: string }>, nowMs: number): number {
    let lost = 0;
    if (this.#isPast(input.sequence)) {
      const isNewest = this.#sourceTimes.every((sourceTimeMs) => input.sourceTimeMs > sourceTimeMs);
      if (!this.#isFullPrice(input.type) || !isNewest) return 0;
      this.#numbers = new Map();
      this.#sourceTimes = [];
      this.#suspect(nowMs);
    } else lost = this.#loseUpTo(input.sequence - 1, nowMs);
    this.#numbers.set(input.sequence, 'arrived');
    this.#sourceTimes.push(input.sourceTimeMs);
    this.livenessMs = nowMs;
    if (!this.#firstSeenMs.has(input.symbol)) this.#firstSeenMs.set(input.symbol, nowMs);
    // The price comes after the suspicion that the same input may have caused.
    if (this.#isFullPrice(input.type)) this.#fullPrices.set(input.symbol, this.#input + 0.5);
    return lost;
  }

  #isFullPrice(type: 'tick' | 'snapshot'): boolean {
    return this.#rules.kind === 'full' || type === 'snapshot';
  }

  #other(sequence: number, understood: boolean, nowMs: number): number {
    if (this.#isPast(sequence)) return 0;
    const lost = this.#loseUpTo(sequence - 1, nowMs);
    this.#numbers.set(sequence, 'arrived');
    if (!understood) this.#suspect(nowMs);
    else if (lost === 0) this.livenessMs = nowMs;
    return lost;
  }

  #heartbeat(sequence: number, nowMs: number): number {
    const meaning = this.#rules.heartbeatSequence;
    const sent = meaning === 'next' ? sequence - 1 : sequence;
    const isFirst = this.#numbers.size === 0;
    const isLate = meaning === 'consumes' ? this.#isPast(sent) : this.#isPast(sent + 1);
    if (isLate) return 0;
    const lost = this.#loseUpTo(meaning === 'consumes' ? sent - 1 : sent, nowMs);
    if (meaning === 'consumes') this.#numbers.set(sent, 'arrived');
    else if (isFirst) this.#numbers.set(sent, 'before first');
    if (lost === 0) this.livenessMs = nowMs;
    return lost;
  }

  #end(session: string, sequence: number, nowMs: number): number {
    const isCurrent = session === this.session && !this.#closedSessions.has(session);
    this.#closedSessions.add(session);
    if (!isCurrent) return 0;
    const lost = this.#loseUpTo(sequence - 1, nowMs);
    this.#suspect(nowMs);
    return lost;
  }

  #isPast(sequence: number): boolean {
    return this.last !== null && sequence <= this.last;
  }

  /** Marks every unknown number up to `upTo` as lost. */
  #loseUpTo(upTo: number, nowMs: number): number {
    if (this.#numbers.size === 0) return 0;
    let missing = 0;
    for (let number = Math.min(...this.#numbers.keys()); number <= upTo; number += 1) {
      if (this.#numbers.has(number)) continue;
      this.#numbers.set(number, 'lost');
      missing += 1;
    }
    this.lost += missing;
    if (missing > 0) this.#suspect(nowMs);
    return missing;
  }

  #suspect(atMs: number): void {
    this.#suspicions.push({ input: this.#input, atMs });
  }
}
