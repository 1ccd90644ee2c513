import type { Schemas } from './operations';

type Problem = Schemas['Problem'];

/** An answer to a request, or to one of several orders in a request. */
export interface Answer {
  readonly status: number;
  /** The value of the header `Retry-After`. */
  readonly retryAfter: string | null | undefined;
  /** True if this is the stored answer to an earlier request with the same order. */
  readonly replayed: boolean;
  /** The warnings in the header `Tekil-Notes`. */
  readonly notes?: readonly string[];
  /** The parsed JSON. */
  readonly body: unknown;
}

/** The connection was lost, or something between the client and Tekil has answered. */
export interface NoAnswer {
  readonly cause: unknown;
  readonly retryAfter?: Answer['retryAfter'];
}

const MAX_WAIT_MS = 3_600_000;

/** The wait that `Retry-After` asks for. A proxy may give a date instead of seconds. */
export function waitMsOf({ retryAfter }: Answer | NoAnswer): number {
  const seconds = Number(retryAfter ?? 0);
  const ms = Number.isNaN(seconds) ? Date.parse(retryAfter ?? '') - Date.now() : seconds * 1_000;
  return ms > 0 ? Math.min(ms, MAX_WAIT_MS) : 0;
}

/** Tekil has done what was asked and returns something with this name, or has refused it. */
export type Answered<Name extends string, T> =
  | ({ readonly [K in Name]: T } & { readonly refusal?: undefined })
  | ({ readonly [K in Name]?: undefined } & { readonly refusal: Problem });

/** Tekil has not said in time whether a request had an effect. */
export class OutcomeUnknownError extends Error {
  override readonly name = 'OutcomeUnknownError';
  /** The order that the request was about. To learn the outcome, send the same request again. */
  readonly clientOrderId: string | undefined;
  /** Set for an operator's change. Pass it with the same request, to learn the outcome. */
  readonly idempotencyKey?: string | undefined;

  constructor(clientOrderId: string | undefined, cause: unknown, idempotencyKey?: string) {
    const subject = clientOrderId === undefined ? 'the request' : `the request for order ${clientOrderId}`;
    super(`there was no final answer to ${subject} in time: ${textOf(cause)}`, { cause });
    this.clientOrderId = clientOrderId;
    this.idempotencyKey = idempotencyKey;
  }
}

/** Tekil has refused to answer a question. What a request would change is never refused with an error. */
export class RefusalError extends Error {
  override readonly name = 'RefusalError';
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.detail ?? problem.title);
    this.problem = problem;
  }
}

function textOf(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  // Node.js says "fetch failed" and gives the reason as the cause.
  return cause.cause === undefined ? cause.message : `${cause.message}: ${textOf(cause.cause)}`;
}

/** Nothing was done, but an earlier attempt may have had an effect. */
const NOTHING_DONE: ReadonlySet<string> = new Set(['RATE_LIMITED', 'OVERLOADED', 'REPLACE_PENDING']);
/** Tekil has not looked at the request, so the answer says nothing about earlier attempts. */
const NOT_ADMITTED: ReadonlySet<string> = new Set(['UNAUTHENTICATED', 'NOT_PERMITTED', 'OPERATOR_ONLY']);

/** The results of the attempts to send a request so far. */
export class Outcome<T> {
  /** The `Idempotency-Key` of the next attempt. */
  idempotencyKey: string | undefined;
  readonly #clientOrderId: string | undefined;
  readonly #hasOwnKey: boolean;
  #result: Answered<'data', T> | undefined;
  /** Why an attempt may have had an effect that isn't known. */
  #doubt: unknown;
  #replayed = false;

  /**
   * @param clientOrderId the order that the request is about; its decision is waited for
   * @param hasOwnKey true for a new transfer, charge or order group, and for a change with an idempotency key
   */
  constructor(clientOrderId?: string, hasOwnKey = false) {
    this.#hasOwnKey = hasOwnKey;
    this.#clientOrderId = clientOrderId;
  }

  get replayed(): boolean {
    return this.#replayed;
  }

  /** True if Tekil has refused each attempt so far, and did nothing. */
  get isRefused(): boolean {
    return this.#result?.refusal !== undefined && this.#doubt === undefined;
  }

  /**
   * Takes the answer to an attempt.
   * @returns how long to wait before the same request is sent again; undefined if that would change nothing
   */
  take(answer: Answer | NoAnswer): number | undefined {
    const waitMs = waitMsOf(answer);
    if ('cause' in answer) return this.#repeat(answer.cause, waitMs);
    const { status, body } = answer;
    if (isPending(answer)) return this.#repeat('Tekil is still working on it', waitMs);
    this.#replayed = answer.replayed;
    if (status >= 400) return this.#takeRefusal(status, body as Problem, waitMs);
    this.#end({ data: body as T });
    return undefined;
  }

  #takeRefusal(status: number, refusal: Problem, waitMs: number): number | undefined {
    if (NOTHING_DONE.has(refusal.code)) {
      this.#result = { refusal };
      return waitMs;
    }
    const reason = refusal.detail ?? refusal.title;
    const isUndecided = refusal.undecided === true && this.#clientOrderId !== undefined;
    if (status >= 500 || isUndecided) return this.#repeat(reason, waitMs);
    if (this.#doubt !== undefined && this.#leavesDoubt(refusal)) {
      this.#doubt = reason;
    } else {
      this.#end({ refusal });
    }
    return undefined;
  }

  /** Returns true if an earlier attempt may have traded or moved money in spite of this refusal. */
  #leavesDoubt({ code }: Problem): boolean {
    // During an upgrade, the retry may reach a process of an earlier release, which lacks the route.
    if (this.#hasOwnKey) return NOT_ADMITTED.has(code) || code === 'NOT_FOUND';
    return NOT_ADMITTED.has(code) && this.#clientOrderId !== undefined;
  }

  /** @throws {OutcomeUnknownError} if an attempt may have had an effect, and no later one has shown it */
  result(): Answered<'data', T> {
    if (this.#result === undefined || this.#doubt !== undefined) {
      throw new OutcomeUnknownError(this.#clientOrderId, this.#doubt, this.idempotencyKey);
    }
    return this.#result;
  }

  #repeat(doubt: unknown, waitMs: number): number {
    this.#doubt = doubt;
    return waitMs;
  }

  #end(result: Answered<'data', T>): void {
    this.#result = result;
    this.#doubt = undefined;
  }
}

function isPending({ status, body }: Answer): boolean {
  return status === 202 && (body as { readonly outcome?: string }).outcome === 'pending';
}

/** The answer with its data under another name. */
export function named<Name extends string, T>(name: Name, answer: Answered<'data', T>): Answered<Name, T> {
  const { data, refusal } = answer;
  return (refusal === undefined ? { [name]: data } : { refusal }) as Answered<Name, T>;
}

/** @throws {RefusalError} */
export function dataOf<T>({ data, refusal }: Answered<'data', T>): T {
  if (refusal !== undefined) throw new RefusalError(refusal);
  return data;
}
