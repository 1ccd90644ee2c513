import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import type { NamedUser } from '../../domain/database-roles';
import { DatabaseClient } from '../../platform/database-client';
import { addressOf } from '../../platform/pin';
import { identifyDatabase, withDatabase } from '../../platform/stored-pin';
import { allRows } from '../pool';

/** The URLs in which an operator has chosen the database's users. */
export interface DatabaseUrls {
  readonly DATABASE_OWNER_URL?: string | undefined;
  readonly DATABASE_URL: string;
  readonly VENUE_DATABASE_URL?: string | undefined;
}

export interface Login extends NamedUser {
  readonly password: string | undefined;
  /** True if the server has refused the password, as it also does for a user that doesn't exist. */
  readonly isRefused: boolean;
}

interface Session {
  readonly user: string;
  /** Identifies the database under any address. */
  readonly database: string | undefined;
}

const INVALID_PASSWORD = '28P01';
/** The SQLSTATEs of a user that is unknown to the server or its pooler, or that may not connect yet. */
const NOT_ADMITTED: readonly unknown[] = [INVALID_PASSWORD, '28000', '42501', '08P01'];
const SCRAM_ITERATIONS = 4_096;

/**
 * Finds the users of the URLs that lead to the owner's database.
 * @throws {Error} if DATABASE_URL leads to another one
 */
export async function findLogins(urls: DatabaseUrls): Promise<Login[]> {
  const { DATABASE_URL: serviceUrl, DATABASE_OWNER_URL: ownerUrl = serviceUrl } = urls;
  const { VENUE_DATABASE_URL: adapterUrl = serviceUrl } = urls;
  const owner = await readSession(ownerUrl);
  const { user: ownerLogin = '', database: ownerDatabase } = partsOf(ownerUrl);
  // Some poolers add a host or a project to each name, as in tekil@host.
  const suffix = ownerLogin.startsWith(owner.user) ? ownerLogin.slice(owner.user.length) : '';
  const identify = async (url: string, seemsHere: boolean) => {
    const { user = '', password } = partsOf(url);
    const login = { password: typeof password === 'string' ? password : undefined, isRefused: false };
    try {
      const session = await readSession(url);
      return session.database === owner.database ? { ...login, name: session.user } : undefined;
    } catch (error) {
      const { code } = error as { readonly code?: unknown };
      if (!seemsHere) return undefined;
      if (!NOT_ADMITTED.includes(code)) throw error;
      const name = user.endsWith(suffix) ? user.slice(0, user.length - suffix.length) : user;
      return { ...login, name, isRefused: code === INVALID_PASSWORD };
    }
  };
  const logins: Login[] = [];
  if (serviceUrl !== ownerUrl) {
    const service = await identify(serviceUrl, partsOf(serviceUrl).database === ownerDatabase);
    if (service === undefined)
      throw new Error(
        `DATABASE_URL (${addressOf(serviceUrl)}) and DATABASE_OWNER_URL (${addressOf(ownerUrl)}) must name the same database`,
      );
    logins.push({ ...service, kind: 'service', setting: 'DATABASE_URL' });
  }
  if (adapterUrl === serviceUrl || adapterUrl === ownerUrl) return logins;
  const adapter = await identify(
    adapterUrl,
    [serviceUrl, ownerUrl].map(addressOf).includes(addressOf(adapterUrl)),
  );
  return adapter === undefined
    ? logins
    : [...logins, { ...adapter, kind: 'adapter', setting: 'VENUE_DATABASE_URL' }];
}

function partsOf(connectionString: string): DatabaseClient {
  return new DatabaseClient({ connectionString });
}

function readSession(url: string): Promise<Session> {
  return withDatabase(url, async (pool) => {
    const [session] = await allRows<{ user: string }>(pool, { text: 'select current_user as "user"' });
    return { user: session?.user ?? '', database: await identifyDatabase(pool) };
  });
}

/** Hashes a password as PostgreSQL stores it (RFC 5803), so that its log never gets the password itself. */
export function scramVerifier(password: string): string {
  const salt = randomBytes(16);
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, SCRAM_ITERATIONS, 32, 'sha256');
  const key = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const storedKey = createHash('sha256').update(key('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${SCRAM_ITERATIONS}:${salt.toString('base64')}$${storedKey}:${key('Server Key').toString('base64')}`;
}
