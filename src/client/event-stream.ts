import { Pauses, sleep, type Connection } from './connection';
import type { Schemas } from './operations';
import { RefusalError, waitMsOf, type NoAnswer } from './outcome';
import { readAnswer } from './read-answer';

export interface EventOptions {
  /** The `number` of the last event that was processed, or 0 for all events. If it is left out, only new events come. */
  readonly after?: number;
  /** True: the events of all accounts. This needs the key of an operator or observer, or a backend's key with `events`. */
  readonly allAccounts?: boolean;
  /** Ends the loop. */
  readonly signal?: AbortSignal;
  /** Called with the cause each time that the connection is lost or can't be made, before the next attempt. */
  readonly onRetry?: (cause: unknown) => void;
  /** True: goes on while a proxy blocks the stream, even if it has never reached Tekil. A wrong `url` then shows only in `onRetry`. */
  readonly waitForTekil?: boolean;
}

interface StreamFormat {
  /** False if the events have no ids, and a new connection starts afresh. */
  readonly hasIds: boolean;
  /** A longer silence means that the connection is lost. */
  readonly maxSilenceMs: number;
}

/** Tekil sends something every 15 seconds. */
const NUMBERED: StreamFormat = { hasIds: true, maxSilenceMs: 40_000 };

/** The server has ended the stream in good order. */
export class StreamEndedError extends Error {}

/** A server-sent event, or only the place where the stream begins. */
interface Message {
  readonly id: string;
  readonly event: unknown;
}

class DamagedEventError extends Error {
  readonly id: string;

  constructor(id: string, options: ErrorOptions) {
    super(`event ${id} is not JSON: something between the client and Tekil has changed it`, options);
    this.id = id;
  }
}

/** The reason why a connection has ended. */
interface Failure extends NoAnswer {
  /** True if a proxy has turned the request away, or has answered with something that is no stream. */
  readonly isBlocked?: boolean;
  /** True if Tekil has answered on this connection. */
  readonly hasReached?: boolean;
}

/**
 * Yields events as they happen. After a lost connection it continues with the next event.
 * @param timeoutMs how long a proxy may block a stream that has never reached Tekil. Some answer 404 while Tekil restarts
 * @throws {Error} if it is blocked for longer or an event is damaged twice; RefusalError if Tekil refuses it
 */
export async function* streamEvents<Event>(
  connection: Connection,
  options: EventOptions,
  timeoutMs: number,
  route = 'events',
  format = NUMBERED,
): AsyncGenerator<Event, void, undefined> {
  const { after, signal = new AbortController().signal, onRetry, waitForTekil = false } = options;
  let lastId = after?.toString();
  let pauses = new Pauses();
  let isUrlTrusted = waitForTekil;
  let blockedSinceMs = Infinity;
  let damagedId: string | undefined;

  const pauseAfter = async (failure: Failure): Promise<void> => {
    if (signal.aborted) return;
    isUrlTrusted ||= failure.hasReached === true;
    const isSuspect = failure.isBlocked === true && !isUrlTrusted;
    blockedSinceMs = isSuspect ? Math.min(blockedSinceMs, performance.now()) : Infinity;
    if (failure.cause instanceof RefusalError || performance.now() - blockedSinceMs >= timeoutMs)
      throw failure.cause;
    if (failure.cause instanceof DamagedEventError) {
      if (failure.cause.id === damagedId) throw failure.cause;
      damagedId = failure.cause.id;
    }
    onRetry?.(failure.cause);
    await sleep(Math.max(waitMsOf(failure), pauses.next()), signal);
  };

  while (!signal.aborted) {
    for await (const received of listen(connection, { ...options, signal }, lastId, route, format)) {
      if ('cause' in received) {
        await pauseAfter(received);
      } else {
        pauses = new Pauses();
        lastId = received.id;
        if (received.event !== undefined) yield received.event as Event;
      }
    }
  }
}

function parseEvent(id: string, data: string | undefined): Message['event'] {
  try {
    return data === undefined ? undefined : JSON.parse(data);
  } catch (cause) {
    throw new DamagedEventError(id, { cause });
  }
}

/** Yields the messages of one connection, then the reason why it has ended. */
async function* listen(
  { url, headers }: Connection,
  { allAccounts, signal }: EventOptions & { readonly signal: AbortSignal },
  lastId: string | undefined,
  route: string,
  format: StreamFormat,
): AsyncGenerator<Message | Failure, void, undefined> {
  const path = allAccounts === true ? `/v1/operator/${route}` : `/v1/${route}`;
  const position = lastId === undefined || !format.hasIds ? {} : { 'last-event-id': lastId };
  const lost = new AbortController();
  let hasReached = false;
  try {
    const request = { headers: { ...headers, ...position }, signal: AbortSignal.any([lost.signal, signal]) };
    const response = await unlessSilent(fetch(url + path, request), lost, format);
    const isStream = /^text\/event-stream/i.test(response.headers.get('content-type') ?? '');
    if (response.ok && isStream && response.body !== null) {
      hasReached = true;
      yield* messagesIn(response.body, lost, format);
      yield { cause: new StreamEndedError('the stream has ended'), hasReached };
    } else {
      yield await unlessSilent(failureOf(path, response), lost, format);
    }
  } catch (cause) {
    yield { cause, hasReached };
  } finally {
    lost.abort();
  }
}

async function failureOf(path: string, response: Response): Promise<Failure> {
  const { ok, status, url } = response;
  if (ok) return { cause: new Error(`${url} answered ${status}, but not with events`), isBlocked: true };
  const answer = await readAnswer(`GET ${path}`, response);
  const isTemporary = status === 408 || status === 429 || status >= 500;
  if ('cause' in answer) return { ...answer, isBlocked: !isTemporary };
  const refusal = new RefusalError(answer.body as Schemas['Problem']);
  const cause = isTemporary ? new Error(refusal.message) : refusal;
  return { cause, retryAfter: answer.retryAfter, hasReached: true };
}

function unlessSilent<T>(
  waiting: Promise<T>,
  lost: AbortController,
  { maxSilenceMs }: StreamFormat,
): Promise<T> {
  const timer = setTimeout(() => {
    lost.abort(new Error(`nothing has arrived for ${maxSilenceMs} ms`));
  }, maxSilenceMs);
  return waiting.finally(() => {
    clearTimeout(timer);
  });
}

/** Yields the complete messages of a stream. One that was cut off is left out. */
async function* messagesIn(
  body: ReadableStream<Uint8Array>,
  lost: AbortController,
  format: StreamFormat,
): AsyncGenerator<Message, void, undefined> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let text = '';
  for (;;) {
    const { done, value } = await unlessSilent(reader.read(), lost, format);
    if (done) return;
    const parts = (text + decoder.decode(value, { stream: true })).split(/\r?\n\r?\n/);
    text = parts.pop() ?? '';
    for (const part of parts) {
      // A comment without an id only shows that the connection is alive.
      const id = format.hasIds ? fieldOf(part, 'id:') : 'without an id';
      if (id !== undefined) yield { id, event: parseEvent(id, fieldOf(part, 'data:')) };
    }
  }
}

/** Not a regular expression: there, U+2028 and U+2029 would end a line. */
function fieldOf(message: string, name: string): string | undefined {
  const line = message.split('\n').find((each) => each.startsWith(name));
  return line?.slice(name.length).trim();
}
