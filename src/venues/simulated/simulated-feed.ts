import { randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { decimal } from '../../domain/decimal';
import type { Quote } from '../../domain/price';
import { encodeEndOfSession, encodeMoldPacket } from '../../quotes/feed/moldudp64';
import { encodeQuoteMessage } from '../../quotes/feed/quote-decoder';
import type { RecordedQuote } from './recorded-quotes';

export interface SimulatedFeedOptions {
  readonly host: string;
  readonly port: number;
  /** Symbol → start price of its random walk. */
  readonly symbols: Readonly<Record<string, number>>;
  /** Symbol → price increment, as decimal text. Default: `usualTickSize`. */
  readonly tickSizes?: Readonly<Record<string, string>> | undefined;
  /** Time between two ticks of a symbol. */
  readonly tickIntervalMs: number;
  /** A recorded day that is replayed in a loop, in addition to the random walks. */
  readonly recording?: Recording;
}

export interface Recording {
  readonly symbol: string;
  /** At least one, oldest first. */
  readonly quotes: readonly RecordedQuote[];
  /** 1: original speed; 60: an hour takes a minute. */
  readonly speed: number;
}

interface Price extends Quote {
  readonly symbol: string;
}

/** Half the distance between bid and ask, as a fraction of the price. */
const HALF_SPREAD = 0.00005;
/** The largest step of a random walk, as a fraction of the price. */
const MAX_STEP = 0.0001;
/** Small enough for an Ethernet frame. */
const MESSAGES_PER_PACKET = 20;
/** If a recording is replayed too fast, it falls behind instead of flooding the receiver. */
const RECORDED_QUOTES_PER_TICK = 1_000;
const HEARTBEAT_INTERVAL_MS = 250;
/** A bad tick stays its symbol's last quote so long that Tekil takes a reading of it. */
const BAD_TICK_MS = 1_100;

/**
 * A quote feed for demonstrations and tests: MoldUDP64 over UDP, with heartbeats while it is idle and a snapshot of all
 * prices at the start of each session. Its methods simulate the faults of real feeds.
 */
export class SimulatedFeed {
  readonly #options: SimulatedFeedOptions;
  readonly #socket: Socket = createSocket('udp4');
  readonly #prices = new Map<string, Price>();
  /** Not rounded, or a walk with steps below the tick size would never move. */
  readonly #mids = new Map<string, number>();
  /** Symbol → end of its bad tick. */
  readonly #pausedUntilMs = new Map<string, number>();
  #session = newSessionId();
  #next = 1n;
  #timers: NodeJS.Timeout[] = [];
  #closing: Promise<void> | undefined;
  #mode: 'ticks' | 'heartbeats' | 'silent' = 'ticks';
  #sourceDelayMs = 0;
  #lastPacket: Buffer | undefined;
  #lastSentMs = 0;
  /** Start of the current replay of the recording, and the number of quotes replayed since then. */
  #replayStartMs = 0;
  #replayed = 0;

  constructor(options: SimulatedFeedOptions) {
    this.#options = options;
    for (const [symbol, mid] of Object.entries(options.symbols)) this.#setMid(symbol, mid);
    // An open socket that only sends should not keep the process alive.
    this.#socket.unref();
  }

  start(): void {
    this.#replayStartMs = performance.now();
    this.#timers = [
      setInterval(() => {
        this.#tick();
      }, this.#options.tickIntervalMs),
      setInterval(() => {
        this.#heartbeat();
      }, HEARTBEAT_INTERVAL_MS),
    ];
  }

  /** May be called more than once. */
  close(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    this.#closing ??= new Promise<void>((resolve) => {
      this.#socket.close(resolve);
    });
    return this.#closing;
  }

  /** `heartbeats`: prices do not change. `silent`: nothing is sent. */
  setMode(mode: 'ticks' | 'heartbeats' | 'silent'): void {
    this.#mode = mode;
  }

  /** Loses `count` messages: their numbers are used but never sent. */
  skip(count: number): void {
    this.#next += BigInt(count);
  }

  /** Sends the last packet with messages again. */
  repeat(count = 1): void {
    if (this.#lastPacket === undefined) return;
    for (let time = 0; time < count; time += 1) this.#send(this.#lastPacket);
  }

  /** Ends the session and begins another one. */
  newSession(): void {
    this.#send(encodeEndOfSession(this.#session, this.#next));
    this.#session = newSessionId();
    this.#next = 1n;
  }

  /** Sets the source time of all further quotes back by this time; a negative delay sets it forward. */
  delaySource(delayMs: number): void {
    this.#sourceDelayMs = delayMs;
  }

  /** Moves a symbol to this price, from which its random walk goes on. Returns false if the feed has no such walk. */
  setPrice(symbol: string, mid: number): boolean {
    if (!Object.hasOwn(this.#options.symbols, symbol)) return false;
    this.#setMid(symbol, mid);
    return true;
  }

  /** Sends one wrong quote, at which the venue doesn't trade. Returns false if the feed has no walk for the symbol. */
  sendBadTick(symbol: string, mid: number): boolean {
    if (!Object.hasOwn(this.#options.symbols, symbol)) return false;
    this.#pausedUntilMs.set(symbol, performance.now() + BAD_TICK_MS);
    this.#sendPrices('tick', [this.#priceAt(symbol, mid)]);
    return true;
  }

  /** Sends a snapshot of every price. */
  snapshot(): void {
    this.#sendPrices('snapshot', [...this.#prices.values()]);
  }

  /** Undefined for an unknown symbol. */
  lastQuote(symbol: string): Quote | undefined {
    return this.#prices.get(symbol);
  }

  #tick(): void {
    // The recording goes on while the feed is silent. Quotes that become due in that time are never sent.
    const recorded = this.#replayDueQuotes();
    if (this.#mode !== 'ticks') return;
    const walked = Object.keys(this.#options.symbols)
      .filter((symbol) => (this.#pausedUntilMs.get(symbol) ?? 0) <= performance.now())
      .map((symbol) => this.#walk(symbol));
    if (this.#next === 1n) this.snapshot();
    this.#sendPrices('tick', [...walked, ...recorded]);
  }

  #heartbeat(): void {
    const idleMs = performance.now() - this.#lastSentMs;
    if (this.#mode === 'silent' || (this.#mode === 'ticks' && idleMs < HEARTBEAT_INTERVAL_MS)) return;
    this.#send(encodeMoldPacket(this.#session, this.#next, []));
  }

  #sendPrices(kind: 'tick' | 'snapshot', prices: readonly Price[]): void {
    const sourceTimeMs = Date.now() - this.#sourceDelayMs;
    for (let first = 0; first < prices.length; first += MESSAGES_PER_PACKET) {
      const messages = prices
        .slice(first, first + MESSAGES_PER_PACKET)
        .map((price) => encodeQuoteMessage({ kind, sourceTimeMs, ...price }));
      this.#lastPacket = encodeMoldPacket(this.#session, this.#next, messages);
      this.#next += BigInt(messages.length);
      this.#send(this.#lastPacket);
    }
  }

  /** Returns the recorded quotes that have become due since the last tick. */
  #replayDueQuotes(): Price[] {
    const { recording } = this.#options;
    const first = recording?.quotes[0];
    if (recording === undefined || first === undefined) return [];
    if (this.#replayed === recording.quotes.length) {
      this.#replayed = 0;
      this.#replayStartMs = performance.now();
    }
    const untilMs = first.atMs + (performance.now() - this.#replayStartMs) * recording.speed;
    const due: Price[] = [];
    let quote = recording.quotes[this.#replayed];
    while (quote !== undefined && quote.atMs <= untilMs && due.length < RECORDED_QUOTES_PER_TICK) {
      const price = { symbol: recording.symbol, bid: quote.bid, ask: quote.ask };
      this.#prices.set(recording.symbol, price);
      due.push(price);
      this.#replayed += 1;
      quote = recording.quotes[this.#replayed];
    }
    return due;
  }

  #walk(symbol: string): Price {
    return this.#setMid(symbol, (this.#mids.get(symbol) ?? 1) * (1 + (Math.random() * 2 - 1) * MAX_STEP));
  }

  #priceAt(symbol: string, mid: number): Price {
    const { tickSizes, symbols } = this.#options;
    return { symbol, ...quoteAround(mid, tickSizes?.[symbol] ?? usualTickSize(symbols[symbol] ?? mid)) };
  }

  #setMid(symbol: string, mid: number): Price {
    const price = this.#priceAt(symbol, mid);
    this.#mids.set(symbol, mid);
    this.#prices.set(symbol, price);
    return price;
  }

  #send(packet: Buffer): void {
    this.#lastSentMs = performance.now();
    // Errors are ignored: a datagram that cannot be sent is lost, like on a real network.
    this.#socket.send(packet, this.#options.port, this.#options.host, () => undefined);
  }
}

/** The tick size of a symbol at this price: 0.00001 for EURUSD, 0.001 for USDJPY. */
export function usualTickSize(price: number): string {
  if (price >= 1_000) return '0.01';
  if (price >= 10) return '0.001';
  return price >= 0.1 ? '0.00001' : '0.0000000001';
}

/** Rounds outwards to the tick, so that the bid stays below the ask. */
function quoteAround(mid: number, tickSize: string): Quote {
  const ticks = mid / Number(tickSize);
  const priceOf = (count: number): number => Number(decimal(tickSize).times(String(count)).toFixed());
  return {
    bid: priceOf(Math.floor(ticks * (1 - HALF_SPREAD))),
    ask: priceOf(Math.ceil(ticks * (1 + HALF_SPREAD))),
  };
}

/** Session ids must never repeat: receivers ignore a session that is over. */
function newSessionId(): string {
  return randomBytes(5).toString('hex').toUpperCase();
}
