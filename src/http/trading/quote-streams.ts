import type { Response } from 'express';
import { repeat, type Repetition } from '../../platform/repeat';
import { openEventStream } from '../responses';
import { MAX_STALL_MS, MAX_STREAM_MS, requirePlace } from '../stream-limits';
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
  readonly #listeners = new Set<Listener>();
  #sending: Repetition | undefined;
  #heartbeatAtMs = 0;
  #isClosed = false;

  /** @param nowMs a monotonic clock */
  constructor(quotesOf: QuotesOf, nowMs = (): number => performance.now()) {
    this.#watched = new WatchedQuotes(quotesOf);
    this.#nowMs = nowMs;
  }

  /** Answers a request with a stream. Returns when that has begun. @throws {ProblemError} RATE_LIMITED */
  async serve(response: Response, accountId: string, symbols: readonly string[]): Promise<void> {
    const quotes = await this.#watched.watch(symbols);
    try {
      requirePlace('quote streams', this.#listeners, accountId);
      openEventStream(response);
    } catch (error) {
      this.#watched.release(quotes);
      throw error;
    }
    if (this.#isClosed) {
      response.end();
      return;
    }
    const nowMs = this.#nowMs();
    const listener = {
      accountId,
      response,
      quotes,
      endsAtMs: nowMs + MAX_STREAM_MS,
      version: 0,
      writtenAtMs: nowMs,
    };
    this.#listeners.add(listener);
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
    if (response.closed || hasStalled || nowMs >= listener.endsAtMs) {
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

  #end(listener: Listener): void {
    const { response } = listener;
    this.#listeners.delete(listener);
    this.#watched.release(listener.quotes);
    // `end` would wait for a client that doesn't read.
    if (response.writableLength > 0) response.destroy();
    else response.end();
  }
}
