import type { Response } from 'express';
import type { Metrics } from '../../platform/metrics';
import { repeat, type Repetition } from '../../platform/repeat';
import { whenEnded } from '../../platform/request-end';
import { openEventStream } from '../responses';
import { MAX_STALL_MS, MAX_STREAM_MS, StreamPlaces } from '../stream-limits';
import { WatchedQuotes, type QuotesOf, type WatchedQuote } from './watched-quotes';

const READING_PAUSE_MS = 250;
const HEARTBEAT_INTERVAL_MS = 1_000;

interface Listener {
  readonly accountId: string;
  readonly response: Response;
  readonly quotes: readonly WatchedQuote[];
  readonly endsAtMs: number;
  /** It has been sent all changes up to this version. */
  version: number;
  writtenAtMs: number;
}

/**
 * Sends quotes to clients as server-sent events. Nothing is queued for a slow client: once it reads again, it gets the latest
 * quote of each symbol.
 */
export class QuoteStreams {
  readonly #watched: WatchedQuotes;
  readonly #nowMs: () => number;
  readonly #listeners: StreamPlaces<Listener>;
  #sending: Repetition | undefined;
  #heartbeatAtMs = 0;
  #isClosed = false;

  /** @param nowMs a monotonic clock */
  constructor(quotesOf: QuotesOf, metrics: Metrics, nowMs = (): number => performance.now()) {
    this.#listeners = new StreamPlaces('quote', metrics);
    this.#watched = new WatchedQuotes(quotesOf);
    this.#nowMs = nowMs;
  }

  /** Answers a request with a stream. Returns when that has begun. @throws {ProblemError} RATE_LIMITED */
  async serve(response: Response, accountId: string, symbols: readonly string[]): Promise<void> {
    const quotes = await this.#watched.watch(symbols);
    const nowMs = this.#nowMs();
    const listener = {
      accountId,
      response,
      quotes,
      endsAtMs: nowMs + MAX_STREAM_MS,
      version: 0,
      writtenAtMs: nowMs,
    };
    try {
      this.#listeners.take(listener);
    } catch (error) {
      this.#watched.release(quotes);
      throw error;
    }
    whenEnded(response, () => {
      this.#release(listener);
    });
    // The request's deadline may have answered it meanwhile.
    if (response.headersSent) {
      this.#release(listener);
      return;
    }
    openEventStream(response);
    if (this.#isClosed) {
      this.#end(listener);
      return;
    }
    this.#send(listener, nowMs, '');
    this.#sending ??= repeat(() => this.#sendChanges(), READING_PAUSE_MS);
  }

  /** Ends all streams, so that the server can stop. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const listener of this.#listeners) this.#end(listener);
    await this.#sending?.stop();
  }

  /** The heartbeat follows a reading, so it proves that the prices are current. */
  async #sendChanges(): Promise<void> {
    await this.#watched.refresh();
    const nowMs = this.#nowMs();
    const isHeartbeatDue = nowMs >= this.#heartbeatAtMs;
    if (isHeartbeatDue) this.#heartbeatAtMs = nowMs + HEARTBEAT_INTERVAL_MS;
    for (const listener of this.#listeners) this.#send(listener, nowMs, isHeartbeatDue ? ':\n\n' : '');
  }

  #send(listener: Listener, nowMs: number, heartbeat: string): void {
    const { response } = listener;
    const hasStalled = response.writableNeedDrain && nowMs - listener.writtenAtMs >= MAX_STALL_MS;
    if (hasStalled || response.writableEnded || nowMs >= listener.endsAtMs) {
      this.#end(listener);
      return;
    }
    if (response.writableNeedDrain) return;
    let text = heartbeat;
    for (const quote of listener.quotes) {
      if (quote.version > listener.version) text += quote.text;
    }
    if (text === '') return;
    listener.version = this.#watched.version;
    listener.writtenAtMs = nowMs;
    response.write(text);
  }

  #release(listener: Listener): void {
    if (this.#listeners.release(listener)) this.#watched.release(listener.quotes);
  }

  #end(listener: Listener): void {
    const { response } = listener;
    this.#release(listener);
    // `end` would wait for a client that doesn't read.
    if (response.writableLength > 0) response.destroy();
    else response.end();
  }
}
