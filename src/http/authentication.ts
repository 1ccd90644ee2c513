import { hash } from 'node:crypto';
import { BlockList, isIPv4 } from 'node:net';
import type { Request, RequestHandler, Response } from 'express';
import type { Sender } from '../contracts/order-messages';
import type { Author } from '../db/audit-log';
import {
  findClients,
  findKeyHolders,
  KEY_CACHE_TTL_MS,
  type Client,
  type KeyHolder,
} from '../db/operators/api-keys';
import { operatorOfKey } from '../db/four-eyes';
import type { Queryable } from '../db/pool';
import { PERMISSIONS_OF, type Permission } from '../domain/api-key-scopes';
import { batched } from '../platform/limiter';
import { whenEnded } from '../platform/request-end';
import { ACCOUNT_HEADER, namedAccount, requireClient } from './backend-keys';
import { invalidRequest } from './parse-request';
import type { RequestLimits } from './request-limits';
import { contextOf, ProblemError } from './responses';

const KEY_CACHE_ENTRIES = 1_000;
/** Maximum number of keys or accounts that one statement of the authentication looks up. */
export const MAX_SHARED_LOOKUPS = 500;

const CANCELS = /\/cancel(-all)?$/;

/** RFC 9110: the name of the scheme is case-insensitive. */
const BEARER = /^bearer +(\S+)$/i;

const USE_FUNDS_KEY = 'use an API key that was created with "tekil api-key create --funds"';

interface Holder extends KeyHolder {
  /** Somebody who has signed on. Their right to move money is suspended while the provider doesn't confirm it. */
  readonly person?: { readonly name: string; readonly areFundsSuspended: boolean };
}

/**
 * Refuses requests without a valid API key, and those of clients that send too many. Routes get the key's holder and
 * account with the functions below.
 */
export function authenticate(queryable: Queryable, limits: RequestLimits): RequestHandler {
  const keys = new KeyDirectory(queryable, limits);
  return async (request, response, next) => {
    const key = BEARER.exec(request.headers.authorization ?? '')?.[1];
    const address = addressOf(request);
    const signedOn = response.locals['holder'] as Holder | undefined;
    const holder = key === undefined ? signedOn : await keys.find(key, address);
    if (holder === undefined) {
      const detail = 'send the header "Authorization: Bearer <API key>" with a key that is valid';
      throw new ProblemError('UNAUTHENTICATED', detail, { headers: { 'WWW-Authenticate': 'Bearer' } });
    }
    setHolder(response, holder);
    if (!isAllowedFrom(holder, address)) {
      throw new ProblemError('NOT_PERMITTED', `this API key may not be used from ${address}`);
    }
    const named = namedAccount(request, holder);
    if (named !== undefined) setHolder(response, await keys.findClient(holder, named));
    const end = await limits.begin(holderOf(response), isCancel(request) ? 'cancel' : 'other');
    response.locals['end'] = end;
    whenEnded(response, end);
    next();
  };
}

/** True for a request that cancels an order or a group, or all of them. */
export function isCancel({ method, path }: Request): boolean {
  return method === 'POST' && CANCELS.test(path);
}

/** Before `authenticate`, this lets a request pass without a key. */
export function setHolder(response: Response, holder: Holder): void {
  response.locals['holder'] = holder;
}

export function holderOf(response: Response): Holder {
  const holder = response.locals['holder'] as Holder | undefined;
  if (holder === undefined) throw new Error('this route is registered before authentication');
  return holder;
}

/** Stops counting the request as one in progress, because its response stays open. */
export function releaseRequest(response: Response): void {
  (response.locals['end'] as () => void)();
}

/** The name under which an operator's decisions are recorded. */
export function operatorOf(response: Response): string {
  return operatorOfKey(holderOf(response).keyId);
}

export function authorOf(response: Response, reason: string): Author {
  return { by: operatorOf(response), reason };
}

/** Recorded in the order's timeline. */
export function senderOf(response: Response): Sender {
  return { keyId: holderOf(response).keyId, requestId: contextOf(response).requestId };
}

export function isBackend(response: Response): boolean {
  return holderOf(response).backend !== undefined;
}

/** The account that the request may read and change. @throws {ProblemError} if a backend's key has named none */
export function accountOf(response: Response): string {
  const { accountId, scope } = holderOf(response);
  // A backend's key gets that scope with its client's id.
  if (!isBackend(response) || scope === 'trade') return accountId;
  throw invalidRequest([
    {
      field: ACCOUNT_HEADER,
      message:
        "is required with a backend's key: send the client's account in this header, as forAccount() of tekil/client does",
    },
  ]);
}

/** @throws {ProblemError} if the key doesn't have the permission */
export function requirePermission(response: Response, permission: Permission): void {
  const { scope, mayMoveMoney, person } = holderOf(response);
  if (permission === 'funds' ? mayMoveMoney : PERMISSIONS_OF[scope].includes(permission)) return;
  if (person !== undefined)
    throw new ProblemError('NOT_PERMITTED', explainToPerson(permission, person.areFundsSuspended));
  if (permission === 'funds') throw new ProblemError('NOT_PERMITTED', USE_FUNDS_KEY);
  if (permission === 'observe') {
    const detail = 'use an API key that was created with "tekil api-key create --operator"';
    throw new ProblemError('OPERATOR_ONLY', detail);
  }
  const needed = permission === 'operate' ? 'operator' : permission;
  const detail = `this needs an API key with the scope ${needed}; yours has ${scope}`;
  throw new ProblemError('NOT_PERMITTED', detail);
}

function explainToPerson(lacking: Permission, areFundsSuspended: boolean): string {
  if (lacking !== 'funds') return 'you are in no group of OIDC_OPERATOR_GROUPS';
  return areFundsSuspended
    ? "the sign-on provider can't confirm your right to move money; try again when it answers"
    : 'you are in no group of OIDC_FUNDS_GROUPS';
}

/** For a request that needs `--funds` only because of some of its members. @throws {ProblemError} */
export function requireFundsFor(response: Response, members: readonly string[]): void {
  const { mayMoveMoney, person } = holderOf(response);
  if (mayMoveMoney || members.length === 0) return;
  const remedy = person === undefined ? USE_FUNDS_KEY : explainToPerson('funds', person.areFundsSuspended);
  throw new ProblemError(
    'NOT_PERMITTED',
    `this ${members.join(', ')} needs the right to move money; ${remedy}`,
  );
}

/** The address of the client. Behind a trusted proxy, Express reads it from `X-Forwarded-For`. */
function addressOf({ ip = '' }: Request): string {
  return ip.replace(/^::ffff:/i, '');
}

function isAllowedFrom({ addresses }: KeyHolder, address: string): boolean {
  if (addresses === null) return true;
  const allowed = new BlockList();
  for (const network of addresses) {
    const [net = '', bits] = network.split('/');
    allowed.addSubnet(net, Number(bits), familyOf(net));
  }
  return allowed.check(address, familyOf(address));
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv4(address) ? 'ipv4' : 'ipv6';
}

interface CacheEntry {
  readonly holder: KeyHolder | undefined;
  /** Monotonic clock. */
  readonly validUntilMs: number;
}

/**
 * Finds the holders of keys. Those that wait share a statement: one by one, a burst of many accounts would outrun the pool, and a lookup
 * that never runs leaves its client in doubt.
 */
class KeyDirectory {
  readonly #queryable: Queryable;
  readonly #limits: RequestLimits;
  readonly #known = new KeyCache();
  /** A cache of its own, so that unknown keys can't push out valid ones. */
  readonly #unknown = new KeyCache();
  readonly #clients = new KeyCache();
  readonly #queries = new Map<string, Promise<KeyHolder | undefined>>();
  readonly #findHolder: (key: string) => Promise<KeyHolder | undefined>;
  readonly #findClient: (accountId: string) => Promise<Client | undefined>;

  constructor(queryable: Queryable, limits: RequestLimits) {
    this.#queryable = queryable;
    this.#limits = limits;
    this.#findHolder = batched(
      (keys: readonly string[]) => findKeyHolders(queryable, keys),
      MAX_SHARED_LOOKUPS,
    );
    this.#findClient = batched((ids: readonly string[]) => findClients(queryable, ids), MAX_SHARED_LOOKUPS);
  }

  /** @throws {ProblemError} if the key is unknown and its sender has tried too many of them */
  async find(key: string, address: string): Promise<KeyHolder | undefined> {
    const digest = hash('sha256', key, 'base64');
    const known = this.#known.get(digest);
    const cached = known ?? this.#unknown.get(digest);
    if (cached !== undefined && cached.validUntilMs > performance.now()) {
      if (cached.holder === undefined) await this.#limits.countUnknownKey(address);
      return cached.holder;
    }
    // A key that was valid a moment ago is looked up even if others at the same address send unknown ones.
    if (known === undefined && (await this.#limits.isSuspicious(address)))
      await this.#limits.countUnknownKey(address);
    const holder = await this.#query(key, digest);
    if (holder === undefined) await this.#limits.countUnknownKey(address);
    return holder;
  }

  /** A refusal isn't cached, so an account can be used as soon as it is opened. @throws {ProblemError} */
  async findClient(key: KeyHolder, accountId: string): Promise<KeyHolder> {
    const name = `${key.keyId} ${accountId}`;
    const cached = this.#clients.get(name);
    if (cached?.holder !== undefined && cached.validUntilMs > performance.now()) return cached.holder;
    const validUntilMs = performance.now() + KEY_CACHE_TTL_MS;
    const holder = await requireClient(this.#queryable, key, accountId, this.#findClient).catch(
      async (error: unknown) => {
        // These share one limit, which slows down a flood of them and none of the key's other requests.
        const end = await this.#limits.begin({ ...key, accountId: `${key.accountId} refused` }, 'other');
        end();
        throw error;
      },
    );
    this.#clients.delete(name);
    this.#clients.set(name, { holder, validUntilMs });
    return holder;
  }

  #query(key: string, digest: string): Promise<KeyHolder | undefined> {
    const running = this.#queries.get(digest);
    if (running !== undefined) return running;
    // Read the clock before the query: the key may be revoked while the query runs.
    const validUntilMs = performance.now() + KEY_CACHE_TTL_MS;
    const query = this.#findHolder(key)
      .then((holder) => {
        this.#known.delete(digest);
        (holder === undefined ? this.#unknown : this.#known).set(digest, { holder, validUntilMs });
        return holder;
      })
      .finally(() => this.#queries.delete(digest));
    this.#queries.set(digest, query);
    return query;
  }
}

/** A bounded cache by the digests of keys. The oldest entries are removed first. */
class KeyCache {
  readonly #entries = new Map<string, CacheEntry>();

  get(digest: string): CacheEntry | undefined {
    return this.#entries.get(digest);
  }

  set(digest: string, entry: CacheEntry): void {
    const oldest = this.#entries.keys().next();
    if (this.#entries.size >= KEY_CACHE_ENTRIES && oldest.done !== true) this.#entries.delete(oldest.value);
    this.#entries.set(digest, entry);
  }

  delete(digest: string): void {
    this.#entries.delete(digest);
  }
}
