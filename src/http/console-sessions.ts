import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto';
import type { Request, RequestHandler, Response } from 'express';
import { deleteSession, findSession, storeSession } from '../db/operators/console-sessions';
import type { Pool } from '../db/pool';
import { ProblemError } from './responses';

/** The browser sends it with every request. Another site can't, so it can't use the cookie to change anything. */
const CONSOLE_HEADER = 'x-tekil-console';
const COOKIE = 'tekil-session';
export const SESSION_MS = 12 * 3_600_000;

/**
 * The sessions of browsers. The database has them, so that they outlive the process, but it can't use them: each API key is
 * encrypted with the id of its session, which only the browser knows.
 */
export class ConsoleSessions {
  readonly #pool: Pool;

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  /** Gives a request the API key with which its browser signed in. */
  readonly restore: RequestHandler = async (request, response, next) => {
    const id = request.headers.authorization === undefined ? idOf(request) : undefined;
    const session = id === undefined ? undefined : await findSession(this.#pool, hashOf(id));
    if (id !== undefined && session !== undefined) {
      acceptSession(request, response, id, session.endsAt);
      request.headers.authorization = unseal(id, session.sealedKey);
    }
    next();
  };

  /** Begins a session with the key of the request, and ends the one that the browser had. */
  async begin(request: Request, response: Response): Promise<void> {
    await this.#delete(request);
    const id = randomBytes(KEY_BYTES);
    const sealedKey = seal(id, request.headers.authorization ?? '');
    const endsAt = await storeSession(this.#pool, hashOf(id), sealedKey, SESSION_MS);
    response.locals['sessionEndsAt'] = endsAt.toISOString();
    setCookie(request, response, id.toString('base64url'), SESSION_MS);
  }

  async end(request: Request, response: Response): Promise<void> {
    await this.#delete(request);
    forgetKey(request, response);
  }

  async #delete(request: Request): Promise<void> {
    const id = idOf(request);
    if (id !== undefined) await deleteSession(this.#pool, hashOf(id));
  }
}

/** @throws {ProblemError} if the request doesn't come from the console's own page */
export function acceptSession({ headers }: Request, response: Response, id: Buffer, endsAt: Date): void {
  if (headers[CONSOLE_HEADER] === undefined)
    throw new ProblemError('NOT_PERMITTED', `a request with a session needs the header ${CONSOLE_HEADER}`);
  response.locals['sessionEndsAt'] = endsAt.toISOString();
  response.locals['sessionHash'] = hashOf(id);
}

/** Deletes the cookie of a session that began with a key. */
export function forgetKey(request: Request, response: Response): void {
  setCookie(request, response, '', 0);
}

/** When the session of a request ends; undefined if it has none. */
export function sessionEndOf(response: Response): string | undefined {
  return response.locals['sessionEndsAt'] as string | undefined;
}

/** The hash of the id of a request's session; undefined if it has none. */
export function sessionHashOf(response: Response): Buffer | undefined {
  return response.locals['sessionHash'] as Buffer | undefined;
}

export function cookieOf({ headers }: Request, name: string): string | undefined {
  return new RegExp(`(?:^|; )${name}=([\\w.-]+)(?:;|$)`).exec(headers.cookie ?? '')?.[1];
}

export function idOf(request: Request, cookie = COOKIE): Buffer | undefined {
  const id = Buffer.from(cookieOf(request, cookie) ?? '', 'base64url');
  return id.length === KEY_BYTES ? id : undefined;
}

function setCookie({ secure }: Request, response: Response, value: string, maxAge: number): void {
  response.cookie(COOKIE, value, { httpOnly: true, sameSite: 'strict', secure, maxAge, path: '/' });
}

export function hashOf(id: Buffer): Buffer {
  return hash('sha256', id, 'buffer');
}

const ALGORITHM = 'aes-256-gcm';
export const KEY_BYTES = 32;
export const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** Only for an id that encrypts a single text. */
const NONCE = Buffer.alloc(NONCE_BYTES);

export function seal(id: Buffer, text: string, nonce: Buffer = NONCE): Buffer {
  const cipher = createCipheriv(ALGORITHM, id, nonce);
  return Buffer.concat([cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()]);
}

export function unseal(id: Buffer, sealed: Buffer, nonce: Buffer = NONCE): string {
  const decipher = createDecipheriv(ALGORITHM, id, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
  return decipher.update(sealed.subarray(0, -TAG_BYTES), undefined, 'utf8') + decipher.final('utf8');
}
