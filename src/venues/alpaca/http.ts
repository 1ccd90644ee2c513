import { z } from 'zod';
import { fieldFaults } from '../../contracts/fields';
import { parseJson } from '../../platform/json';
import { Budget, type Method } from './budget';
import type { AlpacaSettings } from './settings';

/** A request has no usable answer. The message is one sentence for the user. */
export class AlpacaError extends Error {
  override readonly name: string = 'AlpacaError';
}

/** Alpaca is down or busy, so the same request may succeed later. */
export class OutageError extends AlpacaError {}

/** This one request certainly hasn't left. Only its caller knows if that is true of the whole command. */
export class UnsentRequestError extends OutageError {
  override readonly name = 'UnsentRequestError';
}

/** Alpaca itself has said no. A gateway's 404 has no code, and proves nothing. */
export interface Refusal {
  readonly status: number;
  readonly code: number;
  readonly message: string;
}

export interface Answer {
  readonly json: unknown;
  readonly refusal: Refusal | undefined;
  /** Alpaca's time in whole seconds; NaN if it states none. */
  readonly clockMs: number;
}

/** A request and its answer, without the keys. */
export interface Exchange {
  readonly method: Method;
  readonly url: string;
  readonly request: string;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export type Recorder = (exchange: Exchange) => void;

const TIMEOUT_MS = 10_000;
const UNREADY_AFTER_MS = 10_000;
const REFUSING_STATUSES = new Set([400, 403, 404, 422]);
const BUSY_STATUSES = new Set([408, 429]);
/** These happen before there is a connection. */
const UNSENT_CODES = new Set(['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT']);
const RECORDED_HEADERS = /^(date|content-type|x-ratelimit-.*)$/;

const refusalBody = z.object({ code: z.int().min(10_000_000), message: z.string() });

/** Sends requests to one address of Alpaca's, within its budget. It never repeats one, and follows no redirect. */
export class AlpacaHttp {
  readonly #url: string;
  readonly #keys: Readonly<Record<string, string>>;
  readonly #record: Recorder | undefined;
  readonly #budget = new Budget();
  #failing: { readonly sinceMs: number; readonly error: Error } | undefined;

  constructor(url: string, settings: AlpacaSettings, record?: Recorder) {
    this.#url = url;
    this.#keys = {
      'APCA-API-KEY-ID': settings.ALPACA_KEY_ID,
      'APCA-API-SECRET-KEY': settings.ALPACA_SECRET_KEY,
    };
    this.#record = record;
  }

  /** Returns a success or a refusal. @throws {AlpacaError} for everything else, whose outcome is unknown */
  async request(method: Method, path: string, body?: object): Promise<Answer> {
    const startedMs = performance.now();
    if (!this.#budget.take(method, startedMs))
      throw new UnsentRequestError("Alpaca's limit of requests for this minute was used up");
    try {
      const exchange = await this.#exchange(method, this.#url + path, body && JSON.stringify(body));
      this.#record?.(exchange);
      const answer = answerOf(exchange);
      this.#failing = undefined;
      return answer;
    } catch (error) {
      this.#failing = { sinceMs: this.#failing?.sinceMs ?? startedMs, error: error as Error };
      throw error;
    }
  }

  /** Rejects with the last failure if all requests have failed for a while. */
  check(nowMs = performance.now()): Promise<void> {
    const failing = this.#failing;
    const isDown = failing !== undefined && nowMs - failing.sinceMs >= UNREADY_AFTER_MS;
    return isDown ? Promise.reject(failing.error) : Promise.resolve();
  }

  async #exchange(method: Method, url: string, request: string | undefined): Promise<Exchange> {
    let response: Response | undefined;
    try {
      response = await fetch(url, {
        method,
        body: request ?? null,
        headers: { ...this.#keys, 'content-type': 'application/json' },
        redirect: 'manual',
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      const headers = Object.fromEntries(
        [...response.headers].filter(([name]) => RECORDED_HEADERS.test(name)),
      );
      // An error message may quote the request's headers.
      let body = await response.text();
      for (const key of Object.values(this.#keys)) body = body.replaceAll(key, '<KEY>');
      return { method, url, request: request ?? '', status: response.status, headers, body };
    } catch (error) {
      throw connectionError(error as Error);
    } finally {
      this.#budget.settle(response, performance.now());
    }
  }
}

/** The cause isn't passed on, because a parser's error contains what was received. */
function connectionError({ name, cause }: Error): AlpacaError {
  if (name === 'TimeoutError') return new OutageError(`Alpaca did not answer within ${TIMEOUT_MS / 1000} s`);
  const { code = name } = Object(cause) as { readonly code?: string };
  return UNSENT_CODES.has(code)
    ? new UnsentRequestError(`Alpaca could not be reached (${code})`)
    : new OutageError(`the connection to Alpaca broke before its answer (${code})`);
}

function answerOf({ status, headers, body }: Exchange): Answer {
  const json = status === 204 ? null : parseJson(body);
  const answer = { json, refusal: undefined, clockMs: Date.parse(headers['date'] ?? '') };
  if (status < 300 && json !== undefined) return answer;
  const refusal = refusalBody.safeParse(json).data;
  if (refusal !== undefined && REFUSING_STATUSES.has(status))
    return { ...answer, refusal: { status, ...refusal } };
  // A success without JSON is a page of a proxy.
  const isOutage = status >= 500 || status < 300 || BUSY_STATUSES.has(status);
  const text = failureText(status, json);
  throw isOutage ? new OutageError(text) : new AlpacaError(text);
}

function failureText(status: number, json: unknown): string {
  if (status === 401 || status === 403)
    return `Alpaca does not accept the keys (${status}); set ALPACA_KEY_ID and ALPACA_SECRET_KEY to those of a paper account`;
  if (status === 429)
    return 'Alpaca has got too many requests (429); no other program should use this account';
  return json === undefined
    ? `Alpaca's answer (${status}) is not JSON; Alpaca may be down, or a proxy has answered instead`
    : `Alpaca has answered with ${status} ${JSON.stringify(json).slice(0, 200)}`;
}

/** The content of a success. @throws {AlpacaError} for a refusal or other content */
export function contentOf<T>({ json, refusal }: Answer, schema: z.ZodType<T>): T {
  if (refusal !== undefined)
    throw new AlpacaError(`Alpaca has refused a request (${refusal.code}): ${refusal.message}`);
  const parsed = schema.safeParse(json);
  if (parsed.success) return parsed.data;
  const [first] = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
  throw new AlpacaError(`Alpaca's answer cannot be read: ${first}`);
}
