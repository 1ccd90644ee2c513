import type { ServerResponse } from 'node:http';
import { setImmediate } from 'node:timers/promises';
import type { Logger } from '../../platform/logger';
import { whenEnded } from '../../platform/request-end';
import type { QuoteSource } from '../quote-source';
import { BoardSnapshot } from './gate-board';
import type { BoardView } from './gate-query';

const INTERVAL_MS = 1_000;
const MAX_CLIENTS = 32;
/** A client is disconnected when it has not received its last event after this many intervals. */
const MAX_MISSED_EVENTS = 5;
/** How long a browser waits before it reconnects. */
const RECONNECT_DELAY_MS = 2_000;

interface Client {
  readonly response: ServerResponse;
  readonly view: BoardView;
  missedEvents: number;
}

/**
 * Sends boards as server-sent events. One timer serves all clients and runs only while there are any. At most one event
 * is buffered for each client: while it is still being sent, the client gets no other.
 */
export class GateStream {
  readonly #source: QuoteSource;
  readonly #logger: Logger;
  readonly #intervalMs: number;
  readonly #clients = new Set<Client>();
  #timer: NodeJS.Timeout | undefined;
  #isSending = false;

  constructor(source: QuoteSource, logger: Logger, intervalMs = INTERVAL_MS) {
    this.#source = source;
    this.#logger = logger;
    this.#intervalMs = intervalMs;
  }

  /**
   * Starts a stream on the response. If there are too many clients, returns false and leaves the response untouched.
   */
  add(response: ServerResponse, view: BoardView): boolean {
    if (this.#clients.size >= MAX_CLIENTS) return false;
    // Built before the headers are sent: if this throws, the caller can still answer with an error.
    const firstEvent = eventOf(new BoardSnapshot(this.#source), view);
    const client: Client = { response, view, missedEvents: 0 };
    this.#clients.add(client);
    response.on('error', () => undefined);
    response.writeHead(200, {
      'content-type': 'text/event-stream',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
      'x-content-type-options': 'nosniff',
    });
    response.write(`retry: ${RECONNECT_DELAY_MS}\n\n${firstEvent}`);
    this.#timer ??= setInterval(() => {
      void this.#tick();
    }, this.#intervalMs);
    whenEnded(response, () => {
      this.#clients.delete(client);
      if (this.#clients.size === 0) this.#stopTimer();
    });
    return true;
  }

  /** Disconnects every client. */
  close(): void {
    this.#stopTimer();
    for (const { response } of this.#clients) response.destroy();
  }

  #stopTimer(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #tick(): Promise<void> {
    if (this.#isSending) return;
    this.#isSending = true;
    try {
      await this.#sendEvents();
    } catch (error) {
      // A fault here must not end the process, because orders depend on it.
      this.#logger.error(
        { err: error },
        'could not create the events of the gate page; its clients are disconnected',
      );
      this.close();
    } finally {
      this.#isSending = false;
    }
  }

  async #sendEvents(): Promise<void> {
    const snapshot = new BoardSnapshot(this.#source);
    const events = new Map<string, string>();
    for (const client of [...this.#clients]) {
      // Lets requests for orders be answered between two events, because large boards take long.
      await setImmediate();
      if (client.response.destroyed) continue;
      if (client.response.writableLength > 0) {
        this.#countMissedEvent(client);
        continue;
      }
      client.missedEvents = 0;
      const key = JSON.stringify(client.view);
      const event = events.get(key) ?? eventOf(snapshot, client.view);
      events.set(key, event);
      client.response.write(event);
    }
  }

  #countMissedEvent(client: Client): void {
    client.missedEvents += 1;
    if (client.missedEvents < MAX_MISSED_EVENTS) return;
    const { missedEvents } = client;
    this.#logger.warn({ missedEvents }, 'a client of the gate page was too slow and is disconnected');
    client.response.destroy();
  }
}

function eventOf(snapshot: BoardSnapshot, view: BoardView): string {
  return `data: ${JSON.stringify(snapshot.view(view))}\n\n`;
}
