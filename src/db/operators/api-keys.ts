import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { assert } from '../../domain/assert';
import type { ApiKeyScope, BackendRight } from '../../domain/api-key-scopes';
import { ACCOUNT_ID } from '../../domain/order';
import type { Person } from '../../domain/sign-on';
import { lockSubject, recordAction, type Author } from '../audit-log';
import { FieldRefusedError, noteSimilarAccounts, noteUnknownNames, type Noted } from '../known-names';
import { joinWithKey } from '../plans/default-plan';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import type { Consent } from '../valuation/guard';

/** A process accepts a revoked key for at most this long, and refuses a new one that it was asked about too early. */
export const KEY_CACHE_TTL_MS = 2_000;
const KEY_ID_BYTES = 8;
const SECRET_BYTES = 32;
const KEY_ID = /^[0-9a-f]{16}$/;
/** A backend's key begins with `tb_`, by which the client recognises it. */
const KEY_TEXT = /^t[kb]_([0-9a-f]{16})_[A-Za-z0-9_-]{43}$/;

/** A new key. Its text cannot be read again later. */
interface NewApiKey {
  /** `tk_<key id>_<secret>`; the database stores only its hash. */
  readonly key: string;
  readonly keyId: string;
}

export interface ApiKeyOptions {
  readonly expiresAt?: Date | null;
  /** Addresses or networks that the key may be used from, e.g. `10.1.0.0/16`. Null allows all. */
  readonly addresses?: readonly string[] | null;
  /** Only the command line may set this. Otherwise an operator's key could make one that moves money. */
  readonly mayMoveMoney?: boolean;
  /** Only the command line may set this, too. The scope must be `read`. */
  readonly backend?: readonly BackendRight[] | undefined;
  /** The id of the key that was rotated. */
  readonly replaces?: string;
}

/** Account and permissions of a key. */
export interface KeyHolder {
  readonly keyId: string;
  readonly accountId: string;
  readonly scope: ApiKeyScope;
  readonly mayMoveMoney: boolean;
  /** The rights of a backend's key, which count instead of its scope. */
  readonly backend?: readonly BackendRight[];
  /** In CIDR notation. */
  readonly addresses: readonly string[] | null;
  readonly expiresAt: Date | null;
  /** The limit of the account, if it has one of its own. */
  readonly requestsPerSecond: number | null;
}

export interface ApiKeyRow extends Omit<KeyHolder, 'requestsPerSecond'> {
  readonly createdAt: Date;
  readonly revokedAt: Date | null;
  readonly person?: Person;
}

type Stored<Key> = Omit<Key, 'backend' | 'person'> & { readonly backend: BackendRight[] | null };
type StoredKey = Stored<ApiKeyRow> & { readonly person: Person | null };

const COLUMNS = `
  key_id as "keyId", account_id as "accountId", scope as "scope", addresses::text[] as "addresses", person as "person", backend as "backend",
  may_move_money as "mayMoveMoney", created_at as "createdAt", expires_at as "expiresAt", revoked_at as "revokedAt"`;

/** Creates a key for an operator who has asked for it, and puts the account on its plan. @throws {FieldRefusedError} */
export function issueApiKey(
  database: Database,
  {
    accountId,
    scope,
    plan,
    allowCloseOut,
    ...options
  }: Pick<KeyHolder, 'accountId' | 'scope'> &
    ApiKeyOptions &
    Consent & { readonly plan?: string | undefined },
  author: Author,
): Promise<Noted<NewApiKey>> {
  return atomically(database, async (connection) => {
    if (!isStaff(scope)) {
      await refusePerson(connection, accountId);
      await refuseClosed(connection, accountId);
    }
    if (options.backend !== undefined && (await findClient(connection, accountId)) !== undefined)
      throw new FieldRefusedError('accountId', "is a client's; give the backend a name of its own");
    const notes = await noteSimilarAccounts(connection, accountId);
    const { key, keyId } = await createApiKey(connection, accountId, scope, options);
    const after = { keyId, accountId, scope, addresses: null, expiresAt: null, ...options };
    const rights = options.backend === undefined ? scope : `backend ${options.backend.join()}`;
    const subject = `${keyId} of ${accountId}, ${rights}${options.mayMoveMoney === true ? ' and funds' : ''}`;
    await recordAction(connection, { ...author, action: 'create API key', subject, after, input: after });
    if (plan !== undefined || scope === 'trade')
      notes.push(...(await joinWithKey(connection, accountId, plan, { ...author, allowCloseOut })));
    return { key, keyId, notes };
  });
}

function isStaff(scope: ApiKeyScope): boolean {
  return scope === 'operator' || scope === 'observer';
}

/** The account can't be closed until the transaction ends. @throws {FieldRefusedError} */
async function refuseClosed(connection: PoolClient, accountId: string): Promise<void> {
  await lockSubject(connection, accountId);
  const text = 'select from trading_rules where account_id = $1::text and closed_at is not null';
  if ((await firstRow(connection, { text, values: [accountId] })) !== undefined)
    throw new FieldRefusedError('accountId', 'is closed, and gets no new key; reopen it first');
}

/** A client would share its request limit with that person's kill switch. @throws {FieldRefusedError} */
async function refusePerson(queryable: Queryable, accountId: string): Promise<void> {
  const text = 'select from api_keys where account_id = $1::text and person is not null limit 1';
  if ((await firstRow(queryable, { text, values: [accountId] })) !== undefined)
    throw new FieldRefusedError('accountId', 'belongs to a person who signs on; choose another name');
}

/** Stores a new key, without an audit entry. */
export async function createApiKey(
  queryable: Queryable,
  accountId: string,
  scope: ApiKeyScope = 'trade',
  { expiresAt = null, addresses = null, replaces, mayMoveMoney = false, backend }: ApiKeyOptions = {},
): Promise<NewApiKey> {
  assert(ACCOUNT_ID.test(accountId), `bad account id ${JSON.stringify(accountId)}`);
  const keyId = randomBytes(KEY_ID_BYTES).toString('hex');
  const prefix = backend === undefined ? 'tk' : 'tb';
  const key = `${prefix}_${keyId}_${randomBytes(SECRET_BYTES).toString('base64url')}`;
  await queryable.query({
    text: `
      insert into api_keys (key_id, account_id, key_hash, scope, expires_at, addresses, replaces, may_move_money, backend)
      values ($1::text, $2::text, $3::bytea, $4::text, $5::timestamptz, $6::cidr[], $7::text, $8::boolean, $9::text[])`,
    values: [keyId, accountId, hashOf(key), scope, expiresAt, addresses, replaces, mayMoveMoney, backend],
  });
  return { key, keyId };
}

/** Returns the holder of a valid key, or undefined if the key is unknown, malformed, expired or revoked. */
export async function findKeyHolder(queryable: Queryable, key: string): Promise<KeyHolder | undefined> {
  return (await findKeyHolders(queryable, [key]))[0];
}

/** The same for several keys, in their sequence. */
export async function findKeyHolders(
  queryable: Queryable,
  keys: readonly string[],
): Promise<(KeyHolder | undefined)[]> {
  const keyIds = keys.map((key) => KEY_TEXT.exec(key)?.[1]);
  if (keyIds.every((keyId) => keyId === undefined)) return [];
  const rows = await allRows<Stored<KeyHolder> & { keyHash: Buffer }>(queryable, {
    name: 'find-api-key',
    text: `
      select key_id as "keyId", account_id as "accountId", scope as "scope", addresses::text[] as "addresses",
             expires_at as "expiresAt", key_hash as "keyHash", may_move_money as "mayMoveMoney", backend as "backend",
             (select requests_per_second from account_limits l where l.account_id = k.account_id) as "requestsPerSecond"
      from unnest($1::text[]) wanted (id), lateral (
        select key_id, account_id, scope, addresses, expires_at, revoked_at, key_hash, may_move_money, backend
        from api_keys where key_id = wanted.id offset 0) k
      where revoked_at is null and coalesce(expires_at > now(), true)`,
    values: [keyIds],
  });
  const byId = new Map<string | undefined, (typeof rows)[number]>(rows.map((row) => [row.keyId, row]));
  return keys.map((key, index) => {
    const row = byId.get(keyIds[index]);
    if (row === undefined) return undefined;
    const { keyHash, backend, ...holder } = row;
    if (!timingSafeEqual(keyHash, hashOf(key))) return undefined;
    return backend === null ? holder : { ...holder, backend };
  });
}

export type Client = Pick<KeyHolder, 'accountId' | 'requestsPerSecond'>;

/** Finds an account that was opened, even if it is closed now. */
export async function findClient(queryable: Queryable, accountId: string): Promise<Client | undefined> {
  return (await findClients(queryable, [accountId]))[0];
}

/** The same for several accounts, in their sequence. */
export async function findClients(
  queryable: Queryable,
  accountIds: readonly string[],
): Promise<(Client | undefined)[]> {
  // Without `offset 0`, a plan that was made for few accounts can read a whole index of the opened ones.
  const rows = await allRows<Client>(queryable, {
    name: 'find-client',
    text: `
      select wanted.id as "accountId",
             (select requests_per_second from account_limits where account_id = wanted.id) as "requestsPerSecond"
      from unnest($1::text[]) wanted (id), lateral (
        select opened_at from trading_rules where account_id = wanted.id and symbol = '' offset 0) r
      where opened_at is not null`,
    values: [accountIds],
  });
  const byId = new Map(rows.map((row) => [row.accountId, row]));
  return accountIds.map((accountId) => byId.get(accountId));
}

/** Returns false if the key does not exist. Revoking a key again changes nothing. */
export function revokeApiKey(database: Database, keyId: string, author: Author): Promise<boolean> {
  return atomically(database, async (connection) => {
    const key = await lockKey(connection, keyId);
    if (key === undefined) return false;
    if (key.revokedAt !== null) return true;
    const after = await firstRow(connection, {
      text: 'update api_keys set revoked_at = now() where key_id = $1::text returning revoked_at as "revokedAt"',
      values: [keyId],
    });
    const values = { before: { revokedAt: null }, after, input: { keyId } };
    await recordAction(connection, { ...author, action: 'revoke API key', subject: keyId, ...values });
    return true;
  });
}

/**
 * Creates a key with the permissions and the lifetime of an existing one, which stays valid for a while. Returns undefined if
 * there is no such valid key.
 */
export function rotateApiKey(
  database: Database,
  keyId: string,
  overlapMs: number,
  author: Author,
): Promise<(NewApiKey & Pick<ApiKeyRow, 'expiresAt'>) | undefined> {
  return atomically(database, async (connection) => {
    const old = await lockKey(connection, keyId);
    if (old?.isValid !== true) return undefined;
    if (old.person !== null)
      throw new Error(`the key ${keyId} belongs to a person who signs on, and has no secret to rotate`);
    const { accountId, scope, addresses, mayMoveMoney, renewedUntil: expiresAt } = old;
    if (!isStaff(scope)) await refuseClosed(connection, accountId);
    const end = await shortenLife(connection, keyId, new Date(old.now.getTime() + overlapMs));
    const created = await createApiKey(connection, accountId, scope, {
      addresses,
      expiresAt,
      mayMoveMoney,
      backend: old.backend ?? undefined,
      replaces: keyId,
    });
    const after = { ...end, newKeyId: created.keyId };
    const values = { before: { expiresAt: old.expiresAt }, after, input: { keyId, ...after } };
    await recordAction(connection, { ...author, action: 'rotate API key', subject: keyId, ...values });
    return { ...created, expiresAt };
  });
}

/** Lets a key expire by a time, as a rotation did that a restore has lost. Returns false if the key does not exist. */
export function expireApiKey(
  database: Database,
  input: { readonly keyId: string; readonly expiresAt: Date | string },
  author: Author,
): Promise<boolean> {
  return atomically(database, async (connection) => {
    const key = await lockKey(connection, input.keyId);
    if (key === undefined) return false;
    const after = await shortenLife(connection, input.keyId, input.expiresAt);
    const values = { before: { expiresAt: key.expiresAt }, after, input };
    await recordAction(connection, { ...author, action: 'expire API key', subject: input.keyId, ...values });
    return true;
  });
}

interface LockedKey extends StoredKey {
  readonly now: Date;
  readonly isValid: boolean;
  /** The end of the key's whole lifetime, counted from now. */
  readonly renewedUntil: Date | null;
}

async function lockKey(connection: PoolClient, keyId: string): Promise<LockedKey | undefined> {
  if (!KEY_ID.test(keyId)) return undefined;
  return firstRow<LockedKey>(connection, {
    text: `
      select ${COLUMNS}, now() as "now", revoked_at is null and coalesce(expires_at > now(), true) as "isValid",
             now() + (nullif(coalesce(planned_expiry, expires_at), 'infinity') - created_at) as "renewedUntil"
      from api_keys where key_id = $1::text for no key update`,
    values: [keyId],
  });
}

function shortenLife(
  connection: PoolClient,
  keyId: string,
  until: Date | string,
): Promise<Pick<ApiKeyRow, 'expiresAt'> | undefined> {
  return firstRow(connection, {
    text: `
      update api_keys
      set expires_at = least(expires_at, $2::timestamptz), planned_expiry = coalesce(planned_expiry, expires_at, 'infinity')
      where key_id = $1::text returning expires_at as "expiresAt"`,
    values: [keyId, until],
  });
}

/** Lists the keys of one account or of all, oldest first, including revoked ones. */
export async function listApiKeys(
  queryable: Queryable,
  accountId?: string,
  only?: 'staff',
): Promise<ApiKeyRow[]> {
  const keys = await allRows<StoredKey>(queryable, {
    text: `
      select ${COLUMNS} from api_keys
      where ($1::text is null or account_id = $1::text)
        and ($2::text is null or scope in ('observer', 'operator') or may_move_money or backend is not null)
      order by created_at, key_id`,
    values: [accountId, only],
  });
  return keys.map(rowOf);
}

function rowOf({ person, backend, ...key }: StoredKey): ApiKeyRow {
  return { ...key, ...(person && { person }), ...(backend && { backend }) };
}

/** Finds how many requests an account may send within a second. Null if it has no limit of its own. */
export async function findRequestLimit(queryable: Queryable, accountId: string): Promise<number | null> {
  const row = await firstRow<{ requestsPerSecond: number }>(queryable, {
    text: 'select requests_per_second as "requestsPerSecond" from account_limits where account_id = $1::text',
    values: [accountId],
  });
  return row?.requestsPerSecond ?? null;
}

/** Sets how many requests an account may send. Null removes its own limit. Returns warnings. */
export function limitAccount(
  database: Database,
  accountId: string,
  requestsPerSecond: number | null,
  author: Author,
): Promise<string[]> {
  return atomically(database, async (connection) => {
    await lockSubject(connection, accountId);
    const before = { requestsPerSecond: await findRequestLimit(connection, accountId) };
    await storeLimit(connection, accountId, requestsPerSecond);
    const values = { before, after: { requestsPerSecond }, input: { accountId, requestsPerSecond } };
    await recordAction(connection, { ...author, action: 'limit requests', subject: accountId, ...values });
    return noteUnknownNames(connection, { accountId });
  });
}

async function storeLimit(
  queryable: Queryable,
  accountId: string,
  requestsPerSecond: number | null,
): Promise<void> {
  await queryable.query(
    requestsPerSecond === null
      ? { text: 'delete from account_limits where account_id = $1::text', values: [accountId] }
      : {
          text: `
            insert into account_limits (account_id, requests_per_second) values ($1::text, $2::integer)
            on conflict on constraint account_limits_pkey do update set requests_per_second = excluded.requests_per_second`,
          values: [accountId, requestsPerSecond],
        },
  );
}

// The secret has 256 random bits and cannot be guessed, so a fast hash is enough.
function hashOf(key: string): Buffer {
  return createHash('sha256').update(key, 'utf8').digest();
}
