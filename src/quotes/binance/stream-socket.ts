import { WebSocket, type RawData } from 'ws';
import { doubling } from '../../platform/doubling';
import type { Logger } from '../../platform/logger';

export interface StreamSocketOptions {
  readonly url: string;
  readonly pingIntervalMs: number;
  /** A connection that has been silent for longer is closed. */
  readonly maxSilenceMs: number;
  /** The first delay before reconnecting. It doubles with each failure, up to `maxReconnectMs`. */
  readonly minReconnectMs: number;
  readonly maxReconnectMs: number;
}

export interface StreamSink {
  readonly opened: () => void;
  /** Handles a text frame. Returns false to close the connection. */
  readonly text: (text: string) => boolean;
  readonly pong: () => void;
  /** Called when a connection that had been open is closed. */
  readonly closed: () => void;
  /** Called at the end of every connection or attempt, for the metrics. */
  readonly ended: (outcome: StreamEnd) => void;
}

/** `failed`: the connection was never open. */
export type StreamEnd = 'failed' | 'closed' | 'silent' | 'unreadable' | 'too_large';

const HANDSHAKE_TIMEOUT_MS = 5_000;
/** A larger frame closes the connection. */
export const MAX_FRAME_BYTES = 1024 * 1024;
/** The reconnect delay is reset only after a connection that was open for this long. */
const STABLE_MS = 10_000;

/** A WebSocket connection that reconnects with exponential backoff until it is closed. */
export class StreamSocket {
  readonly #options: StreamSocketOptions;
  readonly #sink: StreamSink;
  readonly #logger: Logger;
  #connection: Connection | null = null;
  #reconnect: NodeJS.Timeout | undefined;
  /** Consecutive connections that failed or were open for less than `STABLE_MS`. */
  #failures = 0;
  #isClosed = false;

  constructor(options: StreamSocketOptions, sink: StreamSink, logger: Logger) {
    this.#options = options;
    this.#sink = sink;
    this.#logger = logger;
  }

  connect(): void {
    this.#connection = new Connection(this.#options, this.#sink, (outcome, openMs, cause) => {
      this.#connection = null;
      this.#sink.ended(outcome);
      if (this.#isClosed) return;
      this.#failures = openMs >= STABLE_MS ? 0 : this.#failures + 1;
      const delayMs = this.#reconnectDelayMs();
      this.#logger.warn({ outcome, delayMs, err: cause }, 'the quote stream is disconnected; reconnecting');
      this.#reconnect = setTimeout(() => {
        this.connect();
      }, delayMs);
    });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#reconnect);
    this.#connection?.end('closed');
    return Promise.resolve();
  }

  /** Half of the delay is random, so that clients that were disconnected together don't reconnect together. */
  #reconnectDelayMs(): number {
    const { minReconnectMs, maxReconnectMs } = this.#options;
    const backoffMs = doubling(Math.max(0, this.#failures - 1), minReconnectMs, maxReconnectMs);
    return Math.round(backoffMs * (0.5 + Math.random() / 2));
  }
}

type OnEnd = (outcome: StreamEnd, openMs: number, cause: unknown) => void;

/** One connection, from the attempt to its end. `onEnd` is called once. */
class Connection {
  readonly #socket: WebSocket;
  readonly #options: StreamSocketOptions;
  readonly #sink: StreamSink;
  readonly #onEnd: OnEnd;
  #openedMs: number | null = null;
  #lastReceivedMs = 0;
  #pings: NodeJS.Timeout | undefined;
  #cause: unknown;
  #hasEnded = false;

  constructor(options: StreamSocketOptions, sink: StreamSink, onEnd: OnEnd) {
    this.#options = options;
    this.#sink = sink;
    this.#onEnd = onEnd;
    this.#socket = new WebSocket(options.url, {
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      maxPayload: MAX_FRAME_BYTES,
      perMessageDeflate: false,
    });
    this.#listen();
  }

  #listen(): void {
    const socket = this.#socket;
    socket.on('open', () => {
      this.#opened();
    });
    socket.on('message', (data, isBinary) => {
      this.#received();
      this.#receive(data, isBinary);
    });
    socket.on('ping', () => {
      this.#received();
    });
    socket.on('pong', () => {
      this.#received();
      if (!this.#hasEnded) this.#sink.pong();
    });
    // A 'close' event follows every error.
    socket.on('error', (error) => {
      this.#cause = error;
      const isTooLarge = 'code' in error && error.code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH';
      if (isTooLarge) this.end('too_large');
    });
    socket.on('close', () => {
      this.end(this.#openedMs === null ? 'failed' : 'closed');
    });
  }

  /** Closes the connection. Anything that still arrives on it is ignored. */
  end(outcome: StreamEnd): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearInterval(this.#pings);
    this.#socket.terminate();
    const openMs = this.#openedMs === null ? 0 : performance.now() - this.#openedMs;
    if (this.#openedMs !== null) this.#sink.closed();
    this.#onEnd(outcome, openMs, this.#cause);
  }

  #opened(): void {
    if (this.#hasEnded) return;
    this.#openedMs = performance.now();
    this.#received();
    this.#sink.opened();
    this.#pings = setInterval(() => {
      if (performance.now() - this.#lastReceivedMs > this.#options.maxSilenceMs) this.end('silent');
      else this.#socket.ping();
    }, this.#options.pingIntervalMs);
  }

  #received(): void {
    this.#lastReceivedMs = performance.now();
  }

  #receive(data: RawData, isBinary: boolean): void {
    if (this.#hasEnded) return;
    try {
      // With the default `binaryType`, text arrives as a single buffer.
      if (isBinary || !Buffer.isBuffer(data) || !this.#sink.text(data.toString('utf8'))) {
        this.end('unreadable');
      }
    } catch (error) {
      // A frame must never be able to end the process.
      this.#cause = error;
      this.end('unreadable');
    }
  }
}
