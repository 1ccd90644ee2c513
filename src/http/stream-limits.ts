import type { Metrics } from '../platform/metrics';
import { tooManyAtOnce } from './request-limits';

/** The limits of one process. The streams of events and those of quotes are counted apart. */

const MAX_STREAMS = 2_000;
const MAX_STREAMS_OF_ACCOUNT = 1_000;
/** A client that doesn't read for this long is disconnected. */
export const MAX_STALL_MS = 10_000;
/** The client then connects again, so streams spread over new processes, and none outlasts failing checks of its key for long. */
export const MAX_STREAM_MS = 10 * 60_000;

/** The open streams of one kind. */
export class StreamPlaces<Stream extends { readonly accountId: string | undefined }> {
  readonly #kind: string;
  readonly #metrics: Metrics;
  readonly #streams = new Set<Stream>();

  constructor(kind: 'event' | 'quote', metrics: Metrics) {
    this.#kind = kind;
    this.#metrics = metrics;
    this.#publishCount();
  }

  /** @throws {ProblemError} RATE_LIMITED if there is no place for another stream of the account */
  take(stream: Stream): void {
    const what = `${this.#kind} streams`;
    const own = [...this.#streams].filter(({ accountId }) => accountId === stream.accountId);
    if (own.length >= MAX_STREAMS_OF_ACCOUNT) throw tooManyAtOnce(what, own.length);
    if (this.#streams.size >= MAX_STREAMS) throw tooManyAtOnce(what, this.#streams.size, 'server');
    this.#streams.add(stream);
    this.#publishCount();
  }

  /** Returns false if the stream had no place any more. */
  release(stream: Stream): boolean {
    const hadPlace = this.#streams.delete(stream);
    this.#publishCount();
    return hadPlace;
  }

  [Symbol.iterator](): Iterator<Stream> {
    return this.#streams.values();
  }

  #publishCount(): void {
    this.#metrics.openStreams.set({ kind: this.#kind }, this.#streams.size);
  }
}
