import type { Request, Response } from 'express';
import { z } from 'zod';
import { KeyReusedError, Once, tieKey, type KeyScope } from '../db/once';
import { AlreadyIssuedError } from '../db/operators/issue-once';
import type { Pool } from '../db/pool';
import type { Permission } from '../domain/api-key-scopes';
import { keysInHeader, withoutUnsetFlags } from '../domain/retries';
import { holderOf, operatorOf } from './authentication';
import { addNotes } from './notes';
import { booksUnchecked } from './orders/checked-books';
import { invalidRequest, parseBody } from './parse-request';
import { ProblemError } from './responses';

/**
 * Why an operation is safe to retry, and what its `Idempotency-Key` does. A key counts for one path.
 * - `key`: it requires the header, and its handler makes the change through `once`.
 * - `id`: its body has an id that is used only once, in `idMember`. A key is tied to the first id that it comes with.
 * - `harmless`: it decides nothing, or nothing that a later request could take back. Its path or `idMember` names its subject.
 */
type Retry = 'key' | 'id' | 'harmless';

export const KEY_HEADER = 'Idempotency-Key';

/** An order's id is its key, because a second one would cost each order a transaction. */
export const ORDER_ID = 'clientOrderId';

/** The part of an operation's declaration that concerns its retries. */
export interface RetryRules<Deps, Input> {
  readonly route: string;
  readonly permission: Permission;
  /** Required unless the method is GET. */
  readonly retry?: Retry;
  /** The member of the body that identifies the request. With `retry: 'id'`, only a batch has none. */
  readonly idMember?: string;
  /** Returns true if the request only restricts trading. It then needs no key, and no header can stop it. */
  restricts?(deps: Deps, input: Input): boolean | Promise<boolean>;
}

interface Parsed {
  readonly request: Request;
  readonly response: Response;
  readonly query: unknown;
  readonly body: unknown;
}

/** The pool of cancels is used if there is one, so that a flood of orders doesn't hold up a `cancel-all`. */
interface Pools {
  readonly pool: Pool;
  readonly cancelPool?: Pool;
}

/**
 * Honours the `Idempotency-Key` of any request, and returns the `Once` for its handler.
 * @throws {ProblemError} if the key is missing or unclear, or belongs to another request
 */
export async function admitKey<Deps extends Pools, Input extends Parsed>(
  rules: RetryRules<Deps, Input>,
  deps: Deps,
  input: Input,
): Promise<Once> {
  const { retry, idMember } = rules;
  if (retry === 'key') return onceOf(rules, deps, input);
  if ((input.request.get(KEY_HEADER) ?? '') === '') return new Once();
  if (idMember === ORDER_ID) {
    requireOrdersKey(input);
  } else if (idMember !== undefined) {
    await requireTie({ ...rules, idMember }, deps, input);
  } else if (retry === 'id') {
    const detail = `leave out the ${KEY_HEADER} header: each order of a batch has its own ${ORDER_ID}`;
    throw new ProblemError('IDEMPOTENCY_KEY_MISMATCH', detail);
  }
  return new Once();
}

function idIn({ body }: Parsed, idMember: string): string {
  return String((body as Readonly<Record<string, string | number | undefined>>)[idMember] ?? '');
}

/** An id counts for one account, so the same id for another one is another request. */
function qualifiedIdIn(input: Parsed, idMember: string): string {
  const id = JSON.stringify(idIn(input, idMember));
  const accountId = idMember === 'accountId' ? '' : idIn(input, 'accountId');
  return accountId === '' ? id : `${id} of ${accountId}`;
}

function requireOrdersKey(input: Parsed): void {
  const id = idIn(input, ORDER_ID);
  // The id may itself have quotes and commas.
  if (input.request.get(KEY_HEADER) === id || keysOf(input.request).every((key) => key === id)) return;
  const detail = `the ${KEY_HEADER} header must equal ${ORDER_ID} or be left out`;
  throw new ProblemError('IDEMPOTENCY_KEY_MISMATCH', detail);
}

async function onceOf<Deps, Input extends Parsed>(
  rules: RetryRules<Deps, Input>,
  deps: Deps,
  input: Input,
): Promise<Once> {
  const { request, query, body } = input;
  const keys = keysOf(request);
  const isExempt = keys.length !== 1 && (await rules.restricts?.(deps, input)) === true;
  const key = isExempt ? keys.join(', ') : (onlyKeyOf(request) ?? '');
  if (key === '' && isExempt) return new Once();
  if (key === '') {
    const message =
      'is required in the headers of this request: send a new one with each change, such as a UUID, and the same one with its retries';
    throw invalidRequest([{ field: KEY_HEADER, message }]);
  }
  return new Once({
    ...scopeOf(rules.route, key, input),
    keyAsSent: request.get(KEY_HEADER),
    content: [request.query, parseBody(z.unknown(), request)],
    meaning: [query ?? {}, withoutUnsetFlags(body)],
  });
}

function keysOf(request: Request): string[] {
  return keysInHeader(request.headersDistinct[KEY_HEADER.toLowerCase()] ?? []);
}

/** One of two keys may be a gateway's, and new with each attempt. */
function onlyKeyOf(request: Request): string | undefined {
  const [key, ...others] = keysOf(request);
  if (others.length === 0) return key;
  throw invalidRequest([{ field: KEY_HEADER, message: 'has several different values; send only one' }]);
}

function scopeOf(route: string, key: string, { request, response }: Parsed): KeyScope {
  return {
    key,
    sender: holderOf(response).accountId,
    target: route.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
      encodeURIComponent(String(request.params[name])),
    ),
    by: operatorOf(response),
  };
}

async function requireTie(
  {
    route,
    permission,
    idMember,
  }: Pick<RetryRules<never, never>, 'route' | 'permission'> & { readonly idMember: string },
  { pool, cancelPool = pool }: Pools,
  input: Parsed,
): Promise<void> {
  const key = onlyKeyOf(input.request);
  if (key === undefined) return;
  const id = qualifiedIdIn(input, idMember);
  const isCancel = permission === 'cancel';
  const tie = await tieKey(isCancel ? cancelPool : pool, scopeOf(route, key, input), id);
  if (tie.kind === 'held') {
    // A cancel doesn't wait for a recovery.
    if (isCancel) return;
    const detail = `it may have lost the first use of this ${KEY_HEADER}, too; send the same request again`;
    throw tie.books === 'incomplete' ? new ProblemError('ORDERS_MISSING', detail) : booksUnchecked();
  }
  if (tie.id === id) return;
  throw keyReused(
    `was used at ${tie.at} with the ${idMember} ${String(tie.id)}, which may have been carried out. To learn its outcome, send that ${idMember} again; for a new request, use a new key`,
    { fields: [idMember] },
  );
}

/** Marks the answer if the request has turned out to be a retry. */
export function markReplay(response: Response, once: Once): void {
  if (once.replayed === undefined || response.headersSent) return;
  response.setHeader('Idempotency-Replayed', 'true');
  addNotes(response, once.notes);
}

/** Turns the errors of `Once` into problems. The titles of their codes speak of orders and executions. */
export function throwKeyProblem(error: unknown): never {
  if (error instanceof KeyReusedError) throw keyReused(error.message);
  if (error instanceof AlreadyIssuedError) {
    const facts = { title: 'The API key was created before', keyId: error.keyId };
    throw new ProblemError('ALREADY_DECIDED', error.message, { facts });
  }
  throw error;
}

function keyReused(message: string, more: object = {}): ProblemError {
  const facts = { title: `The ${KEY_HEADER} was already used for a different request`, ...more };
  return new ProblemError('IDEMPOTENCY_KEY_REUSED', `the ${KEY_HEADER} ${message}`, { facts });
}
