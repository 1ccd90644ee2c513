import { refuseMissingParameters } from './misuse';
import { pathOf, type AnyInput } from './operations';
import type { Answer, NoAnswer } from './outcome';
import { readAnswer } from './read-answer';

/** Tekil answers each request within ten seconds, so a longer silence means that the connection is lost. */
const ATTEMPT_TIMEOUT_MS = 15_000;
/** A busy Tekil takes up to this long to answer an order, unless `API_ANSWER_DEADLINE_MS` was changed. */
const ANSWER_MS = 5_000;
const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 5_000;
const MAX_REDIRECTS = 5;

export interface Connection {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface Message extends AnyInput {
  readonly method: string;
  /** As in the OpenAPI document: `/v1/orders/{clientOrderId}`. */
  readonly path: string;
}

/** @throws if the address or a header isn't valid */
export function requireValid({ url, headers }: Connection): Request {
  return new Request(`${url}/`, { headers });
}

/** `crypto.randomUUID` doesn't exist on pages that were loaded without HTTPS. */
export function newId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Sends a request once. Never rejects. */
export async function send(
  { url, headers }: Connection,
  message: Message,
  timeoutMs: number,
): Promise<Answer | NoAnswer> {
  const { method, path, body } = message;
  const refusal = refuseMissingParameters(path, message);
  if (refusal !== undefined) return refusal;
  try {
    const response = await fetchUnchanged(url + pathOf(path, message), {
      method,
      headers: { ...headers, ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
      signal: AbortSignal.timeout(Math.ceil(Math.min(timeoutMs, ATTEMPT_TIMEOUT_MS))),
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return await readAnswer(`${method} ${path}`, response);
  } catch (cause) {
    return { cause };
  }
}

/**
 * Follows only redirects that repeat the same request. After the others, `fetch` would turn a POST into a GET, or leave out the
 * key, and Tekil would answer another question.
 */
async function fetchUnchanged(url: string, request: RequestInit, redirects = 0): Promise<Response> {
  const response = await fetch(url, { ...request, redirect: request.method === 'GET' ? 'follow' : 'manual' });
  if (![307, 308].includes(response.status) || redirects === MAX_REDIRECTS) return response;
  const target = new URL(response.headers.get('location') ?? '', url);
  if (target.origin !== new URL(url).origin) return response;
  await response.body?.cancel();
  return fetchUnchanged(target.href, request, redirects + 1);
}

/** Growing pauses between the attempts to reach Tekil. */
export class Pauses {
  #ms = FIRST_PAUSE_MS;

  /** Returns the length of the next pause. */
  next(): number {
    const ms = this.#ms;
    this.#ms = Math.min(ms * 2, MAX_PAUSE_MS);
    // At random, because many clients may have lost their connections at the same moment.
    return ms * (1 + Math.random());
  }
}

export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const timer = setTimeout(wake, signal?.aborted === true ? 0 : ms);
    signal?.addEventListener('abort', wake);
  });
}

/** The time that an attempt needs, so that it isn't cut off. A short time limit still leaves its first half for retries. */
export function attemptMsWithin(timeoutMs: number): number {
  return Math.min(ANSWER_MS, timeoutMs / 2);
}

/**
 * Calls `attempt` until it returns undefined or the time is over. It returns how long to wait at least before the next
 * attempt.
 * @param isRefused true while nothing was done for certain. An attempt that is cut off would turn that into an unknown outcome
 * @param signal stops further attempts, but not one that is under way
 */
export async function repeatFor(
  timeoutMs: number,
  attempt: (leftMs: number) => Promise<number | undefined>,
  isRefused = (): boolean => false,
  signal?: AbortSignal,
): Promise<void> {
  const endsAtMs = performance.now() + timeoutMs;
  const pauses = new Pauses();
  const hasTime = (leftMs: number): boolean => leftMs > (isRefused() ? attemptMsWithin(timeoutMs) : 0);
  for (let leftMs = timeoutMs; leftMs > 0;) {
    const waitMs = await attempt(leftMs);
    if (waitMs === undefined) return;
    const pauseMs = Math.max(waitMs, pauses.next());
    leftMs = endsAtMs - performance.now() - pauseMs;
    if (!hasTime(leftMs)) return;
    await sleep(pauseMs, signal);
    if (signal?.aborted === true) return;
  }
}
