import { setTimeout as sleep } from 'node:timers/promises';
import { RateLimiterMemory, RateLimiterRes } from 'rate-limiter-flexible';
import type { KeyHolder } from '../db/operators/api-keys';
import { ProblemError } from './responses';

export interface RequestLimitRules {
  /** Requests with one API key. */
  readonly keyRequestsPerSecond: number;
  /** Requests of one account, with all its keys. An account can have a limit of its own. */
  readonly accountRequestsPerSecond: number;
  /** Requests of one account that are being answered at the same time. */
  readonly accountConcurrentRequests: number;
  /** Requests with unknown keys from one address. */
  readonly unknownKeysPerSecond: number;
}

/** The subject of a limit, and its number of requests per second. */
type Limit = readonly [what: 'key' | 'account' | 'address', name: string, perSecond: number];

/**
 * A client that repeats refused requests at once must not keep the process busy. So each refusal within a second takes longer
 * than the one before, up to a maximum.
 */
const REFUSAL_DELAY_STEP_MS = 200;
const MAX_REFUSAL_DELAY_MS = 4_000;

/** Requests that are counted apart from all others, so that a flood of orders can't keep a trader from cancelling them. */
export type Share = 'cancel' | 'other';

/** Who is counted. */
type Requester = Pick<KeyHolder, 'keyId' | 'accountId' | 'requestsPerSecond'>;

/** Limits how much of the API's capacity each client can use. */
export class RequestLimits {
  readonly #rules: RequestLimitRules;
  /** By requests per second. */
  readonly #limiters = new Map<number, RateLimiterMemory>();
  /** Requests that are being answered, by account and share. */
  readonly #running = new Map<string, number>();

  constructor(rules: RequestLimitRules) {
    this.#rules = rules;
  }

  /**
   * Counts a request. Each share of an account has the whole limits for itself. Call the returned function when the request has
   * been answered; further calls do nothing.
   * @throws {ProblemError} RATE_LIMITED
   */
  async begin(holder: Requester, share: Share): Promise<() => void> {
    const { accountConcurrentRequests } = this.#rules;
    const shareOfAccount = `${share} ${holder.accountId}`;
    const running = this.#running.get(shareOfAccount) ?? 0;
    if (running >= accountConcurrentRequests) {
      await pause(MAX_REFUSAL_DELAY_MS);
      throw tooManyAtOnce('requests in progress', running);
    }
    for (const limit of this.#limitsOf(holder, share)) await this.#count(...limit);
    this.#running.set(shareOfAccount, (this.#running.get(shareOfAccount) ?? 0) + 1);
    let hasEnded = false;
    return () => {
      if (hasEnded) return;
      hasEnded = true;
      const left = (this.#running.get(shareOfAccount) ?? 1) - 1;
      if (left > 0) this.#running.set(shareOfAccount, left);
      else this.#running.delete(shareOfAccount);
    };
  }

  /**
   * Like `begin`, for a sender that pauses by itself. A request that is refused isn't counted.
   * @throws {ProblemError} RATE_LIMITED, without a delay
   */
  async beginAtOnce(holder: Requester, share: Share): Promise<() => void> {
    await this.#requireRoom(this.#limitsOf(holder, share));
    const running = this.#running.get(`${share} ${holder.accountId}`) ?? 0;
    if (running >= this.#rules.accountConcurrentRequests)
      throw tooManyAtOnce('requests in progress', running);
    return this.begin(holder, share);
  }

  /**
   * Counts one more order of a request that has begun. An order that is refused isn't counted.
   * @throws {ProblemError} RATE_LIMITED, without a delay
   */
  async countOrder(holder: KeyHolder): Promise<void> {
    const limits = this.#limitsOf(holder, 'other');
    await this.#requireRoom(limits);
    for (const limit of limits) await this.#count(...limit);
  }

  /** Counts a request with an unknown key. @throws {ProblemError} RATE_LIMITED */
  async countUnknownKey(address: string): Promise<void> {
    await this.#count('address', address, this.#rules.unknownKeysPerSecond);
  }

  /** True if the address has sent too many unknown keys. */
  async isSuspicious(address: string): Promise<boolean> {
    const { unknownKeysPerSecond } = this.#rules;
    const counted = await this.#limiterOf(unknownKeysPerSecond).get(`address ${address}`);
    return counted !== null && counted.consumedPoints >= unknownKeysPerSecond;
  }

  async #requireRoom(limits: readonly Limit[]): Promise<void> {
    for (const [what, name, perSecond] of limits) {
      const counted = await this.#limiterOf(perSecond).get(`${what} ${name}`);
      if (counted !== null && counted.consumedPoints >= perSecond) throw tooMany(what, perSecond);
    }
  }

  #limitsOf({ keyId, accountId, requestsPerSecond }: Requester, share: Share): readonly Limit[] {
    const { keyRequestsPerSecond, accountRequestsPerSecond } = this.#rules;
    return [
      // A backend's key is counted for each of its clients apart.
      ['key', `${share} ${keyId} ${accountId}`, requestsPerSecond ?? keyRequestsPerSecond],
      ['account', `${share} ${accountId}`, requestsPerSecond ?? accountRequestsPerSecond],
    ];
  }

  #limiterOf(perSecond: number): RateLimiterMemory {
    const limiter =
      this.#limiters.get(perSecond) ?? new RateLimiterMemory({ points: perSecond, duration: 1 });
    this.#limiters.set(perSecond, limiter);
    return limiter;
  }

  async #count(...[what, name, perSecond]: Limit): Promise<void> {
    try {
      await this.#limiterOf(perSecond).consume(`${what} ${name}`);
    } catch (result) {
      if (!(result instanceof RateLimiterRes)) throw result;
      await pause((result.consumedPoints - perSecond) * REFUSAL_DELAY_STEP_MS);
      throw tooMany(what, perSecond);
    }
  }
}

function pause(delayMs: number): Promise<void> {
  return sleep(Math.min(delayMs, MAX_REFUSAL_DELAY_MS));
}

/** An account, or the whole server, uses all of its places for something. */
export function tooManyAtOnce(
  what: string,
  places: number,
  whose: 'account' | 'server' = 'account',
): ProblemError {
  const detail = `the ${whose} has ${places} ${what}, and more are not allowed`;
  const policy = `"${whose}";q=${places};qu="concurrent-requests"`;
  const headers = { 'RateLimit-Policy': policy, RateLimit: `"${whose}";r=0` };
  return new ProblemError('RATE_LIMITED', detail, { headers });
}

function tooMany(what: string, perSecond: number): ProblemError {
  const detail = `the ${what} has sent more than ${perSecond} requests within a second`;
  const headers = { 'RateLimit-Policy': `"${what}";q=${perSecond};w=1`, RateLimit: `"${what}";r=0;t=1` };
  return new ProblemError('RATE_LIMITED', detail, { headers });
}
