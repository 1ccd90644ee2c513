import { doubling } from '../../platform/doubling';
import type { Logger } from '../../platform/logger';
import type { DepthSnapshot } from './depth-book';
import { parseSnapshot } from './messages';

export interface SnapshotQueueOptions {
  readonly urlOf: (symbol: string) => string;
  readonly timeoutMs: number;
  /** Minimum time between two requests for any symbols. */
  readonly minIntervalMs: number;
}

export interface SnapshotSink {
  /** Called before each request and after its response. */
  readonly isNeeded: (symbol: string) => boolean;
  readonly loaded: (symbol: string, snapshot: DepthSnapshot) => void;
  readonly finished: (outcome: SnapshotOutcome) => void;
}

export type SnapshotOutcome =
  | 'loaded'
  | 'not_needed'
  | 'rate_limited'
  | 'refused'
  | 'too_large'
  | 'unreadable'
  | 'timeout'
  | 'failed';

/** A thousand levels on each side take about 70 kB. */
export const MAX_SNAPSHOT_BYTES = 2 * 1024 * 1024;
const MAX_BACKOFF_MS = 30_000;
/** The longest ban of Binance. A request during a ban prolongs it. */
const MAX_RETRY_AFTER_MS = 3 * 24 * 3_600_000;
const RATE_LIMIT_STATUSES = [418, 429];

/**
 * Fetches snapshots one at a time and respects the rate limit. After a failure it backs off exponentially, and at least
 * as long as the server demands.
 */
export class SnapshotQueue {
  readonly #options: SnapshotQueueOptions;
  readonly #sink: SnapshotSink;
  readonly #logger: Logger;
  readonly #closing = new AbortController();
  /** Symbols in the order of their first request. */
  readonly #requested = new Set<string>();
  #isBusy = false;
  #timer: NodeJS.Timeout | undefined;
  #notBeforeMs = 0;
  #consecutiveFailures = 0;

  constructor(options: SnapshotQueueOptions, sink: SnapshotSink, logger: Logger) {
    this.#options = options;
    this.#sink = sink;
    this.#logger = logger;
  }

  /** Queues a symbol unless it is queued already, so this may be called for every event that waits. */
  request(symbol: string): void {
    this.#requested.add(symbol);
    this.#schedule();
  }

  close(): Promise<void> {
    this.#closing.abort();
    clearTimeout(this.#timer);
    this.#requested.clear();
    return Promise.resolve();
  }

  #schedule(): void {
    if (this.#isBusy || this.#requested.size === 0 || this.#closing.signal.aborted) return;
    this.#isBusy = true;
    this.#timer = setTimeout(
      () => {
        void this.#fetchNext();
      },
      Math.max(0, this.#notBeforeMs - performance.now()),
    );
  }

  async #fetchNext(): Promise<void> {
    const symbol = [...this.#requested].find((candidate) => this.#sink.isNeeded(candidate));
    if (symbol === undefined) this.#requested.clear();
    else {
      this.#requested.delete(symbol);
      this.#notBeforeMs = performance.now() + this.#options.minIntervalMs;
      const outcome = await this.#fetch(symbol);
      if (this.#closing.signal.aborted) return;
      this.#sink.finished(outcome);
      this.#backOff(symbol, outcome);
      if (this.#sink.isNeeded(symbol)) this.#requested.add(symbol);
    }
    this.#isBusy = false;
    this.#schedule();
  }

  async #fetch(symbol: string): Promise<SnapshotOutcome> {
    const timeout = AbortSignal.timeout(this.#options.timeoutMs);
    try {
      const signal = AbortSignal.any([timeout, this.#closing.signal]);
      const response = await fetch(this.#options.urlOf(symbol), { signal, redirect: 'error' });
      if (!response.ok) return await this.#handleRefusal(response);
      const text = await readText(response);
      const snapshot = text === undefined ? undefined : parseSnapshot(text);
      if (snapshot === undefined) return text === undefined ? 'too_large' : 'unreadable';
      if (!this.#sink.isNeeded(symbol)) return 'not_needed';
      this.#sink.loaded(symbol, snapshot);
      return 'loaded';
    } catch (error) {
      if (!this.#closing.signal.aborted) {
        this.#logger.warn({ err: error, symbol }, 'a snapshot could not be fetched');
      }
      return timeout.aborted ? 'timeout' : 'failed';
    }
  }

  async #handleRefusal(response: Response): Promise<SnapshotOutcome> {
    await response.body?.cancel();
    this.#logger.warn({ status: response.status, url: response.url }, 'a snapshot was refused');
    if (!RATE_LIMIT_STATUSES.includes(response.status)) return 'refused';
    const seconds = Number(response.headers.get('retry-after') ?? '');
    const waitMs = Number.isFinite(seconds) ? Math.min(MAX_RETRY_AFTER_MS, Math.max(0, seconds) * 1_000) : 0;
    this.#notBeforeMs = performance.now() + Math.max(this.#options.minIntervalMs, waitMs);
    return 'rate_limited';
  }

  #backOff(symbol: string, outcome: SnapshotOutcome): void {
    if (outcome === 'loaded' || outcome === 'not_needed') {
      this.#consecutiveFailures = 0;
      return;
    }
    this.#consecutiveFailures += 1;
    const waitMs = doubling(this.#consecutiveFailures, this.#options.minIntervalMs, MAX_BACKOFF_MS);
    this.#notBeforeMs = Math.max(this.#notBeforeMs, performance.now() + waitMs);
    this.#logger.warn(
      { symbol, outcome, waitMs },
      'the order book has no snapshot yet; it will be requested again',
    );
  }
}

/** Returns undefined if the body is larger than `MAX_SNAPSHOT_BYTES`. */
async function readText(response: Response): Promise<string | undefined> {
  if (response.body === null) return '';
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    bytes += chunk.byteLength;
    if (bytes > MAX_SNAPSHOT_BYTES) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
