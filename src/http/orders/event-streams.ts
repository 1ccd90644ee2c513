import { once } from 'node:events';
import type { Response } from 'express';
import { MARGIN_FEED } from '../../db/margin/history';
import { MONEY_FEED } from '../../db/money/money-events';
import { ORDER_FEED } from '../../db/orders/event-stream';
import type { Queryable } from '../../db/pool';
import { DAY_FEED } from '../../db/reconciliation/day-events';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { repeat, type Repetition } from '../../platform/repeat';
import { hasEnded, whenEnded } from '../../platform/request-end';
import { invalidRequest } from '../parse-request';
import { openEventStream } from '../responses';
import { MAX_STALL_MS, MAX_STREAM_MS, StreamPlaces } from '../stream-limits';

const POLL_INTERVAL_MS = 200;
const PAGE_EVENTS = 200;
/** Proxies close connections on which nothing is sent for a minute. */
const HEARTBEAT_INTERVAL_MS = 15_000;

const FEEDS = { orders: ORDER_FEED, margin: MARGIN_FEED, money: MONEY_FEED, days: DAY_FEED };
export type FeedName = keyof typeof FEEDS;

/** A client that listens to the events of an account, or of all. */
interface Listener {
  readonly feed: FeedName;
  readonly accountId: string | undefined;
  readonly response: Response;
  /** The last event that was sent. */
  lastNumber: number;
  hasNews: boolean;
  /** Ends the listener's wait, if it is waiting. */
  wake: () => void;
}

/** Events as the text that all listeners at the same place get. */
interface Page {
  readonly text: string;
  readonly lastNumber: number;
}

/**
 * Sends the events of accounts to their clients as server-sent events. Each listener reads the next page from the database
 * when it has sent the previous one, so a slow client needs no buffer, and one that has lost its connection continues where
 * it was.
 */
export class EventStreams {
  readonly #queryable: Queryable;
  readonly #logger: Logger;
  readonly #maxStallMs: number;
  readonly #listeners: StreamPlaces<Listener>;
  /** Queries in progress. Listeners at the same place share one. */
  readonly #pages = new Map<string, Promise<Page | undefined>>();
  readonly #polling: Partial<Record<FeedName, Repetition>> = {};
  readonly #polledNumbers: Partial<Record<FeedName, number>> = {};

  /** @param maxStallMs a client that doesn't read for this long is disconnected */
  constructor(queryable: Queryable, logger: Logger, metrics: Metrics, maxStallMs = MAX_STALL_MS) {
    this.#listeners = new StreamPlaces('event', metrics);
    this.#queryable = queryable;
    this.#logger = logger;
    this.#maxStallMs = maxStallMs;
  }

  /**
   * Answers a request with the events after `lastNumber`, or with future ones if it is undefined. Returns when the response
   * has ended.
   * @param accountId undefined for the events of all accounts
   * @throws {ProblemError} RATE_LIMITED if there are too many streams; INVALID_REQUEST if there is no such event
   */
  async serve(
    response: Response,
    accountId: string | undefined,
    lastNumber: number | undefined,
    feed: FeedName,
  ): Promise<void> {
    if (hasEnded(response)) return;
    const listener = { feed, accountId, response, lastNumber: 0, hasNews: false, wake: () => undefined };
    this.#listeners.take(listener);
    whenEnded(response, () => {
      this.#listeners.release(listener);
      notify(listener);
    });
    const latest = await this.#checkCursor(feed, lastNumber ?? 0);
    listener.lastNumber = lastNumber ?? latest;
    // The request's deadline, or the server's stop, may have answered it meanwhile.
    if (response.headersSent || hasEnded(response)) return;
    openEventStream(response);
    // An id without data sends no event, but the client then knows where to continue.
    response.write(`id: ${listener.lastNumber}\n\n`);
    this.#polledNumbers[feed] ??= latest;
    this.#polling[feed] ??= repeat(() => this.#poll(feed), POLL_INTERVAL_MS);
    try {
      await this.#send(listener);
      response.end();
    } catch (error) {
      this.#logger.debug({ err: error, accountId }, 'an event stream was cut off');
      response.destroy();
    }
    // A response doesn't end while its last bytes stay unread.
    this.#listeners.release(listener);
  }

  /** Ends all streams, so that the server can stop. Clients connect to another process and continue there. */
  async close(): Promise<void> {
    for (const { response } of this.#listeners) response.end();
    await Promise.all(Object.values(this.#polling).map((each) => each.stop()));
  }

  /** Returns the number of the latest event. @throws {ProblemError} if no stream can continue after `lastNumber` */
  async #checkCursor(feed: FeedName, lastNumber: number): Promise<number> {
    await this.#requireKept(feed, lastNumber);
    const latest = await FEEDS[feed].lastNumber(this.#queryable);
    if (lastNumber > ((await FEEDS[feed].highestCursor?.(this.#queryable)) ?? latest)) {
      // Waiting for it would hide all events until then, for example after the database was restored from a backup.
      throw invalidRequest([
        { field: 'Last-Event-ID', message: `must not be above ${latest}, the latest event` },
      ]);
    }
    return latest;
  }

  /** Refuses to continue after an event that a restore has lost: the reader would count its successor as well. */
  async #requireKept(feed: FeedName, number: number): Promise<void> {
    if (number === 0) return;
    const resumeAfter = await FEEDS[feed].lastNumberUpTo?.(this.#queryable, number);
    if (resumeAfter === undefined || resumeAfter === number) return;
    const message = `is not the number of an event, perhaps because of a restore: discard the events above ${resumeAfter}, and continue after the last one that you keep`;
    throw invalidRequest([{ field: 'Last-Event-ID', message }], { resumeAfter });
  }

  async #send(listener: Listener): Promise<void> {
    const { response } = listener;
    const endsAt = performance.now() + MAX_STREAM_MS;
    while (!hasEnded(response) && !response.writableEnded && performance.now() < endsAt) {
      listener.hasNews = false;
      const page = await this.#readPage(listener);
      if (page === undefined) {
        await waitForNews(listener);
        continue;
      }
      listener.lastNumber = page.lastNumber;
      if (!write(response, page.text)) {
        await once(response, 'drain', { signal: AbortSignal.timeout(this.#maxStallMs) });
      }
    }
  }

  #readPage({ feed, accountId, lastNumber }: Listener): Promise<Page | undefined> {
    const place = `${feed} ${accountId ?? ''} ${lastNumber}`;
    const running = this.#pages.get(place);
    if (running !== undefined) return running;
    const account = accountId === undefined ? {} : { accountId };
    const query = FEEDS[feed]
      .list(this.#queryable, { ...account, afterNumber: lastNumber, limit: PAGE_EVENTS })
      .then(async (events) => {
        // Afterwards, so that a restore between the two statements is noticed.
        await this.#requireKept(feed, lastNumber);
        return pageOf(events);
      })
      .finally(() => this.#pages.delete(place));
    this.#pages.set(place, query);
    return query;
  }

  /** Wakes the listeners of the accounts that have new events. */
  async #poll(feed: FeedName): Promise<void> {
    try {
      const polled = this.#polledNumbers[feed] ?? 0;
      const news = await FEEDS[feed].listNews(this.#queryable, polled);
      this.#polledNumbers[feed] = news.reduce((latest, { number }) => Math.max(latest, number), polled);
      const accounts = new Set(news.map(({ accountId }) => accountId));
      for (const listener of this.#listeners) {
        if (listener.feed !== feed) continue;
        const { accountId } = listener;
        if (accountId === undefined ? accounts.size > 0 : accounts.has(accountId)) notify(listener);
      }
    } catch (error) {
      this.#logger.warn({ err: error }, 'looking for new events failed; will retry');
    }
  }
}

/** Returns false if the client reads more slowly than it is sent to. Does nothing if the response has ended. */
function write(response: Response, text: string): boolean {
  return response.writableEnded || response.write(text);
}

function notify(listener: Listener): void {
  listener.hasNews = true;
  listener.wake();
}

/** Waits until there may be new events or it is time for a heartbeat, which is then sent. */
async function waitForNews(listener: Listener): Promise<void> {
  if (listener.hasNews) return;
  await new Promise<void>((resolve) => {
    const heartbeat = setTimeout(() => {
      write(listener.response, ':\n\n');
      resolve();
    }, HEARTBEAT_INTERVAL_MS);
    listener.wake = () => {
      clearTimeout(heartbeat);
      resolve();
    };
  });
}

function pageOf(events: readonly { readonly number: number }[]): Page | undefined {
  const last = events.at(-1);
  if (last === undefined) return undefined;
  const text = events.map((event) => `id: ${event.number}\ndata: ${JSON.stringify(event)}\n\n`).join('');
  return { text, lastNumber: last.number };
}
